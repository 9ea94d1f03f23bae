#include "base/arena.h"

#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "base/text.h"

/* Blocks double in size, so that a large arena frees whole pages. */
#define BLOCK_MIN_BYTES 1000
#define BLOCK_MAX_BYTES 128000

struct arena_block {
	struct arena_block *older;
	size_t used, size;
	char bytes[];
};

static char *reserve(struct arena *a, size_t bytes)
{
	struct arena_block *block = a->newest;

	if (!block || bytes > block->size - block->used) {
		size_t size = block ? 2 * block->size : BLOCK_MIN_BYTES;

		size = size < BLOCK_MAX_BYTES ? size : BLOCK_MAX_BYTES;
		size = size > bytes ? size : bytes;
		block = mem_realloc(NULL, sizeof(*block) + size);
		*block = (struct arena_block){.older = a->newest, .size = size};
		a->newest = block;
	}
	block->used += bytes;
	return block->bytes + block->used - bytes;
}

void *arena_alloc(struct arena *a, size_t bytes)
{
	const size_t align = _Alignof(max_align_t);
	char *start = reserve(a, bytes + align - 1);

	return start + (align - (uintptr_t)start % align) % align;
}

char *arena_copy(struct arena *a, const char *text)
{
	size_t bytes = strlen(text) + 1;

	return memcpy(reserve(a, bytes), text, bytes);
}

char *arena_vformat(struct arena *a, const char *fmt, va_list ap)
{
	va_list measured;

	va_copy(measured, ap);
	int len = vsnprintf(NULL, 0, fmt, measured);
	va_end(measured);

	size_t bytes = len > 0 ? (size_t)len + 1 : 1;
	char *text = reserve(a, bytes);

	text_vformat(text, bytes, fmt, ap);
	return text;
}

char *arena_format(struct arena *a, const char *fmt, ...)
{
	va_list ap;

	va_start(ap, fmt);
	char *text = arena_vformat(a, fmt, ap);
	va_end(ap);
	return text;
}

void arena_clear(struct arena *a)
{
	while (a->newest) {
		struct arena_block *older = a->newest->older;

		free(a->newest);
		a->newest = older;
	}
}
