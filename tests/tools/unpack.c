/* unpack FILE...: prints the decompressed contents of recordings, so that tests can search them.
 * See docs/dev/formats.md. */
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <zstd.h>

#define FILE_HEAD_BYTES  20
#define CHUNK_HEAD_BYTES 48
#define CHUNK_STATE      3
#define CHUNK_ENTRIES    4
#define NEW_STREAM       1
#define DIFFERENCE       2

struct bytes {
	char *data;
	size_t len;
};

static size_t number_at(const unsigned char *at)
{
	return (size_t)at[0] | (size_t)at[1] << 8 | (size_t)at[2] << 16 | (size_t)at[3] << 24;
}

static void fail(const char *why)
{
	fprintf(stderr, "unpack: %s\n", why);
	exit(1);
}

static struct bytes bytes_new(size_t len)
{
	struct bytes b = {malloc(len + 1), len};

	if (!b.data)
		fail("out of memory");
	return b;
}

static struct bytes unpack(ZSTD_DCtx *zstd, struct bytes packed, size_t raw_len)
{
	struct bytes raw = bytes_new(raw_len);
	ZSTD_inBuffer in = {packed.data, packed.len, 0};
	ZSTD_outBuffer out = {raw.data, raw.len + 1, 0};

	while (in.pos < in.size && out.pos < out.size)
		if (ZSTD_isError(ZSTD_decompressStream(zstd, &out, &in)))
			fail("a chunk is damaged");
	if (out.pos != raw.len)
		fail("a chunk has another length than its head says");
	return raw;
}

/* Entries form one zstd stream across chunks. A key frame may be a delta to the previous frame. */
static void print_chunk(const unsigned char *head, struct bytes packed, ZSTD_DCtx *stream,
			struct bytes *state)
{
	ZSTD_DCtx *frame = ZSTD_createDCtx();
	struct bytes raw;

	if (head[0] == CHUNK_ENTRIES && head[1] & NEW_STREAM)
		ZSTD_DCtx_reset(stream, ZSTD_reset_session_only);
	if (head[0] == CHUNK_STATE && head[1] & DIFFERENCE)
		ZSTD_DCtx_refPrefix(frame, state->data, state->len);
	raw = unpack(head[0] == CHUNK_ENTRIES ? stream : frame, packed, number_at(head + 8));
	fwrite(raw.data, 1, raw.len, stdout);
	ZSTD_freeDCtx(frame);
	free(head[0] == CHUNK_STATE ? state->data : raw.data);
	if (head[0] == CHUNK_STATE)
		*state = raw;
}

/* A file that is still written may end within a chunk. */
static void print_file(FILE *f)
{
	ZSTD_DCtx *stream = ZSTD_createDCtx();
	unsigned char head[CHUNK_HEAD_BYTES];
	struct bytes state = {0};

	while (!feof(f) && !ferror(f) && fread(head, sizeof(head), 1, f) == 1) {
		struct bytes packed = bytes_new(number_at(head + 4));

		if (fread(packed.data, 1, packed.len, f) == packed.len)
			print_chunk(head, packed, stream, &state);
		free(packed.data);
	}
	free(state.data);
	ZSTD_freeDCtx(stream);
}

int main(int argc, char **argv)
{
	for (int i = 1; i < argc; i++) {
		FILE *f = fopen(argv[i], "rb");

		if (!f || fseek(f, FILE_HEAD_BYTES, SEEK_SET) != 0)
			fail(argv[i]);
		print_file(f);
		fclose(f);
	}
	return 0;
}
