/*
 * Follows the role and the outages of each node. An outage begins with the latest time that the
 * lines allow, and ends with the earliest. What a single server saw is reported as its own view.
 * A log can be an excerpt, so the absence of a line is weak evidence.
 */
#include "features/server_logs/apply_logs_private.h"

#include <sys/param.h>

#include "base/text.h"
#include "base/units.h"

#define DETECTION_MS  90000 /* from a failure to its confirmation, with usual timeouts */
#define BRIEF_LOSS_MS 2000  /* a shorter loss of a replication link says nothing about the master */

static const struct log_entry *earlier(const struct log_entry *a, const struct log_entry *b)
{
	return a && (!b || a->at_ms <= b->at_ms) ? a : b;
}

static struct logged_node *writer_of(struct log_replay *r, const struct log_entry *e)
{
	return &r->nodes[r->writer_nodes[e - r->logs->entries]];
}

static void set_state(struct log_replay *r, struct logged_node *n, enum fact_kind kind,
		      const char *text, const struct logged_node *master)
{
	if (n->has_moved && text[0])
		return;
	struct incident_fact *f = log_fact(r, kind, n, r->e, "%s%s%s", text[0] ? n->name : "", text,
					   master ? master->name : "");

	f->master_id = master ? master->id : 0;
	f->may_be_alias = !n->is_listed;
	n->state = kind;
	n->state_fact = r->logs->facts.count;
	n->ends_as_master = kind == IF_MASTER;
}

/* --- outages of masters ----------------------------------------------------------------------- */

static void add_outage(struct log_replay *r, enum fact_kind kind, struct logged_node *n,
		       const struct log_entry *from, int64_t to_ms, bool is_open, const char *what)
{
	char length[UNITS_BYTES], span[2 * UNITS_BYTES] = "";
	bool is_late = from->event == EVENT_SDOWN || from->event == EVENT_ODOWN;
	/* Syslog has whole seconds. */
	int64_t ms = to_ms - from->at_ms -
		     (from->warning >= WARN_OOM_KILL && from->at_ms % 1000 == 0 ? 999 : 0);
	/* By the server's own line, or by a link that its death closed. */
	bool is_dated = kind == IF_CLUSTER_DOWN || from == n->failed_save ||
			from == n->outage.exit || (kind == IF_NO_MASTER && from == n->outage.lost);
	struct incident_fact *f;

	if (ms >= 100) /* a lower limit is rounded down */
		text_format(span, sizeof(span), " for at least %s",
			    units_duration(ms - ms % (ms < 10000 ? 100 : 1000), length));
	f = log_fact(r, kind, n, from, "%s%s%s%s", what, span,
		     !span[0]                                            ? ""
		     : is_late                                           ? " plus down-after"
		     : from->kind == LOG_FAIL || from->kind == LOG_PFAIL ? " plus the node timeout"
									 : "",
		     is_open ? ", end not known" : "");
	f->to_ms = to_ms > from->at_ms ? to_ms : from->at_ms;
	f->repeats = 0;
	f->is_open = is_open;
	f->time = is_dated ? TIME_SEEN : TIME_OR_EARLIER;
}

static void add_suspicion(struct log_replay *r, struct logged_node *n, const struct log_entry *from,
			  int64_t to_ms, bool is_open)
{
	char what[SENTENCE_BYTES];

	if (!from || !n->is_master || from->kind == LOG_PFAIL)
		return;
	if (from->kind != LOG_SENTINEL_EVENT && !n->outage.refused && !n->outage.retry &&
	    (is_open || to_ms - from->at_ms < BRIEF_LOSS_MS))
		return;
	text_format(what, sizeof(what),
		    from->kind == LOG_SENTINEL_EVENT ? "Sentinel %s saw master %s as down"
						     : "replica %s could not reach master %s",
		    writer_of(r, from)->name, n->name);
	add_outage(r, IF_SUSPECTED, n, from, to_ms, is_open, what);
}

/* The node's own later lines can replace this cause. */
static void add_cause(struct log_replay *r, struct logged_node *n, const struct log_entry *from)
{
	if ((n->failed_save || n->outage.follows_failed_save) && !n->outage.refused)
		return;
	if (n->outage.refused) {
		log_fact(r, IF_MASTER_FAULT, n, n->outage.refused,
			 "%s refused connections: not running, or blocked", n->name)
		    ->repeats = 0;
	} else if (n->outage.odown || (n->outage.sdown && n->outage.sdown->kind != LOG_PFAIL)) {
		log_fact(r, IF_MASTER_FAULT, n, from, "not known why %s was reported down", n->name)
		    ->repeats = 0;
	} else {
		return;
	}
	n->cause_fact = r->logs->facts.count;
}

static const struct log_entry *first_sign(const struct logged_outage *o)
{
	return earlier(earlier(earlier(o->lost, o->refused), earlier(o->sdown, o->odown)),
		       o->retry);
}

enum ending { BY_RETURN, BY_PROMOTION, NOT_LOGGED };

/* Returns the first line from which on the process is known not to have run, or NULL. */
static const struct log_entry *death_of(const struct logged_outage *o)
{
	bool is_one_event =
	    o->lost && o->refused && o->refused->at_ms - o->lost->at_ms <= TOGETHER_MS;

	if (o->exit || !o->restart)
		return o->exit;
	return is_one_event ? earlier(o->lost, o->refused) : earlier(o->refused, o->restart);
}

static void end_outage(struct log_replay *r, struct logged_node *n, int64_t to_ms, enum ending how)
{
	const struct logged_outage *o = &n->outage;
	const struct log_entry *death = death_of(o), *sign = first_sign(o);
	bool is_agreed = o->odown || (how == BY_PROMOTION && (o->sdown || o->refused));
	bool is_dead = death && (!sign || death->at_ms - sign->at_ms <= BRIEF_LOSS_MS);
	char what[SENTENCE_BYTES];

	if (!n->is_master || (!sign && !death) || o->is_reported)
		return;
	n->outage.is_reported = true;
	log_fact_withdraw(r, &n->down_fact);
	/* The writes that it had from its predecessor can be lost with it. */
	if (n->kept_fact != 0 &&
	    earlier(sign, death)->at_ms - r->logs->facts.items[n->kept_fact - 1].from_ms <
		INCIDENT_GAP_MS &&
	    (death || is_agreed))
		log_fact_withdraw(r, &n->kept_fact);
	if (!death)
		add_cause(r, n, sign);
	/* A replica logs every retry, so a long silence means that lines are missing. */
	if (!death && !o->sdown && !o->odown && to_ms - o->seen_ms > INCIDENT_GAP_MS) {
		to_ms = o->seen_ms;
		how = NOT_LOGGED;
	}
	if (!sign && how == NOT_LOGGED && death->kind == LOG_SHUTDOWN && !n->stopped) {
		log_fact(r, IF_SUSPECTED, n, death,
			 "master %s began to shut down; its exit is not logged", n->name)
		    ->is_open = true;
		return;
	}
	/* Clients on its side of a partition may still have reached it. Sentinels also flag a master
	 * that answers PING with an error, as each does after a failed save. */
	if (!is_dead && is_agreed && (o->refused || !o->follows_failed_save)) {
		bool may_answer = r->default_kind == KIND_SENTINEL && !o->refused;

		text_format(what, sizeof(what), "master %s was down%s or unreachable", n->name,
			    may_answer ? ", returning errors" : "");
		add_outage(r, IF_UNREACHABLE, n, sign, to_ms, how == NOT_LOGGED, what);
		return;
	}
	if (!is_dead)
		add_suspicion(r, n, o->sdown && !o->refused ? o->sdown : sign, to_ms,
			      how == NOT_LOGGED);
	text_format(what, sizeof(what), "master %s was down", n->name);
	if (death && death == o->restart && to_ms - death->at_ms < BRIEF_LOSS_MS)
		log_fact(r, IF_NO_MASTER, n, death, "%s before its restart, not known for how long",
			 what)
		    ->time = TIME_OR_EARLIER;
	else if (death)
		add_outage(r, IF_NO_MASTER, n, death, to_ms, how == NOT_LOGGED, what);
}

/* A failed snapshot blocks writes only with save points and stop-writes-on-bgsave-error. */
static void end_refusal(struct log_replay *r, struct logged_node *n, int64_t to_ms, bool is_open)
{
	bool is_certain = n->failed_save && n->failed_save->warning == WARN_AOF_WRITE;
	char what[SENTENCE_BYTES];

	if (!n->failed_save)
		return;
	text_format(what, sizeof(what), "master %s %s", n->name,
		    is_certain ? "refused writes"
			       : "may have refused writes (stop-writes-on-bgsave-error), as it "
				 "had no successful save");
	add_outage(r, is_certain ? IF_REFUSED : IF_SUSPECTED, n, n->failed_save, to_ms, is_open,
		   what);
	n->failed_save = NULL;
}

void log_outages_replace(struct log_replay *r, uint32_t old_id, uint32_t new_id)
{
	struct logged_node *old = &r->nodes[old_id], *next = &r->nodes[new_id];

	if (old_id != 0 && new_id != 0 && r->default_kind != KIND_CLUSTER)
		next->origin_id = old->origin_id = old->origin_id != 0 ? old->origin_id : old_id;
	/* REPLICAOF NO ONE leaves a healthy master in service. */
	if (old_id != 0 && log_is_manual(r->e) && !first_sign(&old->outage) && !old->outage.exit) {
		old->replacement = r->e;
		if (old->state == IF_MASTER)
			set_state(r, old, IF_STATE,
				  " was master before; its later state is not known", NULL);
	} else if (old_id != 0 && old != next && (!old->replacement || old->is_master)) {
		old->is_master = true;
		end_outage(r, old, r->e->at_ms, BY_PROMOTION);
		end_refusal(r, old, r->e->at_ms, false);
		old->is_master = false;
		old->replacement = r->e;
		if (old->state == IF_DOWN && !old->outage.exit && !old->outage.odown)
			set_state(r, old, IF_DOWN, " was last reported down", NULL);
		else if (old->state == IF_MASTER)
			set_state(r, old, IF_STATE, " was replaced; its demotion is not logged",
				  NULL);
	}
	if (new_id == 0 || (next->is_master && next->state == IF_MASTER))
		return;
	next->is_master = true;
	next->replacement = NULL;
	if (!next->outage.exit) {
		next->outage = (struct logged_outage){0};
		set_state(r, next, IF_MASTER, " is master", NULL);
	}
}

/* --- what other servers saw ------------------------------------------------------------------- */

/* For SENTINEL FAILOVER, Valkey flags the master without +sdown, and clears that with -sdown. */
static bool leads_requested_failover(const struct log_replay *r)
{
	const struct failover_record *f;

	for (size_t age = 0; (f = failover_recent(r->m, age)); age++)
		if (!f->over && f->leader_id == r->self->id && f->step_ms[STEP_ODOWN] == 0)
			return true;
	return false;
}

/* A log can begin during an outage. */
static void note_missed_beginning(struct log_replay *r, struct logged_node *n)
{
	if (n->back || n->last || n->state == IF_DOWN || first_sign(&n->outage) ||
	    leads_requested_failover(r))
		return;
	log_fact(r, IF_SUSPECTED, n, r->e, "master %s had been reported down, not known since when",
		 n->name)
	    ->time = TIME_OR_EARLIER;
	n->state = IF_DOWN;
}

static void note_up(struct log_replay *r, struct logged_node *n)
{
	const struct log_entry *end = n->outage.exit ? n->outage.exit : n->stopped;
	const struct log_writer *w = end ? &r->logs->writers[end->writer] : NULL;

	/* If its own log continues, that dates its return. */
	if (end &&
	    (r->e->at_ms - end->at_ms < BRIEF_LOSS_MS || w->last_ms + w->shift_ms > r->e->at_ms))
		return;
	/* A master that returns without its slots was replaced, at an unknown time. */
	if (r->e->kind == LOG_FAIL_OVER && r->e->number == 0 && n->outage.odown) {
		end_outage(r, n, n->outage.seen_ms, NOT_LOGGED);
		n->is_master = false;
	}
	if (n->is_master && ((r->e->event == EVENT_SDOWN_OVER && r->e->about == ROLE_MASTER) ||
			     (r->e->kind == LOG_FAIL_OVER && r->e->number == 1)))
		note_missed_beginning(r, n);
	end_outage(r, n, r->e->at_ms, BY_RETURN);
	n->down_fact = 0;
	n->back = r->e;
	if (n->state == IF_DOWN)
		set_state(r, n, n->is_master ? IF_MASTER : IF_STATE,
			  n->is_master ? " is master" : " was reachable again", NULL);
	n->outage = (struct logged_outage){0};
}

/* An observer keeps its view for as long as its process is known to have run. */
static int64_t held_until(struct log_replay *r, const struct log_entry *sign)
{
	const struct log_writer *w = &r->logs->writers[sign->writer];
	const struct log_entry *start = writer_of(r, sign)->start;
	int64_t last_ms = start && start > sign ? sign->at_ms : w->last_ms + w->shift_ms;

	return last_ms < r->e->at_ms ? last_ms : r->e->at_ms;
}

/* A sign that the other observers did not share may be about the observer, not about the node. */
static void drop_if_older(struct log_replay *r, struct logged_node *n,
			  const struct log_entry **sign, int64_t ms)
{
	if (!*sign || r->e->at_ms - (*sign)->at_ms <= ms)
		return;
	if (sign == &n->outage.sdown && !n->outage.exit && !n->outage.refused)
		add_suspicion(r, n, *sign, held_until(r, *sign), false);
	*sign = NULL;
}

static void note_down(struct log_replay *r, struct logged_node *n, const struct log_entry **sign)
{
	struct logged_outage *o = &n->outage;
	const struct log_entry *e = r->e;

	if (!o->odown && sign == &o->lost && e->kind == LOG_MASTER_LOST && !o->sdown) {
		drop_if_older(r, n, &o->lost, TOGETHER_MS);
		drop_if_older(r, n, &o->refused, TOGETHER_MS);
		drop_if_older(r, n, &o->retry, TOGETHER_MS);
	} else if (!o->odown && (sign == &o->sdown || sign == &o->odown)) {
		drop_if_older(r, n, &o->sdown,
			      sign == &o->sdown ? TOGETHER_MS + LOG_SKEW_MS : DETECTION_MS);
		drop_if_older(r, n, &o->retry, DETECTION_MS);
		if (!o->refused)
			drop_if_older(r, n, &o->lost, DETECTION_MS);
	}
	if (!*sign)
		*sign = e;
	if (e->at_ms + e->span_ms > o->seen_ms)
		o->seen_ms = e->at_ms + e->span_ms;
}

static void note_report(struct log_replay *r, struct logged_node *n, bool is_agreed)
{
	const struct logged_node *self = &r->nodes[r->self->id];
	bool is_new = !n->outage.odown && (is_agreed || !n->outage.sdown);

	/* A Sentinel that takes this master for a replica sends it no clients: no outage. */
	if (n->is_master && r->e->about == ROLE_REPLICA) {
		log_fact(r, IF_SYMPTOM, n, r->e, "%s: reported down", n->name)->is_lost_server =
		    true;
		set_state(r, n, IF_DOWN, " was last reported down", NULL);
		return;
	}
	note_down(r, n, is_agreed ? &n->outage.odown : &n->outage.sdown);
	n->outage.follows_failed_save |= n->failed_save && r->e->kind == LOG_SENTINEL_EVENT;
	if (r->e->kind == LOG_PFAIL || n->outage.exit)
		return;
	/* A takeover can restore the majority that then confirms the failure. */
	if (is_agreed && !n->is_master && n->replacement && n->replacement->kind == LOG_TAKEOVER &&
	    r->e->at_ms - n->replacement->at_ms <= TOGETHER_MS) {
		n->is_master = true;
		end_outage(r, n, n->replacement->at_ms, BY_PROMOTION);
		n->is_master = false;
	}
	if (r->e->about == ROLE_SENTINEL && self != n && self->outage.sdown &&
	    writer_of(r, self->outage.sdown) == n &&
	    r->e->at_ms - self->outage.sdown->at_ms <= TOGETHER_MS)
		log_fact(
		    r, IF_FAULT, n, r->e,
		    "a network partition or stalls: Sentinels %s and %s saw each other as down",
		    self->name, n->name);
	/* A Sentinel flags a master that has reported the replica role for too long. */
	if (r->e->event == EVENT_SDOWN && r->e->about == ROLE_MASTER && !n->is_master && n->last &&
	    n->last->role == ROLE_REPLICA)
		log_fact(
		    r, IF_SUSPECTED, n, r->e,
		    "Sentinel %s sent clients to %s, which was a replica; not known for how long",
		    self->name, n->name);
	if (is_new && !n->is_master && (!n->replacement || (n->back && n->back > n->replacement))) {
		log_fact(r, IF_SYMPTOM, n, r->e, "%s%s: reported down",
			 r->e->about == ROLE_SENTINEL  ? "Sentinel "
			 : r->e->about == ROLE_REPLICA ? "replica "
						       : "",
			 n->name)
		    ->is_lost_server = true;
		n->down_fact = r->logs->facts.count;
	}
	if (n->is_master && !n->outage.odown)
		set_state(r, n, IF_STATE,
			  " was last reported down; not known whether a quorum agreed", NULL);
	else if (n->state != IF_DOWN || is_new)
		set_state(r, n, IF_DOWN, " was last reported down", NULL);
	n->state = IF_DOWN;
}

static void note_replica(struct log_replay *r, struct logged_node *replica,
			 struct logged_node *master)
{
	replica->is_master = false;
	replica->is_listed |= r->e->kind != LOG_SYNCED;
	set_state(r, replica, IF_REPLICA, master ? " replicates from " : " synced with its master",
		  master);
	if (master && master->is_master && (master->state != IF_DOWN || !master->outage.exit))
		set_state(r, master, IF_MASTER, " is master", NULL);
}

/* A node's own log overrides this, and so does a failover of which the writer is unaware. */
static void assume_master(struct logged_node *n)
{
	n->is_master |= !n->replacement && (!n->last || n->last->role != ROLE_REPLICA);
}

/* A Sentinel that restarts, or stops monitoring, never logs the end of an outage. */
static void forget_report(struct log_replay *r, struct logged_node *n)
{
	const struct logged_node *self = &r->nodes[r->self->id];
	const struct log_entry *sign = first_sign(&n->outage);

	if (r->e->event == EVENT_MONITOR &&
	    !(sign && writer_of(r, sign) == self && self->start && self->start > sign))
		return;
	end_outage(r, n, r->e->event == EVENT_MONITOR ? self->previous_ms : r->e->at_ms,
		   NOT_LOGGED);
	n->outage = (struct logged_outage){0};
	n->back = r->e;
	set_state(r, n, IF_STATE, "", NULL);
}

/* A requested failover needs no election, and is refused without a replica to promote. */
static bool implies_odown(const struct log_entry *e, const struct logged_node *n)
{
	return (e->event == EVENT_ABORT_NOT_ELECTED || e->event == EVENT_ABORT_NO_GOOD_SLAVE) &&
	       n->is_master && !n->back && !n->start && !n->outage.odown;
}

/* True if the line names another master than n, which has no log of its own. */
static bool is_replaced_unlogged(const struct log_replay *r, const struct logged_node *n)
{
	return n->is_master && !n->last && r->master && r->master->id != n->id &&
	       !r->nodes[r->master->id].replacement;
}

/* If a Sentinel names another master without +switch-master, the lines of a failover are missing. */
static void note_named_master(struct log_replay *r, struct logged_node *self)
{
	struct logged_node *old = &r->nodes[self->named_id];

	self->named_id = r->master->id;
	if (r->e->event == EVENT_SWITCH_MASTER || r->e->event == EVENT_MONITOR ||
	    !is_replaced_unlogged(r, old) ||
	    model_node(r->m, old->id)->group_id != r->master->group_id)
		return;
	end_outage(r, old, old->outage.seen_ms, NOT_LOGGED);
	old->is_master = false;
	if (old->state == IF_MASTER)
		set_state(r, old, IF_STATE, "", NULL);
}

/* Returns NULL if the last logged promotion belongs to another failover. */
static struct logged_node *promoted_node(struct log_replay *r)
{
	const struct node *n = model_node(r->m, r->promoted_id);

	return n && n != r->master && n != r->about && n->group_id == r->about->group_id
		   ? &r->nodes[n->id]
		   : NULL;
}

static void read_about(struct log_replay *r, struct logged_node *n)
{
	const struct log_entry *e = r->e;
	const struct logged_outage *o = &n->outage;

	if (e->kind == LOG_CONNECTING && n->replacement && n->replacement->writer == e->writer)
		n->replacement = NULL; /* the promotion is undone */
	if ((e->about == ROLE_MASTER && e->event != EVENT_SWITCH_MASTER) ||
	    e->kind == LOG_CONNECTING || (e->kind == LOG_FAIL_OVER && e->number == 1))
		assume_master(n);
	/* The lines about its failover are missing. */
	if (e->about == ROLE_REPLICA && is_replaced_unlogged(r, n) && (o->sdown || o->odown)) {
		end_outage(r, n, o->seen_ms, NOT_LOGGED);
		n->is_master = false;
	}
	if (e->kind == LOG_MASTER_LOST)
		note_down(r, n, &n->outage.lost);
	else if (e->kind == LOG_PFAIL || e->event == EVENT_SDOWN)
		note_report(r, n, false);
	else if (e->kind == LOG_FAIL || e->event == EVENT_ODOWN || implies_odown(e, n))
		note_report(r, n, true);
	else if (e->event == EVENT_ODOWN_OVER)
		note_missed_beginning(r, n);
	else if (e->event == EVENT_SLAVE_RECONF_DONE)
		note_replica(r, n, promoted_node(r));
	else if (e->kind == LOG_SERVED || e->kind == LOG_SERVES_PARTIAL)
		note_replica(r, n, &r->nodes[r->self->id]);
	/* A Sentinel forgets its flags when it switches masters, so -sdown can be missing. */
	else if (e->kind == LOG_FAIL_OVER || e->event == EVENT_SDOWN_OVER ||
		 e->event == EVENT_CONVERT_TO_SLAVE || (e->kind == LOG_REPLICA_ASKS && o->sdown))
		note_up(r, n);
	if (e->warning == WARN_REPLICA_LOST && n->state == IF_REPLICA && !n->last)
		set_state(r, n, IF_STATE, "", NULL);
	if (e->event == EVENT_PROMOTED_SLAVE)
		r->promoted_id = n->id;
	if ((e->event == EVENT_MONITOR || e->event == EVENT_UNMONITOR) && !n->last)
		forget_report(r, n);
	if (e->event == EVENT_CONVERT_TO_SLAVE && !n->last)
		set_state(r, n, IF_STATE, "", NULL);
}

static void read_link(struct log_replay *r, struct logged_node *self, struct logged_node *master)
{
	enum warning_effect effect = log_warning_effect(r->e->warning);
	enum log_kind kind = r->e->kind;
	bool shows_sync = kind == LOG_SYNC_REQUEST || kind == LOG_SYNCED;
	/* A dying master resets one replica's handshake while it refuses another's connection. */
	bool may_be_dying = r->e->warning != WARN_AUTH && master && master->outage.lost &&
			    r->e->at_ms - master->outage.lost->at_ms <= TOGETHER_MS + LOG_SKEW_MS;
	bool has_replied = effect == IMPLIES_NO_SYNC && !may_be_dying;

	if (master && kind == LOG_REFUSED)
		note_down(r, master, &master->outage.refused);
	else if (kind == LOG_REFUSED)
		log_fact(r, IF_LINK, self, r->e, "the master of %s refused connections",
			 self->name);
	else if (master && effect == IMPLIES_NO_LINK)
		note_down(r, master, &master->outage.retry);
	/* The Sentinels can lose a master that its replicas still reach. */
	else if (master && !master->outage.sdown && !master->outage.odown &&
		 !master->outage.restart && (shows_sync || has_replied))
		note_up(r, master);
	if (kind == LOG_SYNCED)
		note_replica(r, self, master);
	else if (kind == LOG_CONNECTING || kind == LOG_REPLICAOF)
		set_state(r, self, IF_UNLINKED, " was last connecting to ",
			  r->about ? &r->nodes[r->about->id] : NULL);
	else if (self->state != IF_UNLINKED &&
		 ((kind == LOG_MASTER_LOST && r->e->number == 0) || kind == LOG_REFUSED ||
		  effect == IMPLIES_NO_LINK || effect == IMPLIES_NO_SYNC))
		set_state(r, self, IF_UNLINKED, " has no link to its master", NULL);
}

/* --- a node's own lines ----------------------------------------------------------------------- */

static void end_cluster_down(struct log_replay *r, struct logged_node *n, int64_t to_ms,
			     bool is_open)
{
	if (!n->cluster_down)
		return;
	r->cluster_views[n->cluster_down - r->logs->entries].to_ms = to_ms;
	r->cluster_views[n->cluster_down - r->logs->entries].is_open = is_open;
	n->cluster_down = NULL;
}

/* Each node has its own cluster state. Views that overlap become one outage. Its length is that of the longest view, which one clock has measured. */
static void add_cluster_outage(struct log_replay *r, size_t first)
{
	const struct log_entry *e = r->logs->entries;
	bool is_open = r->cluster_views[first].is_open;
	int64_t to_ms = e[first].at_ms, longest_ms = 0;
	size_t nodes = 0, longest = first;
	char what[SENTENCE_BYTES];

	for (size_t i = first;
	     i < r->logs->count &&
	     e[i].at_ms <= (is_open ? e[first].at_ms + DETECTION_MS : to_ms + TOGETHER_MS);
	     i++) {
		int64_t end_ms = r->cluster_views[i].to_ms;

		if (end_ms == 0 || r->cluster_views[i].is_open != is_open)
			continue;
		r->cluster_views[i].to_ms = 0;
		nodes += writer_of(r, e + i)->cluster_outage != first + 1;
		writer_of(r, e + i)->cluster_outage = first + 1;
		longest = end_ms - e[i].at_ms > longest_ms ? i : longest;
		longest_ms = MAX(longest_ms, end_ms - e[i].at_ms);
		to_ms = MAX(to_ms, end_ms);
	}
	e += longest;
	if (nodes == 1)
		text_format(what, sizeof(what), "cluster down on %s", writer_of(r, e)->name);
	else
		text_format(what, sizeof(what), "cluster down on %zu nodes%s", nodes,
			    longest_ms > 0 ? ", on one" : "");
	add_outage(r, IF_CLUSTER_DOWN, writer_of(r, e), e, e->at_ms + longest_ms, is_open, what);
	r->logs->facts.items[r->logs->facts.count - 1].from_ms = r->logs->entries[first].at_ms;
	r->logs->facts.items[r->logs->facts.count - 1].to_ms = to_ms;
}

static void end_own_outages(struct log_replay *r, struct logged_node *n)
{
	end_refusal(r, n, n->last_ms, true);
	end_cluster_down(r, n, n->last_ms, true);
}

/* They synced with an earlier process. */
static void forget_replicas(struct log_replay *r, const struct logged_node *master)
{
	for (struct logged_node *n = r->nodes; n <= r->nodes + LOG_NODES_MAX; n++)
		if (n->state == IF_REPLICA &&
		    r->logs->facts.items[n->state_fact - 1].master_id == master->id)
			set_state(r, n, IF_STATE, "", NULL);
}

static void note_ready(struct log_replay *r, struct logged_node *n)
{
	n->outage.exit = n->stopped;
	end_outage(r, n, r->e->at_ms, BY_RETURN);
	if (n->cause_fact != 0)
		log_fact_replace(
		    r,
		    log_fact(r, IF_MASTER_FAULT, n, n->start ? n->start : r->e,
			     "not known why %s stopped: its log begins with the restart", n->name),
		    &n->cause_fact);
	n->outage = (struct logged_outage){0};
	n->stopped = NULL;
	/* Every cluster node starts with a master's letter. */
	if (!r->logs->writers[r->e->writer].is_cluster && r->e->role != ROLE_UNKNOWN)
		n->is_master = r->e->role == ROLE_MASTER && !n->replacement;
	if (n->is_master)
		set_state(r, n, IF_MASTER, " is master", NULL);
	else
		set_state(r, n, IF_STATE,
			  r->e->role == ROLE_MASTER && n->replacement
			      ? " was replaced, but runs as master"
			      : "",
			  NULL);
	n->ends_as_master |= r->e->role == ROLE_MASTER;
}

/* At loglevel warning, no line shows that the server became ready. */
static void end_outage_at_start(struct log_replay *r, struct logged_node *n)
{
	n->outage.exit = n->stopped;
	end_outage(r, n, n->start->at_ms, BY_RETURN);
	n->outage = (struct logged_outage){.exit = r->e};
	n->stopped = NULL;
}

/* A process that fails to start has a master's letter too, and so has any new cluster node. */
static bool proves_master(const struct log_replay *r, const struct logged_node *n)
{
	const struct log_entry *e = r->e;

	if (e->role != ROLE_MASTER || e->kind == LOG_OWN_REPLID || e->kind == LOG_PROMOTED)
		return false;
	if (!r->logs->writers[e->writer].is_cluster)
		return !log_prevents_start(e);
	if (e->kind == LOG_SHUTDOWN || e->kind == LOG_CRASHED ||
	    log_warning_effect(e->warning) == IMPLIES_NO_SAVE)
		return !n->is_loading && !n->synced; /* CLUSTER RESET leaves no slots */
	return e->kind == LOG_VOTE || e->kind == LOG_REPLICA_ASKS;
}

static void note_cluster_state(struct log_replay *r, struct logged_node *n)
{
	bool is_down = r->e->kind == LOG_CLUSTER_DOWN;

	if (is_down && n->cluster_down)
		return;
	log_fact(r, IF_STATE, n, r->e, "the cluster was last logged as %s", is_down ? "down" : "up")
	    ->node_id = 0;
	if (is_down)
		n->cluster_down = r->e;
	else
		end_cluster_down(r, n, r->e->at_ms, false);
}

static void note_exit(struct log_replay *r, struct logged_node *n)
{
	if (r->e->kind != LOG_SHUTDOWN) /* which can still fail */
		end_refusal(r, n, n->last_ms, true);
	end_cluster_down(r, n, n->last_ms, true);
	set_state(r, n, IF_DOWN,
		  r->e->kind == LOG_SHUTDOWN ? " was shutting down"
					     : " stopped; no completed restart is logged",
		  NULL);
}

static bool shows_working_master(const struct log_entry *e)
{
	if (e->role != ROLE_MASTER)
		return false;
	if (e->kind == LOG_WARNING)
		return e->warning != WARN_VOTE_DENIED && e->warning != WARN_UNCOVERED;
	return e->kind == LOG_REPLICA_ASKS;
}

static void read_own(struct log_replay *r, struct logged_node *n)
{
	const struct log_entry *e = r->e;

	if (e->kind <= LOG_READY || e->kind == LOG_OWN_ID) {
		if (e->kind == LOG_STARTED) {
			end_own_outages(r, n);
			forget_replicas(r, n);
			set_state(r, n, IF_STATE, "", NULL);
			n->outage.seen_ms = e->at_ms;
			n->is_loading = !r->self->is_sentinel;
		}
		if (e->kind == LOG_READY || (e->kind == LOG_STARTED && !n->is_loading)) {
			n->is_loading = false;
			note_ready(r, n);
		}
		return;
	}
	if (n->is_loading && e->kind >= LOG_CONNECTING && e->kind < LOG_OWN_ID) {
		n->is_loading = false;
		note_ready(r, n);
	}
	if (n->is_loading && e->kind == LOG_SHUTDOWN && n->stopped)
		end_outage_at_start(r, n);
	if (proves_master(r, n))
		n->is_master |= !n->replacement;
	if (n->outage.exit == e) {
		note_exit(r, n);
		return;
	}
	/* Its failover record can know this server under another name. */
	if (e->kind == LOG_PROMOTED || e->kind == LOG_ELECTED || e->kind == LOG_TAKEOVER) {
		n->replacement = NULL;
		if (n->state != IF_MASTER)
			set_state(r, n, IF_STATE, "", NULL);
	}
	if (n->cause_fact != 0 && e->kind >= LOG_CONNECTING)
		n->cause_fact = 0; /* a later restart does not explain that outage */
	if (e->role == ROLE_REPLICA && e->kind != LOG_ELECTED && e->kind != LOG_TAKEOVER &&
	    e->kind != LOG_MASTER_LOST && n->is_master) {
		end_outage(r, n, e->at_ms, BY_RETURN);
		end_refusal(r, n, e->at_ms, false);
		n->is_master = false;
	}
	if (n->is_master && !n->failed_save && log_warning_effect(e->warning) == IMPLIES_NO_SAVE)
		n->failed_save = e;
	if (n->is_master && e->warning == WARN_MAXMEMORY)
		log_fact(r, IF_SUSPECTED, n, e,
			 "master %s may have refused writes (maxmemory), not known for how long",
			 n->name);
	if (n->is_master && n->state != IF_DOWN && !n->is_loading && shows_working_master(e))
		set_state(r, n, IF_MASTER, " is master", NULL);
	if (e->kind == LOG_SAVED)
		end_refusal(r, n, e->at_ms, false);
	if (e->kind == LOG_CLUSTER_DOWN || e->kind == LOG_CLUSTER_UP)
		note_cluster_state(r, n);
	if (n->state == IF_DOWN && !n->outage.exit && r->self->is_sentinel)
		set_state(r, n, IF_STATE, "", NULL);
}

/* Moves a server's state to its new address. Reports that it is down move only in a cluster, which
 * names nodes by id. Sentinels name the old address, and may still send clients there. */
void log_outages_move(struct log_replay *r, struct logged_node *old, struct logged_node *n)
{
	n->last = old->last;
	n->last_ms = old->last_ms;
	n->data = old->data;
	n->is_master = old->is_master;
	n->replacement = old->replacement;
	n->shutdown = old->shutdown;
	n->stopped = old->stopped;
	n->outage.exit = old->outage.exit;
	if (r->logs->writers[r->e->writer].is_cluster) {
		n->outage = old->outage;
		n->cause_fact = old->cause_fact;
		n->down_fact = old->down_fact;
		n->fail_seq = old->fail_seq;
		old->outage = (struct logged_outage){0};
		old->is_master = false;
	}
	old->stopped = old->outage.exit = NULL;
	old->has_moved = true;
	set_state(r, old, IF_STATE, "", NULL);
}

void log_outages_apply(struct log_replay *r)
{
	struct logged_node *self = &r->nodes[r->self->id];

	read_own(r, self);
	if (r->e->kind == LOG_SENTINEL_EVENT && r->master)
		note_named_master(r, self);
	if (r->about)
		read_about(r, &r->nodes[r->about->id]);
	if (r->e->kind != LOG_SENTINEL_EVENT)
		read_link(r, self, r->master ? &r->nodes[r->master->id] : NULL);
}

/* Returns another master of the same data. A node without its own log can be an alias. */
static const struct logged_node *rival_of(const struct log_replay *r, const struct logged_node *n)
{
	for (const struct logged_node *other = r->nodes;
	     n->origin_id != 0 && other <= r->nodes + LOG_NODES_MAX; other++)
		if (other != n && other->ends_as_master && other->origin_id == n->origin_id &&
		    n->last && other->last)
			return other;
	return NULL;
}

/* A server can die without a line, so later signs put its last logged role in doubt. */
static void review_master(struct log_replay *r, const struct logged_node *n)
{
	struct incident_fact fact = r->logs->facts.items[n->state_fact - 1];
	const struct logged_node *rival = rival_of(r, n);
	bool is_silent = first_sign(&n->outage) && n->outage.seen_ms > fact.to_ms &&
			 n->outage.seen_ms > n->last_ms;

	if (fact.kind == IF_MASTER && (rival || is_silent)) {
		fact.kind = IF_STATE;
		incident_fact_add(&r->logs->facts, fact,
				  "%s was last logged as master; its later state is not known",
				  n->name);
	}
	if (rival && rival->state_fact < n->state_fact) {
		fact.kind = IF_TWO_MASTERS;
		fact.repeats = 0;
		incident_fact_add(&r->logs->facts, fact,
				  "possibly two masters: neither %s nor %s logged a demotion",
				  rival->name, n->name);
	}
}

/* No resync has shown what became of the last writes of a master that stays down. */
static void review_writes(struct log_replay *r, const struct logged_node *n)
{
	struct incident_fact fact = r->logs->facts.items[n->state_fact - 1];
	bool is_former = n->replacement && (!n->synced || n->synced < n->replacement);

	if (n->has_moved || n->data.is_reported || (!n->is_master && !is_former))
		return;
	fact.kind = IF_NOT_KNOWN;
	fact.repeats = 0;
	incident_fact_add(&r->logs->facts, fact, "master %s: not known whether writes were lost",
			  n->name);
}

void log_outages_finish(struct log_replay *r)
{
	for (struct logged_node *n = r->nodes; n <= r->nodes + LOG_NODES_MAX; n++) {
		const struct log_entry *report =
		    n->outage.odown ? n->outage.odown : n->outage.sdown;
		const struct logged_node *observer =
		    report && report->kind != LOG_PFAIL ? writer_of(r, report) : NULL;
		int64_t to_ms = n->outage.seen_ms;

		/* An observer that kept running would have logged the end. */
		if (observer && observer->last_ms > to_ms &&
		    (!observer->start || observer->start < report) &&
		    report->kind == LOG_SENTINEL_EVENT)
			to_ms = observer->last_ms;
		n->outage.exit = n->outage.exit ? n->outage.exit : n->stopped;
		end_outage(r, n, to_ms, NOT_LOGGED);
		end_own_outages(r, n);
		if (n->ends_as_master)
			review_master(r, n);
		if (n->state == IF_DOWN && n->state_fact != 0)
			review_writes(r, n);
	}
	for (size_t i = 0; i < r->logs->count; i++)
		if (r->cluster_views[i].to_ms != 0)
			add_cluster_outage(r, i);
}
