/* The way up of a link: name, addresses in turn, handshake, and then the greeting. */
#include <errno.h>
#include <netdb.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/un.h>
#include <unistd.h>

#include "base/clock.h"
#include "base/mem.h"
#include "base/port.h"
#include "base/text.h"
#include "io/net/link_private.h"
#include "io/net/resolver.h"
#include "io/net/tls.h"
#include "io/redis/parse.h"
#include "io/redis/resp.h"

/* --- the greeting ----------------------------------------------------------------------------- */

/* From a connection to a link that is up: AUTH with each candidate in turn, or PING where there is
 * nothing to try; then PSUBSCRIBE where events are wanted. And what a server may answer to that. */

static void become_ready(struct link *l)
{
	l->step = STEP_READY;
	l->answered = true;
	l->paused = false;
	l->was_up = true;
	l->up_us = clock_mono_us();
	l->silent_us = 0;
	link_share_login(l, link_identity(l));
	link_report(l, LINK_UP, ERROR_NONE, NULL);
	l->has_certificate = false;
}

static const char *master_of(const struct link *l)
{
	return l->config.callbacks.master ? l->config.callbacks.master(l->config.owner) : l->config.master;
}

void link_share_login(const struct link *l, const struct endpoint *node)
{
	const struct link_config *c = &l->config;

	/* A server without a password proves nothing about the pair that it ignored. */
	if (c->credentials && l->step == STEP_READY && !c->try_both_credentials && !c->knocks_only &&
	    (!l->asked_nothing || l->candidate > 0))
		credentials_remember(c->credentials, node, master_of(l), c->credential_kind,
				     l->asked_nothing ? CREDENTIALS_NO_LOGIN : l->login);
}

static struct guise guise_now(const struct link *l)
{
	const struct link_config *c = &l->config;
	enum credential_kind kind = c->try_both_credentials && l->seems_sentinel ? CREDENTIAL_SENTINEL : c->credential_kind;

	return (struct guise){ .kind = kind, .both = c->try_both_credentials,
			       .generation = c->credentials ? credentials_generation(c->credentials) : 0,
			       .master = c->credentials ? credentials_own_master(c->credentials, master_of(l)) :
							  NULL };
}

bool link_knows_better(const struct link *l)
{
	const struct guise now = guise_now(l);

	return now.generation != l->guise.generation || (now.kind != l->guise.kind && !l->guise.both) ||
	       (now.kind == CREDENTIAL_DATA && now.master != l->guise.master);
}

/* A password may be meant for TLS only. So none is sent in clear until the server has shown that its kind uses no TLS. */
static bool may_need_tls(const struct link *l)
{
	if (!l->config.doubts_kind || link_is_tls(l) || endpoint_is_unix(&l->config.addr))
		return false;
	return !l->has_shown_kind || l->seems_sentinel != (l->guise.kind == CREDENTIAL_SENTINEL);
}

static bool append_candidate(const struct link *l, struct buf *out)
{
	const struct guise *g = &l->guise;

	return l->config.credentials && !may_need_tls(l) &&
	       credentials_append_auth(l->config.credentials, link_identity(l), g->master, g->kind, g->both,
				       l->candidate, out);
}

static bool login_depends_on_kind(const struct link *l)
{
	return may_need_tls(l) ||
	       (l->guise.both && credentials_depend_on_kind(l->config.credentials, link_identity(l), l->candidate));
}

/* Servers count failed logins, and monitoring alerts on them, so avoid guessing between two passwords. RESET needs no login and
 * changes nothing on a new connection. Data nodes have it since 6.2, and Sentinels do not. Some proxies close the connection
 * on an unknown command, so the attempt right after that omits it. */
static bool ask_kind(struct link *l)
{
	if (l->kind_asked || !l->config.credentials || !login_depends_on_kind(l))
		return false;
	l->kind_asked = l->awaits_kind = true;
	l->seems_sentinel = false;
	RESP_ADD_COMMAND(&l->out, "RESET");
	link_push_request(l, REQUEST_KIND, ASK_NONE, NULL, 0);
	return true;
}

static void send_greeting(struct link *l)
{
	if (l->config.knocks_only) {
		command_append(&l->out, ASK_KNOCK, NULL);
		link_push_request(l, REQUEST_PING, ASK_NONE, NULL, 0);
		return;
	}
	if (ask_kind(l))
		return;
	l->login = CREDENTIALS_NO_LOGIN;
	if (append_candidate(l, &l->out)) {
		l->login = credentials_login(l->config.credentials, link_identity(l), l->guise.master, l->guise.kind,
					     l->guise.both, l->candidate);
		l->out_secret = true;
		link_push_request(l, REQUEST_AUTH, ASK_NONE, NULL, 0);
		return;
	}
	link_send_ping(l);
}

static void authenticated(struct link *l)
{
	if (!l->config.subscribe) {
		become_ready(l);
		return;
	}
	l->step = STEP_SUBSCRIBING;
	command_append(&l->out, l->config.hello ? ASK_SENTINEL_HELLO : ASK_MESSAGE, NULL);
	link_push_request(l, REQUEST_SUBSCRIBE, ASK_NONE, NULL, 0);
}

const char *link_user(const struct link *l)
{
	return l->config.credentials ? credentials_user(l->config.credentials, l->login) : "default";
}

size_t link_login(const struct link *l)
{
	return l->asked_nothing ? CREDENTIALS_NO_LOGIN : l->login;
}

bool link_is_open(const struct link *l)
{
	return l->asked_nothing && !link_is_tls(l) && !endpoint_is_unix(&l->config.addr);
}

/* A server that hangs answers nothing. One whose clients are paused answers no command, not even CLIENT UNPAUSE, but
 * still refuses what is none: server.c:processCommand looks at the number of arguments before it looks at the pause. */
static void send_trial(struct link *l)
{
	RESP_ADD_COMMAND(&l->out, "ECHO");
	link_push_request(l, REQUEST_TRIAL, ASK_NONE, NULL, 0);
}

static void link_start_greeting(struct link *l)
{
	free(l->addrs);
	l->addrs = NULL;
	l->step = STEP_GREETING;
	l->guise = guise_now(l);
	l->candidate = 0;
	buf_reset(&l->refusal);
	l->asked_nothing = false;
	l->awaits_kind = l->has_shown_kind = false;
	l->heard_bytes = false;
	l->read_wants_write = false;
	l->write_wants_read = false;
	l->parser = reader_new();
	l->paused = false;
	link_arm(l, link_timeout_us(l));
	if (l->shown == LINK_SILENT)
		send_trial(l);
	send_greeting(l);
}

/* --- what the server says to it ----------------------------------------------------------------- */

/* Errors that a server sends to anyone before it closes: networking.c:acceptCommonHandler. */
bool link_turned_away(struct link *l, enum server_error error, const struct reply *reply)
{
	char text[REASON_BYTES];

	if (error != ERROR_DENIED && error != ERROR_MAXCLIENTS)
		return false;
	link_reason_from_reply(text, error == ERROR_DENIED ? "protected mode: " : "", reply);
	link_drop(l, LINK_FAILED, error, text);
	return true;
}

static void auth_error(struct link *l, enum server_error error, const char *what,
		       const struct reply *reply)
{
	char text[REASON_BYTES];

	link_reason_from_reply(text, what, reply);
	link_drop(l, LINK_AUTH_ERROR, error, text);
}

static bool more_candidates(struct link *l)
{
	struct buf probe = BUF_INIT;
	bool more = append_candidate(l, &probe);

	if (probe.data)
		mem_wipe_free(probe.data, probe.cap);
	return more;
}

/* The servers' own words on a refused AUTH, none of which quotes it. Any other error may, in whole or
 * in part: server.c:rejectCommandSds quotes the arguments of a command that it does not know. */
static bool is_known_refusal(enum server_error error, const struct reply *reply)
{
	static const char old[] = "ERR wrong number of arguments for 'auth' command"; /* up to 5 */

	switch (error) {
	case ERROR_WRONGPASS:
	case ERROR_NOPERM:
	case ERROR_NOAUTH:
	case ERROR_LOADING:
	case ERROR_BUSY:
	case ERROR_MASTERDOWN:
		return true;
	default:
		return reply->len == sizeof(old) - 1 && memcmp(reply->str, old, reply->len) == 0;
	}
}

static void note_refusal(struct link *l, enum server_error error, const struct reply *reply)
{
	char text[REASON_BYTES] = "AUTH was refused with an unknown error";

	if (is_known_refusal(error, reply))
		link_reason_from_reply(text, "refuses our password: ", reply);
	buf_reset(&l->refusal);
	buf_addstr(&l->refusal, text);
}

void link_on_auth_reply(struct link *l, const struct reply *reply)
{
	enum server_error error;

	if (reply_is(reply, "OK")) {
		authenticated(l);
		return;
	}
	if (reply->type != REPLY_ERROR) {
		link_drop(l, LINK_PROTOCOL, ERROR_OTHER,
			  "answers AUTH with neither OK nor an error");
		return;
	}
	error = error_classify(reply->str, reply->len);
	if (link_turned_away(l, error, reply))
		return;
	if (error == ERROR_NO_PASSWORD_SET) {
		l->asked_nothing = true;
		authenticated(l);
		return;
	}
	/* AUTH was renamed or is not there (rename-command): no other password would do better, and
	 * PING tells whether one is needed at all. */
	if (error == ERROR_UNKNOWN_COMMAND) {
		buf_reset(&l->refusal);
		buf_addstr(&l->refusal, "a password is needed, but the server knows no AUTH");
		link_send_ping(l);
		return;
	}
	if (l->guise.both) {
		credentials_note_wrong_guess(l->config.credentials, link_identity(l), l->login);
	} else if (credentials_end_loan(l->config.credentials, link_identity(l), l->login)) {
		send_greeting(l);
		return;
	}
	l->candidate++;
	note_refusal(l, error, reply);
	/* The owner has learnt its kind meanwhile, and that outranks the reply to RESET. */
	if (l->kind_asked && guise_now(l).kind != l->guise.kind) {
		l->guise = guise_now(l);
		l->candidate = 0;
	}
	/* Of a node whose kind is not known, the other kind's user may have been tried on a server
	 * that asks for none: PING tells. */
	if (!more_candidates(l) && !l->guise.both &&
	    !credentials_are_optional(l->config.credentials, link_identity(l), l->guise.kind)) {
		link_drop(l, LINK_AUTH_ERROR, error, buf_str(&l->refusal));
		return;
	}
	send_greeting(l);
}

void link_on_kind_reply(struct link *l, const struct reply *reply)
{
	enum server_error error = reply->type == REPLY_ERROR ? error_classify(reply->str, reply->len) : ERROR_NONE;

	l->awaits_kind = false;
	if (link_turned_away(l, error, reply))
		return;
	/* Data nodes up to 6.2.6 refuse RESET as Sentinels do. But only they call SENTINEL an unknown command. */
	if ((error == ERROR_NOAUTH || error == ERROR_UNKNOWN_COMMAND) && !l->seems_sentinel) {
		l->seems_sentinel = l->awaits_kind = true;
		RESP_ADD_COMMAND(&l->out, "SENTINEL");
		link_push_request(l, REQUEST_KIND, ASK_NONE, NULL, 0);
		return;
	}
	l->seems_sentinel &= error != ERROR_UNKNOWN_COMMAND;
	l->has_shown_kind = true;
	l->guise = guise_now(l);
	send_greeting(l);
}

void link_on_trial_reply(struct link *l, const struct reply *reply)
{
	if (reply->type != REPLY_ERROR ||
	    link_turned_away(l, error_classify(reply->str, reply->len), reply))
		return;
	l->paused = true; /* until the greeting is answered, which came with it */
	link_arm(l, LINK_PAUSED_US);
}

/* The host already knows that password, but it is never sent with less encryption. */
static bool borrow_login(struct link *l)
{
	const struct link *from = l->config.callbacks.neighbour ? l->config.callbacks.neighbour(l->config.owner) : NULL;

	return from && !from->asked_nothing && l->config.credentials && link_is_tls(l) >= link_is_tls(from) &&
	       !may_need_tls(l) && credentials_lend(l->config.credentials, link_identity(l), from->login);
}

static void report_missing_password(struct link *l, const struct reply *reply)
{
	const struct credentials *c = l->config.credentials;
	enum withheld why = c ? credentials_withheld(c, link_identity(l)) : WITHHELD_NO;

	if (may_need_tls(l))
		link_drop(l, LINK_AUTH_ERROR, ERROR_NOAUTH, "needs a password, but this port has no TLS: name its TLS port");
	else if (why == WITHHELD_NO)
		auth_error(l, ERROR_NOAUTH, "needs a password: ", reply);
	else
		link_drop(l, LINK_AUTH_ERROR, ERROR_NOAUTH,
			  why == WITHHELD_GUESSED ? "needs a password, which a guessed address does not get"
						  : "needs a password, which a remembered address does not get");
}

void link_on_ping_reply(struct link *l, const struct reply *reply)
{
	enum server_error error;

	if (l->step == STEP_READY) /* of a subscribed link: that it answers is all */
		return;
	if (reply_is(reply, l->config.knocks_only ? "OK" : "PONG")) {
		l->asked_nothing = true;
		authenticated(l);
		return;
	}
	if (reply->type != REPLY_ERROR) {
		link_drop(l, LINK_PROTOCOL, ERROR_OTHER,
			  "answers PING with neither PONG nor an error");
		return;
	}
	error = error_classify(reply->str, reply->len);
	if (link_turned_away(l, error, reply))
		return;
	/* The server checks the login before its own state (server.c:processCommand). */
	l->asked_nothing = error == ERROR_LOADING || error == ERROR_BUSY || error == ERROR_MASTERDOWN ||
			   error == ERROR_MISCONF;
	if (error == ERROR_NOAUTH && l->refusal.len > 0)
		link_drop(l, LINK_AUTH_ERROR, ERROR_WRONGPASS, buf_str(&l->refusal));
	else if (error == ERROR_NOAUTH && borrow_login(l))
		send_greeting(l);
	else if (error == ERROR_NOAUTH)
		report_missing_password(l, reply);
	else
		authenticated(l); /* LOADING, MASTERDOWN, BUSY, NOPERM: it answers */
}

static bool is_first_word(const struct reply *reply, const char *word)
{
	return reply->type == REPLY_ARRAY && reply->element_count > 0 &&
	       reply_is(reply->elements[0], word);
}

void link_on_subscribe_reply(struct link *l, const struct reply *reply)
{
	enum server_error error;

	if (is_first_word(reply, l->config.hello ? "subscribe" : "psubscribe")) {
		become_ready(l);
		return;
	}
	if (reply->type != REPLY_ERROR) {
		link_drop(l, LINK_PROTOCOL, ERROR_OTHER, "answers PSUBSCRIBE with something else");
		return;
	}
	error = error_classify(reply->str, reply->len);
	auth_error(l, error, "events refused: ", reply);
}

/* --- from an address to a connection ---------------------------------------------------------- */

#define KEEPALIVE_S            60
#define KEEPALIVE_SUBSCRIBED_S 10

static void connect_next(struct link *l);

static void attempt_failed(struct link *l, enum link_state state, const char *reason)
{
	const enum server_error error = l->stream.refused ? ERROR_TLS : ERROR_OTHER;
	char text[REASON_BYTES];

	if (link_has_proxy(l) && l->step <= STEP_PROXY) {
		link_proxy_reason(l, reason, text);
		reason = text;
	}
	l->refused = l->stream.err == ECONNREFUSED && !link_has_proxy(l);
	ev_io_stop(l->config.loop, &l->reader);
	ev_io_stop(l->config.loop, &l->writer);
	stream_close(&l->stream);
	if (++l->addr_index < l->addrs->count)
		connect_next(l);
	else
		link_drop(l, state, error, reason);
}

void link_connect_failed(struct link *l, const char *reason)
{
	attempt_failed(l, LINK_FAILED, reason);
}

/* A plain server waits for the rest of what it takes for a command, so nothing tells it from one
 * that hangs; unless it was met before. */
void link_handshake_late(struct link *l)
{
	char text[REASON_BYTES], seconds[32];

	link_seconds_text(l->config.timeout_ms, seconds);
	if (l->was_up) {
		snprintf(text, sizeof(text), "connected but no reply within %s", seconds);
		attempt_failed(l, LINK_SILENT, text);
		return;
	}
	snprintf(text, sizeof(text),
		 "connected, but no TLS handshake within %s: the server hangs, or speaks no TLS",
		 seconds);
	l->stream.cause = LINK_CAUSE_NO_TLS;
	attempt_failed(l, LINK_FAILED, text);
}

static void handshake_ended(struct link *l, const char *reason)
{
	char text[REASON_BYTES];

	if (link_has_proxy(l) && !l->stream.refused) {
		link_proxy_reason(l, l->stream.words ? reason : PROXY_CLOSED_LINK, text);
		reason = text;
	}
	link_connect_failed(l, reason);
}

void link_continue_handshake(struct link *l)
{
	enum stream_status status = stream_handshake(&l->stream);

	if (status == STREAM_OK || status == STREAM_ERROR)
		l->has_certificate = tls_certificates(&l->stream, link_identity(l)->host, &l->certificate);
	switch (status) {
	case STREAM_OK:
		ev_io_stop(l->config.loop, &l->writer);
		if (l->config.handshake_only) {
			link_report(l, LINK_UP, ERROR_NONE, NULL);
			return;
		}
		link_start_greeting(l);
		link_read_held(l);
		return;
	case STREAM_WANT_READ:
		ev_io_stop(l->config.loop, &l->writer);
		return;
	case STREAM_WANT_WRITE:
		ev_io_start(l->config.loop, &l->writer);
		return;
	case STREAM_CLOSED:
		handshake_ended(l, "connection closed by the server");
		return;
	case STREAM_ERROR:
		handshake_ended(l, stream_error(&l->stream));
		return;
	}
}

/* By the host name that it announces, else by its address. */
static bool start_tls(struct link *l)
{
	const char *host = link_identity(l)->host, *name = l->config.hostname;

	if (tls_start(&l->stream, l->config.tls, name[0] ? name : host) != STREAM_OK)
		return false;
	if (name[0] && strcmp(name, host) != 0)
		tls_accept_also(&l->stream, l->config.tls, host);
	if (l->config.resumes_tls)
		tls_resume(&l->stream, l->config.tls_session);
	return true;
}

void link_connected(struct link *l)
{
	if (link_has_proxy(l))
		link_start_proxy(l);
	else
		link_start_handshake(l);
}

void link_start_handshake(struct link *l)
{
	l->step = STEP_HANDSHAKE;
	l->reached = true;
	if (l->config.tls && !endpoint_is_unix(&l->config.addr) && !start_tls(l)) {
		link_connect_failed(l, stream_error(&l->stream));
		return;
	}
	ev_io_start(l->config.loop, &l->reader);
	link_continue_handshake(l);
}

static void connect_next(struct link *l)
{
	const struct sockaddr_storage *addr = &l->addrs->addrs[l->addr_index].addr;
	int keepalive_s = l->config.is_brief ? 0 : l->config.subscribe ? KEEPALIVE_SUBSCRIBED_S : KEEPALIVE_S;
	enum stream_status status = stream_open(&l->stream, (const struct sockaddr *)addr,
						l->addrs->addrs[l->addr_index].len, keepalive_s);

	l->step = STEP_CONNECTING;
	l->dialled |= l->stream.fd >= 0;
	if (status == STREAM_ERROR) {
		link_connect_failed(l, stream_error(&l->stream));
		return;
	}
	ev_io_set(&l->reader, l->stream.fd, EV_READ);
	ev_io_set(&l->writer, l->stream.fd, EV_WRITE);
	link_arm(l, link_timeout_us(l));
	if (status == STREAM_OK)
		link_connected(l);
	else
		ev_io_start(l->config.loop, &l->writer);
}

static void connect_first(struct link *l)
{
	l->addr_index = 0;
	link_report(l, LINK_CONNECTING, ERROR_NONE, NULL);
	if (!l->freed)
		connect_next(l);
}

/* Without a descriptor, getaddrinfo reports an unknown name. Returns the real error, or 0. */
static int descriptor_error(void)
{
	int fd = port_socket(AF_INET);

	if (fd < 0)
		return errno == EMFILE || errno == ENFILE ? errno : 0;
	close(fd);
	return 0;
}

static void look_up_failed(struct link *l, const char *why)
{
	char text[REASON_BYTES], whole[REASON_BYTES];
	int err = descriptor_error();

	snprintf(text, sizeof(text), "name lookup: %s", err != 0 ? strerror(err) : why);
	text_format(whole, sizeof(whole), "%s", text);
	if (err != 0)
		l->stream.cause = LINK_CAUSE_DESCRIPTORS;
	else if (link_has_proxy(l))
		link_proxy_reason(l, text, whole);
	else
		l->stream.cause = LINK_CAUSE_LOOKUP;
	link_drop(l, LINK_FAILED, ERROR_OTHER, whole);
}

static void on_resolved(const struct resolved *result, void *arg)
{
	struct link *l = arg;

	l->query = NULL;
	link_enter(l);
	if (result->error != 0) {
		look_up_failed(l, gai_strerror(result->error));
	} else {
		l->addrs = mem_alloc(sizeof(*l->addrs));
		*l->addrs = *result;
		for (size_t i = 0; i < result->count; i++)
			l->addrs->addrs[i] = result->addrs[(i + l->config.first_address) % result->count];
		if (l->config.callbacks.resolved && !link_has_proxy(l))
			l->config.callbacks.resolved(l, result, l->config.owner);
		if (!l->freed)
			connect_first(l);
	}
	link_leave(l);
}

static void begin_unix(struct link *l)
{
	struct sockaddr_un sun = { .sun_family = AF_UNIX };
	const char *path = l->config.addr.host;

	if (strlen(path) >= sizeof(sun.sun_path)) {
		link_drop(l, LINK_FAILED, ERROR_OTHER, "path is too long for a Unix socket");
		return;
	}
	memcpy(sun.sun_path, path, strlen(path));
	l->addrs = mem_alloc(sizeof(*l->addrs));
	l->addrs->count = 1;
	l->addrs->addrs[0].len = sizeof(sun);
	memcpy(&l->addrs->addrs[0].addr, &sun, sizeof(sun));
	connect_first(l);
}

void link_set_hostname(struct link *l, const char *hostname)
{
	snprintf(l->config.hostname, sizeof(l->config.hostname), "%s", hostname);
}

void link_begin(struct link *l)
{
	const struct endpoint *to = link_has_proxy(l) ? &l->config.proxy->addr : &l->config.addr;

	l->dialled = l->reached = l->refused = false;
	l->answered = l->has_certificate = false;
	l->silent_us = 0;
	if (endpoint_is_unix(&l->config.addr)) {
		begin_unix(l);
		return;
	}
	l->step = STEP_RESOLVING;
	link_arm(l, link_timeout_us(l));
	l->query = resolver_query(l->config.resolver, to->host, to->port, on_resolved, l);
	link_report(l, LINK_RESOLVING, ERROR_NONE, NULL);
}
