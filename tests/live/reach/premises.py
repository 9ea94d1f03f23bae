"""The hosts of a drill: their power, network, names, disks and processes, and what an operator can do about them."""
import re
import shlex
import shutil
import sys
import threading
import time
from pathlib import Path

from stage import BASTION, Stage, run, wait_for

PERSISTENCE = {"none": 'save ""', "snapshots": "", "aof": "appendonly yes"}
TIMEOUT_MS = 3000
PASSWORD_PROBLEMS = {"password-refused", "password-wrong", "password-missing", "login-fails", "cut-off"}
NETWORK_PROBLEMS = {"cut-off", "relinks", "stale", "bus-closed", "out-of-reach", "master-unreachable", "network"}
DISK_PROBLEMS = {"cannot-save", "disk-fails", "disk-bars", "replica-disk", "saves-fail", "resync-fails"}


def note(*words):
    print(time.strftime("%T"), *words, file=sys.stderr, flush=True)


def info(server, section="replication"):
    return dict(re.findall(r"(\w+):(.*)\r", server.call(f"INFO {section}")))


class Premises(Stage):
    def __init__(self, program, kind, persistence, has_names):
        """persistence: a key of PERSISTENCE for each host."""
        self.kind, self.persistence = kind, persistence
        self.lock = threading.RLock()  # held for each write of the client, and for each fault
        self.off, self.dead, self.flapping, self.nameless = set(), set(), set(), set()
        self.cut_off = []  # (a host that the client cannot reach, the hosts at which that can be repaired)
        self.rules = []  # (the hosts at which the fault can be repaired, an nft rule)
        self.boot_s, self.boots_at, self.starts_at_boot = {}, {}, False
        self.repairs = []  # (server, the problems that name the fault, a function)
        self.started_unseen = set()
        self.backups, self.journal = [], []
        self.hosts = []
        for name, text in (("hosts", ""), ("nsswitch.conf", "hosts: files\n")):
            Path(name).write_text(text)
            run("mount", "--bind", name, f"/etc/{name}")
        self.write_names()
        super().__init__(program, kind, len(persistence), TIMEOUT_MS, 0, has_names)
        self.data = [server for server in self.servers if not server.is_sentinel]
        for server in self.servers:
            server.call("SENTINEL SET mymaster failover-timeout 10000" if server.is_sentinel else "CONFIG REWRITE")

    def data_settings(self, host, directory):
        (directory / "data").mkdir(parents=True)
        run("mount", "-t", "tmpfs", "-o", "size=4m", "data", directory / "data")
        return (f"dir {directory}/data\ncluster-config-file {directory}/nodes.conf\nrdbcompression no\n"
                + PERSISTENCE[self.persistence[self.hosts.index(host)]])

    def record(self, what, *subjects):
        self.journal.append({"time": time.time(), "what": what, "subjects": list(map(str, subjects))})
        note(what, *subjects)

    def on(self, host):
        return [server for server in self.servers if server.host is host]

    def at(self, address):
        return next(server for server in self.servers
                    if address in (f"{server.host.ip}:{server.port}", f"{server.host.name}:{server.port}"))

    def serves_client(self, server):
        cut_off = {host for host, ends in self.cut_off if ends - self.dead}
        return server.responds() and server.host not in cut_off | self.nameless | self.flapped()

    def flapped(self):
        return set(self.flapping) if time.monotonic() % 8 < 6 else set()

    def write_names(self):
        hidden = {host.name for host in self.nameless}
        lines = [f"10.53.{n}.2 db{n}\n" for n in range(1, len(self.persistence) + 1) if f"db{n}" not in hidden]
        Path("hosts").write_text("127.0.0.1 localhost\n" + "".join(lines))

    def apply_rules(self):
        with self.lock:
            silent = [f"ip {end} {host.ip} drop" for host in self.off | self.flapped() for end in ("saddr", "daddr")]
            rules = "\n".join(silent + [rule for _, rule in self.rules])
            chains = "".join(f"chain {hook} {{\ntype filter hook {hook} priority 0\n{rules}\n}}\n"
                             for hook in ("input", "forward"))
            run("nft", "-f", "-", script=f"flush ruleset\ntable ip fault {{\n{chains}}}\n")
            # The bastion's own packets are filtered on arrival, or sending them would fail at once.
            for host in self.hosts:
                own = rules.replace(" reject", " meta l4proto tcp reject with tcp reset")
                run(*host.enter, "nft", "-f", "-", script="flush ruleset\ntable ip fault {\nchain input {\n"
                    f"type filter hook input priority 0\nip saddr != {BASTION} accept\n{own}\n}}\n}}\n")

    def separate(self, hosts, others, verdict="drop"):
        """others: addresses."""
        for host in hosts:
            for other in set(others) - {host.ip}:
                ends = {host} if BASTION in others else {host, *(peer for peer in self.hosts if peer.ip == other)}
                self.rules += [(ends, f"ip saddr {one} ip daddr {two} {verdict}")
                               for one, two in ((host.ip, other), (other, host.ip))]
        self.apply_rules()

    def power_off(self, *hosts):
        self.off.update(hosts)
        self.apply_rules()
        for server in self.servers:
            if server.host in hosts:
                server.kill()

    def power_on(self, host, held=()):
        """A host needs boot_s from the first attempt on. The operator keeps the `held` servers from starting."""
        boots_at = self.boots_at.setdefault(host, time.monotonic() + self.boot_s.get(host, 0))
        if host not in self.off or host in self.dead or time.monotonic() < boots_at:
            return False
        self.record("power on", host)
        self.off.remove(host)
        self.apply_rules()
        for server in self.on(host):
            if self.starts_at_boot and server not in map(self.at, held):
                self.start(server.address, [])
        return True

    def repair_network(self, host):
        rules = [rule for rule in self.rules if host not in rule[0]]
        if host in self.dead or (rules == self.rules and host not in self.flapping | self.nameless):
            return False
        self.record("repair the network of", host)
        with self.lock:
            self.rules = rules
            self.cut_off = [cut for cut in self.cut_off if host not in cut[1]]
            self.started_unseen -= set(self.on(host))
            self.flapping.discard(host)
            self.nameless.discard(host)
            self.write_names()
            self.apply_rules()
        return True

    def resume(self, server):
        if was_hung := server.is_hung:
            self.record("resume", server)
            server.set_hung(False)
        return was_hung

    def _save_hung(self, server):
        with self.lock:
            self.off.add(server.host)
            self.apply_rules()
            server.set_hung(False)
            # A Sentinel's queued CLIENT KILL can close the connection before the command runs.
            wait_for(lambda: server.call("SAVE", timeout=60), 20, "a reply to SAVE")
            server.set_hung(True)
            self.off.remove(server.host)
            self.apply_rules()

    # The methods that plan_steps.Operator calls.

    def truth(self, address):
        server = self.at(address)
        return ["gone", "off"] if server.host in self.dead else [] if server.is_running() else ["off"]

    def has_restarted_unseen(self, address):
        return self.at(address) in self.started_unseen

    def send(self, address, argv):
        server = self.at(address)
        if not server.responds():
            return False
        reply = server.call(shlex.join(argv))
        self.record("send", server, *argv[:8], f"-> {reply}")
        return not re.match("ERR|NOGOOD|INPROG", str(reply))

    def reconnect(self, address, held):
        server = self.at(address)
        return any([self.repair_network(server.host), self.power_on(server.host, held), self.resume(server)])

    def start(self, address, options):
        server = self.at(address)
        if server.host in self.off or server.is_running():
            return False
        self.record("start", server, *options)
        server.start(options)
        if not self.serves_client(server):
            self.started_unseen.add(server)
        wait_for(lambda: server.call("PING") or not server.is_running(), 20, "a server starts")
        return server.is_running()

    def stop(self, address):
        server = self.at(address)
        if was_running := server.is_running():
            self.record("stop", server)
            server.kill()
        return was_running

    def back_up(self, address, held=()):
        """Works at the console. A hung server runs only for its SAVE, while its host's network is blocked."""
        server = self.at(address)
        self.power_on(server.host, {address, *held})
        if server.host in self.off:
            return False
        if server.is_sentinel:  # redoubt cannot know that of a target that it never reached
            return True
        self.fix(address, "cannot-save")
        wait_for(lambda: info(server, "persistence").get("rdb_bgsave_in_progress") != "1", 20, "BGSAVE")
        if server.is_hung:
            self._save_hung(server)
        else:
            server.call("SAVE", timeout=60)
        self.record("back up", server)
        self.backups.append(shutil.copytree(server.directory / "data", Path(f"backup-{len(self.backups)}"),
                                            ignore=shutil.ignore_patterns("filler", "temp*")))
        return True

    def fix(self, address, problem):
        server = self.at(address)
        for repair in self.repairs:
            if repair[0] is server and problem in repair[1] and server.host not in self.off:
                self.record("fix", problem, server)
                self.repairs.remove(repair)
                repair[2]()
                return True
        return problem in NETWORK_PROBLEMS and self.repair_network(server.host)
