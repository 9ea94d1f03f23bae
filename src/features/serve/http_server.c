#include "features/serve/http_server.h"

#include <errno.h>
#include <netdb.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>

#include "base/mem.h"

#ifdef HAVE_MICROHTTPD

#include "features/serve/mhd.h"

#define CONNECTIONS_MAX  32
#define CONNECTION_BYTES (16 * 1024) /* limit for a request, including headers */
#define IDLE_S           10
#define TICK_S           1.0  /* interval of the check for idle connections */
#define POLL_S           0.01 /* poll interval for connections, without epoll */

struct http_server {
	struct ev_loop *loop;
	struct MHD_Daemon *daemon;
	ev_io ready; /* watches the epoll descriptor, or else the listening socket */
	ev_timer tick;
	http_handler *handler;
	void *owner;
};

static enum MHD_Result send_response(struct MHD_Connection *c, unsigned status, const char *type,
				     struct buf *body)
{
	struct MHD_Response *r =
	    mhd.create_response_from_buffer(body->len, body->data, MHD_RESPMEM_MUST_COPY);
	enum MHD_Result sent;

	if (!r)
		return MHD_NO;
	mhd.add_response_header(r, MHD_HTTP_HEADER_CONTENT_TYPE, type);
	if (status == MHD_HTTP_METHOD_NOT_ALLOWED)
		mhd.add_response_header(r, MHD_HTTP_HEADER_ALLOW, "GET, HEAD");
	sent = mhd.queue_response(c, status, r);
	mhd.destroy_response(r);
	return sent;
}

static enum MHD_Result on_request(void *owner, struct MHD_Connection *c, const char *path,
				  const char *method, const char *version, const char *data,
				  size_t *data_len, void **request)
{
	static const char plain[] = "text/plain; charset=utf-8";
	struct http_server *s = owner;
	struct buf body = BUF_INIT;
	unsigned status = MHD_HTTP_OK;
	const char *type = NULL;
	enum MHD_Result sent;

	(void)version, (void)data;
	/* The first call has only the headers. A request body is discarded. */
	if (!*request) {
		*request = s;
		return MHD_YES;
	}
	if (*data_len > 0) {
		*data_len = 0;
		return MHD_YES;
	}
	if (strcmp(method, MHD_HTTP_METHOD_GET) != 0 && strcmp(method, MHD_HTTP_METHOD_HEAD) != 0)
		status = MHD_HTTP_METHOD_NOT_ALLOWED;
	else
		type = s->handler(path, &body, s->owner);
	if (!type && status == MHD_HTTP_OK)
		status = MHD_HTTP_NOT_FOUND;
	if (!type)
		buf_addstr(&body, status == MHD_HTTP_NOT_FOUND ? "not found\n" : "only GET\n");
	sent = send_response(c, status, type ? type : plain, &body);
	buf_free(&body);
	return sent;
}

static bool has_epoll(void)
{
	return mhd.is_feature_supported(MHD_FEATURE_EPOLL) == MHD_YES;
}

static const union MHD_DaemonInfo *info(const struct http_server *s, enum MHD_DaemonInfoType type)
{
	return mhd.get_daemon_info(s->daemon, type);
}

/* Without epoll no single descriptor covers all connections, so a timer polls while any is open. */
static void schedule_polling(struct http_server *s)
{
	bool connected = info(s, MHD_DAEMON_INFO_CURRENT_CONNECTIONS)->num_connections > 0;

	s->tick.repeat = connected ? POLL_S : TICK_S;
	ev_timer_again(s->loop, &s->tick);
	if (connected)
		ev_io_stop(s->loop, &s->ready);
	else
		ev_io_start(s->loop, &s->ready);
}

static void run(struct http_server *s)
{
	mhd.run(s->daemon);
	if (!has_epoll())
		schedule_polling(s);
}

static void on_ready(struct ev_loop *loop, ev_io *watcher, int events)
{
	(void)loop, (void)events;
	run(watcher->data);
}

static void on_tick(struct ev_loop *loop, ev_timer *watcher, int events)
{
	(void)loop, (void)events;
	run(watcher->data);
}

static struct MHD_Daemon *start(struct http_server *s, const struct sockaddr *at)
{
	unsigned flags =
	    (has_epoll() ? MHD_USE_EPOLL : 0) | (at->sa_family == AF_INET6 ? MHD_USE_IPv6 : 0);

	return mhd.start_daemon(flags, 0, NULL, NULL, on_request, s, MHD_OPTION_SOCK_ADDR, at,
				MHD_OPTION_CONNECTION_LIMIT, (unsigned)CONNECTIONS_MAX,
				MHD_OPTION_CONNECTION_MEMORY_LIMIT, (size_t)CONNECTION_BYTES,
				MHD_OPTION_CONNECTION_TIMEOUT, (unsigned)IDLE_S, MHD_OPTION_END);
}

static void start_watchers(struct http_server *s)
{
	int fd = has_epoll() ? info(s, MHD_DAEMON_INFO_EPOLL_FD)->epoll_fd
			     : info(s, MHD_DAEMON_INFO_LISTEN_FD)->listen_fd;

	ev_io_init(&s->ready, on_ready, fd, EV_READ);
	ev_timer_init(&s->tick, on_tick, TICK_S, TICK_S);
	s->ready.data = s->tick.data = s;
	ev_io_start(s->loop, &s->ready);
	ev_timer_start(s->loop, &s->tick);
}

struct http_server *http_server_new(struct ev_loop *loop, const struct endpoint *at,
				    http_handler *handler, void *owner, struct buf *err)
{
	const struct addrinfo hints = {.ai_flags = AI_NUMERICHOST | AI_NUMERICSERV,
				       .ai_socktype = SOCK_STREAM};
	struct http_server *s;
	struct addrinfo *found;
	char port[12], addr[ENDPOINT_TEXT_BYTES];

	if (!mhd_load(err))
		return NULL;
	endpoint_format(at, addr);
	snprintf(port, sizeof(port), "%u", (unsigned)at->port);
	if (getaddrinfo(at->host, port, &hints, &found) != 0) {
		buf_addf(err, "%s: must be an address and a port, such as 127.0.0.1:9379", addr);
		return NULL;
	}
	s = mem_alloc(sizeof(*s));
	*s = (struct http_server){.loop = loop, .handler = handler, .owner = owner};
	errno = 0;
	s->daemon = start(s, found->ai_addr);
	freeaddrinfo(found);
	if (!s->daemon) {
		buf_addf(err, "cannot listen at %s: %s", addr,
			 errno ? strerror(errno) : "is it in use?");
		free(s);
		return NULL;
	}
	start_watchers(s);
	return s;
}

void http_server_free(struct http_server *s)
{
	if (!s)
		return;
	ev_io_stop(s->loop, &s->ready);
	ev_timer_stop(s->loop, &s->tick);
	mhd.stop_daemon(s->daemon);
	free(s);
}

#else

struct http_server *http_server_new(struct ev_loop *loop, const struct endpoint *at,
				    http_handler *handler, void *owner, struct buf *err)
{
	(void)loop, (void)at, (void)handler, (void)owner;
	buf_addstr(err, "this redoubt was built without libmicrohttpd");
	return NULL;
}

void http_server_free(struct http_server *s)
{
	(void)s;
}

#endif
