/* The placeholders of problem texts for a group's master, a second master, and the Sentinels or the
 * cluster that watch it. */
#include "analysis/cluster/bus.h"
#include "analysis/cluster/dissent.h"
#include "analysis/cluster/open_slots.h"
#include "analysis/failover/cluster_votes.h"
#include "analysis/failover/latest_failover.h"
#include "analysis/failover/manual_failover.h"
#include "analysis/health/availability.h"
#include "analysis/health/details_private.h"
#include "analysis/health/health_checks.h"
#include "analysis/health/liveness.h"
#include "analysis/sentinel/agreement_verdict.h"
#include "analysis/sentinel/faults.h"
#include "analysis/state/group_state.h"
#include "analysis/state/transition.h"
#include "base/units.h"
#include "model/cluster/cluster_state.h"
#include "model/failover/group_failover.h"
#include "model/failover/manager.h"
#include "model/probe/probe.h"

static void demotion_status(const struct detail *d)
{
	const char *why = sentinel_demotion_obstacle(d->m, d->g, d->n, d->p->since_ms, d->now_ms);
	char time[UNITS_BYTES];

	if (d->d->kind != KIND_SENTINEL)
		return;
	int64_t left_ms =
	    expectation_limit_ms(second_master_of(d->m, d->g, d->n).demotion, d->now_ms);

	if (why || left_ms == 0)
		WRITE(d, "%s", why ? why : "the Sentinels have not demoted it");
	else
		WRITE(d, "the Sentinels demote %s within %s",
		      d->p->kind == PROBLEM_SECOND_MASTER_REFUSES ? "the other" : "it",
		      units_age(d->s->without_ages ? SENTINEL_DEMOTION_MS : left_ms, time));
}

/* Writes "paused" while a backup has paused the server's writes. */
static void backup_pause(const struct detail *d)
{
	if (d->n->copy.paused_ms != 0)
		WRITE(d, "paused");
}

/* Writes " is back and" if redoubt reconnected to the old master after the promotion. */
static void has_returned(const struct detail *d)
{
	const struct failover_record *f = failover_latest(d->m, d->g);
	int64_t promoted_ms = f ? f->step_ms[STEP_ROLE_MASTER] : 0;

	if (promoted_ms != 0 && d->n->link.since_ms > promoted_ms + 2000)
		WRITE(d, " is back and");
}

/* Has a value if min-replicas-to-write now keeps the node from accepting more writes. */
static void accepted_before(const struct detail *d)
{
	if (d->n->info.good_replicas == 0)
		WRITE(d, "has accepted");
}

static void master_name(const struct detail *d)
{
	problem_node_name(d->s, model_node(d->m, d->g->master_id), d->out);
}

static void manager_name(const struct detail *d)
{
	const char *name = deployment_manager(d->m, d->d);

	if (name)
		WRITE(d, "%s", name);
}

static void second_or_old(const struct detail *d)
{
	bool is_master_down = node_is_down(d->m, model_node(d->m, d->g->master_id));

	WRITE(d, is_master_down ? "an old" : "a second");
}

static void failover_phase(const struct detail *d)
{
	group_failover_text(d->g, d->now_ms, d->out, d->size);
}

static void rival_address(const struct detail *d)
{
	problem_shorten_addresses(d->s, d->g->rival_addr, d->out, d->size);
}

static void rival_name(const struct detail *d)
{
	WRITE(d, "%s", d->g->rival_name);
}

static void probe_error(const struct detail *d)
{
	const struct probe_outage *o = probe_outage_now(d->g);

	if (o)
		WRITE(d, "%s", o->reason);
}

static void replacement(const struct detail *d)
{
	if (sentinels_may_replace_master(d->m, d->g))
		WRITE(d, "they will replace it");
}

static void undiscoverable(const struct detail *d)
{
	if (sentinels_hide_master(d->m, d->g))
		WRITE(d, "clients cannot find the master");
}

static void ckquorum(const struct detail *d)
{
	const struct sentinel_view *v = group_view_of(d->m, d->g, d->p->node_id);
	char words[CKQUORUM_WORDS_BYTES];

	if (v)
		WRITE(d, "%s", ckquorum_words(&v->ckquorum, words));
}

static void agreement(const struct detail *d)
{
	struct agreement a;

	agreement_of(d->m, d->g, d->now_ms, &a);
	problem_shorten_addresses(d->s, a.text, d->out, d->size);
}

static void are_down(const struct detail *d)
{
	size_t silent = 0, locked = 0;

	for (size_t i = 0; i < d->g->peer_count; i++) {
		const struct node *n = model_node(d->m, d->g->peers[i].node_id);

		silent += n && node_hangs(n);
		locked += n && node_rejects_our_password(n);
	}
	if (locked > 0 && (int64_t)locked == d->p->of - d->p->count)
		WRITE(d, "refuse our password");
	else
		WRITE(d, silent > 0 ? "do not answer" : "are down");
}

static void why_no_failover(const struct detail *d)
{
	struct failover_state s;

	group_failover_outlook(d->m, d->g, d->now_ms, &s);
	WRITE(d, "%s", s.blocker ? s.blocker->text : "the Sentinels do not agree");
}

/* --- the problem's expectation --- */

static void write_time_left(const struct detail *d, const char *estimate, const char *deadline)
{
	struct time_left left = expectation_time_left(d->p->expected, d->now_ms);
	char time[UNITS_BYTES];

	if (left.ms != 0 && !d->s->without_ages)
		WRITE(d, "%s %s", left.is_estimate ? estimate : deadline, units_age(left.ms, time));
}

static void how_long(const struct detail *d)
{
	write_time_left(d, "about", "up to");
}

static void when(const struct detail *d)
{
	write_time_left(d, "in about", "within");
}

static void time_limit(const struct detail *d)
{
	int64_t left_ms = expectation_limit_ms(d->p->expected, d->now_ms);
	char time[UNITS_BYTES];

	if (left_ms != 0 && !d->s->without_ages)
		WRITE(d, "%s", units_age(left_ms, time));
}

static void actor(const struct detail *d)
{
	if (d->p->expected.actor == ACTOR_SERVER && d->n)
		WRITE(d, "%s", NAME(d, d->n));
	else
		WRITE(d, "%s", actor_subject(d->p->expected.actor));
}

/* Has a value for the master of the Sentinels while it reports the replica role to them. */
static void replaced_late(const struct detail *d)
{
	int64_t in_ms;

	if (!node_is_master_of(d->m, d->n, d->g))
		return;
	FOR_EACH_ANSWERING_VIEW(v, d->m, d->g) {
		if (!sentinel_will_flag_role(&v->facts, &in_ms) || in_ms <= 0)
			continue;
		WRITE(d, "the Sentinels try a failover only 20 s after down-after");
		return;
	}
}

/* --- a cluster's state, bus and slots --------------------------------------------------------- */

/* Names the first failed master that owns slots: ": master 127.0.0.1:7000 failed". */
static void failed_owner(const struct detail *d)
{
	size_t failed = 0;

	for (size_t i = 0; i < d->d->group_count; i++) {
		const struct node *n = model_node(d->m, d->d->groups[i]->master_id);

		if (node_has_slots(n) && n->member->fail_since_ms != 0 && failed++ == 0)
			WRITE(d, ": master %s failed", NAME(d, n));
	}
	if (failed > 1)
		WRITE(d, ", and %zu more", failed - 1);
}

/* Writes why the cluster is down, if known. */
static void cluster_cause(const struct detail *d)
{
	size_t uncovered = d->d->cluster ? SLOT_COUNT - d->d->cluster->assigned : 0;
	struct cluster_votes votes;
	struct cluster_state_counts w;

	cluster_state_count(d->m, d->d, &w);
	cluster_votes_of(d->m, d->d, NULL, &votes);
	if (votes.up < votes.needed)
		WRITE(d, ": %zu of %zu masters lost", votes.voting - votes.up, votes.voting);
	else
		failed_owner(d);
	if (!d->out[0] && w.owners_answering < w.owners)
		WRITE(d, ": %zu of %zu masters do not answer here", w.owners - w.owners_answering,
		      w.owners);
	else if (!d->out[0] && uncovered > 0)
		WRITE(d, ": %zu slot%s no owner", uncovered, uncovered == 1 ? " has" : "s have");
}

static void bus_peer(const struct detail *d)
{
	char addr[ENDPOINT_TEXT_BYTES];
	struct bus_fault fault;

	if (bus_fault_of(d->m, d->d, &fault) && fault.peer)
		problem_shorten_addresses(d->s, endpoint_format(fault.peer, addr), d->out, d->size);
}

static void bus_versions(const struct detail *d)
{
	const struct node *newer;

	if (bus_outdated_node(d->m, d->d, &newer))
		WRITE(d, BUS_VERSIONS_ADVICE);
}

static void migration_error(const struct detail *d)
{
	const struct cluster *c = d->d->cluster;

	if (c && (uint64_t)d->p->needed < c->migration_count)
		WRITE(d, "%s", c->migrations[d->p->needed].message);
}

static void failover_mode(const struct detail *d)
{
	if (d->p->what != FAILOVER_GRACEFUL)
		WRITE(d, "%s", cluster_failover_option(d->p->what));
}

static void half_open_slot(const struct detail *d)
{
	struct half_open_slot first;
	char text[HALF_OPEN_BYTES];

	if (half_open_slots(d->m, d->d, &first, 1) > 0) {
		problem_shorten_addresses(d->s, half_open_text(&first, text, sizeof(text)), d->out,
					  d->size);
		WRITE(d, ": %s", half_open_impact(&first));
	}
}

static void dissent(const struct detail *d)
{
	struct cluster_dissent found[DISSENTS_CHECKED_MAX];
	size_t count = cluster_find_dissents(d->m, d->d, d->now_ms, found, DISSENTS_CHECKED_MAX);
	char text[CLUSTER_DISSENT_BYTES];

	for (size_t i = 0; !d->out[0] && i < count && i < DISSENTS_CHECKED_MAX; i++)
		if (found[i].by == d->n && found[i].about == d->other) {
			problem_shorten_addresses(
			    d->s, cluster_dissent_text(&found[i], text, sizeof(text)), d->out,
			    d->size);
			WRITE(d, ": %s", cluster_dissent_impact(&found[i]));
		}
}

static void old_epoch(const struct detail *d)
{
	if (cluster_has_old_epoch(d->m, d->n))
		WRITE(d, "the masters refuse their votes for its old config epoch");
}

const struct placeholder group_placeholders[] = {
    {"replaced late", replaced_late, NODE | GROUP},
    {"how long", how_long, 0},
    {"when", when, 0},
    {"time limit", time_limit, 0},
    {"actor", actor, 0},
    {"accepted", accepted_before, NODE},
    {"demotion", demotion_status, NODE | GROUP},
    {"back", has_returned, NODE | GROUP},
    {"paused", backup_pause, NODE},
    {"master", master_name, GROUP},
    {"manager", manager_name, 0},
    {"second or old", second_or_old, GROUP},
    {"phase", failover_phase, GROUP},
    {"rival", rival_address, GROUP},
    {"rival name", rival_name, GROUP},
    {"probe", probe_error, GROUP},
    {"replacement", replacement, GROUP},
    {"undiscoverable", undiscoverable, GROUP},
    {"ckquorum", ckquorum, GROUP},
    {"agreement", agreement, GROUP},
    {"are down", are_down, GROUP},
    {"why", why_no_failover, GROUP},
    {"old epoch", old_epoch, NODE},
    {"owner", failed_owner, 0},
    {"cause", cluster_cause, 0},
    {"bus peer", bus_peer, 0},
    {"bus versions", bus_versions, 0},
    {"migration error", migration_error, 0},
    {"form", failover_mode, 0},
    {"half-open slot", half_open_slot, 0},
    {"doubt", dissent, 0},
    {NULL, NULL, 0},
};
