"""Situations on real servers, in which actions are possible."""
import os
import socket
import time

from ways import FORMS, Operator, in_parallel
from wire import VIRTUAL_HOSTS, Server, in_background, wait_for


class Scene:
    def __init__(self):
        self.servers, self.names, self.operators = [], {}, []
        self.found_at = 0  # the row of a menu that last led to a dialog
        self.restage = lambda: None  # undoes an action whose commands were forwarded

    def expand(self, text, **more):
        return text.format(**self.names, **more)

    def add(self, name, *lines, host="127.0.0.1"):
        self.servers.append(Server(host, lines))
        self.names[name] = self.servers[-1].addr
        return self.servers[-1]

    def add_group(self, *replicas):
        first, master = len(self.servers), self.add("master")
        for i, name in enumerate(replicas):
            self.add(name, f"replicaof {master.words}", host=f"127.0.0.{i + 2}")
        master.wait("INFO", "(?s)" + "state=online.*" * len(replicas))
        master.call("SET stock 1")
        for replica in self.servers[first:]:
            replica.wait("GET stock", "^1$")
        return self.servers[first:]

    def add_sentinels(self, master):
        lines = f"sentinel monitor mymaster {master.words} 2", "sentinel down-after-milliseconds mymaster 600000"
        sentinels = [self.add("sentinel", *lines) for _ in range(3)]
        for server in sentinels:
            server.call("SENTINEL DEBUG info-period 500 publish-period 500")  # from 7.0 on
        for server in sentinels:
            server.wait("INFO", "sentinels=3")
        return sentinels

    def watch(self, settings="", claims_new_version=False, forms=FORMS, targets=(), keeps_writes=False):
        settings += "\ntargets = " + " ".join(server.addr for server in targets or self.servers)
        for form in forms:
            self.operators.append(Operator(form, self.names, settings, claims_new_version, keeps_writes))
        self.writer, *self.readers = self.operators
        for operator in self.operators:
            wait_for("the first poll", lambda: is_discovered(operator.press("7")["screen"]))

    def wait_until_seen(self, *servers):
        in_parallel(lambda operator: operator.wait_for_poll(*servers), self.operators)

    def close(self):
        for operator in self.operators:
            operator.stop()
            operator.recorder.listener.shutdown(socket.SHUT_RDWR)
        for server in self.servers:
            server.stop()


def is_discovered(screen):
    """The header has "up" from the start, before any server has replied."""
    return " up " in screen and "CONNECTING" not in screen


def standalone(scene):
    scene.add_group("replica")
    scene.watch()
    for operator in scene.operators:
        wait_for("both servers are polled", lambda: "2/2 nodes up" in operator.press("7")["screen"])


def drained(scene):
    standalone(scene)
    scene.writer.recorder.forwards = True


def rolling_restart(scene):
    standalone(scene)
    scene.servers[0].wait("INFO", r"uptime_in_seconds:([3-9]|\d\d)")
    for operator in scene.operators:
        operator.press(":roll<Enter>")
    scene.servers[1].stop()
    scene.servers[1].start()


def swapped_roles(scene):
    standalone(scene)
    old, new = scene.servers
    for operator in scene.operators:
        wait_for("the rolling restart has a step", lambda: "next:" in operator.press("<Esc>:roll<Enter>")["screen"])
    new.call("REPLICAOF NO ONE")
    old.call(f"REPLICAOF {new.words}")


def unread_replies(scene):
    master = scene.add("master", "maxmemory 128mb")
    master.call("SETRANGE page 8000 x")  # a large value would be shared by the replies, not copied
    master.add_client("report", "MGET" + " page" * 10000)
    scene.watch()


def clients(scene):
    master, replica = scene.add_group("replica")
    master.add_client("profiler", "MONITOR")
    for server in (master, replica):
        server.add_client("webshop", "GET stock")
    scene.watch(f"endpoint = {master.addr}")


def newest_version(scene):
    """Few servers have HOTKEYS, so the recorder reports a version that does."""
    scene.add_group()
    scene.watch(claims_new_version=True)


def endless_script(scene):
    master = scene.add("master", "lua-time-limit 10")
    os.setpriority(os.PRIO_PROCESS, master.process.pid, 19)
    scene.watch()
    master.add_client("report", 'EVAL "while true do end" 0')


def master_out_of_memory(scene):
    """FORCE and direct are listed only for a sick master. The commands run, since both wait for their effect."""
    master, replica = scene.add_group("replica")
    master.call("CONFIG SET maxmemory 1")
    master.add_client("webshop", "SET stock 2")
    scene.watch()
    for operator in scene.operators:
        wait_for("the refusal is seen", lambda: "out of memory" in operator.press("1")["screen"])
    scene.writer.recorder.forwards = True
    scene.restage = lambda: (replica.wait("INFO", "role:master"), master.wait("INFO", "master_link_status:up"))


def blocked_master(scene):
    master, replica = scene.add_group("replica")
    master.call("CONFIG SET lua-time-limit 10")
    os.setpriority(os.PRIO_PROCESS, master.process.pid, 19)
    scene.watch()
    master.add_client("report", 'EVAL "while true do end" 0')
    for operator in scene.operators:
        wait_for("the script is seen", lambda: "script blocks" in operator.press("1")["screen"])
    scene.writer.recorder.forwards = True

    def is_demoted_once_it_answers():
        replica.wait("INFO", "role:master")
        master.call("SCRIPT KILL")
        master.wait("INFO", "role:slave")
    scene.restage = is_demoted_once_it_answers


def dead_master(scene):
    standalone(scene)
    scene.servers[0].stop()


def emptied_master(scene):
    master, replica, holder = scene.add_group("replica", "holder")
    holder.call("CONFIG SET masterauth wrong")
    master.stop()
    master.start()
    replica.wait("DBSIZE", ":0")
    master.wait("INFO", "state=online")
    scene.watch(forms=FORMS[:1])


def two_masters(scene, forms=FORMS, keeps_writes=False):
    old, new, other = group = scene.add_group("replica", "other")
    scene.watch(forms=forms, targets=group, keeps_writes=keeps_writes)
    new.call("REPLICAOF NO ONE")
    other.call(f"REPLICAOF {new.words}")
    return old, new


def busy_old_master(scene):
    old, new = two_masters(scene)
    scene.wait_until_seen(old, new)
    old.call("SET order paid")
    scene.wait_until_seen(old)


def lost_writes(scene):
    """Only one dashboard at a time reads a server's stream, so each has its own servers."""
    pairs = [two_masters(scene, [form], keeps_writes=True) for form in FORMS]
    for operator, (old, new) in zip(scene.operators, pairs):
        old.call("SET order paid")
        wait_for(f"the write is kept with {operator.form}",
                 lambda: '"writes":1' in operator.run(["--lost-writes", "--format=json"], str)[1])
        old.call(f"REPLICAOF {new.words}")


def unread_lost_writes(scene):
    """The old master refuses to send its replication stream, so its resync loses the write."""
    pairs = [two_masters(scene, [form], keeps_writes=True) for form in FORMS[:2]]
    for operator, (old, new) in zip(scene.operators, pairs):
        old.call("ACL SETUSER default -psync")
        old.call("CLIENT KILL TYPE replica")
        operator.wait_for_poll(old, new)
        old.call("SET order paid")
        operator.wait_for_poll(old, new)
        old.call(f"REPLICAOF {new.words}")
        wait_for(f"the write is lost with {operator.form}",
                 lambda: '"state":"lost"' in operator.run(["--lost-writes", "--format=json"], str)[1])


def sentinels(scene):
    scene.add_sentinels(scene.add_group("replica")[0])
    scene.watch()


def stale_entry(scene):
    sentinels(scene)
    master, replica, *watchers = scene.servers
    replica.stop()
    for server in watchers:
        server.call("SENTINEL SET mymaster down-after-milliseconds 3000 quorum 4")
    watchers[0].wait("SENTINEL REPLICAS mymaster", "s_down")
    scene.add("replacement", f"replicaof {master.words}")


def replica_of_itself(scene):
    sentinels(scene)
    scene.writer.recorder.forwards = True  # a repair keeps trying
    scene.restage = lambda: scene.servers[1].call(f"REPLICAOF {scene.servers[1].words}")
    scene.restage()


def monitored_replica(scene):
    scene.add_sentinels(scene.add_group("replica")[1])
    scene.watch()


def second_name(scene):
    master, replica = scene.add_group("replica")
    scene.add_sentinels(master)[0].call(f"SENTINEL MONITOR second {replica.words} 1")
    scene.watch()


def misconfigured(scene):
    master, replica = scene.add_group("replica")
    replica.call("CONFIG SET replica-priority 0")
    scene.add_sentinels(master)[0].call("SENTINEL SET mymaster failover-timeout 100")
    scene.watch()


def add_cluster(scene, *others):
    """One master with all slots, and empty nodes."""
    nodes = [scene.add(name, "cluster-enabled yes", "cluster-node-timeout 2000") for name in ("master", *others)]
    for first in (0, 8192):
        nodes[0].call("CLUSTER ADDSLOTS " + " ".join(map(str, range(first, first + 8192))))
    for i, node in enumerate(nodes):
        node.call(f"CLUSTER SET-CONFIG-EPOCH {i + 1}")
        for other in nodes[:i]:
            node.call(f"CLUSTER MEET {other.words}")
    for node in nodes:
        node.wait("CLUSTER NODES", "(?s)" + "master.*" * len(nodes))
        node.wait("CLUSTER INFO", "cluster_state:ok")
    return nodes


def cluster(scene):
    master, replica, _ = nodes = add_cluster(scene, "replica", "spare")
    replica.call(f"CLUSTER REPLICATE {master.call('CLUSTER MYID')}")
    master.wait("INFO", "state=online")
    for node in nodes:
        node.wait("CLUSTER NODES", "slave")
    scene.watch()
    return nodes


def open_slot(scene):
    master, spare = add_cluster(scene, "spare")
    spare.call(f"CLUSTER SETSLOT 1 IMPORTING {master.call('CLUSTER MYID')}")
    scene.watch()


def dead_node(scene):
    master, replica, _ = nodes = cluster(scene)
    replica.stop()
    master.wait("CLUSTER NODES", "slave,fail ")
    return nodes


def reset_node(scene):
    _, replica, _ = nodes = dead_node(scene)
    (replica.directory / "nodes.conf").unlink()
    replica.start()
    return nodes


def rejoined_node(scene):
    master, replica, _ = reset_node(scene)
    master.call(f"CLUSTER MEET {replica.words}")
    replica.wait("CLUSTER INFO", "cluster_state:ok")


def new_server(scene):
    scene.add_group()
    scene.watch()
    scene.add("new")


def new_node(scene):
    add_cluster(scene)
    scene.watch()
    scene.add("new", "cluster-enabled yes")


def replaced_node(scene):
    master, _, spare = dead_node(scene)
    spare.call(f"CLUSTER REPLICATE {master.call('CLUSTER MYID')}")
    for operator in scene.operators:
        wait_for("the node is declared gone", lambda: "forget" in operator.press(
            scene.expand("<Esc>:answer {replica} gone<Enter>"), "gone<Enter>", "<Esc><Esc>1!")["screen"])


def many_lost_writes(scene):
    old, new = two_masters(scene, FORMS[:1], keeps_writes=True)
    old.add_client("webshop", "\r\n".join(f"SET order{i} paid" for i in range(3000)))
    wait_for("the writes are kept",
             lambda: '"writes":3000' in scene.writer.run(["--lost-writes", "--format=json"], str)[1])
    old.call(f"REPLICAOF {new.words}")
    scene.writer.recorder.forwards = True


def stuck_clients(scene):
    def keep_writing(client):
        while client.recv(4096):
            client.sendall(b"SET stock 1\r\n")
            time.sleep(0.1)

    old, new = scene.add_group("replica")
    VIRTUAL_HOSTS["127.0.0.8"] = old.host, old.port
    scene.watch(f"endpoint = 127.0.0.8:{old.port}")
    in_background(keep_writing, old.send("CLIENT SETNAME webshop"))
    for operator in scene.operators:
        operator.wait_until(old, "has_endpoint")
    scene.wait_until_seen(old, new)
    new.call("REPLICAOF NO ONE")
    old.call(f"REPLICAOF {new.words}")
    VIRTUAL_HOSTS["127.0.0.8"] = new.host, new.port


def master_with_new_writes(scene):
    """The master restarted empty and was written to, while the only complete copy is stopped."""
    master, replica = scene.add_group("replica")
    master.call("MSET " + " ".join(f"key{i} 1" for i in range(500)))
    replica.wait("DBSIZE", ":501")
    replica.call("CONFIG SET appendonly yes")  # a dashboard that misses the SAVE cannot know what the snapshot holds
    replica.wait("INFO persistence", "aof_rewrite_in_progress:0")
    scene.watch()
    replica.call("SAVE")
    scene.wait_until_seen(master, replica)
    replica.stop()
    master.stop()
    master.start()
    master.call("SET order paid")


def master_before_a_rescue(scene):
    """The master restarted empty and was written to, while its replica runs and cannot resync."""
    master, replica = scene.add_group("replica")
    master.call("MSET " + " ".join(f"key{i} 1" for i in range(500)))
    replica.wait("DBSIZE", ":501")
    scene.watch()
    scene.wait_until_seen(master, replica)
    replica.call("CONFIG SET masteruser nobody masterauth wrong")
    master.stop()
    master.start()
    master.call("SET order paid")


def captured_master(scene):
    standalone(scene)
    scene.servers[0].call(f"REPLICAOF 127.0.0.9 {scene.servers[0].port}")


def lost_shard(scene):
    master, spare = add_cluster(scene, "spare")
    for node in (spare, master):
        node.call(f"CLUSTER SETSLOT 1 NODE {spare.call('CLUSTER MYID')}")
    scene.watch()
    master.stop()
    spare.wait("CLUSTER NODES", "fail")
    for operator in scene.operators:
        wait_for("its port is closed", lambda: "refused the" in operator.press(
            scene.expand("<Esc>7:node {master}<Enter>"), "<Enter>")["screen"])
        wait_for("the shard is declared gone", lambda: "assign" in operator.press(
            scene.expand("<Esc>:answer {master} gone<Enter>"), "gone<Enter>", "<Esc><Esc>1!")["screen"])
