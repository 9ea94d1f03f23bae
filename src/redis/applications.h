/* Sums a CLIENT LIST up by application. The list may have megabytes, so only the summary is read and recorded. */
#ifndef REDIS_APPLICATIONS_H
#define REDIS_APPLICATIONS_H

#include "base/buf.h"
#include "model/clients.h"

/* Appends "total=24", then for each application a line "kind=1 name=report ...", followed by some lines "id=7 port=..." of its
 * connections. census: of census_parse_all. */
void applications_pick(struct buf *out, const struct client_census *census);
/* Reads such lines. False: the first one is missing. */
bool applications_parse(struct applications_facts *out, const char *text, size_t len);

#endif
