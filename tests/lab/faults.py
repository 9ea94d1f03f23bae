"""The faults. Each has a way to run redoubt, an injection, a duration in seconds, and a way to end it."""
import collections
import contextlib
import os
import signal

from redoubt import Command, ProxiedCommand, Screen

Fault = collections.namedtuple("Fault", "runs_as inject seconds end", defaults=(0, lambda network, redoubt: None))


def _kill_with_guard(network, redoubt):
    # Both are stopped first, so that neither can react to the death of the other.
    for number in (signal.SIGSTOP, signal.SIGKILL):
        for pid in redoubt.processes():
            with contextlib.suppress(ProcessLookupError):
                os.kill(pid, number)


def _hang_up(network, redoubt):
    """sshd learns only now that its client has given up."""
    network.access.restore()
    redoubt.terminal.kill()


def _cut(seconds, replies_arrive):
    return Fault(Command, lambda network, _: network.wan.cut(replies_arrive), seconds,
                 lambda network, _: network.wan.restore())


FAULTS = {
    "ssh-killed": Fault(Screen, lambda _, redoubt: redoubt.terminal.kill()),
    "ssh-dropped": Fault(Screen, lambda network, _: network.access.cut(), 20, _hang_up),
    "proxy-killed": Fault(ProxiedCommand, lambda _, redoubt: redoubt.proxy.kill(), 20,
                          lambda _, redoubt: redoubt.proxy.start()),
    # Whether redoubt still gets the reply to the command that caused the step. Both cases occur, and differ.
    "cut-2": _cut(2, replies_arrive=False),
    "cut-12": _cut(12, replies_arrive=True),
    "cut-80": _cut(80, replies_arrive=False),
    "sigkill": Fault(Command, lambda _, redoubt: redoubt.process.kill()),
    "sigkill-both": Fault(Command, _kill_with_guard),
    "none": Fault(Command, lambda network, redoubt: None),  # a control; not part of the matrix
}
