/* Formats copies for tables and sentences. Each function returns `out`. */
#ifndef COPIES_COPY_TEXT_H
#define COPIES_COPY_TEXT_H

#include "analysis/copies/copies.h"

#define COPY_TEXT_BYTES 96

/* The names are also the values in JSON. */
const char *copy_state_name(enum copy_state state);
const char *copy_order_name(enum copy_order order);
const char *copy_source_name(enum restart_source source);

/* "1.2k keys", "no keys" or "unknown data" */
const char *copy_keys_text(const struct data_set *set, char out[static COPY_TEXT_BYTES]);
/* "1.2k keys, in sync", "950 keys, master" or "100 keys, older". `best` may be NULL. */
const char *copy_held_text(const struct copy *c, const struct data_set *best,
			   char out[static COPY_TEXT_BYTES]);
/* "all data (AOF)", "snapshot, 41 m old" or "empty" */
const char *copy_restart_text(const struct copy *c, int64_t now_ms,
			      char out[static COPY_TEXT_BYTES]);
/* Formats the loss if `kept` replaces `lost`, such as "3k keys" or "42 kB of writes". */
const char *copy_loss_text(const struct data_set *lost, const struct data_set *kept,
			   char out[static COPY_TEXT_BYTES]);

#endif
