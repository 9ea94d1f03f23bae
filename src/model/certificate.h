/* When the TLS certificates of servers expire. A connection outlives the certificate that it was made with, and a server
 * takes a new one without a restart: only a new handshake tells what a new client gets. */
#ifndef MODEL_CERTIFICATE_H
#define MODEL_CERTIFICATE_H

#include "model/model.h"

/* Returns the seconds until it expires, below 0 afterwards; FACT_UNKNOWN. */
int64_t certificate_left_s(const struct model *m, const struct certificate_dates *dates,
			   int64_t now_ms);
/* Returns the dates of the certificate that the server shows; NULL: it shows none, or is gone. */
const struct certificate_dates *certificate_of(const struct node *n);
/* True in its last 14 days and afterwards. One that is made for less than 8 weeks is renewed later: then in its last quarter. */
bool certificate_ends_soon(const struct model *m, const struct certificate_dates *dates,
			   int64_t now_ms);
/* True if the server showed it after it had expired, and we verify certificates as its clients will. */
bool certificate_has_expired(const struct node *n);
/* True if a new handshake is worth its cost. last_ms: when the last one was tried. */
bool certificate_is_due(const struct model *m, const struct node *n, int64_t last_ms,
			int64_t now_ms);

#endif
