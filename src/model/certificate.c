#include "model/certificate.h"

#include <string.h>

#include "model/store.h"

#define WARNING_PERIOD_S (INT64_C(14) * 24 * 3600)
#define LIFETIME_DIVISOR 4

/* Intervals between handshakes, by the state of the certificate. */
#define VALID_MS    600000
#define EXPIRING_MS 60000
#define EXPIRED_MS  5000
#define SPREAD      16 /* the nodes' handshakes are staggered in this many groups */

void apply_certificate(struct model *m, const struct observation *obs, struct node *n)
{
	if (obs->answer != ANSWER_OK)
		return;
	n->certificate = *obs->u.certificate;
	n->certificate_s = obs->wall_ms > 0 ? obs->wall_ms / 1000 : 0;
	m->changed |= TOPIC_HEALTH;
}

int64_t certificate_left_s(const struct model *m, const struct certificate_dates *dates,
			   int64_t now_ms)
{
	if (!dates || dates->until_s == 0)
		return FACT_UNKNOWN;
	return dates->until_s - model_wall_ms(m, now_ms) / 1000;
}

const struct certificate_dates *certificate_of(const struct node *n)
{
	bool is_reachable = n->link.state == LINK_UP || n->link.error == ERROR_TLS;

	return is_reachable && n->certificate.server.until_s != 0 ? &n->certificate.server : NULL;
}

bool certificate_ends_soon(const struct model *m, const struct certificate_dates *dates,
			   int64_t now_ms)
{
	int64_t left_s = certificate_left_s(m, dates, now_ms);

	return left_s != FACT_UNKNOWN && left_s <= WARNING_PERIOD_S &&
	       left_s <= (dates->until_s - dates->from_s) / LIFETIME_DIVISOR;
}

bool certificate_has_expired(const struct node *n)
{
	return certificate_of(n) && n->certificate.verified &&
	       n->certificate_s >= n->certificate.server.until_s;
}

bool certificate_lacks_listed_address(const struct node *n)
{
	if (endpoint_is_set(&n->dial) && strcmp(n->dial.host, n->addr.host) != 0)
		return endpoint_is_numeric(&n->addr) && n->certificate.has_no_address;
	return n->certificate.lacks_host;
}

bool certificate_is_due(const struct model *m, const struct node *n, int64_t last_ms,
			int64_t now_ms)
{
	const struct certificate_dates *dates = certificate_of(n);
	int64_t left_s = certificate_left_s(m, dates, now_ms), interval_ms = VALID_MS;
	bool is_expired = dates && left_s <= 0;

	/* The certificate may have been renewed at the last moment. */
	if (is_expired && certificate_left_s(m, dates, last_ms) > 0)
		return true;
	if (is_expired && n->certificate.verified)
		interval_ms = EXPIRED_MS;
	else if (n->certificate.refused || certificate_ends_soon(m, dates, now_ms))
		interval_ms = EXPIRING_MS;
	return now_ms - last_ms >= interval_ms - interval_ms / 4 * (n->id % SPREAD) / SPREAD;
}
