/* Determines which processes are one server, across restarts and rotated files, and completes each
 * entry from that server's earlier lines. */
#include "features/server_logs/log_resolve.h"

#include <stdlib.h>
#include <string.h>

#include "base/clock.h"
#include "base/mem.h"
#include "base/number.h"
#include "base/pool.h"
#include "base/text.h"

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
