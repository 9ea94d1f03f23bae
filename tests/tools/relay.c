/* relay before|after PORT WORDS: a proxy for 127.0.0.1:PORT that prints its own port. The first
 * time a client sends WORDS, it prints "cut" and drops all further data on that connection:
 *
 *   before   the server never receives the command
 *   after    the server receives the command, but the reply is lost
 *
 * Other connections are not affected. Exits with its parent. */
#include "config.h"

#include <netinet/in.h>
#include <poll.h>
#include <signal.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#ifdef __linux__
#include <sys/prctl.h>
#endif
#include <unistd.h>

#define PAIRS_MAX 64

struct pair {
	int client, server;
	bool cut;
};

static struct pair pairs[PAIRS_MAX];
static size_t pair_count;
static const char *trigger;
static bool forwards_trigger, was_cut;

static struct sockaddr_in local(int port)
{
	return (struct sockaddr_in){.sin_family = AF_INET,
				    .sin_port = htons((uint16_t)port),
				    .sin_addr.s_addr = htonl(INADDR_LOOPBACK)};
}

static int listen_on_free_port(void)
{
	struct sockaddr_in at = local(0);
	socklen_t size = sizeof(at);
	int fd = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);

	if (fd < 0 || bind(fd, (struct sockaddr *)&at, size) != 0 || listen(fd, 16) != 0 ||
	    getsockname(fd, (struct sockaddr *)&at, &size) != 0) {
		perror("relay");
		exit(1);
	}
	printf("%d\n", ntohs(at.sin_port));
	fflush(stdout);
	return fd;
}

static void accept_client(int listener, int port)
{
	struct sockaddr_in to = local(port);
	struct pair p = {.client = accept(listener, NULL, NULL),
			 .server = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0)};

	if (p.client >= 0 && pair_count < PAIRS_MAX &&
	    connect(p.server, (struct sockaddr *)&to, sizeof(to)) == 0) {
		pairs[pair_count++] = p;
		return;
	}
	close(p.client);
	close(p.server);
}

static bool send_all(int fd, const char *bytes, ssize_t count)
{
	while (count > 0) {
		ssize_t sent = send(fd, bytes, (size_t)count, MSG_NOSIGNAL);

		if (sent <= 0)
			return false;
		bytes += sent;
		count -= sent;
	}
	return true;
}

/* Returns false if either side has closed the connection. */
static bool forward(struct pair *p, bool from_client)
{
	char bytes[65536];
	ssize_t count = recv(from_client ? p->client : p->server, bytes, sizeof(bytes), 0);
	bool cuts = count > 0 && from_client && !was_cut &&
		    memmem(bytes, (size_t)count, trigger, strlen(trigger));

	if (count <= 0)
		return false;
	if (cuts) {
		p->cut = was_cut = true;
		puts("cut");
		fflush(stdout);
	}
	if (p->cut && !(cuts && forwards_trigger))
		return true;
	return send_all(from_client ? p->server : p->client, bytes, count);
}

static void forward_all(const struct pollfd *ready)
{
	for (size_t i = pair_count; i-- > 0;) {
		bool is_open = (!ready[2 * i].revents || forward(&pairs[i], true)) &&
			       (!ready[2 * i + 1].revents || forward(&pairs[i], false));

		if (is_open)
			continue;
		close(pairs[i].client);
		close(pairs[i].server);
		pairs[i] = pairs[--pair_count];
	}
}

int main(int argc, char **argv)
{
	if (argc != 4 || (strcmp(argv[1], "before") != 0 && strcmp(argv[1], "after") != 0)) {
		fputs("usage: relay before|after PORT WORDS\n", stderr);
		return 64;
	}
#ifdef __linux__
	prctl(PR_SET_PDEATHSIG, SIGKILL);
#endif
	forwards_trigger = strcmp(argv[1], "after") == 0;
	trigger = argv[3];

	int listener = listen_on_free_port();

	for (;;) {
		struct pollfd ready[2 * PAIRS_MAX + 1];
		size_t count = 0;

		for (; count < 2 * pair_count; count++)
			ready[count] =
			    (struct pollfd){.fd = count % 2 == 0 ? pairs[count / 2].client
								 : pairs[count / 2].server,
					    .events = POLLIN};
		ready[count] = (struct pollfd){.fd = listener, .events = POLLIN};
		if (poll(ready, count + 1, -1) < 0)
			return 1;
		forward_all(ready);
		if (ready[count].revents)
			accept_client(listener, atoi(argv[2]));
	}
}
