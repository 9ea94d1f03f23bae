#include "analysis/host/fault_domain.h"

#include <stdlib.h>

const char *fault_domain_impact_at(const struct fault_domain *d, size_t i)
{
	return i < FAULT_DOMAIN_EFFECTS_MAX ? d->effects[i] : NULL;
}

const char *fault_domain_impact(const struct fault_domain *d)
{
	const char *first = fault_domain_impact_at(d, 0);

	if (first)
		return first;
	return d->counts.masters > 0 ? "its masters fail over" : "service continues without it";
}

void domains_free(struct fault_domain *domains, size_t count)
{
	for (size_t i = 0; i < count; i++)
		for (size_t k = 0; k < FAULT_DOMAIN_EFFECTS_MAX; k++)
			free(domains[i].effects[k]);
	free(domains);
}
