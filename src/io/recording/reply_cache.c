#include "base/text.h"
#include "io/recording/reply_cache.h"

#include "io/recording/recording.h"
#include "io/recording/recording_delta.h"

#define SMALL_DELTA_BYTES 100 /* a delta this small never justifies a new pattern */

static size_t rest_of_line(const char *at, const char *end)
{
	return (size_t)(text_next_line(at, end) - at);
}

/* Stops when `out` exceeds `limit` bytes. Returns how many bytes of the reply fit within the
 * limit. */
static size_t pack_within(const struct buf *pattern, const struct buf *reply, size_t limit,
			  struct buf *out)
{
	const char *base = buf_str(pattern), *base_end = base + pattern->len;
	const char *at = buf_str(reply), *end = at + reply->len;

	while (at < end) {
		size_t same = equal_bytes(base, (size_t)(base_end - base), at, (size_t)(end - at));
		size_t skipped = rest_of_line(base + same, base_end);
		size_t replacement = rest_of_line(at + same, end);

		varint_put(out, same);
		varint_put(out, skipped);
		string_put(out, at + same, replacement);
		if (out->len > limit)
			break;
		base += same + skipped;
		at += same + replacement;
	}
	return reply->len - (size_t)(end - at);
}

void reply_cache_pack(const struct buf *pattern, const struct buf *reply, struct buf *out)
{
	pack_within(pattern, reply, SIZE_MAX, out);
}

void reply_cache_unpack(const struct buf *pattern, const struct buf *packed, struct buf *out)
{
	const char *base = buf_str(pattern), *at = buf_str(packed), *end = at + packed->len;
	const char *replacement;
	uint64_t same, skipped;
	size_t len;

	while (varint_get(&at, end, &same) && varint_get(&at, end, &skipped) &&
	       string_get(&at, end, &replacement, &len)) {
		buf_add(out, base, (size_t)same);
		buf_add(out, replacement, len);
		base += same + skipped;
	}
}

const struct buf *reply_patterns_choose(struct reply_patterns *p, const struct buf *reply)
{
	struct buf packed = BUF_INIT, *best = NULL;
	size_t farthest = 0, max_delta = reply->len / 4 + SMALL_DELTA_BYTES;

	for (size_t i = p->count; i-- > 0 && (!best || farthest < reply->len);) {
		size_t reached;

		buf_reset(&packed);
		reached = pack_within(&p->items[i], reply, max_delta, &packed);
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
