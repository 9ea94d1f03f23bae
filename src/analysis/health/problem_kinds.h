/*
 * Lists every kind of problem, including all that may prevent a failover: its severity, its alert,
 * its texts, its advice, its classes (problem_classes.h) and its remedies. Among equally severe
 * problems, the one listed first has priority.
 *
 * PROBLEM(id, members of struct problem_row). problem_format.c lists the placeholders in braces.
 * problem.h and problem.c include this file, each with its own definition of PROBLEM.
 */

/*
 * Defines a problem of one server. The server's name is written before the text, except in that
 * server's own table row.
 */
#define NODE_PROBLEM(id, ...) PROBLEM(id, .of_node = true, __VA_ARGS__)
#define CLUSTER_OUTAGE(id, ...)                                                                    \
	PROBLEM(id, .event = EVENT_CLUSTER_DOWN, .category = CATEGORY_CLUSTER_DOWN,                \
		.state = "CLUSTER DOWN", .alert = ALERT_CLUSTER_DOWN, .health = HEALTH_CRITICAL,   \
		__VA_ARGS__)
#define REFUSAL(id, ...)                                                                           \
	NODE_PROBLEM(id, .event = EVENT_WRITES_REFUSED, .alert = ALERT_NO_WRITES,                  \
		     .health = HEALTH_CRITICAL, __VA_ARGS__)
#define NODE_WARNING(id, ...) NODE_PROBLEM(id, .health = HEALTH_WARNING, __VA_ARGS__)
#define NODE_CRITICAL(id, ...)                                                                     \
	NODE_PROBLEM(id, .alert = ALERT_CRITICAL, .health = HEALTH_CRITICAL, __VA_ARGS__)
#define CRITICAL(id, ...)                                                                          \
	PROBLEM(id, .alert = ALERT_CRITICAL, .health = HEALTH_CRITICAL, __VA_ARGS__)
#define NODE_DATA_LOSS(id, ...)                                                                    \
	NODE_PROBLEM(id, .alert = ALERT_DATA_LOSS, .health = HEALTH_CRITICAL, __VA_ARGS__)

#define REPAIR(goal)                                                                               \
	"[{can repair}type :repair to " goal "|" goal " in a session that may change servers]"
#define UNOWNED_SLOTS    "see \"Slots without an owner\" in the runbook"
#define FINISH_MIGRATION "finish the migration[{in full} (:to-copy shows the steps)]"
#define SAVE_AGAIN       "BGSAVE once it can write to its disk again[{in full} ({disk facts})]"
#define NAME_REPLICA     "{needed} of {of} Sentinels {sends|send} clients to replica {other}"
#define RAISE_MEMORY     "[{on screen}see :memkeys, then ]raise maxmemory"
#define MORE_MEMORY                                                                                \
	"[{in full}" RAISE_MEMORY                                                                  \
	" ({memory facts})|raise maxmemory ({their maxmemory})|" RAISE_MEMORY "]"
#define MEMORY_CAUSES                                                                              \
	.when = WHEN_KEYS_FILL_MEMORY, .causes = {PROBLEM_BUFFERS, PROBLEM_BUS_BUFFERS}
#define COVER_SLOTS                                                                                \
	"give the {slot|slots} to the master that has {its|their} keys[{in full}; " UNOWNED_SLOTS  \
	"]"
#define ANNOUNCES_ELSEWHERE                                                                        \
	"[answers at {real address}, but ]announces {wrong address}, [{taken}|where it is not "    \
	"reachable]"
#define CORRECT_ANNOUNCED                                                                          \
	"correct {announce setting}[ on {real address}][{in full}, or make {free address} "        \
	"reachable]"
#define LIMIT_BUS "set cluster-link-sendbuf-limit"

/* --- redoubt itself seems to be cut off: model/contact.h --- */

#define UNCONFIRMED "change no server until another host confirms the outage"
#define CONTACT_PROBLEM(id, ...)                                                                   \
	PROBLEM(id, .name = "no-contact", .event = EVENT_NO_CONTACT,                               \
		.category = CATEGORY_NO_CONTACT, .state = "NO CONTACT", .alert = ALERT_UNKNOWN,    \
		.health = HEALTH_UNKNOWN, .ready = READY_UNKNOWN, __VA_ARGS__)
#define NONE_ANSWERS                                                                               \
	"redoubt's network or [{only host}|the whole deployment] is down: none of {count} "        \
	"servers has answered{for}"
CONTACT_PROBLEM(NO_CONTACT, .words = NONE_ANSWERS, .line = NONE_ANSWERS,
		.brief = "redoubt's network or [{only host} is|all servers are] down{for}",
		.todo = UNCONFIRMED)
CONTACT_PROBLEM(RECONNECTING, .words = "redoubt is reconnecting to the servers",
		.line = "redoubt is reconnecting to the servers")
#undef CONTACT_PROBLEM
#undef NONE_ANSWERS
#undef UNCONFIRMED
NODE_PROBLEM(OUT_OF_CONTACT, .name = "no-contact", .health = HEALTH_UNKNOWN,
	     .words = "no contact{for}", .brief = "no contact")

/* --- problems that affect clients --- */

NODE_DATA_LOSS(
    CAPTURED, .name = "follows-stranger", .event = EVENT_CAPTURED, .state = "DATA LOSS",
    .words =
	"was master with {count} {key|keys}, and replicates from the foreign master {other}{for}",
    .line = "{node} was master with {count} {key|keys}, and replicates from {other}{for}, which "
	    "was never in "
	    "this replication group",
    .brief = "{node} syncs from foreign {other}", .evidence = EVIDENCE_ROLES)
NODE_DATA_LOSS(
    CAPTURE_SYNCS, .name = "follows-stranger", .event = EVENT_CAPTURED,
    .words =
	"was master with {count} {key|keys}, and replicates from the foreign master {other}{for}",
    .line = "{node} was master, and replicates from the foreign master {other}{for}, which may "
	    "lack its {count} {key|keys}",
    .brief = "{node} syncs from foreign {other}", .evidence = EVIDENCE_ROLES)
NODE_DATA_LOSS(
    CAPTURE_WAITS, .name = "follows-stranger", .event = EVENT_CAPTURED, .state = "NO WRITES",
    .words = "was master, and tries to replicate from the foreign master {other}{for}: it loses "
	     "its keys once "
	     "that works",
    .line = "{node} was master, and tries to replicate from the foreign master {other}{for}: its "
	    "{count} {key is|keys are} lost once that works",
    .brief = "{node} syncs from foreign {other}")
NODE_DATA_LOSS(
    CAPTURED_BEFORE, .name = "follows-stranger", .is_logged = true, .state = "DATA LOSS",
    .words = "accepted {count} writes as master, and replicates from the empty {other} now",
    .line =
	"{node} accepted {count} writes as master, and replicates from {other} now, which is empty",
    .brief = "{node} syncs from empty {other}")
PROBLEM(DATA_AT_STAKE, .name = "data-at-stake", .event = EVENT_DATA_LOST,
	.category = CATEGORY_DATA_LOST, .state = "DATA LOSS", .alert = ALERT_DATA_LOSS,
	.health = HEALTH_CRITICAL, .words = "{loss}", .line = "{lost}", .evidence = EVIDENCE_ROLES)
PROBLEM(DATA_AT_OLD_MASTER, .name = "data-at-old-master", .event = EVENT_DATA_LOST,
	.category = CATEGORY_DATA_LOST, .state = "DATA LOSS", .alert = ALERT_DATA_LOSS,
	.health = HEALTH_CRITICAL, .words = "{loss}",
	.line = "{lost}; old master {other} still has them", .brief = "only {other} has the keys",
	.evidence = EVIDENCE_ROLES)
CLUSTER_OUTAGE(CLUSTER_UNCREATED, .name = "cluster-down",
	       .words = "cluster down: this node is empty, and has joined no cluster[; {todo}]",
	       .line = "all keys are refused: this node is empty, and has joined no cluster",
	       .todo =
		   "run {cli} --cluster create with all nodes[{in full}, or --cluster add-node if "
		   "the cluster exists]",
	       .evidence = EVIDENCE_CLUSTER_STATE, .remedies = {REMEDY_OWN_SETTINGS})
CLUSTER_OUTAGE(CLUSTER_FORMS, .name = "cluster-down", .words = "cluster down: it is being created",
	       .line = "the cluster is being created")
CLUSTER_OUTAGE(CLUSTER_DOWN, .name = "cluster-down", .words = "cluster down{age}{cause}",
	       .relation = RELATION_CONSEQUENCE, .evidence = EVIDENCE_CLUSTER_STATE)
CLUSTER_OUTAGE(
    NODES_MOVED, .name = "nodes-moved", .is_logged = true,
    .words = "cluster down{age}: masters have new addresses that the others do not know",
    .line = "all keys are refused{for}: masters have new addresses that the others do not know",
    .brief = "masters have new addresses")
CLUSTER_OUTAGE(
    PARTS_APART, .name = "cluster-down",
    .words = "{node} and {other} each have some slots, but do not know each other: nodes.conf "
	     "is lost, or the bus port is closed",
    .brief = "{node} does not know {other}")
CLUSTER_OUTAGE(PARTS_OVERLAP, .name = "cluster-down",
	       .words = "{node} and {other} claim the same slots, and do not know each other",
	       .brief = "{node} and {other} claim the same slots",
	       .todo =
		   "stop the former replica[{in full}, {node} or {other} (see their logs): CLUSTER "
		   "MEET could erase the newer copy]",
	       .remedies = {REMEDY_STOP})
CRITICAL(REPLICA_MONITORED, .name = "replica-watched", .is_logged = true, .state = "NO WRITES",
	 .ready = READY_NO,
	 .words = "Sentinel {node} sends clients to {master}, a replica in {other set}",
	 .brief = "{master} is a replica in {other set}", .means = {"no writes"})
NODE_CRITICAL(
    MASTER_LISTED_TWICE, .name = "listed-twice", .is_logged = true, .ready = READY_NO,
    .words = "is listed twice[ ({entries})], so the Sentinels make it replicate from itself",
    .brief = "is listed as its own replica",
    .todo = "[end the failover that {other} leads|reset all Sentinels at once]", .action = "fix",
    .remedies = {REMEDY_RESET})
PROBLEM(
    OWNER_REPLACED, .name = "owner-replaced", .is_logged = true, .state = "NO MASTER",
    .alert = ALERT_NO_MASTER, .health = HEALTH_CRITICAL,
    .words =
	"keys of {count} slots are refused: their master was reset or lost its nodes.conf, and no "
	"automatic failover comes[; {other} has {of keys}]",
    .line =
	"the master of {count} slots was reset or lost its nodes.conf, and no automatic failover "
	"comes[; {other} has {of keys}]",
    .brief = "the master of {count} slots has a new node id",
    .todo = "restore the old nodes.conf[{in full}; or " UNOWNED_SLOTS "]",
    .remedies = {REMEDY_CLUSTER_CHECK})
NODE_PROBLEM(HANDOVER_STUCK, .name = "failover-stuck", .is_logged = true, .state = "NO MASTER",
	     .alert = ALERT_NO_MASTER, .health = HEALTH_CRITICAL,
	     .words = "has stepped down in a FAILOVER[ to {other}] that is stuck[; {todo}]",
	     .line = "{node} has stepped down in a FAILOVER[ to {other}] that is stuck",
	     .brief = "the FAILOVER of {node} is stuck",
	     .todo = "[{in full}if [{other}|the target] is still a replica, run `FAILOVER ABORT` "
		     "on {node}|run `FAILOVER ABORT` if its target is a replica]",
	     .action = "fix", .evidence = EVIDENCE_LINK)
PROBLEM(ORPHANED, .name = "orphaned", .is_repairable = true, .state = "NO MASTER",
	.alert = ALERT_NO_MASTER, .health = HEALTH_CRITICAL,
	.words = "no master: all nodes are replicas, and refuse writes",
	.line = "all nodes are replicas[ until {manager} promotes one|, and refuse writes]",
	.evidence = EVIDENCE_ROLES)
NODE_CRITICAL(MASTER_OF_ITSELF, .name = "not-master", .is_logged = true, .state = "NO WRITES",
	      .is_repairable = true, .words = "replicates from itself and refuses writes[; {todo}]",
	      .line = "{node} should be master, but replicates from itself",
	      .brief = "{node} replicates from itself", .todo = REPAIR("make it master again"),
	      .action = "repair", .evidence = EVIDENCE_ROLES, .remedies = {REMEDY_REPAIR})
NODE_CRITICAL(MASTER_OF_ITSELF_STALE, .name = "not-master", .state = "NO WRITES",
	      .words = "replicates from itself, and lacks the data of its replicas",
	      .brief = "{node} replicates from itself")
NODE_CRITICAL(
    PASSWORD_CHANGED, .name = "password-changed",
    .words = "refuses our password, and the Sentinels report it down[: {replacement}]",
    .line = "{node} refuses our password, and the Sentinels report it down[: {replacement}]",
    .brief = "{node} refuses our password",
    .todo = "give redoubt and the Sentinels its new password",
    .remedies = {REMEDY_ENTER_PASSWORD, REMEDY_AUTH_PASS})
PROBLEM(MASTER_UNMONITORED, .name = "master-unmonitored", .is_repairable = true, .is_logged = true,
	.state = "WRONG MASTER", .alert = ALERT_NO_MASTER, .health = HEALTH_CRITICAL,
	.ready = READY_NO,
	.words = "{node} accepts writes, but the Sentinels send clients to {other}, which is down",
	.brief = "the Sentinels do not monitor master {node}", .means = {"writes can be lost"})
PROBLEM(MASTER_RETURNED, .name = "master-unmonitored", .is_repairable = true, .is_logged = true,
	.state = "WRONG MASTER", .alert = ALERT_DATA_LOSS, .health = HEALTH_CRITICAL,
	.words = "the Sentinels send clients to the restarted {other}, which lacks the writes of "
		 "the promoted {node}",
	.brief = "{other} lacks the writes of {node}", .means = {"writes can be lost"})
PROBLEM(REPLICAS_FORGOTTEN, .name = "replicas-forgotten", .is_logged = true, .state = "NO MASTER",
	.alert = ALERT_NO_MASTER, .health = HEALTH_CRITICAL, .ready = READY_NO,
	.words = "{node} is down{for}, and the Sentinels have forgotten its live replicas",
	.brief = "the Sentinels forgot the replicas", .means = {"no automatic failover"})
PROBLEM(MASTER_UNKNOWN, .name = "master-unknown", .is_repairable = true, .state = "NO MASTER",
	.alert = ALERT_NO_MASTER, .health = HEALTH_CRITICAL, .words = "no master")
#define PROBLEMS_OF_SCRIPTS
#include "analysis/health/problem_kinds_clients.h"
#undef PROBLEMS_OF_SCRIPTS
REFUSAL(BLOCKED, .name = "blocked", .state = "NO SERVICE",
	.words = "serves no client{for}: {refusal}[: {todo}]",
	.line = "{node} serves no client{for}: {refusal}", .brief = "{node} serves no client{for}",
	.todo = "`SCRIPT KILL` or FUNCTION KILL[{in full}; if UNKILLABLE, stop its service]",
	.action = "stop-script", .remedies = {REMEDY_STOP_SCRIPT, REMEDY_STOP})
REFUSAL(LOADING, .name = "loading", .state = "NO SERVICE", .words = "loading[ {progress}]",
	.line = "{node} is loading its data[: {progress}]",
	.brief = "{node} is loading[: {progress}]", .family = FAMILY_REPLICATION,
	.evidence = EVIDENCE_LOADING)
REFUSAL(OUT_OF_MEMORY, .name = "out-of-memory", .state = "NO WRITES",
	.words = "refuses writes{for}: {refusal}[: {todo}]",
	.line = "{node} refuses writes{for}: {refusal}", .brief = "{node} is out of memory{for}",
	.todo = MORE_MEMORY, MEMORY_CAUSES, .evidence = EVIDENCE_MEMORY,
	.remedies = {REMEDY_MEMKEYS, REMEDY_SET_MAXMEMORY})
REFUSAL(BUS_FILLS_MEMORY, .name = "out-of-memory", .state = "NO WRITES",
	.words = "refuses writes{for}: cluster bus buffers fill its memory[: {todo}]",
	.line = "{node} refuses writes{for}: cluster bus buffers fill its memory",
	.brief = "bus buffers fill {node}{for}", .todo = LIMIT_BUS,
	.remedies = {REMEDY_CLUSTER_LINKS, REMEDY_BUS_LIMIT})
REFUSAL(CANNOT_SAVE, .name = "cannot-save", .state = "NO WRITES",
	.words = "refuses writes{for}: {refusal}[: {todo}]",
	.line = "{node} refuses writes{for}: {refusal}", .brief = "{node} cannot save to disk",
	.todo = "{cure}[{in full} ({disk facts})]", .evidence = EVIDENCE_PERSISTENCE,
	.remedies = {REMEDY_DISK, REMEDY_SAVE})
REFUSAL(REPLICAS_FEW, .name = "replicas-few", .is_repairable = true, .state = "NO WRITES",
	.words = "refuses writes{for}: {refusal}[: {todo}]",
	.line = "{node} refuses writes{for}: {refusal}",
	.brief = "{node} has too few replicas{for}", .todo = "bring a replica in sync, or add one",
	.relation = RELATION_CONSEQUENCE, .evidence = EVIDENCE_REPLICAS,
	.remedies = {REMEDY_ADD_REPLICA})
REFUSAL(PAUSED, .name = "paused", .is_repairable = true, .state = "PAUSED",
	.words = "{what waits} paused{age}: [{cure}|{refusal}]",
	.line = "{node} pauses writes{for}: {refusal}", .brief = "{node} pauses {what waits}{for}",
	.todo = "{cure}", .action = "fix", .evidence = EVIDENCE_CONNECTIONS,
	.remedies = {REMEDY_CLIENT_LIST})
REFUSAL(FULL, .name = "full", .state = "FULL",
	.words = "refuses new clients{for}: {refusal}[: {todo}]",
	.line = "{node} refuses new clients{for}: {refusal}",
	.brief = "{node} has reached maxclients", .causes = {PROBLEM_LEAK},
	.todo = "raise maxclients[{in full} ({connection facts})| ({their maxclients})]",
	.evidence = EVIDENCE_CONNECTIONS,
	.remedies = {REMEDY_SET_MAXCLIENTS, REMEDY_SEE_LOAD, REMEDY_CLIENT_LIST})
NODE_CRITICAL(
    CERTIFICATE_EXPIRED, .name = "certificate-expired", .is_logged = true, .state = "EXPIRED",
    .words = "accepts no new clients: its certificate expired[ {left} ago][; {todo}]",
    .line = "{node} accepts no new clients: its certificate expired[ {left} ago]",
    .brief = "certificate of {node} expired",
    .todo = "renew its certificate[{in full}, then CONFIG SET tls-cert-file PATH with {cli} "
	    "--insecure; if it is a Sentinel, restart it]",
    .remedies = {REMEDY_CERTIFICATE})
NODE_CRITICAL(
    AUTHORITY_EXPIRED, .name = "authority-expired", .is_logged = true, .state = "EXPIRED",
    .words = "accepts no new clients: its CA certificate expired[ {left} ago][; {todo}]",
    .line = "{node} accepts no new clients: its CA certificate expired[ {left} ago]",
    .brief = "CA of {node} expired",
    .todo =
	"renew the CA certificate[{in full} for servers and clients, and restart redoubt with it]",
    .remedies = {REMEDY_CERTIFICATE, REMEDY_OWN_SETTINGS})
NODE_CRITICAL(ANNOUNCES_WRONG, .name = "announces-wrong", .is_logged = true,
	      .affects_clients = true,
	      .words = "[" ANNOUNCES_ELSEWHERE
		       "|runs, but is not reachable at the address that it announces]: "
		       "clients are sent there[; {todo}]",
	      .brief = "announces [{taken}|an unreachable address]", .todo = CORRECT_ANNOUNCED,
	      .remedies = {REMEDY_CONFIG_FILE})
NODE_WARNING(
    ANNOUNCES_OLD, .name = "announces-old-address", .is_logged = true, .affects_clients = true,
    .words =
	"sends clients to {own host}, where it does not answer; it runs at {real host}[; {todo}]",
    .brief = "announces its old address",
    .todo = "[{in full}connect to {real host}, and run `CONFIG SET cluster-announce-ip "
	    "{real host}`|set cluster-announce-ip to {real host}]",
    .action = "fix", .remedies = {REMEDY_CONFIG_FILE})
NODE_DATA_LOSS(
    SECOND_MASTER, .name = "second-master", .is_repairable = true, .state = "DATA LOSS",
    .words = "is {second or old} master{for}: loses [{bytes} of|its] writes",
    .line =
	"[{node} and {other} are both master, and one loses its writes when {manager} demotes it|"
	"{node}[{back}] [{accepted} writes that its demotion discards|accepts writes that "
	"WILL BE LOST[, {bytes} already]]: {other} is master[ ({demotion})]]",
    .brief =
	"[{node} and {other} are both master under {manager}|{node} {accepted} writes that {other} "
	"lacks|writes to second master {node} WILL BE LOST]",
    .relation = RELATION_CONSEQUENCE, .evidence = EVIDENCE_ROLES)
NODE_DATA_LOSS(SECOND_MASTER_KEPT, .name = "second-master-kept", .is_repairable = true,
	       .state = "TWO MASTERS",
	       .words = "is {second or old} master{for}: redoubt copies its writes",
	       .line = "{node}{back} accepts writes although {other} is master; redoubt copies its "
		       "writes[ ({bytes})][; {demotion}]",
	       .brief = "{node} is a second master; redoubt copies its writes",
	       .relation = RELATION_CONSEQUENCE, .evidence = EVIDENCE_ROLES)
NODE_DATA_LOSS(
    SECOND_MASTER_IDLE, .name = "second-master", .is_repairable = true, .state = "TWO MASTERS",
    .words = "is {second or old} master{for}: no client has written to it",
    .line = "{node} is a second master beside {other}; writes to it would be lost[ ({demotion})]",
    .brief = "{node} is a second master", .relation = RELATION_CONSEQUENCE,
    .evidence = EVIDENCE_ROLES)
PROBLEM(SPLIT_BRAIN, .name = "split-brain", .is_repairable = true, .event = EVENT_DISAGREEMENT,
	.state = "SPLIT BRAIN", .alert = ALERT_SPLIT_BRAIN, .health = HEALTH_CRITICAL,
	.words = "split brain: {agreement}",
	.line = "[" NAME_REPLICA "|two masters{for}: {count} of {of} Sentinels {names|name} "
		"{other} instead of {node}|{agreement}]",
	.brief = "[" NAME_REPLICA "|two masters: {node} and {other}|the Sentinels disagree]",
	.relation = RELATION_CONSEQUENCE, .evidence = EVIDENCE_ROLES)
PROBLEM(DATA_LOST, .name = "data-lost", .event = EVENT_DATA_LOST, .category = CATEGORY_DATA_LOST,
	.state = "DATA LOSS", .alert = ALERT_DATA_LOSS, .health = HEALTH_CRITICAL,
	.words = "{loss}", .line = "{lost}", .evidence = EVIDENCE_DATA, .has_past_evidence = true)
PROBLEM(DUMP_UNREAD, .name = "dump-unread", .event = EVENT_DATA_LOST,
	.category = CATEGORY_DATA_LOST, .state = "DATA LOSS", .alert = ALERT_DATA_LOSS,
	.health = HEALTH_CRITICAL, .words = "{loss}", .line = "{lost}",
	.brief = "{node} did not load dump.rdb",
	.todo = "back up dump.rdb NOW[{in full}, before {node} saves or is stopped]",
	.remedies = {REMEDY_DATA_FILES})
NODE_DATA_LOSS(
    DUMP_LEFT, .name = "dump-unread", .is_logged = true, .state = "DATA LOSS",
    .words = "started empty with appendonly yes, and did not load its dump.rdb ({bytes})[; {todo}]",
    .line = "{node} started empty {time} ago with appendonly yes, and did not load its dump.rdb "
	    "({bytes})",
    .brief = "{node} did not load dump.rdb",
    .todo = "back up dump.rdb NOW[{in full}, before {node} saves or is stopped]",
    .remedies = {REMEDY_DATA_FILES})
NODE_DATA_LOSS(
    OLD_MASTER_LOCKED, .name = "old-master-locked", .is_logged = true,
    .words = "was replaced, but refuses our password: it may still accept writes",
    .line = "old master {node} refuses our password, and may still accept writes: {other} is "
	    "master",
    .brief = "old master {node} may still accept writes")
PROBLEM(MASTER_DOWN, .name = "master-down", .event = EVENT_ODOWN, .alert = ALERT_NO_MASTER,
	.health = HEALTH_CRITICAL,
	.words = "the master is down{for}, {count} of {of} Sentinels agree",
	.brief = "the master is down", .relation = RELATION_CONSEQUENCE,
	.evidence = EVIDENCE_PEER_FLAGS)
PROBLEM(MASTER_CALLED_DOWN, .name = "master-called-down", .is_repairable = true,
	.event = EVENT_SDOWN, .category = CATEGORY_REPORTED_DOWN, .alert = ALERT_NO_MASTER,
	.health = HEALTH_CRITICAL, .words = "{count} of {of} Sentinels report the master down{for}",
	.relation = RELATION_CONSEQUENCE, .evidence = EVIDENCE_PEER_FLAGS)
PROBLEM(MASTER_STUCK, .name = "master-stuck", .is_repairable = true, .alert = ALERT_NO_MASTER,
	.health = HEALTH_CRITICAL,
	.words = "the master is down{for}, and no automatic failover: {why}",
	.brief = "the master is down", .relation = RELATION_CONSEQUENCE,
	.evidence = EVIDENCE_PEER_FLAGS)
CRITICAL(
    MEMBERS_HIDDEN, .name = "redis-with-valkey", .is_logged = true,
    .words =
	"clients are redirected to no address: Redis 8 and {version} share this cluster[; {todo}]",
    .brief = "Redis 8 and Valkey share this cluster",
    .todo = "name a Redis node as a target too: Valkey does not report its address",
    .remedies = {REMEDY_OWN_SETTINGS})
CRITICAL(SLOTS_LOST, .name = "slots-lost",
	 .words = "keys of {count} slots are refused{owner}; the others are served",
	 .relation = RELATION_CONSEQUENCE, .evidence = EVIDENCE_PEER_FLAGS)
CRITICAL(
    SLOTS_DROPPED, .name = "nodes-refuse", .is_logged = true, .affects_clients = true,
    .words = "{node} reports cluster_state:fail, and refuses its clients: it knows no owner of "
	     "{count} {slot|slots}[; {todo}]",
    .brief = "{node} refuses its clients", .todo = "if unintended, " COVER_SLOTS,
    .action = "cover-slots", .evidence = EVIDENCE_CLUSTER_STATE, .remedies = {REMEDY_CLUSTER_CHECK})
CRITICAL(NODES_REFUSE, .name = "nodes-refuse", .is_logged = true, .affects_clients = true,
	 .words = "{count} of {of} nodes ({node}[ and {others} more]) {reports|report} "
		  "cluster_state:fail: {its|their} "
		  "clients are refused",
	 .brief = "{node}[ and {others} more] {refuses its|refuse their} clients",
	 .relation = RELATION_CONSEQUENCE, .evidence = EVIDENCE_CLUSTER_STATE)
CRITICAL(SLOTS_UNCOVERED, .name = "slots-uncovered", .is_logged = true,
	 .words = "{count} of 16384 slots {has|have} no owner: their keys are refused",
	 .todo = COVER_SLOTS, .action = "cover-slots", .evidence = EVIDENCE_CLUSTER_STATE,
	 .remedies = {REMEDY_CLUSTER_CHECK})
#include "analysis/health/problem_kinds_endpoints.h"
CRITICAL(PROBE_FAILS, .name = "probe-fails", .event = EVENT_CLIENT_OUTAGE,
	 .words = "clients cannot write: {probe}", .brief = "clients cannot write",
	 .is_maskable = true)
#define COOL_SHARD "find its hot keys[{in full} (press L)]"
/*
 * In the rows SLOW_SHARD and HOT_SHARD, {count} is the percentage of time that the shard's master
 * is busy. {of} is the median of the other masters, and {needed} is the number of the hot slot.
 */
NODE_PROBLEM(SLOW_SHARD, .name = "slow-shard", .event = EVENT_SLOW, .state = "SLOW",
	     .alert = ALERT_SLOW, .health = HEALTH_CRITICAL, .affects_clients = true,
	     .words = "is slow{for}: a hot shard, {count} % busy versus {of} % on the others"
		      "[, most of it for slot {needed}][, likely by {likely by}][; {todo}]",
	     .line = "[for {duration}: ]{node} is a hot shard, {count} % busy versus {of} % on the "
		     "others[, most of it for slot {needed}][, likely by {likely by}]",
	     .brief = "[slot {needed} overloads {node}|{node} is a hot shard, {count} % busy]"
		      "[ ({duration})]",
	     .todo = COOL_SHARD, .load = LOAD_SURVIVES_FAILOVER,
	     .cause = "[the hot slot {needed}|a hot shard]",
	     .detail = "hot shard: {node} is {count} % busy, the other masters {of} %",
	     .remedies = {REMEDY_HOT_KEYS, REMEDY_SEE_LOAD, REMEDY_APPLICATION, REMEDY_RESHARD})
#include "analysis/health/problem_kinds_slow.h"
#include "analysis/health/problem_kinds_errors.h"

/*
 * --- leftovers of an interrupted switchover; they explain other warnings, so they rank first ---
 */

PROBLEM(SWITCHOVER_UNFINISHED, .name = "switchover-unfinished", .is_logged = true,
	.health = HEALTH_WARNING, .words = "a switchover was not finished[; {todo}]",
	.line = "a switchover was not finished[ (started {duration} ago)]",
	.brief = "a switchover was not finished", .todo = REPAIR("clean up the switchover"),
	.action = "repair", .remedies = {REMEDY_REPAIR})
NODE_WARNING(REPLICA_OF_ITSELF, .name = "replicates-from-itself", .condition = CONDITION_DATA,
	     .is_logged = true, .is_repairable = true, .ready = READY_DOUBTFUL,
	     .words = "replicates from itself, so its data is stale",
	     .line = "{node} replicates from itself, so its data is stale",
	     .brief = "{node} replicates from itself", .todo = REPAIR("reattach the replica"),
	     .action = "repair", .evidence = EVIDENCE_ROLES, .remedies = {REMEDY_REPAIR})

/* --- Sentinels that cannot do their work; JSON lists these names as faults --- */

CRITICAL(
    SHARED_REPLICA, .name = "replica-in-two-sets", .condition = CONDITION_DATA, .is_logged = true,
    .ready = READY_NO, .means = {"data can be lost"},
    .words =
	"[{means}: ]{node} is listed in {other set} as well, and both reconfigure it[. {todo}]",
    .todo = "reset the group that it left[{in full}[{can reset} (select it, and type :reset)]]",
    .remedies = {REMEDY_RESET})
CRITICAL(REPLICA_WATCHED, .name = "replica-watched", .is_repairable = true, .is_logged = true,
	 .ready = READY_NO, .means = {"no writes"},
	 .words = "[{means}: ]the Sentinels send clients to {node}, a replica[ of {other}]",
	 .brief = "the Sentinels send clients to {node}, a replica")
CRITICAL(SENTINEL_PASSWORD, .name = "password-refused", .is_logged = true, .ready = READY_DOUBTFUL,
	 .means = {"a master that works will be replaced", "a vote is missing",
		   "no automatic failover"},
	 .words = "[{means}: ]{other} refuses [Sentinel {one}'s|the Sentinels'] password[, so "
		  "{undiscoverable}][. {todo}]",
	 .todo = "SENTINEL SET {group} auth-pass",
	 .remedies = {REMEDY_AUTH_PASS, REMEDY_SENTINEL_FILES})
NODE_WARNING(LISTED_TWICE, .name = "listed-twice", .is_logged = true, .ready = READY_DOUBTFUL,
	     .words =
		 "[is listed twice by the Sentinels ({entries}): promoted, it would replicate from "
		 "itself|is still listed at its former address too]",
	     .brief = "is listed twice")
PROBLEM(
    SAME_ID, .name = "same-id", .is_logged = true, .health = HEALTH_WARNING,
    .ready = READY_DOUBTFUL,
    .means = {"two Sentinels may fail over concurrently", "no automatic failover"},
    .words = "[{means}: ]{count} Sentinels have the same id and ignore each other[. {todo}]",
    .todo =
	"[{in full}Stop the Sentinels, delete 'sentinel myid' from their files, start them|give "
	"each Sentinel its own myid]",
    .evidence = EVIDENCE_SENTINELS, .remedies = {REMEDY_SENTINEL_FILES})
PROBLEM(QUORUM_TOO_HIGH, .name = "no-quorum", .is_logged = true, .health = HEALTH_WARNING,
	.ready = READY_DOUBTFUL, .means = {"no automatic failover"},
	.words = "[{means}: ]the quorum is {needed}, but there {is|are} {count} "
		 "{Sentinel|Sentinels}[. {todo}]",
	.todo = "[`SENTINEL SET {group} quorum {of}`|start more Sentinels]", .action = "set-quorum",
	.evidence = EVIDENCE_CKQUORUM, .remedies = {REMEDY_NEW_SENTINEL, REMEDY_SET_QUORUM})
PROBLEM(SENTINELS_CUT_OFF, .name = "master-unreachable", .alert = ALERT_CRITICAL, .is_logged = true,
	.health = HEALTH_WARNING, .ready = READY_NO,
	.means = {"no automatic failover", "a vote is missing"},
	.words =
	    "[{means}: ][the master has a new address, {other}, which Sentinels do not know|no "
	    "Sentinel reaches {node}, although redoubt does][, so {undiscoverable}][. {todo}]",
	.todo = "[Point the Sentinels at {other}]", .relation = RELATION_SYMPTOM,
	.evidence = EVIDENCE_SENTINELS, .facts = "{replica beside}")
PROBLEM(CHANNEL_FORBIDDEN, .name = "channel-forbidden", .is_logged = true, .health = HEALTH_WARNING,
	.ready = READY_NO, .means = {"no automatic failover"},
	.words = "[{means}: ]the Sentinels' user may not use the channel by which they find each "
		 "other[. {todo}]",
	.todo = "[{in full}ACL SETUSER [{their user}|it] &__sentinel__:hello at each data "
		"node|allow Sentinels &__sentinel__:hello]",
	.remedies = {REMEDY_ACL_LOG})
NODE_WARNING(
    PROMOTION_DENIED, .name = "promotion-denied", .is_logged = true, .ready = READY_NO,
    .words = "cannot be promoted: the Sentinels' user[ {denied user}] lacks [{denied command}|a "
	     "permission][; {todo}]",
    .line = "{node} denies [{denied command}|a command] to the Sentinels' user[ {denied user}]",
    .brief = "denies [{denied command}|a command] to the Sentinels",
    .todo = "[`ACL SETUSER {denied user} +{denied command}`|correct the ACL] at each data node",
    .remedies = {REMEDY_ACL_LOG})
PROBLEM(CHANNEL_DOUBTED, .name = "channel-doubted", .is_logged = true, .health = HEALTH_WARNING,
	.ready = READY_NO, .means = {"no automatic failover"},
	.words = "[{means}: ]no Sentinel hears of another, and {node} refuses a user's commands",
	.remedies = {REMEDY_ACL_LOG},
	.facts = "Sentinels find each other only if their user may use &__sentinel__:hello")
PROBLEM(SENTINELS_APART, .name = "no-quorum", .is_logged = true, .health = HEALTH_WARNING,
	.ready = READY_DOUBTFUL, .means = {"no automatic failover"},
	.words = "[{means}: ]the Sentinels do not reach each other", .relation = RELATION_SYMPTOM,
	.evidence = EVIDENCE_SENTINELS)
PROBLEM(
    TIMEOUT_SHORT, .name = "failover-timeout-short", .is_logged = true, .is_repairable = true,
    .health = HEALTH_WARNING, .ready = READY_DOUBTFUL, .means = {"failovers may abort"},
    .words = "[{means}: ]Sentinel {node} has failover-timeout {count} ms[. {todo}]",
    .line = "Sentinel {node} has failover-timeout {count} ms: failovers may abort",
    .brief = "failover-timeout is {count} ms",
    .todo = "[{can set-failover-timeout}type :set|SENTINEL SET {group}] failover-timeout {needed}",
    .action = "set-failover-timeout",
    .remedies = {REMEDY_SET_FAILOVER_TIMEOUT, REMEDY_SENTINEL_FILES})
PROBLEM(NOT_WATCHING, .name = "not-watching", .is_logged = true, .health = HEALTH_WARNING,
	.means = {"a vote is missing", "votes are missing"},
	.words = "[{means}: ][{several} Sentinels do not watch {group}, {node} first|Sentinel "
		 "{node} does not watch {group}]"
		 "[. {todo}]",
	.todo = "SENTINEL MONITOR [{group}|the master] there", .remedies = {REMEDY_CONFIG_FILE})
PROBLEM(NO_CANDIDATE, .name = "no-candidate", .condition = CONDITION_CANDIDATE, .is_logged = true,
	.health = HEALTH_WARNING, .ready = READY_NO, .means = {"no automatic failover"},
	.words = "[{means}: ]{its only replica has|all replicas have} replica-priority 0[. {todo}]",
	.todo = "`CONFIG SET replica-priority 100` at {node}", .action = "fix",
	.when = WHEN_MASTER_NOT_AT_STAKE, .evidence = EVIDENCE_REPLICAS,
	.remedies = {REMEDY_SET_PRIORITY, REMEDY_CONFIG_FILE})
CRITICAL(MASTER_DEPOSED, .name = "master-deposed", .event = EVENT_SDOWN,
	 .category = CATEGORY_REPORTED_DOWN,
	 .words = "{count} of {of} Sentinels report the master down{for}, but redoubt reaches it: "
		  "they will replace it",
	 .family = FAMILY_MASTER, .relation = RELATION_CONSEQUENCE)

/* --- the data, and the cluster as its nodes see it --- */

PROBLEM(FAILOVERS_NEEDLESS, .name = "failovers-needless", .is_logged = true,
	.event = EVENT_SWITCH_MASTER, .health = HEALTH_WARNING,
	.words = "{count} failovers in {time}, and no master had crashed[; {todo}]",
	.brief = "{count} failovers in {time}, and no crash",
	.todo = "raise {patience}[{in full}: the masters stall or are cut off for longer]",
	.remedies = {REMEDY_SET_DOWN_AFTER, REMEDY_NODE_TIMEOUT, REMEDY_SEE_LOAD})
PROBLEM(FAILOVERS_BEFORE, .name = "failovers-needless", .is_logged = true, .health = HEALTH_WARNING,
	.words = "commands stalled {node} {count} times in {time} for longer than down-after, "
		 "which starts a failover[; {todo}]",
	.brief = "{count} stalls above down-after in {time}", .todo = "raise down-after",
	.remedies = {REMEDY_SLOWLOG, REMEDY_SET_DOWN_AFTER})
PROBLEM(FAILOVERS_REPEAT, .name = "failovers-repeat", .is_logged = true,
	.event = EVENT_SWITCH_MASTER, .health = HEALTH_WARNING,
	.words = "{count} failovers in {time}")
NODE_WARNING(SECOND_MASTER_REFUSES, .name = "second-master-refuses", .alert = ALERT_DATA_LOSS,
	     .words = "is {second or old} master{for}: refuses writes",
	     .line = "{node} is a second master, and [is {paused}|refuses writes]: {other} is "
		     "master[ ({demotion})]",
	     .brief = "second master {node} [is {paused}|refuses writes]",
	     .relation = RELATION_CONSEQUENCE, .evidence = EVIDENCE_ROLES)
PROBLEM(FAILOVER_RUNS, .name = "failover-runs", .health = HEALTH_WARNING, .ready = READY_NO,
	.words = "failover running[: {phase}]", .brief = "failover running",
	.family = FAMILY_MASTER, .relation = RELATION_CONSEQUENCE, .evidence = EVIDENCE_PEER_VIEWS)
PROBLEM(NETWORK, .name = "network", .event = EVENT_CAUSE, .health = HEALTH_WARNING,
	.words = "[{network}|some servers cannot reach each other]", .is_maskable = true,
	.relation = RELATION_SYMPTOM, .evidence = EVIDENCE_PEER_FLAGS)
PROBLEM(MASTER_DISPUTED, .name = "master-disputed", .alert = ALERT_CRITICAL, .event = EVENT_SDOWN,
	.category = CATEGORY_REPORTED_DOWN, .health = HEALTH_WARNING,
	.words =
	    "{count} of {of} Sentinels report the master down{for}, but {witness} reaches it[; "
	    "{undiscoverable}]",
	.family = FAMILY_MASTER, .relation = RELATION_SYMPTOM, .evidence = EVIDENCE_PEER_VIEWS)
PROBLEM(KEYS_DELETED, .name = "keys-deleted", .event = EVENT_FLUSHED, .health = HEALTH_WARNING,
	.words = "{loss}", .evidence = EVIDENCE_DATA, .has_past_evidence = true)
PROBLEM(DATA_DOUBTED, .name = "data-doubted", .is_logged = true, .health = HEALTH_WARNING,
	.words = "{lost}", .evidence = EVIDENCE_DATA, .remedies = {REMEDY_KEYSPACE})
CRITICAL(VERSIONS_CLASH, .name = "redis-with-valkey", .is_logged = true,
	 .words = "clients are redirected to no address: {version} and {other version} share this "
		  "cluster[; {todo}]",
	 .brief = "Redis 8 and Valkey share this cluster",
	 .todo =
	     "run {other version} at {node}[{in full}; Valkey may need client-ipv4 taken out of "
	     "its nodes.conf to start]",
	 .remedies = {REMEDY_VERSIONS})
CRITICAL(
    REDIRECTS_NOWHERE, .name = "redirects-nowhere", .is_logged = true,
    .words = "clients are redirected to \"?\": {node}[ and {others} more] {prefers|prefer} host "
	     "names, and {has|have} none[; {todo}]",
    .todo =
	"set cluster-announce-hostname[{in full}, or cluster-preferred-endpoint-type ip; restart "
	"clients that still fail]",
    .remedies = {REMEDY_CONFIG_FILE, REMEDY_ENDPOINTS_BY_IP})
PROBLEM(SLOT_HALF_OPEN, .name = "slot-half-open", .is_logged = true, .health = HEALTH_WARNING,
	.words = "{half-open slot}[; to close it: {todo}]", .brief = "slot {count} is half-open",
	.todo = "[{can close-slot}type :close-slot to end the migration|" FINISH_MIGRATION "]",
	.action = "close-slot", .evidence = EVIDENCE_CLUSTER_NODES,
	.remedies = {REMEDY_RESUME_MIGRATION, REMEDY_CLUSTER_CHECK})
PROBLEM(MIGRATION_STALLED, .name = "migration-stalled", .is_logged = true, .health = HEALTH_WARNING,
	.words = "the migration of slot {count} from {node}[ to {other}] has stalled: multi-key "
		 "commands can get TRYAGAIN[; {todo}]",
	.brief = "the migration of slot {count} has stalled", .todo = FINISH_MIGRATION,
	.evidence = EVIDENCE_CLUSTER_NODES,
	.remedies = {REMEDY_FINISH_MIGRATION, REMEDY_CLUSTER_CHECK})
/* Atomic migrations. `needed` is the index in cluster.migrations. */
PROBLEM(MIGRATION_FAILING, .name = "migration-failing", .is_logged = true, .health = HEALTH_WARNING,
	.words = "the migration of {count} slots[ from {node}][ to {other}] failed [{of} times|and "
		 "is being retried][: {migration error}]",
	.brief = "a slot migration failed")
PROBLEM(MIGRATION_STUCK, .name = "migration-stuck", .is_logged = true, .health = HEALTH_WARNING,
	.words = "the migration of {count} slots[ from {node}][ to {other}] is stuck{for}",
	.brief = "a slot migration is stuck")
NODE_WARNING(NODE_MOVED, .name = "nodes-moved", .ready = READY_DOUBTFUL,
	     .words = "runs at {new host}, but {other} does not know that address",
	     .brief = "has a new address", .evidence = EVIDENCE_CLUSTER_NODES)
NODE_WARNING(UPSTREAM_MOVED, .name = "cut-off", .event = EVENT_REPLICA_STUCK,
	     .category = CATEGORY_CANNOT_SYNC, .ready = READY_DOUBTFUL,
	     .words = "still connects to its master's old address", .evidence = EVIDENCE_LINK)
PROBLEM(NODE_DOUBTED, .name = "node-doubted", .health = HEALTH_WARNING, .words = "{doubt}",
	.is_maskable = true, .relation = RELATION_SYMPTOM, .evidence = EVIDENCE_PEER_FLAGS)

/* --- a single node: its own state, and redoubt's connection to it --- */

NODE_WARNING(RESTARTS, .name = "restarts", .is_logged = true, .event = EVENT_RESTARTED,
	     .words = "restarted {count} times in {time}[: {why it ends}]",
	     .brief = "restarted {count} times", .todo = "read the log of {node}",
	     .evidence = EVIDENCE_DATA)
NODE_WARNING(
    HIDDEN, .name = "hidden", .is_logged = true,
    .words = "[" ANNOUNCES_ELSEWHERE "|not reachable at this address, which {several} replicas "
	     "announce|{sign of life}, but is not reachable at this address][: {todo}]",
    .brief = "[announces {taken}|is not reachable at its address]",
    .todo =
	"[give the {several} replicas their own replica-announce-ip and -port|" CORRECT_ANNOUNCED
	"]",
    .evidence = EVIDENCE_PEER_FLAGS, .remedies = {REMEDY_CONFIG_FILE})
NODE_WARNING(STRANDED, .name = "stranded", .is_logged = true,
	     .words = "still replicates from {other}, which is down, and no Sentinel lists it",
	     .brief = "missed the failover", .evidence = EVIDENCE_LINK)
NODE_PROBLEM(DOWN, .name = "down", .event = EVENT_LINK_LOST, .alert = ALERT_NO_MASTER,
	     .health = HEALTH_CRITICAL, .words = "[{silence}{age}|down{age}[{former}]: [{reason}]]",
	     .brief = "[{silence}|down]{age}", .family = FAMILY_DOWN, .relation = RELATION_SYMPTOM,
	     .evidence = EVIDENCE_PEER_FLAGS)
NODE_PROBLEM(SILENT, .name = "silent", .event = EVENT_LINK_LOST, .alert = ALERT_NO_MASTER,
	     .health = HEALTH_CRITICAL, .words = "[{silence}|no reply]{waited}",
	     .brief = "[{silence}|no reply]{waited}", .family = FAMILY_DOWN,
	     .relation = RELATION_SYMPTOM)
NODE_PROBLEM(LOST, .name = "lost", .event = EVENT_LINK_LOST, .alert = ALERT_NO_MASTER,
	     .health = HEALTH_CRITICAL, .words = "{down or lost}{age}: {reason}",
	     .brief = "{down or lost}{age}", .family = FAMILY_DOWN, .relation = RELATION_SYMPTOM)
NODE_PROBLEM(UNREACHABLE, .name = "unreachable", .alert = ALERT_NO_MASTER,
	     .health = HEALTH_CRITICAL, .words = "not reachable{age}: {reason}",
	     .brief = "not reachable{age}", .family = FAMILY_DOWN, .relation = RELATION_SYMPTOM)
NODE_PROBLEM(DOWN_UNCHECKED, .name = "down-unchecked", .alert = ALERT_NO_MASTER,
	     .health = HEALTH_CRITICAL, .words = "down{age}, not checked from here yet",
	     .brief = "down", .family = FAMILY_DOWN, .evidence = EVIDENCE_PEER_FLAGS)
PROBLEM(
    HOST_FLAPS, .name = "host-flaps", .is_logged = true, .health = HEALTH_WARNING,
    .words = "host {host name} went silent {count} times in {time}",
    .brief = "{host name} went silent {count} times",
    .todo = "read the kernel log of host {host name}[{in full}, and check its network and load]")
NODE_WARNING(PROTECTED_MODE, .name = "protected-mode",
	     .words = "is in protected mode: other hosts get DENIED", .brief = "in protected mode",
	     .line = "{node} is in protected mode and rejects other hosts",
	     .todo = "on the host of {node}: set a password, or configure protected-mode no",
	     .remedies = {REMEDY_CONFIG_FILE})
NODE_WARNING(PASSWORD_WRONG, .name = "password-wrong", .words = "refuses our password",
	     .line = "{node} refuses our password", .todo = "{options}",
	     .remedies = {REMEDY_ENTER_PASSWORD, REMEDY_OWN_SETTINGS})
NODE_WARNING(PASSWORD_MISSING, .name = "password-missing", .words = "needs a password",
	     .line = "{node} needs a password", .todo = "{options}",
	     .remedies = {REMEDY_ENTER_PASSWORD, REMEDY_OWN_SETTINGS})
NODE_WARNING(LOGIN_FAILS, .name = "login-fails", .words = "{reason}")
NODE_WARNING(NOT_REDIS, .name = "not-redis", .words = "not a Redis server: {reason}",
	     .brief = "not a Redis server", .todo = "{options}", .remedies = {REMEDY_OWN_SETTINGS})
NODE_WARNING(TLS_FAILS, .name = "tls-fails", .words = "{reason}",
	     .todo = "{options}[{in full}. {next options}]", .remedies = {REMEDY_OWN_SETTINGS})
NODE_WARNING(LINK_DOWN, .name = "link-down",
	     .words = "[is {reported}|can't reach its master{age}], {reporters} report",
	     .brief = "[is {reported}|can't reach its master]", .family = FAMILY_REPLICATION,
	     .relation = RELATION_REPLICA_SYMPTOM, .evidence = EVIDENCE_LINK)
NODE_WARNING(OUT_OF_REACH, .name = "out-of-reach",
	     .words = "[{left master}; ]not reachable from here: {reason}[; {way}]",
	     .brief = "not reachable from here",
	     .todo = "[{options}|{way}][{in full}. {next options}]", .relation = RELATION_SYMPTOM,
	     .remedies = {REMEDY_OWN_SETTINGS})
NODE_WARNING(WRONG_WAY, .name = "wrong-way", .words = "this address leads to {other}",
	     .remedies = {REMEDY_OWN_SETTINGS})
NODE_PROBLEM(NOT_ASKED, .name = "not-asked", .health = HEALTH_UNKNOWN, .words = "{link}")
NODE_PROBLEM(NO_INFO, .name = "no-info", .health = HEALTH_UNKNOWN, .words = "has sent no INFO yet")
NODE_WARNING(NO_INFO_AGAIN, .name = "no-info-again", .words = "connected again, no INFO yet",
	     .family = FAMILY_DOWN)
NODE_WARNING(LATE, .name = "late", .affects_clients = true, .words = "no reply for {time}",
	     .brief = "no reply", .family = FAMILY_MASTER)
NODE_WARNING(ALONE, .name = "alone", .is_logged = true, .affects_clients = true,
	     .words = "is alone in a new cluster of its own: its nodes.conf is lost",
	     .brief = "has lost its nodes.conf")
NODE_CRITICAL(REFUSES_ALL, .name = "refuses-all",
	      .words = "reports cluster_state:fail: its clients are refused",
	      .brief = "refuses its clients", .family = FAMILY_MASTER,
	      .relation = RELATION_CONSEQUENCE)
NODE_CRITICAL(FOLLOWS_ITS_REPLICA, .name = "not-master", .is_repairable = true,
	      .state = "NO WRITES",
	      .words = "should be master, and replicates from its own replica {other}",
	      .line = "{node} should be master, and replicates from its own replica {other}",
	      .brief = "{node} replicates from its own replica", .evidence = EVIDENCE_ROLES)
NODE_CRITICAL(NOT_MASTER, .name = "not-master", .is_repairable = true,
	      .words = "is a replica, should be master", .family = FAMILY_MASTER,
	      .evidence = EVIDENCE_ROLES)
NODE_WARNING(
    DISK_BARS, .name = "disk-bars", .is_logged = true, .ready = READY_NO,
    .words = "cannot write to its disk[ ({failed saves})], and the Sentinels report it down",
    .line = "{node} cannot write to its disk[ ({failed saves})]",
    .todo = "let {node} write to its disk again[{in full} ({disk facts})]",
    .evidence = EVIDENCE_PERSISTENCE, .remedies = {REMEDY_DISK, REMEDY_SAVE})
NODE_CRITICAL(CALLED_DOWN, .name = "called-down", .is_repairable = true,
	      .words = "is reported down{for}, but redoubt reaches it", .brief = "is reported down",
	      .family = FAMILY_DOWN, .relation = RELATION_SYMPTOM, .evidence = EVIDENCE_PEER_FLAGS)
NODE_WARNING(PERMISSION_LACKS, .name = "permission-lacks", .event = EVENT_REFUSED,
	     .words = "{denied}", .line = "{kind of} {node}: {denied}")
NODE_WARNING(IN_TILT, .name = "tilt", .event = EVENT_TILT,
	     .words = "is in TILT mode, and starts no failover until 30 s after its last stall",
	     .brief = "is in TILT mode", .evidence = EVIDENCE_TILT,
	     .facts = "TILT mode ends by itself [in about {left}|30 s after the last stall]")
NODE_WARNING(WATCHES_NOBODY, .name = "watches-nobody", .words = "watches no master[. {todo}]",
	     .todo = "SENTINEL MONITOR a master, or stop it", .remedies = {REMEDY_CONFIG_FILE})
NODE_WARNING(NO_EVENTS, .name = "no-events", .words = "sends no events: {event reason}",
	     .brief = "sends no events", .family = FAMILY_DOWN)
NODE_WARNING(READS_REFUSED, .name = "reads-refused", .words = "refuses reads: {refusal}",
	     .brief = "refuses reads", .family = FAMILY_REPLICATION)
NODE_WARNING(CANNOT_LOAD, .name = "cannot-load", .is_logged = true, .event = EVENT_REPLICA_STUCK,
	     .category = CATEGORY_CANNOT_SYNC, .ready = READY_DOUBTFUL,
	     .words = "{version} cannot load the data of {other version}[; {todo}]",
	     .brief = "cannot load its master's data", .todo = "run {other version} at {node}",
	     .remedies = {REMEDY_VERSIONS})
NODE_WARNING(
    MODULE_MISSING, .name = "module-missing", .condition = CONDITION_DATA, .is_logged = true,
    .ready = READY_DOUBTFUL,
    .words = "lacks its master's module[ {module}], and cannot replicate its data[; {todo}]",
    .brief = "lacks the module[ {module}]",
    .todo = "load the missing module[{in full} at {node} (loadmodule) before any full resync]",
    .remedies = {REMEDY_VERSIONS})
NODE_WARNING(RESYNC_FAILS, .name = "resync-fails", .todo = "[{sync advice}|read the log of {node}]",
	     .event = EVENT_REPLICA_STUCK, .category = CATEGORY_CANNOT_SYNC, .words = "{sync}",
	     .brief = "[{resync repeats}|full resync fails]", .family = FAMILY_REPLICATION,
	     .evidence = EVIDENCE_RESYNCS, .facts = "{link facts}")
NODE_WARNING(
    SHARED_HISTORY, .name = "shared-history", .is_logged = true,
    .means = {"their writes do not reach each other",
	      "clients write to both. If one is a clone, give each its own configuration "
	      "section"},
    .words = "is a second master: it shares its replication history with {other}, and {means}",
    .line = "{node} and {other} are both masters, and share a history",
    .brief = "{node} and {other} are both masters", .evidence = EVIDENCE_ROLES)
NODE_WARNING(HALF_OPEN, .name = "link-half-open", .is_logged = true,
	     .words = "gets no data{for}: its master has dropped the link[; {todo}]",
	     .brief = "was dropped by its master",
	     .todo = "`CLIENT KILL TYPE master` on {node}[{in full}, so that it reconnects]",
	     .evidence = EVIDENCE_LINK, .remedies = {REMEDY_RECONNECT_REPLICA})
NODE_WARNING(AWAITS_MANAGER, .name = "awaits-manager",
	     .words = "waits for {manager} to name its master")
NODE_WARNING(CUT_OFF, .name = "cut-off", .event = EVENT_REPLICA_STUCK,
	     .category = CATEGORY_CANNOT_SYNC, .words = "{sync}[: {todo}]",
	     .brief = "[{login fault}|can't reach its master]",
	     .causes = {PROBLEM_FULL, PROBLEM_CANNOT_SAVE}, .todo = "{sync advice}",
	     .family = FAMILY_REPLICATION, .relation = RELATION_REPLICA_SYMPTOM,
	     .evidence = EVIDENCE_LINK, .facts = "{link facts}")
NODE_WARNING(RESYNC_RUNS, .name = "resync-runs",
	     .words = "full resync[: {silence}| {progress}| running]", .family = FAMILY_REPLICATION,
	     .evidence = EVIDENCE_RESYNCS)
NODE_WARNING(
    DATABASES_FEW, .name = "databases-few", .condition = CONDITION_DATA, .is_logged = true,
    .words = "has {count} databases, and its master uses number {of}: its data differs[; {todo}]",
    .brief = "has too few databases",
    .todo = "raise {databases setting} in its file, [and {before resync}|then restart {node} "
	    "without its data files]",
    .remedies = {REMEDY_CONFIG_FILE})
NODE_WARNING(SKIPS_COMMANDS, .name = "skips-commands", .is_logged = true,
	     .words = "{version} skipped {count} {command|commands} of {other version}: its data "
		      "can differ[; {todo}]",
	     .brief = "skips commands of its master",
	     .todo = "run {other version} at {node}, [and {before resync}|without its data files]",
	     .remedies = {REMEDY_VERSIONS})
NODE_WARNING(
    FAILED_COMMANDS, .name = "failed-commands", .is_logged = true,
    .words = "skipped {count} {command|commands} of its master: its data can differ[; {todo}]",
    .brief = "skipped commands of its master",
    .todo = "fix the error in its log, [and {before resync}|then restart {node} without its data "
	    "files]",
    .remedies = {REMEDY_CONFIG_FILE})
NODE_WARNING(DISK_FAILS, .name = "disk-fails",
	     .words = "its last save to disk failed[ ({failed saves})]; it accepts writes",
	     .brief = "failed its last save", .todo = SAVE_AGAIN, .evidence = EVIDENCE_PERSISTENCE,
	     .remedies = {REMEDY_DISK, REMEDY_SAVE})
NODE_WARNING(CERTIFICATE_REFUSED, .name = "certificate-refused", .is_logged = true,
	     .words = "has a new certificate that we refuse: new clients may fail too[; {todo}]",
	     .brief = "has a certificate that we refuse",
	     .todo = "redoubt --once shows why[{in full}; if that works, restart this redoubt]",
	     .remedies = {REMEDY_CERTIFICATE})
NODE_WARNING(
    REPLICA_DISK, .name = "replica-disk", .condition = CONDITION_WRITES, .ready = READY_DOUBTFUL,
    .words =
	"cannot write to its disk[ ({failed saves})]: promoted, it may refuse writes[; {todo}]",
    .brief = "cannot write to its disk", .todo = SAVE_AGAIN, .evidence = EVIDENCE_PERSISTENCE,
    .remedies = {REMEDY_DISK, REMEDY_SAVE})
NODE_WARNING(SAVES_FAIL, .name = "saves-fail", .event = EVENT_SAVE_FAILED,
	     .words = "failed to save {count} times in {time}",
	     .brief = "failed to save {count} times", .evidence = EVIDENCE_PERSISTENCE,
	     .remedies = {REMEDY_DISK, REMEDY_SAVE}, .facts = "{disk facts}")
NODE_WARNING(RELINKS, .name = "relinks", .event = EVENT_LINK_FLAPS,
	     .words = "lost its replicas {count} times in {time}",
	     .brief = "lost its replicas {count} times", .evidence = EVIDENCE_RESYNCS,
	     .facts = "{link facts}")
NODE_WARNING(RELINKS_BEFORE, .name = "relinks", .is_logged = true,
	     .words = "lost its replicas {count} times since its start {time} ago[, and {other} "
		      "was just restarted]",
	     .brief = "lost its replicas {count} times", .evidence = EVIDENCE_RESYNCS,
	     .facts = "{link facts}")
NODE_WARNING(RECONNECTS, .name = "relinks", .is_logged = true,
	     .words = "reconnected to its master at least {count} times in {time}",
	     .brief = "reconnected {count} times", .evidence = EVIDENCE_LINK,
	     .facts = "{link facts}")
NODE_WARNING(KEYS_MISSING, .name = "keys-missing", .condition = CONDITION_DATA, .is_logged = true,
	     .ready = READY_DOUBTFUL, .words = "{missing keys}[; {todo}]",
	     .brief = "lacks keys of its master", .todo = "{cure of that}",
	     .evidence = EVIDENCE_DATA, .remedies = {REMEDY_CONFIG_FILE})
PROBLEM(NEXT_IS_WORSE, .name = "next-is-worse", .is_logged = true, .health = HEALTH_WARNING,
	.ready = READY_DOUBTFUL,
	.words = "if {other} fails, {node} {is|may be} promoted, but {its flaw}[; {todo}]",
	.brief = "next master {node} would {harm}", .todo = "[{in full}at {node}: ]{its cure}",
	.remedies = {REMEDY_CONFIG_FILE, REMEDY_SET_MAXMEMORY, REMEDY_SET_PRIORITY,
		     REMEDY_SET_NO_FAILOVER})
NODE_WARNING(REWRITE_FAILS, .name = "rewrite-fails", .is_logged = true,
	     .words = "cannot rewrite its append-only file, which grows[: {bytes} now][; {todo}]",
	     .brief = "cannot rewrite its append-only file",
	     .todo = "BGREWRITEAOF once it can write to its disk again[{in full} ({disk facts})]",
	     .remedies = {REMEDY_DISK})
#include "analysis/health/problem_kinds_clients.h"
NODE_WARNING(BUS_BUFFERS, .name = "bus-buffers", .is_logged = true,
	     .words = "holds {bytes} in cluster bus buffers, which take memory from keys[; {todo}]",
	     .brief = "holds {bytes} in bus buffers", .todo = LIMIT_BUS,
	     .remedies = {REMEDY_CLUSTER_LINKS, REMEDY_BUS_LIMIT})
NODE_WARNING(MEMORY_SHORT, .name = "memory-short", .is_logged = true,
	     .words = "{count} % of maxmemory used: writes are refused when it is full",
	     .brief = "uses {count} % of maxmemory", .todo = MORE_MEMORY, MEMORY_CAUSES,
	     .evidence = EVIDENCE_MEMORY, .remedies = {REMEDY_MEMKEYS, REMEDY_SET_MAXMEMORY})
NODE_WARNING(PAUSE_BEGINS, .name = "pause-begins", .words = "writes {refusal}",
	     .evidence = EVIDENCE_CONNECTIONS)
NODE_WARNING(NEARLY_FULL, .name = "nearly-full", .words = "{refusal}",
	     .evidence = EVIDENCE_CONNECTIONS)
NODE_CRITICAL(BEHIND, .name = "behind", .words = "lag {bytes}", .family = FAMILY_REPLICATION,
	      .relation = RELATION_REPLICA_SYMPTOM, .evidence = EVIDENCE_OFFSETS)
NODE_WARNING(RESYNC_AHEAD, .name = "resync-ahead",
	     .words = "needs a full resync [unless it reconnects in {left}|when it reconnects]",
	     .brief = "full resync [risk in {left}|due]", .family = FAMILY_REPLICATION,
	     .relation = RELATION_REPLICA_SYMPTOM, .evidence = EVIDENCE_OFFSETS)
NODE_WARNING(RESYNC_RISK, .name = "resync-risk",
	     .words = "full resync [risk in {left}|if the link drops]",
	     .brief = "full resync risk[ in {left}]", .family = FAMILY_REPLICATION,
	     .relation = RELATION_REPLICA_SYMPTOM, .evidence = EVIDENCE_OFFSETS)
NODE_WARNING(STALE, .name = "stale", .is_logged = true,
	     .words = "lags by [{bound} ]{left}: its reads are stale, and promoting it would lose "
		      "those writes",
	     .brief = "lags by [{bound} ]{left}", .family = FAMILY_REPLICATION,
	     .relation = RELATION_REPLICA_SYMPTOM, .evidence = EVIDENCE_LINK,
	     .remedies = {REMEDY_SLOWLOG}, .facts = "{lag facts}")
NODE_WARNING(UNACKNOWLEDGED, .name = "unacknowledged", .words = "no acknowledgement for {count} s",
	     .family = FAMILY_REPLICATION, .relation = RELATION_REPLICA_SYMPTOM,
	     .evidence = EVIDENCE_OFFSETS)
NODE_WARNING(HOT_SHARD, .name = "hot-shard",
	     .words = "is a hot shard{for}: {count} % busy versus {of} % on the others"
		      "[, most of it for slot {needed}][, likely by {likely by}][; {todo}]",
	     .line = "{node} is a hot shard{for}: {count} % busy versus {of} % on the others"
		     "[, most of it for slot {needed}][, likely by {likely by}]",
	     .brief = "{node} is[ {count} % busy with slot {needed}| a hot shard, {count} % busy]",
	     .todo = COOL_SHARD, .load = LOAD_SURVIVES_FAILOVER,
	     .cause = "[the hot slot {needed}|a hot shard]",
	     .detail = "hot shard: {node} is {count} % busy, the other masters {of} %",
	     .remedies = {REMEDY_HOT_KEYS, REMEDY_SEE_LOAD, REMEDY_APPLICATION, REMEDY_RESHARD})
#undef COOL_SHARD
NODE_WARNING(MEMORY_ABOVE, .name = "memory-above", .words = "uses more than {count} % of maxmemory",
	     .evidence = EVIDENCE_MEMORY)

/* --- lesser problems of a replication group or of the whole deployment --- */

PROBLEM(BUS_CLOSED, .name = "bus-closed", .is_logged = true, .health = HEALTH_WARNING,
	.words = "{node} gets no reply on the cluster bus port {count}[ of {bus peer}][; {todo}]",
	.brief = "no reply on cluster bus port {count}",
	.todo = "[{bus versions}|open bus port {count}[{in full} between the nodes]]",
	.relation = RELATION_SYMPTOM, .evidence = EVIDENCE_PEER_FLAGS)
PROBLEM(
    BUS_HANDSHAKE, .name = "bus-closed", .is_logged = true, .health = HEALTH_WARNING,
    .words =
	"{node} cannot join[ {bus peer}]: no handshake on the cluster bus port {count}[; {todo}]",
    .brief = "no handshake on cluster bus port {count}",
    .todo = "open bus port {count}[{in full} between the nodes, then repeat CLUSTER MEET]",
    .evidence = EVIDENCE_CLUSTER_NODES)
PROBLEM(BUS_UNUSED, .name = "not-joined", .is_logged = true, .health = HEALTH_WARNING,
	.words = "{node} knows no other node[; {todo}]", .brief = "{node} knows no other node",
	.todo = "CLUSTER MEET the other nodes[{in full}; that needs bus port {count}]")
NODE_WARNING(ENTRY_REPLACED, .name = "stale-entry", .event = EVENT_LINK_LOST,
	     .words = "down{age}: a stale entry, because a new server has replaced it",
	     .brief = "is a stale entry", .evidence = EVIDENCE_CLUSTER_NODES)
NODE_WARNING(
    ENTRY_PHANTOM, .name = "stale-entry", .is_logged = true,
    .words = "never answered: a stale entry, such as a backup tool or a NAT address",
    .line = "the Sentinels list [{one}|a replica without a port], which never answered, such as a "
	    "backup tool or a NAT address",
    .brief = "[{one} is|the Sentinels list] a stale entry", .evidence = EVIDENCE_CLUSTER_NODES)
PROBLEM(UNREPLICATED, .name = "no-replica", .condition = CONDITION_CANDIDATE, .is_logged = true,
	.alert = ALERT_NO_FAILOVER, .health = HEALTH_WARNING,
	.words = "no automatic failover: master {node} has no replica",
	.evidence = EVIDENCE_REPLICAS)
PROBLEM(NO_HEALTHY_REPLICA, .name = "no-healthy-replica", .health = HEALTH_WARNING,
	.words = "[{other} {said}|no replica is healthy]", .evidence = EVIDENCE_REPLICAS)
PROBLEM(FAILOVER_ENDS, .name = "failover-ends", .health = HEALTH_WARNING, .ready = READY_NO,
	.words = "failover running[: {phase}]", .brief = "failover running",
	.family = FAMILY_MASTER, .relation = RELATION_CONSEQUENCE)
PROBLEM(TWO_NAMES, .name = "two-names", .health = HEALTH_WARNING, .ready = READY_DOUBTFUL,
	.words = "its master is watched as {other set} as well, and its replicas are shown there")
PROBLEM(
    RIVALS, .name = "rival-sentinels", .is_logged = true, .health = HEALTH_WARNING,
    .ready = READY_DOUBTFUL,
    .words = "other Sentinels watch {node} too, as {rival name} instead of {group}, and "
	     "replace it by their own rules[; {todo}]",
    .brief = "other Sentinels watch {node} as {rival name}",
    .todo = "retire the other name[{in full} ({rival name} is at {rival}), unless clients use it]",
    .remedies = {REMEDY_SENTINEL_FILES})
PROBLEM(REPLICA_REPLACED, .name = "replica-replaced", .is_logged = true, .health = HEALTH_WARNING,
	.words = "{node} has lost its replica: a new node runs at that address",
	.brief = "{node} has lost its replica")
PROBLEM(
    NO_ELECTION, .name = "no-election", .is_logged = true, .alert = ALERT_NO_FAILOVER,
    .health = HEALTH_WARNING,
    .words =
	"no automatic failover: only {count} {master has|masters have} slots and a vote[; {todo}]",
    .todo = "spread the slots over 3 masters or more",
    .remedies = {REMEDY_NEW_SERVER, REMEDY_REBALANCE})
PROBLEM(REPLICAS_BARRED, .name = "no-candidate", .is_logged = true, .alert = ALERT_NO_FAILOVER,
	.health = HEALTH_WARNING,
	.words = "no automatic failover: {its only replica has|all its replicas have} "
		 "cluster-replica-no-failover[; {todo}]",
	.brief = "no automatic failover",
	.todo = "`CONFIG SET cluster-replica-no-failover no` at {node}", .action = "fix",
	.when = WHEN_MASTER_NOT_AT_STAKE, .evidence = EVIDENCE_REPLICAS,
	.remedies = {REMEDY_SET_NO_FAILOVER, REMEDY_CONFIG_FILE})
PROBLEM(LOOKUPS_BLOCK, .name = "sentinels-tilt", .ready = READY_NO,
	.words = "DNS lookups[ of {dns name}] likely stall the Sentinels")
PROBLEM(NO_SENTINEL, .name = "no-sentinel", .health = HEALTH_WARNING, .ready = READY_NO,
	.words = "no Sentinel is up", .line = "{of} of {of} Sentinels are down",
	.relation = RELATION_SYMPTOM)
PROBLEM(SENTINELS_TILT, .name = "sentinels-tilt", .ready = READY_DOUBTFUL,
	.words = "{count} {Sentinel is|Sentinels are} in TILT mode after a hang or a clock jump, "
		 "and cannot fail over for up to 30 s",
	.line = "{count} of {of} Sentinels pause for 30 s after a hang or a jump of the clock")
PROBLEM(SENTINELS_UNKNOWN, .name = "sentinels-unknown", .ready = READY_UNKNOWN,
	.words = "redoubt is rejected by {count} of {of} Sentinels", .evidence = EVIDENCE_SENTINELS)
PROBLEM(SENTINELS_FEW, .name = "sentinels-few", .ready = READY_DOUBTFUL,
	.words = "{count} of {of} Sentinels up, {needed} needed",
	.line = "[{down} of {of} Sentinels {are down}|a Sentinel's quorum is {needed} of {of}]",
	.evidence = EVIDENCE_CKQUORUM)
PROBLEM(CKQUORUM_FAILS, .name = "ckquorum-fails", .health = HEALTH_WARNING, .ready = READY_DOUBTFUL,
	.means = {"no automatic failover"},
	.words = "[{means}: ]CKQUORUM of {node}[ and {others} more]: {ckquorum}",
	.is_maskable = true, .relation = RELATION_SYMPTOM, .evidence = EVIDENCE_CKQUORUM)
PROBLEM(DISAGREEMENT, .name = "disagreement", .event = EVENT_DISAGREEMENT, .health = HEALTH_WARNING,
	.ready = READY_DOUBTFUL, .words = "{agreement}", .is_maskable = true,
	.evidence = EVIDENCE_PEER_VIEWS)
PROBLEM(REPLICAS_MISSING, .name = "replicas-missing", .is_logged = true, .alert = ALERT_REPLICA,
	.health = HEALTH_WARNING,
	.words = "master {node} has {count} healthy {replica|replicas} instead of {of}",
	.brief = "{node} has {count} of {of} replicas", .evidence = EVIDENCE_REPLICAS)
PROBLEM(
    SENTINELS_MISSING, .name = "sentinels-missing", .is_logged = true, .alert = ALERT_SENTINEL,
    .health = HEALTH_WARNING, .words = "only {count} {Sentinel is|Sentinels are} left of {of}",
    .todo =
	"add a Sentinel[{in full}, or accept fewer (--accept-replicas MASTER) if that is intended]",
    .evidence = EVIDENCE_CKQUORUM, .remedies = {REMEDY_NEW_SENTINEL, REMEDY_ACCEPT_REPLICAS})
NODE_WARNING(
    NODE_UNJOINED, .name = "alone", .words = "is empty, and belongs to no cluster",
    .todo = "add it with {cli} --cluster add-node[{in full}, or remove it from the targets]",
    .evidence = EVIDENCE_CLUSTER_STATE, .remedies = {REMEDY_OWN_SETTINGS})
PROBLEM(NOT_ALL_WATCHED, .name = "not-all-watched", .health = HEALTH_WARNING,
	.words = "more than {count} nodes listed: the rest is not watched")
PROBLEM(WRITES_KEPT, .name = "writes-kept", .event = EVENT_WRITES_KEPT, .alert = ALERT_LOST_WRITES,
	.health = HEALTH_WARNING, .words = "{kept writes}", .todo = "{kept advice}",
	.action = ADVICE_GIVE_BACK, .evidence = EVIDENCE_ROLES, .remedies = {REMEDY_GIVE_BACK})
PROBLEM(SEEN_FROM_OUTSIDE, .name = "seen-from-outside",
	.words = "{count} of {of} members report that all is well; {out of reach} can't be reached "
		 "from here: use --map, or name ports that lead there as targets")

/* --- problems that only affect a future failover; all servers are healthy --- */

PROBLEM(SENTINELS_STUCK, .name = "sentinels-stuck", .ready = READY_DOUBTFUL,
	.words = "all reachable Sentinels report the master down, but none starts a failover")
PROBLEM(REPLICAS_LATE, .name = "replicas-late", .ready = READY_NO,
	.words = "the replicas have been without a master for too long")
PROBLEM(MASTER_LOADS, .name = "master-loads", .ready = READY_DOUBTFUL,
	.words = "a master that loads its data is not replaced", .evidence = EVIDENCE_LOADING)
PROBLEM(MASTER_SCRIPTED, .name = "master-blocked", .ready = READY_DOUBTFUL,
	.words = "a cluster does not replace a master that a script blocks")
PROBLEM(PROMOTION_REFUSED, .name = "promotion-refused", .ready = READY_NO,
	.means = {"no automatic failover"},
	.words = "{node} refuses the Sentinels' commands: [their user lacks {denied command}|one "
		 "is renamed, or forbidden to their user]")
PROBLEM(PROMOTION_WAS_REFUSED, .name = "promotion-refused", .ready = READY_DOUBTFUL,
	.words = "{node} refused the Sentinels' commands in the last failover: one is renamed, or "
		 "forbidden to their user",
	.remedies = {REMEDY_ACL_LOG})
PROBLEM(NEXT_LOADS, .name = "next-loads", .ready = READY_NO,
	.words = "{node} cannot be promoted while it loads its data[: {progress}]")
PROBLEM(REPLICA_PROTECTED, .name = "replica-protected", .ready = READY_NO,
	.words = "replica {node} is in protected mode",
	.todo = "on the host of {node}: set a password, or CONFIG SET protected-mode no",
	.remedies = {REMEDY_CONFIG_FILE})
PROBLEM(REPLICAS_LOCKED, .name = "replicas-locked", .ready = READY_NO,
	.words = "the replicas refuse the password",
	.todo = "give redoubt the password of the replicas",
	.remedies = {REMEDY_ENTER_PASSWORD, REMEDY_OWN_SETTINGS})
PROBLEM(REPLICA_UNLISTED, .name = "replica-unlisted", .ready = READY_NO,
	.words = "the Sentinels do not list the replica {node}")
PROBLEM(LISTS_EMPTY, .name = "lists-empty", .ready = READY_NO,
	.words = "[the Sentinels monitor {unreached master}, and have found no replica through "
		 "it|the Sentinels know no replica and no peer, as after SENTINEL RESET]",
	.todo = "find the replicas[{in full}: name them and all Sentinels as targets before you "
		"start {master}]",
	.remedies = {REMEDY_OWN_SETTINGS})
PROBLEM(REPLICAS_DOWN, .name = "replicas-down", .ready = READY_NO, .words = "no replica is up",
	.evidence = EVIDENCE_REPLICAS)
PROBLEM(NO_REPLICA, .name = "no-replica", .ready = READY_NO, .words = "there is no replica",
	.evidence = EVIDENCE_REPLICAS)
PROBLEM(NOT_PROMOTABLE, .name = "not-promotable", .ready = READY_NO,
	.words = "{node} cannot be promoted[: {said}]",
	.todo = "[`CONFIG SET replica-priority 100` at {barred}]", .action = "fix",
	.when = WHEN_MASTER_NOT_AT_STAKE, .remedies = {REMEDY_SET_PRIORITY, REMEDY_CONFIG_FILE})
PROBLEM(NEEDS_FORCE, .name = "needs-force", .ready = READY_DOUBTFUL,
	.words = "{node}[ needs {form}]: {said}")
PROBLEM(FAILOVER_EXTERNAL, .name = "failover-external", .ready = READY_UNKNOWN,
	.words = "failovers are up to {said}")
/* Any other reason against a condition. The proof gives its words and its severity. */
PROBLEM(UNPROVEN, .name = "choice-unknown", .ready = READY_UNKNOWN, .words = "{said}")
PROBLEM(CONFIG_RENAMED, .name = "config-renamed", .ready = READY_DOUBTFUL,
	.words = "{node} has no command {said}, so the Sentinels can promote it only if they know "
		 "its new name")
PROBLEM(WORSE_COPY_NEXT, .name = "worse-copy-next", .ready = READY_DOUBTFUL,
	.words = "{node} would be promoted, but {other} has newer data")
PROBLEM(NO_SLOTS, .name = "no-slots", .ready = READY_NO,
	.words = "its master has no slots, so no replica is promoted")
PROBLEM(VOTE_NEEDED, .name = "vote-needed", .ready = READY_DOUBTFUL,
	.words = "{count} of {of} masters would be left to vote, {needed} needed")
PROBLEM(VOTES_FEW, .name = "votes-few", .ready = READY_NO,
	.words = "{count} of {of} masters can vote, {needed} needed")
PROBLEM(
    LAST_FAILED, .name = "last-failed", .ready = READY_DOUBTFUL,
    .words = "the last failover started {time} ago and failed: no automatic one for another {left}",
    .line = "the last attempt failed; the next can start in {left}")
PROBLEM(LAST_FAILED_HERE, .name = "last-failed-here",
	.words = "the last failover failed {time} ago: [{several} Sentinels start|Sentinel {node} "
		 "starts] no other one for "
		 "{left}, the others can")
PROBLEM(LAST_ENDED, .name = "last-ended", .words = "the last failover ended {time} ago")
PROBLEM(CANNOT_FOLLOW, .name = "cannot-follow",
	.words =
	    "{version} cannot replicate from {other version}: {node}[ and {others} more] can be "
	    "emptied if {other} is promoted")
PROBLEM(NO_PERMISSION, .name = "no-permission", .ready = READY_DOUBTFUL,
	.words = "{kind of} {node}[ and {others} more of {of}]: {denied}")
PROBLEM(REFUSED_BY_HAND, .name = "refused-by-hand", .ready = READY_DOUBTFUL,
	.words = "manual failover: the user lacks {said} at {node} ({time} ago)")

#undef NODE_PROBLEM
#undef CLUSTER_OUTAGE
#undef REFUSAL
#undef NODE_WARNING
#undef NODE_CRITICAL
#undef CRITICAL
#undef NODE_DATA_LOSS
#undef REPAIR
#undef SAVE_AGAIN
#undef UNOWNED_SLOTS
#undef FINISH_MIGRATION
#undef RAISE_MEMORY
#undef MORE_MEMORY
#undef MEMORY_CAUSES
#undef COVER_SLOTS
#undef ANNOUNCES_ELSEWHERE
#undef CORRECT_ANNOUNCED
#undef LIMIT_BUS
