/* A part of a string, for parsers that must not copy or change their input. */
#ifndef BASE_SPAN_H
#define BASE_SPAN_H

#include <stdbool.h>
#include <string.h>

struct span {
	const char *at; /* not NUL-terminated */
	size_t len;
};

static inline bool span_is(struct span s, const char *text)
{
	return s.len == strlen(text) && memcmp(s.at, text, s.len) == 0;
}

static inline bool span_starts_with(struct span s, const char *text)
{
	return s.len >= strlen(text) && memcmp(s.at, text, strlen(text)) == 0;
}

/* Returns the text before the next separator, or all of it, and advances *rest past both. */
static inline struct span span_cut(struct span *rest, char separator)
{
	const char *found = memchr(rest->at, separator, rest->len);
	struct span first = {rest->at, found ? (size_t)(found - rest->at) : rest->len};
	size_t consumed = first.len + (found ? 1 : 0);

	rest->at += consumed;
	rest->len -= consumed;
	return first;
}

#endif
