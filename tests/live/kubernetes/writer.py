"""writer.py IP...: adds numbers to the set `written` at any server that accepts them, and prints those acknowledged."""
import contextlib
import itertools
import os
import socket
import sys
import time

numbers = itertools.count()
for ip in itertools.cycle(sys.argv[1:]):
    time.sleep(0.01)
    with contextlib.suppress(OSError), socket.create_connection((ip, 6379)) as server, server.makefile() as replies:
        server.sendall(f"AUTH {os.environ['PASSWORD']}\r\n".encode())
        replies.readline()
        for number in numbers:
            server.sendall(f"SADD written {number}\r\n".encode())
            if not replies.readline().startswith(":"):
                break
            os.write(1, b"%d\n" % number)
            time.sleep(0.002)
