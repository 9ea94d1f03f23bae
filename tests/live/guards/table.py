"""Every action that changes a server, and every way to start it. Prints TAP; ONLY selects scenes by name.

Each way is tried in each form of read-only mode and with wrong confirmations, where no changing command may be sent,
and with the right confirmation, which must send one.
"""
import collections
import concurrent.futures
import multiprocessing
import os
import re
import subprocess
import time

import scenes
from ways import REDOUBT, Dismissal, Keys, Option, OtherMode, Overwrite, Probe, Resume

# sends: the changing command; node: the selection; value: a setting's; dialog: if it is another action's;
# never_ends: it waits for the effect of the command, which the recorder withholds
Row = collections.namedtuple("Row", "action sends ways node value dialog refusal never_ends",
                             defaults=("", "", "", "read-only", False))

COMMAND = Keys("its : command", ":{action}<Enter>")
MENU = Keys("the menu", "a", rows=16)
CLIENT_MENU = Keys("the menu of a client", "L", "<Tab><Tab>/<C-u>webshop<Enter>", "g", "a", rows=16)
PLAN = Keys("the recovery plan", "!", rows=4)
ROLL_STEP = Keys("a step of :roll", ":roll<Enter>", "<Enter>")
USUAL = [COMMAND, MENU]
F = Keys("f", "f")
FAILOVER = [F, *USUAL]
SWITCHES = "CLIENT PAUSE|CONFIG SET|(SENTINEL |CLUSTER )?FAILOVER|REPLICAOF"
PARALLEL_SCENES = 8

# The slowest scenes come first.
TABLE = [
    (scenes.sentinels, [
        Row("set-quorum", "SENTINEL SET mymaster quorum 3", USUAL, value=3),
        Row("set-down-after", "SENTINEL SET mymaster down-after", USUAL, value=20000),
        Row("set-failover-timeout", "SENTINEL SET mymaster failover-timeout", USUAL, value=90000),
        Row("set-parallel-syncs", "SENTINEL SET mymaster parallel-syncs 2", USUAL, value=2),
        Row("flushconfig", "SENTINEL FLUSHCONFIG", USUAL),
        Row("failover", SWITCHES, [OtherMode("f, with <Tab> after the confirmation", "f"), F]),
        Row("failover", "SENTINEL FAILOVER", [Keys("f, in the immediate mode", "f", "<Tab>")])]),
    (scenes.stale_entry, [
        Row("clear-ghost", "SENTINEL RESET", USUAL, "{replica}"),
        Row("reset", "SENTINEL RESET", [*USUAL, PLAN])]),
    (scenes.reset_node, [
        Row("meet", "CLUSTER MEET", [*USUAL, PLAN], "{replica}")]),
    (scenes.rejoined_node, [Row("replicate", "CLUSTER REPLICATE", [*USUAL, PLAN], "{master}")]),
    (scenes.new_server, [Row("add-replica", "REPLICAOF", [Keys(":replicate ADDRESS", ":replicate {new}<Enter>"), MENU],
                             value="{new}")]),
    (scenes.new_node, [Row("add-node", "CLUSTER MEET", [Keys(":meet ADDRESS", ":meet {new}<Enter>"), MENU], "{master}",
                           value="{new}")]),
    (scenes.replaced_node, [Row("forget", "CLUSTER FORGET", [PLAN, *USUAL], "{replica}", never_ends=True)]),
    (scenes.lost_writes, [
        Row("give-back", "SET order",
            [*USUAL, PLAN, Option("--give-back {master}", asks_dashboard=True, needs_anyway=True)])]),
    (scenes.unread_lost_writes, [Row("give-back", "", [Dismissal("--give-back {master}")])]),
    (scenes.replica_of_itself, [Row("repair", "REPLICAOF", [*USUAL, PLAN, Option("--repair mymaster")])]),
    (scenes.open_slot, [Row("close-slot", "CLUSTER SETSLOT", [*USUAL, PLAN], "{spare}")]),
    (scenes.drained, [
        Row("drain", SWITCHES, [COMMAND], "{master}"),
        Row("home", SWITCHES, [Keys(":home", ":home 127.0.0.1<Enter>")], dialog="drain", refusal="nothing was moved")]),
    (scenes.drained, [
        Row("drain", SWITCHES, [MENU], "{master}"),
        Row("home", SWITCHES, [Keys("h after a drain", ":drain 127.0.0.1<Enter>", "h")], dialog="drain",
            refusal="reboot it now")]),  # a read-only dashboard has moved nothing, so it ignores h
    (scenes.stuck_clients, [Row("disconnect-stuck", "CLIENT KILL", [PLAN])]),
    (scenes.second_name, [Row("unmonitor", "SENTINEL REMOVE second", [PLAN])]),
    (scenes.misconfigured, [
        Row("fix", "CONFIG SET replica-priority 100", [PLAN]),
        Row("set-failover-timeout", "SENTINEL SET mymaster failover-timeout 180000", [PLAN])]),
    (scenes.lost_shard, [Row("assign-slots", "CLUSTER BUMPEPOCH", [PLAN])]),
    (scenes.master_before_a_rescue, [Row("bgsave", "CLIENT PAUSE", [PLAN])]),
    (scenes.captured_master, [Row("repoint", "REPLICAOF NO ONE", [PLAN])]),
    (scenes.many_lost_writes, [Row("give-back", "SET order", [Resume("c after a stop", ":give-back<Enter>")])]),
    (scenes.unread_replies, [Row("disconnect", "CLIENT KILL", [PLAN])]),
    (scenes.swapped_roles, [Row("rewrite", "CONFIG REWRITE", [ROLL_STEP])]),
    (scenes.rolling_restart, [Row("failover", SWITCHES, [ROLL_STEP])]),
    (scenes.cluster, [Row("failover", SWITCHES, [F], "{replica}")]),
    (scenes.monitored_replica, [Row("repoint", "PUBLISH __sentinel__", [*USUAL, PLAN], never_ends=True)]),
    (scenes.standalone, [
        Row("bgsave", "BGSAVE", USUAL, "{master}"),
        Row("set", "CONFIG SET maxmemory 1gb", [Keys(":set", ":set maxmemory<Enter>")], value="1gb"),
        Row("rewrite", "CONFIG REWRITE", [*USUAL, Keys("w in :roll", ":roll<Enter>", "w")], "{master}"),
        Row("failover", SWITCHES, [*FAILOVER, Keys("its alias", ":switchover<Enter>"),
                                   Option("--switchover {master}")]),
        Row("probe", "SET", [Probe()])]),
    (scenes.standalone, [Row("drain", SWITCHES, [Option("--drain 127.0.0.1")], "{master}")]),
    (scenes.clients, [
        Row("end-monitor", "CLIENT KILL", [*USUAL, PLAN], "{master}"),
        Row("disconnect", "CLIENT KILL", [Keys(":disconnect", ":disconnect webshop<Enter>")], "{replica}"),
        Row("disconnect", "CLIENT KILL", [CLIENT_MENU], "{master}"),
        Row("disconnect-stuck", "CLIENT KILL", USUAL, "{replica}")]),
    (scenes.newest_version, [Row("hot-keys", "HOTKEYS START", USUAL, "{master}")]),
    (scenes.endless_script, [Row("stop-script", "SCRIPT KILL", [*USUAL, PLAN])]),
    (scenes.master_out_of_memory, [Row("failover", r"REPLICAOF \S+ 0", [Keys("f, in the direct mode", "f", "<Tab>")])]),
    (scenes.master_out_of_memory, [Row("failover", r"REPLICAOF \S+ 0", [Keys("f, with FORCE", "f", "<Tab><Tab>")])]),
    (scenes.blocked_master, [Row("failover", "REPLICAOF NO ONE", [Keys("f, with TAKEOVER", "f")])]),
    (scenes.dead_master, [Row("failover", "REPLICAOF NO ONE", [*FAILOVER, PLAN])]),
    (scenes.emptied_master, [Row("failover", SWITCHES, [Overwrite("--switchover {master} --to {replica} --yes")])]),
    (scenes.busy_old_master, [Row("keep-writes", "PSYNC", [PLAN, *USUAL], never_ends=True)]),
    (scenes.two_masters, [Row("demote", SWITCHES, [*USUAL, PLAN], never_ends=True)]),
]

# Actions and `:` commands that change no server, or only open the dialog of a row. cli.sh tests who may use :cli.
HARMLESS = set("""ckquorum ping look-at-key to-copy roll ack password note answer at speed node slot screen
    deployment filter sort by columns interval theme write report picture switchover info
    accept-replicas cli""".split())


def check_completeness(commands):
    rows = [row for _, rows in TABLE for row in rows]
    usage = subprocess.check_output([REDOUBT, "--help"], text=True)
    confirmed_options = re.findall(r"--[a-z-]+", re.search(r"\n  --yes +with ([^:]+):", usage)[1])
    missing = set(commands) - HARMLESS - {row.action for row in rows}
    missing |= set(confirmed_options) - {way.name.split()[0] for row in rows for way in row.ways}
    assert not missing, f"these need a row in the table: {missing}"


def run_scene(index):
    (stage, rows), scene, results = TABLE[index], scenes.Scene(), []
    name, began = f"{stage.__name__} is staged", time.monotonic()
    try:
        stage(scene)
        if index == 0:
            name = "every action has a row"
            check_completeness(scene.writer.commands)
            results.append(f"ok - {name}")
        for row in rows:
            for way in row.ways:
                name = f"{stage.__name__}: {row.action} by {way.name}"
                way.check(row, scene)
                for reader in scene.readers:
                    reader.assert_no_change()
                results.append(f"ok - {name}")
                scene.writer.recorder.changes.clear()
    except Exception as error:
        results += [f"not ok - {name}", f"# {error!r}"]
        for operator in [o for o in scene.operators if o.form in str(error)] or scene.operators[:1]:
            results += [f"# sent: {operator.recorder.changes[:9]}"]
            results += [f"# {line}" for line in operator.view["screen"].splitlines()[:24]]
    finally:
        scene.close()
    return "\n".join(results + [f"# {stage.__name__} took {time.monotonic() - began:.0f} s"])


selected = [i for i, (stage, _) in enumerate(TABLE) if re.search(os.environ.get("ONLY", ""), stage.__name__)]
with concurrent.futures.ProcessPoolExecutor(PARALLEL_SCENES, multiprocessing.get_context("fork")) as pool:
    for report in pool.map(run_scene, selected):
        print(report, flush=True)
