/* Storage for strings of any length that are all released together, such as the texts of a table's
 * rows. A string keeps its address until arena_clear. A zeroed struct is an empty arena. */
#ifndef BASE_ARENA_H
#define BASE_ARENA_H

#include <stdarg.h>
#include <stddef.h>

struct arena {
	struct arena_block *newest;
};

/* Returns uninitialised storage for any object. */
void *arena_alloc(struct arena *a, size_t bytes);
char *arena_copy(struct arena *a, const char *text);
/* Like text_format, without a limit. Arguments may be strings of the same arena. */
char *arena_format(struct arena *a, const char *fmt, ...) __attribute__((format(printf, 2, 3)));
char *arena_vformat(struct arena *a, const char *fmt, va_list ap)
    __attribute__((format(printf, 2, 0)));
/* Frees all strings. The arena can be used again. */
void arena_clear(struct arena *a);

#endif
