/* Keeps a consent's reports, checks commands against it, and words the verdict (consent.h). */
#include "actions/consent/consent.h"

#include <string.h>

#include "analysis/copies/copies.h"
#include "base/text.h"
#include "model/copies/copy_record.h"

static const struct consent_answer given = {CONSENT_GIVEN, CONSENT_NONE};

static int64_t stream_of(const struct server_report *report)
{
	return report->data.lineage[0].stream;
}

/* Returns 0 if the action replaces no master. */
static int64_t old_stream(const struct consent *c)
{
	return c->old_master != CONSENT_NONE ? stream_of(&c->servers[c->old_master].confirmed) : 0;
}

/* --- identity --------------------------------------------------------------------------------- */

bool consent_is_same_process(const struct consent *c, size_t server)
{
	const struct server_report *then = &c->servers[server].confirmed;
	const struct server_report *now = &c->servers[server].latest;

	if (then->run_id[0] != '\0' && now->run_id[0] != '\0')
		return strcmp(then->run_id, now->run_id) == 0;
	if (then->connected_ms != 0 && then->connected_ms == now->connected_ms)
		return true;
	/* A master that never answered is known by its stream, which no other master continues. */
	if (stream_of(then) == 0 || stream_of(then) != stream_of(now))
		return false;
	return now->started_ms != 0 && now->started_ms < c->confirmed_ms;
}

bool consent_is_unchanged(const struct consent *c, size_t server)
{
	const struct consent_server *s = &c->servers[server];

	return consent_is_same_process(c, server) &&
	       stream_of(&s->latest) == stream_of(&s->confirmed);
}

bool consent_has_old_history(const struct consent *c, size_t server)
{
	return data_set_reach(&c->servers[server].latest.data, old_stream(c)) != NULL;
}

/* `master` may be CONSENT_NONE. */
static bool is_identified(const struct consent *c, size_t server, size_t master)
{
	const struct consent_server *s = &c->servers[server];

	if (consent_is_same_process(c, server))
		return true;
	if (s->is_sentinel)
		return s->latest.names_member;
	if (consent_has_old_history(c, server) || copy_fork(&s->latest.data, &s->confirmed.data))
		return true;
	return master != CONSENT_NONE &&
	       copy_fork(&s->latest.data, &c->servers[master].latest.data);
}

/* True for a master that was not this master at the confirmation. Clients may be writing to it. */
static bool is_other_master(const struct consent *c, size_t server)
{
	const struct consent_server *s = &c->servers[server];

	if (s->latest.role != ROLE_MASTER)
		return false;
	return s->confirmed.role != ROLE_MASTER || !consent_is_unchanged(c, server);
}

static bool has_moved(const struct consent_server *s)
{
	return s->latest.role == ROLE_REPLICA && !s->latest.names_member &&
	       s->latest.upstream != s->confirmed.upstream;
}

enum consent_verdict consent_departure(const struct consent *c, size_t server)
{
	const struct consent_server *s = &c->servers[server];

	if (s->confirmed.role == ROLE_REPLICA && s->latest.role == ROLE_MASTER)
		return CONSENT_OTHER_MASTER;
	return has_moved(s) ? CONSENT_MOVED : CONSENT_GIVEN;
}

/* --- data ------------------------------------------------------------------------------------- */

/* True if `master` has every write of `copy`. A master has all of its stream, whenever it was polled. */
static bool has_all_of(const struct server_report *master, const struct server_report *copy)
{
	if (copy->is_empty)
		return true;
	if (master->role == ROLE_MASTER && stream_of(master) == stream_of(copy))
		return true;
	return copy_covers_exactly(&master->data, &copy->data);
}

/* The dialog has compared each copy outside the old master's stream, and has stated its loss. */
static bool is_given_up(const struct consent *c, size_t server)
{
	if (old_stream(c) != 0 && stream_of(&c->servers[server].latest) == old_stream(c))
		return c->gives_up_rest;
	return consent_is_unchanged(c, server);
}

/* Two masters with one replication id are clones, whose offsets prove nothing. */
static bool is_empty_or_older(const struct server_report *copy, const struct server_report *master)
{
	if (copy->role == ROLE_MASTER && stream_of(copy) == stream_of(master))
		return copy->is_empty;
	return has_all_of(master, copy);
}

/* Nobody can give up the data of a newcomer. */
static bool may_overwrite(const struct consent *c, size_t server, size_t master)
{
	const struct server_report *copy = &c->servers[server].latest;

	if (c->servers[server].node_id == NEWCOMER_ID)
		return is_empty_or_older(copy, &c->servers[master].latest);
	if (is_given_up(c, server))
		return true;
	/* A master can have accepted writes since its report. */
	return copy->role != ROLE_MASTER && has_all_of(&c->servers[master].latest, copy);
}

static bool has_confirmed_data(const struct consent *c, size_t server)
{
	const struct consent_server *s = &c->servers[server];

	if (consent_is_unchanged(c, server))
		return true;
	/* A master that creates its backlog forgets its ids. Any other change leaves a replid2. */
	if (consent_is_same_process(c, server) && s->latest.role == ROLE_MASTER &&
	    s->latest.data.depth == 1)
		return true;
	return s->confirmed.data.depth == 0 ||
	       copy_covers_exactly(&s->latest.data, &s->confirmed.data);
}

static bool has_needed_writes(const struct consent *c, size_t server)
{
	const struct stream_position *reach =
	    data_set_reach(&c->servers[server].latest.data, old_stream(c));

	return c->needed_offset == 0 || (reach && reach->offset >= c->needed_offset);
}

/* --- the three parties: the new master, the receiver and the other servers -------------------- */

static enum consent_verdict check_master(const struct consent *c, size_t master)
{
	if (!c->servers[master].is_current)
		return CONSENT_AWAITS_REPLY;
	if (!is_identified(c, master, CONSENT_NONE))
		return CONSENT_STRANGER;
	if (has_moved(&c->servers[master]))
		return CONSENT_MOVED;
	if (!has_confirmed_data(c, master) || !has_needed_writes(c, master))
		return CONSENT_LACKS_WRITES;
	return CONSENT_GIVEN;
}

static enum consent_verdict check_receiver(const struct consent *c, enum role_change change,
					   size_t receiver, size_t master)
{
	if (!c->servers[receiver].is_current)
		return CONSENT_AWAITS_REPLY;
	/* A server reports the history of its data only when it has loaded them. */
	if (change == CHANGE_FOLLOW && c->servers[receiver].latest.is_loading &&
	    !consent_is_unchanged(c, receiver))
		return CONSENT_AWAITS_REPLY;
	if (!is_identified(c, receiver, master))
		return CONSENT_STRANGER;
	if (change != CHANGE_STEP_DOWN && change != CHANGE_FOLLOW)
		return CONSENT_GIVEN;
	if (is_other_master(c, receiver))
		return CONSENT_OTHER_MASTER;
	if (has_moved(&c->servers[receiver]))
		return CONSENT_MOVED;
	if (change == CHANGE_STEP_DOWN || may_overwrite(c, receiver, master))
		return CONSENT_GIVEN;
	/* Only the new master's first INFO after its promotion tells where its history forks. */
	return c->servers[master].latest.data.is_original ? CONSENT_OWN_WRITES
							  : CONSENT_AWAITS_REPLY;
}

/* A promotion must not compete with another one, or leave a better copy to be overwritten. */
static enum consent_verdict check_rival(const struct consent *c, size_t other, size_t master)
{
	const struct consent_server *s = &c->servers[other];
	bool is_same = consent_is_same_process(c, other);

	if (is_other_master(c, other))
		return is_same || s->may_be_promoted ? CONSENT_OTHER_MASTER : CONSENT_GIVEN;
	if (s->latest.role == ROLE_MASTER)
		return CONSENT_GIVEN;
	if (!consent_has_old_history(c, other) && !s->may_be_promoted)
		return CONSENT_GIVEN;
	return may_overwrite(c, other, master) ? CONSENT_GIVEN : CONSENT_OWN_WRITES;
}

/* Sentinels also demote an old master that has restarted, and may have accepted writes since. */
static enum consent_verdict check_demoted_by_sentinels(const struct consent *c, size_t other,
						       size_t master)
{
	if (other == c->old_master && is_other_master(c, other) &&
	    !has_all_of(&c->servers[master].latest, &c->servers[other].latest))
		return CONSENT_OTHER_MASTER;
	return check_rival(c, other, master);
}

static struct consent_answer check_others(const struct consent *c, enum role_change change,
					  size_t master)
{
	for (size_t i = 0; i < c->count; i++) {
		if (i == master || !c->servers[i].is_current)
			continue;
		enum consent_verdict verdict = change == CHANGE_ANNOUNCE
						   ? check_demoted_by_sentinels(c, i, master)
						   : check_rival(c, i, master);

		if (verdict != CONSENT_GIVEN)
			return (struct consent_answer){verdict, i};
	}
	return given;
}

struct consent_answer consent_check(const struct consent *c, enum role_change change,
				    size_t receiver, size_t master)
{
	enum consent_verdict verdict =
	    master != CONSENT_NONE ? check_master(c, master) : CONSENT_GIVEN;

	if (verdict != CONSENT_GIVEN)
		return (struct consent_answer){verdict, master};
	if (receiver != CONSENT_NONE)
		verdict = check_receiver(c, change, receiver, master);
	if (verdict != CONSENT_GIVEN)
		return (struct consent_answer){verdict, receiver};
	if (change == CHANGE_PROMOTE || change == CHANGE_ANNOUNCE)
		return check_others(c, change, master);
	return given;
}

bool consent_is_refusal(struct consent_answer answer)
{
	return answer.verdict > CONSENT_AWAITS_REPLY;
}

/* --- keeping the servers' reports ------------------------------------------------------------- */

struct server_report consent_report_of(const struct info_facts *info)
{
	struct server_report report = {
	    .role = info->role,
	    .data = copy_record_reported_set(info),
	    .is_empty = info->keys == 0 && info->loading != 1,
	    .is_loading = info->loading == 1,
	    .upstream = listed_digest(&info->master),
	    .names_member = info_is_parked(info),
	};

	memcpy(report.run_id, info->run_id, sizeof(report.run_id));
	report.data.is_original = info->role == ROLE_MASTER;
	return report;
}

/* A master takes a new id, and forgets the old one, when it creates or frees its backlog. */
static bool has_stayed_master(const struct consent_server *s)
{
	return s->confirmed.data.is_original && s->latest.data.is_original &&
	       s->latest.data.depth == 1;
}

void consent_update(struct consent *c, size_t server, const struct server_report *report)
{
	struct consent_server *s = &c->servers[server];
	const struct data_set earlier = s->latest.data;

	s->latest = *report;
	s->is_current = true;
	/* A reply has only the last two replication ids. */
	data_set_inherit(&s->latest.data, &earlier);
	if (!consent_is_same_process(c, server))
		return;
	if (consent_is_unchanged(c, server) || has_stayed_master(s)) {
		s->confirmed.data = s->latest.data;
		s->confirmed.is_empty = s->latest.is_empty;
	}
}

/* --- verdicts in words ------------------------------------------------------------------------ */

static const char *obstacle_text(enum consent_verdict verdict, bool is_same_process)
{
	switch (verdict) {
	case CONSENT_STRANGER:
		return "has restarted, or is another server";
	case CONSENT_OTHER_MASTER:
		return "has become a master meanwhile";
	case CONSENT_MOVED:
		return "now replicates from another master";
	case CONSENT_LACKS_WRITES:
		return is_same_process ? "lacks the latest writes"
				       : "has restarted without the latest writes";
	case CONSENT_OWN_WRITES:
		return "may have writes that the new master lacks";
	default:
		return "does not answer";
	}
}

const char *consent_text(const struct consent *c, struct consent_answer answer,
			 char out[static CONSENT_TEXT_BYTES])
{
	char addr[ENDPOINT_TEXT_BYTES];

	if (answer.server == CONSENT_NONE)
		text_format(out, CONSENT_TEXT_BYTES, "the dialog did not show that server");
	else
		text_format(
		    out, CONSENT_TEXT_BYTES, "%s %s",
		    endpoint_format(&c->servers[answer.server].addr, addr),
		    obstacle_text(answer.verdict, consent_is_same_process(c, answer.server)));
	return out;
}

static size_t best_copy(const struct consent *c, size_t unfit)
{
	size_t best = CONSENT_NONE;

	for (size_t i = 0; i < c->count; i++) {
		if (i == unfit || !c->servers[i].is_current || !consent_has_old_history(c, i))
			continue;
		if (best == CONSENT_NONE ||
		    copy_prefer(&c->servers[i].latest.data, &c->servers[best].latest.data) > 0)
			best = i;
	}
	return best;
}

const char *consent_handover_text(const struct consent *c, size_t unfit,
				  char out[static CONSENT_TEXT_BYTES])
{
	size_t best = best_copy(c, unfit);
	char addr[ENDPOINT_TEXT_BYTES];

	out[0] = '\0';
	if (best != CONSENT_NONE)
		text_format(out, CONSENT_TEXT_BYTES, "the best reachable copy is on %s; ",
			    endpoint_format(&c->servers[best].addr, addr));
	text_append(out, CONSENT_TEXT_BYTES, "follow the recovery plan (! or --once)");
	return out;
}
