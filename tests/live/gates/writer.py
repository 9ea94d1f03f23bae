"""writer.py PORT: adds 0, 1, 2... to a set at that server until it is gone. Prints "MS NUMBER" for each acknowledged write."""
import itertools
import os
import socket
import sys
import time

with socket.create_connection(("127.0.0.1", int(sys.argv[1]))) as server, server.makefile("rb") as answers:
    server.sendall(f"AUTH {os.environ['REDISCLI_AUTH']}\r\n".encode())
    answers.readline()
    try:
        for number in itertools.count():
            server.sendall(f"SADD {{b}}acked {number}\r\n".encode())
            if not answers.readline().startswith(b":"):
                break
            print(round(time.time() * 1000), number, flush=True)
            time.sleep(0.002)
    except OSError:
        pass
