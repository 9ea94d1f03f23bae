/* Outputs, as JSON, what the loss of each host and each zone would cost. */
#include "features/maintenance/maintenance.h"

#include "output/output_values.h"

static const char *loss_name(enum health loss)
{
	return loss == HEALTH_CRITICAL ? "service" : loss == HEALTH_WARNING ? "safety" : "none";
}

static json_t *domain_json(const struct fault_domain *d)
{
	json_t *o = json_object(), *reasons = json_array();
	const char *text;

	for (size_t i = 0; (text = fault_domain_impact_at(d, i)); i++)
		json_array_append_new(reasons, value_string(text));
	json_object_set_new(o, "kind", value_string(d->is_zone ? "zone" : "host"));
	json_object_set_new(o, "name", value_string(d->name));
	json_object_set_new(o, "loss", value_string(loss_name(d->loss)));
	json_object_set_new(o, "message", value_string(fault_domain_impact(d)));
	json_object_set_new(o, "reasons", reasons);
	json_object_set_new(o, "masters", value_number((int64_t)d->counts.masters));
	json_object_set_new(o, "replicas", value_number((int64_t)d->counts.replicas));
	json_object_set_new(o, "sentinels", value_number((int64_t)d->counts.sentinels));
	return o;
}

json_t *domains_json(const struct model *m, const struct deployment *d, int64_t now_ms)
{
	struct fault_domain *all;
	size_t count = fault_domains_of(m, d, now_ms, &all);
	json_t *list = json_array();

	for (size_t i = 0; i < count; i++)
		json_array_append_new(list, domain_json(&all[i]));
	domains_free(all, count);
	return list;
}
