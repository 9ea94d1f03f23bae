/* Expands the placeholders of problem texts whose values come from the model. */
#include "analysis/health/problem_format.h"

#include <string.h>

#include "analysis/sentinel/tilt.h"
#include "base/loopback.h"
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
#include "analysis/state/group_state.h"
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

/* --- links ------------------------------------------------------------------------------------ */

/* Writes why the node counts as lost. */
static void link_error(const struct detail *d)
{
	const struct node *n = d->n;
	bool only_peers_know =
	    n->is_hidden && n->hidden_lost_ms != 0 && node_presence(n) != PRESENCE_REFUSED;

	if (only_peers_know && node_is_down(d->m, n))
		WRITE(d, "its peers get no reply");
	else
		WRITE(d, "%s", n->link.reason);
}

static void event_link_error(const struct detail *d)
{
	WRITE(d, "%s", d->n->event_link.reason);
}

static void refused_request(const struct detail *d)
{
	if (d->n->refused_text)
		WRITE(d, "%s", d->n->refused_text);
}

static void link_state(const struct detail *d)
{
	WRITE(d, "%s", link_state_name(d->n->link.state));
}

static void kind_of_server(const struct detail *d)
{
	WRITE(d, d->n->is_sentinel ? "Sentinel" : "node");
}

/* Writes who gets replies from a node that is reported down. */
static void witness(const struct detail *d)
{
	WRITE(d, node_replies(d->n) ? "redoubt" : "another");
}

static void connect_options(const struct detail *d)
{
	WRITE(d, "%s", connect_advice(d->m, d->n));
}

static void next_connect_options(const struct detail *d)
{
	WRITE(d, "%s", connect_advice_next(d->n));
}

/* Has a value if min-replicas-to-write now keeps the node from accepting more writes. */
static void accepted_before(const struct detail *d)
{
	if (d->n->info.good_replicas == 0)
		WRITE(d, "has accepted");
}

static void former_master(const struct detail *d)
{
	if (d->n->group_id == 0 && node_is_former_master(d->n))
		WRITE(d, ", old master");
}

static void progress(const struct detail *d)
{
	node_phase_text(d->m, d->n, d->out);
}

/* Has a value if the node is silent, but nothing proves that it is down. */
static void not_responding(const struct detail *d)
{
	if (d->n->said_down)
		return;
	if (node_hangs(d->n) || access_lacks_witness(d->m, d->n))
		WRITE(d, "not responding");
}

static void down_or_lost(const struct detail *d)
{
	if (d->p->is_progress)
		WRITE(d, "reconnecting");
	else if (node_connect_fails(d->n) && access_lacks_witness(d->m, d->n))
		WRITE(d, "no answer for");
	else if (node_connect_fails(d->n) && node_is_down(d->m, d->n))
		WRITE(d, "down");
	else
		WRITE(d, "lost");
}

/* Writes the node's name if its load or transfer has stopped advancing. */
static void stalled_node(const struct detail *d)
{
	if (node_phase_progress(d->m, d->n).stalled_ms != 0)
		WRITE(d, "%s", NAME(d, d->n));
}

static void cause_of_silence(const struct detail *d)
{
	enum server_phase phase = node_phase(d->m, d->n);

	if (phase == SERVER_FLUSHING)
		WRITE(d, "flushing its old data");
	else if (phase == SERVER_SHUTTING_DOWN)
		WRITE(d, "shutting down");
}

/* Writes why a replica has no link, as its peers report it. */
static void reported_phase(const struct detail *d)
{
	enum server_phase phase = server_state_of(d->m, d->n).phase;
	struct peer_report report;

	peer_report_of(d->m, d->n, &report);
	if (phase == SERVER_LOADING)
		WRITE(d, "loading");
	else if (phase == SERVER_RECEIVING)
		WRITE(d, "in a full resync");
	else if (report.role == ROLE_MASTER)
		WRITE(d, "not demoted yet");
	else if (d->p->is_progress)
		WRITE(d, "reconnecting");
}

static void reporters(const struct detail *d)
{
	WRITE(d, d->d->cluster ? "its peers" : "the Sentinels");
}

static void version(const struct detail *d)
{
	char text[SERVER_TEXT_BYTES];

	WRITE(d, "%s", server_version_text(d->n, text));
}

static void other_version(const struct detail *d)
{
	char text[SERVER_TEXT_BYTES];

	WRITE(d, "%s", server_version_text(d->other, text));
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

/*
 * Suggests a --map option for an unreachable announced address (NAT, containers). The guess is the
 * same port on the host of the seed node.
 */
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

/* Returns whether the node serves its clients: writes for a master, else reads. */
static struct availability service_of(const struct detail *d)
{
	struct availability s;

	if (node_is_master_of(d->m, d->n, d->g))
		availability_of_writes_undated(d->m, d->g, &s);
	else
		availability_of_replica_reads(d->n, &s);
	return s;
}

static void refusal_reason(const struct detail *d)
{
	const struct availability s = service_of(d);

	WRITE(d, "%s", s.reason);
}

static void refusal_advice(const struct detail *d)
{
	const struct availability s = service_of(d);

	WRITE(d, "%s", s.advice);
}

static void paused_commands(const struct detail *d)
{
	WRITE(d, service_of(d).reads_too ? "reads and writes" : "writes");
}

/* Returns the client that causes that fault on the node; NULL if it was not identified. */
static const struct culprit *known_client(const struct detail *d, enum client_fault fault)
{
	const struct culprit *c = culprit_of(d->n, fault);

	return c && c->addr[0] ? c : NULL;
}

static void client(const struct detail *d)
{
	const struct culprit *c = known_client(d, d->p->what);

	if (c)
		culprit_text(c, d->out, d->size);
}

static void client_address(const struct detail *d)
{
	const struct culprit *c = known_client(d, d->p->what);

	if (c)
		WRITE(d, "%s", c->addr);
}

static void client_command(const struct detail *d)
{
	const struct culprit *c = known_client(d, d->p->what);

	if (c)
		WRITE(d, "%s", c->command);
}

static void client_monitors(const struct detail *d)
{
	const struct culprit *c = known_client(d, d->p->what);

	if (c && strcmp(c->command, "monitor") == 0)
		WRITE(d, "MONITOR");
}

static void sentinels_user(const struct detail *d)
{
	const struct culprit *c = known_client(d, FAULT_NO_HELLO);

	if (c)
		WRITE(d, "%s", c->user);
}

/* Writes how a Sentinel's two entries for the node differ. */
static void duplicate_entries(const struct detail *d)
{
	const struct duplicate_entry *e = address_duplicate_of(d->m, d->g, d->n, false);

	if (!e)
		return;
	if (!endpoint_is_set(&e->second))
		WRITE(d, "by name and by address");
	else if (strcmp(e->first.host, e->second.host) == 0)
		WRITE(d, "ports %u and %u", e->first.port, e->second.port);
	else
		WRITE(d, "%s and %s", e->first.host, e->second.host);
}

static void announced_host(const struct detail *d)
{
	if (d->n->member)
		WRITE(d, "%s", d->n->member->own_addr.host);
}

static void listed_host(const struct detail *d)
{
	if (d->n->member)
		WRITE(d, "%s", d->n->member->peer_addr.host);
}

static void host_for_peers(const struct detail *d)
{
	if (d->n->member)
		WRITE(d, "%s", address_for_peers(d->m, d->n).host);
}

static void login_user(const struct detail *d)
{
	const struct culprit *login = culprit_of(d->n, FAULT_WRONG_PASSWORD);

	if (login && strcmp(login->user, UNNAMED_USER) != 0)
		WRITE(d, "%s", login->user);
}

static void denied_command(const struct detail *d)
{
	const char *user = "";
	const char *command = promotion_denied_command(d->n, &user);

	if (command)
		WRITE(d, "%s", command);
}

static void denied_user(const struct detail *d)
{
	const char *user = "";

	if (promotion_denied_command(d->n, &user))
		WRITE(d, "%s", user);
}

/* --- data ------------------------------------------------------------------------------------- */

static void missing_module(const struct detail *d)
{
	struct module_difference module;

	if (modules_find_missing(d->n, d->other, &module))
		WRITE(d, "%s", module.name);
}

/* Writes the node's name if it is up and has replica-priority 0. */
static void zero_priority_replica(const struct detail *d)
{
	if (node_answers(d->n) && !d->n->said_down && d->n->info.priority == 0)
		WRITE(d, "%s", NAME(d, d->n));
}

static void sync_fault(const struct detail *d)
{
	struct replication_fault fault;

	if (replication_fault_of(d->m, d->n, d->now_ms, &fault))
		WRITE(d, "%s", fault.text);
}

static void sync_advice(const struct detail *d)
{
	struct replication_fault fault;

	if (replication_fault_of(d->m, d->n, d->now_ms, &fault))
		WRITE(d, "%s", fault.advice);
}

/* Writes what must be fixed before a full resync, besides what the problem's advice names. */
static void login_fault(const struct detail *d)
{
	struct replication_fault fault;

	if (replication_fault_of(d->m, d->n, d->now_ms, &fault) && fault.is_login)
		WRITE(d, "likely cannot log in");
}

static void dns_name(const struct detail *d)
{
	const char *name = server_dns_name(d->m, d->n);

	if (name)
		WRITE(d, "%s", name);
}

static void last_ip(const struct detail *d)
{
	if (endpoint_is_numeric(&d->n->addr) && !endpoint_is_loopback(&d->n->addr))
		WRITE(d, "%s", d->n->addr.host);
}

static void before_resync(const struct detail *d)
{
	const struct node *master = d->other ? d->other : model_node(d->m, d->n->upstream_id);
	enum resync_obstacle advised = OBSTACLE_NONE;
	char remedy[RESYNC_REMEDY_BYTES];

	if (d->p->kind == PROBLEM_DATABASES_FEW)
		advised = OBSTACLE_DATABASES;
	else if (d->p->kind == PROBLEM_SKIPS_COMMANDS)
		advised = OBSTACLE_VERSION;
	resync_check(d->n, master, advised, remedy);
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

static void candidate_flaw(const struct detail *d)
{
	struct successor s;

	successor_of(d->m, d->g, d->n, false, &s);
	WRITE(d, "%s", s.text);
}

static void candidate_harm(const struct detail *d)
{
	struct successor s;

	successor_of(d->m, d->g, d->n, false, &s);
	WRITE(d, "%s", s.harm);
}

static void candidate_remedy(const struct detail *d)
{
	struct successor s;

	successor_of(d->m, d->g, d->n, false, &s);
	WRITE(d, "%s", s.remedy);
}

static void missing_keys(const struct detail *d)
{
	struct successor s;

	if (successor_lacks_keys(d->m, d->g, d->n, &s))
		WRITE(d, "%s", s.text);
}

static void missing_keys_remedy(const struct detail *d)
{
	struct successor s;

	if (successor_lacks_keys(d->m, d->g, d->n, &s))
		WRITE(d, "%s", s.remedy);
}

static void restart_cause(const struct detail *d)
{
	if (d->n->restart_cause == RESTART_LOADING)
		WRITE(d, "it is killed while it loads its data");
	else if (d->n->restart_cause == RESTART_DISK)
		WRITE(d, "it cannot write to its disk");
}

static void restart_remedy(const struct detail *d)
{
	if (d->n->restart_cause == RESTART_LOADING)
		WRITE(d, "give its health check more time");
	else if (d->n->restart_cause == RESTART_DISK)
		WRITE(d, "make room on its disk");
	else
		WRITE(d, "find out what kills it");
}

static void failed_saves(const struct detail *d)
{
	const struct streak *s = &d->n->failed_saves;
	char took[UNITS_BYTES];

	if (s->count > 1 && streak_is_active(s, SAVES_GAP_MS, d->now_ms))
		WRITE(d, "%lld saves failed in %s", (long long)s->count,
		      units_age(s->last_ms - s->first_ms, took));
}

static void loss_text(const struct detail *d)
{
	struct data_loss loss;

	if (data_loss_of(d->m, d->g, d->now_ms, &loss))
		WRITE(d, "%s", loss.text);
}

static void loss_summary(const struct detail *d)
{
	struct data_loss loss;

	if (data_loss_of(d->m, d->g, d->now_ms, &loss))
		WRITE(d, "%s", loss.summary);
}

static void kept_writes(const struct detail *d)
{
	const struct kept_writes *k = group_data_state(d->g).kept;

	if (k)
		lost_writes_text(&k->facts, k->old_master, d->out);
}

static void kept_advice(const struct detail *d)
{
	lost_writes_advice(d->s, d->g, d->out, d->size);
}

/* --- a second master -------------------------------------------------------------------------- */

/* Returns why the Sentinels have not demoted the second master; NULL if they are about to. */
static const char *why_not_demoted(const struct detail *d)
{
	const struct member_view *v = group_replica_answering(d->m, d->g, d->n->id);
	const struct root_cause *cause = root_cause_of_node(d->m, d->n);
	bool late = d->p->since_ms != 0 && d->now_ms - d->p->since_ms > SENTINEL_DEMOTION_MS;
	bool is_cut_off = cause && cause->kind < ROOT_LINK_BLOCKED;
	bool is_flagged = v && (v->facts.flags & (SFLAG_S_DOWN | SFLAG_DISCONNECTED));

	if (group_sentinels_reachable(d->m, d->g) == 0 && !group_sentinels_reject_us(d->m, d->g))
		return "no Sentinel is up to stop it";
	if (v && v->facts.addr_digest == 0)
		return "the Sentinels cannot resolve its name";
	if (is_cut_off || (is_flagged && (late || d->p->since_ms == 0)))
		return "the Sentinels do not reach it";
	return late ? "the Sentinels have not stopped it" : NULL;
}

static void demotion_status(const struct detail *d)
{
	const char *why = why_not_demoted(d);

	if (d->d->kind != KIND_SENTINEL)
		return;
	if (why)
		WRITE(d, "%s", why);
	else if (d->p->kind == PROBLEM_SECOND_MASTER_REFUSES)
		WRITE(d, "the Sentinels demote the other within 20 s");
	else
		WRITE(d, "the Sentinels stop it within 20 s");
}

/* Writes "paused" while a backup has paused the server's writes. */
static void backup_pause(const struct detail *d)
{
	if (d->n->copy.paused_ms != 0)
		WRITE(d, "paused");
}

/* Writes " is back and" if redoubt reconnected to the old master after the promotion. */
static void has_returned(const struct detail *d)
{
	const struct failover_record *f = failover_latest(d->m, d->g);
	int64_t promoted_ms = f ? f->step_ms[STEP_ROLE_MASTER] : 0;

	if (promoted_ms != 0 && d->n->link.since_ms > promoted_ms + 2000)
		WRITE(d, " is back and");
}

/* --- a master and its Sentinels --------------------------------------------------------------- */

static void master_name(const struct detail *d)
{
	problem_node_name(d->s, model_node(d->m, d->g->master_id), d->out);
}

static void second_or_old(const struct detail *d)
{
	bool is_master_down = node_is_down(d->m, model_node(d->m, d->g->master_id));

	WRITE(d, is_master_down ? "an old" : "a second");
}

static void failover_phase(const struct detail *d)
{
	group_failover_text(d->g, d->now_ms, d->out, d->size);
}

static void rival_address(const struct detail *d)
{
	problem_shorten_addresses(d->s, d->g->rival_addr, d->out, d->size);
}

static void rival_name(const struct detail *d)
{
	WRITE(d, "%s", d->g->rival_name);
}

static void probe_error(const struct detail *d)
{
	const struct probe_outage *o = probe_outage_now(d->g);

	if (o)
		WRITE(d, "%s", o->reason);
}

static void replacement(const struct detail *d)
{
	if (sentinels_may_replace_master(d->m, d->g))
		WRITE(d, "they will replace it");
}

static void undiscoverable(const struct detail *d)
{
	if (sentinels_hide_master(d->m, d->g))
		WRITE(d, "clients cannot find the master");
}

static void ckquorum(const struct detail *d)
{
	const struct sentinel_view *v = group_view_of(d->m, d->g, d->p->node_id);
	char words[CKQUORUM_WORDS_BYTES];

	if (v)
		WRITE(d, "%s", ckquorum_words(&v->ckquorum, words));
}

static void agreement(const struct detail *d)
{
	struct agreement a;

	agreement_of(d->m, d->g, d->now_ms, &a);
	problem_shorten_addresses(d->s, a.text, d->out, d->size);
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
	struct failover_state s;

	group_failover_outlook(d->m, d->g, d->now_ms, &s);
	WRITE(d, "%s", s.blocker ? s.blocker->text : "the Sentinels do not agree");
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

/* Writes why the cluster is down, if known. */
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

static void bus_peer(const struct detail *d)
{
	char addr[ENDPOINT_TEXT_BYTES];
	struct bus_fault fault;

	if (bus_fault_of(d->m, d->d, &fault) && fault.peer)
		problem_shorten_addresses(d->s, endpoint_format(fault.peer, addr), d->out, d->size);
}

static void bus_versions(const struct detail *d)
{
	const struct node *newer;

	if (bus_outdated_node(d->m, d->d, &newer))
		WRITE(d, BUS_VERSIONS_ADVICE);
}

static void migration_error(const struct detail *d)
{
	const struct cluster *c = d->d->cluster;

	if (c && (uint64_t)d->p->needed < c->migration_count)
		WRITE(d, "%s", c->migrations[d->p->needed].message);
}

static void failover_mode(const struct detail *d)
{
	if (d->p->what != CLUSTER_SAFE)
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

static const struct placeholder {
	const char *word;
	void (*write)(const struct detail *);
	unsigned needs;
} details[] = {
    {"reason", link_error, NODE},
    {"event reason", event_link_error, NODE},
    {"denied", refused_request, NODE},
    {"link", link_state, NODE},
    {"kind of", kind_of_server, NODE},
    {"witness", witness, NODE},
    {"options", connect_options, NODE},
    {"next options", next_connect_options, NODE},
    {"accepted", accepted_before, NODE},
    {"former", former_master, NODE},
    {"progress", progress, NODE},
    {"hung", not_responding, NODE},
    {"down or lost", down_or_lost, NODE},
    {"stalled", stalled_node, NODE},
    {"silence", cause_of_silence, NODE},
    {"reported", reported_phase, NODE},
    {"reporters", reporters, 0},
    {"version", version, NODE},
    {"other version", other_version, OTHER},
    {"waited", waited, NODE},
    {"way", map_hint, NODE},
    {"out of reach", out_of_reach, 0},
    {"refusal", refusal_reason, NODE},
    {"cure", refusal_advice, NODE},
    {"what waits", paused_commands, NODE},
    {"client", client, NODE},
    {"client address", client_address, NODE},
    {"its command", client_command, NODE},
    {"monitor", client_monitors, NODE},
    {"their user", sentinels_user, NODE},
    {"entries", duplicate_entries, NODE | GROUP},
    {"own host", announced_host, NODE},
    {"real host", listed_host, NODE},
    {"new host", host_for_peers, NODE},
    {"login user", login_user, NODE},
    {"denied command", denied_command, NODE},
    {"denied user", denied_user, NODE},
    {"module", missing_module, NODE | OTHER},
    {"barred", zero_priority_replica, NODE},
    {"sync", sync_fault, NODE},
    {"sync advice", sync_advice, NODE},
    {"before resync", before_resync, NODE},
    {"login fault", login_fault, NODE},
    {"dns name", dns_name, NODE},
    {"last ip", last_ip, NODE},
    {"network", network_cause, 0},
    {"its flaw", candidate_flaw, NODE | GROUP},
    {"harm", candidate_harm, NODE | GROUP},
    {"its cure", candidate_remedy, NODE | GROUP},
    {"missing keys", missing_keys, NODE | GROUP},
    {"cure of that", missing_keys_remedy, NODE | GROUP},
    {"why it ends", restart_cause, NODE},
    {"what keeps it up", restart_remedy, NODE},
    {"failed saves", failed_saves, NODE},
    {"loss", loss_text, GROUP},
    {"lost", loss_summary, GROUP},
    {"kept writes", kept_writes, GROUP},
    {"kept advice", kept_advice, GROUP},
    {"stopper", demotion_status, NODE | GROUP},
    {"back", has_returned, NODE | GROUP},
    {"paused", backup_pause, NODE},
    {"master", master_name, GROUP},
    {"second or old", second_or_old, GROUP},
    {"phase", failover_phase, GROUP},
    {"rival", rival_address, GROUP},
    {"rival name", rival_name, GROUP},
    {"probe", probe_error, GROUP},
    {"replacement", replacement, GROUP},
    {"undiscoverable", undiscoverable, GROUP},
    {"ckquorum", ckquorum, GROUP},
    {"agreement", agreement, GROUP},
    {"are down", are_down, GROUP},
    {"why", why_no_failover, GROUP},
    {"owner", failed_owner, 0},
    {"cause", cluster_cause, 0},
    {"bus peer", bus_peer, 0},
    {"bus versions", bus_versions, 0},
    {"migration error", migration_error, 0},
    {"form", failover_mode, 0},
    {"half-open slot", half_open_slot, 0},
    {"doubt", dissent, 0},
    {"bound", lag_bound, 0},
};

static const struct placeholder *find_placeholder(const char *word)
{
	for (size_t i = 0; i < sizeof(details) / sizeof(details[0]); i++)
		if (details[i].word[0] == word[0] && strcmp(details[i].word, word) == 0)
			return &details[i];
	return NULL;
}

static bool has_objects(const struct detail *d, unsigned needs)
{
	if ((needs & NODE) && !d->n)
		return false;
	if ((needs & OTHER) && !d->other)
		return false;
	if ((needs & GROUP) && !d->g)
		return false;
	return d->d != NULL;
}

enum placeholder_result problem_detail_placeholder(const struct format_ctx *s,
						   const struct problem *p, const char *word,
						   char *out, size_t size)
{
	const struct placeholder *placeholder = find_placeholder(word);
	struct detail d = {
	    .s = s, .p = p, .m = s->m, .now_ms = s->now_ms, .out = out, .size = size};

	if (!placeholder)
		return PLACEHOLDER_UNKNOWN;
	if (!s->m)
		return PLACEHOLDER_MISSING;
	d.d = model_deployment(s->m, p->deployment_id);
	d.g = model_group(s->m, p->group_id);
	d.n = model_node(s->m, p->node_id);
	d.other = model_node(s->m, p->other_id);
	if (has_objects(&d, placeholder->needs))
		placeholder->write(&d);
	return out[0] ? PLACEHOLDER_WRITTEN : PLACEHOLDER_MISSING;
}
