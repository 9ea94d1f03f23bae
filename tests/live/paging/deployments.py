"""Deployments on three hosts, each with its own ordinary workload or fault."""
import itertools
import os
import signal
import socket
import subprocess
import sys
import time
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1] / "reach"))
from stage import SENTINEL_PORT, Host, Server, wait_for  # noqa: E402

PORTS = itertools.count(7000)
HOST_NUMBERS = itertools.count(1)


def stop(server):
    server.process.kill()
    server.process.wait()


def start(server):
    server.process = subprocess.Popen(server.process.args, cwd=server.directory)
    wait_for(lambda: server.call("PING") == "PONG", 60, "a restart")


def repeat(server, count, lua):
    server.call(f'EVAL "for i=1,{count} do {lua} end" 0')


class Replication:
    settings, replica_count = "", 1

    def __init__(self, options):
        self.options, self.name = options, type(self).__name__
        self.hosts = [Host(next(HOST_NUMBERS), 0, False) for _ in range(3)]

    def server(self, host, settings=""):
        server = Server(self.options.server, self.hosts[host % 3], next(PORTS),
                        f'save ""\nhz 2\nrepl-diskless-sync-delay 0\n{self.settings}\n{settings}')
        wait_for(lambda: server.call("PING") == "PONG", 60, "a start")
        return server

    def replica(self, host):
        server = self.server(host, f"replicaof {self.master.host.ip} {self.master.port}")
        wait_for(lambda: "link_status:up" in server.call("INFO replication"), 60, "replication")
        return server

    def create(self):
        self.target = self.master = self.server(0)
        self.fill()
        self.replicas = [self.replica(1 + i) for i in range(self.replica_count)]

    def fill(self):
        repeat(self.master, 200, "redis.call('set','k'..i,i)")

    def redoubt(self, *arguments):
        subprocess.run([self.options.redoubt, *arguments], check=True, stdout=sys.stderr, timeout=120)


class Sentinel(Replication):
    replica_count = 2

    def create(self):
        super().create()
        monitor = f"sentinel monitor mymaster {self.master.host.ip} {self.master.port} 2"
        self.sentinels = [Server(self.options.server, host, SENTINEL_PORT, monitor) for host in self.hosts]
        self.target = self.sentinels[0]
        wait_for(lambda: all("slaves=2,sentinels=3" in s.call("INFO") for s in self.sentinels), 60, "Sentinels meet")


class Cluster(Replication):
    settings = "cluster-enabled yes\nhz 10"

    def manage(self, *arguments):
        subprocess.run([self.options.cli, "--cluster", *arguments, "--cluster-yes"], check=True,
                       stdout=subprocess.DEVNULL, timeout=120)

    def create(self):
        self.nodes = [self.server(i) for i in range(3)]
        self.target = self.nodes[0]
        self.manage("create", *(node.address for node in self.nodes))


# Ordinary life: `live` is repeated, and yields the seconds to wait.

class DrainedQueue(Replication):
    def live(self):
        repeat(self.master, 5000, "redis.call('hset','job:'..i,'state','new') redis.call('lpush','jobs',i)")
        yield 15
        repeat(self.master, 5000, "redis.call('del','job:'..redis.call('rpop','jobs'))")
        yield 100


class FullCache(Replication):
    settings = "maxmemory 6mb\nmaxmemory-policy allkeys-lru"

    def live(self):
        """Reads 4,096 keys, of which about a quarter fit."""
        repeat(self.master, 40, f"local k=redis.sha1hex('{time.time()}'..i):sub(1,3) "
               "if not redis.call('get',k) then redis.call('set',k,string.rep('x',4000)) end")
        yield 2


class GrowingPool(Replication):
    def live(self):
        pool = []
        for _ in range(100):
            pool += [socket.create_connection((self.master.host.ip, self.master.port)) for _ in range(2)]
            yield 1
        yield 120
        for connection in pool:
            connection.close()
        yield 20


class ReplacedReplica(Replication):
    def live(self):
        self.replicas.append(self.replica(1))
        yield 30
        stop(self.replicas.pop(0))
        yield 100


class ScaledIn(Replication):
    replica_count = 2

    def live(self):
        stop(self.replicas.pop())
        yield 10
        self.redoubt("--accept-replicas", self.name)
        yield 150
        self.replicas.append(self.replica(2))
        yield 700


class BackupAndSwitchover(Sentinel):
    def live(self):
        host, port = self.target.call("SENTINEL get-master-addr-by-name mymaster")
        subprocess.run([self.options.cli, "-h", host, "-p", port, "--rdb", "backup.rdb"], check=True,
                       capture_output=True, timeout=60)
        yield 90
        self.redoubt("--switchover", "mymaster", "--yes", self.target.address)
        yield 400


class ReshardedCluster(Cluster):
    def move(self, source, target):
        self.manage("reshard", self.target.address, "--cluster-from", source.call("CLUSTER MYID"),
                    "--cluster-to", target.call("CLUSTER MYID"), "--cluster-slots", "20")

    def live(self):
        new = self.server(0, "cluster-allow-replica-migration no")
        self.manage("add-node", new.address, self.target.address)
        yield 80
        self.move(self.target, new)
        yield 80
        self.move(new, self.target)
        yield 20
        self.manage("del-node", self.target.address, new.call("CLUSTER MYID"))
        stop(new)
        yield 200


# Faults: `fail` yields once, between the fault and its repair. `problem` is the expected label.

class DeadReplica(Replication):
    problem = "down"

    def victim(self):
        return self.replicas[0]

    def fail(self):
        stop(self.victim())
        yield
        start(self.victim())


class DeadSentinel(DeadReplica, Sentinel):
    def victim(self):
        return self.sentinels[2]


class DeadShard(DeadReplica, Cluster):
    problem = "cluster-down"

    def victim(self):
        return self.nodes[2]


class DetachedReplica(Replication):
    problem = "replicas-missing"

    def fail(self):
        self.replicas[0].call("REPLICAOF NO ONE")
        yield
        self.replicas[0].call(f"REPLICAOF {self.master.host.ip} {self.master.port}")


class HungMaster(Replication):
    problem = "master"

    def fail(self):
        self.master.process.send_signal(signal.SIGSTOP)
        yield
        self.master.process.send_signal(signal.SIGCONT)


class EmptyRestart(Replication):
    problem = "data-lost"

    def fail(self):
        dump = self.master.directory / "dump.rdb"
        self.master.call("SAVE")
        backup = dump.rename(dump.with_name("backup"))
        stop(self.master)
        start(self.master)
        yield
        stop(self.master)
        backup.rename(dump)
        start(self.master)


class OutOfMemory(Replication):
    problem, replica_count = "out-of-memory", 0

    def fail(self):
        self.master.call("CONFIG SET maxmemory 100kb")
        yield
        self.master.call("CONFIG SET maxmemory 0")


class TooFewReplicas(Replication):
    problem = "replicas-few"

    def fail(self):
        self.master.call("CONFIG SET min-replicas-to-write 2")
        yield
        self.master.call("CONFIG SET min-replicas-to-write 0")


class WrongReplicaPassword(Replication):
    problem = "replication"

    def fail(self):
        self.replicas[0].call("CONFIG SET masterauth wrong")
        self.master.call("CLIENT KILL TYPE replica")
        yield
        self.replicas[0].call('CONFIG SET masterauth ""')


class FailedSave(Replication):
    problem, replica_count, settings = "cannot-save", 0, "save 86400 1"

    def fail(self):
        os.mkdir(self.master.directory / "dump.rdb")
        self.master.call("BGSAVE")
        yield
        os.rmdir(self.master.directory / "dump.rdb")
        self.master.call("BGSAVE")


ORDINARY = [DrainedQueue, FullCache, GrowingPool, ReplacedReplica, ScaledIn, BackupAndSwitchover, ReshardedCluster]
FAULTS = [DeadReplica, DeadSentinel, DeadShard, DetachedReplica, HungMaster, EmptyRestart, OutOfMemory, TooFewReplicas,
          WrongReplicaPassword, FailedSave]
