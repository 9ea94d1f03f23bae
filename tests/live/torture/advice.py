"""What the torture's operator does outside redoubt: the site of tests/lab/plan_steps.py, on the demo's servers."""
import re
import shutil
import time

from demo import HOST, NAME, SECRETS
from mending import SETTINGS, WATCHED, free_disk
from writers import FELT

FIXES = {}


class Wrong(Exception):
    """The step should not have been in the plan."""


def port_of(address):
    return int(address.rpartition(":")[2])


class Hands:
    def __init__(self, stage):
        self.stage, self.demo = stage, stage.demo

    def truth(self, address):
        port = port_of(address)
        return ["gone", "off"] if port in self.stage.replaced else ["off"] if self.demo.state(port) == "down" else []

    def has_restarted_unseen(self, address):
        return False  # the demo cuts off no host

    def send(self, address, argv):
        return self.demo.tell(port_of(address), *argv) is not None

    def keep_files(self, _address, _line):
        """The drill runs these lines; the torture judges no files."""
        return True

    def start(self, address, options):
        port = port_of(address)
        if port in self.stage.replaced:
            raise Wrong(f"{port} has returned at a new address")
        if is_down := self.demo.state(port) == "down":
            self.demo.edit(port, **dict(option.strip().split(" ", 1) for option in " ".join(options).split("--")[1:]))
            self.demo.do("start", port)
        return is_down

    def stop(self, address):
        self.demo.do("kill", port_of(address))
        return True

    def back_up(self, address, _held):
        port = port_of(address)
        if self.demo.state(port) not in ("running", "down"):
            return False
        time.sleep(1)  # for the step's BGSAVE
        shutil.copytree(self.demo.folder(port), FELT.parent / f"backup-{port}", dirs_exist_ok=True,
                        ignore=shutil.ignore_patterns("temp*"))
        return True

    def reconnect(self, _address, _held):
        """The incident decides how long a server hangs."""
        return False

    def fix(self, address, problem):
        for remedy in FIXES.get(problem, ()):
            remedy(self, port_of(address))
        return problem in FIXES


def fixes(*problems):
    def add(remedy):
        for problem in problems:
            FIXES.setdefault(problem, []).append(remedy)
        return remedy

    return add


def restores(*names):
    return lambda h, port: h.demo.config(port, **{name: SETTINGS[name] for name in names})


fixes("out-of-memory", "memory-short", "next-is-worse", "keys-missing")(
    restores("maxmemory", "replica-ignore-maxmemory"))
fixes("replicas-few", "next-is-worse")(restores("min-replicas-to-write"))
fixes("full")(restores("maxclients"))
fixes("cut-off")(restores("masterauth"))
fixes("no-candidate", "not-promotable")(restores("replica-priority", "cluster-replica-no-failover"))
fixes("blocked")(lambda h, port: h.demo.tell(port, "script", "kill"))
fixes("paused")(lambda h, port: h.demo.tell(port, "client", "unpause"))


@fixes("cannot-save", "rewrite-fails", "disk-fails", "disk-bars", "replica-disk")
def make_room(h, port):
    free_disk(h.demo, port)


@fixes("password-refused")
def set_auth_pass(h, _):
    for port in h.demo.sentinels:
        h.demo.tell(port, "sentinel", "set", NAME, "auth-pass", SECRETS["data"])


@fixes("failovers-needless")
def raise_down_after(h, _):
    for port in h.demo.sentinels:
        h.demo.tell(port, "sentinel", "set", NAME, "down-after-milliseconds", 10000)


@fixes("not-watching")
def monitor(h, port):
    h.demo.tell(port, "sentinel", "monitor", NAME, HOST, h.demo.masters()["b"], 2)
    h.demo.tell(port, "sentinel", "set", NAME, *WATCHED)


@fixes("buffers")
def close_client(h, port):
    clients = re.findall(r"^id=(\d+) .* omem=(\d+)", h.demo.ask(port, "client", "list") or "", re.MULTILINE)
    h.demo.tell(port, "client", "kill", "id", max(clients, key=lambda client: int(client[1]), default=[0])[0])


@fixes("redirects-nowhere")
def redirect_to_addresses(h, _):
    for port in h.demo.data:
        restores("cluster-preferred-endpoint-type")(h, port)
    time.sleep(1)
    (FELT / f"restart-{h.demo.kind}").touch()


@fixes("writes-to-replica")
def send_clients(h, _):
    h.stage.pinned = h.demo.masters()[h.stage.tag]


@fixes("wrong-logins", "no-logins")
def correct_password(h, _):
    h.stage.password = SECRETS["data"]


@fixes("slow-command", "slow-again")
def stop_report(h, _):
    h.stage.reports = False
