#include "output/output_endpoints.h"

#include "analysis/endpoint/describe.h"
#include "analysis/health/health.h"

static const char *kind_name(const struct client_endpoint *e)
{
	return e->spec.is_target ? "target" : "endpoint";
}

static int64_t delay_ms(const struct model *m, const struct client_endpoint *e)
{
	return e->spec.is_target ? FACT_UNKNOWN : group_endpoint_delay_ms(m, e->group_id);
}

void output_endpoints_text(struct text_page *p, const struct problem *except)
{
	const struct model *m = p->format.m;
	char addr[ENDPOINT_TEXT_BYTES], text[SENTENCE_BYTES];
	const struct client_endpoint *e;

	for (size_t cursor = 0; (e = model_next_endpoint(m, &cursor));)
		if (client_endpoint_is_listed(e, p->d->id) &&
		    !(problem_row(except->kind)->alert == ALERT_ENDPOINT &&
		      except->of == (int64_t)cursor - 1))
			text_page_row(p, kind_name(e), "%s %s",
				      endpoint_format(&e->spec.addr, addr),
				      client_endpoint_predicate(m, e, text));
}

static json_t *endpoint_json(const struct model *m, const struct client_endpoint *e, int64_t now_ms)
{
	const struct group *g = model_group(m, e->group_id);
	json_t *o = json_object(), *servers = json_array();
	char text[SENTENCE_BYTES];
	size_t count;
	const struct destination *all = client_endpoint_destinations(e, &count);

	for (size_t i = 0; i < count; i++)
		if (all[i].kind == SAMPLE_SERVER)
			json_array_append_new(servers, value_node(m, all[i].node_id));
	json_object_set_new(o, "addr", value_endpoint(&e->spec.addr));
	json_object_set_new(o, "kind", value_string(kind_name(e)));
	json_object_set_new(o, "master", value_text(g ? g->name : ""));
	json_object_set_new(o, "state", value_string(endpoint_state_name(e->state)));
	json_object_set_new(o, "state_ms",
			    e->since_ms != 0 ? json_integer(now_ms - e->since_ms) : json_null());
	json_object_set_new(o, "health", value_string(health_name(client_endpoint_health(e))));
	json_object_set_new(o, "servers", servers);
	json_object_set_new(o, "message", value_string(client_endpoint_sentence(m, e, text)));
	json_object_set_new(o, "last_delay_ms", value_number(delay_ms(m, e)));
	return o;
}

json_t *endpoints_json(const struct model *m, const struct deployment *d, int64_t now_ms)
{
	json_t *list = json_array();

	FOR_EACH_ENDPOINT(e, m)
		if (e->deployment_id == d->id)
			json_array_append_new(list, endpoint_json(m, e, now_ms));
	return list;
}
