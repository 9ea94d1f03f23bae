"""The application of one group, and its ledger. A client library would cost more CPU than the servers."""
import contextlib
import ctypes
import itertools
import os
import socket
import threading
import time

from deployment import PASSWORD
from truth import SLOW_WRITE_S

WRITE_S = 0.2
OLD_WRITES = range(-50, 0)  # these stand for the data from before the day
VALUE_BYTES = 1100  # a loading server answers after each such key


class Client:
    def __init__(self, site, group):
        self.site, self.truth, self.group, self.subject = site, site.truth, group, f"shard-{group}"
        self.key, self.acknowledged = site.keys[group], set(map(str, OLD_WRITES))
        self.server, self.stream, self.audited, self.missing = None, None, site.master(group).process, set()
        self.complete_at = time.time()  # when the audited process last served
        self.acknowledgements = []  # (time, server, number), also those that arrived after the timeout
        site.master(group).call(f"SADD {self.key} {' '.join(self.acknowledged)}")

    def run(self):
        with open(f"/run/netns/{self.site.application_host.name}") as namespace:
            if ctypes.CDLL(None).setns(namespace.fileno(), 0) != 0:  # moves only this thread
                raise OSError("setns")
        for number in itertools.count():
            if self.site.is_over.wait(WRITE_S):
                return
            if master := self.site.master(self.group):
                self.truth.set(self.subject, master=master.label)
                self._audit(master)
            if self.site.day["traffic"] in ("steady", "evicting"):
                self._write(master, number)

    def _audit(self, master):
        """Counts the missing writes at each new master, and dates their loss back to the end of the last one."""
        if not self.site.is_serving(master) or self.truth.get(master, "cluster") == "fail":
            return
        if self.audited is not master.process:
            if not isinstance(members := master.call(f"SMEMBERS {self.key}", 1), list):
                return
            self.missing = self.acknowledged.difference(members)
            self.truth.set(self.subject, self.complete_at, missing=round(len(self.missing) * WRITE_S, 1))
        elif self.site.day["traffic"] == "evicting":
            self._restore_evicted(master)
        self.audited, self.complete_at = master.process, time.time()

    def _restore_evicted(self, master):
        """A master may evict the ledger's own key, which is no loss."""
        count = master.call(f"SCARD {self.key}", 0.1)
        if str(count).isdigit() and int(count) < len(self.acknowledged) - len(self.missing):
            if not master.call(f"SADD {self.key} {' '.join(self.acknowledged - self.missing)}", 1).isdigit():
                self.acknowledged = set(self.missing)  # it refuses writes, so the ledger starts again

    def _call(self, command, number=None):
        self.stream.write(f"{command}\r\n".encode())
        self.stream.flush()
        try:
            reply = self.stream.readline()
        except socket.timeout:
            if not command.startswith("AUTH"):
                connection = socket.socket(fileno=os.dup(self.fd))
                threading.Thread(target=self._await_reply, args=(connection, self.server, number), daemon=True).start()
            raise
        if reply[:1] not in (b"+", b":"):
            raise ConnectionError

    def _await_reply(self, connection, server, number):
        """A hung master still executes and acknowledges the write when it resumes, even if it was replaced."""
        with connection, contextlib.suppress(OSError):
            connection.setblocking(True)
            if connection.recv(1) not in (b"+", b":"):
                return
            self.acknowledgements.append((time.time(), server.label, number))
            if self.site.master(self.group) not in (None, server):
                self.truth.set(self.subject, writes="lost")

    def _write(self, master, number):
        """Like most libraries, it keeps its connection until an error."""
        began = time.time()
        try:
            if not self.stream:
                if not master:
                    raise ConnectionError
                with socket.create_connection((master.host.ip, master.port), 1) as connection:
                    self.server, self.stream, self.fd = master, connection.makefile("rwb"), connection.fileno()
                self._call(f"AUTH application {PASSWORD}")
            if self.site.day["traffic"] == "evicting":
                self._call(f"SET {{{self.key}}}page:{number} {'x' * VALUE_BYTES}")
            self._call(f"SADD {self.key} {number}", number)
        except OSError:
            self.stream = None
            self.truth.set(self.subject, began, writes="failed")
            return
        self.acknowledged.add(str(number))
        self.acknowledgements.append((time.time(), self.server.label, number))
        if time.time() - began > SLOW_WRITE_S:
            self.truth.set(self.subject, began, writes="delayed")
        if self.server is not master:
            self.audited = None
        self.truth.set(self.subject, writes="lost" if master and self.server is not master else "ok")
