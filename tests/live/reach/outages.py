"""The faults of a drill, and the sequences in which a seed draws two or three of them."""
import contextlib
import shutil
import time

from premises import DISK_PROBLEMS, PASSWORD_PROBLEMS
from stage import BASTION

BALLAST = [f"{{b}}old{number}" for number in range(60)]
SESSIONS = "for i = 1, 300 do redis.call('SET', KEYS[1] .. i, 1, 'PX', 5000 + 150 * i) end"
# Stretches a pause of 8 s beyond the default failure timeout.
DEFAULT_TIMEOUT_SCALE = {"sentinel": 5, "cluster": 3, "standalone": 1}


class Outage:
    def __init__(self, site, ledger, draw):
        self.site, self.ledger, self.draw, self.names = site, ledger, draw, []
        self.master = ledger.masters["b"]
        self.replicas = site.replicas_of(self.master)
        draw.shuffle(self.replicas)
        self.everyone = [BASTION, *(host.ip for host in site.hosts)]
        self.must_return = set()
        self.time_scale = DEFAULT_TIMEOUT_SCALE[site.kind] if "default-timeouts" in site.conditions else 1
        self.master.call("MSET " + " ".join(f"{key} 1" for key in BALLAST))

    def add_expiring_keys(self):
        self.master.call(f'EVAL "{SESSIONS}" 1 {{b}}cache')

    def inject(self, fault, *servers):
        if fault == self.crash and "new-addresses" in self.site.conditions:
            fault = self.power_off  # the pod is rescheduled
        with self.site.lock:
            time.sleep(0.05)  # the last write reaches the replicas
            self.names.append(f"{fault.__name__} {' '.join(map(str, servers))}")
            self.site.record(fault.__name__, *servers)
            fault(*servers)

    def pause(self):
        """The next fault comes before, during or after a failover."""
        time.sleep(self.draw.choice([0, 2, 4, 8]) * self.time_scale)

    # Faults

    def crash(self, *servers):
        for server in servers:
            self.ledger.note_crash(server)
            server.kill()

    def crash_loop(self, *servers):
        """The supervisor gives up."""
        self.crash(*servers)
        for server in servers:
            server.is_enabled = False

    def hang(self, server):
        if server.responds():
            self.ledger.frozen[server] = self.ledger.held_by(server)
            server.set_hung(True)

    def power_off(self, *servers):
        hosts = [server.host for server in servers]
        for master in self.ledger.masters.values():
            if master.host in hosts:
                self.ledger.note_crash(master)
        self.site.power_off(*hosts)

    def restart_empty(self, server):
        server.kill()
        shutil.rmtree(server.directory / "data", ignore_errors=True)  # the mount point stays
        self.site.start(server.address, [])

    def isolate(self, server, verdict="drop"):
        self.site.cut_off.append((server.host, {server.host}))
        self.site.separate([server.host], self.everyone, verdict)

    def reject(self, server):
        self.isolate(server, "reject")

    def small_side(self, server):
        """redoubt reaches only this host, and the client reaches all others."""
        others = set(self.site.hosts) - {server.host}
        self.site.cut_off.append((server.host, others))
        self.site.separate(others, [BASTION, server.host.ip])

    def packet_loss(self, server):
        self.site.separate([server.host], self.everyone, "numgen random mod 100 < 40 drop")

    def flap(self, server):
        self.site.flapping.add(server.host)

    def dns_failure(self, server):
        self.site.nameless.add(server.host)
        self.site.write_names()
        for kind in ("normal", "replica", "pubsub"):
            server.call(f"CLIENT KILL TYPE {kind}")

    def block_link(self, *replicas):
        self.site.separate([replica.host for replica in replicas], [self.master.host.ip])

    def misconfigure(self, server, problems, name, wrong, right):
        server.call(f"CONFIG SET {name} {wrong}")
        self.site.repairs.append((server, problems, lambda: server.call(f"CONFIG SET {name} {right}")))

    def wrong_masterauth(self, *replicas):
        for replica in replicas:
            self.misconfigure(replica, PASSWORD_PROBLEMS, "masterauth", "wrong", f'"{replica.password}"')
            replica.call("CLIENT KILL TYPE master")

    def maxmemory(self, server):
        self.misconfigure(server, {"out-of-memory", "memory-short", "memory-above"}, "maxmemory", "500kb", 0)

    def full_disk(self, server):
        filler = server.directory / "data" / "filler"
        with contextlib.suppress(OSError):
            filler.write_bytes(bytes(5 << 20))
        self.site.await_save(server)  # during a resync, BGSAVE would be refused
        server.call("BGSAVE")
        self.site.repairs.append((server, DISK_PROBLEMS, lambda: (filler.unlink(True), server.call("BGSAVE"))))

    def colleague(self, replica):
        replica.call("CLUSTER FAILOVER TAKEOVER" if self.site.kind == "cluster" else "REPLICAOF NO ONE")

    def stale(self, *replicas):
        """The replicas miss writes and deletions, so they have more keys than the master."""
        crash = self.crash_loop if "supervisor" in self.site.conditions else self.crash
        self.inject(self.draw.choice([self.wrong_masterauth, self.block_link, crash]), *replicas)
        self.master.call("DEL " + " ".join(BALLAST))
        time.sleep(self.draw.choice([3, 5]))

    # Sequences

    def any_fault(self):
        site, draw = self.site, self.draw
        master, replica = self.ledger.masters["b"], draw.choice(self.replicas)
        anyone = draw.choice([master, draw.choice(site.data)])
        choices = [(fault, anyone) for fault in (self.crash, self.hang, self.power_off, self.restart_empty,
                                                 self.isolate, self.reject, self.small_side, self.packet_loss,
                                                 self.flap)]
        choices += [(self.crash, draw.choice(site.servers)), (self.maxmemory, master), (self.full_disk, master),
                    (self.wrong_masterauth, replica), (self.block_link, replica), (self.colleague, replica)]
        choices += [(self.dns_failure, anyone)] * 2 * (master.host.address == master.host.name)
        possible = [(fault, server) for fault, server in choices
                    if server.responds() and f"{fault.__name__} {server}" not in self.names]
        self.inject(*draw.choice(possible or [(self.power_off, anyone)]))

    def mixed(self):
        self.any_fault()
        for _ in range(self.draw.choice([1, 2, 2])):
            self.pause()
            self.any_fault()

    def silent_best(self):
        """The only current copy is on a server that does not respond."""
        best = self.draw.choice([self.master, self.replicas[0], self.replicas[0]])
        has_aof = self.site.persistence[self.site.hosts.index(best.host)] == "aof"
        self.must_return.add(best.host)
        if others := [replica for replica in self.replicas if replica is not best]:
            self.stale(*others)
        with self.site.lock:
            self.inject(self.draw.choice([self.hang, self.isolate] + [self.power_off] * has_aof), best)
            if best is not self.master:
                self.inject(self.draw.choice([self.crash, self.crash, self.power_off, self.restart_empty]), self.master)

    def lost_majority(self):
        for server in self.draw.sample(self.site.data[:3], 2):
            self.inject(self.draw.choice([self.power_off, self.power_off, self.isolate, self.crash]), server)
            time.sleep(self.draw.choice([0, 0, 6]))

    def lost_shard(self):
        members = [self.master, *self.replicas]
        for server in self.draw.sample(members, len(members)):
            self.inject(self.draw.choice([self.crash, self.crash, self.power_off]), server)
            self.pause()

    def lost_site(self):
        """One host may be back before the operator arrives."""
        self.any_fault()
        self.pause()
        self.inject(self.power_off, *self.site.data[:3])
        time.sleep(4)
        if self.draw.random() < 0.7:
            self.site.power_on(self.draw.choice(self.site.hosts))

    def decide_returns(self):
        """Draws the order in which the hosts without power can return, and those that never do."""
        site = self.site
        off = self.draw.sample([host for host in site.hosts if host in site.off], len(site.off))
        site.boot_s = {host: 6 * place for place, host in enumerate(off)}
        site.dead = set(off[:self.draw.choice([0, 0, 1, 1, 2])]) - self.must_return
