/* What is said of one master before and after the table: is there one master, can it fail over and
 * to whom, who stands alone, which replicas are passed over, and which names are of the dead. */
#include <stdio.h>
#include <string.h>

#include "base/text.h"
#include "base/units.h"
#include "model/cluster/agreement_cluster.h"
#include "analysis/failover/successor.h"
#include "analysis/failover/readiness.h"
#include "analysis/replication/lag.h"
#include "views/agreement/agreement_private.h"
#include "analysis/state/group_state.h"

#define DISSENT_LINES 12 /* of a cluster; the table has them all */
#define GHOSTS_MAX    32
#define CHOICES       16 /* Sentinels whose own choice is said */
#define CHOICE_BYTES  SENTENCE_BYTES

/* Writes a node's address into a buffer that lasts to the end of the block. */
#define ADDR(c, id) address_of((c)->model, id, (char[ENDPOINT_TEXT_BYTES]){ 0 })

/* --- split brain --------------------------------------------------------------------------- */

static bool is_named(const struct model *m, const struct group *g, const struct node *n)
{
	FOR_EACH_ANSWERING_VIEW(v, m, g)
		if (node_is_at(m, n, &v->facts.addr))
			return true;
	return false;
}

/* Adds a line of all that name the same master as that Sentinel, unless one before it does. */
static void named_by_add(struct agree_view *t, const struct view_context *c, const struct group *g, size_t at)
{
	const struct endpoint *master = &g->views[at].facts.addr;
	const struct node *named = model_find_node(c->model, g->deployment_id, master);
	char who[SENTENCE_BYTES] = "", addr[ENDPOINT_TEXT_BYTES];

	for (size_t i = 0; i < g->view_count && strlen(who) + sizeof(addr) + 2 < sizeof(who); i++) {
		if (!group_view_answers(c->model, &g->views[i]) ||
		    !model_same_node(c->model, g->deployment_id, &g->views[i].facts.addr, master))
			continue;
		if (i < at)
			return;
		text_append(who, sizeof(who), "%s %s", who[0] ? "," : "", ADDR(c, g->views[i].sentinel_id));
	}
	agree_text_add(t, ABOUT_SPLIT, g->id, g->views[at].sentinel_id, STYLE_CRITICAL, -1, 2, "%s%s is the master according to Sentinel%s%s",
		       endpoint_format(master, addr), named && node_says_master(named) ? " (role:master)" : "",
		       strchr(who, ',') ? "s" : "", who);
}

bool agree_awaits_demotion(const struct view_context *c, const struct group *g, const struct agreement *a)
{
	return !a->masters_differ && group_second_master(c->model, g).awaits_demotion;
}

static void split_add(struct agree_view *t, const struct view_context *c, const struct group *g,
		      const struct agreement *a)
{
	static const char *const consequences[] = {
	    [SECOND_NONE] = "",
	    [SECOND_REFUSES] = ", and refuses writes",
	    [SECOND_IDLE] = ": writes to it WILL BE LOST",
	    [SECOND_KEPT] = ": redoubt backs up its writes",
	    [SECOND_WRITTEN] = ": writes to it WILL BE LOST",
	};

	agree_text_add(t, ABOUT_SPLIT, g->id, g->master_id, STYLE_CRITICAL, GLYPH_DOWN, 0,
		       "SPLIT BRAIN: %s", a->text);
	for (size_t i = 0; i < g->view_count && i < 64; i++)
		if (group_view_answers(c->model, &g->views[i]))
			named_by_add(t, c, g, i);
	for (size_t i = 0; i < g->member_count && i < 1000; i++) {
		const struct node *n = model_node(c->model, g->member_ids[i]);

		if (n && node_says_master(n) && !is_named(c->model, g, n))
			agree_text_add(t, ABOUT_SPLIT, g->id, n->id, STYLE_CRITICAL, -1, 2, "%s runs as master%s", ADDR(c, n->id),
				       consequences[second_master_of(c->model, g, n).kind]);
	}
}

/* --- can it fail over, and to whom --------------------------------------------------------- */

/* has_split: that the Sentinels disagree is said above already. */
static void proof_add(struct agree_view *t, const struct group *g, const struct readiness *r, bool has_split)
{
	struct proof_line lines[PROOF_LINES_MAX];
	size_t count = readiness_list(r, lines);

	for (const struct proof_line *line = lines; line < lines + count; line++) {
		enum health h = ready_health(line->state);

		agree_labelled_add(t, ABOUT_READINESS, g, h, line->name,
				   has_split && line->kind == PROBLEM_DISAGREEMENT ? "there are two masters" : line->text);
	}
}

static void readiness_add(struct agree_view *t, const struct view_context *c, const struct group *g,
			  bool has_split)
{
	struct failover_state failover;
	const struct readiness *r = &failover.readiness;

	group_failover_outlook(c->model, g, c->now_ms, &failover);
	agree_text_add(t, ABOUT_READINESS, g->id, g->master_id, health_style(readiness_health(r)),
		       (int)health_glyph(readiness_health(r)), 0, "%s", readiness_heading(r));
	proof_add(t, g, r, has_split);
}

static void at_risk(const struct forecast *f, char *out, size_t size)
{
	char figure[UNITS_BYTES];

	text_format(out, size, ". A failover could lose %s",
		    f->loss_bytes == FACT_UNKNOWN ? "writes, size unknown" : units_bytes(f->loss_bytes, figure));
	if (f->loss_bytes != FACT_UNKNOWN && f->loss_ms >= 100)
		text_append(out, size, " (%s)", units_duration(f->loss_ms, figure));
}

/* What each of them would take, where they are not of one mind; those of one mind together. */
static void choices_add(struct agree_view *t, const struct view_context *c, const struct group *g)
{
	struct {
		char text[CHOICE_BYTES];
		uint32_t first_id;
		struct buf who;
	} choices[CHOICES] = { 0 };
	struct forecast f;
	size_t count = 0;

	for (size_t i = 0, said = 0; i < g->view_count && said < CHOICES; i++) {
		size_t same = 0;

		if (!group_view_answers(c->model, &g->views[i]))
			continue;
		forecast_by_sentinel(c->model, g, &g->views[i], FORECAST_CRASH, c->now_ms, &f);
		text_format(choices[count].text, CHOICE_BYTES, "would promote %s: %s",
			    f.candidate_id ? ADDR(c, f.candidate_id) : f.tie ? "one of several" : "none",
			    f.text);
		choices[count].first_id = g->views[i].sentinel_id;
		while (strcmp(choices[same].text, choices[count].text) != 0)
			same++;
		buf_addf(&choices[same].who, "%s%s", same < count ? ", " : "", ADDR(c, g->views[i].sentinel_id));
		count += same == count;
		said++;
	}
	for (size_t i = 0; i < count; i++) {
		agree_text_add(t, ABOUT_FORECAST, g->id, choices[i].first_id, STYLE_WARNING, GLYPH_DIFFERS, 2, "%s %s",
			       buf_str(&choices[i].who), choices[i].text);
		buf_free(&choices[i].who);
	}
}

/* A failover by hand does not ask the replicas again. */
static void by_hand_add(struct agree_view *t, const struct view_context *c, const struct group *g,
			uint32_t after_crash)
{
	struct forecast f;

	forecast_group(c->model, g, FORECAST_MANUAL, c->now_ms, &f, NULL);
	if (f.known && f.candidate_id != after_crash && g->view_count > 0)
		agree_text_add(t, ABOUT_FORECAST, g->id, 0, STYLE_TEXT, GLYPH_ARROW, 2, "manual: %s%s%s",
			       f.candidate_id ? ADDR(c, f.candidate_id) : "",
			       f.candidate_id ? ", " : "", f.text);
}

static void drawbacks_add(struct agree_view *t, const struct view_context *c, const struct group *g,
			  const struct forecast *f)
{
	char text[SUCCESSOR_TEXT_BYTES];
	const struct node *n;
	struct successor s;

	for (size_t cursor = 0; (n = successor_next_drawback(c->model, g, f, &cursor, &s));)
		agree_text_add(t, ABOUT_FORECAST, g->id, n->id, STYLE_WARNING, GLYPH_WARNING, 2, "%s",
			       successor_text(n, &s, text, sizeof(text)));
}

static void forecast_add(struct agree_view *t, const struct view_context *c, const struct group *g)
{
	struct forecast f;
	char risk[SENTENCE_BYTES] = "";
	bool differ;

	forecast_group(c->model, g, FORECAST_CRASH, c->now_ms, &f, &differ);
	const char *why = f.text;

	if (f.candidate_id)
		at_risk(&f, risk, sizeof(risk));
	else if (differ) /* each one's choice follows */
		why = "the Sentinels prefer different replicas";
	else if (!f.text[0])
		why = "the replicas are not known";
	agree_text_add(t, ABOUT_FORECAST, g->id, f.candidate_id,
		       f.second_master	 ? STYLE_CRITICAL
		       : differ		 ? STYLE_WARNING
		       : f.candidate_id ? STYLE_STRONG
					 : STYLE_TEXT,
		       GLYPH_ARROW, 0, "next: %s%s%s%s",
		       f.candidate_id ? ADDR(c, f.candidate_id) : "",
		       f.candidate_id ? ", " : "", why, risk);
	drawbacks_add(t, c, g, &f);
	if (differ)
		choices_add(t, c, g);
	else if (f.candidate_id)
		by_hand_add(t, c, g, f.candidate_id);
}

/* --- who stands alone ---------------------------------------------------------------------- */

/* Says that those agree that are up. g: NULL for a cluster's nodes, else they are its Sentinels. */
static void unity_add(struct agree_view *t, const struct group *g, bool known, size_t up, size_t all)
{
	enum health h = !known ? HEALTH_UNKNOWN : up == all ? HEALTH_OK : HEALTH_WARNING;
	const char *who = g ? "Sentinels" : "nodes";
	char text[SENTENCE_BYTES];

	if (!known)
		snprintf(text, sizeof(text), "no %s is up: these are their last answers", g ? "Sentinel" : "node of the cluster");
	else if (up != all)
		text_format(text, sizeof(text), "%zu of %zu %s up%s", up, all, who, g && up == 1 ? "" : ", and they agree");
	else if (g && up == 1)
		snprintf(text, sizeof(text), "the only Sentinel is up");
	else
		text_format(text, sizeof(text), "all %zu %s agree", up, who);
	agree_text_add(t, g ? ABOUT_DISSENT : ABOUT_MASTER, g ? g->id : 0, g ? g->master_id : 0,
		       h == HEALTH_OK ? STYLE_OK : STYLE_WARNING, (int)health_glyph(h), 0, "%s", text);
}

/* All that one of them stands alone with, and since when the first of it; or that it is only not there
 * yet, right after a switch. */
static size_t dissents_add(struct agree_view *t, const struct view_context *c, const struct group *g,
			   const struct sentinel_view *v)
{
	struct buf what = BUF_INIT;
	int64_t since_ms = 0;
	bool grave = false, passing = true;
	size_t count = 0;
	char age[UNITS_FOR_BYTES];

	for (enum agreement_field f = 0; f < AGREE_COUNT; f++) {
		struct agreement_cell cell;
		char most[ENDPOINT_TEXT_BYTES];

		agree_sentinel_cell(c->model, g, v, f, &cell);
		if (!cell.dissents)
			continue;
		agreement_most_say(c->model, g, f, most, sizeof(most));
		/* The others may have come round since it was judged: that is done once a second. */
		if (strcmp(most, cell.text) == 0)
			continue;
		buf_addf(&what, "%s %s %s (most report %s)", count ? ";" : "", agreement_title(f),
			 cell.text, most);
		count++;
		grave |= cell.grave;
		passing &= cell.passing;
		if (since_ms == 0 || cell.since_ms < since_ms)
			since_ms = cell.since_ms;
	}
	if (count > 0)
		agree_text_add(t, ABOUT_DISSENT, g->id, v->sentinel_id,
			       grave ? STYLE_CRITICAL : STYLE_WARNING, GLYPH_DIFFERS, 0, "%s %s%s:%s",
			       ADDR(c, v->sentinel_id),
			       passing ? "switching" : "disagrees", units_for(c->now_ms, since_ms, age),
			       buf_str(&what));
	buf_free(&what);
	return count;
}

/* Who does not answer: the age of its word. */
static void silent_add(struct agree_view *t, const struct view_context *c, const struct group *g)
{
	for (size_t i = 0; i < g->view_count && i < 64; i++) {
		const struct sentinel_view *v = &g->views[i];
		const struct node *n = model_node(c->model, v->sentinel_id);
		char age[UNITS_BYTES];

		if (!n || group_view_answers(c->model, v))
			continue;
		if (v->at_ms == 0)
			agree_text_add(t, ABOUT_DISSENT, g->id, n->id, STYLE_STALE, GLYPH_UNKNOWN, 0,
				       "%s never answered: %s", ADDR(c, n->id), n->link.reason);
		else
			agree_text_add(t, ABOUT_DISSENT, g->id, n->id, STYLE_STALE, GLYPH_UNKNOWN, 0,
				       "%s last answered %s ago", ADDR(c, n->id), units_age(c->now_ms - v->at_ms, age));
	}
}

void agree_verdicts_add(struct agree_view *t, const struct view_context *c, const struct group *g)
{
	struct agreement a;
	size_t dissents = 0;

	agreement_of(c->model, g, c->now_ms, &a);
	if (a.split_brain && agree_awaits_demotion(c, g, &a))
		agree_text_add(t, ABOUT_SPLIT, g->id, g->master_id, STYLE_WARNING, GLYPH_WARNING, 0,
			       "%s, which is about to become a replica; no client has written to it", a.text);
	else if (a.split_brain)
		split_add(t, c, g, &a);
	readiness_add(t, c, g, a.split_brain);
	forecast_add(t, c, g);
	for (size_t i = 0; i < g->view_count && i < 64; i++)
		if (group_view_answers(c->model, &g->views[i]))
			dissents += dissents_add(t, c, g, &g->views[i]);
	silent_add(t, c, g);
	if (g->view_count > 0 && dissents == 0)
		unity_add(t, g, a.known, a.answering, g->view_count);
}

/* --- replicas ------------------------------------------------------------------------------ */

static const char *const resync_words[] = {
    [RESYNC_UNKNOWN] = "",
    [RESYNC_PARTIAL] = ", partial resync",
    [RESYNC_FULL] = ", FULL resync",
};

static void rank_text(const struct model *m, const struct forecast_replica *r, bool is_next, char *out, size_t size)
{
	const struct node *n = model_node(m, r->node_id);
	int64_t lag = n ? lag_bytes_of(m, n) : FACT_UNKNOWN;
	char bytes[UNITS_BYTES];

	if (r->priority != FACT_UNKNOWN)
		text_append(out, size, "priority %lld, ", (long long)r->priority);
	if (lag == FACT_UNKNOWN)
		text_append(out, size, "lag unknown");
	else
		text_append(out, size, "lag %s", units_bytes(lag, bytes));
	text_append(out, size, "%s%s", is_next ? ", the candidate" : resync_words[r->resync],
		    r->cannot_load ? ", CANNOT LOAD its data" : "");
}

/* What other Sentinels hold against it, where that is not the same. */
static void other_reasons_add(struct agree_view *t, const struct view_context *c,
			      const struct group *g, const struct forecast_replica *said)
{
	char why[FORECAST_REASONS_BYTES];
	struct forecast f;

	for (size_t i = 0; i < g->view_count && i < 64; i++) {
		if (!group_view_answers(c->model, &g->views[i]))
			continue;
		forecast_by_sentinel(c->model, g, &g->views[i], FORECAST_CRASH, c->now_ms, &f);
		for (size_t k = 0; k < f.count; k++) {
			const struct forecast_replica *r = &f.replicas[k];

			if (r->node_id != said->node_id || r->passed_over == said->passed_over)
				continue;
			agree_text_add(t, ABOUT_REPLICAS, g->id, g->views[i].sentinel_id,
				       STYLE_WARNING, GLYPH_DIFFERS, 4, "%s: %s",
				       ADDR(c, g->views[i].sentinel_id),
				       r->passed_over ? forecast_reasons(r, why) : "can be promoted");
		}
	}
}

static void replica_add(struct agree_view *t, const struct view_context *c, const struct group *g,
			const struct forecast_replica *r, bool is_next)
{
	char why[FORECAST_REASONS_BYTES], rank[SENTENCE_BYTES] = "";

	rank_text(c->model, r, is_next, rank, sizeof(rank));
	if (r->passed_over)
		agree_text_add(t, ABOUT_REPLICAS, g->id, r->node_id, STYLE_WARNING, GLYPH_WARNING, 2,
			       "%s  cannot be promoted: %s", ADDR(c, r->node_id), forecast_reasons(r, why));
	else
		agree_text_add(t, ABOUT_REPLICAS, g->id, r->node_id, is_next ? STYLE_STRONG : STYLE_TEXT,
			       is_next ? GLYPH_ARROW : GLYPH_OK, 2, "%s  %s", ADDR(c, r->node_id), rank);
	if (g->view_count > 0)
		other_reasons_add(t, c, g, r);
}

/* No replica, whatever Sentinels list it as; that they would take it all the same must be known. */
static void second_master_add(struct agree_view *t, const struct view_context *c, const struct group *g,
			      const struct forecast_replica *r, bool is_next)
{
	agree_text_add(t, ABOUT_REPLICAS, g->id, r->node_id, STYLE_CRITICAL, GLYPH_DOWN, 2,
		       "%s runs as a second master. The Sentinels list it as a replica and %s",
		       ADDR(c, r->node_id),
		       r->passed_over ? "would not promote it"
		       : is_next      ? "would PROMOTE IT NEXT"
				      : "could promote it after those above");
}

void agree_replicas_add(struct agree_view *t, const struct view_context *c, const struct group *g)
{
	struct forecast all;
	size_t replicas = 0;

	forecast_group(c->model, g, FORECAST_CRASH, c->now_ms, &all, NULL);
	for (size_t i = 0; all.known && i < all.count; i++) {
		if (all.replicas[i].says_master)
			continue;
		if (replicas++ == 0)
			agree_text_add(t, ABOUT_REPLICAS, g->id, 0, STYLE_TITLE, -1, 0, "%s",
				       g->view_count > 0 ? "Replicas, in the order of choice"
							 : "Replicas");
		replica_add(t, c, g, &all.replicas[i], all.replicas[i].node_id == all.candidate_id);
	}
	for (size_t i = 0; all.known && i < all.count; i++)
		if (all.replicas[i].says_master)
			second_master_add(t, c, g, &all.replicas[i], all.replicas[i].node_id == all.candidate_id);
	if (all.more > 0)
		agree_text_add(t, ABOUT_REPLICAS, g->id, 0, STYLE_DIM, -1, 2, "and %zu more", all.more);
}

/* --- ghosts -------------------------------------------------------------------------------- */

static void ghost_add(struct agree_view *t, const struct view_context *c, const struct group *g,
		      const struct stale_entry *ghost)
{
	char age[UNITS_BYTES] = "?";
	size_t shown = ghost->listed_count < 8 ? ghost->listed_count : 8;
	struct buf by = BUF_INIT;

	if (ghost->since_ms != 0)
		units_age(c->now_ms - ghost->since_ms, age);
	for (size_t i = 0; i < shown; i++)
		buf_addf(&by, "%s %s", i ? "," : "", ADDR(c, ghost->listed_by[i]));
	if (ghost->listed_count > shown)
		buf_addf(&by, " and %zu more", ghost->listed_count - shown);
	agree_text_add(t, ABOUT_GHOSTS, g->id, ghost->node_id, STYLE_WARNING, GLYPH_UNKNOWN, 2,
		       "%s %s: down for %s, still listed by%s", ghost->is_sentinel ? "Sentinel" : "replica",
		       ADDR(c, ghost->node_id), age, buf_str(&by));
	buf_free(&by);
}

void agree_ghosts_add(struct agree_view *t, const struct view_context *c, const struct group *g)
{
	struct stale_entry ghosts[GHOSTS_MAX];
	size_t count = agreement_stale_entries(c->model, g, c->now_ms, ghosts, GHOSTS_MAX);
	char key[KEYMAP_HINT_BYTES];

	if (count == 0)
		return;
	agree_text_add(t, ABOUT_GHOSTS, g->id, 0, STYLE_TITLE, -1, 0, "Stale entries");
	for (size_t i = 0; i < count && i < GHOSTS_MAX; i++)
		ghost_add(t, c, g, &ghosts[i]);
	agree_text_add(t, ABOUT_GHOSTS, g->id, 0, STYLE_DIM, -1, 2,
		       "A dead Sentinel still counts for the majority. If it is permanently gone, clear it with "
		       "%s on its row: " STALE_ENTRY_ADVICE ".",
		       keymap_hint(c->keys, CMD_ACTIONS, key));
}

/* --- cluster ------------------------------------------------------------------------------- */

static size_t node_dissents_add(struct agree_view *t, const struct view_context *c,
				const struct agreement_cluster *a, const struct node *n, size_t had)
{
	for (enum cluster_agreement_field f = 0; f < CLUSTER_AGREE_COUNT; f++) {
		struct agreement_cell cell;
		char age[UNITS_FOR_BYTES];

		agreement_cluster_cell(n, f, &cell);
		if (!cell.dissents || had++ >= DISSENT_LINES)
			continue;
		agree_text_add(t, ABOUT_DISSENT, 0, n->id,
			       f == CLUSTER_AGREE_STATE ? STYLE_CRITICAL : STYLE_WARNING, GLYPH_DIFFERS, 0,
			       "%s disagrees on the %s: %s, but most report %s%s", ADDR(c, n->id),
			       agreement_cluster_field_name(f), cell.text, a->most[f],
			       units_for(c->now_ms, cell.since_ms, age));
	}
	return had;
}

void agree_cluster_add(struct agree_view *t, const struct view_context *c, const struct deployment *d)
{
	struct agreement_cluster a;
	const struct node *n;
	size_t cursor = 0, count = 0;

	agreement_cluster_of(c->model, d, &a);
	if (!a.known || a.agree)
		unity_add(t, NULL, a.known, a.answering, d->member_count);
	else
		agree_text_add(t, ABOUT_MASTER, 0, 0, STYLE_WARNING, (int)health_glyph(HEALTH_WARNING), 0,
			       "%zu of %zu nodes disagree with the others", a.dissenting, a.answering);
	while (!a.agree && (n = model_next_member(c->model, d->id, &cursor)))
		count = node_dissents_add(t, c, &a, n, count);
	if (count > DISSENT_LINES)
		agree_text_add(t, ABOUT_DISSENT, 0, 0, STYLE_WARNING, -1, 2, "and %zu more: see the table",
			       count - DISSENT_LINES);
	agree_doubts_add(t, c, d);
}

void agree_shards_add(struct agree_view *t, const struct view_context *c, const struct deployment *d)
{
	struct failover_state failover;

	agree_text_add(t, ABOUT_SHARDS, 0, 0, STYLE_TITLE, -1, 0, "Can each shard fail over?");
	for (size_t i = 0; i < d->group_count; i++) {
		const struct group *g = d->groups[i];

		agree_line_add(t, AGREE_LINE_HEADING, ABOUT_SHARDS, g->id, g->master_id);
		if (!agree_shows_proof(t, g->id))
			continue;
		group_failover_outlook(c->model, g, c->now_ms, &failover);
		proof_add(t, g, &failover.readiness, false);
	}
}
