"""Judges a give-back by snapshots and by what redoubt reported. It knows nothing of how redoubt decides."""
import collections

Failure = collections.namedtuple("Failure", "rule key detail", defaults=(None, ""))
SWAPPED_DATABASES = (0, 1, 5)
MOST_MISREPLICATED = 8


class Listing:
    """The "key" events of one run of --give-back."""

    def __init__(self, events):
        self.lines = [event for event in events if event.get("event") == "key"]
        self.left = [line for line in self.lines if line["action"] == "leave"]
        self.revived = [line for line in self.lines if line["action"] == "given" and line["reason"]]
        self.reasons = {self.key_of(line): line["reason"] for line in self.left if line["key"] is not None}
        self.mentioned = {self.key_of(line) for line in self.lines if line["key"] is not None}

    @staticmethod
    def key_of(line):
        name = bytes.fromhex(line["key_hex"]) if "key_hex" in line else line["key"].encode()
        return line["db"], name.decode("latin-1")

    def reason(self, key):
        """Why a key is left, by its own line or by a command that affects its whole database. None if it is not."""
        own = self.reasons.get(key) or self.reasons.get((None, key[1]))
        if own:
            return own
        for line in self.left:
            command = line.get("command", "") if line["key"] is None else ""
            if (command == "flushall" or command.startswith("cluster")
                    or (command == "flushdb" and line["db"] in (None, key[0]))
                    or (command == "swapdb" and key[0] in SWAPPED_DATABASES)):
                return command
        return None


class Oracle:
    """Snapshots: `base` at the failover, `old` at the demotion, `untouched` of the new master before the give-back."""

    def __init__(self, base, old, untouched, client_keys):
        self.old, self.untouched = old, untouched
        self.lost = differing(base, old)
        self.protected = differing(base, untouched) | set(client_keys)
        self.misreplicated, self.tolerated = {}, set()

    def tolerate(self, replayed):
        """Also accept what the server itself makes of the stream, if that differs for only a few keys."""
        keys = differing(self.old, replayed)
        if len(keys) <= MOST_MISREPLICATED:
            self.misreplicated = {key: replayed.get(key) for key in keys}

    def is_given_back(self, key, actual):
        if key in self.misreplicated and actual.get(key) == self.misreplicated[key]:
            self.tolerated.add(key)
            return True
        return actual.get(key) == self.old.get(key)

    def failure(self, rule, key, actual):
        states = {"old master": self.old, "untouched": self.untouched, "found": actual}
        return Failure(rule, key, "\n".join(f"{label + ':':12}{each.get(key)}" for label, each in states.items()))

    def check_states(self, actual):
        """This holds at any moment, also after an interruption."""
        for key in sorted(differing(actual, self.untouched)):
            if key[1].startswith("redoubt:"):
                yield Failure("a key of redoubt's stays behind", key)
            elif key in self.protected:
                yield self.failure("a client's change on the new master is overwritten", key, actual)
            elif not self.is_given_back(key, actual):
                yield self.failure("a key is neither as on the old master nor untouched", key, actual)

    def check_listing(self, actual, listing, raced):
        """`raced` maps keys to what a client wrote during the give-back. For these, `actual` has what it found."""
        for key in sorted(self.lost - differing(actual, self.untouched)):
            is_gone_on_both = key in raced and not raced[key] and key not in self.old
            if not (listing.reason(key) or is_gone_on_both or self.is_given_back(key, actual)):
                yield self.failure("a key is neither given back nor listed", key, actual)
        for key in sorted(differing(actual, self.untouched) - set(raced)):
            if key in listing.reasons:
                yield self.failure(f"a key is listed as left ({listing.reasons[key]}), but was modified", key, actual)

    def check_dry_run(self, listing):
        for key in sorted(self.lost - listing.mentioned):
            if (None, key[1]) not in listing.mentioned and not listing.reason(key):
                yield Failure("the dry run omits a key", key)

    def outcomes(self, actual, listing):
        """Count the keys that the lost writes changed: "given back", or the reason for leaving them."""
        return collections.Counter("given back" if self.is_given_back(key, actual)
                                   else listing.reason(key) or "without a reason" for key in self.lost)


def differing(one, other):
    return {key for key in one.keys() | other.keys() if one.get(key) != other.get(key)}


def check_status(status, listing, sent_keyless):
    if status == 0 and (listing.left or listing.revived or sent_keyless):
        yield Failure("the status is 0 although writes are left")
    elif status != 0 and not (listing.left or listing.revived):
        yield Failure("the status is not 0 although nothing is listed", detail=f"status {status}")
    elif status not in (0, 5, 8):
        yield Failure("the give-back failed", detail=f"status {status}")
