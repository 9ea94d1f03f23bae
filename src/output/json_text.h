/* JSON as text: the bytes that json_dumps makes, in a third of its time. A snapshot has a hundred fields of each node. */
#ifndef OUTPUT_JSON_TEXT_H
#define OUTPUT_JSON_TEXT_H

#include <jansson.h>

#include "base/buf.h"

/* Appends it, with so many blanks a level; 0: compact, in one line. Real numbers have ten digits. */
void json_text_add(json_t *value, size_t indent, struct buf *out);

#endif
