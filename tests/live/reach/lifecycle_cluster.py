"""The life cycle of a cluster."""
import time

from lifecycle_deployment import ROLE_SEEN_S, FILLED_SLOTS, KEY_IN_SLOT, SLOTS, TIMEOUT_MS, Deployment, Member

NODES = 7
SMALL_SHARD = 40  # slots; few, so that a shard is drained quickly
LAYOUT = (range(SMALL_SHARD), range(SMALL_SHARD, 2 * SMALL_SHARD), range(2 * SMALL_SHARD, SLOTS))
QUORUM_FIELDS = ("state", "size", "known_nodes", "slots_assigned", "slots_ok")


def parse_ranges(words):
    return [(int(word.split("-")[0]), int(word.split("-")[-1])) for word in words]


class Cluster(Deployment):
    settings = (f"cluster-enabled yes\ncluster-node-timeout {TIMEOUT_MS}\ncluster-replica-validity-factor 0\n"
                "cluster-migration-barrier 9")
    promoted = "Failover election won|Taking over the (?:master|primary)"
    outages = (Member.kill,)  # Valkey refuses to move slots while a replica hangs

    def create(self):
        self.targets = [self.start() for _ in range(NODES)][:self.draw.choice([3, NODES])]
        self.form(self.members)

    def form(self, order):
        for index, master in enumerate(order[:3]):
            master.call(f"CLUSTER SET-CONFIG-EPOCH {index + 1}")
            master.require("CLUSTER ADDSLOTS " + " ".join(map(str, LAYOUT[index])))
        for member in order:
            self.meet(member)
        for index, replica in enumerate(order[3:]):
            replica.require(f"CLUSTER REPLICATE {order[index % 3].node_id}")

    def meet(self, member):
        member.node_id = member.call("CLUSTER MYID")
        for other in self.running():
            if other is not member:
                member.call(f"CLUSTER MEET {other.host.ip} {other.port}")
        return member

    def fill(self):
        for master in self.running("master"):
            for slot in set(self.slots_of(master)).intersection(FILLED_SLOTS):
                master.require(f"SET {KEY_IN_SLOT[slot]} 1")

    @staticmethod
    def reset(member, mode):
        member.call("FLUSHALL")
        member.require(f"CLUSTER RESET {mode}")

    def rebuild(self, mode):
        self.may_have_lost_data, self.is_original = True, False
        for member in self.members:
            self.reset(member, mode)
        time.sleep(self.draw.choice([0, 2, 8]))
        self.form(self.shuffled(self.members))

    def is_lost_master(self, member):
        return bool(self.view(self.running()[0])[member.address][2])

    def neediest(self):
        return min(self.running("master"), key=lambda master: len(self.replicas_of(master)))

    def attach(self, member, master):
        member.require(f"CLUSTER REPLICATE {master.node_id}")

    def add_replica(self, master):
        replica = self.meet(self.start())
        self.attach(replica, master)
        return replica

    def add_successor(self, member):
        master, = [one for one in self.running("master") if one is member or one.address == member.upstream]
        return self.add_replica(master)

    def switch_over(self, replica):
        replica.require("CLUSTER FAILOVER")

    def forget(self, member):
        for other in self.running():
            other.call(f"CLUSTER FORGET {member.node_id}")

    def retire(self, member):
        """Stops a node before the others forget it, immediately afterwards, or a few polls later."""
        if member.runs and self.draw.random() < 2 / 3:
            self.delete_node(member)
            time.sleep(self.draw.choice([0, 3]))
            member.kill()
            member.failed_as_master = False  # only the reset made it a master
        else:
            was_running = member.runs
            super().retire(member)
            member.failed_as_master &= not was_running  # a master is drained before it is stopped
            self.forget(member)

    def replace(self, member):
        self.retire(member)
        self.add_replica(self.neediest())

    def delete_node(self, member):
        """Like redis-cli --cluster del-node, which leaves the server running."""
        self.forget(member)
        member.require("CLUSTER RESET SOFT")
        self.dismiss(member)

    def rejoin(self, member):
        member.require("CLUSTER RESET HARD")
        self.forget(member)
        return self.meet(member)

    def move_replica(self, replica, prepare=lambda member: member):
        master = self.draw.choice([master for master in self.running("master") if master.address != replica.upstream])
        self.attach(prepare(replica), master)

    def ranges_of(self, master):
        return parse_ranges(self.view(master)[master.address][2])

    def slots_of(self, master):
        return [slot for first, last in self.ranges_of(master) for slot in range(first, last + 1)]

    def largest(self):
        return max(self.running("master"), key=lambda master: len(self.slots_of(master)))

    def move_slots(self, slots, source, target):
        for slot in slots:
            target.require(f"CLUSTER SETSLOT {slot} IMPORTING {source.node_id}")
            source.require(f"CLUSTER SETSLOT {slot} MIGRATING {target.node_id}")
            for key in source.call(f"CLUSTER GETKEYSINSLOT {slot} 10"):
                source.migrate(key, target)
            for member in (target, source):
                member.call(f"CLUSTER SETSLOT {slot} NODE {target.node_id}")

    def add_shard(self, member, size=3):
        self.settle()
        self.move_slots(self.slots_of(self.largest())[:size], self.largest(), member)

    def remove_shard(self, master):
        self.move_slots(self.slots_of(master), master, self.largest())
        self.attach(master, self.largest())

    def may_fail(self, member):
        return True

    def administration(self):
        masters, replicas = self.running("master"), self.running("replica")
        spare = [replica for master in masters for replica in self.replicas_of(master)[1:]]
        may_grow = len(self.members) < 9
        yield "fail over", self.switch_over, replicas
        yield "take over", lambda replica: replica.require("CLUSTER FAILOVER TAKEOVER"), replicas
        yield "add replica", self.add_replica, [self.neediest()] * may_grow
        yield "delete node", self.delete_node, [replica for replica in spare if replica not in self.targets]
        yield "move replica", self.move_replica, spare
        yield "reset and move replica", lambda replica: self.move_replica(replica, self.rejoin), spare
        yield "reuse as shard", lambda replica: self.add_shard(self.rejoin(replica)), spare
        yield "add shard beside", lambda _: self.add_shard(self.meet(self.start())), masters * may_grow
        yield "remove shard", self.remove_shard, [master for master in masters if len(self.slots_of(master)) < 9]
        yield "rebuild with new ids", lambda _: self.rebuild("HARD"), masters
        yield "rebuild with the same ids", lambda _: self.rebuild("SOFT"), masters

    def scale_in(self):
        for master in self.shuffled([one for one in self.running("master") if one is not self.largest()]):
            shard = [*self.replicas_of(master), master]
            self.remove_shard(master)
            time.sleep(ROLE_SEEN_S)
            self.settle()
            for member in shard:
                self.retire(member)
            yield f"remove the shard of {master}"
        yield from super().scale_in()

    def scale_out(self):
        for _ in LAYOUT[1:]:
            self.add_shard(self.meet(self.start()), SMALL_SHARD)
        while len(self.members) < NODES:
            self.add_replica(self.neediest())

    def move_to_copy(self):
        """The old nodes join a new cluster as replicas, because nothing else leads redoubt there."""
        old_masters, old_replicas = self.running("master"), self.running("replica")
        for member in list(self.members):
            self.dismiss(member)
        new_masters = [self.start() for _ in LAYOUT]
        self.form(new_masters)
        self.settle()
        for source in old_masters:
            for target, slots in zip(new_masters, LAYOUT):
                for slot in set(self.slots_of(source)).intersection(FILLED_SLOTS, slots):
                    source.migrate(KEY_IN_SLOT[slot], target, "COPY")
        for member in old_replicas + old_masters:
            self.reset(member, "HARD")
        for member in old_replicas + old_masters:
            self.retired.remove(member)
            self.members.append(self.meet(member))
        for index, member in enumerate(old_replicas + old_masters):
            self.attach(member, new_masters[index % len(new_masters)])
        self.is_original = False
        yield "move to a copy in a new cluster"
        while len(self.members) > NODES:
            self.retire(self.members[-1])
        yield "remove the spare nodes"

    @staticmethod
    def view(member):
        """The flags, master and slots of each node that a member lists."""
        rows = [line.split() for line in member.call("CLUSTER NODES").splitlines()]
        return {row[1].split("@")[0]: (row[2].replace("myself,", ""), row[3], row[8:]) for row in rows}

    def listed(self):
        return {address for member in self.running() for address in self.view(member)}

    def slots(self):
        view = self.view(self.running()[0])
        return {(address, *ends) for address, (_, _, words) in view.items() for ends in parse_ranges(words)}

    def quorum(self):
        infos = [dict(line.split(":") for line in member.call("CLUSTER INFO").split()) for member in self.running()]
        return {(field, info[f"cluster_{field}"]) for info in infos for field in QUORUM_FIELDS}

    def is_writable(self):
        return all(master.call(f"SET probe{{{KEY_IN_SLOT[first]}}} 1 PX 1") == "OK"
                   for master in self.running("master") for first, _ in self.ranges_of(master))

    def tend(self):
        """A replica can miss a failover, and keep replicating from the demoted master."""
        if self.has_settled():
            return True
        for master in self.running("master"):
            for replica in self.replicas_of(master):
                for chained in self.replicas_of(replica):
                    chained.call(f"CLUSTER REPLICATE {master.node_id}")
        return False

    def has_settled(self):
        # Only a node itself announces its role, so the others may disagree about it while it is down.
        first, *others = ({address: ("fail", "-", row[2]) if row[0].endswith("fail") else row
                           for address, row in self.view(member).items()} for member in self.running())
        healthy = {address for address, (flags, _, _) in first.items() if not flags.endswith("fail")}
        return (all(other == first for other in others) and self.is_replicating()
                and healthy == {member.address for member in self.running()}
                and len(self.quorum()) == len(QUORUM_FIELDS))
