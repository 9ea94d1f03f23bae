"""What really happens during a routine, according to the servers and the application. Nothing comes from redoubt.

NAME.truth has one change per line: seconds, subject, attribute and value. The servers are sampled five times a
second. The subjects have these attributes:

  operator    step; on a day also access, watches (no, anew or again), and the bastion's network
  settings    replicas: the value of min-replicas-to-write
  sampler     late: by how many seconds a sample can trail a change; 0.5 on a quiet machine
  a server    role, phase (serving, slow, silent, starting from a file, loading a resync), master, link, lag in
              seconds, slots, cluster state, ready for writes or votes, flagged down by a peer, the network to redoubt
              and to its peers, member (replaced or removed), target, ip
  a Sentinel  also its status of the master, master-N and status-N for further groups, and whether it runs a failover
  shard-N,    writes: ok, delayed, failed, or acknowledged and later lost; their total. On a day also the master that
  ioredis     clients find, and the seconds of acknowledged writes that are missing there
"""
import math
import threading
import time
from collections import defaultdict

from sampler import Sampler, own_slots

SAMPLE_S, REPLY_S = 0.2, 0.02
LATE_STEP_S = 0.5
SLOW_WRITE_S = 0.25


def first_slot(server):
    return own_slots(server.call("CLUSTER NODES"))[0][0]


class Truth:
    def __init__(self, site):
        self.site, self.changes, self.values = site, [], {}
        self.offsets = defaultdict(list)  # replication id: [(the master's offset, time)]
        self.replicated = {}  # label: when it was last seen as a replica
        self.sampled = 0.0  # when the last complete round began
        self.lock, self.is_over = threading.RLock(), threading.Event()
        self.sampler = threading.Thread(target=self._keep_sampling, daemon=True)
        self.sampler.start()

    def set(self, subject, at=None, **values):
        with self.lock:
            for name, value in values.items():
                if self.values.get((subject, name)) != value:
                    self.values[subject, name] = value
                    self.changes.append((at or time.time(), subject, name, value))

    def flag(self, label, at):
        """Notes a peer's flag with its own time, but after the end of the previous one."""
        if any(server.label == label for server in self.site.servers):
            earlier = [change[0] for change in self.changes if change[1:3] == (label, "flagged")]
            self.set(label, max([at, *earlier]), flagged="yes")

    def get(self, server, name):
        return self.values.get((server.label, name))

    def step(self, text):
        self.changes.append((time.time(), "operator", "step", text))

    def _keep_sampling(self):
        started, samplers = time.time(), {}
        while not self.is_over.wait(SAMPLE_S - REPLY_S):
            previous, started = started, time.time()
            with self.lock:
                samplers = {server.process: samplers.get(server.process) or Sampler(self, server)
                            for server in list(self.site.servers)}
                for sampler in samplers.values():
                    sampler.ask()
            time.sleep(REPLY_S)
            with self.lock:
                for sampler in samplers.values():
                    sampler.read()
            flagged = {self.site.label_at(*address) for sampler in samplers.values() for address in sampler.flagged}
            for server in list(self.site.servers):
                if server.label in flagged or self.get(server, "flagged"):
                    self.set(server.label, flagged="yes" if server.label in flagged else "no")
            # A change just after the previous round began may have been noticed only now.
            self.set("sampler", previous, late=math.ceil((time.time() - previous) / LATE_STEP_S) * LATE_STEP_S)
            self.sampled = started

    def add_writes(self, subject, reports, kept):
        """reports: the lines of tests/lab/writer.py for one client, as words. kept: its writes that still exist."""
        acknowledged = failed = lost = 0
        has_failed = False
        for at, _, event, *detail in reports:
            if event != "ack":
                failed, has_failed = failed + 1, True
                continue
            at, waited, is_lost = float(at), float(detail[1]), detail[0] not in kept
            if has_failed or waited > SLOW_WRITE_S:
                self.set(subject, at - waited, writes="failed" if has_failed else "delayed")
            self.set(subject, at, writes="lost" if is_lost else "ok")
            acknowledged, lost, has_failed = acknowledged + 1, lost + is_lost, False
        if has_failed or not acknowledged:
            raise RuntimeError(f"the application cannot write to {subject} at the end")
        self.set(subject, total=f"{acknowledged} acknowledged, {failed} failed, {lost} lost")

    def stop(self):
        if not self.sampler.is_alive():
            raise RuntimeError("sampling has failed")
        self.is_over.set()
        self.sampler.join()

    def text(self, title, origin):
        """Changes before the origin are reduced to the state at that time."""
        changes = sorted(self.changes, key=lambda change: change[0])
        initial = {change[1:3]: change for change in changes if change[0] <= origin and change[2] != "step"}
        changes = [initial[key] for key in sorted(initial)] + [change for change in changes if change[0] > origin]
        return f"# {title}\norigin {origin * 1000:.0f}\n" + "".join(
            f"{max(0, at - origin):.2f} {subject} {name} {value}\n" for at, subject, name, value in changes)
