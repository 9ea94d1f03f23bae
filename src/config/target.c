#include "config/target.h"

#include <string.h>

#include "base/mem.h"
#include "base/number.h"
#include "base/text.h"

static int hex_digit(char c)
{
	if (c >= '0' && c <= '9')
		return c - '0';
	c |= 0x20;
	return c >= 'a' && c <= 'f' ? c - 'a' + 10 : -1;
}

char *target_percent_decode(const char *s, size_t len)
{
	char *out = mem_alloc(len + 1);
	size_t n = 0;
	for (size_t i = 0; i < len; i++) {
		if (s[i] != '%') {
			out[n++] = s[i];
			continue;
		}
		int high = i + 1 < len ? hex_digit(s[i + 1]) : -1;
		int low = i + 2 < len ? hex_digit(s[i + 2]) : -1;
		if (high < 0 || low < 0 || (high == 0 && low == 0)) {
			mem_wipe_free(out, len + 1);
			return NULL;
		}
		out[n++] = (char)(high * 16 + low);
		i += 2;
	}
	return out;
}

bool target_parse_socket(struct target *t, const char *path, struct buf *err)
{
	if (path[0] != '/' || strlen(path) > 107) {
		buf_addstr(err, path[0] != '/' ? "the path of a socket must be absolute"
					       : "the path of the socket is too long");
		return false;
	}
	memset(&t->addr, 0, sizeof(t->addr));
	/* It is drawn like any host: what cleaning would change is not dialled under another name. */
	if (text_clean(t->addr.host, sizeof(t->addr.host), path, strlen(path)) != strlen(path) ||
	    strcmp(t->addr.host, path) != 0) {
		memset(&t->addr, 0, sizeof(t->addr));
		buf_addstr(err, "the path of the socket contains bytes that cannot be shown");
		return false;
	}
	return true;
}

static bool check_address(struct target *t, struct buf *err)
{
	if (!endpoint_is_mistyped(&t->addr))
		return true;
	buf_addstr(err, "not a host name, nor an address (four numbers without leading zeros)");
	return false;
}

bool target_parse_address(struct target *t, const char *text, uint16_t default_port, struct buf *err)
{
	memset(t, 0, sizeof(*t));
	if (strncmp(text, "unix://", 7) == 0)
		return target_parse_socket(t, text + 7, err);
	if (strstr(text, "://") != NULL || strpbrk(text, "@ \t") != NULL) {
		buf_addstr(err, "not host[:port], redis://... or unix:///path");
		return false;
	}
	if (!endpoint_parse(&t->addr, text, default_port)) {
		buf_addstr(err, "malformed host or port");
		return false;
	}
	return check_address(t, err);
}

bool target_is_lone_port(const char *text, const struct target *before, struct buf *err)
{
	char addr[ENDPOINT_TEXT_BYTES];
	struct endpoint meant;
	int64_t port;
	const char *host = before != NULL && !endpoint_is_unix(&before->addr) ? before->addr.host : "127.0.0.1";
	if (!number_parse(text, strlen(text), 1, 65535, &port) || !endpoint_set(&meant, host, strlen(host), port))
		return false;
	buf_addf(err, "a port without a host; did you mean %s?", endpoint_format(&meant, addr));
	return true;
}

void target_done(struct target *t)
{
	mem_wipe_free_str(t->user);
	mem_wipe_free_str(t->password);
	memset(t, 0, sizeof(*t));
}

void target_wipe_argument(char *text)
{
	char *at = strrchr(text, '@');
	char *scheme = strstr(text, "://");
	char *start = scheme != NULL && scheme < at ? scheme + 3 : text;
	if (at != NULL && at > start)
		memset(start, '*', (size_t)(at - start));
}

bool target_hides_secret(const char *text)
{
	const char *scheme = strstr(text, "://"), *host = scheme != NULL ? scheme + 3 : text;
	const char *bracket = host[0] == '[' ? strchr(host, ']') : NULL;
	const char *colon = strchr(bracket != NULL ? bracket : host, ':');
	if (strpbrk(text, "@=,;?# \t") != NULL)
		return true;
	/* Anything but numbers like ports after the host may be the second half of user:password. */
	for (; colon != NULL; colon = strchr(colon + 1, ':')) {
		size_t len = strcspn(colon + 1, ":");
		if (len > 5 || strspn(colon + 1, "-0123456789") != len)
			return true;
	}
	return false;
}

void target_wipe_refused(char *text)
{
	if (target_hides_secret(text))
		memset(text, '*', strlen(text));
}
