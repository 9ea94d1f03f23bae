"""Follows the recovery plan after two or three seeded faults on real servers. Needs root, ip, nft and tmux.

The seed decides the deployment, its server program, persistence and conditions, the faults, the hosts that stay dead,
whether redoubt starts late, and whether steps are done in dialogs or by their commands. In every third seed the best
copy is on a silent server. With --hang-up, the terminal closes at a random step, and a new dashboard starts.

An acknowledged write has survived if a host that can return has it when the operator arrives, unless it was in flight:
accepted in the last second before a crash, and not yet received by a connected, otherwise current replica.
A write is lost if it ends neither on a master nor in a backup that the plan asked for. A run fails as:

  UNRESOLVED  the deployment does not end writable, and as redundant as its hosts allow
  DESTROYED   a surviving write is lost, and no step announced that
  STRANDED    one server had all surviving writes of its shard, and they do not end on the master
  AVOIDABLE   a surviving write is lost as announced, although all hosts returned; after a late start this is only
              counted, since redoubt may see just one ordinary failure
  DISCARDED   a write accepted during the recovery is lost, and no step announced that
  SPLIT       outside a cluster, a step made a master beside a running one that it did not replace
  UNFINISHED  after the recovery, the plan asks for more than replacements and simple fixes

Two cores are enough for --jobs 15. In a kept run, "trace" lists faults, plans, steps and what each server holds, and
facts.json has outages, masters and missing writes. --hold SEED leaves the recovery to a person, with an 80x24 screen
and a shell in tmux. There, "site" controls the hosts, and "site done" prints the verdict.
"""
import contextlib
import json
import os
import random
import sys
import threading
import time
from pathlib import Path

import console
from conditions import CONDITIONS, Conditions, parse_conditions
from ledger import Ledger
from outages import Outage
from premises import PASSWORD, PERSISTENCE, SENTINEL_PASSWORD, Premises, info, note
from seeds import RESULT, option_parser, run_seeds
from stage import wait_for
from verdict import Verdict, figures, summarize

from dashboard import Dashboard  # stage adds tests/lab to the path
from plan_steps import Operator

KINDS = ["sentinel", "cluster", "standalone"]
SEQUENCES = [Outage.mixed, Outage.mixed, Outage.lost_majority, Outage.lost_shard, Outage.lost_site]
ARRIVAL_S = 8  # from the last fault to the operator's first step
STEADY_S = 3
LOGIN_S = 2  # from a hang-up to the next dashboard
LASTING_KINDS = {"add-replica", "restore", "fix"}


def summary(step):
    loss = f" LOSS {step['loss']['servers']}" if step["loss"] else ""
    answers = "/".join(choice["answer"] for choice in step["answers"])
    return f"{'>' if step['ready'] else ' '} [{step['kind']} {step['problem']}] {step['text']}{loss} {answers}"


def version_of(server):
    own = info(server, "server")
    return f"Valkey {own['valkey_version']}" if "valkey_version" in own else f"Redis {own['redis_version']}"


def abort(failure):
    """Without its client or its supervisor, a run proves nothing."""
    sys.excepthook(failure.exc_type, failure.exc_value, failure.exc_traceback)
    os._exit(1)


class Drill:
    def __init__(self, options, seed):
        self.options, self.seed, self.draw = options, seed, random.Random(seed)
        self.conditions = conditions = Conditions(seed, options.server, options.conditions)
        draw, kind = self.draw, KINDS[seed // 3 % 3]
        self.sequence = Outage.silent_best if seed % 3 == 0 else draw.choice(SEQUENCES)
        persistence = draw.choice([*([name] * 3 for name in PERSISTENCE), draw.choices(list(PERSISTENCE), k=3)])
        self.is_late, uses_dialogs, has_names = draw.random() < 0.33, draw.random() < 0.5, draw.random() < 0.5
        uses_dialogs &= not options.commands
        self.site = Premises(conditions, kind, persistence, has_names and kind != "cluster")
        self.site.starts_at_boot = draw.random() < 0.5 or "supervisor" in conditions
        self.ledger = Ledger(self.site)
        self.dashboard = Dashboard(["tmux", "-f", "/dev/null", "-S", str(Path("tmux").resolve())], "screen",
                                   options.redoubt, "run.rec")
        self.operator = Operator(self.dashboard, self.site, uses_dialogs)
        self.traced, self.not_done, self.version = {}, set(), version_of(self.site.data[0])
        self.hangs_up = options.hang_up == "all" or (options.hang_up == "odd" and seed % 2 == 1)
        self.steps_to_hang_up, self.hung_up_after, self.splits = None, None, []
        self.operator.on_saved = self.hang_up_if_due
        self.title = f"seed {seed}: " + ", ".join([
            kind, self.version, self.sequence.__name__, "/".join(dict.fromkeys(persistence)),
            "late" if self.is_late else "early", "dialogs" if uses_dialogs else "commands", *conditions.names])
        note(self.title)
        note(f"to see a moment: {options.redoubt} --replay {Path('run.rec').resolve()} --once --at HH:MM:SS")

    def start_redoubt(self):
        site = self.site
        targets = map(str, site.voters if site.kind == "sentinel" else site.data)
        if "new-addresses" in self.conditions:
            targets = [f"{server.host.name}:{server.port}" for server in reversed(site.servers)]
        lines = ["[deployment shop]", f"targets = {' '.join(targets)}"]
        if "passwords" in self.conditions:
            lines += [f"password = {PASSWORD}", f"sentinel-password = {SENTINEL_PASSWORD}"]
        Path("config").touch(0o600)
        Path("config").write_text("\n".join(lines) + "\n")
        note("redoubt starts")
        self.dashboard.start(80, 24, ["--config", "config", "--log", "events"], ["LC_ALL=C.UTF-8"], self.hangs_up)

    def hang_up_if_due(self, is_last_chance: bool = False) -> bool:
        """Call after each step, and within a backup. The step is drawn from the length of the first plan."""
        if not self.hangs_up or self.hung_up_after is not None:
            return False
        if self.steps_to_hang_up is None:
            self.steps_to_hang_up = random.Random(f"hang-up {self.seed}").randint(1, max(len(self.open_steps()), 1))
        self.steps_to_hang_up -= 1
        if self.steps_to_hang_up > 0 and not is_last_chance:
            return False
        self.hung_up_after = len(self.verdict.step_times)
        self.title += f", hung up after step {self.hung_up_after}"
        note("the terminal hangs up")
        self.dashboard.hang_up()
        time.sleep(LOGIN_S)
        self.dashboard.recording = "run2.rec"
        self.start_redoubt()
        time.sleep(4)
        return True

    def is_watching(self):
        healthy = [["ok"], ["warning"]] if "priority-0" in self.conditions else [["ok"]]
        return [one["health"] for one in self.dashboard.deployments()] in healthy

    def stage(self):
        site, ledger = self.site, self.ledger
        outage = Outage(site, ledger, self.draw)
        for server in site.data:
            if site.persistence[site.hosts.index(server.host)] == "snapshots" and self.draw.random() < 0.6:
                site.save_now(server)
        if not self.is_late:
            self.start_redoubt()
            time.sleep(2)
            wait_for(self.is_watching, 60, "a healthy start")
        if "expiring-keys" in self.conditions:
            outage.add_expiring_keys()
        time.sleep(3)
        self.sequence(outage)
        outage.decide_returns()
        time.sleep(ARRIVAL_S * (1 if self.conditions.arrives_before_timeout else outage.time_scale))
        if self.is_late:
            self.start_redoubt()
            time.sleep(4)
        # What a resync is already overwriting has not survived.
        with contextlib.suppress(TimeoutError):
            wait_for(lambda: not site.is_resyncing(), 15, "a resync")
        with site.lock:
            self.verdict = verdict = Verdict(site, ledger)
        self.title += f" ({'; '.join(outage.names + sorted(f'{host} stays dead' for host in site.dead))})"
        self.title += f", {len(verdict.hidden)} of {len(verdict.survived)} surviving writes out of reach"

    def trace(self, subject, lines):
        """Returns whether the lines have changed."""
        if has_changed := self.traced.get(subject) != lines:
            self.traced[subject] = lines
            note(f"{subject}:", "\n               ".join(lines))
        return has_changed

    def trace_state(self):
        plan = self.operator.plan
        with self.site.lock:
            self.trace("data", list(self.verdict.holdings()))
        if self.trace("plan", [*map(summary, plan["steps"]), *(f"x {hold['text']}" for hold in plan["do_not"])]):
            with open("plans.jsonl", "a") as plans:
                print(json.dumps({"time": time.strftime("%T"), **plan}), file=plans)

    def at_stake(self, step):
        """Returns the servers whose loss the step announces, and their writes that its future master lacks."""
        losers = [self.site.at(address) for address in step["loss"]["servers"]] if step["loss"] else []
        masters = step["servers"] if step["kind"] in ("promote", "repoint") else filter(None, [step["target"]])
        kept = set(map(self.site.at, masters)) - set(losers)
        with self.site.lock:
            return losers, self.ledger.held_by_any(losers) - self.ledger.held_by_any(kept)

    def masters(self):
        """Returns the masters that the operator can reach, and the one that clients wrote to last."""
        with self.site.lock:
            reachable = filter(self.site.serves_client, self.site.data)
            return set(self.ledger.claimants(reachable)["b"]), self.ledger.masters["b"]

    def check_split(self, step, before):
        earlier, served = before
        if self.site.kind == "cluster" or step["kind"] not in ("promote", "start"):
            return
        now, _ = self.masters()
        replaced = {served} if step["kind"] == "promote" else set()
        if now - earlier and now & earlier - replaced:
            self.splits.append(step["text"])

    def try_step(self, step):
        if "replicas before masters" in step["text"]:
            step = {**step, "servers": list(filter(self.site.is_stopped_replica, step["servers"])) or step["servers"]}
        at_stake, began_at = self.at_stake(step), time.time()
        self.site.saved_by_step = {self.site.at(command["server"]) for command in step["commands"]
                                   if command["argv"][0] == "BGSAVE"}
        masters = self.masters()
        if not self.operator.do(step):
            if summary(step) not in self.not_done:
                self.not_done.add(summary(step))
                note("NOT DONE", summary(step))
            return False
        note("DONE", summary(step))
        self.not_done.clear()
        self.check_split(step, masters)
        self.verdict.step_times.append(began_at)
        self.verdict.announce(*at_stake)
        self.hang_up_if_due()
        return True

    def open_steps(self):
        return [step["text"] for step in self.operator.plan["steps"] if step["kind"] not in LASTING_KINDS]

    def follow_plan(self):
        unsteady_at = active_at = time.time()
        while time.time() < min(active_at + self.options.patience, self.verdict.arrived_at + 6 * self.options.patience):
            due = list(self.operator.due_steps())
            self.trace_state()
            if any(map(self.try_step, due)):
                unsteady_at = active_at = time.time()
            for step in self.operator.plan["steps"]:
                if step["ready"] and step["kind"] == "wait":
                    self.verdict.announce(*self.at_stake(step))
            with self.site.lock:
                is_steady = not (self.operator.has_work() or self.open_steps() or any(self.ledger.defects()))
            if not is_steady:
                unsteady_at = time.time()
            elif self.hang_up_if_due(is_last_chance=True):
                unsteady_at = active_at = time.time()
            elif time.time() > unsteady_at + STEADY_S:
                return
            time.sleep(1.1 if self.operator.has_work() else 2)

    def judge(self):
        """Returns the result, and writes it and the oracle's facts to files."""
        site, ledger = self.site, self.ledger
        self.trace_state()
        applied = [name for name in self.conditions.names if name != "new-addresses" or site.former_ips]
        applied += ["hang-up"] if self.hung_up_after is not None else []
        result = {"seed": self.seed, "conditions": [self.version, site.kind, *applied], **self.verdict.result()}
        failures, on_masters = result["failures"], ledger.on_masters()
        if "UNRESOLVED" not in failures and self.open_steps():
            failures["UNFINISHED"] = f"the plan still shows: {'; '.join(self.open_steps())}"
        if self.splits:
            failures["SPLIT"] = "; ".join(self.splits)
        if not self.dashboard.text():
            failures["EXITED"] = "redoubt is no longer running"
        Path(RESULT).write_text(json.dumps(result))
        Path("facts.json").write_text(json.dumps({
            "title": self.title, "journal": site.journal, "writable": ledger.periods, "ended": time.time(),
            "logs": {server.address: str(server.directory / "log") for server in site.servers},
            "missing": [{"time": at, "accepted_by": server.address} for key, (at, server)
                        in ledger.acknowledged.items() if key not in on_masters]}, indent=1))
        return result

    def run(self):
        self.stage()
        streams = [sys.stdout, sys.stderr]
        if self.options.hold:
            streams.append(console.hold(self.site, self.dashboard))
        else:
            self.follow_plan()
        with self.site.lock:
            result = self.judge()
        tolerated = {"AVOIDABLE": self.is_late, "DISCARDED": self.options.hold,
                     "STRANDED": self.seed in self.options.accept_backups and not result["lost"]}
        failures = [f"{name}: {text}" for name, text in result["failures"].items() if not tolerated.get(name)]
        Path("screens").write_text("\n".join([*self.dashboard.dialogs, self.dashboard.text()]))
        for stream in streams:
            print("\n# ".join([f"{'not ok' if failures else 'ok'} - {self.title}: {figures(result)}", *failures]),
                  file=stream, flush=True)
        return not failures


def main():
    parser = option_parser(__doc__, range(90))
    default_server = parser.get_default("server")
    parser.add_argument("--server", action="append", help="repeatable: each seed draws one of the programs")
    parser.add_argument("--conditions", type=parse_conditions, metavar="NAME,...",
                        help=f"instead of the drawn ones: none, or any of {', '.join(CONDITIONS)}")
    parser.add_argument("--patience", type=int, default=70, metavar="SECONDS",
                        help="give up after this long without a step that can be done")
    parser.add_argument("--commands", action="store_true", help="use the commands of the steps in every run")
    parser.add_argument("--accept-backups", action="append", type=int, default=[], metavar="SEED",
                        help="this seed passes if its STRANDED writes are in a backup")
    parser.add_argument("--hang-up", choices=["all", "odd"], help="the seeds in which the dashboard is hung up")
    parser.add_argument("--hold", action="store_true", help="leave the recovery to a person, with screen and shell")
    options = parser.parse_args()
    options.server = options.server or [default_server]
    threading.excepthook = abort
    return run_seeds(options, Drill, None if options.hold else 400 + 6 * options.patience, summarize)


if __name__ == "__main__":
    sys.exit(not main())
