#include "model/clients/client_list.h"

#include "base/number.h"
#include "base/text.h"

bool client_kind_may_be_closed(enum client_kind kind)
{
	return kind == CLIENT_APPLICATION || kind == CLIENT_MONITOR;
}

bool client_is_unused(const struct client_entry *c)
{
	return c->idle_s >= CLIENT_UNUSED_S && c->wait == CLIENT_NOT_BLOCKED && c->channels <= 0 &&
	       c->patterns <= 0 && c->shard_channels <= 0;
}

uint16_t client_address_split(const char *addr, size_t len, char host[static CLIENT_HOST_BYTES])
{
	size_t host_len = len;
	int64_t port;

	while (host_len > 0 && addr[host_len - 1] != ':')
		host_len--;
	if (host_len == 0 || !number_parse(addr + host_len, len - host_len, 0, UINT16_MAX, &port)) {
		text_clean(host, CLIENT_HOST_BYTES, addr, len);
		return 0;
	}
	len = host_len - 1;
	if (len > 1 && addr[0] == '[' && addr[len - 1] == ']')
		text_clean(host, CLIENT_HOST_BYTES, addr + 1, len - 2);
	else
		text_clean(host, CLIENT_HOST_BYTES, addr, len);
	return (uint16_t)port;
}

void command_display_name(char out[static COMMAND_NAME_BYTES], const char *name, size_t len)
{
	char typed[COMMAND_NAME_BYTES];

	len = len < sizeof(typed) ? len : sizeof(typed);
	for (size_t i = 0; i < len; i++) {
		typed[i] = name[i];
		if (name[i] == '|')
			typed[i] = ' ';
		else if (name[i] >= 'a' && name[i] <= 'z')
			typed[i] = (char)(name[i] - 'a' + 'A');
	}
	text_clean(out, COMMAND_NAME_BYTES, typed, len);
}
