"""What really happens during a routine, according to the servers and the application. Nothing comes from redoubt.

docs/dev/testing.md describes the file.
"""
import bisect
import math
import re
import threading
import time
from collections import defaultdict

SAMPLE_S = 0.2
LATE_STEP_S = 0.5
SLOW_WRITE_S = 0.25


def own_slots(nodes):
    own = next((line for line in nodes.splitlines() if "myself" in line), "")
    ends = [word.split("-") for word in own.split()[8:] if word[0] != "["]
    return [range(int(pair[0]), int(pair[-1]) + 1) for pair in ends]


def first_slot(server):
    return own_slots(server.call("CLUSTER NODES"))[0][0]


class Truth:
    def __init__(self, site):
        self.site, self.changes, self.values = site, [], {}
        self.offsets = defaultdict(list)  # replication id: [(the master's offset, time)]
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

    def get(self, server, name):
        return self.values.get((server.label, name))

    def step(self, text):
        self.changes.append((time.time(), "operator", "step", text))

    def _keep_sampling(self):
        started = time.time()
        while not self.is_over.wait(SAMPLE_S):
            previous, started = started, time.time()
            addresses = []
            for server in list(self.site.servers):
                sample = self._sample_sentinel if server.is_sentinel else self._sample_node
                with self.lock:
                    self.set(server.label, **sample(server, addresses))
            flagged = {self.site.label_at(*address) for address in addresses}
            for server in list(self.site.servers):
                if server.label in flagged or self.get(server, "flagged"):
                    self.set(server.label, flagged="yes" if server.label in flagged else "no")
            # A change just after the previous round began may have been noticed only now.
            self.set("sampler", previous, late=math.ceil((time.time() - previous) / LATE_STEP_S) * LATE_STEP_S)
            self.sampled = started

    def _sample_sentinel(self, server, flagged):
        """Returns its attributes, and adds the peers that it considers down to flagged."""
        named, *lists = server.call_all("SENTINEL GET-MASTER-ADDR-BY-NAME mymaster", "SENTINEL MASTERS",
                                        "SENTINEL REPLICAS mymaster", "SENTINEL SENTINELS mymaster")
        if not named or not lists[0]:
            return {"role": "down"}
        peers = [dict(zip(peer[::2], peer[1::2])) for reply in lists for peer in reply]
        flagged += [(peer["ip"], peer["port"]) for peer in peers if "s_down" in peer["flags"]]
        return {"role": "sentinel", "master": self.site.label_at(*named),
                "status": "down" if "s_down" in peers[0]["flags"] else "ok"}

    def _sample_node(self, server, flagged):
        text, *cluster = server.call_all("INFO replication",
                                         *["CLUSTER NODES", "CLUSTER INFO"] * (self.site.kind == "cluster"))
        info = dict(line.split(":", 1) for line in text.splitlines() if ":" in line)
        if not info:
            return {"role": "down"}
        offsets = self.offsets[info["master_replid"]]
        if info["role"] == "master":
            offsets.append((int(info["master_repl_offset"]), time.time()))
            state = {"role": "master"}
        else:
            # The lag is the age of the oldest write that the replica lacks.
            first = bisect.bisect(offsets, (int(info["slave_repl_offset"]) + 1,))
            state = {"role": "replica", "master": self.site.label_at(info["master_host"], info["master_port"]),
                     "link": info["master_link_status"],
                     "lag": int(time.time() - offsets[first][1]) if first < len(offsets) else 0}
        if cluster:
            nodes, summary = cluster
            flagged += re.findall(r" (\S+):(\d+)@\S+ \S*fail", nodes) if "fail" in nodes else []
            state.update(slots=sum(map(len, own_slots(nodes))), cluster="ok" if "state:ok" in summary else "fail")
        return state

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
        initial = {change[1:3]: change for change in changes if change[0] <= origin and change[1] != "operator"}
        changes = [initial[key] for key in sorted(initial)] + [change for change in changes if change[0] > origin]
        return f"# {title}\norigin {origin * 1000:.0f}\n" + "".join(
            f"{max(0, at - origin):.2f} {subject} {name} {value}\n" for at, subject, name, value in changes)
