/*
 * The rows of problem_kinds.h for a master that responds, but slowly: one row for each cause.
 *
 * {count} is the percentage of time that the master is busy. If the cause is a command or forks, it
 * counts only the time spent in them. {of} is the percentage of time on a CPU. slow_format.c fills
 * the other placeholders.
 */

#define WAITS    "[; clients wait up to {wait}]"
#define BY       "[ from client {name}| from {sender}]"
#define BY_WHOLE "[ from client {name} ({addr})| from {addr}| from {sender}]"
#define OF_KEY   "{command} of [a {key}* key|one key]"
#define LIKELY   "[ (likely by {likely by})]"
#define TO_WHOM  "[ to {sender}|, likely to {likely by}]"
#define AT_LIMIT                                                                                   \
	"[: {rate} commands/s queue, and it gets {cpu given}|, {count} % busy with {rate} "        \
	"commands/s]"
#define STOP_THEM                                                                                  \
	"[stop client {name}[{in full} ({addr})]|stop the {command} client[{in full}[ "            \
	"at {addr}|, which "                                                                       \
	"SLOWLOG GET there names]]]"

/*
 * Defines the problem for one cause of a slow master. Three arguments describe the cause:
 * - is: the text that follows "is slow", in which "it" means the server.
 * - told: the text for the status line, which names the server.
 * - briefly: a single clause that fits into 80 columns.
 */
#define SLOW(id, row_name, is, status_text, briefly, advice, ...)                                  \
	NODE_PROBLEM(SLOW_##id, .name = "slow-" row_name, .event = EVENT_SLOW, .state = "SLOW",    \
		     .alert = ALERT_SLOW, .health = HEALTH_CRITICAL, .affects_clients = true,      \
		     .words = "is slow{for}: " is WAITS "[; {todo}]",                              \
		     .line = "[for {duration}: ]" status_text WAITS,                               \
		     .brief = briefly "[ ({duration})]", .todo = (advice), __VA_ARGS__)

SLOW(COMMAND, "command", "{command}" BY " takes {count} % of its time",
     "{command}" BY " blocks {node} {count} % of the time",
     "{command}[ from {name}] blocks {node}[ up to {wait}]",
     STOP_THEM "[{in full}; make it use {instead}]", .load = LOAD_SURVIVES_FAILOVER,
     .cause = "{command}" BY,
     .detail = "{command}" BY_WHOLE ": {count} % of the time[, up to {call} a call][, {rhythm}]",
     .remedies = {REMEDY_APPLICATION, REMEDY_DISCONNECT, REMEDY_SLOWLOG})
SLOW(BIG_KEY, "big-key", OF_KEY BY " takes {count} % of its time",
     OF_KEY BY " blocks {node} {count} % of the time", OF_KEY " blocks {node}",
     "[stop client {name}[{in full} ({addr}), or split that key]|split that key[{in "
     "full}, or stop the "
     "client at {addr}]]"
     "[{in full}; {instead} instead of {command}]",
     .load = LOAD_SURVIVES_FAILOVER, .cause = OF_KEY BY,
     .detail = OF_KEY BY_WHOLE ": {count} % of the time[, up to {call} a call][, {rhythm}]",
     .remedies = {REMEDY_LOOK_AT_KEY, REMEDY_APPLICATION, REMEDY_DISCONNECT, REMEDY_BIGKEYS})
SLOW(FSYNC, "fsync", "its disk cannot keep up, an fsync exceeds 2 s",
     "the disk of {node} cannot keep up, an fsync exceeds 2 s", "the disk of {node} cannot keep up",
     NULL, .load = LOAD_ENDS_WITH_FAILOVER, .cause = "its disk",
     .detail = "slow disk: an fsync of {node} exceeds 2 s[, and stalls it for up to {wait}]",
     .evidence = EVIDENCE_PERSISTENCE, .remedies = {REMEDY_NO_FSYNC_IN_SAVES})
SLOW(DISK, "disk", "it waits for its disk {count} % of the time",
     "{node} waits for its disk {count} % of the time", "{node} waits for its disk", NULL,
     .load = LOAD_ENDS_WITH_FAILOVER, .cause = "its disk",
     .detail = "slow disk: {node} waits for it {count} % of the time",
     .evidence = EVIDENCE_PERSISTENCE, .remedies = {REMEDY_FSYNC_EVERYSEC})
SLOW(FORK, "fork", "forks for saves[ {or rewrites}] take {count} % of its time",
     "forks for saves[ {or rewrites}] stall {node}[, {rhythm}]",
     "forks stall {node}[ up to {wait}]",
     "save[ {and rewrite}] less often[{in full}, or save on a replica]",
     .load = LOAD_ENDS_WITH_FAILOVER, .cause = "its saves[ {or rewrites}]",
     .detail =
	 "saving: forks stall {node} {count} % of the time[, for up to {wait} each][, {rhythm}]",
     .remedies = {REMEDY_CONFIG_FILE, REMEDY_NO_SAVES})
SLOW(EVICTION, "eviction", "it evicts {rate} keys/s to get below maxmemory",
     "{node} evicts {rate} keys/s to get below maxmemory", "{node} evicts {rate} keys/s",
     MORE_MEMORY, MEMORY_CAUSES, .load = LOAD_SURVIVES_FAILOVER, .cause = "eviction",
     .detail = "full memory: {node} evicts {rate} keys/s, and is {count} % busy",
     .evidence = EVIDENCE_MEMORY, .remedies = {REMEDY_MEMKEYS, REMEDY_SET_MAXMEMORY})
SLOW(EXPIRY, "expiry", "{rate} keys expire each second", "{rate} keys expire each second on {node}",
     "{rate} keys/s expire on {node}", NULL, .load = LOAD_SURVIVES_FAILOVER, .cause = "expiry",
     .detail = "expiry: {rate} keys expire each second, and {node} is {count} % busy",
     .remedies = {REMEDY_SEE_LOAD, REMEDY_APPLICATION})
SLOW(CONNECTIONS, "connections", "{rate} new connections/s" LIKELY " keep it {count} % busy",
     "{rate} new connections/s" LIKELY " keep {node} {count} % busy",
     "{node} gets {rate} [{costly} ]connections/s",
     "use a pool[{in full} of connections] in the clients", .load = LOAD_SURVIVES_FAILOVER,
     .cause = "new connections",
     .detail = "new connections: {rate} per second keep {node} {count} % busy[; each is {costly}, "
	       "likely a TLS handshake]",
     .evidence = EVIDENCE_CONNECTIONS, .remedies = {REMEDY_SEE_LOAD, REMEDY_APPLICATION})
SLOW(
    REPLIES, "replies", "it sends {speed}[, up to {reply} a reply]" TO_WHOM,
    "{node} sends {speed}[, up to {reply} a reply]" TO_WHOM ", and is {count} % busy",
    "{node} sends {speed}[ to {name}]",
    "[stop client {name}[{in full} ({addr}), or let it read less]]", .load = LOAD_SURVIVES_FAILOVER,
    .cause = "big replies[ to {sender}]",
    .detail =
	"big replies[ to {sender}]: {speed}[, up to {reply} each][, for {command} of a {key}* key]",
    .remedies = {REMEDY_APPLICATION, REMEDY_DISCONNECT, REMEDY_SLOWLOG})
SLOW(SYNC, "full-sync", "it sends all its data to [{taker}|a replica]",
     "{node} sends all its data to [{taker}|a replica]",
     "{node} sends all its data to [{taker}|a replica]", NULL, .load = LOAD_SURVIVES_FAILOVER,
     .cause = "a full resync",
     .detail =
	 "full resync: {node} sends all its data to [{taker}|a replica], and is {count} % busy")
SLOW(SWAP, "swap", "{swapped} of its memory are likely swapped out",
     "{swapped} of the memory of {node} are likely swapped out", "{node} likely swaps {swapped}",
     NULL, .load = LOAD_ENDS_WITH_FAILOVER, .cause = "swap",
     .detail = "likely swap: {node} has {swapped} outside RAM; busy {count} %, on a CPU {of} %",
     .remedies = {REMEDY_SWITCH_OVER})
SLOW(HOST, "host", "busy {count} % of the time, but on a CPU for only {of} %",
     "{node} is busy {count} % of the time, but on a CPU for only {of} %",
     "{node} gets too little CPU time", NULL, .load = LOAD_ENDS_WITH_FAILOVER,
     .cause = "a host short of CPU",
     .detail = "the host is short of CPU: {node} needed a CPU {count} % of the time, but got one "
	       "only {of} %",
     .remedies = {REMEDY_SWITCH_OVER})
SLOW(BUSY, "busy", "busy {count} % of the time, with long stalls",
     "{node} is busy {count} % of the time, with long stalls",
     "{node} is busy[ and up to {wait} late]", NULL, .load = LOAD_SURVIVES_FAILOVER,
     .cause = "its work",
     .detail =
	 "{node} is busy {count} % of the time, with long stalls; no single command explains it",
     .remedies = {REMEDY_SLOWLOG, REMEDY_SEE_LOAD})
SLOW(LIMIT, "limit", "at its limit" AT_LIMIT LIKELY, "{node} is at its limit" AT_LIMIT LIKELY,
     "{rate} [{mostly}|commands]/s overload {node}", NULL, .load = LOAD_SURVIVES_FAILOVER,
     .cause = "too many commands",
     .detail =
	 "too many commands[, mostly {mostly}]: {rate} per second [queue at {node}, which gets "
	 "{cpu given}|keep {node} {count} % busy]",
     .remedies = {REMEDY_SEE_LOAD, REMEDY_APPLICATION})
SLOW(STOPS, "stops", "it answers late again and again", "{node} answers late again and again",
     "{node} answers[ up to {wait}] late", NULL, .load = LOAD_ENDS_WITH_FAILOVER,
     .cause = "its host or the network",
     .detail = "{node} answers[ up to {wait}] late, and has little to do",
     .remedies = {REMEDY_SLOWLOG})

/* A master that is stalled now. `suspect` is the likely cause, by its earlier activity. */
#define STILL(id, row_name, suspect, ...)                                                          \
	NODE_PROBLEM(                                                                              \
	    SLOW_##id, .name = "slow-" row_name, .state = "SLOW", .alert = ALERT_SLOW,             \
	    .health = HEALTH_WARNING, .affects_clients = true, .load = LOAD_SURVIVES_FAILOVER,     \
	    .words = "stalled{for}, likely " suspect "[; {todo}]",                                 \
	    .line = "{node} stalled{for}, likely " suspect, .cause = (suspect), __VA_ARGS__)

STILL(AGAIN, "again", "{command}[ from {name}]",
      .remedies = {REMEDY_APPLICATION, REMEDY_DISCONNECT, REMEDY_SLOWLOG})
STILL(SCRIPT, "script", "a script",
      .todo = "stop its script once it answers BUSY[{in full}, by default after 5 s]",
      .remedies = {REMEDY_STOP_SCRIPT})

NODE_WARNING(
    SLOW_NETWORK, .name = "slow-network", .affects_clients = true, .load = LOAD_ENDS_WITH_FAILOVER,
    .cause = "the network",
    .words = "answers after {way}{for}, though it is {count} % busy: the network[ {or disk}]",
    .line = "[for {duration}: ]the network to {node}[ {or disk}] takes {way}; the server is only "
	    "{count} % busy",
    .brief = "the network to {node}[ {or disk}] takes {way}",
    .detail = "network[ {or disk}]: each answer takes {way}, and {node} is only {count} % busy")

/* Replies probably wait for fsync. problem.needed is the longest delay, in ms. */
NODE_WARNING(SLOW_DISK_LIKELY, .name = "slow-disk", .affects_clients = true,
	     .load = LOAD_ENDS_WITH_FAILOVER, .cause = "its disk",
	     .words = "likely waits for its disk{for}, up to {way} at a time",
	     .line = "[for {duration}: ]{node} likely waits for its disk, up to {way} at a time",
	     .brief = "{node} likely waits for its disk, up to {way}",
	     .detail = "likely a slow disk: with appendfsync always, answers take up to {way}",
	     .remedies = {REMEDY_FSYNC_EVERYSEC})

#undef STILL
#undef SLOW
#undef STOP_THEM
#undef AT_LIMIT
#undef TO_WHOM
#undef LIKELY
#undef OF_KEY
#undef BY_WHOLE
#undef BY
#undef WAITS
