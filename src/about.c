#include "about.h"

#include <ev.h>
#include <hiredis/hiredis.h>
#include <jansson.h>
#include <stdio.h>
#include <zstd.h>
#ifdef __GLIBC__
#include <gnu/libc-version.h>
#endif

#include "base/port.h"
#include "commit.h"
#include "io/net/tls.h"
#include "tui/screen.h"

/* Made by scripts/embed from docs/redoubt.1 and, in the order of enum completion_shell,
 * completions/. */
extern const char *const manual_texts[], *const completion_texts[];

static void print_build(void)
{
	printf("build %s", port_is_static() ? "static" : "dynamic");
#ifdef __GLIBC__
	printf(", glibc %s", gnu_get_libc_version());
#elif defined(__DEFINED_size_t) /* musl defines no macro with its name */
	printf(", musl");
#endif
	printf("%s%s\n", COMMIT[0] != '\0' ? ", commit " : "", COMMIT);
}

/* Scripts depend on the order of these lines: add new lines at the end. */
void about_print_version(void)
{
	printf("redoubt %s\nhiredis %d.%d.%d\nlibev %d.%d\n%s\njansson %s\nzstd %s\nTLS %s\n",
	       PACKAGE_VERSION, HIREDIS_MAJOR, HIREDIS_MINOR, HIREDIS_PATCH, ev_version_major(),
	       ev_version_minor(), screen_curses_version(), JANSSON_VERSION, ZSTD_versionString(),
	       tls_library_version());
	print_build();
}

void about_print_man(void)
{
	fputs(manual_texts[0], stdout);
}

void about_print_completion(enum completion_shell shell)
{
	fputs(completion_texts[shell - 1], stdout);
}
