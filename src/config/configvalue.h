/* Parses a value of the configuration file, with its quotes, trailing comment and no-break
 * spaces. */
#ifndef CONFIG_CONFIGVALUE_H
#define CONFIG_CONFIGVALUE_H

#include <stdbool.h>
#include <stddef.h>

#include "base/buf.h"

enum value_kind {
	VALUE_PLAIN,  /* words, numbers, addresses: " #" starts a comment */
	VALUE_TEXT,   /* labels and paths: " #" is part of the value */
	VALUE_SECRET, /* taken literally */
	VALUE_KEYS,   /* key bindings: # and quotes name keys */
	VALUE_RAW,    /* left to the option's own parser */
};

/* Parses the bytes after the = and appends the value to out. Returns false with the reason in err.
 * If it returns true and err has text, the value was ambiguous and err says how it was read. err
 * never contains a secret. */
bool config_value(enum value_kind kind, const char *raw, size_t len, struct buf *out,
		  struct buf *err);
/* Appends a value, in quotes if config_value would otherwise read it differently. */
void config_value_print(const char *value, struct buf *out);

#endif
