/* Forwards connections into another network namespace, like a container's port or `ssh -D`:
 *
 *   gate port PORT PID HOST:PORT   forwards 127.0.0.1:PORT to HOST:PORT
 *   gate socks PORT PID [-u USER:PASSWORD] [NAME=ADDRESS]...
 *                                  a SOCKS5 proxy that resolves these names
 *   gate ssh PORT PID [...]        the same, but always reports success, like `ssh -D`
 *
 * PID is any process in the other namespace, or 0 for this one. Prints "ready" when it listens;
 * a proxy also prints each requested address. Exits with its parent, and closes its connections. */
#include "config.h"

#include <arpa/inet.h>
#include <errno.h>
#include <fcntl.h>
#include <netinet/in.h>
#include <poll.h>
#ifdef __linux__
#include <sched.h>
#endif
#include <signal.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#ifdef __linux__
#include <sys/prctl.h>
#endif
#include <sys/socket.h>
#include <unistd.h>

static char **names; /* NAME=ADDRESS, up to a NULL */
static const char *login;
static bool is_ssh;

static void die(const char *what)
{
	perror(what);
	exit(1);
}

static int listen_at(const char *port)
{
	const int on = 1;
	struct sockaddr_in at = {.sin_family = AF_INET,
				 .sin_port = htons((uint16_t)atoi(port)),
				 .sin_addr.s_addr = htonl(INADDR_LOOPBACK)};
	int fd = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);

	if (fd < 0 || setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, &on, sizeof(on)) != 0 ||
	    bind(fd, (struct sockaddr *)&at, sizeof(at)) != 0 || listen(fd, 64) != 0)
		die("gate: listen");
	return fd;
}

/* A socket stays in the namespace in which it was made. */
static void enter_namespace(const char *pid)
{
	if (strcmp(pid, "0") == 0)
		return;
#ifdef __linux__
	char path[64];

	snprintf(path, sizeof(path), "/proc/%s/ns/net", pid);
	int fd = open(path, O_RDONLY | O_CLOEXEC);
	if (fd >= 0 && setns(fd, CLONE_NEWNET) == 0) {
		close(fd);
		return;
	}
#endif
	die("gate: namespace");
}

static int connect_to(const char *host, uint16_t port)
{
	struct sockaddr_in to = {.sin_family = AF_INET, .sin_port = htons(port)};
	int fd = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);

	if (inet_pton(AF_INET, host, &to.sin_addr) != 1) {
		errno = EHOSTUNREACH;
		return -1;
	}
	return connect(fd, (struct sockaddr *)&to, sizeof(to)) == 0 ? fd : -1;
}

static bool forward(int from, int to)
{
	char bytes[65536];
	ssize_t count = recv(from, bytes, sizeof(bytes), 0);

	for (ssize_t sent = 0, n; sent < count; sent += n)
		if ((n = send(to, bytes + sent, (size_t)(count - sent), MSG_NOSIGNAL)) <= 0)
			return false;
	return count > 0;
}

static void relay(int client, int server)
{
	struct pollfd ends[2] = {{.fd = client, .events = POLLIN},
				 {.fd = server, .events = POLLIN}};

	while (poll(ends, 2, -1) > 0)
		for (int i = 0; i < 2; i++)
			if (ends[i].revents && !forward(ends[i].fd, ends[1 - i].fd))
				return;
}

/* --- SOCKS5, RFC 1928 and 1929 --------------------------------------------------------------- */

static void recv_exact(int fd, void *out, size_t size)
{
	if (recv(fd, out, size, MSG_WAITALL) != (ssize_t)size)
		_exit(0);
}

static void send_exact(int fd, const void *bytes, size_t size)
{
	if (send(fd, bytes, size, MSG_NOSIGNAL) != (ssize_t)size)
		_exit(0);
}

/* Reads a string with a one-byte length prefix. */
static size_t recv_string(int fd, char out[256])
{
	uint8_t len;

	recv_exact(fd, &len, 1);
	recv_exact(fd, out, len);
	out[len] = '\0';
	return len;
}

static void authenticate(int client)
{
	uint8_t wanted = login ? 2 : 0;
	char methods[256], user[256], password[256], given[600];
	uint8_t version;

	recv_exact(client, &version, 1);
	bool offered = memchr(methods, wanted, recv_string(client, methods));
	send_exact(client, (uint8_t[]){5, offered ? wanted : 0xff}, 2);
	if (!offered)
		_exit(0);
	if (!login)
		return;
	recv_exact(client, &version, 1);
	recv_string(client, user);
	recv_string(client, password);
	snprintf(given, sizeof(given), "%s:%s", user, password);
	send_exact(client, (uint8_t[]){1, strcmp(given, login) != 0}, 2);
	if (strcmp(given, login) != 0)
		_exit(0);
}

static void recv_host(int client, char host[256])
{
	uint8_t head[4], addr[16];

	recv_exact(client, head, sizeof(head));
	if (head[3] == 3) {
		recv_string(client, host);
		return;
	}
	recv_exact(client, addr, head[3] == 4 ? 16 : 4);
	inet_ntop(head[3] == 4 ? AF_INET6 : AF_INET, addr, host, 256);
}

static const char *look_up(const char *host)
{
	size_t len = strlen(host);

	for (char **name = names; *name; name++)
		if (strncmp(*name, host, len) == 0 && (*name)[len] == '=')
			return *name + len + 1;
	return host;
}

static int serve_socks(int client)
{
	char host[256];
	uint16_t port;

	authenticate(client);
	recv_host(client, host);
	recv_exact(client, &port, sizeof(port));
	printf("%s:%u\n", host, ntohs(port));
	fflush(stdout);
	int server = connect_to(look_up(host), ntohs(port));
	uint8_t code = server >= 0 || is_ssh ? 0 : errno == ECONNREFUSED ? 5 : 4;
	send_exact(client, (uint8_t[]){5, code, 0, 1, 0, 0, 0, 0, 0, 0}, 10);
	return server;
}

/* --- the gate -------------------------------------------------------------------------------- */

static void serve(int client, char **to)
{
	char host[256];
	int server;

	if (to) {
		snprintf(host, sizeof(host), "%.*s", (int)strcspn(*to, ":"), *to);
		server = connect_to(host, (uint16_t)atoi(*to + strcspn(*to, ":") + 1));
	} else {
		server = serve_socks(client);
	}
	if (server >= 0)
		relay(client, server);
	_exit(0);
}

static void end_with_parent(void)
{
#ifdef __linux__
	prctl(PR_SET_PDEATHSIG, SIGKILL);
#endif
}

int main(int argc, char **argv)
{
	is_ssh = argc >= 4 && strcmp(argv[1], "ssh") == 0;
	bool is_proxy = is_ssh || (argc >= 4 && strcmp(argv[1], "socks") == 0);

	if (!is_proxy && (argc != 5 || strcmp(argv[1], "port") != 0)) {
		fputs("usage: gate port PORT PID HOST:PORT | gate socks|ssh PORT PID [-u "
		      "USER:PASSWORD] "
		      "[NAME=ADDRESS]...\n",
		      stderr);
		return 64;
	}
	end_with_parent();
	signal(SIGCHLD, SIG_IGN);
	names = argv + 4;
	if (is_proxy && argc > 5 && strcmp(argv[4], "-u") == 0) {
		login = argv[5];
		names += 2;
	}
	int listener = listen_at(argv[2]);
	enter_namespace(argv[3]);
	puts("ready");
	fflush(stdout);
	for (int client; (client = accept(listener, NULL, NULL)) >= 0 || errno == EINTR;
	     close(client))
		if (client >= 0 && fork() == 0) {
			/* It ends with _exit, or each connection would cost a leak check. */
			end_with_parent();
			close(listener);
			serve(client, is_proxy ? NULL : argv + 4);
		}
	return 1;
}
