"""Records routines on real servers: NAME.rec, NAME.second.rec of a second dashboard, and NAME.truth.

Needs root, ip, tc, nft, tmux, redis-py and node.
"""
import argparse
import os
import random
import re
import shutil
import subprocess
import sys
from pathlib import Path

from deployment import Deployment
from routines import ROUTINES
from runner import find_libraries  # deployment adds tests/lab and tests/live/reach to the path
from seeds import run_seeds

AFTERMATH_S = 20
LATE_S = 1.5
TIMEOUT_S = 900


def version_of(program):
    output = subprocess.check_output([program, "--version"], text=True)
    return output.split()[0], tuple(map(int, re.search(r"v=(\d+)\.(\d+)", output).groups()))


class Recording:
    def __init__(self, options, index):
        self.options, self.name = options, list(ROUTINES)[index]
        programs = options.server or [shutil.which("redis-server") or "valkey-server"]
        if "atomic" in self.name:
            programs = [program for program in programs if version_of(program)[1] >= (8, 4)]
        self.program = programs and programs[(index + options.seed) % len(programs)]

    def run(self):
        name, options = self.name, self.options
        print(name, file=sys.stderr)
        if not self.program:
            print(f"not ok - {name} needs Redis 8.4 or Valkey 9")
            return False
        site = Deployment(name.split("-")[0], self.program, random.Random(f"{name} {options.seed}"), options)
        ROUTINES[name](site)
        site.await_replication()
        site.pause(AFTERMATH_S)
        site.finish()
        product, (major, minor) = version_of(self.program)
        title = (f"{name}: {product} {major}.{minor}, seed {options.seed}, "
                 f"{'names' if site.has_names else 'IP addresses'}, {'AOF' if site.has_aof else 'RDB'}")
        Path(options.output, f"{name}.truth").write_text(site.truth.text(title, site.origin))
        Path(options.output, f"{name}.second.rec").unlink(missing_ok=True)
        for dashboard, suffix in zip(site.dashboards, ("rec", "second.rec")):
            shutil.copyfile(dashboard.recording, f"{options.output}/{name}.{suffix}")
        print(f"ok - {title}")
        late = max((value for at, subject, _, value in site.truth.changes if subject == "sampler" and at > site.origin),
                   default=0)
        if late > LATE_S:
            print(f"# the truth of {name} is up to {late} s late; record it again on a quieter machine")
        return True


def main():
    parser = argparse.ArgumentParser(description=__doc__, epilog="Routines: " + " ".join(ROUTINES))
    parser.add_argument("names", nargs="*", default=[""], help="record the routines that begin with these; default all")
    parser.add_argument("--output", type=os.path.abspath, default=str(Path(__file__).with_name("recordings")))
    parser.add_argument("--redoubt", type=os.path.abspath, default=os.environ.get("REDOUBT", "build/redoubt"))
    parser.add_argument("--server", action="append", help="an absolute path; if repeated, the servers take turns")
    parser.add_argument("--seed", type=int, default=0, help="varies the timing, names, persistence and server")
    parser.add_argument("--dashboards", type=int, choices=(1, 2), default=1, help="some routines always have two")
    parser.add_argument("--jobs", type=int, default=8)
    parser.add_argument("--keep", action="store_true", help="keep the servers' logs")
    parser.add_argument("--inside", type=int, help=argparse.SUPPRESS)
    options = parser.parse_args()
    options.seeds = [index for index, name in enumerate(ROUTINES) if name.startswith(tuple(options.names))]
    if not options.seeds:
        parser.error("no such routine")
    options.python = find_libraries(options.redoubt, os.environ)
    os.makedirs(options.output, exist_ok=True)
    sys.argv += ["--output", options.output]  # each routine runs in another directory
    return run_seeds(options, Recording, TIMEOUT_S)


if __name__ == "__main__":
    sys.exit(not main())
