"""Turns the templates of commands.py into random commands, transactions and scripts."""
import re
import time

import commands

FAMILIES = 24
SHORT_TTL_MS = 2500  # all other TTLs are an hour or more, so none passes while the test compares
RUN_COMMANDS = """local at = 1
while at <= #ARGV do
    local count = tonumber(ARGV[at])
    redis.pcall(unpack(ARGV, at + 1, at + count))
    at = at + count + 1
end"""
LIBRARY = f"#!lua name=base\nredis.register_function('run', function(KEYS, ARGV) {RUN_COMMANDS} end)"
CONSTANTS = {
    "group": "workers",
    "library": "#!lua name=extra\nredis.register_function('extra', function() return 1 end)",
    "cross_slot_script": "redis.call('INCR', '{a}:script') redis.call('INCR', '{b}:script')",
}
INNERMOST_CHOICE = re.compile(r"[(\[]([^()\[\]]*)([)\]])")


class Generator:
    """Keys come in families that share a hash tag and a home database. Unless `wide`, a step stays in one family."""

    def __init__(self, random, connection, databases, wide=False, one_slot=False):
        self.random, self.connection, self.databases = random, connection, databases
        self.wide, self.one_slot = wide, one_slot
        self.known = commands.server_commands(connection)
        self.templates = commands.templates(commands.TEMPLATES, self.known)
        self.types = [name for name, creator in commands.CREATORS.items()
                      if commands.template_name(creator) in self.known]
        self.short_share = 0.5
        self.family, self.keys, self.last = 0, [], None

    def key_name(self, family, key_type, index):
        unusual = {3: " \xff\r\n\x00\"", 4: "\xc3\xa9"}.get(family, "")
        return f"{{{0 if self.one_slot else family}}}{family}{unusual}:{key_type}:{index}"

    def home(self, family):
        return self.databases[family % len(self.databases)]

    def all_keys(self):
        return [(self.home(family), self.key_name(family, key_type, index), key_type)
                for family in range(FAMILIES) for key_type in self.types for index in range(2)]

    def pick_key(self, key_type):
        family = self.random.randrange(FAMILIES) if self.wide and self.random.random() < 0.3 else self.family
        self.last = self.key_name(family, key_type, self.random.randrange(2))
        self.keys.append(self.last)
        return self.last

    def ttl_ms(self):
        if self.random.random() < self.short_share:
            return self.random.randint(1, self.random.choice((100, SHORT_TTL_MS, SHORT_TTL_MS)))
        return self.random.randint(3600, self.random.choice((10 ** 4, 10 ** 9))) * 1000

    def payload(self):
        """The DUMP of a key of the same type, with the field TTLs that it has now."""
        source = self.last[:-1] + str(self.random.randrange(2))
        return self.connection.call("DUMP", source) or "no such key"

    def placeholder(self, match):
        name, random = match[1], self.random
        if name in commands.CREATORS:
            return self.pick_key(name)
        if name in CONSTANTS:
            return CONSTANTS[name]
        return str({
            "any": lambda: self.pick_key(random.choice(self.types + ["hash", "string", "counter"])),
            "key": lambda: self.last,
            "same": lambda: self.last,
            "last": lambda: self.last or self.pick_key(random.choice(self.types + ["hash"] * 4)),
            "sibling": lambda: self.pick_key(self.last.split(":")[-2]),
            "value": lambda: random.choice((f"v{random.randrange(4)}", "", "\r\n\x00\xfe", "EX", "x" * 70)),
            "member": lambda: f"m{random.randrange(6)}",
            "field": lambda: f"f{random.randrange(4)}",
            "id": lambda: f"{random.randint(1, 4)}-1",
            "number": lambda: random.randrange(100),
            "count": lambda: random.randint(1, 4),
            "database": lambda: random.choice(self.databases),
            "now": lambda: self.now_ms,
            "ms": self.ttl_ms,
            "seconds": lambda: max(1, self.ttl_ms() // 1000),
            "at_ms": lambda: int(time.time() * 1000) + self.ttl_ms(),
            "at_seconds": lambda: int(time.time()) + self.ttl_ms() // 1000,
            "payload": self.payload,
            "functions": lambda: self.connection.call("FUNCTION", "DUMP"),
            "slot": lambda: self.connection.call("CLUSTER", "KEYSLOT", self.last),
        }[name]())

    def expand(self, template, key=None):
        """The commands of a template. $key is `key`, and $same the key that was used last."""
        def choose(match):
            if match[2] == "]" and self.random.random() < 0.5:
                return ""
            return self.random.choice(match[1].split("|"))

        count, self.last, self.now_ms = 1, key, int(time.time() * 1000)
        while count:
            template, count = INNERMOST_CHOICE.subn(choose, template)
        return [[re.sub(r"\$([a-z_]+)", self.placeholder, word) for word in command.split()]
                for command in template.split(";")]

    def enter_family(self):
        """Choose the family of the next step and select its database. Sometimes its names are used in another one."""
        self.family, self.keys = self.random.randrange(FAMILIES), []
        is_away = self.random.random() < 0.1
        self.connection.call("SELECT", self.random.choice(self.databases) if is_away else self.home(self.family))

    def step(self):
        """The commands of one template, or a transaction, script or function call that combines several."""
        self.enter_family()
        form = self.random.choices(("plain", "MULTI", "EVAL", "FCALL"), (88, 6, 3, 3))[0]
        body = []
        for _ in range(1 if form == "plain" else self.random.randint(1, 4)):
            if body and len(self.databases) > 1 and self.random.random() < 0.1:
                body.append(["SELECT", self.random.choice(self.databases)])
            body += self.expand(self.random.choice(self.templates))
        if form == "plain":
            return body
        if form == "MULTI":
            return [["MULTI"], *body, ["EXEC"]]
        arguments = [word for command in body for word in (len(command), *command)]
        return [[form, RUN_COMMANDS if form == "EVAL" else "run", len(self.keys), *self.keys, *arguments]]

    def base_data(self):
        """Commands that create two thirds of the keys, some with long TTLs."""
        result, short_share, self.short_share = [["FUNCTION", "LOAD", LIBRARY]], self.short_share, 0
        for database, key, key_type in self.all_keys():
            if self.random.random() < 0.67:
                result += [["SELECT", database], *self.expand(commands.CREATORS[key_type], key)]
                if self.random.random() < 0.25:
                    result.append(["PEXPIRE", key, self.ttl_ms()])
                if key_type == "hash" and "hpexpire" in self.known and self.random.random() < 0.5:
                    result.append(["HPEXPIRE", key, self.ttl_ms(), "FIELDS", 1, "f0"])
        self.short_share = short_share
        return result
