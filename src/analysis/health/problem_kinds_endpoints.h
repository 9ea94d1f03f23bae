/*
 * The rows of problem_kinds.h for the addresses that clients connect to. In the rows of an endpoint,
 * {of} is its index in the model, and {other} is the master.
 */
#define ENDPOINT_PROBLEM(id, effect, ...)                                                          \
	PROBLEM(id, .event = EVENT_ENDPOINT_WRONG, .alert = ALERT_ENDPOINT,                        \
		.affects_clients = true,                                                           \
		.words = "endpoint {endpoint} {leads}" effect "[; {todo}]",                        \
		.line = "[for {duration}: ]endpoint {endpoint} {leads}" effect, __VA_ARGS__)
#define REPOINT "point the endpoint at [{other}|this deployment]"
ENDPOINT_PROBLEM(ENDPOINT_OLD_MASTER, ": writes there can be lost", .name = "endpoint-old-master",
		 .state = "WRONG MASTER", .health = HEALTH_CRITICAL, .brief = "endpoint {leads}",
		 .todo = REPOINT, .remedies = {REMEDY_CLIENT_ADDRESS})
ENDPOINT_PROBLEM(ENDPOINT_FOREIGN, "", .name = "endpoint-foreign", .state = "WRONG MASTER",
		 .health = HEALTH_CRITICAL, .brief = "endpoint leads to a foreign server",
		 .todo = REPOINT, .remedies = {REMEDY_CLIENT_ADDRESS})
ENDPOINT_PROBLEM(ENDPOINT_READ_ONLY, "", .name = "endpoint-read-only", .state = "NO WRITES",
		 .health = HEALTH_CRITICAL, .brief = "endpoint {leads}", .todo = REPOINT,
		 .remedies = {REMEDY_CLIENT_ADDRESS})
ENDPOINT_PROBLEM(ENDPOINT_UNREACHABLE, "", .name = "endpoint-unreachable", .state = "NO SERVICE",
		 .health = HEALTH_CRITICAL, .brief = "endpoint leads to no server{for}",
		 .todo = REPOINT, .remedies = {REMEDY_CLIENT_ADDRESS})
ENDPOINT_PROBLEM(ENDPOINT_SEVERAL, "; some writes miss the master", .name = "endpoint-several",
		 .health = HEALTH_CRITICAL, .brief = "endpoint leads to several servers",
		 .todo = REPOINT " only", .remedies = {REMEDY_CLIENT_ADDRESS})
ENDPOINT_PROBLEM(ENDPOINT_INTERMITTENT, , .name = "endpoint-intermittent", .health = HEALTH_WARNING,
		 .brief = "endpoint fails for some connections",
		 .remedies = {REMEDY_CLIENT_ADDRESS})
ENDPOINT_PROBLEM(ENDPOINT_UNCHECKED, , .name = "endpoint-unchecked", .health = HEALTH_WARNING,
		 .brief = "endpoint cannot be checked", .remedies = {REMEDY_OWN_SETTINGS})
#undef ENDPOINT_PROBLEM
#undef REPOINT
PROBLEM(TARGET_SEVERAL, .name = "target-several", .event = EVENT_ENDPOINT_WRONG,
	.alert = ALERT_ENDPOINT, .affects_clients = true, .health = HEALTH_WARNING,
	.words = "target {endpoint} {leads}[; {todo}]", .line = "target {endpoint} {leads}",
	.brief = "target leads to several servers",
	.todo = "use a server's own address[{in full}; applications must not write to this one]",
	.remedies = {REMEDY_OWN_SETTINGS})
NODE_WARNING(
    PROXY_TARGET, .name = "proxy-target", .is_logged = true, .affects_clients = true,
    .words = "has no INFO: likely a proxy such as twemproxy or Envoy[; {todo}]",
    .brief = "is likely a proxy",
    .todo =
	"name a server behind the proxy[{in full} as the target, and the proxy with --endpoint]",
    .remedies = {REMEDY_OWN_SETTINGS})
NODE_WARNING(CLIENTS_STUCK, .name = "writes-to-replica", .event = EVENT_CLIENT_ERRORS,
	     .affects_clients = true,
	     .words = "refused {count} writes in {time}: clients likely stayed there after the "
		      "endpoint moved[; {todo}]",
	     .brief = "likely has stuck clients",
	     .todo = "disconnect the stuck clients[{in full} (:disconnect-stuck)]",
	     .action = ADVICE_MENU, .action_does = "disconnect the stuck clients",
	     .remedies = {REMEDY_DISCONNECT_STUCK, REMEDY_KILL_CLIENTS, REMEDY_CLIENT_LIST,
			  REMEDY_APPLICATION})

#define LOOPBACK_PROBLEM(id, ...)                                                                  \
	PROBLEM(id, .name = "announces-loopback", .is_logged = true, .health = HEALTH_WARNING,     \
		__VA_ARGS__)
LOOPBACK_PROBLEM(
    LOOPBACK_MASTER, .affects_clients = true,
    .words = "clients on other hosts cannot connect: the Sentinels announce {node} with a loopback "
	     "address[; {todo}]",
    .brief = "Sentinels send clients to loopback",
    .todo = "monitor the master's real address[{in full} (sentinel monitor), and use that in "
	    "replicaof]",
    .remedies = {REMEDY_SENTINEL_FILES})
LOOPBACK_PROBLEM(LOOPBACK_CLUSTER, .affects_clients = true,
		 .words = "clients on other hosts cannot connect: the cluster announces {node} "
			  "with a loopback address[; {todo}]",
		 .brief = "clients are redirected to loopback",
		 .todo = "set cluster-announce-ip[{in full} on each node]",
		 .remedies = {REMEDY_CONFIG_FILE})
LOOPBACK_PROBLEM(LOOPBACK_REPLICA, .ready = READY_DOUBTFUL,
		 .words = "the Sentinels announce replica {node} with a loopback address, which "
			  "other hosts cannot use after a failover[; {todo}]",
		 .brief = "a replica has a loopback address",
		 .todo = "set replica-announce-ip[{in full} at {node}]",
		 .remedies = {REMEDY_CONFIG_FILE})
#undef LOOPBACK_PROBLEM
