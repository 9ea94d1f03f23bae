#include "io/recording/legacy_fields.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/number.h"
#include "io/recording/local_entry.h"
#include "model/cluster/slot_text.h"
#include "model/failover/failovers_store.h"

/* --- events ----------------------------------------------------------------------------------- */

static const struct {
	enum event_kind kind; /* EVENT_UNKNOWN: any message of a Sentinel */
	const char *prefix;
	enum event_what what;
} subtypes[] = {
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

static enum event_what parse_subtype(const struct event *e)
{
	bool is_message = event_kind_info(e->kind)->origin == ORIGIN_SENTINEL;

	for (size_t i = 0; i < sizeof(subtypes) / sizeof(subtypes[0]); i++)
		if (subtypes[i].kind == (is_message ? EVENT_UNKNOWN : e->kind) &&
		    strncmp(e->detail, subtypes[i].prefix, strlen(subtypes[i].prefix)) == 0)
			return subtypes[i].what;
	return WHAT_ELSE;
}

/* Skips a range such as ", 7" or ", 0-999", and subtracts its slot count from *others. Returns NULL
 * if the text does not start with a range. */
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

/* Finds where to shorten "63 slots, 0, 10-50, 100-109 and 10 others: ..." to two ranges. */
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

/* Finds the stage and the result in "action 1, ckquorum STAGE: COMMAND -> RESULT, by OPERATOR". */
static void read_check(const char *text, int64_t n[static EVENT_NUMBERS])
{
	const char *arrow = strstr(text, " -> "), *end = strstr(text, ", by ");
	char stage[16];

	if (!end || sscanf(text, "action %*u, ckquorum %15[a-z]", stage) != 1)
		return;
	const char *result = arrow && arrow < end ? arrow + strlen(" -> ") : end;

	n[CHECK_RESULT_AT] = result - text;
	n[CHECK_IS_PENDING] = strcmp(stage, "sent") == 0 || strcmp(stage, "accepted") == 0;
	if (strcmp(stage, "verified") == 0 || strcmp(stage, "failed") == 0)
		n[CHECK_RESULT_BYTES] = end - result;
}

void legacy_fill_check(struct event *e)
{
	if (e->kind == EVENT_ACTION && e->n[CHECK_RESULT_AT] == 0)
		read_check(e->detail, e->n);
}

void legacy_fill_event(struct event *e)
{
	e->what = parse_subtype(e);
	if (e->kind == EVENT_ODOWN)
		event_read_quorum(e->detail, e->n);
	else if (e->kind == EVENT_CLUSTER_EPOCH)
		e->n[EPOCH_NOW] = strtoll(e->detail, NULL, 10);
	else if (e->kind == EVENT_SLOTS_MOVED || e->kind == EVENT_MIGRATION ||
		 e->kind == EVENT_MIGRATION_OVER)
		read_slots(e->detail, e->n);
}

/* --- links ------------------------------------------------------------------------------------ */

enum link_cause legacy_link_cause(enum link_state state, const char *reason)
{
	if (state < LINK_FAILED)
		return LINK_CAUSE_NONE;
	return state == LINK_FAILED && reason && strstr(reason, "refused") ? LINK_CAUSE_REFUSED
									   : LINK_CAUSE_OTHER;
}

static bool was_closed_at(const struct model *m, uint32_t node_id, int64_t at_ms)
{
	for (size_t i = event_log_count(m->events); i-- > 0;) {
		const struct event *e = event_log_at(m->events, i);

		if (e->kind == EVENT_LINK_LOST && e->node_id == node_id && e->mono_ms == at_ms)
			return strstr(e->detail, "closed by the server") ||
			       strstr(e->detail, "reset by peer");
	}
	return false;
}

void legacy_fill_failovers(struct model *m)
{
	for (size_t age = 0; age < model_failover_count(m); age++) {
		struct failover_record *f = failover_recent(m, age);

		if (f->crash_bytes != FACT_UNKNOWN)
			f->old_closed = was_closed_at(m, f->old_master_id, f->step_ms[STEP_LOST]);
	}
}

/* --- local facts ------------------------------------------------------------------------------ */

bool legacy_convert_action(struct observation *obs, union local_facts *facts, struct endpoint *addr)
{
	const struct action_facts *a = obs->u.action;
	bool is_verified = a->stage == ACTION_VERIFIED;
	int64_t number, port = endpoint_parse(addr, a->command, 0) ? addr->port : -1;

	if (!number_parse(a->command, strlen(a->command), 0, INT64_MAX, &number))
		number = -1;
	const struct {
		const char *name;
		enum question question;
		union local_facts facts;
	} kinds[] = {
	    {"note", ASK_NOTE, {.note = {a->subject, a->outcome, a->operator_name}}},
	    {"ack", ASK_ACK, {.ack = {number, a->operator_name}}},
	    {"on-alert", ASK_ON_ALERT, {.on_alert = {!is_verified, a->outcome}}},
	    {"waited", ASK_WRITE_PAUSE, {.write_pause = {a->subject, number}}},
	    {"roll", ASK_ROLL_LINE, {.roll = {a->command, !is_verified}}},
	    {"unfinished", ASK_UNFINISHED, {.unfinished_wall_ms = number}},
	    {"poll-lag", ASK_POLL_LAG, {.poll_lag_ms = number}},
	    {"label", ASK_LABEL, {.label = {a->subject, a->command}}},
	    {"add-target", ASK_ADD_TARGET, {.target = {addr->host, port}}},
	    {"drop-target", ASK_DROP_TARGET, {.target = {"", 0}}},
	};

	for (size_t i = 0; i < sizeof(kinds) / sizeof(kinds[0]); i++) {
		if (strcmp(a->name, kinds[i].name) != 0)
			continue;
		*facts = kinds[i].facts;
		obs->question = kinds[i].question;
		obs->u.local = facts;
		if (!local_facts_are_valid(obs->question, *facts)) {
			obs->question = ASK_NONE;
			obs->node_id = 0;
		}
		return true;
	}
	return false;
}
