#include "io/recording/legacy_fields.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "model/cluster/slot_text.h"

/* --- events ------------------------------------------------------------------------------------ */

static const struct {
	enum event_kind kind; /* EVENT_UNKNOWN: any message of a Sentinel */
	const char *begin;
	enum event_what what;
} whats[] = {
    {EVENT_UNKNOWN, "replica", WHAT_REPLICA},
    {EVENT_UNKNOWN, "sentinel", WHAT_SENTINEL},
    {EVENT_OWN_ROLE_CHANGED, "replica -> master", WHAT_PROMOTION},
    {EVENT_OWN_ROLE_CHANGED, "reset: ", WHAT_RESET},
    {EVENT_RESYNC, "served ", WHAT_SERVED},
    {EVENT_REPLICA_STUCK, "full resync failed ", WHAT_FAILED_SYNCS},
    {EVENT_REPLICA_STUCK_OVER, "no longer ", WHAT_NO_REPLICA},
    {EVENT_DISAGREEMENT, EVENT_DETAIL_LONE_SENTINEL, WHAT_LONE_SENTINEL},
    {EVENT_WRITES_REFUSED, "full", WHAT_NEW_CLIENTS},
    {EVENT_UNWATCHED, EVENT_DETAIL_MEANWHILE, WHAT_CHANGE},
};

static enum event_what read_what(const struct event *e)
{
	bool is_message = event_kind_info(e->kind)->origin == ORIGIN_SENTINEL;

	for (size_t i = 0; i < sizeof(whats) / sizeof(whats[0]); i++)
		if (whats[i].kind == (is_message ? EVENT_UNKNOWN : e->kind) &&
		    strncmp(e->detail, whats[i].begin, strlen(whats[i].begin)) == 0)
			return whats[i].what;
	return WHAT_ELSE;
}

/* Behind ", 7" or ", 0-999", whose slots it takes from *others. NULL: there is no such range. */
static const char *skip_range(const char *text, int64_t *others)
{
	unsigned first, last;
	int len = 0;

	if (sscanf(text, ", %5u%n-%5u%n", &first, &len, &last, &len) < 2)
		last = first;
	if (len > 0)
		*others -= (int64_t)last - first + 1;
	return len > 0 ? text + len : NULL;
}

/* "63 slots, 0, 10-50, 100-109 and 10 others: ..." */
static void read_slots(const char *text, int64_t cut[static EVENT_NUMBERS])
{
	const char *at = strstr(text, " slots, "), *end = strstr(text, ": ");
	int64_t others = strtol(text, NULL, 10);

	at = at ? skip_range(at + strlen(" slots"), &others) : NULL;
	at = at ? skip_range(at, &others) : NULL;
	if (!at || *at != ',')
		return;
	cut[CUT_AT] = at - text;
	cut[CUT_END] = end ? end - text : (int64_t)strlen(text);
	cut[CUT_OTHERS] = others;
}

void legacy_fill_event(struct event *e)
{
	e->what = read_what(e);
	if (e->kind == EVENT_ODOWN)
		event_read_quorum(e->detail, e->n);
	else if (e->kind == EVENT_CLUSTER_EPOCH)
		e->n[EPOCH_NOW] = strtoll(e->detail, NULL, 10);
	else if (e->kind == EVENT_SLOTS_MOVED || e->kind == EVENT_MIGRATION ||
		 e->kind == EVENT_MIGRATION_OVER)
		read_slots(e->detail, e->n);
}

/* --- links ------------------------------------------------------------------------------------- */

enum link_cause legacy_link_cause(enum link_state state, const char *reason)
{
	if (state < LINK_FAILED)
		return LINK_CAUSE_NONE;
	return state == LINK_FAILED && reason && strstr(reason, "refused") ? LINK_CAUSE_REFUSED
									   : LINK_CAUSE_OTHER;
}
