"""service.py PORT FILE: a stand-in for a Kubernetes Service on loopback.

FILE lists ports, and each new connection goes to the next one. Open connections stay where they are.
The word "envoy" stands for a proxy that answers PING and nothing else.
"""
import contextlib
import itertools
import pathlib
import select
import socket
import socketserver
import sys

TURNS = itertools.count()


class Connection(socketserver.StreamRequestHandler):
    def handle(self):
        backends = pathlib.Path(sys.argv[2]).read_text().split()
        with contextlib.suppress(OSError):
            if backends == ["envoy"]:
                self.refuse_commands()
            elif backends:
                self.forward(int(backends[next(TURNS) % len(backends)]))

    def refuse_commands(self):
        for header in self.rfile:
            lines = [self.rfile.readline().strip() for _ in range(2 * int(header[1:]))]
            replies = {b"PING": b"+PONG", b"AUTH": b"+OK"}
            self.wfile.write(replies.get(lines[1].upper(), b"-unsupported command '%s'" % lines[1]) + b"\r\n")

    def forward(self, port):
        with socket.create_connection(("127.0.0.1", port)) as backend:
            peers = {backend: self.request, self.request: backend}
            while True:
                for source in select.select(list(peers), [], [])[0]:
                    data = source.recv(65536)
                    if not data:
                        return
                    peers[source].sendall(data)


class Service(socketserver.ThreadingTCPServer):
    allow_reuse_address = True
    request_queue_size = 128


Service(("127.0.0.1", int(sys.argv[1])), Connection).serve_forever()
