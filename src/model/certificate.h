/*
 * Tracks when the servers' TLS certificates expire. A connection outlives its certificate, and a
 * server can load a new one without a restart, so only a new handshake shows the certificate that a
 * new client gets.
 */
#ifndef MODEL_CERTIFICATE_H
#define MODEL_CERTIFICATE_H

#include "model/model.h"

/* Returns the seconds until expiry (negative after it), or FACT_UNKNOWN. */
int64_t certificate_left_s(const struct model *m, const struct certificate_dates *dates,
			   int64_t now_ms);
/*
 * Returns the validity dates of the server's certificate; NULL if the server has none or is
 * unreachable.
 */
const struct certificate_dates *certificate_of(const struct node *n);
/*
 * True if the certificate has expired or expires within 14 days. For a certificate that is valid
 * for less than 8 weeks, the warning period is the last quarter of its lifetime.
 */
bool certificate_ends_soon(const struct model *m, const struct certificate_dates *dates,
			   int64_t now_ms);
/*
 * True if the server presented an expired certificate and redoubt verifies certificates, as the
 * server's clients presumably do.
 */
bool certificate_has_expired(const struct node *n);
/* True if n's certificate is known not to name the address under which other servers list n. */
bool certificate_lacks_listed_address(const struct node *n);
/*
 * True if it is time to check n's certificate with a new TLS handshake. last_ms is the time of the
 * last attempt.
 */
bool certificate_is_due(const struct model *m, const struct node *n, int64_t last_ms,
			int64_t now_ms);

#endif
