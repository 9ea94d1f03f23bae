"""Real servers on separate hosts, each a network namespace. The caller's namespace routes between them.

The caller must be process 1 of its own network, mount and process namespaces, so that everything ends with it.
"""
import signal
import socket
import subprocess
import sys
import time
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[2] / "lab"))
from bus_protection import bus_settings  # noqa: E402
from link import Link  # noqa: E402

BASTION = "10.53.0.1"
SENTINEL_PORT = 26379
BUS_OFFSET = 10000


def wait_for(condition, seconds, what):
    deadline = time.monotonic() + seconds
    while not condition():
        if time.monotonic() > deadline:
            raise TimeoutError(what)
        time.sleep(0.4)


def run(*command, script=None):
    subprocess.run(command, input=script, text=True, check=True, stdout=subprocess.DEVNULL)


def start_router():
    run("mount", "-t", "tmpfs", "stage", "/run")
    run("ip", "-batch", "-", script=f"link set lo up\naddress add {BASTION} dev lo\n")
    Path("/proc/sys/net/ipv4/ip_forward").write_text("1")


def read_reply(stream):
    line = stream.readline().decode().rstrip()
    if line.startswith("*"):
        return [read_reply(stream) for _ in range(int(line[1:]))]
    if line.startswith("$") and line != "$-1":
        return stream.read(int(line[1:]) + 2)[:-2].decode()
    return line[1:]


def directory_of(host, port):
    return Path(f"{host.name}-{port}").resolve()


class Host:
    def __init__(self, number, round_trip, has_name):
        self.name, self.ip = f"db{number}", f"10.53.{number}.2"
        self.address = self.name if has_name else self.ip
        self.enter = ["nsenter", f"--net=/run/netns/{self.name}"]
        near, far = self.name + "0", self.name + "1"
        if round_trip:
            Link(self.name, round_trip)
        else:
            run("ip", "link", "add", near, "type", "veth", "peer", "name", far)
        run("ip", "-batch", "-", script=f"netns add {self.name}\nlink set {far} netns {self.name}\nlink set {near} up\n"
            f"route add {self.ip} dev {near} src {BASTION}\n")
        run(*self.enter, "ip", "-batch", "-",
            script=f"link set lo up\nlink set {far} up\naddress add {self.ip} dev {far}\n"
            f"route add default via {BASTION} dev {far} onlink\n")

    def __str__(self):
        return self.address


class Server:
    password = ""

    def __init__(self, program, host, port, settings):
        self.program, self.host, self.port, self.address = program, host, port, f"{host}:{port}"
        self.is_sentinel, self.is_hung = port == SENTINEL_PORT, False
        self.directory = directory_of(host, port)
        self.directory.mkdir(exist_ok=True)
        self.socket = f"/run/{self.directory.name}"
        settings = "\n".join([*bus_settings(program, settings), settings])
        (self.directory / "conf").write_text(
            f"port {port}\nprotected-mode no\nunixsocket {self.socket}\nlogfile {self.directory}/log\n{settings}\n")
        self.start()

    def __str__(self):
        return self.address

    def command_line(self, options):
        return [*self.host.enter, self.program, "./conf", *["--sentinel"] * self.is_sentinel, *options]

    def start(self, options=()):
        self.process = subprocess.Popen(self.command_line(options), cwd=self.directory, stdout=sys.stderr)

    def kill(self):
        self.process.kill()
        self.process.wait()
        self.is_hung = False

    def set_hung(self, is_hung):
        self.process.send_signal(signal.SIGSTOP if is_hung else signal.SIGCONT)
        self.is_hung = is_hung

    def is_running(self):
        return self.process.poll() is None

    def responds(self):
        return self.is_running() and not self.is_hung

    def call(self, command, timeout=5):
        """Uses the Unix socket, which no network fault affects. Returns "" without a reply."""
        if not self.responds():
            return ""
        try:
            with socket.socket(socket.AF_UNIX) as connection:
                connection.settimeout(timeout)
                connection.connect(self.socket)
                commands = [f"AUTH {self.password}", command] if self.password else [command]
                connection.sendall("".join(f"{line}\r\n" for line in commands).encode())
                stream = connection.makefile("rb")
                return [read_reply(stream) for _ in commands][-1]
        except OSError:
            return ""

    def flags_a_peer(self):
        if self.is_sentinel:
            return "+sdown" in (self.directory / "log").read_text()
        return "fail" in self.call("CLUSTER NODES")


class Stage:
    def __init__(self, program, kind, host_count, timeout_ms, round_trip, has_names=False):
        """timeout_ms: None keeps the servers' default."""
        start_router()
        self.program, self.servers = program, []
        self.hosts = [Host(number + 1, round_trip, has_names) for number in range(host_count)]
        if kind == "cluster":
            self._start_cluster(timeout_ms)
        elif kind == "sentinel":
            self._start_sentinels(timeout_ms)
        else:
            self._start_replication()

    def data_settings(self, _host, _directory):
        return 'save ""'

    def _settings(self, host, port):
        has_name = host.address == host.name
        if port == SENTINEL_PORT:
            return has_name * (f"sentinel announce-ip {host}\n"
                               "sentinel resolve-hostnames yes\nsentinel announce-hostnames yes\n")
        return (has_name * f"replica-announce-ip {host}\n"
                + f"repl-diskless-sync-delay 0\n{self.data_settings(host, directory_of(host, port))}\n")

    def new_server(self, host, port, settings):
        return Server(self.program, host, port, settings)

    def _start(self, port, settings):
        started = [self.new_server(host, port, self._settings(host, port) + settings) for host in self.hosts]
        wait_for(lambda: all(server.call("PING") == "PONG" for server in started), 60, "servers start")
        self.servers += started
        return started

    @staticmethod
    def _await_links(replicas):
        wait_for(lambda: all("link_status:up" in server.call("INFO replication") for server in replicas),
                 60, "replication")

    def _start_replication(self):
        master, *replicas = self._start(6379, "")
        for replica in replicas:
            replica.call(f"REPLICAOF {master.host} 6379")
        self._await_links(replicas)
        return master

    def _start_sentinels(self, timeout_ms):
        master, count = self._start_replication(), len(self.hosts)
        self.voters = self._start(SENTINEL_PORT, f"sentinel monitor mymaster {master.host} 6379 {count // 2 + 1}\n"
                                  + bool(timeout_ms) * f"sentinel down-after-milliseconds mymaster {timeout_ms}")
        wait_for(lambda: all(f"slaves={count - 1},sentinels={count}" in server.call("INFO sentinel")
                             for server in self.voters), 60, "the Sentinels meet")

    def _start_cluster(self, timeout_ms):
        settings = "cluster-enabled yes\n" + bool(timeout_ms) * f"cluster-node-timeout {timeout_ms}"
        self.voters, replicas = self._start(6379, settings), self._start(6380, settings)
        count = len(self.hosts)
        for index, master in enumerate(self.voters):
            master.call(f"CLUSTER SET-CONFIG-EPOCH {index + 1}")
            slots = range(16384 * index // count, 16384 * (index + 1) // count)
            master.call("CLUSTER ADDSLOTS " + " ".join(map(str, slots)))
        for index, server in enumerate(self.servers):
            for other in self.servers[:index]:
                server.call(f"CLUSTER MEET {other.host.ip} {other.port}")
        for index, replica in enumerate(replicas):
            command = "CLUSTER REPLICATE " + self.voters[index - 1].call("CLUSTER MYID")
            wait_for(lambda: replica.call(command) == "OK", 60, "the nodes meet")
        self._await_links(replicas)
        wait_for(lambda: all(server.call("CLUSTER NODES").count("slave") == count for server in self.servers),
                 60, "gossip")
        # A replica with offset 0 is not promoted.
        for master in self.voters:
            master.call("FLUSHALL")

    @staticmethod
    def drop(*matches, verdict="drop", table="fault"):
        """Drops the matching packets, all from the same moment on."""
        rules = "".join(f"{match} {verdict}\n" for match in matches)
        chains = "".join(f"chain {hook} {{\ntype filter hook {hook} priority 0\n{rules}}}\n"
                         for hook in ("input", "forward"))
        run("nft", "-f", "-", script=f"table ip {table} {{\n{chains}}}\n")

    def cut(self, these, those, verdict="drop"):
        one, other = ("{" + ",".join(side) + "}" for side in (these, those))
        self.drop(f"ip saddr {one} ip daddr {other}", f"ip saddr {other} ip daddr {one}", verdict=verdict)

    @staticmethod
    def heal():
        run("nft", "flush", "ruleset")
