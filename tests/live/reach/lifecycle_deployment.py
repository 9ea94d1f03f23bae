"""The servers of a life cycle, and the changes and faults that all kinds of deployment share."""
import binascii
import collections
import itertools
import os
import re
import subprocess
import time

from stage import Host, Server, wait_for  # puts tests/lab on the path
from credentials import PASSWORD
from resp import Client, ServerError

TIMEOUT_MS = 4000
ROLE_SEEN_S = 2.5  # redoubt cannot know of a role that began and ended between two polls
USER = "watcher"
LOGIN = f"requirepass {PASSWORD}\n" + "".join(f"user {user} on >{PASSWORD} ~* &* +@all\n" for user in (USER, "admin"))
SLOTS = 16384
KEY_IN_SLOT = {binascii.crc_hqx(b"%d" % number, 0) % SLOTS: str(number) for number in range(200000)}
FILLED_SLOTS = range(1000)
host_numbers = itertools.count(1)


def new_host():
    return Host(next(host_numbers), 0, False)


class Member(Server):
    fault = None  # "dead", "hung", "locked" (it rejects redoubt's login) or "read-only"
    failed_as_master = False

    def __init__(self, *arguments):
        super().__init__(*arguments)
        self.client = Client(self.socket)

    def call(self, command):
        if not self.responds():
            return ""
        try:
            return self.client.call(*command.split())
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

    def migrate(self, key, target, option=""):
        command = f"MIGRATE {target.host.ip} {target.port} {key} 0 20000 {option} REPLACE AUTH {PASSWORD}"
        wait_for(lambda: self.call(command) in ("OK", "NOKEY"), 60, f"{self.address} migrates {key}")

    def kill(self):
        self.failed_as_master |= self.role == "master"
        super().kill()
        self.fault = "dead"

    def hang(self):
        self.failed_as_master = self.role == "master"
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
        self.fault, self.failed_as_master = None, False


class Deployment:
    """Subclasses add their own changes, and read members and promotions from their kind of server.

    A change is one step. A procedure is a generator of several steps, which yields a description at each checkpoint.
    """
    settings = ""
    outages = (Member.kill, Member.kill, Member.hang)  # how a member may be down during a procedure
    lists_dead_members = True
    is_monitored = True
    is_original = True  # False once the group has been set up anew, so that its former size need not count
    may_have_lost_data = False
    overwritten = None  # the master that was made a replica of a server outside the deployment

    def __init__(self, name, program, draw):
        self.name, self.program, self.draw = name, program, draw
        self.hosts = [new_host() for _ in range(3)]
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

    def settle(self):
        wait_for(self.tend, 120, "the servers settle")

    def tend(self):
        """Corrects what the servers would not correct by themselves. Returns whether they have settled."""
        return self.has_settled()

    def shuffled(self, members):
        return self.draw.sample(members, len(members))

    def current_targets(self):
        """The targets for a new redoubt: the original ones, and one more if none of them leads to the deployment."""
        usable = [member for member in self.entry_points() if not member.fault]
        if set(usable) & set(self.targets):
            return self.targets
        return self.targets + usable[:1]

    def entry_points(self):
        return self.members

    def dismiss(self, member):
        self.members.remove(member)
        self.retired.append(member)

    def retire(self, member):
        member.kill()
        self.dismiss(member)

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
            yield "replace", self.replace, faulty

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
        self.may_have_lost_data |= member.fault == "dead" and self.is_lost_master(member)
        member.repair()

    def procedures(self):
        return {"replace": self.replace_all, "scale-in": self.scale_in_and_out, "move": self.move_to_copy}

    def repair_all(self):
        for member in self.faulty():
            description = f"repair {member.fault} {member}"
            self.repair(member)
            yield description

    def take_one_down(self):
        """Each role is equally likely. Writes continue, if necessary after a failover."""
        masters = [master for master in self.running("master") if self.replicas_of(master)]
        by_role = [members for members in (masters, self.running("replica"), self.running("sentinel")) if members]
        member, fail = self.draw.choice(self.draw.choice(by_role)), self.draw.choice(self.outages)
        description = f"{fail.__name__} {member.role} {member}"
        for master in masters:
            master.call(f"WAIT {len(self.replicas_of(master))} 10000")
        fail(member)
        yield description

    def replace_all(self):
        """Each successor joins before its predecessor stops. A member that is down comes last."""
        for member in self.shuffled(self.running()):
            description = f"replace {member.role} {member}"
            successor = self.add_successor(member)
            self.settle()
            if member.role == "master":
                time.sleep(ROLE_SEEN_S)
                self.switch_over(successor)
                wait_for(lambda: member.role == "replica", 120, f"{member} is demoted")
                time.sleep(ROLE_SEEN_S)
                self.settle()
            self.retire(member)
            yield description
        yield from self.replace_faulty()

    def replace_faulty(self):
        for member in self.faulty():
            description = f"replace {member.fault} {member}"
            self.replace(member)
            yield description

    def scale_in(self):
        for replica in self.shuffled(self.running("replica")):
            self.retire(replica)
        yield "remove all running replicas"

    def scale_in_and_out(self):
        yield from self.scale_in()
        for member in self.faulty():
            description = f"remove {member.fault} {member}"
            self.retire(member)
            yield description
        self.scale_out()
        yield "scale out"

    def may_stay(self):
        """The servers that redoubt may show although nobody lists them: old masters that were never demoted."""
        return [member for member in self.members + self.retired if member.failed_as_master]

    def slots(self):
        return set()

    def quorum(self):
        return set()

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
