"""Evidence from the data nodes: which of them accepted writes when, and which host sent which command."""
import contextlib
import itertools
import math
import re
import threading
import time

from resp import Client, ServerError

KEY = "{b}pinned"
# Only well-formed commands: redoubt tests its permissions with malformed ones.
CHANGE = re.compile(r"(replicaof|slaveof) (no one|[\d.]+ \d+)|client (pause [1-9]\d*( write| all)?|unpause)"
                    r"|client kill type (normal|pubsub).*|config (rewrite|set (min-replicas|replica)-\S+ \d+.*)"
                    r"|cluster failover( force| takeover)?|failover( abort| to [\d.]+ \d+.*)?")


class PinnedWriters:
    """One client on each node that keeps trying to write there, as behind a Service that is updated late."""

    def __init__(self, group):
        self.group, self.acks, self._stopped = group, [], threading.Event()
        for node in group:
            threading.Thread(target=self._write, args=(node,), daemon=True).start()

    def _write(self, node):
        client = Client(node.path)
        while not self._stopped.wait(0.08):
            member = f"{node.address}/{time.time()}"
            with contextlib.suppress(OSError, ServerError):
                client.call("SADD", KEY, member)
                self.acks.append((time.time(), node.address, member))

    def stop(self):
        self._stopped.set()

    def lost(self, until=math.inf):
        expected = {member for moment, _, member in self.acks if moment < until}
        return max((len(expected - set(node.call("SMEMBERS", KEY))) for node in self.group if node.is_master()),
                   default=0)

    def split_brain(self):
        """The nodes that accepted writes in turns. One late reply or a failover and back is not enough."""
        turns = [address for address, _ in itertools.groupby(address for _, address, _ in self.acks)]
        return sorted(set(turns)) if len(turns) > 4 else []


def record_commands(group):
    """The slow log has the administrative commands that MONITOR omits."""
    for node in group:
        node.call("CONFIG", "SET", "slowlog-log-slower-than", 0, "slowlog-max-len", 100000)
        node.call("CONFIG", "REWRITE")


def changes(group):
    """[(client's IP address, node's address, command)]"""
    return [(entry[4].partition(":")[0], node.address, command)
            for node in group for entry in reversed(node.call("SLOWLOG", "GET", -1))
            if CHANGE.fullmatch(command := " ".join(entry[3]).lower())]
