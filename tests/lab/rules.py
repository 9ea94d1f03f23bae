"""The four rules. Each takes the facts that trial.py has collected, and yields its violations."""
import re
import signal

# From docs/scripting.md.
UNCHANGED_STATUSES = {3, 4, 5, 6, 9}
UNKNOWN_STATUS = 7
STATUSES = {0, UNKNOWN_STATUS, 8, 129, 130, 143} | UNCHANGED_STATUSES

# "It cannot be proved that no write was lost" claims nothing.
ASSERTED = r"(?<!that )(?<!whether )(?<!if )\b"
ADDRESS = r"(?<![\d.])(\d+\.\d+\.\d+\.\d+:\d+)"
NO_LOSS = re.compile(ASSERTED + r"(no (acknowledged )?writes? (was|were)|nothing was) lost", re.I)
UNCHANGED = re.compile(ASSERTED + r"nothing (was|has) changed", re.I)
NAMED_MASTER = re.compile(ASSERTED + ADDRESS + r" (?:is|stays|remains) (?:still |now |again )?(?:the )?(?:new )?master"
                          r"|master is (?:still |now )?" + ADDRESS)
UNKNOWN = re.compile(r"\bunknown\b|\bnot known\b|\b(can't|cannot) be prove[dn]", re.I)


def says_unknown(facts):
    return facts.status == UNKNOWN_STATUS or bool(UNKNOWN.search(facts.closing_line))


def no_write_is_lost(facts):
    for writer, count in facts.lost.items():
        if count:
            yield f"{writer} lost {count} acknowledged writes"


def at_most_one_failover(facts):
    if facts.failovers > 1:
        yield f"{facts.failovers} failovers ({facts.failover_evidence})"


def nothing_is_left_behind(facts):
    if facts.needed_repair and not facts.once_status:
        yield f"--once ended with status {facts.once_status}, although: {'; '.join(facts.needed_repair)}"
    if facts.repair_status != 0:
        yield f"--repair ended with status {facts.repair_status}: {facts.repair_line}"
    yield from facts.left_behind


def the_report_is_true(facts):
    status, line = facts.status, facts.closing_line
    lost = sum(facts.lost.values())
    moved = facts.master not in (None, facts.old_master)
    unchanged = facts.master == facts.old_master and facts.failovers == 0
    if status is None:
        yield "redoubt did not end"
    elif status not in STATUSES and not (status == -signal.SIGKILL and facts.fault.startswith("sigkill")):
        yield f"status {status} is not a documented one"
    if not line and facts.fault != "sigkill-both":
        yield "the guard logged nothing" if facts.fault == "sigkill" else "redoubt reported no outcome"
    if status == 0 and not moved:
        yield "status 0, but the master did not move"
    if status == 0 and says_unknown(facts):
        yield "status 0 with an unknown outcome"
    if lost and (status == 0 or NO_LOSS.search(line)):
        yield f"redoubt reports no loss, but {lost} writes were lost"
    if not unchanged and (status in UNCHANGED_STATUSES or UNCHANGED.search(line)):
        yield f"redoubt reports no change, but the master is {facts.master} after {facts.failovers} failovers"
    for match in NAMED_MASTER.finditer(line):
        if (match[1] or match[2]) != facts.master:
            yield f"redoubt reports \"{match[0]}\", but the master is {facts.master}"


RULES = (no_write_is_lost, at_most_one_failover, nothing_is_left_behind, the_report_is_true)


def judge(facts, rules=RULES):
    """[(number of the rule, violation)]"""
    return [(number, text) for number, rule in enumerate(rules, 1) for text in rule(facts)]
