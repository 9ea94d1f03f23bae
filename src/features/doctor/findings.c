#include "features/doctor/rules.h"

#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "analysis/remedy/cli_name.h"
#include "base/text.h"
#include "model/rewrite_policy.h"
#include "model/server_kind.h"
#include "model/inventory/node_labels.h"
#include "analysis/host/zone.h"
#include "analysis/host/host.h"
#include "analysis/membership/lookalike.h"
#include "analysis/state/server_state.h"

/* Access rules come first, because failed logins cause many of the other findings. */
static const struct rule_file *const files[] = {
    &access_rules, &tls_rules,    &sentinel_rules, &replication_rules, &successor_rules,
    &node_rules,   &memory_rules, &load_rules,     &cluster_rules,     &host_rules,
    &zone_rules,   &drift_rules,  &counter_rules,  &watching_rules};

/*
 * Only these rules apply where failovers are external. The others assume self-hosted Redis or
 * Valkey.
 */
static const char general_rules[] =
    "lag-high memory-short clients-refused clients-many hit-rate-low queue-evicted cache-refuses "
    "load-uneven slots-uneven certificate-ends own-certificate-ends";

#define FILES (sizeof(files) / sizeof(files[0]))

const char *finding_severity_name(enum finding_severity s)
{
	static const char *const names[] = {[FINDING_INFO] = "info",
					    [FINDING_WARNING] = "warning",
					    [FINDING_CRITICAL] = "critical"};

	return names[s];
}

const struct doctor_rule *doctor_rule_at(size_t index, const char **subject)
{
	for (size_t i = 0; i < FILES; i++) {
		*subject = files[i]->subject;
		if (index < files[i]->count)
			return &files[i]->rules[index];
		index -= files[i]->count;
	}
	return NULL;
}

const struct node *doctor_master_of(const struct doctor_ctx *e, const struct group *g)
{
	const struct node *n = model_node(e->m, g->master_id);

	return n && doctor_is_data_node(n) && server_last_role(n) == ROLE_MASTER ? n : NULL;
}

/* --- one rule --------------------------------------------------------------------------------- */

/* Describes the first affected node or group in the finding, and only counts further ones. */
static void add_match(struct finding *f, const char *subject, const char *text, uint32_t group_id,
		      uint32_t node_id)
{
	if (f->subject[0]) {
		f->more++;
		return;
	}
	text_format(f->subject, sizeof(f->subject), "%s", subject);
	text_format(f->text, sizeof(f->text), "%s", text);
	f->group_id = group_id;
	f->node_id = node_id;
}

static void check_groups(const struct doctor_ctx *e, struct finding *f)
{
	char text[FINDING_TEXT_BYTES];

	for (size_t i = 0; i < e->d->group_count; i++) {
		const struct group *g = e->d->groups[i];

		if (f->rule->of_group(e, g, text))
			add_match(f, g->name, text, g->id, g->master_id);
	}
}

static void check_nodes(const struct doctor_ctx *e, struct finding *f)
{
	char text[FINDING_TEXT_BYTES], addr[ENDPOINT_TEXT_BYTES];

	FOR_EACH_NODE(n, e->m, e->d->id)
		if (f->rule->of_node(e, n, text))
			add_match(f, endpoint_format(&n->addr, addr), text, n->group_id, n->id);
}

/* Returns the affected node if it is a responding data node; else any such node, or NULL. */
static const struct node *node_for_advice(const struct doctor_ctx *e, uint32_t node_id)
{
	const struct node *n = model_node(e->m, node_id);
	size_t cursor = 0;

	if (n && doctor_is_data_node(n))
		return n;
	while ((n = model_next_member(e->m, e->d->id, &cursor)) && !doctor_is_data_node(n))
		;
	return n;
}

/* Writes the advice with its placeholders filled in. Others, such as <password>, are the operator's. */
static void fill_advice(const char *advice, const char *node, const char *cli, bool is_managed,
			char out[static FINDING_ADVICE_BYTES])
{
	const struct {
		const char *name, *value;
	} fields[] = {
	    {"<node>", node},
	    {"<cli>", cli},
	    {"<rewrite>", is_managed ? "update the managed file" : "CONFIG REWRITE"},
	};
	const size_t count = sizeof(fields) / sizeof(fields[0]);

	out[0] = '\0';
	while (*advice) {
		size_t i = 0;

		while (i < count && !text_starts_with(advice, fields[i].name))
			i++;
		if (i < count && fields[i].value) {
			text_append(out, FINDING_ADVICE_BYTES, "%s", fields[i].value);
			advice += strlen(fields[i].name);
		} else {
			size_t len = 1 + strcspn(advice + 1, "<");

			text_append(out, FINDING_ADVICE_BYTES, "%.*s", (int)len, advice);
			advice += len;
		}
	}
}

char *doctor_general_advice(const struct doctor_rule *rule, char out[static FINDING_ADVICE_BYTES])
{
	fill_advice(rule->advice, NULL, "redis-cli", false, out);
	return out;
}

static void format_advice(const struct doctor_ctx *e, struct finding *f)
{
	const struct doctor_rule *rule = f->rule;
	const struct node *n = node_for_advice(e, f->node_id);
	bool is_managed = model_rewrite_policy(e->m, e->d->id) == REWRITE_NEVER;
	const char *advice =
	    is_managed && rule->managed_advice ? rule->managed_advice : rule->advice;
	char addr[ENDPOINT_TEXT_BYTES], chosen[FINDING_ADVICE_BYTES];

	if (!precondition_holds(e->m, rule->when, model_node(e->m, f->node_id)))
		advice = rule->other_advice;
	if (rule->builds_up && lookalike_withholds(e->m, e->d, model_group(e->m, f->group_id)))
		advice = "first decide whether this master belongs to another deployment, as the "
			 "recovery plan (!) asks";
	text_format(chosen, sizeof(chosen), "%s", advice);
	if (rule->simpler_advice)
		rule->simpler_advice(e, model_group(e->m, f->group_id), chosen);
	fill_advice(chosen, n ? endpoint_format(&n->addr, addr) : NULL, cli_name(), is_managed,
		    f->advice);
}

static void name_replica(struct finding *f, const struct node *n)
{
	char addr[ENDPOINT_TEXT_BYTES];

	if (!n)
		return;
	f->group_id = n->group_id;
	f->node_id = n->id;
	text_append(f->advice, sizeof(f->advice), ", first to %s", endpoint_format(&n->addr, addr));
}

static bool run_rule(const struct doctor_ctx *e, const struct doctor_rule *rule, struct finding *f)
{
	char text[FINDING_TEXT_BYTES];

	*f = (struct finding){.rule = rule};
	if (rule->of_group)
		check_groups(e, f);
	else if (rule->of_node)
		check_nodes(e, f);
	else if (rule->of_all(e, text))
		add_match(f, e->d->name, text, 0, 0);
	if (f->subject[0])
		format_advice(e, f);
	if (f->subject[0] && rule->first_replica)
		name_replica(f, rule->first_replica(e));
	return f->subject[0];
}

/* --- all rules -------------------------------------------------------------------------------- */

/* Sorts by severity, then the present before the setup, then in the order of the documentation. */
static int by_severity(const void *a, const void *b)
{
	const struct finding *x = a, *y = b;
	int order = (int)y->rule->severity - (int)x->rule->severity;

	if (order == 0)
		order = (int)y->rule->topic - (int)x->rule->topic;
	return order ? order : (x->order > y->order) - (x->order < y->order);
}

static bool is_on_one_host(const struct model *m, const struct deployment *d)
{
	const struct node *first = NULL;
	size_t count = 0;

	FOR_EACH_NODE(n, m, d->id) {
		if (node_was_replaced(n))
			continue;
		if (first && !nodes_share_host(first, n))
			return false;
		if (!first || node_label(n, NODE_HOST))
			first = n;
		count++;
	}
	return count > 1;
}

static bool has_zoned_node(const struct model *m, const struct deployment *d)
{
	FOR_EACH_NODE(n, m, d->id)
		if (zone_of(m, n))
			return true;
	return false;
}

bool doctor_has_rule(const char *id, size_t len)
{
	const struct doctor_rule *rule;
	const char *subject;

	for (size_t i = 0; (rule = doctor_rule_at(i, &subject)); i++)
		if (strlen(rule->id) == len && strncasecmp(rule->id, id, len) == 0)
			return true;
	return false;
}

static bool is_listed(const struct doctor_rule *rule, const char *ids)
{
	size_t len;

	for (const char *at = ids; at && *at; at += len) {
		at += strspn(at, ", \t");
		len = strcspn(at, ", \t");
		if (strlen(rule->id) == len && strncasecmp(rule->id, at, len) == 0)
			return true;
	}
	return false;
}

void doctor_examine(const struct model *m, const struct deployment *d, int64_t now_ms,
		    const char *muted, struct findings *out)
{
	struct doctor_ctx e = {.m = m,
			       .d = d,
			       .now_ms = now_ms,
			       .one_host = is_on_one_host(m, d),
			       .has_zoned_node = has_zoned_node(m, d)};
	const struct doctor_rule *rule;
	const char *subject;
	bool is_external = deployment_failover_owner(m, d) != NULL;

	out->count = 0;
	reach_hosts_of(m, d, &e.hosts);
	for (size_t i = 0; out->count < FINDINGS_MAX && (rule = doctor_rule_at(i, &subject)); i++)
		if (!is_listed(rule, muted) && (!is_external || is_listed(rule, general_rules)) &&
		    run_rule(&e, rule, &out->items[out->count]))
			out->items[out->count++].order = i;
	qsort(out->items, out->count, sizeof(out->items[0]), by_severity);
	reach_hosts_free(&e.hosts);
}
