/*
 * Lists everything that a step or a finding can lead to, and with that every command that redoubt
 * shows for a shell: REMEDY(id, members of struct remedy). app/remedy/remedy_line.c lists the
 * placeholders of commands. leads_add offers a remedy only while its precondition holds for its
 * first server (plan/precondition.h); an operator can still ask for a command by its name.
 *
 * No command may delete keys, skip a confirmation of redis-cli, or have a password as an argument.
 * tests/live/remedies.sh runs every row that has a `name`.
 */

#define ACTION(id, where, precondition, name, text, ...)                                           \
	REMEDY(id, .kind = REMEDY_IS_ACTION, .at = (where), .when = (precondition),                \
	       .action = (name), .title = (text), __VA_ARGS__)
#define TYPED(id, precondition, line, text, ...)                                                   \
	REMEDY(id, .kind = REMEDY_IS_TYPED, .at = AT_REDOUBT, .when = (precondition),              \
	       .action = (line), .title = (text), __VA_ARGS__)
#define COMMAND(id, where, precondition, word, text, ...)                                          \
	REMEDY(id, .kind = REMEDY_IS_COMMAND, .at = (where), .when = (precondition),               \
	       .name = (word), .title = (text), __VA_ARGS__)
#define CHECK(id, where, precondition, text, ...)                                                  \
	REMEDY(id, .kind = REMEDY_IS_CHECK, .at = (where), .when = (precondition),                 \
	       .title = (text), __VA_ARGS__)
#define SETTING(id, where, precondition, setting, value, text, danger)                             \
	COMMAND(id, where, precondition, setting, text,                                            \
		.command = "{cli} CONFIG SET " setting " " value, .is_setting = true,              \
		.risk = (danger))

#define READS          "none: it only reads"
#define SCANS          "it scans all keys, which costs that server some CPU time. It changes nothing"
#define MOVES_KEYS     "clients are redirected meanwhile, and a large key stalls both masters"
#define IN_CLUSTER     .only_in = KIND_CLUSTER
#define UNDER_SENTINEL .only_in = KIND_SENTINEL

/* --- dialogs of redoubt --- */

ACTION(SWITCH_OVER, AT_REPLICA, WHEN_NOT_MASTER, "failover", "switch over to a replica",
       .risk = NULL)
ACTION(SPREAD_MASTERS, AT_NAMED_REPLICA, WHEN_NOT_MASTER, "failover", "switch over to that replica",
       .risk = NULL)
ACTION(SAVE, AT_DATA_NODE, WHEN_NOT_STOPPED, "bgsave", "save again, once the cause is fixed",
       .risk = NULL)
ACTION(REPAIR, AT_MASTER, WHEN_REPORTED, "repair", "restore the servers' roles", .risk = NULL)
ACTION(STOP_SCRIPT, AT_DATA_NODE, WHEN_NOT_STOPPED, "stop-script", "stop the script", .risk = NULL)
ACTION(REPLICATE, AT_EMPTY_MASTER, WHEN_NOT_STOPPED, "replicate", "make it a replica", .risk = NULL)
ACTION(MOVE_SPARE, AT_MASTER, WHEN_SPARE_REPLICA, "replicate",
       "move a spare replica to this master", IN_CLUSTER)
ACTION(ATTACH_COPY, AT_MASTER, WHEN_MASTER, "add-replica",
       "if it is a former replica, make it a replica again", .needs_newcomer = true)
ACTION(DISCONNECT, AT_DATA_NODE, WHEN_NOT_STOPPED, "disconnect", "close that client's connections",
       .needs_aim = true)
ACTION(DISCONNECT_STUCK, AT_DATA_NODE, WHEN_ENDPOINT, "disconnect-stuck",
       "disconnect the stuck clients, so that they reconnect through their proxy", .risk = NULL)
ACTION(LOOK_AT_KEY, AT_DATA_NODE, WHEN_NOT_STOPPED, "look-at-key", "see the key's type and size",
       .needs_aim = true)
ACTION(HOT_KEYS, AT_DATA_NODE, WHEN_NOT_STOPPED, "hot-keys", "find the hot keys", .risk = NULL)
ACTION(CLOSE_SLOT, AT_SERVER, WHEN_NOT_STOPPED, "close-slot", "close the slot, if no key has moved",
       IN_CLUSTER)
ACTION(RESET, AT_MASTER, WHEN_REPORTED, "reset", "make the Sentinels forget stale entries",
       UNDER_SENTINEL)
ACTION(SET_QUORUM, AT_MASTER, WHEN_REPORTED, "set-quorum", "change the quorum", UNDER_SENTINEL,
       .builds_up = true)
ACTION(SET_DOWN_AFTER, AT_MASTER, WHEN_REPORTED, "set-down-after", "change down-after-milliseconds",
       UNDER_SENTINEL)
ACTION(RESET_DOWN_AFTER, AT_MASTER, WHEN_REPORTED, "set-down-after",
       "set down-after-milliseconds to 5000", UNDER_SENTINEL, .value = "5000")
ACTION(SET_FAILOVER_TIMEOUT, AT_MASTER, WHEN_REPORTED, "set-failover-timeout",
       "set failover-timeout to 60000", UNDER_SENTINEL, .value = "60000")
ACTION(SET_PARALLEL_SYNCS, AT_MASTER, WHEN_REPORTED, "set-parallel-syncs",
       "set parallel-syncs to 1", UNDER_SENTINEL, .value = "1")
#define SET(id, where, precondition, name, ...)                                                    \
	ACTION(id, where, precondition, "set", "change " name, .setting = (name), __VA_ARGS__)
SET(SET_MAXMEMORY, AT_DATA_NODE, WHEN_KEYS_FILL_MEMORY, "maxmemory", .risk = NULL)
SET(SET_MAXCLIENTS, AT_DATA_NODE, WHEN_NOT_STOPPED, "maxclients", .risk = NULL)
SET(SET_BACKLOG, AT_MASTER, WHEN_NOT_STOPPED, "repl-backlog-size", .risk = NULL)
SET(SET_REPL_TIMEOUT, AT_MASTER, WHEN_NOT_STOPPED, "repl-timeout", .risk = NULL)
SET(SET_REPLICA_BUFFER, AT_MASTER, WHEN_NOT_STOPPED, "client-output-buffer-limit", .risk = NULL)
SET(SET_PRIORITY, AT_DATA_NODE, WHEN_NOT_STOPPED, "replica-priority", UNDER_SENTINEL)
SET(SET_NO_FAILOVER, AT_DATA_NODE, WHEN_NOT_STOPPED, "cluster-replica-no-failover", IN_CLUSTER)
#undef SET
TYPED(ENTER_PASSWORD, WHEN_REPORTED, "password", "enter the password", .risk = NULL)
TYPED(ADD_REPLICA, WHEN_REPORTED, "add-replica", "attach a new server that is running",
      .builds_up = true)
TYPED(ACCEPT_REPLICAS, WHEN_REPORTED, "accept-replicas", "accept the present number of members",
      .risk = NULL)
TYPED(GIVE_BACK, WHEN_REPORTED, "give-back", "give back or save the kept writes", .risk = NULL)
TYPED(DISCONNECT_NAMED, WHEN_REPORTED, "disconnect ",
      "close a client's connections, by its name on the Load screen", .risk = NULL)
TYPED(ACKNOWLEDGE, WHEN_REPORTED, "ack ", "acknowledge the alert", .risk = NULL)
TYPED(SEE_LOAD, WHEN_REPORTED, "screen load", "see the commands and clients on the Load screen",
      .risk = NULL)
REMEDY(MEMKEYS, .kind = REMEDY_IS_TYPED, .at = AT_MASTER, .when = WHEN_KEYS_FILL_MEMORY,
       .action = "memkeys", .title = "see which keys fill the memory")
TYPED(SEE_QUORUM, WHEN_REPORTED, "screen quorum", "compare the members on the Quorum screen",
      .risk = NULL)
TYPED(ROLL, WHEN_REPORTED, "roll", "restart or upgrade the servers, replicas first", .risk = NULL)

/* --- commands that only read --- */

COMMAND(BIGKEYS, AT_SCANNED, WHEN_NOT_STOPPED, "bigkeys", "find the keys with the most elements",
	.words = "big large keys scan", .command = "{cli} --bigkeys -i 0.01", .risk = SCANS)
COMMAND(SLOWLOG, AT_DATA_NODE, WHEN_NOT_STOPPED, "slowlog",
	"list the last slow commands, with their clients", .command = "{cli} SLOWLOG GET 10",
	.risk = READS ", but it prints keys and values")
COMMAND(CLIENT_LIST, AT_DATA_NODE, WHEN_NOT_STOPPED, "client-list",
	"list the clients, with their hosts and names", .words = "connections",
	.command = "{cli} CLIENT LIST",
	.risk = "with many thousands of clients, it stalls the server briefly")
COMMAND(ACL_LOG, AT_DATA_NODE, WHEN_NOT_STOPPED, "acl-log",
	"list the refused logins and commands, with their clients", .command = "{cli} ACL LOG 10",
	.risk = READS)
COMMAND(COMMANDSTATS, AT_DATA_NODE, WHEN_NOT_STOPPED, "commandstats",
	"list the calls and failures of each command", .command = "{cli} INFO commandstats",
	.risk = READS)
COMMAND(KEYSPACE, AT_DATA_NODE, WHEN_NOT_STOPPED, "keyspace",
	"show the keys, their lifetimes and the evictions",
	.command = "{cli} INFO stats && {cli} INFO keyspace",
	.shown = "{cli} INFO stats, then INFO keyspace", .risk = READS)
COMMAND(CONFIG_GET, AT_GROUP, WHEN_NOT_STOPPED, "config-get", "show the setting",
	.needs_name = true, .only_reads = true, .command = "{cli} CONFIG GET {name}", .risk = READS)
COMMAND(CLUSTER_CHECK, AT_CLUSTER, WHEN_NOT_STOPPED, "check",
	"check the slots, and that all nodes agree", .words = "cluster fix",
	.command = "{cluster cli} --cluster check {address}",
	.risk = READS ". Do not follow it with --cluster fix, which can delete keys")
COMMAND(CLUSTER_LINKS, AT_CLUSTER, WHEN_NOT_STOPPED, "links",
	"show the buffer of each link of the cluster bus", .command = "{cli} CLUSTER LINKS",
	.risk = READS)

/* --- commands that change a cluster --- */

/* --raw with an empty delimiter prints the binary payload unchanged. */
COMMAND(
    COPY_FUNCTIONS, AT_NO_FUNCTIONS, WHEN_NOT_STOPPED, "copy-functions",
    "copy the functions to a master that lacks them", .words = "fcall libraries",
    .shown = "FUNCTION DUMP on another master, then FUNCTION RESTORE <payload> REPLACE",
    .command =
	"{source cli} --raw -D '' FUNCTION DUMP | {cli} -X dump FUNCTION RESTORE dump REPLACE",
    .risk =
	"it replaces that master's libraries of the same names. The client must be 7.0 or later")
COMMAND(REBALANCE, AT_CLUSTER, WHEN_NOT_STOPPED, "rebalance",
	"spread the slots evenly, also over empty masters", .words = "add shard slots scale",
	.moves_slots = true, .changes = "every master that has too many or too few slots",
	.command = "{cluster cli} --cluster rebalance {address} --cluster-use-empty-masters",
	.risk = "it starts immediately, and every empty master gets slots: attach replicas first. "
		"Do not interrupt it; " MOVES_KEYS)
COMMAND(RESHARD, AT_CLUSTER, WHEN_NOT_STOPPED, "reshard", "move slots between masters",
	.words = "migrate slots", .moves_slots = true, .changes = "the masters that you name",
	.command = "{cluster cli} --cluster reshard {address}",
	.risk = "it asks for the slots and a confirmation. Do not interrupt it; " MOVES_KEYS)
COMMAND(DEL_NODE, AT_EMPTY_MASTER, WHEN_NOT_STOPPED, "del-node",
	"remove the master without slots from the cluster", .words = "remove node",
	.changes = "all nodes: that master is reset, and the others forget it",
	.command = "{cluster cli} --cluster del-node {address} {id}",
	.risk = "it starts immediately, and gives that master's replicas to other masters")
/* If a master stayed without a replica for 5 s, the cluster would migrate one back to it. */
COMMAND(
    SWAP_REPLICAS, AT_SWAPPED, WHEN_NOT_STOPPED, "swap-replicas",
    "exchange replicas with another master", .words = "cluster replicate host zone",
    .changes = "two replicas, which exchange their masters",
    .shown = "CLUSTER REPLICATE {other id}; then on {source}, CLUSTER REPLICATE {master id}",
    .command = "{cli} CLUSTER REPLICATE {other id} && {source cli} CLUSTER REPLICATE {master id}",
    .risk = "both replicas need a full resync, and cannot replace a master until that ends")
/*
 * No short line does this: `--cluster fix` can delete keys here, and `--cluster reshard` refuses an
 * open slot. The source gets SETSLOT NODE first, because it refuses that while it has keys; the
 * target would take the slot, and the source would then delete them.
 */
#define FINISH                                                                                     \
	"CLUSTER GETKEYSINSLOT {slot} 100; MIGRATE {other host} {other port} \"\" 0 60000 "        \
	"REPLACE{auth} KEYS <those keys>; repeat both until no key is left; CLUSTER SETSLOT "      \
	"{slot} NODE {other id}; only after its OK, the same on the target"
#define FINISH_RISK                                                                                \
	"first make sure that the resharding tool has stopped. A large key stalls both masters. "  \
	"Stop at any error, or the source can delete the keys that are left"
COMMAND(FINISH_MIGRATION, AT_MIGRATION, WHEN_NOT_STOPPED, "finish-migration",
	"move the slot's remaining keys, and end the migration", .words = "stalled open slot fix",
	.shown = FINISH, .risk = FINISH_RISK)
COMMAND(RESUME_MIGRATION, AT_HALF_OPEN, WHEN_NOT_STOPPED, "resume-migration",
	"reopen the slot, move its remaining keys, and end the migration",
	.words = "half-open slot fix",
	.shown = "on the target, CLUSTER SETSLOT {slot} IMPORTING {id}; here, CLUSTER SETSLOT "
		 "{slot} MIGRATING {other id}; " FINISH,
	.risk = FINISH_RISK)
#undef FINISH
#undef FINISH_RISK

/* --- commands that change a server --- */

COMMAND(CONFIG_SET, AT_GROUP, WHEN_NOT_STOPPED, "config-set", "change the setting",
	.needs_name = true, .sets_name = true, .command = "{cli} CONFIG SET {name} {value}",
	.is_setting = true,
	.risk = "redoubt has not checked this value, and it takes effect immediately")
COMMAND(SENTINEL_SET, AT_SENTINELS, WHEN_NOT_STOPPED, "sentinel-set",
	"change the Sentinels' setting", .needs_name = true, .sets_name = true,
	.command = "{cli} SENTINEL SET {group} {name} {value}",
	.risk = "redoubt has not checked this value, and it takes effect immediately")
COMMAND(CONFIG_SET_SECRET, AT_GROUP, WHEN_NOT_STOPPED, "config-set-secret", "change the setting",
	.needs_name = true, .sets_name = true, .prompt = "New value",
	.command = "{cli} CONFIG SET {name}",
	.risk = "a wrong value locks out clients or replicas. Change the configuration file too")
COMMAND(MASTERAUTH, AT_DATA_NODE, WHEN_NOT_STOPPED, "masterauth",
	"give it the password of its master", .prompt = "Password of the master",
	.command = "{cli} CONFIG SET masterauth", .is_setting = true,
	.risk = "the replica then syncs, and its master's data replaces its own")
COMMAND(REQUIREPASS, AT_DATA_NODE, WHEN_NOT_STOPPED, "requirepass", "set its password",
	.prompt = "New password", .command = "{cli} CONFIG SET requirepass",
	.risk = "clients, replicas and Sentinels without that password are locked out. Add it to "
		"the configuration file too")
COMMAND(AUTH_PASS, AT_SENTINELS, WHEN_NOT_STOPPED, "auth-pass",
	"give the Sentinels the password of the data nodes", .prompt = "Password of the data nodes",
	.command = "{cli} SENTINEL SET {group} auth-pass",
	.risk = "with a wrong password, they take the master for down")
COMMAND(ACL_DENY, AT_DATA_NODE, WHEN_NOT_STOPPED, "acl-deny",
	"deny the command to that client's user", .needs_name = true,
	.command = "{cli} ACL SETUSER {name} {value}",
	.risk = "it affects EVERY client of that user immediately, on this server only")
COMMAND(ACL_ALLOW, AT_GROUP, WHEN_NOT_STOPPED, "acl-allow", "grant the missing permission",
	.needs_name = true, .command = "{cli} ACL SETUSER {name} {value}",
	.risk = "a restart undoes it, unless you also run ACL SAVE or CONFIG REWRITE")
COMMAND(RECONNECT_REPLICA, AT_DATA_NODE, WHEN_NOT_STOPPED, "reconnect-replica",
	"make the replica reconnect", .command = "{cli} CLIENT KILL TYPE master",
	.risk = "it needs a full resync if the master's backlog no longer reaches back")
COMMAND(KILL_CLIENTS, AT_NAMED_REPLICA, WHEN_ENDPOINT, "kill-clients",
	"disconnect the replica's clients, so that those behind a proxy reach the master",
	.words = "stuck connections", .command = "{cli} CLIENT KILL TYPE normal",
	.risk = "clients that read there on purpose must reconnect too. First check that the proxy "
		"leads to the master")
COMMAND(MEMORY_PURGE, AT_DATA_NODE, WHEN_NOT_STOPPED, "purge", "return unused memory to the host",
	.words = "fragmentation", .command = "{cli} MEMORY PURGE",
	.risk = "it stalls the server briefly")
COMMAND(NODE_TIMEOUT, AT_CLUSTER, WHEN_NOT_STOPPED, "cluster-node-timeout",
	"show the node timeout of each node",
	.command = "{cluster cli} --cluster call {address} CONFIG GET cluster-node-timeout",
	.risk = READS ". Type :set cluster-node-timeout VALUE for the command that changes it")
SETTING(NO_SAVES, AT_DATA_NODE, WHEN_NOT_STOPPED, "save", "''", "end its saves; let a replica save",
	"if the master restarts without an append-only file, it has old data or none")
SETTING(NO_FSYNC_IN_SAVES, AT_DATA_NODE, WHEN_NOT_STOPPED, "no-appendfsync-on-rewrite", "yes",
	"skip fsync while a save keeps the disk busy",
	"a crash of the host during a save can lose 30 s of writes")
SETTING(FSYNC_EVERYSEC, AT_DATA_NODE, WHEN_NOT_STOPPED, "appendfsync", "everysec",
	"sync the disk once a second", "a crash of the host can then lose the writes of 2 s")
SETTING(APPENDONLY, AT_GROUP, WHEN_NOT_STOPPED, "appendonly", "yes", "keep an append-only file",
	"each server forks, and needs the disk space for its data")
SETTING(DISKLESS_SYNC, AT_MASTER, WHEN_NOT_STOPPED, "repl-diskless-sync", "yes",
	"resync without the master's disk",
	"replicas that arrive during a transfer wait for the next one")
SETTING(CLIENT_BUFFERS, AT_DATA_NODE, WHEN_NOT_STOPPED, "client-output-buffer-limit",
	"'normal 256mb 64mb 60'", "limit the unread replies of each client",
	"it closes each client with 256 MB of unread replies, or with 64 MB for a minute")
SETTING(IDLE_TIMEOUT, AT_DATA_NODE, WHEN_NOT_STOPPED, "timeout", "300",
	"close connections that are idle for 5 minutes",
	"it also closes the idle connections of pools")
SETTING(BUS_LIMIT, AT_CLUSTER, WHEN_NOT_STOPPED, "cluster-link-sendbuf-limit", "256mb",
	"limit each buffer of the cluster bus",
	"a link above the limit is closed, and its Pub/Sub messages are lost")
SETTING(READ_ONLY, AT_DATA_NODE, WHEN_NOT_STOPPED, "replica-read-only", "yes",
	"make the replica refuse writes", "clients that write there get READONLY errors")
SETTING(MIN_REPLICAS, AT_GROUP, WHEN_UNGUARDED, "min-replicas-to-write", "1",
	"require one replica for writes", "the master refuses writes while no replica is connected")
COMMAND(
    LOWER_MIN_REPLICAS, AT_MASTER, WHEN_GUARD_STOPS_ONLY_MASTER, "lower-min-replicas",
    "accept writes with the replicas that are in sync now", .needs_name = true,
    .command = "{cli} CONFIG SET {name} {value}",
    .risk =
	"a failover loses the writes that no replica has, and a missing replica may be a master "
	"that redoubt cannot see. It lasts until you raise it again, or the server restarts")
SETTING(NO_EVICTION, AT_GROUP, WHEN_NOT_STOPPED, "maxmemory-policy", "noeviction",
	"stop evicting keys", "a full server then refuses writes: raise maxmemory first")
SETTING(IGNORE_MAXMEMORY, AT_DATA_NODE, WHEN_NOT_STOPPED, "replica-ignore-maxmemory", "yes",
	"stop the replica's own evictions", "its host needs room for all of its master's data")
SETTING(SLOWLOG_ON, AT_GROUP, WHEN_NOT_STOPPED, "slowlog-log-slower-than", "10000",
	"log commands above 10 ms", "the slow log then holds keys and values")
SETTING(LATENCY_MONITOR, AT_GROUP, WHEN_NOT_STOPPED, "latency-monitor-threshold", "100",
	"record stalls above 100 ms", "none that clients notice")
SETTING(MIGRATION_BARRIER, AT_ALL_NODES, WHEN_NOT_STOPPED, "cluster-migration-barrier", "1",
	"let spare replicas move to a master without one",
	"replicas then change their master by themselves, with a full resync")
SETTING(REPLICA_MIGRATION, AT_ALL_NODES, WHEN_NOT_STOPPED, "cluster-allow-replica-migration", "yes",
	"allow replicas to move",
	"replicas then change their master by themselves, with a full resync")
SETTING(PARTIAL_COVERAGE, AT_ALL_NODES, WHEN_NOT_STOPPED, "cluster-require-full-coverage", "no",
	"serve the other slots while a shard is down",
	"applications then see only a part of their keys")
SETTING(ENDPOINTS_BY_IP, AT_ALL_NODES, WHEN_NOT_STOPPED, "cluster-preferred-endpoint-type", "ip",
	"redirect clients to IP addresses",
	"clients that verify host names in certificates then fail")

/* --- work on a host --- */

/* This row also names the host of a step or finding that has no other remedy. */
CHECK(LOG, AT_SERVER, WHEN_REPORTED, "read the end of the server's log", .command = NULL)
CHECK(DISK, AT_SERVER, WHEN_REPORTED, "show the free space and the owner of its data directory",
      .command = "df -h {dir} && ls -la {dir}")
CHECK(MASTER_DISK, AT_MASTER, WHEN_REPORTED, "show the free space of the master's data directory",
      .command = "df -h {dir} && ls -la {dir}")
CHECK(CLOCK, AT_SERVER, WHEN_REPORTED, "start a time service, here and on the other hosts",
      .command = NULL)
CHECK(CONFIG_FILE, AT_SERVER, WHEN_REPORTED, "make that change in the server's configuration file",
      .command = NULL)
CHECK(SENTINEL_FILES, AT_SENTINELS, WHEN_REPORTED,
      "make that change in each Sentinel's configuration file", .command = NULL)
CHECK(SENTINEL_HOSTS, AT_SENTINELS, WHEN_REPORTED,
      "add that name and its last address to /etc/hosts", .command = NULL)
CHECK(VERSIONS, AT_SERVER, WHEN_REPORTED,
      "install the version or module that it needs, and restart the server", .command = NULL)
CHECK(CERTIFICATE, AT_SERVER, WHEN_REPORTED,
      "replace its certificate files, and reload or restart the server", .command = NULL)
CHECK(DATA_FILES, AT_SERVER, WHEN_REPORTED,
      "copy its data files to a safe place before anything else", .command = "ls -la {dir}")
CHECK(RESTORE, AT_SERVER, WHEN_REPORTED,
      "load the backup into a separate server, and copy the missing keys from there",
      .command = NULL)
CHECK(STOP, AT_SERVER, WHEN_NOT_STOPPED,
      "if you decide so, stop its service, so that no supervisor restarts it", .command = NULL)
CHECK(NEW_SERVER, AT_MASTER, WHEN_NO_SPARE_REPLICA,
      "start the new server on another host than this one", .builds_up = true)
CHECK(NEW_SENTINEL, AT_SENTINELS, WHEN_REPORTED,
      "copy one's settings, without its myid, to a new Sentinel on another host", .builds_up = true)
CHECK(APPLICATION, AT_DATA_NODE, WHEN_REPORTED, "correct, stop or restart the client",
      .is_at_client = true)
CHECK(CLIENT_ADDRESS, AT_MASTER, WHEN_REPORTED,
      "make the address that the applications use lead to this master", .is_on_route = true)
CHECK(OWN_SETTINGS, AT_REDOUBT, WHEN_REPORTED,
      "change redoubt's targets, options or configuration file", .command = NULL)

#undef ACTION
#undef TYPED
#undef COMMAND
#undef CHECK
#undef SETTING
#undef READS
#undef SCANS
#undef MOVES_KEYS
#undef IN_CLUSTER
#undef UNDER_SENTINEL
