"""Replays incidents, and requires every event, JSON field with a value, and metric that a release gave for them.

compare.py PROGRAM compares; with RELEASE=1.4 in the environment, it stores that release's results instead.
results.txt.xz has a line for each: incident, output, name, releases. A release skips the incidents that it cannot read.
"""
import collections
import concurrent.futures
import fnmatch
import json
import lzma
import os
import pathlib
import re
import subprocess
import sys

HERE = pathlib.Path(__file__).resolve().parent
RESULTS = HERE / "results.txt.xz"
# Scripts also match the values of these fields.
VALUES = re.compile(r"\.(writes\.ok|reads\.ok|incidents\.data\.kind)$")


def rows(text):
    return [line.split() for line in text.splitlines() if line and line[0] != "#"]


def run(*arguments):
    return subprocess.run([sys.argv[1], "-c", os.devnull, *arguments], stdin=subprocess.DEVNULL, capture_output=True,
                          encoding="utf-8", timeout=120).stdout


def fields(value, path=""):
    if isinstance(value, dict):
        return {name for key, item in value.items() for name in fields(item, f"{path}.{key}".lstrip("."))}
    if isinstance(value, list):
        return {name for item in value for name in fields(item, path)}
    return set() if value in (None, "") else {f"{path}={value}" if VALUES.search(path) else path}


def document(*arguments):
    return fields(json.loads(run(*arguments, "--format", "json") or "null"))


def events(*arguments):
    lines = map(json.loads, run(*arguments, "--events", "--format", "json").splitlines())
    return {f"{line['event']}:{name}" for line in lines for name in fields(line)}


def results_of(row):
    incident, *moments = row
    path = HERE.parent / incident
    if path.is_dir():
        source = ("--explain", *sorted(path.iterdir()))
        outputs = {"explain": document(*source)}
    else:
        source = ("--replay", path)
        outputs = {moment: document(*source, "--once", "--at", moment) for moment in moments}
        metrics = run(*source, "--once", "--at", moments[0], "--format", "prometheus")
        outputs["metrics"] = re.findall(r"^\w+", metrics, re.M)
    outputs["events"] = events(*source)
    return {(incident, output, name) for output, names in outputs.items() for name in names}


def record(release, results, released):
    for key in released:
        released[key].discard(release)
    for key in results:
        released[key].add(release)
    lines = (" ".join((*key, *sorted(releases))) + "\n" for key, releases in sorted(released.items()) if releases)
    RESULTS.write_bytes(lzma.compress("".join(lines).encode()))


def matches(difference, values):
    return all(any(fnmatch.fnmatchcase(value, pattern) for pattern in patterns.split(","))
               for value, patterns in zip(values, difference))


def compare(incidents, results, released):
    differences = rows((HERE / "differences.txt").read_text())
    missing = [(*key, release) for key in sorted(released.keys() - results) for release in sorted(released[key])]
    failures = ["%s %s lacks %s, which %s had" % item for item in missing
                if not any(matches(difference, item) for difference in differences)]
    failures += [f"unused difference: {' '.join(difference)}" for difference in differences
                 if not any(matches(difference, item) for item in missing)]
    failures += [f"no release has results for {name}"
                 for name in {row[0] for row in incidents} - {key[0] for key in released}]
    print("\n".join(f"not ok - {line}" for line in failures)
          or f"ok - {len(released)} results of {len(incidents)} incidents")
    return bool(failures)


def main():
    incidents = rows((HERE / "incidents.txt").read_text())
    released = collections.defaultdict(set)
    for row in rows(lzma.decompress(RESULTS.read_bytes()).decode()):
        released[tuple(row[:3])].update(row[3:])
    with concurrent.futures.ThreadPoolExecutor(2) as pool:
        results = set().union(*pool.map(results_of, incidents))
    if "RELEASE" in os.environ:
        return record(os.environ["RELEASE"], results, released)
    return compare(incidents, results, released)


sys.exit(main())
