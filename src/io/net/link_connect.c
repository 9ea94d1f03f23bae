/* From an address to a connection: name, addresses in turn, handshake. The greeting follows. */
#include "io/net/link_private.h"

#include <errno.h>
#include <netdb.h>
#include <stdio.h>
#include <string.h>
#include <sys/un.h>
#include <unistd.h>

#include "base/mem.h"
#include "base/port.h"
#include "base/text.h"
#include "io/net/resolver.h"
#include "io/net/tls.h"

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
