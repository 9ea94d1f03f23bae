/* News: a change of masters, while it goes on and for some minutes after it; also one that redoubt did not see, as far as the
 * servers remember it. */
#include <stdlib.h>

#include "base/clock.h"
#include "base/text.h"
#include "base/units.h"
#include "headline/headline_private.h"
#include "health/health_private.h"
#include "verdict/past.h"

/* A crash, its failover and the restart are within this. */
#define ONE_INCIDENT_MS 60000

/* The only trouble is a member that went down when the master was promoted. The Sentinels count from then on: they begin
 * anew with the new master. */
static bool says_who_is_down(const struct telling *t, const struct past *p, const char *took_over,
			     struct headline *h)
{
	const struct node *n = model_node(t->m, t->verdict->lead.node_id);
	int64_t down_ms = n ? node_down_since(t->m, n) : 0;
	char name[PROBLEM_NAME_BYTES], master[PROBLEM_NAME_BYTES];

	/* The Sentinels take their time to find it back. */
	if (down_ms == 0 || n->is_sentinel || node_answers(n) ||
	    llabs(p->master_since_ms - down_ms) > ONE_INCIDENT_MS ||
	    t->verdict->health > HEALTH_WARNING || t->verdict->bad_groups > 1)
		return false;
	headline_state(h, "RECOVERED", HEALTH_WARNING);
	h->topic = HEADLINE_WELL;
	headline_name(t, n, name);
	text_format(h->text, sizeof(h->text), "%s; %s is down", took_over, name);
	/* How to start it is worth more than how long ago that was. */
	text_format(h->brief, sizeof(h->brief), "%s took over; %s is down",
		    headline_name(t, model_node(t->m, t->g->master_id), master), name);
	headline_start(t, START_NODE, n->id, h);
	return true;
}

static bool says_who_is_back(const struct telling *t, const struct past *p, const char *took_over,
			     struct headline *h)
{
	const struct node *n = model_node(t->m, p->restarted_id);
	char name[PROBLEM_NAME_BYTES], age[UNITS_BYTES];

	if (!n || n->id == model_node_resolve(t->m, t->g->master_id) ||
	    t->verdict->health != HEALTH_OK ||
	    p->restarted_ms < p->master_since_ms - ONE_INCIDENT_MS)
		return false;
	headline_state(h, NULL, HEALTH_OK);
	h->topic = HEADLINE_WELL;
	text_format(h->brief, sizeof(h->brief), "clients can write. %s", took_over);
	text_format(h->text, sizeof(h->text), "%s; %s was restarted %s ago", h->brief,
		    headline_name(t, n, name), units_age(t->now_ms - p->restarted_ms, age));
	return true;
}

bool headline_before(const struct telling *t, struct headline *h)
{
	char master[PROBLEM_NAME_BYTES], age[UNITS_BYTES], took_over[PROBLEM_NAME_BYTES + 60];
	struct past p;

	if (!t->g || failover_latest(t->m, t->g))
		return false;
	past_of(t->m, t->g, &p);
	if (p.master_since_ms == 0 || t->now_ms - p.master_since_ms > RECOVERED_MS)
		return false;
	text_format(took_over, sizeof(took_over), "%s took over %s ago",
		    headline_name(t, model_node(t->m, t->g->master_id), master),
		    units_age(t->now_ms - p.master_since_ms, age));
	return says_who_is_down(t, &p, took_over, h) || says_who_is_back(t, &p, took_over, h);
}

/* --- what redoubt saw ------------------------------------------------------------------------------- */

bool headline_change(const struct telling *t, struct headline *h)
{
	const struct failover_record *f = failover_latest(t->m, t->g);
	char old[PROBLEM_NAME_BYTES], new[PROBLEM_NAME_BYTES];

	if (!f || !group_failover_running(t->m, t->g, t->now_ms) || f->step_ms[STEP_SWITCHED] != 0)
		return false;
	headline_name(t, model_node(t->m, f->old_master_id), old);
	headline_state(h, "FAILOVER", health_worse(t->verdict->health, HEALTH_WARNING));
	h->topic = HEADLINE_CHANGE;
	if (f->new_master_id != 0)
		text_format(h->text, sizeof(h->text), "%s takes over from %s",
			    headline_name(t, model_node(t->m, f->new_master_id), new), old);
	else
		text_format(h->text, sizeof(h->text), "of %s: a replica is being chosen", old);
	return true;
}

static char *wall_text(const struct failover_record *f, int64_t at_ms, char out[CLOCK_ISO_BYTES])
{
	return clock_format_hms(f->wall_ms + at_ms - failover_begin_ms(f), out);
}

/* Of the master, or of a replica that was it: what follows from the outage, and is no other trouble. */
static bool is_its_aftermath(const struct telling *t, const struct failover_record *f)
{
	return t->verdict->health <= HEALTH_WARNING && t->verdict->bad_groups <= 1 &&
	       (t->verdict->health == HEALTH_OK || t->verdict->lead.kind == PROBLEM_FAILOVER_ENDS ||
		(t->verdict->lead.node_id != 0 &&
		 t->verdict->lead.node_id == model_node_resolve(t->m, f->old_master_id)));
}

/* A partition may end long after its failover. */
static int64_t news_since(const struct telling *t, const struct failover_record *f)
{
	return failover_discarded(t->m, f) ? f->discarded_ms : f->step_ms[STEP_ROLE_MASTER];
}

static void add_discarded(const struct failover_record *f, struct headline *h)
{
	char before[sizeof(h->outage)], lost[FAILOVER_LOSS_BYTES];

	headline_state(h, "RECOVERED", h->health);
	text_format(before, sizeof(before), "%s", h->outage);
	if (before[0])
		text_format(h->outage, sizeof(h->outage), "%s, writes lost", before);
	else
		text_format(h->outage, sizeof(h->outage), "%s lost",
			    failover_discarded_words(f, lost));
}

bool headline_recovered(const struct telling *t, struct headline *h)
{
	const struct failover_record *f = failover_latest(t->m, t->g);
	int64_t at_ms = f ? f->step_ms[STEP_ROLE_MASTER] : 0, gap_ms;
	char old[PROBLEM_NAME_BYTES], new[PROBLEM_NAME_BYTES], wall[CLOCK_ISO_BYTES],
	    text[UNITS_BYTES];

	if (at_ms == 0 || t->now_ms - news_since(t, f) > RECOVERED_MS || !is_its_aftermath(t, f) ||
	    model_node_resolve(t->m, f->new_master_id) != model_node_resolve(t->m, t->g->master_id))
		return false;
	/* A master that was moved, or handed over, was away for a moment at most: that is no outage. */
	gap_ms = f->waited_ms != FACT_UNKNOWN || failover_unwritable_is_limit(f)
		     ? 0
		     : failover_unwritable_ms(f);
	if (gap_ms <= 0 && t->verdict->health != HEALTH_OK &&
	    t->verdict->lead.kind != PROBLEM_FAILOVER_ENDS)
		return false;
	headline_state(h,
		       gap_ms > 0                        ? "RECOVERED"
		       : t->verdict->health == HEALTH_OK ? "OK"
							 : "FAILOVER",
		       t->verdict->health);
	headline_name(t, model_node(t->m, f->old_master_id), old);
	headline_name(t, model_node(t->m, f->new_master_id), new);
	text_format(h->text, sizeof(h->text), "%s is master since %s (was %s)", new,
		    wall_text(f, at_ms, wall), old);
	text_format(h->brief, sizeof(h->brief), "%s is master (was %s)", new, old);
	if (gap_ms > 0)
		text_format(h->outage, sizeof(h->outage), "no %s for %s",
			    f->served_ms != 0 ? "writes" : "master", units_duration(gap_ms, text));
	if (failover_discarded(t->m, f))
		add_discarded(f, h);
	headline_start(t, START_NODE, model_node_resolve(t->m, f->old_master_id), h);
	h->topic = HEADLINE_WELL;
	return true;
}
