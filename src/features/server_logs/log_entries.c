#include "features/server_logs/log_resolve.h"

#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <uthash.h>

#include "base/mem.h"
#include "base/number.h"
#include "base/pool.h"
#include "base/text.h"

#define ZONE_STEP_MS    900000
#define COMMON_PIDS     100
#define SAME_MOMENT_MAX 64 /* entries that are searched for a duplicate */

struct log_address {
	const char *id, *addr;
	UT_hash_handle hh;
};

static const struct {
	enum warning_effect effect;
	const char *text;
} warnings[] = {
#define X(id, effect, text) {IMPLIES_##effect, text},
    LOG_WARNINGS(X)
#undef X
};

enum warning_effect log_warning_effect(enum log_warning w)
{
	return warnings[w].effect;
}

const char *log_warning_text(enum log_warning w)
{
	return warnings[w].text;
}

struct server_logs *server_logs_new(void)
{
	struct server_logs *logs = mem_alloc(sizeof(*logs));

	logs->strings = pool_new();
	logs->until_ms = INT64_MAX;
	return logs;
}

void server_logs_free(struct server_logs *logs)
{
	struct log_address *a, *next;

	if (!logs)
		return;
	a = logs->addresses;
	HASH_CLEAR(hh, logs->addresses);
	for (; a; a = next) {
		next = a->hh.next;
		free(a);
	}
	pool_free(logs->strings);
	incident_facts_free(&logs->facts);
	argv_free(&logs->skipped);
	free(logs->sources);
	free(logs->writers);
	free(logs->members);
	free(logs->entries);
	free(logs);
}

uint32_t server_logs_add_source(struct server_logs *logs, const char *name)
{
	char clean[LOG_PLACE_BYTES - 32];

	text_clean(clean, sizeof(clean), name, strlen(name));
	logs->sources = mem_grow(logs->sources, &logs->source_cap, logs->source_count + 1,
				 sizeof(*logs->sources));
	logs->sources[logs->source_count] =
	    (struct log_source){.name = pool_take(logs->strings, clean)};
	return (uint32_t)logs->source_count++;
}

static const char *intern(struct server_logs *logs, const char *s)
{
	return s && s[0] ? pool_take(logs->strings, s) : NULL;
}

/* Lines of the same millisecond keep their order, whatever the order of the files. */
static int by_time(const void *a, const void *b)
{
	const struct log_entry *x = a, *y = b;

	if (x->at_ms != y->at_ms)
		return COMPARE(x->at_ms, y->at_ms);
	if (x->rank != y->rank)
		return COMPARE(x->rank, y->rank);
	if (x->is_reversed || y->is_reversed)
		return x->is_reversed != y->is_reversed ? COMPARE(x->is_reversed, y->is_reversed)
							: COMPARE(y->line, x->line);
	return x->line != y->line ? COMPARE(x->line, y->line) : COMPARE(x->source, y->source);
}

static void sort_entries(struct server_logs *logs)
{
	qsort(logs->entries, logs->count, sizeof(*logs->entries), by_time);
}

typedef bool entry_test(const struct server_logs *logs, const struct log_entry *e, int64_t value);

static size_t drop_entries(struct server_logs *logs, entry_test *is_dropped, int64_t value)
{
	size_t count = logs->count;

	logs->count = 0;
	for (size_t k = 0; k < count; k++) {
		const struct log_entry e = logs->entries[k];
		const char *strings[] = {e.id, e.name, e.addr, e.master, e.self};

		if (!is_dropped(logs, &e, value))
			logs->entries[logs->count++] = e;
		else
			for (size_t i = 0; i < sizeof(strings) / sizeof(strings[0]); i++)
				pool_drop(logs->strings, strings[i]);
	}
	return count - logs->count;
}

static bool is_outside(const struct server_logs *logs, const struct log_entry *e, int64_t since_ms)
{
	return e->at_ms + e->span_ms < since_ms || e->at_ms > logs->until_ms;
}

static bool is_from(const struct server_logs *logs, const struct log_entry *e, int64_t source)
{
	(void)logs;
	return e->source == source;
}

/* True for the lines of a resync loop, except near the start of the logs. */
static bool is_resync_before(const struct server_logs *logs, const struct log_entry *e,
			     int64_t at_ms)
{
	bool is_from_replica = e->kind >= LOG_CONNECTING && e->kind <= LOG_SYNCED;
	bool is_from_master = e->kind >= LOG_REPLICA_ASKS && e->kind <= LOG_SERVES_PARTIAL;

	if (logs->count < LOG_ENTRIES_MAX / 10 || e->at_ms >= at_ms)
		return false;
	return is_from_replica || is_from_master || e->kind == LOG_RDB_AGE || e->kind == LOG_KEYS ||
	       (e->kind == LOG_WARNING && log_warning_effect(e->warning) != IMPLIES_EXIT);
}

/* Entries outside the period are kept while there is room, because they identify the servers. */
static void make_room(struct server_logs *logs)
{
	const size_t enough = LOG_ENTRIES_MAX - LOG_ENTRIES_MAX / 10;

	logs->is_trimmed = true;
	drop_entries(logs, is_outside, logs->since_ms);
	if (logs->count <= enough)
		return;
	sort_entries(logs);
	logs->dropped += drop_entries(logs, is_resync_before, logs->entries[enough].at_ms);
	if (logs->count <= enough)
		return;
	logs->dropped_until_ms = logs->entries[logs->count / 2].at_ms + 1;
	for (size_t i = 0; i <= logs->count / 2; i++)
		logs->entries[i].span_ms = 0;
	logs->dropped += drop_entries(logs, is_outside, logs->dropped_until_ms);
}

void server_logs_reject(struct server_logs *logs, uint32_t source)
{
	drop_entries(logs, is_from, source);
	logs->sources[source].server_lines = logs->sources[source].recognised = 0;
	for (size_t i = 0; i < logs->writer_count; i++)
		logs->writers[i].is_host |= logs->writers[i].source == source;
}

void server_logs_add(struct server_logs *logs, const struct log_entry *entry)
{
	struct log_entry *e;

	if (logs->count == LOG_ENTRIES_MAX)
		make_room(logs);
	if (entry->at_ms < logs->dropped_until_ms) {
		logs->dropped++;
		return;
	}
	e = MEM_APPEND(logs->entries, logs->count, logs->cap);
	*e = *entry;
	e->id = intern(logs, e->id);
	e->name = intern(logs, e->name);
	e->addr = intern(logs, e->addr);
	e->master = intern(logs, e->master);
	e->self = intern(logs, e->self);
}

static struct log_address *find_address(const struct server_logs *logs, const char *id)
{
	struct log_address *a;

	HASH_FIND_PTR(logs->addresses, &id, a);
	return a;
}

const char *log_address_of(const struct server_logs *logs, const char *id)
{
	const struct log_address *a = find_address(logs, id);

	return a ? a->addr : NULL;
}

void server_logs_set_address(struct server_logs *logs, const char *id, const char *addr)
{
	struct log_address *a;

	id = intern(logs, id);
	if (!id || !addr)
		return;
	a = find_address(logs, id);
	if (!a) {
		a = mem_alloc(sizeof(*a));
		a->id = id;
		HASH_ADD_PTR(logs->addresses, id, a);
	}
	a->addr = intern(logs, addr);
}

static bool is_same_line(const struct server_logs *logs, const struct log_entry *a,
			 const struct log_entry *b)
{
	bool is_same_message = a->kind == b->kind && a->event == b->event &&
			       a->warning == b->warning && a->number == b->number &&
			       a->quorum == b->quorum;
	bool is_same_subject = a->id == b->id && a->name == b->name && a->addr == b->addr;

	if (!is_same_message || !is_same_subject)
		return false;
	return a->writer == b->writer || (a->self && a->self == b->self) ||
	       (logs->writers[a->writer].pid == logs->writers[b->writer].pid &&
		!log_pid_is_common(logs->writers[a->writer].pid));
}

/* Files and excerpts can overlap. */
static void drop_duplicates(struct server_logs *logs)
{
	size_t kept = 0;

	for (size_t i = 0; i < logs->count; i++) {
		const struct log_entry *e = &logs->entries[i];
		bool is_duplicate = false;

		for (size_t back = 1; back <= kept && back <= SAME_MOMENT_MAX &&
				      logs->entries[kept - back].at_ms == e->at_ms;
		     back++)
			is_duplicate |= is_same_line(logs, &logs->entries[kept - back], e);
		if (!is_duplicate)
			logs->entries[kept++] = *e;
	}
	logs->count = kept;
}

void server_logs_add_member(struct server_logs *logs, const char *addr)
{
	*MEM_APPEND(logs->members, logs->member_count, logs->member_cap) =
	    pool_take(logs->strings, addr);
}

static size_t common_directory(const struct server_logs *logs)
{
	const char *first = logs->sources[0].name;
	size_t len = 0;

	for (size_t at = 0; first[at]; at++) {
		for (size_t i = 1; i < logs->source_count; i++)
			if (logs->sources[i].name[at] != first[at])
				return len;
		len = first[at] == '/' ? at + 1 : len;
	}
	return len;
}

void server_logs_resolve(struct server_logs *logs)
{
	if (logs->count == 0)
		return;
	for (size_t i = 0; i < logs->count; i++)
		logs->entries[i].is_reversed = logs->sources[logs->entries[i].source].direction < 0;
	logs->directory_len = common_directory(logs);
	log_writers_join(logs);
	sort_entries(logs);
	drop_duplicates(logs);
	log_context_fill(logs);
	log_clocks_align(logs);
	sort_entries(logs);
	log_clocks_order(logs);
	sort_entries(logs);
	log_addresses_find(logs);
	log_clocks_order(logs); /* addresses and ids link more lines */
	sort_entries(logs);
	log_links_find(logs);
	drop_duplicates(logs);
	while (logs->count > 0 && logs->entries[logs->count - 1].at_ms > logs->until_ms)
		logs->count--;
	for (struct log_entry *e = logs->entries; e < logs->entries + logs->count; e++)
		if (e->at_ms + e->span_ms > logs->until_ms)
			e->span_ms = logs->until_ms - e->at_ms;
}

const char *server_logs_place(const struct server_logs *logs, const struct log_entry *entry,
			      char out[static LOG_PLACE_BYTES])
{
	out[0] = '\0';
	if (entry)
		text_format(out, LOG_PLACE_BYTES, "%s:%llu", logs->sources[entry->source].name,
			    (unsigned long long)entry->line);
	return out;
}

bool log_is_manual(const struct log_entry *e)
{
	return (e->kind == LOG_PROMOTED || e->kind == LOG_REPLICAOF) && e->number == 0;
}

bool log_prevents_start(const struct log_entry *e)
{
	bool cannot_listen =
	    e->warning == WARN_LISTEN || e->warning == WARN_PORT || e->warning == WARN_TLS;

	return cannot_listen || e->warning == WARN_MODULE || e->warning == WARN_AOF_OPEN ||
	       e->warning == WARN_NODES_LOCKED || e->warning == WARN_NODES_FILE;
}

bool log_pid_is_common(int64_t pid)
{
	return pid < COMMON_PIDS;
}

int64_t log_round_to_zone(int64_t difference_ms)
{
	int64_t half = difference_ms < 0 ? -ZONE_STEP_MS / 2 : ZONE_STEP_MS / 2;

	return (difference_ms + half) / ZONE_STEP_MS * ZONE_STEP_MS;
}

bool server_logs_is_server(const struct server_logs *logs, size_t writer)
{
	return logs->writers[writer].server == writer && !logs->writers[writer].is_host;
}

bool server_logs_span(const struct server_logs *logs, int64_t *first_ms, int64_t *last_ms)
{
	*first_ms = INT64_MAX;
	*last_ms = 0;
	for (size_t i = 0; i < logs->writer_count; i++) {
		const struct log_writer *w = &logs->writers[i];
		int64_t shift_ms = logs->writers[w->server].shift_ms;

		*first_ms = MIN(*first_ms, w->is_host ? INT64_MAX : w->begin_ms + shift_ms);
		*last_ms = MAX(*last_ms, w->is_host ? 0 : w->end_ms + shift_ms);
	}
	if (logs->count > 0 &&
	    (*last_ms == 0 || logs->facts.count > 0)) { /* with kills, once dated */
		*first_ms = MIN(*first_ms, logs->entries[0].at_ms);
		*last_ms = MAX(*last_ms, logs->entries[logs->count - 1].at_ms);
	}
	*first_ms = MAX(*first_ms, MAX(logs->since_ms, logs->dropped_until_ms));
	*last_ms = MIN(*last_ms, logs->until_ms);
	return *first_ms <= *last_ms;
}

size_t server_logs_unaligned(const struct server_logs *logs)
{
	size_t count = 0;

	for (size_t i = 0; i < logs->writer_count; i++)
		count += server_logs_is_server(logs, i) && !logs->writers[i].is_aligned &&
			 logs->writers[i].has_conflict;
	return count;
}
