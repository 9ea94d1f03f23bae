"""The events of a day. Each gets a server that no other event uses, and undoes its fault after some seconds."""
import shutil
import subprocess
import sys
import time
from collections import namedtuple
from concurrent.futures import ThreadPoolExecutor

from deployment import PATIENCE_S, dropping
from day_operator import Operator
from day_remedy import Remedy
from day_sickness import SICKNESSES
from routines import request_failover, reshard, throttled
from stage import BASTION, directory_of, wait_for  # deployment adds tests/live/reach to the path

Event = namedtuple("Event", "play seconds roles kinds weight")
EVENTS = {}
INTERRUPTIONS = {"late-start": Operator.start_late, "hang-up": Operator.hang_up, "suspend": Operator.suspend,
                 "lost-link": Operator.lose_link}
ANY_ROLE = ("master", "master", "master", "replica", "replica", "sentinel")
AUTOMATIC = ("sentinel", "cluster")


def event(*seconds, roles=("master",), kinds=(*AUTOMATIC, "standalone"), weight=1):
    """Registers an event, with the values to draw from."""
    def register(play):
        EVENTS[play.__name__.replace("_", "-")] = Event(play, seconds, roles, kinds, weight)
        return play
    return register


def sickness_event(name):
    """Only a day with a remedy draws it."""
    def play(site, master, seconds):
        Remedy(site, master, name).play(seconds)
    return Event(play, (6, 9, 14), ("master",), (*AUTOMATIC, "standalone"), 0)


EVENTS.update({name: sickness_event(name) for name in SICKNESSES})


def together(action, servers):
    with ThreadPoolExecutor(len(servers)) as pool:
        list(pool.map(action, servers))


def outage(site, end, servers, seconds):
    together(end, servers)
    site.pause(seconds)
    together(site.start, site.draw.sample(servers, len(servers)))


def neighbours(site, server):
    return site.reserve(*(other for other in site.members() if other.host is server.host))


@event(0, 4, 40, 50, roles=ANY_ROLE, weight=5)
def crash(site, server, seconds):
    outage(site, site.crash, [server], seconds)


@event(1, 4, 40, roles=ANY_ROLE, weight=3)
def restart(site, server, seconds):
    outage(site, site.stop, [server], seconds)


@event(6, 25, 45, roles=ANY_ROLE, weight=3)
def hang(site, server, seconds):
    site.truth.step(f"suspend {server.label}")
    server.set_hung(True)
    site.pause(seconds)
    site.truth.step(f"resume {server.label}")
    server.set_hung(False)


@event(20, 45, roles=ANY_ROLE)
def reboot(site, server, seconds, end=None):
    servers = neighbours(site, server)
    together(end or site.stop, servers)
    site.disconnect(server.host.ip, servers, seconds)
    together(site.start, servers)


@event(20, 45, weight=2)
def host_crash(site, server, seconds):
    reboot(site, server, seconds, site.crash)


@event(5, 20)
def full_stop(site, _, seconds):
    outage(site, site.stop, site.reserve(*site.members()), seconds)


@event(1, 20)
def group_crash(site, master, seconds):
    outage(site, site.crash, site.reserve(master, *site.replicas_of(master)), seconds)


@event(20, 45, roles=("sentinel",), kinds=("sentinel",))
def no_quorum(site, sentinel, seconds):
    others = [other for other in site.having("sentinel") if other is not sentinel]
    outage(site, site.crash, site.reserve(sentinel, *others[:1]), seconds)


@event(1, 40, roles=("master", "replica"))
def lost_files(site, server, seconds):
    site.crash(server)
    shutil.rmtree(server.directory / "appendonlydir", ignore_errors=True)
    (server.directory / "dump.rdb").unlink(missing_ok=True)
    site.pause(seconds)
    site.start(server)


@event(40, kinds=AUTOMATIC)
def lagging_crash(site, master, seconds):
    site.truth.set(master.label, peers="down")
    with dropping(*(f"ip saddr {master.host.ip} ip daddr {replica.host.ip} tcp sport {master.port}"
                    for replica in site.replicas_of(master))):
        site.pause(4)
        site.crash(master)
        site.pause(seconds)
    site.truth.set(master.label, peers="up")
    site.start(master)


@event(45, kinds=AUTOMATIC)
def isolate(site, master, seconds):
    """The application and redoubt still reach its host."""
    servers = neighbours(site, master)
    for server in servers:
        site.truth.set(server.label, peers="down")
    with dropping(*(f"ip {near} {master.host.ip} ip {far} != {{{site.application_host.ip}, {BASTION}}}"
                    for near, far in (("saddr", "daddr"), ("daddr", "saddr")))):
        site.pause(seconds)
    for server in servers:
        site.truth.set(server.label, peers="up")


@event(30, roles=("replica",))
def slow_link(site, replica, seconds):
    with throttled(site, replica, 2):
        site.pause(seconds)


@event(5, weight=3)
def switchover(site, _, seconds):
    site.operator.fail_over()
    site.pause(seconds)


@event(10, kinds=AUTOMATIC, weight=2)
def colleague(site, master, seconds):
    request_failover(site, master)
    site.pause(seconds)


@event(15, kinds=("standalone",), weight=3)
def promotion(site, master, seconds):
    """The operator replaces a crashed master, which returns as a second master."""
    site.crash(master)
    site.pause(12)
    site.operator.fail_over()
    site.start(master)
    site.pause(seconds)
    site.repoint()


@event(5, roles=("master", "replica"), weight=2)
def backup(site, server, seconds):
    server.call("BGSAVE SCHEDULE")
    site.pause(seconds)
    site.truth.step(f"redis-cli --rdb on {server.label}")
    subprocess.Popen(site.cli("-h", server.host.ip, "-p", server.port, "--rdb", "backup.rdb"), stdout=sys.stderr)


@event(5)
def new_replica(site, master, seconds):
    is_cluster = site.kind == "cluster"
    replica, = site.reserve(site.add_node(port=master.port, master=None if is_cluster else master))
    if is_cluster:
        site.await_role(replica, "master")
        wait_for(lambda: replica.call(f"CLUSTER MEET {master.host.ip} {master.port}") and replica.call(
            f"CLUSTER REPLICATE {site.node_id(master)}") == "OK", PATIENCE_S, "the new node joins")
    site.pause(seconds)


@event(5, roles=("replica",))
def retire(site, replica, seconds):
    if len(site.replicas_of(master := site.master_of(replica))) < 2:
        new_replica(site, master, seconds)
    site.stop(replica)
    site.truth.set(replica.label, member="replaced")
    site.pause(seconds)
    site.forget(replica)


@event(3, 20, roles=("replica",))
def replace(site, replica, seconds):
    master = site.master_of(replica)
    site.stop(replica)
    site.pause(seconds)
    site.truth.set(replica.label, member="replaced")
    new_replica(site, master, 0)


@event(3, 40, roles=("master", "replica"), weight=2)
def new_address(site, server, seconds):
    """A pod returns with its files at another IP address. If it announces a name, it keeps that."""
    if not site.has_names and site.kind != "cluster":  # a master's address is in the others' configuration
        replica = site.replica_of(server) if server in site.having("master") else server
        replace(site, *site.reserve(replica), seconds)
        return
    servers = neighbours(site, server)
    together(site.stop, servers)
    site.pause(seconds)
    host = site.add_host(server.host.label if site.has_names else None)
    for old in servers:
        if site.has_names:
            old.host = host
            site.truth.set(old.label, ip=host.ip)
        else:
            shutil.copytree(old.directory, directory_of(host, old.port))
            site.truth.set(old.label, member="replaced")
            site.reserve(site.add_node(host, old.port))
    if site.has_names:
        together(site.start, servers)


@event(25, roles=("replica",), kinds=("cluster",))
def move_replica(site, replica, seconds):
    home = site.master_of(replica)
    for master in (next(other for other in site.having("master") if other is not home), home):
        site.send(replica, f"CLUSTER REPLICATE {site.node_id(master)}")
        time.sleep(seconds * (master is not home))


@event(5, kinds=("cluster",))
def move_slots(site, master, seconds):
    site.reserve(*site.members())
    reshard(site, master, next(other for other in site.having("master") if other is not master), 20)
    site.pause(seconds)
