"""The hosts, servers, application and dashboards of one routine. All server timeouts are the defaults."""
import binascii
import contextlib
import itertools
import json
import os
import signal
import subprocess
import sys
import time
from pathlib import Path

from sampler import of_group
from truth import Truth, first_slot

TESTS = Path(__file__).resolve().parents[1]
sys.path += [str(TESTS / "live/reach"), str(TESTS / "lab")]
from dashboard import Dashboard  # noqa: E402
from stage import SENTINEL_PORT, Host, Server, Stage, run, start_router, wait_for  # noqa: E402

PASSWORD = "routine-password"
DOMAIN = "redis-headless.production.svc.cluster.local"
LOGIN = f"requirepass {PASSWORD}\nuser application on >{PASSWORD} ~* &* +@all\n"
APPLICATION_HOST = 200
PATIENCE_S = 120
TABLES = (f"fault{number}" for number in itertools.count())


def slot_of(key):
    return binascii.crc_hqx(key.encode(), 0) % 16384


def key_in(slot):
    return next(key for number in itertools.count() if slot_of(key := f"orders:{number}") == slot)


@contextlib.contextmanager
def dropping(*matches):
    """Drops the matching packets meanwhile. Such faults can overlap."""
    table = next(TABLES)
    Stage.drop(*matches, table=table)
    try:
        yield
    finally:
        run("nft", "delete", "table", "ip", table)


def reports_of(writer, connection):
    reports = map(str.split, Path(writer).read_text().splitlines())
    return [words for words in reports if words[1] == str(connection) and words[2] != "close"]


class Member(Server):
    password, slots = PASSWORD, ()
    refuses_writes = False  # because of a staged fault

    def __init__(self, program, host, port, settings):
        self.label = f"{host.label}:{port}"
        super().__init__(program, host, port, LOGIN + settings)

    def start(self, options=()):
        self.process = subprocess.Popen(self.command_line(options), cwd=self.directory, stdout=sys.stderr,
                                        preexec_fn=os.setpgrp)

    def kill(self):
        """Also ends the child process of a save."""
        with contextlib.suppress(ProcessLookupError):
            os.killpg(self.process.pid, signal.SIGKILL)
        super().kill()


class Deployment:
    names = ["mymaster"]  # of the Sentinels' groups, whose ports count from 6379
    settings = ""  # of each data node
    has_containers = False  # the hosts have names that only they resolve, and announce their IP addresses

    def __init__(self, kind, program, draw, options):
        self.kind, self.program, self.draw, self.options = kind, program, draw, options
        self.has_names, self.has_aof = draw.random() < 0.5, draw.random() < 0.5
        self.hosts, self.servers, self.dashboards, self.writers = [], [], [], []
        self.host_numbers = itertools.count()
        os.environ.update(REDISCLI_AUTH=PASSWORD, REDOUBT_SENTINEL_AUTH=PASSWORD, LC_ALL="C.UTF-8")
        start_router()
        for name, text in (("hosts", "127.0.0.1 localhost\n"), ("nsswitch.conf", "hosts: files\n")):
            Path(name).write_text(text)
            run("mount", "--bind", name, f"/etc/{name}")
        self.application_host = Host(APPLICATION_HOST, 0, False)
        self.truth = Truth(self)

    def label_at(self, address, port):
        labels = (host.label for host in self.hosts if address in (host.ip, host.address))
        return f"{next(labels, 'unknown')}:{port}"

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

    def is_replicating(self):
        get, replicas = self.truth.get, self.having("replica")
        masters = {server.label for server in self.having("master")}
        return (all(get(server, "master") in masters and get(server, "link") == "up" and get(server, "lag") == 0
                    for server in replicas)
                and all(masters == {get(server, of_group("master", group)) for group in range(len(self.names))}
                        for server in self.having("sentinel")))

    def await_replication(self):
        self.await_sample()
        wait_for(lambda: self.is_replicating() and len(self.having("master")) == len(
            {self.truth.get(server, "master") for server in self.having("replica")}), PATIENCE_S, "replication")

    def add_host(self, label=None):
        """label: of the host whose name moves to the new one."""
        number = next(self.host_numbers)
        host = Host(10 + number, 0, False)
        host.label = host.ip
        if self.has_names or self.has_containers:
            host.label = label or f"node-{number}"
            host.address = f"redis-{host.label}" + f".{DOMAIN}" * self.has_names
        self.hosts.append(host)
        ips = {one.address: one.ip for one in self.hosts if one.address != one.ip}
        with open("hosts", "r+") as names:  # never empty, because servers read it at any time
            names.write("".join(f"{ip} {name}\n" for name, ip in {"localhost": "127.0.0.1", **ips}.items()))
        return host

    def _add(self, host, port, settings):
        self.truth.step(f"add {host.label}:{port}")
        server = Member(self.program, host, port, settings)
        self.truth.set(server.label, ip=host.ip)
        self.servers.append(server)
        return server

    def add_node(self, host=None, port=6379, master=None):
        host = host or self.add_host()
        settings = f"masterauth {PASSWORD}\n{self.settings}" + "appendonly yes\n" * self.has_aof
        if self.kind == "cluster":
            settings += "cluster-enabled yes\n"
            settings += f"cluster-announce-hostname {host}\n" * (self.has_names or self.has_containers)
            settings += "cluster-preferred-endpoint-type hostname\n" * self.has_names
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
            self.start_sentinels([master], self.hosts)
        self.start_application(["orders"])
        return master

    def start_sentinels(self, masters, hosts):
        settings = "sentinel resolve-hostnames yes\n" * (self.has_names or self.has_containers)
        settings += "sentinel announce-hostnames yes\nsentinel announce-ip {}\n" * self.has_names
        for name, master in zip(self.names, masters):
            settings += f"sentinel monitor {name} {master.host} {master.port} 2\nsentinel auth-pass {name} {PASSWORD}\n"
        sentinels = [self._add(host, SENTINEL_PORT, settings.format(host)) for host in hosts]
        wait_for(lambda: all(server.call("INFO sentinel").count("slaves=2,sentinels=3") == len(masters)
                             for server in sentinels), PATIENCE_S, "the Sentinels meet")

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
        subprocess.run(self.cli("--cluster", verb, *words, "--cluster-yes"), stdout=sys.stderr, check=True,
                       timeout=PATIENCE_S)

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
        if (reply := server.call(command, PATIENCE_S)).startswith(("ERR", "NOGOODSLAVE", "INPROG")) or not reply:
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

    def start(self, server, options=()):
        self.truth.step(f"start {server.label}")
        server.start(options)
        wait_for(lambda: server not in self.having("down"), PATIENCE_S, f"{server} starts")

    def disconnect(self, ip, hidden, seconds):
        """Drops all packets from and to an address. hidden: the servers that redoubt cannot reach meanwhile."""
        self.truth.step(f"disconnect {ip}")
        for server in hidden:
            self.truth.set(server.label, network="down")
        with dropping(f"ip saddr {ip}", f"ip daddr {ip}"):
            self.pause(seconds)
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
