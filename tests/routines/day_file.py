"""Draws a day from a seed, and reads its text file. docs/dev/testing.md describes the file."""
import random
from collections import namedtuple

from day_events import EVENTS, INTERRUPTIONS

# The first value is the default. A repeated value is drawn more often.
SETTINGS = {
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
DEFAULTS = {"seed": 0, "server": "any", "check-every": 20, "aftermath": 45,
            **{name: values[0] for name, values in SETTINGS.items()}}
ROLES = ("master", "replica", "sentinel")

Line = namedtuple("Line", "start delay name seconds role group", defaults=("master", 0))


def draw_events(draw, kind, groups):
    names = [name for name, event in EVENTS.items() if kind in event.kinds for _ in range(event.weight)]
    for index in range(draw.randint(4, 6)):
        name = draw.choice(names)
        role = draw.choice([role for role in EVENTS[name].roles if role != "sentinel" or kind == "sentinel"])
        start = f"during {draw.randint(2, 35)}" if index and draw.random() < 0.3 else f"after {draw.randint(5, 15)}"
        yield f"{start} {name} {draw.choice(EVENTS[name].seconds)} {role} {draw.choice([0, *range(groups)])}"


def draw_day(seed, servers, fixed):
    """fixed: for some settings, the values to draw from instead."""
    settings = {name: random.Random(f"{seed} {name}").choice(values)
                for name, values in {"seed": [seed], "server": servers, **SETTINGS, **fixed}.items()}
    draw, kind = random.Random(seed), settings["kind"]
    settings["masters"] = {"cluster": 3, "standalone": 1}.get(kind, int(settings["masters"]))
    lines = list(draw_events(draw, kind, settings["masters"]))
    if name := draw.choice([None, None, *INTERRUPTIONS]):
        position = 1 if name == "late-start" else draw.randint(1, len(lines))
        lines.insert(position, f"during {draw.randint(0, 10)} {name} {draw.choice((4, 20, 45, 60))}")
    return "".join(f"{name} {value}\n" for name, value in settings.items()) + "\n" + "\n".join(lines) + "\n"


def read_day(text):
    """Returns the settings and the lines of events."""
    settings, lines = dict(DEFAULTS), []
    for row in text.splitlines():
        words = [int(word) if word.isdigit() else word for word in row.partition("#")[0].split()]
        if len(words) == 2 and isinstance(words[1], type(DEFAULTS.get(words[0]))) and (
                isinstance(words[1], int) or words[1] in SETTINGS.get(words[0], words)):
            settings[words[0]] = words[1]
        elif 4 <= len(words) <= 6 and is_valid(line := Line(*words), settings):
            lines.append(line)
        elif words:
            raise ValueError(f"invalid line: {row}")
    return settings, lines


def is_valid(line, settings):
    groups = range(3 if settings["kind"] == "cluster" else settings["masters"])
    return (line.start in ("after", "during") and line.name in {**EVENTS, **INTERRUPTIONS} and line.role in ROLES
            and isinstance(line.delay, int) and isinstance(line.seconds, int) and line.group in groups)
