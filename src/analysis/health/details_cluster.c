/* The placeholders of problem texts for a cluster's state, bus and slots. */
#include "analysis/health/details_private.h"

#include "analysis/cluster/bus.h"
#include "analysis/failover/cluster_votes.h"
#include "analysis/cluster/dissent.h"
#include "analysis/cluster/open_slots.h"
#include "analysis/failover/manual_failover.h"
#include "analysis/health/health_checks.h"
#include "model/cluster/cluster_state.h"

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

const struct placeholder cluster_placeholders[] = {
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
