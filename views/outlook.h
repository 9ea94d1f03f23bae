/* Formats a replica's lag forecast, such as the risk of a full resync, as text. */
#ifndef VIEWS_OUTLOOK_H
#define VIEWS_OUTLOOK_H

#include "analysis/replication/lag_forecast.h"

#define OUTLOOK_BYTES 80

/* Formats a replica's lag forecast, such as "full resync if the link drops", or "". Returns out. */
const char *outlook_format(const struct lag_forecast *o, char out[OUTLOOK_BYTES]);

#endif
