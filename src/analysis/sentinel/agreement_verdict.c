#include "analysis/sentinel/agreement_verdict.h"

#include "base/text.h"
#include "base/units.h"
#include "analysis/replication/obsolete.h"
#include "model/replication/second_master.h"
#include "model/sentinel/agreement_cells.h"
#include "analysis/state/server_state.h"
#include "analysis/health/liveness.h"
#include "model/known_server.h"
#include "model/address.h"

/* --- the verdict ------------------------------------------------------------------------------ */

/* Returns the view of a responding Sentinel that does not dissent on the master, or NULL. */
static const struct sentinel_view *majority_view(const struct model *m, const struct group *g)
{
	FOR_EACH_ANSWERING_VIEW(v, m, g)
		if (v->dissent_ms[AGREE_MASTER] == 0)
			return v;
	return NULL;
}

static void describe_two_masters(const struct model *m, const struct group *g,
				 const struct sentinel_view *v, int64_t now_ms,
				 struct agreement *out)
{
	const struct sentinel_view *majority = majority_view(m, g);
	const struct node *n = model_node(m, v->sentinel_id), *named = group_named(m, g, v);
	char ours[ENDPOINT_TEXT_BYTES] = "(unknown)", theirs[ENDPOINT_TEXT_BYTES],
	     sentinel[ENDPOINT_TEXT_BYTES];
	char age[UNITS_FOR_BYTES];
	int64_t since_ms = agreement_dissent_since(m, v, AGREE_MASTER);
	if (out->split_brain && out->split_since_ms <= since_ms)
		return;
	out->split_brain = out->masters_differ = true;
	out->split_since_ms = out->since_ms = since_ms;
	if (majority != NULL)
		endpoint_format(&majority->facts.addr, ours);
	text_format(out->text, sizeof(out->text), "%s%s: %s, and %s according to Sentinel %s",
		    node_is_hidden(named) || server_is_replica(named) || server_is_loading(named) ||
			    node_is_down(m, named)
			? "different masters"
			: "two masters",
		    units_for(now_ms, out->split_since_ms, age), ours,
		    endpoint_format(&v->facts.addr, theirs), endpoint_format(&n->addr, sentinel));
}

/* A mere address is no second master, so its Sentinel only disagrees. */
static void describe_mere_address(const struct model *m, const struct sentinel_view *v,
				  struct agreement *out)
{
	char sentinel[ENDPOINT_TEXT_BYTES], addr[ENDPOINT_TEXT_BYTES];

	if (out->split_brain)
		return;
	out->passing = false;
	out->sentinel_id = v->sentinel_id;
	out->since_ms = agreement_dissent_since(m, v, AGREE_MASTER);
	text_format(out->text, sizeof(out->text),
		    "Sentinel %s monitors %s, which has never answered",
		    address_of(m, v->sentinel_id, sentinel), endpoint_format(&v->facts.addr, addr));
}

static void describe_other_master(const struct model *m, const struct group *g,
				  const struct sentinel_view *v, int64_t now_ms,
				  struct agreement *out)
{
	const struct sentinel_view *majority = majority_view(m, g);

	if (node_is_mere_address(m, group_named(m, g, v)) && !v->is_foreign)
		describe_mere_address(m, v, out);
	else if (majority && node_is_mere_address(m, group_named(m, g, majority)) && !v->is_foreign)
		describe_mere_address(m, majority, out);
	else
		describe_two_masters(m, g, v, now_ms, out);
}

/*
 * Detects a split brain. A second master is ignored during a failover, because the promoted replica
 * reports its role before the Sentinels do.
 */
static void detect_split_brain(const struct model *m, const struct group *g, bool switching,
			       int64_t now_ms, struct agreement *out)
{
	struct stray_master stray;
	char age[UNITS_FOR_BYTES], named[ENDPOINT_TEXT_BYTES], other[ENDPOINT_TEXT_BYTES];
	for (size_t i = 0; i < g->view_count; i++)
		if (agreement_dissents(m, &g->views[i], AGREE_MASTER) &&
		    !agreement_is_transient(&g->views[i], AGREE_MASTER, switching, now_ms))
			describe_other_master(m, g, &g->views[i], now_ms, out);
	if (out->split_brain || switching || !stray_master_of(m, g, &stray))
		return;
	out->split_brain = true;
	out->split_since_ms = out->since_ms = stray.since_ms;
	text_format(out->text, sizeof(out->text),
		    "two masters%s: %s is the current one, %s the old one",
		    units_for(now_ms, stray.since_ms, age),
		    endpoint_format(&model_node(m, stray.master_id)->addr, named),
		    endpoint_format(&model_node(m, stray.node_id)->addr, other));
}

/* Describes a Sentinel that differs during a failover because it switched first, or not yet. */
static void describe_switching(const struct model *m, const struct group *g,
			       const struct sentinel_view *v, enum agreement_field f,
			       struct agreement *out)
{
	const struct sentinel_view *best = group_best_view(g);
	const struct node *n = model_node(m, v->sentinel_id);
	bool ahead = best != NULL &&
		     model_same_node(m, g->deployment_id, &best->facts.addr, &v->facts.addr) &&
		     best->facts.config_epoch <= v->facts.config_epoch;
	char sentinel[ENDPOINT_TEXT_BYTES], value[ENDPOINT_TEXT_BYTES];
	agreement_cell_text(m, g, v, f, value, sizeof(value));
	text_format(out->text, sizeof(out->text), "switching: Sentinel %s %s %s %s",
		    endpoint_format(&n->addr, sentinel), ahead ? "already has" : "still has",
		    agreement_title(f), value);
}

/* Returns true if Sentinel v dissents. Describes the first difference, preferring a lasting one. */
static bool note_dissent(const struct model *m, const struct group *g,
			 const struct sentinel_view *v, bool switching, int64_t now_ms,
			 struct agreement *out)
{
	const struct node *n = model_node(m, v->sentinel_id);
	char addr[ENDPOINT_TEXT_BYTES];
	bool dissents = false;
	for (enum agreement_field f = 0; f < AGREE_COUNT; f++) {
		if (v->dissent_ms[f] == 0 || !agreement_dissents(m, v, f))
			continue;
		bool passing = agreement_is_transient(v, f, switching, now_ms);
		dissents = true;
		if (out->text[0] != '\0' && (passing || !out->passing))
			continue;
		out->passing = passing;
		out->sentinel_id = v->sentinel_id;
		out->since_ms = agreement_dissent_since(m, v, f);
		if (passing)
			describe_switching(m, g, v, f, out);
		else
			text_format(out->text, sizeof(out->text), "Sentinel %s has a different %s",
				    endpoint_format(&n->addr, addr), agreement_title(f));
	}
	return dissents;
}

void agreement_of(const struct model *m, const struct group *g, int64_t now_ms,
		  struct agreement *out)
{
	bool switching = agreement_is_switching(m, g, now_ms);
	*out = (struct agreement){.agree = true};
	FOR_EACH_ANSWERING_VIEW(v, m, g) {
		out->known = true;
		out->answering++;
		out->dissenting += note_dissent(m, g, v, switching, now_ms, out);
	}
	out->agree = out->dissenting == 0;
	detect_split_brain(m, g, switching, now_ms, out);
	if (out->split_brain)
		out->agree = out->passing = false;
}

/* --- stale entries ---------------------------------------------------------------------------- */

struct stale_list {
	struct stale_entry *out;
	size_t found, max;
};

/* Returns since when n is unreachable; 0 if redoubt or this Sentinel still reaches it. */
static int64_t unreachable_since(const struct node *n, const struct member_view *v)
{
	int64_t since_ms = n->link.lost_ms, down_ms = v->facts.s_down_time_ms;
	if (node_is_connected(n) || since_ms == 0 ||
	    !(v->facts.flags & (SFLAG_S_DOWN | SFLAG_O_DOWN)))
		return 0;
	/* The Sentinel may have flagged the node before redoubt started. */
	if (down_ms > 0 && v->at_ms - down_ms < since_ms)
		since_ms = v->at_ms - down_ms;
	return since_ms != 0 ? since_ms : -1;
}

static struct stale_entry *stale_entry_obtain(struct stale_list *all, uint32_t node_id)
{
	for (size_t i = 0; i < all->found; i++)
		if (all->out[i].node_id == node_id)
			return &all->out[i];
	if (all->found == all->max)
		return NULL;
	all->out[all->found] = (struct stale_entry){.node_id = node_id};
	return &all->out[all->found++];
}

static void collect_stale_entries(const struct model *m, const struct member_view *list,
				  size_t count, bool is_sentinel, int64_t now_ms,
				  struct stale_list *all)
{
	for (size_t i = 0; i < count; i++) {
		const struct node *n = model_node(m, list[i].node_id);
		int64_t since_ms = n != NULL ? unreachable_since(n, &list[i]) : 0;
		if (since_ms == 0 ||
		    (now_ms - since_ms < STALE_ENTRY_AFTER_MS && answer_of(n) != ANSWER_GONE &&
		     obsolete_of(m, n) == OBSOLETE_NO))
			continue;
		struct stale_entry *entry = stale_entry_obtain(all, n->id);
		if (entry == NULL)
			continue;
		entry->is_sentinel = is_sentinel;
		if (entry->listed_count == 0 || since_ms < entry->since_ms)
			entry->since_ms = since_ms;
		if (entry->listed_count < sizeof(entry->listed_by) / sizeof(entry->listed_by[0]))
			entry->listed_by[entry->listed_count] = list[i].sentinel_id;
		entry->listed_count++;
	}
}

size_t agreement_stale_entries(const struct model *m, const struct group *g, int64_t now_ms,
			       struct stale_entry *out, size_t max)
{
	struct stale_list all = {.out = out, .max = max};
	FOR_EACH_ANSWERING_VIEW(v, m, g) {
		collect_stale_entries(m, v->peers, v->peer_count, true, now_ms, &all);
		collect_stale_entries(m, v->replicas, v->replica_count, false, now_ms, &all);
	}
	return all.found;
}
