#include "io/redis/error_words.h"

#include <inttypes.h>

#include "base/number.h"
#include "io/redis/resp.h"

#define COUNT_FIELD "count="
#define COUNT_MAX   (INT64_MAX / 2)

/* Asterisks are left by a masked password. */
bool error_word_is_code(struct span word)
{
	for (size_t i = 0; i < word.len; i++) {
		bool is_capital = word.at[i] >= 'A' && word.at[i] <= 'Z';

		if (!is_capital && word.at[i] != '_' && word.at[i] != '*')
			return false;
	}
	return true;
}

static struct span without_prefix(struct span s, const char *prefix)
{
	return (struct span){s.at + strlen(prefix), s.len - strlen(prefix)};
}

static bool has_other_word(struct span line)
{
	if (!span_starts_with(line, ERROR_COUNTER_PREFIX))
		return false;
	struct span rest = without_prefix(line, ERROR_COUNTER_PREFIX);

	return !error_word_is_code(span_cut(&rest, ':')) || !span_starts_with(rest, COUNT_FIELD);
}

bool error_words_are_in(const char *text, size_t len)
{
	const char *first = memmem(text, len, ERROR_COUNTER_PREFIX, strlen(ERROR_COUNTER_PREFIX));
	struct span rest = {first, first ? len - (size_t)(first - text) : 0};

	while (rest.len > 0)
		if (has_other_word(span_cut(&rest, '\n')))
			return true;
	return false;
}

/* Returns 0 for a malformed line. */
static int64_t count_of(struct span line)
{
	int64_t count;

	span_cut(&line, ':');
	if (!span_starts_with(line, COUNT_FIELD))
		return 0;
	line = without_prefix(line, COUNT_FIELD);
	line = span_cut(&line, '\r');
	return number_parse(line.at, line.len, 0, COUNT_MAX, &count) ? count : 0;
}

static int64_t sum_of_other_words(struct span rest)
{
	int64_t sum = 0;

	while (rest.len > 0 && sum < COUNT_MAX) {
		struct span line = span_cut(&rest, '\n');

		sum += has_other_word(line) ? count_of(line) : 0;
	}
	return sum;
}

/* The sum takes the place of the first such counter. */
static void add_merged(struct buf *out, struct span text)
{
	bool has_sum = false;

	for (struct span rest = text; rest.len > 0;) {
		struct span line = span_cut(&rest, '\n');

		if (!has_other_word(line)) {
			buf_add(out, line.at, (size_t)(rest.at - line.at));
		} else if (!has_sum) {
			buf_addf(out,
				 ERROR_COUNTER_PREFIX ERROR_WORD_HIDDEN ":" COUNT_FIELD "%" PRId64
									"\r\n",
				 sum_of_other_words(text));
			has_sum = true;
		}
	}
}

void error_words_encode_hidden(const struct reply *r, text_edit *edit, void *owner, struct buf *out)
{
	struct buf text = BUF_INIT;

	if (r->type == REPLY_ARRAY) {
		resp_add_header(out, '*', (int64_t)r->element_count);
		for (size_t i = 0; i < r->element_count; i++)
			error_words_encode_hidden(r->elements[i], edit, owner, out);
	} else if (r->type == REPLY_STRING && error_words_are_in(r->str, r->len)) {
		add_merged(&text, (struct span){r->str, r->len});
		reply_encode(
		    &(struct reply){.type = REPLY_STRING, .str = buf_str(&text), .len = text.len},
		    edit, owner, out);
	} else {
		reply_encode(r, edit, owner, out);
	}
	buf_free(&text);
}
