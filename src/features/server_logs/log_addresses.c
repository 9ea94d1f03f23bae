/*
 * Finds the address of each server. A log rarely has its own, but other logs name it together with
 * an id, or in a line about the same moment. A restarted container can have a new address, so each
 * run of a server is identified separately.
 */
#include "features/server_logs/log_resolve.h"

#include <stdlib.h>
#include <string.h>

#include "base/loopback.h"
#include "base/mem.h"
#include "base/pool.h"

#define SEARCHED_MAX     128   /* entries before and after a line */
#define COMMAND_MS       2000  /* from a Sentinel's command to its line about the result */
#define SAME_ELECTION_MS 10000 /* from a master's failure to the election, or from that to a vote */

/* The weakest first. Behind NAT or with host names, a socket's address is not the announced one. */
enum proof {
	PROOF_NONE,
	PROOF_SKEWED,
	PROOF_CLOSE,
	PROOF_SOCKET,
	PROOF_SYNC,
	PROOF_LIKELY,
	PROOF_MOMENT,
	PROOF_ID
};

struct run {
	const char *addr;
	enum proof proof;
	const char *source; /* of its last full resync, so not its own address */
};

/* How other logs call one server, in all its runs. */
struct known_as {
	const char *name, *numeric;
	bool is_ambiguous;
};

struct search {
	struct server_logs *logs;
	struct run *runs;
	size_t *run_of;         /* by entry */
	bool *has_id_only;      /* by entry: it names a cluster node without an address */
	struct known_as *known; /* by writer */
};

/* A line of a server, and a line of another server that names its address at about that time. */
static const struct witness {
	enum log_kind own, kind;
	enum event_kind event;
	enum role role; /* that the server must have; ROLE_UNKNOWN: any */
	int64_t before_ms, after_ms;
	enum proof proof;
} witnesses[] = {
    {LOG_PROMOTED, LOG_SENTINEL_EVENT, EVENT_FAILOVER_WAIT_PROMOTION, 0, 2000, 2000, PROOF_MOMENT},
    {LOG_PROMOTED, LOG_SENTINEL_EVENT, EVENT_SWITCH_MASTER, 0, 0, 5000, PROOF_LIKELY},
    {LOG_REPLICAOF, LOG_SENTINEL_EVENT, EVENT_SLAVE_RECONF_SENT, 0, 500, 500, PROOF_MOMENT},
    {LOG_REPLICAOF, LOG_SENTINEL_EVENT, EVENT_CONVERT_TO_SLAVE, 0, 500, 500, PROOF_MOMENT},
    {LOG_SYNC_REQUEST, LOG_REPLICA_ASKS, 0, 0, 500, 500, PROOF_SYNC},
    {LOG_SYNC_REQUEST, LOG_REPLICA_ASKS, 0, 0, 10, 10, PROOF_CLOSE},
    {LOG_EXITED, LOG_MASTER_LOST, 0, ROLE_MASTER, 500, 2000, PROOF_LIKELY},
    {LOG_CRASHED, LOG_MASTER_LOST, 0, ROLE_MASTER, 500, 5000, PROOF_LIKELY},
    {LOG_SHUTDOWN, LOG_SENTINEL_EVENT, EVENT_SDOWN, ROLE_MASTER, 0, 75000, PROOF_LIKELY},
    {LOG_CRASHED, LOG_SENTINEL_EVENT, EVENT_SDOWN, ROLE_MASTER, 0, 75000, PROOF_LIKELY},
    {LOG_SHUTDOWN, LOG_FAIL, 0, ROLE_MASTER, 0, 30000, PROOF_LIKELY},
    {LOG_CRASHED, LOG_FAIL, 0, ROLE_MASTER, 0, 30000, PROOF_LIKELY},
    {LOG_STARTED, LOG_SENTINEL_EVENT, EVENT_REBOOT, 0, 0, 2000, PROOF_LIKELY},
    {LOG_REPLICA_ASKS, LOG_SYNC_REQUEST, 0, 0, 500, 500, PROOF_LIKELY},
    {LOG_YIELD, LOG_PROMOTED, 0, 0, 500, 500, PROOF_LIKELY},
    {LOG_PROMOTED, LOG_YIELD, 0, 0, 500, 500, PROOF_LIKELY},
    {LOG_HANDOVER, LOG_REQUESTED, 0, ROLE_MASTER, 500, 500, PROOF_LIKELY},
};

struct range {
	struct log_entry *first, *end;
};

static struct range around(const struct server_logs *logs, struct log_entry *e, int64_t before_ms,
			   int64_t after_ms)
{
	struct range r = {e, e + 1};

	while (r.first > logs->entries && e - r.first < SEARCHED_MAX &&
	       e->at_ms - r.first[-1].at_ms <= before_ms)
		r.first--;
	while (r.end < logs->entries + logs->count && r.end - e < SEARCHED_MAX &&
	       r.end->at_ms - e->at_ms <= after_ms)
		r.end++;
	return r;
}

static bool is_witness(const struct log_entry *e, const struct witness *w)
{
	return e->kind == w->kind && e->event == w->event &&
	       (!w->role || !e->about || e->about == w->role);
}

/* Returns the address that the witnesses name, unless they name several, or another server fits. */
static const char *witnessed_address(const struct server_logs *logs, struct log_entry *e,
				     const struct witness *w, int64_t skew_ms)
{
	struct range r = around(logs, e, w->after_ms + skew_ms, w->after_ms + skew_ms);
	const char *found = NULL;

	for (const struct log_entry *o = r.first; o < r.end; o++) {
		const char *addr = o->event == EVENT_SWITCH_MASTER || o->kind == LOG_PROMOTED ||
					   o->kind == LOG_REQUESTED || o->kind == LOG_SYNC_REQUEST
				       ? o->master
				       : o->addr;

		if (o->writer == e->writer)
			continue;
		if (o->kind == e->kind && o->role == e->role)
			return NULL;
		if (!is_witness(o, w) || !addr || e->at_ms - o->at_ms > w->before_ms + skew_ms)
			continue;
		if (found && found != addr)
			return NULL;
		found = addr;
	}
	return found;
}

/* Returns the id in the entries of that kind and number (0: any), unless they have several. */
static const char *only_id(struct range r, enum log_kind kind, int64_t number)
{
	const char *id = NULL;

	for (const struct log_entry *o = r.first; o < r.end; o++) {
		if (o->kind != kind || (number != 0 && o->number != number))
			continue;
		if (id && id != o->id)
			return NULL;
		id = o->id;
	}
	return id;
}

static bool was_requested(struct range r, uint32_t writer)
{
	for (const struct log_entry *o = r.first; o < r.end; o++)
		if (o->kind == LOG_REQUESTED && o->writer == writer)
			return true;
	return false;
}

/* The votes name the candidate, and the node that has just failed is its master. */
static void learn_from_election(struct server_logs *logs, struct log_entry *e)
{
	struct log_writer *server = &logs->writers[e->writer];
	struct range before = around(logs, e, SAME_ELECTION_MS, 0);

	if (!server->id)
		server->id = only_id(around(logs, e, SAME_ELECTION_MS, SAME_ELECTION_MS), LOG_VOTE,
				     e->number);
	e->id = was_requested(before, e->writer) ? NULL : only_id(before, LOG_FAIL, 0);
	if (!log_address_of(logs, e->id))
		server_logs_set_address(logs, e->id, e->master);
}

static void learn_id(struct server_logs *logs, const struct log_entry *e)
{
	if (e->kind == LOG_FULL_SYNC || e->kind == LOG_MASTER_ID)
		server_logs_set_address(logs, e->id, e->master);
	else if (e->kind == LOG_SENTINEL_EVENT || e->kind > LOG_OWN_ID)
		server_logs_set_address(logs, e->id, e->addr);
}

static void note_form(struct known_as *known, const char *text)
{
	struct endpoint addr;

	if (!endpoint_parse(&addr, text, 0))
		return;
	const char **form = endpoint_is_numeric(&addr) ? &known->numeric : &known->name;

	known->is_ambiguous |= *form && *form != text;
	*form = text;
}

static void propose(struct search *s, const struct log_entry *e, const char *addr, enum proof proof)
{
	struct run *run = &s->runs[s->run_of[e - s->logs->entries]];

	if (e->kind == LOG_FULL_SYNC)
		run->source = e->master;
	if (addr && addr != run->source && (proof >= PROOF_LIKELY || proof == PROOF_SOCKET))
		note_form(&s->known[e->writer], addr);
	if (addr && proof > run->proof && (addr != run->source || proof == PROOF_ID))
		*run = (struct run){addr, proof, run->source};
}

static const char *own_address(struct server_logs *logs, const struct log_entry *e)
{
	char text[ENDPOINT_TEXT_BYTES];
	struct endpoint addr;

	if (e->kind != LOG_OWN_HOST || !e->name ||
	    !endpoint_set(&addr, e->name, strlen(e->name), logs->writers[e->writer].port))
		return NULL;
	return pool_take(logs->strings, endpoint_format(&addr, text));
}

static bool is_loopback(const char *text)
{
	struct endpoint addr;

	return text && endpoint_parse(&addr, text, 0) && endpoint_is_loopback(&addr);
}

/* At offset 1 the replication id is the replica's own, and its master logs who asked for it. */
static const char *requester(const struct server_logs *logs, struct log_entry *e)
{
	struct range r = around(logs, e, SAME_ELECTION_MS, SAME_ELECTION_MS);
	const char *found = NULL;

	for (const struct log_entry *o = r.first; o < r.end; o++) {
		if (o->kind != LOG_SERVES_FULL || o->id != e->id)
			continue;
		if (found && found != o->addr)
			return NULL;
		found = o->addr;
	}
	return found;
}

static void identify(struct search *s, struct log_entry *e)
{
	struct server_logs *logs = s->logs;
	struct log_writer *server = &logs->writers[e->writer];

	learn_id(logs, e);
	if (e->id && (e->kind == LOG_OWN_ID || e->kind == LOG_STARTED))
		server->id = e->id;
	propose(s, e, log_address_of(logs, server->id), PROOF_MOMENT);
	propose(s, e, own_address(logs, e), PROOF_ID);
	/* Its former master passes the new id on to any replicas that stay with it. */
	if (e->kind == LOG_OWN_REPLID && log_address_of(logs, e->id) != e->master)
		propose(s, e, log_address_of(logs, e->id), PROOF_ID);
	if (e->kind == LOG_SYNC_REQUEST && e->id && e->number == 1)
		propose(s, e, requester(logs, e), PROOF_LIKELY);
	/* An operator's local connection has the same address on every host. */
	if (!is_loopback(e->self) || is_loopback(e->master))
		propose(s, e, e->self, PROOF_SOCKET);
	for (size_t i = 0; i < sizeof(witnesses) / sizeof(witnesses[0]); i++) {
		const struct witness *w = &witnesses[i];

		if (w->kind == LOG_SENTINEL_EVENT && log_is_manual(e))
			continue;
		/* The shards of a cluster often resync at the same moment. */
		if (server->is_cluster && (w->own == LOG_REPLICA_ASKS || w->proof == PROOF_CLOSE))
			continue;
		if (w->own == e->kind && !server->is_sentinel &&
		    (!w->role || !e->role || w->role == e->role)) {
			propose(s, e, witnessed_address(logs, e, w, 0), w->proof);
			propose(s, e, witnessed_address(logs, e, w, LOG_SKEW_MS), PROOF_SKEWED);
		}
	}
}

/* Valkey 9 redacts the client's name, so only a Sentinel's line shows that it sent the command. */
static bool is_from_sentinel(const struct server_logs *logs, struct log_entry *e)
{
	struct range r = around(logs, e, COMMAND_MS, COMMAND_MS);

	for (const struct log_entry *o = r.first; o < r.end; o++)
		if (o->event == EVENT_SWITCH_MASTER ||
		    (e->kind == LOG_PROMOTED ? o->event == EVENT_FAILOVER_WAIT_PROMOTION
					     : o->event == EVENT_SLAVE_RECONF_SENT ||
						   o->event == EVENT_CONVERT_TO_SLAVE ||
						   o->event == EVENT_FIX_SLAVE_CONFIG))
			return true;
	return false;
}

/* A run has the index of its first entry. */
static void number_runs(struct search *s)
{
	size_t *next = mem_alloc(s->logs->writer_count * sizeof(*next));

	for (size_t i = 0; i < s->logs->count; i++) {
		const struct log_entry *e = &s->logs->entries[i];

		if (next[e->writer] == 0 || e->kind == LOG_STARTED)
			next[e->writer] = i + 1;
		s->run_of[i] = next[e->writer] - 1;
	}
	free(next);
}

/* A run without an address gets the one that its server had last in this pass. */
static void assign(struct search *s, size_t index)
{
	struct log_entry *e = &s->logs->entries[index];
	struct log_writer *server = &s->logs->writers[e->writer];

	if (s->runs[s->run_of[index]].addr)
		server->addr = s->runs[s->run_of[index]].addr;
	e->self = server->addr;
	if (!log_address_of(s->logs, server->id))
		server_logs_set_address(s->logs, server->id, server->addr);
}

static bool sentinels_use(const struct server_logs *logs, const char *addr)
{
	for (size_t i = 0; i < logs->count; i++) {
		const struct log_entry *e = &logs->entries[i];

		if (e->kind == LOG_SENTINEL_EVENT && (e->addr == addr || e->master == addr))
			return true;
	}
	return false;
}

/* A service's name and a container's address can pass to another server. */
static bool is_shared(const struct search *s, const struct known_as *known)
{
	for (const struct known_as *k = s->known; k < s->known + s->logs->writer_count; k++)
		if (k != known && (k->name == known->name || k->numeric == known->numeric))
			return true;
	return false;
}

/* Gives a server one form if some logs have its host name, and others its address. Prefers the form
 * that the Sentinels use; without them, the name, because the address can change. */
static void unify_forms(struct search *s, const struct known_as *known)
{
	if (!known->name || !known->numeric || known->is_ambiguous || is_shared(s, known))
		return;
	bool is_numeric = sentinels_use(s->logs, known->numeric);
	const char *from = is_numeric ? known->name : known->numeric;

	if (sentinels_use(s->logs, from))
		return;
	for (size_t i = 0; i < s->logs->count; i++) {
		struct log_entry *e = &s->logs->entries[i];
		const char **uses[] = {&e->addr, &e->master, &s->runs[i].addr};

		for (size_t k = 0; k < sizeof(uses) / sizeof(uses[0]); k++)
			if (*uses[k] == from)
				*uses[k] = is_numeric ? known->numeric : known->name;
	}
}

/* An id stands for the address that its server had at that time. */
static void name_cluster_nodes(struct search *s, bool is_assigned)
{
	for (size_t i = 0; i < s->logs->count; i++) {
		struct log_entry *e = &s->logs->entries[i];

		if (is_assigned && s->logs->writers[e->writer].is_cluster)
			server_logs_set_address(s->logs, s->logs->writers[e->writer].id, e->self);
		s->has_id_only[i] |= e->kind > LOG_OWN_ID && !e->addr;
		if (s->has_id_only[i])
			e->addr = log_address_of(s->logs, e->id);
	}
}

void log_addresses_find(struct server_logs *logs)
{
	struct search s = {.logs = logs,
			   .runs = mem_alloc(logs->count * sizeof(*s.runs)),
			   .run_of = mem_alloc(logs->count * sizeof(*s.run_of)),
			   .has_id_only = mem_alloc(logs->count * sizeof(*s.has_id_only)),
			   .known = mem_alloc(logs->writer_count * sizeof(*s.known))};

	number_runs(&s);
	for (struct log_entry *e = logs->entries; e < logs->entries + logs->count; e++)
		if (e->is_anonymous && is_from_sentinel(logs, e))
			e->number = 1;
	/* Backwards, so that each id begins with its earliest address. */
	for (size_t i = logs->count; i-- > 0;)
		learn_id(logs, &logs->entries[i]);
	for (size_t i = 0; i < logs->count; i++)
		if (logs->entries[i].kind == LOG_ELECTION ||
		    (logs->entries[i].kind == LOG_ELECTED &&
		     !logs->writers[logs->entries[i].writer].id))
			learn_from_election(logs, &logs->entries[i]);
	name_cluster_nodes(&s, false);
	for (size_t i = 0; i < logs->count; i++)
		identify(&s, &logs->entries[i]);
	for (size_t i = 0; i < logs->writer_count; i++)
		if (!logs->writers[i].is_cluster)
			unify_forms(&s, &s.known[i]);
	for (size_t i = logs->count; i-- > 0;)
		assign(&s, i);
	for (size_t i = 0; i < logs->count; i++)
		assign(&s, i);
	name_cluster_nodes(&s, true);
	free(s.has_id_only);
	free(s.runs);
	free(s.run_of);
	free(s.known);
}
