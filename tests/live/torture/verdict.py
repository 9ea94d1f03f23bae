"""verdict.py FOLDER: holds what the screens said against what clients felt, over all rounds in FOLDER, and sums up the advice.

Prints figures and each kind of moment once. Writes FOLDER/flagged/N.txt for each flagged moment, FOLDER/listed/N.txt for the others,
and FOLDER/checks with a line "COUNT TEXT" for each thing that must not happen.
"""
import bisect
import collections
import json
import pathlib
import re
import sys
import time

LIMIT_MS = 2 * 1000 + 700  # two intervals, and the time until a frame is drawn and read on a busy machine
TURN_MS = 300  # within which a client that is served again has found that out
JOIN_MS = 1000  # failures that follow each other within this are one outage; a write that takes longer has failed
BLIND_MS = 1500  # between two looks at a screen: nobody knows what it said meanwhile
WELL = re.compile(r"● (OK|RECOVERED)|OK |.*\bClients can write")
REFUSING = re.compile(r"(NO (MASTER|WRITES|ANSWER|SERVICE)|PAUSED|FULL|CLUSTER DOWN|CRITICAL) |FAILOVER .*is down")
# Clients feel nothing of danger to data, nor of a master that is back within a second.
UNFELT = re.compile(r"NO ANSWER .* (for |\()0 s|PAUSED .* for [01] s|"
                    r"second master|[Tt]wo masters|[Ss]plit brain|[Dd]ata|[Kk]eys|lost its|loses")
FLAGS = {"ok": "no OK stands while an application fails", "alarm": "no outage is announced while all clients are served",
         "worse": "no advice made anything worse", "redoubt ended": "every redoubt lives", "script failed": "the script works"}
LISTS = {"restarted": "applications that had to be restarted", "impossible": "advice that could not be carried out",
         "no help": "advice that still stood after it was followed", "harm by the fault": "harm after an advice that the fault does anyway",
         "promise withdrawn": "waits that gave way to other advice",
         "for a person": "advice that takes a person"}
Outage = collections.namedtuple("Outage", "who begin end errors")
Moment = collections.namedtuple("Moment", "sort at screen line truth details")


def timed(file):
    return [(int(at), text) for at, text in re.findall(r"^(\d{13}) (.*)\n", file.read_text(errors="replace"), re.MULTILINE)]


def clock(at):
    return time.strftime("%T", time.localtime(at / 1000)) + f".{at % 1000 // 100}"


def plain_outages(file, end):
    """Of tests/tools/judge.c."""
    return [Outage(file.name, int(begin), int(served or end), [(int(begin), reason)]) for begin, reason, served in
            re.findall(r"^refused (\d+) (.*)\n(?:served (\d+))?", file.read_text(errors="replace"), re.MULTILINE)]


def application_outages(file, end):
    """Of writers.py. The time before an application's first success counts only from its first error; a guest needs none to start.

    An outage begins with the first error, or when a write has waited for JOIN_MS: until then it may still succeed.
    """
    outages, good, errors = [], None, []
    for at, text in [*timed(file), (end, "stopped")]:
        if text == "started":
            good = at if "guest" in file.name else good
            continue
        if not text.isdigit() and text != "stopped":
            errors.append((at, text))
            continue
        sent = good + 100 if good else errors[0][0] if errors else at
        if errors or at - sent > JOIN_MS:
            begin = min(sent + JOIN_MS, errors[0][0] if errors else at)
            if outages and sent - outages[-1].end < JOIN_MS:
                earlier = outages.pop()
                begin, errors = earlier.begin, earlier.errors + errors
            outages.append(Outage(file.name, begin, at, errors))
        good, errors = at if text.isdigit() else None, []
    return outages


def stretches(looks, holds):
    """Return the lists of consecutive looks whose line is so."""
    found, last = [], 0
    for at, line in looks:
        if holds(line):
            if at - last > BLIND_MS:
                found.append([])
            found[-1].append((at, line))
        last = at if holds(line) else 0
    return found


def wrongly_well(screen, looks, outages):
    for stretch in stretches(looks, WELL.match):
        times, found = [at for at, _ in stretch], {}
        for outage in outages:
            inside = stretch[bisect.bisect_left(times, outage.begin):bisect.bisect_right(times, outage.end - TURN_MS)]
            begin = max(times[0], outage.begin)
            if inside and inside[-1][0] - begin > LIMIT_MS:
                key = next((key for key in found if abs(key - begin) < LIMIT_MS), begin)
                found.setdefault(key, []).append((outage, inside[-1][0] - begin, inside[-1]))
        for all_of_them in found.values():
            outage, for_ms, (at, line) = max(all_of_them, key=lambda one: one[1])
            error = next((text for when, text in reversed(outage.errors) if when <= at), "no answer")
            yield Moment("ok", at, screen, line, f"for {for_ms / 1000:.1f} s {outage.who}: {error[:90]}",
                         [f"{one.who} failed from {clock(one.begin)} to {clock(one.end)}: {list(dict.fromkeys(e for _, e in one.errors))[:5]}"
                          for one, _, _ in all_of_them])


def wrongly_alarmed(screen, looks, outages):
    for stretch in stretches(looks, lambda line: REFUSING.match(line) and not UNFELT.search(line)):
        near = [one for one in outages if one.begin - LIMIT_MS - JOIN_MS <= stretch[-1][0] and stretch[0][0] <= one.end + LIMIT_MS]
        unfelt = [look for look in stretch if not any(one.begin - LIMIT_MS - JOIN_MS <= look[0] <= one.end + LIMIT_MS for one in near)]
        if unfelt:
            yield Moment("alarm", unfelt[0][0], screen, unfelt[0][1], f"all were served, in {len(unfelt)} looks", [])


def judge_round(folder, kind, figures):
    screens = {file: timed(file) for file in sorted(folder.glob(f"{kind}.*.screen"))}
    end = max((looks[-1][0] for looks in screens.values() if looks), default=0)
    plain = [one for work in ("write", "read") for file in folder.glob(f"{kind}.{work}*") for one in plain_outages(file, end)]
    applications = []
    for file in sorted(folder.glob(f"felt/{kind}.*")):
        applications += application_outages(file, end)
        lines = timed(file)
        figures["writes"][file.name.split(".")[1]] += sum(text.isdigit() for _, text in lines)
        for (_, last), (at, text) in zip(lines, lines[1:]):
            if text.startswith("restarted"):
                yield Moment("restarted", at, folder / f"{kind}.all.screen", f"{file.name} {text}", "" if last.isdigit() else last, [])
    figures["all"]["outages of applications"] += sum(one.end - one.begin > LIMIT_MS for one in applications)
    for file, looks in screens.items():
        figures["all"]["looks at line 2"] += len(looks)
        figures["all"]["of them OK"] += sum(bool(WELL.match(line)) for _, line in looks)
        if name := re.search(r"\.(advised|storm)-\d+-(\w+)", file.name):
            figures["incidents"][name[2]] += 1
        yield from wrongly_well(file, looks, plain + applications)
        yield from wrongly_alarmed(file, looks, plain + applications)
    for file in folder.glob(f"{kind}.advice"):
        for one in map(json.loads, file.read_text().splitlines()):
            figures["advice"][one["outcome"]] += 1
            yield Moment(one["outcome"], one["at"], folder / f"{one['incident']}.screen", one["line"],
                         "; ".join(filter(None, [one.get("step"), *one.get("why", [])])),
                         [f"afterwards: {one.get('after', '')}", *one.get("sheets", [])])


def describe(moment, moves):
    looks = [(at, line) for at, line in timed(moment.screen) if -30000 < at - moment.at < 30000]
    changes = [f"{clock(at)} {line}" for (at, line), (_, last) in zip(looks, [(0, "")] + looks) if shape(line) != shape(last)]
    near = [f"{clock(at)} {text}" for at, text in moves if -60000 < at - moment.at < 25000]
    return "\n".join([f"{clock(moment.at)} {moment.line}", moment.truth,
                      f"redoubt --replay {moment.screen.with_suffix('.rec')} --at {clock(moment.at)[:8]}", "", *moment.details,
                      "", "line 2:", *changes, "", "moves:", *near, ""])


def shape(text):
    return re.sub(r"\d[\d.:]*( m \d+)?", "N", text)


def main(top):
    figures, moments = collections.defaultdict(collections.Counter), []
    for folder in sorted(top.glob("round-*")):
        for kind in ("sentinel", "cluster"):
            moments += judge_round(folder, kind, figures)
    moves = [(int(at), text) for at, text in re.findall(r"^\S+ (\d{13}) (?!screen_keys|type_answer|tm )(.*)",
                                                        (top / "moves").read_text(), re.MULTILINE)]
    for title, name in (("", "all"), ("writes: ", "writes"), ("incidents: ", "incidents"), ("advice: ", "advice")):
        print(title + (", ".join(f"{what} {count}" for what, count in figures[name].items()) or "none"))
    number = 0
    for sort, title in {**FLAGS, **LISTS}.items():
        kinds = collections.defaultdict(list)
        for moment in sorted((moment for moment in moments if moment.sort == sort), key=lambda moment: moment.at):
            number += 1
            file = top / ("flagged" if sort in FLAGS else "listed") / f"{number}.txt"
            file.parent.mkdir(exist_ok=True)
            file.write_text(describe(moment, moves))
            same = shape(moment.truth)[:70] + shape(moment.line)[:30 if sort in ("alarm", "worse", "restarted") else 4]
            kinds[same].append((moment, file))
        if kinds:
            print(f"{'FLAGGED, against: ' if sort in FLAGS else ''}{title}: {sum(map(len, kinds.values()))}")
        for (moment, file), *others in kinds.values():
            print(f"  {1 + len(others)} x {moment.truth[:200]} | {moment.line[:130]} | {moment.screen.stem}, {file.relative_to(top)}")
    (top / "checks").write_text("".join(f"{sum(one.sort == sort for one in moments)} {text}\n" for sort, text in FLAGS.items()) +
                                f"{int(not figures['all']['of them OK'] or not figures['writes']['redis-py'])} screens and applications were heard\n")


if __name__ == "__main__":
    main(pathlib.Path(sys.argv[1]))
