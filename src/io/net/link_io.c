/* Requests and replies of a link: what was queued goes out in one write, and what the socket gives
 * goes through the reader to whoever asked, unless it comes too late. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/clock.h"
#include "base/cpu_cache.h"
#include "base/mem.h"
#include "base/text.h"
#include "io/net/link_private.h"
#include "io/redis/bus_secret.h"
#include "io/redis/parse.h"
#include "io/redis/resp.h"
#include "model/node_settings.h"

/* --- what was asked and not answered, oldest first -------------------------------------------- */

#define RING_MIN            2
#define SUBSCRIBED_PING_US  10000000   /* nothing is published while all is well */
#define NEVER_ANSWERED_HOLD_US 10000000 /* how long a connection without any reply is kept */

int64_t link_timeout_us(const struct link *l)
{
	return l->config.timeout_ms * 1000;
}

static struct request *request_at(struct link *l, size_t index)
{
	return &l->ring[(l->ring_head + index) & (l->ring_cap - 1)];
}

static void ring_grow(struct link *l)
{
	size_t cap = l->ring_cap ? l->ring_cap * 2 : RING_MIN;
	struct request *ring = mem_alloc(cap * sizeof(*ring));

	for (size_t i = 0; i < l->ring_count; i++)
		ring[i] = *request_at(l, i);
	free(l->ring);
	l->ring = ring;
	l->ring_cap = cap;
	l->ring_head = 0;
}

static void mark_dirty(struct link *l)
{
	struct hub *hub = l->hub;

	if (l->dirty_prev)
		return;
	l->dirty_next = hub->dirty;
	l->dirty_prev = &hub->dirty;
	if (hub->dirty)
		hub->dirty->dirty_prev = &l->dirty_next;
	hub->dirty = l;
}

void link_unmark_dirty(struct link *l)
{
	if (!l->dirty_prev)
		return;
	*l->dirty_prev = l->dirty_next;
	if (l->dirty_next)
		l->dirty_next->dirty_prev = l->dirty_prev;
	l->dirty_prev = NULL;
	l->dirty_next = NULL;
}

/* The caller has appended, or appends in this turn, the command's bytes to out. */
void link_push_request(struct link *l, enum request_kind kind, enum question q, const char *arg,
		       uint32_t tag)
{
	struct request *r;
	size_t len;

	if (l->ring_count == l->ring_cap)
		ring_grow(l);
	r = request_at(l, l->ring_count++);
	r->sent_us = 0;
	r->tag = tag;
	r->kind = (uint8_t)kind;
	r->question = (uint8_t)q;
	r->expired = false;
	len = arg ? strnlen(arg, sizeof(r->arg) - 1) : 0;
	memcpy(r->arg, arg ? arg : "", len);
	r->arg[len] = '\0';
	l->unsent++;
	l->request_count++;
	if (kind == REQUEST_ASKED)
		l->asked[q]++;
	mark_dirty(l);
}

void link_send_ping(struct link *l)
{
	RESP_ADD_COMMAND(&l->out, "PING");
	link_push_request(l, REQUEST_PING, ASK_NONE, NULL, 0);
}

/* all of them are being written now */
static void link_stamp_requests(struct link *l)
{
	int64_t now_us;

	if (l->unsent == 0)
		return;
	now_us = clock_mono_us();
	for (size_t i = l->ring_count - l->unsent; i < l->ring_count; i++)
		request_at(l, i)->sent_us = now_us;
	l->unsent = 0;
	if (!ev_is_active(&l->timer))
		link_arm(l, link_timeout_us(l));
}

int64_t link_waits_ms(struct link *l)
{
	return l->ring_count > l->unsent ? (clock_mono_us() - request_at(l, 0)->sent_us) / 1000 : 0;
}

/* A copy: callbacks may ask, and the ring may move. */
static struct request link_take_first(struct link *l)
{
	struct request first = *request_at(l, 0);

	l->ring_head = (l->ring_head + 1) & (l->ring_cap - 1);
	if (--l->ring_count == 0 && l->ring_cap > RING_MIN) { /* bursts are rare */
		free(l->ring);
		l->ring = NULL;
		l->ring_cap = 0;
	}
	return first;
}

/* Tells the askers of all that is pending that there will be no reply. No request can be added
 * meanwhile: the link is not up. */
void link_fail_requests(struct link *l, enum answer failure)
{
	int64_t now_us = clock_mono_us();

	memset(l->asked, 0, sizeof(l->asked));
	for (size_t i = 0; i < l->ring_count && !l->freed; i++) {
		struct request *r = request_at(l, i);

		if (r->kind != REQUEST_ASKED || r->expired)
			continue;
		r->expired = true;
		l->config.callbacks.reply(l, r->question, r->arg[0] ? r->arg : NULL, r->tag, NULL,
					  failure, r->sent_us, now_us, l->config.owner);
	}
}

/* --- bytes and replies ------------------------------------------------------------------------ */

#define READ_BYTES          (64 * 1024)
#define READS_PER_TURN      4          /* then other links have their turn */

static char read_buffer[READ_BYTES]; /* links read one after the other */

/* "what: the server's words", cleaned. */
void link_reason_from_reply(char out[REASON_BYTES], const char *what, const struct reply *reply)
{
	int n = snprintf(out, REASON_BYTES, "%s", what);

	text_clean(out + n, REASON_BYTES - (size_t)n, reply->str, reply->len);
}

/* The asker replaces that password by a number at once. With stars in it, it would seem wrong. */
static bool is_compared_password(const struct link *l, const struct reply *reply)
{
	const struct request *first = l->ring_count > l->unsent ? &l->ring[l->ring_head] : NULL;

	return first && reply->type == REPLY_ARRAY && first->question == ASK_ACL_RULES &&
	       (strcmp(first->arg, ARG_REPLICATION_LOGIN) == 0 || strcmp(first->arg, ARG_REQUIRED_PASSWORD) == 0);
}

/* The one place where a server's words come in: from here on no password is in them, however they are cut,
 * shown, logged or recorded. */
static void hide_passwords(struct link *l, const struct reply *reply)
{
	if (l->config.keeps_lists_intact && reply->type == REPLY_ARRAY)
		return;
	/* What the reader hands out is its own copy, good until the next one. */
	if (l->config.credentials && !is_compared_password(l, reply))
		credentials_hide(l->config.credentials, (struct reply *)reply, l->hidden);
}

/* True when it was a message, which is no reply to anything. */
static bool take_message(struct link *l, const struct reply *reply)
{
	const struct reply *channel, *payload;
	size_t count = l->config.hello ? 3 : 4; /* a pattern's messages name the pattern as well */

	if (!l->config.subscribe || reply->type != REPLY_ARRAY || reply->element_count != count ||
	    !reply_is(reply->elements[0], l->config.hello ? "message" : "pmessage"))
		return false;
	channel = reply->elements[count - 2];
	payload = reply->elements[count - 1];
	if (reply_is_text(channel) && reply_is_text(payload) && l->config.callbacks.message)
		l->config.callbacks.message(l, channel->str, channel->len, payload->str, payload->len,
					    l->config.owner);
	return true;
}

static void unasked(struct link *l, const struct reply *reply)
{
	char text[REASON_BYTES];

	if (reply->type != REPLY_ERROR) {
		link_drop(l, LINK_PROTOCOL, ERROR_OTHER, "sent an unsolicited reply");
		return;
	}
	if (link_turned_away(l, error_classify(reply->str, reply->len), reply))
		return;
	link_reason_from_reply(text, "", reply);
	link_drop(l, l->answered ? LINK_LOST : LINK_FAILED, ERROR_OTHER, text);
}

/* A reply, even one too late to be of use, ends a silence. */
static void end_silence(struct link *l)
{
	if (l->silent_us == 0)
		return;
	l->silent_us = 0;
	link_arm(l, link_timeout_us(l));
	if (l->step == STEP_READY)
		link_report(l, LINK_UP, ERROR_NONE, NULL);
}

/* A reply after its time-out may be old by now, and is dropped. But a server that takes longer than that for one INFO
 * after the other would never be heard: from the second one on they count, and so do its commandstats and slow log. */
static bool is_wanted(struct link *l, const struct request *r)
{
	bool was_behind = l->behind;

	if (r->question == ASK_INFO)
		l->behind = r->expired;
	return !r->expired || (was_behind && (r->question == ASK_INFO || r->question == ASK_COMMANDS ||
					      r->question == ASK_SLOW_LOG));
}

static void take_reply(struct link *l, const struct reply *reply, int64_t now_us)
{
	struct request request;

	l->heard_us = now_us;
	hide_passwords(l, reply);
	if (take_message(l, reply))
		return;
	if (l->ring_count == l->unsent) {
		unasked(l, reply);
		return;
	}
	request = link_take_first(l);
	bus_secret_hide(request.question, (struct reply *)reply);
	end_silence(l);
	if (l->freed)
		return;
	switch ((enum request_kind)request.kind) {
	case REQUEST_AUTH:
		link_on_auth_reply(l, reply);
		return;
	case REQUEST_PING:
		link_on_ping_reply(l, reply);
		return;
	case REQUEST_KIND:
		link_on_kind_reply(l, reply);
		return;
	case REQUEST_TRIAL:
		link_on_trial_reply(l, reply);
		return;
	case REQUEST_SUBSCRIBE:
		link_on_subscribe_reply(l, reply);
		return;
	case REQUEST_ASKED:
		break;
	}
	if (!is_wanted(l, &request))
		return;
	l->asked[request.question] -= !request.expired;
	l->config.callbacks.reply(l, request.question, request.arg[0] ? request.arg : NULL,
				  request.tag, reply, ANSWER_OK, request.sent_us, now_us,
				  l->config.owner);
}

/* --- bytes ------------------------------------------------------------------------------------- */

/* What a server sends on such a connection may be its users' data: nothing of it stays here. False when the
 * connection is no longer there. */
static bool take_bytes(struct link *l, char *data, size_t len)
{
	uint32_t connection = l->connection;

	if (len == 0)
		return true;
	l->heard_us = clock_mono_us();
	l->config.callbacks.bytes(l, data, len, l->config.owner);
	mem_wipe(data, len);
	return !l->freed && l->connection == connection;
}

/* What came together with the last reply. */
static bool take_rest(struct link *l)
{
	size_t len;
	char *rest = reader_rest(l->parser, &len);

	mem_wipe(read_buffer, sizeof(read_buffer)); /* the reader has its own copy */
	return take_bytes(l, rest, len);
}

/* False when the connection is no longer there. */
static bool take_replies(struct link *l)
{
	uint32_t connection = l->connection;
	int64_t now_us = clock_mono_us();
	const struct reply *reply;
	char text[REASON_BYTES];
	int status;

	while ((status = reader_next(l->parser, &reply)) == 1) {
		take_reply(l, reply, now_us);
		if (l->freed || l->connection != connection)
			return false;
		if (l->takes_bytes)
			return take_rest(l);
	}
	if (status == 0)
		return true;
	snprintf(text, sizeof(text), "not a Redis server's reply: %s", reader_error(l->parser));
	link_drop(l, LINK_PROTOCOL, ERROR_OTHER, text);
	return false;
}

/* False when the connection is no longer there. */
static bool take_input(struct link *l, size_t len)
{
	if (l->takes_bytes)
		return take_bytes(l, read_buffer, len);
	reader_feed(l->parser, read_buffer, len);
	return take_replies(l);
}

/* A server that wants TLS hangs up on a plain client, most without a word. */
static void ended(struct link *l, const char *reason)
{
	char text[REASON_BYTES];

	if (l->answered || l->heard_bytes || l->stream.tls || endpoint_is_unix(&l->config.addr)) {
		link_lost(l, reason);
		return;
	}
	snprintf(text, sizeof(text), "%s%s", reason,
		 l->was_up ? "" : " before any reply: the port may want TLS");
	if (link_has_proxy(l))
		link_proxy_reason(l, PROXY_CLOSED_LINK, text);
	else if (!l->was_up)
		l->stream.cause = LINK_CAUSE_WANTS_TLS;
	link_lost(l, text);
}

/* False when there is no more for now, or the connection is no longer there. */
static bool read_once(struct link *l, bool held)
{
	size_t got;
	enum stream_status status =
		held ? stream_read_held(&l->stream, read_buffer, sizeof(read_buffer), &got) :
		       stream_read(&l->stream, read_buffer, sizeof(read_buffer), &got);

	if (got > 0) {
		l->heard_bytes = true;
		if (!take_input(l, got))
			return false;
	}
	switch (status) {
	case STREAM_OK:
		return true;
	case STREAM_WANT_READ:
		break;
	case STREAM_WANT_WRITE:
		l->read_wants_write = true;
		ev_io_start(l->config.loop, &l->writer);
		break;
	case STREAM_CLOSED:
		ended(l, "connection closed by the server");
		break;
	case STREAM_ERROR:
		ended(l, stream_error(&l->stream));
		break;
	}
	return false;
}

void link_read_held(struct link *l)
{
	while (read_once(l, true))
		;
}

static void link_read_some(struct link *l)
{
	for (int i = 0; i < READS_PER_TURN; i++)
		if (!read_once(l, false))
			return;
	/* The socket says when it has more; what TLS holds of it nobody would. */
	link_read_held(l);
}

/* A poll fits; the buffer of a rare long command, such as CONFIG GET, is not kept. */
#define OUT_KEPT_BYTES 400

void link_wipe_out(struct link *l)
{
	if (l->out_secret && l->out.data)
		mem_wipe(l->out.data, l->out.cap);
	l->out_secret = false;
	if (l->out.len > OUT_KEPT_BYTES)
		buf_free(&l->out);
	buf_reset(&l->out);
	l->out_pos = 0;
}

/* Writing to a server that has hung up fails before its last words are read, and those say why. */
static void write_failed(struct link *l)
{
	uint32_t connection = l->connection;
	char text[REASON_BYTES];

	snprintf(text, sizeof(text), "%s", stream_error(&l->stream));
	link_read_some(l);
	if (!l->freed && l->connection == connection)
		link_lost(l, text);
}

static void stop_writer(struct link *l)
{
	if (!l->read_wants_write)
		ev_io_stop(l->config.loop, &l->writer);
}

void link_flush(struct link *l)
{
	l->write_wants_read = false;
	link_stamp_requests(l);
	while (l->out_pos < l->out.len) {
		size_t put = 0;
		enum stream_status status = stream_write(&l->stream, l->out.data + l->out_pos,
							 l->out.len - l->out_pos, &put);

		l->out_pos += put;
		l->bytes_out += put;
		if (status == STREAM_OK)
			continue;
		if (status == STREAM_WANT_WRITE) {
			ev_io_start(l->config.loop, &l->writer);
		} else if (status == STREAM_WANT_READ) {
			l->write_wants_read = true;
			stop_writer(l);
		} else {
			write_failed(l);
		}
		return;
	}
	stop_writer(l);
	link_wipe_out(l);
}

/* Both directions: what one of them waited for may be what the other one has got. */
static void go_on(struct link *l, bool readable)
{
	uint32_t connection = l->connection;

	if (readable || l->read_wants_write) {
		l->read_wants_write = false;
		link_read_some(l);
		if (l->freed || l->connection != connection)
			return;
	}
	if (!readable || l->write_wants_read)
		link_flush(l);
}

void link_warm(const struct link *l)
{
	if (!l)
		return;
	CPU_CACHE_WARM_MEMBERS(l, config.loop, config.master);
	CPU_CACHE_WARM_MEMBERS(l, config.callbacks, shown_error);
	CPU_CACHE_WARM_MEMBERS(l, stream, heard_us);
	CPU_CACHE_WARM_MEMBERS(l, parser, parser);
	CPU_CACHE_WARM_MEMBERS(l, out, bytes_out);
}

/* A snapshot sends each follow-up before it reads the next link, so that this server works meanwhile. */
static void flush_early(struct link *l)
{
	if (l->freed || !l->config.is_brief || !l->dirty_prev)
		return;
	link_unmark_dirty(l);
	link_flush(l);
}

void link_on_readable(struct ev_loop *loop, ev_io *w, int events)
{
	struct link *l = w->data;

	(void)loop;
	(void)events;
	/* These arrive during the system call. */
	link_warm(l);
	cpu_cache_warm(l->parser, 1);
	if (l->ring_count > 0)
		CPU_CACHE_WARM_MEMBERS(&l->ring[l->ring_head], sent_us, arg[0]);
	link_enter(l);
	if (l->step == STEP_HANDSHAKE)
		link_continue_handshake(l);
	else if (l->step == STEP_PROXY)
		link_continue_proxy(l);
	else
		go_on(l, true);
	flush_early(l);
	link_leave(l);
}

void link_on_writable(struct ev_loop *loop, ev_io *w, int events)
{
	struct link *l = w->data;

	(void)loop;
	(void)events;
	link_enter(l);
	if (l->step == STEP_HANDSHAKE) {
		link_continue_handshake(l);
	} else if (l->step == STEP_PROXY) {
		link_continue_proxy(l);
	} else if (l->step != STEP_CONNECTING) {
		go_on(l, false);
	} else if (stream_connected(&l->stream) == STREAM_OK) {
		ev_io_stop(l->config.loop, &l->writer);
		link_connected(l);
	} else {
		link_connect_failed(l, stream_error(&l->stream));
	}
	flush_early(l);
	link_leave(l);
}

/* --- how long a reply may take ---------------------------------------------------------------- */

const char *link_seconds_text(int64_t ms, char out[32])
{
	if (ms % 1000 == 0)
		snprintf(out, 32, "%lld s", (long long)(ms / 1000));
	else
		snprintf(out, 32, "%.1f s", (double)ms / 1000.);
	return out;
}

static enum server_error silence_of(const struct link *l)
{
	return l->paused ? ERROR_PAUSED : ERROR_OTHER;
}

static void go_silent(struct link *l, int64_t now_us)
{
	char text[REASON_BYTES], seconds[32];

	snprintf(text, sizeof(text), "%sno reply within %s", l->answered ? "" : "connected but ",
		 link_seconds_text(l->config.timeout_ms, seconds));
	if (l->paused)
		snprintf(text, sizeof(text), "no reply to any command: CLIENT PAUSE ALL");
	l->silent_us = now_us;
	link_report(l, LINK_SILENT, silence_of(l), text);
	link_fail_requests(l, ANSWER_TIMEOUT);
}

/* A link that was up is replaced after one more timeout: its peer may be gone without a word. A
 * connection that never had a reply is kept longer, since it is where a stopped process will
 * answer first when it goes on. */
static int64_t silent_hold_us(const struct link *l)
{
	if (l->answered || link_timeout_us(l) > NEVER_ANSWERED_HOLD_US)
		return link_timeout_us(l);
	return NEVER_ANSWERED_HOLD_US;
}

static void check_subscribed(struct link *l, int64_t now_us)
{
	int64_t quiet_us = now_us - l->heard_us;

	if (quiet_us < SUBSCRIBED_PING_US) {
		link_arm(l, SUBSCRIBED_PING_US - quiet_us);
		return;
	}
	link_send_ping(l);
	link_arm(l, link_timeout_us(l));
}

void link_extend_timeout(struct link *l, int64_t extra_ms)
{
	l->extra_us = extra_ms * 1000;
	l->extra_until_us = clock_mono_us() + l->extra_us;
}

static int64_t patience_us(const struct link *l)
{
	if (l->extra_us > 0 && clock_mono_us() < l->extra_until_us)
		return link_timeout_us(l) + l->extra_us;
	return l->paused && LINK_PAUSED_US < link_timeout_us(l) ? LINK_PAUSED_US : link_timeout_us(l);
}

static bool is_overdue(struct link *l, int64_t now_us)
{
	int64_t sent_us;

	if (l->silent_us != 0)
		return now_us - l->silent_us >= silent_hold_us(l);
	sent_us = l->ring_count > 0 ? request_at(l, 0)->sent_us : 0;
	return sent_us != 0 && now_us - sent_us >= patience_us(l);
}

/* Timers come before sockets in a turn of the loop. Where it is this process that stood still,
 * stopped or starved, the reply lies in the socket and nobody is late. False when the connection
 * is no longer there. */
static bool read_before_verdict(struct link *l)
{
	uint32_t connection = l->connection;

	link_read_some(l);
	return !l->freed && l->connection == connection;
}

/* The timer is not moved with every request: when it fires, it is set to what is due next, so that
 * a poll costs no timer work. */
void link_check_deadline(struct link *l)
{
	int64_t now_us = clock_mono_us(), sent_us;

	if (is_overdue(l, now_us) && !read_before_verdict(l))
		return;
	if (l->silent_us != 0) {
		int64_t left_us = l->silent_us + silent_hold_us(l) - now_us;

		if (left_us > 0)
			link_arm(l, left_us);
		else
			link_drop(l, LINK_SILENT, silence_of(l), "no reply");
		return;
	}
	if (l->ring_count == 0) {
		if (l->config.subscribe && l->step == STEP_READY)
			check_subscribed(l, now_us);
		return;
	}
	sent_us = request_at(l, 0)->sent_us;
	if (is_overdue(l, now_us)) {
		link_arm(l, silent_hold_us(l));
		go_silent(l, now_us);
		return;
	}
	link_arm(l, sent_us == 0 ? link_timeout_us(l) : sent_us + patience_us(l) - now_us);
}
