"""The hosts of a drill: their power, network, names, disks and processes, and what an operator can do about them."""
import contextlib
import os
import re
import shlex
import shutil
import signal
import subprocess
import sys
import threading
import time
from pathlib import Path

from stage import BASTION, SENTINEL_PORT, Server, Stage, run, wait_for

PERSISTENCE = {"none": 'save ""', "snapshots": "", "aof": "appendonly yes"}
TIMEOUT_MS = 3000
PASSWORD, SENTINEL_PASSWORD = "drill-data", "drill-sentinel"
SLOW_SAVE_US = 15000  # for each key
SLOW_COPY_S = 8
STOP_S = 20  # from SIGTERM to SIGKILL
DISCOVERY_S = 15  # the operator gives redoubt this long to find a server at its new address
PASSWORD_PROBLEMS = {"password-refused", "password-wrong", "password-missing", "login-fails", "cut-off"}
NETWORK_PROBLEMS = {"cut-off", "relinks", "stale", "bus-closed", "out-of-reach", "master-unreachable", "network"}
DISK_PROBLEMS = {"cannot-save", "disk-fails", "disk-bars", "replica-disk", "saves-fail", "resync-fails"}


def note(*words):
    print(time.strftime("%T"), *words, file=sys.stderr, flush=True)


def info(server, section="replication"):
    return dict(re.findall(r"(\w+):(.*)\r", server.call(f"INFO {section}")))


class Service(Server):
    """A server with its child processes, so that a BGSAVE does not outlive a crash."""

    def start(self, options=()):
        self.process = subprocess.Popen(self.command_line(options), cwd=self.directory, stdout=sys.stderr,
                                        preexec_fn=os.setpgrp)
        self.is_enabled, self.started_at = True, time.monotonic()

    def kill(self):
        if self.is_running():
            os.killpg(self.process.pid, signal.SIGKILL)
        super().kill()

    def stop(self):
        self.is_enabled = False
        if self.responds():
            self.process.terminate()
            with contextlib.suppress(subprocess.TimeoutExpired):
                self.process.wait(STOP_S)
        self.kill()


class Premises(Stage):
    def __init__(self, conditions, kind, persistence, has_names):
        """persistence: a key of PERSISTENCE for each host."""
        self.conditions, self.kind, self.persistence = conditions, kind, persistence
        self.lock = threading.RLock()  # held for each write of the client, and for each fault
        self.off, self.dead, self.flapping, self.nameless = set(), set(), set(), set()
        self.cut_off = []  # (a host that the client cannot reach, the hosts at which that can be repaired)
        self.rules = []  # (the hosts at which the fault can be repaired, an nft rule)
        self.boot_s, self.boots_at, self.starts_at_boot = {}, {}, False
        self.repairs = []  # (server, the problems that name the fault, a function)
        self.started_unseen = set()
        self.backups, self.journal = [], []
        self.hosts, self.former_ips, self.moved_at = [], {}, {}
        self.saved_by_step = set()  # the servers to which the current step sends BGSAVE
        for name, text in (("hosts", ""), ("nsswitch.conf", "hosts: files\n")):
            Path(name).write_text(text)
            run("mount", "--bind", name, f"/etc/{name}")
        self.write_names()
        timeout_ms = None if "default-timeouts" in conditions else TIMEOUT_MS
        super().__init__(conditions.program, kind, len(persistence), timeout_ms, 0, has_names)
        self.data = [server for server in self.servers if not server.is_sentinel]
        wait_for(lambda: not any("state:fail" in server.call("CLUSTER INFO") for server in self.data), 60, "a cluster")
        self.save_delay_us = SLOW_SAVE_US * ("slow-backups" in conditions)
        if "priority-0" in conditions:
            replica = self.replicas_of(self.data[0])[conditions.replica_index]
            setting = "cluster-replica-no-failover yes" if kind == "cluster" else "replica-priority 0"
            assert replica.call(f"CONFIG SET {setting}") == "OK"
            note(replica, "has", setting)
        for server in self.data:
            assert server.call(f"CONFIG SET rdb-key-save-delay {self.save_delay_us}") == "OK"
            server.call("CONFIG REWRITE")
        if "supervisor" in conditions:
            threading.Thread(target=self._supervise, daemon=True).start()

    def new_server(self, host, port, settings):
        is_sentinel, password = port == SENTINEL_PORT, ""
        if "default-timeouts" in self.conditions:
            settings = settings.replace("repl-diskless-sync-delay 0\n", "")
        elif is_sentinel:
            settings += "\nsentinel failover-timeout mymaster 10000"
        if "passwords" in self.conditions:
            password = SENTINEL_PASSWORD if is_sentinel else PASSWORD
            settings += (f"\nrequirepass {password}\n"
                         f"{'sentinel auth-pass mymaster' if is_sentinel else 'masterauth'} {PASSWORD}")
        server = Service(self.program, host, port, settings)
        server.password = password
        return server

    def _supervise(self):
        due_at = {}
        while True:
            time.sleep(0.2)
            with self.lock:
                due_at = {server: due_at.get(server, time.monotonic() + self.conditions.restart_s)
                          for server in self.servers if server.is_enabled and not server.is_running()}
                for server, at in due_at.items():
                    if at <= time.monotonic():
                        note("the supervisor restarts", server)
                        self.start(server.address, [])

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
        name, port = address.rsplit(":", 1)
        return next(server for server in self.servers if server.port == int(port)
                    and name in (server.host.ip, server.host.name, self.former_ips.get(server.host)))

    def is_former(self, address):
        return address.rsplit(":", 1)[0] in self.former_ips.values()

    def replicas_of(self, master):
        return [server for server in self.data if (own := info(server)).get("master_link_status") == "up"
                and self.at(f"{own['master_host']}:{own['master_port']}") is master]

    def is_stopped_replica(self, address):
        """According to its files, which the operator can read if the host is up."""
        server = self.at(address)
        files = "".join(path.read_text() for path in server.directory.glob("*conf"))
        return (server.host not in self.off and not server.is_running()
                and bool(re.search("(?m)^replicaof |myself,slave", files)))

    def is_resyncing(self):
        return any(re.search("state=wait_bgsave|state=send_bulk|master_sync_in_progress:1",
                             server.call("INFO replication")) for server in self.data)

    def state_of(self, server):
        if server.host in self.off:
            return "dead" if server.host in self.dead else "no power"
        if not (own := info(server)):
            return "hung" if server.is_running() else "stopped"
        role = "master" if own["role"] == "master" else "replica of {master_host}:{master_port}, {master_link_status}"
        return role.format(**own) + ("" if self.serves_client(server) else ", cut off")

    def serves_client(self, server):
        cut_off = {host for host, ends in self.cut_off if ends - self.dead}
        return server.responds() and server.host not in cut_off | self.nameless | self.flapped()

    def flapped(self):
        return set(self.flapping) if time.monotonic() % 8 < 6 else set()

    def write_names(self):
        hidden = {host.name for host in self.nameless}
        ips = {f"db{n}": f"10.53.{n}.2" for n in range(1, len(self.persistence) + 1)}
        ips.update({host.name: host.ip for host in self.hosts})
        lines = [f"{ip} {name}\n" for name, ip in ips.items() if name not in hidden]
        Path("hosts").write_text("127.0.0.1 localhost\n" + "".join(lines))

    def apply_rules(self):
        with self.lock:
            ips = [*self.former_ips.values(), *(host.ip for host in self.off | self.flapped())]
            silent = [f"ip {end} {ip} drop" for ip in ips for end in ("saddr", "daddr")]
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
                server.is_enabled = False
                server.kill()

    def _change_address(self, host):
        old, new = host.ip, host.ip[:-1] + "3"
        self.record("new address", host, new)
        run("ip", "route", "add", new, "dev", f"{host.name}0", "src", BASTION)
        run(*host.enter, "ip", "-batch", "-",
            script=f"address add {new} dev {host.name}1\naddress delete {old}/32 dev {host.name}1\n")
        with self.lock:
            self.former_ips[host], host.ip, self.moved_at[host] = old, new, time.monotonic()
            self.rules = [(ends, rule.replace(old, new)) for ends, rule in self.rules]
            self.write_names()

    def power_on(self, host, held=()):
        """A host needs boot_s from the first attempt on. The operator keeps the `held` servers from starting."""
        boots_at = self.boots_at.setdefault(host, time.monotonic() + self.boot_s.get(host, 0))
        if host not in self.off or host in self.dead or time.monotonic() < boots_at:
            return False
        self.record("power on", host)
        if "new-addresses" in self.conditions and host not in self.former_ips:
            self._change_address(host)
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

    def save_now(self, server):
        """Saves without the delay of slow backups, during which the server's peers would declare it down."""
        delay = "CONFIG SET rdb-key-save-delay"
        for command in (f"{delay} 0", "SAVE", f"{delay} {self.save_delay_us}"):
            # A Sentinel's queued CLIENT KILL can close the connection before the command runs.
            wait_for(lambda: server.call(command, timeout=60), 20, f"a reply to {command}")

    def _save_hung(self, server):
        with self.lock:
            self.off.add(server.host)
            self.apply_rules()
            server.set_hung(False)
            self.save_now(server)
            server.set_hung(True)
            self.off.remove(server.host)
            self.apply_rules()

    @staticmethod
    def await_save(server):
        """Returns whether the last BGSAVE succeeded."""
        wait_for(lambda: not re.search("(bgsave|rewrite)_in_progress:1", server.call("INFO persistence")), 90, "BGSAVE")
        return info(server, "persistence").get("rdb_last_bgsave_status") == "ok"

    # The methods that plan_steps.Operator calls.

    def truth(self, address):
        server = self.at(address)
        if self.is_former(address) and server.is_running():
            return ["gone", "off"] if time.monotonic() > server.started_at + DISCOVERY_S else []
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
        if any([self.repair_network(server.host), self.power_on(server.host, held), self.resume(server)]):
            return True
        # Nothing refuses connections at a former address, so redoubt may never see that the host has booted.
        return (self.is_former(address) and time.monotonic() > self.moved_at[server.host] + DISCOVERY_S
                and server not in map(self.at, held) and self.start(address, []))

    def keep_files(self, address, line):
        """Runs the step's own line."""
        server = self.at(address)
        if server.host in self.off or server.is_running() or server.is_sentinel:
            return True
        self.record("keep files", server)
        data = server.directory / "data"
        is_kept = subprocess.run(["sh", "-c", line], cwd=data, stdout=sys.stderr).returncode == 0
        return is_kept or not [*data.glob("dump.rdb"), *data.glob("appendonly*")]

    def start(self, address, options):
        server = self.at(address)
        with self.lock:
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
        with self.lock:
            was_active = server.is_running() or (server.is_enabled and "supervisor" in self.conditions)
            server.is_enabled = False
        if was_active:
            self.record("stop", server)
            server.stop()
        return was_active

    def back_up(self, address, held=()):
        """Works at the console. A hung server runs only for its SAVE, while its host's network is blocked."""
        server = self.at(address)
        self.power_on(server.host, {address, *held})
        if server.host in self.off:
            return False
        if server.is_sentinel:  # redoubt cannot know that of a target that it never reached
            return True
        self.fix(address, "cannot-save")
        if server.is_hung:
            self._save_hung(server)
        elif not self.await_save(server) or server not in self.saved_by_step:
            server.call("BGSAVE")
            self.await_save(server)
        self.record("back up", server)
        self.backups.append(shutil.copytree(server.directory / "data", Path(f"backup-{len(self.backups)}"),
                                            ignore=shutil.ignore_patterns("filler", "temp*")))
        time.sleep(SLOW_COPY_S * ("slow-backups" in self.conditions))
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
