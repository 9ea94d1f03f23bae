/* Summarizes CLIENT LIST by application. The list may be megabytes long, so only the summary is
 * parsed into facts and recorded. */
#ifndef REDIS_APPLICATIONS_H
#define REDIS_APPLICATIONS_H

#include "base/buf.h"
#include "model/clients/clients.h"

/* Appends a text summary of a client list to `out`. The first line is like "total=24". Each
 * application then has a line like "kind=1 name=report ...", followed by lines like "id=7 port=..."
 * for some of its connections. `list` must come from client_list_parse_all. */
void applications_summarize(struct buf *out, const struct client_list_reply *list);
/* Parses the summary of CLIENT LIST that applications_summarize wrote. Returns false if its first
 * line ("total=...") is missing. */
bool applications_parse(struct applications_facts *out, const char *text, size_t len);

#endif
