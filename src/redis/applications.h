/* Summarizes CLIENT LIST by application. The list may be megabytes long, so only the summary is
 * parsed into facts and recorded. */
#ifndef REDIS_APPLICATIONS_H
#define REDIS_APPLICATIONS_H

#include "base/buf.h"
#include "clients/clients.h"

/* Appends "total=24", then for each application a line "kind=1 name=report ..." and some lines
 * "id=7 port=..." for its connections. `census` must come from client_list_parse_all. */
void applications_summarize(struct buf *out, const struct client_list_reply *census);
/* Parses such a summary. Returns false if its first line is missing. */
bool applications_parse(struct applications_facts *out, const char *text, size_t len);

#endif
