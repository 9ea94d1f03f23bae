"""Judges a drill by the ledger and the servers, and summarizes a campaign."""
import time
from collections import Counter
from statistics import median

from premises import note

STEP_S = 15  # a step's announcement covers what its servers accept until the step takes effect
REACTION_S = 3  # no operator prevents a failover that ends this soon after the arrival


class Verdict:
    """Created when the operator arrives. The caller of each method holds the site's lock."""

    def __init__(self, site, ledger):
        self.site, self.ledger, self.arrived_at = site, ledger, time.time()
        held = {server: ledger.held_by(server) for server in site.data if server.host not in site.dead}
        self.survived = set().union(*held.values()) - ledger.in_flight
        self.hidden = self.survived.difference(*(held[server] for server in held if site.serves_client(server)))
        self.shards = {tag: {key for key in self.survived if key[1] == tag} for tag in ledger.tags}
        self.complete = {tag: [server for server in held if keys <= held[server]] for tag, keys in self.shards.items()}
        self.announced, self.announced_until, self.step_times = set(), {}, []
        for tag, servers in self.complete.items():
            note(f"shard {tag}: {len(self.shards[tag])} surviving writes, complete on:", *servers or ["no server"])

    def announce(self, servers, keys):
        self.announced |= keys
        self.announced_until.update(dict.fromkeys(servers, time.time() + STEP_S))

    def holdings(self):
        """Yields the state of each server, and how many of the surviving writes it has."""
        left = set()
        for server in self.site.data:
            keys = self.ledger.held_by(server) & self.survived
            left |= set() if server.host in self.site.dead else keys
            counts = [f"{tag} {len(keys & shard)}/{len(shard)}" for tag, shard in self.shards.items() if keys & shard]
            yield f"{server} {', '.join(counts) or 'nothing'}: {self.site.state_of(server)}"
        if self.survived - left:
            yield f"{len(self.survived - left)} ON NO SERVER"

    def _promotable(self):
        """The writes of the shards that had a complete copy when the operator could first act."""
        acts_at = min([self.arrived_at + REACTION_S, *self.step_times])
        diverged = {key[1] for key, (at, server) in self.ledger.acknowledged.items()
                    if self.arrived_at < at < acts_at and server not in self.complete[key[1]]}
        return {key for key in self.survived if self.complete[key[1]] and key[1] not in diverged}

    def _outages(self):
        """Returns the periods since the arrival in which any shard refused writes."""
        merged = []
        for start, end in sorted((one["since"], after["since"]) for shard in self.ledger.periods.values()
                                 for one, after in zip(shard, [*shard[1:], {"since": time.time()}])
                                 if not one["master"] and after["since"] > self.arrived_at):
            if merged and start <= merged[-1][1]:
                merged[-1][1] = max(merged[-1][1], end)
            else:
                merged.append([max(start, self.arrived_at), end])
        return merged

    def _availability(self):
        """resumed_s is 0 if writes worked at the arrival, and None if they never resumed."""
        outages = self._outages()
        resumed_s = outages[0][1] - self.arrived_at if outages and outages[0][0] == self.arrived_at else 0
        if resumed_s and len(outages) == 1 and not all(shard[-1]["master"] for shard in self.ledger.periods.values()):
            resumed_s = None
        return {"resumed_s": resumed_s, "unwritable_s": sum(end - start for start, end in outages)}

    def result(self):
        site, ledger = self.site, self.ledger
        defects, on_masters, backups = list(ledger.defects()), ledger.on_masters(), ledger.in_backups()
        saved = ledger.in_kept_files().union(*backups)
        # An unfinished recovery has not destroyed what another server still holds.
        kept = ledger.held_by_any(server for server in site.data if defects and server.host not in site.dead)
        recent = {key for key, (at, _) in ledger.acknowledged.items() if at > self.arrived_at}
        lost, discarded = (keys - on_masters - saved - kept for keys in (self.survived, recent))
        announced = self.announced | {key for key in recent if ledger.acknowledged[key][0]
                                      < self.announced_until.get(ledger.acknowledged[key][1], 0)}
        failures = {"UNRESOLVED": "; ".join(defects[:3])} if defects else {}
        for name, keys, what in (
                ("DESTROYED", lost - announced, "surviving writes, unannounced"),
                ("STRANDED", self._promotable() - on_masters - kept, "writes of a complete copy are on no master"),
                ("AVOIDABLE", () if site.dead else lost & announced, "surviving writes"),
                ("DISCARDED", discarded - announced, "writes accepted during the recovery, unannounced")):
            if keys:
                failures[name] = f"{len(keys)} {what}"
                note(name, failures[name], *sorted({f"{time.strftime('%T', time.localtime(at))}@{server}"
                                                   for at, server in map(ledger.acknowledged.get, keys)}))
        return {"failures": failures, "steps": len(self.step_times), "duration_s": time.time() - self.arrived_at,
                **self._availability(), "backups": len(backups),
                "needless_backups": sum(keys <= on_masters | ledger.in_flight for keys in backups),
                "had_complete_copy": bool(self.survived) and self._promotable() == self.survived,
                "only_in_backups": len(self.survived & saved - on_masters), "lost": len(lost),
                "discarded": len(discarded), "in_flight": len(ledger.in_flight - on_masters)}


def figures(result):
    writes = {0: "writable at arrival", None: "writes never resume"}.get(result["resumed_s"],
                                                                         "writes resume after {resumed_s:.0f} s")
    return ("{steps} steps in {duration_s:.0f} s, " + writes + ", {unwritable_s:.0f} s unwritable, "
            "{needless_backups} of {backups} backups held nothing extra, {only_in_backups} writes only in backups, "
            "{lost} surviving, {in_flight} in-flight and {discarded} later writes lost").format(**result)


def summarize(results):
    """Yields the lines of a campaign's summary."""
    def total(name):
        return sum(result[name] for result in results)

    def spread(values):
        return f"median {median(values):.1f}, maximum {max(values):.0f}" if values else "none"

    def passes(name):
        seeds = [str(result["seed"]) for result in results if name in result["failures"]]
        return f"{len(results) - len(seeds)} of {len(results)}" + bool(seeds) * f" ({name}: {' '.join(seeds)})"

    resumed = [result["resumed_s"] for result in results]
    drawn = Counter(name for result in results for name in result["conditions"])
    yield "drawn: " + ", ".join(f"{name} ({count})" for name, count in sorted(drawn.items()))
    yield f"writable and redundant: {passes('UNRESOLVED')}"
    yield f"no surviving write lost unannounced: {passes('DESTROYED')}"
    yield f"any complete copy ended on the master: {passes('STRANDED')}; {total('had_complete_copy')} runs had one"
    yield f"no announced loss unless a host stayed dead: {passes('AVOIDABLE')}"
    yield f"no later write lost unannounced: {passes('DISCARDED')}"
    yield f"no step left after the recovery: {passes('UNFINISHED')}"
    yield f"steps: {total('steps')}, {spread([result['steps'] for result in results])}"
    yield f"backups that held nothing extra: {total('needless_backups')} of {total('backups')}"
    yield (f"seconds until writes resume: {spread(list(filter(None, resumed)))}; "
           f"{resumed.count(0)} runs were writable at arrival, {resumed.count(None)} never")
