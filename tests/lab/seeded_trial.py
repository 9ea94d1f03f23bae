"""One seeded run, inside its namespaces: stage a state, start the operators, collect the facts."""
import contextlib
import re
import time

import link
import rules
import seeded_rules
import settings
import topology
import witnesses
from faults import FAULTS
from network import OPERATOR_HOSTS
from redoubt import LOG, Operator, last_line
from resp import ServerError
from servers import MASTER_NAME, master_of
from states import State
from steps import Detector, StepMissed
from trial import EXIT_TIMEOUT, SELF_HEALING_TIME, STEP_TIMEOUT, Trial
from waiting import wait_until

ACCOUNTS = {"same-account": ("alice", "bastion"), "other-account": ("bob", "bastion"),
            "other-host": ("bob", "bastion2")}
GUARD_TIMEOUT = 15  # seconds, after a run without a fault


class SeededTrial(Trial):
    write_interval = 0.04

    def __init__(self, spec):
        super().__init__(spec, Operator)
        self.operators = [self.redoubt]
        if spec.second == "other-host":
            self.network.add_second_bastion(spec.second_rtt / 1000)
        if spec.second in ACCOUNTS:
            self.operators.append(Operator(spec, self.deployment, *ACCOUNTS[spec.second], "second"))
        if spec.second:
            witnesses.record_commands(self.group)
            self.settings = settings.snapshot(self.deployment)
        self.facts.state, self.facts.kind, self.facts.tool_acted = spec.state, spec.kind, False
        self.pinned = witnesses.PinnedWriters(self.group)
        self.state = State(spec, self.deployment)
        self.facts.affected = self.state.affected.address
        if spec.state.startswith("resync"):  # a restarted server words its ACL rules differently
            self.settings = settings.snapshot(self.deployment)
        self.timeline.sample()

    def require_health(self):
        """Whether one password reaches all Sentinels is for the rules to judge."""
        if (self.spec.kind, self.spec.passwords) != ("sentinel", "one"):
            super().require_health()

    def operate(self):
        spec, detector = self.spec, Detector(self.history)
        self.timeline.note(f"redoubt starts; state: {spec.state}")
        self.start_time = time.time()
        self.redoubt.start_switchover(self.old_master, self.group[1] if spec.chooses else None)
        link.set_realtime(True)
        if spec.step:
            with contextlib.suppress(StepMissed):
                detector.wait_for(spec.step, self.network.wan.arrivals, self.redoubt.has_ended, STEP_TIMEOUT)
        if self.redoubt.has_ended():
            self.facts.fault, self.fault = "none", FAULTS["none"]
        self.log_size = len(LOG.read_text())
        self.fault.inject(self.network, self.redoubt)
        link.set_realtime(False)
        if spec.second:
            time.sleep(spec.delay / 1000)
            candidate = self.group[-1 if spec.other_candidate else 1]
            if spec.second == "tool":
                self._run_tool(candidate)
            else:
                self.operators[1].start_switchover(self.old_master, candidate)
        self.timeline.note(f"fault: {self.facts.fault}; second operator: {spec.second}")
        self.timeline.sleep(self.fault.seconds)
        self.fault.end(self.network, self.redoubt)

    def _run_tool(self, candidate):
        try:
            if self.spec.kind == "sentinel":
                self.deployment.sentinels[self.spec.seed % 3].call("SENTINEL", "FAILOVER", MASTER_NAME)
            elif self.spec.kind == "cluster":
                candidate.call("CLUSTER", "FAILOVER")
            else:
                self.old_master.call("FAILOVER", "TO", candidate.ip, candidate.port, "TIMEOUT", 5000)
            self.facts.tool_acted = True
        except ServerError as error:
            self.timeline.note(f"the other tool gets: {error}")

    def wait_for_exit(self):
        facts = self.facts
        wait_until(lambda: self.timeline.sample() or all(each.has_ended() for each in self.operators), EXIT_TIMEOUT)
        self.exit_time = time.time()
        master = master_of(self.group)
        facts.unlinked_at_exit = [topology.describe(node) for node in self.group
                                  if node is not master and not (master and _follows(node, master))]
        self.timeline.note(f"statuses: {[each.status() for each in self.operators]}")
        self.timeline.wait_until(lambda: not self.redoubt.processes(),
                                 GUARD_TIMEOUT if facts.fault == "none" else EXIT_TIMEOUT)
        facts.still_running = len(self.redoubt.processes())
        reports = [{"identity": each.identity, "ip": OPERATOR_HOSTS[each.host], "status": each.status(),
                    "line": each.closing_line() or last_line(each.output()), "output": each.output()}
                   for each in self.operators]
        facts.winner, *facts.losers = sorted(
            reports, key=lambda report: (seeded_rules.gave_way(report), report["status"] != 0))
        facts.status, facts.closing_line = facts.winner["status"], facts.winner["line"]
        if facts.fault == "sigkill" and facts.status != 0:
            facts.closing_line = last_line(LOG.read_text()[self.log_size:])
        facts.changes = witnesses.changes(self.group) if self.spec.second else []

    def repair(self):
        """Only a fault or another tool may leave work for --repair."""
        facts = self.facts
        self.state.undo()
        self.timeline.sleep(self.state.busy_until - time.time())
        completed = facts.status == 0 and not seeded_rules.gave_way(facts.winner)
        if facts.tool_acted and facts.kind == "standalone" and not completed:
            self._finish_for_tool()
        if facts.fault != "none" or facts.tool_acted:
            super().repair()
        else:
            self.stable_time = 1.5
            facts.needed_repair, facts.repair_status = [], 0
            facts.left_behind = self._settle(SELF_HEALING_TIME)

    def _finish_for_tool(self):
        """FAILOVER leaves the third node, the clients and all files to its user."""
        wait_until(lambda: self.old_master.info("replication")["master_failover_state"] == "no-failover", 10)
        master = master_of(self.group)
        for node in self.group if master else ():
            with contextlib.suppress(ServerError):  # a stuck FAILOVER; rule 3 reports the result
                if node is not master:
                    node.call("REPLICAOF", master.ip, master.port)
                    node.call("CLIENT", "KILL", "USER", "application")
                node.call("CONFIG", "REWRITE")

    def result(self):
        facts = self.facts
        self.pinned.stop()
        self.collect()
        facts.lost["the pinned clients"] = self.pinned.lost()
        facts.lost_before_exit = sum(writer.lost(self.exit_time) for writer in (*self.writers, self.pinned))
        facts.split_brain, facts.unreadable = self.pinned.split_brain(), self.state.unreadable_keys()
        facts.too_early = max([0] + [self.state.busy_until - moment for moment, _ in self.history.promotions()])
        facts.measured = sorted({round(pause, 2) for writer in self.writers for pause in self._pauses(writer)})
        facts.reported = seeded_rules.reported_pause(facts.closing_line)
        for writer in self.writers:
            writer.process.kill()
        facts.after_restart = list(self._restart_replicas())
        return {**vars(facts), "unknown": rules.says_unknown(facts),
                "violations": rules.judge(facts, seeded_rules.RULES)}

    def _pauses(self, writer):
        """The longest wait without and with the reconnect. The lab's own CLIENT PAUSE does not count."""
        since = max(self.start_time, self.state.paused_until)
        waits = [(max(ack.time - ack.wait, since), ack.time) for ack in writer.acks if ack.time > since]
        promoted = max([since] + [moment for moment, _ in self.history.promotions()])
        # On a busy machine, the longest wait of the whole run can be a stall that is unrelated to the switchover.
        nearby = [(start, end) for start, end in waits if start - 1 < promoted < end + 1]
        for choice in (waits, nearby):
            start, end = max(choice, key=lambda wait: wait[1] - wait[0], default=(since, time.time()))
            closed = min([item.time for item in writer.disturbances if start < item.time < end] + [end])
            yield min(max(closed, promoted), end) - start  # no client can write before the promotion
            yield end - start

    def _restart_replicas(self):
        master = master_of(self.group)
        if master is None:
            return
        for sentinel in self.deployment.sentinels:  # they would correct a wrong role
            sentinel.process.kill()
        if re.search(r'^(replicaof|slaveof) "?\d', master.file.read_text(), re.M):
            yield f"the master {master.address} would be a replica"
        master.call("CONFIG", "SET", "repl-diskless-sync-delay", 0)
        replicas = [node for node in self.group if node is not master]
        for node in replicas:
            node.restart()
        wait_until(lambda: all(_follows(node, master) for node in replicas), 8)
        yield from (topology.describe(node) for node in replicas if not _follows(node, master))


def _follows(node, master):
    return node.call("ROLE")[1:4] == [master.ip, master.port, "connected"]


def run(spec):
    trial = SeededTrial(spec)
    trial.operate()
    trial.wait_for_exit()
    trial.repair()
    return trial.result()
