#include "analysis/host/zone.h"

#include "analysis/host/host.h"
#include "base/address_pattern.h"
#include "model/inventory/node_labels.h"

static bool zone_contains(const struct zone *z, const struct host *named)
{
	for (size_t i = 0; i < named->name_count; i++)
		if (address_pattern_matches(z->pattern, named->names[i]))
			return true;
	return false;
}

static const char *zone_by_pattern(const struct model *m, const struct node *n)
{
	const struct deployment *d = model_deployment(m, n->deployment_id);
	size_t count;
	const struct zone *zones = model_zones(m, &count);
	struct host named = {.count = 0};

	if (!d || count == 0)
		return NULL;
	host_names_of(n, &named);
	for (size_t i = 0; i < count; i++)
		if (zones[i].profile == d->profile && zone_contains(&zones[i], &named))
			return zones[i].name;
	return NULL;
}

const char *zone_of(const struct model *m, const struct node *n)
{
	const char *zone = node_label(n, NODE_ZONE);

	if (!zone)
		zone = zone_by_pattern(m, n);
	return zone || !n->info.availability_zone[0] ? zone : n->info.availability_zone;
}
