"""Follows the recovery plan after two or three seeded faults on real servers. Needs root, ip, nft and tmux.

The seed decides the deployment, its persistence, the faults, the hosts that stay dead, whether redoubt starts late,
and whether steps are done in dialogs or by their commands. In every third seed the best copy is on a silent server.
A run passes if the deployment ends writable and as redundant as its hosts allow, and every acknowledged write that
survived the faults is on a master or in a backup that the plan asked for. A step may announce the loss of such a write
only if a host stays dead. It may always announce the loss of writes that were accepted during the recovery.
The plan must end too: after the recovery, it may only ask for replacements and simple fixes.
"""
import json
import random
import sys
import time
from pathlib import Path

import console
from ledger import Ledger
from outages import Outage
from premises import PERSISTENCE, Premises, note
from seeds import option_parser, run_seeds
from stage import wait_for

from dashboard import Dashboard  # stage adds tests/lab to the path
from plan_steps import Operator

KINDS = ["sentinel", "cluster", "standalone"]
SEQUENCES = [Outage.mixed, Outage.mixed, Outage.lost_majority, Outage.lost_shard, Outage.lost_site]
ARRIVAL_S = 8  # from the last fault to the operator's first step
STEP_S = 15  # a step's announcement covers what its servers accept until the step takes effect
STEADY_S = 3
LASTING_KINDS = {"add-replica", "restore", "fix"}


def summary(step):
    loss = f" LOSS {step['loss']['servers']}" if step["loss"] else ""
    answers = "/".join(choice["answer"] for choice in step["answers"])
    return f"{'>' if step['ready'] else ' '} [{step['kind']} {step['problem']}] {step['text']}{loss} {answers}"


class Drill:
    def __init__(self, options, seed):
        self.options, self.draw = options, random.Random(seed)
        draw, kind = self.draw, KINDS[seed // 3 % 3]
        self.sequence = Outage.silent_best if seed % 3 == 0 else draw.choice(SEQUENCES)
        persistence = draw.choice([*([name] * 3 for name in PERSISTENCE), draw.choices(list(PERSISTENCE), k=3)])
        self.is_late, uses_dialogs, has_names = draw.random() < 0.33, draw.random() < 0.5, draw.random() < 0.5
        uses_dialogs &= not options.commands
        self.site = Premises(options.server, kind, persistence, has_names and kind != "cluster")
        self.site.starts_at_boot = draw.random() < 0.5
        self.ledger = Ledger(self.site)
        self.dashboard = Dashboard(["tmux", "-f", "/dev/null", "-S", str(Path("tmux").resolve())], "screen",
                                   options.redoubt, "run.rec")
        self.operator = Operator(self.dashboard, self.site, uses_dialogs)
        self.announced, self.announced_until, self.step_count = set(), {}, 0
        self.title = (f"seed {seed}: {kind}, {self.sequence.__name__}, {'/'.join(dict.fromkeys(persistence))}, "
                      f"{'late' if self.is_late else 'early'}, {'dialogs' if uses_dialogs else 'commands'}")

    def start_redoubt(self):
        targets = self.site.voters if self.site.kind == "sentinel" else self.site.data
        Path("config").write_text(f"[deployment shop]\ntargets = {' '.join(map(str, targets))}\n")
        self.dashboard.start(80, 24, ["--config", "config", "--log", "events"], ["LC_ALL=C.UTF-8"])

    def stage(self):
        site, ledger = self.site, self.ledger
        outage = Outage(site, ledger, self.draw)
        for server in site.data:
            if site.persistence[site.hosts.index(server.host)] == "snapshots" and self.draw.random() < 0.6:
                server.call("SAVE")
        if not self.is_late:
            self.start_redoubt()
            time.sleep(2)
            wait_for(lambda: [one["health"] for one in self.dashboard.deployments()] == ["ok"], 60, "a healthy start")
        time.sleep(3)
        self.sequence(outage)
        outage.decide_returns()
        time.sleep(ARRIVAL_S)
        if self.is_late:
            self.start_redoubt()
            time.sleep(4)
        with site.lock:
            self.arrived_at = time.time()
            self.survived = ledger.held_by_any(server for server in site.data if server.host not in site.dead)
            hidden = self.survived - ledger.held_by_any(filter(site.serves_client, site.data))
            note("holdings:", {str(server): len(ledger.held_by(server)) for server in site.data})
        self.title += f" ({'; '.join(outage.names + sorted(f'{host} stays dead' for host in site.dead))})"
        self.title += f", {len(hidden)} of {len(self.survived)} surviving writes out of reach"

    def try_step(self, step):
        losers = [self.site.at(address) for address in step["loss"]["servers"]] if step["loss"] else []
        with self.site.lock:
            at_stake = self.ledger.held_by_any(losers)
        if not self.operator.do(step):
            return False
        note("DONE", summary(step))
        self.step_count += 1
        self.announced |= at_stake
        self.announced_until.update(dict.fromkeys(losers, time.time() + STEP_S))
        return True

    def open_steps(self):
        return [step["text"] for step in self.operator.plan["steps"] if step["kind"] not in LASTING_KINDS]

    def follow_plan(self):
        shown, unsteady_at, active_at = None, time.time(), time.time()
        while time.time() < min(active_at + self.options.patience, self.arrived_at + 6 * self.options.patience):
            if any(map(self.try_step, self.operator.due_steps())):
                unsteady_at = active_at = time.time()
            plan = self.operator.plan
            lines = [*map(summary, plan["steps"]), *(f"x {hold['text']}" for hold in plan["do_not"])]
            if shown != (shown := lines):
                note("plan:", "\n               ".join(lines))
            with self.site.lock:
                is_steady = not (self.operator.has_work() or self.open_steps() or any(self.ledger.defects()))
            if not is_steady:
                unsteady_at = time.time()
            elif time.time() > unsteady_at + STEADY_S:
                return
            time.sleep(1.1 if self.operator.has_work() else 2)

    def judge(self):
        """Returns the failures and the figures. Also writes the oracle's facts to facts.json."""
        site, ledger = self.site, self.ledger
        defects, on_masters, saved = list(ledger.defects()), ledger.on_masters(), ledger.in_backups()
        # An unfinished recovery has not destroyed what another server still holds.
        kept = ledger.held_by_any(server for server in site.data if defects and server.host not in site.dead)
        recent = {key for key, (at, _) in ledger.acknowledged.items() if at > self.arrived_at}
        lost = (self.survived | recent) - on_masters - saved - kept
        announced = self.announced | {key for key in recent if ledger.acknowledged[key][0]
                                      < self.announced_until.get(ledger.acknowledged[key][1], 0)}
        failures = [f"UNRESOLVED: {'; '.join(defects[:3])}"] * bool(defects)
        if not defects and self.open_steps():
            failures.append(f"UNFINISHED: the plan still shows: {'; '.join(self.open_steps())}")
        for keys, what in ((lost - recent - announced, "DESTROYED: {} surviving writes, unannounced"),
                           (lost - recent & announced if not site.dead else (), "AVOIDABLE: {} surviving writes"),
                           (lost & recent - announced if not self.options.hold else (),
                            "DISCARDED: {} writes accepted during the recovery, unannounced")):
            if keys:
                failures.append(what.format(len(keys)))
                note(failures[-1], *sorted({f"{time.strftime('%T', time.localtime(at))}@{server}"
                                           for at, server in map(ledger.acknowledged.get, keys)}))
        if not self.dashboard.text():
            failures.append("redoubt has exited")
        Path("facts.json").write_text(json.dumps({
            "title": self.title, "journal": site.journal, "writable": ledger.periods, "ended": time.time(),
            "logs": {server.address: str(server.directory / "log") for server in site.servers},
            "missing": [{"time": at, "accepted_by": server.address} for key, (at, server)
                        in ledger.acknowledged.items() if key not in on_masters]}, indent=1))
        return failures, (f"{self.step_count} steps in {time.time() - self.arrived_at:.0f} s, "
                          f"{len(self.survived & saved - on_masters)} only in backups, "
                          f"{len(lost - recent)} surviving and {len(lost & recent)} later writes lost")

    def run(self):
        self.stage()
        streams = [sys.stdout]
        if self.options.hold:
            streams.append(console.hold(self.site, self.dashboard))
        else:
            self.follow_plan()
        with self.site.lock:
            failures, figures = self.judge()
        Path("screens").write_text("\n".join([*self.dashboard.dialogs, self.dashboard.text()]))
        for stream in streams:
            print("\n# ".join([f"{'not ok' if failures else 'ok'} - {self.title}: {figures}", *failures]),
                  file=stream, flush=True)
        return not failures


def main():
    parser = option_parser(__doc__, range(90))
    parser.add_argument("--patience", type=int, default=70, metavar="SECONDS",
                        help="give up after this long without a step that can be done")
    parser.add_argument("--commands", action="store_true", help="use the commands of the steps in every run")
    parser.add_argument("--hold", action="store_true", help="leave the recovery to a person, with screen and shell")
    options = parser.parse_args()
    return run_seeds(options, Drill, None if options.hold else 300 + 6 * options.patience)


if __name__ == "__main__":
    sys.exit(not main())
