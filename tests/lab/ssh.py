"""sshd on the bastion, and the laptop's two ways to use it: a terminal session and a SOCKS proxy."""
import os
import re
import shlex
import signal
import subprocess
from pathlib import Path

from network import BASTION, on
from waiting import require

PROXY_ADDRESS = "127.0.0.1:1080"


def start_server(spec):
    Path("/run/sshd").mkdir()
    Path("sshd.conf").write_text(f"""ListenAddress {BASTION}
HostKey {spec.shared}/ssh_host
AuthorizedKeysFile {spec.shared}/ssh_user.pub
AuthenticationMethods publickey
StrictModes no
PermitUserRC no
PidFile none
SetEnv HOME={Path("home").resolve()}
""")
    log = Path("sshd.log").resolve()
    subprocess.Popen(on("bastion", spec.sshd, "-D", "-f", Path("sshd.conf").resolve(), "-E", log))
    require("sshd listens", lambda: "Server listening" in log.read_text(), interval=0.05)


def _client(spec, *options):
    settings = ("BatchMode=yes", "IdentityAgent=none", "IdentitiesOnly=yes", "KexAlgorithms=curve25519-sha256",
                "UpdateHostKeys=no", f"UserKnownHostsFile={spec.shared}/known_hosts")
    return on("laptop", "ssh", "-F", "none", "-i", f"{spec.shared}/ssh_user", *(f"-o{item}" for item in settings),
              *options, BASTION)


class Proxy:
    """ssh -D"""

    def __init__(self, spec):
        self.command = _client(spec, "-N", "-D", PROXY_ADDRESS, "-oExitOnForwardFailure=yes")
        self.start()

    def start(self):
        self.process = subprocess.Popen(self.command, stdin=subprocess.DEVNULL)
        require("the SOCKS proxy listens", lambda: subprocess.check_output(on("laptop", "ss", "-Hlt")))

    def kill(self):
        self.process.kill()


class Terminal:
    """ssh -t COMMAND in a tmux window."""

    def __init__(self, spec, command):
        client = _client(spec, "-t") + ["exec " + shlex.join(command)]
        self.client_pid = int(self._tmux("-f", "/dev/null", "new-session", "-d", "-x", "140", "-y", "50",
                                         "-P", "-F", "#{pane_pid}", *client))

    def expect(self, pattern):
        return require(f"the screen shows /{pattern}/", lambda: re.search(pattern, self.capture()), 40, 0.3)

    def capture(self):
        """The screen's text. The file `screen` keeps the last capture."""
        text = self._tmux("capture-pane", "-p")
        Path("screen").write_text(text)
        return text

    def press(self, *keys):
        self._tmux("send-keys", *keys)

    def kill(self):
        os.kill(self.client_pid, signal.SIGKILL)

    @staticmethod
    def _tmux(*arguments):
        return subprocess.check_output(["tmux", "-u", "-S", "/run/tmux", *arguments], text=True)
