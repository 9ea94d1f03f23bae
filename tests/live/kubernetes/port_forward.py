"""port_forward.py IP PORT: stands in for `kubectl port-forward`, which needs a kubelet.

Like kubectl, it exits and drops all connections as soon as the server refuses or resets one of them.
"""
import contextlib
import os
import socket
import sys
import threading


def send_requests(client, server):
    with contextlib.suppress(OSError):
        while data := client.recv(65536):
            server.sendall(data)
    with contextlib.suppress(OSError):
        server.shutdown(socket.SHUT_WR)


def relay(client):
    try:
        server = socket.create_connection((sys.argv[1], int(sys.argv[2])))
        for end in client, server:
            end.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        threading.Thread(target=send_requests, args=(client, server)).start()
        while data := server.recv(65536):
            with contextlib.suppress(OSError):
                client.sendall(data)
    except OSError:
        print("error: lost connection to pod", flush=True)
        os._exit(1)
    with contextlib.suppress(OSError):
        client.shutdown(socket.SHUT_RDWR)


listener = socket.create_server(("127.0.0.1", 0))
print(f"Forwarding from 127.0.0.1:{listener.getsockname()[1]} -> {sys.argv[2]}", flush=True)
while True:
    threading.Thread(target=relay, args=(listener.accept()[0],)).start()
