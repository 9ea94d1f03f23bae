"""culprit.py PORT NAME HOW [OPTIONS] COMMAND...: a client with a name that misuses a server, until it is killed."""
import argparse
import os
import socket
import ssl
import struct
import time


def packed(*words):
    return b"*%d\r\n" % len(words) + b"".join(b"$%d\r\n%s\r\n" % (len(word), word.encode()) for word in words)


def connect(request):
    link = socket.create_connection(("127.0.0.1", args.port))
    link.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
    # A reset leaves no port in TIME_WAIT, so the machine does not run out of them.
    link.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
    if args.tls:
        link = TLS.wrap_socket(link)
    link.sendall(GREETING + request)
    return link


def read_some(link, most):
    count = link.recv_into(BUFFER, min(most, len(BUFFER)))
    if count == 0:
        raise ConnectionError("closed by the server")
    return count


def read(link, size):
    while size > 0:
        size -= read_some(link, size)


def reply_size():
    """Measure the replies to one request. They are then read by size and never parsed, which leaves the work to the server."""
    end, size, tail = b"$7\r\nthe-end\r\n", 0, b""
    with connect(packed(*args.command) + packed("ECHO", "the-end")) as link:
        while not tail.endswith(end):
            count = read_some(link, len(BUFFER))
            size += count
            tail = tail[-16:] + BUFFER[max(0, count - 16):count]
    return (size - GREETED - len(end)) * args.pipeline


def repeat():
    """Send the command again and again."""
    size = reply_size()
    links = [connect(REQUEST) for _ in range(args.connections)]
    for link in links:
        read(link, GREETED)
    while True:
        for link in links:
            read(link, size)
            if args.pause:
                time.sleep(args.pause)
            link.sendall(REQUEST)


def reconnect():
    """Open a new connection for each command."""
    size = GREETED + reply_size()
    links = [connect(REQUEST) for _ in range(args.connections)]
    while True:
        links.append(connect(REQUEST))
        with links.pop(0) as link:
            read(link, size)


def leak():
    """Open a new connection for each command, and never close it."""
    links = []
    while True:
        links.append(connect(REQUEST))
        time.sleep(args.pause)


def hold():
    """Send the command, and never read."""
    links = [connect(REQUEST) for _ in range(args.connections)]
    while links:
        time.sleep(60)


def listen():
    """Send the command, and read whatever comes."""
    link = connect(REQUEST)
    while link.recv_into(BUFFER):
        time.sleep(0.01)


parser = argparse.ArgumentParser(description=__doc__)
parser.add_argument("port", type=int)
parser.add_argument("name")
parser.add_argument("how", choices=["repeat", "reconnect", "leak", "hold", "listen"])
parser.add_argument("--connections", type=int, default=1)
parser.add_argument("--pipeline", type=int, default=1, help="commands in one request")
parser.add_argument("--pause", type=float, default=0, help="seconds between two requests")
parser.add_argument("--tls", action="store_true")
parser.add_argument("command", nargs="+")
args = parser.parse_intermixed_args()

BUFFER = bytearray(1 << 20)
GREETING = packed("AUTH", os.environ["PASSWORD"]) + packed("CLIENT", "SETNAME", args.name)
GREETED = len(b"+OK\r\n") * 2
REQUEST = packed(*args.command) * args.pipeline
TLS = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
TLS.check_hostname = False
TLS.verify_mode = ssl.CERT_NONE
globals()[args.how]()
