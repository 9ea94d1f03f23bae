"""What clients do on the old and on the new master."""
import collections
import time

import commands
import snapshot
from generator import SHORT_TTL_MS

STEPS = 1200
QUEUES = [f"{{jobs}}:{index}" for index in range(3)]
TRIGGER = "{trigger}:stream"  # its first entry on the new master shows that the give-back is under way


def send_measured(connection, step):
    """Send commands, and return the names of those that advanced the replication offset."""
    if step[0] == ["MULTI"]:
        connection.pipeline(step)
        return []
    replies = connection.pipeline([["ROLE"]] + [each for command in step for each in (command, ["ROLE"])])
    offsets = [role[1] for role in replies[::2]]
    return [commands.command_name(command)
            for command, before, after in zip(step, offsets, offsets[1:]) if after > before]


def expire_soon(generator):
    """Give some keys and fields from before the failover a TTL that passes on both masters. Return the keys."""
    keys = generator.random.sample(generator.all_keys(), 20)
    for database, key, key_type in keys:
        ttl = generator.random.randint(SHORT_TTL_MS // 3, SHORT_TTL_MS)
        on_field = key_type == "hash" and "hpexpire" in generator.known
        generator.connection.pipeline([
            ["SELECT", database], ["HPEXPIRE", key, ttl, "FIELDS", 1, "f1"] if on_field else ["PEXPIRE", key, ttl]])
    return {key[:2] for key in keys}


class LostWrites:
    """The writes that only the old master gets."""

    def __init__(self, generator, scenario, is_cluster):
        self.generator, self.scenario, self.is_cluster = generator, scenario, is_cluster
        self.connection, self.random = generator.connection, generator.random
        self.effective = collections.Counter()  # by command name
        self.sent_keyless = False

    def send(self):
        extras = collections.defaultdict(list)
        for action, count in ((self.evict, 3 * self.scenario.evictions), (self.keyless, self.scenario.keyless),
                              (self.push_job, 15), (self.pop_job, 10), (self.bulk, 10 * self.scenario.bulk)):
            for _ in range(count):
                extras[self.random.randrange(1, STEPS)].append(action)
        extras[self.random.randrange(1, STEPS // 2)].append(self.trigger)
        for index in range(STEPS):
            for action in extras[index]:
                action()
            self.effective.update(send_measured(self.connection, self.generator.step()))
            if index % 50 == 0:
                time.sleep(0.03)  # lets the shortest TTLs pass between writes
        self.connection.pipeline([["SELECT", 0]] + [["LPOP", queue, 1000] for queue in QUEUES])

    def push_job(self):
        self.connection.pipeline([["SELECT", 0], ["RPUSH", self.random.choice(QUEUES), "finished job"]])

    def pop_job(self):
        self.connection.pipeline([["SELECT", 0], ["LPOP", self.random.choice(QUEUES)]])

    def trigger(self):
        self.connection.pipeline([["SELECT", 0], ["XADD", TRIGGER, "1-1", "f", "v"]])

    def bulk(self):
        """Writes that must not be applied twice, and enough of them for several transactions."""
        prefix = f"{{bulk{self.random.randrange(1000)}}}"
        self.connection.pipeline([["SELECT", 0]] + [
            ["APPEND", f"{prefix}:{index % 40}", "x" * 100] for index in range(1200)])

    def evict(self):
        policy = self.random.choice(("allkeys-random", "allkeys-lru", "volatile-ttl"))
        before, memory = self.connection.info("stats")["evicted_keys"], self.connection.info("memory")
        limit = int(memory["used_memory"]) - int(memory["mem_not_counted_for_evict"])
        for margin in range(20000, -200000, -1000):
            self.connection.pipeline([["CONFIG", "SET", "maxmemory-policy", policy, "maxmemory", limit + margin],
                                      ["PING"], ["CONFIG", "SET", "maxmemory", 0]])
            evicted = int(self.connection.info("stats")["evicted_keys"]) - int(before)
            if evicted:
                self.effective["(eviction)"] += evicted
                return

    def keyless(self):
        text = commands.NEVER_GIVEN_BACK + (commands.NEVER_GIVEN_BACK_IN_CLUSTER * 3 if self.is_cluster else "")
        template = self.random.choice(commands.templates(text, self.generator.known))
        self.generator.enter_family()
        step = self.generator.expand(template)
        names = send_measured(self.connection, step)
        self.effective.update(names)
        self.sent_keyless |= commands.template_name(template) in names


class NewMasterClient:
    """Overwrites and deletes keys on the new master, and notes what they held at that moment."""

    def __init__(self, connection, random, keys):
        self.connection, self.random = connection, random
        self.untried = random.sample(keys, len(keys))
        self.found, self.wrote = {}, {}

    def change_one(self):
        database, name = key = self.untried.pop()
        put, delete = ["SET", name, "newer"], [self.random.choice(("DEL", "UNLINK")), name]
        change = self.random.choice(([put], [delete], [put, delete]))
        found, *replies = self.connection.pipeline(
            [["SELECT", database], ["MULTI"], snapshot.describe(name), *change, ["EXEC"]])[-1]
        if replies != [0]:  # deleting a missing key changes nothing
            self.found[key] = snapshot.parse(found)
            self.wrote[key] = snapshot.State("string", None, "newer") if change == [put] else None

    def overflow_backlog(self):
        self.connection.pipeline([["SELECT", 0]] + [["SET", "filler", "x" * 50000]] * 50 + [["DEL", "filler"]])
