"""Real servers on three loopback addresses, whose files and command lines a test chooses."""
import concurrent.futures
import json
import os
import pathlib
import subprocess
import sys
import time
import traceback

import redis

sys.path.append(str(pathlib.Path(__file__).resolve().parents[2] / "lab"))
from bus_protection import bus_settings  # noqa: E402

HOSTS = ("127.0.0.1", "127.0.0.2", "127.0.0.3")
PORTS = [int(port) for port in os.environ["FREE_PORTS"].split()]
# Servers die with their thread, and even root's servers obey the permissions of files.
PREFIX = ["setpriv", "--pdeathsig", "KILL"] + (["--bounding-set", "-dac_override"] if os.getuid() == 0 else [])


def wait_for(what, condition, seconds=60):
    deadline = time.monotonic() + seconds
    while time.monotonic() < deadline:
        try:
            if condition():
                return
        except redis.RedisError:
            pass
        time.sleep(0.25)
    raise TimeoutError(what)


class Server:
    def __init__(self, work, host, port):
        self.host, self.port, self.addr = host, port, f"{host}:{port}"
        self.directory = work / self.addr
        self.file = self.directory / "etc" / "redis.conf"
        self.file.parent.mkdir(parents=True)
        self.lines = [f"bind {host}", f"bind-source-addr {host}", f"port {port}", "protected-mode no",
                      f"dir {self.directory}"]
        self.client = redis.Redis(host, port, decode_responses=True, socket_timeout=10)
        self.call = self.client.execute_command
        self.arguments = []
        self.process = None

    def configure(self, layout, lines):
        """The layout decides where `lines` go."""
        if layout == "include":
            included = self.file.with_name("included.conf")
            included.write_text("\n".join(lines) + "\n")
            lines = [f"include {included}"]
        if layout in ("command-line", "no-file"):
            lines, options = [], lines + (self.lines if layout == "no-file" else [])
            self.arguments = [word for line in options for word in f"--{line}".split()]
        if layout == "no-config":
            lines = lines + ['rename-command CONFIG ""']
        if layout != "no-file":
            self.file.write_text("\n".join(self.lines + lines) + "\n")
            self.arguments.insert(0, str(self.file))
        if layout == "read-only":
            self.file.chmod(0o444)
            self.file.parent.chmod(0o555)

    def start(self):
        """Returns False if the server exits instead."""
        with open(self.directory / "log", "a") as log:
            self.process = subprocess.Popen([*PREFIX, os.environ["REDIS_SERVER"], *self.arguments],
                                            stdin=subprocess.DEVNULL, stdout=log, stderr=log)
        wait_for(f"{self.addr} starts", lambda: self.process.poll() is not None or self.client.info("server"))
        if self.process.poll() is not None:
            return False
        # After a stall of 2 s it would be in TILT, and redoubt would rightly refuse to switch over.
        if "--sentinel" in self.arguments:
            self.call("SENTINEL", "DEBUG", "tilt-trigger", 600000)
        return True

    def stop(self):
        if self.process:
            self.process.kill()
            self.process.wait()

    def is_master(self):
        return self.client.info("replication")["role"] == "master"

    def is_linked(self):
        return self.client.info("replication").get("master_link_status", "up") == "up"


class Deployment:
    """`kind` is standalone, sentinel or cluster. The layout applies to `extra` if given, and otherwise to the roles."""

    def __init__(self, kind, layout="file", extra=()):
        port = PORTS.pop()
        self.kind, self.layout, self.extra = kind, layout, list(extra)
        self.work = pathlib.Path(os.environ["WORK"], str(port))
        self.nodes = [Server(self.work, host, port) for host in HOSTS]
        port = PORTS.pop() if kind != "standalone" else 0
        self.sentinels = [Server(self.work, host, port) for host in HOSTS if kind == "sentinel"]
        self.shards = [Server(self.work, host, port) for host in ("127.0.0.4", "127.0.0.5") if kind == "cluster"]
        self.targets = [server.addr for server in self.sentinels or self.nodes]

    def __enter__(self):
        master = self.nodes[0]
        for node in self.nodes + self.shards:
            node.lines += ["repl-diskless-sync-delay 0", "repl-ping-replica-period 1"]
            role = [] if node is master else [f"replicaof {master.host} {master.port}"]
            if self.kind == "cluster":
                role = ["cluster-enabled yes", f"cluster-announce-ip {node.host}", "cluster-node-timeout 5000",
                        "cluster-migration-barrier 9"]
                role += bus_settings(os.environ["REDIS_SERVER"], role)
            node.lines += role if self.extra else []
            node.configure(self.layout, self.extra or role)
            assert node.start(), (node.directory / "log").read_text()
        if self.kind == "cluster":
            self.create_cluster()
        wait_for("the replicas connect", lambda: all(node.is_linked() for node in self.nodes))
        wait_for("the master accepts writes", lambda: master.client.set("b", 1))
        # After a diskless sync the stream starts up to a second late, and a save without a key would end at once.
        wait_for("the replicas have the key", lambda: all(node.client.dbsize() for node in self.nodes))
        for sentinel in self.sentinels:
            sentinel.configure("file", [f"sentinel monitor mymaster {master.host} {master.port} 2",
                                        f"sentinel announce-ip {sentinel.host}"])
            if self.layout == "no-config":  # or the Sentinel's whole transaction is refused
                sentinel.file.write_text(sentinel.file.read_text() + "sentinel rename-command mymaster CONFIG ECHO\n")
            sentinel.arguments.append("--sentinel")
            assert sentinel.start()
            sentinel.call("SENTINEL", "DEBUG", "info-period", 1000, "publish-period", 500)
        self.settle()
        return self

    def __exit__(self, *exception):
        for server in self.nodes + self.sentinels + self.shards:
            server.stop()
            server.file.parent.chmod(0o755)

    def create_cluster(self):
        """The nodes form the first shard; two masters on further hosts supply the votes."""
        servers = self.nodes + self.shards
        for i, master in enumerate(self.nodes[:1] + self.shards):
            master.call("CLUSTER", "SET-CONFIG-EPOCH", i + 1)
            master.call("CLUSTER", "ADDSLOTSRANGE", i * 5462, min(i * 5462 + 5461, 16383))
        for i, server in enumerate(servers):
            for other in servers[:i]:
                server.call("CLUSTER", "MEET", other.host, other.port)
        for node in self.nodes[1:]:
            wait_for("it joins", lambda: node.call("CLUSTER", "REPLICATE", self.nodes[0].call("CLUSTER", "MYID")))

    def master(self):
        return next(node for node in self.nodes if node.is_master())

    def is_settled(self):
        master = self.master()
        for sentinel in self.sentinels:
            view = sentinel.client.sentinel_master("mymaster")
            replicas = [(r["flags"], r["master-host"], r["master-link-status"], r["slave-priority"] > 2)
                        for r in sentinel.client.sentinel_slaves("mymaster")]
            if ((view["ip"], view["flags"], view["num-other-sentinels"]) != (master.host, "master", 2)
                    or replicas != [("slave", master.host, "ok", True)] * 2):
                return False
        for server in self.nodes + self.shards if self.shards else []:
            if (server.call("CLUSTER", "NODES").count("slave " + master.call("CLUSTER", "MYID")) != 2
                    or "cluster_state:ok" not in server.call("CLUSTER", "INFO")):
                return False
        return sum(node.is_master() for node in self.nodes) == 1 and all(node.is_linked() for node in self.nodes)

    def settle(self):
        wait_for("all members agree", self.is_settled)

    def run(self, *arguments, program=os.environ["REDOUBT"]):
        """The result's `lines` are the parsed JSON lines."""
        environment = {**os.environ, "HOME": str(self.work), "XDG_RUNTIME_DIR": str(self.work)}
        result = subprocess.run([program, "--format", "json", *arguments, *self.targets], env=environment, text=True,
                                stdin=subprocess.DEVNULL, capture_output=True, timeout=150)
        result.lines = [json.loads(line) for line in result.stdout.splitlines() if line.startswith('{"')]
        return result


def run_tests(tests, workers):
    """Runs {name: function} in parallel, and prints TAP. ONLY selects tests by a part of their name."""
    with concurrent.futures.ThreadPoolExecutor(workers) as pool:
        futures = {name: pool.submit(test) for name, test in tests.items() if os.environ.get("ONLY", "") in name}
    for name, future in futures.items():
        error = future.exception()
        print(f"not ok - {name}" if error else f"ok - {name}")
        details = traceback.format_exception(type(error), error, error.__traceback__)[-3:] if error else future.result()
        sys.stdout.writelines(f"# {line}\n" for line in "".join(details or "").splitlines())
