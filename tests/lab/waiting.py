"""Bounded waits."""
import time

from resp import ServerError


class LabError(Exception):
    """The lab could not stage a run. This says nothing about the four rules."""


def wait_until(condition, seconds, interval=0.2):
    """The first true result of condition(), or its last result when the time is over."""
    deadline = time.monotonic() + seconds
    while True:
        is_late = time.monotonic() >= deadline
        result = condition()
        if result or is_late:
            return result
        time.sleep(interval)


def require(description, condition, seconds=60, interval=0.2):
    """Wait for a precondition of the run. Errors of servers that are still starting count as "not yet"."""
    errors = [""]

    def attempt():
        try:
            return condition()
        except (OSError, ServerError) as error:
            errors[0] = f" ({error})"
            return None

    result = wait_until(attempt, seconds, interval)
    if not result:
        raise LabError(f"not within {seconds} s: {description}{errors[0]}")
    return result
