#include "analysis/replication/data_loss.h"

#include <stdlib.h>
#include <string.h>

#include "base/text.h"
#include "base/units.h"
#include "model/lost_writes/lost_writes.h"
#include "model/hooks.h"
#include "model/store.h"

/* Whoever has not brought the data back by then has to live without it: it stays in the log. */
#define STANDS_MS 3600000
/* A flush was wanted, or is found out soon. */
#define DELETED_STANDS_MS 300000
/* Between the promotion and the poll that shows the missing keys. */
#define SAME_FAILOVER_MS 60000
/* Fewer come and go with the work of every day. */
#define FLUSHED_KEYS 100
#define SOME_KEYS    10
/* Until all members have answered for the first time. */
#define FIRST_LOOK_MS 5000
/* Buffers and the backlog come and go as well: less memory proves no data. */
#define HINT_BYTES (16 << 20)
/* Some full resyncs without a key, of about 260 bytes each. */
#define EMPTY_COPIES_BYTES 4096
/* The most that a replica gets for each of its commands while only pings and the Sentinels' hellos come. */
#define KEYLESS_COMMAND_BYTES 100
/* A replica counts the errors that its master answers to a refused login as replication, too. */
#define REFUSAL_BYTES_MOST 200
/* A change takes at least this in a replication stream, where the shortest argument has 7 bytes. */
#define CHANGE_BYTES_LEAST 4
/* An hour of pings, by the default repl-ping-replica-period. */
#define YOUNG_STREAM_BYTES 5040

const char *loss_cause_name(enum loss_cause c)
{
	static const char *const names[] = {"none", "restart", "failover", "deleted", "hint"};
	return names[c];
}

/* --- what stands -------------------------------------------------------------------------------
 */

bool data_loss_node_has_keys(const struct model *m, const struct group *g, const struct node *n)
{
	int64_t before = g->loss.before, now = g->loss.keys;
	return n != NULL && n->id != model_node_resolve(m, g->master_id) && node_answers(n) &&
	       n->info.loading != 1 && n->info.keys != FACT_UNKNOWN && n->info.keys > now &&
	       n->info.keys - now >= (before - now) / 2;
}

/* A demoted master waits for a full resync, which discards the writes that it accepted after the failover. Promoting it again
 * would discard those of the new master instead. */
static bool awaits_resync(const struct model *m, const struct group *g, const struct node *n)
{
	const struct node *master = model_node(m, g->master_id);
	return master != NULL && n->id == g->comeback.left_id && node_says_replica(n) &&
	       n->info.replid[0] != '\0' && strcmp(n->info.replid, master->info.replid2) == 0;
}

static const struct node *still_has(const struct model *m, const struct group *g)
{
	const struct node *best = NULL;
	for (size_t i = 0; i < g->member_count; i++) {
		const struct node *n = model_node(m, g->member_ids[i]);
		if (data_loss_node_has_keys(m, g, n) && !awaits_resync(m, g, n) &&
		    (best == NULL || n->info.keys > best->info.keys))
			best = n;
	}
	return best;
}

/* A server with an append-only file reads only that one (server.c:loadDataFromDisk). Its RDB file stays until it saves. */
static bool dump_is_there(const struct model *m, const struct group *g)
{
	const struct node *master = model_node(m, g->master_id);
	return g->loss.dump_unread && master != NULL && master->info.rdb_saves <= 0 &&
	       master->info.rdb_last_save_time == g->loss.dump_saved_s;
}

static void write_text(const struct model *m, const char *age, struct data_loss *out)
{
	const struct node *has = model_node(m, out->still_has_id);
	char addr[ENDPOINT_TEXT_BYTES], kept[ENDPOINT_TEXT_BYTES + 60];
	if (out->cause == LOSS_HINT) {
		text_format(out->what, sizeof(out->what),
			    "empty since its start %s ago, and its older replica had data", age);
		text_format(out->text, sizeof(out->text), "%s: check whether data is lost",
			    out->what);
		return;
	}
	if (out->cause == LOSS_DELETED) {
		text_format(
		    out->text, sizeof(out->text),
		    "nearly all keys deleted %s ago by FLUSHALL or the like: %lld before, %lld now",
		    age, (long long)out->before, (long long)out->now);
		return;
	}
	if (has != NULL)
		text_format(kept, sizeof(kept), "%s still has %lld: %s NOW",
			    endpoint_format(&has->addr, addr), (long long)has->info.keys,
			    out->at_master ? "back up its data" : "fail over to it");
	else if (out->in_dump)
		text_format(kept, sizeof(kept), "back up its dump.rdb NOW, before the next save");
	else
		text_format(kept, sizeof(kept), "no reachable replica has them: restore a backup");
	const char *how = out->cause != LOSS_RESTART ? "new master did not have them"
			  : out->in_dump ? "restarted with appendonly yes, dump.rdb was not loaded"
					 : "master restarted without them";
	text_format(out->what, sizeof(out->what), "%s ago: %lld keys before, %lld now, %s", age,
		    (long long)out->before, (long long)out->now, how);
	text_format(out->text, sizeof(out->text),
		    "DATA LOST %s ago, %lld keys before, %lld now: %s; %s", age,
		    (long long)out->before, (long long)out->now, how, kept);
}

/* True if the keys that the new master lacks are the old master's lost writes, and redoubt has all of those. */
static bool is_in_kept_writes(const struct model *m, const struct group *g)
{
	for (size_t i = 0; i < g->kept_count; i++) {
		const struct kept_facts *f = &g->kept[i].facts;

		if (f->writes > 0 && !lost_writes_some_gone(f) && f->lost_bytes <= 0 &&
		    f->state != LOST_WRITES_DISMISSED &&
		    model_node_resolve(m, f->old_master_id) ==
			model_node_resolve(m, g->comeback.left_id) &&
		    model_node_resolve(m, f->new_master_id) ==
			model_node_resolve(m, g->master_id) &&
		    llabs(f->since_ms - g->loss.since_ms) < SAME_FAILOVER_MS)
			return true;
	}
	return false;
}

bool data_loss_of(const struct model *m, const struct group *g, int64_t now_ms,
		  struct data_loss *out)
{
	const struct loss *l = &g->loss;
	char age[UNITS_BYTES];
	*out = (struct data_loss){.before = FACT_UNKNOWN, .now = FACT_UNKNOWN};
	if (l->since_ms == 0 ||
	    (l->cause == LOSS_FAILOVER && is_in_kept_writes(m, g) && still_has(m, g) == NULL))
		return false;
	out->cause = l->cause;
	out->since_ms = l->since_ms;
	out->before = l->before;
	out->now = l->keys;
	out->in_dump = l->cause == LOSS_RESTART && dump_is_there(m, g);
	const struct node *has =
	    l->cause == LOSS_RESTART || l->cause == LOSS_FAILOVER ? still_has(m, g) : NULL;
	out->still_has_id = has != NULL ? has->id : 0;
	out->at_master = has != NULL && node_says_master(has);
	write_text(m, units_age(now_ms > l->since_ms ? now_ms - l->since_ms : 0, age), out);
	return true;
}

/* Who has not copied the emptiness by then cannot follow at all, and the master has new data that counts. */
#define AT_STAKE_MS 300000

bool data_loss_is_imminent(const struct model *m, const struct group *g, int64_t now_ms,
			   struct data_loss *out)
{
	const struct node *master = model_node(m, g->master_id);
	return g->loss.since_ms != 0 && now_ms - g->loss.since_ms < AT_STAKE_MS && master != NULL &&
	       node_answers(master) && data_loss_of(m, g, now_ms, out) && out->still_has_id != 0 &&
	       !out->at_master;
}

/* True if a replica has made more changes than its replication can have brought: clients made them while it was master.
 * Commands that it read from an append-only file are counted too, so with one nothing is proved. */
static bool took_own_writes(const struct info_facts *f)
{
	return f->role == ROLE_REPLICA && f->aof_enabled != 1 && f->read_only != 0 &&
	       f->keys == 0 && f->replicated_bytes != FACT_UNKNOWN &&
	       f->rdb_changes_since_last_save > f->replicated_bytes / CHANGE_BYTES_LEAST;
}

const struct node *data_loss_former_master(const struct model *m, const struct group *g)
{
	const struct node *master = model_node(m, g->master_id);
	if (g->view_count > 0 || master == NULL || master->member != NULL ||
	    !node_answers(master) || master->info.keys != 0 ||
	    master->info.rdb_changes_since_last_save != 0 ||
	    master->info.master_repl_offset > YOUNG_STREAM_BYTES)
		return NULL;
	for (size_t i = 0; i < g->member_count; i++) {
		const struct node *n = model_node(m, g->member_ids[i]);
		if (n != NULL && node_answers(n) && n->capture.since_ms == 0 &&
		    node_said_since(n, n->role_ms) == 0 && took_own_writes(&n->info))
			return n;
	}
	return NULL;
}

/* --- watching ----------------------------------------------------------------------------------
 */

static void begin(struct model *m, struct group *g, const struct node *master,
		  enum loss_cause cause, int64_t before, int64_t since_ms)
{
	struct data_loss loss;
	enum event_kind kind = cause == LOSS_DELETED ? EVENT_FLUSHED : EVENT_DATA_LOST;
	g->loss.cause = cause;
	g->loss.before = before;
	g->loss.since_ms = since_ms;
	m->changed |= TOPIC_HEALTH;
	/* A hint is none of the things that happened. */
	if (cause != LOSS_HINT && data_loss_of(m, g, m->now_ms, &loss))
		model_node_event(m, kind, master, loss.text);
}

static void end(struct model *m, struct group *g, const struct node *master, const char *why)
{
	char text[SENTENCE_BYTES];
	bool was_said = g->loss.cause == LOSS_RESTART || g->loss.cause == LOSS_FAILOVER;
	text_format(text, sizeof(text), "%s: %lld keys now", why, (long long)master->info.keys);
	g->loss.since_ms = 0;
	m->changed |= TOPIC_HEALTH;
	if (was_said)
		model_node_event(m, EVENT_DATA_BACK, master, text);
}

static void judge_end(struct model *m, struct group *g, const struct node *master)
{
	const struct loss *l = &g->loss;
	int64_t stands_ms = l->cause == LOSS_DELETED ? DELETED_STANDS_MS : STANDS_MS;
	if (l->since_ms == 0)
		return;
	if (l->cause == LOSS_HINT ? master->info.keys > 0
				  : master->info.keys >= l->before - l->before / 10)
		end(m, g, master, "as many as before");
	else if (m->now_ms - l->since_ms > stands_ms)
		end(m, g, master, "not restored, and no longer shown");
}

/* Of those that it had, how many cannot have expired since. */
static int64_t lasting(const struct loss *l, int64_t now_ms)
{
	if (l->expiring <= 0 || l->ttl_ms > 4 * (now_ms - l->at_ms))
		return l->keys;
	return l->keys > l->expiring ? l->keys - l->expiring : 0;
}

static bool is_lost(int64_t before, int64_t now)
{
	int64_t gone = before - now;
	return now == 0 ? gone > 0 : gone >= SOME_KEYS && gone >= before / 4;
}

static int64_t gone_by_itself(const struct info_facts *f)
{
	return f->expired_keys == FACT_UNKNOWN || f->evicted_keys == FACT_UNKNOWN
		   ? FACT_UNKNOWN
		   : f->expired_keys + f->evicted_keys;
}

/* One process: keys that neither expired nor were evicted were deleted by a command. */
static bool was_flushed(const struct loss *l, const struct info_facts *f)
{
	int64_t fell = l->keys - f->keys, gone = gone_by_itself(f);
	if (l->keys < FLUSHED_KEYS || f->keys > l->keys / 10)
		return false;
	if (gone == FACT_UNKNOWN || l->gone == FACT_UNKNOWN || gone < l->gone)
		return l->expiring < l->keys / 2;
	return gone - l->gone < fell / 2;
}

static int64_t slots_of(const struct node *n)
{
	int64_t slots = 0;
	for (size_t i = 0; n->member != NULL && i < n->member->slot_count; i++)
		slots += n->member->slots[i].last - n->member->slots[i].first + 1;
	return slots;
}

static bool gives_slot_away(const struct node *n)
{
	for (size_t i = 0; n->member != NULL && i < n->member->open_count; i++)
		if (!n->member->open[i].importing)
			return true;
	return false;
}

/* In a cluster the keys may have gone with their slots, which its next CLUSTER NODES shows. */
static void judge_drop(struct model *m, struct group *g, const struct node *master)
{
	struct loss *l = &g->loss;
	if (l->drop_ms == 0 && l->since_ms == 0 && was_flushed(l, &master->info)) {
		l->drop_ms = m->now_ms;
		l->before = l->keys;
	}
	if (l->drop_ms == 0 || (master->member != NULL && master->member->self_ms <= l->drop_ms))
		return;
	if (slots_of(master) >= l->drop_slots && !gives_slot_away(master) && l->since_ms == 0) {
		l->keys = master->info.keys;
		begin(m, g, master, LOSS_DELETED, l->before, l->drop_ms);
	}
	l->drop_ms = 0;
}

static void take(struct loss *l, const struct node *master, int64_t now_ms)
{
	const struct info_facts *f = &master->info;
	l->master_id = master->id;
	text_format(l->run_id, sizeof(l->run_id), "%s", f->run_id);
	l->first_ms = l->first_ms != 0 ? l->first_ms : now_ms;
	l->at_ms = now_ms;
	l->keys = f->keys;
	l->expiring = f->volatile_keys;
	l->ttl_ms = f->keys_ttl_ms;
	l->gone = gone_by_itself(f);
	if (l->drop_ms == 0)
		l->drop_slots = slots_of(master);
	l->dumps_only = f->aof_enabled == 0 &&
			(f->rdb_saves > 0 || server_config_of(master, CONFIG_SAVES, NULL) != 0);
}

/* A full resync counts no changes, but its bytes: more than pings and published messages explain, whether by the replica's
 * count of commands or by the rate of the master's stream. */
static bool copied_data(const struct info_facts *c, const struct info_facts *master)
{
	if (c->master_link_up != 1 || c->replicated_bytes == FACT_UNKNOWN ||
	    c->commands_processed == FACT_UNKNOWN || master->master_repl_offset == FACT_UNKNOWN)
		return false;
	int64_t refusals = (master->errors_noauth > 0 ? master->errors_noauth : 0) +
			   (master->errors_wrongpass > 0 ? master->errors_wrongpass : 0);
	int64_t bytes = c->replicated_bytes - EMPTY_COPIES_BYTES;
	if (bytes / REFUSAL_BYTES_MOST <= refusals)
		return false;
	return bytes / KEYLESS_COMMAND_BYTES > c->commands_processed &&
	       bytes / (c->uptime_s + 1) / 2 > master->master_repl_offset / (master->uptime_s + 1);
}

/* Its changes or its copy are from before the master's restart, which has no changes; or its memory shows them. */
static bool held_data(const struct info_facts *c, const struct info_facts *master)
{
	if (master->rdb_changes_since_last_save == 0 &&
	    (c->rdb_changes_since_last_save > 0 || (c->rdb_saves > 0 && c->replica_count == 0) ||
	     copied_data(c, master)))
		return true;
	return c->peak_memory_bytes - c->used_memory_bytes >= HINT_BYTES &&
	       c->used_memory_bytes < c->peak_memory_bytes / 4;
}

/* When we came, the master was empty and younger than its replica. What that has, while it is cut
 * off since the same time, is what was lost; has it copied the emptiness, only traces tell. */
static void look_at_copy(struct model *m, struct group *g, const struct node *master,
			 const struct node *copy)
{
	const struct info_facts *f = &master->info, *c = &copy->info;
	if (g->loss.since_ms != 0 || f->keys != 0 || f->loading == 1 || c->loading == 1 ||
	    f->uptime_s < 0 || !node_answers(copy) || c->role != ROLE_REPLICA ||
	    c->keys == FACT_UNKNOWN || c->uptime_s <= f->uptime_s)
		return;
	int64_t since_ms = m->now_ms - f->uptime_s * 1000;
	g->loss.keys = 0; /* not noted yet if it came back as a replica */
	if (c->keys > 0 && c->master_link_up == 0 && c->master_link_down_s + 3 >= f->uptime_s)
		begin(m, g, master, LOSS_RESTART, c->keys, since_ms);
	else if (c->keys == 0 && f->uptime_s * 1000 < STANDS_MS && held_data(c, f) &&
		 copy->capture.since_ms == 0 && data_loss_former_master(m, g) != copy)
		begin(m, g, master, LOSS_HINT, FACT_UNKNOWN, since_ms);
}

static void first_look(struct model *m, struct group *g, const struct node *master)
{
	for (size_t i = 0; master->info.keys == 0 && i < g->member_count; i++) {
		const struct node *n = node_get(m, g->member_ids[i]);
		if (n != NULL && n != master && n->info_at_ms != 0)
			look_at_copy(m, g, master, n);
	}
}

void data_loss_observe(struct model *m, const struct observation *obs)
{
	const struct node *n = obs->question == ASK_INFO && obs->answer == ANSWER_OK
				   ? node_get(m, obs->node_id)
				   : NULL;
	struct group *g =
	    n != NULL && n->info_at_ms == m->now_ms ? group_get(m, n->group_id) : NULL;
	if (g == NULL)
		return;
	const struct info_facts *f = &n->info;
	if (n->is_sentinel || f->keys == FACT_UNKNOWN || f->loading == 1)
		return;
	struct loss *l = &g->loss;
	const struct node *master = node_get(m, g->master_id);
	if (master != n) {
		if (l->at_ms != 0 && master != NULL && m->now_ms - l->first_ms < FIRST_LOOK_MS)
			look_at_copy(m, g, master, n);
		return;
	}
	if (f->role != ROLE_MASTER)
		return;
	bool first = l->at_ms == 0,
	     same = l->master_id == n->id && strcmp(l->run_id, f->run_id) == 0;
	int64_t before = l->keys, lasted = first ? 0 : lasting(l, m->now_ms);
	enum loss_cause cause = l->master_id == n->id ? LOSS_RESTART : LOSS_FAILOVER;
	if (!same) {
		l->dump_unread = cause == LOSS_RESTART && l->dumps_only && f->aof_enabled == 1;
		l->dump_saved_s = f->rdb_last_save_time;
		bound_number(&l->dump_saved_s);
	}
	if (!first && same)
		judge_drop(m, g, n);
	take(l, n, m->now_ms);
	if (first)
		first_look(m, g, n);
	else if (!same && l->since_ms == 0 && is_lost(lasted, f->keys))
		begin(m, g, n, cause, before, m->now_ms);
	judge_end(m, g, n);
}
