"""Incidents that operators have reported, staged on the demo. mending.py undoes them all.

An incident is a generator. Each `yield SECONDS` is a time in which the fault stands and the advice is followed.
"""
import contextlib
import shutil
import threading
import time

import redis

import writers
from demo import HOST, NAME, SECRETS, wait_for
from mending import IN_THE_WAY

INCIDENTS = {"sentinel": {}, "cluster": {}}


def incident(*kinds, harms=()):
    """harms: what the fault does by itself, whatever is advised; see HARMS in oncall.py."""

    def add(function):
        function.harms = harms
        for kind in kinds or INCIDENTS:
            INCIDENTS[kind][function.__name__] = function
        return function

    return add


class Stage:
    """The cast of one incident, and what goes on in the background until it is over."""

    def __init__(self, demo, dice):
        self.demo, self.dice, self.over, self.threads = demo, dice, threading.Event(), []
        self.mended = threading.Event()
        self.masters = demo.masters()
        self.tag = dice.choice(sorted(self.masters))
        self.master = self.masters[self.tag]
        self.replicas = demo.replicas(self.master)
        self.replica = dice.choice(self.replicas) if self.replicas else None
        self.sentinels = dice.sample(demo.sentinels, len(demo.sentinels))
        self.pinned = self.master  # the address in the configuration of an application that asks no Sentinel
        self.replaced = set()  # ports that no advice may ask to start
        self.password, self.reports = "the-old-one", True  # of guests, until an advice changes them

    def background(self, function, *arguments):
        self.threads.append(threading.Thread(target=function, args=arguments, daemon=True))
        self.threads[-1].start()

    def repeat(self, seconds, function):
        def loop():
            function()
            while not self.over.wait(seconds):
                function()

        self.background(loop)

    def guest(self, name, write, pause=0.1, stays=False):
        """Run one more application, which judges like the others. stays: until the fault is mended, which a storm puts off."""
        arguments = (f"{self.demo.kind}.guest-{name}.{self.tag}", write, pause, self.mended if stays else self.over)
        if stays:
            threading.Thread(target=writers.keep_writing, args=arguments).start()
        else:
            self.background(writers.keep_writing, *arguments)

    def favour(self):
        """Make self.replica the successor."""
        if self.sentinels:
            self.demo.config(self.replica, replica_priority=10)

    def used(self, port):
        return int(self.demo.info(port, "memory").get("used_memory", 8 << 20))

    def block(self, port, seconds):
        """DEBUG SLEEP works at a server that was restarted here; at the others a script does the same."""
        if (self.demo.ask(port, "config", "get", "enable-debug-command") or [0, "yes"])[1] != "no":
            self.demo.tell(port, "debug", "sleep", seconds, timeout=seconds + 5)
            return
        self.demo.config(port, lua_time_limit=60000)
        self.demo.tell(port, "eval", f"local t = redis.call('time')[1] + {seconds} while redis.call('time')[1] + 0 < t do "
                       "for i = 1, 1e5 do end end", 0, timeout=seconds + 5)

    def wipe(self, port):
        shutil.rmtree(self.demo.folder(port) / "appendonlydir", ignore_errors=True)
        for name in ("dump.rdb", "appendonly.aof"):
            (self.demo.folder(port) / name).unlink(missing_ok=True)

    def load_slowly(self, seconds):
        """Return the settings with which loading the master's data takes so long."""
        keys = self.demo.ask(self.master, "dbsize") or 5000
        return {"key_load_delay": seconds * 1000000 // keys, "loading_process_events_interval_bytes": 1024}

    def end(self):
        self.over.set()
        for thread in self.threads:
            thread.join(20)


# --- servers that die or hang ---


@incident()
def crash(s):
    s.demo.do("kill", s.master)
    yield 16


@incident(harms=("two masters", "new writes"))
def hang(s):
    s.demo.do("pause", s.master)
    yield 14
    s.demo.do("resume", s.master)
    yield 10


@incident(harms=("two masters", "new writes"))
def slow_command(s):
    s.background(s.block, s.master, s.dice.choice((4, 9)))
    yield 18


@incident()
def shard_dies(s):
    s.demo.do("kill", *s.replicas, s.master)
    yield 14


@incident(harms=("applications",))
def restart_loop(s):
    port = s.dice.choice((s.master, s.replica))
    s.repeat(5, lambda: (s.demo.do("kill", port), s.demo.do("start", port)))
    yield 22


@incident()
def crash_without_files(s):
    """Started as it is, the master would empty its replicas."""
    s.demo.config(s.master, appendonly="no")
    s.demo.tell(s.master, "config", "rewrite")
    s.demo.do("kill", *s.sentinels[:2])
    time.sleep(3)
    s.demo.do("kill", s.master)
    s.wipe(s.master)
    yield 16


@incident()
def loading_master(s):
    slowly = s.load_slowly(25)
    s.demo.tell(s.master, "bgrewriteaof")
    wait_for(10, lambda: s.demo.info(s.master, "persistence").get("aof_rewrite_in_progress") == "0")
    s.demo.do("kill", s.master)
    s.demo.edit(s.master, **slowly)
    s.demo.do("start", s.master)
    yield 18


@incident()
def loading_replica(s):
    """The master dies while its only replica loads a new copy."""
    s.demo.do("kill", *(port for port in s.replicas if port != s.replica))
    slowly = s.load_slowly(20)
    s.demo.do("kill", s.replica)
    s.wipe(s.replica)
    s.demo.edit(s.replica, **slowly)
    s.demo.do("start", s.replica)
    wait_for(8, lambda: s.demo.info(s.replica, "persistence").get("loading") == "1")
    time.sleep(2)
    s.demo.do("kill", s.master)
    yield 20


# --- what clients get while every server answers ---


@incident()
def old_password(s):
    clients = {word: redis.Redis(HOST, s.master, password=word, **writers.TIMEOUTS) for word in (s.password, SECRETS["data"])}
    s.guest("old-password", lambda number: clients[s.password].set(f"{{{s.tag}}}:guest", number))
    yield 14


@incident("sentinel", harms=("two masters", "new writes"))
def writes_to_old_master(s):
    clients = {port: redis.Redis(HOST, port, password=SECRETS["data"], client_name="pinned", **writers.TIMEOUTS)
               for port in s.demo.data}
    s.guest("pinned", lambda number: clients[s.pinned].set("guest", number))
    s.demo.tell(s.sentinels[0], "sentinel", "failover", NAME)
    yield 28


@incident(harms=("applications",))
def keys_loop(s):
    """The demo has few keys, so one transaction has as many KEYS as take 1.4 s."""
    count = 100

    def report():
        nonlocal count
        begun = time.monotonic()
        s.demo.ask_all(s.master, [("client", "setname", "report"), ("multi",), *[("keys", "*:*:*none*")] * count, ("exec",)], 10)
        count = max(10, min(count * 8, 20000, int(count * 1.4 / (time.monotonic() - begun))))

    s.repeat(0.4, lambda: s.reports and report())
    yield 14


@incident()
def endless_script(s):
    s.demo.config(s.master, lua_time_limit=1000)
    s.background(s.demo.tell, s.master, "eval", "while true do end", 0)
    yield 8


@incident()
def forgotten_pause(s):
    s.demo.tell(s.master, "client", "pause", 30000, "write")
    yield 8


@incident()
def out_of_memory(s):
    s.demo.config(s.master, maxmemory_policy="noeviction", maxmemory=s.used(s.master) // 3)
    yield 8


@incident(harms=("keys", "new writes", "applications"))
def forgotten_monitor(s):
    s.demo.config(s.master, maxmemory_policy=s.dice.choice(("noeviction", "allkeys-lru")), maxmemory=s.used(s.master) + (6 << 20))
    with contextlib.closing(redis.Redis(HOST, s.master, password=SECRETS["data"], **writers.TIMEOUTS)) as client, client.monitor():
        s.repeat(0.25, lambda: s.demo.ask(s.master, "exists", f"{{{s.tag}}}" + "y" * 500000))
        yield 16


@incident()
def cannot_save(s):
    (s.demo.folder(s.master) / IN_THE_WAY[0]).unlink(missing_ok=True)
    (s.demo.folder(s.master) / IN_THE_WAY[0]).mkdir()
    s.demo.config(s.master, save="1 1")
    yield 10


@incident()
def rewrite_fails(s):
    (s.demo.folder(s.master) / IN_THE_WAY[1]).mkdir()
    s.repeat(3, lambda: s.demo.tell(s.master, "bgrewriteaof"))
    yield 10


@incident()
def link_flaps(s):
    s.repeat(2, lambda: s.demo.tell(s.master, "client", "kill", "type", "replica"))
    yield 16


# --- a successor that is a worse master ---


def then_crash(s):
    yield 11  # Sentinels read priorities every 10 s
    s.demo.do("kill", s.demo.masters()[s.tag])
    yield 16


@incident(harms=("keys", "new writes"))
def small_successor(s):
    s.favour()
    s.demo.config(s.replica, maxmemory_policy=s.dice.choice(("noeviction", "allkeys-lru")), maxmemory=s.used(s.replica) // 3)
    yield from then_crash(s)


@incident()
def successor_needs_replicas(s):
    s.favour()
    s.demo.config(s.replica, min_replicas_to_write=len(s.replicas))
    yield from then_crash(s)


@incident(harms=("keys",))
def evicting_replica(s):
    s.favour()
    s.demo.config(s.replica, replica_ignore_maxmemory="no", maxmemory=s.used(s.replica) * 2 // 3)
    yield from then_crash(s)


@incident()
def no_candidate(s):
    for port in s.replicas:
        s.demo.config(port, **({"replica_priority": 0} if s.sentinels else {"cluster_replica_no_failover": "yes"}))
    yield from then_crash(s)


@incident()
def masterauth_wrong(s):
    for port in s.replicas:
        s.demo.config(port, masterauth="the-old-one")
    s.demo.tell(s.master, "client", "kill", "type", "replica")
    yield 12


# --- Sentinels that cannot act ---


@incident("sentinel")
def tilt(s):
    s.demo.do("pause", *s.sentinels[:2])
    time.sleep(3)
    s.demo.do("resume", *s.sentinels[:2])
    s.demo.do("kill", s.master)
    yield 20


@incident("sentinel")
def sentinels_hang(s):
    s.demo.do("pause", *s.sentinels[:2])
    yield from then_crash(s)


@incident("sentinel")
def sentinels_die(s):
    s.demo.do("kill", *s.sentinels[:s.dice.choice((2, 3))], s.master)
    yield 16


@incident("sentinel", harms=("two masters", "new writes", "applications"))
def sentinels_old_password(s):
    for port in s.sentinels:
        s.demo.tell(port, "sentinel", "set", NAME, "auth-pass", "the-old-one")
    s.demo.tell(s.master, "client", "kill", "type", "normal")
    yield 14


@incident("sentinel")
def replicas_die_after_failover(s):
    s.demo.do("kill", s.master)
    if new := wait_for(20, lambda: [port for port in s.demo.claims()["b"] if port == s.demo.masters()["b"]]):
        s.demo.do("kill", *(port for port in s.replicas if port != new[0]))
    yield 12


# --- operators who interfere ---


def reset_sentinels(s):
    for port in s.sentinels:
        s.demo.tell(port, "sentinel", "reset", NAME)


def promote(s):
    """Promote the replica with the most data, without the Sentinels."""
    best = max(s.replicas, key=lambda port: int(s.demo.info(port, "replication").get("slave_repl_offset", 0)))
    s.demo.tell(best, "replicaof", "no", "one")
    return best


@incident("sentinel")
def reset_while_healthy(s):
    reset_sentinels(s)
    yield 12


@incident("sentinel")
def reset_then_crash(s):
    s.demo.do("kill", s.master)
    reset_sentinels(s)
    yield 18


@incident("sentinel")
def reset_then_promotion(s):
    s.demo.do("kill", s.master)
    reset_sentinels(s)
    promote(s)
    yield 16


@incident("sentinel")
def promotion_without_majority(s):
    s.demo.do("kill", *s.sentinels[:2], s.master)
    new = promote(s)
    s.demo.tell(next(port for port in s.replicas if port != new), "replicaof", HOST, new)
    yield 18


@incident("sentinel")
def promotion_beside_master(s):
    promote(s)
    yield 12


@incident()
def replica_at_new_address(s):
    s.demo.do("kill", s.replica)
    s.demo.move(s.replica)
    time.sleep(4)
    s.replaced.add(s.replica)
    yield 18


@incident("sentinel")
def master_at_new_address(s):
    s.demo.do("kill", s.master)
    if new := wait_for(20, lambda: [port for port in s.demo.claims()["b"] if port == s.demo.masters()["b"]]):
        s.demo.move(s.master, replicaof=f"{HOST} {new[0]}")
        time.sleep(4)
        s.replaced.add(s.master)
    yield 18


# --- clusters ---


@incident("cluster", harms=("applications",))
def redirects_nowhere(s):
    for port in s.demo.data:
        s.demo.config(port, cluster_preferred_endpoint_type="hostname")
    s.guest("new-client", writers.cluster_writer(s.tag, "new-client"), 0.5, stays=True)  # the others know their way already
    yield 16


@incident("cluster", harms=("keys",))
def lost_nodes_conf(s):
    """The replica of such a master copies its emptiness within a second."""
    port = s.dice.choice((s.master, s.replica))
    s.demo.do("kill", port)
    (s.demo.folder(port) / "nodes.conf").unlink()
    s.wipe(port)
    s.demo.do("start", port)
    yield 18


@incident("cluster")
def two_masters_die(s):
    s.demo.do("kill", *sorted(set(s.masters.values()) - {s.master}))
    yield 18


@incident("cluster", harms=("two masters",))
def two_masters_hang(s):
    s.demo.do("pause", *sorted(set(s.masters.values()) - {s.master}))
    yield 18
