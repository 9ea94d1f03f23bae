"""Starts the servers of one lab, with default timeouts; unless a seed draws otherwise, with TLS and ACL users."""
import subprocess
from pathlib import Path

import credentials
from bus_protection import bus_settings
from credentials import PASSWORD
from network import SERVER_HOSTS, on
from resp import Client
from waiting import require

KINDS = ("sentinel", "cluster", "standalone")
MASTER_NAME = "mymaster"
SHARDS = (("db1", "db2", "0-5460"), ("db2", "db3", "5461-10922"), ("db3", "db1", "10923-16383"))
SHARD_TAGS = ("b", "c", "a")  # hash tags of the slots 3300, 7365 and 15495: one for each shard

DATA_SETTINGS = f"""save ""
repl-diskless-sync-delay 0
user replication on >{PASSWORD} +ping +replconf +psync
user application on >{PASSWORD} ~* &* +@all -@admin +role
user sentinel on >{PASSWORD} &* +ping +info +role +multi +exec +slaveof +replicaof +failover +client \
+subscribe +publish +config|rewrite +script|kill
"""
SENTINEL_SETTINGS = f"""user application on >{PASSWORD} &* +@connection +info +subscribe +sentinel
sentinel sentinel-user admin
sentinel sentinel-pass {PASSWORD}
sentinel monitor {MASTER_NAME} {SERVER_HOSTS["db1"]} 6379 2
sentinel auth-user {MASTER_NAME} sentinel
sentinel auth-pass {MASTER_NAME} {PASSWORD}
"""


class Server(Client):
    """A running server, and the lab's administrative connection to it."""

    def __init__(self, spec, host, port, server_type, settings):
        self.ip, self.port = SERVER_HOSTS[host], port
        self.address = f"{self.ip}:{port}"
        directory = Path(f"{host}-{port}")
        directory.mkdir()
        super().__init__(directory / "socket")
        self.file, self.log = directory / "server.conf", directory / "server.log"
        tls = f"""port 0
tls-port {port}
tls-replication yes
tls-ca-cert-file {spec.shared}/ca.crt
tls-cert-file {spec.shared}/lab.crt
tls-key-file {spec.shared}/lab.key"""
        self.file.write_text(f"""bind {self.ip}
{tls if spec.tls else f"port {port}"}
dir {directory.resolve()}
unixsocket socket
logfile server.log
{credentials.server_settings(spec.passwords, server_type)}
user admin on >{PASSWORD} ~* &* +@all
{settings}
{"".join(bus_settings(spec.server, settings))}
""")
        self._is_sentinel = server_type == "sentinel"
        mode = ["--sentinel"] if self._is_sentinel else []
        self._command = on(host, spec.server, self.file.resolve(), *mode)
        self._start()
        rules = credentials.operator_rules(spec.acl_document, spec.acl, server_type)
        self.call("ACL", "SETUSER", credentials.OPERATOR, *rules)

    def _start(self):
        self.process = subprocess.Popen(self._command, stdin=subprocess.DEVNULL)
        require(f"{self.address} starts", lambda: self.call("PING"), interval=0.05)
        if self._is_sentinel:  # or a stall of 2 s, as at the start of the writers, stops it for 30 s
            self.call("SENTINEL", "DEBUG", "tilt-trigger", 600000)

    def restart(self):
        """Start again from the configuration file, without data."""
        self.process.kill()
        self.process.wait()
        self.stream = None
        self.file.with_name("dump.rdb").unlink(missing_ok=True)
        self._start()

    def is_master(self):
        return self.call("ROLE")[0] == "master"


class Deployment:
    """`groups` lists the data nodes of each replication group or shard, the initial master first."""

    def __init__(self, spec):
        self.kind = spec.kind
        self.sentinels = []
        self.groups = self._start_cluster(spec) if self.kind == "cluster" else self._start_replication(spec)
        self.nodes = [node for group in self.groups for node in group]
        for _, *replicas in self.groups:
            for replica in replicas:
                require(f"{replica.address} is in sync", lambda: replica.call("ROLE")[3:4] == ["connected"])
        # Both files are rewritten now, so that a later rewrite changes only what has really changed.
        for node in self.nodes:
            node.call("CONFIG", "SET", "repl-diskless-sync-delay", 5)  # the default; 0 only shortens the setup
            node.call("CONFIG", "REWRITE")
        if self.kind == "sentinel":
            self.sentinels = [Server(spec, host, 26379, "sentinel", SENTINEL_SETTINGS) for host in SERVER_HOSTS]
        for sentinel in self.sentinels:
            sentinel.call("SENTINEL", "FLUSHCONFIG")
        self.target = (self.sentinels or self.nodes)[0].address

    def name_of(self, master):
        """The NAME of --switchover and --repair."""
        return MASTER_NAME if self.sentinels else master.address

    @staticmethod
    def _start_replication(spec):
        server_type = "data" if spec.kind == "sentinel" else "replication"
        master = Server(spec, "db1", 6379, server_type, DATA_SETTINGS)
        settings = f"{DATA_SETTINGS}replicaof {master.ip} {master.port}\n"
        return [[master] + [Server(spec, host, 6379, server_type, settings) for host in ("db2", "db3")]]

    @staticmethod
    def _start_cluster(spec):
        """The nodes start from a finished nodes.conf. If a replica's link were much younger than the replica, redoubt
        would assume a recent election and wait for a minute."""
        lines = {}
        for shard, (master_host, replica_host, slots) in enumerate(SHARDS, 1):
            master_id, replica_id = f"{shard}a" * 20, f"{shard}b" * 20
            lines[master_host, 7000] = master_id, f"master - 0 0 {shard} connected {slots}"
            lines[replica_host, 7001] = replica_id, f"slave {master_id} 0 0 {shard} connected"
        nodes = []
        for own in lines:
            Path(f"{own[0]}-{own[1]}.nodes").write_text("".join(
                f"{node_id} {SERVER_HOSTS[host]}:{port}@{port + 10000} {'myself,' * ((host, port) == own)}{rest}\n"
                for (host, port), (node_id, rest) in lines.items()) + "vars currentEpoch 3 lastVoteEpoch 0\n")
            settings = f"cluster-enabled yes\ncluster-config-file ../{own[0]}-{own[1]}.nodes\n"
            settings += "tls-cluster yes\n" if spec.tls else ""
            nodes.append(Server(spec, *own, "cluster", DATA_SETTINGS + settings))
        return [nodes[first:first + 2] for first in range(0, len(nodes), 2)]


def master_of(group):
    """The only master of a group, or None."""
    masters = [node for node in group if node.is_master()]
    return masters[0] if len(masters) == 1 else None
