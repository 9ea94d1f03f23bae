/* A server whose certificate has expired, or was replaced by a wrong one: it serves the connections that it has, and new ones fail. */
#include "health/health_private.h"

#include "model/certificate.h"

/* True while new clients can ask some Sentinel for the master. */
static bool some_sentinel_serves(const struct model *m, uint32_t deployment_id)
{
	const struct node *n;
	size_t cursor = 0;

	while ((n = model_next_member(m, deployment_id, &cursor)))
		if (n->is_sentinel && node_answers(n) && !certificate_has_expired(n))
			return true;
	return false;
}

void find_bad_certificate(const struct model *m, const struct node *n, bool is_master,
			  int64_t now_ms, struct problems *list)
{
	struct problem *p;

	if (n->link.state == LINK_UP && n->certificate.refused)
		problem_add(list, PROBLEM_CERTIFICATE_REFUSED, n, 0);
	if (!certificate_has_expired(n))
		return;
	p = problem_add(list,
			n->certificate.of_issuer ? PROBLEM_AUTHORITY_EXPIRED
						 : PROBLEM_CERTIFICATE_EXPIRED,
			n, 0);
	p->needed = -1000 * certificate_left_s(m, certificate_of(n), now_ms);
	/* A server that never got to tell its role may be the master. */
	if (n->is_sentinel ? some_sentinel_serves(m, n->deployment_id)
			   : !is_master && n->group_id != 0)
		p->health = HEALTH_WARNING;
}
