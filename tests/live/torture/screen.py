"""A redoubt in a terminal of its own, as the operator of one incident has it. It is new, so no older news hides an OK."""
import os
import pathlib
import re
import tempfile
import threading

from dashboard import Dashboard
from demo import HOST, SECRETS, now_ms

NOT_STATUS = re.compile("^ ?1 Dash|[┌│]")  # the tabs or a dialog, where the status has one row


class Screen(Dashboard):
    """Records to NAME.rec, and writes line 2 to NAME.screen four times a second."""

    def __init__(self, name, port):
        path = pathlib.Path(os.environ["JUDGES"]) / name
        own = tempfile.mkdtemp(dir=path.parent)  # or it hears from other redoubts of writes that were lost before
        super().__init__(["tmux", "-L", os.environ["JUDGE_SOCKET"]], name.replace(".", "-"), os.environ["REDOUBT"], f"{path}.rec")
        self.line, self.over = "", threading.Event()
        self.start(200, 60, ["-c", "/dev/null", "--interval", "1", f"{HOST}:{port}"],
                   [f"REDISCLI_AUTH={SECRETS['data']}", f"REDOUBT_SENTINEL_AUTH={SECRETS['sentinel']}",
                    f"XDG_STATE_HOME={own}", f"XDG_RUNTIME_DIR={own}"])
        self.reader = threading.Thread(target=self.read, args=(f"{path}.screen",), daemon=True)
        self.reader.start()

    def read(self, file):
        with open(file, "w", buffering=1, encoding="utf-8") as looks:
            while not self.over.wait(0.25):
                rows = self.tmux("capture-pane", "-p", "-S", "1", "-E", "2", "-t", self.session).split("\n")
                self.line = "  ".join(row.strip() for row in rows if row.strip() and not NOT_STATUS.search(row))
                print(now_ms(), self.line, file=looks)

    def close(self):
        """Return whether redoubt was still running."""
        self.over.set()
        self.reader.join()
        alive = bool(self.text())
        self.tmux("kill-session", "-t", self.session)
        return alive
