#include "actions/copies/action_loss.h"

#include <string.h>

#include "actions/failover/failover.h"
#include "analysis/copies/copy_text.h"
#include "analysis/membership/relatives.h"
#include "analysis/replication/obsolete.h"
#include "analysis/replication/self_replication.h"
#include "base/text.h"
#include "model/lost_writes/lost_writes.h"
#include "analysis/state/server_state.h"

/* --- the question of each action -------------------------------------------------------------- */

/* In standalone replication nothing demotes a second master, so it keeps its data. */
static bool stays_master(const struct model *m, const struct group *g, const struct node *n)
{
	return model_deployment(m, g->deployment_id)->kind == KIND_REPLICATION &&
	       node_says_master(n) && !node_is_master_of(m, n, g);
}

static bool has_stream_of(const struct model *m, const struct node *n, const struct node *master)
{
	if (n == master)
		return true;
	if (!master || !node_answers(master) || !node_answers(n) || !n->copy.is_linked)
		return false;
	return strcmp(n->info.replid, master->info.replid) == 0 &&
	       (n->upstream_id == master->id || copy_chain_is_linked(m, n));
}

/*
 * True if the master is already replacing n's data, which is not known to be better. An AOF has no
 * replication id, and has more keys than the master after keys have expired or were deleted.
 */
static bool is_ordinary_resync(const struct model *m, const struct node *n, const struct copy *kept)
{
	const struct copy copy = copy_of(m, n);

	return n->sync.listed_busy && n->upstream_id == kept->node->id &&
	       kept->state == COPY_RUNNING &&
	       overwrite_loss_of(kept, &copy) ==
		   (kept->survives.kind == DATA_EMPTY ? OVERWRITE_BETTER : OVERWRITE_MAYBE) &&
	       node_started_ms(kept->node) < node_started_ms(n);
}

/* Sentinels also reconfigure the servers of another deployment that they have come to list. */
static void add_outsiders(const struct model *m, const struct group *g, struct overwrite *o)
{
	const struct node *n;

	for (size_t cursor = 0;
	     g->view_count > 0 && (n = model_next_member(m, g->deployment_id, &cursor));) {
		bool is_listed = n->also_listed_in == g->id;

		for (size_t i = 0; n->group_id == 0 && i < g->view_count; i++)
			is_listed |= group_named(m, g, &g->views[i]) == n;
		if (is_listed && n->group_id != g->id)
			overwrite_add(m, n, o);
	}
}

/*
 * The mode of the failover already states what a connected candidate may lack of its master, and
 * that a rescue discards the restarted master's data.
 */
static struct overwrite ask_promotion(const struct action *a, const struct model *m,
				      const struct group *g, const struct node *candidate)
{
	const struct node *master = model_node(m, a->master_id);
	struct data_loss emptied;
	bool is_failover = a->kind->replaces_master;
	bool is_rescue = is_failover && master && node_says_master(master) &&
			 failover_is_rescue(m, g, &emptied) && !has_stream_of(m, candidate, master);
	/* A mode without loss waits until the candidate has all writes of a stalled master. */
	bool will_sync = is_failover && !failover_mode_has(a->failover.mode, MODE_SKIPS_SYNC) &&
			 failover_awaits_master(a, m) && server_is_linked(candidate);
	bool keeps_master = will_sync || (is_failover && has_stream_of(m, candidate, master));
	struct overwrite o = {.kept = copy_of(m, keeps_master ? master : candidate)};

	FOR_EACH_MEMBER(n, m, g) {
		if (will_sync &&
		    (n == master || (n->upstream_id == master->id && server_is_linked(n))))
			continue;
		if (is_failover && (n->is_hidden || candidate->is_hidden))
			continue;
		if (stays_master(m, g, n) || (is_rescue && has_stream_of(m, n, master)) ||
		    obsolete_of(m, n) != OBSOLETE_NO)
			continue;
		if (!is_failover || a->failover.loses_writes ||
		    !is_ordinary_resync(m, n, &o.kept)) {
			overwrite_add(m, n, &o);
		} else if (o.loss == OVERWRITE_NONE) {
			o.loss = OVERWRITE_UNSEEN;
			o.lost = copy_of(m, n);
		}
	}
	add_outsiders(m, g, &o);
	return o;
}

static struct overwrite ask(const struct action *a, const struct model *m)
{
	const struct group *g = model_group(m, a->on.group_id);
	const struct node *target = model_node(m, a->target_ids[0]);
	const struct node *master = model_node(m, a->master_id);
	const struct node *candidate =
	    model_node(m, a->candidate_id != 0 ? a->candidate_id : a->failover.effect.candidate_id);

	if (a->on.step.intent == INTENT_DETACH)
		return (struct overwrite){0};
	if (a->kind == &action_repoint && a->on.step.intent == INTENT_ATTACH && target && candidate)
		return overwrite_node(m, target, candidate);
	if (a->kind->promotes && g && candidate)
		return ask_promotion(a, m, g, candidate);
	if (a->kind == &action_repair && g && group_master_to_restore(m, g))
		return overwrite_group(m, g, group_master_to_restore(m, g));
	if (!target || !master || !a->kind->overwrites_target)
		return (struct overwrite){0};
	/* A replica that moves to another shard loses only what its present master lacks. */
	if (a->kind == &action_replicate && model_node(m, target->upstream_id))
		master = model_node(m, target->upstream_id);
	return overwrite_node(m, target, master);
}

/* --- the answer in words ---------------------------------------------------------------------- */

static void format_loss(const struct overwrite *o, const char *addr, char *out, size_t size)
{
	const struct data_set *lost = &o->lost.survives;
	char amount[COPY_TEXT_BYTES], keys[COPY_TEXT_BYTES], kept[COPY_TEXT_BYTES];
	const char *state = copy_state_name(o->lost.state);

	if (o->loss == OVERWRITE_UNSEEN) {
		text_format(out, size, "%s (%s) could not be checked for newer data", addr, state);
		return;
	}
	text_format(out, size, "%s%s on %s (%s", o->loss == OVERWRITE_MAYBE ? "possibly " : "",
		    copy_loss_text(lost->kind == DATA_UNKNOWN ? &o->lost.held : lost,
				   &o->kept.survives, amount),
		    addr, state);
	if (lost->kind == DATA_KEYS && strcmp(amount, copy_keys_text(lost, keys)) != 0)
		text_append(out, size, ", %s", keys);
	text_append(out, size, "; the new master has %s)", copy_keys_text(&o->kept.survives, kept));
	if (o->count > 1)
		text_append(out, size, ", and up to %zu more cop%s", o->count - 1,
			    o->count == 2 ? "y" : "ies");
}

static const char *remedy_of(const struct action *a, const struct group *g,
			     const struct overwrite *o, enum copy_order order)
{
	switch (o->lost.state) {
	case COPY_RUNNING:
		if (order == COPY_NEWER && a->kind->replaces_master &&
		    node_says_replica(o->lost.node))
			return g && g->view_count > 0
				   ? "give it the lowest replica-priority above 0"
				   : "promote that server instead";
		return "run :bgsave there and copy its RDB file first";
	case COPY_LOADING:
		return "wait while its load advances";
	case COPY_LOCKED:
		return "restore access to it first";
	case COPY_SILENT:
		return "reconnect that server first";
	default:
		return "copy its data files before it starts again";
	}
}

void action_loss_of(const struct action *a, const struct model *m, struct action_loss *out)
{
	struct overwrite o = ask(a, m);
	const struct group *g = model_group(m, a->on.group_id);
	char addr[ENDPOINT_TEXT_BYTES];

	*out = (struct action_loss){.level = o.loss};
	if (o.loss == OVERWRITE_NONE)
		return;
	enum copy_order order = copy_compare(&o.lost.survives, &o.kept.survives);

	out->is_saved =
	    (o.count == 1 && answer_allows_resync(o.lost.node)) ||
	    (a->kind == &action_demote && g && lost_writes_growing_at(m, g, o.lost.node->id));
	out->is_reachable = o.reachable && !out->is_saved;
	endpoint_format(&o.lost.node->addr, addr);
	format_loss(&o, addr, out->text, sizeof(out->text));
	text_format(out->remedy, sizeof(out->remedy), "%s %s %s data. To keep it, %s", addr,
		    o.loss == OVERWRITE_BETTER ? "has" : "may have",
		    order == COPY_NEWER ? "newer" : "other", remedy_of(a, g, &o, order));
}

bool action_overwrites(const struct action *a)
{
	return a->loss.level >= OVERWRITE_MAYBE;
}

/* A switchover between two working servers adds no master. */
void action_warn_of_relative(const struct action *a, const struct model *m, struct sheet_summary *s)
{
	const struct group *g = model_group(m, a->on.group_id);
	const struct node *candidate =
	    model_node(m, a->candidate_id != 0 ? a->candidate_id : a->failover.effect.candidate_id);
	char addr[ENDPOINT_TEXT_BYTES], keys[COPY_TEXT_BYTES];

	if (!candidate || node_says_master(candidate) ||
	    has_stream_of(m, candidate, model_node(m, a->master_id)))
		return;
	const struct node *relative = group_relative(m, g, candidate);

	if (relative)
		summary_set(s, SUMMARY_ADVICE, HEALTH_CRITICAL,
			    "CHECK FIRST: %s is already a master with this history (%s). Unless it "
			    "is a clone, this makes a second master",
			    endpoint_format(&relative->addr, addr),
			    copy_keys_text(&relative->copy.held, keys));
}

void action_loss_summarize(const struct action *a, bool keeps_advice, struct sheet_summary *s)
{
	const struct action_loss *loss = &a->loss;

	if (!action_overwrites(a))
		return;
	if (loss->is_saved && !keeps_advice) {
		summary_set(s, SUMMARY_LOSS, HEALTH_WARNING, "%s, except for what was saved",
			    loss->text);
	} else if (keeps_advice) {
		s->rows[SUMMARY_LOSS].health = HEALTH_CRITICAL;
		text_append(s->rows[SUMMARY_LOSS].text, SENTENCE_BYTES, "; %s. %s", loss->text,
			    loss->remedy);
	} else {
		summary_set(s, SUMMARY_LOSS, HEALTH_CRITICAL, "%s", loss->text);
		summary_set(s, SUMMARY_ADVICE, HEALTH_WARNING, "CHECK FIRST: %s", loss->remedy);
	}
}

enum loss_verdict action_loss_verdict(const struct action *a, const struct model *m,
				      const struct group *g, char text[static SENTENCE_BYTES])
{
	enum loss_verdict verdict = data_loss_verdict(m, g, text);

	if (verdict == VERDICT_LOST || !action_overwrites(a) || a->loss.is_saved)
		return verdict;
	text_format(text, SENTENCE_BYTES,
		    verdict == VERDICT_NO_LOSS ? "the new master's data replaces the other copies"
					       : "not known whether the last writes were lost");
	return VERDICT_NOT_KNOWN;
}

/* A switchover ends a second time after its recovery, which may repeat the first outcome. */
void action_loss_conclude(struct action *a)
{
	if (action_overwrites(a) && !a->loss.is_saved &&
	    (a->stage == ACTION_VERIFIED || a->new_master_id != 0) &&
	    !strstr(a->outcome, a->loss.text))
		text_append(a->outcome, sizeof(a->outcome), "; %s at the resync: %s",
			    a->loss.level == OVERWRITE_BETTER ? "LOST" : "not known whether lost",
			    a->loss.text);
}
