#include "analysis/events/event_format.h"

#include <string.h>

#include "base/text.h"
#include "model/cluster/slot_text.h"
#include "model/failover/failovers.h"
#include "analysis/health/problem_format.h"

/* Templates for problem_format.h. {who} is the event's server, and {said} is its detail. */
static const char *const sentences[EVENT_KIND_COUNT] = {
    [EVENT_UNKNOWN] = "a message unknown to redoubt[: {said}]",
    [EVENT_SLAVE] = "replica {who} found",
    [EVENT_SENTINEL] = "{who} found",
    [EVENT_SENTINEL_ADDRESS_SWITCH] = "a Sentinel has a new address[: {said}]",
    [EVENT_SENTINEL_INVALID_ADDR] = "a Sentinel's address belongs to another one now[: {said}]",
    [EVENT_SENTINEL_ADDRESS_UPDATE] = "a Sentinel's address was corrected[: {said}]",
    [EVENT_DUP_SENTINEL] = "a duplicate Sentinel was removed[: {said}]",
    [EVENT_REBOOT] = "{who} restarted",
    [EVENT_ODOWN] = ("{who} is down: [{count} {Sentinel agrees|Sentinels agree}, {needed} "
		     "needed|enough Sentinels agree]"),
    [EVENT_ODOWN_OVER] = "{who} is no longer reported down by a quorum",
    [EVENT_NEW_EPOCH] = "a new {said}",
    [EVENT_TRY_FAILOVER] = "failover starts: {who} is to be replaced",
    [EVENT_FAILOVER_SELECT_SLAVE] = "choosing the replica to promote",
    [EVENT_SELECTED_SLAVE] = "{who} was selected for promotion",
    [EVENT_FAILOVER_SEND_SLAVEOF_NOONE] = "{who} is being promoted",
    [EVENT_FAILOVER_WAIT_PROMOTION] = "waiting for {who} to become master",
    [EVENT_PROMOTED_SLAVE] = "{who} was promoted to master",
    [EVENT_FAILOVER_RECONF_SLAVES] = "the other replicas are pointed at the new master",
    [EVENT_SLAVE_RECONF_SENT] = "{who} is being reconfigured for the new master",
    [EVENT_SLAVE_RECONF_INPROG] = "{who} connects to the new master",
    [EVENT_SLAVE_RECONF_DONE] = "{who} replicates from the new master",
    [EVENT_SLAVE_RECONF_TIMEOUT] = "{who} did not switch to the new master within 10 s",
    [EVENT_SLAVE_RECONF_SENT_BE] = "{who} is reconfigured again for the new master",
    [EVENT_FAILOVER_END] = "failover done: [{said}|{who} was replaced]",
    [EVENT_FAILOVER_END_FOR_TIMEOUT] =
	"failover over, but not all replicas were reconfigured in time",
    [EVENT_ABORT_NO_GOOD_SLAVE] = "failover aborted: no replica can be promoted",
    [EVENT_ABORT_SLAVE_TIMEOUT] =
	"failover aborted: the chosen replica did not become master in time",
    [EVENT_ABORT_MASTER_TIMEOUT] = "failover aborted: the master did not hand over in time",
    [EVENT_CONVERT_TO_SLAVE] = "old master {who} is made a replica",
    [EVENT_FIX_SLAVE_CONFIG] = "{who} replicated from the wrong master and is corrected",
    [EVENT_ROLE_CHANGE] = "{who} has the expected role again",
    [EVENT_ROLE_CHANGE_BAD] = "{who} has an unexpected role[: {said}]",
    [EVENT_TILT] = "{who} does not act: its clock jumped, or it stalled",
    [EVENT_TILT_OVER] = "{who} has left TILT mode",
    [EVENT_SCRIPT_ERROR] = "a notification script failed[: {said}]",
    [EVENT_SCRIPT_TIMEOUT] = "a notification script took too long and was killed[: {said}]",
    [EVENT_LINK_LOST] = "[{who}: {said}|no connection to {who}]",
    [EVENT_LINK_BACK] = "redoubt reaches {who} again",
    [EVENT_NO_CONTACT] = "redoubt lost contact with {who}[: {said}]",
    [EVENT_NO_CONTACT_OVER] = "redoubt has contact with {who} again[ {said}]",
    [EVENT_CAUSE] = "{said}",
    [EVENT_CAUSE_OVER] = "resolved: {said}",
    [EVENT_NODE_PFAIL] = "{who} may be down[: {said}]",
    [EVENT_NODE_PFAIL_OVER] = "{who} {is|are} no longer suspected",
    [EVENT_NODE_FAIL] = "{who} {is|are} down[: {said}]",
    [EVENT_NODE_FAIL_OVER] = "{who} {is|are} back in the cluster",
    [EVENT_SLOTS_MOVED] = "{said}",
    [EVENT_CLUSTER_DOWN] = "cluster down[: {said}]",
    [EVENT_CLUSTER_UP] = "[cluster up, {said}|the cluster serves keys again]",
    [EVENT_REPLICA_STUCK] = "{who} gets no data: {said}",
    [EVENT_REPLICA_STUCK_OVER] = "{who} is {said}",
    [EVENT_DATA_LOST] = "data lost on {who}: {said}",
    [EVENT_DATA_BACK] = "{who}: {said}",
    [EVENT_FLUSHED] = "keys deleted on {who}: {said}",
    [EVENT_STARTED_BY] = "failover started by {said}",
    [EVENT_RESTARTED] = "{who} restarted",
    [EVENT_STOPPED] = "{who} {said}",
    [EVENT_NODE_JOINED] = "{who} joined",
    [EVENT_NODE_LEFT] = "{who} {is|are} no longer listed",
    [EVENT_DISAGREEMENT_OVER] = "{said}",
    [EVENT_CLIENT_OUTAGE] = "{said}",
    [EVENT_CLIENT_OUTAGE_OVER] = "clients can write again[: {said}]",
    [EVENT_WRITES_REFUSED_OVER] = "{who} accepts writes again[ {said}]",
    [EVENT_ENDPOINT_WRONG] = "{said}",
    [EVENT_ENDPOINT_WRONG_OVER] = "{said}",
    [EVENT_ENDPOINT_MOVED] = "{said}",
    [EVENT_CLIENTS_REFUSED] = "{who} {said}",
    [EVENT_CLIENTS_REFUSED_OVER] = "{who} accepts clients again[: {said}]",
    [EVENT_CLIENT_ERRORS] = "{who} {said}",
    [EVENT_CLIENT_ERRORS_OVER] = "{who} {said}",
    [EVENT_PROBLEM] = "{said}",
    [EVENT_PROBLEM_OVER] = "resolved: [{who} ]{said}",
    [EVENT_LINK_FLAPS] = "{who} {said}",
    [EVENT_SAVE_FAILED] = "{who} could not save to disk",
    [EVENT_CAPTURED] = "{who} {said}",
    [EVENT_CLIENTS_DOUBLED] = "{who} has many more clients: {said}",
    [EVENT_SLOW] = "{who} {said}",
    [EVENT_SLOW_OVER] = "{who} is no longer slow[ {said}]",
    [EVENT_STOOD_STILL] = "{who} stalled: {said}",
    [EVENT_EVICTIONS] = "{who} {said}",
    [EVENT_EVICTIONS_OVER] = "{who} is back to its usual eviction rate[: {said}]",
    [EVENT_REFUSED] = "{who} refuses a command: {said}",
    [EVENT_REFUSED_OVER] = "{who} no longer refuses a command",
    [EVENT_ACTION] = "{said}",
    [EVENT_NOTE] = "{said}",
    [EVENT_ANSWER] = "{who} is marked as {said}",
    [EVENT_ANSWER_OVER] = "{who} is no longer marked as {said}",
    [EVENT_ACK] = "{who} acknowledged: {said}",
    [EVENT_ACK_OVER] = "{who} no longer acknowledged: {said}",
    [EVENT_ALERT_FAILED] = "on-alert failed: {said}",
    [EVENT_ALERT_WORKS] = "on-alert works again",
    [EVENT_OWN_ROLE_CHANGED] = "{who} became {a replica|replicas}",
    [EVENT_SWITCH_MASTER] = "clients are sent to [{said}|another master] (was {who})",
    [EVENT_RESYNC] = "{who} needs a {said}",
    [EVENT_DISAGREEMENT] = "{who} is {said}",
    [EVENT_WRITES_REFUSED] = "{who} refuses writes: {said}",
    [EVENT_UNWATCHED] = "not watched from {said}",
    [EVENT_ROLL] = "{said}",
    [EVENT_ROLL_STEP] = "rolling restart: {who} {said}",
    [EVENT_ROLL_OVER] = "{said}",
    [EVENT_BEFORE] = "{who} {said}",
    [EVENT_REPLICA_MOVED] = "{who} now replicates from {said}",
    [EVENT_ADDRESS_CHANGED] = "{who} was {said}",
    [EVENT_CLUSTER_EPOCH] = "a new epoch of the cluster: {said}",
    [EVENT_MIGRATION] = "migration starts: {said}",
    [EVENT_MIGRATION_OVER] = "migration over: {said}",
    [EVENT_WRITES_KEPT] = "{said}",
    [EVENT_WRITES_LOST] = "{said}",
    [EVENT_WRITES_GIVEN_BACK] = "{said}",
    [EVENT_WRITES_SAVED] = "{said}",
    [EVENT_WRITES_KEPT_OVER] = "{said}",
    [EVENT_CLI] = "{said}",
    [EVENT_CLI_OVER] = "{said}",
    [EVENT_DETACHED] = "{said}",
    [EVENT_DETACHED_OVER] = "{said}",
    [EVENT_STREAM] = "reading the replication stream of {who}: {said}",
    [EVENT_STREAM_OVER] = "stopped reading the stream of {who}[: {said}]",
    [EVENT_WRITES_DISMISSED] = "{said}",
};

/* The sentences of these kinds start with the Sentinels that reported the event. */
static const char *const predicates[EVENT_KIND_COUNT] = {
    [EVENT_MONITOR] = "started to monitor master {who}",
    [EVENT_UNMONITOR] = "stopped monitoring master {who}",
    [EVENT_SET] = "ran SENTINEL SET {who}[ {said}]",
    [EVENT_RESET_MASTER] = "ran SENTINEL RESET {who}",
    [EVENT_SDOWN] = "cannot reach {who}",
    [EVENT_SDOWN_OVER] = "{reaches|reach} {who} again",
    [EVENT_VOTE_FOR_LEADER] = "voted {said}",
    [EVENT_ELECTED_LEADER] = "was elected to replace {who}",
    [EVENT_CONFIG_UPDATE_FROM] = "learned the new master from {who}",
    [EVENT_ABORT_NOT_ELECTED] = "aborted the failover: no majority of votes",
};

/* Templates that override sentences[] for a specific `what`. */
static const struct {
	enum event_kind kind;
	enum event_what what;
	const char *sentence;
} variants[] = {
    {EVENT_OWN_ROLE_CHANGED, WHAT_RESET,
     "{who} left the cluster: reset, {it knows|they know} no other node"},
    {EVENT_OWN_ROLE_CHANGED, WHAT_PROMOTION, "{who} became {master|masters}"},
    {EVENT_REPLICA_STUCK, WHAT_RESYNC, "{who} {said}"},
    {EVENT_RESYNC, WHAT_SERVED, "{who} {said}"},
    {EVENT_DISAGREEMENT, WHAT_LONE_SENTINEL, "{who} {said}"},
    {EVENT_WRITES_REFUSED, WHAT_NEW_CLIENTS, "{who} refuses new clients: {said}"},
    {EVENT_UNWATCHED, WHAT_CHANGE, "{said}"},
};

static const char *sentence_of(const struct event *e)
{
	if (e->kind == EVENT_MIGRATION_OVER && e->severity == SEVERITY_WARNING)
		return "migration FAILED: {said}";
	if (e->kind == EVENT_PROBLEM_OVER && e->n[DETAIL_HAS_SUBJECT])
		return "resolved: {said}";
	if (e->kind == EVENT_RESYNC && e->servers > 1)
		return "{who} needed or served a full resync";
	if (e->kind == EVENT_FAILOVER_END_FOR_TIMEOUT && e->severity != SEVERITY_WARNING)
		return "a Sentinel ends the failover early, for a switchover";
	for (size_t i = 0; i < sizeof(variants) / sizeof(variants[0]); i++)
		if (variants[i].kind == e->kind && variants[i].what == e->what)
			return variants[i].sentence;
	return sentences[e->kind];
}

void event_who(const struct model *m, const struct event *e, char *out, size_t size)
{
	const struct node *n = model_node(m, e->node_id);
	const char *name = e->addr[0] ? e->addr : e->subject;
	bool is_sentinel = (n && n->is_sentinel) || e->what == WHAT_SENTINEL;

	/* These commands take the name of a master; the data node never receives them. */
	if ((e->kind == EVENT_SET || e->kind == EVENT_RESET_MASTER) && e->subject[0])
		name = e->subject;
	if (e->servers > 1)
		text_format(out, size, "%u servers (%s, ...)", e->servers, name);
	else
		text_format(out, size, "%s%s", is_sentinel && e->addr[0] ? "Sentinel " : "", name);
}

static bool names_slots(const struct event *e)
{
	return e->kind == EVENT_SLOTS_MOVED || e->kind == EVENT_MIGRATION ||
	       e->kind == EVENT_MIGRATION_OVER;
}

/*
 * Skips `bytes` bytes, but never stops past the end or inside a UTF-8 character: the offset may
 * come from a damaged recording.
 */
static const char *skip_bytes(const char *s, int64_t bytes)
{
	while (*s && (bytes-- > 0 || ((unsigned char)*s & 0xc0) == 0x80))
		s++;
	return s;
}

/*
 * Writes "old -> new" from the failover record, because +failover-end names only the old master.
 * Returns NULL if the new master is unknown.
 */
static const char *format_master_change(const struct model *m, const struct event *e, char *out)
{
	for (size_t i = model_failover_count(m); i-- > 0;) {
		const struct failover_record *f = model_failover_at(m, i);

		if (f->group_id == e->group_id && f->first_seq <= e->seq && f->new_master[0]) {
			text_format(out, EVENT_DESCRIPTION_BYTES, "%s -> %s", f->old_master,
				    f->new_master);
			return out;
		}
	}
	return NULL;
}

/* Returns the detail without the prefix that names its subject, and with slot lists shortened. */
static const char *detail_of(const struct model *m, const struct event *e,
			     char out[static EVENT_DESCRIPTION_BYTES])
{
	char others[32];

	if (e->kind == EVENT_FAILOVER_END)
		return format_master_change(m, e, out);
	if (e->kind == EVENT_SWITCH_MASTER)
		return skip_bytes(e->detail, strlen(EVENT_DETAIL_NEW_MASTER));
	if (e->what == WHAT_LONE_SENTINEL)
		return skip_bytes(e->detail, strlen(EVENT_DETAIL_LONE_SENTINEL));
	if (e->what == WHAT_REPLICA)
		return skip_bytes(e->detail, strlen("replica "));
	if (e->what == WHAT_SENTINEL)
		return skip_bytes(e->detail, strlen("sentinel "));
	if (!names_slots(e) || e->n[CUT_OTHERS] <= 0)
		return e->detail;
	slots_others_text(e->n[CUT_OTHERS], others, sizeof(others));
	text_format(out, EVENT_DESCRIPTION_BYTES, "%.*s%s%s", (int)e->n[CUT_AT], e->detail, others,
		    skip_bytes(e->detail, e->n[CUT_END]));
	return out;
}

/* Wraps the event's numbers in a struct problem, which template expansion requires. */
static struct problem numbers_of(const struct event *e)
{
	int64_t needed = e->n[ODOWN_NEEDED] > 0 ? e->n[ODOWN_NEEDED] : FACT_UNKNOWN;

	if (e->kind == EVENT_ODOWN)
		return (struct problem){.count = e->n[ODOWN_AGREE], .needed = needed};
	return (struct problem){.count = 1};
}

static void describe_by_sentinels(const struct format_ctx *s, const struct event *e,
				  char out[static EVENT_DESCRIPTION_BYTES])
{
	const struct problem sentinels = {.count = e->source_total > 1 ? e->source_total : 1};
	size_t len;

	if (e->source_total > 1)
		text_format(out, EVENT_DESCRIPTION_BYTES, "%u Sentinels ", e->source_total);
	else if (e->source_count > 0)
		text_format(out, EVENT_DESCRIPTION_BYTES, "Sentinel %s ", e->sources[0].addr);
	else
		text_format(out, EVENT_DESCRIPTION_BYTES, "a Sentinel ");
	len = strlen(out);
	problem_expand_template(s, &sentinels, predicates[e->kind], out + len,
				EVENT_DESCRIPTION_BYTES - len);
}

void event_describe(const struct model *m, const struct event *e,
		    char out[static EVENT_DESCRIPTION_BYTES])
{
	char name[ENDPOINT_TEXT_BYTES + 16], detail[EVENT_DESCRIPTION_BYTES];
	const struct problem one = numbers_of(e), all = {.count = e->servers};
	struct format_ctx s = {.who = name};

	event_who(m, e, name, sizeof(name));
	if (predicates[e->kind]) {
		s.said = detail_of(m, e, detail);
		describe_by_sentinels(&s, e, out);
		return;
	}
	if (e->servers > 1 &&
	    problem_expand_template(&s, &all, sentence_of(e), out, EVENT_DESCRIPTION_BYTES))
		return;
	/* If the template cannot describe several servers, describe the first and add a count. */
	s.who = e->servers > 1 ? e->addr : name;
	s.said = detail_of(m, e, detail);
	problem_expand_template(&s, &one, sentence_of(e), out, EVENT_DESCRIPTION_BYTES);
	if (e->servers > 1)
		text_append(out, EVENT_DESCRIPTION_BYTES, ", and %u more", e->servers - 1);
}

bool event_describe_summary(const struct event *e, char out[static EVENT_DESCRIPTION_BYTES])
{
	if (e->kind == EVENT_ACTION && e->n[CHECK_RESULT_BYTES] > 0) {
		const char *result = skip_bytes(e->detail, e->n[CHECK_RESULT_AT]);
		int len = (int)(skip_bytes(result, e->n[CHECK_RESULT_BYTES]) - result);

		text_format(out, EVENT_DESCRIPTION_BYTES, "%s: %.*s", e->subject, len, result);
		return true;
	}
	if (!event_is_of_link(e) || e->n[LINK_SERVERS] <= 0 || e->n[LINK_IS_MINOR])
		return false;
	if (e->kind == EVENT_LINK_LOST)
		text_format(out, EVENT_DESCRIPTION_BYTES,
			    "redoubt lost its connections to %lld servers; the last was %s",
			    (long long)e->n[LINK_SERVERS], e->addr);
	else
		text_format(out, EVENT_DESCRIPTION_BYTES,
			    "redoubt reaches %lld servers again; the last was %s",
			    (long long)e->n[LINK_SERVERS], e->addr);
	return true;
}

bool event_describe_subject(const struct model *m, const struct event *e,
			    char out[static EVENT_DESCRIPTION_BYTES])
{
	char name[ENDPOINT_TEXT_BYTES + 16], detail[EVENT_DESCRIPTION_BYTES];

	event_who(m, e, name, sizeof(name));
	if (e->kind == EVENT_SDOWN || e->kind == EVENT_SDOWN_OVER)
		text_format(out, EVENT_DESCRIPTION_BYTES, "%s %s", name,
			    e->kind == EVENT_SDOWN ? "does not answer" : "is back");
	else if (e->kind == EVENT_LINK_LOST)
		text_format(out, EVENT_DESCRIPTION_BYTES, "no connection to %s", name);
	else if (e->kind == EVENT_SET)
		text_format(out, EVENT_DESCRIPTION_BYTES, "%s", e->detail);
	else if (e->kind == EVENT_SWITCH_MASTER && e->servers <= 1)
		text_format(out, EVENT_DESCRIPTION_BYTES, "now %s (was %s)",
			    detail_of(m, e, detail), name);
	else
		return false;
	return true;
}

bool event_describe_past(const struct model *m, const struct event *e,
			 char out[static EVENT_DESCRIPTION_BYTES])
{
	static const char *const past[EVENT_KIND_COUNT] = {
	    [EVENT_SDOWN] = "{who} did not answer",
	    [EVENT_ODOWN] = "{who} was declared down[: {count} agreed, {needed} needed]",
	    [EVENT_NODE_FAIL] = "{who} failed",
	    [EVENT_CLUSTER_DOWN] = "the cluster was down",
	    [EVENT_RESYNC] = "{who} needed a {said}",
	    [EVENT_DISAGREEMENT] = "{who} was {said}",
	    [EVENT_WRITES_REFUSED] = "{who} refused writes: {said}",
	    [EVENT_REPLICA_STUCK] = "{who} got no data: {said}",
	    [EVENT_TILT] = "{who} was in TILT mode",
	};
	char name[ENDPOINT_TEXT_BYTES + 16];
	const struct problem numbers = numbers_of(e);

	event_who(m, e, name, sizeof(name));
	return past[e->kind] && sentence_of(e) == sentences[e->kind] &&
	       problem_expand_template(&(struct format_ctx){.who = name, .said = e->detail},
				       &numbers, past[e->kind], out, EVENT_DESCRIPTION_BYTES);
}
