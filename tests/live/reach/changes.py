"""Deployments for lifecycle.py: their administrative changes and faults, and what their servers report."""
import collections
import itertools
import os
import re
import subprocess
import time

from stage import SENTINEL_PORT, Host, Server, wait_for  # puts tests/lab on the path
from credentials import PASSWORD
from resp import Client, ServerError, as_fields

TIMEOUT_MS = 4000
USER = "watcher"
LOGIN = f"requirepass {PASSWORD}\n" + "".join(f"user {user} on >{PASSWORD} ~* &* +@all\n" for user in (USER, "admin"))
host_numbers = itertools.count(1)


class Member(Server):
    fault = None  # "dead", "hung", "locked" (it rejects redoubt's login) or "read-only"

    def call(self, command):
        try:
            return Client(self.socket).call(*command.split())
        except (OSError, ServerError):
            return ""

    @property
    def runs(self):
        return self.fault not in ("dead", "hung")

    @property
    def role(self):
        return "".join(self.call("ROLE")[:1]).replace("slave", "replica")

    @property
    def upstream(self):
        reply = self.call("ROLE")
        return f"{reply[1]}:{reply[2]}" if reply[:1] == ["slave"] else None

    def require(self, command, reply="OK"):
        wait_for(lambda: self.call(command) == reply, 60, f"{self.address}: {command}")

    def kill(self):
        super().kill()
        self.fault = "dead"

    def hang(self):
        self.set_hung(True)
        self.fault = "hung"

    def lock(self):
        self.require(f"ACL SETUSER {USER} off")
        self.call(f"CLIENT KILL USER {USER}")
        self.fault = "locked"

    def repair(self):
        if self.fault == "dead":
            self.start()
        self.set_hung(False)
        self.require("PING", "PONG")
        self.require(f"ACL SETUSER {USER} on")
        if not self.is_sentinel:
            self.require("CONFIG SET min-replicas-to-write 0")
        self.fault = None


class Deployment:
    """Subclasses add their own changes, and read members and promotions from their kind of server."""
    settings = ""

    def __init__(self, name, program, draw):
        self.name, self.program, self.draw = name, program, draw
        self.hosts = [Host(next(host_numbers), 0, False) for _ in range(3)]
        self.members, self.retired, self.applied = [], [], collections.Counter()

    def start(self, settings=""):
        number = len(self.members + self.retired)
        return self.start_at(self.hosts[number % 3], 7000 + number,
                             f'save ""\nrepl-diskless-sync-delay 0\nmasterauth {PASSWORD}\n'
                             f'{self.settings}\n{settings}')

    def start_at(self, host, port, settings):
        member = Member(self.program, host, port, LOGIN + settings)
        member.require("PING", "PONG")
        self.members.append(member)
        return member

    def running(self, *roles):
        return [member for member in self.members if member.runs and (not roles or member.role in roles)]

    def replicas_of(self, master):
        return [replica for replica in self.running("replica") if replica.upstream == master.address]

    def is_lost_master(self, member):
        """For a member that is down: nothing has taken over from it."""
        return bool(self.replicas_of(member))

    def faulty(self):
        return [member for member in self.members if member.fault]

    def removable(self, members):
        return [member for member in members if member not in self.targets]

    def retire(self, member):
        member.kill()
        self.members.remove(member)
        self.retired.append(member)

    def refuse_writes(self, master):
        master.require("CONFIG SET min-replicas-to-write 9")
        master.fault = "read-only"

    def restart(self, member):
        member.kill()
        member.repair()

    def back_up(self, master):
        subprocess.run(["redis-cli", "-h", master.host.ip, "-p", str(master.port), "--rdb", f"{self.name}.rdb"],
                       env={**os.environ, "REDISCLI_AUTH": PASSWORD}, capture_output=True, timeout=60, check=True)

    def choices(self):
        """Yields each possible change: its name, its function, and the members that it can be applied to."""
        faulty = self.faulty()
        for fault in ("dead", "hung", "locked", "read-only"):
            yield f"repair {fault}", self.repair, [member for member in faulty if member.fault == fault]
        if len(faulty) < 2 and all(not member.runs for member in faulty) and self.is_writable():
            for role in ("master", "replica", "sentinel"):
                victims = [member for member in self.running(role) if self.may_fail(member)]
                yield f"kill {role}", Member.kill, victims
                yield f"hang {role}", Member.hang, victims
        if not faulty:
            yield "lock out", Member.lock, self.members
            yield "refuse writes", self.refuse_writes, self.running("master")
            yield "restart", self.restart, self.running("replica", "sentinel")
            yield "back up", self.back_up, self.running("master")
            yield from self.administration()
        elif len(faulty) == 1 and faulty[0].fault == "dead" and self.is_writable():
            yield "replace", self.replace, self.removable(faulty)

    def change(self):
        """Applies one change, preferring those that were rare so far, and returns its description."""
        possible = [choice for choice in self.choices() if choice[2]]
        weights = [1 if name.startswith("repair") else 4 ** -self.applied[name] for name, _, _ in possible]
        (name, apply, members), = self.draw.choices(possible, weights)
        member = self.draw.choice(members)
        self.applied[name] += 1
        apply(member)
        return f"{name} {member.address}"

    def repair(self, member):
        member.repair()

    def is_writable(self):
        return [master.call("SET probe 1 PX 1") for master in self.running("master")] == ["OK"]

    def is_replicating(self):
        masters = {master.address for master in self.running("master")}
        return all(replica.upstream in masters and "connected" in replica.call("ROLE")
                   for replica in self.running("replica"))

    def logs(self):
        return [(member, (member.directory / "log").read_text()) for member in self.members + self.retired]

    def promotions(self):
        return [member.address for member, log in self.logs() for _ in re.findall(self.promoted, log)]


class Standalone(Deployment):
    promoted = "MASTER MODE enabled"

    def create(self):
        self.master = master = self.start()
        self.targets = [master, self.add_replica(master), self.add_replica(master)]
        self.add_replica(master)

    def add_replica(self, master):
        return self.start(f"replicaof {master.host.ip} {master.port}")

    def replace(self, member):
        self.retire(member)
        self.add_replica(self.running("master")[0])

    def may_fail(self, member):
        return len(self.running("replica")) > 1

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
        self.running("master")[0].require(f"FAILOVER TO {replica.host.ip} {replica.port}")
        wait_for(lambda: replica.role == "master", 60, "FAILOVER")
        self.repoint(replica)

    def repair(self, member):
        member.repair()
        self.repoint(self.master)

    def choices(self):
        yield from super().choices()
        if not self.running("master"):
            yield "promote", self.promote, self.running("replica")

    def administration(self):
        replicas = self.running("replica")
        yield "switch over", self.switch_over, replicas
        yield "add replica", self.add_replica, self.running("master") * (len(replicas) < 4)
        yield "remove replica", self.retire, self.removable(replicas)

    def listed(self):
        return {member.address for member in self.running() + self.targets}

    def has_settled(self):
        return not self.running("master") or self.is_replicating()


class Sentinels(Standalone):
    choices, repair = Deployment.choices, Deployment.repair

    def create(self):
        super().create()
        wait_for(self.is_replicating, 60, "replication")
        self.targets = [self.add_sentinel(self.members[0], host) for host in self.hosts]

    def add_sentinel(self, master, host=None):
        return self.start_at(host or Host(next(host_numbers), 0, False), SENTINEL_PORT,
                             f"sentinel monitor {self.name} {master.host.ip} {master.port} 2\n"
                             f"sentinel auth-pass {self.name} {PASSWORD}\n"
                             f"sentinel down-after-milliseconds {self.name} {TIMEOUT_MS}\n"
                             f"sentinel failover-timeout {self.name} {2 * TIMEOUT_MS}")

    def may_fail(self, member):
        return not any(other.is_sentinel for other in self.faulty()) if member.is_sentinel else super().may_fail(member)

    def reset(self, _=None):
        for sentinel in self.running("sentinel"):
            sentinel.call("SENTINEL RESET *")

    def retire(self, member):
        super().retire(member)
        time.sleep(1)
        self.reset()

    def replace(self, member):
        self.retire(member)
        (self.add_sentinel if member.is_sentinel else self.add_replica)(self.running("master")[0])

    def monitor_again(self, sentinel):
        master = self.running("master")[0]
        sentinel.require(f"SENTINEL REMOVE {self.name}")
        sentinel.require(f"SENTINEL MONITOR {self.name} {master.host.ip} {master.port} 2")
        sentinel.require(f"SENTINEL SET {self.name} down-after-milliseconds {TIMEOUT_MS} "
                         f"auth-pass {PASSWORD} failover-timeout {2 * TIMEOUT_MS}")

    def administration(self):
        masters, replicas, sentinels = map(self.running, ("master", "replica", "sentinel"))
        yield "fail over", lambda sentinel: sentinel.require(f"SENTINEL FAILOVER {self.name}"), sentinels
        yield "reset Sentinels of", self.reset, masters
        yield "monitor again", self.monitor_again, sentinels
        yield "add replica", self.add_replica, masters * (len(replicas) < 4)
        yield "remove replica", self.retire, replicas * (len(replicas) > 2)
        yield "add Sentinel", self.add_sentinel, masters * (len(sentinels) < 5)
        yield "remove Sentinel", self.retire, self.removable(sentinels)

    def view(self, sentinel):
        """The flags of each server that a Sentinel lists. A backup leaves an entry with port 0."""
        entries = [as_fields(entry) for command in ("MASTERS", f"REPLICAS {self.name}", f"SENTINELS {self.name}")
                   for entry in sentinel.call("SENTINEL " + command)]
        # Valkey 9.1 keeps a peer's master_down flag after the failover.
        return {sentinel.address: "sentinel",
                **{f"{entry['ip']}:{entry['port']}": entry["flags"].replace(",master_down", "")
                   for entry in entries if entry["port"] != "0"}}

    def listed(self):
        return {address for sentinel in self.running("sentinel") for address in self.view(sentinel)}

    def has_settled(self):
        roles = {member.address: member.role.replace("replica", "slave") for member in self.running()}
        return len(self.running("master")) == 1 and self.is_replicating() and all(
            {address: flags for address, flags in self.view(sentinel).items() if "s_down" not in flags} == roles
            for sentinel in self.running("sentinel"))

    def promotions(self):
        return [address for _, log in self.logs() for address in re.findall(r"\+promoted-slave slave (\S+)", log)]


class Cluster(Deployment):
    settings = (f"cluster-enabled yes\ncluster-node-timeout {TIMEOUT_MS}\ncluster-replica-validity-factor 0\n"
                "cluster-migration-barrier 9")
    promoted = "Failover election won|Taking over the (?:master|primary)"

    def create(self):
        self.targets = [self.start() for _ in range(7)][:3]
        self.form(self.members)

    def form(self, order):
        for index, master in enumerate(order[:3]):
            master.call(f"CLUSTER SET-CONFIG-EPOCH {index + 1}")
            slots = range(16384 * index // 3, 16384 * (index + 1) // 3)
            master.require("CLUSTER ADDSLOTS " + " ".join(map(str, slots)))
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

    def rebuild(self, mode):
        for member in self.members:
            member.require(f"CLUSTER RESET {mode}")
        time.sleep(self.draw.choice([0, 2, 8]))
        self.form(self.draw.sample(self.members, len(self.members)))

    def is_lost_master(self, member):
        return bool(self.view(self.running()[0])[member.address][2])

    def neediest(self):
        return min(self.running("master"), key=lambda master: len(self.replicas_of(master)))

    def attach(self, member, master):
        member.require(f"CLUSTER REPLICATE {master.node_id}")

    def add_replica(self, master):
        self.attach(self.meet(self.start()), master)

    def forget(self, member):
        for other in self.running():
            other.call(f"CLUSTER FORGET {member.node_id}")

    def replace(self, member):
        self.retire(member)
        self.forget(member)
        self.add_replica(self.neediest())

    def delete_node(self, member):
        """Like redis-cli --cluster del-node, which leaves the server running."""
        self.forget(member)
        member.require("CLUSTER RESET SOFT")
        self.members.remove(member)
        self.retired.append(member)

    def rejoin(self, member):
        member.require("CLUSTER RESET HARD")
        self.forget(member)
        return self.meet(member)

    def move_replica(self, replica, prepare=lambda member: member):
        master = self.draw.choice([master for master in self.running("master") if master.address != replica.upstream])
        self.attach(prepare(replica), master)

    def slots_of(self, master):
        ranges = [part.split("-") for part in self.view(master)[master.address][2]]
        return [slot for ends in ranges for slot in range(int(ends[0]), int(ends[-1]) + 1)]

    def largest(self):
        return max(self.running("master"), key=lambda master: len(self.slots_of(master)))

    def move_slots(self, slots, source, target):
        for slot in slots:
            target.require(f"CLUSTER SETSLOT {slot} IMPORTING {source.node_id}")
            source.require(f"CLUSTER SETSLOT {slot} MIGRATING {target.node_id}")
            for member in (target, source):
                member.call(f"CLUSTER SETSLOT {slot} NODE {target.node_id}")

    def add_shard(self, member):
        wait_for(self.has_settled, 60, "the new node joins")
        self.move_slots(self.slots_of(self.largest())[:3], self.largest(), member)

    def remove_shard(self, master):
        self.move_slots(self.slots_of(master), master, self.largest())
        self.attach(master, self.largest())

    def may_fail(self, member):
        return True

    def administration(self):
        masters, replicas = self.running("master"), self.running("replica")
        spare = [replica for master in masters for replica in self.replicas_of(master)[1:]]
        may_grow = len(self.members) < 9
        yield "fail over", lambda replica: replica.require("CLUSTER FAILOVER"), replicas
        yield "take over", lambda replica: replica.require("CLUSTER FAILOVER TAKEOVER"), replicas
        yield "add replica", self.add_replica, [self.neediest()] * may_grow
        yield "delete node", self.delete_node, self.removable(spare)
        yield "move replica", self.move_replica, spare
        yield "reset and move replica", lambda replica: self.move_replica(replica, self.rejoin), spare
        yield "reuse as shard", lambda replica: self.add_shard(self.rejoin(replica)), spare
        yield "add shard beside", lambda _: self.add_shard(self.meet(self.start())), masters * may_grow
        yield "remove shard", self.remove_shard, [master for master in masters if len(self.slots_of(master)) < 9]
        yield "rebuild with new ids", lambda _: self.rebuild("HARD"), masters
        yield "rebuild with the same ids", lambda _: self.rebuild("SOFT"), masters

    @staticmethod
    def view(member):
        """The flags, master and slots of each node that a member lists."""
        rows = [line.split() for line in member.call("CLUSTER NODES").splitlines()]
        return {row[1].split("@")[0]: (row[2].replace("myself,", ""), row[3], row[8:]) for row in rows}

    def listed(self):
        return {address for member in self.running() for address in self.view(member)}

    def is_writable(self):
        masters = self.running("master")
        return all("cluster_state:ok" in master.call("CLUSTER INFO") and master.call("FLUSHALL") == "OK"
                   for master in masters)

    def has_settled(self):
        # Only a node itself announces its role, so the others may disagree about it while it is down.
        first, *others = ({address: ("fail", "-", row[2]) if row[0].endswith("fail") else row
                           for address, row in self.view(member).items()} for member in self.running())
        healthy = {address for address, (flags, _, _) in first.items() if not flags.endswith("fail")}
        return (all(other == first for other in others) and self.is_replicating()
                and healthy == {member.address for member in self.running()})
