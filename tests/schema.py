"""Holds the JSON of redoubt to its schema: schema.py REDOUBT SOURCES. For tests/schema.sh."""

import json
import pathlib
import re
import socket
import subprocess
import sys

from jsonschema import validators

QUIET = {"heat", "open-slot"}  # recordings in which nothing happens
MOMENTS = 8  # of each recording


def strict(schema):
    """The schema with no room for fields that it does not name."""
    if isinstance(schema, list):
        return [strict(item) for item in schema]
    if not isinstance(schema, dict):
        return schema
    closed = {"additionalProperties": False} if schema.get("type") == "object" else {}
    return {key: strict(value) for key, value in schema.items()} | closed


def causes(error):
    """Of an object that may be null: what is wrong in it, not that it is not null."""
    inner = [one for one in error.context if one.validator_value != "null"]
    return [cause for one in inner for cause in causes(one)] or [error]


class Checker:
    def __init__(self, redoubt, schema):
        self.redoubt = redoubt
        self.schema = strict(schema)
        self.validator = validators.validator_for(schema, validators.Draft7Validator)
        self.validator.check_schema(schema)
        self.failed = False

    def run(self, *args):
        command = [self.redoubt, "-c", "/dev/null", *args, "--format", "json"]
        done = subprocess.run(command, stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=60)
        return done.stdout

    def check(self, what, thing, printed):
        """Each of what was printed is a THING of the schema, and there is at least one."""
        schema = {"$schema": self.schema["$schema"], "$ref": "#/$defs/" + thing, "$defs": self.schema["$defs"]}
        validator = self.validator(schema)
        errors = [error for one in printed for found in validator.iter_errors(one) for error in causes(found)]
        said = dict.fromkeys(f"{'.'.join(map(str, error.absolute_path))}: {error.message[:300]}" for error in errors)
        self.report(f"{what}: {len(printed)} of {thing}", printed and not errors, list(said)[:10])

    def report(self, what, good, said):
        for line in said:
            print("#", line)
        print("ok" if good else "not ok", "-", what, flush=True)
        self.failed |= not good

    def recording(self, path):
        events = [json.loads(line) for line in self.run("--replay", path, "--events").splitlines()]
        if path.stem not in QUIET:
            self.check(path.name, "event", events)
        # An inferred event is older than the recording.
        times = sorted({event["time"] for event in events if event["event"] != "+before"})
        moments = times[:: len(times) // MOMENTS + 1]
        snapshots = [self.run("--replay", path, "--once", "--at", moment) for moment in moments]
        snapshots.append(self.run("--replay", path, "--once"))
        self.check(path.name, "snapshot", [json.loads(text) for text in snapshots])

    def logs(self, directory):
        self.check(directory.name, "explanation", [json.loads(self.run("--explain", *directory.iterdir()))])

    def sources(self, files):
        """No recording has every object: each field that the program can print has its place as well."""
        printed = set()
        for path in files:
            printed |= set(re.findall(r'json_object_set_new\(\w+, "(\w+)"', path.read_text()))
        known = {field for thing in self.schema["$defs"].values() for field in thing.get("properties", {})}
        self.report(f"{len(printed)} fields of the sources", printed and not printed - known, sorted(printed - known))

    def nobody(self):
        """A port that is ours, and at which nobody listens."""
        with socket.socket() as port:
            port.bind(("127.0.0.1", 0))
            target = "127.0.0.1:%d" % port.getsockname()[1]
            self.check("nobody listens", "snapshot", [json.loads(self.run("--once", target))])
            lines = self.run("--switchover", "mymaster", "--yes", target).splitlines()
            self.check("nobody listens", "move", [json.loads(line) for line in lines])
            self.check("nobody listens", "stop", [json.loads(self.run("--ok-to-stop", target, target))])
            lines = self.run("--wait-ready", target, "--within", "1", target).splitlines()
            self.check("nobody listens", "waiting", [json.loads(line) for line in lines])

    def plans(self, path):
        """Checks the plan when nodes go and are back, by nodes and by hosts."""
        events = [json.loads(line) for line in self.run("--replay", path, "--events").splitlines()]
        times = [event["time"] for event in events if event["event"] in ("+link-lost", "+roll-step")]
        self.check(path.name, "roll", [json.loads(self.run("--replay", path, "--at", moment, how))
                                       for moment in times[:MOMENTS] for how in ("--roll", "--roll=hosts")])


def main(redoubt, sources):
    sources = pathlib.Path(sources)
    checker = Checker(redoubt, json.loads((sources / "docs/redoubt.schema.json").read_text()))
    for path in sorted((sources / "tests/golden").glob("*.rec")):
        checker.recording(path)
    for path in sorted((sources / "tests/data/logs").iterdir()):
        checker.logs(path)
    checker.nobody()
    checker.recording(sources / "tests/routines/recordings/day-promotion-in-gap.run1.rec")
    checker.plans(sources / "tests/golden/roll.rec")
    checker.sources([*(sources / "src/output").glob("*.c"), sources / "src/app/cli/run_output.c"])
    return checker.failed


sys.exit(main(*sys.argv[1:]))
