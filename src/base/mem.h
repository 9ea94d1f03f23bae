/* Allocation that never returns NULL: running out of memory ends the program with a message.
 * What is returned is owned by the caller and freed with free(). */
#ifndef BASE_MEM_H
#define BASE_MEM_H

#include <stddef.h>

void *mem_alloc(size_t bytes);               /* zeroed */
void *mem_realloc(void *ptr, size_t bytes);
/* Grows ptr to hold at least `need` elements of `size` bytes; *cap counts elements and at least
 * doubles, so appending is amortised constant. Overflow ends the program. */
void *mem_grow(void *ptr, size_t *cap, size_t need, size_t size);
/* Adds one uninitialised element to such an array, and returns a pointer to it. */
#define MEM_APPEND(items, count, cap)                                                              \
	((items) = mem_grow((items), &(cap), (count) + 1, sizeof(*(items))), &(items)[(count)++])
/* qsort, for which an empty array may be NULL. */
void mem_sort(void *items, size_t count, size_t size, int (*compare)(const void *, const void *));
/* Frees *s, and stores a copy of value, which may be NULL. */
void mem_replace(char **s, const char *value);
char *mem_strdup(const char *s);             /* NULL gives NULL */
/* Overwrites in a way the compiler keeps: for passwords. */
void mem_wipe(void *ptr, size_t bytes);
/* And frees. NULL is legal. */
void mem_wipe_free(void *ptr, size_t bytes);
void mem_wipe_free_str(char *s);

#endif
