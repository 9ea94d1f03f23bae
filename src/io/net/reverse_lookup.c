#include "io/net/reverse_lookup.h"

#include <netdb.h>
#include <string.h>
#include <sys/socket.h>

#include "base/loopback.h"

static struct endpoint numeric_host(const struct addrinfo *ai)
{
	struct endpoint ep = {0};

	if (getnameinfo(ai->ai_addr, ai->ai_addrlen, ep.host, sizeof(ep.host), NULL, 0,
			NI_NUMERICHOST) != 0)
		ep.host[0] = '\0';
	return ep;
}

/* Returns 0 or an EAI_ code. Loopback does not count: hosts files often give it the own name. */
static int confirm(const char *name, const struct addrinfo *address)
{
	const struct addrinfo hints = {.ai_family = address->ai_family, .ai_socktype = SOCK_STREAM};
	const struct endpoint wanted = numeric_host(address);
	bool has_wanted = false, has_other = false;
	struct addrinfo *list;
	int error = getaddrinfo(name, NULL, &hints, &list);

	if (error != 0)
		return error;
	for (const struct addrinfo *ai = list; ai; ai = ai->ai_next) {
		const struct endpoint found = numeric_host(ai);

		if (strcmp(found.host, wanted.host) == 0)
			has_wanted = true;
		else if (!endpoint_is_loopback(&found))
			has_other = true;
	}
	freeaddrinfo(list);
	return has_wanted && !has_other ? 0 : EAI_NONAME;
}

bool reverse_lookup(const char *address, char name[static ENDPOINT_HOST_BYTES])
{
	const struct addrinfo hints = {.ai_socktype = SOCK_STREAM, .ai_flags = AI_NUMERICHOST};
	struct addrinfo *parsed;

	name[0] = '\0';
	if (getaddrinfo(address, NULL, &hints, &parsed) != 0)
		return true;
	int error = getnameinfo(parsed->ai_addr, parsed->ai_addrlen, name, ENDPOINT_HOST_BYTES,
				NULL, 0, NI_NAMEREQD);

	if (error == 0)
		error = confirm(name, parsed);
	freeaddrinfo(parsed);
	if (error != 0)
		name[0] = '\0';
	return error != EAI_AGAIN && error != EAI_SYSTEM;
}
