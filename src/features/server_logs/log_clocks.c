/*
 * Aligns the clocks of the servers by events that two of them logged, such as a vote.
 *
 * Each such pair of lines is a sample of the difference between two clocks. The difference with the
 * most samples links the two servers, and the strongest links are applied first. A server can learn
 * of some events late, so these prove only a difference of time zones, or that there is none.
 *
 * A small difference can be a delay. So within each incident, clocks are advanced only until every
 * line follows its cause.
 * The lines of a failover are matched by its epoch and its masters.
 */
#include "features/server_logs/log_resolve.h"

#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "base/mem.h"
#include "base/number.h"
#include "base/text.h"

#define NEIGHBOURS  6        /* marks of the same event with which each one is compared */
#define PASSES_MAX  24       /* if lines are still out of order, they contradict each other */
#define AGREE_MS    2500     /* samples this close are the same difference */
#define LATENCY_MS  1000     /* a smaller difference can be a busy host */
#define IDLE_OFFSET 1000     /* the shards of a new cluster share smaller offsets */
#define SKEW_MAX_MS 300000   /* one sample of a recurring event proves no larger skew */
#define ZONE_MAX_MS 93600000 /* from UTC-12 to UTC+14 */

enum strength {
	ORDER_ONLY,
	MAY_BE_LATE,
	SIMULTANEOUS = 3, /* but the event can recur */
	UNIQUE = 6,       /* simultaneous, and it has an epoch or an id */
};

enum part { OBSERVER, SENDER, RECEIVER };
enum key { BY_NOTHING, BY_NUMBER, BY_ID, BY_OWN_ID, BY_ADDR, BY_MASTER, BY_SELF };
/* clang-format off */
enum message {
	ON_EPOCH, ON_VOTE, ON_ELECTION, ON_REPLID, ON_PSYNC, /* these have an epoch or an id */
	ON_PSYNC_REPLY, ON_FAIL, ON_PROMOTE, ON_REPLACE, ON_REPOINT, ON_REQUEST, ON_HANDOVER,
	ON_MAJORITY, ON_ROLE, ON_SWITCH, ON_START, ON_KIND /* only lines of the same kind */
};
/* clang-format on */

/* Lines with the same message and key are about the same event. */
static const struct rule {
	enum log_kind kind;
	enum event_kind event;
	enum part part;
	enum message message;
	enum key key;
	enum strength strength;
} rules[] = {
    {0, EVENT_NEW_EPOCH, OBSERVER, ON_EPOCH, BY_NUMBER, MAY_BE_LATE},
    {LOG_ELECTION, 0, SENDER, ON_ELECTION, BY_NUMBER, UNIQUE},
    {LOG_VOTE, 0, RECEIVER, ON_ELECTION, BY_NUMBER, UNIQUE},
    {LOG_OWN_REPLID, 0, SENDER, ON_REPLID, BY_ID, MAY_BE_LATE},
    {LOG_FULL_SYNC, 0, RECEIVER, ON_REPLID, BY_ID, MAY_BE_LATE},
    {LOG_MASTER_ID, 0, RECEIVER, ON_REPLID, BY_ID, MAY_BE_LATE},
    {0, EVENT_SWITCH_MASTER, OBSERVER, ON_KIND, BY_ADDR, MAY_BE_LATE},
    {0, EVENT_SDOWN, OBSERVER, ON_KIND, BY_ADDR, MAY_BE_LATE},
    {0, EVENT_SDOWN_OVER, OBSERVER, ON_KIND, BY_ADDR, MAY_BE_LATE},
    {LOG_MASTER_LOST, 0, OBSERVER, ON_KIND, BY_ADDR, MAY_BE_LATE},
    {LOG_CLUSTER_UP, 0, OBSERVER, ON_KIND, BY_NOTHING, MAY_BE_LATE},
    {LOG_FAIL, 0, OBSERVER, ON_KIND, BY_ID, MAY_BE_LATE},
    {0, EVENT_FAILOVER_WAIT_PROMOTION, SENDER, ON_PROMOTE, BY_ADDR, SIMULTANEOUS},
    {LOG_PROMOTED, 0, RECEIVER, ON_PROMOTE, BY_SELF, SIMULTANEOUS},
    {0, EVENT_FAILOVER_WAIT_PROMOTION, SENDER, ON_REPLACE, BY_MASTER, SIMULTANEOUS},
    {0, EVENT_SLAVE_RECONF_SENT, SENDER, ON_REPOINT, BY_ADDR, SIMULTANEOUS},
    {0, EVENT_CONVERT_TO_SLAVE, SENDER, ON_REPOINT, BY_ADDR, SIMULTANEOUS},
    {LOG_REPLICAOF, 0, RECEIVER, ON_REPOINT, BY_SELF, SIMULTANEOUS},
    {LOG_REQUESTED, 0, SENDER, ON_REQUEST, BY_OWN_ID, ORDER_ONLY},
    {LOG_HANDOVER, 0, RECEIVER, ON_REQUEST, BY_ID, ORDER_ONLY},
    {LOG_HANDOVER, 0, SENDER, ON_HANDOVER, BY_ID, ORDER_ONLY},
    {LOG_ELECTION, 0, RECEIVER, ON_HANDOVER, BY_OWN_ID, ORDER_ONLY},
    {LOG_VOTE, 0, RECEIVER, ON_HANDOVER, BY_ID, ORDER_ONLY},
    {LOG_VOTE, 0, SENDER, ON_MAJORITY, BY_ID, ORDER_ONLY},
    {LOG_ELECTED, 0, RECEIVER, ON_MAJORITY, BY_OWN_ID, ORDER_ONLY},
    {LOG_ELECTED, 0, SENDER, ON_ROLE, BY_OWN_ID, ORDER_ONLY},
    {LOG_TAKEOVER, 0, SENDER, ON_ROLE, BY_OWN_ID, ORDER_ONLY},
    {LOG_NEW_MASTER, 0, RECEIVER, ON_ROLE, BY_ID, ORDER_ONLY},
    {LOG_PROMOTED, 0, SENDER, ON_ROLE, BY_SELF, ORDER_ONLY},
    {0, EVENT_PROMOTED_SLAVE, RECEIVER, ON_ROLE, BY_ADDR, ORDER_ONLY},
    {0, EVENT_SWITCH_MASTER, RECEIVER, ON_ROLE, BY_MASTER, ORDER_ONLY},
    {0, EVENT_PROMOTED_SLAVE, SENDER, ON_SWITCH, BY_ADDR, ORDER_ONLY},
    {0, EVENT_SWITCH_MASTER, RECEIVER, ON_SWITCH, BY_MASTER, ORDER_ONLY},
    {LOG_STARTED, 0, SENDER, ON_START, BY_SELF, ORDER_ONLY},
    {LOG_SYNC_REQUEST, 0, RECEIVER, ON_START, BY_MASTER, ORDER_ONLY},
    {LOG_FAIL_OVER, 0, RECEIVER, ON_START, BY_ADDR, ORDER_ONLY},
    {0, EVENT_SDOWN_OVER, RECEIVER, ON_START, BY_ADDR, ORDER_ONLY},
    {0, EVENT_REBOOT, RECEIVER, ON_START, BY_ADDR, ORDER_ONLY},
};

/* A mark is a log line about an event that several servers logged. */
struct mark {
	enum message kind;
	const char *text;
	int64_t number, at_ms;
	uint32_t server;
	enum strength strength;
	enum part part;
	struct log_entry *entry;
};

struct sample {
	uint16_t a, b;  /* servers, a < b */
	int32_t weight; /* a sum of strengths */
	int64_t ms;     /* a's clock minus b's */
};

struct alignment {
	struct server_logs *logs;
	struct log_entry *previous[LOG_WRITERS_MAX];
	int16_t ahead_ms[LOG_WRITERS_MAX]; /* the correction in this incident */
	bool has_cycle;                    /* two clocks have pushed each other to the limit */
	struct mark *marks;
	struct sample *samples;
	size_t mark_count, mark_cap, sample_count, sample_cap;
};

static void mark(struct alignment *al, struct log_entry *e, enum part part, enum message kind,
		 const char *text, int64_t number, enum strength strength)
{
	if (!text && number == 0)
		return;
	*MEM_APPEND(al->marks, al->mark_count, al->mark_cap) = (struct mark){
	    .kind = kind,
	    .text = text ? text : "",
	    .number = number,
	    .at_ms = e->at_ms,
	    .server = e->writer,
	    .entry = e,
	    .part = part,
	    .strength = e->may_be_late || e->repeats > 0 ? MIN(MAY_BE_LATE, strength) : strength};
}

/* After a restart or a partition, another node can announce the same failure again. */
static void mark_failure(struct alignment *al, struct log_entry *e)
{
	const char *sender = e->name ? e->name : al->logs->writers[e->writer].id;
	char start[8];

	if (!sender)
		return;
	text_format(start, sizeof(start), "%.7s", sender);
	mark(al, e, e->name ? RECEIVER : SENDER, ON_FAIL, e->id, strtol(start, NULL, 16) + 1,
	     SIMULTANEOUS);
}

/* Marks e with the replication id and the offset in `psync`. */
static void mark_sync(struct alignment *al, struct log_entry *e, enum part part, enum message kind,
		      const struct log_entry *psync, enum strength strength)
{
	bool is_idle = psync->number <= IDLE_OFFSET;

	mark(al, e, part, kind, psync->id, 0, strength);
	mark(al, e, is_idle && al->logs->writers[e->writer].is_cluster ? OBSERVER : part, kind,
	     NULL, psync->number, is_idle ? MIN(MAY_BE_LATE, strength) : strength);
}

static void mark_entry(struct alignment *al, struct log_entry *e)
{
	const char *keys[] = {"",      NULL,      e->id,  al->logs->writers[e->writer].id,
			      e->addr, e->master, e->self};
	struct log_entry *previous = al->previous[e->writer] ? al->previous[e->writer] : e;
	bool is_candidate = e->id && e->id == keys[BY_OWN_ID];

	al->previous[e->writer] = e;
	for (const struct rule *r = rules; r < rules + sizeof(rules) / sizeof(rules[0]); r++)
		if ((r->kind ? r->kind == e->kind : r->event == e->event) &&
		    (keys[r->key] || r->key == BY_NUMBER) &&
		    (r->part == SENDER || !log_is_manual(e)))
			mark(al, e, r->part, r->message, keys[r->key],
			     r->key == BY_NUMBER     ? e->number
			     : r->message == ON_KIND ? r - rules
						     : 0,
			     r->strength);
	if (e->event == EVENT_VOTE_FOR_LEADER)
		mark(al, e, is_candidate ? SENDER : RECEIVER, ON_VOTE, e->id, e->number, UNIQUE);
	/* A prompt reply shows that a late vote was only delayed. */
	if (e->kind == LOG_PEER_VOTE && is_candidate)
		mark(al, e, OBSERVER, ON_VOTE, e->id, e->number, UNIQUE);
	if (e->kind == LOG_PROMOTED && !log_is_manual(e))
		mark(al, e, RECEIVER, ON_REPLACE, e->master, 0,
		     e->self ? MAY_BE_LATE : SIMULTANEOUS);
	if (e->kind == LOG_FAIL)
		mark_failure(al, e);
	if (e->kind == LOG_SYNC_REQUEST)
		mark_sync(al, e, SENDER, ON_PSYNC, e, SIMULTANEOUS);
	if (e->kind == LOG_SERVES_FULL || e->kind == LOG_SERVES_PARTIAL) {
		mark_sync(al, e, RECEIVER, ON_PSYNC, e, SIMULTANEOUS);
		mark_sync(al, previous, SENDER, ON_PSYNC_REPLY, e, ORDER_ONLY);
	}
	if (previous->kind == LOG_SYNC_REQUEST &&
	    (e->kind == LOG_SYNCED || e->kind == LOG_FULL_SYNC))
		mark_sync(al, e, RECEIVER, ON_PSYNC_REPLY, previous, ORDER_ONLY);
}

static int by_event(const struct mark *x, const struct mark *y)
{
	if (x->kind != y->kind)
		return COMPARE(x->kind, y->kind);
	return x->number != y->number ? COMPARE(x->number, y->number) : strcmp(x->text, y->text);
}

static int by_event_and_time(const void *a, const void *b)
{
	const struct mark *x = a, *y = b;
	int order = by_event(x, y);

	return order != 0 ? order : COMPARE(x->at_ms, y->at_ms);
}

static void add_sample(struct alignment *al, const struct mark *x, const struct mark *y)
{
	const struct mark *a = x->server < y->server ? x : y, *b = a == x ? y : x;
	enum strength strength = a->strength < b->strength ? a->strength : b->strength;
	int64_t ms = a->at_ms - b->at_ms;
	/* A scheduled job can repeat any other event after exactly the offset of a zone. */
	int64_t zone_ms = a->kind <= ON_PSYNC ? log_round_to_zone(ms) : 0;

	/* Two replicas that sent the same request need not have done so together. */
	if (strength == SIMULTANEOUS && a->kind != ON_FAIL && a->part == b->part)
		strength = MAY_BE_LATE;
	if (a->server != b->server && llabs(ms) <= ZONE_MAX_MS && log_round_to_zone(ms) != 0 &&
	    llabs(ms - log_round_to_zone(ms)) <= AGREE_MS)
		al->logs->writers[a->server].has_conflict =
		    al->logs->writers[b->server].has_conflict = true;
	if (a->server == b->server || llabs(ms) > ZONE_MAX_MS ||
	    (strength == MAY_BE_LATE && llabs(ms - zone_ms) > AGREE_MS))
		return;
	*MEM_APPEND(al->samples, al->sample_count, al->sample_cap) =
	    (struct sample){(uint16_t)a->server, (uint16_t)b->server, (int32_t)strength, ms};
}

static void collect_marks(struct alignment *al, size_t first, size_t end)
{
	al->mark_count = 0;
	for (size_t i = first; i < end; i++)
		mark_entry(al, &al->logs->entries[i]);
	for (size_t i = first; i < end; i++)
		al->previous[al->logs->entries[i].writer] = NULL;
	mem_sort(al->marks, al->mark_count, sizeof(*al->marks), by_event_and_time);
}

static void collect_samples(struct alignment *al)
{
	collect_marks(al, 0, al->logs->count);
	for (size_t i = 0; i < al->mark_count; i++)
		for (size_t k = i + 1; k < al->mark_count && k <= i + NEIGHBOURS &&
				       al->marks[i].strength != ORDER_ONLY &&
				       by_event(&al->marks[i], &al->marks[k]) == 0;
		     k++)
			add_sample(al, &al->marks[i], &al->marks[k]);
}

static int by_pair_and_difference(const void *a, const void *b)
{
	const struct sample *x = a, *y = b;

	if (x->a != y->a)
		return COMPARE(x->a, y->a);
	return x->b != y->b ? COMPARE(x->b, y->b) : COMPARE(x->ms, y->ms);
}

static int strongest_first(const void *a, const void *b)
{
	const struct sample *x = a, *y = b;

	if (x->weight != y->weight)
		return COMPARE(y->weight, x->weight);
	return llabs(x->ms) != llabs(y->ms) ? COMPARE(llabs(x->ms), llabs(y->ms))
					    : by_pair_and_difference(a, b);
}

/* Sums samples that agree. Clocks are usually right, so a result without skew counts much more. */
static struct sample link_of(const struct sample *samples, size_t count)
{
	struct sample link = samples[0];
	int64_t zone_ms = log_round_to_zone(link.ms), skew_ms;
	int32_t sum = 0;

	for (const struct sample *s = samples; s < samples + count; s++) {
		sum += s->weight;
		if (s->weight > link.weight ||
		    (s->weight == link.weight && llabs(s->ms - zone_ms) < llabs(link.ms - zone_ms)))
			link = *s;
	}
	skew_ms = llabs(link.ms - zone_ms);
	if (link.weight == MAY_BE_LATE || skew_ms <= LOG_SKEW_MS) {
		link.ms = zone_ms;
		sum *= skew_ms > LATENCY_MS ? 1 : 4;
	}
	link.weight = skew_ms > SKEW_MAX_MS && sum < UNIQUE ? 0 : sum;
	return link;
}

/* Replaces the samples by links, the strongest first. */
static void make_links(struct alignment *al)
{
	struct sample *s = al->samples;
	size_t links = 0;

	if (al->sample_count == 0)
		return;
	qsort(s, al->sample_count, sizeof(*s), by_pair_and_difference);
	for (size_t i = 0, end = 0; i < al->sample_count; i = end) {
		while (end < al->sample_count && s[end].a == s[i].a && s[end].b == s[i].b &&
		       s[end].ms - s[i].ms <= AGREE_MS)
			end++;
		s[links] = link_of(s + i, end - i);
		links += s[links].weight > 0;
	}
	al->sample_count = links;
	qsort(s, links, sizeof(*s), strongest_first);
}

/* A server's clock, relative to the others of its set of linked servers. */
struct clock {
	uint32_t server, set;
	int64_t shift_ms;
};

static void join_sets(struct clock *clocks, size_t count, const struct sample *link)
{
	const struct clock a = clocks[link->a], b = clocks[link->b];

	for (size_t i = 0; a.set != b.set && i < count; i++)
		if (clocks[i].set == b.set) {
			clocks[i].set = a.set;
			clocks[i].shift_ms += a.shift_ms + link->ms - b.shift_ms;
		}
}

static int by_set_and_shift(const void *a, const void *b)
{
	const struct clock *x = a, *y = b;

	return x->set != y->set ? COMPARE(x->set, y->set) : COMPARE(x->shift_ms, y->shift_ms);
}

/* The median clock of a set keeps its time, in the zone that any member has revealed. */
static void shift_set(struct server_logs *logs, const struct clock *set, size_t count)
{
	int64_t median_ms = set[count / 2].shift_ms, zone_ms = 0;
	bool has_zone = false;

	for (size_t i = 0; i < count && !has_zone; i++) {
		const struct log_writer *w = &logs->writers[set[i].server];

		has_zone = w->has_zone;
		if (has_zone)
			zone_ms = w->shift_ms - log_round_to_zone(set[i].shift_ms - median_ms);
	}
	for (size_t i = 0; i < count; i++) {
		logs->writers[set[i].server].shift_ms = set[i].shift_ms - median_ms + zone_ms;
		logs->writers[set[i].server].has_zone = has_zone;
	}
}

static void shift_servers(struct server_logs *logs, struct clock *clocks)
{
	size_t count = 0, largest = 0;
	uint32_t main_set = 0;
	const struct log_writer *zoned = NULL;

	for (size_t i = 0; i < logs->writer_count; i++)
		if (server_logs_is_server(logs, i))
			clocks[count++] = clocks[i];
	qsort(clocks, count, sizeof(*clocks), by_set_and_shift);
	for (size_t i = 0, end = 0; i < count; i = end) {
		while (end < count && clocks[end].set == clocks[i].set)
			end++;
		shift_set(logs, clocks + i, end - i);
		if (logs->writers[clocks[i].set].has_zone)
			zoned = &logs->writers[clocks[i].set];
		if (end - i > largest) {
			largest = end - i;
			main_set = clocks[i].set;
		}
	}
	logs->has_zone = zoned != NULL;
	for (size_t i = 0; i < count; i++) {
		struct log_writer *w = &logs->writers[clocks[i].server];

		w->is_aligned = clocks[i].set == main_set;
		/* Without other evidence, all servers have the same time zone. */
		if (!w->has_zone && zoned)
			w->shift_ms += log_round_to_zone(zoned->shift_ms);
	}
}

void log_clocks_align(struct server_logs *logs)
{
	struct alignment al = {.logs = logs};
	struct clock *clocks = mem_alloc(logs->writer_count * sizeof(*clocks));

	collect_samples(&al);
	make_links(&al);
	for (uint32_t i = 0; i < logs->writer_count; i++)
		clocks[i] = (struct clock){.server = i, .set = i};
	for (size_t i = 0; i < al.sample_count; i++)
		join_sets(clocks, logs->writer_count, &al.samples[i]);
	shift_servers(logs, clocks);
	for (size_t i = 0; i < logs->count; i++)
		logs->entries[i].at_ms += logs->writers[logs->entries[i].writer].shift_ms;
	free(clocks);
	free(al.marks);
	free(al.samples);
}

/* --- the order of lines ----------------------------------------------------------------------- */

static int64_t time_of(const struct alignment *al, const struct mark *m)
{
	return m->at_ms + al->ahead_ms[m->server];
}

/* Returns true if `effect` had to be moved. */
static bool put_after(struct alignment *al, const struct mark *cause, const struct mark *effect)
{
	const struct log_entry *end = al->logs->entries + al->logs->count;
	int64_t early_ms = time_of(al, cause) - time_of(al, effect);

	if (cause->server == effect->server || early_ms < 0 || early_ms > LOG_SKEW_MS ||
	    (early_ms == 0 && effect->entry->rank > cause->entry->rank))
		return false;
	if (al->ahead_ms[effect->server] + early_ms > LOG_SKEW_MS) {
		al->has_cycle |= al->ahead_ms[cause->server] > 0;
		return false;
	}
	al->ahead_ms[effect->server] = (int16_t)(al->ahead_ms[effect->server] + early_ms);
	for (struct log_entry *e = effect->entry; e < end && e->at_ms == effect->at_ms; e++)
		if (e->writer == effect->server)
			e->rank = MAX(e->rank, cause->entry->rank + 1);
	return true;
}

/* Receivers follow the first sender. A master also serves replicas whose logs are missing, so only its last reply must follow the requests. */
static bool order_event(struct alignment *al, const struct mark *first, const struct mark *end)
{
	bool is_request = first->kind == ON_PSYNC, has_moved = false;
	const struct mark *pivot = NULL;

	for (const struct mark *m = first; m < end; m++)
		if (m->part == (is_request ? RECEIVER : SENDER) &&
		    (!pivot || (time_of(al, m) < time_of(al, pivot)) != is_request))
			pivot = m;
	for (const struct mark *m = first; pivot && m < end; m++)
		if (m->part != OBSERVER && m->part != pivot->part)
			has_moved |= is_request ? put_after(al, m, pivot) : put_after(al, pivot, m);
	return has_moved;
}

static void order_incident(struct alignment *al)
{
	bool has_moved = true;

	al->has_cycle = false;
	memset(al->ahead_ms, 0, al->logs->writer_count * sizeof(al->ahead_ms[0]));
	for (int pass = 0; has_moved && pass < PASSES_MAX; pass++) {
		const struct mark *m = al->marks;

		has_moved = false;
		for (size_t i = 0, end = 1; i < al->mark_count; i = end++) {
			while (end < al->mark_count && by_event(m + i, m + end) == 0 &&
			       m[end].at_ms - m[end - 1].at_ms <= AGREE_MS + LOG_SKEW_MS)
				end++;
			if (m[i].kind != ON_REPOINT) /* a tool can be quicker than the Sentinel */
				has_moved |= order_event(al, m + i, m + end);
		}
	}
	/* No difference of clocks explains that. Two events, as around a restart, were taken for one. */
	if (al->has_cycle)
		memset(al->ahead_ms, 0, al->logs->writer_count * sizeof(al->ahead_ms[0]));
}

void log_clocks_order(struct server_logs *logs)
{
	struct alignment al = {.logs = logs};
	struct log_entry *e = logs->entries;

	for (size_t i = 0, end = 1; i < logs->count; end++) {
		if (end < logs->count && e[end].at_ms - e[end - 1].at_ms <= INCIDENT_GAP_MS)
			continue;
		collect_marks(&al, i, end);
		order_incident(&al);
		for (; i < end; i++) {
			e[i].at_ms += al.ahead_ms[e[i].writer];
			logs->skew_ms = MAX(logs->skew_ms, al.ahead_ms[e[i].writer]);
		}
	}
	free(al.marks);
}
