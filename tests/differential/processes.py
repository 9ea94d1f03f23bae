"""The processes, ports and directory of one seed."""
import contextlib
import shutil
import socket
import subprocess
import sys
import tempfile
import time
from pathlib import Path

from connection import Connection, ServerError

sys.path.append(str(Path(__file__).resolve().parents[1] / "lab"))
from bus_protection import bus_settings  # noqa: E402

DIES_WITH_PARENT = ["setpriv", "--pdeathsig", "KILL"] if shutil.which("setpriv") else []


class SetupError(Exception):
    """The situation could not be staged. This says nothing about the give-back."""


def require(description, condition, seconds=40, interval=0.05):
    """Wait for a true result of condition(). Errors of servers that are still starting count as "not yet"."""
    deadline, last_error = time.monotonic() + seconds, ""
    while True:
        is_late = time.monotonic() >= deadline
        try:
            result = condition()
            if result:
                return result
        except (OSError, ServerError) as error:
            last_error = f" ({error})"
        if is_late:
            raise SetupError(f"not within {seconds} s: {description}{last_error}")
        time.sleep(interval)


class Sandbox(contextlib.ExitStack):
    """Stops everything that was started through it, and removes its directory unless `keep` is set."""

    def __init__(self, keep=False):
        super().__init__()
        self.directory = Path(tempfile.mkdtemp(prefix="redoubt-differential-"))
        if not keep:
            self.callback(shutil.rmtree, self.directory, ignore_errors=True)

    def reserve_port(self):
        """The socket stays bound without listening: the server can bind it too, but the kernel gives it to no other."""
        holder = self.enter_context(socket.socket())
        holder.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        holder.bind(("127.0.0.1", 0))
        return holder.getsockname()[1]

    def start(self, command, output, environment=None):
        with open(self.directory / output, "wb") as file:
            process = subprocess.Popen(DIES_WITH_PARENT + command, cwd=self.directory, env=environment,
                                       stdin=subprocess.DEVNULL, stdout=file, stderr=subprocess.STDOUT)
        self.callback(process.wait)
        self.callback(process.kill)
        return process

    def connect(self, port):
        return self.enter_context(contextlib.closing(Connection(port)))

    def start_server(self, program, name, settings, *options):
        """Start a server and return its port."""
        port, directory = self.reserve_port(), self.directory / name
        directory.mkdir(exist_ok=True)
        lines = ["bind 127.0.0.1", f"port {port}", f"dir {directory}", *settings, *bus_settings(program, settings)]
        (directory / "conf").write_text("\n".join(lines) + "\n")
        self.start([program, str(directory / "conf"), *options], f"{name}.log")
        require(f"the server '{name}' starts", lambda: self.connect(port), interval=0.02)
        return port
