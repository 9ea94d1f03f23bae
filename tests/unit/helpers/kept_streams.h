/* Replication streams for tests: captured from servers, or encoded from command text. */
#ifndef TESTS_KEPT_STREAMS_H
#define TESTS_KEPT_STREAMS_H

#include "captured.h"
#include "features/lost_writes/key_rules.h"
#include "features/lost_writes/write_buffer.h"

#define STREAM_WALL_MS INT64_C(1700000000000)
#define STREAM_ROOM    ((size_t)4 << 20)

static const char *const stream_servers[] = {"6.2.6", "7.0.15", "8.0.6", "valkey-8.1.1",
					     "valkey-9.1.2"};
#define STREAM_SERVERS (sizeof(stream_servers) / sizeof(stream_servers[0]))

/* Loads tests/data/kept-SERVER-WHAT.resp. */
static inline struct buf stream_load(const char *server, const char *what)
{
	char name[64];

	snprintf(name, sizeof(name), "kept-%s-%s.resp", server, what);
	return captured_load(name);
}

static inline struct key_rules *stream_rules(const char *server)
{
	struct buf bytes = stream_load(server, "commands");
	struct reply_reader *reader = reader_new();
	const struct reply *reply = NULL;
	struct key_rules *rules;

	assert_int_equal(captured_read(reader, bytes.data, bytes.len, 0, &reply), 1);
	rules = key_rules_new(reply);
	assert_non_null(rules);
	reader_free(reader);
	buf_free(&bytes);
	return rules;
}

/* Adds commands to a stream, from lines like "SET a 1|DEL b". */
static inline void stream_add(struct buf *out, const char *lines)
{
	char *copy = strdup(lines), *line_rest = NULL;

	for (char *line = strtok_r(copy, "|", &line_rest); line;
	     line = strtok_r(NULL, "|", &line_rest)) {
		size_t argc = 1;
		char *rest = NULL;

		for (const char *at = line; *at; at++)
			argc += *at == ' ';
		buf_addf(out, "*%zu\r\n", argc);
		for (char *word = strtok_r(line, " ", &rest); word;
		     word = strtok_r(NULL, " ", &rest))
			buf_addf(out, "$%zu\r\n%s\r\n", strlen(word), word);
	}
	free(copy);
}

/* Returns a write buffer with these commands, starting in database 0. */
static inline struct write_buffer *stream_to_buffer(const char *lines)
{
	struct write_buffer *buffer = write_buffer_new(STREAM_ROOM);
	struct buf bytes = BUF_INIT;

	assert_non_null(buffer);
	write_buffer_set_first_db(buffer, 0);
	stream_add(&bytes, lines);
	assert_true(write_buffer_feed(buffer, buf_str(&bytes), bytes.len, STREAM_WALL_MS));
	buf_free(&bytes);
	return buffer;
}

/* Writes "0: SET a 1", or "0/2: SET a 1" for a write of the second transaction. The first number is
 * the database; "<00>" stands for a byte that cannot be printed. */
static inline void stream_write_text(const struct buffered_write *w, struct buf *out)
{
	buf_addf(out, "%d", w->db);
	if (w->transaction)
		buf_addf(out, "/%u", w->transaction);
	buf_addstr(out, ":");
	for (size_t i = 0; i < w->argc; i++) {
		buf_addstr(out, " ");
		for (const char *at = w->argv[i].data; at < w->argv[i].data + w->argv[i].len; at++)
			buf_addf(out, *at > ' ' && *at <= '~' ? "%c" : "<%02x>",
				 (unsigned char)*at);
	}
}

/* Returns all buffered writes, one per line. The caller frees it with buf_free. */
static inline struct buf stream_text(const struct write_buffer *buffer)
{
	struct buf out = BUF_INIT;
	struct buffered_write w;

	for (size_t i = 0; write_buffer_at(buffer, i, &w); i++) {
		stream_write_text(&w, &out);
		buf_addstr(&out, "\n");
	}
	return out;
}

#endif
