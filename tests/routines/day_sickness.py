"""Faults that leave a master running. Each is a context manager, which ends the fault on exit."""
import contextlib
import random
import signal
import socket
import threading
import time

from deployment import PASSWORD, dropping
from stage import run  # deployment adds tests/live/reach to the path

SICKNESSES = {}
OF_THE_HOST = ("packet-loss", "cut-from-replica", "cut-from-replicas")
STALL_S = 2.5
LOST_PERCENT = 15  # in each direction
MAXCLIENTS = 40


def sickness(stage):
    SICKNESSES[stage.__name__.replace("_", "-")] = contextlib.contextmanager(stage)
    return stage


def mount_small_disk(directory):
    """Gives a new server a disk that can be filled. Its log stays outside."""
    directory.mkdir()
    run("mount", "-t", "tmpfs", "-o", "size=24m", "disk", directory)
    (directory / "log").symlink_to(f"{directory}.log")


@contextlib.contextmanager
def repeating(action, pause_s):
    def repeat():
        while not is_over.wait(pause_s):
            action()
    is_over, thread = threading.Event(), threading.Thread(target=repeat, daemon=True)
    thread.start()
    try:
        yield
    finally:
        is_over.set()
        thread.join()


@contextlib.contextmanager
def refusing_writes(master):
    master.refuses_writes = True
    try:
        yield
    finally:
        master.refuses_writes = False


def connect(server, *commands):
    """Sends the commands without waiting for replies."""
    connection = socket.create_connection((server.host.ip, server.port), 5)
    connection.sendall("".join(f"{command}\r\n" for command in (f"AUTH {PASSWORD}", *commands)).encode())
    return connection


@sickness
def slow_commands(_, master):
    with repeating(lambda: master.call(f"DEBUG SLEEP {STALL_S}"), 0.5):
        yield


def endless_script(site, master, first_command):
    def spare_cpu():
        master.process.send_signal(signal.SIGSTOP)
        time.sleep(0.04)
        master.process.send_signal(signal.SIGCONT)
    key = f"{{{site.keys[site.group_of(master)]}}}script"
    script = f"EVAL \"redis.call('{first_command}', KEYS[1]) while true do end\" 1 {key}"
    with connect(master, script), repeating(spare_cpu, 0.002):
        yield
    if master.call("SCRIPT KILL").startswith("UNKILLABLE"):
        site.crash(master)


@sickness
def reading_script(site, master):
    yield from endless_script(site, master, "GET")


@sickness
def writing_script(site, master):
    yield from endless_script(site, master, "INCR")


@sickness
def out_of_memory(site, master):
    site.send(master, "CONFIG SET maxmemory 2mb")
    with refusing_writes(master):
        yield
    master.call("CONFIG SET maxmemory 0")


@sickness
def full_disk(site, master):
    filler = master.directory / "filler"
    with contextlib.suppress(OSError), open(filler, "wb", buffering=0) as file:
        while file.write(bytes(65536)):
            pass
    # The AOF's last block has room for small writes.
    master.call(f"SET {{{site.keys[site.group_of(master)]}}}large {'x' * 9000}" if site.has_aof else "BGSAVE")
    with refusing_writes(master):
        yield
    filler.unlink()
    master.call("BGSAVE")


@sickness
def out_of_connections(_, master):
    """Leaked connections exceed the limit, and the application needs a new one."""
    with contextlib.ExitStack() as leaked, refusing_writes(master):
        for _ in range(MAXCLIENTS):
            leaked.enter_context(connect(master))
        leaked.enter_context(connect(master, f"CONFIG SET maxclients {MAXCLIENTS}", "CLIENT KILL USER application"))
        yield
    time.sleep(0.5)
    master.call("CONFIG SET maxclients 10000")


def impaired_network(site, master, *matches):
    servers = [server for server in site.members() if server.host is master.host]
    for server in servers:
        site.truth.set(server.label, peers="down")
    with dropping(*matches):
        yield
    for server in servers:
        site.truth.set(server.label, peers="up")


@sickness
def packet_loss(site, master):
    yield from impaired_network(site, master, *(f"ip {end} {master.host.ip} numgen random mod 100 < {LOST_PERCENT}"
                                                for end in ("saddr", "daddr")))


def cut_from(site, master, peers):
    ips = ", ".join(peer.host.ip for peer in peers)
    yield from impaired_network(site, master, f"ip saddr {master.host.ip} ip daddr {{{ips}}}",
                                f"ip daddr {master.host.ip} ip saddr {{{ips}}}")


@sickness
def cut_from_replica(site, master):
    yield from cut_from(site, master, [random.Random(site.day["seed"]).choice(site.replicas_of(master))])


@sickness
def cut_from_replicas(site, master):
    yield from cut_from(site, master, site.replicas_of(master))
