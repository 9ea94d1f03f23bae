/* Expands the placeholders of problem texts whose values come from the model. */
#include "analysis/health/problem_format.h"

#include <string.h>

#include "base/text.h"
#include "base/units.h"
#include "model/clients/client_errors.h"
#include "model/cluster/cluster_state.h"
#include "analysis/cluster/dissent.h"
#include "analysis/cluster/open_slots.h"
#include "analysis/drift/modules.h"
#include "analysis/drift/resync_check.h"
#include "model/failover/group_failover.h"
#include "analysis/failover/latest_failover.h"
#include "analysis/failover/manual_failover.h"
#include "analysis/failover/readiness.h"
#include "analysis/failover/successor.h"
#include "analysis/health/availability.h"
#include "analysis/health/health_checks.h"
#include "analysis/health/connect_advice.h"
#include "analysis/health/peer_report.h"
#include "analysis/lost_writes/advice.h"
#include "model/lost_writes/lost_writes.h"
#include "model/probe/probe.h"
#include "analysis/replication/data_loss.h"
#include "model/replication/full_resync.h"
#include "model/replication/lag_meter.h"
#include "model/replication/rdb_version.h"
#include "analysis/sentinel/agreement_verdict.h"
#include "analysis/sentinel/faults.h"
#include "analysis/cluster/bus.h"
#include "analysis/reach/cause_text.h"
#include "analysis/sentinel/promotion_acl.h"
#include "analysis/state/transition.h"
#include "analysis/health/liveness.h"
#include "model/address.h"
#include "analysis/state/server_state.h"
#include "analysis/reach/access.h"

/* The context for one placeholder. n, other and g may be NULL unless `details` requires them. */
struct detail {
	const char *word;
	const struct format_ctx *s;
	const struct problem *p;
	const struct model *m;
	const struct node *n, *other;
	const struct group *g;
	const struct deployment *d;
	int64_t now_ms;
	char *out;
	size_t size;
};

/* Appends to the placeholder's value. An empty value counts as missing. */
#define WRITE(d, ...) text_append((d)->out, (d)->size, __VA_ARGS__)
#define NAME(d, n)    problem_node_name((d)->s, n, (char[PROBLEM_NAME_BYTES]){0})

static bool is(const struct detail *d, const char *word)
{
	return d->word[0] == word[0] && strcmp(d->word, word) == 0;
}

/* --- links ------------------------------------------------------------------------------------ */

/* Writes the placeholders for a node's connection errors and role. */
static void node_field(const struct detail *d)
{
	const struct node *n = d->n;
	const struct {
		const char *word, *text;
	} words[] = {
	    {"reason", n->is_hidden && n->hidden_lost_ms != 0 &&
			       node_presence(n) != PRESENCE_REFUSED && node_is_down(d->s->m, n)
			   ? "its peers get no reply"
			   : n->link.reason},
	    {"event reason", n->event_link.reason},
	    {"denied", n->refused_text ? n->refused_text : ""},
	    {"link", link_state_name(n->link.state)},
	    {"kind of", n->is_sentinel ? "Sentinel" : "node"},
	    {"witness", node_replies(n) ? "redoubt" : "another"},
	    {"options", connect_advice(d->m, n)},
	    {"next options", connect_advice_next(n)},
	    {"accepted", n->info.good_replicas == 0 ? "has accepted" : ""},
	    {"former", n->group_id == 0 && node_is_former_master(n) ? ", old master" : ""}};

	for (size_t i = 0; i < sizeof(words) / sizeof(words[0]); i++)
		if (is(d, words[i].word))
			WRITE(d, "%s", words[i].text);
}

static void phase(const struct detail *d)
{
	enum server_phase now = node_phase(d->m, d->n);

	if (is(d, "progress"))
		node_phase_text(d->m, d->n, d->out);
	else if (is(d, "hung")) /* no peer reports it down */
		WRITE(d, "%s",
		      (node_hangs(d->n) || access_lacks_witness(d->m, d->n)) && !d->n->said_down
			  ? "not responding"
			  : "");
	else if (is(d, "down or lost"))
		WRITE(d, "%s",
		      d->p->is_progress ? "reconnecting"
		      : node_connect_fails(d->n) && access_lacks_witness(d->m, d->n)
			  ? "no answer for"
		      : node_connect_fails(d->n) && node_is_down(d->m, d->n) ? "down"
									     : "lost");
	else if (is(d, "stalled"))
		WRITE(d, "%s",
		      node_phase_progress(d->m, d->n).stalled_ms != 0 ? NAME(d, d->n) : "");
	else if (now == SERVER_SHUTTING_DOWN || now == SERVER_FLUSHING)
		WRITE(d, now == SERVER_FLUSHING ? "flushing its old data" : "shutting down");
}

static void reported(const struct detail *d)
{
	enum server_phase now = server_state_of(d->m, d->n).phase;
	struct peer_report r;

	peer_report_of(d->m, d->n, &r);
	WRITE(d, "%s",
	      now == SERVER_LOADING     ? "loading"
	      : now == SERVER_RECEIVING ? "in a full resync"
	      : r.role == ROLE_MASTER   ? "not demoted yet"
	      : d->p->is_progress       ? "reconnecting"
					: "");
}

static void version(const struct detail *d)
{
	char text[SERVER_TEXT_BYTES];

	WRITE(d, "%s", server_version_text(is(d, "version") ? d->n : d->other, text));
}

/* Writes the time since the last reply, or since the link was lost if the node never replied. */
static void waited(const struct detail *d)
{
	const struct node_link *link = &d->n->link;
	int64_t since_ms = link->last_reply_ms != 0 ? link->last_reply_ms : link->lost_ms;
	char age[UNITS_BYTES];

	if (d->now_ms - since_ms >= 1000 && !d->s->without_ages)
		WRITE(d, " for %s", units_age(d->now_ms - since_ms, age));
}

/* Guesses a --map option for NAT or containers: the same port on the host of the seed node. */
static void map_hint(const struct detail *d)
{
	const struct node *n = d->n, *seed = model_seed(d->m, n->deployment_id, n->addr.host);
	char from[ENDPOINT_TEXT_BYTES], to[ENDPOINT_TEXT_BYTES];
	struct endpoint guess;

	if (!endpoint_is_set(&n->addr) || n->info_at_ms != 0 || n->is_target ||
	    !node_connect_fails(n) || !seed)
		return;
	guess = *node_dial(seed);
	guess.port = n->addr.port;
	endpoint_format(&n->addr, from);
	if (!model_find_node(d->m, n->deployment_id, &guess))
		WRITE(d, "behind NAT? --map %s=%s", from, endpoint_format(&guess, to));
	else /* the guessed address belongs to another member */
		WRITE(d, "add its forwarded port as a target, or use --map");
}

static void out_of_reach(const struct detail *d)
{
	char addr[ENDPOINT_TEXT_BYTES];

	if (d->p->of - d->p->count > 2) {
		WRITE(d, "the others");
		return;
	}
	FOR_EACH_NODE(n, d->m, d->d->id)
		if (!node_is_connected(n) && node_is_up_but_out_of_reach(d->m, n))
			WRITE(d, "%s%s", d->out[0] ? " and " : "", endpoint_format(&n->addr, addr));
}

/* --- effects on clients ----------------------------------------------------------------------- */

static void refusal(const struct detail *d)
{
	struct availability s;

	if (node_is_master_of(d->m, d->n, d->g))
		availability_of_writes(d->m, d->g, &s);
	else
		availability_of_replica_reads(d->n, &s);
	if (is(d, "what waits"))
		WRITE(d, s.reads_too ? "reads and writes" : "writes");
	else
		WRITE(d, "%s", is(d, "refusal") ? s.reason : s.advice);
}

/* Describes the client that causes the problem. */
static void client(const struct detail *d)
{
	const struct culprit *c =
	    culprit_of(d->n, is(d, "their user") ? FAULT_NO_HELLO : d->p->what);

	if (!c || !c->addr[0])
		return;
	if (is(d, "client"))
		culprit_text(c, d->out, d->size);
	else if (!is(d, "monitor"))
		WRITE(d, "%s",
		      is(d, "their user")    ? c->user
		      : is(d, "its command") ? c->command
					     : c->addr);
	else if (strcmp(c->command, "monitor") == 0)
		WRITE(d, "MONITOR");
}

static void address(const struct detail *d)
{
	const struct duplicate_entry *e =
	    d->g ? address_duplicate_of(d->m, d->g, d->n, false) : NULL;
	const struct cluster_member *cm = d->n->member;

	if (e && !endpoint_is_set(&e->second))
		WRITE(d, "by name and by address");
	else if (e && strcmp(e->first.host, e->second.host) == 0)
		WRITE(d, "ports %u and %u", e->first.port, e->second.port);
	else if (e)
		WRITE(d, "%s and %s", e->first.host, e->second.host);
	else if (cm && is(d, "new host"))
		WRITE(d, "%s", address_for_peers(d->m, d->n).host);
	else if (cm)
		WRITE(d, "%s", is(d, "own host") ? cm->own_addr.host : cm->peer_addr.host);
}

static void acl_name(const struct detail *d)
{
	const struct culprit *login = culprit_of(d->n, FAULT_WRONG_PASSWORD);
	const char *user = "", *command = promotion_denied_command(d->n, &user);

	if (is(d, "login user"))
		WRITE(d, "%s", login && strcmp(login->user, UNNAMED_USER) != 0 ? login->user : "");
	else if (command)
		WRITE(d, "%s", is(d, "denied command") ? command : user);
}

/* --- data ------------------------------------------------------------------------------------- */

static void replica_fault(const struct detail *d)
{
	struct module_difference module;
	struct replication_fault t;

	if (is(d, "module") && d->other && modules_find_missing(d->n, d->other, &module))
		WRITE(d, "%s", module.name);
	else if (is(d, "barred") && node_answers(d->n) && !d->n->said_down &&
		 d->n->info.priority == 0)
		WRITE(d, "%s", NAME(d, d->n));
	else if ((is(d, "sync") || is(d, "sync advice")) &&
		 replication_fault_of(d->m, d->n, d->now_ms, &t))
		WRITE(d, "%s", is(d, "sync") ? t.text : t.advice);
}

static void before_resync(const struct detail *d)
{
	enum resync_obstacle advised = d->p->kind == PROBLEM_DATABASES_FEW    ? OBSTACLE_DATABASES
				       : d->p->kind == PROBLEM_SKIPS_COMMANDS ? OBSTACLE_VERSION
									      : OBSTACLE_NONE;
	char remedy[RESYNC_REMEDY_BYTES];

	resync_check(d->n, d->other ? d->other : model_node(d->m, d->n->upstream_id), advised,
		     remedy);
	WRITE(d, "%s", remedy);
}

static void network_cause(const struct detail *d)
{
	const struct root_cause *c = root_cause_in_network(d->m, d->d);
	struct cause_text text;

	if (!c)
		return;
	cause_describe(d->s, c, &text);
	text_format(d->out, d->size, "%s", text.full);
}

static void worse_master(const struct detail *d)
{
	struct successor s;

	if (!is(d, "missing keys") && !is(d, "cure of that"))
		successor_of(d->m, d->g, d->n, false, &s);
	else if (!successor_lacks_keys(d->m, d->g, d->n, &s))
		return;
	WRITE(d, "%s",
	      is(d, "its flaw") || is(d, "missing keys") ? s.text
	      : is(d, "harm")                            ? s.harm
							 : s.remedy);
}

static void restart_cause(const struct detail *d)
{
	static const char *const words[][2] = {
	    [RESTART_UNKNOWN] = {"", "find out what kills it"},
	    [RESTART_LOADING] = {"it is killed while it loads its data",
				 "give its health check more time"},
	    [RESTART_DISK] = {"it cannot write to its disk", "make room on its disk"},
	};

	WRITE(d, "%s", words[d->n->restart_cause][!is(d, "why it ends")]);
}

static void failed_saves(const struct detail *d)
{
	const struct streak *s = &d->n->failed_saves;
	char took[UNITS_BYTES];

	if (s->count > 1 && streak_is_active(s, SAVES_GAP_MS, d->now_ms))
		WRITE(d, "%lld saves failed in %s", (long long)s->count,
		      units_age(s->last_ms - s->first_ms, took));
}

static void losses(const struct detail *d)
{
	const struct kept_writes *k = lost_writes_latest_open(d->g, NULL);
	struct data_loss loss;

	if (is(d, "kept advice"))
		lost_writes_advice(d->s, d->g, d->out, d->size);
	else if (is(d, "kept writes") && k)
		lost_writes_text(&k->facts, k->old_master, d->out);
	else if (!is(d, "kept writes") && data_loss_of(d->m, d->g, d->now_ms, &loss))
		WRITE(d, "%s", is(d, "loss") ? loss.text : loss.summary);
}

/* --- a second master -------------------------------------------------------------------------- */

/* Returns why the Sentinels have not demoted the second master; NULL if they are about to. */
static const char *why_not_demoted(const struct detail *d)
{
	const struct member_view *v = group_replica_answering(d->m, d->g, d->n->id);
	const struct root_cause *cause = root_cause_of_node(d->m, d->n);
	bool late = d->p->since_ms != 0 && d->now_ms - d->p->since_ms > SENTINEL_DEMOTION_MS;

	if (group_sentinels_reachable(d->m, d->g) == 0 && !group_sentinels_reject_us(d->m, d->g))
		return "no Sentinel is up to stop it";
	if (v && v->facts.addr_digest == 0)
		return "the Sentinels cannot resolve its name";
	if ((cause && cause->kind < ROOT_LINK_BLOCKED) ||
	    ((late || d->p->since_ms == 0) && v &&
	     (v->facts.flags & (SFLAG_S_DOWN | SFLAG_DISCONNECTED))))
		return "the Sentinels do not reach it";
	return late ? "the Sentinels have not stopped it" : NULL;
}

static void demotion_status(const struct detail *d)
{
	const struct failover_record *f = failover_latest(d->m, d->g);
	bool refuses = d->p->kind == PROBLEM_SECOND_MASTER_REFUSES;
	const char *why = why_not_demoted(d);

	if (is(d, "back") && f && f->step_ms[STEP_ROLE_MASTER] != 0 &&
	    d->n->link.since_ms > f->step_ms[STEP_ROLE_MASTER] + 2000)
		WRITE(d, " is back and");
	else if (is(d, "stopper") && d->d->kind == KIND_SENTINEL)
		WRITE(d, "%s",
		      why       ? why
		      : refuses ? "the Sentinels demote the other within 20 s"
				: "the Sentinels stop it within 20 s");
}

/* --- a master and its Sentinels --------------------------------------------------------------- */

static void group_field(const struct detail *d)
{
	if (is(d, "master"))
		problem_node_name(d->s, model_node(d->m, d->g->master_id), d->out);
	else if (is(d, "a second"))
		WRITE(d, node_is_down(d->m, model_node(d->m, d->g->master_id)) ? "an old"
									       : "a second");
	else if (is(d, "phase"))
		group_failover_text(d->g, d->now_ms, d->out, d->size);
	else if (is(d, "rival"))
		problem_shorten_addresses(d->s, d->g->rival_addr, d->out, d->size);
	else if (is(d, "rival name"))
		WRITE(d, "%s", d->g->rival_name);
	else if (is(d, "probe") && probe_outage_now(d->g))
		WRITE(d, "%s", probe_outage_now(d->g)->reason);
}

static void sentinel_view(const struct detail *d)
{
	const struct sentinel_view *v = group_view_of(d->m, d->g, d->p->node_id);
	char words[CKQUORUM_WORDS_BYTES];
	struct agreement a;

	if (is(d, "replacement") && sentinels_may_replace_master(d->m, d->g))
		WRITE(d, "they will replace it");
	else if (is(d, "undiscoverable") && sentinels_hide_master(d->m, d->g))
		WRITE(d, "clients cannot find the master");
	else if (is(d, "ckquorum") && v)
		WRITE(d, "%s", ckquorum_words(&v->ckquorum, words));
	else if (is(d, "agreement")) {
		agreement_of(d->m, d->g, d->now_ms, &a);
		problem_shorten_addresses(d->s, a.text, d->out, d->size);
	}
}

static void are_down(const struct detail *d)
{
	size_t silent = 0, locked = 0;

	for (size_t i = 0; i < d->g->peer_count; i++) {
		const struct node *n = model_node(d->m, d->g->peers[i].node_id);

		silent += n && node_hangs(n);
		locked += n && node_rejects_our_password(n);
	}
	if (locked > 0 && (int64_t)locked == d->p->of - d->p->count)
		WRITE(d, "refuse our password");
	else
		WRITE(d, silent > 0 ? "do not answer" : "are down");
}

static void why_no_failover(const struct detail *d)
{
	struct readiness r;
	const struct readiness_reason *blocker;

	readiness_of(d->m, d->g, d->now_ms, &r);
	blocker = readiness_blocker(&r);
	WRITE(d, "%s", blocker ? blocker->text : "the Sentinels do not agree");
}

/* --- a cluster -------------------------------------------------------------------------------- */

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

static void cluster_field(const struct detail *d)
{
	const struct cluster *c = d->d->cluster;
	char addr[ENDPOINT_TEXT_BYTES];
	const struct node *newer;
	struct bus_fault fault;

	if (is(d, "bus peer") && bus_fault_of(d->m, d->d, &fault) && fault.peer)
		problem_shorten_addresses(d->s, endpoint_format(fault.peer, addr), d->out, d->size);
	else if (is(d, "bus versions") && bus_outdated_node(d->m, d->d, &newer))
		WRITE(d, BUS_VERSIONS_ADVICE);
	else if (is(d, "migration error") && c && (uint64_t)d->p->needed < c->migration_count)
		WRITE(d, "%s", c->migrations[d->p->needed].message);
	else if (is(d, "form") && d->p->what != CLUSTER_SAFE)
		WRITE(d, "%s", cluster_failover_mode_name(d->p->what));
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

static void lag_bound(const struct detail *d)
{
	if (d->p->count == DELAY_AT_LEAST)
		WRITE(d, "at least");
	else if (d->p->count != DELAY_EXACT)
		WRITE(d, "%s", d->p->count == DELAY_ABOUT ? "about" : "up to");
}

/* --- the table of placeholders ---------------------------------------------------------------- */

/* The objects that a placeholder needs besides the deployment. If one is gone, it has no value. */
enum { NODE = 1, OTHER = 2, GROUP = 4 };

static const struct {
	void (*write)(const struct detail *);
	unsigned needs;
	const char *words[9]; /* NULL-terminated */
} details[] = {
    {node_field,
     NODE,
     {"reason", "event reason", "denied", "link", "kind of", "options", "next options", "former"}},
    {node_field, NODE, {"witness", "accepted"}},
    {group_field, GROUP, {"master", "a second", "phase", "rival", "rival name", "probe"}},
    {sentinel_view, GROUP, {"replacement", "undiscoverable", "ckquorum", "agreement"}},
    {version, NODE, {"version"}},
    {version, OTHER, {"other version"}},
    {reported, NODE, {"reported"}},
    {phase, NODE, {"progress", "down or lost", "stalled", "silence", "hung"}},
    {waited, NODE, {"waited"}},
    {map_hint, NODE, {"way"}},
    {out_of_reach, 0, {"out of reach"}},
    {refusal, NODE, {"refusal", "cure", "what waits"}},
    {client, NODE, {"client", "client address", "its command", "monitor", "their user"}},
    {address, NODE, {"own host", "real host", "new host", "entries"}},
    {acl_name, NODE, {"login user", "denied command", "denied user"}},
    {replica_fault, NODE, {"module", "barred", "sync", "sync advice"}},
    {before_resync, NODE, {"before resync"}},
    {lag_bound, 0, {"bound"}},
    {network_cause, 0, {"network"}},
    {worse_master, NODE | GROUP, {"its flaw", "harm", "its cure", "missing keys", "cure of that"}},
    {restart_cause, NODE, {"why it ends", "what keeps it up"}},
    {failed_saves, NODE, {"failed saves"}},
    {losses, GROUP, {"loss", "lost", "kept writes", "kept advice"}},
    {demotion_status, NODE | GROUP, {"stopper", "back"}},
    {are_down, GROUP, {"are down"}},
    {why_no_failover, GROUP, {"why"}},
    {cluster_field, 0, {"bus peer", "bus versions", "migration error", "form"}},
    {failed_owner, 0, {"owner"}},
    {cluster_cause, 0, {"cause"}},
    {half_open_slot, 0, {"half-open slot"}},
    {dissent, 0, {"doubt"}},
};

static enum placeholder_result write_detail(struct detail *d, size_t row)
{
	d->d = d->m ? model_deployment(d->m, d->p->deployment_id) : NULL;
	if (!d->d)
		return PLACEHOLDER_MISSING;
	d->n = model_node(d->m, d->p->node_id);
	d->other = model_node(d->m, d->p->other_id);
	d->g = model_group(d->m, d->p->group_id);
	if (!(details[row].needs &
	      ((d->n ? 0 : NODE) | (d->other ? 0 : OTHER) | (d->g ? 0 : GROUP))))
		details[row].write(d);
	return d->out[0] ? PLACEHOLDER_WRITTEN : PLACEHOLDER_MISSING;
}

enum placeholder_result problem_detail_placeholder(const struct format_ctx *s,
						   const struct problem *p, const char *word,
						   char *out, size_t size)
{
	struct detail d = {
	    .word = word, .s = s, .p = p, .m = s->m, .now_ms = s->now_ms, .out = out, .size = size};

	for (size_t i = 0; i < sizeof(details) / sizeof(details[0]); i++)
		for (const char *const *name = details[i].words; *name; name++)
			if (is(&d, *name))
				return write_detail(&d, i);
	return PLACEHOLDER_UNKNOWN;
}
