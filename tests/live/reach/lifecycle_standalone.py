"""The life cycle of standalone replication, and its changes that also apply under Sentinels."""
from lifecycle_deployment import FILLED_SLOTS, KEY_IN_SLOT, Deployment
from stage import wait_for

REPLICAS = 3


class Replication(Deployment):
    promoted = "(?:MASTER|PRIMARY) MODE enabled"

    def start_group(self):
        master = self.start()
        for _ in range(REPLICAS):
            self.add_replica(master)
        return master

    def running_master(self):
        return self.running("master")[0]

    def add_replica(self, master):
        return self.start(f"replicaof {master.host.ip} {master.port}")

    def add_successor(self, _member):
        return self.add_replica(self.running_master())

    def replace(self, member):
        self.retire(member)
        self.add_successor(member)

    def scale_out(self):
        for _ in range(REPLICAS):
            self.add_replica(self.running_master())

    def may_fail(self, member):
        return len(self.running("replica")) > 1

    def fill(self):
        self.running_master().require("MSET " + " ".join(f"{KEY_IN_SLOT[slot]} 1" for slot in FILLED_SLOTS))

    @staticmethod
    def copy(source, target):
        for key in source.call("KEYS *"):
            source.migrate(key, target, "COPY")


class Standalone(Replication):
    lists_dead_members = False

    def create(self):
        self.master = self.start_group()
        self.targets = self.members[:3]

    def repoint(self, master):
        self.master = master
        for member in self.running():
            if member is not master:
                member.call(f"REPLICAOF {master.host.ip} {master.port}")
            member.require("CONFIG REWRITE")

    def promote(self, replica):
        replica.require("REPLICAOF NO ONE")
        self.repoint(replica)

    def switch_over(self, replica):
        self.master.require(f"FAILOVER TO {replica.host.ip} {replica.port}")
        wait_for(lambda: replica.role == "master", 60, "FAILOVER")
        self.repoint(replica)

    def repair(self, member):
        super().repair(member)
        self.repoint(self.master)

    def choices(self):
        yield from super().choices()
        if not self.running("master"):
            yield "promote", self.promote, self.running("replica")

    def administration(self):
        replicas = self.running("replica")
        yield "switch over", self.switch_over, replicas
        yield "add replica", self.add_replica, self.running("master") * (len(replicas) < 4)
        yield "remove replica", self.retire, replicas * (len(replicas) > 2)

    def take_one_down(self):
        yield from super().take_one_down()
        if not self.master.runs:
            self.promote(self.draw.choice(self.running("replica")))
            yield f"promote {self.master}"

    def move_to_copy(self):
        """The old servers replicate from the copy, because nothing else leads redoubt there."""
        old, new = self.master, self.start()
        self.copy(old, new)
        self.repoint(new)
        self.is_original, self.overwritten = False, old
        yield f"move to a copy on {new}"
        self.retire(old)
        yield f"remove the former master {old}"

    def may_stay(self):
        """A master lists only the living, so nothing tells a removed replica from a dead one."""
        return [member for member in self.members + self.retired if not member.runs]

    def listed(self):
        return {member.address for member in self.running() + self.targets}

    def has_settled(self):
        return not self.running("master") or self.is_replicating()
