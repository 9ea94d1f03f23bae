"""Detects the steps of a switchover at the servers, without relying on redoubt's output."""
import contextlib
import os
import re
import select
import time

STEPS = {
    "sentinel": ("priority", "paused", "fenced", "asked", "promoted", "timeout", "stepped-down"),
    "cluster": ("paused", "asked", "promoted"),
    "standalone": ("paused", "stepped-down", "promoted", "released"),
}
FAST_POLL = 0.005
IDLE_POLL = 0.05


class StepMissed(Exception):
    """The fault could not be injected at the requested step."""


class Detector:
    """Each step has a method of its name, which returns whether the servers show that step."""

    def __init__(self, history):
        self.history = history
        self.sentinels = history.deployment.sentinels
        self.old_master = history.old_master
        self.replicas = [node for node in history.group if node is not self.old_master]
        # From Valkey 9 on redoubt sends no CLIENT PAUSE in a cluster; CLUSTER FAILOVER itself pauses the master.
        version = self.old_master.info("server").get("valkey_version", "0")
        self.pauses_itself = history.deployment.kind == "cluster" and int(version.split(".")[0]) >= 9

    def shows(self, step):
        return getattr(self, step.replace("-", "_"))()

    def wait_for(self, step, arrivals, has_ended, seconds):
        """Return as soon as the servers show the step. The result is the last time at which they did not.

        Until writes are paused, only a packet from the bastion can cause a step. So the servers are polled fast
        only just after such a packet (`arrivals` becomes readable) and once the pause has begun.
        """
        absent_at = time.monotonic()
        deadline, is_paused, fast_until = absent_at + seconds, False, 0
        while absent_at < deadline:
            now = time.monotonic()
            if self.shows(step):
                return absent_at
            absent_at = now
            if has_ended():
                raise StepMissed(f"the switchover ended without the step {step}")
            is_paused = is_paused or self.paused()
            if not is_paused and now > fast_until and select.select([arrivals], [], [], IDLE_POLL)[0]:
                with contextlib.suppress(BlockingIOError):
                    os.read(arrivals, 65536)
                fast_until = time.monotonic() + 2 * FAST_POLL
            if is_paused or time.monotonic() < fast_until:
                time.sleep(FAST_POLL)
        raise StepMissed(f"the servers did not show the step {step} within {seconds} s")

    def priority(self):
        return any(node.call("CONFIG", "GET", "replica-priority")[1] != "100" for node in self.replicas)

    def paused(self):
        if self.pauses_itself and "Manual failover requested" in self.history.log(self.old_master):
            return True
        return _has_executed(self.old_master, "client|pause")

    def fenced(self):
        return self.old_master.call("CONFIG", "GET", "min-replicas-to-write")[1] != "0"

    def asked(self):
        if self.sentinels:
            return self._sentinels_logged(r"\+try-failover")
        return any(_has_executed(node, "cluster|failover") for node in self.replicas)

    def promoted(self):
        return any(node.is_master() for node in self.replicas)

    def timeout(self):
        return self._sentinels_logged(r"\+set .* failover-timeout (?!180000)")

    def stepped_down(self):
        return not self.old_master.is_master()

    def released(self):
        return _has_executed(self.old_master, "client|unpause") and self.stepped_down()

    def _sentinels_logged(self, pattern):
        return any(re.search(pattern, self.history.log(sentinel)) for sentinel in self.sentinels)


def _has_executed(server, command):
    """redoubt tests its permissions with malformed commands. Those fail, and do not count."""
    pattern = rf"cmdstat_{re.escape(command)}:calls=(\d+),.*failed_calls=(\d+)"
    counts = re.search(pattern, server.call("INFO", "commandstats"))
    return counts is not None and int(counts[1]) > int(counts[2])
