#include "headline/event_words.h"

#include <stdio.h>
#include <string.h>

#include "base/text.h"
#include "episodes/failovers.h"
#include "facts/slot_text.h"

/* "@": the server that it is about; "=": "is", or "are" of several; "#": the event's detail. What is in brackets is
 * left out without one. */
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
    [EVENT_NODE_PFAIL_OVER] = "@ = no longer suspected",
    [EVENT_NODE_FAIL] = "@ = down[: #]",
    [EVENT_NODE_FAIL_OVER] = "@ = back in the cluster",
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
    [EVENT_NODE_LEFT] = "@ = no longer listed",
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

/* Without the kind of server that a Sentinel's message begins with, and with few ranges of slots. */
static const char *detail_of(const struct event *e, char out[static EVENT_WORDS_BYTES])
{
	char others[32];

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

static void fill_in(const char *sentence, const char *name, const char *is, const char *detail,
		    char *out)
{
	char part[2] = "";
	size_t len = 0;

	for (const char *s = sentence; *s && len + 1 < EVENT_WORDS_BYTES; s++) {
		const char *add = part;

		if (*s == '[' && !detail[0]) {
			s = strchr(s, ']');
			continue;
		}
		part[0] = *s;
		if (*s == '@')
			add = name;
		else if (*s == '=')
			add = is;
		else if (*s == '#')
			add = detail;
		else if (*s == '[' || *s == ']')
			add = "";
		text_format(out + len, EVENT_WORDS_BYTES - len, "%s", add);
		len += strlen(out + len);
	}
}

/* --- what takes more than the event's own words -------------------------------------------------- */

struct saying {
	const struct model *m;
	const struct event *e;
	const char *name;
	char *out; /* EVENT_WORDS_BYTES */
};

static void say_down(const struct saying *s)
{
	bool several = s->e->source_total > 1;
	char who[32] = "a Sentinel";

	if (several)
		snprintf(who, sizeof(who), "%u Sentinels", s->e->source_total);
	if (s->e->kind == EVENT_SDOWN)
		text_format(s->out, EVENT_WORDS_BYTES, "%s cannot reach %s", who, s->name);
	else
		text_format(s->out, EVENT_WORDS_BYTES, "%s %s %s again", who,
			    several ? "reach" : "reaches", s->name);
}

static void say_agreed(const struct saying *s)
{
	long long agree = s->e->n[ODOWN_AGREE], needed = s->e->n[ODOWN_NEEDED];

	if (needed > 0)
		text_format(s->out, EVENT_WORDS_BYTES, "%s is down: %lld Sentinel%s, %lld needed",
			    s->name, agree, agree == 1 ? " agrees" : "s agree", needed);
	else
		text_format(s->out, EVENT_WORDS_BYTES, "%s is down: enough Sentinels agree",
			    s->name);
}

static void say_role(const struct saying *s)
{
	bool several = s->e->servers > 1;

	if (s->e->what == WHAT_RESET)
		text_format(s->out, EVENT_WORDS_BYTES,
			    "%s left the cluster: reset, %s no other node", s->name,
			    several ? "they know" : "it knows");
	else if (s->e->what == WHAT_PROMOTION)
		text_format(s->out, EVENT_WORDS_BYTES, "%s became %s", s->name,
			    several ? "masters" : "master");
	else
		text_format(s->out, EVENT_WORDS_BYTES, "%s became %s", s->name,
			    several ? "replicas" : "a replica");
}

/* The message names the old master alone. */
static void say_end(const struct saying *s)
{
	for (size_t i = model_failover_count(s->m); i-- > 0;) {
		const struct failover_record *f = model_failover_at(s->m, i);

		if (f->group_id != s->e->group_id || f->first_seq > s->e->seq || !f->new_master[0])
			continue;
		text_format(s->out, EVENT_WORDS_BYTES, "failover done: %s -> %s", f->old_master,
			    f->new_master);
		return;
	}
	text_format(s->out, EVENT_WORDS_BYTES, "failover done: %s was replaced", s->name);
}

static void say_switch(const struct saying *s)
{
	const char *new = skip(s->e->detail, strlen(EVENT_DETAIL_NEW_MASTER));

	text_format(s->out, EVENT_WORDS_BYTES, "clients are sent to %s (was %s)",
		    new[0] ? new : "another master", s->name);
}

/* "full resync from its master", "served a full resync to ..." */
static void say_resync(const struct saying *s)
{
	if (s->e->servers > 1) {
		text_format(s->out, EVENT_WORDS_BYTES, "%s needed or served a full resync",
			    s->name);
		return;
	}
	text_format(s->out, EVENT_WORDS_BYTES, "%s %s%s", s->name,
		    s->e->what == WHAT_SERVED ? "" : "needs a ", s->e->detail);
}

static void say_disagreement(const struct saying *s)
{
	if (s->e->what == WHAT_LONE_SENTINEL)
		text_format(s->out, EVENT_WORDS_BYTES, "%s %s", s->name,
			    skip(s->e->detail, strlen(EVENT_DETAIL_LONE_SENTINEL)));
	else
		text_format(s->out, EVENT_WORDS_BYTES, "%s is %s", s->name, s->e->detail);
}

static void say_refused(const struct saying *s)
{
	text_format(s->out, EVENT_WORDS_BYTES, "%s refuses %s: %s", s->name,
		    s->e->what == WHAT_NEW_CLIENTS ? "new clients" : "writes", s->e->detail);
}

static void say_end_for_timeout(const struct saying *s)
{
	text_format(s->out, EVENT_WORDS_BYTES, "%s",
		    s->e->severity == SEVERITY_WARNING
			? sentences[s->e->kind]
			: "a Sentinel ends the failover at once, for a planned move");
}

static void say_unwatched(const struct saying *s)
{
	text_format(s->out, EVENT_WORDS_BYTES, "%s%s",
		    s->e->what == WHAT_CHANGE ? "" : "not watched from ", s->e->detail);
}

static void (*const sayers[EVENT_KIND_COUNT])(const struct saying *) = {
    [EVENT_SDOWN] = say_down,
    [EVENT_SDOWN_OVER] = say_down,
    [EVENT_ODOWN] = say_agreed,
    [EVENT_OWN_ROLE_CHANGED] = say_role,
    [EVENT_FAILOVER_END] = say_end,
    [EVENT_FAILOVER_END_FOR_TIMEOUT] = say_end_for_timeout,
    [EVENT_SWITCH_MASTER] = say_switch,
    [EVENT_RESYNC] = say_resync,
    [EVENT_DISAGREEMENT] = say_disagreement,
    [EVENT_WRITES_REFUSED] = say_refused,
    [EVENT_UNWATCHED] = say_unwatched,
};

/* Of many servers. What is said of each in other words is said of the first. */
static void say_many(const struct saying *s)
{
	const char *sentence = sentences[s->e->kind];
	bool has_own_words = strchr(sentence, '#') && !strchr(sentence, '[');
	char text[EVENT_WORDS_BYTES], detail[EVENT_WORDS_BYTES];

	if (!has_own_words) {
		fill_in(sentence, s->name, "are", "", s->out);
		return;
	}
	fill_in(sentence, s->e->addr, "is", detail_of(s->e, detail), text);
	text_format(s->out, EVENT_WORDS_BYTES, "%s, and %u more", text, s->e->servers - 1);
}

void event_words(const struct model *m, const struct event *e, char out[static EVENT_WORDS_BYTES])
{
	char name[ENDPOINT_TEXT_BYTES + 16], detail[EVENT_WORDS_BYTES];
	const struct saying saying = {.m = m, .e = e, .name = name, .out = out};

	name_of(m, e, name, sizeof(name));
	if (sayers[e->kind])
		sayers[e->kind](&saying);
	else if (e->servers > 1)
		say_many(&saying);
	else
		fill_in(sentences[e->kind], name, "is", detail_of(e, detail), out);
}
