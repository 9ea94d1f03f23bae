/* Tests the HTTP server's responses, with and without epoll. */
#include "config.h"

#include <arpa/inet.h>
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "tests/unit/helpers/live.h"
#include "features/serve/http_server.h"
#include "tests/unit/helpers/run_until.h"

#ifdef HAVE_MICROHTTPD

#include "features/serve/mhd.h"

#define BODY_BYTES (8 * 1024 * 1024) /* more than the sockets of both sides hold */

static bool has_epoll;

/* Overrides libmicrohttpd's function, to simulate a system without epoll. */
static enum MHD_Result is_feature_supported(enum MHD_FEATURE feature)
{
	return feature != MHD_FEATURE_EPOLL || has_epoll ? MHD_YES : MHD_NO;
}

static const char *handle_request(const char *path, struct buf *out, void *owner)
{
	(void)owner;
	if (strcmp(path, "/large") != 0)
		return NULL;
	for (size_t i = 0; i < BODY_BYTES / 16; i++)
		buf_addstr(out, "0123456789abcde\n");
	return "text/plain";
}

static int connect_to(const struct endpoint *at)
{
	struct sockaddr_in addr = {.sin_family = AF_INET, .sin_port = htons(at->port)};
	int fd = socket(AF_INET, SOCK_STREAM, 0);

	assert_int_equal(inet_pton(AF_INET, at->host, &addr.sin_addr), 1);
	assert_int_equal(connect(fd, (struct sockaddr *)&addr, sizeof(addr)), 0);
	assert_int_equal(fcntl(fd, F_SETFL, O_NONBLOCK), 0);
	return fd;
}

/* Reads the available data. Returns true once `got` has at least `bytes` bytes. */
static bool has_received(int fd, struct buf *got, size_t bytes)
{
	char part[65536];

	for (ssize_t n; (n = read(fd, part, sizeof(part))) > 0;)
		buf_add(got, part, (size_t)n);
	return got->len >= bytes;
}

static void assert_response(struct ev_loop *loop, int fd, const char *path, const char *status,
			    size_t bytes)
{
	char request[64];
	int len = snprintf(request, sizeof(request), "GET %s HTTP/1.1\r\nHost: here\r\n\r\n", path);
	struct buf got = BUF_INIT;

	assert_int_equal(write(fd, request, (size_t)len), len);
	RUN_LOOP_UNTIL(loop, has_received(fd, &got, bytes), print_error("%zu bytes\n", got.len));
	assert_memory_equal(buf_str(&got), status, strlen(status));
	buf_free(&got);
}

static void serve(bool with_epoll)
{
	struct ev_loop *loop = ev_loop_new(0);
	struct endpoint at = {.host = "127.0.0.1", .port = live_free_port()};
	struct buf err = BUF_INIT;
	struct http_server *s;

	has_epoll = with_epoll;
	assert_true(mhd_load(&err));
	mhd.is_feature_supported = is_feature_supported;
	s = http_server_new(loop, &at, handle_request, NULL, &err);
	assert_non_null(s);
	for (int caller = 0; caller < 2; caller++) {
		int fd = connect_to(&at);

		assert_response(loop, fd, "/large", "HTTP/1.1 200", BODY_BYTES);
		assert_response(loop, fd, "/nothing", "HTTP/1.1 404", 1);
		close(fd);
	}
	http_server_free(s);
	buf_free(&err);
	ev_loop_destroy(loop);
}

static void requests_are_served_with_epoll(void **state)
{
	(void)state;
	serve(true);
}

static void requests_are_served_without_epoll(void **state)
{
	(void)state;
	serve(false);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(requests_are_served_with_epoll),
	    cmocka_unit_test(requests_are_served_without_epoll),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}

#else

int main(void)
{
	return 77;
}

#endif
