/* Describes and compares the copies of a group's data (copies.h). */
#include "analysis/copies/copies.h"

#include <string.h>

#include "analysis/health/down_since.h"
#include "analysis/health/liveness.h"
#include "analysis/health/peer_report.h"
#include "analysis/state/server_state.h"
#include "base/number.h"
#include "model/copies/copy_record.h"
#include "model/node_settings.h"
#include "model/plan/relation.h"
#include "model/server_timing.h"
#include "model/store.h"

/* --- comparing data sets ---------------------------------------------------------------------- */

static bool reaches(const struct data_set *a, const struct data_set *b, bool is_exact)
{
	const struct stream_position *reach = data_set_reach(a, b->last_write.stream);
	int64_t in_flight = b->is_original && b->is_open ? a->rate * IN_FLIGHT_MS / 1000 : 0;

	if (!reach || (b->is_outdated && !a->is_outdated && !a->is_live))
		return false;
	return b->last_write.offset - reach->offset <= (is_exact ? 0 : reach->margin + in_flight);
}

/* True if the empty set is a later state of `other`: clients deleted the keys. */
static bool was_flushed(const struct data_set *empty, const struct data_set *other)
{
	return reaches(empty, other, true) && !reaches(other, empty, true);
}

static bool contains(const struct data_set *a, const struct data_set *b, bool is_exact)
{
	if (b->kind == DATA_EMPTY)
		return a->kind == DATA_EMPTY || !was_flushed(b, a);
	/* Keys with a TTL also vanish without a write. */
	if (a->kind == DATA_EMPTY && (b->keys == 0 || b->keys > b->expiring))
		return was_flushed(a, b);
	return reaches(a, b, is_exact);
}

const struct stream_position *copy_fork(const struct data_set *a, const struct data_set *b)
{
	for (size_t i = 0; i < a->depth; i++)
		if (data_set_reach(b, a->lineage[i].stream))
			return &a->lineage[i];
	return NULL;
}

static bool have_diverged(const struct data_set *a, const struct data_set *b)
{
	if (a->kind != DATA_KEYS || b->kind != DATA_KEYS)
		return false;
	if (copy_fork(a, b))
		return a->last_write.stream != b->last_write.stream;
	/* Different ids alone prove nothing, because servers forget their earlier ids. */
	return (a->began_empty || b->began_empty) && !a->is_untraced && !b->is_untraced;
}

enum copy_order copy_compare(const struct data_set *a, const struct data_set *b)
{
	bool has_b = contains(a, b, false), has_a = contains(b, a, false);

	if (has_b)
		return has_a ? COPY_EQUAL : COPY_NEWER;
	if (has_a)
		return COPY_OLDER;
	return have_diverged(a, b) ? COPY_DIVERGED : COPY_UNKNOWN;
}

bool copy_covers(const struct data_set *a, const struct data_set *b)
{
	return contains(a, b, false);
}

bool copy_covers_exactly(const struct data_set *a, const struct data_set *b)
{
	return contains(a, b, true);
}

bool copy_needs_choice(const struct data_set *a, const struct data_set *b)
{
	return a->kind == DATA_KEYS && b->kind == DATA_KEYS && !copy_covers(a, b) &&
	       !copy_covers(b, a);
}

static int64_t weight(const struct data_set *set)
{
	return set->kind == DATA_KEYS ? 1 + set->keys : set->kind == DATA_UNKNOWN;
}

int copy_prefer(const struct data_set *a, const struct data_set *b)
{
	bool has_b = copy_covers(a, b), has_a = copy_covers(b, a);

	if (has_a || has_b)
		return has_b - has_a;
	return (weight(a) > weight(b)) - (weight(a) < weight(b));
}

struct copy_gap copy_gap_of(const struct data_set *lost, const struct data_set *kept)
{
	const struct stream_position *fork = copy_fork(kept, lost);
	struct copy_gap gap = {fork != NULL, FACT_UNKNOWN, FACT_UNKNOWN};

	if (!fork || fork->offset < 0 || lost->kind == DATA_UNKNOWN)
		return gap;
	if (fork->stream == lost->last_write.stream && lost->last_write.offset > fork->offset)
		gap.bytes = lost->last_write.offset - fork->offset;
	if (kept->written_ms != 0 && lost->written_ms > kept->written_ms && copy_covers(lost, kept))
		gap.span_ms = lost->written_ms - kept->written_ms;
	return gap;
}

/* Without replicas, or after a restart from an AOF, two sets share no replication id. */
static enum loss_verdict judge_unrelated(const struct data_set *old, const struct data_set *kept,
					 struct loss_evidence e)
{
	bool began_empty = kept->kind == DATA_EMPTY || (kept->began_empty && !old->is_untraced);

	if (e.may_be_copied && old->kind != DATA_EMPTY)
		return VERDICT_NOT_KNOWN;
	if (e.replaced_ms != 0 && old->changed_after.stream != 0 && old->written_ms > e.replaced_ms)
		return VERDICT_LOST;
	if (old->kind == DATA_EMPTY)
		return VERDICT_NO_LOSS;
	if (e.lacks_keys || (began_empty && old->keys + e.lasting_keys > old->expiring))
		return VERDICT_LOST;
	return e.is_saved && kept->keys == old->keys ? VERDICT_NO_LOSS : VERDICT_NOT_KNOWN;
}

/* True if a client has changed the set's keys in a stream that began after `stream` ended. */
static bool has_changed_after_stream(const struct data_set *set, int64_t stream)
{
	for (size_t i = 0; i < set->depth && set->lineage[i].stream != stream; i++)
		if (set->lineage[i].stream == set->changed_after.stream)
			return true;
	return false;
}

static enum loss_verdict judge_related(const struct data_set *old, const struct data_set *kept,
				       struct loss_evidence e)
{
	const struct stream_position *fork = copy_fork(kept, old),
				     *end = data_set_reach(old, fork->stream);
	int64_t bytes = end->offset - fork->offset - fork->margin;
	/* The missing bytes alone may be heartbeats, Pub/Sub or expiry. */
	bool lacks_change = old->changed_after.stream == fork->stream &&
			    old->changed_after.offset >= fork->offset + fork->margin;
	bool lacks_keys = kept->keys < old->keys - old->expiring && old->rate == 0 &&
			  kept->changed_after.stream != kept->lineage[0].stream;

	if (old->kind == DATA_EMPTY && kept->kind == DATA_EMPTY)
		return VERDICT_NO_LOSS;
	/* The fork is in the last stream that both share, so `kept` lacks all later ones. */
	if (has_changed_after_stream(old, fork->stream))
		return VERDICT_LOST;
	if (reaches(kept, old, true) ||
	    (old->last_write.stream == fork->stream &&
	     (fork->margin == MARGIN_ALL || (fork == kept->lineage && kept->is_original))))
		return VERDICT_NO_LOSS;
	if (e.is_unsaved ||
	    ((lacks_change || lacks_keys) && bytes > old->rate * IN_FLIGHT_MS / 1000))
		return VERDICT_LOST;
	return e.is_saved ? VERDICT_NO_LOSS : VERDICT_NOT_KNOWN;
}

enum loss_verdict copy_verdict(const struct data_set *old, const struct data_set *kept,
			       struct loss_evidence e)
{
	enum loss_verdict seen =
	    copy_fork(kept, old) ? judge_related(old, kept, e) : judge_unrelated(old, kept, e);

	return seen == VERDICT_NO_LOSS && e.is_unseen ? VERDICT_NOT_KNOWN : seen;
}

/* --- the copy of each server ------------------------------------------------------------------ */

/* Peers may take this long to report that a master is down. */
#define DETECTION_S 60
/* Servers that failed within this time of each other failed together. */
#define TOGETHER_MS 5000
/* A server dates a broken link in whole seconds, by a clock that can be one tick old. */
#define LINK_DATE_MS 1100
#define CHAIN_MAX    16

static enum copy_state state_of(const struct model *m, const struct node *n)
{
	if (node_answers(n))
		return server_was_loading(n) ? COPY_LOADING : COPY_RUNNING;
	if (answer_is_off(n))
		return answer_of(n) == ANSWER_GONE ? COPY_GONE : COPY_STOPPED;
	if (n->link.error == ERROR_LOADING)
		return COPY_LOADING;
	if (node_rejects_us(n) || (node_is_connected(n) && node_refusal(n, ASK_INFO)))
		return COPY_LOCKED;
	return node_presence(n) == PRESENCE_REFUSED && node_is_down(m, n) ? COPY_STOPPED
									  : COPY_SILENT;
}

bool copy_chain_is_linked(const struct model *m, const struct node *n)
{
	for (int hop = 0; hop < CHAIN_MAX && server_is_replica(n); hop++) {
		if (!n->copy.is_linked)
			return false;
		n = model_node(m, n->upstream_id);
	}
	return true;
}

/* True for a running replica that keeps up with a running master. */
static bool is_in_sync(const struct model *m, const struct node *n)
{
	const struct node *master = model_node(m, n->upstream_id);

	return n->copy.is_linked && !n->in_step.behind && master && node_answers(master) &&
	       strcmp(master->info.replid, n->info.replid) == 0 && copy_chain_is_linked(m, master);
}

/*
 * A master creates its backlog for its first replica, or continues the history of its RDB file, at
 * second_repl_offset (server.c:loadDataFromDisk). Unlike the counters, that outlasts CONFIG RESETSTAT.
 */
static bool has_backlog_of_replication(const struct info_facts *f)
{
	return f->backlog_active == 1 && f->backlog_histlen_bytes > 0 &&
	       (f->second_repl_offset == -1 ||
		(f->backlog_first_byte_offset > 0 &&
		 f->backlog_first_byte_offset < f->second_repl_offset));
}

/* True if this process has had a replica or a master. */
static bool has_replicated(const struct info_facts *f)
{
	return f->replica_count > 0 || f->sync_full > 0 || f->sync_partial_ok > 0 ||
	       f->replicated_bytes > 0 || has_backlog_of_replication(f);
}

/* Returns when its peers last heard from a failed master that redoubt has never seen; else 0. */
static int64_t last_heard_ms(const struct model *m, const struct node *master)
{
	struct peer_report report;

	if (!master || master->info_at_ms != 0 || !master->said_down)
		return 0;
	/* SENTINEL RESET clears the run id, and counts as a reply (sentinel.c:sentinelResetMaster). */
	const struct group *g = model_group(m, master->group_id);
	const struct sentinel_view *v = node_is_master_of(m, master, g) ? group_best_view(g) : NULL;

	if (v && !v->facts.run_id[0] && v->facts.num_slaves == 0)
		return 0;
	peer_report_of(m, master, &report);
	return master->member ? master->member->pong_ms
			      : report.silent_ms - (report.silent_ms != 0 ? SENTINEL_PING_MS : 0);
}

/* False for data that was only loaded from a file, and for a link that broke before the master. */
static bool is_live(const struct model *m, const struct node *n)
{
	const struct info_facts *f = &n->info;

	if (server_last_role(n) != ROLE_REPLICA)
		return f->keys != 0 && has_replicated(f);
	if (f->master_link_down_s < 0)
		return f->master_link_down_s != -1;
	const struct node *master = model_node(m, n->upstream_id);
	int64_t master_lost_ms = liveness_of(m, master).since_ms,
		heard_ms = last_heard_ms(m, master);
	/* The age changes with the server's second, not with the time of the poll. */
	int64_t second_ms = n->info_at_ms - max_i64(f->server_time_us, 0) / 1000 % 1000;
	int64_t error_ms = n->member ? SAME_TIME_MS : LINK_DATE_MS; /* gossip adds clock skew */

	if (heard_ms != 0 && (second_ms - heard_ms + error_ms) / 1000 < f->master_link_down_s)
		return false;
	return master_lost_ms == 0 ||
	       (n->info_at_ms - master_lost_ms) / 1000 + DETECTION_S >= f->master_link_down_s;
}

static int64_t last_replication_ms(const struct node *n)
{
	const struct info_facts *f = &n->info;
	int64_t idle_s = server_was_linked(n) ? f->master_last_io_s : f->master_link_down_s;

	return n->info_at_ms -
	       (server_last_role(n) == ROLE_REPLICA && idle_s > 0 ? idle_s * 1000 : 0);
}

/* Returns the stream that g's master served at that time, or 0. */
static int64_t stream_at(const struct model *m, const struct group *g, int64_t at_ms)
{
	const struct node *master = model_node(m, g->master_id);

	if (master && master->info_at_ms != 0 && !node_may_have_started_since(master, at_ms))
		return master->copy.held.lineage[node_said_since(master, master->role_ms) > at_ms]
		    .stream;
	FOR_EACH_MEMBER(n, m, g)
		if (master && n->info_at_ms != 0 && !node_may_have_started_since(n, at_ms) &&
		    n->upstream_id == master->id && n->info.master_link_down_s != -1 &&
		    strcmp(n->info.replid, master->info.replid) != 0)
			return n->copy.held.lineage[0].stream;
	return 0;
}

/* Returns the last time at which the Sentinel reached both the replica and the master. */
static int64_t last_seen_with_master(const struct model *m, const struct group *g,
				     const struct member_view *replica)
{
	const struct sentinel_view *master = group_view_of(m, g, replica->sentinel_id);
	int64_t replica_ms = replica->at_ms - replica->facts.last_ok_ping_reply_ms;
	int64_t master_ms = master && master->facts.last_ok_ping_reply_ms >= 0
				? master->at_ms - master->facts.last_ok_ping_reply_ms
				: replica_ms;

	return master_ms < replica_ms ? master_ms : replica_ms;
}

/* Sentinels report a replica's offset without its replication id, and up to 10 s late. */
static void add_sentinel_report(const struct model *m, struct copy *c)
{
	const struct node *n = c->node;
	struct data_set *held = &c->held;
	const struct group *g = model_group(m, n->group_id);
	const struct member_view *view = g ? group_replica_view(g, n->id) : NULL;
	const struct listed_facts *f = view ? &view->facts : NULL;

	if (!f || held->at_ms != 0 || f->role_reported != ROLE_REPLICA || !f->run_id[0])
		return;
	if (f->last_ok_ping_reply_ms >= 0 && f->master_link_down_time_ms <= 0)
		c->replicated_until_ms = last_seen_with_master(m, g, view);
	if (f->repl_offset <= 1 || f->master_link_down_time_ms < 0 || f->info_refresh_ms < 0)
		return;
	data_set_advance(
	    held, stream_at(m, g, view->at_ms - f->info_refresh_ms - f->master_link_down_time_ms),
	    f->repl_offset);
	held->last_write = held->lineage[0];
	if (f->master_link_ok == 1 && held->depth > 0)
		held->last_write.offset = MARGIN_ALL;
}

static struct data_set restarted_set(const struct copy *c)
{
	const struct copy_record *r = &c->node->copy;
	struct data_set set = r->snapshot;

	if (c->loads == LOADS_AOF)
		return c->held;
	if (c->loads == LOADS_UNKNOWN)
		set = (struct data_set){0};
	else if (!c->may_have_saved)
		return set;
	/* A clean shutdown saves everything, and looks like a crash from outside. */
	if (set.kind == DATA_EMPTY && c->held.kind != DATA_EMPTY)
		set.kind = DATA_UNKNOWN;
	set.last_write = c->held.last_write;
	set.is_original = c->held.is_original;
	set.is_outdated = c->held.is_outdated;
	set.is_open = c->held.is_open;
	return set;
}

struct copy copy_of(const struct model *m, const struct node *n)
{
	struct copy c = {.node = n,
			 .state = state_of(m, n),

			 .loads = n->copy.loads};

	if (n->copy.rewrites_needed > node_settings_of(n)->role_commands.rewrites)
		c.loads = LOADS_UNKNOWN;
	if (c.state == COPY_RUNNING) {
		c.held = n->copy.held;
		c.held.is_live = is_live(m, n);
		c.replicated_until_ms = last_replication_ms(n);
		if (c.held.is_original || is_in_sync(m, n))
			c.held.lineage[0].margin = MARGIN_ALL;
	} else {
		c.held = copy_record_last_seen(m, &n->copy);
		add_sentinel_report(m, &c);
	}
	c.may_have_saved = c.loads != LOADS_AOF && !n->copy.never_saves && !n->copy.preloads &&
			   n->config[CONFIG_SAVES] != 0 && c.state != COPY_RUNNING;
	c.restarted = restarted_set(&c);
	if (c.state == COPY_GONE)
		c.survives.kind = DATA_EMPTY;
	else
		c.survives =
		    c.state == COPY_STOPPED || c.state == COPY_LOADING ? c.restarted : c.held;
	return c;
}

static bool are_related(const struct copy_record *a, const struct copy_record *b)
{
	return (a->family != 0 && a->family == b->family) || data_set_reach(&a->held, b->family) ||
	       data_set_reach(&b->held, a->family) || copy_gap_of(&a->held, &b->held).is_related;
}

static bool shares_history(const struct model *m, const struct group *g, const struct node *n)
{
	const struct node *master = model_node(m, g->master_id);

	if (master && relation_of_servers(m, master, n) == ANSWER_SEPARATE)
		return false;
	FOR_EACH_MEMBER(member, m, g)
		if (are_related(&member->copy, &n->copy))
			return true;
	return false;
}

const struct node *copies_next(const struct model *m, const struct group *g, size_t *cursor)
{
	const struct deployment *d = g ? model_deployment(m, g->deployment_id) : NULL;
	size_t others = d && d->kind == KIND_REPLICATION ? d->member_count : 0;

	while (g && *cursor < g->member_count + others) {
		size_t i = (*cursor)++;
		bool is_member = i < g->member_count;
		const struct node *n = model_node(
		    m, is_member ? g->member_ids[i] : d->member_ids[i - g->member_count]);

		if (n && (is_member || (n->group_id != g->id && shares_history(m, g, n))))
			return n;
	}
	return NULL;
}

/* Files that cannot be compared are ordered by what their servers had last, or by who ran longer. */
static int order_of_files(const struct model *m, const struct copy *a, const struct copy *b)
{
	const struct group *g = model_group(m, a->node->group_id);
	int order = copy_covers(&a->held, &b->held) - copy_covers(&b->held, &a->held);
	int64_t a_ms = node_down_since(m, a->node), b_ms = node_down_since(m, b->node);

	/* A replica can be started and inspected without harm, but the master cannot. */
	if ((node_is_master_of(m, a->node, g) && !b->held.is_original) ||
	    (node_is_master_of(m, b->node, g) && !a->held.is_original))
		return 0;
	if (order != 0 || a_ms == 0 || b_ms == 0)
		return order;
	return (a_ms > b_ms + TOGETHER_MS) - (b_ms > a_ms + TOGETHER_MS);
}

static int64_t last_possible_write_ms(const struct model *m, const struct node *n,
				      const struct node *master)
{
	if (!n->member || !master->member)
		return n == master ? model_now_ms(m) : copy_of(m, n).replicated_until_ms;

	/* Cluster nodes keep the time of their first unanswered ping. */
	int64_t ours_ms = n->member->ping_ms, master_ms = master->member->ping_ms;

	return master_ms != 0 && master_ms < ours_ms ? master_ms : ours_ms;
}

void copies_observe(struct model *m, const struct node *source)
{
	const struct group *g = source ? model_group(m, source->group_id) : NULL;
	const struct node *master = g ? model_node(m, g->master_id) : NULL;

	/* While the master serves, its own polls suffice. */
	if (!master ||
	    (node_says_master(master) && !node_replies(source) && answer_of(source) == ANSWER_NONE))
		return;
	for (size_t i = 0; i < g->member_count; i++) {
		struct node *n = node_get(m, g->member_ids[i]);

		if (n && (node_says_master(master) || n->copy.is_linked))
			n->copy.current_until_ms = 0;
		else if (n && n->info_at_ms == 0 && n->copy.current_until_ms == 0 &&
			 node_is_down(m, n))
			n->copy.current_until_ms = last_possible_write_ms(m, n, master);
	}
}

bool copy_file_may_be_better(const struct node *n)
{
	const struct copy_record *r = &n->copy;

	return (r->snapshot.kind == DATA_KEYS && r->snapshot.keys / 2 > r->held.keys) ||
	       (node_says_master(n) && n->info.aof_enabled == 1 && r->snapshot.at_ms == 0 &&
		n->info.replicated_bytes <= 0);
}

bool copy_preload_hides_files(const struct node *n)
{
	return n->copy.preloads && (n->copy.aof_bytes > 0 || !n->copy.never_saves);
}

bool copy_was_replicated(const struct copy *c)
{
	return c->held.is_live ||
	       (c->state == COPY_RUNNING && c->node->info.master_link_down_s >= 0);
}

static int64_t current_until_ms(const struct copy *c)
{
	return copy_was_replicated(c) ? c->replicated_until_ms : c->node->copy.current_until_ms;
}

/* An AOF has no replication id, but it has all that its server had received. */
static bool was_current_longer(const struct copy *a, const struct copy *b)
{
	int64_t ours_ms = current_until_ms(a), theirs_ms = current_until_ms(b);

	if (!copy_was_replicated(a) && a->loads != LOADS_AOF)
		return false;
	if (a->held.is_original || b->held.is_original ||
	    (!a->held.is_untraced && !b->held.is_untraced))
		return false;
	bool is_dated = a->node->copy.current_until_ms != 0 || b->node->copy.current_until_ms != 0;

	return is_dated && (theirs_ms != 0 || b->held.is_untraced) &&
	       ours_ms > theirs_ms + SAME_TIME_MS;
}

int copy_rank(const struct model *m, const struct copy *a, const struct copy *b)
{
	int order = (answer_of(b->node) == ANSWER_DISCARD) - (answer_of(a->node) == ANSWER_DISCARD);

	if (order == 0 && copy_needs_choice(&a->survives, &b->survives))
		order = was_current_longer(a, b) - was_current_longer(b, a);
	if (order == 0 && a->state == COPY_STOPPED && b->state == COPY_STOPPED &&
	    copy_compare(&a->survives, &b->survives) == COPY_UNKNOWN)
		order = order_of_files(m, a, b);
	return order != 0 ? order : copy_prefer(&a->survives, &b->survives);
}

struct copy copy_best(const struct model *m, const struct node *n)
{
	const struct group *g = model_group(m, n->group_id);
	struct copy best = {0};

	FOR_EACH_COPY(other, m, g) {
		struct copy c = copy_of(m, other);
		int order = best.node ? copy_rank(m, &c, &best) : 1;

		if (order > 0 || (order == 0 && c.state < best.state))
			best = c;
	}
	return best.node ? best : copy_of(m, n);
}
