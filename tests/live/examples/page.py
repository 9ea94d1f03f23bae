"""Runs, judges and rewrites the examples of one page of the manual. See docs/dev/contributing.md#documentation.

    page.py list PAGE                    prints SCENE NAME for each marked block
    page.py print PAGE SCENE NAME        prints a block
    page.py run PAGE SCENE NAME STATUS   runs a console block, and prints what is wrong with it
    page.py screen PAGE SCENE NAME       compares a block with the part of a screen on standard input

A command must exit with 0, the last command with STATUS, and a command before `echo $?` with the status on the page.
Each line of output on the page must be printed by its command, apart from MASKS. Other lines may be printed too.
"""
import contextlib
import os
import re
import shlex
import subprocess
import sys
import tempfile
import textwrap
from pathlib import Path

BLOCK = re.compile(r"^(?P<indent> *)<!-- example (?P<scene>\S+) (?P<name>\S+) -->\n\s*```\w*\n(?P<text>.*?)^ *```",
                   re.MULTILINE | re.DOTALL)
SHOW_STATUS = "echo $?"
END_OF_COMMAND = "\x1e"
PROMPT_END = b"Ctrl-C cancels: "
MASKS = [
    (r"\bdb\d\b|\b10\.0\.0\.\d+", "HOST"),
    (r"\b(?=[a-f]*\d)[0-9a-f]{6,}\b", "0"),
    (r"\d+([.,:]\d+)*", "0"),
    (r"\b(0 [hm] )?0 ?(µs|us|ms|s|min|m)\b", "DURATION"),
    (r"\b0 ?([kKMG]i?B|B|bytes?)\b", "SIZE"),
    (r"\b0[kM]\b", "0"),
    (r"no write had to wait|writes (were paused|waited) for DURATION", "PAUSE"),
    (r"; writes waited DURATION", ""),
    (r"\b(about|at least) (?=SIZE|DURATION|the last)", ""),
    (r"; could lose SIZE|; a manual failover may pick another", ""),  # by the replicas' offsets at that moment
    (r"(\b0 \w+?)s\b", r"\1"),
    (r"[\s─━▁▂▃▄▅▆▇█├└]+", " "),
]
PROGRESS_NOTICE = r"^redoubt: .* \(waited "


def find_block(page, scene, name):
    for block in BLOCK.finditer(page.read_text()):
        if (block["scene"], block["name"]) == (scene, name):
            return block
    sys.exit(f"{page} has no example {scene} {name}")


def is_complete(command):
    try:
        shlex.split(command, comments=True)
    except ValueError:
        return False
    return not command.endswith(("\\", "|", "&&"))


def split_session(text):
    """Returns the commands, and the output of each."""
    commands, outputs = [], []
    for line in textwrap.dedent(text).splitlines():
        if commands and not is_complete(commands[-1]):
            commands[-1] += "\n" + line
        elif line.startswith("$ "):
            commands.append(line[2:])
            outputs.append("")
        else:
            outputs[-1] += line + "\n"
    return commands, outputs


def run_script(script):
    # Not a pipe, which a command in the background would keep open.
    with tempfile.TemporaryFile("a+") as file:
        subprocess.run(["bash", "-c", script], stdin=subprocess.DEVNULL, stdout=file, stderr=file, timeout=180)
        file.seek(0)
        return file.read()


def run_in_terminal(script, answer):
    outside, inside = os.openpty()
    output = b""
    with subprocess.Popen(["bash", "-c", script], stdin=inside, stdout=inside, stderr=inside):
        os.close(inside)
        with contextlib.suppress(OSError):  # the terminal's other side was closed
            while data := os.read(outside, 65536):
                output += data
                if output.endswith(PROMPT_END):
                    os.write(outside, f"{answer}\n".encode())
    return output.decode().replace("\r\n", "\n")


def run_session(commands):
    """Runs them in one shell. Returns the output of each, and its exit status."""
    script = f"mark() {{ local status=$?; echo {END_OF_COMMAND}$status; return $status; }}\n"
    script += "".join(f"{command}\nmark\n" for command in commands)
    answer = os.environ.get("ANSWER")
    text = run_in_terminal(script, answer) if answer else run_script(script)
    text = text.replace(os.environ["HOME"], "/home/oncall")
    parts = re.split(END_OF_COMMAND + r"(\d+)\n", text)
    if len(parts) <= 2 * len(commands):
        sys.exit(f"the shell ended early:\n{text}")
    return parts[:-1:2], [int(status) for status in parts[1::2]]


def wrong_statuses(commands, shown, statuses, last_status):
    for index, command in enumerate(commands):
        expected = last_status if index == len(commands) - 1 else 0
        if commands[index + 1:index + 2] == [SHOW_STATUS]:
            expected = int(shown[index + 1].strip() or statuses[index])
        if statuses[index] != expected:
            yield f"exit status {statuses[index]} instead of {expected}: {command}"


def mask(line):
    for pattern, replacement in MASKS:
        line = re.sub(pattern, replacement, line)
    return line.strip()


def stable_lines(output):
    ignored = "|".join(filter(None, [PROGRESS_NOTICE, os.environ.get("VARIES")]))
    return [line for line in output.splitlines() if line.strip() and not re.search(ignored, line)]


def wrong_outputs(commands, shown, printed):
    for command, old, new in zip(commands, shown, printed):
        if not old and stable_lines(new):
            yield f"the page shows no output: {command}"
        masked = {mask(line) for line in new.splitlines()}
        yield from (f"not printed: {line}" for line in stable_lines(old) if mask(line) not in masked)


def join_session(commands, outputs):
    lines = [line for command, output in zip(commands, outputs) for line in [f"$ {command}", *output.splitlines()]]
    return "".join(line.rstrip() + "\n" for line in lines)


def write_block(page, scene, name, text):
    block = find_block(page, scene, name)
    before, after = block.string[:block.start("text")], block.string[block.end("text"):]
    page.write_text(before + textwrap.indent(text, block["indent"]) + after)


def run_example(page, scene, name, last_status):
    commands, shown = split_session(find_block(page, scene, name)["text"])
    printed, statuses = run_session(commands)
    session = join_session(commands, printed)
    is_update = bool(os.environ.get("UPDATE_EXAMPLES"))
    errors = list(wrong_statuses(commands, shown, statuses, last_status))
    if not is_update and not os.environ.get("STATUS_ONLY"):
        errors += wrong_outputs(commands, shown, printed)
    if errors:
        sys.exit("\n".join([*errors, session]))
    if is_update:
        write_block(page, scene, name, session)


def judge_screen(page, scene, name, screen):
    if not screen:
        sys.exit("the screen has no such box")
    if os.environ.get("UPDATE_EXAMPLES"):
        write_block(page, scene, name, screen)
    elif not os.environ.get("STATUS_ONLY"):
        errors = list(wrong_outputs([name], [find_block(page, scene, name)["text"]], [screen]))
        if errors:
            sys.exit("\n".join([*errors, screen]))


def main(action, path, scene="", name="", status="0"):
    page = Path(path)
    if action == "list":
        for block in BLOCK.finditer(page.read_text()):
            print(block["scene"], block["name"])
    elif action == "print":
        print(textwrap.dedent(find_block(page, scene, name)["text"]), end="")
    elif action == "screen":
        judge_screen(page, scene, name, sys.stdin.read())
    else:
        run_example(page, scene, name, int(status))


if __name__ == "__main__":
    main(*sys.argv[1:])
