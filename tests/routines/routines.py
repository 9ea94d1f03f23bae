"""The routines of an ordinary day. Each builds its deployment, starts the dashboards and plays the operator."""
import re
import subprocess
from contextlib import contextmanager
from functools import partial

from deployment import PATIENCE_S
from stage import BASTION, run, wait_for  # deployment adds tests/live/reach to the path
from truth import first_slot


def begin(site, dashboards=1, **cluster):
    """Returns a master."""
    master = site.start_cluster(**cluster) if site.kind == "cluster" else site.start_replication()
    site.watch(dashboards)
    return master


def bounce(site, server):
    site.stop(server)
    site.pause(2)
    site.start(server)


def await_promotion(site, masters):
    wait_for(lambda: set(site.having("master")) - set(masters), PATIENCE_S, "a promotion")


def restart(site, role):
    begin(site)
    bounce(site, site.draw.choice(site.having(role)))


def crash(site, shards=3):
    master, masters = begin(site, 2, shards=shards), site.having("master")
    site.crash(master)
    await_promotion(site, masters)
    site.pause(15)
    site.start(master)


def reboot(site):
    host = begin(site, per_host=2).host
    servers = [server for server in site.servers if server.host is host]
    for server in reversed(servers):
        site.stop(server)
    site.disconnect(host.ip, servers, 45 if site.kind == "sentinel" else 35)
    site.pause(1)
    for server in servers:
        site.start(server)


def switchover(site):
    begin(site, 2)
    dashboard, masters = site.dashboards[0], site.having("master")
    dashboard.tmux("resize-window", "-t", dashboard.session, "-x", "160", "-y", "50")  # keeps the prompt on one row
    dashboard.keys("f")
    dashboard.shows("READY", 5)
    site.truth.step("switchover with f")
    if not dashboard.confirm():
        raise RuntimeError("\n".join(dashboard.dialogs))
    await_promotion(site, masters)


def request_failover(site, master):
    if site.kind == "cluster":
        site.send(site.replica_of(master), "CLUSTER FAILOVER")
    else:
        site.send(site.draw.choice(site.having("sentinel")), f"SENTINEL FAILOVER {site.names[master.port - 6379]}")


def fail_over(site, master):
    request_failover(site, master)
    site.await_role(master, "replica")


def colleague(site):
    fail_over(site, begin(site))


def new_replica(site):
    master = site.start_replication()
    master.call("CONFIG SET rdb-key-save-delay 3000")  # the full resync takes 10 s, as with a larger data set
    site.watch()
    site.await_role(site.add_node(master=master), "replica")


def replaced_replica(site):
    master = begin(site)
    old = site.replica_of(master)
    if site.kind == "sentinel":  # a rescheduled pod ends before its successor starts
        site.stop(old)
        site.pause(3)
    site.await_role(site.add_node(master=master), "replica")
    site.await_replication()
    site.truth.set(old.label, member="replaced")
    if old.is_running():
        site.pause(3)
        site.stop(old)
    site.pause(59)
    site.truth.set(old.label, member="removed")


@contextmanager
def throttled(site, replica, kbits):
    device = f"dev {replica.host.name}0"
    ports = re.findall(r"laddr=\S+:(\d+)", replica.call("CLIENT LIST TYPE master"))
    site.truth.step(f"throttle {replica.label}")
    subprocess.run(f"tc qdisc del {device} root".split(), stderr=subprocess.DEVNULL)  # of an earlier throttle
    run("tc", "-batch", "-", script=f"qdisc add {device} root handle 1: htb\n"
        f"class add {device} parent 1: classid 1:1 htb rate {kbits}kbit quantum 1500\n" + "".join(
            f"filter add {device} parent 1: protocol ip u32 match ip dport {port} 0xffff flowid 1:1\n"
            for port in ports))
    yield
    site.truth.step("restore the bandwidth")
    run("tc", "-batch", "-", script=f"class change {device} parent 1: classid 1:1 htb rate 1gbit quantum 1500\n")


def slow_link(site, lag_at_start=0):
    """One replica's stream gets a third of the bandwidth that it needs."""
    master = site.start_replication()
    replica = site.draw.choice(site.having("replica"))
    for server in [master, *site.having("replica")]:
        server.call("CONFIG SET repl-backlog-size 64mb")
    subprocess.Popen(site.cli("-h", master.host.ip, "-r", -1, "-i", 0.1, "SET", "page", "x" * 1200),
                     stdout=subprocess.DEVNULL)
    if not lag_at_start:
        site.watch()
    with throttled(site, replica, 36):
        wait_for(lambda: site.truth.get(replica, "lag") >= (lag_at_start or 25), 2 * PATIENCE_S, "lag")
        if lag_at_start:
            site.watch()
            site.pause(15)


def blip(site):
    begin(site)
    for seconds in (1, 2, 4):
        site.disconnect(BASTION, site.servers, seconds)
        site.pause(10)


def no_quorum(site):
    begin(site)
    sentinels = site.draw.sample(site.having("sentinel"), 2)
    for sentinel in sentinels:
        site.crash(sentinel)
    site.pause(40)
    for sentinel in sentinels:
        site.start(sentinel)


def creation(site):
    site.start_cluster_nodes()
    site.watch()
    site.create_cluster()


def reshard(site, source, target, slots):
    site.manage("reshard", source, "--cluster-from", source.call("CLUSTER MYID"),
                "--cluster-to", target.call("CLUSTER MYID"), "--cluster-slots", slots)


def add_shard(site, source):
    master, replica = site.add_node(), site.add_node()
    master_options = []
    for node in (master, replica):
        site.await_role(node, "master")
        site.manage("add-node", node, source, *master_options)
        master_options = ["--cluster-slave", "--cluster-master-id", master.call("CLUSTER MYID")]
        site.pause(5)
    site.await_gossip()
    reshard(site, source, master, 200)
    return master, replica


def scale_out(site):
    add_shard(site, begin(site, 2))


def scale_in(site):
    heir = site.start_cluster()
    master, replica = add_shard(site, heir)
    site.watch(2)
    reshard(site, master, heir, 200)
    for node in (replica, master):
        site.pause(5)
        site.truth.set(node.label, member="removed")
        site.manage("del-node", heir, node.call("CLUSTER MYID"))
        site.pause(3)
        site.stop(node)
    site.pause(50)


def migration(site, is_atomic):
    source = begin(site)
    target = next(master for master in site.having("master") if master is not source)
    first, expected = first_slot(source), site.truth.get(target, "slots") + 1000
    if not is_atomic:
        reshard(site, source, target, 1000)
        return
    source.call("CONFIG SET rdb-key-save-delay 15000")
    if "valkey_version" in source.call("INFO server"):
        site.send(source, f"CLUSTER MIGRATESLOTS SLOTSRANGE {first} {first + 999} NODE {target.call('CLUSTER MYID')}")
    else:
        site.send(target, f"CLUSTER MIGRATION IMPORT {first} {first + 999}")
    wait_for(lambda: site.truth.get(target, "slots") == expected, PATIENCE_S, "the migration")


def rolling_restart(site):
    begin(site)
    for server in site.having("replica") + site.having("master"):
        if server in site.having("master"):
            fail_over(site, server)
            site.pause(2)
        bounce(site, server)
        site.await_replication()
        site.pause(2)


# The first word of a name is the kind of deployment.
ROUTINES = {
    "sentinel-crash": crash,
    "sentinel-reboot": reboot,
    "sentinel-switchover": switchover,
    "sentinel-colleague": colleague,
    "sentinel-late-lag": partial(slow_link, lag_at_start=60),
    "sentinel-slow-link": slow_link,
    "sentinel-restart-master": partial(restart, role="master"),
    "sentinel-restart-replica": partial(restart, role="replica"),
    "sentinel-restart-sentinel": partial(restart, role="sentinel"),
    "sentinel-new-replica": new_replica,
    "sentinel-replaced-replica": replaced_replica,
    "sentinel-blip": blip,
    "sentinel-no-quorum": no_quorum,
    "standalone-restart-master": partial(restart, role="master"),
    "standalone-switchover": switchover,
    "cluster-crash-3": crash,
    "cluster-crash-12": partial(crash, shards=12),
    "cluster-reboot": reboot,
    "cluster-scale-in": scale_in,
    "cluster-rolling-restart": rolling_restart,
    "cluster-scale-out": scale_out,
    "cluster-creation": creation,
    "cluster-reshard": partial(migration, is_atomic=False),
    "cluster-atomic-migration": partial(migration, is_atomic=True),
    "cluster-switchover": switchover,
    "cluster-colleague": colleague,
    "standalone-replaced-replica": replaced_replica,
}
