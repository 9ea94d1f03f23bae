"""Runs the program under test: as a command on the bastion, through a SOCKS proxy, or on the screen through ssh -t."""
import contextlib
import os
import re
import subprocess
import sys
import time
from pathlib import Path

import credentials
import ssh
from network import on

LOG = Path("redoubt.log")
# The log line that ends a failover action: any stage but the intermediate ones.
OUTCOME = re.compile(r"action \d+, (?:failover|switchover) (?!sent|accepted)\w.*")


class Command:
    """redoubt without a screen, on the bastion. All its invocations in a lab share one HOME."""

    host = "bastion"
    options = ()
    home, log, output_name = "home", LOG, "switchover"

    def __init__(self, spec, deployment):
        self.spec, self.deployment = spec, deployment
        self.process = None
        Path(self.home, "run").mkdir(mode=0o700, parents=True, exist_ok=True)
        self.log.touch(0o600)

    def command(self, *options):
        home = Path(self.home).resolve()
        return ["env", f"HOME={home}", f"XDG_RUNTIME_DIR={home}/run", "LC_ALL=C.UTF-8", self.spec.redoubt,
                "--config", "/dev/null", "--rewrite-config", "try", *credentials.redoubt_options(self.spec),
                *self.options, *map(str, options), self.deployment.target]

    def run(self, name, *options, seconds=120):
        """Run to the end, with the output in NAME.out. Returns the status (None after a timeout) and the output."""
        path = Path(f"{name}.out")
        with path.open("w") as output:
            try:
                status = subprocess.call(on(self.host, *self.command(*options)), stdin=subprocess.DEVNULL,
                                         stdout=output, stderr=output, timeout=seconds)
            except subprocess.TimeoutExpired:
                status = None
        return status, path.read_text()

    def start_switchover(self, master, replica=None):
        choice = ["--to", replica.address] if replica else []
        command = self.command("--log", self.log, "--switchover", self.name_of(master), "--yes", *choice)
        with open(f"{self.output_name}.out", "w") as output, open(f"{self.output_name}.err", "w") as errors:
            self.process = subprocess.Popen(on(self.host, *command), stdin=subprocess.DEVNULL, stdout=output,
                                            stderr=errors)

    def name_of(self, master):
        return self.deployment.name_of(master)

    def status(self):
        """None while redoubt runs; negative if a signal ended it."""
        return self.process.poll()

    def has_ended(self):
        return self.status() is not None

    def closing_line(self):
        return last_line(Path(f"{self.output_name}.out").read_text())

    def output(self):
        """What the operator has seen, for the report of a failed run."""
        return Path(f"{self.output_name}.out").read_text() + Path(f"{self.output_name}.err").read_text()

    def processes(self):
        """The ids of redoubt and its guard. /proc shows only this lab's PID namespace."""
        found = []
        for entry in Path("/proc").glob("[0-9]*"):
            with contextlib.suppress(OSError):
                if os.readlink(entry / "exe") == self.spec.redoubt:
                    found.append(int(entry.name))
        return found


class Operator(Command):
    """redoubt as USER@HOST, with that account's own state directory."""

    def __init__(self, spec, deployment, user="alice", host="bastion", output_name=None):
        self.user, self.host = user, host
        self.home = self.identity = f"{user}@{host}"
        if output_name:
            self.output_name, self.log = output_name, Path(f"{output_name}.log")
        super().__init__(spec, deployment)

    def command(self, *options):
        return ["unshare", "--uts", "sh", "-c", 'hostname "$0" && exec "$@"', self.host,
                "env", "-u", "SUDO_USER", f"USER={self.user}", f"LOGNAME={self.user}", *super().command(*options)]

    def name_of(self, master):
        """An operator who came late with the master's name would rightly get a second switchover."""
        return master.address if self.spec.second else super().name_of(master)


class ProxiedCommand(Command):
    """redoubt without a screen, on the laptop."""

    host = "laptop"
    options = ("--proxy", f"socks5://{ssh.PROXY_ADDRESS}")

    def __init__(self, spec, deployment):
        super().__init__(spec, deployment)
        ssh.start_server(spec)
        self.proxy = ssh.Proxy(spec)


class Screen(Command):
    """The switchover is started with the key f. Its closing line is the outcome in --log."""

    status_file = Path("status")

    def start_switchover(self, master, replica=None):
        ssh.start_server(self.spec)
        wrapper = [sys.executable, "-S", str(Path(__file__).with_name("record_status.py"))]
        self.terminal = ssh.Terminal(
            self.spec, [*wrapper, str(self.status_file.resolve()), *self.command("--log", LOG.resolve())])
        count = len(self.deployment.nodes)
        self.terminal.expect(rf"(?s)\b{count}/{count} nodes up.* OK ")
        if replica:
            self.terminal.press("-l", f":node {replica.address}")
            self.terminal.press("Enter")
            self.terminal.expect(rf"┌ Node +{re.escape(replica.address)} ")
        self.terminal.press("f")
        self.terminal.expect("Type .* to go ahead|Type .*, then Enter")
        time.sleep(1 + 4 * self.spec.rtt / 1000)  # an operator reads the dialog while redoubt tests its permissions
        name = self.terminal.expect(r"Type (\S+)( to go ahead|, then Enter)")[1]
        self.terminal.press("-l", name)
        # redoubt rejects an Enter that arrives before the name was drawn, because it may be part of a paste.
        self.terminal.expect(rf"│ > {re.escape(name)} ")
        self.terminal.press("Enter")

    def status(self):
        return int(self.status_file.read_text()) if self.status_file.exists() else None

    def has_ended(self):
        return super().has_ended() or bool(self.closing_line())

    def closing_line(self):
        return last_line("\n".join(OUTCOME.findall(LOG.read_text())))

    def output(self):
        with contextlib.suppress(subprocess.CalledProcessError):  # the fault may have closed the terminal
            return LOG.read_text() + self.terminal.capture()
        return LOG.read_text()


def last_line(text):
    return text.strip().rpartition("\n")[2]
