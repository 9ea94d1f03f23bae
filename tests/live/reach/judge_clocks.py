"""Checks that --explain finds the same promotions and outages with each host's clock shifted by up to 900 ms.

A directory has logs named HOST-PORT or HOST-PORT/log, as drill.py --keep and record.py --keep leave them.
Sentences must be equal except for durations. Times may differ by as much as two clocks do.
"""
import argparse
import json
import random
import re
import subprocess
import sys
import tempfile
from datetime import datetime, timedelta
from pathlib import Path

from judge_reports import seconds

SHIFT_MS = 900
FORMAT = "%d %b %Y %H:%M:%S.%f"


def read(path):
    """Returns the text, split at its parsed timestamps."""
    parts = re.split(r"(\d\d \w{3} \d{4} [\d:.]{12})", (path / "log" if path.is_dir() else path).read_text("latin-1"))
    return [datetime.strptime(part, FORMAT) if index % 2 else part for index, part in enumerate(parts)]


def explain(redoubt, logs, shifts):
    with tempfile.TemporaryDirectory() as work:
        for (host, port), parts in logs.items():
            shift = timedelta(milliseconds=shifts.get(host, 0))
            Path(work, f"{host}-{port}").write_text("".join(
                (part + shift).strftime(FORMAT)[:-3] if index % 2 else part for index, part in enumerate(parts)))
        report = json.loads(subprocess.check_output([redoubt, "--format", "json", "--explain", work], timeout=60))
    return sorted((re.sub(r" for at least [\d. msh]+[smh]\b( plus [^,]+)?", "", fact["text"]),
                   seconds(fact["from"]), seconds(fact["to"]))
                  for deployment in report["deployments"] for incident in deployment["incidents"]
                  for fact in incident["outage"] + incident["action"]
                  if fact in incident["outage"] or fact["kind"] in ("promotion", "attempt"))


def differences(expected, found):
    for fact in expected:
        same = [other for other in found if other[0] == fact[0]
                and all(abs(a - b) * 1000 <= 2 * SHIFT_MS for a, b in zip(fact[1:], other[1:]))]
        if same:
            found.remove(same[0])
        else:
            yield "missing", fact
    yield from (("added", fact) for fact in found)


def judge(options, directory):
    logs = {tuple(path.name.rsplit("-", 1)): read(path) for path in sorted(directory.glob("*-[0-9]*"))
            if re.search(r"-\d+$", path.name) and (path.is_file() or (path / "log").exists())}
    expected = explain(options.redoubt, logs, {})
    for seed in range(options.seed, options.seed + options.trials):
        rng, limit = random.Random(seed), (SHIFT_MS, SHIFT_MS, 20)[seed % 3]
        shifts = {host: rng.randint(-limit, limit) if seed % 3 else rng.choice((-limit, limit)) for host, _ in logs}
        failures = [f"{what}: {text} at {datetime.fromtimestamp(start):%T.%f}, {end - start:.1f} s"
                    for what, (text, start, end) in differences(expected, explain(options.redoubt, logs, shifts))]
        if failures:
            print("\n# ".join([f"not ok - {directory}, seed {seed}: {shifts}", *failures]))
            return False
    print(f"ok - {directory}: {len(expected)} facts")
    return True


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("redoubt")
    parser.add_argument("directories", nargs="+", type=Path)
    parser.add_argument("--trials", type=int, default=30)
    parser.add_argument("--seed", type=int, default=0, help="of the first trial")
    options = parser.parse_args()
    return all([judge(options, directory) for directory in options.directories])


if __name__ == "__main__":
    sys.exit(not main())
