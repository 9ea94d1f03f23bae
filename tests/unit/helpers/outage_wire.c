/* The rig's network; see outage_rig.h. A connection is a socket pair, so all of src/io/net runs. */
#include <arpa/inet.h>
#include <errno.h>
#include <fcntl.h>
#include <unistd.h>

#include "base/mem.h"
#include "base/port.h"
#include "base/text.h"
#include "outage_rig_private.h"

struct wire *connections[WIRES_MAX];
static size_t connection_count;
static int last_id;
static int black_hole[2] = {-1, -1};

static bool is_cut_off(int server)
{
	enum process_state state = rig.o.servers[server].state;

	return rig.is_offline || state == IS_CUT_OFF || state == IS_OFF;
}

/* --- connecting ------------------------------------------------------------------------------- */

static void open_pair(int fds[2])
{
	__typeof__(socketpair) *real = (__typeof__(real))system_function("socketpair");

	if (real(AF_UNIX, SOCK_STREAM, 0, fds) != 0)
		abort();
	for (int i = 0; i < 2; i++) {
		/* A guard closes its standard input, whose number belongs to the current thread. */
		int moved =
		    fds[i] > STDERR_FILENO ? fds[i] : fcntl(fds[i], F_DUPFD, STDERR_FILENO + 1);

		if (moved != fds[i])
			close(fds[i]);
		fds[i] = moved;
		fcntl(fds[i], F_SETFL, O_NONBLOCK);
	}
}

/* A full socket never becomes writable, like one whose handshake gets no reply. */
static int connect_to_black_hole(int fd)
{
	static const char filler[4096];

	if (black_hole[0] < 0) {
		open_pair(black_hole);
		while (write(black_hole[0], filler, sizeof(filler)) > 0)
			continue;
	}
	dup2(black_hole[0], fd);
	errno = EINPROGRESS;
	return -1;
}

static int server_at(const struct sockaddr *addr)
{
	struct sockaddr_in in;
	char ip[INET_ADDRSTRLEN];
	int index;

	if (addr->sa_family != AF_INET)
		return -1;
	memcpy(&in, addr, sizeof(in));
	inet_ntop(AF_INET, &in.sin_addr, ip, sizeof(ip));
	index = ntohs(in.sin_port) - OUTAGE_PORT;
	if (index < 0 || index >= OUTAGE_SERVERS)
		return -1;
	const struct outage_setup *setup = &rig.o.servers[index].setup;

	return strcmp(ip, setup->ip) == 0 || strcmp(ip, setup->alias) == 0 ? index : -1;
}

static void accept_connection(int fd, int server)
{
	struct wire *c = mem_alloc(sizeof(*c));
	int fds[2];

	if (connection_count == WIRES_MAX - 1)
		abort();
	open_pair(fds);
	dup2(fds[0], fd);
	close(fds[0]);
	processes_own(fd);
	c->public = (struct rig_connection){
	    .server = server, .id = ++last_id, .owner = processes_current()};
	c->fd = fds[1];
	c->run = rig.o.servers[server].run;
	c->opened_ms = c->used_ms = rig.o.w.now;
	connections[connection_count++] = c;
}

int seam_connect(int fd, const struct sockaddr *addr, socklen_t len)
{
	int (*real)(int, const struct sockaddr *, socklen_t) =
	    (__typeof__(real))system_function("connect");
	const struct rig_process *p = processes_current();
	int server = p && p->has_exited ? -1 : server_at(addr);

	/* Redoubt's control sockets, which are in rig.directory. */
	if (addr->sa_family == AF_UNIX && strstr(addr->sa_data, rig.directory) == addr->sa_data) {
		processes_own(fd);
		return real(fd, addr, len);
	}
	if (server >= 0 && is_cut_off(server))
		return connect_to_black_hole(fd);
	if (server < 0 || rig.o.servers[server].state >= IS_STOPPED) {
		errno = ECONNREFUSED;
		return -1;
	}
	accept_connection(fd, server);
	return 0;
}

/* --- commands --------------------------------------------------------------------------------- */

/* Reads a line such as "$4\r\n". Returns the next position, or NULL if the line is incomplete. */
static const char *read_header(const char *at, const char *end, size_t *number)
{
	const char *newline = memchr(at, '\n', (size_t)(end - at));

	if (newline)
		*number = strtoul(at + 1, NULL, 10);
	return newline ? newline + 1 : NULL;
}

/* Returns the length of the first command, or 0 if it is incomplete. `words` gets the arguments. */
static size_t parse(const struct buf *in, struct rig_command *c, struct buf *words)
{
	const char *end = in->data + in->len, *at;
	size_t count = 0, offsets[RIG_ARGV_MAX];

	at = read_header(in->data, end, &count);
	if (count > RIG_ARGV_MAX)
		abort();
	for (size_t i = 0; at && i < count; i++) {
		at = read_header(at, end, &c->lengths[i]);
		if (!at || c->lengths[i] + 2 > (size_t)(end - at))
			return 0;
		offsets[i] = words->len;
		buf_add(words, at, c->lengths[i]);
		buf_addch(words, '\0');
		at += c->lengths[i] + 2;
	}
	if (!at)
		return 0;
	for (c->argc = 0; c->argc < (int)count; c->argc++)
		c->argv[c->argc] = words->data + offsets[c->argc];
	return (size_t)(at - in->data);
}

static bool execute_first(struct wire *c, struct buf *in)
{
	struct rig_command command = {.from = &c->public, .server = c->public.server};
	struct buf words = BUF_INIT, line = BUF_INIT;
	size_t len = parse(in, &command, &words);

	for (int i = 0; i < command.argc; i++)
		buf_addf(&line, "%s%s", i > 0 ? " " : "", command.argv[i]);
	command.line = buf_str(&line);
	/* A reader of the replication stream sends empty lines. */
	c->is_blocked = command.argc > 0 && !replies_execute(c, &command);
	if (!c->is_blocked)
		buf_consume(in, len);
	buf_free(&words);
	buf_free(&line);
	return len > 0 && !c->is_blocked;
}

void wire_execute(struct wire *c, struct buf *in)
{
	while (in->len > 0 && !c->public.is_closing && execute_first(c, in))
		continue;
}

/* --- serving ---------------------------------------------------------------------------------- */

static bool is_served(const struct wire *c)
{
	return !rig.is_offline && rig.o.servers[c->public.server].state == IS_RUNNING;
}

size_t wire_watch(struct pollfd *fds)
{
	for (size_t i = 0; i < connection_count; i++) {
		const struct wire *c = connections[i];

		fds[i] = (struct pollfd){.fd = is_served(c) && c->due_ms == 0 ? c->fd : -1,
					 .events = POLLIN};
	}
	return connection_count;
}

int64_t wire_due_ms(const struct pollfd *fds)
{
	int64_t first_ms = INT64_MAX;

	for (size_t i = 0; i < connection_count; i++) {
		struct wire *c = connections[i];

		if (fds[i].revents)
			c->due_ms = rig.o.w.now + rig.latency_ms;
		if (c->due_ms > rig.o.w.now && c->due_ms < first_ms)
			first_ms = c->due_ms;
	}
	return first_ms;
}

/* Returns false if the client has closed the connection. */
static bool receive(struct wire *c)
{
	char piece[16384];
	ssize_t got;

	while ((got = read(c->fd, piece, sizeof(piece))) > 0)
		buf_add(&c->in, piece, (size_t)got);
	return got < 0 && errno == EAGAIN;
}

static void serve(struct wire *c)
{
	const struct outage_server *s = &rig.o.servers[c->public.server];
	bool is_open = true;

	c->was_cut_off |= is_cut_off(c->public.server);
	if (!is_cut_off(c->public.server) && (s->state >= IS_STOPPED || s->run != c->run))
		c->public.is_closing = true;
	if (!is_served(c) || c->public.is_closing)
		return;
	if (c->due_ms != 0 && rig.o.w.now >= c->due_ms) {
		is_open = receive(c);
		c->due_ms = 0;
		/* Redoubt resets its connections, so what could not be delivered is dropped. */
		if (c->was_cut_off && !is_open)
			buf_reset(&c->in);
		c->was_cut_off = false;
	}
	wire_execute(c, &c->in);
	c->public.is_closing |= !is_open;
}

static void free_connection(struct wire *c)
{
	close(c->fd);
	buf_free(&c->in);
	buf_free(&c->queued);
	buf_free(&c->public.out);
	free(c);
}

static void send_replies(struct wire *c)
{
	struct buf *out = &c->public.out;
	ssize_t sent = out->len > 0 ? port_send(c->fd, out->data, out->len) : 0;

	if (sent > 0)
		buf_consume(out, (size_t)sent);
}

static void list_readers(int server)
{
	struct outage_server *s = &rig.o.servers[server];

	s->reader_count = 0;
	FOR_EACH_CONNECTION(c, server)
	if (c->public.is_replica && s->reader_count < OUTAGE_READERS)
		text_format(s->readers[s->reader_count++], sizeof(s->readers[0]), "%s",
			    c->public.replica_name);
}

void wire_serve(void)
{
	size_t kept = 0;

	for (size_t i = 0; i < connection_count; i++)
		serve(connections[i]);
	for (size_t i = 0; i < connection_count; i++) {
		struct wire *c = connections[i];
		bool is_reached = !is_cut_off(c->public.server);

		connections[i] = NULL;
		if (is_reached && rig.o.w.now >= c->public.held_until_ms)
			send_replies(c);
		if (is_reached && c->public.is_closing)
			free_connection(c);
		else
			connections[kept++] = c;
	}
	connection_count = kept;
	for (int i = 0; i < OUTAGE_SERVERS; i++)
		list_readers(i);
}

void rig_disconnect(int server)
{
	FOR_EACH_CONNECTION(c, server)
	c->public.is_closing = true;
}

void rig_each_connection(void (*visit)(struct rig_connection *c))
{
	for (size_t i = 0; i < connection_count; i++)
		if (!connections[i]->public.is_closing)
			visit(&connections[i]->public);
}

void wire_end(void)
{
	while (connection_count > 0) {
		free_connection(connections[--connection_count]);
		connections[connection_count] = NULL;
	}
	last_id = 0;
}
