"""Does literally what "to do" on line 2 says, where that is mechanical. A new kind of advice is a function with @rule."""
import re
import shutil
import time

from demo import HOST, NAME, SECRETS
from mending import WATCHED, free_disk
from writers import FELT

RULES = []
PORTS = r"((?:\d{4,5}(?:, | or | and )?)+)"
FOR_A_PERSON = re.compile(r"(?i)(if |in its code|check|see why|find|ACL LOG|restore a backup|copy the append|upgrade|spread the|decide|"
                          r"see ACL LOG|start or repair)")


class Refused(Exception):
    """The advice is understood, but cannot be carried out."""


class Wrong(Refused):
    """The advice should not have been given."""


def rule(pattern, moves_master=False):
    def add(function):
        RULES.append((re.compile(pattern, re.IGNORECASE), function, moves_master))
        return function

    return add


def todo_of(line):
    return line.replace(f"{HOST}:", "").partition("to do: ")[2].split("  ")[0].strip()


def steps_of(way):
    """Return a (match, function, moves_master) for each step that is understood, and the text of the others."""
    known, unknown = [], []
    for step in re.split(r"; |,? then |, and (?=[a-zA-Z:])", way):
        found = [(match, *rest) for pattern, *rest in RULES if (match := pattern.match(step))]
        known += found[:1]
        unknown += [] if found else [step]
    return known, unknown


def choose(todo, dice):
    """Return steps_of() one of the ways that the advice offers, one that is understood if there is any."""
    ways = [steps_of(way) for way in re.split(r", or ", todo)]
    return dice.choice([way for way in ways if way[0]] or ways)


class Hands:
    """Carries out the steps of one advice."""

    def __init__(self, stage, screen, line):
        self.stage, self.demo, self.screen, self.line, self.sheets = stage, stage.demo, screen, line, []

    def ports(self, text, among=None):
        return [port for port in map(int, re.findall(r"\b\d{4,5}\b", text)) if port in (among or self.demo.ports)]

    def server(self, match):
        """Return the server that a reader takes to be meant: the one in the step, else the first on the line."""
        ports = self.ports(match.string, self.demo.data) or self.ports(self.line, self.demo.data)
        if not ports:
            raise Refused("it names no server")
        return ports[0]

    def tell(self, ports, *words):
        if not any([self.demo.tell(port, *words) is not None for port in ports]):
            raise Refused(f"{' '.join(map(str, words[:2]))} fails at {ports}")

    def confirm(self):
        confirmed, *sheets = self.screen.confirm()
        self.sheets += sheets
        if not confirmed:
            why = re.search(r"(Cannot be done now|Not now|not sent)[^│]*", sheets[-1])
            raise Refused(why[0].strip() if why else "no sheet could be confirmed")


@rule(rf"start (?:Sentinels? )?{PORTS}(?:.*? as (?:a )?replicas? of (\d+))?", moves_master=True)
def start(h, match):
    ports = h.ports(match[1])
    if replaced := h.stage.replaced.intersection(ports):
        raise Wrong(f"{replaced} has returned at a new address")
    if match[2] and set(ports) & set(h.demo.sentinels) and "(" not in match.string:
        raise Refused("a Sentinel cannot be a replica")
    for port in [h.stage.dice.choice(ports)] if " or " in match[1] else ports:
        if h.demo.state(port) != "down":
            raise Refused(f"{port} is {h.demo.state(port)}")
        if match[2] and port not in h.demo.sentinels:
            h.demo.edit(port, replicaof=f"{HOST} {match[2]}")
        h.demo.do("start", port)


@rule(r"back up the AOF of (\d+)")
def copy_file(h, match):
    folder = h.demo.folder(int(match[1]))
    shutil.copytree(folder / "appendonlydir", FELT.parent / f"aof-{match[1]}", dirs_exist_ok=True)


@rule(r"(?:stop|kill) (\d{4,5})", moves_master=True)
def stop(h, match):
    h.demo.do("kill", int(match[1]))


@rule(r"press ([fa])\b", moves_master=True)
def press(h, match):
    h.screen.keys(match[1])
    if match[1] == "a":  # the menu opens on what is advised
        time.sleep(0.8)
        h.screen.keys("Enter")
    h.confirm()


@rule(r"fail over manually|promote \d+$", moves_master=True)
def fail_over(h, _):
    """The key is not named while an earlier step still has to unblock the dialog."""
    h.screen.keys("f")
    h.confirm()


@rule(r"(?!if gone)(?:.*?type |.*\()?(:[a-z].*)")
@rule(r"type (:repoint)", moves_master=True)
def type_commands(h, match):
    for line in re.findall(r":[a-z][a-z-]+(?: [a-z-]+ \d+)?", match[1]):
        h.screen.keys("-l", line)
        time.sleep(0.3)
        h.screen.keys("Enter")
        h.confirm()


@rule(r"wait\b")
def wait(*_):
    """oncall.py looks whether something comes of it."""


@rule(r"CONFIG SET ([a-z-]+) (?!at |on )(\w+)|(?:set )?(cluster-preferred-endpoint-type) (ip)")
def config_set(h, match):
    everywhere = match[3] or re.search(r"\b(each|every|all)\b", match.string)
    ports = h.demo.data if everywhere else h.ports(match.string[match.end():], h.demo.data) or [h.server(match)]
    h.tell(ports, "config", "set", match[1] or match[3], match[2] or match[4])


@rule(r"(?:at \d+: )?(raise|lower) (?:its |the |\d+'s )?(maxmemory|maxclients|min-replicas-to-write)")
def change_limit(h, match):
    h.tell([h.server(match)], "config", "set", match[2], {"maxmemory": "128mb", "maxclients": 2000}.get(match[2], 0))


@rule(r"force a full resync", moves_master=True)
def copy_again(h, match):
    port = h.server(match)
    master = h.demo.info(port, "replication").get("master_port")
    if h.demo.kind == "cluster" or not master:
        raise Refused("REPLICAOF is not possible there")
    h.demo.ask_all(port, [("replicaof", "no", "one"), ("set", "new-history", 1), ("replicaof", HOST, master)])


@rule(r"restart it without its data files", moves_master=True)
def restart_empty(h, match):
    port = h.server(match)
    h.demo.do("kill", port)
    h.stage.wipe(port)
    h.demo.do("start", port)


@rule(r"raise down-after")
def raise_down_after(h, _):
    h.tell(h.demo.sentinels, "sentinel", "set", NAME, "down-after-milliseconds", 10000)


@rule(r"SENTINEL SET \S+ (auth-pass|quorum(?= (\d+)))")
def sentinel_set(h, match):
    h.tell(h.demo.sentinels, "sentinel", "set", NAME, match[1], match[2] or SECRETS["data"])


@rule(r"SENTINEL MONITOR it there")
def monitor(h, _):
    ports = h.ports(h.line, h.demo.sentinels)[:1]
    h.tell(ports, "sentinel", "monitor", NAME, HOST, h.demo.masters()["b"], 2)
    h.tell(ports, "sentinel", "set", NAME, *WATCHED)


@rule(r"(REPLICAOF NO ONE)\b", moves_master=True)
@rule(r"(?:end it by )?(SCRIPT KILL|FUNCTION KILL|CLIENT KILL ADDR [\d.:]+|CLIENT UNPAUSE|FAILOVER ABORT|BGSAVE|BGREWRITEAOF|CONFIG REWRITE)\b")
def command(h, match):
    h.tell([h.server(match)], *re.sub(r"ADDR (\d+)$", rf"ADDR {HOST}:\1", match[1]).split())  # todo_of() drops the host


@rule(r"(?:at (\d+): )?CLUSTER MEET(.*)")
def meet(h, match):
    port = int(match[1]) if match[1] else (h.ports(h.line, h.demo.data) or [h.server(match)])[0]
    others = h.ports(match[2]) or [other for other in h.demo.data if h.demo.state(other) == "running"]
    h.tell([port], "cluster", "meet", HOST, next((other for other in others if other != port), h.stage.master))


@rule(r"CLUSTER FAILOVER FORCE at (\d+)", moves_master=True)
def force(h, match):
    h.tell([int(match[1])], "cluster", "failover", "force")


@rule(r"close the client with the highest (tot-mem|omem)")
def close_client(h, match):
    port = h.server(match)
    clients = re.findall(rf"^id=(\d+) .* {match[1]}=(\d+)", h.demo.ask(port, "client", "list") or "", re.MULTILINE)
    h.tell([port], "client", "kill", "id", max(clients, key=lambda client: int(client[1]), default=[0])[0])


@rule(r"make room on (?:its|the) disk")
def make_room(h, match):
    free_disk(h.demo, h.server(match))


@rule(r"(?:send|point) .*?(?:to|at) (?:(\d{4,5})|the master)")
def send_clients(h, match):
    h.stage.pinned = int(match[1]) if match[1] else h.demo.masters()[h.stage.tag]


@rule(r"restart clients that still fail")
def restart_clients(h, _):
    time.sleep(1)
    (FELT / f"restart-{h.demo.kind}").touch()


@rule(r"correct the password|give it the password")
def correct_password(h, _):
    h.stage.password = SECRETS["data"]


@rule(r"stop (?:the KEYS client|(?:client )?report)")
def stop_report(h, _):
    h.stage.reports = False
