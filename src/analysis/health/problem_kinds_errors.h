/* Rows of problem_kinds.h: clients get errors or use the wrong server, although the master works. */

NODE_WARNING(
    SET_SPLIT, .name = "set-split", .is_logged = true, .affects_clients = true,
    .state = "TWO MASTERS",
    .words = "was promoted[ {duration} ago] beside {other}, and clients write to both[; {todo}]",
    .line = "{node} was promoted[ {duration} ago] beside {other}, and clients write to both",
    .brief = "clients write to {node} and {other}",
    .todo = "if unwanted, send all clients to one master[{in full}; the other loses its writes as "
	    "a replica]",
    .remedies = {REMEDY_CLIENT_LIST, REMEDY_SAVE, REMEDY_APPLICATION})
NODE_WARNING(REPLICA_WRITTEN, .name = "replica-written", .is_logged = true, .affects_clients = true,
	     .words = "accepts writes from {client} that its master never gets (replica-read-only "
		      "is no)[; {todo}]",
	     .brief = "accepts a client's writes",
	     .todo = "[{in full}if unwanted, ]send [{client}|the client] to [{other}|the master]",
	     .remedies = {REMEDY_CLIENT_LIST, REMEDY_APPLICATION, REMEDY_READ_ONLY})
NODE_WARNING(
    REPLICA_PUBLISHED, .name = "replica-published", .is_logged = true, .affects_clients = true,
    .words =
	"accepts messages from {client} that the subscribers of its master never get[; {todo}]",
    .brief = "accepts a client's messages",
    .todo = "[{in full}if unwanted, ]send [{client}|the client] to [{other}|the master]",
    .remedies = {REMEDY_CLIENT_LIST, REMEDY_APPLICATION})
NODE_WARNING(
    NO_NEW_CONNECTIONS, .name = "no-new-connections", .is_logged = true, .affects_clients = true,
    .words = "accepts no new connection from here{for}, and counts none of others; old ones "
	     "work",
    .brief = "accepts no new connections")
NODE_WARNING(WRITES_TO_REPLICA, .name = "writes-to-replica", .event = EVENT_CLIENT_ERRORS,
	     .affects_clients = true,
	     .words = "refused {count} writes in {time}: [{client}|a client] treats it as the "
		      "master[; {todo}]",
	     .brief = "refuses a client's writes",
	     .todo = "[{can disconnect-stuck}if [{client}|the client] uses {endpoint}, type "
		     ":disconnect-stuck[{in full}; else send it to [{other}|the master]]|send "
		     "[{client}|the client] to [{other}|the master]]",
	     .evidence = EVIDENCE_ERRORS,
	     .remedies = {REMEDY_DISCONNECT_STUCK, REMEDY_KILL_CLIENTS, REMEDY_CLIENT_LIST,
			  REMEDY_APPLICATION})
NODE_WARNING(
    REDIRECTS, .name = "writes-to-replica", .event = EVENT_CLIENT_ERRORS, .affects_clients = true,
    .words = "redirected {count} commands in {time}: [{client}|a client] treats it as the master, "
	     "and may fail[; {todo}]",
    .brief = "is mistaken for the master",
    .todo = "send [{client}|the client] to [{other}|the master][{in full}, or make it refresh its "
	    "slot map]",
    .evidence = EVIDENCE_ERRORS, .remedies = {REMEDY_CLIENT_LIST, REMEDY_APPLICATION})
NODE_WARNING(
    WRONG_SHARD, .name = "wrong-shard", .event = EVENT_CLIENT_ERRORS, .affects_clients = true,
    .words = "redirected {count} commands in {time} (MOVED): a client ignores the slot map, and "
	     "may fail[; {todo}]",
    .brief = "keeps redirecting a client (MOVED)",
    .todo = "enable cluster mode in that client[{in full}, or make it refresh its slot map]",
    .remedies = {REMEDY_CLIENT_LIST, REMEDY_APPLICATION})
NODE_WARNING(SCRIPTS_UNKNOWN, .name = "scripts-unknown", .event = EVENT_CLIENT_ERRORS,
	     .affects_clients = true,
	     .words = "refused {count} commands in {time}: a client calls a script that it does "
		      "not have[; {todo}]",
	     .brief = "lacks a client's script", .todo = "SCRIPT LOAD the missing script",
	     .evidence = EVIDENCE_ERRORS, .remedies = {REMEDY_CLIENT_LIST, REMEDY_APPLICATION})
NODE_WARNING(GROUP_UNKNOWN, .name = "group-unknown", .event = EVENT_CLIENT_ERRORS,
	     .affects_clients = true,
	     .words = "refused {count} commands in {time}: a client reads a stream or consumer "
		      "group that it does not have[; {todo}]",
	     .brief = "lacks a client's consumer group", .todo = "XGROUP CREATE the missing group",
	     .remedies = {REMEDY_CLIENT_LIST, REMEDY_APPLICATION})
NODE_WARNING(
    DATABASE_GONE, .name = "database-gone", .is_logged = true, .affects_clients = true,
    .words = "lacks database {count}, in which the old master had keys: its clients are refused[; "
	     "{todo}]",
    .brief = "lacks database {count}",
    .todo = "back up the old master's data[{in full}; it needs a server with more databases]",
    .remedies = {REMEDY_DATA_FILES})
NODE_WARNING(EVENTS_GONE, .name = "events-gone", .is_logged = true, .affects_clients = true,
	     .words = "sends no keyspace events, unlike the master before the outage[; {todo}]",
	     .brief = "sends no keyspace events",
	     .todo = "set notify-keyspace-events there[{in full}, also in its file]",
	     .remedies = {REMEDY_CONFIG_FILE})
NODE_WARNING(PASSWORD_GONE, .name = "password-gone", .event = EVENT_CLIENT_ERRORS,
	     .affects_clients = true,
	     .words = "failed {count} commands in {time}: it has no password, which fails "
		      "clients that still send the old one[; {todo}]",
	     .brief = "has no password",
	     .todo = "set requirepass there[{in full}, also in its file]",
	     .remedies = {REMEDY_REQUIREPASS, REMEDY_CONFIG_FILE})
NODE_WARNING(COMMANDS_FAIL, .name = "commands-fail", .event = EVENT_CLIENT_ERRORS,
	     .affects_clients = true, .words = "failed {count} commands in {time} with ERR",
	     .brief = "fails commands with ERR", .evidence = EVIDENCE_ERRORS,
	     .remedies = {REMEDY_COMMANDSTATS, REMEDY_APPLICATION})
NODE_WARNING(USER_MISSING, .name = "wrong-logins", .event = EVENT_CLIENT_ERRORS,
	     .affects_clients = true,
	     .words = "refused {count} logins in {time}: [{client}|a client] logs in as [user "
		      "{login user}, which|a user that] does not exist there[; {todo}]",
	     .brief = "lacks [the user {login user}|a client's user]",
	     .todo = "add the user with ACL SETUSER[{in full} on every server (ACL LOG names it): "
		     "users are not replicated]",
	     .remedies = {REMEDY_ACL_LOG, REMEDY_CONFIG_FILE})
NODE_WARNING(
    USER_GONE, .name = "wrong-logins", .event = EVENT_CLIENT_ERRORS, .affects_clients = true,
    .words =
	"refused {count} logins in {time}: [{client}|a client] has a wrong password, or a user "
	"that only the old master had",
    .brief = "refuses logins", .remedies = {REMEDY_ACL_LOG, REMEDY_CONFIG_FILE})
NODE_WARNING(WRONG_LOGINS, .name = "wrong-logins", .event = EVENT_CLIENT_ERRORS,
	     .affects_clients = true,
	     .words = "refused {count} logins in {time}: [{client}|a client] has a wrong "
		      "password[; {todo}]",
	     .brief = "refuses logins with a wrong password",
	     .todo = "[correct the password of {client}]", .evidence = EVIDENCE_ERRORS,
	     .remedies = {REMEDY_ACL_LOG, REMEDY_APPLICATION})
NODE_WARNING(NO_LOGINS, .name = "no-logins", .event = EVENT_CLIENT_ERRORS, .affects_clients = true,
	     .words = "refused {count} commands in {time}: a client has no password[; {todo}]",
	     .brief = "refuses a client without a password", .todo = "give the client the password",
	     .evidence = EVIDENCE_ERRORS, .remedies = {REMEDY_CLIENT_LIST, REMEDY_APPLICATION})
NODE_WARNING(COMMANDS_FORBIDDEN, .name = "commands-forbidden", .event = EVENT_CLIENT_ERRORS,
	     .affects_clients = true,
	     .words = "refused {count} commands in {time}: [{client}|a client] lacks a "
		      "permission[ for {its command}]",
	     .brief = "forbids a client's commands", .evidence = EVIDENCE_ERRORS,
	     .remedies = {REMEDY_ACL_LOG, REMEDY_APPLICATION})
NODE_WARNING(PROTECTED, .name = "protected-mode", .event = EVENT_CLIENTS_REFUSED,
	     .affects_clients = true,
	     .words = "refused {count} {connection|connections} in {time}: it has no password, so "
		      "protected mode likely keeps other hosts out[; {todo}]",
	     .brief = "refuses clients (protected mode)",
	     .todo = "set a password[{in full} there and in its clients]",
	     .remedies = {REMEDY_REQUIREPASS, REMEDY_CONFIG_FILE})
NODE_WARNING(
    REJECTS_CLIENTS, .name = "turns-away", .event = EVENT_CLIENTS_REFUSED, .affects_clients = true,
    .words = "refused {count} {connection|connections} in {time}: maxclients was reached[; {todo}]",
    .brief = "refuses connections", .causes = {PROBLEM_LEAK},
    .todo = "raise maxclients[{in full} ({connection facts})| ({their maxclients})]",
    .evidence = EVIDENCE_CONNECTIONS,
    .remedies = {REMEDY_SET_MAXCLIENTS, REMEDY_SEE_LOAD, REMEDY_CLIENT_LIST})
NODE_WARNING(CLOSES_CLIENTS, .name = "closes-clients", .event = EVENT_CLIENT_ERRORS,
	     .affects_clients = true,
	     .words = "closed {count} {connection|connections} in {time}: their {oversized} passed "
		      "{size limit}",
	     .brief = "closes clients with large {oversized}", .remedies = {REMEDY_CONFIG_FILE})
NODE_WARNING(CLIENTS_MISSING, .name = "clients-missing", .is_logged = true, .affects_clients = true,
	     .words = "has had no write in the {time} since [it replaced {other}|its "
		      "outage][: {count} of {of} clients {is|are} back][; {todo}]",
	     .brief = "has had no write for {time}",
	     .todo = "[send clients from {other} to {node}]", .evidence = EVIDENCE_CONNECTIONS,
	     .remedies = {REMEDY_CLIENT_LIST, REMEDY_APPLICATION})
