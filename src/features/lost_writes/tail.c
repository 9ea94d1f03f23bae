/* Reads a replication stream: connects, checks INFO, sends PSYNC and passes on the bytes. If the
 * server closes a working connection, the tail reconnects immediately and resumes. Any other
 * failure ends the tail. */
#include "features/lost_writes/tail.h"

#include <ev.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "base/clock.h"
#include "base/mem.h"
#include "base/text.h"
#include "features/lost_writes/lost_writes.h"
#include "io/net/link_route.h"
#include "features/lost_writes/psync.h"
#include "io/net/replconf.h"
#include "io/net/resolver.h"
#include "features/lost_writes/socket_watchdog.h"
#include "features/lost_writes/stream_slot.h"
#include "io/redis/info.h"
#include "model/lost_writes/stream_readers.h"
#include "model/phase.h"

#define TIMEOUT_MS    5000
#define PSYNC_S       2.  /* the default repl-diskless-sync-delay ends after 4 to 5 s */
#define SILENCE_S     0.3 /* silence after GETACK: the server awaits its replicas */
#define RECONNECT_S   1.  /* time to stay disconnected, so the server stops waiting */
#define CHECK_S       0.1
#define KEEP_ALIVE_MS 900
#define WORKING_MS    1000 /* an idle connection counts as working after this time */
#define WHY_BYTES     WITH_ADDRESSES(1, 200)

#define SLOT_WAIT_US    15000 /* after a longer wait for the slot, INFO is out of date */
#define OLD_NAME_BYTES  46    /* NET_IP_STR_LEN limits the announced address before Redis 6.2.1 */
#define POLL_BYTES      8192  /* the lag is polled only after this much data */
#define POLL_CHECKS     3     /* ... and at every third check, while it is small */
#define SMALL_LAG_BYTES 500000
#define OVERDUE_CHECKS  8    /* after this many checks without a reply, the lag is estimated */
#define BURST_MS        1000 /* a lag over the limit is tolerated this long, if it shrinks */

#define NO_SLOT  "other redoubts already read this server's stream"
#define TOO_SLOW "redoubt could not keep up, and stopped reading to spare the server's memory"

static const char getack[] = "*3\r\n$8\r\nREPLCONF\r\n$6\r\nGETACK\r\n$1\r\n*\r\n";
#define GETACK_LEN (sizeof(getack) - 1)

/* Tags a command, so that on_reply can identify its reply. */
enum request { REQUEST_NAME, REQUEST_INFO, REQUEST_PSYNC, REQUEST_PING };

/* The next step of the tail, which it takes when the timer fires. */
enum next { NEXT_DISCONNECT, NEXT_RECONNECT, NEXT_START, NEXT_INFO, NEXT_PSYNC_TIMEOUT, NEXT_END };

/* How far a connection is behind its server. Only checks at which data has arrived count as time,
 * because a server that hangs writes nothing. */
struct lag {
	int64_t bytes, limit;
	int64_t over_ms; /* since when `bytes` exceeds the limit; 0: it does not */
	int64_t checked_offset, polled_offset;
	int checks, polled_check, answered_check;
};

struct tail {
	struct tail *older; /* the next one in all_tails */
	struct tail_config config;
	struct resolver *resolver;
	struct link *link;            /* NULL while disconnected, and after the end */
	char master[NAME_BYTES];      /* master name for the credential lookup, or "" */
	int64_t offset, until;        /* next byte to read; end of the requested replication id */
	char server_replid[ID_BYTES]; /* from the INFO before PSYNC */
	bool has_received;            /* this connection has delivered stream data */
	size_t getack_matched;        /* how many bytes of `getack` the stream ends with */
	int64_t started_ms, deferred_until_ms;
	int64_t attached_ms; /* when this connection got +CONTINUE; 0: it has not */
	int64_t alive_ms;    /* when the last newline was sent */
	int64_t ping_ms;     /* when the last PING was sent */
	struct stream_slot *slot;
	int64_t slot_wait_us; /* since when PSYNC waits for the slot; 0: it does not */
	bool has_stream;      /* PSYNC was sent on this connection */
	struct tail *feeder;  /* the tail whose connection this one shares; NULL: none */
	struct lag lag;
	int watchdog; /* -1: none */
	bool is_logged, was_admitted;
	enum tail_end end_cause;
	ev_timer timer, check;
	enum next next;
	char why[WHY_BYTES];
	bool in_callback, free_pending; /* tail_free is deferred during the data callback */
};

static struct tail *all_tails;

/* --- ending a tail ---------------------------------------------------------------------------- */

static void schedule(struct tail *t, enum next next, double seconds)
{
	ev_timer_stop(t->config.loop, &t->timer);
	ev_timer_set(&t->timer, seconds, 0.);
	t->next = next;
	ev_now_update(t->config.loop);
	ev_timer_start(t->config.loop, &t->timer);
}

static void log_stream(struct tail *t, bool is_start, const char *reason)
{
	const struct tail_reader *reader = t->config.reader;

	if (reader && t->is_logged != is_start)
		reader->log(t->config.node_id, is_start, reason, reader->owner);
	t->is_logged = is_start;
}

/* The tails that shared the stream connect by themselves. */
static void drop_stream(struct tail *t)
{
	if (t->watchdog >= 0) {
		shutdown(link_fd(t->link), SHUT_RDWR); /* the child still has the socket open */
		close(t->watchdog);
		t->watchdog = -1;
	}
	t->has_stream = t->has_received = false;
	t->attached_ms = t->slot_wait_us = 0;
	t->feeder = NULL;
	ev_timer_stop(t->config.loop, &t->timer);
	for (struct tail *other = all_tails; other; other = other->older)
		if (other->feeder == t) {
			other->feeder = NULL;
			schedule(other, NEXT_RECONNECT, 0.);
		}
}

static void disconnect(struct tail *t)
{
	bool needs_slot = false;

	drop_stream(t);
	ev_timer_stop(t->config.loop, &t->check);
	link_free(t->link);
	t->link = NULL;
	for (const struct tail *other = all_tails; t->slot && other; other = other->older)
		needs_slot |= other->slot == t->slot && other->link && !other->config.is_standby;
	if (t->slot && !needs_slot)
		stream_slot_end_claim(t->slot, false);
}

/* Ends the tail. The `ended` callback runs later from the event loop, so it may free the tail. */
static void finish(struct tail *t, const char *why)
{
	if (!t->link && t->next == NEXT_END)
		return;
	disconnect(t);
	text_format(t->why, sizeof(t->why), "%s", why);
	log_stream(t, false, t->why);
	schedule(t, NEXT_END, 0.);
}

static void finish_for_budget(struct tail *t, enum tail_end cause)
{
	t->end_cause = cause;
	finish(t, cause == TAIL_NO_SLOT ? NO_SLOT : TOO_SLOW);
}

static void finish_with_reply(struct tail *t, const char *prefix, const struct reply *reply)
{
	char why[WHY_BYTES];
	int len = snprintf(why, sizeof(why), "%s", prefix);

	text_clean(why + len, sizeof(why) - (size_t)len, reply->str, reply->len);
	finish(t, why);
}

/* --- replication handshake -------------------------------------------------------------------- */

static void send_request(struct tail *t, enum request request, int argc, const char *const *argv)
{
	if (!link_ask_argv(t->link, argc, argv, request))
		finish(t, "its connection was lost");
}

/* Returns another tail that has a stream from the same server, or NULL. */
static struct tail *find_feeder(const struct tail *t)
{
	for (struct tail *other = all_tails; t->slot && other; other = other->older)
		if (other != t && other->slot == t->slot && other->has_stream)
			return other;
	return NULL;
}

static void request_info(struct tail *t)
{
	send_request(t, REQUEST_INFO, 1, (const char *const[]){"INFO"});
}

static void start_handshake(struct tail *t)
{
	const struct node *n = model_node(t->config.model, t->config.node_id);
	int64_t wait_ms = t->deferred_until_ms - clock_mono_ms();
	char name[READER_NAME_BYTES];

	if (wait_ms > 0) {
		schedule(t, NEXT_START, (double)wait_ms / 1000.);
		return;
	}
	text_format(name, sizeof(name), "%s", t->slot ? t->config.reader->name : READER_PREFIX);
	if (!n || !node_version_from(n, 7, 0))
		name[OLD_NAME_BYTES - 1] = '\0';
	if (t->slot && !find_feeder(t))
		stream_slot_claim(t->slot);
	if (replconf_send_name(t->link, name, REQUEST_NAME))
		request_info(t);
	else
		finish(t, "its connection was lost");
}

/* Schedules another INFO. The delay grows with the tail's age, from 30 ms to 1 s. */
static void repeat_info(struct tail *t)
{
	double seconds = (double)(clock_mono_ms() - t->started_ms) / 1000. / 32;

	schedule(t, NEXT_INFO, seconds < 0.03 ? 0.03 : seconds > 1. ? 1. : seconds);
}

static void share_stream(struct tail *t, struct tail *feeder)
{
	for (struct tail *other = all_tails; other; other = other->older)
		if (other->feeder == t)
			other->feeder = feeder;
	disconnect(t);
	t->feeder = feeder;
	t->was_admitted |= feeder->was_admitted;
	log_stream(t, true, t->config.reason);
}

/* Of two tails of one server, the one that needs the earlier byte feeds the other. */
static void send_psync(struct tail *t)
{
	struct tail *other = find_feeder(t);
	char text[24];

	if (other && strcmp(other->server_replid, t->server_replid) == 0) {
		if (other->offset <= t->offset) {
			share_stream(t, other);
			return;
		}
		share_stream(other, t);
	}
	t->has_stream = true;
	snprintf(text, sizeof(text), "%lld", (long long)t->offset);
	schedule(t, NEXT_PSYNC_TIMEOUT, PSYNC_S);
	send_request(t, REQUEST_PSYNC, 3, (const char *const[]){"PSYNC", t->config.replid, text});
}

/* Returns why PSYNC cannot be sent; NULL: it was sent, or will be after another INFO. */
static const char *request_stream(struct tail *t, const struct info_facts *f, int64_t rtt_us)
{
	const struct tail_config *c = &t->config;
	const struct node *n = model_node(c->model, c->node_id);
	const char *why = n ? psync_stream_error(f, c->replid) : "the server is no longer known";
	int64_t earliest, offset;

	if (why)
		return why;
	earliest = psync_earliest_byte(n, f, rtt_us);
	offset = c->choose ? c->choose(f, earliest, c->owner) : t->offset;
	if (c->choose && offset == 0) {
		repeat_info(t);
		return NULL;
	}
	why = psync_offset_error(f, c->replid, offset, earliest);
	if (why)
		return why;
	t->offset = offset;
	t->until = psync_history_end(f, c->replid);
	memcpy(t->server_replid, f->replid, sizeof(t->server_replid));
	t->lag = (struct lag){.limit = psync_lag_limit(n, f)};
	if (t->slot && !find_feeder(t))
		stream_slot_claim(
		    t->slot); /* the feeder may have ended since the handshake began */
	if (t->slot && !stream_readers_admit(f, (struct reader_counts){0}, c->reader->name))
		finish_for_budget(t, TAIL_NO_SLOT);
	else if (t->slot && stream_slot_state(t->slot) == SLOT_CLAIMING)
		t->slot_wait_us = clock_mono_us();
	else
		send_psync(t);
	return NULL;
}

/* Checks INFO right before PSYNC, so that as little as possible can change in between. */
static void handle_info(struct tail *t, const struct reply *reply, int64_t rtt_us)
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
	link_reset_on_close(t->link);
	log_stream(t, true, t->config.reason);
	if (t->slot) {
		stream_slot_end_claim(t->slot, true);
		stream_slot_poll(t->slot);
	}
}

/* Accepts only "CONTINUE", optionally followed by the expected replication id. */
static void handle_psync_reply(struct tail *t, const struct reply *reply)
{
	static const char word[] = "CONTINUE ";
	const size_t len = sizeof(word) - 1;
	const bool has_no_replid = reply_is(reply, "CONTINUE");

	if (!has_no_replid && (reply->type != REPLY_STATUS || strncmp(reply->str, word, len) != 0))
		finish_with_reply(t, "the server does not continue: ", reply);
	else if (!has_no_replid && strcmp(reply->str + len, t->server_replid) != 0)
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
	if (!reply || tag == REQUEST_PING) /* on_state reports a failure */
		return;
	if (reply->type == REPLY_ERROR) {
		t->end_cause = TAIL_REFUSED;
		finish_with_reply(t, "the server refuses: ", reply);
	} else if (tag == REQUEST_INFO) {
		handle_info(t, reply, clock_mono_us() - sent_us);
	} else if (tag == REQUEST_PSYNC) {
		handle_psync_reply(t, reply);
	}
}

static bool was_working(const struct tail *t)
{
	return t->has_received ||
	       (t->attached_ms != 0 && clock_mono_ms() - t->attached_ms >= WORKING_MS);
}

static void on_state(struct link *l, enum link_state state, enum server_error error,
		     const char *reason, void *owner)
{
	struct tail *t = owner;

	(void)error;
	if (t->config.is_standby) /* the link reconnects by itself */
		return;
	if (state == LINK_UP) {
		start_handshake(t);
	} else if (state == LINK_LOST && was_working(t)) {
		drop_stream(t);
		link_retry_now(l);
	} else if (state >= LINK_FAILED) {
		finish(t, reason ? reason : "its connection was lost");
	}
}

/* --- the stream ------------------------------------------------------------------------------- */

/* True if the stream ends with REPLCONF GETACK, the last thing that a server sends before it waits
 * for its replicas. */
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
	struct tail **slot = &all_tails;

	while (*slot != t)
		slot = &(*slot)->older;
	*slot = t->older;
	disconnect(t);
	stream_slot_release(t->slot);
	resolver_free(t->resolver);
	free(t);
}

static struct tail *find_unserved(const struct tail *feeder, int64_t end)
{
	struct tail *t = all_tails;

	while (t && (t->feeder != feeder || t->offset >= end))
		t = t->older;
	return t;
}

/* Returns false if the tail has stopped, and may have been freed. */
static bool deliver(struct tail *t, const char *data, size_t len)
{
	bool wanted;

	if ((int64_t)len > t->until - t->offset)
		len = (size_t)(t->until - t->offset);
	t->has_received = true;
	t->offset += (int64_t)len;
	t->in_callback = true;
	wanted = !t->free_pending && t->config.data(data, len, t->config.owner);
	t->in_callback = false;
	if (t->free_pending)
		destroy(t);
	else if (!wanted)
		disconnect(t);
	else if (t->offset == t->until)
		finish(t, "the server changed its replication id");
	else
		return true;
	return false;
}

static void on_bytes(struct link *l, const char *data, size_t len, void *owner)
{
	struct tail *t = owner, *other;
	int64_t end = t->offset + (int64_t)len;

	(void)l;
	t->in_callback = true;
	while ((other = find_unserved(t, end)))
		deliver(other, data + (other->offset - t->offset), (size_t)(end - other->offset));
	if (!deliver(t, data, len))
		return;
	if (ends_with_getack(t, data, len))
		schedule(t, NEXT_DISCONNECT, SILENCE_S);
	else
		ev_timer_stop(t->config.loop, &t->timer);
}

/* --- the server's budget ---------------------------------------------------------------------- */

/* One large transaction can exceed the limit by itself, but then the lag shrinks immediately. */
static void measure_lag(struct tail *t, int64_t server_offset)
{
	struct lag *lag = &t->lag;
	int64_t before = lag->bytes, now_ms = clock_mono_ms();

	lag->bytes = server_offset > t->offset ? server_offset - t->offset : 0;
	lag->answered_check = lag->polled_check;
	if (lag->bytes <= lag->limit)
		lag->over_ms = 0;
	else if (lag->over_ms == 0)
		lag->over_ms = now_ms;
	else if (lag->bytes > before || now_ms - lag->over_ms >= BURST_MS)
		finish_for_budget(t, TAIL_TOO_SLOW);
}

static void on_slot(const struct stream_slot *slot, const struct info_facts *f)
{
	enum slot_state state = stream_slot_state(slot);

	for (struct tail *t = all_tails; t; t = t->older) {
		int64_t since_us = t->slot_wait_us;

		if (t->slot != slot || !t->link || t->config.is_standby)
			continue;
		t->slot_wait_us = 0;
		if (state == SLOT_REFUSED) {
			finish_for_budget(t, TAIL_NO_SLOT);
		} else if (since_us != 0 && clock_mono_us() - since_us < SLOT_WAIT_US) {
			send_psync(t);
		} else if (since_us != 0) {
			request_info(t);
		} else if (t->attached_ms != 0) {
			t->was_admitted = true;
			measure_lag(t, f->master_repl_offset);
		}
	}
}

/* On a congested link the polls queue behind the stream, so the write rate stands in for them. */
static void check_lag(struct tail *t, const struct node *n)
{
	struct lag *lag = &t->lag;
	int blind_checks;

	lag->checks += t->offset != lag->checked_offset;
	lag->checked_offset = t->offset;
	if (n->info_at_ms > t->attached_ms)
		lag->limit = psync_lag_limit(n, &n->info);
	if ((lag->bytes > SMALL_LAG_BYTES ||
	     n->info.master_repl_offset > t->offset + SMALL_LAG_BYTES ||
	     (t->offset - lag->polled_offset >= POLL_BYTES &&
	      lag->checks - lag->polled_check >= POLL_CHECKS)) &&
	    stream_slot_poll(t->slot)) {
		/* Time without a poll, at a low write rate, is not time without a reply. */
		if (lag->checks - lag->polled_check > POLL_CHECKS && lag->bytes <= SMALL_LAG_BYTES)
			lag->answered_check = lag->checks;
		lag->polled_offset = t->offset;
		lag->polled_check = lag->checks;
	}
	if (t->watchdog < 0)
		t->watchdog = socket_watchdog_start(link_fd(t->link));
	socket_watchdog_feed(t->watchdog,
			     (double)(lag->limit - lag->bytes) /
				 (n->repl_rate_bytes_s > 1 ? n->repl_rate_bytes_s : 1));
	blind_checks = lag->checks - lag->answered_check;
	if (blind_checks >= OVERDUE_CHECKS &&
	    (double)lag->bytes + n->repl_rate_bytes_s * CHECK_S * blind_checks > (double)lag->limit)
		finish_for_budget(t, TAIL_TOO_SLOW);
}

/* --- staying connected ------------------------------------------------------------------------ */

static void on_check(struct ev_loop *loop, ev_timer *w, int events)
{
	struct tail *t = w->data;
	const struct node *n = model_node(t->config.model, t->config.node_id);
	int64_t now_ms = clock_mono_ms();

	(void)loop;
	(void)events;
	if (now_ms - t->ping_ms >= STANDBY_PING_MS) {
		t->ping_ms = now_ms;
		if (t->config.is_standby)
			link_ask_argv(t->link, 1, (const char *const[]){"PING"}, REQUEST_PING);
		if (t->slot)
			stream_slot_keep_alive(t->slot);
	}
	if (t->attached_ms != 0 && t->slot && n)
		check_lag(t, n);
	if (t->attached_ms == 0 || !n || n->info_at_ms <= t->attached_ms)
		return;
	if (psync_counts_as_replica(&n->info)) {
		finish(t, PSYNC_COUNTED_AS_REPLICA);
	} else if (n->info.role == ROLE_REPLICA && info_shuts_down(&n->info)) {
		finish(t, PSYNC_SHUTTING_DOWN); /* only a master sends GETACK */
	} else if (n->info_at_ms - t->alive_ms >= KEEP_ALIVE_MS) {
		t->alive_ms = n->info_at_ms;
		link_send_newline(t->link);
	}
}

/* --- the interface ---------------------------------------------------------------------------- */

static const char *master_of(void *owner)
{
	const struct tail *t = owner;

	return t->master[0] != '\0' ? t->master : NULL;
}

static struct stream_slot *obtain_slot(const struct tail *t, const struct link_config *route)
{
	for (const struct tail *other = all_tails; other; other = other->older)
		if (other->slot && other->config.reader == t->config.reader &&
		    other->config.node_id == t->config.node_id)
			return stream_slot_share(other->slot);
	return stream_slot_new(route, t->master, t->config.reader->name, on_slot);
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
	if (c->reader && !t->slot)
		t->slot = obtain_slot(t, &config);
	t->has_received = false;
	t->getack_matched = 0;
	t->link = link_new(&config);
	ev_timer_again(c->loop, &t->check);
}

static void on_timer(struct ev_loop *loop, ev_timer *w, int events)
{
	struct tail *t = w->data;

	(void)loop;
	(void)events;
	switch (t->next) {
	case NEXT_DISCONNECT:
		disconnect(t);
		schedule(t, NEXT_RECONNECT, RECONNECT_S);
		break;
	case NEXT_RECONNECT:
		dial(t);
		break;
	case NEXT_START:
		start_handshake(t);
		break;
	case NEXT_INFO:
		request_info(t);
		break;
	case NEXT_PSYNC_TIMEOUT: /* the server may have scheduled a full sync; closing cancels it */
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

	t->older = all_tails;
	all_tails = t;
	t->config = *config;
	t->watchdog = -1;
	t->offset = config->offset;
	t->resolver = resolver_new(config->loop);
	ev_timer_init(&t->timer, on_timer, 0., 0.);
	ev_timer_init(&t->check, on_check, 0., CHECK_S);
	t->timer.data = t->check.data = t;
	t->started_ms = t->ping_ms = clock_mono_ms();
	dial(t);
	return t;
}

void tail_start(struct tail *t, const char *reason)
{
	if (!t->config.is_standby)
		return;
	t->config.is_standby = false;
	t->config.reason = reason;
	t->started_ms = clock_mono_ms();
	if (t->link && link_is_up(t->link)) {
		start_handshake(t);
		return;
	}
	disconnect(t);
	dial(t);
}

void tail_defer(struct tail *t, int64_t until_ms)
{
	t->deferred_until_ms = until_ms;
}

void tail_disconnect_all(void)
{
	for (struct tail *t = all_tails; t; t = t->older) {
		if (!t->link || t->config.is_standby)
			continue;
		stream_slot_drop_claim(t->slot);
		disconnect(t);
		schedule(t, NEXT_RECONNECT, 0.);
	}
}

int64_t tail_offset(const struct tail *t)
{
	return t->offset;
}

bool tail_was_admitted(const struct tail *t)
{
	return t->was_admitted;
}

enum tail_end tail_end_cause(const struct tail *t)
{
	return t->end_cause;
}

void tail_close(struct tail *t, const char *reason)
{
	if (t)
		log_stream(t, false, reason);
	tail_free(t);
}

void tail_free(struct tail *t)
{
	if (t && t->in_callback)
		t->free_pending = true;
	else if (t)
		destroy(t);
}
