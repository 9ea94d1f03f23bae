#include "features/lost_writes/secure_pages.h"

#include <stdint.h>
#include <sys/mman.h>

#include "base/mem.h"

/* A multiple of the page size on every system. */
#define STEP ((size_t)256 * 1024)

static size_t round_up_to_step(size_t bytes)
{
	return (bytes + STEP - 1) / STEP * STEP;
}

bool secure_pages_reserve(struct secure_pages *p, size_t bytes)
{
	*p = (struct secure_pages){0};
	if (bytes == 0 || bytes > SIZE_MAX - STEP)
		return false;
	bytes = round_up_to_step(bytes);
	void *data = mmap(NULL, bytes, PROT_NONE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
	if (data == MAP_FAILED)
		return false;
#if defined(MADV_DONTDUMP)
	madvise(data, bytes, MADV_DONTDUMP);
	madvise(data, bytes, MADV_DONTFORK); /* a child would keep what is wiped here */
#elif defined(MADV_NOCORE)                   /* FreeBSD */
	madvise(data, bytes, MADV_NOCORE);
#endif
	*p = (struct secure_pages){.data = data, .reserved = bytes};
	return true;
}

bool secure_pages_commit(struct secure_pages *p, size_t bytes)
{
	if (bytes <= p->usable)
		return true;
	if (bytes > p->reserved)
		return false;
	bytes = round_up_to_step(bytes);
	if (mprotect(p->data + p->usable, bytes - p->usable, PROT_READ | PROT_WRITE) != 0)
		return false;
	p->usable = bytes;
	return true;
}

void secure_pages_free(struct secure_pages *p)
{
	if (!p->data)
		return;
	mem_wipe(p->data, p->usable);
	munmap(p->data, p->reserved);
	*p = (struct secure_pages){0};
}
