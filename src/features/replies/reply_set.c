#include "features/replies/reply_set.h"

#include <stdlib.h>

#include "base/buf.h"
#include "base/mem.h"
#include "base/text.h"

#define MESSAGES_MAX_BYTES 65536

struct reply_slot *reply_set_obtain(struct reply_set *set, const struct endpoint *source,
				    enum question q, const char *arg)
{
	struct reply_slot added = {.source = *source, .question = q};

	for (size_t i = 0; i < set->count; i++) {
		struct reply_slot *slot = &set->slots[i];

		if (slot->question == q && endpoint_equal(&slot->source, source) &&
		    strcmp(slot->arg, arg) == 0)
			return slot;
	}
	text_format(added.arg, sizeof(added.arg), "%s", arg);
	*MEM_APPEND(set->slots, set->count, set->cap) = added;
	return &set->slots[set->count - 1];
}

void reply_set_clear(struct reply_set *set)
{
	for (size_t i = 0; i < set->count; i++) {
		free(set->slots[i].last.text);
		free(set->slots[i].previous.text);
		free(set->slots[i].error.text);
	}
	free(set->slots);
	set->slots = NULL;
	set->count = set->cap = set->omitted_groups = 0;
	set->trouble[0] = '\0';
}

bool reply_slot_wants(const struct reply_slot *slot, const struct observation *obs)
{
	if (slot->question == ASK_MESSAGE)
		return obs->question == ASK_MESSAGE;
	if (obs->question == ASK_LINK)
		return true;
	return obs->question == slot->question &&
	       (!slot->arg[0] || text_equal(slot->arg, obs->arg));
}

static void keep_newer(struct timed_text *kept, const char *text, int64_t at_ms)
{
	if (kept->text && at_ms < kept->at_ms)
		return;
	mem_replace(&kept->text, text);
	kept->at_ms = at_ms;
}

/* A Sentinel can publish several messages on one channel in a millisecond. */
static void add_message(struct reply_slot *slot, const char *text, int64_t at_ms)
{
	const char *earlier = slot->last.text ? slot->last.text : "";
	struct buf all = BUF_INIT;

	if (llabs(at_ms - slot->message_ms) > REPLY_CLOCK_ERROR_MS || strstr(earlier, text) ||
	    strlen(earlier) > MESSAGES_MAX_BYTES)
		return;
	buf_addf(&all, "%s%s", earlier, text);
	keep_newer(&slot->last, buf_str(&all), slot->message_ms);
	buf_free(&all);
}

void reply_slot_add(struct reply_slot *slot, const char *text, int64_t at_ms)
{
	if (slot->question == ASK_MESSAGE) {
		add_message(slot, text, at_ms);
		return;
	}
	if (slot->last.text && at_ms < slot->last.at_ms) {
		keep_newer(&slot->previous, text, at_ms);
		return;
	}
	if (slot->last.text && at_ms > slot->last.at_ms)
		keep_newer(&slot->previous, slot->last.text, slot->last.at_ms);
	keep_newer(&slot->last, text, at_ms);
}

void reply_slot_add_error(struct reply_slot *slot, const char *text, int64_t at_ms)
{
	keep_newer(&slot->error, text, at_ms);
}

void reply_slot_merge(struct reply_slot *slot, const struct reply_slot *other)
{
	if (other->previous.text)
		reply_slot_add(slot, other->previous.text, other->previous.at_ms);
	if (other->last.text)
		reply_slot_add(slot, other->last.text, other->last.at_ms);
	if (other->error.text)
		reply_slot_add_error(slot, other->error.text, other->error.at_ms);
}

bool reply_slot_has_failed(const struct reply_slot *slot)
{
	return slot->error.text && (!slot->last.text || slot->error.at_ms >= slot->last.at_ms);
}

bool reply_slot_needs_search(const struct reply_slot *slot)
{
	return !slot->is_searched && !slot->is_polled;
}
