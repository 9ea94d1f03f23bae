/* Fills the give-back dialog: which lost writes are stored, which can be applied to the new master,
 * and which the operator must review. */
#include <string.h>

#include "actions/action/support.h"
#include "analysis/remedy/cli_name.h"
#include "app/app.h"
#include "base/clock.h"
#include "base/text.h"
#include "base/units.h"
#include "features/lost_writes/give_back_private.h"

#define PAGE_KEYS     40
#define ARG_BYTES     32
#define COMMAND_BYTES 90

static const char *plural(size_t count)
{
	return count == 1 ? "" : "s";
}

/* --- the writes ------------------------------------------------------------------------------- */

static void add_loss(const struct write_set *s, struct sheet *out)
{
	char bytes[UNITS_BYTES];

	if (s->facts.lost_bytes > 0)
		sheet_line_add(out, HEALTH_CRITICAL, "lost", "%s%s of writes: %s",
			       s->facts.lost_at_least ? "at least " : "",
			       units_bytes(s->facts.lost_bytes, bytes), s->facts.why);
	else
		sheet_line_add(out, HEALTH_CRITICAL, "lost", "%s", s->facts.why);
}

static void add_stored_writes(const struct give_back *g, const struct write_set *s,
			      struct sheet *out)
{
	char from[CLOCK_ISO_BYTES], to[CLOCK_ISO_BYTES], bytes[UNITS_BYTES];
	const struct node *old = model_node(g->app->model, s->divergence.old_id);
	char commands[160] = "";

	sheet_line_add(out, HEALTH_OK, "kept", "%zu write%s (%s), read %s to %s",
		       write_buffer_count(s->buffer), write_buffer_count(s->buffer) == 1 ? "" : "s",
		       units_bytes(s->facts.bytes, bytes),
		       clock_format_dated(s->first_wall_ms, app_wall_ms(g->app), from),
		       clock_format_hms(s->last_wall_ms, to));
	if (s->facts.deadline_wall_ms != 0 && write_set_is_undecided(s))
		sheet_line_add(out, HEALTH_WARNING, "deadline",
			       "%s, when the detached dashboard discards them",
			       clock_format_hms(s->facts.deadline_wall_ms, to));
	if (s->facts.state == LOST_WRITES_PARTLY_GONE)
		add_loss(s, out);
	else if (old && divergence_master_is_unreachable(old, s->divergence.replid))
		sheet_line_add(out, HEALTH_WARNING, "unreachable",
			       "if the old master still runs, its later writes are not here");
	for (size_t i = 0; g->plan && i < g->plan->command_count; i++)
		text_append(commands, sizeof(commands), "%s%s %zu", i > 0 ? ", " : "",
			    g->plan->commands[i].name, g->plan->commands[i].count);
	if (commands[0])
		sheet_line_add(out, HEALTH_OK, "commands", "%s", commands);
}

/* Formats a write, such as "SET user:7 anna". This user data may appear only in the dialog. */
static void format_write(const struct buffered_write *w, char *out, size_t size)
{
	char arg[ARG_BYTES];

	out[0] = '\0';
	for (size_t i = 0; i < w->argc && strlen(out) + ARG_BYTES < size; i++) {
		text_clean(arg, sizeof(arg), w->argv[i].data, w->argv[i].len);
		text_append(out, size, "%s%s", i > 0 ? " " : "", arg);
	}
}

static void add_key(const struct give_back *g, size_t index, struct sheet *out)
{
	static const char *const labels[PLAN_ACTIONS] = {[PLAN_GIVE] = "give back",
							 [PLAN_LEAVE] = "leave",
							 [PLAN_GIVEN] = "given back",
							 [PLAN_SAME] = "already gone"};
	struct plan_row row = plan_row_at(g->plan, index);
	char key[ARG_BYTES * 3], db[16] = "", last[COMMAND_BYTES] = "";
	enum health health = row.reason != REASON_NONE ? HEALTH_WARNING : HEALTH_OK;
	struct buffered_write w;

	text_clean(key, sizeof(key), row.key.name.data, row.key.name.len);
	if (row.key.db > 0)
		text_format(db, sizeof(db), " (db %d)", row.key.db);
	if (write_buffer_at(g->plan->buffer, row.last_write, &w))
		format_write(&w, last, sizeof(last));
	sheet_line_add(out, health, labels[row.action], "%s%s: %s%s%s%s", key, db,
		       plan_reason_name(row.reason), row.reason != REASON_NONE ? "; " : "",
		       row.writes > 1 ? "last " : "", last);
}

static size_t page_count(const struct give_back *g)
{
	return (g->plan->row_count + PAGE_KEYS - 1) / PAGE_KEYS;
}

void give_back_turn_page(struct app *app, int step)
{
	struct give_back *g = give_back_current(app);

	if (g && g->remote)
		give_remote_send(g, "page", step > 0 ? "next" : "previous");
	else if (g && g->plan && page_count(g) > 0)
		g->page = (g->page + (step > 0 ? 1 : page_count(g) - 1)) % page_count(g);
}

void give_back_add_keys(const struct give_back *g, struct sheet *out)
{
	size_t first = g->page * PAGE_KEYS, end = first + PAGE_KEYS;

	/* While the give-back runs, a thread may be reading the write buffer, which is not
	 * thread-safe. */
	if (!g->plan || g->stage == GIVE_RUNS)
		return;
	if (end > g->plan->row_count)
		end = g->plan->row_count;
	if (page_count(g) > 1)
		sheet_line_add(out, HEALTH_OK, "keys",
			       "%zu to %zu of %zu; Left and Right show others", first + 1, end,
			       g->plan->row_count);
	for (size_t i = first; i < end; i++)
		add_key(g, i, out);
}

static void add_reason(const struct give_back *g, enum plan_reason reason, struct sheet *out)
{
	size_t keys = g->plan->totals.left_keys[reason];
	char cause[SENTENCE_BYTES] = "";

	if (reason == REASON_UNPROVEN && g->unproven[0])
		text_format(cause, sizeof(cause), ": %s", g->unproven);
	sheet_line_add(out, reason == REASON_DAMAGED ? HEALTH_CRITICAL : HEALTH_WARNING, "",
		       "%zu key%s, \"%s\": %s%s", keys, plural(keys), plan_reason_name(reason),
		       plan_reason_text(reason), cause);
}

static void add_plan(const struct give_back *g, struct sheet *out)
{
	const struct plan_totals *t = &g->plan->totals;
	size_t writes = g->planned > 0 ? t->writes[PLAN_GIVE] + t->writes[PLAN_SAME] : 0;
	size_t keys = g->planned > 0 ? t->keys[PLAN_GIVE] + t->keys[PLAN_SAME] : 0;
	char to[ENDPOINT_TEXT_BYTES];

	if (g->stage != GIVE_DONE)
		sheet_line_add(out, writes > 0 ? HEALTH_OK : HEALTH_WARNING, "can go back",
			       "%zu write%s on %zu key%s that %s has not changed since", writes,
			       plural(writes), keys, plural(keys), endpoint_format(&g->to, to));
	if (g->before > 0)
		sheet_line_add(out, HEALTH_OK, "given", "%zu write%s before", g->before,
			       plural(g->before));
	if (t->writes[PLAN_LEAVE] > 0)
		sheet_line_add(out, HEALTH_WARNING, "not replayed", "%zu write%s on %zu key%s",
			       t->writes[PLAN_LEAVE], plural(t->writes[PLAN_LEAVE]),
			       t->keys[PLAN_LEAVE], plural(t->keys[PLAN_LEAVE]));
	for (enum plan_reason reason = 0; reason < PLAN_REASONS; reason++)
		if (t->left_keys[reason] > 0)
			add_reason(g, reason, out);
}

static void add_replay_risks(const struct give_back *g, const struct write_set *s,
			     struct sheet *out)
{
	size_t undated = g->plan->totals.undated_keys;

	sheet_line_add(out, HEALTH_WARNING, "risk",
		       "replaying these writes can undo newer commands. For example, a client's "
		       "DEL found no key on the new master; the replay then brings back that key, "
		       "or a released lock");
	if (s->facts.lost_bytes != 0)
		sheet_line_add(
		    out, HEALTH_WARNING, "risk",
		    "the old master's last writes are missing, so a key may get an outdated value");
	if (undated > 0)
		sheet_line_add(
		    out, HEALTH_WARNING, "risk",
		    "%zu undated key%s may expire late: before Redis 7.0 TTLs are relative, "
		    "and redoubt did not see when they were set",
		    undated, plural(undated));
}

void give_back_add_risks(const struct give_back *g, struct sheet *out)
{
	const struct write_set *s = give_set(g);

	if (!s || g->stage != GIVE_PLANNED || g->planned == 0 || g->mode == GIVE_DISCARD)
		return;
	if (g->plan && g->plan->totals.writes[PLAN_GIVE] > 0)
		add_replay_risks(g, s, out);
	support_warning_add(out, g->app->model,
			    &(struct action_context){.deployment_id = s->divergence.deployment_id,
						     .group_id = s->divergence.group_id});
}

/* --- modes and state -------------------------------------------------------------------------- */

static void add_modes(const struct give_back *g, struct sheet *out)
{
	static const char *const names[GIVE_MODES] = {[GIVE_TO_MASTER] = "give back",
						      [GIVE_TO_FILE] = "save to a file",
						      [GIVE_DISCARD] = "throw away"};
	static const char *const commands[GIVE_MODES] = {
	    [GIVE_TO_MASTER] = "the writes that can go back, each key in one transaction",
	    [GIVE_DISCARD] = "nothing: ALL THESE WRITES ARE LOST then"};

	memcpy(out->summary.modes, names, sizeof(names));
	out->summary.mode_count = GIVE_MODES;
	out->summary.mode = names[g->mode];
	if (g->mode == GIVE_TO_FILE)
		text_format(out->command, sizeof(out->command),
			    "a file for %s --pipe, and a second one with the writes to review",
			    cli_name());
	else
		text_format(out->command, sizeof(out->command), "%s", commands[g->mode]);
}

static void add_dismissal(const struct write_set *s, struct sheet *out)
{
	add_loss(s, out);
	sheet_line_add(out, HEALTH_OK, "dismiss", "once you know which writes are missing");
	text_format(out->command, sizeof(out->command),
		    "nothing: the status line no longer shows them");
}

static void set_state(const struct give_back *g, struct sheet *out)
{
	static const enum sheet_state states[] = {
	    [GIVE_CHECKING] = SHEET_SENT,   [GIVE_BLOCKED] = SHEET_BLOCKED,
	    [GIVE_PLANNED] = SHEET_CONFIRM, [GIVE_RUNS] = SHEET_SENT,
	    [GIVE_STOPPED] = SHEET_UNKNOWN, [GIVE_FAILED] = SHEET_FAILED,
	    [GIVE_DONE] = SHEET_DONE,       [GIVE_UNKNOWN] = SHEET_UNKNOWN};

	if (g->stage == GIVE_PLANNED && out->state != SHEET_CONFIRM)
		out->outcome[0] = '\0';
	out->state = states[g->stage];
	out->keys = NULL;
	if (g->stage == GIVE_CHECKING) {
		text_format(out->outcome, sizeof(out->outcome),
			    "Checking what the new master has changed");
	} else if (g->stage == GIVE_RUNS && g->mode == GIVE_TO_MASTER) {
		text_format(out->outcome, sizeof(out->outcome), "%zu of %zu write%s given back%s",
			    g->given, g->planned, plural(g->planned),
			    g->stopping ? ", then it stops" : "");
		out->keys = g->stopping ? NULL : "s: stop between two transactions";
	} else if (g->stage != GIVE_PLANNED) {
		text_format(out->outcome, sizeof(out->outcome), "%s", buf_str(&g->outcome));
	}
	if (g->stage == GIVE_STOPPED)
		out->keys = "c: continue";
}

static void summarize_plan(const struct give_back *g, struct sheet_summary *s)
{
	char to_file[64];
	const char *const actions[GIVE_MODES] = {[GIVE_TO_MASTER] =
						     "apply the kept writes to the new master",
						 [GIVE_TO_FILE] = to_file,
						 [GIVE_DISCARD] = "discard the kept writes"};

	text_format(to_file, sizeof(to_file), "write files for %s --pipe", cli_name());
	summary_set(s, SUMMARY_ACTION, HEALTH_OK, "%s",
		    g->is_lost ? "remove this warning from the status line" : actions[g->mode]);
	if (g->is_lost)
		return;
	if (g->mode == GIVE_DISCARD)
		summary_set(s, SUMMARY_LOSS, HEALTH_CRITICAL, "ALL KEPT WRITES");
	else if (g->mode == GIVE_TO_MASTER)
		summary_set(s, SUMMARY_LOSS, HEALTH_WARNING, "later commands may be undone");
	else
		summary_set(s, SUMMARY_LOSS, HEALTH_OK, "none: no server is changed");
	if (g->mode == GIVE_TO_MASTER)
		summary_set(s, SUMMARY_CLIENTS, HEALTH_OK, "each key changes in one transaction");
}

static void summarize(const struct give_back *g, struct sheet_summary *s)
{
	*s = (struct sheet_summary){0};
	if (g->stage == GIVE_PLANNED)
		summarize_plan(g, s);
	if (g->is_lost || g->mode != GIVE_TO_MASTER)
		return;
	endpoint_format(&g->from, s->from);
	endpoint_format(&g->to, s->to);
	if (g->stage == GIVE_PLANNED || g->stage == GIVE_BLOCKED)
		return;
	summary_add_step(s, "Check for conflicts",
			 g->stage != GIVE_CHECKING && (g->plan || g->remote));
	summary_add_step(s, "Apply the writes", g->stage == GIVE_DONE);
}

void give_back_fill_dialog(const struct app *app, struct sheet *s)
{
	const struct give_back *g = give_back_current(app);
	const struct write_set *set = give_set(g);
	char from[ENDPOINT_TEXT_BYTES], to[ENDPOINT_TEXT_BYTES];
	const char *name = set ? app_section_name(app, set->divergence.deployment_id) : "";

	text_format(s->title, sizeof(s->title), "%s%sWrites that %s accepted after it was replaced",
		    name, name[0] ? ": " : "", endpoint_format(&g->from, from));
	s->own_words = true;
	s->line_count = 0;
	s->command[0] = s->target[0] = '\0';
	summarize(g, &s->summary);
	set_state(g, s);
	if (!g->remote) /* first, so that a small terminal shows them */
		give_back_add_risks(g, s);
	if (set && set->buffer)
		add_stored_writes(g, set, s);
	if (g->plan)
		add_plan(g, s);
	if (g->remote)
		give_remote_add_facts(g, s);
	if (g->refused[0])
		sheet_line_add(s, HEALTH_CRITICAL, "refused", "%s", g->refused);
	if (g->stage != GIVE_PLANNED)
		return;
	if (!g->is_lost)
		add_modes(g, s);
	else if (set)
		add_dismissal(set, s);
	text_format(s->confirm, sizeof(s->confirm), "%s", g->name);
	s->confirm_what = "the master's name";
	if (g->mode == GIVE_TO_MASTER)
		text_format(s->target, sizeof(s->target), "%s", endpoint_format(&g->to, to));
}
