"""The life cycle of a master under Sentinels."""
import re
import time

from lifecycle_deployment import PASSWORD, TIMEOUT_MS, new_host
from lifecycle_standalone import Replication
from resp import as_fields
from stage import SENTINEL_PORT, wait_for

SENTINELS = 3
QUORUM = 2
MASTER_SETTINGS = (f"auth-pass {PASSWORD}", f"down-after-milliseconds {TIMEOUT_MS}",
                   f"failover-timeout {2 * TIMEOUT_MS}")


class Sentinels(Replication):
    def create(self):
        master = self.start_group()
        wait_for(self.is_replicating, 60, "replication")
        sentinels = [self.add_sentinel(master, host) for host in self.hosts]
        self.targets = sentinels[:self.draw.choice([1, SENTINELS, SENTINELS])]

    def entry_points(self):
        return self.running("sentinel")

    def add_sentinel(self, master, host=None):
        settings = "".join(f"sentinel {key} {self.name} {value}\n" for key, value in map(str.split, MASTER_SETTINGS))
        return self.start_at(host or new_host(), SENTINEL_PORT,
                             f"sentinel monitor {self.name} {master.host.ip} {master.port} {QUORUM}\n{settings}")

    def may_fail(self, member):
        return not any(other.is_sentinel for other in self.faulty()) if member.is_sentinel else super().may_fail(member)

    def reset(self, _=None):
        pause = self.draw.choice([0, 0, 2])
        for sentinel in self.running("sentinel"):
            time.sleep(pause)
            sentinel.call("SENTINEL RESET *")

    def retire(self, member):
        super().retire(member)
        time.sleep(1)
        self.reset()

    def add_successor(self, member):
        if member.is_sentinel:
            return self.add_sentinel(self.running_master())
        return super().add_successor(member)

    def switch_over(self, _replica):
        """The Sentinel chooses the replica."""
        self.draw.choice(self.running("sentinel")).require(f"SENTINEL FAILOVER {self.name}")

    def repair(self, member):
        """Also applies what the member has missed, where the Sentinels cannot."""
        master, is_forgotten = self.running_master(), member.address not in self.listed()
        super().repair(member)
        if is_forgotten and member.is_sentinel:
            self.monitor_again(member)
        elif is_forgotten:
            member.call(f"REPLICAOF {master.host.ip} {master.port}")
            member.require("CONFIG REWRITE")

    @staticmethod
    def unmonitor(sentinel):
        for entry in sentinel.call("SENTINEL MASTERS"):
            sentinel.require(f"SENTINEL REMOVE {as_fields(entry)['name']}")

    def monitor(self, sentinel, master):
        sentinel.require(f"SENTINEL MONITOR {self.name} {master.host.ip} {master.port} {QUORUM}")
        sentinel.require(f"SENTINEL SET {self.name} {' '.join(MASTER_SETTINGS)}")

    def monitor_again(self, sentinel):
        self.unmonitor(sentinel)
        self.monitor(sentinel, self.running_master())

    def unmonitor_everywhere(self):
        for sentinel in self.running("sentinel"):
            self.unmonitor(sentinel)
        self.is_monitored = self.is_original = False

    def monitor_everywhere(self, master):
        for sentinel in self.running("sentinel"):
            self.monitor(sentinel, master)
        self.is_monitored = True

    def set_quorum(self, quorum):
        for sentinel in self.running("sentinel"):
            sentinel.require(f"SENTINEL SET {self.name} quorum {quorum}")

    def administration(self):
        masters, replicas, sentinels = map(self.running, ("master", "replica", "sentinel"))
        yield "fail over", lambda sentinel: sentinel.require(f"SENTINEL FAILOVER {self.name}"), sentinels
        yield "reset Sentinels of", self.reset, masters
        yield "monitor again", self.monitor_again, sentinels
        yield "add replica", self.add_replica, masters * (len(replicas) < 4)
        yield "remove replica", self.retire, replicas * (len(replicas) > 2)
        yield "add Sentinel", self.add_sentinel, masters * (len(sentinels) < 5)
        yield "remove Sentinel", self.retire, sentinels * (len(sentinels) > SENTINELS)

    def procedures(self):
        return {**super().procedures(), "rename": self.rename, "monitor": self.remove_and_monitor}

    def rename(self):
        self.name += "-renamed"
        self.is_original = False
        pause = self.draw.choice([0, 3])
        for sentinel in self.running("sentinel"):
            time.sleep(pause)
            self.monitor_again(sentinel)
        yield "rename the master"

    def remove_and_monitor(self):
        self.unmonitor_everywhere()
        yield "remove the master from all Sentinels"
        self.monitor_everywhere(self.running_master())
        yield "monitor the master again"

    def move_to_copy(self):
        old_servers = [member for member in self.members if not member.is_sentinel]
        old, new = self.running_master(), self.start_group()
        self.copy(old, new)
        wait_for(self.is_replicating, 60, "replication")
        # A Sentinel that still had the old address with a higher epoch would undo the move.
        self.unmonitor_everywhere()
        self.monitor_everywhere(new)
        for member in old_servers:
            self.dismiss(member)
        yield f"move to a copy on {new}"
        for member in old_servers:
            member.kill()
        old.failed_as_master = False  # its group is no longer monitored
        yield "stop the old servers"
        yield from self.replace_faulty()

    def scale_in(self):
        yield from super().scale_in()
        self.set_quorum(1)
        for sentinel in self.shuffled(self.running("sentinel"))[1:]:
            self.retire(sentinel)
            yield f"remove Sentinel {sentinel}"

    def scale_out(self):
        super().scale_out()
        for _ in range(SENTINELS - 1):
            self.add_sentinel(self.running_master())
        self.set_quorum(QUORUM)

    def may_stay(self):
        """Sentinels without a master do not list each other, so nothing shows which of them belong together."""
        if self.is_monitored:
            return super().may_stay()
        return super().may_stay() + self.targets + [member for member in self.members if member.is_sentinel]

    def is_writable(self):
        return super().is_writable() if self.is_monitored else None

    def quorum_at(self, sentinel):
        master = as_fields(sentinel.call(f"SENTINEL MASTER {self.name}"))
        usable = re.match(r"OK (\d+) usable", sentinel.call(f"SENTINEL CKQUORUM {self.name}"))
        return {("name", master["name"]), ("quorum", int(master["quorum"])),
                ("known", int(master["num-other-sentinels"]) + 1), ("ckquorum", int(usable[1]) if usable else False)}

    def quorum(self):
        if not self.is_monitored:
            return set()
        return set.union(*map(self.quorum_at, self.running("sentinel")))

    def view(self, sentinel):
        """The flags of each server that a Sentinel lists. A backup leaves an entry with port 0."""
        entries = [as_fields(entry) for command in ("MASTERS", f"REPLICAS {self.name}", f"SENTINELS {self.name}")
                   for entry in sentinel.call("SENTINEL " + command)]
        # Valkey 9.1 keeps a peer's master_down flag after the failover.
        return {sentinel.address: "sentinel",
                **{f"{entry['ip']}:{entry['port']}": entry["flags"].replace(",master_down", "")
                   for entry in entries if entry["port"] != "0"}}

    def listed(self):
        if not self.is_monitored:
            return {target.address for target in self.current_targets() if target.runs}
        return {address for sentinel in self.running("sentinel") for address in self.view(sentinel)}

    def has_settled(self):
        if not self.is_monitored:
            return True
        roles = {member.address: member.role.replace("replica", "slave") for member in self.running()}
        return len(self.running("master")) == 1 and self.is_replicating() and all(
            {address: flags for address, flags in self.view(sentinel).items() if "s_down" not in flags} == roles
            for sentinel in self.running("sentinel"))

    def promotions(self):
        return [address for _, log in self.logs() for address in re.findall(r"\+promoted-slave slave (\S+)", log)]
