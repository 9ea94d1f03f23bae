#include "io/recording/keyframe_search.h"

#include <string.h>

#include "io/recording/recording.h"

#define NEXT_FIELD 1 /* the tag of a field that directly follows the previous one */

/* An endpoint is stored as its port, unless that is 0, and then its host (keyframe_wire.c). */
static bool has_bytes_of(const struct buf *frame, uint16_t port, const char *text)
{
	struct buf wanted = BUF_INIT;

	if (port != 0) {
		varint_put_signed(&wanted, port);
		varint_put(&wanted, NEXT_FIELD);
	}
	string_put(&wanted, text, strlen(text));
	bool is_found = memmem(frame->data, frame->len, wanted.data, wanted.len) != NULL;

	buf_free(&wanted);
	return is_found;
}

bool keyframe_may_mention(const struct buf *frame, const struct model *m)
{
	FOR_EACH_DEPLOYMENT(d, m)
		if (d->named && has_bytes_of(frame, 0, d->name))
			return true;
	FOR_EACH_MODEL_NODE(n, m)
		if (has_bytes_of(frame, n->addr.port, n->addr.host))
			return true;
	return false;
}
