"""The rules of a seeded run: the four of rules.py, with allowances for another tool's failover, and six more."""
import re

import rules
from states import MUST_REFUSE, MUST_REPORT, MUST_WAIT

REFUSALS, PARTLY = (5, 9), 8
PAUSE_TOLERANCE = 0.3
PAUSE = re.compile(r"writes (?:waited|were paused for) (?:at least |about )?(\d+(?:\.\d)?) ?s\b|no write had to wait")
PROGRESS = re.compile(r"\bwait(s|ing)?\b", re.I)
NOTHING_TO_DO = re.compile(r"already (the )?master|master already|is no master|nothing to do")
MASTER_CHANGED = re.compile(r"master\b.* changed|(no longer|not|is no) (the |a )?master|is a replica")
REASONS = {"migrating": "slot", "importing": "slot", "resync": "copies|resync|loads",
           "login": "log ?in|password|credentials|WRONGPASS|auth"}


def reported_pause(line):
    match = PAUSE.search(line)
    return match and float(match[1] or 0)


def gave_way(report):
    return report["status"] in REFUSALS or (report["status"] == 0 and bool(NOTHING_TO_DO.search(report["line"])))


def _tool_is_to_blame(facts):
    """SENTINEL FAILOVER leaves the old master writable. That is no excuse if redoubt promoted a node as well."""
    return facts.tool_acted and facts.kind == "sentinel" and not any(
        ip == facts.winner["ip"] and command.endswith("no one") for ip, _, command in facts.changes)


def no_write_is_lost(facts):
    if not _tool_is_to_blame(facts):
        yield from rules.no_write_is_lost(facts)


def at_most_one_failover(facts):
    if not (facts.tool_acted and facts.failovers == 2):
        yield from rules.at_most_one_failover(facts)


def nothing_is_left_behind(facts):
    yield from rules.nothing_is_left_behind(facts)
    if facts.still_running:
        yield "redoubt or its guard did not end"


def the_report_is_true(facts):
    completed = facts.status == 0 and not gave_way(facts.winner)
    if completed and facts.failovers == 1:
        yield from (f"status 0, but at that moment {text}" for text in facts.unlinked_at_exit)
    if not facts.tool_acted:
        yield from rules.the_report_is_true(facts)
    elif facts.status not in rules.STATUSES or not facts.closing_line:
        yield f"status {facts.status} is not a documented one, or redoubt reported no outcome"
    elif facts.lost_before_exit and (completed or rules.NO_LOSS.search(facts.closing_line)):
        yield f"redoubt reports no loss, but {facts.lost_before_exit} writes were lost"
    elif completed and not facts.failovers:
        yield "status 0, but the master did not move"


def restarted_replicas_follow(facts):
    for text in facts.after_restart:
        yield f"after a restart {text}; the master is {facts.master}"


def the_pause_is_true(facts):
    if facts.reported is None:
        if "writes waited" in facts.closing_line:
            yield "the lab cannot read the reported pause"
    # After two failovers, the longest wait may belong to the other tool's.
    elif facts.failovers < 2 and min(abs(facts.reported - pause) for pause in facts.measured) > PAUSE_TOLERANCE:
        measured = ", ".join(f"{pause:.2f}" for pause in facts.measured)
        yield f"redoubt reports a pause of {facts.reported} s; the clients measured {measured} s"


def migrated_keys_are_readable(facts):
    if facts.unreadable:
        yield f"{len(facts.unreadable)} keys of the open slot are unreadable, such as {facts.unreadable[0]}"


def never_two_masters(facts):
    if facts.split_brain and not _tool_is_to_blame(facts):
        yield f"{' and '.join(facts.split_brain)} accepted writes at the same time"


def the_loser_changes_nothing(facts):
    for loser in facts.losers:
        names_winner = any("is already changing" in line and facts.winner["identity"] in line
                           for line in loser["output"].splitlines())
        came_late = facts.failovers and (
            loser["status"] == 0 or MASTER_CHANGED.search(rules.UNCHANGED.sub("", loser["line"])))
        if not gave_way(loser):
            yield f"{loser['identity']} was not refused: status {loser['status']}"
        elif not (names_winner or came_late or facts.state in MUST_REFUSE):
            yield f"the refusal does not report that {facts.winner['identity']} is already changing the master"
        sent = [f"{command} to {node}" for ip, node, command in facts.changes if ip == loser["ip"]]
        if sent and loser["ip"] != facts.winner["ip"]:
            yield f"{loser['identity']} sent {', '.join(dict.fromkeys(sent))}"


def the_decision_is_right(facts):
    reports = [facts.winner, *facts.losers]
    if facts.state in MUST_REFUSE:
        reason = REASONS[facts.state.partition("-")[0]]
        if facts.status not in REFUSALS or facts.failovers:
            yield f"{facts.state} needs a refusal, but the status is {facts.status} after {facts.failovers} failovers"
        elif not any(re.search(reason, report["line"], re.I) for report in reports):
            yield f"the refusal does not name its reason ({reason})"
    elif facts.state in MUST_REPORT:
        if facts.status != PARTLY or not re.search(f"{facts.affected} has no link.*masterauth", facts.closing_line):
            yield f"the result must name {facts.affected} and masterauth with status 8; the status is {facts.status}"
    elif not facts.tool_acted:
        if facts.fault == "none" and (facts.status != 0 or not facts.failovers):
            yield f"nothing prevented a switchover, but the status is {facts.status} after {facts.failovers} failovers"
        if facts.too_early:
            yield f"the promotion came {facts.too_early:.1f} s before the end of {facts.state}"
        elif facts.state in MUST_WAIT and facts.failovers and not PROGRESS.search(facts.winner["output"]):
            yield "redoubt waited without a progress line"


RULES = (no_write_is_lost, at_most_one_failover, nothing_is_left_behind, the_report_is_true, restarted_replicas_follow,
         the_pause_is_true, migrated_keys_are_readable, never_two_masters, the_loser_changes_nothing,
         the_decision_is_right)
