/* What is said to a SOCKS5 proxy, and what its answers mean. */
#include "config.h"

#include <setjmp.h>
#include <stdarg.h>
#include <string.h>

#include <cmocka.h>

#include "io/net/socks.h"

struct talk {
	struct socks s;
	struct socks_proxy proxy;
	struct endpoint to;
	struct buf out;
};

static void start(struct talk *t, const char *host, const char *user, const char *password)
{
	*t = (struct talk){.proxy = {.user = user, .password = password}};
	assert_true(endpoint_set(&t->to, host, strlen(host), 6379));
	socks_start(&t->s, &t->proxy, &t->to, &t->out);
}

#define SAYS(t, bytes) says(t, bytes, sizeof(bytes) - 1)
static void says(struct talk *t, const char *bytes, size_t len)
{
	assert_int_equal(t->out.len, len);
	assert_memory_equal(t->out.data, bytes, len);
	buf_reset(&t->out);
}

#define HEARS(t, bytes) hears(t, bytes, sizeof(bytes) - 1)
/* As a socket may give it: byte by byte, and never more than is wanted. */
static enum socks_status hears(struct talk *t, const char *bytes, size_t len)
{
	enum socks_status status = SOCKS_CONTINUE;
	for (size_t i = 0; i < len; i++) {
		assert_int_equal(status, SOCKS_CONTINUE);
		assert_in_range(socks_wanted(&t->s), 1, sizeof(t->s.in));
		status = socks_feed(&t->s, (const uint8_t *)bytes + i, 1, &t->out);
	}
	return status;
}

static void connects(void **state)
{
	struct talk t;
	(void)state;
	start(&t, "redis-1.pod", NULL, NULL);
	SAYS(&t, "\x05\x01\x00");
	assert_int_equal(HEARS(&t, "\x05\x00"), SOCKS_CONTINUE);
	SAYS(&t, "\x05\x01\x00\x03\x0bredis-1.pod\x18\xeb");
	assert_int_equal(HEARS(&t, "\x05\x00\x00\x01\x7f\x00\x00\x01\x12\x34"), SOCKS_CONNECTED);
	assert_int_equal(socks_wanted(&t.s), 0);
	buf_free(&t.out);
}

static void addresses(void **state)
{
	struct talk t;
	(void)state;
	start(&t, "10.0.0.5", NULL, NULL);
	buf_reset(&t.out);
	HEARS(&t, "\x05\x00");
	SAYS(&t, "\x05\x01\x00\x01\x0a\x00\x00\x05\x18\xeb");
	assert_int_equal(HEARS(&t, "\x05\x00\x00\x03\x02"
				   "ab"
				   "\x12\x34"),
			 SOCKS_CONNECTED);
	buf_free(&t.out);
	start(&t, "fd00::5", NULL, NULL);
	buf_reset(&t.out);
	HEARS(&t, "\x05\x00");
	SAYS(&t, "\x05\x01\x00\x04\xfd\0\0\0\0\0\0\0\0\0\0\0\0\0\0\x05\x18\xeb");
	assert_int_equal(HEARS(&t, "\x05\x00\x00\x04"
				   "0123456789abcdef"
				   "\x12\x34"),
			 SOCKS_CONNECTED);
	buf_free(&t.out);
}

static void password(void **state)
{
	struct talk t;
	(void)state;
	start(&t, "10.0.0.5", "me", "secret");
	SAYS(&t, "\x05\x02\x00\x02");
	HEARS(&t, "\x05\x02");
	SAYS(&t, "\x01\x02me\x06secret");
	assert_int_equal(HEARS(&t, "\x01\x00"), SOCKS_CONTINUE);
	SAYS(&t, "\x05\x01\x00\x01\x0a\x00\x00\x05\x18\xeb");
	buf_free(&t.out);
	start(&t, "10.0.0.5", "me", "secret");
	HEARS(&t, "\x05\x02");
	assert_int_equal(HEARS(&t, "\x01\x01"), SOCKS_FAILED);
	assert_string_equal(t.s.error, "wrong user or password");
	buf_free(&t.out);
}

static void fails(const char *bytes, size_t len, const char *why)
{
	struct talk t;
	start(&t, "10.0.0.5", NULL, NULL);
	assert_int_equal(hears(&t, bytes, len), SOCKS_FAILED);
	assert_non_null(strstr(t.s.error, why));
	assert_int_equal(t.s.refused, strcmp(why, "refused the connection") == 0);
	buf_free(&t.out);
}
#define FAILS(bytes, why) fails(bytes, sizeof(bytes) - 1, why)

static void refusals(void **state)
{
	(void)state;
	FAILS("HT", "not a SOCKS5 proxy");
	FAILS("\x00\x5b", "not a SOCKS5 proxy");
	FAILS("\x05\xff", "needs a user and a password");
	FAILS("\x05\x02", "needs a user and a password");
	FAILS("\x05\x00\x05\x05\x00\x01", "refused the connection");
	FAILS("\x05\x00\x05\x04\x00\x01", "unreachable");
	FAILS("\x05\x00\x05\xfe\x00\x01", "could not connect");
	FAILS("\x05\x00\x05\x00\x00\x09", "not a SOCKS5 proxy");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(connects),
	    cmocka_unit_test(addresses),
	    cmocka_unit_test(password),
	    cmocka_unit_test(refusals),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
