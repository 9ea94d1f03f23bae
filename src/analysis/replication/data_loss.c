#include "analysis/replication/data_loss.h"

#include <string.h>

#include "base/number.h"
#include "base/text.h"
#include "base/units.h"
#include "model/failover/failovers.h"
#include "model/lost_writes/lost_writes.h"
#include "analysis/copies/copies.h"
#include "analysis/failover/ranking.h"
#include "analysis/replication/loss_settled.h"
#include "analysis/replication/stranger.h"
#include "analysis/state/server_state.h"

const char *loss_cause_name(enum loss_cause c)
{
	static const char *const names[] = {"none",    "restart", "failover",
					    "deleted", "hint",    "hint"};
	return names[c];
}

/* --- the current data loss -------------------------------------------------------------------- */

bool data_loss_node_has_keys(const struct model *m, const struct group *g, const struct node *n)
{
	const struct loss_record *r = &g->loss.record;
	const struct node *master = model_node(m, g->master_id);

	if (!n || !master || n == master || !node_answers(n) || server_was_loading(n) ||
	    n->info.keys <= 0)
		return false;
	const struct stream_position *reach = copy_fork(&n->copy.held, &r->lost);

	/* No replica is ahead in the stream that the master still writes. */
	if ((reach && reach->stream == master->copy.held.lineage[0].stream) ||
	    (server_was_linked(n) && strcmp(n->info.replid, master->info.replid) == 0))
		return false;
	if (reach)
		return reach->stream != r->fork.stream
			   ? !data_set_reach(&master->copy.held, reach->stream)
			   : reach->offset > r->fork.offset;
	return !copy_fork(&n->copy.held, &master->copy.held) && n->info.keys > master->info.keys;
}

/*
 * A demoted master waits for a full resync, which discards the writes that it accepted after the
 * failover. Promoting it again would discard those of the new master instead.
 */
static bool awaits_resync(const struct model *m, const struct group *g, const struct node *n)
{
	const struct node *master = model_node(m, g->master_id);
	return master != NULL && n->id == g->comeback.left_id && node_says_replica(n) &&
	       n->info.replid[0] != '\0' && strcmp(n->info.replid, master->info.replid2) == 0;
}

static const struct node *find_node_with_keys(const struct model *m, const struct group *g)
{
	const struct node *best = NULL;
	FOR_EACH_MEMBER(n, m, g)
		if (data_loss_node_has_keys(m, g, n) && !awaits_resync(m, g, n))
			best = ranking_better(m, g, RANK_FOR_RECOVERY, best, n);
	return best;
}

/*
 * With AOF enabled, a server ignores its RDB file at startup (server.c:loadDataFromDisk). The file
 * keeps the old data until the next save.
 */
static bool dump_is_intact(const struct model *m, const struct group *g)
{
	const struct node *master = model_node(m, g->master_id);
	return g->loss.dump_unread && master != NULL && master->info.rdb_saves <= 0 &&
	       master->info.rdb_last_save_time == g->loss.dump_saved_s;
}

bool data_loss_is_partial(const struct loss_record *r)
{
	return r->is_after_return || r->has_backup_loaded ||
	       (r->fork.stream != 0 && r->keys_after > 0);
}

/* Returns 0 where expiry, eviction or new keys may distort the difference of two counts. */
static int64_t count_lost_keys(const struct loss_record *r)
{
	if (r->is_after_return)
		return r->lost.began_empty ? r->lost.keys : 0;
	if (r->keys_after > 0 && r->bytes > 0 && (!r->is_restart || r->lost.expiring > 0))
		return 0;
	return r->lost.keys > r->keys_after ? r->lost.keys - r->keys_after : 0;
}

struct loss_amount data_loss_amount(const struct loss_record *r)
{
	int64_t keys = count_lost_keys(r);

	return (struct loss_amount){keys + r->more_keys, (keys > 0 ? 0 : r->bytes) + r->more_bytes};
}

/* Returns the amount of the group's losses other than the latest. */
static struct loss_amount earlier_amount(const struct loss *l)
{
	struct loss_amount a = data_loss_amount(&l->earlier);

	return (struct loss_amount){a.keys + l->record.more_keys, a.bytes + l->record.more_bytes};
}

/* True if the latest loss has all the keys, so that the other losses add only bytes. */
static bool adds_only_bytes(const struct loss *l)
{
	struct loss_amount earlier = earlier_amount(l);

	return earlier.keys == 0 && earlier.bytes > 0 && count_lost_keys(&l->record) > 0;
}

/* Appends ", at least 5003 keys (1.1 kB) in all" if there are several losses. */
static void append_total(const struct loss *l, char *out, size_t size)
{
	struct loss_amount a = data_loss_amount(&l->record), b = data_loss_amount(&l->earlier);
	struct loss_amount earlier = earlier_amount(l);
	int64_t keys = a.keys + b.keys, bytes = a.bytes + b.bytes;
	char text[UNITS_BYTES];

	if (earlier.keys + earlier.bytes == 0 || adds_only_bytes(l))
		return;
	text_append(out, size, ", at least");
	if (keys > 0)
		text_append(out, size, " %lld key%s", (long long)keys, keys == 1 ? "" : "s");
	if (bytes > 0)
		text_append(out, size, keys > 0 ? " (%s)" : " %s", units_bytes(bytes, text));
	text_append(out, size, " in all");
}

/* Returns the time between the first and the last lost write; 0 if unknown or below a second. */
static int64_t lost_span_ms(const struct loss_record *r)
{
	int64_t span_ms = (r->lost.written_ms != 0 ? r->lost.written_ms : r->at_ms) - r->from_ms;

	return r->from_ms != 0 && span_ms >= 1000 ? span_ms : 0;
}

/* Writes "at least 4000 of 24000 keys". Without the old master's final data, a poll was counted. */
static void write_count(const struct loss_record *r, const char *bound, bool is_brief, char *out,
			size_t size)
{
	bool has_only_bytes = r->bytes > 0 && (r->keys_after > 0 || r->lost.keys == 0);
	char text[UNITS_BYTES];

	if (!r->is_after_return && r->keys_after > 0 && count_lost_keys(r) > 0)
		text_format(out, size, "%s%lld of %lld keys", bound,
			    (long long)(r->lost.keys - r->keys_after), (long long)r->lost.keys);
	else if (has_only_bytes && is_brief && lost_span_ms(r) > 0)
		text_format(out, size, "%s%s of writes", bound, units_age(lost_span_ms(r), text));
	else if (has_only_bytes)
		text_format(out, size, "%s%s of writes", bound[0] || is_brief ? bound : "about ",
			    units_bytes(r->bytes, text));
	else if (data_loss_is_partial(r) && count_lost_keys(r) == 0)
		text_format(out, size, "writes");
	else
		text_format(out, size, "%s%s%lld key%s", r->is_after_return ? "writes to " : "",
			    bound, (long long)r->lost.keys, r->lost.keys == 1 ? "" : "s");
}

/* Writes "4000 of 24000 keys lost (the last 41 s)"; if brief, only "4000 of 24000 keys". */
static void write_amount(const struct loss *l, const struct loss_record *r, bool is_brief,
			 char *out, size_t size)
{
	const char *bound = r->is_final && !r->is_span_open ? "" : "at least ";
	char text[UNITS_BYTES];

	write_count(r, bound, is_brief, out, size);
	if (r == &l->record && adds_only_bytes(l))
		text_append(out, size, " (%s)", units_bytes(earlier_amount(l).bytes, text));
	if (is_brief)
		return;
	text_append(out, size, " lost");
	if (lost_span_ms(r) > 0)
		text_append(out, size, " (%sthe last %s)", r->is_restart ? "" : bound,
			    units_age(lost_span_ms(r), text));
}

/* True if e is the first +data-lost of its group since the record's verdict. */
static bool announces(const struct model *m, const struct event *e, const struct loss_record *r)
{
	const struct event_log *log = model_events(m);

	if (r->verdict != VERDICT_LOST || !r->is_announced)
		return false;
	for (size_t i = 0; i < event_log_count(log); i++) {
		const struct event *first = event_log_at(log, i);

		if (first->kind == EVENT_DATA_LOST && first->group_id == e->group_id &&
		    first->mono_ms >= r->at_ms)
			return first == e;
	}
	return false;
}

void data_loss_describe_event(const struct model *m, const struct event *e, char *out, size_t size)
{
	const struct group *g = model_group(m, e->group_id);
	const struct loss_record *r = NULL;
	char logged[SENTENCE_BYTES];

	if (g && announces(m, e, &g->loss.record))
		r = &g->loss.record;
	else if (g && announces(m, e, &g->loss.earlier))
		r = &g->loss.earlier;
	text_format(logged, sizeof(logged), "%.*s", (int)e->n[LOSS_SUMMARY_BYTES], e->detail);
	const char *reason = strstr(logged, ": ");

	if (!r || !reason) {
		text_format(out, size, "%s", logged);
		return;
	}
	write_amount(&g->loss, r, false, out, size);
	if (r == &g->loss.record)
		append_total(&g->loss, out, size);
	if (r->lost.expiring > 0 && r->bytes > 0 && count_lost_keys(r) == 0)
		text_append(out, size, ", counting expiry");
	text_append(out, size, "%s%s", reason,
		    r->is_remainder ? ", and without older data that a promotion restored" : "");
}

/* True if the writes were lost on a returned old master, or on a detached replica: then the master
 * still writes the common stream. */
static bool was_detached(const struct model *m, const struct group *g, const struct loss_record *r)
{
	const struct node *master = model_node(m, g->master_id);

	return r->is_after_return || (!r->is_restart && master && r->fork.stream != 0 &&
				      r->fork.stream == master->copy.held.lineage[0].stream);
}

static void write_summary(const struct model *m, const struct group *g, const struct loss_record *r,
			  char *out, size_t size)
{
	write_amount(&g->loss, r, false, out, size);
	append_total(&g->loss, out, size);
	text_append(out, size, ": %s",
		    was_detached(m, g, r) ? "only a second master had them"
		    : !r->is_restart      ? "the new master never got them"
		    : dump_is_intact(m, g)
			? "restarted with appendonly yes, dump.rdb was not loaded"
			: "master restarted without them");
}

static void append_remaining_copy(const struct model *m, const struct loss_record *r,
				  struct data_loss *out)
{
	const struct node *holder = model_node(m, out->holder_id);
	char addr[ENDPOINT_TEXT_BYTES];

	text_append(out->text, sizeof(out->text), "; ");
	if (holder)
		text_append(out->text, sizeof(out->text), "%s still has %lld key%s",
			    endpoint_format(&holder->addr, addr), (long long)holder->info.keys,
			    holder->info.keys == 1 ? "" : "s");
	else if (r->has_backup_loaded)
		text_append(out->text, sizeof(out->text),
			    "it has since loaded a backup, which may be older");
	else
		text_append(out->text, sizeof(out->text),
			    out->in_dump ? "back up its dump.rdb NOW, before the next save"
					 : "no reachable replica has them");
}

/* A failover's loss shows only when the old master's data is final, often at its demotion. */
static int64_t caused_ms(const struct model *m, const struct group *g)
{
	const struct loss_record *r = &g->loss.record;

	if (r->is_restart || was_detached(m, g, r))
		return r->at_ms;
	for (size_t i = model_failover_count(m); i-- > 0;) {
		const struct failover_record *f = model_failover_at(m, i);
		int64_t at_ms = failover_replaced_ms(f);

		if (f->group_id == g->id && at_ms != 0 && at_ms <= r->at_ms)
			return f->verdict == VERDICT_LOST && !failover_is_inferred(f) ? at_ms
										      : r->at_ms;
	}
	return r->at_ms;
}

static void write_text(const struct model *m, const struct group *g, int64_t now_ms,
		       struct data_loss *out)
{
	const struct loss_record counted = {.lost.keys = out->before,
					    .keys_after = out->now,
					    .is_restart = out->cause == LOSS_RESTART};
	/* Older key frames have only the counts. */
	const struct loss_record *r =
	    g->loss.record.verdict == VERDICT_LOST ? &g->loss.record : &counted;
	char amount[96], age[UNITS_BYTES];

	units_age(max_i64(now_ms - out->since_ms, 0), age);
	if (out->cause == LOSS_HINT) {
		text_format(out->summary, sizeof(out->summary),
			    "the master %s %s ago, and its older replica had data",
			    out->now > 0 ? "started empty" : "has been empty since its start", age);
		text_format(out->text, sizeof(out->text), "%s: check whether data is lost",
			    out->summary);
		return;
	}
	if (out->cause == LOSS_DOUBT) {
		text_format(out->summary, sizeof(out->summary),
			    "the old master's demotion %s ago may have lost up to %s of writes",
			    age, units_bytes(g->loss.before, amount));
		text_format(out->text, sizeof(out->text), "%s: %s", out->summary,
			    g->loss.old_master_hung
				? "it ran them as it resumed, and their clients may have given up"
				: "redoubt started after the failover");
		return;
	}
	if (out->cause == LOSS_DELETED) {
		text_format(
		    out->text, sizeof(out->text),
		    "nearly all keys deleted %s ago by FLUSHALL or the like: %lld before, %lld now",
		    age, (long long)out->before, (long long)out->now);
		return;
	}
	text_format(out->text, sizeof(out->text), "DATA LOST %s ago, ", age);
	out->summary_at = strlen(out->text);
	write_summary(m, g, r, out->text + out->summary_at, sizeof(out->text) - out->summary_at);
	out->summary_len = strlen(out->text) - out->summary_at;
	write_amount(&g->loss, r, true, amount, sizeof(amount));
	append_total(&g->loss, amount, sizeof(amount));
	if (r == &g->loss.record)
		units_age(max_i64(now_ms - caused_ms(m, g), 0), age);
	text_format(out->summary, sizeof(out->summary), "a %s %s ago lost %s%s",
		    r->is_restart           ? "restart"
		    : was_detached(m, g, r) ? "resync"
					    : "failover",
		    age, amount,
		    out->in_dump           ? ": with appendonly yes, dump.rdb was not loaded"
		    : r->has_backup_loaded ? "; the loaded backup may be older"
					   : "");
	append_remaining_copy(m, r, out);
}

const char *loss_verdict_name(enum loss_verdict verdict)
{
	return verdict == VERDICT_LOST ? "lost" : verdict == VERDICT_NOT_KNOWN ? "unknown" : "none";
}

int64_t data_loss_unread_dump_bytes(const struct node *n)
{
	int64_t bytes = server_config_of(n, CONFIG_UNREAD_DUMP, NULL);

	return bytes > 0 && server_started_with_empty_aof(n) ? bytes : 0;
}

/* Judges the losses that a server's present state shows. Writes `text` unless there is none. */
static enum loss_verdict judge_members(const struct model *m, const struct group *g,
				       char text[static SENTENCE_BYTES])
{
	const struct node *emptied = stranger_emptied_before(m, g);
	enum loss_verdict verdict = VERDICT_NO_LOSS;
	char addr[ENDPOINT_TEXT_BYTES];

	FOR_EACH_MEMBER(n, m, g) {
		enum stranger_effect effect = stranger_effect_on(m, n, model_now_ms(m));

		if (n == emptied || effect == STRANGER_ERASED) {
			text_format(text, SENTENCE_BYTES,
				    "a resync from a foreign master erased keys of %s",
				    endpoint_format(&n->addr, addr));
			return VERDICT_LOST;
		}
		if (data_loss_unread_dump_bytes(n) > 0) {
			text_format(text, SENTENCE_BYTES,
				    "%s started empty, and did not load its dump.rdb",
				    endpoint_format(&n->addr, addr));
			return VERDICT_LOST;
		}
		if (effect == STRANGER_UNCOMPARED) {
			text_format(text, SENTENCE_BYTES,
				    "not known whether the foreign master has the keys of %s",
				    endpoint_format(&n->addr, addr));
			verdict = VERDICT_NOT_KNOWN;
		}
	}
	return verdict;
}

/* False from a master's failure until its successor's data has been compared. */
static bool is_master_judged(const struct group *g, const struct node *master)
{
	return master && node_says_master(master) && master->id == g->loss.master_id &&
	       strcmp(master->info.run_id, g->loss.run_id) == 0 && !server_was_loading(master);
}

static bool is_still_master(const struct model *m, const struct group *g, uint32_t node_id)
{
	const struct node *n = model_node(m, node_id);

	return n && node_is_master_of(m, n, g) && node_says_master(n);
}

static bool is_given_back(const struct kept_facts *f)
{
	return f->state == LOST_WRITES_RESTORED && f->left == 0 && f->lost_bytes == 0;
}

/* Judges a group without a recorded loss: one may have happened while redoubt was not watching. */
static enum loss_verdict judge_unwatched(const struct model *m, const struct group *g,
					 const struct node *master,
					 char text[static SENTENCE_BYTES])
{
	const struct loss_record *r = &g->loss.record;
	/* A new deployment looks like one whose servers have all restarted empty. */
	bool may_be_emptied = r->at_ms == 0 && master->info.keys == 0 && !master->member &&
			      master->info.uptime_s >= 0 &&
			      master->info.uptime_s < DATA_LOSS_ALERT_MS / 1000;

	if ((g->loss.doubt_ms != 0 || may_be_emptied) &&
	    (r->at_ms == 0 || model_now_ms(m) - g->loss.doubt_ms < DATA_LOSS_ALERT_MS)) {
		text_format(text, SENTENCE_BYTES,
			    r->at_ms != 0
				? "no write was lost this time; earlier losses are not known"
				: "not known whether the last failover or restart lost writes");
		return VERDICT_NOT_KNOWN;
	}
	text_format(text, SENTENCE_BYTES, r->at_ms != 0 ? "no write was lost" : "no loss seen");
	return VERDICT_NO_LOSS;
}

/* Judges the restarts, failovers and resyncs that redoubt has recorded. */
static enum loss_verdict judge_changes(const struct model *m, const struct group *g,
				       char text[static SENTENCE_BYTES])
{
	const struct loss_record *r = &g->loss.record;
	const struct kept_writes *k = loss_captured(m, g);
	const struct kept_writes *open = lost_writes_latest_open(g, NULL);
	const struct node *master = model_node(m, g->master_id);
	bool is_made_good = k && !open && is_given_back(&k->facts);
	struct data_loss loss;
	bool has_alert = data_loss_of(m, g, model_now_ms(m), &loss);

	/* A give-back settles a failover's writes, not keys that were deleted. */
	if (is_made_good && has_alert && loss.cause == LOSS_DELETED) {
		text_format(text, SENTENCE_BYTES, "%s", loss.text);
		return VERDICT_LOST;
	}
	if (is_made_good && (r->is_unseen || !is_still_master(m, g, k->facts.new_master_id))) {
		text_format(text, SENTENCE_BYTES, "not known whether the last writes were lost");
		return VERDICT_NOT_KNOWN;
	}
	if (k && (!open || k == open)) {
		text_format(text, SENTENCE_BYTES, "writes that only the old master had %s",
			    lost_writes_outcome_text(k));
		return is_given_back(&k->facts) ? VERDICT_NO_LOSS : VERDICT_LOST;
	}
	if (open && (k || r->verdict != VERDICT_LOST)) {
		text_format(text, SENTENCE_BYTES, "writes that only an earlier master had %s",
			    lost_writes_outcome_text(open));
		return VERDICT_LOST;
	}
	if (r->verdict == VERDICT_LOST) {
		write_summary(m, g, r, text, SENTENCE_BYTES);
		if (loss_predates_failover(m, g))
			text_append(text, SENTENCE_BYTES, ", before the last failover");
		return VERDICT_LOST;
	}
	if (has_alert) {
		text_format(text, SENTENCE_BYTES, "%s", loss.text);
		return loss.cause >= LOSS_HINT ? VERDICT_NOT_KNOWN : VERDICT_LOST;
	}
	if (r->verdict == VERDICT_NOT_KNOWN && data_set_reach(&r->lost, g->loss.cutover_stream)) {
		text_format(text, SENTENCE_BYTES,
			    "not known whether the new master has all keys: it has another "
			    "replication history");
		return VERDICT_NOT_KNOWN;
	}
	if (r->verdict == VERDICT_NOT_KNOWN || !is_master_judged(g, master)) {
		text_format(text, SENTENCE_BYTES, "not known whether the last writes were lost");
		return VERDICT_NOT_KNOWN;
	}
	return judge_unwatched(m, g, master, text);
}

enum loss_verdict data_loss_verdict(const struct model *m, const struct group *g,
				    char text[static SENTENCE_BYTES])
{
	enum loss_verdict of_changes = judge_changes(m, g, text);

	if (of_changes == VERDICT_LOST)
		return VERDICT_LOST;
	enum loss_verdict of_members = judge_members(m, g, text);

	return of_members != VERDICT_NO_LOSS ? of_members : of_changes;
}

bool data_loss_of(const struct model *m, const struct group *g, int64_t now_ms,
		  struct data_loss *out)
{
	const struct loss *l = &g->loss;
	*out = (struct data_loss){.before = FACT_UNKNOWN, .now = FACT_UNKNOWN};
	if (l->since_ms == 0 || now_ms - l->since_ms > DATA_LOSS_ALERT_MS)
		return false;
	out->cause = l->cause;
	out->since_ms = l->since_ms;
	if (l->cause < LOSS_HINT)
		out->before = l->cause != LOSS_DELETED && l->record.verdict == VERDICT_LOST
				  ? l->record.lost.keys
				  : l->before;
	out->now = l->keys;
	out->in_dump = l->cause == LOSS_RESTART && dump_is_intact(m, g);
	const struct node *holder = l->cause < LOSS_DELETED ? find_node_with_keys(m, g) : NULL;
	out->holder_id = holder != NULL ? holder->id : 0;
	out->at_master = holder != NULL && node_says_master(holder);
	write_text(m, g, now_ms, out);
	return true;
}

/*
 * After this time a failover is no longer urgent: a replica that has not resynced yet is unable to,
 * and the master has new writes.
 */
#define IMMINENT_MS 300000

bool data_loss_justifies_rescue(const struct model *m, const struct group *g,
				const struct node *holder)
{
	const struct copy theirs = copy_of(m, holder),
			  ours = copy_of(m, model_node(m, g->master_id));

	/* An old master that was saved and then replaced has lost the operator's choice. */
	bool is_better_stranger = g->loss.record.fork.stream == 0 &&
				  answer_of(holder) != ANSWER_SAVED &&
				  copy_rank(m, &theirs, &ours) > 0;

	return g->loss.since_ms != 0 && g->loss.cause < LOSS_DELETED &&
	       (g->loss.cause == LOSS_RESTART || is_better_stranger ||
		!copy_needs_choice(&theirs.survives, &ours.survives) ||
		answer_of(ours.node) == ANSWER_DISCARD);
}

bool data_loss_is_imminent(const struct model *m, const struct group *g, int64_t now_ms,
			   struct data_loss *out)
{
	const struct node *master = model_node(m, g->master_id);
	bool is_recent = g->loss.since_ms != 0 && now_ms - g->loss.since_ms < IMMINENT_MS;

	if (!is_recent || master == NULL || !node_answers(master) ||
	    !data_loss_of(m, g, now_ms, out))
		return false;
	return out->holder_id != 0 && !out->at_master &&
	       data_loss_justifies_rescue(m, g, model_node(m, out->holder_id));
}
