/* The life of a tail: connect, check INFO, send PSYNC, read bytes. If the server closes a working connection, the tail
 * reconnects at once and requests the next byte. Anything else ends it. */
#include "config.h"

#include "io/net/tail.h"

#include <ev.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/clock.h"
#include "base/mem.h"
#include "base/text.h"
#include "model/server_config.h"
#include "io/net/link_route.h"
#include "io/net/resolver.h"
#include "io/redis/info.h"

#define TIMEOUT_MS     5000
#define SPARE_FRACTION 16   /* 1/16 of the backlog is left for bursts */
#define JITTER_S       0.03 /* PSYNC may take this much longer than INFO did */
#define FORK_JITTER_S  0.25 /* the same, where a late PSYNC causes a fork at once */
#define PSYNC_S        2.   /* the default repl-diskless-sync-delay ends after 4 to 5 s */
#define SILENCE_S      0.3  /* after REPLCONF GETACK: the server waits for its replicas */
#define AWAY_S         1.   /* the server has gone on by then */
#define CHECK_S        0.1
#define KEEP_ALIVE_MS  900
#define WORKING_MS     1000 /* a connection that lasted so long was working, even without bytes */
#define WHY_BYTES      WITH_ADDRESSES(1, 200)

#define COUNTED "min-replicas-to-write is set, and it would be counted as a replica"

/* 65536 is no port, so Sentinels and redoubt do not list the tail as a replica. Libraries look
 * for no address with a "_" in it. */
#define NO_PORT "65536"
#define NAME    "redoubt_tail"

static const char getack[] = "*3\r\n$8\r\nREPLCONF\r\n$6\r\nGETACK\r\n$1\r\n*\r\n";
#define GETACK_LEN (sizeof(getack) - 1)

/* The purpose of a command. Its answer comes back with it. */
enum piece { PIECE_NAME, PIECE_INFO, PIECE_PSYNC, PIECE_PING };

/* The next step of the tail, which it takes when the timer fires. */
enum next { NEXT_LEAVE, NEXT_RETURN, NEXT_INFO, NEXT_ABANDON, NEXT_END };

struct tail {
	struct tail_config config;
	struct resolver *resolver;
	struct link *link;        /* NULL: away for a moment, or ended */
	char master[NAME_BYTES];  /* name of the set, by which credentials are found; "": none */
	int64_t offset, until;    /* offsets: next byte; first byte of another history */
	char server_id[ID_BYTES]; /* id of the server's history, by the INFO before PSYNC */
	bool heard;               /* this connection has brought bytes */
	size_t getack_matched;    /* how many bytes of `getack` the stream ends with */
	int64_t started_ms;
	int64_t attached_ms; /* when this connection got +CONTINUE; 0: it has not */
	int64_t alive_ms;    /* when the last newline or PING was sent */
	ev_timer timer, check;
	enum next next;
	char why[WHY_BYTES];
	bool handing, freed; /* freed within `data`: destroyed after it */
};

/* --- obstacles ---------------------------------------------------------------------------------- */

static bool counts_replicas(const struct info_facts *f)
{
	return f->role == ROLE_MASTER && f->good_replicas != FACT_UNKNOWN;
}

static const char *not_now(const struct info_facts *f)
{
	if (counts_replicas(f))
		return COUNTED;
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

static bool forks_at_once(const struct node *n)
{
	bool is_known;
	int64_t is_diskless = server_config_of(n, CONFIG_DISKLESS, &is_known);

	return is_known ? is_diskless == 0 : !node_version_from(n, 7, 0);
}

/* Returns bytes per second. A burst may be newer than the model's rate. */
static double write_rate(const struct node *n, const struct info_facts *f)
{
	int64_t elapsed_ms = clock_mono_ms() - n->info_at_ms;
	double rate = n->repl_rate_bytes_s > 0 ? n->repl_rate_bytes_s : 0, recent;

	if (n->info_at_ms == 0 || n->info.master_repl_offset == FACT_UNKNOWN ||
	    f->master_repl_offset == FACT_UNKNOWN || strcmp(n->info.replid, f->replid) != 0)
		return rate;
	recent = (double)(f->master_repl_offset - n->info.master_repl_offset) * 1000. /
		 (double)(elapsed_ms > 200 ? elapsed_ms : 200);
	return recent > rate ? recent : rate;
}

/* Returns the first byte that is still in the backlog when PSYNC arrives, one round trip after that INFO. */
static int64_t earliest_byte(const struct node *n, const struct info_facts *f, int64_t rtt_us)
{
	int64_t unused = f->backlog_size_bytes - f->backlog_histlen_bytes;
	double seconds = 1.5 * (double)rtt_us / 1e6 + (forks_at_once(n) ? FORK_JITTER_S : JITTER_S);
	double margin = (double)f->backlog_size_bytes / SPARE_FRACTION +
			write_rate(n, f) * seconds - (double)(unused > 0 ? unused : 0);

	if (margin > (double)f->backlog_histlen_bytes) /* not even the next byte is safe */
		margin = (double)f->backlog_histlen_bytes + 1;
	return f->backlog_first_byte_offset + (margin > 0 ? (int64_t)margin : 0);
}

/* Returns why no byte of this history can be requested; NULL: some can. */
static const char *no_stream(const struct info_facts *f, const char *replid)
{
	const char *why = not_now(f);

	if (why)
		return why;
	if (f->program != PROGRAM_REDIS || f->provider != PROVIDER_NONE)
		return "reading the replication stream was not tested on this kind of server";
	if (history_end(f, replid) == 0)
		return "the server has another replication id now";
	if (f->backlog_active != 1 || f->backlog_first_byte_offset == FACT_UNKNOWN ||
	    f->backlog_histlen_bytes == FACT_UNKNOWN || f->backlog_size_bytes <= 0)
		return "the server has no backlog";
	return NULL;
}

static const char *no_byte(const struct info_facts *f, const char *replid, int64_t offset,
			   int64_t earliest)
{
	if (offset >= history_end(f, replid))
		return "the server changed its replication id before that offset";
	if (offset < f->backlog_first_byte_offset)
		return "the server's backlog starts after that offset";
	if (offset - f->backlog_first_byte_offset > f->backlog_histlen_bytes)
		return "the server has not reached that offset";
	return offset < earliest ? "the replication backlog is too small for this write rate"
				 : NULL;
}

bool tail_is_possible(const struct node *n, const char *replid, int64_t offset, char *why,
		      size_t size)
{
	const char *text = no_stream(&n->info, replid);
	int64_t rtt_us = n->link.rtt_us > 0 ? n->link.rtt_us : 0;

	if (!text)
		text = no_byte(&n->info, replid, offset, earliest_byte(n, &n->info, rtt_us));
	snprintf(why, size, "%s", text ? text : "");
	return !text;
}

/* --- the end ------------------------------------------------------------------------------------ */

static void hang_up(struct tail *t)
{
	ev_timer_stop(t->config.loop, &t->timer);
	ev_timer_stop(t->config.loop, &t->check);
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
	text_format(t->why, sizeof(t->why), "%s", why);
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

static void ask_info(struct tail *t)
{
	ask(t, PIECE_INFO, 1, (const char *const[]){"INFO"});
}

static void introduce(struct tail *t)
{
	if (tail_send_name(t->link, PIECE_NAME))
		ask_info(t);
	else
		finish(t, "its connection was lost");
}

/* The longer the owner has waited, the less often INFO is repeated. */
static void repeat_info(struct tail *t)
{
	double seconds = (double)(clock_mono_ms() - t->started_ms) / 1000. / 32;

	wait_for(t, NEXT_INFO, seconds < 0.03 ? 0.03 : seconds > 1. ? 1. : seconds);
}

/* Returns why PSYNC cannot be sent; NULL: it was sent, or will be after another INFO. */
static const char *request_stream(struct tail *t, const struct info_facts *f, int64_t rtt_us)
{
	const struct tail_config *c = &t->config;
	const struct node *n = model_node(c->model, c->node_id);
	const char *why = n ? no_stream(f, c->replid) : "the server is no longer known";
	char text[24];
	int64_t earliest, offset;

	if (why)
		return why;
	earliest = earliest_byte(n, f, rtt_us);
	offset = c->choose ? c->choose(f, earliest, c->owner) : t->offset;
	if (c->choose && offset == 0) {
		repeat_info(t);
		return NULL;
	}
	why = no_byte(f, c->replid, offset, earliest);
	if (why)
		return why;
	t->offset = offset;
	t->until = history_end(f, c->replid);
	memcpy(t->server_id, f->replid, sizeof(t->server_id));
	snprintf(text, sizeof(text), "%lld", (long long)offset);
	wait_for(t, NEXT_ABANDON, PSYNC_S);
	ask(t, PIECE_PSYNC, 3, (const char *const[]){"PSYNC", c->replid, text});
	return NULL;
}

/* Checks INFO right before PSYNC, so that as little as possible can change in between. */
static void take_info(struct tail *t, const struct reply *reply, int64_t rtt_us)
{
	const char *why = "the server's INFO is invalid";
	struct info_facts facts = {0};

	info_reset(&facts);
	if (reply->type == REPLY_STRING && info_parse(&facts, reply->str, reply->len)) {
		if (t->config.info)
			t->config.info(&(struct tail_info){&facts, reply->str, reply->len},
				       t->config.owner);
		why = request_stream(t, &facts, rtt_us);
	}
	info_done(&facts);
	if (why)
		finish(t, why);
}

static void attach(struct tail *t)
{
	ev_timer_stop(t->config.loop, &t->timer);
	t->attached_ms = t->alive_ms = clock_mono_ms();
	link_take_bytes(t->link);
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
		finish(t, "the server has another replication id now");
	else
		attach(t);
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
	(void)recv_us;
	if (!reply || tag == PIECE_PING) /* on_state reports a failure */
		return;
	if (reply->type == REPLY_ERROR)
		finish_in_its_words(t, "the server refuses: ", reply);
	else if (tag == PIECE_INFO)
		take_info(t, reply, clock_mono_us() - sent_us);
	else if (tag == PIECE_PSYNC)
		take_answer(t, reply);
}

static bool was_working(const struct tail *t)
{
	return t->heard || (t->attached_ms != 0 && clock_mono_ms() - t->attached_ms >= WORKING_MS);
}

static void on_state(struct link *l, enum link_state state, enum server_error error,
		     const char *reason, void *owner)
{
	struct tail *t = owner;

	(void)error;
	if (t->config.is_standby) /* the link reconnects by itself */
		return;
	if (state == LINK_UP) {
		introduce(t);
	} else if (state == LINK_LOST && was_working(t)) {
		t->heard = false;
		t->attached_ms = 0;
		ev_timer_stop(t->config.loop, &t->timer);
		link_retry_now(l);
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
		finish(t, "the server changed its replication id");
	else if (ends_with_getack(t, data, len))
		wait_for(t, NEXT_LEAVE, SILENCE_S);
	else
		ev_timer_stop(t->config.loop, &t->timer);
}

/* --- staying connected -------------------------------------------------------------------------- */

static void on_check(struct ev_loop *loop, ev_timer *w, int events)
{
	struct tail *t = w->data;
	const struct node *n = model_node(t->config.model, t->config.node_id);
	int64_t now_ms = clock_mono_ms();

	(void)loop;
	(void)events;
	if (t->config.is_standby && now_ms - t->alive_ms >= KEEP_ALIVE_MS) {
		t->alive_ms = now_ms;
		link_ask_argv(t->link, 1, (const char *const[]){"PING"}, PIECE_PING);
	}
	if (t->attached_ms == 0 || !n || n->info_at_ms <= t->attached_ms)
		return;
	if (counts_replicas(&n->info)) {
		finish(t, COUNTED);
	} else if (n->info_at_ms - t->alive_ms >= KEEP_ALIVE_MS) {
		t->alive_ms = n->info_at_ms;
		link_send_newline(t->link);
	}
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
	text_format(t->master, sizeof(t->master), "%s", g ? g->name : "");
	link_route_data_node(c->model, n, c->profiles, c->profile_count, &config);
	t->heard = false;
	t->getack_matched = 0;
	t->attached_ms = 0;
	t->link = link_new(&config);
	ev_timer_again(c->loop, &t->check);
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
	case NEXT_INFO:
		ask_info(t);
		break;
	case NEXT_ABANDON: /* the server may have scheduled a full sync; closing cancels it */
		finish(t, "the server does not answer PSYNC");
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
	ev_timer_init(&t->check, on_check, 0., CHECK_S);
	t->timer.data = t->check.data = t;
	t->started_ms = t->alive_ms = clock_mono_ms();
	dial(t);
	return t;
}

void tail_start(struct tail *t)
{
	if (!t->config.is_standby)
		return;
	t->config.is_standby = false;
	t->started_ms = clock_mono_ms();
	if (t->link && link_is_up(t->link)) {
		introduce(t);
		return;
	}
	hang_up(t);
	dial(t);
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
