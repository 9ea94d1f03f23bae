/* Client connections: parses commands, and buffers replies until the socket is writable. */
#include "config.h"

#include <arpa/inet.h>
#include <errno.h>
#include <fcntl.h>
#include <hiredis/hiredis.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "answers.h"
#include "base/mem.h"

struct client {
	struct client *next, *previous;
	struct server *server;
	ev_io in, out;
	redisReader *reader;
	struct buf waiting;
	bool subscribes_all, subscribes_hellos;
};

static void client_free(struct client *c)
{
	struct ev_loop *loop = c->server->world->loop;

	ev_io_stop(loop, &c->in);
	ev_io_stop(loop, &c->out);
	close(c->in.fd);
	if (c->previous)
		c->previous->next = c->next;
	else
		c->server->clients = c->next;
	if (c->next)
		c->next->previous = c->previous;
	redisReaderFree(c->reader);
	buf_free(&c->waiting);
	free(c);
}

/* --- out --- */

static int64_t sent, commands;

int64_t clients_commands(void)
{
	return commands;
}

int64_t clients_sent(void)
{
	return sent;
}

static void send_waiting(struct client *c)
{
	struct ev_loop *loop = c->server->world->loop;
	ssize_t n = send(c->out.fd, c->waiting.data, c->waiting.len, MSG_NOSIGNAL);

	if (n > 0) {
		sent += n;
		buf_consume(&c->waiting, (size_t)n);
	}
	if (c->waiting.len > 0)
		ev_io_start(loop, &c->out);
	else
		ev_io_stop(loop, &c->out);
}

static void on_writable(struct ev_loop *loop, ev_io *io, int events)
{
	(void)loop;
	(void)events;
	send_waiting(io->data);
}

void client_reply(struct client *c, const struct buf *bytes)
{
	buf_add(&c->waiting, bytes->data, bytes->len);
}

void client_subscribe(struct client *c, const char *pattern)
{
	c->subscribes_all = strcmp(pattern, "*") == 0;
	c->subscribes_hellos = !c->subscribes_all;
}

static void publish_to(struct client *c, const char *channel, const char *text)
{
	buf_addstr(&c->waiting, c->subscribes_all ? "*4\r\n$8\r\npmessage\r\n$1\r\n*\r\n"
						  : "*3\r\n$7\r\nmessage\r\n");
	answer_string(&c->waiting, channel);
	answer_string(&c->waiting, text);
	send_waiting(c);
}

void server_publish(struct server *s, const char *channel, const char *text)
{
	if (s->down_since_ms != 0)
		return;
	for (struct client *c = s->clients; c; c = c->next)
		if (c->subscribes_all || c->subscribes_hellos)
			publish_to(c, channel, text);
}

/* --- in --- */

static void handle_command(struct client *c, const redisReply *r)
{
	struct command command = {0};

	for (size_t i = 0; i < r->elements && i < 8; i++)
		if (r->element[i]->type == REDIS_REPLY_STRING)
			command.words[command.count++] = r->element[i]->str;
	commands++;
	if (command.count > 0)
		answer_command(c, c->server, &command);
}

static void on_readable(struct ev_loop *loop, ev_io *io, int events)
{
	struct client *c = io->data;
	char bytes[16384];
	ssize_t n = read(io->fd, bytes, sizeof(bytes));
	void *reply = NULL;

	(void)loop;
	(void)events;
	if (n < 0 && (errno == EAGAIN || errno == EINTR))
		return;
	if (n <= 0 || redisReaderFeed(c->reader, bytes, (size_t)n) != REDIS_OK) {
		client_free(c);
		return;
	}
	while (redisReaderGetReply(c->reader, &reply) == REDIS_OK && reply) {
		handle_command(c, reply);
		freeReplyObject(reply);
	}
	if (c->reader->err)
		client_free(c);
	else if (c->waiting.len > 0)
		send_waiting(c);
}

static void on_connection(struct ev_loop *loop, ev_io *io, int events)
{
	struct server *s = io->data;
	int fd = accept(io->fd, NULL, NULL), one = 1;
	struct client *c;

	(void)events;
	if (fd < 0)
		return;
	fcntl(fd, F_SETFL, O_NONBLOCK);
	fcntl(fd, F_SETFD, FD_CLOEXEC);
	setsockopt(fd, IPPROTO_TCP, TCP_NODELAY, &one, sizeof(one));
	c = mem_alloc(sizeof(*c));
	c->server = s;
	c->reader = redisReaderCreate();
	c->next = s->clients;
	if (c->next)
		c->next->previous = c;
	s->clients = c;
	ev_io_init(&c->in, on_readable, fd, EV_READ);
	ev_io_init(&c->out, on_writable, fd, EV_WRITE);
	c->in.data = c->out.data = c;
	ev_io_start(loop, &c->in);
}

/* --- servers --- */

bool server_listen(struct server *s)
{
	struct sockaddr_in at = {.sin_family = AF_INET, .sin_port = htons((uint16_t)s->port)};
	int fd = socket(AF_INET, SOCK_STREAM, 0), one = 1;

	if (fd < 0)
		return false;
	inet_pton(AF_INET, s->host, &at.sin_addr);
	setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, &one, sizeof(one));
	fcntl(fd, F_SETFL, O_NONBLOCK);
	fcntl(fd, F_SETFD, FD_CLOEXEC);
	if (bind(fd, (struct sockaddr *)&at, sizeof(at)) != 0 || listen(fd, 64) != 0) {
		close(fd);
		return false;
	}
	ev_io_init(&s->listener, on_connection, fd, EV_READ);
	s->listener.data = s;
	ev_io_start(s->world->loop, &s->listener);
	return true;
}

void server_close(struct server *s)
{
	for (struct client *c = s->clients, *next; c; c = next) {
		next = c->next;
		client_free(c);
	}
	if (ev_is_active(&s->listener)) {
		ev_io_stop(s->world->loop, &s->listener);
		close(s->listener.fd);
	}
}

void server_pause(struct server *s, bool paused)
{
	void (*change)(struct ev_loop *, ev_io *) = paused ? ev_io_stop : ev_io_start;

	change(s->world->loop, &s->listener);
	for (struct client *c = s->clients; c; c = c->next)
		change(s->world->loop, &c->in);
}
