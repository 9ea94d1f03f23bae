#include "io/net/listens.h"

#include <arpa/inet.h>
#include <errno.h>
#include <ifaddrs.h>
#include <netinet/in.h>
#include <poll.h>
#include <string.h>
#include <strings.h>
#include <sys/socket.h>
#include <unistd.h>

#include "base/port.h"

#define LISTENS_WAIT_MS 100

static bool connected(int fd)
{
	struct pollfd p = { .fd = fd, .events = POLLOUT };
	int error = 0;
	socklen_t len = sizeof(error);
	return poll(&p, 1, LISTENS_WAIT_MS) == 1 &&
	       getsockopt(fd, SOL_SOCKET, SO_ERROR, &error, &len) == 0 && error == 0;
}

bool listens_on(const struct endpoint *loopback)
{
	struct sockaddr_in to = { .sin_family = AF_INET, .sin_port = htons(loopback->port) };
	int fd = port_socket(AF_INET);
	if (fd < 0)
		return false;
	if (inet_pton(AF_INET, loopback->host, &to.sin_addr) != 1) {
		close(fd);
		return false;
	}
	int done = connect(fd, (struct sockaddr *)&to, sizeof(to));
	bool listens = done == 0 || (errno == EINPROGRESS && connected(fd));
	close(fd);
	return listens;
}

static bool is_address(const struct sockaddr *own, const char *host)
{
	struct sockaddr_in v4;
	struct sockaddr_in6 v6;
	char text[INET6_ADDRSTRLEN] = "";

	if (own && own->sa_family == AF_INET) {
		memcpy(&v4, own, sizeof(v4));
		inet_ntop(AF_INET, &v4.sin_addr, text, sizeof(text));
	} else if (own && own->sa_family == AF_INET6) {
		memcpy(&v6, own, sizeof(v6));
		inet_ntop(AF_INET6, &v6.sin6_addr, text, sizeof(text));
	}
	return text[0] && strcasecmp(text, host) == 0;
}

static bool is_own_address(const char *host)
{
	struct ifaddrs *list;
	bool is_found = false;

	if (getifaddrs(&list) != 0)
		return false;
	for (const struct ifaddrs *at = list; at; at = at->ifa_next)
		is_found |= is_address(at->ifa_addr, host);
	freeifaddrs(list);
	return is_found;
}

static bool is_own_name(const char *host)
{
	char own[256] = "";
	size_t length = gethostname(own, sizeof(own) - 1) == 0 ? strlen(own) : 0;

	return length > 0 && strncasecmp(host, own, length) == 0 &&
	       (host[length] == '\0' || host[length] == '.');
}

bool listens_is_own_host(const char *host)
{
	return is_own_address(host) || is_own_name(host);
}
