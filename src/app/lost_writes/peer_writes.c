#include "app/lost_writes/peer_writes.h"

#include <stdio.h>
#include <string.h>

#include "app/app.h"
#include "base/clock.h"
#include "model/lost_writes/lost_writes.h"
#include "app/lost_writes/peer_poller.h"
#include "app/lost_writes/write_store.h"

#define PEER_EXITED_TEXT "the redoubt that kept them has ended"

static bool has_writes(const struct kept_facts *f)
{
	return lost_writes_are_undecided(f) && f->writes > 0;
}

static bool is_decided(const struct kept_facts *f)
{
	return f->state == LOST_WRITES_RESTORED || f->state == LOST_WRITES_SAVED ||
	       f->state == LOST_WRITES_DISMISSED;
}

bool write_set_is_remote(const struct write_set *s)
{
	return s->divergence.replid[0] == '\0';
}

/* --- lost writes from the previous session ---------------------------------------------------- */

static void import_entry(struct app *app, const struct group *g, const struct kept_writes *k)
{
	struct kept_facts facts = k->facts;
	struct write_set *s;

	facts.group_id = g->id;
	s = write_set_new_remote(app, app->write_store, write_store_new_id(app->write_store),
				 &facts);
	if (!endpoint_is_set(&s->old_master)) /* the node is no longer in the model */
		endpoint_parse(&s->old_master, k->old_master, 0);
	s->reported = s->facts;
	s->is_reported = true;
	if (facts.state == LOST_WRITES_ELSEWHERE)
		s->keeper_seen_ms = clock_mono_ms();
	if (has_writes(&facts))
		lost_writes_mark_gone(&s->facts, PEER_EXITED_TEXT);
	write_store_add(app->write_store, s);
}

void peer_writes_import(struct app *app)
{
	if (!peer_poller_all_replied(app->peer_poller))
		return;
	FOR_EACH_DEPLOYMENT(d, app->model)
		for (size_t i = 0; i < d->group_count; i++) {
			const struct group *g = d->groups[i];

			for (size_t j = 0; j < g->kept_count; j++)
				if (lost_writes_entry_is_open(&g->kept[j]) &&
				    !write_store_by_divergence(app->write_store,
							       g->kept[j].facts.divergence_id))
					import_entry(app, g, &g->kept[j]);
		}
}

/* True if the previous session has left writes of two masters that are discovered by now. */
static bool history_has_writes(const struct model *m)
{
	FOR_EACH_DEPLOYMENT(d, m)
		for (size_t i = 0; i < d->group_count; i++) {
			const struct kept_writes *k = lost_writes_latest_open(d->groups[i], NULL);

			if (k && k->facts.old_master_id != 0 && k->facts.new_master_id != 0)
				return true;
		}
	return false;
}

bool peer_writes_are_expected(const struct app *app)
{
	if (!peer_poller_all_replied(app->peer_poller))
		return history_has_writes(app->model);
	for (size_t i = 0; i < write_store_count(app->write_store); i++) {
		const struct write_set *s = write_store_at(app->write_store, i);
		bool is_elsewhere =
		    s->facts.state == LOST_WRITES_ELSEWHERE && s->keeper_seen_ms != 0;

		if (is_elsewhere || write_set_is_kept_by_peer(s))
			return true;
	}
	return false;
}

/* --- reports from other redoubt processes ----------------------------------------------------- */

/* Finds the report's group by the addresses of both masters. With Sentinels the master name must
 * match too, because two deployments may use the same addresses. */
static bool find_group(const struct app *app, const struct peer_writes_report *r,
		       struct kept_facts *out)
{
	FOR_EACH_DEPLOYMENT(d, app->model) {
		const struct node *old = model_find_node(app->model, d->id, &r->old_master);
		const struct node *new = model_find_node(app->model, d->id, &r->new_master);
		const struct group *g = new ? model_group(app->model, new->group_id) : NULL;

		if (!old || !g || (d->kind == KIND_SENTINEL && strcmp(g->name, r->name) != 0))
			continue;
		out->group_id = g->id;
		out->old_master_id = old->id;
		out->new_master_id = new->id;
		return true;
	}
	return false;
}

static void adopt_report(struct write_set *s, const struct peer_writes_report *r)
{
	struct kept_facts facts = r->facts;

	facts.group_id = s->facts.group_id;
	facts.old_master_id = s->facts.old_master_id;
	facts.new_master_id = s->facts.new_master_id;
	s->facts = facts;
	s->peer_round = r->round;
	snprintf(s->socket_name, sizeof(s->socket_name), "%s", r->socket_name);
	memcpy(s->service_command, r->service_command, sizeof(s->service_command));
}

static void add_remote_set(struct app *app, const struct peer_writes_report *r)
{
	struct kept_facts facts = r->facts;
	struct write_set *s;

	/* While the old master still accepts writes, this process reads them itself and ignores
	 * the other redoubt's report. */
	if (facts.state == LOST_WRITES_GROWING || !lost_writes_are_undecided(&facts) ||
	    !find_group(app, r, &facts))
		return;
	s = write_set_new_remote(app, app->write_store, write_store_new_id(app->write_store),
				 &facts);
	adopt_report(s, r);
	write_store_add(app->write_store, s);
}

/* Adopts an operator's decision from another redoubt process, unless that process stored fewer
 * writes or left more writes unresolved. */
static void adopt_decision(struct write_set *s, const struct peer_writes_report *r)
{
	const struct kept_facts *f = &s->facts;
	bool has_more =
	    f->state != LOST_WRITES_ELSEWHERE && r->facts.bytes + r->facts.bytes / 64 < f->bytes;

	if (s->busy || (s->buffer && f->state == LOST_WRITES_GROWING) ||
	    !lost_writes_are_undecided(f) || has_more ||
	    (is_decided(f) && r->facts.left >= f->left))
		return;
	/* Only the process that ran a give-back knows which writes remain, so keep the local
	 * copy. */
	if (s->buffer && r->facts.left > 0 && is_decided(f))
		return;
	if (!s->buffer || r->facts.left > 0) {
		write_buffer_free(s->buffer);
		s->buffer = NULL;
		adopt_report(s, r);
		return;
	}
	s->facts.writes = r->facts.writes;
	write_set_change_state(s, r->facts.state, r->facts.left, "");
}

/* Adopts the report if it comes from the same process as before, or from one that stores more
 * bytes. */
static void adopt_if_best_source(struct write_set *s, const struct peer_writes_report *r)
{
	if (strcmp(s->socket_name, r->socket_name) == 0 ||
	    (s->facts.state == LOST_WRITES_ELSEWHERE ? has_writes(&r->facts)
						     : r->facts.bytes > s->facts.bytes))
		adopt_report(s, r);
}

void peer_writes_handle_report(struct app *app, const struct peer_writes_report *r)
{
	struct write_set *s = write_store_by_divergence(app->write_store, r->facts.divergence_id);

	if (!s)
		add_remote_set(app, r);
	else if (strcmp(s->socket_name, r->socket_name) == 0)
		s->peer_round = r->round;
	else if (has_writes(&r->facts))
		s->other_peer_round = r->round;
	if (s && is_decided(&r->facts))
		adopt_decision(s, r);
	else if (s && !s->buffer && !is_decided(&s->facts) &&
		 (r->facts.state != LOST_WRITES_GROWING || s->facts.state == LOST_WRITES_GONE ||
		  s->facts.state == LOST_WRITES_ELSEWHERE || s->socket_name[0]))
		adopt_if_best_source(s, r);
}

void peer_writes_handle_timeout(struct app *app, const char *socket_name, uint32_t round)
{
	for (size_t i = 0; i < write_store_count(app->write_store); i++) {
		struct write_set *s = write_store_at(app->write_store, i);

		if (strcmp(s->socket_name, socket_name) == 0)
			s->peer_round = round;
	}
}

void peer_writes_end_round(struct app *app, uint32_t round)
{
	for (size_t i = 0; i < write_store_count(app->write_store); i++) {
		struct write_set *s = write_store_at(app->write_store, i);

		if (s->buffer || s->socket_name[0] == '\0' || s->peer_round == round ||
		    !has_writes(&s->facts))
			continue;
		if (s->other_peer_round == round) {
			/* Another process has the writes too. Reset the size, so that its next
			 * report is adopted. */
			s->facts.bytes = 0;
			continue;
		}
		lost_writes_mark_gone(&s->facts, PEER_EXITED_TEXT);
		s->socket_name[0] = s->service_command[0] = '\0';
	}
}
