#include "io/net/socks.h"

#include <arpa/inet.h>
#include <netinet/in.h>
#include <string.h>
#include <sys/socket.h>

#include "base/text.h"

#define SOCKS_VERSION 5
#define AUTH_VERSION  1

enum method { METHOD_NONE = 0, METHOD_PASSWORD = 2 };
enum { REPLY_REFUSED = 5, REPLY_MESSAGE = 0xE0 };
enum address_type { ADDRESS_IPV4 = 1, ADDRESS_NAME = 3, ADDRESS_IPV6 = 4 };

static void expect(struct socks *s, enum socks_step step, size_t bytes)
{
	s->step = step;
	s->got = 0;
	s->wanted = bytes;
}

static enum socks_status fail(struct socks *s, const char *why)
{
	s->error = why;
	s->got = s->wanted = 0;
	return SOCKS_FAILED;
}

static void add_text(const char *text, struct buf *out)
{
	const size_t len = strnlen(text, SOCKS_TEXT_MAX);

	buf_addch(out, (char)len);
	buf_add(out, text, len);
}

void socks_start(struct socks *s, const struct socks_proxy *proxy, const struct endpoint *to,
		 struct buf *out)
{
	*s = (struct socks){.proxy = proxy, .to = to};
	expect(s, SOCKS_METHOD, 2);
	if (proxy->password)
		buf_add(out, (char[]){SOCKS_VERSION, 2, METHOD_NONE, METHOD_PASSWORD}, 4);
	else
		buf_add(out, (char[]){SOCKS_VERSION, 1, METHOD_NONE}, 3);
}

static void add_connect_request(struct socks *s, struct buf *out)
{
	const uint16_t port = htons(s->to->port);
	char addr[16];

	buf_add(out, (char[]){SOCKS_VERSION, 1, 0}, 3);
	if (inet_pton(AF_INET, s->to->host, addr) == 1) {
		buf_addch(out, ADDRESS_IPV4);
		buf_add(out, addr, 4);
	} else if (inet_pton(AF_INET6, s->to->host, addr) == 1) {
		buf_addch(out, ADDRESS_IPV6);
		buf_add(out, addr, 16);
	} else {
		buf_addch(out, ADDRESS_NAME);
		add_text(s->to->host, out);
	}
	buf_add(out, &port, sizeof(port));
	expect(s, SOCKS_REPLY, 4);
}

static enum socks_status handle_method_reply(struct socks *s, struct buf *out)
{
	if (s->in[0] != SOCKS_VERSION)
		return fail(s, "not a SOCKS5 proxy");
	if (s->in[1] == METHOD_NONE) {
		add_connect_request(s, out);
		return SOCKS_CONTINUE;
	}
	if (s->in[1] != METHOD_PASSWORD || !s->proxy->password)
		return fail(s, s->proxy->password
				   ? "it accepts none of the offered authentication methods"
				   : "it needs a user and a password: socks5://USER:PASSWORD@...");
	buf_addch(out, AUTH_VERSION);
	add_text(s->proxy->user ? s->proxy->user : "", out);
	add_text(s->proxy->password, out);
	expect(s, SOCKS_AUTH, 2);
	return SOCKS_CONTINUE;
}

static const char *error_text(uint8_t code)
{
	static const char *const texts[] = {
	    [1] = "it could not connect to the server",
	    [2] = "it does not allow connections to the server",
	    [3] = "the server's network is unreachable from there",
	    [4] = "the server is unreachable from there, or its name unknown",
	    [REPLY_REFUSED] = "the server refused the connection",
	    [6] = "TTL expired on the way to the server",
	    [7] = "it does not support CONNECT",
	    [8] = "it does not know this kind of address",
	};

	return code < sizeof(texts) / sizeof(texts[0]) ? texts[code] : texts[1];
}

/* The reply ends with the proxy's bound address, which is read and ignored. */
static enum socks_status handle_connect_reply(struct socks *s)
{
	if (s->in[0] != SOCKS_VERSION)
		return fail(s, "not a SOCKS5 proxy");
	s->refused = s->in[1] == REPLY_REFUSED;
	s->has_message = s->in[1] == REPLY_MESSAGE && s->in[3] == ADDRESS_NAME;
	if (s->in[1] != 0 && !s->has_message)
		return fail(s, error_text(s->in[1]));
	switch (s->in[3]) {
	case ADDRESS_IPV4:
		expect(s, SOCKS_BOUND, 4 + 2);
		return SOCKS_CONTINUE;
	case ADDRESS_IPV6:
		expect(s, SOCKS_BOUND, 16 + 2);
		return SOCKS_CONTINUE;
	case ADDRESS_NAME:
		expect(s, SOCKS_BOUND_NAME, 1);
		return SOCKS_CONTINUE;
	default:
		return fail(s, "not a SOCKS5 proxy");
	}
}

static enum socks_status handle_reply(struct socks *s, struct buf *out)
{
	switch (s->step) {
	case SOCKS_METHOD:
		return handle_method_reply(s, out);
	case SOCKS_AUTH:
		if (s->in[1] != 0)
			return fail(s, "wrong user or password");
		add_connect_request(s, out);
		return SOCKS_CONTINUE;
	case SOCKS_REPLY:
		return handle_connect_reply(s);
	case SOCKS_BOUND_NAME:
		expect(s, SOCKS_BOUND, s->in[0] + 2U);
		return SOCKS_CONTINUE;
	case SOCKS_BOUND:
		if (s->has_message) {
			text_clean(s->message, sizeof(s->message), (const char *)s->in, s->got - 2);
			return fail(s, s->message[0] ? s->message : error_text(REPLY_MESSAGE));
		}
		s->got = s->wanted = 0;
		return SOCKS_CONNECTED;
	}
	return fail(s, "not a SOCKS5 proxy");
}

size_t socks_wanted(const struct socks *s)
{
	return s->wanted - s->got;
}

enum socks_status socks_feed(struct socks *s, const uint8_t *bytes, size_t len, struct buf *out)
{
	memcpy(s->in + s->got, bytes, len);
	s->got += len;
	return s->got < s->wanted ? SOCKS_CONTINUE : handle_reply(s, out);
}
