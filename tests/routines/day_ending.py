"""Ends a day with an experiment: kills a master, and compares the result with the last verdict on its failover."""
import contextlib
import json
import subprocess
import time

from deployment import PATIENCE_S
from stage import wait_for  # deployment adds tests/live/reach to the path

REPLACED_S = 90  # down-after-milliseconds is 30 s, and a split vote may need a second election
PROMOTED_S = 20  # by hand
REPLICATED_S = 1


class Ending:
    def __init__(self, site):
        self.site, self.group = site, site.draw.randrange(len(site.keys))
        self.key, self.master = site.keys[self.group], site.master(self.group)

    def _server_at(self, address):
        label = self.site.label_at(*address.rsplit(":", 1)) if address else None
        return next((server for server in self.site.members() if server.label == label), None)

    def _last_state(self):
        """Returns the master's group as the dashboard last saw it, from the end of its recording; or None."""
        report = subprocess.run([self.site.options.redoubt, "-c", "/dev/null", "--once", "--format", "json", "--replay",
                                 f"run{self.site.operator.starts}.rec"], stdin=subprocess.DEVNULL,
                                stdout=subprocess.PIPE, timeout=PATIENCE_S).stdout
        for deployment in json.loads(report)["deployments"]:
            for group in (deployment.get("masters") or []) + (deployment.get("shards") or []):
                if self._server_at(group.get("addr") or (group.get("master") or {}).get("addr")) is self.master:
                    return group
        return None

    def _promote_by_hand(self, candidate, replicas):
        new = candidate if candidate in replicas else replicas[0]
        self.site.send(new, "REPLICAOF NO ONE")
        for other in set(replicas) - {new}:
            other.call(f"REPLICAOF {new.host} {new.port}")

    def _writable_successor(self):
        new = self.site.master(self.group)
        return new if new and new is not self.master and new.call(f"SADD {self.key} ending", 1).isdigit() else None

    def _ledger(self, server):
        members = server.call(f"SMEMBERS {self.key}", 1)
        return set(members) if isinstance(members, list) else set()

    def play(self):
        """Returns the facts for violations(), or None if the day has left no master that redoubt knows."""
        if not self.master or not (state := self._last_state()):
            return None
        written, replicas = self._ledger(self.master), self.site.replicas_of(self.master)
        time.sleep(REPLICATED_S)
        self.site.crash(self.master)
        began, is_manual = time.time(), self.site.kind == "standalone"
        if is_manual and replicas:
            self._promote_by_hand(self._server_at(state["forecast"]["manual"]["candidate"]), replicas)
        with contextlib.suppress(TimeoutError):
            wait_for(self._writable_successor, PROMOTED_S if is_manual else REPLACED_S, "a new master")
        new = self._writable_successor()
        return {"master": self.master.label, "is_manual": is_manual, "readiness": state["readiness"],
                "successor": new and new.label, "seconds": round(time.time() - began),
                "missing": len(written - self._ledger(new)) if new else 0}


def read_ending(day):
    """Returns the facts of the ending that belongs to a day's file, or None."""
    file = day.with_suffix(".ending")
    return json.loads(file.read_text()) if file.exists() else None


def violations(facts):
    """Yields the broken rules. A doubtful or unknown verdict promises nothing."""
    verdict, automatic = facts["readiness"]["verdict"], facts["readiness"]["automatic"]
    has_worked = facts["successor"] and not facts["missing"]
    if verdict == "yes" and (facts["is_manual"] or automatic == "ready") and not has_worked:
        yield "failover was said to be ready, but failed"
    if (verdict == "no" or automatic == "impossible") and has_worked:
        yield "failover was said to be impossible, but worked"


def describe(facts):
    result = (f"{facts['successor']} accepted writes after {facts['seconds']} s, {facts['missing']} lost"
              if facts["successor"] else f"no writes after {facts['seconds']} s")
    return f"killed {facts['master']} at verdict {facts['readiness']['verdict']}: {result}"
