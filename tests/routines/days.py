"""Runs days on real servers, judges their recordings, and prints a summary. Running needs root, ip, tc, nft and tmux.

  days.py --output DIR 1-48            draw these seeds
  days.py --output DIR my.day          run a day's file
  days.py --output DIR                 judge the days in DIR again, without servers

About every 20 s the operator opens f, and in turn opens c or runs a new redoubt, which must agree with the dashboard.
The screen must be calm once everything has settled, and a backup needs a reason for doubt. With limited access, a
claim may trail by 10 s more, and a fault must show only once a peer reports it. A day is not judged if a sample was
more than 1.5 s late; then lower --jobs. The classes of violation are:

  false, missing  a false or missing statement of state
  calm            a false OK, or a false "clients can write"
  dialog          a false statement in f or c; dialogs are stored as text, so only a new run shows a fix
  order           a needless order or step
  harm            a ready step that interrupts a clean shutdown, or a master that lost nothing
  loss            a verdict that contradicts the acknowledged writes
  layout          a sentence that is cut off
  promise         a failover that contradicts the last verdict on readiness, or its dialog
  remedy, delay   f does not restore writes within 90 s, or is over 3 s slower than the plain command

With --with ending=kill-master, a day ends by killing the master, and in standalone replication promoting redoubt's
candidate. The failover has worked if a new master accepts a write within 90 s, and has all earlier ones.

With --with remedy=f, a day has one fault of day_sickness.py, and the operator confirms the preselected mode, then the
one that the dialog offers next. Run remedy=command first, in which the operator sends the plain command. These days
are judged by their writes, not their frames. Any 27 consecutive seeds have each fault in each kind of deployment.
"""
import argparse
import json
import os
import re
import shutil
import subprocess
import sys
import time
import traceback
from pathlib import Path

from day import Day
from day_file import check_setting, draw_day, read_day
from day_summary import CLASSES, summarize
from record import LATE_S, version_of
from seeds import ISOLATE, option_parser, run_seeds  # deployment adds tests/live/reach to the path

TIMEOUT_S = 1500
STAGGER_S = 2  # building a deployment costs more CPU than running it


class Recording:
    def __init__(self, options, index):
        self.options, self.index, self.file = options, index, Path(options.output, options.names.split("/")[index])

    def record(self):
        print(self.file, file=sys.stderr)
        settings, lines = read_day(self.file.read_text())
        time.sleep(STAGGER_S * self.index * (self.index < self.options.jobs))
        site = Day(settings, {"any": self.options.server[0], **self.options.programs}[settings["server"]], self.options)
        site.play(lines)
        if site.remedy:
            self.file.with_suffix(".remedy").write_text(json.dumps(site.remedy))
        if site.ending:
            self.file.with_suffix(".ending").write_text(json.dumps(site.ending))
        for recording in Path().glob("*.rec"):
            shutil.copyfile(recording, self.file.with_suffix(f".{recording}"))
        self.file.with_suffix(".dialogs").write_text(
            "".join(f"{at - site.origin:.2f} {text}\n" for at, text in site.operator.dialogs))
        self.file.with_suffix(".truth").write_text(site.truth.text(self.file.stem, site.origin))

    def run(self):
        try:
            self.record()
        except (Exception, KeyboardInterrupt):
            traceback.print_exc()
            os._exit(1)  # without waiting for the threads of events
        os._exit(0)


def days_of(options):
    """Yields the name and the text of each day on the command line."""
    for word in options.seeds:
        if seeds := re.fullmatch(r"(\d+)(?:-(\d+))?", word):
            for seed in range(int(seeds[1]), int(seeds[2] or seeds[1]) + 1):
                text = draw_day(seed, sorted(options.programs), options.fixed)
                yield f"day-{seed}" + "-command" * (read_day(text)[0]["remedy"] == "command"), text
        else:
            yield Path(word).stem.replace(".", "-"), Path(word).read_text("utf-8-sig")


def record(options, days):
    for program in (options.redoubt, options.replay, "ip", "tc", "nft", "tmux"):
        if not shutil.which(program):
            raise ValueError(f"{program} is missing")
    if subprocess.call([*ISOLATE, "true"]) != 0:
        raise ValueError("running a day needs root and network namespaces")
    os.makedirs(options.output, exist_ok=True)
    for name, text in days.items():
        for suffix in ("*.rec", "truth", "dialogs", "remedy", "ending", "violations"):
            for stale in Path(options.output).glob(f"{name}.{suffix}"):
                stale.unlink()
        Path(options.output, f"{name}.day").write_text(text)
    longest_first = sorted(days, key=lambda name: -read_day(days[name])[0]["size"])
    sys.argv += ["--output", options.output, "--names", "/".join(f"{name}.day" for name in longest_first)]
    options.seeds = range(len(days))
    run_seeds(options, Recording, TIMEOUT_S)


def parse_options():
    parser = option_parser(__doc__, [], str)
    parser.add_argument("--output", type=os.path.abspath, required=True)
    parser.add_argument("--replay", default="build/tests/routines/replay")
    parser.add_argument("--server", action="append", help="an absolute path; if repeated, each seed draws one")
    parser.add_argument("--with", dest="fixed", action="append", default=[], metavar="SETTING=VALUE,...",
                        help="draw, or judge again, only such days; for example access=peers,no-info")
    parser.add_argument("--classes", nargs="+", choices=CLASSES, default=CLASSES, help="count only these violations")
    parser.add_argument("--late", type=float, default=LATE_S, help="a day is not judged if a sample was later (s)")
    parser.add_argument("--list", action="store_true", help="only print the days")
    parser.add_argument("--names", help=argparse.SUPPRESS)
    parser.set_defaults(jobs=16)
    options = parser.parse_args()
    options.fixed = {text.partition("=")[0]: text.partition("=")[2].split(",") for text in options.fixed}
    for name, values in options.fixed.items():
        for value in values:
            check_setting(name, value)
    options.server = options.server or [shutil.which("redis-server") or "valkey-server"]
    options.programs = {"{0}-{1[0]}.{1[1]}".format(*version_of(program)).lower(): program
                        for program in options.server if options.seeds}
    return options


def main():
    options = parse_options()
    if options.inside is not None:
        return run_seeds(options, Recording, TIMEOUT_S)
    days = dict(days_of(options))
    for name, text in days.items():
        if (server := read_day(text, name)[0]["server"]) not in ("any", *options.programs):
            raise ValueError(f"{name} needs --server for {server}")
    if options.list:
        print(*days.values(), sep="\n")
        return True
    if days:
        record(options, days)
    files = [Path(options.output, f"{name}.day") for name in days] or sorted(Path(options.output).glob("*.day"))
    if not files:
        raise ValueError(f"no days in {options.output}")
    return summarize(options, [file for file in files if all(
        str(read_day(file.read_text("utf-8-sig"), file)[0][name]) in values
        for name, values in options.fixed.items()) or days])


if __name__ == "__main__":
    try:
        sys.exit(not main())
    except (ValueError, OSError) as error:
        sys.exit(f"days.py: {error}")
    except KeyboardInterrupt:
        sys.exit(130)
