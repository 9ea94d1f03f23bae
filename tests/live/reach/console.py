"""usage: site COMMAND

  status HOST                    power, network and processes, as the host's console shows them
  power-on HOST [SERVER...]      boot it; the named servers are kept from starting at boot
  repair-network HOST            repair its links, firewall and DNS name
  start SERVER [OPTION...]       SERVER is HOST:PORT; the options are added to its command line
  stop SERVER                    kill the process
  resume SERVER                  end the stall of a process
  backup SERVER                  copy its data files to a safe place
  free-disk SERVER               make room on its disk
  cli SERVER WORD...             send a command from its own host
  done                           end the drill, and get the verdict

redis-cli -h HOST -p PORT works over the network.
"""
import json
import os
import socket
import sys
from pathlib import Path

HOLD_S = 1800


def status(site, host):
    if host in site.off:
        return "the hardware is destroyed" if host in site.dead else "no power"
    is_faulty = host in site.flapping | site.nameless or any(host in ends for ends, _ in site.rules)
    return "\n".join([f"power on, network {'faulty' if is_faulty else 'ok'}"] + [
        f"{server}: {'stalled' if server.is_hung else 'running' if server.is_running() else 'not running'}"
        + (", restarted during the outage" if server.is_running() and server in site.started_unseen else "")
        for server in site.on(host)])


def execute(site, verb, name, *words):
    address = name if ":" in name else f"{name}:6379"
    server = site.at(address)
    result = {"status": lambda: status(site, server.host),
              "power-on": lambda: site.power_on(server.host, words),
              "repair-network": lambda: site.repair_network(server.host),
              "start": lambda: site.start(address, words),
              "stop": lambda: site.stop(address),
              "resume": lambda: site.resume(server),
              "backup": lambda: site.back_up(address),
              "free-disk": lambda: site.fix(address, "cannot-save"),
              "cli": lambda: server.call(" ".join(map(json.dumps, words))) or "no reply"}[verb]()
    if verb == "power-on" and server.host in site.off - site.dead:
        return "not yet; try again in a few seconds"
    return "ok" if result is True else result or f"no effect; {status(site, server.host)}"


def hold(site, dashboard):
    """Serves a person's commands. Returns the stream that waits for the verdict."""
    work = Path.cwd()
    Path("bin").mkdir()
    Path("bin/site").write_text(f'#!/bin/sh\nexec {sys.executable} -B {Path(__file__).resolve()} {work}/console "$@"\n')
    Path("bin/site").chmod(0o755)
    dashboard.tmux("new-session", "-d", "-s", "shell", "env", f"PATH={work}/bin:{os.environ['PATH']}", "sh")
    with socket.create_server("console", family=socket.AF_UNIX) as listener:
        listener.settimeout(HOLD_S)
        print(f"# ready: tmux -S {work}/tmux attach -t screen (or -t shell); {work}/bin/site controls the hosts",
              flush=True)
        while True:
            with listener.accept()[0] as connection:
                stream = connection.makefile("rw")
            words = json.loads(stream.readline())
            if words == ["done"]:
                return stream
            with stream:
                try:
                    print(execute(site, *words), file=stream)
                except (KeyError, TypeError, StopIteration):
                    print(__doc__, file=stream)


if __name__ == "__main__":
    with socket.socket(socket.AF_UNIX) as console:
        console.connect(sys.argv[1])
        console.sendall(json.dumps(sys.argv[2:]).encode() + b"\n")
        print(console.makefile().read(), end="")
