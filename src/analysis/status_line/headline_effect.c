/* Words the effect on clients, which every headline begins with. */
#include "analysis/status_line/headline_private.h"

#include "analysis/clients/client_recovery.h"

/* The headline of an alert is about its group alone, but a cluster's clients use all shards. */
static const struct group *scope_of(const struct headline_ctx *t)
{
	return t->is_of_group && t->verdict->lead.group_id != 0 && !t->d->cluster ? t->g : NULL;
}

static bool is_partial(const struct headline_ctx *t)
{
	return !t->is_electing &&
	       (t->all.masters > 0 ? t->all.without_writes < t->all.masters && t->all.masters > 1
				   : t->d->group_count > 1) &&
	       !(t->d->cluster && t->d->cluster->down);
}

static const char *when_refused(const struct headline_ctx *t, enum denial why)
{
	if (why == DENIED_FULL || why == DENIED_CERTIFICATE)
		return "new connections fail";
	if (why == DENIED_PAUSE)
		return is_partial(t) ? "some writes wait" : "writes wait";
	if (is_partial(t) && t->all.undecided > 0 &&
	    t->all.undecided + t->all.without_writes == t->all.masters)
		return "some or all writes fail";
	return is_partial(t) ? "some writes fail" : "writes fail";
}

/* Clients may not reach the masters, even if those accept writes. */
static const char *when_accepted(const struct headline_ctx *t)
{
	const struct problem *lead = &t->verdict->lead;
	const struct problem_row *row = problem_row(lead->kind);
	bool is_critical = t->h->health == HEALTH_CRITICAL;
	struct client_recovery clients;

	if (lead->kind == PROBLEM_PROBE_FAILS)
		return when_refused(t, DENIED_NOT);
	if (is_critical && (row->alert == ALERT_SPLIT_BRAIN ||
			    (row->alert == ALERT_DATA_LOSS && row->is_repairable)))
		return "writes are at risk";
	if (row->affects_clients && !lead->is_progress)
		return row->alert == ALERT_SLOW ? "clients wait" : "requests may fail";
	if (is_critical && row->alert != ALERT_DATA_LOSS && row->alert != ALERT_SLOW &&
	    (row->state || lead->of_master))
		return "writes may fail";
	if (is_critical && t->d->cluster && t->d->cluster->assigned < SLOT_COUNT)
		return "writes may fail";
	client_recovery_of(t->m, t->d, scope_of(t), t->now_ms, &clients);
	return is_critical || row->affects_clients || clients.state != CLIENT_RECOVERY_DONE
		   ? "servers accept writes"
		   : "clients can write";
}

const char *headline_effect(const struct headline_ctx *t)
{
	const struct headline *h = t->h;
	struct availability writes = {.state = AVAILABILITY_OK};

	if (h->health == HEALTH_UNKNOWN)
		return "";
	if (t->line.is_outage)
		return when_refused(t, DENIED_DOWN);
	if (t->verdict->lead.kind == PROBLEM_LATE)
		return "writes may fail";
	if (scope_of(t))
		availability_of_writes(t->m, t->g, &writes);
	else if (t->all.writable == 0 || t->all.writable < t->d->group_count)
		availability_of_all_writes(t->m, t->d, &writes);
	if (writes.state == AVAILABILITY_OK)
		return when_accepted(t);
	if (writes.state != AVAILABILITY_UNKNOWN)
		return when_refused(t, writes.why);
	if (h->health == HEALTH_OK || (h->health == HEALTH_WARNING && t->all.hidden > 0))
		return t->all.hidden > 0 && t->all.undecided > 0 && t->d->kind == KIND_REPLICATION
			   ? "writes may fail"
			   : "";
	return h->health == HEALTH_CRITICAL ? "writes may fail" : "effect on clients not known";
}
