"""A running dashboard in tmux: its plan as JSON, and the keys that carry out a step."""
import json
import re
import subprocess
import time

DIALOG = r"to go ahead|Esc closes|Esc leaves"
ASKS = r"Type (.+?)(?: to go ahead|, then Enter)|Enter to go ahead"
ANSWERS = {"off", "gone", "saved", "same", "only"}
DEAF_S = 0.7  # a new dialog ignores keys for half a second


class Dashboard:
    def __init__(self, tmux, session, redoubt, recording):
        """tmux: the command up to the name of its socket."""
        self.tmux_command, self.session, self.redoubt, self.recording = tmux, session, redoubt, recording
        self.dialogs = []

    def tmux(self, *words):
        return subprocess.run([*self.tmux_command, "-u", *words], capture_output=True, encoding="utf-8",
                              errors="replace", timeout=30, check=False).stdout

    def start(self, columns, rows, arguments, environment=(), has_history=False):
        self.tmux("new-session", "-d", "-s", self.session, "-x", str(columns), "-y", str(rows), "env", *environment,
                  self.redoubt, *([] if has_history else ["--no-history"]), "--record", self.recording, *arguments)

    def hang_up(self) -> None:
        """Closes the terminal, as a dropped SSH connection does."""
        self.tmux("kill-session", "-t", self.session)

    def deployments(self):
        """Replays the recording, which is up to a second behind the screen."""
        output = subprocess.run([self.redoubt, "-c", "/dev/null", "--replay", self.recording, "--once", "--format",
                                 "json"], capture_output=True, timeout=60, check=False).stdout
        return json.loads(output)["deployments"] if output else []

    def plan(self):
        deployments = self.deployments()
        return deployments[0]["plan"] if deployments else {"steps": [], "do_not": []}

    def text(self):
        return self.tmux("capture-pane", "-p", "-t", self.session)

    def shows(self, pattern, seconds, wanted=True):
        """Waits until the pattern is on the screen, or no longer is. Returns its last match."""
        deadline = time.monotonic() + seconds
        while bool(match := re.search(pattern, self.text())) != wanted and time.monotonic() < deadline:
            time.sleep(0.25)
        return match

    def keys(self, *keys):
        self.tmux("send-keys", "-t", self.session, *keys)

    def choose_rewrite(self):
        """Lets the open dialog save the new standalone roles."""
        if re.search("choose with Ctrl-F|a restart would undo this", self.text()):
            self.keys("C-f")
            self.shows("will be rewritten", 3)

    def confirm(self, word=None):
        """Confirms the dialog that is opening, in the mode that it offers. Returns whether it was accepted."""
        asked, is_sent = self.shows(ASKS, 6), False
        self.dialogs.append(self.text())
        # The plan may have moved on, so that another step's dialog has opened.
        offered = ANSWERS.intersection((asked[1] or "").split()) if asked else set()
        if (word or offered) and word not in offered:
            asked = None
        for _ in range(3):  # a dialog asks again if its facts have changed
            if asked and not is_sent:
                time.sleep(DEAF_S)
                self.choose_rewrite()
                if asked[1]:
                    self.keys("C-u")
                    self.keys("-l", word or asked[1])
                    self.shows("> " + re.escape(word or asked[1]), 3)
                self.keys("Enter")
                is_sent = not self.shows(f"{ASKS}|Cannot be done now", 2, wanted=False)
                asked = re.search(ASKS, self.text())
        self.shows("Esc leaves", 5, wanted=False)
        self.dialogs.append(self.text())
        self.keys("Escape")
        time.sleep(0.3)
        self.shows(DIALOG, 2, wanted=False)
        return is_sent

    def do_step(self, number, word=None):
        self.keys("1", "!", "Home", *["Down"] * (number - 1), "Enter")
        return self.confirm(word)

    def answer(self, servers, answer):
        self.keys("-l", f":answer {' '.join(servers)} {answer}")
        time.sleep(0.3)
        self.keys("Enter")
        return self.confirm(answer)
