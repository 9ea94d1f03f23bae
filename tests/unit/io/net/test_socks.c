/* Tests the messages sent to a SOCKS5 proxy and the handling of its replies. */
#include "config.h"

#include <setjmp.h>
#include <stdarg.h>
#include <string.h>

#include <cmocka.h>

#include "io/net/socks.h"

struct handshake {
	struct socks s;
	struct socks_proxy proxy;
	struct endpoint to;
	struct buf out;
};

static void start(struct handshake *t, const char *host, const char *user, const char *password)
{
	*t = (struct handshake){.proxy = {.user = user, .password = password}};
	assert_true(endpoint_set(&t->to, host, strlen(host), 6379));
	socks_start(&t->s, &t->proxy, &t->to, &t->out);
}

#define ASSERT_SENT(t, bytes) assert_sent(t, bytes, sizeof(bytes) - 1)
static void assert_sent(struct handshake *t, const char *bytes, size_t len)
{
	assert_int_equal(t->out.len, len);
	assert_memory_equal(t->out.data, bytes, len);
	buf_reset(&t->out);
}

#define FEED(t, bytes) feed(t, bytes, sizeof(bytes) - 1)
/* Feeds the proxy's reply one byte at a time, as a socket might deliver it. */
static enum socks_status feed(struct handshake *t, const char *bytes, size_t len)
{
	enum socks_status status = SOCKS_CONTINUE;
	for (size_t i = 0; i < len; i++) {
		assert_int_equal(status, SOCKS_CONTINUE);
		assert_in_range(socks_wanted(&t->s), 1, sizeof(t->s.in));
		status = socks_feed(&t->s, (const uint8_t *)bytes + i, 1, &t->out);
	}
	return status;
}

static void handshake_connects_by_host_name(void **state)
{
	struct handshake t;
	(void)state;
	start(&t, "redis-1.pod", NULL, NULL);
	ASSERT_SENT(&t, "\x05\x01\x00");
	assert_int_equal(FEED(&t, "\x05\x00"), SOCKS_CONTINUE);
	ASSERT_SENT(&t, "\x05\x01\x00\x03\x0bredis-1.pod\x18\xeb");
	assert_int_equal(FEED(&t, "\x05\x00\x00\x01\x7f\x00\x00\x01\x12\x34"), SOCKS_CONNECTED);
	assert_int_equal(socks_wanted(&t.s), 0);
	buf_free(&t.out);
}

static void ipv4_and_ipv6_addresses_are_sent_in_binary(void **state)
{
	struct handshake t;
	(void)state;
	start(&t, "10.0.0.5", NULL, NULL);
	buf_reset(&t.out);
	FEED(&t, "\x05\x00");
	ASSERT_SENT(&t, "\x05\x01\x00\x01\x0a\x00\x00\x05\x18\xeb");
	assert_int_equal(FEED(&t, "\x05\x00\x00\x03\x02"
				  "ab"
				  "\x12\x34"),
			 SOCKS_CONNECTED);
	buf_free(&t.out);
	start(&t, "fd00::5", NULL, NULL);
	buf_reset(&t.out);
	FEED(&t, "\x05\x00");
	ASSERT_SENT(&t, "\x05\x01\x00\x04\xfd\0\0\0\0\0\0\0\0\0\0\0\0\0\0\x05\x18\xeb");
	assert_int_equal(FEED(&t, "\x05\x00\x00\x04"
				  "0123456789abcdef"
				  "\x12\x34"),
			 SOCKS_CONNECTED);
	buf_free(&t.out);
}

static void password_is_sent_and_rejection_is_reported(void **state)
{
	struct handshake t;
	(void)state;
	start(&t, "10.0.0.5", "me", "secret");
	ASSERT_SENT(&t, "\x05\x02\x00\x02");
	FEED(&t, "\x05\x02");
	ASSERT_SENT(&t, "\x01\x02me\x06secret");
	assert_int_equal(FEED(&t, "\x01\x00"), SOCKS_CONTINUE);
	ASSERT_SENT(&t, "\x05\x01\x00\x01\x0a\x00\x00\x05\x18\xeb");
	buf_free(&t.out);
	start(&t, "10.0.0.5", "me", "secret");
	FEED(&t, "\x05\x02");
	assert_int_equal(FEED(&t, "\x01\x01"), SOCKS_FAILED);
	assert_string_equal(t.s.error, "wrong user or password");
	buf_free(&t.out);
}

static void assert_fails(const char *bytes, size_t len, const char *why)
{
	struct handshake t;
	start(&t, "10.0.0.5", NULL, NULL);
	assert_int_equal(feed(&t, bytes, len), SOCKS_FAILED);
	assert_non_null(strstr(t.s.error, why));
	assert_int_equal(t.s.refused, strcmp(why, "refused the connection") == 0);
	buf_free(&t.out);
}
#define ASSERT_FAILS(bytes, why) assert_fails(bytes, sizeof(bytes) - 1, why)

static void proxy_errors_fail_handshake_with_reason(void **state)
{
	(void)state;
	ASSERT_FAILS("HT", "not a SOCKS5 proxy");
	ASSERT_FAILS("\x00\x5b", "not a SOCKS5 proxy");
	ASSERT_FAILS("\x05\xff", "needs a user and a password");
	ASSERT_FAILS("\x05\x02", "needs a user and a password");
	ASSERT_FAILS("\x05\x00\x05\x05\x00\x01", "refused the connection");
	ASSERT_FAILS("\x05\x00\x05\x04\x00\x01", "unreachable");
	ASSERT_FAILS("\x05\x00\x05\xfe\x00\x01", "could not connect");
	ASSERT_FAILS("\x05\x00\x05\x00\x00\x09", "not a SOCKS5 proxy");
}

static void error_message_from_proxy_is_sanitised(void **state)
{
	(void)state;
	ASSERT_FAILS("\x05\x00\x05\xe0\x00\x03\x08no\ntoken\0\0", "no token");
	ASSERT_FAILS("\x05\x00\x05\xe0\x00\x03\x00\0\0", "could not connect");
	ASSERT_FAILS("\x05\x00\x05\xe0\x00\x01", "could not connect");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(handshake_connects_by_host_name),
	    cmocka_unit_test(ipv4_and_ipv6_addresses_are_sent_in_binary),
	    cmocka_unit_test(password_is_sent_and_rejection_is_reported),
	    cmocka_unit_test(proxy_errors_fail_handshake_with_reason),
	    cmocka_unit_test(error_message_from_proxy_is_sanitised),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
