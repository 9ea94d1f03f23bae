#include "model/certificate.h"

#include "model/store.h"

#define SOON_S       (INT64_C(14) * 24 * 3600)
#define SOON_OF_LIFE 4

/* Between two handshakes. */
#define USUAL_MS   600000
#define SOON_MS    60000
#define EXPIRED_MS 5000
#define SPREAD     16 /* nodes were connected at one moment, and are looked at in so many groups */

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
	bool is_there = n->link.state == LINK_UP || n->link.error == ERROR_TLS;

	return is_there && n->certificate.server.until_s != 0 ? &n->certificate.server : NULL;
}

bool certificate_ends_soon(const struct model *m, const struct certificate_dates *dates,
			   int64_t now_ms)
{
	int64_t left_s = certificate_left_s(m, dates, now_ms);

	return left_s != FACT_UNKNOWN && left_s <= SOON_S &&
	       left_s <= (dates->until_s - dates->from_s) / SOON_OF_LIFE;
}

bool certificate_has_expired(const struct node *n)
{
	return certificate_of(n) && n->certificate.verified &&
	       n->certificate_s >= n->certificate.server.until_s;
}

bool certificate_is_due(const struct model *m, const struct node *n, int64_t last_ms,
			int64_t now_ms)
{
	const struct certificate_dates *dates = certificate_of(n);
	int64_t left_s = certificate_left_s(m, dates, now_ms), every_ms = USUAL_MS;
	bool is_over = dates && left_s <= 0;

	/* The certificate may have been renewed at the last moment. */
	if (is_over && certificate_left_s(m, dates, last_ms) > 0)
		return true;
	if (is_over && n->certificate.verified)
		every_ms = EXPIRED_MS;
	else if (n->certificate.refused || certificate_ends_soon(m, dates, now_ms))
		every_ms = SOON_MS;
	return now_ms - last_ms >= every_ms - every_ms / 4 * (n->id % SPREAD) / SPREAD;
}
