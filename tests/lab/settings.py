"""Snapshots of all settings, in memory and in files, without roles, epochs and known members."""
import re

from servers import MASTER_NAME

ROLES_AND_MEMBERS = re.compile(r"replicaof|slaveof|.*-epoch|known-.*")
SENTINEL_STATUS = re.compile(r"ip|port|runid|flags|failover-state|info-refresh|(link|last|role|num|[so]-down)-.*")


def snapshot(deployment):
    """{(address, "memory" or "file"): {name: value}}"""
    result = {}
    for server in deployment.nodes + deployment.sentinels:
        if server in deployment.sentinels:
            status = server.fields("SENTINEL", "MASTER", MASTER_NAME)
            memory = {name: value for name, value in status.items() if not SENTINEL_STATUS.fullmatch(name)}
            memory.update(server.fields("SENTINEL", "CONFIG", "GET", "*"))
        else:
            memory = server.fields("CONFIG", "GET", "*")
        for place, values in (("memory", memory), ("file", _read_file(server.file))):
            result[server.address, place] = {
                name: value for name, value in values.items() if not ROLES_AND_MEMBERS.fullmatch(name)}
    return result


def differences(before, after):
    found = []
    for (address, place), old in before.items():
        new = after[address, place]
        for name in sorted(old.keys() | new.keys()):
            # CONFIG REWRITE keeps a line whose value is the default again. That equals a file without the line.
            was = old.get(name, before[address, "memory"].get(name))
            if name not in new or new[name] != was:
                found.append(f"{address}, {place}: {name} was {was}, is {new.get(name, 'absent')}")
    return found


def _read_file(path):
    values = {}
    for line in path.read_text().splitlines():
        words = line.replace('"', "").split()
        if not words or words[0].startswith("#"):
            continue
        if words[0] == "sentinel":
            words = [word for word in words[1:] if word != MASTER_NAME]
        if words[0] == "monitor":
            words = ["quorum", words[-1]]
        values.setdefault(words[0], []).append(" ".join(words[1:]))
    return {name: "; ".join(sorted(lines)) for name, lines in values.items()}
