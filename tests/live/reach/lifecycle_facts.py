"""Members, roles, slots, quorum and writes, as redoubt's JSON has them and as the servers report them."""
from lifecycle_cluster import QUORUM_FIELDS

STATUS = {None: "up", "read-only": "up", "dead": "down", "hung": "down", "locked": "auth-error"}


def quorum_of(state):
    if state["cluster"]:
        return {(field, str(state["cluster"][field])) for field in QUORUM_FIELDS}
    facts = set()
    for master in state["masters"]:
        if master["sentinels"]:
            check = master["ckquorum"]
            facts |= {("name", master["name"]), ("quorum", master["quorum"]), ("known", master["sentinels"]["known"]),
                      ("ckquorum", check and check["ok"] and check["usable"])}
    return facts


def master_of(group):
    return (group.get("master", group) or {}).get("addr")


def rows_of(state):
    groups = state["shards"] + state["masters"]
    replicas = [replica for group in groups for replica in group["replicas"]]
    return {master_of(group) for group in groups} | {row["addr"] for row in replicas + state["sentinels"]}


def facts_of(state):
    nodes, groups = state["nodes"], state["shards"] + state["masters"]
    up = {node["addr"] for node in nodes if node["status"] == "up"}
    return {
        "other deployments": set(state["others"]),
        "members": {(node["addr"], node["status"].replace("unreachable", "down")) for node in nodes},
        "rows without a member": rows_of(state) - {node["addr"] for node in nodes} - {None},
        "roles": {(node["addr"], node["role"]) for node in nodes if node["addr"] in up},
        "masters": {master_of(group) for group in groups if master_of(group) in up},
        "replicas": {(replica["addr"], master_of(group)) for group in groups
                     for replica in group["replicas"] if replica["addr"] in up},
        "slots": {(master_of(shard), *ends) for shard in state["shards"] for ends in shard["slots"]},
        "quorum": quorum_of(state),
        "writable": {state["writes"]["ok"]},
    }


def facts_at_servers(deployment):
    """Returns None until the servers have settled."""
    if not deployment.has_settled():
        return None
    faults = {member.address: member.fault for member in deployment.members + deployment.retired}
    listed = deployment.listed()
    visible = [member for member in deployment.running() if member.fault != "locked" and member.address in listed]
    return {
        "other deployments": set(),
        "members": {(address, STATUS[faults.get(address, "dead")]) for address in listed},
        "rows without a member": set(),
        "roles": {(member.address, member.role) for member in visible},
        "masters": {member.address for member in visible if member.role == "master"},
        "replicas": {(member.address, member.upstream) for member in visible if member.upstream},
        "slots": deployment.slots(),
        "quorum": deployment.quorum(),
        "writable": {deployment.is_writable()},
    }


def needs_history(deployment):
    """Nobody lists the role or the replicas of a standalone server that gives no INFO."""
    return not deployment.lists_dead_members and any(member.fault != "read-only" for member in deployment.faulty())


def may_not_know_writes(deployment, is_new):
    if any(master.fault == "locked" for master in deployment.running("master")):
        return True
    if deployment.lists_dead_members:
        return False
    # No peer declares a hung standalone master down. A target that never answered could be another group's master.
    return deployment.master.fault == "hung" or (is_new and not all(target.runs for target in deployment.targets))


def compare(who, found, expected):
    return [f"{who}, {topic}: has {found[topic] - facts or '-'}, lacks {facts - found[topic] or '-'}"
            for topic, facts in expected.items() if found[topic] != facts]


def unplaced_targets(state, deployment):
    """Dead targets that nobody lists, and that have no role and no group. To a new redoubt, they may be typos."""
    unlisted = {target.address for target in deployment.targets if not target.runs} - deployment.listed()
    return unlisted & {node["addr"] for node in state["nodes"] if node["role"] is None} - rows_of(state)


def disagreements(who, state, deployment, truth, is_new=False):
    found, expected, may_stay = facts_of(state), dict(truth), deployment.may_stay()
    found["members"] -= {(member.address, STATUS[member.fault]) for member in may_stay} - truth["members"]
    found["roles"] -= {(member.address, member.role) for member in may_stay} - truth["roles"]
    if is_new:
        found["members"] -= {(address, "down") for address in unplaced_targets(state, deployment)}
    if found["writable"] == {None} and may_not_know_writes(deployment, is_new):
        del expected["writable"]
    if is_new and needs_history(deployment):
        found["writable"].discard(None)
        expected = {topic: facts & found[topic] for topic, facts in expected.items()}
    return compare(who, found, expected)
