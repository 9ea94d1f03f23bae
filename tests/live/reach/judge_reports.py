"""Judges --explain by the oracle of recovery drills: judge_reports.py REDOUBT DIRECTORY...

Each directory is a run that drill.py --keep has left. The report sees only the server logs. It fails if the oracle
contradicts one of its facts, or if it omits an outage or a loss that the oracle has and a log line shows.

For a cause, or an outage that only other servers logged, it checks only that it does not precede the first fault. It
ignores roles that the report marks as uncertain.
"""
import json
import re
import subprocess
import sys
from datetime import datetime
from pathlib import Path

SLACK_S = 2.5  # the oracle's client writes twice a second, and waits two seconds for a reply
OUTAGE_LINE = r"\+[so]down master|state changed: fail|Background saving error|writing to the AOF"
RETRY_LINE = r"socket for SYNC|Timeout connecting"
LOSS_LINE = r"Flushing old data|Server initialized"
PROMOTION_LINE = r"MODE enabled|election won|Taking over"


def seconds(text):
    return datetime.fromisoformat(text.replace("Z", "+00:00")).timestamp()


def log_seconds(text):
    return datetime.strptime(text, "%d %b %Y %H:%M:%S.%f").timestamp()


def stray_masters(directory):
    """Returns the servers that ended as masters beside those that the oracle's client used.

    The drill's verdict counts the masters by their ROLE, and names the servers that are no current replica. If it
    names more than the surplus, it does not show which of them are masters.
    """
    defects = json.loads(Path(directory, "result.json").read_text())["failures"].get("UNRESOLVED", "")
    surplus = sum(int(count) - 1 for count in re.findall(r"has (\d+) masters", defects))
    strays = re.findall(r"(\S+) is no current replica", defects)
    return strays if len(strays) == surplus else []


class Run:
    def __init__(self, redoubt, directory):
        self.oracle = oracle = json.loads(Path(directory, "facts.json").read_text())
        result = subprocess.run([redoubt, "--format", "json", "--until", str(int(oracle["ended"] * 1000)), "--explain",
                                 *oracle["logs"].values()], capture_output=True, check=True, timeout=60)
        report = json.loads(result.stdout)
        self.addresses = {path: address for address, path in oracle["logs"].items()}
        self.servers = [server for server in report["servers"] if server["name"] in self.addresses]
        self.addresses.update({found: address for address, path in oracle["logs"].items()
                               for found in re.findall(r"I'm (\w{40})", Path(path).read_text("latin-1"))})
        self.stray_masters = stray_masters(directory)
        self.facts = [{**fact, "aspect": aspect, "from": seconds(fact["from"]), "to": seconds(fact["to"]),
                       "addr": self.resolve(fact["addr"]), "masters": self.masters_after(incident, deployment)}
                      for deployment in report["deployments"] for incident in deployment["incidents"]
                      for aspect in ("outage", "cause", "action", "data", "at_end") for fact in incident[aspect]]
        self.periods = [(one["since"], after["since"], one["master"]) for shard in oracle["writable"].values()
                        for one, after in zip(shard, [*shard[1:], {"since": oracle["ended"]}])]

    def resolve(self, name):
        """Host dbN has the address 10.53.N.2, or later 10.53.N.3."""
        host = re.fullmatch(r"(?:db|10\.53\.)(\d)(?:\.[23])?:(\d+)", name or "")
        paths = [path for path in self.addresses if host and f"/db{host[1]}-{host[2]}/" in path]
        return self.addresses.get(paths[0] if paths else name, name)

    def masters_after(self, incident, deployment):
        """The end of an incident is that of the drill only if no other incident follows."""
        is_last = incident["to"] == max(other["to"] for other in deployment["incidents"])
        end = self.oracle["ended"] if is_last else max(seconds(one["to"]) for one in [incident, *incident["at_end"]])
        return [[period for period in shard if period is shard[0] or period["since"] <= end + SLACK_S][-1]["master"]
                for shard in self.oracle["writable"].values()]

    def logged(self, pattern, start, end, address=None):
        paths = [path for server, path in self.oracle["logs"].items() if address in (None, server)]
        times = [found[1] for path in paths
                 for found in re.finditer(rf"(?m)^\d+:\w (.{{24}}) .*(?:{pattern})", Path(path).read_text("latin-1"))]
        return any(start <= log_seconds(time) <= end for time in times)

    def last_role(self, address, before):
        lines = re.findall(r"(?m)^\d+:([MS]) (.{24}) ", Path(self.oracle["logs"][address]).read_text("latin-1"))
        return [role for role, time in lines if log_seconds(time) < before][-1]

    def next_fault(self, address, start):
        """The oracle's client pauses while a fault is applied, so it can notice a dead server late."""
        return min((entry["time"] for entry in self.oracle["journal"] if entry["time"] > start
                    and entry["what"] in ("crash", "power_off", "restart_empty") and address in entry["subjects"]),
                   default=self.oracle["ended"])

    def is_contradicted(self, fact):
        kind, address, start, end = fact["kind"], fact["addr"], fact["from"], fact["to"]
        missing = [write for write in self.oracle["missing"] if write["time"] < end]
        masters = fact["masters"]
        if end < self.oracle["journal"][0]["time"] - SLACK_S and fact["aspect"] in ("outage", "cause", "data"):
            return True
        if kind in ("no-master", "writes-refused") or (kind == "unreachable" and "or unreachable" not in fact["text"]):
            return any(master == address and min(end, until, self.next_fault(address, since))
                       - max(start, since) > SLACK_S for since, until, master in self.periods)
        if kind == "promotion" and "already logged as master" in fact["text"]:
            return (not self.logged(r"\+switch-master|\+promoted-slave", start - SLACK_S, end + SLACK_S)
                    or self.last_role(address, start) != "M")
        if kind == "promotion":
            return not self.logged(PROMOTION_LINE, start - SLACK_S, end + SLACK_S, address)
        if kind == "restart":
            return not self.logged("is starting", start - SLACK_S, end + SLACK_S, address)
        if kind == "loss":
            return not missing
        if kind == "kept":
            return any(write["accepted_by"] == address for write in missing)
        if kind == "master":
            return all(masters) and address not in masters + self.stray_masters
        return kind in ("down", "unlinked", "replica") and address in masters

    def failures(self):
        yield from (f"FALSE: {fact['text']}" for fact in self.facts if self.is_contradicted(fact))
        yield from (f"FALSE: {server['name']} is {server['addr']}" for server in self.servers
                    if server["addr"] and self.resolve(server["addr"]) != self.addresses[server["name"]])
        yield from (f"FALSE: the clock of {server['name']} differs" for server in self.servers if server["shift_ms"])
        for start, end, master in self.periods:
            is_named = any(fact["aspect"] == "outage" and fact["from"] <= end + SLACK_S
                           and (fact["open"] or fact["to"] >= start - SLACK_S) for fact in self.facts)
            # Retries that began earlier are about another master.
            is_shown = self.logged(OUTAGE_LINE, start, end) or (
                self.logged(RETRY_LINE, start, end)
                and not self.logged(RETRY_LINE, start - 3 * SLACK_S, start - SLACK_S))
            if not master and end - start > SLACK_S and not is_named and is_shown:
                yield f"OMITTED: an outage of {end - start:.0f} s at {datetime.fromtimestamp(start):%T}"
        for address, time in {write["accepted_by"]: write["time"] for write in self.oracle["missing"]}.items():
            is_named = any(fact["kind"] in ("loss", "possible-loss") and fact["to"] > time for fact in self.facts)
            if not is_named and self.logged(LOSS_LINE, time, self.oracle["ended"], address):
                yield f"OMITTED: the lost writes of {address}"


def main():
    passed = len(sys.argv) > 2
    for directory in sys.argv[2:]:
        run = Run(sys.argv[1], directory)
        failures = list(run.failures())
        print("\n# ".join([f"{'not ok' if failures else 'ok'} - {directory}: {len(run.facts)} facts", *failures]))
        passed &= not failures
    return passed


if __name__ == "__main__":
    sys.exit(not main())
