/* The commands that the simulated servers accept; see outage.h. */
#include <fnmatch.h>

#include "base/text.h"
#include "outage.h"

enum { DEFAULT_DOWN_AFTER_MS = 30000, SHARD_SLOTS = 5461, HELLO_FIELDS = 8 };
enum {
	ON_PLAIN = 1,
	ON_CLUSTER = 2,
	ON_DATA = ON_PLAIN | ON_CLUSTER,
	ON_SENTINEL = 4,
	WHILE_LOADING = 8
};

#define NO_SERVER "(no server is at that address)"
#define NO_MASTER "ERR No such master with that name"

const char outage_unknown_command[] = "ERR unknown command";

struct call {
	struct outage *o;
	struct outage_server *s;
	int index;
	const char *const *argv;
};

static int number(const char *text)
{
	return (int)strtol(text, NULL, 10);
}

/* A cluster node's id is its port. */
static int server_at(const struct outage *o, const char *port)
{
	int index = number(port) - OUTAGE_PORT;

	return index >= 0 && index < OUTAGE_SERVERS && o->servers[index].state != IS_ABSENT ? index
											    : -1;
}

int outage_resolve(const struct outage *o, int from, const char *host, const char *port)
{
	int index = server_at(o, port);

	if (strcmp(host, "localhost") == 0 || strcmp(host, HOST) == 0)
		host = o->servers[from].setup.ip;
	else if (index >= 0 && strcmp(host, o->servers[index].setup.alias) == 0)
		return index;
	return index >= 0 && strcmp(host, o->servers[index].setup.ip) == 0 ? index : -1;
}

/* --- data servers ----------------------------------------------------------------------------- */

/* The new role lasts until a restart, unless CONFIG REWRITE follows. */
static const char *replicaof(const struct call *c)
{
	bool promotes = strcmp(c->argv[1], "NO") == 0;
	bool parks = strcmp(c->argv[2], "0") == 0;
	int upstream = promotes ? AS_MASTER
		       : parks  ? c->index
				: outage_resolve(c->o, c->index, c->argv[1], c->argv[2]);
	int configured = c->s->configured_upstream;

	if (!promotes && upstream < 0)
		return NO_SERVER;
	outage_replicaof(c->o, c->index, upstream);
	c->s->configured_upstream = configured;
	c->s->is_parked = parks;
	if (c->o->kind == KIND_REPLICATION && !parks && (promotes || c->index == c->o->master))
		c->o->master = promotes ? c->index : upstream;
	return NULL;
}

static const char *config_rewrite(const struct call *c)
{
	if (c->s->setup.has_full_disk)
		return "ERR Rewriting config file: No space left on device";
	c->s->configured_upstream = c->s->upstream;
	return NULL;
}

static const char *set_priority(const struct call *c)
{
	c->s->setup.priority = number(c->argv[3]);
	return NULL;
}

static const char *set_min_replicas(const struct call *c)
{
	c->s->min_replicas = number(c->argv[3]);
	return NULL;
}

static const char *client_pause(const struct call *c)
{
	int64_t ends_ms = c->argv[2] ? c->o->w.now + number(c->argv[2]) : 0;

	/* networking.c:pauseClients never shortens a pause. */
	if (ends_ms == 0 || ends_ms > c->s->pause_ends_ms)
		c->s->pause_ends_ms = ends_ms;
	return NULL;
}

static const char *bgsave(const struct call *c)
{
	if (c->s->save_ends_ms != 0)
		return "ERR Background save already in progress";
	outage_begin_save(c->o, c->index);
	return NULL;
}

static const char *shutdown_nosave(const struct call *c)
{
	outage_fail(c->o, c->index, IS_STOPPED);
	return NULL;
}

static const char *shutdown_save(const struct call *c)
{
	if (c->o->servers[c->index].setup.has_full_disk)
		return "ERR Errors trying to SHUTDOWN. Check logs.";
	outage_save(c->o, c->index);
	return shutdown_nosave(c);
}

/* --- clusters --------------------------------------------------------------------------------- */

/* The reply is OK even if the election then fails. */
static const char *cluster_failover(const struct call *c)
{
	const char *mode = c->argv[2];

	if (c->s->upstream == AS_MASTER)
		return "ERR You should send CLUSTER FAILOVER to a replica";
	if (!mode && !outage_is_serving(c->o, c->s->upstream))
		return "ERR Master is down or failed, please use CLUSTER FAILOVER FORCE";
	if ((mode && strcmp(mode, "TAKEOVER") == 0) ||
	    (outage_has_majority(c->o) && (mode || c->s->is_linked)))
		outage_elect(c->o, c->index);
	return NULL;
}

static const char *cluster_replicate(const struct call *c)
{
	int master = server_at(c->o, c->argv[2]);

	if (master < 0 || master == c->index || c->o->servers[master].upstream != AS_MASTER)
		return "ERR I can only replicate a master, not a replica.";
	if (c->s->upstream == AS_MASTER &&
	    (c->s->memory.keys > 0 || c->index == c->o->master || c->index >= OUTAGE_MEMBERS))
		return "ERR To set a master the node must be empty and without assigned slots.";
	outage_replicaof(c->o, c->index, master);
	return NULL;
}

static const char *cluster_forget(const struct call *c)
{
	int other = server_at(c->o, c->argv[2]);

	if (other < 0 || (c->s->setup.forgotten & 1U << other))
		return "ERR Unknown node";
	if (other == c->index || other == c->s->upstream)
		return "ERR Can't forget myself or my master";
	c->s->setup.forgotten |= 1U << other;
	return NULL;
}

static const char *cluster_meet(const struct call *c)
{
	int other = outage_resolve(c->o, c->index, c->argv[2], c->argv[3]);

	if (other < 0 || !outage_is_serving(c->o, other))
		return NO_SERVER;
	for (int i = 0; i < OUTAGE_SERVERS; i++)
		c->o->servers[i].setup.forgotten &= ~(1U << other | 1U << c->index);
	c->s->setup.old_ip[0] = c->o->servers[other].setup.old_ip[0] = '\0';
	return NULL;
}

static const char *cluster_add_slots(const struct call *c)
{
	int shard = number(c->argv[2]) / SHARD_SLOTS;
	int *owner = shard == 0 ? &c->o->master : &c->o->owners[shard > 1];

	assert_in_range(number(c->argv[3]) - number(c->argv[2]), SHARD_SLOTS - 1, SHARD_SLOTS);
	if (!(c->s->setup.forgotten & 1U << *owner))
		return "ERR Slot is already busy";
	*owner = c->index;
	return NULL;
}

static const char *cluster_bump_epoch(const struct call *c)
{
	c->o->epoch++;
	return NULL;
}

/* --- Sentinels -------------------------------------------------------------------------------- */

static bool monitors(const struct call *c, const char *name)
{
	return c->s->setup.monitored >= 0 &&
	       strcmp(name, c->s->setup.has_other_name ? "other" : "mymaster") == 0;
}

/* Needs no other Sentinel. */
static const char *sentinel_failover(const struct call *c)
{
	int best = outage_select_replica(c->o, c->s->setup.forgotten);

	if (!monitors(c, c->argv[2]))
		return NO_MASTER;
	if (best < 0)
		return "NOGOODSLAVE No suitable replica to promote";
	outage_elect(c->o, best);
	c->s->setup.monitored = best;
	c->s->setup.config_epoch = c->o->epoch;
	return NULL;
}

static const char *sentinel_reset(const struct call *c)
{
	c->s->setup.forgotten = ((1U << OUTAGE_SERVERS) - 1) & ~(1U << c->index);
	c->s->setup.duplicates = 0;
	return NULL;
}

static const char *sentinel_remove(const struct call *c)
{
	if (!monitors(c, c->argv[2]))
		return NO_MASTER;
	c->s->setup.monitored = -1;
	return NULL;
}

static const char *sentinel_monitor(const struct call *c)
{
	if (c->s->setup.monitored >= 0)
		return "ERR Duplicate master name.";
	c->s->setup.monitored = outage_resolve(c->o, c->index, c->argv[3], c->argv[4]);
	c->s->setup.has_other_name = strcmp(c->argv[2], "other") == 0;
	c->s->setup.config_epoch = 0;
	c->s->setup.down_after_ms = DEFAULT_DOWN_AFTER_MS;
	return c->s->setup.monitored < 0 ? NO_SERVER : sentinel_reset(c);
}

/* down-after-milliseconds stands for all the settings that SENTINEL REMOVE drops. */
static const char *sentinel_set(const struct call *c)
{
	for (const char *const *pair = c->argv + 3; pair[0] && pair[1]; pair += 2)
		if (strcmp(pair[0], "down-after-milliseconds") == 0)
			c->s->setup.down_after_ms = number(pair[1]);
	return c->s->setup.monitored < 0 ? NO_MASTER : NULL;
}

/* The fields: the sender's ip, port, id and epoch, then the master's name, ip, port and epoch. */
static const char *hello(const struct call *c)
{
	char text[256], *fields[HELLO_FIELDS], *rest;
	int master;

	text_format(text, sizeof(text), "%s", c->argv[2]);
	for (int i = 0; i < HELLO_FIELDS; i++)
		fields[i] = strtok_r(i == 0 ? text : NULL, ",", &rest);
	master = outage_resolve(c->o, c->index, fields[5], fields[6]);
	if (master < 0 || outage_resolve(c->o, c->index, fields[0], fields[1]) < OUTAGE_MEMBERS)
		return NO_SERVER;
	if (monitors(c, fields[4]) && number(fields[7]) > c->s->setup.config_epoch) {
		c->s->setup.monitored = master;
		c->s->setup.config_epoch = number(fields[7]);
	}
	return NULL;
}

static const struct {
	const char *pattern;
	unsigned flags;
	const char *(*run)(const struct call *c); /* NULL: it changes nothing that is simulated */
} commands[] = {
    {"REPLICAOF * *", ON_PLAIN, replicaof},
    {"CONFIG REWRITE", ON_DATA | WHILE_LOADING, config_rewrite},
    {"CONFIG SET replica-priority *", ON_DATA | WHILE_LOADING, set_priority},
    {"CONFIG SET min-replicas-to-write *", ON_DATA | WHILE_LOADING, set_min_replicas},
    {"CLIENT KILL TYPE normal*", ON_DATA | WHILE_LOADING, NULL},
    {"CLIENT KILL TYPE pubsub", ON_DATA | WHILE_LOADING, NULL},
    {"CLIENT PAUSE * WRITE", ON_DATA | WHILE_LOADING, client_pause},
    {"CLIENT UNPAUSE", ON_DATA | WHILE_LOADING, client_pause},
    {"BGSAVE", ON_DATA, bgsave},
    {"BGSAVE SCHEDULE", ON_DATA, bgsave},
    {"SHUTDOWN NOSAVE", ON_DATA | ON_SENTINEL | WHILE_LOADING, shutdown_nosave},
    {"SHUTDOWN SAVE", ON_DATA, shutdown_save},
    {"CLUSTER FAILOVER", ON_CLUSTER, cluster_failover},
    {"CLUSTER FAILOVER FORCE", ON_CLUSTER, cluster_failover},
    {"CLUSTER FAILOVER TAKEOVER", ON_CLUSTER, cluster_failover},
    {"CLUSTER REPLICATE *", ON_CLUSTER, cluster_replicate},
    {"CLUSTER FORGET *", ON_CLUSTER, cluster_forget},
    {"CLUSTER MEET * *", ON_CLUSTER, cluster_meet},
    {"CLUSTER ADDSLOTSRANGE * *", ON_CLUSTER, cluster_add_slots},
    {"CLUSTER BUMPEPOCH", ON_CLUSTER, cluster_bump_epoch},
    {"SENTINEL FAILOVER *", ON_SENTINEL, sentinel_failover},
    {"SENTINEL RESET mymaster", ON_SENTINEL, sentinel_reset},
    {"SENTINEL REMOVE *", ON_SENTINEL, sentinel_remove},
    {"SENTINEL MONITOR mymaster * * 2", ON_SENTINEL, sentinel_monitor},
    {"SENTINEL MONITOR other * * 1", ON_SENTINEL, sentinel_monitor},
    {"SENTINEL SET mymaster * *", ON_SENTINEL, sentinel_set},
    {"PUBLISH __sentinel__:hello ?*,?*,?*,?*,mymaster,?*,?*,?*", ON_SENTINEL, hello},
};

const char *outage_try_command(struct outage *o, int index, const char *const *argv)
{
	const struct call call = {o, &o->servers[index], index, argv};
	unsigned mode = outage_is_sentinel(o, index) ? ON_SENTINEL
			: o->kind == KIND_CLUSTER    ? ON_CLUSTER
						     : ON_PLAIN;
	char line[512] = "";

	for (size_t i = 0; argv[i]; i++)
		text_append(line, sizeof(line), "%s%s", i > 0 ? " " : "", argv[i]);
	for (size_t i = 0; i < sizeof(commands) / sizeof(commands[0]); i++) {
		if (!(commands[i].flags & mode) || fnmatch(commands[i].pattern, line, 0) != 0)
			continue;
		if (call.s->state != IS_RUNNING)
			return "(no connection)";
		if (outage_is_loading(o, index) && !(commands[i].flags & WHILE_LOADING))
			return "LOADING Redis is loading the dataset in memory";
		return commands[i].run ? commands[i].run(&call) : NULL;
	}
	return outage_unknown_command;
}

const char *outage_command(struct outage *o, int index, const char *const *argv)
{
	const char *error = outage_try_command(o, index, argv);

	if (error == outage_unknown_command)
		fail_msg("%s does not know the command %s %s", outage_name(o, index), argv[0],
			 argv[1] ? argv[1] : "");
	return error;
}
