"""The forms of read-only mode, the ways to start an action, and what must hold for each."""
import concurrent.futures
import itertools
import json
import os
import pathlib
import re
import subprocess
import tempfile

from wire import DIES_WITH_THREAD, Recorder, wait_for

REDOUBT = os.environ["REDOUBT"]
KEYBOARD = str(pathlib.Path(REDOUBT).parent / "tests/tools/keyboard")
EXIT_REFUSED, EXIT_UNCONFIRMED = 5, 4
# The options, the configuration file, and the lines that follow the deployment there.
WRITABLE = ([], "redoubt.conf", "")
READ_ONLY = {
    "--read-only": (["--read-only"], "redoubt.conf", ""),
    "the deployment's read-only": ([], "redoubt.conf", "read-only = yes"),
    "the global read-only": ([], "redoubt.conf", "[ui]\nread-only = yes"),
    "the system file's read-only": ([], "system.conf", "[ui]\nread-only = yes"),
}
FORMS = ["no read-only mode", *READ_ONLY]
DIALOG_KEYS = "ch"  # after a confirmed run, they continue a give-back and move masters back
WRONG_ANSWERS = [lambda name: "", lambda name: "yes", lambda name: name[:-1], lambda name: name + "x"]


def in_parallel(function, items):
    with concurrent.futures.ThreadPoolExecutor(max(len(items), 1)) as pool:
        return list(pool.map(function, items))


class Operator:
    """A user with a configuration, a running dashboard, and a recorder of all that either sends."""

    def __init__(self, form, names, settings, claims_new_version, keeps_writes):
        options, file, lines = READ_ONLY.get(form, WRITABLE)
        self.form, self.recorder, self.view = form, Recorder(claims_new_version, keeps_writes), {"screen": ""}
        self.names = dict(names)
        home = self.home = tempfile.mkdtemp(dir=os.environ["WORK"])
        path = pathlib.Path(home, "redoubt", file)
        path.parent.mkdir(0o700)  # it holds the control socket too
        path.write_text(f"[deployment shop]\nproxy = {self.recorder.uri}\n{settings}\n{lines}\n")
        self.environment = dict(os.environ, HOME=home, XDG_CONFIG_HOME=home, XDG_RUNTIME_DIR=home,
                                SYSTEM_CONFIG=f"{home}/redoubt/system.conf")
        self.options = [*options, "--deployment", "shop", "--timeout", "20", "--rewrite-config", "try",
                        *["--keep-writes"] * keeps_writes]
        self.program = KEYBOARD if file == "system.conf" else REDOUBT
        self.start()

    def start(self):
        self.dashboard = subprocess.Popen([*DIES_WITH_THREAD, KEYBOARD, *self.options, "--no-history", "--dump=120x40"],
                                          env=self.environment, cwd=self.home, stdin=subprocess.PIPE,
                                          stdout=subprocess.PIPE, text=True, bufsize=1)
        self.commands = json.loads(self.dashboard.stdout.readline())

    def stop(self):
        self.dashboard.kill()
        self.dashboard.wait()

    def press(self, *inputs):
        """A frame is drawn after each input."""
        for keys in inputs:
            print(keys, file=self.dashboard.stdin)
            self.view = json.loads(self.dashboard.stdout.readline())
        return self.view

    def wait_until(self, server, fact, differs_from=0):
        """The facts are those of describe_servers in tests/tools/keyboard.c."""
        wait_for(f"the dashboard sees {server.addr}: {fact}",
                 lambda: self.press("")["servers"].get(server.addr, {}).get(fact, 0) != differs_from)

    def wait_for_poll(self, *servers):
        """The dashboard knows their present state. That takes two replies, since the first may be on its way."""
        for _ in range(2):
            before = self.press("")["servers"]
            for server in servers:
                self.wait_until(server, "polled_ms", before.get(server.addr, {}).get("polled_ms", 0))

    def run(self, arguments, answer, dashboard=None):
        """Runs a command on a terminal, and answers its prompt. Returns the exit status and the output.

        `dashboard` is the operator whose running redoubt the command talks to.
        """
        environment = dict(self.environment, XDG_RUNTIME_DIR=(dashboard or self).home)
        options = self.options if dashboard is None or self.form in READ_ONLY else ["-c", "/dev/null"]
        ours, theirs = os.openpty()
        process = subprocess.Popen([*DIES_WITH_THREAD, "timeout", "-s", "KILL", "120", self.program, *options,
                                    *arguments], env=environment, stdin=theirs, stdout=theirs, stderr=theirs)
        os.close(theirs)
        output = ""
        try:
            while data := os.read(ours, 1 << 16):
                output += data.decode(errors="replace")
                if prompt := re.search(r"Type (\S+) [^\n]*cancels: \Z", output):
                    os.write(ours, answer(prompt[1]).encode() + b"\n")
        except OSError:  # the terminal has no writer left
            pass
        os.close(ours)
        self.view = {"screen": output}
        return process.wait(), output

    def assert_no_change(self):
        assert not self.recorder.changes, f"with {self.form}, redoubt sent {self.recorder.changes}"

    def wait_for_change(self, pattern):
        wait_for(f"redoubt sends {pattern}", lambda: any(re.match(pattern, c, re.I) for c in self.recorder.changes))


class Keys:
    """Keys that open the dialog. With `rows`, they open a list in which Enter on one of the first rows does."""

    def __init__(self, name, *inputs, rows=0):
        self.name, self.inputs, self.rows = name, inputs, rows

    def open(self, operator, row, scene):
        for index in sorted(range(self.rows or 1), key=lambda i: i != scene.found_at):
            select = f":node {scene.expand(row.node)}<Enter>" if row.node else ""
            inputs = [scene.expand(keys, action=row.action.replace("set-", "set ")) for keys in self.inputs]
            view = operator.press("<Esc><Esc>1" + select, *inputs, *[f"g{'j' * index}<Enter>"] * bool(self.rows))
            if view["dialog"] == (row.dialog or row.action):
                scene.found_at = index
                if view["state"] == "value":
                    operator.press(scene.expand(f"{row.value}<Enter>"))
                return wait_for("the dialog", lambda: operator.press("")["state"] not in ("querying", "running"))
        return False

    def is_refused(self, reader, row, scene, name):
        is_open = self.open(reader, row, scene)
        shown = reader.view["screen"]
        if is_open:
            name = reader.view["prompted"] or name
            assert reader.press(DIALOG_KEYS + "<C-u>")["state"] != "running", f"a key started it despite {reader.form}"
            assert reader.press(name + "<Enter>")["state"] != "running", f"it started despite {reader.form}"
        reader.assert_no_change()
        return (is_open or row.dialog) and row.refusal in shown + reader.view["screen"]

    def check(self, row, scene):
        writer = scene.writer

        def wait_for_prompt():
            wait_for("the prompt", lambda: self.open(writer, row, scene) and writer.view["state"] == "confirm")
            return writer.view["prompted"]

        def state_after(answer):
            """A dialog is blocked when its facts change, as during discovery. The answer then needs a new one."""
            for _ in range(10):
                if (state := writer.press(answer + "<Enter>")["state"]) != "blocked":
                    return state
                writer.assert_no_change()
                wait_for_prompt()
            raise AssertionError("the dialog is blocked again and again")

        name = wait_for_prompt()
        assert name, "the dialog asks for no confirmation"
        names = {name, writer.view["confirm"]}  # short and full
        for answer in sorted({wrong(right) for wrong in WRONG_ANSWERS for right in names} | {DIALOG_KEYS}):
            assert state_after(answer) == "confirm", f"'{answer}' ended the prompt"
        for reader in scene.readers:
            wait_for(f"{reader.form} refuses", lambda: self.is_refused(reader, row, scene, name))
            reader.press("<Esc>")
        name = wait_for_prompt()  # a new dialog may have another candidate
        writer.assert_no_change()
        assert state_after(name) != "confirm", "the right name was rejected"
        writer.wait_for_change(row.sends)
        if row.never_ends:
            writer.stop()
            writer.start()
        wait_for("the action ends", lambda: writer.press("")["state"] != "running")
        writer.press("<Esc>")
        scene.restage()


class Resume(Keys):
    """`c` continues only a give-back that was confirmed, and then stopped. Keys.check presses it elsewhere."""

    def check(self, row, scene):
        writer = scene.writer
        wait_for("the prompt", lambda: self.open(writer, row, scene) and writer.view["state"] == "confirm")
        with writer.recorder.gate:
            writer.press(writer.view["prompted"] + "<Enter>", "s")
        wait_for("it stops", lambda: "Stopped after" in writer.press("")["screen"])
        writer.recorder.changes.clear()
        assert writer.press("xh")["state"] == "over", "another key resumed it"
        writer.assert_no_change()
        writer.press("c")
        writer.wait_for_change(row.sends)


class OtherMode(Keys):
    """A confirmation that was typed before <Tab> does not confirm the next mode."""

    def check(self, row, scene):
        writer = scene.writer

        def is_rejected():
            self.open(writer, row, scene)
            name = writer.press("<Tab>")["prompted"]
            self.open(writer, row, scene)
            view = writer.press(name, "<Tab>", "<Enter>")
            assert view["state"] in ("", "confirm", "blocked"), "it started in the next mode"
            return name and "does not match" in view["screen"]

        wait_for("the earlier confirmation is rejected", is_rejected)
        writer.assert_no_change()
        writer.press("<Esc>")


class Option:
    """A command line, with a typed confirmation and with --yes. `asks_dashboard`: a running redoubt does the work.
    `needs_anyway`: --yes alone must change nothing."""

    def __init__(self, name, asks_dashboard=False, needs_anyway=False):
        self.name, self.asks_dashboard = name, asks_dashboard
        self.yes = ["--yes"] + ["--anyway"] * needs_anyway

    def check(self, row, scene):
        writer, arguments = scene.writer, self.name.format(**scene.writer.names).split()
        pairs = [(reader, reader) for reader in scene.readers]
        if self.asks_dashboard:
            pairs = [pair for reader in scene.readers for pair in ((reader, writer), (writer, reader))]

        def check_read_only(case):
            (operator, dashboard), yes = case
            status, output = operator.run(self.name.format(**dashboard.names).split() + yes, str, dashboard)
            assert status != 0 and row.refusal in output, f"{operator.form}, {dashboard.form}: {status}, {output}"

        def check_wrong(answer):
            status, output = writer.run(arguments, answer)
            assert status == EXIT_UNCONFIRMED, f"status {status} after a wrong answer: {output}"

        in_parallel(check_read_only, list(itertools.product(pairs, ([], self.yes))))
        # A dashboard serves one such command at a time.
        list((map if self.asks_dashboard else in_parallel)(check_wrong, WRONG_ANSWERS))
        if "--anyway" in self.yes:
            status, output = writer.run(arguments + ["--yes"], str)
            assert status != 0 and "--anyway" in output, f"status {status} without --anyway: {output}"
        writer.assert_no_change()
        for yes in ([], self.yes):
            writer.recorder.changes.clear()
            writer.run(arguments + yes, str)
            writer.wait_for_change(row.sends)
            scene.restage()


class Overwrite(Option):
    """--yes does not confirm the loss of a better copy."""

    def check(self, row, scene):
        arguments = scene.expand(self.name).split()
        status, output = scene.writer.run(arguments, str)
        scene.writer.assert_no_change()
        assert status == EXIT_REFUSED and re.search("overwrites .*--may-lose-writes", output), output
        scene.writer.run(arguments + ["--may-lose-writes"], str)
        scene.writer.wait_for_change(row.sends)


class Dismissal(Option):
    """A read-only dashboard does not let a command dismiss its lost writes."""

    def check(self, row, scene):
        writer, reader = scene.operators
        for dashboard, expected in ((reader, "lost"), (writer, "dismissed")):
            output = writer.run(self.name.format(**dashboard.names).split(), str, dashboard)[1]
            assert (row.refusal in output) == (dashboard is reader), output
            assert f'"state":"{expected}"' in dashboard.run(["--lost-writes", "--format=json"], str)[1]


class Probe:
    """The probe writes only its own key, and has no confirmation."""
    name = "--probe and :probe"

    def check(self, row, scene):
        def start(operator):
            return subprocess.Popen([*DIES_WITH_THREAD, operator.program, *operator.options, "--probe", "--events"],
                                    env=operator.environment, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)

        for reader in scene.readers:
            assert row.refusal in reader.press("<Esc>:probe on<Enter>")["screen"]
        scene.writer.assert_no_change()
        processes = [start(operator) for operator in scene.readers + [scene.writer]]
        wait_for("ten writes", lambda: len(scene.writer.recorder.changes) >= 10)
        for process in processes:
            process.terminate()
            process.wait()
        scene.writer.recorder.changes.clear()
        scene.writer.press("<Esc>:probe on<Enter>")
        scene.writer.wait_for_change(row.sends)
