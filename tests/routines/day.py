"""Builds the deployment of a day, and plays its events."""
import contextlib
import itertools
import random
import re
import subprocess
import threading
import time
from concurrent.futures import ThreadPoolExecutor

from day_client import VALUE_BYTES, Client
from day_ending import Ending
from day_events import EVENTS, INTERRUPTIONS
from day_operator import Operator
from day_sickness import mount_small_disk
from deployment import PASSWORD, PATIENCE_S, Deployment, slot_of
from sampler import of_group
from stage import directory_of, wait_for  # deployment adds tests/live/reach to the path

KEYS = 2000
EXPIRING_KEYS = 300  # one every two seconds
SETTLE_S = 30  # the next event waits no longer for loads and resyncs


class Day(Deployment):
    def __init__(self, day, program, options):
        super().__init__(day["kind"], program, random.Random(day["seed"]), options)
        self.day, self.users, self.is_over, self.delay = day, {}, threading.Event(), 0
        self.has_names, self.has_containers = day["addresses"] == "names", day["addresses"] == "containers"
        self.has_aof = day["persistence"] == "aof"
        self.names = ["mymaster", *(f"queue{group}" for group in range(1, day["masters"]))]
        self.settings = (f"user limited on >{PASSWORD} ~* &* +@all -@dangerous\n"
                         "loading-process-events-interval-bytes 1024\nrdbcompression no\nenable-debug-command local\n"
                         f"cluster-require-full-coverage {day['full-coverage']}\n"
                         + 'save ""\n' * (day["persistence"] == "none"))
        self.pool = ThreadPoolExecutor(64)
        self.remedy = None  # what happened to a sick master
        self.ending = None  # what happened when a master was killed at the end

    def members(self):
        return [server for server in self.servers if not self.truth.get(server, "member")]

    def is_serving(self, server):
        return server.responds() and self.truth.get(server, "phase") == "serving"

    def replicas_of(self, master):
        return [server for server in self.having("replica") if self.truth.get(server, "master") == master.label]

    def master_of(self, replica):
        return next(server for server in self.having("master") if replica in self.replicas_of(server))

    def master(self, group):
        """The running master that a new client finds, or None. Of two, that is the one that was promoted last."""
        masters = self.having("master")
        if self.kind == "sentinel":
            named = {self.truth.get(server, of_group("master", group))
                     for server in self.having("sentinel") if server.responds()}
            masters = [server for server in masters if server.label in named]
        elif self.kind == "cluster":
            slot = slot_of(self.keys[group])
            masters = [server for server in masters if any(slot in slots for slots in server.slots)]
        return max(masters, key=lambda server: self.truth.replicated.get(server.label, 0), default=None)

    def group_of(self, master):
        return next(group for group in range(len(self.keys)) if self.master(group) is master)

    @staticmethod
    def node_id(server):
        return re.search(r"(\w+) \S+ myself", (server.directory / "nodes.conf").read_text())[1]

    def build(self):
        is_shared = self.day["hosts"] == "shared"
        if self.kind == "cluster":
            self.start_cluster(per_host=1 + is_shared)
            return
        hosts, masters = [self.add_host() for _ in range(3)], []
        for group in range(len(self.names)):
            home = hosts[0 if is_shared else group % 3]
            masters.append(self.add_node(home, 6379 + group))
            for replica in [self.add_node(host, 6379 + group, masters[-1]) for host in hosts if host is not home]:
                self.await_role(replica, "replica")
        self.await_replication()
        if self.kind == "sentinel":
            self.start_sentinels(masters, hosts if is_shared else [self.add_host() for _ in hosts])
        self.start_application(self.names)

    def _fill(self, group, count, options=""):
        self.send(self.master(group), f"EVAL \"for i = 1, {count} do redis.call('SET', '{{' .. KEYS[1] .. '}}{count}:' "
                  f".. i, string.rep('x', {VALUE_BYTES}){options}) end return 1\" 1 {self.keys[group]}")

    def start_application(self, keys):
        self.keys, traffic = keys, self.day["traffic"]
        self.await_replication()
        for group in range(len(keys)):
            self.send(self.master(group), "FLUSHDB")
            if self.day["size"] or traffic != "expiring":
                self._fill(group, KEYS)
            if traffic == "expiring":
                self._fill(group, EXPIRING_KEYS, ", 'EX', 2 * i")
        self.clients = [Client(self, group) for group in range(len(keys))]
        self.pause(2)
        self.delay = self.day["size"] * 1000000 // KEYS
        settings = (f"min-replicas-to-write {self.day['min-replicas-to-write']}\n"
                    f"rdb-key-save-delay {self.delay}\nkey-load-delay {self.delay}\n")
        if traffic == "evicting":
            used = re.search(r"used_memory:(\d+)", self.master(0).call("INFO memory"))[1]
            settings += f"maxmemory-policy allkeys-lru\nmaxmemory {used}\n"
        self.settings += settings
        for server in self.having("master") + self.having("replica"):
            if self.day["persistence"] != "none":
                self.send(server, "BGREWRITEAOF" if self.has_aof else "SAVE")
            for command in ("CONFIG SET " + settings.replace("\n", " "), "SLOWLOG RESET"):
                self.send(server, command)
            with open(server.directory / "conf", "a") as file:
                file.write(settings)
        self.background = [self.pool.submit(client.run) for client in self.clients]

    def _add(self, host, port, settings):
        if self.day["remedy"] != "none":
            mount_small_disk(directory_of(host, port))
        server = super()._add(host, port, settings)
        self.pool.submit(self._spare_aof_commands, server)
        return server

    def _spare_aof_commands(self, server):
        """key-load-delay also applies to the commands after an AOF's snapshot, where the server would hardly answer."""
        process = server.process
        if self.delay and (keys := self._keys_in_aof(server)):
            time.sleep(0.85 * keys * self.delay / 1e6)
            if process is server.process:
                server.call("CONFIG SET key-load-delay 0")
        if self.delay and self.has_aof and not server.is_sentinel:
            wait_for(lambda: server.call("PING") == "PONG", PATIENCE_S, "the load")
            server.call(f"CONFIG SET key-load-delay {self.delay}")

    @staticmethod
    def _keys_in_aof(server):
        return min((file.stat().st_size for file in server.directory.glob("*/*.base.rdb")), default=0) // VALUE_BYTES

    def start(self, server):
        delay = 0 if self.has_aof and self._keys_in_aof(server) < KEYS / 4 else self.delay
        super().start(server, [] if server.is_sentinel else ["--key-load-delay", str(delay)])
        self.pool.submit(self._spare_aof_commands, server)

    def stop(self, server):
        """Like a supervisor, kills a server that does not end."""
        self.truth.step(f"stop {server.label}")
        server.process.terminate()
        try:
            server.process.wait(20 + 1.3 * self.day["size"])
        except subprocess.TimeoutExpired:
            self.crash(server)
        self.await_role(server, "down")

    def forget(self, old):
        self.truth.step(f"forget {old.label}")
        if self.kind == "cluster" and self.node_id(old) not in map(self.node_id, self.members()):
            for server in self.members():
                server.call(f"CLUSTER FORGET {self.node_id(old)}")
        for sentinel in self.having("sentinel"):
            if self.master(group := old.port - 6379):
                sentinel.call(f"SENTINEL RESET {self.names[group]}")
                self.pause(3)

    def repoint(self):
        """Without Sentinels, the operator attaches stray servers to the master."""
        if self.kind == "standalone" and (master := self.master(0)):
            for server in filter(self.is_serving, set(self.members()) - {master, *self.replicas_of(master)}):
                self.truth.step(f"repoint {server.label}")
                server.call(f"REPLICAOF {master.host} {master.port}")
                server.call("CONFIG REWRITE")

    def reserve(self, *servers):
        """Keeps other events away from these servers until the calling event ends."""
        def take():
            with self.truth.lock:
                if is_free := all(self.users.get(server) in (None, threading.get_ident()) for server in servers):
                    self.users.update(dict.fromkeys(servers, threading.get_ident()))
                return is_free
        wait_for(take, PATIENCE_S, "another event uses its servers")
        if not set(servers) <= set(self.members()):
            raise RuntimeError("another event has retired its servers")
        return servers

    def _candidates(self, line):
        """Free servers, first those of the line's role and group."""
        master = self.master(line.group)
        group = [master, *self.replicas_of(master)] if master else []
        roles = (line.role, *EVENTS[line.name].roles)
        servers = [server for role in roles for server in self.having(role) if server not in self.users]
        random.Random(str(line)).shuffle(servers)
        return sorted(servers, key=lambda server: (server not in self.having(line.role), server not in group))

    def _play(self, line):
        if line.name in INTERRUPTIONS:
            INTERRUPTIONS[line.name](self.operator, line.seconds)
            return
        try:
            wait_for(lambda: self._candidates(line), PATIENCE_S, "no such server")
            server, = self.reserve(next(iter(self._candidates(line))))
            self.truth.step(f"event {line.name} {server.label}")
            EVENTS[line.name].play(self, server, line.seconds)
        except (RuntimeError, StopIteration, TimeoutError, subprocess.SubprocessError) as error:
            self.truth.step(f"skip {line.name}: {str(error)[:80] or 'no such server'}")
        finally:
            with self.truth.lock:
                self.users = {server: user for server, user in self.users.items() if user != threading.get_ident()}

    def _settle(self, events, seconds):
        def is_settled():
            self.repoint()
            return (self.is_replicating() and len(self.having("master")) == len(self.keys)
                    and all(map(self.is_serving, self.members())))
        for event in events:
            event.result()
        self.await_sample()
        with contextlib.suppress(TimeoutError):
            wait_for(is_settled, seconds, "the servers settle")

    def _keep_checking(self):
        draw = random.Random(self.day["seed"])
        for number in itertools.count():
            if self.is_over.wait(self.day["check-every"] * draw.uniform(0.3, 1.3)):
                return
            self.operator.check(number)

    def play(self, lines):
        self.build()
        self.operator, events = Operator(self), []
        self.truth.set("settings", replicas=self.day["min-replicas-to-write"])
        self.pause(2)
        self.origin = time.time()
        if self.day["remedy"] == "command":  # only a yardstick, so nobody watches
            time.sleep(lines[0].delay)
            self._play(lines[0])
            return
        if all(line.name != "late-start" for line in lines):
            self.operator.start()
        if self.day["remedy"] == "none":
            self.background.append(self.pool.submit(self._keep_checking))
        for line in lines:
            if line.start == "after":
                self._settle(events, SETTLE_S)
            time.sleep(line.delay)
            events.append(self.pool.submit(self._play, line))
        self._settle(events, 60 + 2.5 * self.day["size"])
        for old in set(self.servers) - set(self.members()) if self.kind != "standalone" else ():
            self.forget(old)
            self.truth.set(old.label, time.time() + 10, member="removed")
        time.sleep(self.day["aftermath"])
        with self.operator.keyboard:
            self.operator.leave()
        self.is_over.set()
        for task in self.background:
            task.result()
        if self.day["ending"] == "kill-master":
            self.ending = Ending(self).play()
        self.truth.stop()
