/* Fuzzes the SOCKS handshake with proxy replies that arrive in chunks. */
#include "config.h"

#include <stdlib.h>
#include <string.h>

#include "fuzz.h"
#include "io/net/socks.h"

void fuzz_socks(const uint8_t *data, size_t size)
{
	struct fuzz_input in = {data, size};
	const struct endpoint to = {.host = "redis.example", .port = 6379};
	const struct socks_proxy proxy = {.password = fuzz_byte(&in) % 2 ? "secret" : NULL};
	struct buf out = BUF_INIT;
	struct socks s;
	enum socks_status status = SOCKS_CONTINUE;

	socks_start(&s, &proxy, &to, &out);
	while (status == SOCKS_CONTINUE && in.left > 0) {
		size_t wanted = socks_wanted(&s), len;

		FUZZ_ASSERT(wanted > 0 && s.got + wanted <= sizeof(s.in));

		const char *bytes = fuzz_bytes(&in, wanted, &len);
		char *chunk = fuzz_copy(bytes, len);

		status = socks_feed(&s, (const uint8_t *)chunk, len, &out);
		free(chunk);
	}
	FUZZ_ASSERT(out.len <= 64);
	FUZZ_ASSERT((status == SOCKS_FAILED) == (s.error != NULL));
	FUZZ_ASSERT(proxy.password || !memmem(out.data, out.len, "secret", 6));
	buf_free(&out);
}
