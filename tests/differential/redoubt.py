"""A redoubt that watches and keeps the lost writes, and the commands that talk to it."""
import json
import os
import subprocess
import urllib.request

from oracle import Listing
from processes import SetupError, require


def json_lines(text):
    return [json.loads(line) for line in text.splitlines() if line.startswith("{") and line.endswith("}")]


class GiveBack:
    """One run of --give-back."""

    def __init__(self, process, output):
        self.process, self.output = process, output

    def is_running(self):
        return self.process.poll() is None

    def finish(self):
        self.status = self.process.wait(timeout=90)
        self.text = self.output.read_text(errors="replace")
        self.listing = Listing(json_lines(self.text))
        return self


class Redoubt:
    def __init__(self, sandbox, program, pair, label, is_legacy):
        self.sandbox, self.pair, self.label, self.runs = sandbox, pair, label, 0
        self.is_legacy = is_legacy
        home = sandbox.directory / label
        home.mkdir(mode=0o700)
        self.environment = {name: value for name, value in os.environ.items() if not name.endswith("_AUTH")}
        for name in ("HOME", "XDG_RUNTIME_DIR", "XDG_STATE_HOME", "XDG_CONFIG_HOME"):
            self.environment[name] = str(home)
        self.command = [program, "-c", "/dev/null"]
        self.port = sandbox.reserve_port()
        self.process = sandbox.start(
            self.command + ["--serve", f"127.0.0.1:{self.port}", "--log", f"{label}.events",
                            f"127.0.0.1:{pair.target_port}"] + ["--keep-writes"] * (not is_legacy),
            f"{label}.log", self.environment)

    def wait_until_watching(self):
        opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))

        def sees_both():
            with opener.open(f"http://127.0.0.1:{self.port}/metrics", timeout=10) as response:
                lines = response.read().decode().splitlines()
            return all(any(line.startswith("redis_up{") and f':{port}"' in line and line.endswith(" 1")
                           for line in lines) for port in (self.pair.old_port, self.pair.new_port))

        require("redoubt watches both servers", sees_both, interval=0.1)

    def lost_writes(self):
        result = subprocess.run(self.command + ["--lost-writes", "--format", "json"], env=self.environment,
                                stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=30)
        return (json_lines(result.stdout) or [{}])[-1]

    def wait_for_state(self, *states):
        try:
            require(f"the lost writes are {states[0]}", lambda: self.lost_writes().get("state") in states,
                    interval=0.15)
        except SetupError as error:
            events = (self.sandbox.directory / f"{self.label}.events").read_text(errors="replace").splitlines()
            raise SetupError(f"{error}; the {self.label} redoubt reports {self.lost_writes()} after {events[-12:]}")

    def apply(self):
        return self.give_back("--yes", *["--anyway"] * (not self.is_legacy))

    def give_back(self, *options):
        self.runs += 1
        output = f"{self.label}.give-back-{self.runs}"
        command = self.command + ["--give-back", self.pair.name, "--format", "json", *options]
        return GiveBack(self.sandbox.start(command, output, self.environment), self.sandbox.directory / output)
