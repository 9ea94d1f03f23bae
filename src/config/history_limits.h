/* Parses the setting `history`, which limits the history by size and age, or turns it off. */
#ifndef CONFIG_HISTORY_LIMITS_H
#define CONFIG_HISTORY_LIMITS_H

#include <stdbool.h>
#include <stdint.h>

#include "base/buf.h"

struct history_limits {
	bool off;
	int64_t bytes, ms;
};

/* Parses the setting `history`: "no", a size ("256M", "2G"), a time ("90min", "24h", "7d") or both
 * ("7d, 2G"). A limit that is not given has its default: 256 MB and 24 hours, or 1 GB and 7 days if
 * is_service is true (--serve). `text` may be NULL. Returns false with the reason in err. */
bool history_limits_parse(const char *text, bool is_service, struct history_limits *out,
			  struct buf *err);

#endif
