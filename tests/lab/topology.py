"""Checks that each group has one master, that all others replicate from it, and that all servers agree."""
from resp import as_fields
from servers import MASTER_NAME, master_of


def problems(deployment):
    found = []
    for group in deployment.groups:
        master = master_of(group)
        if master is None:
            found.append("not exactly one master: " + ", ".join(map(describe, group)))
            continue
        for node in group:
            if node is not master and node.call("ROLE")[1:4] != [master.ip, master.port, "connected"]:
                found.append(f"{describe(node)}, but the master is {master.address}")
        for sentinel in deployment.sentinels:
            found += _sentinel_problems(sentinel, master)
    if deployment.kind == "cluster":
        masters = {node.call("CLUSTER", "MYID") for node in deployment.nodes if node.is_master()}
        for node in deployment.nodes:
            found += _cluster_problems(node, masters, len(deployment.nodes))
    return found


def describe(node):
    role = node.call("ROLE")
    if role[0] == "master":
        return f"{node.address} is master"
    return f"{node.address} replicates from {role[1]}:{role[2]} ({role[3]})"


def is_ready(deployment):
    """Whether a switchover can start: no problems, and the Sentinels know each other and both linked replicas."""
    for sentinel in deployment.sentinels:
        master = sentinel.fields("SENTINEL", "MASTER", MASTER_NAME)
        replicas = map(as_fields, sentinel.call("SENTINEL", "REPLICAS", MASTER_NAME))
        views = [(replica["flags"], replica["master-link-status"], replica["master-host"]) for replica in replicas]
        if master["num-other-sentinels"] != "2" or views != [("slave", "ok", master["ip"])] * 2:
            return False
    return not problems(deployment)


def _sentinel_problems(sentinel, master):
    view = sentinel.fields("SENTINEL", "MASTER", MASTER_NAME)
    if (view["ip"], view["flags"]) != (master.ip, "master"):
        yield f"Sentinel {sentinel.address} names {view['ip']} ({view['flags']}), but the master is {master.address}"


def _cluster_problems(node, masters, node_count):
    rows = [line.split() for line in node.call("CLUSTER", "NODES").splitlines()]
    named = {row[0] for row in rows if "master" in row[2].split(",")}
    if named != masters or len(rows) != node_count:
        yield f"{node.address} knows {len(rows)} nodes, and is wrong about the roles of {sorted(named ^ masters)}"
    if "cluster_state:ok" not in node.call("CLUSTER", "INFO"):
        yield f"{node.address} reports that the cluster is down"
