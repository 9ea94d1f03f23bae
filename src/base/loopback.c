#include "base/loopback.h"

#include <string.h>
#include <strings.h>

bool endpoint_is_loopback(const struct endpoint *ep)
{
	static const char *const names[] = {"localhost", "::1", "::", "0.0.0.0", "0"};
	const char *host = strncmp(ep->host, "::ffff:", 7) == 0 ? ep->host + 7 : ep->host;

	if (strncmp(host, "127.", 4) == 0)
		return host[strspn(host, "0123456789.")] == '\0';
	for (size_t i = 0; i < sizeof(names) / sizeof(names[0]); i++)
		if (strcasecmp(host, names[i]) == 0)
			return true;
	return false;
}
