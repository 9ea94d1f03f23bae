/*
 * The rows of problem_kinds.h for problems that clients cause. client_checks.h finds them, and
 * client_format.c fills their placeholders. The position of a row sets its priority, so this file
 * is included twice: among the outages for blocking scripts, and among the warnings for the other
 * rows.
 */

#define PRESS_A(does) .action = ADVICE_MENU, .action_does = (does)

#ifdef PROBLEMS_OF_SCRIPTS

#define SCRIPT(id, ...)                                                                            \
	NODE_PROBLEM(                                                                              \
	    id, .name = "blocked", .event = EVENT_WRITES_REFUSED, .state = "NO SERVICE",           \
	    .alert = ALERT_NO_WRITES, .health = HEALTH_CRITICAL,                                   \
	    .words =                                                                               \
		"serves no client{age}: {refusal}[, likely sent by {script sender}][: {todo}]",    \
	    .line = "{node} serves no client{for}: {refusal}[, likely sent by {script sender}]",   \
	    .brief = "[{script by} blocks {node}|{script} blocks {node}{for}]",                    \
	    .load = LOAD_SURVIVES_FAILOVER, .cause = "{script}", __VA_ARGS__)

SCRIPT(SCRIPT_RUNS, PRESS_A("stop the script on {node}"),
       .todo = "`{kill}`[{in full}; if UNKILLABLE, stop its service]",
       .remedies = {REMEDY_STOP_SCRIPT, REMEDY_STOP})
SCRIPT(SCRIPT_UNKILLABLE,
       .todo = "stop {node} if its script is endless[{in full}: the script has "
	       "written, so it cannot be killed]",
       .remedies = {REMEDY_STOP})
SCRIPT(SCRIPT_OVERTAKEN, .todo = NULL)
SCRIPT(SCRIPT_REPLACED, .todo = NULL)

#undef SCRIPT

#else

NODE_WARNING(
    BUFFERS, .name = "buffers", .is_logged = true,
    .words = "spends {count} % of its memory[ ({unread})] on replies that [{client} "
	     "does|clients do] not read[: it runs {monitor}][; {todo}]",
    .brief = "keeps {unread} unread[ by {its name}][ ({monitor})]",
    .todo = "[`CLIENT KILL ADDR {client address}`|close the client with the highest omem]",
    .load = LOAD_SURVIVES_FAILOVER, .cause = "unread replies",
    .detail =
	"unread replies: {node} keeps {unread} for [{client}|clients], {count} % of its memory",
    PRESS_A("disconnect {its name}"),
    .remedies = {REMEDY_DISCONNECT, REMEDY_CLIENT_LIST, REMEDY_CLIENT_BUFFERS})
NODE_WARNING(LEAK, .name = "connection-leak", .is_logged = true,
	     .words = "has {count} connections of {application}[, {more connections}], mostly "
		      "unused: likely a leak[; {todo}]",
	     .line = "{application} has {count} connections to {node}[, {more connections}], "
		     "mostly unused: likely a leak",
	     .brief = "{its name} likely leaks connections ({count})",
	     .todo = "close the unused connections of {its name}", .load = LOAD_SURVIVES_FAILOVER,
	     .cause = "the connections of {its name}", .evidence = EVIDENCE_CONNECTIONS,
	     .remedies = {REMEDY_DISCONNECT, REMEDY_APPLICATION, REMEDY_IDLE_TIMEOUT})
NODE_WARNING(MONITORED, .name = "monitored", .is_logged = true,
	     .words =
		 "copies every command to [{several} clients[ ({application})]|{application}|a "
		 "client]{for} (MONITOR)[; {todo}]",
	     .line = "[{several} clients[ ({application})]|{application}|a client] {reads|read} "
		     "every command of {node}{for} (MONITOR), which costs it time",
	     .brief = "[{several} clients|{its name}|a client] {runs|run} MONITOR on {node}",
	     .todo = "end {the MONITOR|each MONITOR}[{in full}: flags=O in CLIENT LIST]",
	     .load = LOAD_ENDS_WITH_FAILOVER, .cause = "MONITOR[ by {its name}]",
	     PRESS_A("end MONITOR on {node}"), .remedies = {REMEDY_CLIENT_LIST, REMEDY_APPLICATION})

#endif
#undef PRESS_A
