"""The old master's replication stream from its first byte, read independently of redoubt."""
import io

import snapshot
from connection import read_reply
from processes import require


class History:
    def __init__(self, sandbox, pair):
        self.sandbox = sandbox
        state, reader = pair.old.info("replication"), sandbox.connect(pair.old_port)
        first = int(state["repl_backlog_first_byte_offset"])
        reader.call("PSYNC", state["master_replid"], first)
        self.data = reader.stream.read(int(state["master_repl_offset"]) - first + 1)
        reader.close()
        self.divergence = int(pair.new.info("replication")["second_repl_offset"]) - first

    def replay(self, program):
        """A snapshot of a server that has loaded the stream as an AOF, which it applies as a replica does.

        It differs from the master's where the server's replication is wrong:
        - Valkey 9.1: HPERSIST or HEXPIRE revives a field that had expired but was not yet deleted.
        - Redis 8.8: XTRIM with ~ and DELREF is replicated with a wrong threshold.
        """
        directory = self.sandbox.directory / "replay"
        directory.mkdir()
        (directory / "appendonly.aof").write_bytes(self.data)
        server = self.sandbox.connect(self.sandbox.start_server(program, "replay", ['save ""', "appendonly yes"]))
        require("the stream is loaded", lambda: server.call("PING"), interval=0.02)
        return snapshot.take(server)

    def lost_commands(self):
        """A list of (database, command) from the divergence on."""
        stream, database, result = io.BytesIO(self.data), 0, []
        while stream.tell() < len(self.data):
            command = read_reply(stream)
            if command[0].upper() == "SELECT":
                database = command[1]
            elif stream.tell() > self.divergence:
                result.append((database, command))
        return result
