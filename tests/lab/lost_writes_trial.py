"""One run of lost_writes.py, inside its namespaces."""
import json
import subprocess
import threading
import time

import credentials
import topology
from network import SERVER_HOSTS, Network, on
from redoubt import LOG, Command, Operator
from resp import Client, ServerError
from servers import MASTER_NAME, SHARD_TAGS, Deployment
from waiting import require

WRITES_PER_SECOND = 200
WARM_UP = 6  # seconds in which redoubt measures the write rate
FAILOVER_TIMEOUT = 120


class Load(threading.Thread):
    """Writes unique keys at a constant rate, until the server refuses one."""

    def __init__(self, server, rate, per_second):
        super().__init__(daemon=True)
        self.client, self.value = Client(server.path), "x" * (rate // WRITES_PER_SECOND)
        self.acknowledged, self.per_second = 0, per_second
        self.start()

    @staticmethod
    def key(number):
        return f"{{{SHARD_TAGS[0]}}}:{number:08}"

    def bytes_per_write(self):
        return 4 + sum(len(f"${len(word)}\r\n{word}\r\n") for word in ("SET", self.key(0), self.value))

    def run(self):
        due = time.monotonic()
        while True:
            try:
                self.client.call("SET", self.key(self.acknowledged), self.value)
            except ServerError:
                return
            self.acknowledged += 1
            due = max(due + 1 / self.per_second, time.monotonic() - 0.02)  # no burst after a stall
            time.sleep(max(0, due - time.monotonic()))

    def count_missing(self, server):
        keys = [self.key(number) for number in range(self.acknowledged)]
        return len(keys) - sum(server.call("EXISTS", *keys[at:at + 1000]) for at in range(0, len(keys), 1000))


class StreamCounter(threading.Thread):
    """Records the highest number of redoubt's streams at any one server."""

    def __init__(self, servers):
        super().__init__(daemon=True)
        self.clients, self.most = [Client(server.path) for server in servers], 0
        self.start()

    def run(self):
        while True:
            for client in self.clients:
                self.most = max(self.most, client.call("INFO", "replication").count("redoubt_tail"))
            time.sleep(0.03)


def start_dashboards(spec, deployment):
    for number in range(1, spec.watchers):
        operator = Operator(spec, deployment, f"user{number}", output_name=f"dashboard{number}")
        subprocess.run(["tmux", "-S", "dashboards.socket", "new-session", "-d",
                        *on(operator.host, *operator.command("--log", operator.log))], check=True)


def partition(action):
    """Separates db1 from the other servers, but not from redoubt."""
    for other in ("db2", "db3"):
        for host, peer in (("db1", other), (other, "db1")):
            subprocess.run(on(host, "ip", "route", action, "blackhole", SERVER_HOSTS[peer]), check=True)


def sync_counters(server):
    stats = server.info("stats")
    return int(stats["total_forks"]), int(stats["sync_full"])


def fail_over(spec, deployment, load):
    """Returns the new master."""
    old, *replicas = deployment.groups[0]
    if spec.fault == "failover":
        deployment.sentinels[1].call("SENTINEL", "FAILOVER", MASTER_NAME)
    else:
        partition("add")
    load.per_second = WRITES_PER_SECOND
    if spec.kind == "standalone":
        time.sleep(10)
        replicas[0].call("REPLICAOF", "NO", "ONE")
        replicas[1].call("REPLICAOF", replicas[0].ip, replicas[0].port)
    new = require("a replica is promoted", lambda: [node for node in replicas if node.is_master()], FAILOVER_TIMEOUT)[0]
    if spec.fault != "failover":
        time.sleep(3)
        partition("delete")
    if spec.kind == "standalone":
        old.call("REPLICAOF", new.ip, new.port)
    require("the old master is demoted", lambda: not old.is_master(), FAILOVER_TIMEOUT)
    return new


def final_report(redoubt):
    _, output = redoubt.run("lost-writes", "--lost-writes", "--format", "json")
    reports = [json.loads(line) for line in output.splitlines() if line.startswith("{")]
    return next((report for report in reports if report.get("state", "growing") != "growing"), None)


def run(spec):
    network = Network(spec.rtt / 1000)  # noqa: F841 - owns the links
    credentials.ACL_PROFILES[spec.acl] += ("keep", "give-back")
    deployment = Deployment(spec)
    old = deployment.groups[0][0]
    redoubt = Command(spec, deployment)
    require("the deployment is ready", lambda: topology.is_ready(deployment), interval=0.5)
    with open("serve.out", "w") as output:
        subprocess.Popen(on(redoubt.host, *redoubt.command("--keep-writes", "--log", LOG, "--serve=127.0.0.1:9121")),
                         stdin=subprocess.DEVNULL, stdout=output, stderr=output)
    start_dashboards(spec, deployment)
    streams = StreamCounter(deployment.groups[0])
    load = Load(old, spec.rate, WRITES_PER_SECOND / (4 if spec.fault == "surge" else 1))
    time.sleep(WARM_UP)
    before = sync_counters(old)
    new = fail_over(spec, deployment, load)
    load.join()
    forks, full_syncs = (now - then for now, then in zip(sync_counters(old), before))
    report = require("redoubt reports the writes", lambda: final_report(redoubt), interval=1)
    diverged = load.count_missing(new)
    status = None
    if report["state"] == "complete":
        require("the old master is resynchronized", lambda: not topology.problems(deployment), FAILOVER_TIMEOUT, 1)
        status, _ = redoubt.run("give-back", "--give-back", deployment.name_of(new), "--yes", "--anyway")
    return {"state": report["state"], "reason": report["reason"], "kept": report["writes"], "diverged": diverged,
            "lost_bytes": report["lost_bytes"], "at_least": report.get("lost_at_least", False),
            "true_loss": max(0, diverged - report["writes"]) * load.bytes_per_write(),
            "streams": streams.most,
            "status": status, "missing": load.count_missing(new), "forks": forks, "full_syncs": full_syncs}
