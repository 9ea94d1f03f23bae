"""Runs the scripted actions and gates, and compares their exit statuses with those of each release.

RELEASE=1.3 REDOUBT=PROGRAM tests/live/compatibility.sh appends a release's statuses to statuses.txt instead.
"""
import fnmatch
import functools
import os
import pathlib

from deployment import Deployment, run_tests, wait_for

HERE = pathlib.Path(__file__).parent
STEPS = ("stop-master", "stop-replica", "roll", "drain", "stop-drained", "wait-ready", "switchover", "repair")
REFUSED, LACKS_OPTION = 5, 64
TOLERATES_STALLS = ("--timeout", "20")
DATA_BLOCK = {"standalone": "replication", "sentinel": "data", "cluster": "cluster"}


def rows(name):
    return [line.split() for line in (HERE / name).read_text().splitlines() if line and line[0] != "#"]


def acl_lines(release, block):
    return [row[2:] for row in rows("users.txt") if row[:2] == [release, block]]


def scenarios():
    """A release whose users equal an earlier release's has no scenario of its own."""
    for kind in ("sentinel", "cluster", "standalone"):
        seen = []
        for release in dict.fromkeys(row[0] for row in rows("users.txt")):
            users = acl_lines(release, DATA_BLOCK[kind]), acl_lines(release, kind)
            if users not in seen:
                yield kind, f"users-{release}"
            seen.append(users)
        yield from ((kind, layout) for layout in ("no-file", "read-only", "no-config"))


def create_users(d, release):
    """Returns the options for the watching user and for the operator."""
    for servers, block in (d.nodes + d.shards, DATA_BLOCK[d.kind]), (d.sentinels, "sentinel"):
        for server in servers:
            for line in acl_lines(release, block):
                server.call("ACL", "SETUSER", *line)
            if block != "sentinel":
                server.call("CONFIG", "REWRITE")
                server.call("CONFIG", "RESETSTAT")
    password = d.work / "password"
    password.touch(0o600)
    password.write_text("PASSWORD\n")
    return [("--user", user, "--pass-file", password, "--sentinel-user", user, "--sentinel-pass-file", password)
            for user in ("redoubt", "redoubt-operator")]


def finish_manually(d):
    """Reconfigures a replica that the operator's user could not, so that no guard is left running."""
    for node in d.nodes if d.kind == "standalone" else []:
        if node.client.info("replication").get("master_host", node.host) != d.master().host:
            node.call("REPLICAOF", d.master().host, d.master().port)
    wait_for("the guard ends", lambda: not list(d.work.rglob("switchovers/*.json")))
    d.settle()


def skip_election_cooldown(d):
    """redoubt waits up to a minute for a replica that may just have been elected. A restart rules that out."""
    for node in d.nodes if d.kind == "cluster" else []:
        if not node.is_master():
            node.stop()
            assert node.start()
    d.settle()


def act(d, refusals, *arguments):
    """Repeats an action that was refused for lack of a choice, with the default of the releases before 2.0."""
    result = d.run(*arguments)
    if result.returncode != REFUSED or "--rewrite-config" not in result.stdout:
        return result
    refusals.append(arguments[0])
    return d.run(*arguments, "--rewrite-config", "try")


def run_steps(kind, setup, refusals):
    with Deployment(kind, setup) as d:
        watcher, operator = create_users(d, setup[6:]) if setup.startswith("users-") else ((), ())
        watcher, operator = watcher + TOLERATES_STALLS, operator + TOLERATES_STALLS
        first = d.nodes[0]
        skip_election_cooldown(d)
        yield d.run("--ok-to-stop", first.addr, *watcher)
        yield d.run("--ok-to-stop", d.nodes[1].addr, "--within", "30", *watcher)
        yield d.run("--roll", *watcher)
        yield act(d, refusals, "--drain", first.host, "--yes", *operator)
        finish_manually(d)
        yield d.run("--ok-to-stop", first.host, "--within", "30", *watcher)
        yield d.run("--wait-ready", first.host, "--within", "30", *watcher)
        skip_election_cooldown(d)
        yield act(d, refusals, "--switchover", d.master().addr, "--yes", *operator)
        finish_manually(d)
        yield d.run("--repair", d.master().addr, "--yes", *operator)


def record(kind, setup):
    statuses = " ".join(str(result.returncode) for result in run_steps(kind, setup, []))
    with open(HERE / "statuses.txt", "a") as file:
        file.write(f"{kind + '/' + setup:24}{os.environ['RELEASE']:6}{statuses}\n")


def expected_status(scenario, release, step, released):
    for row in rows("differences.txt"):
        if all(any(fnmatch.fnmatch(value, pattern) for pattern in patterns.split(","))
               for value, patterns in zip((scenario, release, step, released), row)):
            return int(row[4])
    return int(released)


def compare(kind, setup):
    releases = [row for row in rows("statuses.txt") if row[0] == f"{kind}/{setup}"]
    assert releases, "no release was recorded"
    refusals: list[str] = []
    results = list(run_steps(kind, setup, refusals))
    needs_choice = expected_status(f"{kind}/{setup}", releases[0][1], "without-choice", "0") == REFUSED
    assert bool(refusals) == needs_choice, refusals
    differences = [f"{step}: {result.returncode}, but {release} had {status}: {result.stdout[-500:]}{result.stderr}"
                   for scenario, release, *statuses in releases
                   for step, status, result in zip(STEPS, statuses, results)
                   if int(status) != LACKS_OPTION
                   and result.returncode != expected_status(scenario, release, step, status)]
    assert not differences, "".join(differences)


run_tests({f"{kind}/{setup}": functools.partial(record if "RELEASE" in os.environ else compare, kind, setup)
           for kind, setup in scenarios()}, workers=5)
