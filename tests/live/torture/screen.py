"""A redoubt in a terminal of its own, as the operator of one incident has it. It is new, so no older news hides an OK."""
import os
import pathlib
import re
import subprocess
import tempfile
import threading
import time

from demo import HOST, SECRETS, now_ms, wait_for

SHEET = r"to go ahead|Esc closes|Esc leaves"
ASKS = r"Type (.+?)(?: to go ahead|, then Enter)|Enter to go ahead"
NOT_STATUS = re.compile("^ ?1 Dash|[┌│]")  # the tabs or a dialog, where the status has one row


def tmux(*words):
    return subprocess.run(["tmux", "-u", "-L", os.environ["JUDGE_SOCKET"], *words], capture_output=True, encoding="utf-8",
                          errors="replace", timeout=30, check=False).stdout


class Screen:
    """Records to NAME.rec, and writes line 2 to NAME.screen four times a second."""

    def __init__(self, name, port):
        path = pathlib.Path(os.environ["JUDGES"]) / name
        own = tempfile.mkdtemp(dir=path.parent)  # or it hears from other redoubts of writes that were lost before
        self.session, self.line, self.over = name.replace(".", "-"), "", threading.Event()
        tmux("new-session", "-d", "-s", self.session, "-x", "200", "-y", "60", "env", f"REDISCLI_AUTH={SECRETS['data']}",
             f"REDOUBT_SENTINEL_AUTH={SECRETS['sentinel']}", f"XDG_STATE_HOME={own}", f"XDG_RUNTIME_DIR={own}",
             os.environ["REDOUBT"], "-c", "/dev/null",
             "--no-history", "--record", f"{path}.rec", "--interval", "1", f"{HOST}:{port}")
        self.reader = threading.Thread(target=self.read, args=(f"{path}.screen",), daemon=True)
        self.reader.start()

    def read(self, file):
        with open(file, "w", buffering=1, encoding="utf-8") as looks:
            while not self.over.wait(0.25):
                rows = tmux("capture-pane", "-p", "-S", "1", "-E", "2", "-t", self.session).split("\n")
                self.line = "  ".join(row.strip() for row in rows if row.strip() and not NOT_STATUS.search(row))
                print(now_ms(), self.line, file=looks)

    def text(self):
        return tmux("capture-pane", "-p", "-t", self.session)

    def shows(self, pattern, seconds):
        return wait_for(seconds, lambda: re.search(pattern, self.text()))

    def keys(self, *keys):
        tmux("send-keys", "-t", self.session, *keys)

    def confirm(self):
        """Confirm the sheet that is opening, in the mode that it offers. Return whether it was sent, and the screen before and after."""
        time.sleep(0.8)  # a sheet hears nothing in its first half second
        asked, before, sent = self.shows(ASKS, 4), self.text(), False
        for _ in range(3):  # a sheet whose facts have changed asks again
            if asked and not sent:
                if asked[1]:
                    self.keys("C-u")
                    self.keys("-l", asked[1])
                    self.shows("> " + re.escape(asked[1]), 3)
                self.keys("Enter")
                sent = wait_for(2, lambda: not re.search(f"{ASKS}|Cannot be done now", self.text()))
                asked = re.search(ASKS, self.text())
        if re.search(SHEET, after := self.text()):
            self.keys("Escape")
            wait_for(2, lambda: not re.search(SHEET, self.text()))
        return sent, before, after

    def close(self):
        """Return whether redoubt was still running."""
        self.over.set()
        self.reader.join()
        alive = bool(self.text())
        tmux("kill-session", "-t", self.session)
        return alive
