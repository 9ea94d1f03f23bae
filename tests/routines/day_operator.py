"""The operator of a day: the access, the dashboard, its dialogs and interruptions, and new redoubts beside it."""
import re
import subprocess
import sys
import threading
import time
from pathlib import Path

from deployment import PATIENCE_S, Dashboard, dropping
from stage import BASTION, SENTINEL_PORT, Stage, wait_for  # deployment adds tests/live/reach to the path

# Ctrl-Z needs a shell with job control. Enter resumes the dashboard.
SHELL = ["sh", "-mc", '"$@"; while [ $? = 148 ]; do read -r line; fg; done', "sh"]
ASKS = r"Type (.+?) to go ahead"
MODES = 6
WITHOUT_NAMES = ["unshare", "--mount", "sh", "-c", 'umount /etc/hosts && exec "$@"', "sh"]


class Operator:
    def __init__(self, site):
        self.site, self.truth, self.access = site, site.truth, site.day["access"]
        self.dashboard, self.starts, self.dialogs, self.keyboard = None, 0, [], threading.RLock()
        self.only = None  # the one data node that the firewall admits
        if self.access == "peers" and site.kind == "sentinel":
            Stage.drop(f"ip daddr {BASTION} tcp sport != {SENTINEL_PORT}", table="access")
        elif self.access == "peers":
            self.only = site.draw.choice(site.servers)
            Stage.drop(f"ip daddr {BASTION} ip saddr != {self.only.host.ip}",
                       f"ip daddr {BASTION} tcp sport != {self.only.port}", table="access")
            self.truth.set(self.only.label, target="yes")
        self.truth.set("operator", access=self.access, watches="no", network="up")

    def _target(self):
        site = self.site
        servers = site.having("sentinel") if site.kind == "sentinel" else site.having("master") + site.having("replica")
        return self.only or next((server for server in servers if site.is_serving(server)
                                  and (site.kind != "cluster" or server.slots)), None)

    def _command(self, home, target):
        """Returns the words between `env` and the program, and its arguments."""
        Path(home).mkdir(mode=0o700, exist_ok=True)
        variables = [f"{name}={Path(home).resolve()}" for name in ("HOME", "XDG_STATE_HOME", "XDG_RUNTIME_DIR")]
        address = target.address if self.site.has_names else f"{target.host.ip}:{target.port}"
        return (variables + WITHOUT_NAMES * self.site.has_containers,
                ["-c", "/dev/null", *["--user", "limited"] * (self.access == "no-info"), address])

    def start(self):
        while not (target := self._target()):
            time.sleep(1)
        self.starts += 1
        dashboard = Dashboard(["tmux", "-S", f"tmux{self.starts}"], "day", self.site.options.redoubt,
                              str(Path(f"run{self.starts}.rec").resolve()))
        prefix, arguments = self._command("home", target)
        dashboard.start(120, 40, arguments, prefix + SHELL)
        wait_for(lambda: "redoubt" in dashboard.text(), PATIENCE_S, "the dashboard")
        self.truth.set(target.label, target="yes")
        self.truth.set("operator", watches="anew")
        self.dashboard = dashboard

    def leave(self):
        if "redoubt" not in self.dashboard.text():
            raise ChildProcessError("the dashboard has ended by itself")
        self.truth.set("operator", watches="no")
        self.dashboard.tmux("kill-session", "-t", self.dashboard.session)
        self.dashboard = None
        time.sleep(2)

    def start_late(self, seconds):
        time.sleep(seconds)
        self.start()

    def hang_up(self, seconds):
        with self.keyboard:
            self.leave()
            self.start_late(seconds)

    def suspend(self, seconds):
        with self.keyboard:
            self.truth.set("operator", watches="no")
            self.dashboard.keys("C-z")
            time.sleep(seconds)
            self.dashboard.keys("Enter")
            self.truth.set("operator", watches="again")

    def lose_link(self, seconds):
        self.truth.set("operator", network="down")
        with dropping(f"ip daddr {BASTION}"):
            time.sleep(seconds)
        self.truth.set("operator", network="up")

    def dialog(self):
        """Returns the text of the open dialog as one line."""
        rows = self.dashboard.text().splitlines()
        for top, row in enumerate(rows):
            if frame := re.search(r"┌ (Failover|Switchover|Check the quorum)[^┐]*┐", row):
                text = " ".join(row[frame.start():frame.end()] for row in rows[top:]).partition("└")[0]
                return " ".join(re.sub("[─│┌┐]", " ", text).split())
        return ""

    def _note_dialog(self):
        if text := self.dialog():
            self.dialogs.append((time.time(), re.split(" Commands | Details ", text)[0]))

    def open(self, key):
        if "remembered members?" in self.dashboard.text():
            self.dashboard.keys("Enter")
        self.dashboard.keys(key)
        time.sleep(2.5)
        self._note_dialog()

    def _summary(self):
        """The dialog without its commands and details. The screen goes into the trace."""
        print(f"{time.time() - self.site.origin:.1f}", self.dashboard.text(), file=sys.stderr)
        return re.sub(" (Commands|Details) .*?(?= Type | Done| Promoted:| Failed| Outcome|$)", "", self.dialog())

    def confirm(self):
        """Confirms the open dialog, and returns its text and its result; None if it takes no confirmation."""
        if not (asked := re.search(ASKS, self._summary())):
            return None
        self.dashboard.choose_rewrite()
        self.dashboard.keys("-l", asked[1])
        time.sleep(0.5)
        dialog, confirmed = self._summary(), time.time()
        self.truth.step("switchover with f" if "data loss none" in dialog else "FAILOVER with f")
        self.dashboard.keys("Enter")
        time.sleep(0.5)
        self.dashboard.shows(f"Esc closes|{ASKS}", 60)
        self._note_dialog()
        return {"dialog": dialog, "confirmed": confirmed, "result": self._summary(), "ended": time.time()}

    def open_next_mode(self):
        """Returns whether a refusal or a failure offered one."""
        offer = re.search(r"Tab: (\w+).*Esc closes", self.dashboard.text())
        for _ in range(MODES if offer else 0):
            self.dashboard.keys("Tab")
            time.sleep(0.7)
            if f"[{offer[1]}]" in self.dashboard.text():
                break
        return bool(offer)

    def fail_over(self):
        """Presses f, and confirms unless the dialog advises against it."""
        with self.keyboard:
            if not self.dashboard:
                raise RuntimeError("the operator has not arrived")
            self.open("f")
            if re.search(r"Type \S+ to go ahead", text := self.dialog()) and not re.search("NOT ADVISED|WAIT:", text):
                self.confirm()
            self.close()

    def close(self):
        self.dashboard.keys("Escape")
        time.sleep(0.7)

    def check(self, number):
        """Reads the dialog of f, and in turn that of c or the state according to a new redoubt."""
        with self.keyboard:
            for key in "fc"[:1 + number % 2] if self.dashboard else "":
                self.open(key)
                self.close()
        if number % 2 == 0 and self.dashboard and (target := self._target()):
            prefix, arguments = self._command(f"home{number}", target)
            subprocess.run(["env", *prefix, self.site.options.redoubt, "--once", "--record", f"new{number:02}.rec",
                            *arguments], stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL, timeout=PATIENCE_S)
