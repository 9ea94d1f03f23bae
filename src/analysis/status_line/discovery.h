/* Discovery: the first seconds after the start, while a deployment is only partly known. A verdict
 * on that part would be wrong, so the screen reports progress instead. */
#ifndef STATUS_LINE_DISCOVERY_H
#define STATUS_LINE_DISCOVERY_H

#include "analysis/status_line/headline.h"

/* After this time the screen shows the verdict, even if some servers have not replied. */
#define DISCOVERY_LIMIT_MS 5000

/* True while a server of any deployment has neither completed its first poll nor failed. */
bool discovery_is_running(const struct model *m);
/* Replaces the headline h of d with "CONNECTING  3 of 7 servers" if the discovery of d is still
 * running. A critical headline, or one about a failed master, is never replaced. Returns true if h
 * was replaced. */
bool discovery_replace_headline(const struct model *m, const struct deployment *d,
				struct headline *h);

#endif
