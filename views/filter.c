#include "views/filter.h"

#include <ctype.h>
#include <string.h>
#include <strings.h>

#include "base/text.h"
#include "tui/prompt.h"

static bool next_part(const char **rest, const char *separators, char out[static PROMPT_BYTES])
{
	const char *at = *rest + strspn(*rest, separators);
	size_t len = strcspn(at, separators);

	text_format(out, PROMPT_BYTES, "%.*s", (int)len, at);
	*rest = at + len;
	return len > 0;
}

/* A word does not match inside a number: "6379" must not find the Sentinel 26379. */
static bool has_word(const char *text, const char *word)
{
	size_t len = strlen(word);

	for (const char *at = text; *at; at++) {
		bool is_inside_number =
		    at > text && isdigit((unsigned char)at[-1]) && isdigit((unsigned char)*at);

		if (!is_inside_number && strncasecmp(at, word, len) == 0)
			return true;
	}
	return false;
}

static bool has_any_word(const char *text, const char *alternatives)
{
	char word[PROMPT_BYTES];

	while (next_part(&alternatives, "|", word))
		if (has_word(text, word))
			return true;
	return false;
}

static bool has_all_words(const char *text, const char *words)
{
	char word[PROMPT_BYTES];

	while (next_part(&words, " ", word))
		if (!has_any_word(text, word))
			return false;
	return true;
}

/* In "sdown|odown 6379" the bar joins two words; in "sdown 6379|odown 6380" it joins two phrases. */
static bool matches_words(const char *filter, const char *text)
{
	char part[PROMPT_BYTES];
	bool is_found = false;

	for (const char *rest = filter; next_part(&rest, "|", part);) {
		if (!strchr(part, ' '))
			return has_all_words(text, filter);
		is_found |= has_all_words(text, part);
	}
	return is_found;
}

bool filter_matches(const char *filter, struct filter_state *state, const char *text,
		    const char *details)
{
	bool is_inverted = filter[0] == '!', is_found = false;
	char part[PROMPT_BYTES];

	filter += is_inverted;
	if (filter[strspn(filter, "|")] == '\0') /* empty, or still being typed */
		return true;
	for (const char *rest = filter; next_part(&rest, "|", part);) {
		if (!text_contains(text, part) && !text_contains(details, part))
			continue;
		is_found = true;
		state->found_phrase |= strchr(part, ' ') != NULL;
	}
	if (strchr(filter, ' ')) {
		bool has_words = matches_words(filter, text);

		state->found_words |= has_words;
		if (state->by_words)
			is_found = has_words;
	}
	return is_found != is_inverted;
}

bool filter_choose_mode(struct filter_state *state)
{
	bool was_by_words = state->by_words;

	state->by_words = state->found_words && !state->found_phrase;
	return state->by_words != was_by_words;
}

void filter_mark(const char *filter, const struct filter_state *state, const struct pane *p)
{
	char part[PROMPT_BYTES];

	if (filter[0] == '!')
		return;
	while (next_part(&filter, state->by_words ? "| " : "|", part))
		pane_mark(p, part);
}
