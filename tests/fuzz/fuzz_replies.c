/* The Replies screen, from a server's bytes to its lines and the clipboard. The first two bytes
 * choose the command and the width; the replies after them come from two servers in turn. */
#include "config.h"

#include "fuzz.h"
#include "io/redis/reply.h"
#include "features/replies/reply_text.h"
#include "features/replies/replies_private.h"

static const enum question questions[] = {
    ASK_INFO,          ASK_SENTINEL_MASTERS, ASK_SENTINEL_REPLICAS, ASK_SENTINEL_CKQUORUM,
    ASK_CLUSTER_NODES, ASK_MESSAGE};
static const struct endpoint servers[] = {{1, "a"}, {2, "b"}};

static void store_replies(struct reply_set *set, enum question q, const struct fuzz_input *in)
{
	struct reply_reader *reader = reader_new();
	struct observation obs = {.question = q};

	reply_set_obtain(set, &servers[0], ASK_INFO, "+set");
	reader_feed(reader, (const char *)in->data, in->left);
	for (; reader_next(reader, &obs.raw) == 1; obs.recv_ms++)
		reply_text_store(reply_set_obtain(set, &servers[obs.recv_ms % 2], q, "+set"), &obs,
				 NULL, NULL);
	reader_free(reader);
}

void fuzz_replies(const uint8_t *data, size_t size)
{
	struct fuzz_input in = {data, size};
	enum question q = questions[fuzz_below(&in, sizeof(questions) / sizeof(questions[0]))];
	struct model *m = model_new(16);
	const struct view_context c = {.model = m};
	struct view *v = view_new(&replies_view);
	struct replies *r = replies_of(v);
	struct buf copied = BUF_INIT;

	r->width = 1 + (int)fuzz_byte(&in);
	replies_view_open(v, &(struct evidence){{.server = servers[0]}, q, ""});
	store_replies(&r->set, q, &in);
	view_rebuild(v, &c);
	FUZZ_ASSERT(v->list.count == r->line_count);
	for (size_t i = 0; i < r->line_count; i++)
		for (const struct reply_piece *piece = r->lines[i].pieces; piece;
		     piece = piece->next)
			FUZZ_CLEAN_TEXT(piece->text);
	replies_view.copy(v, &c, &copied);
	for (const char *at = buf_str(&copied), *end = at + copied.len; at < end;
	     at = text_next_line(at, end))
		FUZZ_ASSERT(fuzz_is_clean(at, strcspn(at, "\n")));
	buf_free(&copied);
	view_free(v);
	model_free(m);
}
