/* The life of a tail: connect, check INFO, send PSYNC, read bytes. If the server closes a connection that has brought bytes,
 * the link comes back by itself, and the tail asks for the next byte. Anything else ends it. */
#include "config.h"

#include "net/tail.h"

#include <ev.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "base/text.h"
#include "net/link.h"
#include "net/reach.h"
#include "net/resolver.h"
#include "redis/info.h"

#define TIMEOUT_MS     5000
#define SPARE_FRACTION 16  /* 1/16 of the backlog must be left: writes go on until PSYNC arrives */
#define SILENCE_S      0.3 /* after REPLCONF GETACK: the server waits for its replicas */
#define AWAY_S         1.  /* the server has gone on by then */
#define WHY_BYTES      200

/* 65536 is no port, so Sentinels and redoubt do not list the tail as a replica. Libraries look
 * for no address with a "_" in it. */
#define NO_PORT "65536"
#define NAME    "redoubt_tail"

static const char getack[] = "*3\r\n$8\r\nREPLCONF\r\n$6\r\nGETACK\r\n$1\r\n*\r\n";
#define GETACK_LEN (sizeof(getack) - 1)

/* The purpose of a command. Its answer comes back with it. */
enum piece { PIECE_NAME, PIECE_INFO, PIECE_PSYNC };

/* The next step of the tail, which it takes when the timer fires. */
enum next { NEXT_LEAVE, NEXT_RETURN, NEXT_END };

struct tail {
	struct tail_config config;
	struct resolver *resolver;
	struct link *link;        /* NULL: away for a moment, or ended */
	char master[NAME_BYTES];  /* name of the set, by which credentials are found; "": none */
	int64_t offset, until;    /* offsets: next byte; first byte of another history */
	char server_id[ID_BYTES]; /* id of the server's history, by the INFO before PSYNC */
	bool heard;               /* this connection has brought bytes */
	size_t getack_matched;    /* how many bytes of `getack` the stream ends with */
	ev_timer timer;
	enum next next;
	char why[WHY_BYTES];
	bool handing, freed; /* freed within `data`: destroyed after it */
};

/* --- obstacles ---------------------------------------------------------------------------------- */

static const char *not_now(const struct info_facts *f)
{
	if (f->role == ROLE_MASTER && f->good_replicas != FACT_UNKNOWN)
		return "min-replicas-to-write is set, and it would be counted as a replica";
	/* A replica that acknowledges nothing counts as up to date then, and FAILOVER would hand over to it. */
	if (f->role == ROLE_MASTER && f->master_repl_offset <= 0)
		return "the server has written nothing yet";
	if (f->role == ROLE_REPLICA && f->master_link_up != 1)
		return "the server is a replica that is not linked to its master";
	if (strcmp(f->paused_reason, "shutdown_in_progress") == 0)
		return "the server is shutting down";
	if (f->failover_state[0] != '\0' && strcmp(f->failover_state, "no-failover") != 0)
		return "the server is handing over to a replica";
	return NULL;
}

/* Returns the first byte that is no longer of this history: replication.c:masterTryPartialResynchronization.
 * 0: the server has nothing of it. */
static int64_t history_end(const struct info_facts *f, const char *replid)
{
	if (replid[0] == '\0')
		return 0;
	if (strcmp(f->replid, replid) == 0)
		return INT64_MAX;
	return strcmp(f->replid2, replid) == 0 && f->second_repl_offset > 0 ? f->second_repl_offset
									    : 0;
}

static const char *not_there(const struct info_facts *f, int64_t offset, double rate)
{
	int64_t first = f->backlog_first_byte_offset, len = f->backlog_histlen_bytes;
	int64_t size = f->backlog_size_bytes, room;

	if (f->backlog_active != 1 || first == FACT_UNKNOWN || len == FACT_UNKNOWN || size <= 0)
		return "the server has no backlog";
	if (offset < first)
		return "the server's backlog begins after that byte";
	if (offset > first + len)
		return "the server has not come to that byte";
	room = offset - first + (size > len ? size - len : 0);
	if ((double)room < (double)size / SPARE_FRACTION + (rate > 0 ? rate : 0))
		return "the server's backlog is about to lose that byte";
	return NULL;
}

/* Returns why the server cannot be followed from this byte on; NULL: it can. rate: bytes a second. */
static const char *obstacle(const struct info_facts *f, const char *replid, int64_t offset,
			    double rate)
{
	int64_t end = history_end(f, replid);
	const char *why = not_now(f);

	if (why)
		return why;
	if (end == 0)
		return "the server has another history by now";
	if (offset >= end)
		return "the server went on with another history before that byte";
	return not_there(f, offset, rate);
}

bool tail_is_possible(const struct node *n, const char *replid, int64_t offset, char *why,
		      size_t size)
{
	const char *text = obstacle(&n->info, replid, offset, n->repl_rate_bytes_s);

	snprintf(why, size, "%s", text ? text : "");
	return !text;
}

/* --- the end ------------------------------------------------------------------------------------ */

static void hang_up(struct tail *t)
{
	ev_timer_stop(t->config.loop, &t->timer);
	link_free(t->link);
	t->link = NULL;
}

static void wait_for(struct tail *t, enum next next, double seconds)
{
	ev_timer_stop(t->config.loop, &t->timer);
	ev_timer_set(&t->timer, seconds, 0.);
	t->next = next;
	ev_now_update(t->config.loop);
	ev_timer_start(t->config.loop, &t->timer);
}

/* Ends the tail. Its owner is told later, from the loop, where it can do anything, such as free the tail. */
static void finish(struct tail *t, const char *why)
{
	if (!t->link && t->next == NEXT_END)
		return;
	hang_up(t);
	snprintf(t->why, sizeof(t->why), "%s", why);
	wait_for(t, NEXT_END, 0.);
}

static void finish_in_its_words(struct tail *t, const char *what, const struct reply *reply)
{
	char why[WHY_BYTES];
	int len = snprintf(why, sizeof(why), "%s", what);

	text_clean(why + len, sizeof(why) - (size_t)len, reply->str, reply->len);
	finish(t, why);
}

/* --- from a connection to the stream ------------------------------------------------------------ */

static void ask(struct tail *t, enum piece piece, int argc, const char *const *argv)
{
	if (!link_ask_argv(t->link, argc, argv, piece))
		finish(t, "its connection was lost");
}

/* Says what the tail is. With "capa eof" most servers delay a full copy, so closing the connection
 * cancels one that is not wanted. */
bool tail_send_name(struct link *l, uint32_t tag)
{
	const char *const name[] = {"REPLCONF", "listening-port", NO_PORT, "ip-address",
				    NAME,       "capa",           "eof",   "capa",
				    "psync2"};

	return link_ask_argv(l, (int)(sizeof(name) / sizeof(*name)), name, tag);
}

static void introduce(struct tail *t)
{
	const char *const info[] = {"INFO"};

	if (tail_send_name(t->link, PIECE_NAME))
		ask(t, PIECE_INFO, 1, info);
	else
		finish(t, "its connection was lost");
}

/* Checks INFO right before PSYNC, so that as little as possible can change in between. */
static void take_info(struct tail *t, const struct reply *reply)
{
	const struct node *n = model_node(t->config.model, t->config.node_id);
	char offset[24];
	const char *const psync[] = {"PSYNC", t->config.replid, offset};
	const char *why = "the server's INFO is none";
	struct info_facts facts = {0};

	info_reset(&facts);
	if (reply->type == REPLY_STRING && info_parse(&facts, reply->str, reply->len))
		why = obstacle(&facts, t->config.replid, t->offset, n ? n->repl_rate_bytes_s : 0);
	t->until = history_end(&facts, t->config.replid);
	memcpy(t->server_id, facts.replid, sizeof(t->server_id));
	info_done(&facts);
	if (why) {
		finish(t, why);
		return;
	}
	snprintf(offset, sizeof(offset), "%lld", (long long)t->offset);
	ask(t, PIECE_PSYNC, 3, psync);
}

/* Checks the answer to PSYNC: "CONTINUE", with the id of the server's history or without it. */
static void take_answer(struct tail *t, const struct reply *reply)
{
	static const char word[] = "CONTINUE ";
	const size_t len = sizeof(word) - 1;
	const bool alone = reply_is(reply, "CONTINUE");

	if (!alone && (reply->type != REPLY_STATUS || strncmp(reply->str, word, len) != 0))
		finish_in_its_words(t, "the server does not continue: ", reply);
	else if (!alone && strcmp(reply->str + len, t->server_id) != 0)
		finish(t, "the server has another history by now");
	else
		link_take_bytes(t->link);
}

static void on_reply(struct link *l, enum question q, const char *arg, uint32_t tag,
		     const struct reply *reply, enum answer failure, int64_t sent_us,
		     int64_t recv_us, void *owner)
{
	struct tail *t = owner;

	(void)l;
	(void)q;
	(void)arg;
	(void)failure;
	(void)sent_us;
	(void)recv_us;
	if (!reply) /* on_state says why */
		return;
	if (reply->type == REPLY_ERROR)
		finish_in_its_words(t, "the server refuses: ", reply);
	else if (tag == PIECE_INFO)
		take_info(t, reply);
	else if (tag == PIECE_PSYNC)
		take_answer(t, reply);
}

static void on_state(struct link *l, enum link_state state, enum server_error error,
		     const char *reason, void *owner)
{
	struct tail *t = owner;

	(void)l;
	(void)error;
	if (state == LINK_UP) {
		introduce(t);
	} else if (state == LINK_LOST && t->heard) {
		t->heard = false;
		ev_timer_stop(t->config.loop, &t->timer);
	} else if (state >= LINK_FAILED) {
		finish(t, reason ? reason : "its connection was lost");
	}
}

/* --- the stream --------------------------------------------------------------------------------- */

/* True if the stream ends with REPLCONF GETACK, the last thing that a server sends before it waits for its replicas. */
static bool ends_with_getack(struct tail *t, const char *data, size_t len)
{
	size_t matched = len < GETACK_LEN ? t->getack_matched : 0;

	for (size_t i = len < GETACK_LEN ? 0 : len - GETACK_LEN; i < len; i++) {
		if (matched == GETACK_LEN || data[i] != getack[matched])
			matched = 0;
		if (data[i] == getack[matched])
			matched++;
	}
	t->getack_matched = matched;
	return matched == GETACK_LEN;
}

static void destroy(struct tail *t)
{
	hang_up(t);
	resolver_free(t->resolver);
	free(t);
}

static void on_bytes(struct link *l, const char *data, size_t len, void *owner)
{
	struct tail *t = owner;
	bool wanted;

	(void)l;
	if ((int64_t)len > t->until - t->offset)
		len = (size_t)(t->until - t->offset);
	t->heard = true;
	t->offset += (int64_t)len;
	t->handing = true;
	wanted = t->config.data(data, len, t->config.owner);
	t->handing = false;
	if (t->freed)
		destroy(t);
	else if (!wanted)
		hang_up(t);
	else if (t->offset == t->until)
		finish(t, "the server went on with another history");
	else if (ends_with_getack(t, data, len))
		wait_for(t, NEXT_LEAVE, SILENCE_S);
	else
		ev_timer_stop(t->config.loop, &t->timer);
}

/* --- the interface ------------------------------------------------------------------------------ */

static const char *master_of(void *owner)
{
	const struct tail *t = owner;

	return t->master[0] != '\0' ? t->master : NULL;
}

static void dial(struct tail *t)
{
	const struct tail_config *c = &t->config;
	const struct node *n = model_node(c->model, c->node_id);
	const struct group *g = n ? model_group(c->model, n->group_id) : NULL;
	struct link_config config = {
	    .loop = c->loop,
	    .resolver = t->resolver,
	    .timeout_ms = TIMEOUT_MS,
	    .callbacks = {.state = on_state,
			  .reply = on_reply,
			  .bytes = on_bytes,
			  .master = master_of},
	    .owner = t,
	};

	if (!n) {
		finish(t, "the server is no longer known");
		return;
	}
	snprintf(t->master, sizeof(t->master), "%s", g ? g->name : "");
	reach_data_node(c->model, n, c->profiles, c->profile_count, &config);
	t->heard = false;
	t->getack_matched = 0;
	t->link = link_new(&config);
}

static void on_timer(struct ev_loop *loop, ev_timer *w, int events)
{
	struct tail *t = w->data;

	(void)loop;
	(void)events;
	switch (t->next) {
	case NEXT_LEAVE:
		hang_up(t);
		wait_for(t, NEXT_RETURN, AWAY_S);
		break;
	case NEXT_RETURN:
		dial(t);
		break;
	case NEXT_END:
		t->config.ended(t->why, t->config.owner);
		break;
	}
}

struct tail *tail_new(const struct tail_config *config)
{
	struct tail *t = mem_alloc(sizeof(*t));

	t->config = *config;
	t->offset = config->offset;
	t->resolver = resolver_new(config->loop);
	ev_timer_init(&t->timer, on_timer, 0., 0.);
	t->timer.data = t;
	dial(t);
	return t;
}

int64_t tail_offset(const struct tail *t)
{
	return t->offset;
}

void tail_free(struct tail *t)
{
	if (t && t->handing)
		t->freed = true;
	else if (t)
		destroy(t);
}
