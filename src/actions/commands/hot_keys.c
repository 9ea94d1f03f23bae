/*
 * hot-keys: finds the keys that use the most server time. Redis 8.6 runs one HOTKEYS session at a
 * time, and keeps its result until a reset. If another user's session exists, its result is shown,
 * and nothing is started or reset. Valkey 9.2 measures continuously if enabled. Key names appear
 * only in the dialog.
 */
#include "actions/commands/targeted.h"
#include "base/text.h"
#include "base/units.h"

#define SESSION_MS 10000
#define RETRY_MS   300

enum step { CHECKING, CONFIRMING, RECHECKING, STARTING, STARTED, MEASURING, RESETTING };

struct plan {
	enum step step;
	int64_t step_ms, due_ms;
	int64_t started_wall_ms; /* start of redoubt's session, on the server's clock */
	char result[160];
};

static bool has_command(const struct node *n)
{
	return n->info.valkey ? node_version_from(n, 9, 2) : node_version_from(n, 8, 6);
}

static bool applies(const struct model *m, const struct action_context *on, int64_t now_ms)
{
	const struct node *n = targeted_node(m, on);

	(void)now_ms;
	return n && (has_command(n) || action_for_aim(m, on) == &action_hot_keys);
}

static bool prepare(struct action *a, const struct model *m, int64_t now_ms)
{
	/* COUNT is 10 by default. */
	static const char *const start[] = {"HOTKEYS", "START", "METRICS",  "2",
					    "CPU",     "NET",   "DURATION", "10"};
	const struct node *n = targeted_prepare(a, m);
	struct plan *p;

	a->by_commands = true;
	if (!n)
		return false;
	if (!has_command(n))
		return action_block(a, "it requires Redis 8.6 or Valkey 9.2, and this is %s %s",
				    n->info.valkey ? "Valkey" : "Redis", n->info.version);
	if (n->info.valkey)
		action_set_argv(a, 2, (const char *const[]){"HOTKEYS", "GET"});
	else
		action_set_argv(a, 8, start);
	p = a->plan = mem_alloc(sizeof(*p));
	p->step_ms = now_ms;
	return true;
}

static void describe(struct action *a, const struct model *m, int64_t now_ms)
{
	const struct node *n = targeted_node(m, &a->on);

	(void)now_ms;
	if (n && !a->plan)
		sheet_line_add(
		    &a->sheet, HEALTH_OK, "to copy",
		    "%s-cli --hotkeys -i 0.1  scans all keys, and needs an LFU maxmemory-policy",
		    n->info.valkey ? "valkey" : "redis");
	else if (n && !n->info.valkey)
		sheet_line_add(&a->sheet, HEALTH_WARNING, "then",
			       "for 10 s the server counts time and bytes of each key, which adds "
			       "to its work. "
			       "It stops by itself; the names are shown only here");
}

/* --- the keys ------------------------------------------------------------------------------------ */

static char *share_text(int64_t part, int64_t all, const char *suffix, char out[static 40])
{
	out[0] = '\0';
	if (part != FACT_UNKNOWN && all > 0)
		text_format(out, 40, "%.0f %% %s", units_percent((double)part, (double)all),
			    suffix);
	return out;
}

static void describe_keys(struct sheet *s, const struct hot_keys_facts *f)
{
	s->line_count = 0;
	for (const struct hot_key *k = f->items; k < f->items + f->count; k++) {
		char label[40], bytes[40], count[UNITS_BYTES];

		share_text(k->cpu_us, f->all_us, "of time", label);
		share_text(k->bytes, f->all_bytes, "of bytes)", bytes);
		if (k->per_second != FACT_UNKNOWN)
			text_format(label, sizeof(label), "%s/s",
				    units_count(k->per_second, count));
		sheet_line_add(s, HEALTH_OK, label, "%s%s%s", k->name, bytes[0] ? "  (" : "",
			       bytes);
	}
}

static void show_valkey(struct action *a, const struct hot_keys_facts *f)
{
	describe_keys(&a->sheet, f);
	if (f->count == 0)
		sheet_line_add(&a->sheet, HEALTH_OK, "to copy", "CONFIG SET hotkeys-top-k 10");
	a->sheet.state = f->count > 0 ? SHEET_DONE : SHEET_BLOCKED;
	text_format(a->sheet.outcome, sizeof(a->sheet.outcome), "%s",
		    f->count > 0 ? "accesses per second, as the server estimates them"
				 : "the server lists no hot key: it is idle, or tracking is off");
}

static void show_foreign_session(struct action *a, const struct hot_keys_facts *f)
{
	describe_keys(&a->sheet, f);
	if (!f->is_active)
		sheet_line_add(&a->sheet, HEALTH_WARNING, "to copy",
			       "HOTKEYS RESET  throws this result away, and allows a new session");
}

static void handle_first_reply(struct action *a, const struct model *m,
			       const struct hot_keys_facts *f)
{
	const struct node *n = model_node(m, a->target_ids[0]);
	char took[UNITS_BYTES];

	if (n && n->info.valkey) {
		show_valkey(a, f);
	} else if (f->has_session) {
		show_foreign_session(a, f);
		targeted_block(
		    a, "these keys are of another session, which %s %s: redoubt leaves it alone",
		    f->is_active ? "has run for" : "is over and took",
		    units_age(f->duration_ms, took));
	} else {
		targeted_resume(a);
	}
}

/* --- our own session ----------------------------------------------------------------------------- */

static void enter(struct plan *p, enum step step, int64_t due_ms)
{
	p->step = step;
	p->step_ms = p->due_ms = due_ms;
}

static void handle_result(struct action *a, const struct hot_keys_facts *f, int64_t now_ms)
{
	struct plan *p = a->plan;
	char share[40];

	if (!f->has_session || f->started_wall_ms != p->started_wall_ms) {
		action_end(a, ACTION_FAILED,
			   "somebody else has reset the session, or started another one");
	} else if (f->is_active && now_ms - p->step_ms > TARGETED_RETRY_MS) {
		action_end(a, ACTION_UNKNOWN, "the session does not end: HOTKEYS STOP ends it");
	} else if (f->is_active) {
		p->due_ms = now_ms + RETRY_MS;
	} else {
		describe_keys(&a->sheet, f);
		share_text(f->count > 0 ? f->items[0].cpu_us : FACT_UNKNOWN, f->all_us,
			   "of the time in commands", share);
		text_format(p->result, sizeof(p->result), "%s%s",
			    share[0] ? "the hottest key took " : "no key was used", share);
		enter(p, RESETTING, now_ms);
	}
}

static bool next_query(struct action *a, const struct model *m, int64_t now_ms,
		       struct action_query *out)
{
	struct plan *p = a->plan;

	(void)m;
	if (!p || action_is_over(a))
		return false;
	if (p->step == CONFIRMING && a->stage == ACTION_SENT)
		enter(p, RECHECKING, now_ms);
	if (p->step == CHECKING)
		targeted_wait(a, "checking for a running HOTKEYS session");
	*out = (struct action_query){.node_id = a->target_ids[0],
				     .parser = READS_HOT_KEYS,
				     .argv = {"HOTKEYS", p->step == RESETTING ? "RESET" : "GET"}};
	return p->step != CONFIRMING && p->step != STARTING && now_ms >= p->due_ms;
}

static void handle_query_failure(struct action *a, const struct query_reply *r)
{
	struct plan *p = a->plan;
	char why[TARGETED_ERROR_BYTES];

	targeted_format_error(p->step == RESETTING ? "HOTKEYS RESET" : "HOTKEYS GET", r->error,
			      r->why, why);
	if (p->step == CHECKING) {
		targeted_block(a, "%s", why);
		p->step = CONFIRMING;
	} else if (p->step == RESETTING) {
		action_end(a, ACTION_VERIFIED, "%s; the result stays in the server: %s", p->result,
			   why);
	} else {
		action_end(a, ACTION_FAILED, "its result was not read: %s", why);
	}
}

static void handle_query_reply(struct action *a, const struct model *m, const struct query_reply *r,
			       int64_t now_ms)
{
	struct plan *p = a->plan;

	if (r->answer != ANSWER_OK) {
		if (p->step == RESETTING || !targeted_should_retry(r, p->step_ms, now_ms))
			handle_query_failure(a, r);
	} else if (p->step == CHECKING) {
		handle_first_reply(a, m, r->hot_keys);
		p->step = CONFIRMING;
	} else if (p->step == RECHECKING && r->hot_keys->has_session) {
		show_foreign_session(a, r->hot_keys);
		action_end(a, ACTION_FAILED,
			   "nothing was started: these keys are of another session");
	} else if (p->step == RECHECKING) {
		enter(p, STARTING, now_ms);
	} else if (p->step == STARTED) {
		p->started_wall_ms = r->hot_keys->started_wall_ms;
		enter(p, MEASURING, a->replied_ms + SESSION_MS);
	} else if (p->step == MEASURING) {
		handle_result(a, r->hot_keys, now_ms);
	} else {
		action_end(a, ACTION_VERIFIED, "%s", p->result);
	}
}

static bool next(struct action *a, const struct model *m, int64_t now_ms,
		 struct action_command *out)
{
	const struct plan *p = a->plan;

	(void)m;
	(void)now_ms;
	return p->step == STARTING && a->command_count == 0 && targeted_send(a, out);
}

static void replied(struct action *a, const struct model *m, size_t index,
		    const struct action_reply *reply, int64_t now_ms)
{
	char why[TARGETED_ERROR_BYTES];

	(void)m;
	(void)index;
	a->replied_ms = now_ms;
	enter(a->plan, STARTED, now_ms);
	if (reply->answer == ANSWER_OK)
		action_go_on(a, ACTION_ACCEPTED, "measuring for 10 s");
	else if (reply->answer == ANSWER_REFUSED)
		action_end(a, ACTION_REFUSED, "refused: %s",
			   targeted_format_error("HOTKEYS START", reply->error, reply->text, why));
	else
		action_end(a, ACTION_UNKNOWN, "%s: a session may run for 10 s", reply->text);
}

const struct action_kind action_hot_keys = {
    .name = "hot-keys",
    .label = "Find hot keys",
    .help = "find the keys that use the most server time",
    .impact = "extra server load while keys are tracked",
    .needs_confirm = true,
    .changes = true,
    .yields = true,
    .is_aimed = true,
    .applies = applies,
    .prepare = prepare,
    .brief = describe,
    .inquire = next_query,
    .informed = handle_query_reply,
    .next = next,
    .replied = replied,
};
