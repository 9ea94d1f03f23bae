"""The oracle of a drill: a client that notes each acknowledged write, and the places where those writes are now.

It reads the servers' memory and files, and nothing from redoubt. Each write is a key of its own.
"""
import contextlib
import itertools
import re
import threading
import time
from collections import Counter

from premises import info

SLOTS = {"b": 3300, "c": 7365, "a": 15495}  # a hash tag in each third of the slots
WRITE = r"\{[abc]\}w\d+;"
PERIOD_S = 0.5
IN_FLIGHT_S = 1


def in_files(paths):
    keys = set()
    for path in paths:
        with contextlib.suppress(FileNotFoundError, IsADirectoryError):
            keys.update(re.findall(WRITE, path.read_text("latin-1")))
    return keys


def owns(line, tag):
    """line: the words of a line of CLUSTER NODES."""
    ranges = [word.split("-") for word in line[8:] if word[0] != "["]
    return any(int(ends[0]) <= SLOTS[tag] <= int(ends[-1]) for ends in ranges)


class Ledger:
    def __init__(self, site):
        self.site, self.tags = site, list(SLOTS) if site.kind == "cluster" else ["b"]
        self.acknowledged = {}  # key: (time, server)
        self.masters = dict(zip(self.tags, site.data))  # where the client wrote last
        self.periods = {tag: [] for tag in self.tags}  # who accepted writes since when; None in an outage
        self.frozen = {}  # the memory of each hung server
        self.in_flight = set()
        self.numbers = itertools.count()
        for _ in range(100):
            for tag, master in self.masters.items():
                self._write(tag, master)
        threading.Thread(target=self._keep_writing, daemon=True).start()

    def claimants(self, servers):
        """Returns, for each tag, those servers that consider themselves its master; the highest epoch first."""
        if self.site.kind != "cluster":
            return {"b": [server for server in servers if server.call("ROLE")[:1] == ["master"]]}
        own = {server: line.split() for server in servers
               for line in server.call("CLUSTER NODES").splitlines() if "myself" in line}
        ranked = sorted(own, key=lambda server: -int(own[server][6]))
        return {tag: [server for server in ranked if owns(own[server], tag)] for tag in self.tags}

    def _named_by(self, sentinel):
        reply = sentinel.call("SENTINEL GET-MASTER-ADDR-BY-NAME mymaster")
        address = isinstance(reply, list) and ":".join(reply)
        return self.site.at(address) if address and not self.site.is_former(address) else None

    def _routes(self):
        site = self.site
        claims = self.claimants(filter(site.serves_client, site.data))
        if site.kind == "sentinel":
            named = Counter(map(self._named_by, filter(site.serves_client, site.voters))).most_common(1)
            return {"b": [server for server in claims["b"] if server is (named[0][0] if named else self.masters["b"])]}
        if site.kind == "standalone" and self.masters["b"] in claims["b"]:
            return {"b": [self.masters["b"]]}
        return claims

    def _write(self, tag, server):
        key = f"{{{tag}}}w{next(self.numbers)};"
        is_accepted = server and server.call(f"SET {key} 1", timeout=2) == "OK"
        if is_accepted:
            self.acknowledged[key], self.masters[tag] = (time.time(), server), server
            if "expiring-keys" in self.site.conditions:
                server.call(f"SET {{{tag}}}session{next(self.numbers)} 1 EX 10", timeout=2)
        master, periods = server.address if is_accepted else None, self.periods[tag]
        if not periods or periods[-1]["master"] != master:
            periods.append({"since": time.time(), "master": master})

    def _keep_writing(self):
        flapped = set()
        while True:
            with self.site.lock:
                if flapped != (flapped := self.site.flapped()):
                    self.site.apply_rules()
                for tag, servers in self._routes().items():
                    self._write(tag, servers[0] if servers else None)
            time.sleep(PERIOD_S)

    def held_by(self, server):
        """The writes in a server's memory; if it is not running, those that it would load."""
        if server.is_hung:
            return self.frozen[server]
        if server.is_running():
            keys = server.call("KEYS *;", timeout=60)
            if isinstance(keys, list):
                return set(keys) & self.acknowledged.keys()
        data = server.directory / "data"
        return in_files(list(data.glob("appendonlydir/appendonly*")) or [data / "dump.rdb"]) & self.acknowledged.keys()

    def held_by_any(self, servers):
        return set().union(*map(self.held_by, servers))

    def note_crash(self, master):
        """In flight are the writes of its last second that a connected, otherwise current replica has not received."""
        since = time.time() - IN_FLIGHT_S
        for replica in self.site.replicas_of(master) if master.responds() else []:
            missing = self.held_by(master) - self.held_by(replica)
            if all(at > since and server is master for at, server in map(self.acknowledged.get, missing)):
                self.in_flight |= missing

    def in_backups(self):
        """Returns the writes in each backup."""
        return [in_files(backup.rglob("*")) & self.acknowledged.keys() for backup in self.site.backups]

    def in_kept_files(self):
        """Returns the writes in the directories that the steps made before their starts."""
        return in_files(path for server in self.site.data
                        for path in (server.directory / "data").glob("kept-*/**/*")) & self.acknowledged.keys()

    def on_masters(self):
        return {key for tag, master in self.masters.items() for key in self.held_by(master) if key[1] == tag}

    def _source_of(self, server):
        """Follows the replication links that are up."""
        for _ in self.site.hosts:
            if (own := info(server)).get("master_link_status") == "up":
                server = self.site.at(f"{own['master_host']}:{own['master_port']}")
        return server

    def defects(self):
        """Yields what keeps the deployment from being writable, and as redundant as its remaining hosts allow."""
        site = self.site
        left = [server for server in site.servers if server.host not in site.dead]
        yield from (f"{server} is unavailable" for server in left
                    if not site.serves_client(server) or server.host in site.flapping)
        yield from (f"shard {tag} is not writable" for tag in self.tags if not self.periods[tag][-1]["master"])
        yield from (f"shard {tag} has {len(servers)} masters" for tag, servers in self.claimants(site.data).items()
                    if servers != [self.masters[tag]])
        replicas = Counter(dict.fromkeys(self.masters.values(), 0))
        for server in left:
            if server.is_sentinel:
                if self._named_by(server) is not self.masters["b"]:
                    yield f"Sentinel {server} names another master"
            elif server not in replicas:
                master = self._source_of(server)
                if master in replicas and all(self.acknowledged[key][0] > time.time() - 2
                                              for key in self.held_by(master) - self.held_by(server)):
                    replicas[master] += 1
                else:
                    yield f"{server} is no current replica of a master"
        if min(replicas.values()) == 0 and max(replicas.values()) > 1:
            yield "one master has no replica, and another has several"
