"""imitate.py KIND PORT...: imitates servers that no package provides. Prints each command that it does not know.

The first half of the ports are masters, the second half their replicas."""
import socketserver
import sys
import threading

KIND = sys.argv[1]
PORTS = [int(port) for port in sys.argv[2:]]
SHARDS = len(PORTS) // 2
IN_SYNC = "state=online,offset=1000,lag=0"
# What identifies the server, and how a master lists its replica.
IDENTITY, LISTED = {
    "dragonfly": (["redis_version:7.4.0", "dragonfly_version:df-v1.27.1"], "state=stable_sync,lag=900000"),
    "kvrocks": (["kvrocks_version:2.13.0", "redis_version:4.0.0"], "offset=1000,lag=900000"),
    "keydb": (["redis_version:6.3.4", "# KeyDB", "mvcc_depth:0"], IN_SYNC),
    "keydb-active": (["redis_version:6.3.4", "# KeyDB", "mvcc_depth:0"], IN_SYNC),
    "elasticache": (["redis_version:7.1.0", "os:Amazon ElastiCache", "config_file:-"], IN_SYNC),
}[KIND]


def info(index):
    peer = PORTS[(index + SHARDS) % len(PORTS)]
    lines = IDENTITY + ["redis_mode:" + ("cluster" if SHARDS > 1 else "standalone"), f"run_id:{PORTS[index]:040}",
                        "uptime_in_seconds:90000", f"master_repl_offset:{901000 if KIND == 'kvrocks' else 1000}"]
    master = ["connected_slaves:1", f"slave0:ip=127.0.0.1,port={peer},{LISTED}"]
    replica = ["master_host:127.0.0.1", f"master_port:{peer}", "master_link_status:up", "slave_repl_offset:1000"]
    if KIND == "keydb-active":
        return lines + ["role:active-replica"] + master + replica
    return lines + (["role:master"] + master if index < SHARDS else ["role:slave"] + replica)


def cluster_nodes(own):
    size = 16384 // SHARDS
    for index, port in enumerate(PORTS):
        shard = index % SHARDS
        role = "master -" if index == shard else f"slave {PORTS[shard]:040}"
        slots = f" {shard * size}-{shard * size + size - 1}" if index == shard else ""
        yield f"{port:040} 127.0.0.1:{port}@1122 {'myself,' * (index == own)}{role} 0 0 {shard + 1} connected{slots}"


def answer(index, command):
    if command.startswith(("auth", "quit", "client setname")):
        return "+OK"
    if command == "ping":
        return "+PONG"
    if command.startswith("info"):
        text = "\r\n".join(info(index))
    elif command == "cluster nodes":
        text = "\n".join(cluster_nodes(index)) + "\n"
    elif command == "cluster info":
        text = f"cluster_state:ok\r\ncluster_slots_assigned:16384\r\ncluster_known_nodes:{len(PORTS)}\r\n"
    else:
        print(command, flush=True)
        return "-ERR unknown command"
    return f"${len(text)}\r\n{text}"


class Handler(socketserver.StreamRequestHandler):
    def handle(self):
        index = PORTS.index(self.server.server_address[1])
        for header in self.rfile:
            words = [self.rfile.readline().decode().strip() for _ in range(2 * int(header[1:]))][1::2]
            self.wfile.write(answer(index, " ".join(words).lower()).encode() + b"\r\n")


socketserver.ThreadingTCPServer.allow_reuse_address = True
threads = [threading.Thread(target=socketserver.ThreadingTCPServer(("127.0.0.1", port), Handler).serve_forever)
           for port in PORTS]
for thread in threads:
    thread.start()
threads[0].join()
