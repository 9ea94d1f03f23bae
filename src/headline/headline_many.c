/* Servers that are down at the same time: their number says more than the name of one. A rack or a switch takes many. */
#include "headline/headline_private.h"

#include <stdio.h>
#include <string.h>

#include "base/text.h"
#include "base/units.h"
#include "forecast/by_hand.h"
#include "health/health_private.h"
#include "readiness/domains.h"
#include "readiness/readiness.h"
#include "verdict/writes.h"

#define SHARE 20 /* one in so many of all members, and MANY_LEAST */

static bool does_not_answer(const struct node *n)
{
	bool failed = n->link.state == LINK_FAILED || n->link.state == LINK_LOST ||
		      n->link.state == LINK_SILENT;

	/* One that never answered may only be out of our reach. */
	return failed && (node_lost_since(n) != 0 || n->said_down);
}

/* Keeps the earliest ones in order: the last of them is when it became many. */
static void note_time(int64_t since[static MANY_LEAST], size_t count, int64_t at_ms)
{
	size_t at = count < MANY_LEAST ? count : MANY_LEAST - 1;

	if (count >= MANY_LEAST && at_ms >= since[at])
		return;
	for (; at > 0 && since[at - 1] > at_ms; at--)
		since[at] = since[at - 1];
	since[at] = at_ms;
}

/* What the addresses of all have in common, by whole numbers: "10.0.2." */
static void narrow(char *prefix, const char *host)
{
	size_t same = 0;

	while (prefix[same] && prefix[same] == host[same])
		same++;
	if (prefix[same] || host[same])
		while (same > 0 && prefix[same - 1] != '.')
			same--;
	prefix[same] = '\0';
}

/* Where all are, if others are elsewhere. */
static void say_where(const struct telling *t, const char *prefix, struct many *out)
{
	const struct node *n;
	size_t cursor = 0, len = strlen(prefix);

	while (len > 0 && (n = model_next_member(t->m, t->d->id, &cursor)))
		if (strncmp(n->addr.host, prefix, len) != 0) {
			text_format(out->where, sizeof(out->where), " at %s%s", prefix,
				    prefix[len - 1] == '.' ? "*" : "");
			return;
		}
}

/* Of all of them, as the operator named it; NULL: they are in several, or in none. */
static const struct zone *common_zone(const struct telling *t)
{
	const struct zone *common = NULL;
	const struct node *n;
	size_t cursor = 0;

	while ((n = model_next_member(t->m, t->d->id, &cursor))) {
		const struct zone *z;

		if (!does_not_answer(n))
			continue;
		z = zone_of(t->m, n);
		if (!z || (common && strcmp(z->name, common->name) != 0))
			return NULL;
		common = z;
	}
	return common;
}

bool headline_many_gone(const struct telling *t, struct many *out)
{
	const struct zone *zone;
	int64_t since[MANY_LEAST] = {0};
	char prefix[ENDPOINT_HOST_BYTES] = "";
	const struct node *n;
	size_t cursor = 0;

	*out = (struct many){0};
	while ((n = model_next_member(t->m, t->d->id, &cursor))) {
		const struct group *g = model_group(t->m, n->group_id);

		out->members++;
		if (!does_not_answer(n))
			continue;
		if (out->gone == 0)
			text_format(prefix, sizeof(prefix), "%s", n->addr.host);
		narrow(prefix, n->addr.host);
		note_time(since, out->gone++, node_down_since(t->m, n));
		out->masters += g && model_node_resolve(t->m, g->master_id) == n->id;
	}
	if (out->gone < MANY_LEAST || out->gone * SHARE < out->members)
		return false;
	out->since_ms = since[MANY_LEAST - 1];
	zone = common_zone(t);
	if (zone)
		text_format(out->where, sizeof(out->where), " in %s", zone->name);
	else
		say_where(t, prefix, out);
	return true;
}

void headline_many(const struct telling *t, const struct many *many, struct headline *h)
{
	char age[UNITS_FOR_BYTES];
	struct service writes;

	headline_state(h, "NO ANSWER", health_worse(t->verdict->health, HEALTH_WARNING));
	units_for(t->now_ms, many->since_ms, age);
	text_format(h->brief, sizeof(h->brief), "from %zu of %zu servers%s%s", many->gone,
		    many->members, many->where, age);
	text_format(h->text, sizeof(h->text), "%s", h->brief);
	if (many->masters > 0)
		text_format(h->text, sizeof(h->text), "%s: %zu of them are masters", h->brief,
			    many->masters);
	writes_of_all(t->m, t->d, t->now_ms, &writes);
	if (writes.state == SERVICE_OK)
		text_format(h->outage, sizeof(h->outage), "clients can write");
	text_format(h->todo, sizeof(h->todo), "look at their network and hosts");
}

bool headline_several_down(const struct telling *t, struct headline *h)
{
	const struct node *n = model_node(t->m, t->verdict->lead.node_id);
	char age[UNITS_FOR_BYTES], todo[sizeof(h->todo)];
	int64_t since_ms;
	size_t count;

	if (t->verdict->health != HEALTH_WARNING || t->verdict->bad_groups == 0 || !n ||
	    !start_is_due(t->m, n, t->now_ms))
		return false;
	count = start_all_words(&t->speech, t->d, &since_ms, todo, sizeof(todo));
	if (count < 2)
		return false;
	headline_state(h, NULL, HEALTH_WARNING);
	h->since_ms = since_ms;
	text_format(h->text, sizeof(h->text), "%zu servers are down%s", count,
		    units_for(t->now_ms, since_ms, age));
	text_format(h->todo, sizeof(h->todo), "%s", todo);
	return true;
}

/* A cluster's masters are replaced one by one, at much the same time. */
bool headline_masters_down(const struct telling *t, const char *since, struct headline *h)
{
	size_t down = 0, lost = 0, waiting;
	const struct group *first;

	for (size_t i = 0; t->d->kind == KIND_CLUSTER && i < t->d->group_count; i++) {
		const struct node *n = model_node(t->m, t->d->groups[i]->master_id);
		struct readiness r;

		if (!n || !start_is_due(t->m, n, t->now_ms))
			continue;
		readiness_of(t->m, t->d->groups[i], t->now_ms, &r);
		down++;
		lost += r.verdict == READY_NO || r.by_hand;
	}
	if (down < 2)
		return false;
	waiting = lost > 0 ? by_hand_waiting(t->m, t->d, NULL, &first) : 0;
	if (lost > 0)
		headline_start(t, START_MASTERS, 0, h);
	if (waiting > 0) {
		h->key = HEADLINE_FAILOVER;
		text_format(h->key_does, sizeof(h->key_does), "promote a replica");
	}
	text_format(h->brief, sizeof(h->brief), "%s%s%zu masters are down", since,
		    since[0] ? ": " : "", down);
	if (lost == 0)
		text_format(h->text, sizeof(h->text), "%s, replicas are about to take over",
			    h->brief);
	else if (lost == down)
		text_format(h->text, sizeof(h->text), "%s, and no replica %s", h->brief,
			    waiting > 0 ? "takes over by itself" : "can take over");
	else
		text_format(h->text, sizeof(h->text),
			    "%s, %zu without a replica that can take over", h->brief, lost);
	return true;
}
