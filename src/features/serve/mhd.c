#include <stdbool.h>

#ifdef HAVE_MICROHTTPD

#include "features/serve/mhd.h"

#include <dlfcn.h>
#include <string.h>

/* From glibc 2.34 on, dlopen needs no library of its own. The linker then drops libmicrohttpd. */
#if defined(__GLIBC__) && __GLIBC__ * 100 + __GLIBC_MINOR__ >= 234

#define LIBRARY "libmicrohttpd.so.12"

struct mhd mhd;

static bool find(void *library, const char *name, void *function)
{
	void *address = dlsym(library, name);

	memcpy(function, &address, sizeof(address));
	return address != NULL;
}

bool mhd_load(struct buf *err)
{
	static bool is_loaded;

	if (is_loaded)
		return true;
	void *library = dlopen(LIBRARY, RTLD_NOW);

	is_loaded = library != NULL;
#define X(name) is_loaded = is_loaded && find(library, "MHD_" #name, &mhd.name);
	MHD_FUNCTIONS(X)
#undef X
	if (!is_loaded)
		buf_addf(err, "cannot load libmicrohttpd: %s", dlerror());
	return is_loaded;
}

#else /* linked as usual, as in the static binary */

#define X(name) .name = MHD_##name,
struct mhd mhd = {MHD_FUNCTIONS(X)};
#undef X

bool mhd_load(struct buf *err)
{
	(void)err;
	return true;
}

#endif
#endif
