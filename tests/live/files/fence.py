"""Switches over under Sentinels with each option. The old master's slow log must show the fence around its demotion."""
import functools

from deployment import Deployment, run_tests

SWITCHOVER = "--switchover mymaster"
OPTIONS = ("--anyway", "--may-lose-writes", "--to {replica}", "--rewrite-config never", "--no-history --no-keep-writes")
CASES = [SWITCHOVER, *(f"{SWITCHOVER} {option}" for option in OPTIONS), " ".join((SWITCHOVER, *OPTIONS)),
         f"{SWITCHOVER} --rewrite-config require", "--drain {host}", "--drain {host} --anyway"]
STEPS = ("CONFIG SET min-replicas-to-write 2", "REPLICAOF", "CONFIG SET min-replicas-to-write 0", "CLIENT UNPAUSE")


def is_fenced(case):
    with Deployment("sentinel", extra=["slowlog-log-slower-than 0", "slowlog-max-len 100000"]) as d:
        old = d.master()
        result = d.run(*case.format(replica=d.nodes[2].addr, host=old.host).split(), "--yes", "--timeout", "20")
        assert result.returncode == 0 and not old.is_master(), result.stdout + result.stderr
        commands = (" ".join(entry[3]) for entry in reversed(old.call("SLOWLOG", "GET", -1)))
        for step in STEPS:
            assert any(command.startswith(step) for command in commands), f"no {step}: {result.stdout}"


run_tests({case: functools.partial(is_fenced, case) for case in CASES}, workers=5)
