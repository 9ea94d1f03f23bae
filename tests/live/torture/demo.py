"""The servers of one deployment of a running demo: asks them, kills and starts them, and edits their files."""
import os
import pathlib
import re
import shutil
import signal
import socket
import subprocess
import time

import redis

FOLDER = pathlib.Path(os.environ["REDOUBT_DEMO"])
BREAK = pathlib.Path(__file__).resolve().parents[3] / "scripts" / "demo-break"
SECRETS = dict(line.split() for line in (FOLDER / "passwords").read_text().splitlines())
HOST, NAME = "127.0.0.1", "mymaster"
TAGS = {"sentinel": {"b": 3300}, "cluster": {"b": 3300, "c": 7365, "a": 15495}}  # hash tag: slot, one in each third


def now_ms():
    return round(time.time() * 1000)


def note(text):
    """Add a line to the torture's list of moves."""
    with open(os.environ["MOVES"], "a", encoding="utf-8") as moves:
        print(time.strftime("%T"), now_ms(), text, file=moves)


def nodes():
    """Return {port: (role at the start, pid, state)}."""
    rows = map(str.split, (FOLDER / "nodes.txt").read_text().splitlines())
    return {int(port): (role, int(pid), state) for port, role, pid, state in rows}


def ports_of(roles):
    return [port for port, (role, _, _) in nodes().items() if re.match(roles, role)]


def wait_for(seconds, condition):
    end = time.monotonic() + seconds
    while not (result := condition()) and time.monotonic() < end:
        time.sleep(0.3)
    return result


class Demo:
    def __init__(self, kind):
        self.kind, self.tags = kind, TAGS[kind]
        self.data = ports_of("cluster" if kind == "cluster" else "master|replica")
        self.sentinels = ports_of("sentinel") if kind == "sentinel" else []
        self.ports = self.data + self.sentinels
        self.moved = {}  # port: [program, process, state] of the servers that returned at a new address

    def connect(self, port, timeout=1.5):
        if port not in self.ports:
            raise redis.ConnectionError(f"{port} is no port of this demo")
        return redis.Connection(HOST, port, password=SECRETS["sentinel" if port in self.sentinels else "data"],
                                socket_timeout=timeout, decode_responses=True, encoding_errors="replace")

    def ask_all(self, port, commands, timeout=1.5):
        """Return the replies, with None for an error or no answer."""
        replies = []
        if self.state(port) == "running":
            link = self.connect(port, timeout)
            try:
                link.send_packed_command(link.pack_commands(commands))
                for _ in commands:
                    try:
                        replies.append(link.read_response())
                    except (redis.ResponseError, redis.BusyLoadingError):
                        replies.append(None)
            except (redis.RedisError, OSError, AttributeError, ValueError):
                pass
            link.disconnect()
        return replies + [None] * (len(commands) - len(replies))

    def ask(self, port, *words, timeout=1.5):
        return self.ask_all(port, [words], timeout)[0]

    def tell(self, port, *words, timeout=1.5):
        """Like ask(), for a command that changes something: it is noted."""
        reply = self.ask(port, *words, timeout=timeout)
        note(f"{self.kind}: {port}: {' '.join(map(str, words))}: {reply}".replace(SECRETS["data"], "PASSWORD"))
        return reply

    def config(self, port, **settings):
        for name, value in settings.items():
            self.tell(port, "config", "set", name.replace("_", "-"), value)

    def info(self, port, section="default"):
        return dict(line.split(":", 1) for line in (self.ask(port, "info", section) or "").splitlines() if ":" in line)

    def state(self, port):
        if port in self.moved:
            return self.moved[port][2]
        return nodes()[port][2] if port in self.ports else None

    def do(self, verb, *ports):
        """verb: kill, start, pause or resume."""
        for port in ports:
            if port in self.moved:
                self.control_moved(verb, port)
            elif port in self.ports:
                if verb == "start" and port in self.data and (self.folder(port) / "appendonlydir").exists():
                    self.edit(port, enable_debug_command="local")  # from 7.0 on, which has that folder
                subprocess.run([BREAK, verb, str(port)], capture_output=True, timeout=20, check=False)
                note(f"{self.kind}: {verb} {port}")

    def move(self, port, **settings):
        """Start a server that is down at a new port, with a copy of its files, as a rescheduled pod does."""
        with socket.socket() as own, socket.socket() as bus:
            own.bind((HOST, 0))
            bus.bind((HOST, 0))
            new, bus_port = own.getsockname()[1], bus.getsockname()[1]
        shutil.copytree(self.folder(port), self.folder(new))
        self.edit(new, port=new, dir=self.folder(new), cluster_port=bus_port if self.kind == "cluster" else None, **settings)
        self.moved[new] = [shutil.which("redis-server") or "valkey-server", None, "down"]
        self.data.append(new)
        self.ports.append(new)
        self.do("start", new)

    def control_moved(self, verb, port):
        program, process, state = self.moved[port]
        if verb == "start" and state == "down":
            process = subprocess.Popen(["setpriv", "--pdeathsig", "KILL", program, "./server.conf"], cwd=self.folder(port))
        elif verb != "start":
            process.send_signal({"kill": signal.SIGKILL, "pause": signal.SIGSTOP, "resume": signal.SIGCONT}[verb])
        if verb == "kill":
            process.wait()
        self.moved[port] = [program, process, {"kill": "down", "pause": "paused"}.get(verb, "running")]
        note(f"{self.kind}: {verb} {port}, a new address")

    def remove_moved(self):
        for port in list(self.moved):
            self.do("kill", port)
            shutil.rmtree(self.folder(port), ignore_errors=True)
            self.data.remove(port)
            self.ports.remove(port)
            del self.moved[port]

    def folder(self, port):
        return FOLDER / "nodes" / str(port)

    def edit(self, port, /, **settings):
        """Replace lines of a server's configuration file; None removes one."""
        file = self.folder(port) / "server.conf"
        settings = {name.replace("_", "-"): value for name, value in settings.items()}
        lines = [line for line in file.read_text().splitlines() if line.split(" ")[0] not in settings]
        lines += [f"{name} {value}" for name, value in settings.items() if value is not None]
        file.write_text("\n".join(lines) + "\n")

    def role(self, port):
        return (self.ask(port, "role") or [None])[0]

    def watched(self, sentinel):
        """Return the fields of SENTINEL MASTER."""
        words = self.ask(sentinel, "sentinel", "master", NAME) or []
        return dict(zip(words[::2], words[1::2]))

    def members(self, port):
        """Return the lines of CLUSTER NODES as lists of words."""
        return [line.split() for line in (self.ask(port, "cluster", "nodes") or "").splitlines()]

    def claims(self):
        """Return {tag: ports of the servers that answer and take themselves for its master}."""
        if self.kind == "sentinel":
            return {"b": [port for port in self.data if self.role(port) == "master"]}
        own = {port: line for port in self.data for line in self.members(port) if "myself" in line[2]}
        return {tag: [port for port, line in own.items() if has_slot(line, slot)] for tag, slot in self.tags.items()}

    def masters(self):
        """Return {tag: port of the master with the highest epoch}, whether it answers or not."""
        if self.kind == "sentinel":
            views = [view for view in map(self.watched, self.sentinels) if view]
            best = max(views, default=None, key=lambda view: (int(view["config-epoch"]), "failover" not in view["flags"]))
            return {"b": best and int(best["port"])}
        lines = [line for port in self.data for line in self.members(port)]
        return {tag: max(((int(line[6]), port_in(line)) for line in lines if has_slot(line, slot)), default=(0, None))[1]
                for tag, slot in self.tags.items()}

    def replicas(self, master):
        return [port for port in self.data if self.info(port, "replication").get("master_port") == str(master)]


def port_in(line):
    return int(re.search(r":(\d+)@", line[1])[1])


def ranges_of(line):
    return [range(int(ends[0]), int(ends[-1]) + 1) for ends in (word.split("-") for word in line[8:] if word[0] != "[")]


def slots_of(line):
    return {slot for slots in ranges_of(line) for slot in slots}


def has_slot(line, slot):
    return any(slot in slots for slots in ranges_of(line))
