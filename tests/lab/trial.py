"""One run of the matrix, inside its namespaces: start a switchover, inject a fault at a step, collect the facts."""
import time
import types

import link
import rules
import settings
import topology
import writers
from faults import FAULTS
from history import History
from network import Network
from redoubt import LOG, last_line
from servers import Deployment, master_of
from steps import STEPS, Detector, StepMissed
from timeline import Timeline
from waiting import LabError, require

# All in seconds.
STEP_TIMEOUT = 90
EXIT_TIMEOUT = 120  # for redoubt and its guard, after the fault has ended
STABLE_TIME = 4  # longer than a write pause, which could still hide a change
SELF_HEALING_TIME = 25  # Sentinels demote a second master within about 20 s
CONVERGENCE_TIME = 45  # after the repair


class Trial:
    stable_time = STABLE_TIME
    write_interval = 0.01

    def __init__(self, spec, runs_as=None):
        self.spec, self.fault = spec, FAULTS[spec.fault]
        self.network = Network(spec.rtt / 1000)
        self.deployment = Deployment(spec)
        self.group = self.deployment.groups[0]
        self.old_master = self.group[0]
        self.facts = types.SimpleNamespace(fault=spec.fault, old_master=self.old_master.address)
        self.timeline = Timeline(self.deployment)
        self.redoubt = (runs_as or self.fault.runs_as)(spec, self.deployment)
        require("the deployment is ready", lambda: topology.is_ready(self.deployment), interval=0.5)
        self.writers = writers.start(spec, self.deployment, [self.group], interval=self.write_interval)
        self.require_health()
        self.settings = settings.snapshot(self.deployment)
        self.history = History(self.deployment, self.group, self.old_master)
        self.start_time = time.time()

    def require_health(self):
        # Otherwise a non-zero status after the fault would prove nothing.
        status, output = self.redoubt.run("once-before", "--once")
        if status != 0:
            raise LabError(f"--once ends with status {status} before the switchover:\n{output}")

    def inject_fault(self):
        step, detector = self.spec.step, Detector(self.history)
        self.timeline.sample()
        self.timeline.note("redoubt starts")
        self.redoubt.start_switchover(self.old_master, self.group[1] if step == "priority" else None)
        link.set_realtime(True)
        absent_at = detector.wait_for(step, self.network.wan.arrivals, self.redoubt.has_ended, STEP_TIMEOUT)
        had_ended = self.redoubt.has_ended()
        self.log_size = len(LOG.read_text())  # after SIGKILL, the rest of the log is the guard's
        self.fault.inject(self.network, self.redoubt)
        delay = time.monotonic() - absent_at
        steps = STEPS[self.spec.kind]
        later_steps = [later for later in steps[steps.index(step) + 1:] if detector.shows(later)]
        link.set_realtime(False)
        self.timeline.note(f"{self.spec.fault}, at most {delay * 1000:.0f} ms after the step {step}; "
                           f"later steps already reached: {', '.join(later_steps) or 'none'}")
        if had_ended:
            raise StepMissed("the switchover had ended before the fault")
        # Pipelined steps arrive together. Otherwise the next step is at least a round trip away.
        if later_steps and delay > max(self.spec.rtt / 1000, 0.08):
            raise StepMissed(f"the fault came up to {delay * 1000:.0f} ms late, after the step {later_steps[-1]}")

    def wait_for_exit(self):
        self.timeline.sleep(self.fault.seconds)
        self.fault.end(self.network, self.redoubt)
        self.timeline.note("the fault is over")
        self.timeline.wait_until(lambda: self.redoubt.status() is not None and not self.redoubt.processes(),
                                 EXIT_TIMEOUT)
        self.facts.status = self.redoubt.status()
        self.facts.still_running = len(self.redoubt.processes())
        if self.spec.fault == "sigkill":
            self.facts.closing_line = last_line(LOG.read_text()[self.log_size:])
        else:
            self.facts.closing_line = "" if self.spec.fault == "sigkill-both" else self.redoubt.closing_line()
        self.timeline.note(f"status {self.facts.status}, {self.facts.still_running} processes of redoubt still run")

    def repair(self):
        facts = self.facts
        facts.needed_repair, facts.once_status = self._settle(SELF_HEALING_TIME), None
        if facts.needed_repair:
            facts.once_status, _ = self.redoubt.run("once-after", "--once")
            facts.needed_repair = self._problems()  # the servers may have healed while --once ran
            self.timeline.note(f"--once: status {facts.once_status}; to repair: {facts.needed_repair}")
        facts.repair_status, facts.repair_line = 0, ""
        if self.spec.can_repair:
            name = self.deployment.name_of(self.old_master)
            facts.repair_status, output = self.redoubt.run("repair", "--repair", name, "--yes")
            facts.repair_line = last_line(output)
            self.timeline.note(f"--repair: status {facts.repair_status}")
        facts.left_behind = self._settle(CONVERGENCE_TIME)

    def collect(self):
        facts, master = self.facts, master_of(self.group)
        facts.master = master and master.address
        facts.longest_wait = max(writer.longest_wait(self.start_time) for writer in self.writers)
        facts.lost = {writer.name: writer.lost() for writer in self.writers}
        facts.acknowledged = sum(len(writer.acks) for writer in self.writers)
        facts.failovers, facts.failover_evidence = self.history.failovers(master)

    def result(self):
        self.collect()
        return {**vars(self.facts), "unknown": rules.says_unknown(self.facts), "violations": rules.judge(self.facts)}

    def _problems(self):
        changes = settings.differences(self.settings, settings.snapshot(self.deployment))
        return topology.problems(self.deployment) + changes

    def _settle(self, seconds):
        """Wait until the roles are stable, all settings are as before, and clients write. Returns what is not so."""
        deadline = time.monotonic() + seconds
        while True:
            self.timeline.sample()
            problems = self._problems()
            if problems:
                self.timeline.sleep(2)
            else:
                self.timeline.sleep(self.stable_time)
                problems = self._problems() + [f"{writer.name} cannot write" for writer in self.writers
                                               if not writer.has_written_since(time.time() - self.stable_time / 2)]
            if not problems or time.monotonic() > deadline:
                return problems


def run(spec):
    trial = Trial(spec)
    try:
        trial.inject_fault()
    except StepMissed as reason:
        trial.timeline.sample()
        return {"missed": f"{reason}; redoubt's output:\n{trial.redoubt.output()}"}
    trial.wait_for_exit()
    trial.repair()
    return trial.result()
