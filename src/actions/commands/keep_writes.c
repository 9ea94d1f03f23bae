/*
 * keep-writes: permits the replication streams that keep the writes of a replaced master. The action
 * sends no command itself. The write store reads, and reports to the model.
 */
#include "actions/action/acl_probe.h"
#include "actions/commands/nodes.h"
#include "analysis/lost_writes/keepable.h"
#include "base/text.h"
#include "base/units.h"
#include "model/lost_writes/keep_policy.h"
#include "model/lost_writes/lost_writes.h"
#include "model/lost_writes/stream_readers.h"

/* The write store reports an old master's writes, or why it cannot read them, within this time. */
#define REPORT_MS 5000
/* A report of missing bytes may date from before a stopped stream was continued. */
#define RESUME_MS 1500

/* True if writes of the group are kept, but nobody reads what its master changes. */
static bool has_stopped_streams(const struct model *m, const struct group *g)
{
	const struct kept_writes *k = g ? lost_writes_latest_open(g, NULL) : NULL;

	if (!k || k->facts.writes == 0 || !model_node(m, g->master_id))
		return false;
	FOR_EACH_MEMBER(n, m, g)
		if (node_answers(n) && stream_readers_other(&n->info, ""))
			return false;
	return true;
}

static bool applies(const struct model *m, const struct action_context *on, int64_t now_ms)
{
	struct divergence p;

	(void)now_ms;
	return model_keep_policy(m) != KEEP_NEVER &&
	       (keepable_find(m, on->group_id, on->node_id, &p) ||
		has_stopped_streams(m, model_group(m, on->group_id)));
}

static bool can_read(struct action *a, const struct model *m, const struct node *old,
		     const struct divergence *p)
{
	char addr[ENDPOINT_TEXT_BYTES], reader[READER_TEXT_BYTES];

	endpoint_format(&old->addr, addr);
	if (keepable_obstacle(old))
		return action_block(a, "redoubt cannot read the stream of %s: %s", addr,
				    keepable_obstacle(old));
	if (keepable_reader(old))
		return action_block(a, "%s already keeps the writes of %s",
				    reader_describe(keepable_reader(old), reader), addr);
	if (lost_writes_were_dismissed(model_group(m, p->group_id), divergence_id(p)))
		return action_block(a, "the writes of %s were dismissed", addr);
	return true;
}

static void set_target(struct action *a, const struct group *g, uint32_t node_id)
{
	a->on.group_id = g->id;
	a->on.node_id = a->target_ids[a->target_count++] = node_id;
	text_format(a->subject, sizeof(a->subject), "%s", g->name);
	text_format(a->sheet.confirm, sizeof(a->sheet.confirm), "%s", g->name);
	action_set_argv(a, 1, (const char *const[]){"PSYNC"});
}

/* After the demotion, a give-back still needs the new master's stream. */
static bool prepare_resumption(struct action *a, const struct model *m)
{
	const struct group *g = model_group(m, a->on.group_id);

	if (!has_stopped_streams(m, g))
		return action_block(a, "no replaced master still has writes of its own");
	set_target(a, g, g->master_id);
	a->keeping.resumes = true;
	return true;
}

static bool prepare(struct action *a, const struct model *m, int64_t now_ms)
{
	struct divergence *p = a->plan = mem_alloc(sizeof(*p));

	(void)now_ms;
	a->by_commands = a->needs_dialog = true;
	if (model_keep_policy(m) == KEEP_NEVER)
		return action_block(a, "--no-keep-writes or keep-writes = no forbids streams");
	if (!keepable_find(m, a->on.group_id, a->on.node_id, p))
		return prepare_resumption(a, m);
	set_target(a, model_group(m, p->group_id), p->old_id);
	a->keeping.old_id = p->old_id;
	text_format(a->keeping.replid, sizeof(a->keeping.replid), "%s", p->replid);
	return can_read(a, m, model_node(m, p->old_id), p);
}

static bool build_check(const struct action *a, const struct model *m, size_t checks_sent,
			struct action_command *out)
{
	uint32_t old_id = a->target_ids[0];

	return checks_sent == 0 && acl_probe_is_needed(m, old_id) &&
	       node_answers(model_node(m, old_id)) &&
	       acl_probe_command(ACL_PROBE_REPLCONF, old_id, out);
}

/* --- the dialog ------------------------------------------------------------------------------- */

static void describe_old_backlog(struct action *a, const struct model *m, const struct node *old)
{
	const struct divergence *p = a->plan;
	int64_t all = divergence_last_offset(old) + 1 - p->offset;
	int64_t missing = keepable_missing_bytes(m, p);
	char addr[ENDPOINT_TEXT_BYTES], all_text[UNITS_BYTES], missing_text[UNITS_BYTES];

	endpoint_format(&old->addr, addr);
	units_bytes(all > 0 ? all : 0, all_text);
	if (!node_answers(old))
		sheet_subject_add(&a->sheet, HEALTH_OK, ABOUT_WRITES,
				  "%s does not answer; redoubt reads its backlog when it does",
				  addr);
	else if (missing == 0)
		sheet_subject_add(&a->sheet, HEALTH_OK, ABOUT_WRITES,
				  "the backlog of %s still has all %s since the failover", addr,
				  all_text);
	else
		sheet_line_add(&a->sheet, HEALTH_WARNING, "missing",
			       "the first %s of %s have left the backlog of %s. The rest can be "
			       "saved, but not given back",
			       units_bytes(missing, missing_text), all_text, addr);
}

static void describe(struct action *a, const struct model *m, int64_t now_ms)
{
	const struct divergence *p = a->plan;
	const struct node *old = model_node(m, p->old_id);

	(void)now_ms;
	if (a->keeping.resumes)
		sheet_line_add(
		    &a->sheet, HEALTH_WARNING, "servers",
		    "one server counts redoubt as a replica until :give-back, which must "
		    "know what changed since the failover");
	if (a->blocked[0] || a->keeping.resumes || !old)
		return;
	describe_old_backlog(a, m, old);
	if (!p->is_tentative && !keepable_has_new_writes(m, p))
		sheet_line_add(
		    &a->sheet, HEALTH_WARNING, "missing",
		    "the first writes of the new master have left its backlog, so "
		    "conflicts are unknown. The writes can be saved, but not given back");
	sheet_line_add(&a->sheet, HEALTH_WARNING, "servers",
		       "both masters count redoubt as a replica (connected_slaves, WAIT, a new "
		       "min-replicas-to-write) until :give-back or :keep-writes off");
}

/* --- the result ------------------------------------------------------------------------------- */

static bool sends_nothing(struct action *a, const struct model *m, int64_t now_ms,
			  struct action_command *out)
{
	(void)a, (void)m, (void)now_ms, (void)out;
	return false;
}

/* Returns the store's report on these writes, once it has any, or has given up on some. */
static const struct kept_writes *find_report(const struct action *a, const struct model *m)
{
	const struct group *g = model_group(m, a->on.group_id);

	for (size_t i = 0; g && i < g->kept_count; i++)
		if (g->kept[i].facts.divergence_id == divergence_id(a->plan) &&
		    lost_writes_entry_is_open(&g->kept[i]))
			return &g->kept[i];
	return NULL;
}

/* The old master still has the writes that could not be read, so a backup can save them. */
static void end_with_report(struct action *a, const struct kept_writes *k)
{
	const struct kept_facts *f = &k->facts;
	char text[LOST_WRITES_TEXT_BYTES], bytes[UNITS_BYTES];

	if (f->state == LOST_WRITES_GROWING && f->lost_bytes > 0)
		text_format(text, sizeof(text),
			    "%lld write%s kept, but %s missing: %s. Back up %s before its demotion",
			    (long long)f->writes, f->writes == 1 ? "" : "s",
			    units_bytes(f->lost_bytes, bytes), f->why, k->old_master);
	else
		lost_writes_text(f, k->old_master, text);
	action_end(a, f->writes > 0 ? ACTION_VERIFIED : ACTION_FAILED, "%s", text);
}

static void follow_resumption(struct action *a, const struct model *m, int64_t now_ms)
{
	if (!has_stopped_streams(m, model_group(m, a->on.group_id)))
		action_end(a, ACTION_VERIFIED, "the stream continues: type :give-back");
	else if (now_ms - a->sent_ms >= REPORT_MS)
		action_end(
		    a, ACTION_FAILED,
		    "no stream continues: type :give-back for the reason, and to save the writes");
}

static void follow(struct action *a, const struct model *m, int64_t now_ms)
{
	const struct node *old = model_node(m, a->target_ids[0]);
	const struct kept_writes *k = find_report(a, m);
	int64_t waited_ms = now_ms - a->sent_ms;
	bool is_current = k && (k->facts.lost_bytes == 0 || waited_ms > RESUME_MS);
	char addr[ENDPOINT_TEXT_BYTES];

	if (a->keeping.resumes) {
		follow_resumption(a, m, now_ms);
		return;
	}
	if (old && node_says_master(old) && waited_ms < REPORT_MS &&
	    !(is_current && keepable_reader(old)))
		return;
	a->sheet.line_count = 0;
	if (k)
		end_with_report(a, k);
	else
		action_end(a, ACTION_VERIFIED, "redoubt keeps what clients write to %s",
			   endpoint_format(&a->targets[0].addr, addr));
}

const struct action_kind action_keep_writes = {
    .name = "keep-writes",
    .label = "Keep the old master's writes",
    .help = "read an old master's writes from its backlog, for :give-back",
    .needs_confirm = true,
    .changes = true,
    .live = true,
    .yields = true,
    .never_waits = true,
    .applies = applies,
    .prepare = prepare,
    .ask = build_check,
    .brief = describe,
    .follow = follow,
    .next = sends_nothing,
};
