"""What the entry points share: common options, prerequisites, and labs that run side by side."""
import argparse
import json
import os
import shutil
import signal
import subprocess
import sys
import tempfile
import time
from pathlib import Path

import credentials
from servers import KINDS

HERE = Path(__file__).resolve().parent
SOURCE = HERE.parents[1]
# A lab dies with the runner, and all its processes die with its process 1.
ISOLATE = ["setpriv", "--pdeathsig", "KILL", "unshare", "--net", "--pid", "--mount-proc", "--fork", "--kill-child"]
PATH = os.environ["PATH"] + ":/usr/sbin:/sbin"
TOOLS = ("setpriv", "unshare", "nsenter", "mount", "ip", "ss", "openssl", "ssh", "ssh-keygen", "sshd", "tmux", "node")
STAGGER = 1.5  # seconds between two starts; a lab needs most of its CPU time during setup


def list_of(choices):
    def parse(text):
        for item in text.split(","):
            if item not in choices:
                raise argparse.ArgumentTypeError(f"{item} is not one of {', '.join(choices)}")
        return text.split(",")

    return parse


def option_parser(description, jobs):
    parser = argparse.ArgumentParser(description=description)
    parser.add_argument("--redoubt", default=os.environ.get("REDOUBT", SOURCE / "build/redoubt"), metavar="FILE",
                        help="the program under test; default $REDOUBT, or build/redoubt")
    parser.add_argument("--server", default=shutil.which("redis-server") or "valkey-server", metavar="FILE",
                        help="redis-server or valkey-server, 7.0 or later, with TLS")
    parser.add_argument("--kinds", type=list_of(KINDS), default=KINDS, help=",".join(KINDS))
    parser.add_argument("--acl", choices=credentials.ACL_PROFILES, default="full",
                        help="blocks of docs/security.md for redoubt's user; default %(default)s; full is "
                        + ", ".join(credentials.ACL_PROFILES["full"]))
    parser.add_argument("--jobs", type=int, default=jobs, help=f"labs that run side by side; default {jobs}")
    parser.add_argument("--keep", action="store_true", help="keep the directories of passed runs too")
    return parser


def skip(reason):
    print(f"# skip the lab: {reason}")
    sys.exit(77)


def _succeeds(*command, **options):
    try:
        return subprocess.run(command, stdin=subprocess.DEVNULL, capture_output=True, **options).returncode == 0
    except FileNotFoundError:
        return False


def find_libraries(redoubt, environment):
    """Returns a Python that has redis-py. ioredis comes from NODE_PATH, or is installed beside redoubt once."""
    pythons = [python for python in (sys.executable, "/usr/bin/python3")
               if _succeeds(python, "-c", "import redis.cluster")]
    if not pythons:
        skip("redis-py 4.1 or later is not installed")
    if not _succeeds("node", "-e", "require('ioredis')", cwd=HERE):
        prefix = Path(shutil.which(redoubt)).resolve().parent / "lab-modules"
        if not (prefix / "node_modules/ioredis").is_dir() and not _succeeds(
                "npm", "install", "--prefix", prefix, "--no-audit", "--no-fund", "ioredis"):
            skip("npm could not install ioredis")
        environment["NODE_PATH"] = str(prefix / "node_modules")
    return pythons[0]


class Runner:
    def __init__(self, options):
        sys.stdout.reconfigure(line_buffering=True)
        self.options = options
        self.passed = self.failed = 0
        self.environment = {name: value for name, value in os.environ.items()
                            if not name.startswith(("XDG_", "REDOUBT_", "REDISCLI_", "TMUX", "SSH_"))}
        self.environment.update(PATH=PATH, LC_ALL="C.UTF-8", TZ="UTC", PYTHONDONTWRITEBYTECODE="1")
        for program in (options.redoubt, options.server):
            if not shutil.which(program):
                sys.exit(f"{program} is not an executable file")
        self._check_system()
        python = find_libraries(options.redoubt, self.environment)
        self.work = Path(tempfile.mkdtemp(prefix="redoubt-lab-")).resolve()
        shared = self.work / "shared"
        shared.mkdir()
        credentials.create(shared)
        # Copies, so that a build or an edit does not change what later labs test.
        redoubt = shutil.copy(shutil.which(options.redoubt), shared / "redoubt")
        self.common = {
            "shared": str(shared), "redoubt": str(redoubt), "python": python, "sshd": shutil.which("sshd", path=PATH),
            "server": os.path.abspath(shutil.which(options.server)), "acl": options.acl,
            "tls": True, "passwords": "acl", "acl_document": shutil.copy(SOURCE / "docs/security.md", shared),
            "can_repair": b"--repair" in subprocess.check_output([redoubt, "--help"])}
        print("#", subprocess.check_output([options.server, "--version"], text=True).strip())

    def _check_system(self):
        if os.geteuid() != 0:
            skip("it needs root")
        for tool in TOOLS:
            if not shutil.which(tool, path=PATH):
                skip(f"{tool} is not installed")
        probe = "mount -t tmpfs lab /run && ip netns add a && ip tuntap add mode tun && ip link add type veth" \
                " && ip link add type bridge && echo 1 >/proc/sys/net/ipv4/ip_forward"
        if not _succeeds(*ISOLATE, "sh", "-c", probe, env=self.environment):
            skip("it cannot create namespaces with TUN, veth and bridge devices")

    def run(self, module, specs, seconds):
        """Run a lab for each item of {name: spec}, in that order. Yields (name, result) as the labs end."""
        for number in (signal.SIGINT, signal.SIGTERM, signal.SIGHUP):
            signal.signal(number, lambda number, _: sys.exit(128 + number))
        waiting, running, next_start = list(specs), {}, 0
        while waiting or running:
            if waiting and len(running) < self.options.jobs and time.monotonic() >= next_start:
                name = waiting.pop(0)
                running[name] = self._start(module, name, specs[name]), time.monotonic()
                next_start = time.monotonic() + STAGGER
            time.sleep(0.25)
            for name, (process, start) in list(running.items()):
                elapsed = time.monotonic() - start
                if elapsed > seconds:
                    process.kill()
                if process.poll() is not None:
                    del running[name]
                    path = self._directory(name) / "result.json"
                    result = json.loads(path.read_text()) if path.exists() else {
                        "error": f"the lab ended after {elapsed:.0f} s without a result"}
                    yield name, {**result, "seconds": elapsed}

    def report(self, name, summary, failures, details=()):
        print(f"{'not ok' if failures else 'ok'} - {name}: {summary}")
        for line in "\n".join([*failures, *details]).splitlines():
            print(f"# {line}")
        self.failed += bool(failures)
        self.passed += not failures
        if failures or self.options.keep:
            print(f"# kept {self._directory(name)}")
        else:
            shutil.rmtree(self._directory(name))

    def finish(self):
        if not self.failed and not self.options.keep:
            shutil.rmtree(self.work)
        print(f"# {self.passed} passed, {self.failed} failed")
        sys.exit(1 if self.failed else 0)

    def _directory(self, name):
        return self.work / name.replace("/", ".")

    def _start(self, module, name, spec):
        directory = self._directory(name)
        directory.mkdir()
        (directory / "spec.json").write_text(json.dumps({**self.common, **spec}))
        with open(directory / "lab.out", "w") as output:
            return subprocess.Popen([*ISOLATE, sys.executable, HERE / "inside.py", module], cwd=directory,
                                    env=self.environment, stdin=subprocess.DEVNULL, stdout=output, stderr=output)


def print_table(rows):
    widths = [max(len(str(cell)) for cell in column) for column in zip(*rows)]
    print("#")
    for row in rows:
        print("#", "  ".join(str(cell).ljust(width) for cell, width in zip(row, widths)).rstrip())
