#include "headline/event_words.h"

#include <string.h>

#include "base/text.h"
#include "episodes/failovers.h"
#include "facts/slot_text.h"

/* "@": the server that it is about; "{is|are}": of one, and of several; "#": the event's detail. What is in brackets is left
 * out without one. */
static const char *const sentences[EVENT_KIND_COUNT] = {
    [EVENT_UNKNOWN] = "a message unknown to redoubt[: #]",
    [EVENT_MONITOR] = "a Sentinel now watches master @",
    [EVENT_UNMONITOR] = "a Sentinel no longer watches master @",
    [EVENT_SET] = "SENTINEL SET on @[: #]",
    [EVENT_RESET_MASTER] = "SENTINEL RESET: a Sentinel learns the servers around @ anew",
    [EVENT_SLAVE] = "replica @ found",
    [EVENT_SENTINEL] = "@ found",
    [EVENT_SENTINEL_ADDRESS_SWITCH] = "a Sentinel has a new address[: #]",
    [EVENT_SENTINEL_INVALID_ADDR] = "a Sentinel's address belongs to another one now[: #]",
    [EVENT_SENTINEL_ADDRESS_UPDATE] = "a Sentinel's address was corrected[: #]",
    [EVENT_DUP_SENTINEL] = "a duplicate Sentinel was removed[: #]",
    [EVENT_REBOOT] = "@ restarted",
    [EVENT_ODOWN_OVER] = "@ is no longer down for the quorum",
    [EVENT_NEW_EPOCH] = "a new #",
    [EVENT_TRY_FAILOVER] = "failover starts: @ is to be replaced",
    [EVENT_VOTE_FOR_LEADER] = "a Sentinel votes #",
    [EVENT_ELECTED_LEADER] = "a Sentinel was elected to replace @",
    [EVENT_FAILOVER_SELECT_SLAVE] = "choosing the replica that takes over",
    [EVENT_SELECTED_SLAVE] = "@ was chosen to take over",
    [EVENT_FAILOVER_SEND_SLAVEOF_NOONE] = "@ is told to become master",
    [EVENT_FAILOVER_WAIT_PROMOTION] = "waiting for @ to become master",
    [EVENT_PROMOTED_SLAVE] = "@ is master",
    [EVENT_FAILOVER_RECONF_SLAVES] = "the other replicas are pointed at the new master",
    [EVENT_SLAVE_RECONF_SENT] = "@ is told to follow the new master",
    [EVENT_SLAVE_RECONF_INPROG] = "@ connects to the new master",
    [EVENT_SLAVE_RECONF_DONE] = "@ follows the new master",
    [EVENT_SLAVE_RECONF_TIMEOUT] = "@ did not follow the new master within 10 s",
    [EVENT_SLAVE_RECONF_SENT_BE] = "@ is told again to follow the new master",
    [EVENT_FAILOVER_END_FOR_TIMEOUT] = "failover over, but not all replicas followed in time",
    [EVENT_CONFIG_UPDATE_FROM] = "a Sentinel took the new master from @",
    [EVENT_ABORT_NOT_ELECTED] = "failover given up: a Sentinel got no majority of votes",
    [EVENT_ABORT_NO_GOOD_SLAVE] = "failover given up: no replica can be promoted",
    [EVENT_ABORT_SLAVE_TIMEOUT] =
	"failover given up: the chosen replica did not become master in time",
    [EVENT_ABORT_MASTER_TIMEOUT] = "failover given up: the master did not hand over in time",
    [EVENT_CONVERT_TO_SLAVE] = "old master @ is made a replica",
    [EVENT_FIX_SLAVE_CONFIG] = "@ followed the wrong master and is corrected",
    [EVENT_ROLE_CHANGE] = "@ has the expected role again",
    [EVENT_ROLE_CHANGE_BAD] = "@ has another role than expected[: #]",
    [EVENT_TILT] = "@ does not act: its clock jumped, or it was held up",
    [EVENT_TILT_OVER] = "@ acts again",
    [EVENT_SCRIPT_ERROR] = "a notification script failed[: #]",
    [EVENT_SCRIPT_TIMEOUT] = "a notification script took too long and was killed[: #]",
    [EVENT_LINK_LOST] = "@ lost[: #]",
    [EVENT_LINK_BACK] = "@ reached again",
    [EVENT_NODE_PFAIL] = "@ may be down[: #]",
    [EVENT_NODE_PFAIL_OVER] = "@ {is|are} no longer suspected",
    [EVENT_NODE_FAIL] = "@ {is|are} down[: #]",
    [EVENT_NODE_FAIL_OVER] = "@ {is|are} back in the cluster",
    [EVENT_SLOTS_MOVED] = "#",
    [EVENT_CLUSTER_DOWN] = "cluster down[: #]",
    [EVENT_CLUSTER_UP] = "the cluster serves keys again[, #]",
    [EVENT_REPLICA_STUCK] = "@ gets no data: #",
    [EVENT_REPLICA_STUCK_OVER] = "@ is #",
    [EVENT_DATA_LOST] = "keys lost on @: #",
    [EVENT_DATA_BACK] = "@ has its keys again: #",
    [EVENT_FLUSHED] = "keys deleted on @: #",
    [EVENT_STARTED_BY] = "failover started by #",
    [EVENT_RESTARTED] = "@ restarted",
    [EVENT_NODE_JOINED] = "@ joined",
    [EVENT_NODE_LEFT] = "@ {is|are} no longer listed",
    [EVENT_DISAGREEMENT_OVER] = "#",
    [EVENT_CLIENT_OUTAGE] = "#",
    [EVENT_CLIENT_OUTAGE_OVER] = "clients can write again[: #]",
    [EVENT_WRITES_REFUSED_OVER] = "@ takes writes again[ #]",
    [EVENT_CLIENTS_REFUSED] = "@ #",
    [EVENT_CLIENTS_REFUSED_OVER] = "@ refuses no more clients[: #]",
    [EVENT_CLIENT_ERRORS] = "@ #",
    [EVENT_CLIENT_ERRORS_OVER] = "@ #",
    [EVENT_PROBLEM] = "#",
    [EVENT_PROBLEM_OVER] = "@: #",
    [EVENT_LINK_FLAPS] = "@ #",
    [EVENT_SAVE_FAILED] = "@ could not save to disk",
    [EVENT_CAPTURED] = "@ #",
    [EVENT_CLIENTS_DOUBLED] = "@ has many more clients: #",
    [EVENT_SLOW] = "@ #",
    [EVENT_SLOW_OVER] = "@ is no longer slow[ #]",
    [EVENT_STOOD_STILL] = "@ stood still: #",
    [EVENT_EVICTIONS] = "@ #",
    [EVENT_EVICTIONS_OVER] = "@ evicts no more than usual again[: #]",
    [EVENT_REFUSED] = "@ refuses a command: #",
    [EVENT_REFUSED_OVER] = "@ no longer refuses a command",
    [EVENT_ACTION] = "#",
    [EVENT_NOTE] = "#",
    [EVENT_ACK] = "@ acknowledged: #",
    [EVENT_ACK_OVER] = "@ no longer acknowledged: #",
    [EVENT_ALERT_FAILED] = "on-alert failed: #",
    [EVENT_ALERT_WORKS] = "on-alert works again",
    [EVENT_OWN_ROLE_CHANGED] = "@ became {a replica|replicas}",
    [EVENT_SWITCH_MASTER] = "clients are sent to # (was @)",
    [EVENT_RESYNC] = "@ needs a #",
    [EVENT_DISAGREEMENT] = "@ is #",
    [EVENT_WRITES_REFUSED] = "@ refuses writes: #",
    [EVENT_UNWATCHED] = "not watched from #",
    [EVENT_ROLL] = "#",
    [EVENT_ROLL_STEP] = "rolling restart: @ #",
    [EVENT_ROLL_OVER] = "#",
    [EVENT_BEFORE] = "@ #",
    [EVENT_REPLICA_MOVED] = "@ now follows #",
    [EVENT_ADDRESS_CHANGED] = "@ was #",
    [EVENT_CLUSTER_EPOCH] = "a new epoch of the cluster: #",
    [EVENT_MIGRATION] = "migration starts: #",
    [EVENT_MIGRATION_OVER] = "migration over: #",
    [EVENT_WRITES_KEPT] = "#",
    [EVENT_WRITES_LOST] = "#",
    [EVENT_WRITES_GIVEN_BACK] = "#",
    [EVENT_WRITES_SAVED] = "#",
    [EVENT_WRITES_DISMISSED] = "#",
};

/* These go before the sentence of their kind. */
static const struct {
	enum event_kind kind;
	enum event_what what;
	const char *sentence;
} variants[] = {
    {EVENT_OWN_ROLE_CHANGED, WHAT_RESET,
     "@ left the cluster: reset, {it knows|they know} no other node"},
    {EVENT_OWN_ROLE_CHANGED, WHAT_PROMOTION, "@ became {master|masters}"},
    {EVENT_RESYNC, WHAT_SERVED, "@ #"},
    {EVENT_DISAGREEMENT, WHAT_LONE_SENTINEL, "@ #"},
    {EVENT_WRITES_REFUSED, WHAT_NEW_CLIENTS, "@ refuses new clients: #"},
    {EVENT_UNWATCHED, WHAT_CHANGE, "#"},
};

static const char *sentence_of(const struct event *e)
{
	if (e->kind == EVENT_RESYNC && e->servers > 1)
		return "@ needed or served a full resync";
	if (e->kind == EVENT_FAILOVER_END_FOR_TIMEOUT && e->severity != SEVERITY_WARNING)
		return "a Sentinel ends the failover at once, for a planned move";
	for (size_t i = 0; i < sizeof(variants) / sizeof(variants[0]); i++)
		if (variants[i].kind == e->kind && variants[i].what == e->what)
			return variants[i].sentence;
	return sentences[e->kind];
}

/* "Sentinel 127.0.0.1:26380" */
static void name_of(const struct model *m, const struct event *e, char *out, size_t size)
{
	const struct node *n = model_node(m, e->node_id);
	const char *name = e->addr[0] ? e->addr : e->subject;
	bool is_sentinel = (n && n->is_sentinel) || e->what == WHAT_SENTINEL;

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

/* Behind so many bytes. A damaged recording may have fewer, or a character there. */
static const char *skip(const char *s, int64_t bytes)
{
	while (*s && (bytes-- > 0 || ((unsigned char)*s & 0xc0) == 0x80))
		s++;
	return s;
}

/* Returns the detail without the words that name its subject, and with few ranges of slots. */
static const char *detail_of(const struct event *e, char out[static EVENT_WORDS_BYTES])
{
	const char *master = skip(e->detail, strlen(EVENT_DETAIL_NEW_MASTER));
	char others[32];

	if (e->kind == EVENT_SWITCH_MASTER)
		return master[0] ? master : "another master";
	if (e->what == WHAT_LONE_SENTINEL)
		return skip(e->detail, strlen(EVENT_DETAIL_LONE_SENTINEL));
	if (e->what == WHAT_REPLICA)
		return skip(e->detail, strlen("replica "));
	if (e->what == WHAT_SENTINEL)
		return skip(e->detail, strlen("sentinel "));
	if (!names_slots(e) || e->n[CUT_OTHERS] <= 0)
		return e->detail;
	slots_others_text(e->n[CUT_OTHERS], others, sizeof(others));
	text_format(out, EVENT_WORDS_BYTES, "%.*s%s%s", (int)e->n[CUT_AT], e->detail, others,
		    skip(e->detail, e->n[CUT_END]));
	return out;
}

#define ADD(out, ...) text_append(out, EVENT_WORDS_BYTES, __VA_ARGS__)

static void fill_in(const char *s, const char *name, bool several, const char *detail, char *out)
{
	for (;; s++) {
		size_t plain = strcspn(s, "@#[]{|}");

		ADD(out, "%.*s", (int)plain, s);
		s += plain;
		if (*s == '\0')
			return;
		if (*s == '@' || *s == '#')
			ADD(out, "%s", *s == '@' ? name : detail);
		else if (*s == '[' && !detail[0])
			s = strchr(s, ']');
		else if (*s == '{' && several)
			s = strchr(s, '|');
		else if (*s == '|')
			s = strchr(s, '}');
	}
}

/* --- what takes more than the event's own words -------------------------------------------------- */

static void say_down(const struct event *e, const char *name, char *out)
{
	if (e->source_total > 1)
		ADD(out, "%u ", e->source_total);
	fill_in(e->kind == EVENT_SDOWN ? "{a Sentinel|Sentinels} cannot reach @"
				       : "{a Sentinel reaches|Sentinels reach} @ again",
		name, e->source_total > 1, "", out);
}

static void say_agreed(const struct event *e, const char *name, char *out)
{
	long long agree = e->n[ODOWN_AGREE], needed = e->n[ODOWN_NEEDED];

	if (needed > 0)
		ADD(out, "%s is down: %lld Sentinel%s, %lld needed", name, agree,
		    agree == 1 ? " agrees" : "s agree", needed);
	else
		ADD(out, "%s is down: enough Sentinels agree", name);
}

/* The message names the old master alone. */
static void say_end(const struct model *m, const struct event *e, const char *name, char *out)
{
	for (size_t i = model_failover_count(m); !out[0] && i-- > 0;) {
		const struct failover_record *f = model_failover_at(m, i);

		if (f->group_id == e->group_id && f->first_seq <= e->seq && f->new_master[0])
			ADD(out, "failover done: %s -> %s", f->old_master, f->new_master);
	}
	if (!out[0])
		ADD(out, "failover done: %s was replaced", name);
}

void event_words(const struct model *m, const struct event *e, char out[static EVENT_WORDS_BYTES])
{
	char name[ENDPOINT_TEXT_BYTES + 16], detail[EVENT_WORDS_BYTES];
	const char *sentence = sentence_of(e);

	name_of(m, e, name, sizeof(name));
	out[0] = '\0';
	if (e->kind == EVENT_SDOWN || e->kind == EVENT_SDOWN_OVER) {
		say_down(e, name, out);
	} else if (e->kind == EVENT_ODOWN) {
		say_agreed(e, name, out);
	} else if (e->kind == EVENT_FAILOVER_END) {
		say_end(m, e, name, out);
	} else if (e->servers <= 1) {
		fill_in(sentence, name, false, detail_of(e, detail), out);
	} else if (!strchr(sentence, '#') || strchr(sentence, '[')) {
		fill_in(sentence, name, true, "", out);
	} else { /* what is said of each in other words is said of the first */
		fill_in(sentence, e->addr, false, detail_of(e, detail), out);
		ADD(out, ", and %u more", e->servers - 1);
	}
}
