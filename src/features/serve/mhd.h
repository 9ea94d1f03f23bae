/* The functions of libmicrohttpd, which is loaded only when --serve starts. The shared library needs
 * GnuTLS and eight more, whose loading would take a seventh of a snapshot of 30 nodes. */
#ifndef SERVE_MHD_H
#define SERVE_MHD_H

#include <microhttpd.h>

#include "base/buf.h"

#define MHD_FUNCTIONS(X)                                                                           \
	X(add_response_header)                                                                     \
	X(create_response_from_buffer)                                                             \
	X(destroy_response)                                                                        \
	X(get_daemon_info)                                                                         \
	X(is_feature_supported)                                                                    \
	X(queue_response)                                                                          \
	X(run)                                                                                     \
	X(start_daemon)                                                                            \
	X(stop_daemon)

struct mhd {
#define X(name) __typeof__(MHD_##name) *(name);
	MHD_FUNCTIONS(X)
#undef X
};

/* Valid after mhd_load. */
extern struct mhd mhd;

/* Returns false with the reason in err. */
bool mhd_load(struct buf *err);

#endif
