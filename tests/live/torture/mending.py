"""Brings a deployment of the demo back to how it began, whatever faults and advice have done to it."""
import contextlib
import time

from demo import HOST, NAME, SECRETS, note, now_ms, port_in, slots_of
from writers import FELT, last_success

SETTINGS = {"maxmemory": "64mb", "maxmemory-policy": "allkeys-lru", "replica-ignore-maxmemory": "yes", "maxclients": 1000,
            "min-replicas-to-write": 0, "replica-priority": 100, "masterauth": SECRETS["data"], "save": "", "appendonly": "yes",
            "key-load-delay": 0, "lua-time-limit": 5000, "cluster-preferred-endpoint-type": "ip", "cluster-replica-no-failover": "no"}
WATCHED = ("auth-pass", SECRETS["data"], "quorum", 2, "down-after-milliseconds", 5000, "failover-timeout", 10000)
IN_THE_WAY = ("dump.rdb", "appendonlydir/temp-appendonly.aof.manifest")  # a folder of this name makes the disk fail
BALLAST = 3000  # keys of 1 kB for each tag, which nothing deletes
SETTLE_S = 75


def applications(kind):
    """Return the names of the applications that run all the time."""
    return [file.name for file in FELT.glob(f"{kind}.*") if "guest" not in file.name]


def all_served(kind, within_ms=1500):
    names = applications(kind)
    return bool(names) and all(now_ms() - last_success(name) < within_ms for name in names)


def free_disk(demo, port):
    for name in IN_THE_WAY:
        with contextlib.suppress(OSError):
            (demo.folder(port) / name).rmdir()


def mend_node(demo, port):
    """Return whether the server is as it should be."""
    demo.ask_all(port, [("script", "kill"), ("client", "unpause"), ("acl", "setuser", "default", "allchannels"),
                        *(("config", "set", *setting) for setting in SETTINGS.items())])
    info = demo.info(port, "persistence")
    if info.get("rdb_last_bgsave_status") == "err":
        demo.ask(port, "bgsave")
    elif info.get("aof_last_bgrewrite_status") == "err":
        demo.ask(port, "bgrewriteaof")
    return info.get("loading") == "0" and "err" not in info.values() and demo.ask(port, "config", "rewrite")


def undo_interference(demo, masters, waited_s):
    """Sentinels neither drop an address that is gone, nor correct a server that they have forgotten."""
    master = demo.masters()["b"]
    for port in demo.sentinels:
        if masters == [master] and int(demo.watched(port).get("num-slaves", 0)) > 3:
            demo.tell(port, "sentinel", "reset", NAME)
    if waited_s > 25 and master in masters:
        for port in set(demo.data) - {master, *demo.replicas(master)}:
            demo.tell(port, "replicaof", HOST, master)


def mend_sentinels(demo, waited_s):
    masters = demo.claims()["b"]
    undo_interference(demo, masters, waited_s)
    for port in demo.sentinels:
        if demo.info(port, "sentinel").get("sentinel_tilt") == "1":  # quicker than the 30 s that it lasts
            demo.do("kill", port)
            demo.do("start", port)
        elif len(masters) == 1 and not demo.watched(port):
            demo.ask_all(port, [("sentinel", "monitor", NAME, HOST, masters[0], 2), ("sentinel", "set", NAME, *WATCHED)])
    views = [demo.watched(port) for port in demo.sentinels]
    return len(masters) == 1 and all(
        [view.get(field) for field in ("port", "flags", "num-slaves", "num-other-sentinels")] == [str(masters[0]), "master", "3", "2"]
        for view in views) and not any(
        flag in str(demo.ask(port, "sentinel", "replicas", NAME)) for port in demo.sentinels for flag in ("s_down", "disconnected"))


def mend_cluster(demo, waited_s):
    lists = {port: demo.members(port) for port in demo.data}
    own = {port: line for port, lines in lists.items() for line in lines if "myself" in line[2]}
    if len(own) < len(demo.data):
        return False
    ids, well = {line[0] for line in own.values()}, True
    if orphans := [port for port, line in own.items() if line[3] != "-" and line[3] not in ids]:
        demo.ask(orphans[0], "cluster", "failover", "takeover")
        return False
    for port, lines in lists.items():
        known = {line[0] for line in lines}
        commands = [("cluster", "forget", line[0]) for line in lines if line[0] not in ids and "handshake" not in line[2]]
        commands += [("cluster", "meet", HOST, other) for other, line in own.items() if line[0] not in known]
        open_slots = [word[1:].split("-")[0] for word in own[port][8:] if word[0] == "["]
        commands += [("cluster", "setslot", slot, "stable") for slot in open_slots if waited_s > 10]  # a reshard may still run
        if commands:
            demo.ask_all(port, commands)
        well &= not commands and not open_slots and not any("fail" in line[2] or port_in(line) == 0 for line in lines)
    empty = [port for port, line in own.items() if line[3] == "-" and not line[8:]]
    if well and (unowned := set(range(16384)).difference(*map(slots_of, own.values()))):
        demo.ask((empty or [port for port, line in own.items() if line[8:]])[0], "cluster", "addslots", *unowned)
        return False
    owners = [line[0] for line in own.values() if line[8:]]
    followed = [line[3] for line in own.values()]
    spare = [port for port, line in own.items() if not line[8:] and (line[3] not in owners or followed.count(line[3]) > 1)]
    for port, owner in zip(spare[:1] if well else [], (owner for owner in owners if owner not in followed)):
        demo.ask(port, "cluster", "replicate", owner)
    return well and not spare and all("cluster_state:ok" in str(demo.ask(port, "cluster", "info")) for port in demo.data)


def ballast(tag):
    return [f"{{{tag}}}:ballast:{number}" for number in range(BALLAST)]


def fill(demo):
    for tag, port in demo.masters().items():
        if demo.ask(port, "exists", *ballast(tag)) != BALLAST:
            demo.ask_all(port, [("set", key, "x" * 1000) for key in ballast(tag)], timeout=10)


def mend(demo):
    """Return whether servers and applications are well again."""
    note(f"{demo.kind}: mending")
    demo.remove_moved()
    begun, unmended, restarted = time.monotonic(), set(demo.ports), set()
    while (waited_s := time.monotonic() - begun) < SETTLE_S:
        for port in demo.ports:
            free_disk(demo, port)
            if verb := {"down": "start", "paused": "resume"}.get(demo.state(port)):
                demo.do(verb, port)
        if waited_s > 20 and unmended - restarted:  # a server may be too full to let us in
            restarted |= unmended
            for port in unmended.intersection(demo.data):
                demo.do("kill", port)
                demo.edit(port, maxclients=None, key_load_delay=None)
                demo.do("start", port)
        unmended = {port for port in unmended if not (
            mend_node(demo, port) if port in demo.data else demo.ask(port, "sentinel", "set", NAME, *WATCHED))}
        well = (mend_cluster if demo.kind == "cluster" else mend_sentinels)(demo, waited_s)
        links = [demo.info(port, "replication").get("master_link_status") for port in demo.data]
        if well and not unmended and links.count("up") == 3 and all_served(demo.kind):
            fill(demo)
            note(f"{demo.kind}: well again after {waited_s:.0f} s")
            return True
        time.sleep(1)
    note(f"{demo.kind}: not well after {SETTLE_S} s: members {well}, unmended {unmended}, links {links}, served {all_served(demo.kind)}")
    return False
