"""proxy_client.py PLUGIN UID: greets the plugin's proxy as that user, and prints "served" or "refused"."""
import os
import runpy
import socket
import sys

plugin = runpy.run_path(sys.argv[1])
helper = plugin["Helper"](None)
os.rmdir(helper.directory)

os.seteuid(int(sys.argv[2]))
client = socket.socket()
os.seteuid(os.getuid())
client.connect(helper.listener.getsockname())
client.sendall(b"\5\1\0")
plugin["in_background"](helper.accept)
try:
    print("served" if client.recv(2) else "refused")
except ConnectionResetError:
    print("refused")
