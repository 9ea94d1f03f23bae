"""Judges what day_remedy.py noted: the dialog's promises, and the time to writes against the plain command."""
import json
import re

SLACK_S = 3  # over the plain command
PAUSE_SLACK_S = 1.5  # over the dialog's estimate; it includes the client's pace and its reconnect
FAILING_S, RECENT_S = 1.5, 4  # writes were failing if they had such a gap so recently
OVERLAP_S = 1  # a reply can arrive late
LOSSLESS = r"data loss none|no write was lost"
UNFENCED = r"old master accepts|all (its |their )?writes|until (its demotion|it is demoted)"


class Outcome:
    def __init__(self, facts):
        self.facts, self.attempts, self.writes = facts, facts["attempts"], facts["writes"]
        self.confirmed = self.attempts[0]["confirmed"] if self.attempts else facts["began"]
        self.resumed = next((at for at, server, _ in self.writes
                             if at > self.confirmed and (server != facts["old"] or facts["unblocked"])), None)
        self.lost = sum(is_kept is False for *_, is_kept in self.writes)
        self.dialog, self.result = (self.attempts[-1][part] if self.attempts else "" for part in ("dialog", "result"))

    def longest_gap(self, start, end):
        times = [start, *(at for at, *_ in self.writes if start < at < end), end]
        return max(later - earlier for earlier, later in zip(times, times[1:]))

    def was_failing(self, at):
        return self.longest_gap(at - RECENT_S, at) > FAILING_S

    def has_recovered(self):
        return self.resumed is not None and not self.was_failing(self.facts["ended"])

    def took(self):
        return self.resumed - self.confirmed

    def protective_wait(self):
        """A mode that loses nothing must wait while the old master does not answer."""
        if not re.search(LOSSLESS, self.dialog):
            return 0
        phases = [*self.facts["phases"], (self.resumed, "serving")]
        return sum(max(0, min(end, self.resumed) - max(start, self.confirmed))
                   for (start, phase), (end, _) in zip(phases, phases[1:]) if phase != "serving")

    def had_two_writers(self):
        return not self.facts["unblocked"] and any(
            server == self.facts["old"] and at > self.resumed + OVERLAP_S for at, server, _ in self.writes)


def broken_promises(outcome):
    is_done = bool(re.search("Done|Promoted:", outcome.result))
    if outcome.lost and re.search(LOSSLESS, outcome.result + outcome.dialog * ("Failed" not in outcome.result)):
        yield "writes were lost against the promise"
    if is_done and not outcome.facts["unblocked"] and outcome.facts["new"] in (None, outcome.facts["old"]):
        yield "done, but the master is unchanged"
    if is_done and outcome.resumed and outcome.had_two_writers() and not re.search(UNFENCED, outcome.dialog):
        yield "two masters accepted writes unannounced"
    for attempt in outcome.attempts:
        start, dialog = attempt["confirmed"], attempt["dialog"]
        if "writes continue" in dialog and outcome.longest_gap(start - RECENT_S, start) >= RECENT_S:
            yield "writes were said to continue, but failed"
        pause = re.search(r"writes pause for about ([\d.]+) s", dialog)
        if pause and not outcome.was_failing(start):
            if outcome.longest_gap(start, attempt["ended"]) > float(pause[1]) + PAUSE_SLACK_S:
                yield "the pause was longer than promised"


def violations(outcome, plain):
    """Yields classes and rules. plain: the same day with the plain command, or None."""
    for rule in broken_promises(outcome):
        yield "promise", rule
    if not outcome.has_recovered():
        yield "remedy", "clients do not write again"
    elif any(is_kept is None for *_, is_kept in outcome.writes):
        yield "promise", "the new master's data could not be read"
    elif not outcome.attempts or re.search("Failed|Cancelled", outcome.result):
        yield "remedy", "only the servers replaced the master"
    elif plain and plain.resumed and outcome.was_failing(outcome.confirmed):
        if outcome.took() - outcome.protective_wait() > plain.took() + SLACK_S:
            yield "delay", "slower than the plain command"


def describe(outcome):
    if not outcome.resumed:
        return f"no writes after {len(outcome.attempts)} attempts"
    return f"{outcome.took():.1f} s, {outcome.lost} lost, {len(outcome.attempts)} attempts"


def read_outcomes(day):
    """Returns the outcomes of a day's file and of its twin with the plain command; None for a missing one."""
    files = (day.with_suffix(".remedy"), day.with_name(f"{day.stem}-command.remedy"))
    return [Outcome(json.loads(file.read_text())) if file.exists() else None for file in files]
