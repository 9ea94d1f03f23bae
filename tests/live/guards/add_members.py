"""Adds and retires members with :replicate, :meet and :accept-replicas. Prints TAP; ONLY selects cases by name."""
import concurrent.futures
import os
import pathlib
import re
import socket
import tempfile
import traceback

import scenes
from ways import Operator
from wire import Server, wait_for

PASSWORD = "group-secret"
MANUAL = pathlib.Path(os.environ["SRC"], "docs/security.md").read_text()
ACL = dict(re.findall(r"```acl (.*)\nACL SETUSER \S+ (.*)", MANUAL))
CLUSTER = "cluster-enabled yes", "cluster-node-timeout 5000"


class LockedServer(Server):
    def send(self, command):
        client = socket.create_connection((self.host, self.port), 60)
        client.sendall(f"AUTH {PASSWORD}\r\n".encode())
        client.recv(256)
        client.sendall(command.encode() + b"\r\n")
        return client

    def field(self, name):
        return re.search(rf"(?m)^{name}:(.*)\r", self.call("INFO"))[1]

    def saved(self):
        return (self.directory / "conf").read_text().replace("primary", "master").replace('"', "")


class Site(scenes.Scene, Operator):
    def __init__(self):
        scenes.Scene.__init__(self)
        self.home, self.view, self.dashboard = tempfile.mkdtemp(dir=os.environ["WORK"]), {"screen": ""}, None
        self.environment = dict(os.environ, HOME=self.home, XDG_RUNTIME_DIR=self.home, SYSTEM_CONFIG="/dev/null",
                                DATA=PASSWORD, WATCH=PASSWORD)
        self.common = []

    def add(self, name, *lines, host="127.0.0.1"):
        logins = {"sentinel": [f"sentinel auth-pass mymaster {PASSWORD}"], "new": []}
        login = logins.get(name, [f"masterauth {PASSWORD}"])
        self.servers.append(LockedServer(host, [*lines, *login, *self.common, f"requirepass {PASSWORD}"]))
        return self.servers[-1]

    def watch(self, target, *lines, also=""):
        path = pathlib.Path(self.home, "conf")
        path.write_text("\n".join(["[deployment shop]", f"targets = {target.addr} {also}", "pass-env = DATA",
                                   "sentinel-pass-env = WATCH", *lines]))
        self.options = ["-c", str(path), "--timeout", "20", "--rewrite-config", "try"]
        self.start()
        self.wait_for_poll(*(server for server in self.servers if "--sentinel" not in server.arguments))

    def text(self):
        assert PASSWORD not in self.view["screen"]
        return re.sub(r"[\s│|]+", " ", self.view["screen"])

    def settle(self):
        wait_for("the dialog", lambda: self.press("")["state"] not in ("querying", "running"))
        return self.text()

    def open(self, line):
        self.press(f"<Esc><Esc>:{line}<Enter>")
        if "redoubt's password" in self.text():
            self.press("yes<Enter>")
        return self.settle()

    def confirm(self, expected):
        assert self.view["state"] == "confirm"
        self.press(self.view["prompted"] + "<Enter>")
        assert re.search(expected, self.settle()), f"the result lacks {expected}"

    def refuses(self, server, reason, option=""):
        def state():
            return [server.field(name) for name in ("role", "master_replid")], server.call("DBSIZE"), server.saved()
        before = state()
        assert re.search(reason, self.open(f"replicate {server.addr} {option}")), f"the refusal lacks {reason}"
        assert self.view["state"] == "blocked" and state() == before

    def attach(self, server, expected="", option=""):
        self.open(f"replicate {server.addr} {option}")
        self.confirm(rf"Done: \S+ replicates from.*{expected}")
        assert server.field("master_link_status") == "up"
        self.wait_for_poll(server)


def password_is_sent_only_after_the_question(site):
    master = site.add_group()[0]
    site.watch(master)
    with socket.create_server(("127.0.0.1", 0)) as stranger:
        address = f"127.0.0.1:{stranger.getsockname()[1]}"
        site.press(f":replicate {address}<Enter>", "no<Enter>", "<Enter>")
        site.wait_for_poll(master)
        assert "redoubt's password" in site.text()
        stranger.setblocking(False)
        try:
            stranger.accept()
            raise AssertionError("redoubt has connected without an answer")
        except BlockingIOError:
            pass
    assert "cannot query" in site.open(f"replicate {address}") and address not in site.view["servers"]
    assert "must be HOST:PORT" in site.press("<Esc>:replicate host:port<Enter>")["screen"]
    assert "add-replica" in site.press("<Esc>:add<Enter>")["screen"]
    new = site.add("new")
    assert "HOST:PORT" in site.open("replicate")
    site.press(f"{new.addr}<Enter>", "yes<Enter>")
    site.settle()
    site.confirm("Done")
    assert new.call("GET stock") == "1" and f"replicaof {master.words}" in new.saved() and PASSWORD in new.saved()


def unfit_servers_are_refused(site):
    master, replica = site.add_group("replica")
    site.watch(master)
    site.refuses(master, "is the master itself")
    site.refuses(replica, "already replicates")
    site.refuses(site.add("new", *CLUSTER), "cluster-enabled yes")
    other, follower = site.add("other"), site.add("other")
    follower.call(f"REPLICAOF {other.words}")
    other.wait("INFO", "state=online")
    site.refuses(other, "replicas of its own")
    site.refuses(follower, "replica of another master")
    follower.call("REPLICAOF NO ONE")
    follower.call("SET foreign 1")
    site.refuses(follower, "has 1 key, and .* does not prove an older copy")
    other.wait("INFO", "connected_slaves:0")
    # Data that arrives after the dialog has opened counts too.
    site.open(f"replicate {other.addr}")
    name = site.view["prompted"]
    other.call("SET late 1")
    site.press(name + "<Enter>")
    assert "has 1 key" in site.settle() and other.field("role") == "master"
    watched = site.add("new")
    site.add("sentinel", f"sentinel monitor mymaster {watched.words} 1")
    watched.wait("PUBSUB NUMSUB __sentinel__:hello", "1'")
    site.refuses(watched, "other Sentinels")
    spare = site.add("new")
    master.stop()
    site.wait_until(master, "refuses")
    site.refuses(spare, "no master that answers")


def only_an_older_copy_is_replaced(site):
    master, older, diverged, writable = site.add_group("older", "diverged", "writable")
    site.watch(master)
    writable.call("CONFIG SET replica-read-only no")
    writable.call("SET own 1")
    for server in older, diverged, writable:
        server.call("REPLICAOF NO ONE")
    diverged.call("SET own 1")
    master.call("SET later 1")
    site.wait_for_poll(master)
    site.refuses(diverged, "does not prove an older copy")
    site.refuses(writable, "replica-read-only no")
    site.attach(older)
    assert older.call("GET later") == "1"


def servers_in_use_are_noticed(site):
    master, billing = site.add_group()[0], site.add("billing")
    master.call("SETRANGE page 3000000 x")
    site.watch(master, "[deployment billing]", f"targets = {billing.addr}", "pass-env = DATA")
    site.press(f":node {master.addr}<Enter>")
    assert "belongs to the deployment billing" in site.open(f"replicate localhost:{billing.port}")
    queue = site.add("new", "maxmemory 2mb")
    assert "are connected" not in site.open(f"replicate {queue.addr}") and "maxmemory only" in site.text()
    for _ in range(2):
        queue.add_client("worker", f"AUTH {PASSWORD}")
    wait_for("the dialog counts them", lambda: site.press("") and "2 other clients are connected" in site.text())


def clients_of_a_target_are_noticed(site):
    master, queue = site.add_group()[0], site.add("new")
    site.watch(master, also=queue.addr)
    queue.clients.append(queue.send("CLIENT SETNAME redoubt"))
    site.press(f":node {master.addr}<Enter>")
    site.open(f"replicate {queue.addr}")
    wait_for("monitoring is no use", lambda: site.press("") and "in use?" not in site.text())
    assert site.view["state"] == "confirm"
    queue.add_client("worker", f"AUTH {PASSWORD}")
    wait_for("the dialog counts it", lambda: site.press("") and "1 other client is connected" in site.text())


def quitting_completes_the_commands(site):
    master = site.add_group()[0]
    site.watch(master)
    new = site.add("new")
    site.open(f"replicate {new.addr} never-promoted")
    site.press(site.view["prompted"] + "<Enter>")
    wait_for("the first command", lambda: site.press("") and PASSWORD in new.call("CONFIG GET masterauth"))
    site.dashboard.stdin.close()
    site.dashboard.wait(90)
    assert f"replicaof {master.words}" in new.saved() and "replica-priority 0" in new.saved()


def configuration_fails(site):
    master, dead = site.add_group("dead")
    site.watch(master)
    dead.stop()
    renamed = site.add("new", 'rename-command CONFIG ""', f"masterauth {PASSWORD}")
    site.refuses(renamed, "could be promoted, because CONFIG is renamed", "never-promoted")
    site.attach(renamed, f'REWRITE failed: it is renamed.*"replicaof {master.words}"')
    unwritable = site.add("new")
    (unwritable.directory / "conf").unlink()
    (unwritable.directory / "conf").mkdir()  # root ignores a file's mode
    site.attach(unwritable, 'REWRITE failed.*"replica-priority 0", its masterauth', "never-promoted")


def documented_permissions_suffice(site):
    rules = " ".join(ACL[name] for name in ("operate replication", "add-replica data")).replace("PASSWORD", PASSWORD)
    site.common = [f"user operator {rules}"]
    master = site.add_group()[0]
    site.watch(master, "user = operator")
    new = site.add("new")
    for permission in "replicaof", "config|set", "pubsub|numsub", "info":
        new.call(f"ACL SETUSER operator -{permission}")
        site.refuses(new, "lacks \\+" + permission.replace("|", "."), "never-promoted")
        new.call(f"ACL SETUSER operator +{permission}")
    assert "masterauth not set" in re.sub(r"[^\w ]", "", site.open(f"replicate {new.addr}")).replace("  ", " ")
    new.call(f"CONFIG SET masterauth {PASSWORD}")
    site.attach(new, "never promoted", "never-promoted")


def sentinels_gain_and_lose_a_replica(site):
    master, old = site.add_group("old")
    sentinels = site.add_sentinels(master)
    site.watch(sentinels[0], "replicas = 2")
    new = site.add("new", "masterauth outdated")
    site.open(f"replicate {new.addr}")
    site.press("<Tab>")
    site.settle()
    site.confirm("Done.*never promoted")
    assert "replica-priority 0" in new.saved() and f"replicaof {master.words}" in new.saved()
    for sentinel in sentinels:
        sentinel.wait("INFO", "slaves=2")
        sentinel.call("SENTINEL SET mymaster down-after-milliseconds 5000")
    site.wait_for_poll(new)
    new.stop()
    site.wait_until(new, "refuses")
    site.press(f"<Esc><Esc>:answer {new.addr} gone<Enter>", "gone<Enter>")
    wait_for("the plan resets", lambda: site.press("<Esc><Esc>1!", "g<Enter>")["dialog"] == "reset"
             and site.view["state"] == "confirm")
    assert re.search(r"down for [0-5]?\d s", site.text())
    site.confirm("Done")
    assert all("slaves=1" in sentinel.call("INFO") for sentinel in sentinels)
    wait_for("the plan offers it", lambda: site.press("<Esc><Esc>1!") and ":accept-replicas" in site.text())
    site.open("accept-replicas")
    site.confirm("1 replica is expected")
    wait_for("the step is gone", lambda: site.press("<Esc><Esc>1!") and "add a replica" not in site.text())


def cluster_gains_a_replica_and_a_shard(site):
    master, _ = scenes.add_cluster(site, "spare")
    master.call("SET stock 1")
    master.call(r'''FUNCTION LOAD "#!lua name=shop\nredis.register_function('take', function() return 1 end)"''')
    site.watch(master)
    site.refuses(site.add("new"), "cluster-enabled no")
    stranger, peer, replica, head, tail = (site.add("new", *CLUSTER) for _ in range(5))
    stranger.call(f"CLUSTER MEET {peer.words}")
    peer.wait("CLUSTER NODES", stranger.call("CLUSTER MYID"))
    site.refuses(peer, "another cluster")
    replica.call("CLUSTER ADDSLOTS 1")
    site.refuses(replica, "has slots")
    replica.call("CLUSTER DELSLOTS 1")
    site.attach(replica, "never promoted", "never-promoted")
    assert replica.call("DBSIZE") == ":1" and "no-failover yes" in replica.saved()
    assert "FCALL would fail" in site.open(f"meet {head.addr}")
    site.confirm("has joined.*:copy-functions")
    site.wait_for_poll(head)
    assert re.search(rf"FUNCTION DUMP.*-p {head.port} .*FUNCTION RESTORE", site.text())
    assert head.call("CLUSTER MYID") in master.call("CLUSTER NODES")
    site.wait_for_poll(head)
    assert "a member already" in site.open(f"meet {head.addr}")
    site.press("<Esc>:rebalance<Enter>")
    assert "FUNCTION RESTORE" in site.text()
    site.press("2")
    assert re.search("copy them first.*--cluster rebalance", site.text())
    site.press(f"<Esc>:node {head.addr}<Enter>")
    site.press(f":replicate {tail.addr}<Enter>", "yes<Enter>")
    site.settle()
    site.confirm("Done")
    assert tail.field("master_port") == str(head.port)


def run(case):
    site = Site()
    try:
        case(site)
        return f"ok - {case.__name__}"
    except Exception:
        details = traceback.format_exc() + site.view["screen"]
        return "\n# ".join([f"not ok - {case.__name__}", *filter(str.strip, details.splitlines())])
    finally:
        site.close()
        if site.dashboard:
            site.stop()


CASES = [case for case in (sentinels_gain_and_lose_a_replica, cluster_gains_a_replica_and_a_shard,
                           password_is_sent_only_after_the_question, unfit_servers_are_refused,
                           only_an_older_copy_is_replaced, configuration_fails, documented_permissions_suffice,
                           servers_in_use_are_noticed, clients_of_a_target_are_noticed, quitting_completes_the_commands)
         if re.search(os.environ.get("ONLY", ""), case.__name__)]
with concurrent.futures.ThreadPoolExecutor(len(CASES)) as pool:
    print(*pool.map(run, CASES), sep="\n")
