"""judge.py FOLDER FROM UNTIL MASTER DATA [MOVES]: judges what applications noticed of one or more planned moves between two times, in ms.

Prints a line with the longest wait of each writer and sender, and a line for each error and whatever must not happen. FOLDER
has the output of each application (see clients.py) in a file whose name says what it does:

  NAME.write   adds each number to the set NAME: all that were acknowledged must be in it at the MASTER, a port
  NAME.send    sends tasks, and NAME.work does them: none may be left undone
  NAME.hear    waits for something

A move may close one connection of each application. Celery can lose a task with it: it pops a task from its list, and notes it
with its next command. If the connection is closed between the two, the task is in neither place. The master's append-only file
in DATA has such a task, but not one that the move lost. There can be one for each time that the worker lost its connection.
"""
import os
import pathlib
import re
import subprocess
import sys

import redis

STANDSTILL_MS = 10000  # shorter waits are printed only: they depend on how busy the machine is
EARLY_MS = 1000  # a worker may have done a task before its sender says that it was accepted
LINE = re.compile(r"^(\d+) (.*)\n", re.MULTILINE)  # a library may write others there, and the last one may be unfinished
CLOSED = re.compile(r"clos|reset by peer|ECONNRESET|broken pipe|connection (to broker )?lost|EOF|end of (file|stream)", re.IGNORECASE)


class Application:
    def __init__(self, file, begin, end, early=EARLY_MS):
        self.name, self.work = file.stem, file.suffix
        lines = [(int(at), text.strip()) for at, text in LINE.findall(file.read_text(errors="replace"))]
        since = begin - (early if self.work == ".work" else 0)
        self.done = {int(text): at for at, text in lines if text.isdigit() and since <= at}
        self.errors = [text for at, text in lines if not text.isdigit() and begin <= at <= end]

    def longest(self, begin, end):
        times = [begin, *(at for at in self.done.values() if at <= end), end]
        return max(after - before for before, after in zip(times, times[1:]))

    def closed(self):
        return sum(1 for error in self.errors if CLOSED.search(error))


def gone(master, application, accepted):
    """Return the accepted numbers that are not in the application's set."""
    pipe = master.pipeline(transaction=False)
    for number in accepted:
        pipe.sismember(application.name, number)
    return [number for number, there in zip(accepted, pipe.execute()) if not there]


def master_had(task, data):
    """Return whether the task ever came to this server."""
    return subprocess.run(["grep", "-rqF", f'"task-{task}-"', *data.glob("append*")], check=False).returncode == 0


def main():
    folder, begin, end, port, data = pathlib.Path(sys.argv[1]), int(sys.argv[2]), int(sys.argv[3]), int(sys.argv[4]), sys.argv[5]
    moves = int(sys.argv[6]) if len(sys.argv) > 6 else 1
    early = begin if len(sys.argv) > 6 else EARLY_MS  # no application was started again, so no number comes twice
    master = redis.Redis(port=port, password=os.environ["PASSWORD"])
    all_of_them = {file.name: Application(file, begin, end, early) for file in sorted(folder.glob("*.*"))}
    waits, wrong, noted = [], [], []
    for file, one in all_of_them.items():
        accepted = [number for number, at in one.done.items() if at <= end]
        if one.work in (".write", ".send"):
            waits.append(f"{one.name} {one.longest(begin, end)}")
            if one.longest(begin, end) >= STANDSTILL_MS:
                wrong.append(f"{file}: waited {one.longest(begin, end)} ms")
        if one.work == ".write" and (lost := gone(master, one, accepted)):
            wrong.append(f"{file}: {len(lost)} of {len(accepted)} acknowledged writes are lost")
        if one.work == ".send":
            worker = all_of_them[f"{one.name}.work"]
            undone = [number for number in accepted if number not in worker.done]
            dropped = [number for number in undone if master_had(number, pathlib.Path(data))][:worker.closed()]
            if len(undone) > len(dropped):
                wrong.append(f"{file}: {len(undone)} of {len(accepted)} tasks are undone, {len(dropped)} of them by Celery; "
                             f"the first was accepted after {one.done[undone[0]] - begin} ms")
        if one.closed() > moves:
            wrong.append(f"{file}: {one.closed()} closed connections")
        for error in dict.fromkeys(one.errors):
            (noted if CLOSED.search(error) else wrong).append(f"{file}: {one.errors.count(error)} times {error[:300]}")
    print(", ".join(waits))
    print("\n".join(wrong + noted))
    return bool(wrong)


if __name__ == "__main__":
    sys.exit(main())
