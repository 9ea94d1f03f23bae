"""Takes real deployments through seeded life cycles, each under its own --serve. Needs root and ip.

Once a change has settled, that redoubt, a new one, the replay and the servers must agree on members, roles, slots,
quorum, writes and faults. The failovers that redoubt lists must be the promotions in the servers' logs.

With three --server programs, any 18 consecutive seeds apply every procedure to every kind of deployment on every
program, both with all members up and with one down.

Both redoubts must agree with the settled servers within 10 s, and have the right alerts and failovers within 45 s.
lifecycle_alerts.py and lifecycle_facts.py define the allowed differences; mainly, the service may know more from its
history. With every fourth seed, it also watches an idle deployment with the same ports and master name, which must
stay unaffected. 24 seeds run together, in about 12 minutes on two idle cores with TMPDIR=/dev/shm.
"""
import collections
import json
import os
import random
import re
import shutil
import sys
import time
from pathlib import Path

from lifecycle_alerts import AlertJudge
from lifecycle_checkpoint import Checkpoint
from lifecycle_cluster import Cluster
from lifecycle_redoubt import Redoubt
from lifecycle_sentinel import Sentinels
from lifecycle_standalone import Standalone
from seeds import RESULT, option_parser, run_seeds
from stage import start_router

KINDS = (("sentinel", Sentinels), ("cluster", Cluster), ("standalone", Standalone))
PROCEDURES = ("replace", "scale-in", "move", "rename", "monitor")
CHANGES = {"sentinel": 3, "cluster": 8, "standalone": 14}  # so that all kinds take about equally long
NEIGHBOUR_EVERY = 4  # one of so many life cycles shares its service with a second deployment


class LifeCycle:
    def __init__(self, options, seed):
        self.options, self.seed = options, seed
        self.kind, create = KINDS[seed % len(KINDS)]
        self.program = options.server[seed // len(KINDS) % len(options.server)]
        start_router()
        self.deployment = create(self.kind, self.program, random.Random(seed))
        self.checkpoints, self.completed, self.has_passed = [], [], True

    def procedure(self, name):
        deployment = self.deployment
        has_one_down = (self.seed + PROCEDURES.index(name)) % 2
        variant = f"{name} with one down" if has_one_down else name
        yield from deployment.repair_all()
        deployment.fill()
        if has_one_down:
            yield from deployment.take_one_down()
        for step in deployment.procedures()[name]():
            yield f"{step} ({variant})"
        yield from deployment.repair_all()
        self.completed.append(variant)

    def steps(self):
        """Applies the procedures and single changes in a seeded order, and yields at each checkpoint."""
        deployment, options = self.deployment, self.options
        procedures = [name for name in options.procedures if name in deployment.procedures()]
        changes = CHANGES[self.kind] if options.changes is None else options.changes
        yield "start"
        for name in deployment.shuffled(procedures + [None] * changes):
            if name:
                yield from self.procedure(name)
            else:
                yield deployment.change()

    def report(self, subject, failures):
        self.has_passed &= not failures
        verdict = "not ok" if failures else "ok"
        text = "\n# ".join([f"{verdict} - seed {self.seed}, {self.kind}: {subject}", *failures]) + "\n"
        print(text, end="", flush=True)
        print(time.strftime("%T"), text, end="", file=sys.stderr)

    def check(self, step, checkpoint):
        number = len(self.checkpoints)
        print(time.strftime("%T"), "applied:", step, file=sys.stderr)
        found = checkpoint.run()
        self.checkpoints.append({"step": f"seed {self.seed}: {step}", "failed": bool(found),
                                 "agreed_after": checkpoint.agreed_after})
        self.report(f"{number}. {step}", found and found + checkpoint.keep_evidence(number))

    def start_neighbour(self):
        """Returns an idle deployment of the same kind, with the same ports and master name, or None."""
        if self.seed % NEIGHBOUR_EVERY != NEIGHBOUR_EVERY - 1:
            return None
        neighbour = type(self.deployment)(self.kind, self.program, random.Random(self.seed))
        neighbour.create()
        neighbour.settle()
        return neighbour

    def run(self):
        options, deployment = self.options, self.deployment
        os.umask(0o077)
        deployment.create()
        deployment.settle()
        deployment.fill()
        redoubt = Redoubt(options, deployment, self.start_neighbour())
        time.sleep(options.learn)
        alert_judge = AlertJudge(deployment, has_learned=bool(options.learn))
        try:
            for step in self.steps():
                self.check(step, Checkpoint(options, deployment, redoubt, alert_judge))
        except TimeoutError as error:
            self.report("every step is staged", [f"timed out: {error}"])
        except ConnectionError as error:
            self.report("the service answers", [str(error)])
        if not redoubt.stop():
            self.report("the service ends normally", [f"exit status {redoubt.service.returncode}"])
        self.report("the network is never blamed",
                    re.findall(r".*\+cause.*(?:cannot reach|network:).*", Path("events").read_text()))
        Path(RESULT).write_text(json.dumps({"kind": self.kind, "program": self.program,
                                            "checkpoints": self.checkpoints, "completed": self.completed}))
        return self.has_passed


def tally(names):
    return ", ".join(f"{name} ({count})" for name, count in sorted(collections.Counter(names).items()))


def summarize(results):
    yield "servers: " + tally(result["program"] for result in results)
    for kind in sorted({result["kind"] for result in results}):
        completed = [name for result in results if result["kind"] == kind for name in result["completed"]]
        yield f"{kind}: {tally(completed) or 'no procedure'}"
    checkpoints = [checkpoint for result in results for checkpoint in result["checkpoints"]]
    agreed = [checkpoint for checkpoint in checkpoints if checkpoint["agreed_after"] is not None]
    yield (f"{len(results)} life cycles, {len(checkpoints)} checkpoints, "
           f"{sum(checkpoint['failed'] for checkpoint in checkpoints)} disagreements "
           f"({len(checkpoints) - len(agreed)} on members, roles, slots, quorum or writes)")
    if agreed:
        slowest = max(agreed, key=lambda checkpoint: checkpoint["agreed_after"])
        yield f"slowest agreement: {slowest['agreed_after']:.1f} s, {slowest['step']}"


def main():
    parser = option_parser(__doc__, range(1, 25))
    parser.add_argument("--server", action="append", help="repeat it for several programs, which take turns")
    parser.add_argument("--jobs", type=int, default=24)
    parser.add_argument("--procedures", nargs="*", choices=PROCEDURES, default=PROCEDURES)
    parser.add_argument("--changes", type=int, help="single changes and faults between the procedures")
    parser.add_argument("--limit", type=float, default=10, help="seconds to agree with the settled servers")
    parser.add_argument("--watch", type=float, default=10, help="seconds to keep comparing despite an early agreement")
    parser.add_argument("--alert-limit", type=float, default=45, help="seconds until alerts and failovers are right")
    parser.add_argument("--learn", type=float, default=70, help="seconds to learn the number of replicas; 0: unchecked")
    parser.add_argument("--mute", help="problems to silence, such as slow on a loaded machine")
    options = parser.parse_args()
    options.server = options.server or [shutil.which("redis-server") or "valkey-server"]
    return run_seeds(options, LifeCycle, 3600 + 200 * (options.changes or 0), summarize)


if __name__ == "__main__":
    sys.exit(not main())
