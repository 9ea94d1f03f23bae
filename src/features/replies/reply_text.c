#include "features/replies/reply_text.h"

#include <inttypes.h>

#include "base/hash.h"
#include "base/mem.h"
#include "base/span.h"
#include "io/redis/bus_secret.h"
#include "io/redis/error_words.h"
#include "io/redis/reply.h"
#include "io/redis/sentinel.h"

#define TEXT_MAX_BYTES ((size_t)2 * 1024 * 1024)
#define ESCAPE_BYTES   4 /* "\x1b" */

struct converter {
	text_edit *mask;
	void *owner;
	struct buf masked, text;
	bool is_cut;
};

/* The result is valid until the next call. */
static struct span masked(struct converter *c, const char *data, size_t len)
{
	buf_reset(&c->masked);
	buf_add(&c->masked, data, len);
	if (c->mask)
		c->mask(c->owner, c->masked.data, len);
	return (struct span){buf_str(&c->masked), len};
}

static void add_clean(struct converter *c, struct span s)
{
	struct buf *out = &c->text;
	size_t room = s.len * ESCAPE_BYTES + 1;

	c->is_cut |= out->len + s.len > TEXT_MAX_BYTES;
	if (c->is_cut)
		return;
	out->data = mem_grow(out->data, &out->cap, out->len + room, 1);
	out->len += text_clean(out->data + out->len, room, s.at, s.len);
}

/* A short hash replaces a word that is no error code, so that the counters can still be compared. */
static void add_error_counter(struct converter *c, struct span line)
{
	struct span value = {line.at + strlen(ERROR_COUNTER_PREFIX),
			     line.len - strlen(ERROR_COUNTER_PREFIX)};
	struct span word = span_cut(&value, ':');
	uint64_t hash = HASH_INIT;

	if (error_word_is_code(word) || span_is(word, ERROR_WORD_HIDDEN)) {
		add_clean(c, line);
		return;
	}
	for (size_t i = 0; i < word.len; i++)
		hash = hash_add(hash, (unsigned char)word.at[i]);
	buf_addf(&c->text, ERROR_COUNTER_PREFIX "(hidden %04x):", (unsigned)(hash & UINT16_MAX));
	add_clean(c, value);
}

static void add_lines(struct converter *c, struct span rest)
{
	while (rest.len > 0 && !c->is_cut) {
		struct span line = span_cut(&rest, '\n');

		if (line.len > 0 && line.at[line.len - 1] == '\r')
			line.len--;
		if (span_starts_with(line, ERROR_COUNTER_PREFIX))
			add_error_counter(c, line);
		else
			add_clean(c, line);
		buf_addch(&c->text, '\n');
	}
}

static void add_value(struct converter *c, const struct reply *r)
{
	if (r->str)
		add_clean(c, masked(c, r->str, r->len));
	else if (r->type == REPLY_INTEGER)
		buf_addf(&c->text, "%" PRId64, r->integer);
	else
		buf_addstr(&c->text, r->type == REPLY_NIL ? "(nil)" : "(array)");
}

static void add_entry(struct converter *c, const struct reply *entry)
{
	if (entry->type != REPLY_ARRAY)
		add_value(c, entry);
	for (size_t i = 0; i < entry->element_count && !c->is_cut; i++) {
		add_value(c, entry->elements[i]);
		buf_addch(&c->text, i % 2 == 0 ? ':' : '\n');
	}
	buf_addch(&c->text, '\n');
}

static void add_reply(struct converter *c, const struct reply *r)
{
	if (r->str)
		add_lines(c, masked(c, r->str, r->len));
	else if (r->type != REPLY_ARRAY)
		add_value(c, r);
	for (size_t i = 0; i < r->element_count && !c->is_cut; i++)
		add_entry(c, r->elements[i]);
	if (c->is_cut)
		buf_addstr(&c->text, "\n(redoubt omits the rest of this reply)\n");
}

static void store_message(struct converter *c, struct reply_slot *slot, const struct reply *r,
			  int64_t at_ms)
{
	char setting[SENTINEL_SET_BYTES];
	struct span payload;

	if (r->element_count != 3 || !reply_is(r->elements[1], slot->arg) || !r->elements[2]->str)
		return;
	payload = (struct span){r->elements[2]->str, r->elements[2]->len};
	if (reply_is(r->elements[1], "+set"))
		payload =
		    (struct span){setting, sentinel_set_mask(setting, payload.at, payload.len)};
	add_clean(c, masked(c, payload.at, payload.len));
	buf_addch(&c->text, '\n');
	reply_slot_add(slot, buf_str(&c->text), at_ms);
}

/* Returns NULL if the observation reports no failure. */
static const char *failure_of(const struct observation *obs)
{
	if (obs->question == ASK_LINK)
		return !obs->u.link->events && obs->u.link->state >= LINK_FAILED ? obs->text : NULL;
	return obs->answer == ANSWER_TIMEOUT ? "no reply in time" : "connection lost";
}

static void store(struct converter *c, struct reply_slot *slot, const struct observation *obs)
{
	const struct reply *r = obs->raw;
	const char *failure = r ? NULL : failure_of(obs);

	if (failure) {
		add_clean(c, masked(c, failure, strlen(failure)));
		reply_slot_add_error(slot, buf_str(&c->text), obs->recv_ms);
	}
	if (!r)
		return;
	if (slot->question == ASK_MESSAGE) {
		store_message(c, slot, r, obs->recv_ms);
	} else if (r->type == REPLY_ERROR) {
		buf_addstr(&c->text, "(error) ");
		add_value(c, r);
		if (text_starts_with(r->str,
				     "NOQUORUM")) /* a result, which replaces an earlier OK */
			reply_slot_add(slot, buf_str(&c->text), obs->recv_ms);
		else
			reply_slot_add_error(slot, buf_str(&c->text), obs->recv_ms);
	} else {
		add_reply(c, r);
		reply_slot_add(slot, buf_str(&c->text), obs->recv_ms);
	}
}

void reply_text_store(struct reply_slot *slot, const struct observation *obs, text_edit *mask,
		      void *owner)
{
	struct converter c = {.mask = mask, .owner = owner};

	store(&c, slot, obs);
	buf_free(&c.masked);
	buf_free(&c.text);
}

void reply_text_store_encoded(struct reply_slot *slot, const struct buf *resp, int64_t at_ms,
			      text_edit *mask, void *owner)
{
	struct observation obs = {.question = slot->question, .recv_ms = at_ms};
	struct reply_reader *reader = reader_new();

	reader_feed(reader, buf_str(resp), resp->len);
	if (reader_next(reader, &obs.raw) == 1) {
		bus_secret_hide(obs.question,
				(struct reply *)obs.raw); /* older recordings have it */
		reply_text_store(slot, &obs, mask, owner);
	}
	reader_free(reader);
}
