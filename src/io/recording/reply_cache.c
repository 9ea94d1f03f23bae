#include "config.h"
#include "io/recording/reply_cache.h"

#include <string.h>

#include "io/recording/recording.h"
#include "io/recording/recording_delta.h"

#define FEW_BYTES 100 /* not worth a pattern */

static size_t rest_of_line(const char *at, const char *end)
{
	const char *newline = memchr(at, '\n', (size_t)(end - at));

	return (size_t)((newline ? newline + 1 : end) - at);
}

/* Stops when out has more than `most` bytes. Returns how much of the reply they had room for. */
static size_t pack_within(const struct buf *pattern, const struct buf *reply, size_t most,
			  struct buf *out)
{
	const char *like = buf_str(pattern), *like_end = like + pattern->len;
	const char *at = buf_str(reply), *end = at + reply->len;

	while (at < end) {
		size_t same = equal_bytes(like, (size_t)(like_end - like), at, (size_t)(end - at));
		size_t left_out = rest_of_line(like + same, like_end);
		size_t instead = rest_of_line(at + same, end);

		varint_put(out, same);
		varint_put(out, left_out);
		string_put(out, at + same, instead);
		if (out->len > most)
			break;
		like += same + left_out;
		at += same + instead;
	}
	return reply->len - (size_t)(end - at);
}

void reply_cache_pack(const struct buf *pattern, const struct buf *reply, struct buf *out)
{
	pack_within(pattern, reply, SIZE_MAX, out);
}

void reply_cache_unpack(const struct buf *pattern, const struct buf *packed, struct buf *out)
{
	const char *like = buf_str(pattern), *at = buf_str(packed), *end = at + packed->len;
	const char *instead;
	uint64_t same, left_out;
	size_t len;

	while (varint_get(&at, end, &same) && varint_get(&at, end, &left_out) &&
	       string_get(&at, end, &instead, &len)) {
		buf_add(out, like, (size_t)same);
		buf_add(out, instead, len);
		like += same + left_out;
	}
}

const struct buf *reply_patterns_choose(struct reply_patterns *p, const struct buf *reply)
{
	struct buf packed = BUF_INIT, *best = NULL;
	size_t farthest = 0, enough = reply->len / 4 + FEW_BYTES;

	for (size_t i = p->count; i-- > 0 && (!best || farthest < reply->len);) {
		size_t reached;

		buf_reset(&packed);
		reached = pack_within(&p->items[i], reply, enough, &packed);
		if (!best || reached > farthest) {
			farthest = reached;
			best = &p->items[i];
		}
	}
	buf_free(&packed);
	if ((!best || farthest < reply->len) && p->count < REPLY_PATTERNS_MAX) {
		best = &p->items[p->count++];
		buf_add(best, reply->data, reply->len);
	}
	return best;
}

void reply_patterns_clear(struct reply_patterns *p)
{
	while (p->count > 0)
		buf_free(&p->items[--p->count]);
}
