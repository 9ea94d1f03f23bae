"""oncall.py KIND SEED UNTIL_MS advised|storm: stages one incident after the other on a deployment of the demo, and mends it after each.

advised: follows the recovery plan, and looks whether anything got worse. Each advice is a line of $JUDGES/KIND.advice.
storm: follows no advice, since the torture's other moves go on beside it; mends only when $JUDGES/storm is gone.
Ends with status 3 if the deployment cannot be mended.
"""
import json
import os
import pathlib
import random
import re
import sys
import time
import traceback

sys.path.append(str(pathlib.Path(__file__).resolve().parents[2] / "lab"))
import advice
from demo import Demo, note, now_ms, wait_for
from incidents import INCIDENTS, Stage
from mending import BALLAST, all_served, applications, ballast, mend
from plan_steps import Operator, identity
from screen import Screen
from writers import FELT, last_success

JUDGES = pathlib.Path(os.environ["JUDGES"])
HARMS = {
    "keys": "{} keys or acknowledged writes are gone that a server had before",
    "new writes": "{} writes are gone that were acknowledged afterwards",
    "two masters": "two masters: {}",
    "master": "a healthy master was replaced: {}",
    "applications": "applications fail that worked before: {}",
}
PROMISE = re.compile(r"\bWait\b|\breplaces? (?:it|them)\b|is electing|"
                     r"^(?:FAILOVER|SWITCHOVER) .*(promoting|is replacing|prepares to)|(?<!reply )within \d+ s|can start in|"
                     r"for another \d+ s|\d+ s left")
TIME = r"(?:(\d+) m )?(\d+) s"
NAMED_TIME = re.compile(rf"(?:within|in about|start in|another|[Ww]ait|[Ww]ait about) {TIME}|{TIME} left")
LOADED = re.compile(r"\bload.*?(\d+) %")
PATIENCE_S = 25  # with a promise that names no time; five times the demo's down-after
WATCH_S = (5, 22)  # after an advice: at least, and while not all is well
ADVICE_MOST = 6  # in one period of an incident
MOVES_MASTER = {"start", "stop", "promote", "replicate", "repoint"}  # kinds of steps


class Holdings:
    """Which keys and acknowledged writes each server has. One that cannot say keeps what it had, as long as its process lives."""

    def __init__(self, demo):
        self.demo, self.since, self.known = demo, now_ms() - 5000, {}
        self.look()

    def look(self):
        demo, self.at = self.demo, now_ms()
        self.claims, self.masters, self.fresh = demo.claims(), demo.masters(), set()
        second = {port for tag, ports in self.claims.items() for port in ports if port != self.masters[tag]}
        self.astray = {replica for port in second for replica in demo.replicas(port)}
        self.known = {key: held for key, held in self.known.items() if demo.state(key[1]) != "down"}
        for port in demo.data:
            for tag in demo.tags:
                _, count, *sets = demo.ask_all(port, [("readonly",) if demo.kind == "cluster" else ("ping",), ("exists", *ballast(tag)),
                                                     *(("zrangebyscore", f"{{{tag}}}:{name}", self.since, "+inf")
                                                       for name in ("redis-py", "ioredis"))])
                if count is not None and None not in sets:
                    self.fresh.add((tag, port))
                    self.known[tag, port] = {*range(count), *(("redis-py", int(number)) for number in sets[0]),
                                             *(("ioredis", int(number)) for number in sets[1])}

    def of_all(self, tag):
        """What only a second master has is lost already, and so are the writes that it has passed on to its replicas."""
        return set().union(*(held.intersection(range(BALLAST)) if port in self.astray else held
                             for (its_tag, port), held in self.known.items()
                             if its_tag == tag and (port == self.masters[tag] or port not in self.claims[tag])))

    def of_master(self, tag):
        """Return None if the master cannot say."""
        return self.known[tag, self.masters[tag]] if (tag, self.masters[tag]) in self.fresh else None


def acknowledged(kind, tag, since, until):
    writes = set()
    for name in ("redis-py", "ioredis"):
        file = FELT / f"{kind}.{name}.{tag}"
        lines = re.findall(r"^(\d+) (\d+)\n", file.read_text() if file.exists() else "", re.MULTILINE)
        writes |= {(name, int(begun)) for at, begun in lines if since <= int(begun) and int(at) < until}
    return writes


def patience_with(promise):
    named = NAMED_TIME.search(promise)
    return max(PATIENCE_S, 60 * int(named[1] or named[3] or 0) + int(named[2] or named[4]) + 15 if named else 0)


def loaded(line):
    return int(percent[1]) if (percent := LOADED.search(line)) else 0


def failing(kind, for_ms):
    return {name for name in applications(kind) if now_ms() - last_success(name) > for_ms}


class Call:
    """One incident with its operator."""

    def __init__(self, stage, screen, name, harms):
        self.stage, self.demo, self.screen, self.name, self.harms = stage, stage.demo, screen, name, harms
        self.holdings, self.promised, self.line = Holdings(self.demo), None, ""
        self.operator = Operator(screen, advice.Hands(stage), stage.dice.random() < 0.7)

    def report(self, outcome, line, at, **more):
        with open(JUDGES / f"{self.demo.kind}.advice", "a", encoding="utf-8") as file:
            print(json.dumps({"at": at, "incident": self.name, "outcome": outcome, "line": line, **more}), file=file)

    def has_step(self):
        return any(step["kind"] != "wait" for step in self.operator.plan["steps"][:1])

    def look(self):
        """Read line 2, and hold it to its promises while applications fail."""
        time.sleep(0.3)
        self.line = self.screen.line
        served = all_served(self.demo.kind)
        other_advice = self.has_step()
        if not self.promised and not served and not other_advice and PROMISE.search(self.line):
            self.promised = (now_ms(), self.line, patience_with(self.line))
        elif self.promised:
            # A server that loads needs a moment to name a time, and that is an estimate. While it gets on, waiting is right.
            if (NAMED_TIME.search(self.line) and not NAMED_TIME.search(self.promised[1])) or loaded(self.line) > loaded(self.promised[1]):
                self.promised = (now_ms(), self.line, patience_with(self.line))
            at, line, seconds = self.promised
            if served or re.search("^● |^RECOVER|Clients can write|Servers accept writes", self.line):
                self.end_promise("promise kept")
            elif other_advice:
                self.end_promise("promise withdrawn")
            elif now_ms() - at > seconds * 1000:
                self.report("worse", line, at, why=[f"nothing came of waiting for {seconds} s"], after=self.line)
                self.promised = None
                return False
        return True

    def end_promise(self, outcome):
        self.report(outcome, self.promised[1], self.promised[0], after=self.line)
        self.promised = None

    def attend(self, seconds):
        begun, tried, patient = time.monotonic(), [], True
        while time.monotonic() < begun + seconds or (self.promised and patient):
            for _ in range(3):
                patient &= self.look()
            for step in self.operator.due_steps():
                if len(tried) < ADVICE_MOST and tried.count(identity(step)) < 1 + bool(step["action"]):
                    tried.append(identity(step))
                    if self.follow(step):
                        seconds = max(seconds, time.monotonic() - begun + 5)
                        break
        self.promised = None
        self.holdings.look()

    def stands(self, step):
        return identity(step) in map(identity, self.operator.read())

    def follow(self, step):
        """Return whether something was done."""
        before = self.before()
        if not self.stands(step):
            return False
        line, at, self.screen.dialogs = self.screen.line, now_ms(), []
        note(f"{self.demo.kind}: follows the plan: {step['text']}")
        try:
            if not self.operator.do(step):
                is_exact = step["action"] or step["commands"] or step["kind"] == "start"
                self.report("impossible" if is_exact else "for a person", line, at, step=step["text"], sheets=self.screen.dialogs)
                return False
        except advice.Wrong as why:
            self.report("worse", line, at, step=step["text"], why=[str(why)])
            return False
        moves_master, promotes = step["kind"] in MOVES_MASTER, step["action"] == "failover"
        found = self.harm(before, at, moves_master, promotes)
        excused = set(self.harms)
        if not all(before["claims"].values()):  # a cluster refuses all keys some seconds after it lost a master
            excused.add("applications")
        if not moves_master and self.holdings.masters != before["masters"]:  # the servers' own failover
            excused.add("new writes")
        if promotes:
            excused.discard("two masters")
        if before["emptied"] and "keys" not in found:  # such a master is not healthy, and its writes are the price of the other keys
            excused |= {"master", "new writes"}
        own = [HARMS[harm].format(what) for harm, what in found.items() if harm not in excused]
        outcome = "worse" if own else "harm by the fault" if found else "no help" if self.stands(step) else "followed"
        self.report(outcome, line, at, step=step["text"], after=self.line, sheets=self.screen.dialogs,
                    why=own or [HARMS[harm].format(what) for harm, what in found.items()])
        return True

    def is_healthy(self, tag, port):
        """A master is healthy if it takes a write, or if only its cluster is down."""
        return self.demo.ask(port, "set", f"{{{tag}}}:healthy", 1) == "OK" or (
            "cluster_state:fail" in str(self.demo.ask(port, "cluster", "info")) and self.demo.info(port).get("loading") == "0")

    def before(self):
        held, demo = self.holdings, self.demo
        held.look()
        healthy = {tag: port for tag, port in held.masters.items() if held.claims[tag] == [port] and self.is_healthy(tag, port)}
        emptied = any(sum(isinstance(key, int) for key in held.of_all(tag) - there) > BALLAST / 4
                      for tag in demo.tags if (there := held.of_master(tag)) is not None)
        return {"emptied": emptied, "held": {tag: held.of_all(tag) for tag in demo.tags}, "claims": held.claims, "healthy": healthy,
                "masters": held.masters, "failing": failing(demo.kind, 1000)}

    def harm(self, before, at, moves_master, fails_over):
        """Watch until all is well or the time is up. Return {harm: its figures}."""
        demo, held, found, begun, doubled = self.demo, self.holdings, {}, time.monotonic(), 0
        while (seconds := time.monotonic() - begun) < WATCH_S[1]:
            for _ in range(3):
                self.look()
            self.operator.read()
            twice = [ports for tag, ports in demo.claims().items() if len(ports) > max(1, len(before["claims"][tag]))]
            doubled = doubled + 1 if twice else 0
            if doubled > 2 and moves_master:
                found["two masters"] = twice
            if fails_over and demo.masters() == before["masters"]:
                continue
            other_advice = self.has_step() and failing(demo.kind, 3000) <= before["failing"] and seconds > 2 * WATCH_S[0]
            if seconds > WATCH_S[0] and not twice and (all_served(demo.kind) or other_advice):
                break
        if worse := failing(demo.kind, 3000) - before["failing"]:
            found["applications"] = ", ".join(sorted(worse))
        held.look()
        for tag in demo.tags:
            there = held.of_master(tag)
            acked = acknowledged(demo.kind, tag, held.since, held.at)
            had = {one for one in before["held"][tag] if isinstance(one, int) or one in acked}
            if gone := had - (held.of_all(tag) if there is None else there):
                found["keys"] = found.get("keys", 0) + len(gone)
            if there is not None and len(before["claims"][tag]) < 2 and (gone := acknowledged(demo.kind, tag, at, held.at) - there):
                found["new writes"] = found.get("new writes", 0) + len(gone)
            if moves_master and before["healthy"].get(tag, held.masters[tag]) != held.masters[tag]:
                found["master"] = f"{before['healthy'][tag]} by {held.masters[tag]}"
        return found


def next_incident(kind, seed, mode):
    """Return its number and name: the seed shuffles all of them, and each comes once before any comes again."""
    names = [name for name in os.environ.get("INCIDENTS", "").split() if name in INCIDENTS[kind]]
    if not names or mode == "storm":
        names = sorted(INCIDENTS[kind])
        random.Random(f"{seed} {mode}").shuffle(names)
    counter = JUDGES.parent / f"{kind}.{mode}"
    number = int(counter.read_text()) if counter.exists() else 0
    counter.write_text(str(number + 1))
    return number, names[number % len(names)]


def play(demo, seed, mode):
    """Return whether the deployment was mended afterwards."""
    number, name = next_incident(demo.kind, seed, mode)
    dice, title = random.Random(f"{seed} {mode} {number}"), f"{demo.kind}.{mode}-{number}-{name}"
    stage, storm = Stage(demo, dice), JUDGES / "storm"
    screen = Screen(title, dice.choice(demo.sentinels or demo.data))
    wait_for(8, lambda: screen.line.startswith("● "))
    time.sleep(2)
    screen.keys(*["j"] * dice.randrange(1, 7))  # the cursor stands anywhere
    call = Call(stage, screen, title, INCIDENTS[demo.kind][name].harms)
    note(f"{demo.kind}: incident {name}, master {stage.master}, replica {stage.replica}")
    if storm.exists():
        with open(storm, "a", encoding="utf-8") as file:
            print(title, file=file)
    try:
        for seconds in INCIDENTS[demo.kind][name](stage):
            (time.sleep if mode == "storm" else call.attend)(seconds)
    except Exception:  # pylint: disable=broad-except
        if mode != "storm":  # there a server may be gone that the incident needs
            call.report("script failed", "", now_ms(), why=[traceback.format_exc()])
    stage.end()
    wait_for(600, lambda: not storm.exists())
    try:
        mended = mend(demo)
    finally:
        stage.mended.set()
    if not screen.close():
        call.report("redoubt ended", "", now_ms())
    return mended


def main(kind, seed, until_ms, mode):
    demo = Demo(kind)
    mended = mend(demo) and play(demo, seed, mode)
    while mended and mode == "advised" and now_ms() < int(until_ms):
        mended = play(demo, seed, mode)
    return 0 if mended else 3


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))
