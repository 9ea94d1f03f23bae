#include "features/lost_writes/peer_writes.h"

#include <stdio.h>
#include <string.h>

#include "app/app.h"
#include "base/clock.h"
#include "features/lost_writes/keeper.h"
#include "model/lost_writes/lost_writes.h"
#include "features/lost_writes/peer_poller.h"
#include "features/lost_writes/write_store.h"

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
	s = write_set_new_remote(app, keeper_store(app), write_store_new_id(keeper_store(app)),
				 &facts);
	if (!endpoint_is_set(&s->old_master)) /* the node is no longer in the model */
		endpoint_parse(&s->old_master, k->old_master, 0);
	s->reported = s->facts;
	s->is_reported = true;
	if (facts.state == LOST_WRITES_ELSEWHERE)
		s->keeper_seen_ms = clock_mono_ms();
	if (has_writes(&facts))
		lost_writes_mark_gone(&s->facts, PEER_EXITED_TEXT);
	write_store_add(keeper_store(app), s);
}

void peer_writes_import(struct app *app)
{
	if (!peer_poller_all_replied(app->keeper->peer_poller))
		return;
	FOR_EACH_DEPLOYMENT(d, app->model)
		for (size_t i = 0; i < d->group_count; i++) {
			const struct group *g = d->groups[i];

			for (size_t j = 0; j < g->kept_count; j++)
				if (lost_writes_entry_is_open(&g->kept[j]) &&
				    !write_store_by_divergence(keeper_store(app),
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
	if (!peer_poller_all_replied(app->keeper->peer_poller))
		return history_has_writes(app->model);
	for (size_t i = 0; i < write_store_count(keeper_store(app)); i++) {
		const struct write_set *s = write_store_at(keeper_store(app), i);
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
	s = write_set_new_remote(app, keeper_store(app), write_store_new_id(keeper_store(app)),
				 &facts);
	adopt_report(s, r);
	write_store_add(keeper_store(app), s);
}

/* This process's copy of the lost writes. With the kind of report, it decides the reaction. */
enum holding {
	HOLDS_STREAM,    /* it is still reading the old master's writes */
	HOLDS_WRITES,    /* it stores them, and no operator has decided */
	HOLDS_REMAINDER, /* it stores them, and has run a give-back that left some */
	KNOWS_DECISION,  /* it stores none, and an operator has decided on some or all */
	KNOWS_READER,    /* it has only seen that another redoubt reads the old master */
	KNOWS_STATUS,    /* it shows a peer's report, or that the writes are gone */
	KNOWS_NO_KEEPER, /* it stores none, and no peer has reported any */
};

enum reaction {
	IGNORE_REPORT,
	MIRROR_REPORT, /* wipe any stored writes, and show the peer's status from now on */
	CLOSE_SET,     /* wipe the stored writes, and record the decision as this process's own */
};

static enum holding holding_of(const struct write_set *s)
{
	enum lost_writes_state state = s->facts.state;

	if (is_decided(&s->facts))
		return s->buffer ? HOLDS_REMAINDER : KNOWS_DECISION;
	if (s->buffer)
		return state == LOST_WRITES_GROWING ? HOLDS_STREAM : HOLDS_WRITES;
	if (state == LOST_WRITES_ELSEWHERE)
		return KNOWS_READER;
	return s->socket_name[0] || state == LOST_WRITES_GONE ? KNOWS_STATUS : KNOWS_NO_KEEPER;
}

static bool is_mirrored_peer(const struct write_set *s, const char *socket_name)
{
	return strcmp(s->socket_name, socket_name) == 0;
}

/* Two readers stop at slightly different offsets, so a difference of 1/64 does not count. The bytes
 * of LOST_WRITES_ELSEWHERE include heartbeats, and cannot be compared. */
static bool peer_missed_writes(const struct kept_facts *own, const struct kept_facts *peer)
{
	return own->state != LOST_WRITES_ELSEWHERE && peer->bytes + peer->bytes / 64 < own->bytes;
}

/* The peer reports that an operator has given back, saved or dismissed the writes. */
static enum reaction react_to_decision(const struct write_set *s, const struct kept_facts *peer)
{
	if (s->busy || !lost_writes_are_undecided(&s->facts) || peer_missed_writes(&s->facts, peer))
		return IGNORE_REPORT;
	switch (holding_of(s)) {
	case HOLDS_STREAM:
		return IGNORE_REPORT;
	case HOLDS_WRITES:
		/* Only the process that ran a give-back knows which writes remain. */
		return peer->left > 0 ? MIRROR_REPORT : CLOSE_SET;
	case HOLDS_REMAINDER:
		return peer->left > 0 ? IGNORE_REPORT : CLOSE_SET;
	case KNOWS_DECISION:
		return peer->left < s->facts.left ? MIRROR_REPORT : IGNORE_REPORT;
	case KNOWS_READER:
	case KNOWS_STATUS:
	case KNOWS_NO_KEEPER:
		break;
	}
	return MIRROR_REPORT;
}

/* The peer reports writes on which nobody has decided. The peer with the most bytes is mirrored. */
static enum reaction react_to_status(const struct write_set *s, const struct peer_writes_report *r)
{
	bool is_update = is_mirrored_peer(s, r->socket_name);
	bool has_more = r->facts.bytes > s->facts.bytes;

	switch (holding_of(s)) {
	case KNOWS_READER:
		return is_update || has_writes(&r->facts) ? MIRROR_REPORT : IGNORE_REPORT;
	case KNOWS_STATUS:
		return is_update || has_more ? MIRROR_REPORT : IGNORE_REPORT;
	case KNOWS_NO_KEEPER:
		/* While the old master accepts writes, this process can still read them itself. */
		return has_more && r->facts.state != LOST_WRITES_GROWING ? MIRROR_REPORT
									 : IGNORE_REPORT;
	case HOLDS_STREAM:
	case HOLDS_WRITES:
	case HOLDS_REMAINDER:
	case KNOWS_DECISION:
		break;
	}
	return IGNORE_REPORT;
}

static void note_round(struct write_set *s, const struct peer_writes_report *r)
{
	if (is_mirrored_peer(s, r->socket_name))
		s->peer_round = r->round;
	else if (has_writes(&r->facts))
		s->other_peer_round = r->round;
}

void peer_writes_handle_report(struct app *app, const struct peer_writes_report *r)
{
	struct write_set *s = write_store_by_divergence(keeper_store(app), r->facts.divergence_id);

	if (!s) {
		add_remote_set(app, r);
		return;
	}
	note_round(s, r);
	switch (is_decided(&r->facts) ? react_to_decision(s, &r->facts) : react_to_status(s, r)) {
	case IGNORE_REPORT:
		break;
	case MIRROR_REPORT:
		write_buffer_free(s->buffer);
		s->buffer = NULL;
		adopt_report(s, r);
		break;
	case CLOSE_SET:
		s->facts.writes = r->facts.writes;
		write_set_change_state(s, r->facts.state, 0, "");
		break;
	}
}

void peer_writes_handle_timeout(struct app *app, const char *socket_name, uint32_t round)
{
	for (size_t i = 0; i < write_store_count(keeper_store(app)); i++) {
		struct write_set *s = write_store_at(keeper_store(app), i);

		if (is_mirrored_peer(s, socket_name))
			s->peer_round = round;
	}
}

void peer_writes_end_round(struct app *app, uint32_t round)
{
	for (size_t i = 0; i < write_store_count(keeper_store(app)); i++) {
		struct write_set *s = write_store_at(keeper_store(app), i);

		if (!write_set_is_kept_by_peer(s) || s->peer_round == round)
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
