"""Switches over with each layout of files and each rewrite-config, and judges the reports by restarting the servers."""
import concurrent.futures
import functools
import os
import time

from deployment import Deployment, run_tests, wait_for

MODULE = [f"loadmodule {os.environ['WORK']}/tiny.so"]
USER = ["user app on nopass +@all"]
TRY = ("--rewrite-config", "try")
# Layout, its lines, the phrase that must name the risk, and the gate's reason with its verdict.
LAYOUTS = {
    "a plain file": ("file", [], None, ("rewritten", "yes")),
    "no file": ("no-file", [], "old role (no configuration file)", ("old-role", "less-safe")),
    "a read-only file": ("read-only", [], "old role (CONFIG REWRITE", ("old-role", "less-safe")),
    "no CONFIG": ("no-config", [], "old role (CONFIG REWRITE", ("old-role", "less-safe")),
    "the role in an include": ("include", [], "replicaof there can restore", ("rewritten", "yes")),
    "the role on the command line": ("command-line", [], "replicaof there can restore", ("rewritten", "yes")),
    "a user in an include": ("include", USER, "user line there prevents the start", ("rewritten", "yes")),
    "a module in an include": ("include", MODULE, "module tiny", ("module", "yes")),
    "a module on the command line": ("command-line", MODULE, "module tiny", ("module", "yes")),
}


def expect(result, status):
    assert result.returncode == status, f"status {result.returncode}: {result.stdout}{result.stderr}"
    return result


def switch_over(d, *options):
    choice = TRY if d.kind == "standalone" else ()
    return d.run("--switchover", d.nodes[0].addr, "--to", d.nodes[1].addr, "--yes", *choice, *options)


def warnings(result):
    """Only those after the start."""
    events = [line["event"] for line in result.lines]
    return "\n".join(line["detail"] for line in result.lines[events.index("start"):] if line["event"] == "warning")


def reasons(d, node, *options):
    verdict = d.run("--ok-to-stop", node.addr, "--within", "30", *options).lines[0]
    return {(reason["kind"], reason["verdict"]) for reason in verdict["reasons"]}


def restart_all(d):
    for node in d.nodes:
        node.stop()
    return ["failed" if not node.start() else "master" if node.is_master() else "replica" for node in d.nodes]


def restart_after_switchover(layout, lines, risk, reason):
    with Deployment("standalone", layout, lines) as d:
        assert reasons(d, d.nodes[2]) <= {("module", "yes")}, "no role has changed yet"
        result = expect(switch_over(d), 0)
        found = reasons(d, d.nodes[0])
        roles = restart_all(d)
        assert reason in found, found
        if risk:
            assert risk in result.stdout, result.stdout
        else:
            assert (roles, warnings(result), found) == (["replica", "master", "replica"], "", {reason}), (roles, found)
        return "after the restart: " + " ".join(roles)


def promote(d, *options):
    d.nodes[0].stop()
    return expect(d.run("--switchover", d.nodes[0].addr, "--to", d.nodes[1].addr, "--yes", "--may-lose-writes",
                        *options), 0)


def default_breaks_no_file():
    with Deployment("standalone", "include", USER) as d:
        files = [node.file.read_text() for node in d.nodes]
        expect(d.run("--switchover", d.nodes[0].addr, "--yes"), 5)
        assert d.nodes[0].is_master()
        assert "old role" in warnings(promote(d, "--rewrite-config", "never"))
        assert files == [node.file.read_text() for node in d.nodes]
        assert d.nodes[0].start() and "failed" not in restart_all(d)


def operator(d, *rules):
    for node in d.nodes:
        node.call("ACL", "SETUSER", "op", "on", ">secret", "~*", "&*", "+@all", "-config", *rules)
    return "--user", "op", "-a", "secret"


def restart_after_an_outage(line, is_limited, is_saved):
    with Deployment("standalone", "file", [line]) as d:
        _, new, other = d.nodes
        file = other.file.read_text()
        advice = warnings(promote(d, *(operator(d, "+config|rewrite") if is_limited else ())))
        assert ("remove replicaof" in advice) != is_saved and f"for {other.addr}" in advice, advice
        assert other.file.read_text() == file
        new.stop()
        assert new.start() and new.is_master() == is_saved


def plan_after_an_outage():
    with Deployment("standalone") as d:
        promote(d)
        d.targets = [node.addr for node in d.nodes[1:]]
        plan = d.run("--once", "--format", "text").stdout
        assert f"role of {d.nodes[2].addr}: a restart would undo it" in plan and "may not start" in plan, plan
        assert "CONFIG REWRITE" not in plan, plan
        plan = d.run("--once", "--format", "text", *TRY).stdout
        assert "press ! and then Enter" in plan and "CONFIG REWRITE" not in plan, plan
        d.nodes[2].call("CONFIG", "REWRITE")
        assert "would undo" not in d.run("--once", "--format", "text").stdout


def user_without_config_get(kind):
    with Deployment(kind) as d:
        login = operator(d, "+config|rewrite", "+config|set")
        if kind == "standalone":
            expect(d.run("--switchover", d.nodes[0].addr, "--yes", *login), 5)
        assert "old role" not in warnings(expect(switch_over(d, *login), 0))
        for sentinel in d.sentinels:
            sentinel.stop()
        assert restart_all(d) == ["replica", "master", "replica"]


def user_without_config():
    with Deployment("sentinel") as d:
        advice = warnings(expect(d.run("--switchover", "mymaster", "--yes", *operator(d)), 0))
        assert "CONFIG REWRITE: NOPERM" in advice and d.nodes[0].addr in advice, advice


def never_prints_a_line_that_works():
    with Deployment("standalone") as d:
        files = [node.file.read_text() for node in d.nodes]
        old, new, other = d.nodes
        line = f"replicaof {new.host} {new.port}"
        advice = warnings(expect(switch_over(d, "--rewrite-config", "never"), 0))
        assert f'remove replicaof for {new.addr}, and set "{line}" for {old.addr}, {other.addr}' in advice, advice
        assert files == [node.file.read_text() for node in d.nodes]
        assert ("old-role", "less-safe") in reasons(d, old)
        roll = expect(d.run("--roll", "--rewrite-config", "never"), 1).stdout
        assert "old-role" in roll and line in roll, roll
        for node in d.nodes:
            node.file.write_text("\n".join(node.lines + ([] if node is new else [line])))
        assert restart_all(d) == ["replica", "master", "replica"]


def never_advises_no_rewrite():
    with Deployment("standalone", "read-only", ['save ""']) as d:
        d.nodes[2].call("CONFIG", "SET", "maxmemory", "1gb")
        expect(switch_over(d), 0)
        default, never = (d.run("--once", "--rewrite-config", policy).stdout for policy in ("try", "never"))
        for phrase in "then CONFIG REWRITE", "directory writable", "a writable configuration file":
            assert phrase in default and phrase not in never, phrase
        assert "appendonly yes, then update the managed file" in never


def earlier_rewrite():
    with Deployment("standalone") as d:
        old = d.nodes[0]
        old.call("CONFIG", "REWRITE")
        old.file.parent.chmod(0o555)
        expect(switch_over(d), 0)
        assert ("old-role", "yes") in reasons(d, old)
        assert ("old-role", "less-safe") in reasons(d, old, "--rewrite-config", "never")


def never_under_sentinel():
    """The Sentinels may rewrite files, so redoubt gets a user whose attempts are logged."""
    with Deployment("sentinel") as d:
        for node in d.nodes:
            node.call("ACL", "SETUSER", "op", "on", ">secret", "~*", "&*", "+@all", "-config|rewrite")
        config = d.work / "redoubt.conf"
        config.touch(0o600)
        config.write_text(f"[deployment shop]\ntargets = {d.targets[0]}\nuser = op\npassword = secret\n"
                          "rewrite-config = Never\n")
        d.targets = ["-c", config, "--deployment", "shop"]
        advice = warnings(expect(switch_over(d), 0))
        assert f'"replicaof {d.nodes[1].host} {d.nodes[1].port}"' in advice, advice
        assert [node.call("ACL", "LOG") for node in d.nodes] == [[], [], []]
        assert "replica-priority 1\n" not in d.nodes[1].file.read_text() or '"replica-priority 100"' in advice
        assert ("old-role", "yes") in reasons(d, d.nodes[0])


def drain_two_masters(policy, status, summary):
    with Deployment("standalone", "read-only") as d, Deployment("standalone", "read-only") as second:
        d.targets += second.targets
        result = expect(d.run("--drain", d.nodes[0].host, "--yes", "--rewrite-config", policy), status)
        assert summary in result.lines[-1]["detail"] and "old role" in warnings(result), result.stdout
        assert sum(not group.nodes[0].is_master() for group in (d, second)) == int(summary[0])


def dead_master():
    with Deployment("standalone") as d:
        d.nodes[0].stop()
        advice = warnings(expect(switch_over(d, "--may-lose-writes"), 0))
        assert f"{d.nodes[0].addr} missed the change" in advice and "second master" in advice, advice


def broken_replica():
    with Deployment("standalone") as d:
        d.nodes[2].call("CONFIG", "SET", "masteruser", "nobody", "masterauth", "wrong")
        d.nodes[2].call("CLIENT", "KILL", "TYPE", "master")
        assert f"{d.nodes[2].addr} has no link" in warnings(expect(switch_over(d), 0))


def loading_replica():
    """It loads for longer than the preflight (60 s), the switchover's steps (20 s) and its final check (3 s) wait."""
    with Deployment("standalone") as d, concurrent.futures.ThreadPoolExecutor() as pool:
        old, new, loader = d.nodes
        old.client.mset({key: os.urandom(1100) for key in range(2000)})
        wait_for("it has the keys", lambda: loader.client.dbsize() > 2000)
        loader.call("SAVE")
        loader.stop()
        loader.arguments += ["--key-load-delay", "100000", "--loading-process-events-interval-bytes", "1024"]
        assert loader.start()
        running = pool.submit(switch_over, d)
        wait_for("the promotion", lambda: running.done() or new.is_master(), 100)
        time.sleep(26)
        loader.call("CONFIG", "SET", "key-load-delay", 0)
        result = expect(running.result(), 0)
        assert "is loading its data" in result.stdout and "REPLICAOF" not in result.lines[-1]["detail"], result.stdout
        assert f"replicaof {new.host} {new.port}" in loader.file.read_text().replace('"', "")
        return result.lines[-1]["detail"]


def other_password():
    with Deployment("standalone") as d:
        d.nodes[1].call("CONFIG", "SET", "requirepass", "other")
        d.targets = [d.nodes[0].addr]
        expect(d.run("--switchover", d.nodes[0].addr, "--yes", *TRY), 5)
        expect(d.run("--switchover", d.nodes[0].addr, "--yes", "--anyway", *TRY), 0)
        assert d.nodes[2].is_master()


def saving_replica(priority):
    with Deployment("sentinel") as d:
        saver = d.nodes[1]
        saver.call("CONFIG", "SET", "replica-priority", priority, "rdb-key-save-delay", 100_000_000)
        wait_for("the Sentinels know the priority", lambda: all(
            priority in [r["slave-priority"] for r in s.client.sentinel_slaves("mymaster")] for s in d.sentinels))
        saver.call("BGSAVE")
        # Without a common zone, a busy machine's round trips could make the saving replica the nearer one.
        config = d.work / "redoubt.conf"
        config.write_text(f"[deployment a]\ntargets = {' '.join(d.targets)}\nzone = here = 127.0.0.*\n")
        d.targets = ["-c", config]
        try:
            expect(d.run("--switchover", "mymaster", "--yes"), 0)
            assert d.nodes[2].is_master()
        finally:
            saver.client.connection_pool.disconnect()  # the child keeps a killed connection open
            saver.client.shutdown(nosave=True)  # also ends the child


def open_slots():
    with Deployment("cluster") as d:
        source, target = d.shards
        target.call("CLUSTER", "SETSLOT", 6000, "IMPORTING", source.call("CLUSTER", "MYID"))
        source.call("CLUSTER", "SETSLOT", 6000, "MIGRATING", target.call("CLUSTER", "MYID"))
        target.call("CLUSTER", "SETSLOT", 1, "IMPORTING", d.nodes[0].call("CLUSTER", "MYID"))
        expect(switch_over(d), 5)
        target.call("CLUSTER", "SETSLOT", 1, "STABLE")
        expect(switch_over(d), 0)


def other_deployment():
    with Deployment("standalone") as d, Deployment("standalone") as other:
        config = d.work / "redoubt.conf"
        config.write_text(f"[deployment a]\ntargets = {' '.join(d.targets)}\n"
                          f"[deployment b]\ntargets = {' '.join(other.targets)}\n")
        d.targets = ["-c", config]
        other.nodes[2].stop()
        expect(d.run("--ok-to-stop", d.nodes[1].host, "--within", "5"), 1)
        for node in other.nodes:
            node.stop()
        expect(d.run("--ok-to-stop", d.nodes[1].host), 3)


run_tests({
    "a loading replica delays the switchover, and is reconfigured later": loading_replica,
    "a replica that was broken beforehand is a warning": broken_replica,
    "a save on a replica of worse priority is no obstacle": functools.partial(saving_replica, 200),
    "of two equal replicas the idle one is promoted": functools.partial(saving_replica, 100),
    "only the shard's own open slots refuse its switchover": open_slots,
    "never sends no rewrite under Sentinel": never_under_sentinel,
    "no file is broken by a script without a choice, or by an outage with never": default_breaks_no_file,
    "an outage saves the promotion": functools.partial(restart_after_an_outage, "save 3600 1", False, True),
    "also without CONFIG GET": functools.partial(restart_after_an_outage, "appendonly yes", True, True),
    "but not that of a cache": functools.partial(restart_after_an_outage, 'save ""', False, False),
    "nor of a cache without CONFIG GET": functools.partial(restart_after_an_outage, 'save ""', True, False),
    "after an outage, the plan shows both ways to save the roles": plan_after_an_outage,
    "a denied CONFIG GET leaves the choice": functools.partial(user_without_config_get, "standalone"),
    "and the rewrite under Sentinel": functools.partial(user_without_config_get, "sentinel"),
    "a denied rewrite is reported": user_without_config,
    "never prints a line that works": never_prints_a_line_that_works,
    "never advises no rewrite": never_advises_no_rewrite,
    "a rewrite before the switchover proves nothing": earlier_rewrite,
    "try lets a drain continue": functools.partial(drain_two_masters, "try", 0, "2 of 2 masters moved"),
    "require stops it, but counts the move": functools.partial(drain_two_masters, "require", 8, "1 of 2 masters moved"),
    "a dead master's role is a warning": dead_master,
    "--anyway tolerates a replica with another password": other_password,
    "a stopped replica does not make its deployment unknown": other_deployment,
    **{f"restart with {name}": functools.partial(restart_after_switchover, *case) for name, case in LAYOUTS.items()},
}, workers=6)
