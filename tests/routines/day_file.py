"""Draws a day from a seed, and reads its text file.

  kind cluster
  size 45
  after 8 crash 40 master 1
  during 5 suspend 20

Settings come first; SETTINGS has their defaults. "size" is the duration of a load or save in seconds. "access peers"
admits only the Sentinels, or else one data node. With "traffic expiring", keys expire and no client writes.

Each further line has a delay, an event from day_events.py, its duration, and optionally a role and a group. With
"during", the delay counts from the previous line's start. With "after", it counts from the end of all earlier events,
plus up to 30 s for loads and resyncs. If another event uses the server, the event takes another one or waits.
"""
import random
from collections import namedtuple

from day_events import EVENTS, INTERRUPTIONS
from day_sickness import OF_THE_HOST, SICKNESSES

# The first value is the default. A repeated value is drawn more often.
SETTINGS: dict[str, list] = {
    "kind": ["sentinel"] * 3 + ["cluster"] * 2 + ["standalone"],
    "masters": [1, 1, 3],
    "hosts": ["shared", "separate"],
    "addresses": ["ips", "ips", "names", "names", "containers"],
    "persistence": ["rdb", "rdb", "aof", "aof", "none"],
    "min-replicas-to-write": [0, 0, 0, 1],
    "full-coverage": ["yes", "yes", "no"],
    "size": [0] * 6 + [30, 30, 45, 60, 90],
    "traffic": ["steady", "steady", "none", "expiring", "evicting"],
    "access": ["full"] * 7 + ["peers"] * 2 + ["no-info"],
}
REMEDIES = ["none", "f", "command"]
ENDINGS = ["none", "kill-master"]
DEFAULTS = {"seed": 0, "server": "any", "check-every": 20, "aftermath": 45, "remedy": "none", "ending": "none",
            **{name: values[0] for name, values in SETTINGS.items()}}

Line = namedtuple("Line", "start delay name seconds role group", defaults=(None, 0))


def roles_of(event, kind):
    return [role for role in EVENTS[event].roles if role != "sentinel" or kind == "sentinel"]


def draw_events(draw, kind, groups):
    names = [name for name, event in EVENTS.items() if kind in event.kinds for _ in range(event.weight)]
    for index in range(draw.randint(4, 6)):
        name = draw.choice(names)
        role = draw.choice(roles_of(name, kind))
        start = f"during {draw.randint(2, 35)}" if index and draw.random() < 0.3 else f"after {draw.randint(5, 15)}"
        yield f"{start} {name} {draw.choice(EVENTS[name].seconds)} {role} {draw.choice([0, *range(groups)])}"


def format_day(settings, lines):
    return "".join(f"{name} {value}\n" for name, value in settings.items()) + "\n" + "\n".join(lines) + "\n"


def draw_sick_day(seed, settings, fixed):
    """Consecutive seeds go through all pairs of a kind and a sickness."""
    draw, kinds = random.Random(seed), fixed.get("kind", sorted(set(SETTINGS["kind"])))
    name = list(SICKNESSES)[seed // len(kinds) % len(SICKNESSES)]
    settings.update(kind=kinds[seed % len(kinds)], size=0, traffic="steady", access="full", aftermath=5)
    if name == "full-disk" and settings["persistence"] == "none":
        settings["persistence"] = "rdb"
    if name in OF_THE_HOST:  # it would affect several groups
        settings["masters"] = 1
    if settings["kind"] == "cluster":  # a shard's only replica could not replace its master
        settings["min-replicas-to-write"] = 0
    settings["masters"] = count_groups(settings)
    seconds, group = draw.choice(EVENTS[name].seconds), draw.randrange(settings["masters"])
    lines = [f"after {draw.randint(5, 15)} {name} {seconds} master {group}"]
    if draw.random() < 0.3:
        lines.append("during 0 late-start 2")
    return format_day(settings, lines)


def draw_day(seed, servers, fixed):
    """fixed: for some settings, the values to draw from instead."""
    settings = {name: random.Random(f"{seed} {name}").choice(values)
                for name, values in {"seed": [seed], "server": servers, **SETTINGS, **fixed}.items()}
    if settings.get("remedy", "none") != "none":
        return draw_sick_day(seed, settings, fixed)
    draw, kind = random.Random(seed), settings["kind"]
    settings["masters"] = count_groups(settings)
    lines = list(draw_events(draw, kind, settings["masters"]))
    if name := draw.choice([None, None, *INTERRUPTIONS]):
        position = 1 if name == "late-start" else draw.randint(1, len(lines))
        lines.insert(position, f"during {draw.randint(0, 10)} {name} {draw.choice((4, 20, 45, 60))}")
    return format_day(settings, lines)


def read_day(text, name="day"):
    """Returns the settings and the lines of events."""
    settings, lines = dict(DEFAULTS), []
    for number, row in enumerate(text.splitlines(), 1):
        words = [int(word) if word.isdecimal() else word for word in row.partition("#")[0].split()]
        try:
            if 4 <= len(words) <= 6:
                lines.append(read_event(words, settings))
            elif len(words) == 2 and not lines:
                check_setting(*words)
                settings[words[0]] = words[1]
            elif words:
                raise ValueError("expected settings, and then: after|during DELAY EVENT SECONDS [ROLE [GROUP]]")
        except ValueError as error:
            raise ValueError(f"{name}, line {number}: {error}") from None
    return {**settings, "masters": count_groups(settings)}, lines


def count_groups(settings):
    return {"cluster": 3, "standalone": 1}.get(settings["kind"], int(settings["masters"]))


def expect(word, choices):
    if word not in choices:
        raise ValueError(f"'{word}' is not one of: {', '.join(map(str, dict.fromkeys(choices)))}")


def expect_number(word):
    if not str(word).isdecimal():
        raise ValueError(f"'{word}' is not a whole number")


def check_setting(name, value):
    expect(name, DEFAULTS)
    if isinstance(DEFAULTS[name], int):
        expect_number(value)
    elif name in SETTINGS:
        expect(value, SETTINGS[name])
    elif name == "remedy":
        expect(value, REMEDIES)
    elif name == "ending":
        expect(value, ENDINGS)


def read_event(words, settings):
    line, kind = Line(*words), settings["kind"]
    expect(line.start, ("after", "during"))
    expect_number(line.delay)
    expect(line.name, [*(name for name, event in EVENTS.items() if kind in event.kinds), *INTERRUPTIONS])
    expect_number(line.seconds)
    if line.name in SICKNESSES and settings["remedy"] == "none":
        raise ValueError(f"{line.name} needs a remedy")
    roles = roles_of(line.name, kind) if line.name in EVENTS else ["master"]
    line = line._replace(role=line.role or roles[0])
    expect(line.role, roles)
    expect(line.group, range(count_groups(settings)))
    return line
