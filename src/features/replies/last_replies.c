#include "features/replies/last_replies.h"

#include <stdlib.h>

#include "base/mem.h"
#include "io/recording/reply_cache.h"
#include "io/redis/reply.h"
#include "features/replies/reply_text.h"

#define INFO_MAX_BYTES    262144
#define MESSAGES          512
#define MESSAGE_MAX_BYTES 2048
#define SPARE_SERVERS     64 /* servers that have left are removed once in so many ids */

struct packed_info {
	const struct buf *pattern; /* NULL: there is no reply */
	struct buf bytes;
	int64_t at_ms;
};

struct server {
	struct packed_info full, brief;
};

struct message {
	uint32_t node_id;
	int64_t at_ms;
	struct buf resp;
};

struct last_replies {
	struct server *servers; /* by node id */
	size_t server_count, server_cap;
	struct reply_patterns full_patterns, brief_patterns;
	struct buf scratch;
	struct message messages[MESSAGES]; /* a ring */
	size_t message_count;
};

struct last_replies *last_replies_new(void)
{
	return mem_alloc(sizeof(struct last_replies));
}

/* Without a model, removes all servers. */
static void remove_departed(struct last_replies *r, const struct model *m)
{
	for (uint32_t id = 0; id < r->server_count; id++) {
		if (m && model_node(m, id) && model_node_resolve(m, id) == id)
			continue;
		buf_free(&r->servers[id].full.bytes);
		buf_free(&r->servers[id].brief.bytes);
		r->servers[id] = (struct server){0};
	}
}

void last_replies_free(struct last_replies *r)
{
	if (!r)
		return;
	remove_departed(r, NULL);
	free(r->servers);
	for (size_t i = 0; i < MESSAGES; i++)
		buf_free(&r->messages[i].resp);
	reply_patterns_clear(&r->full_patterns);
	reply_patterns_clear(&r->brief_patterns);
	buf_free(&r->scratch);
	free(r);
}

static struct server *obtain_server(struct last_replies *r, const struct model *m, uint32_t node_id)
{
	if (node_id >= r->server_count &&
	    (node_id + 1) / SPARE_SERVERS > r->server_count / SPARE_SERVERS)
		remove_departed(r, m);
	while (r->server_count <= node_id)
		*MEM_APPEND(r->servers, r->server_count, r->server_cap) = (struct server){0};
	return &r->servers[node_id];
}

static void pack(struct last_replies *r, struct reply_patterns *patterns, struct packed_info *info,
		 const struct observation *obs)
{
	const struct buf text = {.data = (char *)obs->raw->str, .len = obs->raw->len};

	buf_reset(&r->scratch);
	if (info->pattern)
		reply_cache_pack(info->pattern, &text, &r->scratch);
	/* A reply that outgrows its room, as after a change of role, may fit another pattern. */
	if (r->scratch.len >= info->bytes.cap) {
		info->pattern = reply_patterns_choose(patterns, &text);
		buf_reset(&r->scratch);
		reply_cache_pack(info->pattern, &text, &r->scratch);
		info->bytes.cap = r->scratch.len + r->scratch.len / 4 + 1;
		info->bytes.data = mem_realloc(info->bytes.data, info->bytes.cap);
	}
	buf_reset(&info->bytes);
	buf_add(&info->bytes, buf_str(&r->scratch), r->scratch.len);
	info->at_ms = obs->recv_ms;
}

static void add_message(struct last_replies *r, const struct observation *obs)
{
	struct message *message = &r->messages[r->message_count++ % MESSAGES];

	message->node_id = obs->node_id;
	message->at_ms = obs->recv_ms;
	buf_reset(&message->resp);
	reply_encode(obs->raw, NULL, NULL, &message->resp);
	if (message->resp.len > MESSAGE_MAX_BYTES)
		buf_free(&message->resp);
}

void last_replies_add(struct last_replies *r, const struct model *m, const struct observation *obs)
{
	if (obs->raw && obs->question == ASK_MESSAGE)
		add_message(r, obs);
	if (!obs->raw || obs->raw->type != REPLY_STRING || obs->raw->len > INFO_MAX_BYTES)
		return;
	if (obs->question == ASK_INFO)
		pack(r, &r->full_patterns, &obtain_server(r, m, obs->node_id)->full, obs);
	if (obs->question == ASK_INFO_BRIEF)
		pack(r, &r->brief_patterns, &obtain_server(r, m, obs->node_id)->brief, obs);
}

static const struct packed_info *info_for(const struct last_replies *r,
					  const struct reply_slot *slot)
{
	if (slot->node_id >= r->server_count)
		return NULL;
	if (slot->question == ASK_INFO)
		return &r->servers[slot->node_id].full;
	return slot->question == ASK_INFO_BRIEF ? &r->servers[slot->node_id].brief : NULL;
}

void last_replies_fill(const struct last_replies *r, struct reply_slot *slot, int64_t until_ms,
		       text_edit *mask, void *owner)
{
	const struct packed_info *info = info_for(r, slot);
	struct buf text = BUF_INIT;

	for (size_t i = 0; slot->question == ASK_MESSAGE && i < MESSAGES; i++) {
		const struct message *message = &r->messages[i];

		if (message->node_id == slot->node_id && message->at_ms == slot->message_ms)
			reply_text_store_encoded(slot, &message->resp, message->at_ms, mask, owner);
	}
	if (!info || !info->pattern || info->at_ms > until_ms)
		return;
	reply_cache_unpack(info->pattern, &info->bytes, &text);
	const struct reply reply = {.type = REPLY_STRING, .str = buf_str(&text), .len = text.len};
	const struct observation obs = {
	    .question = slot->question, .recv_ms = info->at_ms, .raw = &reply};

	reply_text_store(slot, &obs, mask, owner);
	buf_free(&text);
}
