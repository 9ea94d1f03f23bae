/* Identifies the servers behind the lines: their processes, addresses and sets. */
#include "features/server_logs/log_resolve.h"

#include <stdlib.h>
#include <string.h>

#include "base/clock.h"
#include "base/loopback.h"
#include "base/mem.h"
#include "base/number.h"
#include "base/pool.h"
#include "base/text.h"

/* --- processes -------------------------------------------------------------------------------- */

/* Determines which processes are one server, across restarts and rotated files, and completes each
 * entry from that server's earlier lines. */

#define SERVERS_SEARCHED 256
#define HALF_YEAR_MS     INT64_C(15768000000)
#define NEXT_LINE_MS     2000 /* between two lines about the same step */

struct start {
	int64_t at_ms;
	uint32_t writer;
};

static int by_start(const void *a, const void *b)
{
	const struct start *x = a, *y = b;

	return x->at_ms != y->at_ms ? COMPARE(x->at_ms, y->at_ms) : COMPARE(x->writer, y->writer);
}

enum match { MATCH_NONE, MATCH_RESTART, MATCH_CONTINUATION, MATCH_CERTAIN };

static enum match match_of(const struct log_writer *server, const struct log_writer *w)
{
	bool same_pid = server->pid == w->pid, is_later = w->first_ms >= server->last_ms;

	if (server->is_host || w->is_host || server->is_sentinel != w->is_sentinel ||
	    (server->port != 0 && w->port != 0 && server->port != w->port))
		return MATCH_NONE;
	if (w->id && w->id == server->id)
		return MATCH_CERTAIN;
	if (server->channel != w->channel)
		return MATCH_NONE;
	if (same_pid && (w->has_prefix || !log_pid_is_common(w->pid)))
		return MATCH_CERTAIN;
	if (!w->has_run || !server->has_run)
		return MATCH_RESTART;
	/* Pid 0 is a child process with which an excerpt begins. */
	if ((same_pid || (server->pid == 0 && !w->has_start)) && is_later)
		return MATCH_CONTINUATION;
	/* Syslog has whole seconds. Otherwise no restart happens within a millisecond. */
	return is_later && w->has_start && (w->has_prefix || w->first_ms > server->last_ms)
		   ? MATCH_RESTART
		   : MATCH_NONE;
}

static void join(struct log_writer *server, struct log_writer *w)
{
	w->server = server->server;
	if (!w->has_run && server->has_run)
		return;
	server->has_run = w->has_run;
	server->pid = w->pid;
	server->port = w->port != 0 ? w->port : server->port;
	server->id = server->id ? server->id : w->id;
	server->last_ms = w->last_ms > server->last_ms ? w->last_ms : server->last_ms;
	server->is_cluster |= w->is_cluster;
	if (w->has_zone && !server->has_zone) {
		server->has_zone = true;
		server->shift_ms = w->shift_ms;
	}
}

/* Of equal matches, returns the server that wrote last. */
static struct log_writer *find_server(struct server_logs *logs, const struct start *servers,
				      size_t count, const struct log_writer *w)
{
	struct log_writer *best = NULL;
	enum match best_match = MATCH_NONE;

	for (size_t back = 1; back <= count && back <= SERVERS_SEARCHED; back++) {
		struct log_writer *server = &logs->writers[servers[count - back].writer];
		enum match match = match_of(server, w);

		if (match > best_match ||
		    (best && match == best_match && server->last_ms > best->last_ms)) {
			best = server;
			best_match = match;
		}
	}
	return best;
}

/* Numbers the servers that share a file or a prefix. */
static void distinguish_names(struct server_logs *logs, const struct start *servers, size_t count)
{
	char name[LOG_PLACE_BYTES];

	while (count-- > 0) {
		struct log_writer *server = &logs->writers[servers[count].writer];
		size_t number = 1;

		for (size_t i = 0; i < count; i++)
			number += logs->writers[servers[i].writer].name == server->name &&
				  !logs->writers[servers[i].writer].is_host;
		text_format(name, sizeof(name), "%s(%zu)", server->name, number);
		if (number > 1 && !server->is_host)
			server->name = pool_take(logs->strings, name);
	}
}

/* Syslog has no year, so a kill takes that of the server's lines. */
static int64_t in_year_of(int64_t ms, int64_t other_ms)
{
	char time[CLOCK_ISO_BYTES], other[CLOCK_ISO_BYTES];
	int64_t moved_ms;

	if (ms - other_ms < HALF_YEAR_MS)
		return ms;
	memcpy(clock_format_iso(ms, time), clock_format_iso(other_ms, other), sizeof("2025") - 1);
	return clock_parse_iso(time, &moved_ms) ? moved_ms : ms;
}

/* The kernel names the pid. systemd names only the unit, so the host's log must have one such
 * server. Without a single match, the entry stays with the host. */
static void assign_kill(struct server_logs *logs, const struct log_writer *processes,
			struct log_entry *e)
{
	const struct log_writer *host = &processes[e->writer], *found = NULL;

	for (const struct log_writer *w = processes; w < processes + logs->writer_count; w++) {
		bool fits = e->number != 0
				? w->pid == e->number && w->last_ms <= e->at_ms + NEXT_LINE_MS &&
				      (w->source != host->source || w->name == host->name)
				: w->channel == host->channel &&
				      w->is_sentinel == (e->about == ROLE_SENTINEL);

		if (w->is_host || !fits)
			continue;
		if (found && logs->writers[found->server].server != logs->writers[w->server].server)
			return;
		found = w;
	}
	if (found)
		e->writer = found->server;
}

static void assign_kills(struct server_logs *logs, const struct log_writer *processes)
{
	int64_t last_ms = 0;

	for (size_t i = 0; i < logs->writer_count; i++)
		if (!processes[i].is_host && processes[i].last_ms > last_ms)
			last_ms = processes[i].last_ms;
	for (struct log_entry *e = logs->entries; last_ms != 0 && e < logs->entries + logs->count;
	     e++) {
		if (!processes[e->writer].is_host)
			continue;
		if (!processes[e->writer].has_zone)
			e->at_ms = in_year_of(e->at_ms, last_ms);
		assign_kill(logs, processes, e);
	}
}

void log_writers_join(struct server_logs *logs)
{
	struct start *starts = mem_alloc(logs->writer_count * sizeof(*starts));
	struct log_writer *processes = mem_alloc(logs->writer_count * sizeof(*processes));
	size_t servers = 0;

	memcpy(processes, logs->writers, logs->writer_count * sizeof(*processes));
	for (uint32_t i = 0; i < logs->writer_count; i++)
		starts[i] = (struct start){logs->writers[i].first_ms, i};
	qsort(starts, logs->writer_count, sizeof(*starts), by_start);
	for (size_t i = 0; i < logs->writer_count; i++) {
		struct log_writer *w = &logs->writers[starts[i].writer];
		struct log_writer *server = find_server(logs, starts, servers, w);

		if (server)
			join(server, w);
		else
			starts[servers++] = starts[i];
	}
	assign_kills(logs, processes);
	for (struct log_entry *e = logs->entries; e < logs->entries + logs->count; e++) {
		e->is_failed_start = !processes[e->writer].has_run && log_prevents_start(e);
		e->writer = logs->writers[e->writer].server;
	}
	free(processes);
	distinguish_names(logs, starts, servers);
	free(starts);
}

/* --- the context of a line -------------------------------------------------------------------- */

struct context {
	const char *master;
	struct log_entry *previous, *last[LOG_KIND_COUNT];
};

static struct log_entry *just_before(const struct context *c, enum log_kind kind,
				     const struct log_entry *e)
{
	return c->last[kind] && e->at_ms - c->last[kind]->at_ms <= NEXT_LINE_MS ? c->last[kind]
										: NULL;
}

static void note_connection(struct context *c, const struct log_entry *e)
{
	struct log_entry *lost = just_before(c, LOG_MASTER_LOST, e);
	struct log_entry *change = just_before(c, LOG_NEW_MASTER, e);

	/* A replica also logs the loss when it leaves a healthy master. Then it does not retry. */
	if (lost && lost == c->previous && lost->number == 0 && !change &&
	    (!c->master || c->master == e->addr))
		lost->addr = e->addr;
	if (change && !change->addr)
		change->addr = e->addr;
}

/* A node that hung reads the whole failover when it continues, and may even vote in it. */
static void note_replacement(struct context *c, const struct log_entry *e)
{
	struct log_entry *fail = just_before(c, LOG_FAIL, e), *vote = just_before(c, LOG_VOTE, e);

	if (fail)
		fail->may_be_late = true;
	if (vote && !just_before(c, LOG_HANDOVER, vote))
		vote->may_be_late = true;
}

static void fill_data_entry(struct context *c, struct log_entry *e)
{
	const struct log_entry *request = just_before(c, LOG_REPLICA_ASKS, e);

	e->master = c->master;
	/* While it changes its master, a replica logs with a master's letter. */
	if (e->kind == LOG_MASTER_LOST && e->role == ROLE_MASTER) {
		e->role = ROLE_REPLICA;
		e->number = 1;
	}
	if (e->kind == LOG_CONNECTING)
		note_connection(c, e);
	if (e->kind == LOG_NEW_MASTER || e->kind == LOG_FAIL_OVER)
		note_replacement(c, e);
	if (e->kind == LOG_FAIL && just_before(c, LOG_READY, e))
		e->may_be_late = true;
	if (e->kind == LOG_SERVES_FULL && !e->addr && request)
		e->addr = request->addr;
	if (e->kind == LOG_CONNECTING || e->kind == LOG_REPLICAOF)
		c->master = e->addr;
	else if (e->kind == LOG_PROMOTED || e->kind == LOG_ELECTED || e->kind == LOG_TAKEOVER ||
		 e->kind == LOG_STARTED)
		c->master = NULL;
	if (e->kind == LOG_STARTED)
		e->master = NULL;
}

void log_context_fill(struct server_logs *logs)
{
	struct context *contexts = mem_alloc(logs->writer_count * sizeof(*contexts));

	for (struct log_entry *e = logs->entries; e < logs->entries + logs->count; e++) {
		struct context *c = &contexts[e->writer];
		struct log_writer *server = &logs->writers[e->writer];

		if (e->kind != LOG_SENTINEL_EVENT)
			fill_data_entry(c, e);
		/* A Sentinel that starts a failover votes for itself. */
		if (!server->id && e->event == EVENT_VOTE_FOR_LEADER && c->previous &&
		    c->previous->event == EVENT_TRY_FAILOVER)
			server->id = e->id;
		c->previous = c->last[e->kind] = e;
	}
	free(contexts);
}

/* --- addresses -------------------------------------------------------------------------------- */

/*
 * Finds the address of each server. A log rarely has its own, but other logs name it together with
 * an id, or in a line about the same moment. A restarted container can have a new address, so each
 * run of a server is identified separately.
 */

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

/* --- sets ------------------------------------------------------------------------------------- */

/* Divides the servers into sets whose lines share an address or an id, because one journal can have
 * the logs of several deployments. A master's name links nothing: many are called "mymaster". */

#define MENTIONS_PER_ENTRY 4

struct mention {
	const char *text; /* pooled; may be NULL */
	uint32_t server;
};

struct set {
	uint32_t parent;
	bool has_address;
};

static int by_text(const void *a, const void *b)
{
	const struct mention *x = a, *y = b;

	return COMPARE((uintptr_t)x->text, (uintptr_t)y->text);
}

static struct set *set_of(struct set *sets, uint32_t i)
{
	while (sets[i].parent != i) {
		sets[i].parent = sets[sets[i].parent].parent;
		i = sets[i].parent;
	}
	return &sets[i];
}

/* The watched members count as one more server, with the index `watched`. */
static void join_sets(const struct server_logs *logs, struct set *sets, uint32_t watched)
{
	struct mention *all =
	    mem_alloc((MENTIONS_PER_ENTRY * logs->count + logs->member_count + 1) * sizeof(*all));
	size_t count = 0;

	for (size_t i = 0; i < logs->member_count; i++)
		all[count++] = (struct mention){logs->members[i], watched};
	for (size_t i = 0; i < logs->count; i++) {
		const struct log_entry *e = &logs->entries[i];
		const char *texts[MENTIONS_PER_ENTRY] = {e->self, e->addr, e->master, e->id};

		for (size_t k = 0; k < MENTIONS_PER_ENTRY; k++)
			all[count++] = (struct mention){texts[k], e->writer};
	}
	qsort(all, count, sizeof(*all), by_text);
	for (size_t i = 1; i < count; i++)
		if (all[i].text && all[i].text == all[i - 1].text)
			set_of(sets, all[i].server)->parent =
			    set_of(sets, all[i - 1].server)->parent;
	free(all);
}

/* A set without any address shows no sign of another deployment, so it stays. */
static void drop_unlinked(struct server_logs *logs, struct set *sets, const struct set *watched)
{
	size_t kept = 0;

	for (size_t i = 0; i < logs->count; i++) {
		const struct set *set = set_of(sets, logs->entries[i].writer);

		if (set == watched || !set->has_address)
			logs->entries[kept++] = logs->entries[i];
	}
	logs->unlinked = logs->count - kept;
	logs->count = kept;
}

void log_links_find(struct server_logs *logs)
{
	uint32_t watched = (uint32_t)logs->writer_count;
	struct set *sets = mem_alloc((logs->writer_count + 1) * sizeof(*sets));

	for (uint32_t i = 0; i <= watched; i++)
		sets[i].parent = i;
	join_sets(logs, sets, watched);
	for (size_t i = 0; i < logs->count; i++) {
		const struct log_entry *e = &logs->entries[i];
		struct set *set = set_of(sets, e->writer);

		if (!set->has_address && (e->self || e->addr)) {
			set->has_address = true;
			logs->set_count++;
		}
	}
	if (set_of(sets, watched)->has_address)
		drop_unlinked(logs, sets, set_of(sets, watched));
	free(sets);
}
