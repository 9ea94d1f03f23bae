#include "io/recording/recording_entry.h"

#include <stdlib.h>
#include <string.h>

#include "base/arena.h"
#include "base/cpu_cache.h"
#include "base/hash.h"
#include "base/mem.h"
#include "base/text.h"
#include "io/recording/local_entry.h"
#include "model/endpoint/endpoint_facts.h"
#include "io/recording/keyframe_fields.h"
#include "io/recording/legacy_fields.h"
#include "io/recording/recording.h"
#include "io/recording/recording_delta.h"
#include "io/recording/reply_cache.h"
#include "io/redis/parse.h"
#include "io/redis/reply.h"

#define KIND_BITS   3u
#define HAS_REPLY   4u
#define IS_DELTA    8u
#define IS_KEPT     16u /* the next one of this source is a delta to it */
#define UNSOLICITED 32u
#define NEW_SOURCE  64u

#define KEEP_REPLY_BYTES (1024u * 1024)      /* larger ones are written whole: lists of 900 masters */
#define KEEP_TOTAL_BYTES (32u * 1024 * 1024) /* for all sources of a stream together */
#define KEEP_NODES_BYTES (64u * 1024)        /* CLUSTER NODES of about 500 nodes */
#define KEEP_LIST_SOURCES 2000
#define SOURCES_MAX      (1024u * 1024)
#define SOURCE_BUCKETS   16381 /* a prime; 500 masters have about as many sources */
#define TEXT_BYTES       SENTENCE_BYTES /* a reason, a command, an outcome */

/* Who was asked what. */
struct source {
	uint32_t number;
	uint32_t node_id;
	enum question question;
	bool is_skipped; /* by the reader's filter */
	char *arg;       /* or NULL */
	struct buf last; /* reply kept for the next one's delta; a writer's is packed: reply_cache.h */
	size_t last_len; /* of that reply itself; 0: none */
	const struct buf *pattern; /* by which it is packed */
	struct source *next;       /* in the writer's bucket */
};

struct table {
	struct source **list; /* by number */
	size_t count, cap;
	size_t kept_bytes;
	/* Holds the sources and a writer's replies: the key frame needs their pages back. */
	struct arena arena;
	bool is_writer;
	int64_t now_ms, skew_ms; /* of the last entry; skew: wall clock less monotonic */
};

static void table_clear(struct table *t)
{
	for (size_t i = 0; i < t->count && !t->is_writer; i++)
		buf_free(&t->list[i]->last);
	arena_clear(&t->arena);
	t->count = t->kept_bytes = 0;
	t->now_ms = t->skew_ms = 0;
}

static struct source *table_add(struct table *t, uint32_t node_id, enum question q, const char *arg)
{
	struct source *s = arena_alloc(&t->arena, sizeof(*s));

	t->list = mem_grow(t->list, &t->cap, t->count + 1, sizeof(struct source *));
	*s = (struct source){ .number = (uint32_t)t->count, .node_id = node_id, .question = q };
	s->arg = arg ? arena_copy(&t->arena, arg) : NULL;
	t->list[t->count++] = s;
	return s;
}

/* Keeps the bytes that stand for a reply of reply_len, without the spare room of a buffer that doubles. */
static void keep_reply(struct table *t, struct source *s, size_t reply_len, const char *data, size_t len)
{
	t->kept_bytes += reply_len - s->last_len;
	s->last_len = reply_len;
	if (len >= s->last.cap) {
		s->last.cap = len + len / 8 + 1;
		s->last.data = t->is_writer ? arena_alloc(&t->arena, s->last.cap) :
					      mem_realloc(s->last.data, s->last.cap);
	}
	buf_reset(&s->last);
	buf_add(&s->last, data, len);
}

/* --- writing --------------------------------------------------------------------------------- */

struct entry_writer {
	struct table table;
	struct source *buckets[SOURCE_BUCKETS]; /* uthash would triple the memory of a source */
	struct buf delta, scratch;
	struct reply_patterns patterns[ASK_COUNT];
};

struct entry_writer *entry_writer_new(void)
{
	struct entry_writer *w = mem_alloc(sizeof(*w));

	w->table.is_writer = true;
	return w;
}

void entry_writer_restart(struct entry_writer *w)
{
	memset(w->buckets, 0, sizeof(w->buckets));
	table_clear(&w->table);
	buf_free(&w->delta);
	buf_free(&w->scratch);
	for (size_t q = 0; q < ASK_COUNT; q++)
		reply_patterns_clear(&w->patterns[q]);
}

void entry_writer_free(struct entry_writer *w)
{
	if (!w)
		return;
	entry_writer_restart(w);
	free(w->table.list);
	free(w);
}

size_t entry_writer_sources(const struct entry_writer *w)
{
	return w->table.count;
}

static void put_times(struct entry_writer *w, int64_t now_ms, int64_t wall_ms, struct buf *out)
{
	varint_put_signed(out, now_ms - w->table.now_ms);
	varint_put_signed(out, wall_ms - now_ms - w->table.skew_ms);
	w->table.now_ms = now_ms;
	w->table.skew_ms = wall_ms - now_ms;
}

void entry_put_tick(struct entry_writer *w, int64_t now_ms, int64_t wall_ms, struct buf *out)
{
	buf_addch(out, ENTRY_TICK);
	put_times(w, now_ms, wall_ms, out);
}

void entry_put_interval(struct entry_writer *w, int64_t now_ms, int64_t wall_ms,
			int64_t interval_ms, struct buf *out)
{
	buf_addch(out, ENTRY_INTERVAL);
	put_times(w, now_ms, wall_ms, out);
	varint_put(out, (uint64_t)interval_ms);
}

static struct source *writer_source(struct entry_writer *w, const struct observation *obs, bool *is_new)
{
	const char *arg = obs->arg ? obs->arg : "";
	uint64_t hash = hash_text(hash_add(hash_add(HASH_INIT, obs->node_id), obs->question), arg);
	struct source **bucket = &w->buckets[hash % SOURCE_BUCKETS], *s = *bucket;

	while (s && (s->node_id != obs->node_id || s->question != obs->question ||
		     strcmp(s->arg ? s->arg : "", arg) != 0))
		s = s->next;
	*is_new = s == NULL;
	if (s)
		return s;
	s = table_add(&w->table, obs->node_id, obs->question, obs->arg);
	s->next = *bucket;
	*bucket = s;
	return s;
}

/* NULL and "" are two things: a length one too large tells them apart. */
static void text_put(struct buf *out, const char *s)
{
	varint_put(out, s ? strlen(s) + 1 : 0);
	if (s)
		buf_addstr(out, s);
}

static void put_target(const struct target_facts *t, struct buf *out)
{
	text_put(out, t->addr.host);
	varint_put(out, t->addr.port);
	varint_put(out, t->profile);
	text_put(out, t->name);
}

static void put_action(const struct action_facts *a, struct buf *out)
{
	varint_put(out, a->action_id);
	varint_put(out, a->stage);
	text_put(out, a->name);
	text_put(out, a->subject);
	text_put(out, a->command);
	text_put(out, a->operator_name);
	text_put(out, a->outcome);
}

static void put_endpoint(const struct endpoint_facts *e, struct buf *out)
{
	text_put(out, e->spec.addr.host);
	varint_put(out, e->spec.addr.port);
	varint_put(out, e->spec.profile);
	text_put(out, e->spec.master);
	varint_put(out, e->spec.is_target);
	varint_put(out, e->kind);
	text_put(out, e->run_id);
	varint_put(out, e->role);
	varint_put(out, e->mode);
	varint_put_signed(out, e->uptime_s);
}

static void put_probe(const struct probe_facts *p, struct buf *out)
{
	varint_put(out, p->news);
	varint_put(out, p->group_id);
	varint_put_signed(out, p->acknowledged);
	varint_put_signed(out, p->failed);
	varint_put_signed(out, p->latency_us);
	varint_put_signed(out, p->first_failed_ms);
	varint_put_signed(out, p->outage_failed);
	varint_put_signed(out, p->lost);
}

/* Flags in the state of kept writes. */
#define KEPT_AT_LEAST 16u
#define KEPT_DEADLINE 32u /* since format 9: a deadline follows the text */

static void put_kept(const struct kept_facts *k, struct buf *out)
{
	varint_put(out, k->state | (k->lost_at_least ? KEPT_AT_LEAST : 0) | (k->deadline_wall_ms != 0 ? KEPT_DEADLINE : 0));
	varint_put_signed(out, k->divergence_id);
	varint_put(out, k->group_id);
	varint_put(out, k->old_master_id);
	varint_put(out, k->new_master_id);
	varint_put_signed(out, k->writes);
	varint_put_signed(out, k->bytes);
	varint_put_signed(out, k->lost_bytes);
	varint_put_signed(out, k->left);
	varint_put_signed(out, k->since_ms);
	varint_put_signed(out, k->until_ms);
	text_put(out, k->why);
	if (k->deadline_wall_ms != 0)
		varint_put_signed(out, k->deadline_wall_ms);
}

static void put_local(enum question q, union local_facts facts, struct buf *out)
{
	for (const struct local_field *f = local_fields(q); f->type != LOCAL_END; f++)
		if (f->type == LOCAL_TEXT)
			text_put(out, *local_text(&facts, f));
		else
			varint_put_signed(out, *local_number(&facts, f));
}

static void put_facts(const struct observation *obs, struct buf *out)
{
	varint_put(out, obs->answer);
	varint_put(out, obs->error);
	text_put(out, obs->text);
	if (obs->question == ASK_TARGET) {
		put_target(obs->u.target, out);
	} else if (obs->question == ASK_LINK) {
		varint_put(out, obs->u.link->state);
		varint_put(out, obs->u.link->events | obs->u.link->open << 1 | obs->u.link->cause << 2);
	} else if (obs->question == ASK_ACTION) {
		put_action(obs->u.action, out);
	} else if (obs->question == ASK_PROBE) {
		put_probe(obs->u.probe, out);
	} else if (obs->question == ASK_ENDPOINT) {
		put_endpoint(obs->u.endpoint, out);
	} else if (obs->question == ASK_KEPT) {
		put_kept(obs->u.kept, out);
	} else if (local_fields(obs->question)) {
		put_local(obs->question, *obs->u.local, out);
	}
}

/* A message differs from the previous one in all that matters. With hundreds of masters, a Sentinel
 * rarely lists the same members twice between two key frames; nor does a node of a large cluster,
 * and settings are read even less often. */
static bool is_worth_keeping(const struct source *s, size_t len)
{
	if (s->question == ASK_CLUSTER_NODES)
		return len <= KEEP_NODES_BYTES;
	if (s->question == ASK_SENTINEL_REPLICAS || s->question == ASK_SENTINEL_SENTINELS ||
	    s->question == ASK_CONFIG || s->question == ASK_COMPARED_SETTINGS)
		return s->number < KEEP_LIST_SOURCES;
	return s->question != ASK_MESSAGE;
}

/* Flags of the reply; what is to be written is in w->delta or in raw itself. */
static unsigned choose_reply(struct entry_writer *w, struct source *s, const struct buf *raw)
{
	unsigned flags = HAS_REPLY;
	bool fits = raw->len <= KEEP_REPLY_BYTES;

	if (s->last_len > 0 && fits) {
		cpu_cache_warm(s->last.data, s->last.len);
		buf_reset(&w->delta);
		buf_reset(&w->scratch);
		reply_cache_unpack(s->pattern, &s->last, &w->scratch);
		line_delta_make(w->scratch.data, w->scratch.len, raw->data, raw->len, &w->delta);
		if (w->delta.len < raw->len)
			flags |= IS_DELTA;
	}
	if (fits && is_worth_keeping(s, raw->len) &&
	    w->table.kept_bytes - s->last_len + raw->len <= KEEP_TOTAL_BYTES)
		flags |= IS_KEPT;
	return flags;
}

static void put_reply(struct entry_writer *w, struct source *s, unsigned flags,
		      const struct buf *raw, struct buf *out)
{
	const struct buf *bytes = flags & IS_DELTA ? &w->delta : raw;

	string_put(out, bytes->data, bytes->len);
	if (!(flags & IS_KEPT))
		return;
	if (!s->pattern)
		s->pattern = reply_patterns_choose(&w->patterns[s->question], raw);
	buf_reset(&w->scratch);
	reply_cache_pack(s->pattern, raw, &w->scratch);
	keep_reply(&w->table, s, raw->len, w->scratch.data, w->scratch.len);
}

static bool has_facts(enum question q)
{
	return q == ASK_TARGET || q == ASK_LINK || q == ASK_ACTION || q == ASK_PROBE ||
	       q == ASK_KEPT || q == ASK_ENDPOINT || local_fields(q);
}

bool entry_put_observation(struct entry_writer *w, const struct observation *obs,
			   const struct buf *raw, struct buf *out)
{
	unsigned flags = ENTRY_OBSERVATION;
	bool is_new;
	struct source *s;

	if (has_facts(obs->question))
		raw = NULL;
	else if (!raw && obs->answer == ANSWER_OK)
		return false;
	s = writer_source(w, obs, &is_new);
	flags |= is_new ? NEW_SOURCE : 0;
	flags |= obs->sent_ms == 0 ? UNSOLICITED : 0;
	flags |= raw ? choose_reply(w, s, raw) : 0;
	buf_addch(out, (char)flags);
	put_times(w, obs->recv_ms, obs->wall_ms, out);
	if (is_new) {
		varint_put(out, s->node_id);
		varint_put(out, s->question);
		text_put(out, s->arg);
	} else {
		varint_put(out, s->number);
	}
	varint_put_signed(out, obs->rtt_us);
	if (obs->sent_ms != 0) /* the round trip, but for the cut to ms */
		varint_put_signed(out, obs->recv_ms - obs->sent_ms - obs->rtt_us / 1000);
	if (raw)
		put_reply(w, s, flags, raw, out);
	else
		put_facts(obs, out);
	return true;
}

/* --- reading --------------------------------------------------------------------------------- */

struct entry_reader {
	struct table table;
	struct buf reply;
	bool (*wants)(const struct observation *obs, void *owner);
	void *owner;
	/* what the last entry points to */
	struct target_facts target;
	struct link_facts link;
	struct action_facts action;
	struct probe_facts probe;
	struct endpoint_facts endpoint;
	struct kept_facts kept;
	union local_facts local;
	char local_texts[LOCAL_FIELDS_MAX][TEXT_BYTES];
	char text[TEXT_BYTES], name[NAME_BYTES];
	char command[TEXT_BYTES], operator_name[TEXT_BYTES], outcome[TEXT_BYTES];
};

struct entry_reader *entry_reader_new(void)
{
	return mem_alloc(sizeof(struct entry_reader));
}

void entry_reader_restart(struct entry_reader *r)
{
	table_clear(&r->table);
}

void entry_reader_filter(struct entry_reader *r, bool (*wants)(const struct observation *obs, void *owner), void *owner)
{
	r->wants = wants;
	r->owner = owner;
}

void entry_reader_free(struct entry_reader *r)
{
	if (!r)
		return;
	table_clear(&r->table);
	free(r->table.list);
	buf_free(&r->reply);
	free(r);
}

struct span { const char *at, *end; };

static bool get_below(struct span *in, uint64_t limit, uint64_t *out)
{
	return varint_get(&in->at, in->end, out) && *out < limit;
}

/* *text: out, or NULL where there was none. */
static bool get_text(struct span *in, char *out, size_t size, const char **text)
{
	uint64_t len;

	if (!varint_get(&in->at, in->end, &len))
		return false;
	if (text)
		*text = len > 0 ? out : NULL;
	out[0] = '\0';
	if (len == 0)
		return true;
	len--;
	if (len > (uint64_t)(in->end - in->at))
		return false;
	text_clean(out, size, in->at, (size_t)len);
	in->at += len;
	return true;
}

static bool add_differences(int64_t *value, int64_t difference)
{
	return !__builtin_add_overflow(*value, difference, value) && *value >= -RECORDING_TIME_MAX &&
	       *value <= RECORDING_TIME_MAX;
}

static bool get_times(struct entry_reader *r, struct span *in, struct entry *e)
{
	struct table *t = &r->table;
	int64_t now, skew;

	if (!varint_get_signed(&in->at, in->end, &now) ||
	    !varint_get_signed(&in->at, in->end, &skew) || !add_differences(&t->now_ms, now) ||
	    !add_differences(&t->skew_ms, skew))
		return false;
	e->now_ms = t->now_ms;
	e->wall_ms = t->now_ms + t->skew_ms;
	return e->now_ms >= 0 && e->wall_ms >= 0 && e->wall_ms <= RECORDING_TIME_MAX;
}

static struct source *get_source(struct entry_reader *r, struct span *in, bool is_new)
{
	uint64_t number, node, question;
	char arg[TEXT_BYTES];
	const char *text;

	if (!is_new)
		return get_below(in, r->table.count, &number) ? r->table.list[number] : NULL;
	if (r->table.count >= SOURCES_MAX || !get_below(in, (uint64_t)UINT32_MAX + 1, &node) ||
	    !get_below(in, ASK_COUNT, &question) || question == ASK_NONE ||
	    !get_text(in, arg, sizeof(arg), &text))
		return NULL;
	return table_add(&r->table, (uint32_t)node, (enum question)question, text);
}

static bool get_target(struct entry_reader *r, struct span *in, struct observation *obs)
{
	struct target_facts *t = &r->target;
	uint64_t port, profile;

	memset(t, 0, sizeof(*t));
	if (!get_text(in, t->addr.host, sizeof(t->addr.host), NULL) ||
	    !get_below(in, UINT16_MAX + 1, &port) || !get_below(in, UINT32_MAX, &profile) ||
	    !get_text(in, r->name, sizeof(r->name), &t->name))
		return false;
	t->addr.port = (uint16_t)port;
	t->profile = (uint32_t)profile;
	obs->u.target = t;
	return endpoint_is_set(&t->addr);
}

static bool get_link(struct entry_reader *r, struct span *in, struct observation *obs)
{
	uint64_t state, flags;

	if (!get_below(in, LINK_PROTOCOL + 1, &state) ||
	    !get_below(in, LINK_CAUSE_COUNT << 2, &flags))
		return false;
	r->link.state = (enum link_state)state;
	r->link.events = flags & 1;
	r->link.open = flags & 2;
	r->link.cause = (enum link_cause)(flags >> 2);
	if (r->link.cause == LINK_CAUSE_NONE)
		r->link.cause = legacy_link_cause(r->link.state, obs->text);
	obs->u.link = &r->link;
	return true;
}

/* Recordings of 0.1.0 have the words of a refusal in the outcome alone. */
static void find_refusal(const struct entry_reader *r, struct observation *obs)
{
	const char *words = strstr(r->outcome, "NOPERM ");

	if (obs->error != ERROR_NONE || !words)
		return;
	obs->error = error_classify(words, strlen(words));
	obs->text = words;
}

static bool get_action(struct entry_reader *r, struct span *in, struct observation *obs)
{
	struct action_facts *a = &r->action;
	uint64_t id, stage;

	if (!get_below(in, (uint64_t)UINT32_MAX + 1, &id) ||
	    !get_below(in, ACTION_UNKNOWN + 1, &stage) ||
	    !get_text(in, a->name, sizeof(a->name), NULL) ||
	    !get_text(in, a->subject, sizeof(a->subject), NULL) ||
	    !get_text(in, r->command, sizeof(r->command), NULL) ||
	    !get_text(in, r->operator_name, sizeof(r->operator_name), NULL) ||
	    !get_text(in, r->outcome, sizeof(r->outcome), NULL))
		return false;
	/* The live program always has words. */
	a->command = r->command;
	a->operator_name = r->operator_name;
	a->outcome = r->outcome;
	a->action_id = (uint32_t)id;
	a->stage = (enum action_stage)stage;
	obs->u.action = a;
	if (!legacy_convert_action(obs, &r->local, &r->target.addr))
		find_refusal(r, obs);
	return true;
}

/* The chunk has passed its checksum, so an implausible number is what redoubt wrote, and no damage. It is
 * limited to what key frames and the model's arithmetic can hold. */
static int64_t limited(int64_t value)
{
	return value < 0 ? 0 : value > ENTRY_NUMBER_MAX ? ENTRY_NUMBER_MAX : value;
}

static bool get_count(struct span *in, int64_t *out)
{
	if (!varint_get_signed(&in->at, in->end, out))
		return false;
	*out = limited(*out);
	return true;
}

static bool get_fact(struct span *in, int64_t *out)
{
	if (!varint_get_signed(&in->at, in->end, out))
		return false;
	*out = *out < 0 ? FACT_UNKNOWN : limited(*out);
	return true;
}

static bool get_probe(struct entry_reader *r, struct span *in, struct observation *obs)
{
	struct probe_facts *p = &r->probe;
	uint64_t news, group;

	if (!get_below(in, PROBE_BARRED + 1, &news) ||
	    !get_below(in, (uint64_t)UINT32_MAX + 1, &group) || !get_count(in, &p->acknowledged) ||
	    !get_count(in, &p->failed) || !get_fact(in, &p->latency_us) ||
	    !get_count(in, &p->first_failed_ms) || !get_count(in, &p->outage_failed) ||
	    !get_fact(in, &p->lost))
		return false;
	p->news = (enum probe_news)news;
	p->group_id = (uint32_t)group;
	obs->u.probe = p;
	if (p->first_failed_ms > obs->recv_ms)
		p->first_failed_ms = obs->recv_ms;
	return true;
}

static bool get_id(struct span *in, uint32_t *out)
{
	uint64_t id;

	if (!get_below(in, (uint64_t)UINT32_MAX + 1, &id))
		return false;
	*out = (uint32_t)id;
	return true;
}

static bool get_endpoint(struct entry_reader *r, struct span *in, struct observation *obs)
{
	struct endpoint_facts *e = &r->endpoint;
	uint64_t port, is_target, kind, role, mode;

	memset(e, 0, sizeof(*e));
	if (!get_text(in, e->spec.addr.host, sizeof(e->spec.addr.host), NULL) ||
	    !get_below(in, UINT16_MAX + 1, &port) || !get_id(in, &e->spec.profile) ||
	    !get_text(in, e->spec.master, sizeof(e->spec.master), NULL) || !get_below(in, 2, &is_target) ||
	    !get_below(in, SAMPLE_KINDS, &kind) || !get_text(in, e->run_id, sizeof(e->run_id), NULL) ||
	    !get_below(in, ROLE_SENTINEL + 1, &role) || !get_below(in, MODE_SENTINEL + 1, &mode) ||
	    !varint_get_signed(&in->at, in->end, &e->uptime_s))
		return false;
	e->spec.addr.port = (uint16_t)port;
	e->spec.is_target = is_target;
	e->kind = (enum sample_kind)kind;
	e->role = (enum role)role;
	e->mode = (enum server_mode)mode;
	obs->u.endpoint = e;
	return endpoint_is_set(&e->spec.addr);
}

static bool get_kept(struct entry_reader *r, struct span *in, struct observation *obs)
{
	struct kept_facts *k = &r->kept;
	uint64_t state;

	if (!get_below(in, KEPT_DEADLINE + KEPT_AT_LEAST + LOST_WRITES_ELSEWHERE + 1, &state) ||
	    state % KEPT_AT_LEAST > LOST_WRITES_ELSEWHERE || !get_count(in, &k->divergence_id) ||
	    !get_id(in, &k->group_id) ||
	    !get_id(in, &k->old_master_id) || !get_id(in, &k->new_master_id) ||
	    !get_count(in, &k->writes) || !get_count(in, &k->bytes) ||
	    !get_fact(in, &k->lost_bytes) || !get_count(in, &k->left) ||
	    !get_count(in, &k->since_ms) || !get_count(in, &k->until_ms) ||
	    !get_text(in, k->why, sizeof(k->why), NULL))
		return false;
	k->state = (enum lost_writes_state)(state % KEPT_AT_LEAST);
	k->lost_at_least = (state & KEPT_AT_LEAST) != 0;
	k->deadline_wall_ms = 0;
	obs->u.kept = k;
	return !(state & KEPT_DEADLINE) || get_count(in, &k->deadline_wall_ms);
}

static bool get_local(struct entry_reader *r, struct span *in, struct observation *obs)
{
	const struct local_field *f = local_fields(obs->question);

	for (size_t i = 0; f[i].type != LOCAL_END; i++) {
		if (f[i].type == LOCAL_TEXT) {
			*local_text(&r->local, &f[i]) = r->local_texts[i];
			if (!get_text(in, r->local_texts[i], TEXT_BYTES, NULL))
				return false;
		} else if (!varint_get_signed(&in->at, in->end, local_number(&r->local, &f[i]))) {
			return false;
		}
	}
	obs->u.local = &r->local;
	return local_facts_are_valid(obs->question, r->local);
}

static bool get_facts(struct entry_reader *r, struct span *in, struct observation *obs)
{
	uint64_t answer, error;

	if (!get_below(in, ANSWER_LOST + 1, &answer) || !get_below(in, state_enum_server_error.count, &error) ||
	    !get_text(in, r->text, sizeof(r->text), &obs->text))
		return false;
	obs->answer = (enum answer)answer;
	obs->error = (enum server_error)error;
	switch (obs->question) {
	case ASK_TARGET:
		return get_target(r, in, obs);
	case ASK_LINK:
		return get_link(r, in, obs);
	case ASK_ACTION:
		return get_action(r, in, obs);
	case ASK_PROBE:
		return get_probe(r, in, obs);
	case ASK_ENDPOINT:
		return get_endpoint(r, in, obs);
	case ASK_KEPT:
		return get_kept(r, in, obs);
	default:
		if (local_fields(obs->question))
			return get_local(r, in, obs);
		/* Facts come from a reply only. */
		return obs->answer != ANSWER_OK;
	}
}

static bool get_reply(struct entry_reader *r, struct span *in, struct source *s, unsigned flags,
		      struct entry *e)
{
	if (has_facts(s->question) || !string_get(&in->at, in->end, &e->raw, &e->raw_len))
		return false;
	if (s->is_skipped)
		return true;
	if (flags & IS_DELTA) {
		buf_reset(&r->reply);
		if (!line_delta_apply(buf_str(&s->last), s->last.len, e->raw, e->raw_len,
				      KEEP_REPLY_BYTES, &r->reply))
			return false;
		e->raw = r->reply.data ? r->reply.data : "";
		e->raw_len = r->reply.len;
	}
	if (!(flags & IS_KEPT))
		return true;
	if (e->raw_len > KEEP_REPLY_BYTES ||
	    r->table.kept_bytes - s->last_len + e->raw_len > KEEP_TOTAL_BYTES)
		return false;
	keep_reply(&r->table, s, e->raw_len, e->raw, e->raw_len);
	return true;
}

static bool get_observation(struct entry_reader *r, struct span *in, unsigned flags, struct entry *e)
{
	struct source *s = get_source(r, in, (flags & NEW_SOURCE) != 0);
	struct observation *obs = &e->obs;
	int64_t rtt_us, more = 0;

	if (!s || !varint_get_signed(&in->at, in->end, &rtt_us) || rtt_us < INT32_MIN || rtt_us > INT32_MAX)
		return false;
	obs->question = s->question;
	obs->node_id = s->node_id;
	obs->arg = s->arg;
	if ((flags & NEW_SOURCE) && r->wants)
		s->is_skipped = !r->wants(obs, r->owner);
	e->is_skipped = s->is_skipped;
	obs->recv_ms = e->now_ms;
	obs->wall_ms = e->wall_ms;
	obs->rtt_us = rtt_us < 0 ? -1 : (int32_t)rtt_us;
	if (!(flags & UNSOLICITED)) {
		if (!varint_get_signed(&in->at, in->end, &more) || more < -RECORDING_TIME_MAX ||
		    more > RECORDING_TIME_MAX)
			return false;
		obs->sent_ms = e->now_ms - more - rtt_us / 1000;
	}
	return flags & HAS_REPLY ? get_reply(r, in, s, flags, e) : get_facts(r, in, obs);
}

bool entry_get(struct entry_reader *r, const char **at, const char *end, struct entry *out)
{
	struct span in = { *at, end };
	unsigned flags;
	uint64_t interval;
	bool ok;

	memset(out, 0, sizeof(*out));
	if (in.at >= in.end)
		return false;
	flags = (unsigned char)*in.at++;
	out->kind = (enum entry_kind)(flags & KIND_BITS);
	if (!get_times(r, &in, out))
		return false;
	switch (out->kind) {
	case ENTRY_TICK:
		ok = flags == ENTRY_TICK;
		break;
	case ENTRY_OBSERVATION:
		ok = get_observation(r, &in, flags, out);
		break;
	case ENTRY_INTERVAL:
		ok = get_below(&in, RECORDING_TIME_MAX, &interval) && interval > 0;
		out->interval_ms = ok ? (int64_t)interval : 0;
		break;
	default:
		return false;
	}
	*at = in.at;
	return ok;
}
