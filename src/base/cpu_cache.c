#include "base/cpu_cache.h"

#define LINE_BYTES 64

void cpu_cache_warm(const void *data, size_t bytes)
{
	if (!data || bytes == 0)
		return;
#ifdef __GNUC__
	for (size_t at = 0; at < bytes; at += LINE_BYTES)
		__builtin_prefetch((const char *)data + at);
	__builtin_prefetch((const char *)data + bytes - 1);
#endif
}
