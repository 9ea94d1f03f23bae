"""Carries out steps of the plan in the dashboard, with TLS, the manual's ACL users and a separate Sentinel password.

Each action is first tried as the operator of the last release that lacked its permission. Prints TAP; ONLY selects
cases by name.
"""
import concurrent.futures
import contextlib
import os
import pathlib
import re
import socket
import ssl
import subprocess
import tempfile
import traceback

import scenes
from ways import REDOUBT, Operator
from wire import Server, wait_for

CERT, KEY = (f"{os.environ['WORK']}/node.{suffix}" for suffix in ("crt", "key"))
TLS = ssl.create_default_context(cafile=CERT)
TLS.load_cert_chain(CERT, KEY)
MANUAL = pathlib.Path(os.environ["SRC"], "docs/security.md").read_text()
ACL = dict(re.findall(r"```acl (.*)\nACL SETUSER \S+ (.*)", MANUAL))
BLOCKS = {"sentinel": [f"{name} sentinel" for name in ("operate", "repoint", "reset", "unmonitor", "set")],
          "data": ["operate data", "bgsave data", "fix data"],
          "replication": ["operate replication", "bgsave data", "config data", "clients data", "keep data",
                          "give-back data"],
          "cluster": ["operate cluster", "assign-slots cluster", "meet cluster", "replicate cluster", "forget cluster",
                      "close-slot cluster", "fix data"]}
OLD_USERS = re.findall(r"(\w+) redoubt-operator (.*)",
                       pathlib.Path(os.environ["SRC"], "tests/live/files/users.txt").read_text())
MAY_BE_BLOCKED = ("confirm", "blocked")
CHANGES = (r"stat_(replicaof|bgsave|set|client\|(?:pause|kill)|cluster\|(?:f|add|bump|meet|repl|setslot)\w*)"
           r":calls=(\d+).*failed_calls=(\d+)")


class TlsServer(Server):
    def start(self):
        self.arguments = [word for word in self.arguments if word == "--sentinel"]
        self.arguments += ["--port", "0", "--tls-port", str(self.port)]
        super().start()

    def send(self, command):
        client = TLS.wrap_socket(socket.create_connection((self.host, self.port), 60), server_hostname=self.host)
        client.sendall(b"AUTH admin-secret\r\n")
        client.recv(64)
        client.sendall(command.encode() + b"\r\n")
        return client


class Site(scenes.Scene, Operator):
    def __init__(self, kind):
        scenes.Scene.__init__(self)
        self.dashboard = None  # a case can fail before it watches
        self.kind, self.home, self.view = kind, tempfile.mkdtemp(dir=os.environ["WORK"]), {"screen": ""}
        self.environment = dict(os.environ, HOME=self.home, XDG_RUNTIME_DIR=self.home, SYSTEM_CONFIG="/dev/null",
                                DATA="data-secret", WATCH="sentinel-secret")

    def add(self, name, *lines, host=None):
        kind, password = ("sentinel", "sentinel-secret") if name == "sentinel" else (self.kind, "data-secret")
        rules = " ".join(ACL[block] for block in BLOCKS[kind]).replace("PASSWORD", password)
        self.servers.append(server := TlsServer("127.0.0.1", [
            *lines, f"tls-cert-file {CERT}", f"tls-key-file {KEY}", f"tls-ca-cert-file {CERT}", "tls-replication yes",
            "tls-cluster yes", "requirepass admin-secret", f"user operator {rules}",
            "sentinel auth-pass mymaster admin-secret" if name == "sentinel" else "masterauth admin-secret"]))
        server.rules = rules
        server.old_rules = [old.replace("PASSWORD", password) for of, old in reversed(OLD_USERS) if of == kind]
        return server

    def watch(self):
        path = pathlib.Path(self.home, "conf")
        path.write_text("\n".join([
            "[deployment shop]", "targets = " + " ".join(server.addr for server in self.servers), "tls = yes",
            f"cacert = {CERT}", f"cert = {CERT}", f"key = {KEY}", "user = operator", "pass-env = DATA",
            "sentinel-user = operator", "sentinel-pass-env = WATCH", "restart-command = service redis-{port} start"]))
        self.options = ["-c", str(path), "--timeout", "20", "--rewrite-config", "try"]
        self.start()
        self.shows(" up ", "7")
        self.wait_until_seen(*self.running())

    def wait_until_seen(self, *servers):
        self.wait_for_poll(*servers)

    def shows(self, text, *keys):
        wait_for(f"the screen shows {text}", lambda: text in self.press(*keys)["screen"])

    def output(self, *arguments):
        return subprocess.run([REDOUBT, *self.options, *arguments], env=self.environment, stdout=subprocess.PIPE,
                              stderr=subprocess.STDOUT, text=True).stdout

    def running(self):
        return [server for server in self.servers if server.process.poll() is None]

    def changes(self):
        return {(server.port, name, int(calls) - int(failed)) for server in self.running()
                for name, calls, failed in re.findall(CHANGES, server.call("INFO commandstats")) if calls != failed}

    def confirm(self, action, states=("confirm",)):
        wait_for(f"a step opens {action}", lambda: any(
            self.press("<Esc><Esc>1!", f"g{'j' * row}<Enter>")["dialog"] in action.split()
            and wait_for("the dialog", lambda: self.press("")["state"] not in ("querying", "running"))
            and self.view["state"] in states for row in range(4)))
        wait_for("the ACL check ends", lambda: not self.press("")["checks_acl"])
        self.press(self.press("")["prompted"] + "<Enter>")
        wait_for("the action ends", lambda: self.press("")["state"] != "running")
        return re.sub(r"[\s│|]{2,}", " ", self.view["screen"])

    def do(self, action, permission=None, *at):
        if permission:
            before = self.changes()
            for server in at:
                lacking = (old for old in server.old_rules if f"+{permission}" not in old.split())
                # redoubt would not repeat a denied optional query for minutes.
                kept = " ".join({"+config|get", "+client|list"} & set(server.rules.split()))
                assert server.call(f"ACL SETUSER operator {next(lacking, '')} {kept} -{permission}") == "+OK"
            named = rf"lacks (\+|the give-back permissions.*'){re.escape(permission)}"
            wait_for("the permission is named", lambda: re.search(named, self.confirm(action, MAY_BE_BLOCKED)))
            assert self.changes() == before, f"{self.changes() - before} despite a missing permission"
            for server in at:
                server.call(f"ACL SETUSER operator {server.rules}")
        wait_for("the action runs", lambda: self.confirm(action) and self.view["state"] == "over")
        assert re.search("Done|write given back to", self.view["screen"])

    def give_up(self, server):
        self.wait_until(server, "refuses")  # an answer lapses at the first refused connection
        self.shows("recorded: it will never return", f"<Esc><Esc>:answer {server.addr} gone<Enter>", "gone<Enter>")


def monitor(site, count):
    """The Sentinels cannot reach their quorum, so no failover is automatic."""
    master, *replicas = site.add_group("replica", "other")
    sentinels = [site.add("sentinel", f"sentinel monitor mymaster {master.words} 5",
                          "sentinel down-after-milliseconds mymaster 3000") for _ in range(count)]
    for server in sentinels:
        server.wait("INFO", f"slaves=2,sentinels={count}")
    site.watch()
    return master, replicas, sentinels


def replication_backup_before_a_rescue(site):
    scenes.master_before_a_rescue(site)
    master, replica = site.servers
    site.do("bgsave", "bgsave", master)
    assert b"paid" in (master.directory / "dump.rdb").read_bytes()
    site.shows(f"{master.port}/dump.rdb", "<Enter>")
    master.add_client("late", "SET late 1")
    master.call("CONFIG SET rdb-key-save-delay 8000000")
    master.call("BGSAVE")
    site.wait_until_seen(master)
    site.shows("still saving", "saved<Enter>")
    site.shows("recorded: its data", "saved<Enter>")
    assert "leaves them paused" in site.press("<Esc><Esc>q")["screen"]
    assert master.call("EXISTS late") == ":0"
    master.call(f"REPLICAOF {replica.words}")
    master.wait("INFO commandstats", r"client\|unpause:calls=1")


def replication_backup_during_a_save(site):
    scenes.master_before_a_rescue(site)
    master = site.servers[0]
    site.shows("stop writes to", "<Esc>1!")
    master.call("CONFIG SET rdb-key-save-delay 6000000")
    master.call("BGSAVE")
    master.call("CONFIG SET rdb-key-save-delay 0")
    master.call("SET late 1")
    site.confirm("bgsave")
    assert b"late" in (master.directory / "dump.rdb").read_bytes()
    # The pause ends if this master is kept, and the other one is demoted.
    for upstream in ("NO ONE", master.words):
        site.servers[1].call(f"REPLICAOF {upstream}")
        site.wait_until_seen(*site.servers)
    master.wait("INFO commandstats", r"client\|unpause:calls=1")


def replication_absent_copy(site):
    scenes.master_with_new_writes(site)
    master, replica = site.servers
    site.shows("Type saved", "<Esc>1!", "g<Enter>")
    site.shows("recorded: its data", "saved<Enter>")
    site.shows("kept-", "<Esc>1!", "g<Enter>")
    # The runbook's way to serve that copy instead.
    assert master.call("SAVE") == "+OK"
    master.stop()
    site.shows("Type discard", "<Esc><Esc>", f":answer {master.addr} discard<Enter>")
    site.shows("recorded: give up", "discard<Enter>")
    replica.start()
    site.do("failover")
    assert replica.call("DBSIZE") == ":501"


def replication_backup_over_an_unread_file(site):
    scenes.master_before_a_rescue(site)
    master = site.servers[0]
    master.call("SAVE")
    master.stop()
    with open(master.directory / "conf", "a") as conf:
        conf.write("appendonly yes\n")
    master.start()
    master.call("SET later 1")
    site.shows("Type copied", "<Esc>1!", "g<Enter>")
    assert site.press(master.addr + "<Enter>")["state"] == "confirm"
    assert b"paid" in (master.directory / "dump.rdb").read_bytes()
    site.do("bgsave")


def replication_expired_locks(site):
    master, replica = site.add_group("replica")
    replica.call("CONFIG SET appendonly yes")
    replica.wait("INFO persistence", "aof_rewrite_in_progress:0")
    site.watch()
    master.call("FLUSHALL")
    master.call("SET lock 1 EX 10")
    site.wait_until_seen(master, replica)
    replica.stop()
    master.wait("DBSIZE", ":0")
    site.wait_until_seen(master)
    site.shows("rejoins as a replica", "<Esc>1!", "g")


def replication_all_copies_empty(site):
    master, replica = site.add_group("replica")
    site.watch()
    master.stop()
    replica.stop()
    (replica.directory / "dump.rdb").unlink(missing_ok=True)
    replica.start()
    site.give_up(master)
    site.shows("ACT NOW", "<Esc>1!", "g<Enter>")


def replication_promote_and_start(site):
    master, replica = site.add_group("replica")
    site.watch()
    master.stop()
    site.do("failover", "replicaof", replica)
    site.shows(f"service redis-{master.port} start", "<Esc>1!", "g<Enter>")
    assert f"replicaof {replica.words}" in site.view["screen"]
    assert "recorded:" not in site.press("gone<Enter>")["screen"]
    site.shows("Type gone", "<Esc>1!", "g<Enter>", "<Tab>")
    master.start()
    site.do("demote", "replicaof", master)


def replication_detach_and_reattach(site):
    scenes.captured_master(site)
    master, replica = site.servers
    site.do("repoint", "replicaof", master)
    master.wait("INFO", "(?s)role:master.*state=online")
    replica.call(f"REPLICAOF {replica.words}")
    site.do("repoint", "replicaof", replica)
    replica.wait("INFO", "master_link_status:up")


def data_promote_without_the_lone_sentinel(site):
    master, (best, stale), (sentinel,) = monitor(site, 1)
    stale.call("CONFIG SET masterauth wrong replica-priority 1")
    stale.call("CLIENT KILL TYPE master")
    master.call("MSET " + " ".join(f"key{i} 1" for i in range(2000)))
    sentinel.wait("SENTINEL REPLICAS mymaster", "priority', '1'")
    best.wait("DBSIZE", ":2001")
    site.wait_until_seen(*site.servers)
    master.stop()
    stale.call("CONFIG SET masterauth admin-secret")
    site.do("repoint", "replicaof", best)
    site.do("repoint", "publish", sentinel)
    sentinel.wait("INFO", f"status=ok,address={best.addr},slaves=1,sentinels=1")
    assert "'3000'" in sentinel.call("SENTINEL MASTER mymaster")
    stale.wait("DBSIZE", ":2001")


def data_failover_and_reset(site):
    master, _, sentinels = monitor(site, 2)
    master.stop()
    # Until then a Sentinel polls the replicas every 10 s, and rejects an INFO older than 5 s once the master is down.
    for server in sentinels:
        server.wait("SENTINEL REPLICAS mymaster", "link-status', 'err'.*link-status', 'err'")
    site.do("failover", "sentinel|failover", *sentinels)
    site.give_up(master)
    site.do("reset", "sentinel|reset", sentinels[0])
    sentinels[1].wait("INFO", "slaves=1")


def data_second_name(site):
    master, (replica, _), (sentinel, _) = monitor(site, 2)
    sentinel.call(f"SENTINEL MONITOR second {replica.words} 5")
    sentinel.call("SENTINEL SET second auth-pass admin-secret")
    site.do("unmonitor", "sentinel|remove", sentinel)
    sentinel.wait("INFO", f"(?s)sentinel_masters:1.*name=mymaster,status=ok,address={master.addr}")


def data_settings(site):
    _, replicas, sentinels = monitor(site, 3)
    site.shows("NOQUORUM", "<Esc>1!")
    site.do("set-quorum", "sentinel|set", sentinels[2])
    assert "NOQUORUM" not in site.press("<Esc><Esc>1!")["screen"]
    for server in sentinels:
        server.wait("SENTINEL MASTER mymaster", "quorum', '2'")
    for server in replicas:
        server.call("CONFIG SET replica-priority 0")
    site.do("fix")
    assert any("slave_priority:100" in server.call("INFO") and "REWRITE" in (server.directory / "conf").read_text()
               for server in replicas)


def data_replica_of_itself(site):
    _, (replica, _), _ = monitor(site, 1)
    replica.call(f"REPLICAOF {replica.words}")
    replica.call("ACL SETUSER operator -replicaof")
    wait_for("--repair refuses", lambda: "lacks +replicaof" in site.output("--repair", "mymaster", "--yes"))
    assert not any("config|rewrite" in server.call("INFO commandstats") for server in site.servers)
    site.do("repair", "replicaof", replica)
    replica.wait("INFO", "master_link_status:up")


def replication_forgotten_pause(site):
    master, _ = site.add_group("replica")
    site.watch()
    master.call("CLIENT PAUSE 600000 WRITE")
    master.add_client("late", "SET late 1")
    site.shows("End the pause", "<Esc>1!", "g<Enter>")
    assert re.search("data loss +new writes, if", site.view["screen"])
    site.do("fix", "client|unpause", master)
    master.wait("EXISTS late", ":1")


def replication_lost_writes(site):
    old, new, other = site.add_group("replica", "other")
    site.watch()
    new.call("REPLICAOF NO ONE")
    other.call(f"REPLICAOF {new.words}")
    site.wait_until_seen(old, new)
    old.call("SET order paid")
    site.do("keep-writes")
    wait_for("the write is kept", lambda: '"writes":1' in site.output("--lost-writes", "--format=json"))
    site.do("demote")
    site.do("give-back", "unwatch", new)
    other.wait("GET order", "^paid$")


def replication_unread_replies(site):
    scenes.unread_replies(site)
    master = site.servers[0]
    site.do("disconnect", "client|kill", master)
    assert "name=report" not in master.call("CLIENT LIST")


def replication_monitor(site):
    master, _ = site.add_group("replica")
    master.add_client("profiler", "MONITOR")
    site.watch()
    site.do("end-monitor", "client|kill", master)
    assert "name=profiler" not in master.call("CLIENT LIST")


def replication_endless_script(site):
    scenes.endless_script(site)
    site.do("stop-script")
    assert site.servers[0].call("PING") == "+PONG"


def data_promoted_replica_listed_twice(site):
    master, (replica, other), sentinels = monitor(site, 2)
    other.call("CONFIG SET replica-priority 0")
    replica.call('CONFIG SET bind "127.0.0.1 127.0.0.2" replica-announce-ip 127.0.0.2')
    replica.call("CLIENT KILL TYPE master")
    run_id = re.search(r"run_id:(\w+)", replica.call("INFO"))[1]
    for server in sentinels:
        server.wait("SENTINEL REPLICAS mymaster", f"{run_id}.*{run_id}")
        server.call("SENTINEL SET mymaster down-after-milliseconds 90000")  # a master that is down blocks the reset
    site.shows("second entry", "<Esc><Esc>1!")
    other.call("CONFIG SET masterauth wrong")  # prolongs the failover
    sentinels[0].call("SENTINEL SET mymaster parallel-syncs 2")
    sentinels[0].call("SENTINEL FAILOVER mymaster")
    replica.wait("INFO", f"master_port:{replica.port}")
    # With the shorter timeout, the leader may point the replica back at the old master: see data_replication_loop.
    sentinels[0].call("SENTINEL SET mymaster rename-command SLAVEOF EXISTS")
    sentinels[1].call("ACL SETUSER operator -sentinel|reset")
    wait_for("the failover has ended", lambda: "lacks +sentinel|reset" in site.confirm("fix", MAY_BE_BLOCKED))
    sentinels[0].call("SENTINEL SET mymaster rename-command SLAVEOF SLAVEOF")
    other.call("CONFIG SET masterauth admin-secret")
    assert "+reset-master" not in (sentinels[0].directory / "log").read_text()
    sentinels[1].call("ACL SETUSER operator +sentinel|reset")
    site.do("fix")
    site.do("repair repoint")  # which one depends on when the Sentinels were reset
    assert "role:master" in replica.call("INFO")
    if "role:master" in master.call("INFO"):  # they had not demoted it yet
        site.do("demote")
    if "timeout 2000" in (sentinels[0].directory / "log").read_text():  # else the failover ended by itself
        site.do("set-failover-timeout")
    replica.wait("INFO", "(?s)role:master.*state=online")
    assert "'failover-timeout', '180000'" in sentinels[0].call("SENTINEL MASTER mymaster")
    assert all(run_id not in server.call("SENTINEL REPLICAS mymaster") for server in sentinels)


def data_replication_loop(site):
    master, (newer, _), sentinels = monitor(site, 2)
    for server in sentinels:
        server.call("SENTINEL SET mymaster down-after-milliseconds 600000")  # the plan must not wait for them
    newer.call("REPLICAOF NO ONE")
    newer.call("SET late 1")
    for server in (master, newer):
        server.call("CONFIG SET masterauth wrong")  # no resync before the loop is closed
    master.call(f"REPLICAOF {newer.words}")
    newer.call(f"REPLICAOF {master.words}")
    for server in (master, newer):
        server.call("CONFIG SET masterauth admin-secret")
    site.shows(f"promote {newer.port}", "<Esc><Esc>1!")
    site.do("failover repoint")  # which one depends on whether the Sentinels would choose it
    newer.wait("INFO", "role:master")
    master.wait("GET late", "^1$")


def data_pasted_line(site):
    master, (promoted, other), sentinels = monitor(site, 2)
    master.stop()
    promoted.call("REPLICAOF NO ONE")
    line = wait_for("a line", lambda: re.search("run: (.*PUBLISH.*)", site.output("--once")))[1]
    assert "secret" not in line
    assert subprocess.run(line, shell=True, env=dict(site.environment, WATCH="wrong"), capture_output=True).returncode
    assert f"master_port:{master.port}" in other.call("INFO")
    subprocess.run(line, shell=True, env=site.environment, capture_output=True, check=True)
    for server in (other, *sentinels):
        server.wait("INFO", f"(master_port|address=127.0.0.1):{promoted.port}")


def add_shards(site):
    *masters, replica = nodes = scenes.add_cluster(site, "second", "third", "replica")
    for slot in (1, 2):
        masters[slot].call(f"CLUSTER SETSLOT {slot} NODE {masters[slot].call('CLUSTER MYID')}")
    replica.call("CONFIG SET cluster-replica-no-failover yes cluster-allow-replica-migration no")
    replica.call(f"CLUSTER REPLICATE {masters[0].call('CLUSTER MYID')}")
    masters[0].call("SET stock 1")
    replica.wait("DBSIZE", ":1")
    site.watch()
    return nodes


def cluster_barred_replica(site):
    *_, replica = add_shards(site)
    site.do("fix", "config|set", replica)
    replica.wait("CONFIG GET cluster-replica-no-failover", "'no'")


def cluster_lost_shard(site):
    master, _, third, replica = add_shards(site)
    master.stop()
    site.do("failover", "cluster|failover", replica)
    site.give_up(master)
    site.do("forget", "cluster|forget", third)
    third.stop()
    site.give_up(third)
    site.do("assign-slots", "cluster|forget", replica)
    for server in site.running():
        server.wait("CLUSTER INFO", "(?s)state:ok.*known_nodes:2")


def cluster_lost_node_id(site, flags="master"):
    master, _, _, replica = add_shards(site)
    replica.call("CONFIG SET masterauth wrong")  # delays its resync
    master.stop()
    (master.directory / "nodes.conf").unlink()
    replica.wait("CLUSTER NODES", flags)
    master.start()
    site.do("assign-slots", "cluster|failover", replica)
    replica.wait("GET stock", "^1$")
    wait_for("the alert ends", lambda: not re.search("DATA LOS|restore a", site.press("<Esc><Esc>1!")["screen"]))


def cluster_lost_node_id_after_its_failure(site):
    cluster_lost_node_id(site, flags="master,fail ")


def cluster_half_open_slot(site):
    scenes.open_slot(site)
    spare = site.servers[1]
    site.do("close-slot", "cluster|setslot", spare)
    assert "-<-" not in spare.call("CLUSTER NODES")


def cluster_reset_replica(site):
    scenes.reset_node(site)
    master = site.servers[0]
    site.shows("after step 1: make", "<Esc>1!")
    site.do("meet", "cluster|meet", master)
    site.do("replicate", "cluster|replicate", *site.servers[1:])
    master.wait("INFO", "state=online")


def cluster_reset_without_forget(site):
    master, _, _, replica = add_shards(site)
    replica.call("CLUSTER RESET")
    site.do("meet replicate")  # recent versions of Valkey meet the node again by themselves
    if site.view["dialog"] == "meet":
        site.do("replicate")
    replica.wait("INFO", f"master_port:{master.port}")


def cluster_replica_without_nodes_conf(site):
    master, _, _, replica = add_shards(site)
    replica.call("SAVE")
    replica.stop()
    (replica.directory / "nodes.conf").unlink()
    replica.start()
    site.shows("FLUSHALL", "<Esc>1!")
    replica.call("FLUSHALL")
    replica.call("CLUSTER RESET")
    site.do("meet")
    site.do("replicate")
    replica.wait("INFO", f"master_port:{master.port}")


def run(case):
    site = Site(case.__name__.split("_")[0])
    try:
        case(site)
        return f"ok - {case.__name__}"
    except Exception as error:
        details = f"{error!r}\n" + traceback.format_exc() + site.view["screen"]
        with contextlib.suppress(Exception):
            details += "\n" + site.press("<Esc><Esc>1!")["screen"]
        return "\n# ".join([f"not ok - {case.__name__}", *filter(str.strip, details.splitlines())])
    finally:
        site.close()
        if site.dashboard:
            site.stop()


# A case's name begins with the ACL of its data nodes.
CASES = [case for name, case in list(globals().items())
         if name.split("_")[0] in BLOCKS and re.search(os.environ.get("ONLY", ""), name)]
with concurrent.futures.ThreadPoolExecutor(len(CASES)) as pool:
    print(*pool.map(run, CASES), sep="\n")
