/* What is known of one node: what it says of itself, what others say of it, what we see of it. */
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "base/text.h"
#include "analysis/health/peer_report.h"
#include "analysis/health/restart_advice.h"
#include "features/maintenance/maintenance.h"
#include "model/server_kind.h"
#include "analysis/host/zone.h"
#include "views/node/node_private.h"
#include "views/topology/topology.h"
#include "analysis/state/server_state.h"

void node_facts_done(struct node_facts *f)
{
	free(f->items);
	memset(f, 0, sizeof(*f));
}

static struct node_fact *item_add(struct node_facts *f)
{
	struct node_fact *item;

	item = MEM_APPEND(f->items, f->count, f->cap);
	memset(item, 0, offsetof(struct node_fact, text) + 1);
	item->rank = RANK_OTHER;
	return item;
}

struct sieve {
	struct view *view;
	const struct view_context *context;
	struct node_fact title;      /* of the section */
	const char *label;           /* of the lines that have none of their own */
	bool is_titled, is_labelled; /* so is what was left */
};

static bool sieve_passes(const struct sieve *s, const struct node_fact *item)
{
	char line[sizeof(s->title.text) + sizeof(item->text) + 80];

	text_format(line, sizeof(line), "%s %s %s", s->title.text, s->label, item->text);
	return view_matches_servers(s->view, s->context, s->context->deployment_id, line);
}

static void sieve_take(struct sieve *s, struct node_facts *f, struct node_fact item)
{
	if (!item.label) {
		s->title = item;
		s->is_titled = false;
		return;
	}
	if (item.label[0]) {
		s->label = item.label;
		s->is_labelled = false;
	}
	if (!sieve_passes(s, &item))
		return;
	if (!s->is_titled && s->title.text[0])
		f->items[f->count++] = s->title;
	item.label = s->is_labelled ? "" : s->label;
	f->items[f->count++] = item;
	s->is_titled = s->is_labelled = true;
}

void node_facts_filter(struct node_facts *f, struct view *v, const struct view_context *c)
{
	struct sieve s = {.view = v, .context = c, .label = ""};
	size_t all = f->count;

	f->count = 0;
	for (size_t i = 0; i < all; i++)
		sieve_take(&s, f, f->items[i]);
	if (f->count == 0)
		facts_section(f, "nothing matches the filter");
}

void facts_section(struct node_facts *f, const char *title)
{
	struct node_fact *item = item_add(f);

	item->role = STYLE_TITLE;
	snprintf(item->text, sizeof(item->text), "%s", title);
}

void facts_add(struct node_facts *f, const char *label, enum style_role role, const char *fmt, ...)
{
	struct node_fact *item = item_add(f);
	va_list ap;

	item->label = label;
	item->role = role;
	va_start(ap, fmt);
	text_vformat(item->text, sizeof(item->text), fmt, ap);
	va_end(ap);
}

void facts_add_ranked(struct node_facts *f, enum fact_rank rank, const char *label, enum style_role role,
		      const char *fmt, ...)
{
	struct node_fact *item = item_add(f);
	va_list ap;

	item->rank = rank;
	item->label = label;
	item->role = role;
	va_start(ap, fmt);
	text_vformat(item->text, sizeof(item->text), fmt, ap);
	va_end(ap);
}

void facts_add_id(struct node_facts *f, const char *label, const char *id)
{
	facts_add(f, label, STYLE_TEXT, "%s", id[0] ? id : "?");
	f->items[f->count - 1].is_id = true;
}

enum style_role facts_own_role(const struct node_facts *f)
{
	return f->own_stale ? STYLE_STALE : STYLE_TEXT;
}

int64_t facts_rounded(const struct node_facts *f, int64_t value)
{
	return f->brief ? units_calm(value) : value;
}

const char *facts_bytes(int64_t value, char out[UNITS_BYTES])
{
	return value == FACT_UNKNOWN || value < 0 ? "?" : units_bytes(value, out);
}

const char *facts_age(const struct view_context *c, int64_t since_ms, char out[UNITS_BYTES])
{
	return units_age(c->now_ms > since_ms ? c->now_ms - since_ms : 0, out);
}

const char *facts_calm_age(const struct view_context *c, int64_t since_ms, char out[UNITS_BYTES])
{
	int64_t minutes = c->now_ms > since_ms ? (c->now_ms - since_ms) / 60000 : 0;

	if (minutes < 1)
		snprintf(out, UNITS_BYTES, "<1 m");
	else if (minutes < 60)
		snprintf(out, UNITS_BYTES, "%lld m", (long long)minutes);
	else
		units_age(minutes * 60000, out);
	return out;
}

const char *facts_ago(const struct view_context *c, int64_t at_ms, char out[FACTS_AGO_BYTES])
{
	int64_t quiet_ms = 3 * c->interval_ms > 3000 ? 3 * c->interval_ms : 3000;
	char text[UNITS_BYTES];

	out[0] = '\0';
	if (c->now_ms - at_ms > quiet_ms)
		snprintf(out, FACTS_AGO_BYTES, ", %s ago", facts_age(c, at_ms, text));
	return out;
}

/* --- identity and link ---------------------------------------------------------------------- */

static void add_identity(struct node_facts *f, const struct view_context *c, const struct node *n)
{
	const struct deployment *d = model_deployment(c->model, n->deployment_id);
	const struct group *g = n->group_id ? model_group(c->model, n->group_id) : NULL;
	char text[ENDPOINT_TEXT_BYTES], since[UNITS_BYTES];
	bool said = n->info_at_ms != 0;

	facts_section(f, "Identity");
	facts_add(f, "address", STYLE_TEXT, "%s", endpoint_format(&n->addr, text));
	if (node_label(n, NODE_HOST))
		facts_add(f, "host", STYLE_TEXT, "%s", node_host(n));
	if (zone_of(c->model, n))
		facts_add(f, "zone", STYLE_TEXT, "%s", zone_of(c->model, n));
	if (endpoint_is_set(&n->dial))
		facts_add(f, "reached at", STYLE_TEXT, "%s", endpoint_format(&n->dial, text));
	if (said && n->info.version[0])
		facts_add(f, "version", facts_own_role(f), "%s %s",
			  server_name(n), server_release(n));
	else
		facts_add(f, "version", STYLE_TEXT, "?");
	if (deployment_provider(c->model, d))
		facts_add(f, "managed by", STYLE_TEXT, "%s", deployment_provider(c->model, d));
	if (said && n->info.modules[0])
		facts_add(f, "modules", facts_own_role(f), "%s", n->info.modules);
	facts_add(f, "uptime", facts_own_role(f), "%s",
		  said && n->info.uptime_s >= 0
		      ? facts_calm_age(c, c->now_ms - n->info.uptime_s * 1000, since)
		      : "?");
	facts_add_id(f, "run id", n->run_id);
	if (n->is_sentinel)
		facts_add_id(f, "sentinel id", n->sentinel_id);
	if (d && d->kind == KIND_CLUSTER)
		facts_add_id(f, "cluster id", n->cluster_id);
	if (g && d)
		facts_add(f, d->kind == KIND_CLUSTER ? "shard of" : "group", STYLE_TEXT, "%s",
			  g->name);
	facts_add(f, "known", STYLE_TEXT, "%s",
		  n->is_target ? "as a target" : "reported by other members");
}

static void add_link_line(struct node_facts *f, const struct view_context *c, const char *label,
			  const struct node_link *l)
{
	char since[UNITS_BYTES];
	bool up = l->state == LINK_UP;

	if (l->state == LINK_NONE) {
		facts_add(f, label, STYLE_TEXT, "?");
		return;
	}
	if (up)
		facts_calm_age(c, l->since_ms, since);
	else
		facts_age(c, l->lost_ms != 0 ? l->lost_ms : l->since_ms, since);
	facts_add(f, label, up ? STYLE_TEXT : STYLE_WARNING, "%s %s%s%s",
		  link_state_name(l->state), since, l->reason[0] ? ": " : "", l->reason);
}

/* As it is, it would come back as a second master. */
static void add_restart(struct node_facts *f, const struct view_context *c, const struct node *n)
{
	const struct node *below = restart_needs_replicaof(c->model, n);
	char way[RESTART_REPLICAOF_BYTES];

	if (below && !node_answers(n) && !peer_report_is_up(c->model, n))
		facts_add(f, "start with", STYLE_WARNING, "%s", restart_replicaof_text(below, way));
}

static void add_link(struct node_facts *f, const struct view_context *c, const struct node *n)
{
	char old[FACTS_AGO_BYTES];

	facts_section(f, "Link from here");
	add_link_line(f, c, "link", &n->link);
	if (n->is_sentinel)
		add_link_line(f, c, "events", &n->event_link);
	if (n->link.last_reply_ms == 0)
		facts_add(f, "answered", STYLE_TEXT, "never");
	else if (facts_ago(c, n->link.last_reply_ms, old)[0])
		facts_add(f, "answered", STYLE_WARNING, "%s ago", facts_age(c, n->link.last_reply_ms, old));
	else
		facts_add(f, "answered", STYLE_TEXT, "now");
	if (n->link.rtt_us < 0)
		facts_add(f, "latency", STYLE_TEXT, "?");
	else
		facts_add(f, "latency", facts_own_role(f), "%s%.1f ms", f->own_stale ? "was " : "",
			  n->link.rtt_us / 1000.0);
	add_restart(f, c, n);
}

static void add_refusals(struct node_facts *f, const struct view_context *c, const struct node *n)
{
	char since[UNITS_BYTES];

	if (n->refusal_count == 0)
		return;
	facts_section(f, "Refused");
	for (size_t i = 0; i < n->refusal_count && i < FACTS_LISTED_MAX; i++) {
		const struct refusal *r = &n->refusals[i];

		facts_add(f, question_name(r->question), STYLE_WARNING, "%s%s%s (%s ago)",
			  r->arg, r->arg[0] ? ": " : "", r->text, facts_age(c, r->at_ms, since));
	}
	if (n->refusal_count > FACTS_LISTED_MAX)
		facts_add(f, "", STYLE_WARNING, "+%zu more", n->refusal_count - FACTS_LISTED_MAX);
}

/* The same words as in the topology. */
/* The name and the address; only the address if the name is its beginning or its end. */
static void fill_headline(struct node_facts *f, const struct model *m, const struct node *n)
{
	const char *addr = endpoint_format(&n->addr, f->address);
	const char *name = node_short_name(m, n), *within = strstr(addr, name);

	if (within && (within == addr || strcmp(within, name) == 0))
		text_format(f->headline, sizeof(f->headline), "%s", addr);
	else
		text_format(f->headline, sizeof(f->headline), "%s  %s", name, addr);
}

static void fill_state(struct node_facts *f, const struct view_context *c, const struct node *n)
{
	struct arena texts = {0};
	struct topo_row row = topology_node_row(c, &texts, n->id, n->group_id);

	f->health = row.health;
	f->state_style = topology_state_style(&row);
	f->role = row.role;
	text_format(f->role_text, sizeof(f->role_text), "%s", row.role_text);
	f->own_stale = row.stale || (n->info_at_ms != 0 && !node_is_connected(n));
	text_format(f->state, sizeof(f->state), "%s", row.state);
	arena_clear(&texts);
	fill_headline(f, c->model, n);
	view_use_names(c, f->state, sizeof(f->state));
}

static void use_names(struct node_facts *f, const struct view_context *c)
{
	for (size_t i = 0; i < f->count; i++)
		view_use_names(c, f->items[i].text, sizeof(f->items[i].text));
}

void node_facts_build(struct node_facts *f, const struct view_context *c, const struct node *n,
		      bool brief)
{
	f->count = 0;
	f->brief = brief;
	fill_state(f, c, n);
	add_refusals(f, c, n);
	if (brief) {
		facts_add_others(f, c, n);
		/* An old master that is down speaks of replicas that it has no more. */
		if (n->is_sentinel || server_last_role(n) == f->role)
			facts_add_own(f, c, n);
		use_names(f, c);
		node_facts_shorten(f);
		return;
	}
	add_link(f, c, n);
	facts_add_others(f, c, n);
	reboot_add_facts(f, c, n);
	facts_add_own(f, c, n);
	facts_add_copies(f, c, n);
	use_names(f, c);
	add_identity(f, c, n);
}
