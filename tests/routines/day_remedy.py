"""Replaces a sick master, with f or with the plain command, and notes what the servers and the application did."""
import contextlib
import re
import time

from day_operator import MODES
from day_sickness import SICKNESSES
from stage import Stage, wait_for  # deployment adds tests/live/reach to the path

GIVE_UP_S = 90
RETRY_S = 6  # CLUSTER FAILOVER gives up after 5 s
OBSERVE_S = 25  # by then, Sentinels have demoted an old master


class Remedy:
    def __init__(self, site, master, sickness):
        self.site, self.master, self.sickness = site, master, sickness
        self.group, self.replicas = site.group_of(master), site.replicas_of(master)
        self.client = site.clients[self.group]
        self.attempts, self.is_unblocked = [], False

    def _has_worked(self):
        return self.is_unblocked or any(replica in self.site.having("master") for replica in self.replicas)

    def _await_success(self, seconds):
        with contextlib.suppress(TimeoutError):
            wait_for(self._has_worked, seconds, "a promotion")

    @staticmethod
    def _offset(server):
        offset = re.search(r"master_repl_offset:(\d+)", server.call("INFO replication"))
        return int(offset[1]) if offset else 0

    def _send_plain_command(self):
        """Acts as an operator who knows the fault, and therefore the right server and option."""
        site, server, command = self.site, max(self.replicas, key=self._offset), "REPLICAOF NO ONE"
        if site.kind == "sentinel":
            server = next(one for one in site.having("sentinel") if one.host is not self.master.host)
            command = f"SENTINEL FAILOVER {site.names[self.group]}"
        elif site.kind == "cluster":
            needs_force = bool(self.attempts or re.search("script|cut", self.sickness))
            command = "CLUSTER FAILOVER" + " FORCE" * needs_force
        self.attempts.append({"confirmed": time.time(), "dialog": command, "result": server.call(command)})
        self._await_success(RETRY_S)
        if site.kind == "standalone":
            for other in set(self.replicas) - {server}:
                other.call(f"REPLICAOF {server.host} {server.port}")

    def _block_clients(self):
        Stage.drop(f"ip saddr {self.site.application_host.ip} ip daddr {self.master.host.ip} "
                   f"tcp dport {self.master.port}", table="fence")

    def _follow_screen(self):
        """Confirms the mode that f preselects, whatever its advice, and then each that it offers next."""
        operator = self.site.operator
        wait_for(lambda: operator.dashboard, GIVE_UP_S, "the operator arrives")
        with operator.keyboard:
            operator.open("f")
            for _ in range(MODES):
                if "no client can write to the old master" in operator.dialog():
                    self._block_clients()
                if attempt := operator.confirm():
                    self.attempts.append(attempt)
                if self._has_worked() or not operator.open_next_mode():
                    break
            operator.close()
        self._await_success(2)
        self.is_unblocked = "script" in self.sickness and self.master.call("PING", 1) == "PONG"

    def _facts(self, began):
        master, acknowledgements = self.site.master(self.group), sorted(self.client.acknowledgements)
        members = master.call(f"SMEMBERS {self.client.key}") if master else None
        is_read = isinstance(members, list)
        return {"kind": self.site.kind, "sickness": self.sickness, "old": self.master.label, "began": began,
                "new": master.label if master else None, "unblocked": self.is_unblocked, "ended": time.time(),
                "attempts": self.attempts,
                "phases": [(at, value) for at, *name, value in self.site.truth.changes
                           if name == [self.master.label, "phase"]],
                "writes": [(at, server, str(number) in members if is_read else None)
                           for at, server, number in acknowledgements]}

    def play(self, seconds):
        """seconds: from the fault until the operator acts."""
        site, is_plain = self.site, self.site.day["remedy"] == "command"
        with SICKNESSES[self.sickness](site, self.master):
            site.truth.step(f"sicken {self.master.label}")
            site.pause(seconds)
            began = time.time()
            act = self._send_plain_command if is_plain else self._follow_screen
            while not self._has_worked() and time.time() < began + GIVE_UP_S:
                act()
            time.sleep(OBSERVE_S)
            site.remedy = self._facts(began)
        if not self.master.is_running():
            site.start(self.master)
