"""Real servers, and a SOCKS5 proxy that records the changing commands that are sent to them."""
import contextlib
import multiprocessing
import os
import pathlib
import re
import socket
import ssl
import subprocess
import sys
import threading
import time

sys.path.append(str(pathlib.Path(__file__).resolve().parents[2] / "lab"))
from bus_protection import bus_settings  # noqa: E402

PORTS = [int(port) for port in os.environ["FREE_PORTS"].split()]
USED_PORTS = multiprocessing.get_context("fork").Value("i", 0)
VIRTUAL_HOSTS = {}  # the server to which the recorders connect instead
DIES_WITH_THREAD = ["setpriv", "--pdeathsig", "KILL"]
# Every other command counts as a change. A permission check has an argument that makes the server reject it.
READS = re.compile(r"""(AUTH|HELLO|PING|ECHO|INFO|ROLE|TIME|SELECT|QUIT|P?(UN)?SUBSCRIBE|PUBSUB|REPLCONF|COMMAND
    |(UN)?WATCH|MULTI|EXEC|DISCARD|EXISTS|TYPE|CONFIG\ GET|MODULE\ LIST|FUNCTION\ STATS|(SLOW|COMMAND)LOG\ (GET|LEN)
    |LATENCY\ (LATEST|HISTORY)|ACL\ (WHOAMI|LIST|LOG$|USERS|DRYRUN)
    |CLIENT\ (SETNAME|SETINFO|LIST|INFO|ID|NO-TOUCH|NO-EVICT)
    |HOTKEYS\ GET|CLUSTER\ (INFO|NODES|MYID|SHARDS|LINKS|COUNT\S+|GETSLOTMIGRATIONS|MIGRATION\ STATUS)
    |SENTINEL\ (MASTERS?|REPLICAS|SLAVES|SENTINELS|CKQUORUM|MYID|CONFIG\ GET|GET-MASTER-ADDR-BY-NAME)
    )(\ |$)|.*redoubt-asks-permission""", re.I | re.X)


def wait_for(what, condition):
    deadline, pause = time.monotonic() + 90, 0.01
    while not (result := condition()):
        assert time.monotonic() < deadline, f"timed out: {what}"
        time.sleep(pause := min(pause * 1.5, 0.25))
    return result


def read_resp(stream):
    line = stream.readline()
    if line[:1] == b"*":
        return [read_resp(stream) for _ in range(int(line[1:]))]
    if line[:1] == b"$" and int(line[1:]) >= 0:
        line = stream.read(int(line[1:]) + 2)
    return line[:-2].decode("latin-1")


class Server:
    def __init__(self, host, lines):
        with USED_PORTS.get_lock():
            self.host, self.port, self.clients = host, PORTS[USED_PORTS.value], []
            USED_PORTS.value += 1
        self.addr, self.words = f"{host}:{self.port}", f"{host} {self.port}"
        self.directory = pathlib.Path(os.environ["WORK"], str(self.port))
        self.directory.mkdir()
        self.arguments = ["--sentinel"] if any(line.startswith("sentinel") for line in lines) else []
        if not self.arguments:
            # On a busy machine the slow log would fill, and the menu could turn to the server that seems slow.
            lines = ['save ""', "repl-diskless-sync-delay 0", "slowlog-log-slower-than -1",
                     f"replica-announce-ip {host}", *lines]
        lines = [f"bind {host}", f"port {self.port}", "protected-mode no", "logfile log", *lines,
                 *bus_settings(os.environ["REDIS_SERVER"], lines)]
        (self.directory / "conf").write_text("\n".join(lines) + "\n")
        self.start()

    def start(self):
        self.process = subprocess.Popen([*DIES_WITH_THREAD, os.environ["REDIS_SERVER"], "./conf", *self.arguments],
                                        cwd=self.directory)
        self.wait("PING", "PONG")
        if "--sentinel" in self.arguments:  # or a stall of 2 s stops it for 30 s; from Redis 7.0 on
            self.call("SENTINEL DEBUG tilt-trigger 600000")

    def stop(self):
        self.process.kill()
        self.process.wait()

    def send(self, command):
        client = socket.create_connection((self.host, self.port), 60)
        client.sendall(command.encode() + b"\r\n")
        return client

    def call(self, command):
        with self.send(command) as client:
            return str(read_resp(client.makefile("rb")))

    def add_client(self, name, command="PING"):
        self.clients.append(self.send(f"CLIENT SETNAME {name}\r\n{command}"))

    def wait(self, command, pattern):
        def matches():
            with contextlib.suppress(ConnectionError, ssl.SSLEOFError, ssl.SSLZeroReturnError):
                return re.search(pattern, self.call(command))
        wait_for(f"{self.addr} answers {command} with {pattern}", matches)


def in_background(function, *arguments):
    def run():
        with contextlib.suppress(OSError, IndexError):  # a connection was closed
            function(*arguments)
    threading.Thread(target=run, daemon=True).start()


class Recorder:
    """Unless `forwards` is set, the server gets an invalid command for each change, so the situation lasts."""

    def __init__(self, claims_new_version, keeps_writes):
        self.keeps_writes = keeps_writes  # else PSYNC counts as a change
        self.changes, self.forwards, self.claims_new_version = [], False, claims_new_version
        self.gate = threading.Lock()  # holding it delays the changing commands
        self.listener = socket.create_server(("127.0.0.1", 0))
        self.listener.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        self.uri = f"socks5://127.0.0.1:{self.listener.getsockname()[1]}"
        in_background(self.accept)

    def accept(self):
        while True:
            in_background(self.serve, self.listener.accept()[0])

    def serve(self, client):
        with client, client.makefile("rb") as stream, socket.socket() as server:
            stream.read(stream.read(2)[1])
            client.sendall(b"\5\0")
            is_ip = stream.read(4)[3] == 1
            host = socket.inet_ntoa(stream.read(4)) if is_ip else stream.read(stream.read(1)[0]).decode()
            port = int.from_bytes(stream.read(2), "big")
            host, port = VIRTUAL_HOSTS.get(host, (host, port))
            refused = not host.startswith("127.") or port not in PORTS or server.connect_ex((host, port))
            client.sendall(bytes([5, 5 if refused else 0, 0, 1]) + bytes(6))
            if refused:
                return
            server.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            in_background(self.copy_replies, server, client)
            try:
                while stream.peek(1):
                    server.sendall(self.inspect(read_resp(stream)))
            finally:
                server.shutdown(socket.SHUT_RDWR)

    def inspect(self, command):
        words = command.split() if isinstance(command, str) else command
        if self.claims_new_version and words == ["HOTKEYS", "GET"]:
            return b"GET nothing\r\n"
        if words and not READS.match(" ".join(words)) and not (self.keeps_writes and words[0] == "PSYNC"):
            with self.gate:
                self.changes.append(" ".join(words))
            if not self.forwards and "redoubt:order" not in words:  # the preflight's message to other operators
                words = ["PING", "is", "withheld"]
        return (f"*{len(words)}\r\n" + "".join(f"${len(word)}\r\n{word}\r\n" for word in words)).encode("latin-1")

    def copy_replies(self, server, client):
        try:
            while data := server.recv(1 << 16):
                if self.claims_new_version:
                    data = re.sub(rb"redis_version:\d\.\d", b"redis_version:8.6", data).replace(b"valkey", b"hidden")
                client.sendall(data)
        finally:
            client.shutdown(socket.SHUT_RDWR)
