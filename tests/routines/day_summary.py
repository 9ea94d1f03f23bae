"""Judges recorded days with `replay`, and groups the violations by day, rule and class."""
import os
import re
import subprocess
from collections import namedtuple
from concurrent.futures import ThreadPoolExecutor

import day_ending
import remedy_rules
from day_file import read_day

CLASSES = ["false", "missing", "calm", "dialog", "order", "harm", "loss", "layout", "remedy", "promise", "delay"]
TWO_POLLS_S = 2
VIOLATION = re.compile(r"^ *([\d.]+) +([\d.]+) s  !! (.*?): \[(\w+)\] (.*)", re.MULTILINE)

Violation = namedtuple("Violation", "day at seconds rule kind text")
Result = namedtuple("Result", "day seconds violations error overload", defaults=(0, (), "", ""))


def judge_remedy(options, file, remedy):
    outcome, plain = remedy_rules.read_outcomes(file)
    if not outcome:
        return Result(file.stem, error="the sickness was not staged")
    if remedy == "command":
        return Result(file.stem)
    return Result(file.stem, violations=[Violation(file.stem, 0, 0, rule, kind, "") for kind, rule
                                         in remedy_rules.violations(outcome, plain) if kind in options.classes])


def print_remedies(files):
    for file in files:
        outcome, plain = remedy_rules.read_outcomes(file)
        if outcome:
            comparison = f"; plain command: {remedy_rules.describe(plain)}" if plain else ""
            print(f"# {file.stem}, {outcome.facts['kind']}, {outcome.facts['sickness']}: "
                  f"{remedy_rules.describe(outcome)}{comparison}")


def print_endings(files):
    for file in files:
        if facts := day_ending.read_ending(file):
            print(f"# {file.stem}: {day_ending.describe(facts)}")


def judge(options, file):
    if not file.with_suffix(".truth").exists():
        return Result(file.stem, error="it did not run to its end")
    late = max(map(float, re.findall(r"sampler late (.*)", file.with_suffix(".truth").read_text())))
    if late > options.late:
        return Result(file.stem, overload=f"overloaded, a sample was {late} s late")
    settings, ending = read_day(file.read_text("utf-8-sig"))[0], day_ending.read_ending(file)
    if settings["remedy"] != "none":
        return judge_remedy(options, file, settings["remedy"])
    if settings["ending"] != "none" and not ending:
        return Result(file.stem, error="it ended without a master that redoubt knew")
    output = subprocess.run([options.replay, "--dir", file.parent, f"{file.stem}."], stdout=subprocess.PIPE,
                            encoding="utf-8", errors="replace").stdout
    file.with_suffix(".violations").write_text(output)
    lengths = re.findall(r"^# judged (\d+) s", output, re.MULTILINE)
    if not lengths or len(lengths) != len(list(file.parent.glob(f"{file.stem}.*.rec"))):
        return Result(file.stem, error="the replay failed")
    found = [Violation(file.stem, float(at), float(seconds), *rest) for at, seconds, *rest in VIOLATION.findall(output)]
    if ending:
        found += [Violation(file.stem, 0, 0, rule, "promise", "") for rule in day_ending.violations(ending)]
    return Result(file.stem, sum(map(int, lengths)), [one for one in found if one.kind in options.classes])


def wrong_seconds(violations):
    """A moment with several violations counts once."""
    return len({(one.day, tenth) for one in violations
                for tenth in range(round(10 * one.at), round(10 * (one.at + one.seconds)))}) / 10


def count_days(violations):
    return len({one.day for one in violations})


def print_tables(classes, judged):
    found = [one for result in judged for one in result.violations]
    print("#\n# class    days  seconds  rule, and its longest violation")
    for kind, rule in sorted({(one.kind, one.rule) for one in found}):
        same = [one for one in found if (one.kind, one.rule) == (kind, rule)]
        worst = max(same, key=lambda one: one.seconds)
        print(f"# {kind:8}{count_days(same):5}{wrong_seconds(same):9.0f}  {rule}: {worst.day} at {worst.at:.0f} s")
    print("#\n# class          clean days  with none over 2 s  wrong seconds")
    for kinds in [*([kind] for kind in classes), *[CLASSES[:3]] * (classes == CLASSES)]:
        same = [one for one in found if one.kind in kinds]
        lasting = [one for one in same if one.seconds > TWO_POLLS_S]
        print(f"# {'+'.join(kinds):20}{len(judged) - count_days(same):5}{len(judged) - count_days(lasting):20}"
              f"{wrong_seconds(same):15.0f}")
    print(f"#\n# {len(judged) - count_days(found)} of {len(judged)} judged days are clean; "
          f"{wrong_seconds(found):.0f} of {sum(result.seconds for result in judged)} seconds are wrong")


def summarize(options, files):
    """Returns whether all days ran, and none broke a rule."""
    with ThreadPoolExecutor(os.cpu_count()) as pool:
        results = list(pool.map(lambda file: judge(options, file), files))
    for day, _, violations, error, overload in results:
        if wrong := error or "; ".join(sorted({one.rule for one in violations})):
            print(f"not ok - {day}: {wrong}")
        else:
            print(f"ok - {day}" + f" # skip not judged: {overload}" * bool(overload))
    for truth in filter(os.path.exists, (file.with_suffix(".truth") for file in files)):
        for event in re.findall(r"step skip (.*)", truth.read_text()):
            print(f"# {truth.stem} skipped {event}")
    print_remedies(files)
    print_endings(files)
    judged = [result for result in results if not result.error and not result.overload]
    print_tables(options.classes, judged)
    print(f"# {len(results) - len(judged)} days were not judged")
    return bool(results) and not any(result.error or result.violations for result in results)
