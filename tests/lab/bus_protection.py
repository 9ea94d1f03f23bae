"""Newer servers start a cluster node without TLS only if its configuration waives the protection of the bus."""
import functools
import subprocess

OPTION = "cluster-bus-port-protected-mode"


@functools.lru_cache(maxsize=None)
def _has_option(program):
    # A server without a port exits right after it has accepted its configuration.
    result = subprocess.run([program, "--port", "0", f"--{OPTION}", "no"], stdin=subprocess.DEVNULL,
                            capture_output=True, text=True, timeout=300)
    return "not listen anywhere" in result.stdout


def bus_settings(program, settings):
    """Returns the lines that a server needs besides `settings`, which are one text or a list of lines."""
    return [f"{OPTION} no"] if "cluster-enabled yes" in settings and _has_option(program) else []
