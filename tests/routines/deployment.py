"""The hosts, servers, application and dashboards of one routine. All server timeouts are the defaults."""
import binascii
import itertools
import json
import os
import socket
import subprocess
import sys
import threading
import time
from pathlib import Path

from truth import Truth, first_slot

TESTS = Path(__file__).resolve().parents[1]
sys.path += [str(TESTS / "live/reach"), str(TESTS / "lab")]
from dashboard import Dashboard  # noqa: E402
from stage import SENTINEL_PORT, Host, Server, Stage, read_reply, run, start_router, wait_for  # noqa: E402

PASSWORD = "routine-password"
DOMAIN = "redis-headless.production.svc.cluster.local"
LOGIN = f"requirepass {PASSWORD}\nuser application on >{PASSWORD} ~* &* +@all\n"
APPLICATION_HOST = 200
PATIENCE_S = 120


def key_in(slot):
    keys = (f"orders:{number}" for number in itertools.count())
    return next(key for key in keys if binascii.crc_hqx(key.encode(), 0) % 16384 == slot)


def reports_of(writer, connection):
    reports = map(str.split, Path(writer).read_text().splitlines())
    return [words for words in reports if words[1] == str(connection) and words[2] != "close"]


class Member(Server):
    """A server with a password. It keeps its connection, so that sampling does not look like reconnecting clients."""

    def __init__(self, program, host, port, settings):
        self.label, self.stream, self.lock = f"{host.label}:{port}", None, threading.Lock()
        super().__init__(program, host, port, LOGIN + settings)

    def _exchange(self, *commands):
        self.stream.write("".join(f"{command}\r\n" for command in commands).encode())
        if not self.replies.peek(1):
            raise ConnectionResetError
        return [read_reply(self.replies) for _ in commands]

    def call(self, command):
        return self.call_all(command)[0]

    def call_all(self, *commands):
        with self.lock:
            for _ in range(2):  # a change of role closes clients' connections
                try:
                    if not self.stream:
                        with socket.socket(socket.AF_UNIX) as connection:
                            connection.settimeout(PATIENCE_S)
                            connection.connect(self.socket)
                            self.stream, self.replies = connection.makefile("wb", 0), connection.makefile("rb")
                        self._exchange(f"AUTH {PASSWORD}")
                    return self._exchange(*commands)
                except OSError:
                    self.stream = None
            return [""] * len(commands)


class Deployment:
    def __init__(self, kind, program, draw, options):
        self.kind, self.program, self.draw, self.options = kind, program, draw, options
        self.has_names, self.has_aof = draw.random() < 0.5, draw.random() < 0.5
        self.hosts, self.servers, self.dashboards, self.writers = [], [], [], []
        os.environ.update(REDISCLI_AUTH=PASSWORD, REDOUBT_SENTINEL_AUTH=PASSWORD, LC_ALL="C.UTF-8")
        start_router()
        for name, text in (("hosts", "127.0.0.1 localhost\n"), ("nsswitch.conf", "hosts: files\n")):
            Path(name).write_text(text)
            run("mount", "--bind", name, f"/etc/{name}")
        self.application_host = Host(APPLICATION_HOST, 0, False)
        self.truth = Truth(self)

    def label_at(self, address, port):
        return next((f"{host.label}:{port}" for host in self.hosts if address in (host.ip, host.address)), "unknown")

    def having(self, role):
        return [server for server in self.servers if self.truth.get(server, "role") == role]

    def replica_of(self, master):
        return next(server for server in self.having("replica") if self.truth.get(server, "master") == master.label)

    def pause(self, seconds):
        """The random part moves the next step against the polls of redoubt and of the servers."""
        time.sleep(seconds + self.draw.random())

    def await_sample(self):
        now = time.time()
        wait_for(lambda: self.truth.sampled > now, PATIENCE_S, "a new sample of all servers")

    def await_role(self, server, role):
        wait_for(lambda: self.truth.get(server, "role") == role, PATIENCE_S, f"{server} is a {role}")

    def await_replication(self):
        def is_settled():
            masters = {server.label for server in self.having("master")}
            followed = {self.truth.get(server, "master") for server in self.having("replica") + self.having("sentinel")}
            return masters == followed and all(self.truth.get(server, "link") == "up"
                                               and self.truth.get(server, "lag") == 0
                                               for server in self.having("replica"))
        self.await_sample()
        wait_for(is_settled, PATIENCE_S, "replication")

    def add_host(self):
        number = len(self.hosts)
        host = Host(10 + number, 0, False)
        host.label = f"node-{number}" if self.has_names else host.ip
        if self.has_names:
            host.address = f"redis-{host.label}.{DOMAIN}"
            with open("hosts", "a") as names:
                names.write(f"{host.ip} {host.address}\n")
        self.hosts.append(host)
        return host

    def _add(self, host, port, settings):
        self.truth.step(f"add {host.label}:{port}")
        server = Member(self.program, host, port, settings)
        self.truth.set(server.label, ip=host.ip)
        self.servers.append(server)
        return server

    def add_node(self, host=None, port=6379, master=None):
        host = host or self.add_host()
        settings = f"masterauth {PASSWORD}\n" + "appendonly yes\n" * self.has_aof
        if self.kind == "cluster":
            settings += "cluster-enabled yes\n"
            settings += f"cluster-announce-hostname {host}\ncluster-preferred-endpoint-type hostname\n" * self.has_names
        elif self.has_names:
            settings += f"replica-announce-ip {host}\n"
        return self._add(host, port, settings + (f"replicaof {master.host} {master.port}\n" if master else ""))

    def start_replication(self):
        master = self.add_node()
        self.await_role(master, "master")
        master.call("EVAL \"for i = 1, 3000 do redis.call('SET', 'user:' .. i, i) end return 0\" 0")
        for replica in [self.add_node(master=master) for _ in range(2)]:
            self.await_role(replica, "replica")
        self.await_replication()
        if self.kind == "sentinel":
            self._start_sentinels(master)
        self.start_application(["orders"])
        return master

    def _start_sentinels(self, master):
        names = "sentinel resolve-hostnames yes\nsentinel announce-hostnames yes\nsentinel announce-ip {}\n"
        monitor = f"sentinel monitor mymaster {master.host} 6379 2\nsentinel auth-pass mymaster {PASSWORD}\n"
        sentinels = [self._add(host, SENTINEL_PORT, names.format(host) * self.has_names + monitor)
                     for host in self.hosts]
        wait_for(lambda: all("slaves=2,sentinels=3" in server.call("INFO sentinel") for server in sentinels),
                 PATIENCE_S, "the Sentinels meet")

    def start_cluster_nodes(self, shards=3, per_host=1):
        hosts = [self.add_host() for _ in range(2 * shards // per_host)]
        for server in [self.add_node(host, 6379 + index) for index in range(per_host) for host in hosts]:
            self.await_role(server, "master")

    def create_cluster(self):
        self.manage("create", *self.servers, "--cluster-replicas", 1)
        self.await_gossip()
        masters = self.having("master")
        for master in masters:
            first = first_slot(master)
            for tag in (key_in(first + 10), key_in(first + 90)):
                master.call("MSET " + " ".join(f"{{{tag}}}{number} 1" for number in range(200)))
        # Resharding takes a master's lowest slots, so it also moves the application's key.
        self.start_application([key_in(first_slot(master) + 50) for master in masters])

    def start_cluster(self, shards=3, per_host=1):
        self.start_cluster_nodes(shards, per_host)
        self.create_cluster()
        return self.draw.choice(self.having("master"))

    def await_gossip(self):
        self.await_replication()
        wait_for(lambda: all(2 * server.call("CLUSTER NODES").count("slave") == len(self.servers)
                             and self.truth.get(server, "cluster") == "ok" for server in self.servers),
                 PATIENCE_S, "gossip")

    def cli(self, *words):
        return [*self.application_host.enter, "-cli".join(self.program.rsplit("-server", 1)), *map(str, words)]

    def manage(self, verb, *words):
        self.truth.step(f"redis-cli --cluster {verb}")
        words = [f"{word.host.ip}:{word.port}" if isinstance(word, Member) else word for word in words]
        subprocess.run(self.cli("--cluster", verb, *words, "--cluster-yes"), stdout=sys.stderr, check=True)

    def start_application(self, keys):
        """keys: one for each shard. redis-py has a client for each; one ioredis client writes to all in turn."""
        self.keys, self.ioredis_keys = keys, [f"{{{key}}}:ioredis" for key in keys]
        settings = {"kind": self.kind, "password": PASSWORD, "tls": False, "master_name": "mymaster", "keys": keys,
                    "seeds": [(server.host.ip, server.port) for server in self.having("sentinel") or self.servers],
                    "connections": len(keys), "interval": min(0.05, 0.25 / len(keys)), "retry_delay": 0.2,
                    "timeouts": {"socket_timeout": 2, "socket_connect_timeout": 0.3}}
        self._start_writer("redis-py", [self.options.python, TESTS / "lab/writer.py"], settings)
        self._start_writer("ioredis", ["node", TESTS / "lab/writer.js"],
                           {**settings, "keys": self.ioredis_keys, "interval": 0.4, "concurrency": 7})

    def _start_writer(self, name, program, settings):
        with open(name, "w") as output:
            self.writers.append(subprocess.Popen([*self.application_host.enter, *program, json.dumps(settings)],
                                                 stdout=output))
        wait_for(lambda: Path(name).read_text().count(" ack ") > 20, PATIENCE_S, f"{name} writes")

    def _members(self, keys):
        replies = [master.call(f"SMEMBERS {key}") for master in self.having("master") for key in keys]
        return {member for reply in replies if isinstance(reply, list) for member in reply}

    def watch(self, dashboards=1):
        """Starts the dashboards, each with its own home directory and target."""
        self.origin = time.time()
        targets = self.having("sentinel") or self.servers
        for name, target in zip(["first", "second"][:max(dashboards, self.options.dashboards)], targets):
            home = Path(name).resolve()
            home.mkdir(mode=0o700)
            dashboard = Dashboard(["tmux", "-S", "tmux"], name, self.options.redoubt, f"{home}.rec")
            dashboard.start(80, 24, ["-c", "/dev/null", target.address],
                            [f"{variable}={home}" for variable in ("HOME", "XDG_STATE_HOME", "XDG_RUNTIME_DIR")])
            self.dashboards.append(dashboard)
        wait_for(lambda: all("redoubt" in board.text() for board in self.dashboards), PATIENCE_S, "the dashboards")
        self.pause(12)

    def send(self, server, command):
        self.truth.step(f"{command} on {server.label}")
        if (reply := server.call(command)).startswith(("ERR", "NOGOODSLAVE", "INPROG")) or not reply:
            raise RuntimeError(f"{command}: {reply}")

    def crash(self, server):
        with self.truth.lock:
            server.kill()
            self.truth.step(f"kill {server.label}")
            self.truth.set(server.label, role="down")

    def stop(self, server):
        self.truth.step(f"stop {server.label}")
        server.process.terminate()
        server.process.wait()
        self.await_role(server, "down")

    def start(self, server):
        self.truth.step(f"start {server.label}")
        server.start()
        wait_for(lambda: server not in self.having("down"), PATIENCE_S, f"{server} starts")

    def disconnect(self, ip, hidden, seconds):
        """Drops all packets from and to an address. hidden: the servers that redoubt cannot reach meanwhile."""
        self.truth.step(f"disconnect {ip}")
        for server in hidden:
            self.truth.set(server.label, network="down")
        Stage.drop(f"ip saddr {ip}", f"ip daddr {ip}")
        self.pause(seconds)
        Stage.heal()
        for server in hidden:
            self.truth.set(server.label, network="up")

    def finish(self):
        for dashboard in self.dashboards:
            print(*dashboard.dialogs, dashboard.text(), file=sys.stderr)
            run("kill", dashboard.tmux("display-message", "-p", "-t", dashboard.session, "#{pane_pid}").strip())
        wait_for(lambda: not any(board.text() for board in self.dashboards), PATIENCE_S, "the dashboards end")
        for writer in self.writers:
            writer.kill()
            writer.wait()
        self.truth.stop()
        for index, key in enumerate(self.keys):
            self.truth.add_writes(f"shard-{index}", reports_of("redis-py", index), self._members([key]))
        self.truth.add_writes("ioredis", reports_of("ioredis", 0), self._members(self.ioredis_keys))
