/* Here: what goes into the file and when. How it gets there is in recording_writer.c. */
#include "io/recording/recorder.h"

#include <stdlib.h>
#include <string.h>

#include "analysis/clients/private_names.h"
#include "base/mem.h"
#include "base/port.h"
#include "base/text.h"
#include "io/recording/local_entry.h"
#include "model/endpoint/endpoint_facts.h"
#include "model/history/history_import.h"
#include "io/recording/keyframe.h"
#include "io/recording/recording_entry.h"
#include "io/recording/recording_writer.h"
#include "io/redis/credentials.h"
#include "io/redis/error_words.h"
#include "io/redis/reply.h"
#include "io/redis/sentinel.h"
#include "io/redis/slow_log.h"

/* A chunk ends at the first tick (five a second) after that: with a second as the promise. */
#define CHUNK_MS       700
#define CHUNK_ENOUGH   (1024u * 1024) /* or when so many bytes are in it */
/* A jump plays what came since a key frame: in a large fleet that is much before a minute is over. But behind each one
 * the first answer to every question is written whole, which must stay a small part. */
#define STATE_ENTRIES  20000
#define STATE_ROUNDS   5
#define MANY_SOURCES   2000 /* their kept replies make room for the key frame */
#define MANY_NODES     1000 /* their key frame is large, whatever the previous one was */
#define FEW_NODES      30   /* their key frame is cheap enough to write for each group */
#define DOUBTS_MS      2000 /* with more nodes, the groups of this period share one */
#define PIECE_BYTES    60000

struct recorder {
	struct recording_writer *writer;
	struct recording_about about;
	int64_t max_bytes;
	struct entry_writer *entries;
	const struct credentials *const *secrets;
	size_t secret_count;
	struct string_map *patterns; /* their numbers: private_names.h */
	struct buf raw;             /* the reply at hand */
	struct buf chunk;           /* entries since the last chunk */
	bool new_stream;            /* the chunk is the first one after a key frame */
	int64_t first_ms, last_ms, wall_ms; /* of the entries in it; wall_ms: of the first */
	int64_t last_wall_ms;
	int64_t state_ms;           /* of the last key frame; 0: none yet */
	size_t state_bytes;         /* of the last key frame, uncompressed */
	struct recording_packer *packer; /* while a large key frame is saved */
	struct buf packed;
	unsigned since_state;       /* entries */
	unsigned adopted;           /* history_import_linked_count in the last key frame */
	unsigned doubts;            /* history_import_doubt_count in the last key frame */
	bool ended;
	int64_t interval_ms;
	uint64_t events_generation; /* of the log, as far as it is written */
	unsigned events_cuts;       /* of the log, the same */
	char blotted[2 + LOCAL_FIELDS_MAX][SENTENCE_BYTES]; /* texts of the observation at hand */
};

static void blot(void *owner, char *data, size_t len)
{
	const struct recorder *r = owner;

	for (size_t i = 0; i < r->secret_count; i++)
		credentials_blot(r->secrets[i], data, len);
}

static void note_name(const struct recorder *r, const char *name)
{
	for (size_t i = 0; name && i < r->secret_count; i++)
		credentials_note_name(r->secrets[i], name);
}

static void note_address(const struct recorder *r, const struct endpoint *addr)
{
	char text[ENDPOINT_TEXT_BYTES];

	note_name(r, endpoint_format(addr, text));
}

/* Some names come from the configuration or the history, and were in no reply. */
static void note_names_of(const struct recorder *r, const struct model *m)
{
	FOR_EACH_DEPLOYMENT(d, m) {
		note_name(r, d->name);
		for (size_t i = 0; i < d->group_count; i++)
			note_name(r, d->groups[i]->name);
		FOR_EACH_NODE(n, m, d->id) {
			note_address(r, &n->addr);
			note_name(r, n->host_name);
		}
	}
}

static bool can_be_kept_out(const struct recorder_config *c)
{
	for (size_t i = 0; i < c->secret_count; i++)
		if (credentials_too_short(c->secrets[i]))
			return false;
	return true;
}

struct recorder *recorder_new(const struct recorder_config *c, struct buf *err)
{
	struct recorder *r;

	if (!can_be_kept_out(c)) {
		buf_addstr(err, "a password of fewer than 3 bytes cannot be kept out of a recording");
		return NULL;
	}
	r = mem_alloc(sizeof(*r));
	text_format(r->about.version, sizeof(r->about.version), "%s", c->version);
	text_format(r->about.operator_name, sizeof(r->about.operator_name), "%s", c->operator_name);
	r->max_bytes = c->max_bytes;
	r->secrets = c->secrets;
	r->secret_count = c->secret_count;
	r->entries = entry_writer_new();
	note_name(r, c->operator_name);
	return r;
}

bool recorder_create_file(struct recorder *r, const char *path, struct buf *err)
{
	r->writer = recording_writer_open(path, r->max_bytes, &r->about, err);
	return r->writer != NULL;
}

struct recorder *recorder_open(const struct recorder_config *c, struct buf *err)
{
	struct recorder *r = recorder_new(c, err);

	if (r && recorder_create_file(r, c->path, err))
		return r;
	recorder_close(r, 0);
	return NULL;
}

/* --- chunks ---------------------------------------------------------------------------------- */

static void give_entries(struct recorder *r)
{
	struct chunk_head h = { .type = CHUNK_ENTRIES,
				.new_stream = r->new_stream,
				.first_ms = r->first_ms,
				.span_ms = (uint32_t)(r->last_ms - r->first_ms),
				.wall_ms = r->wall_ms };

	if (r->chunk.len == 0)
		return;
	recording_writer_add(r->writer, &h, &r->chunk);
	r->new_stream = false;
}

static void give_events(struct recorder *r, const struct model *m, int64_t now_ms, int64_t wall_ms)
{
	const struct event_log *log = model_events(m);
	struct chunk_head h = { .type = CHUNK_EVENTS, .first_ms = now_ms, .wall_ms = wall_ms };
	struct buf bytes = BUF_INIT, cut = BUF_INIT;

	if (event_log_generation(log) == r->events_generation)
		return;
	if (event_log_save_cut(log, &r->events_cuts, &cut)) {
		recording_writer_add(r->writer, &h, &cut);
		r->events_generation = 0;
	}
	event_log_save_edited(log, r->events_generation, blot, r, &bytes);
	r->events_generation = event_log_generation(log);
	recording_writer_add(r->writer, &h, &bytes);
}

static void give_chunk(struct recorder *r, const struct model *m)
{
	give_entries(r);
	give_events(r, m, r->last_ms, r->last_wall_ms);
}

static void pack_piece(struct recorder *r, struct buf *piece)
{
	bool ok = packer_stream(r->packer, false, piece->data, piece->len, &r->packed);

	/* The writer refuses an oversized frame and ends the recording. */
	r->state_bytes = ok ? r->state_bytes + piece->len : CHUNK_MAX_BYTES + 1;
	buf_reset(piece);
}

static void drain_state(void *owner, struct buf *piece)
{
	if (piece->len >= PIECE_BYTES)
		pack_piece(owner, piece);
}

/* Compresses the key frame while it is saved, so that it is never in memory as a whole. */
static void give_large_state(struct recorder *r, const struct model *m, struct chunk_head *h)
{
	struct buf piece = BUF_INIT;

	r->packer = packer_new_light();
	r->state_bytes = 0;
	model_save_edited(m, blot, drain_state, r, &piece);
	pack_piece(r, &piece);
	packer_free(r->packer);
	buf_free(&piece);
	h->raw_bytes = (uint32_t)r->state_bytes;
	recording_writer_add(r->writer, h, &r->packed);
}

static void give_state(struct recorder *r, const struct model *m, int64_t now_ms, int64_t wall_ms)
{
	struct chunk_head h = { .type = CHUNK_STATE, .first_ms = now_ms, .wall_ms = wall_ms };
	struct buf bytes = BUF_INIT;
	bool is_large = entry_writer_sources(r->entries) > MANY_SOURCES;

	note_names_of(r, m);
	give_entries(r);
	give_events(r, m, now_ms, wall_ms);
	entry_writer_restart(r->entries);
	if (is_large)
		port_return_free_pages();
	struct private_names *hidden = private_names_hide(m, PRIVACY_RECORDING, &r->patterns);

	if (r->state_bytes > LAST_STATE_BYTES || model_node_count(m) >= MANY_NODES) {
		give_large_state(r, m, &h);
	} else {
		model_save_edited(m, blot, NULL, r, &bytes);
		r->state_bytes = bytes.len;
		recording_writer_add(r->writer, &h, &bytes);
	}
	private_names_restore(hidden);
	r->new_stream = true;
	r->state_ms = now_ms;
	r->since_state = 0;
	r->adopted = history_import_linked_count(m);
	r->doubts = history_import_doubt_count(m);
	/* A stream has the interval that holds when it begins. */
	if (r->interval_ms > 0)
		entry_put_interval(r->entries, now_ms, wall_ms, r->interval_ms, &r->chunk);
	r->first_ms = r->last_ms = now_ms;
	r->wall_ms = r->last_wall_ms = wall_ms;
}

static bool doubts_are_due(const struct recorder *r, const struct model *m, int64_t now_ms)
{
	return r->doubts != history_import_doubt_count(m) &&
	       (model_node_count(m) <= FEW_NODES || now_ms - r->state_ms >= DOUBTS_MS);
}

/* Before an entry of that time is put into the chunk: m is as all entries so far have made it. */
static void before_entry(struct recorder *r, const struct model *m, int64_t now_ms, int64_t wall_ms)
{
	bool much = ++r->since_state > STATE_ENTRIES &&
		    r->since_state > STATE_ROUNDS * entry_writer_sources(r->entries);
	bool state_due = r->state_ms == 0 || now_ms - r->state_ms >= RECORDER_KEY_FRAME_MS || much ||
			 r->adopted != history_import_linked_count(m) || doubts_are_due(r, m, now_ms);

	if (state_due || recording_writer_wants_state(r->writer)) {
		give_state(r, m, now_ms, wall_ms);
		return;
	}
	if (r->chunk.len > 0 &&
	    (now_ms - r->first_ms >= CHUNK_MS || r->chunk.len >= CHUNK_ENOUGH))
		give_chunk(r, m);
	if (r->chunk.len == 0) {
		r->first_ms = r->last_ms = now_ms;
		r->wall_ms = wall_ms;
	}
	if (now_ms >= r->last_ms) {
		r->last_ms = now_ms;
		r->last_wall_ms = wall_ms;
	}
}

/* --- what comes ------------------------------------------------------------------------------ */

static bool has_ended(struct recorder *r)
{
	char words_of_it[200];

	return recording_writer_trouble(r->writer, words_of_it, sizeof(words_of_it));
}

/* A text of the observation, as number `slot` of them, without secrets. */
static const char *blotted(struct recorder *r, size_t slot, const char *text)
{
	char *out = r->blotted[slot];

	if (!text)
		return NULL;
	text_format(out, sizeof(r->blotted[slot]), "%s", text);
	blot(r, out, strlen(out));
	return out;
}

static struct action_facts blotted_action(struct recorder *r, const struct action_facts *a)
{
	struct action_facts out = *a;

	blot(r, out.subject, strlen(out.subject));
	out.command = blotted(r, 2, a->command);
	out.operator_name = blotted(r, 3, a->operator_name);
	out.outcome = blotted(r, 4, a->outcome);
	return out;
}

static union local_facts blotted_local(struct recorder *r, const struct local_field *f, union local_facts facts)
{
	for (size_t i = 0; f[i].type != LOCAL_END; i++)
		if (f[i].type == LOCAL_TEXT)
			*local_text(&facts, &f[i]) = blotted(r, 2 + i, *local_text(&facts, &f[i]));
	return facts;
}

/* A Sentinel's list has thousands of strings, so one search of the whole reply comes first. */
static void encode_blotted(struct recorder *r, const struct reply *reply)
{
	bool may_blot = false;

	buf_reset(&r->raw);
	reply_encode(reply, NULL, NULL, &r->raw);
	for (size_t i = 0; i < r->secret_count; i++) {
		if (!credentials_may_blot(r->secrets[i], r->raw.data, r->raw.len))
			continue;
		credentials_note_names(r->secrets[i], reply);
		may_blot = true;
	}
	if (!may_blot && !error_words_are_in(r->raw.data, r->raw.len))
		return;
	buf_reset(&r->raw);
	error_words_encode_hidden(reply, blot, r, &r->raw);
}

/* These replies were reduced to a text on arrival, which still has parts of keys for the screen. */
static void encode_without_keys(struct recorder *r, enum question q, const struct reply *reply)
{
	struct buf text = BUF_INIT;

	if (q == ASK_ACL_RULES) {
		private_names_add_rules(&text, reply->str, &r->patterns);
	} else {
		buf_add(&text, reply->str, reply->len);
		slow_log_drop_prefixes(&text);
	}
	encode_blotted(r, &(struct reply){ .type = REPLY_STRING, .str = buf_str(&text), .len = text.len });
	buf_free(&text);
}

/* The reply's bytes into r->raw, without secrets. */
static void take_reply(struct recorder *r, enum question q, const struct reply *reply)
{
	if (q == ASK_MESSAGE && reply->type == REPLY_ARRAY && reply->element_count == 3 &&
	    reply_is(reply->elements[1], "+set") && reply->elements[2]->str) {
		char masked[SENTINEL_SET_BYTES];
		struct reply payload = *reply->elements[2], message = *reply;
		struct reply *list[3] = { reply->elements[0], reply->elements[1], &payload };

		payload.len = sentinel_set_mask(masked, payload.str, payload.len);
		payload.str = masked;
		message.elements = list;
		encode_blotted(r, &message);
	} else if (reply->type == REPLY_STRING && (q == ASK_SLOW_LOG || q == ASK_LARGE_REPLIES || q == ASK_ACL_RULES)) {
		encode_without_keys(r, q, reply);
	} else {
		encode_blotted(r, reply);
	}
}

void recorder_add(struct recorder *r, const struct model *m, const struct observation *obs)
{
	struct observation copy = *obs;
	struct action_facts action;
	struct endpoint_facts endpoint;
	union local_facts local;
	const struct buf *raw = NULL;

	if (has_ended(r))
		return;
	before_entry(r, m, obs->recv_ms, obs->wall_ms);
	if (obs->question == ASK_TARGET) {
		note_address(r, &obs->u.target->addr);
		note_name(r, obs->u.target->name);
	}
	copy.text = blotted(r, 0, obs->text);
	copy.arg = blotted(r, 1, obs->arg);
	if (obs->question == ASK_ACTION) {
		action = blotted_action(r, obs->u.action);
		copy.u.action = &action;
	}
	if (obs->question == ASK_ENDPOINT) {
		endpoint = *obs->u.endpoint;
		blot(r, endpoint.spec.addr.host, strlen(endpoint.spec.addr.host));
		blot(r, endpoint.spec.master, strlen(endpoint.spec.master));
		blot(r, endpoint.run_id, strlen(endpoint.run_id));
		copy.u.endpoint = &endpoint;
	}
	if (local_fields(obs->question)) {
		local = blotted_local(r, local_fields(obs->question), *obs->u.local);
		copy.u.local = &local;
	}
	if (obs->raw) {
		take_reply(r, obs->question, obs->raw);
		raw = &r->raw;
	}
	entry_put_observation(r->entries, &copy, raw, &r->chunk);
}

void recorder_tick(struct recorder *r, const struct model *m, int64_t now_ms, int64_t wall_ms)
{
	if (has_ended(r))
		return;
	before_entry(r, m, now_ms, wall_ms);
	entry_put_tick(r->entries, now_ms, wall_ms, &r->chunk);
}

void recorder_interval(struct recorder *r, int64_t interval_ms, int64_t now_ms)
{
	r->interval_ms = interval_ms;
	/* Before the first key frame: it comes along with that. */
	if (r->state_ms == 0 || has_ended(r))
		return;
	if (r->chunk.len == 0) {
		r->wall_ms += now_ms - r->first_ms;
		r->first_ms = r->last_ms = now_ms;
	}
	entry_put_interval(r->entries, now_ms, r->wall_ms + now_ms - r->first_ms, interval_ms,
			   &r->chunk);
	if (now_ms > r->last_ms) {
		r->last_wall_ms += now_ms - r->last_ms;
		r->last_ms = now_ms;
	}
}

/* --- the end --------------------------------------------------------------------------------- */

bool recorder_stop_reason(struct recorder *r, char *out, size_t size)
{
	return recording_writer_trouble(r->writer, out, size);
}

bool recorder_trouble(struct recorder *r, char *out, size_t size)
{
	char why[160];

	if (!recorder_stop_reason(r, why, sizeof(why)))
		return false;
	text_format(out, size, "recording stopped: %s", why);
	return true;
}

bool recorder_can_be_played(const struct recorder *r)
{
	return recording_writer_can_be_played(r->writer);
}

uint64_t recorder_bytes(struct recorder *r)
{
	return recording_writer_bytes(r->writer);
}

bool recorder_is_behind(struct recorder *r)
{
	return recording_writer_is_behind(r->writer);
}

void recorder_flush(struct recorder *r, const struct model *m)
{
	if (r->state_ms == 0 || has_ended(r))
		return;
	if (r->doubts != history_import_doubt_count(m))
		give_state(r, m, r->last_ms, r->last_wall_ms);
	give_chunk(r, m);
}

void recorder_last_state(struct recorder *r, const struct model *m)
{
	if (r->state_ms != 0 && !has_ended(r))
		give_state(r, m, r->last_ms, r->last_wall_ms);
}

void recorder_end(struct recorder *r)
{
	struct chunk_head h = { .type = CHUNK_END };
	struct buf nothing = BUF_INIT;

	if (r->ended || !r->writer)
		return;
	r->ended = true;
	give_entries(r);
	h.first_ms = r->last_ms;
	h.wall_ms = r->last_wall_ms;
	recording_writer_add(r->writer, &h, &nothing);
}

void recorder_discard(struct recorder *r)
{
	recording_writer_discard(r->writer);
}

void recorder_close(struct recorder *r, int timeout_ms)
{
	if (!r)
		return;
	recorder_end(r);
	recording_writer_close(r->writer, timeout_ms);
	entry_writer_free(r->entries);
	string_map_free(r->patterns);
	buf_free(&r->raw);
	buf_free(&r->chunk);
	free(r);
}
