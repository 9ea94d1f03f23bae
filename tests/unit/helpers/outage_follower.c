#include "outage_follower.h"

#include "actions/plan/step_commands.h"
#include "analysis/copies/kept_files.h"
#include "analysis/status_line/headline.h"
#include "base/text.h"

enum { IDLE_MOST_S = 90, BACKUPS_MOST = (FOLLOW_STEPS_MOST + 1) * OUTAGE_SERVERS };

struct follower {
	struct outage *o;
	struct follow_result result;
	int64_t began_ms;
	/* A bit for each server. */
	unsigned no_start, no_stop, no_reconnect, no_promote, to_copy, copied_dumps;
	uint64_t announced, kept_files, backups[BACKUPS_MOST];
	/* The current step. */
	struct buf details;
	int sent, upstream;
	bool has_failed;
};

static int index_of(const struct follower *f, uint32_t id)
{
	const struct node *n = model_node(f->o->w.m, id);

	return n ? outage_index(n) : -1;
}

static void note(struct follower *f, int index, const char *what)
{
	buf_addf(&f->details, "       %s: %s\n", outage_name(f->o, index), what);
}

static void describe(const struct follower *f, const struct plan_step *step, struct plan_text *out)
{
	plan_describe(
	    &(struct format_ctx){.m = f->o->w.m, .now_ms = f->o->w.now, .without_ages = true}, step,
	    out);
}

static void pass_time(struct follower *f, int seconds)
{
	while (seconds-- > 0) {
		outage_run(f->o, 1);
		f->result.unwritable_s += !outage_is_serving(f->o, f->o->master) ||
					  !outage_accepts_writes(f->o, f->o->master);
	}
}

/* --- one server of a step; each function returns false if it can do nothing -------------------- */

static void send_command(void *owner, const struct step_command *c)
{
	struct follower *f = owner;
	const char *argv[16] = {0}, *error;
	int index = outage_index(c->server);

	if (f->has_failed)
		return;
	buf_addf(&f->details, "       %s>", outage_name(f->o, index));
	for (size_t i = 0; i < c->argc; i++)
		buf_addf(&f->details, " %s", argv[i] = c->argv[i]);
	buf_addch(&f->details, '\n');
	f->sent++;
	error = outage_command(f->o, index, argv);
	if (error) {
		note(f, index, error);
		f->has_failed = true;
		f->result.errors++;
	}
}

static bool send_commands(struct follower *f, const struct plan_step *one)
{
	f->sent = 0;
	f->has_failed = false;
	step_commands_each(f->o->w.m, one, send_command, f);
	return f->sent > 0;
}

/* Gives the answer if the step offers it. */
static bool answer(struct follower *f, const struct plan_step *one, int index,
		   enum operator_answer what)
{
	const struct node *n = outage_node(f->o, index);
	struct plan_text text;

	describe(f, one, &text);
	for (size_t i = 0; i < text.answer_count; i++)
		if (text.answers[i].answer == what && answer_of(n) != what &&
		    answer_is_possible(n, what)) {
			buf_addf(&f->details, "       :answer %s %s\n", outage_name(f->o, index),
				 answer_name(what));
			outage_answer(f->o, index, what);
			return true;
		}
	return false;
}

static void read_start_option(void *owner, const struct step_command *c)
{
	struct follower *f = owner;

	assert_int_equal(c->argc, 3);
	assert_string_equal(c->argv[0], "--replicaof");
	assert_int_not_equal(f->o->kind, KIND_CLUSTER);
	f->upstream = outage_resolve(f->o, outage_index(c->server), c->argv[1], c->argv[2]);
	if (f->upstream < 0) {
		note(f, outage_index(c->server), "(no server is at the address of --replicaof)");
		f->has_failed = true;
		f->result.errors++;
	}
}

/* Where the step leaves the order to the operator, the configuration files show the roles. */
static bool awaits_replicas(const struct follower *f, const struct plan_step *one, int index)
{
	const struct outage_server *all = f->o->servers;
	struct plan_text text;

	describe(f, one, &text);
	for (int i = 0; strstr(text.text, "replicas before masters") && i < f->o->count; i++)
		if (all[i].configured_upstream == index && !all[i].setup.is_destroyed &&
		    (all[i].state == IS_STOPPED || all[i].started_ms == f->o->w.now))
			return true;
	return false;
}

static void keep_files(struct follower *f, const struct plan_step *one, int index)
{
	const struct outage_server *s = &f->o->servers[index];

	if (one->servers->kept_files & KEEPS_RDB)
		f->kept_files |= s->rdb.writes;
	if ((one->servers->kept_files & KEEPS_AOF) && s->persistence == PERSISTS_AOF)
		f->kept_files |= s->memory.writes;
	f->o->closed_batches |= f->kept_files;
}

static bool start(struct follower *f, const struct plan_step *one, int index)
{
	if (f->o->servers[index].state != IS_STOPPED || (f->no_start & 1U << index) ||
	    awaits_replicas(f, one, index))
		return false;
	f->upstream = AS_CONFIGURED;
	f->has_failed = false;
	step_commands_each(f->o->w.m, one, read_start_option, f);
	if (f->has_failed)
		return true;
	keep_files(f, one, index);
	outage_start(f->o, index, f->upstream);
	return true;
}

static bool stop_service(struct follower *f, const struct plan_step *one, int index)
{
	if (f->no_stop & 1U << index)
		return false;
	outage_stop(f->o, index);
	if (f->o->servers[index].state == IS_OFF)
		answer(f, one, index, ANSWER_OFF);
	return true;
}

/* A server that must not start is stopped before its host is on the network again. */
static bool reconnect(struct follower *f, int index)
{
	const struct outage_server *all = f->o->servers, *s = &all[index];
	unsigned returning = 1U << index;

	for (int i = 0; i < OUTAGE_SERVERS; i++)
		if (all[i].setup.host == s->setup.host && all[i].setup.host_state != IS_RUNNING)
			returning |= 1U << i;
	if (s->state == IS_RUNNING || s->state == IS_STOPPED || s->state == IS_ABSENT ||
	    s->setup.is_destroyed || (returning & f->no_reconnect))
		return false;
	outage_reconnect(f->o, index);
	for (int i = 0; i < OUTAGE_SERVERS; i++)
		if ((returning & f->no_start & 1U << i) &&
		    (all[i].restart_ms != 0 || all[i].started_ms > all[i].reached_ms)) {
			outage_stop(f->o, i);
			note(f, i, "kept stopped");
		}
	return true;
}

static bool repair_network(struct follower *f)
{
	bool is_done = false;

	for (int i = 0; i < OUTAGE_SERVERS; i++)
		if (f->o->servers[i].setup.host_state != IS_RUNNING && reconnect(f, i)) {
			note(f, i, "host reconnected");
			is_done = true;
		}
	return is_done;
}

/* A server that redoubt cannot reach is saved from its host's console. */
static bool back_up(struct follower *f, const struct plan_step *one, int index)
{
	enum process_state state = f->o->servers[index].state;

	if (state == IS_HUNG || state == IS_CUT_OFF)
		outage_begin_save(f->o, index);
	else if (state == IS_RUNNING)
		send_commands(f, one);
	f->to_copy |= 1U << index;
	return true;
}

static void keep_backup(struct follower *f, uint64_t writes)
{
	assert_true(f->result.backups < BACKUPS_MOST);
	f->backups[f->result.backups++] = writes;
	f->o->closed_batches |= writes;
}

/* redoubt cannot see this being done, so the advice remains. */
static bool copy_unread_dump(struct follower *f, const struct plan_step *one, int index)
{
	struct plan_text text;

	describe(f, one, &text);
	if (!strstr(text.text, "back up dump.rdb") || (f->copied_dumps & 1U << index))
		return false;
	f->copied_dumps |= 1U << index;
	keep_backup(f, f->o->servers[index].rdb.writes);
	return true;
}

static void copy_files(struct follower *f, int index)
{
	const struct outage_server *s = &f->o->servers[index];
	uint64_t writes;

	while (s->save_ends_ms != 0)
		pass_time(f, 1);
	if (s->has_failed_save && s->state < IS_STOPPED) {
		buf_addf(&f->result.log, "       %s: the save failed\n", outage_name(f->o, index));
		f->result.errors++;
		return;
	}
	writes = s->rdb.writes | (s->persistence == PERSISTS_AOF ? s->memory.writes : 0);
	keep_backup(f, writes);
	outage_answer(f->o, index, ANSWER_SAVED);
}

/* False if its host has only just returned, or its supervisor is about to start it. */
static bool stays_stopped(const struct outage *o, int index)
{
	return o->servers[index].role_ms < o->w.now && o->servers[index].restart_ms == 0;
}

static bool has_other_master(const struct outage *o, int index)
{
	for (int i = 0; i < o->count; i++)
		if (i != index && o->servers[i].state < IS_STOPPED &&
		    o->servers[i].upstream == AS_MASTER)
			return true;
	return false;
}

/* All simulated servers are one deployment. Of two diverged masters, the plan's choice is kept. */
static bool confirm(struct follower *f, const struct plan_step *one, int index)
{
	if (plan_form_asks_relation(one->form)) {
		buf_addstr(&f->details, "       :answer same\n");
		apply_local_facts(
		    &f->o->w, ASK_RELATION, one->servers->node_id,
		    (union local_facts){
			.relation = {ANSWER_SAME, one->servers->target_id, "operator"}});
		return true;
	}
	if (one->form == STEP_CHOOSE_MASTER) {
		outage_begin_save(f->o, index);
		f->to_copy |= 1U << index;
		return true;
	}
	return !has_other_master(f->o, index) && answer(f, one, index, ANSWER_ONLY);
}

static bool carry_out(struct follower *f, const struct plan_step *one)
{
	int index = index_of(f, one->servers->node_id);

	if (one->kind == PLAN_RECONNECT && (index < 0 || one->about.kind != PROBLEM_NONE))
		return repair_network(f);
	if (index < 0 || one->kind == PLAN_WAIT)
		return false;
	if (f->o->servers[index].setup.is_destroyed && one->kind != PLAN_FORGET &&
	    !plan_form_asks_relation(one->form) && one->kind != PLAN_ASSIGN_SLOTS)
		return answer(f, one, index, ANSWER_GONE) || answer(f, one, index, ANSWER_OFF);
	switch (one->kind) {
	case PLAN_RECONNECT:
		if (f->o->servers[index].state == IS_STOPPED)
			return stays_stopped(f->o, index) && answer(f, one, index, ANSWER_OFF);
		return reconnect(f, index);
	case PLAN_CONFIRM:
		return confirm(f, one, index);
	case PLAN_BACKUP:
		return back_up(f, one, index);
	case PLAN_STOP:
		return stop_service(f, one, index);
	case PLAN_START:
		return start(f, one, index);
	case PLAN_PROMOTE:
		return !(f->no_promote & 1U << index) && send_commands(f, one);
	default:
		return send_commands(f, one) || copy_unread_dump(f, one, index);
	}
}

/* --- steps ------------------------------------------------------------------------------------ */

/* Returns the writes of the server that the step names in its loss. */
static uint64_t announced_by(const struct follower *f, const struct plan_step *one)
{
	int lost = index_of(f, one->servers->lost_id);
	struct plan_text text;

	if (lost < 0)
		return 0;
	describe(f, one, &text);
	return text.loss[0] ? outage_contents(f->o, lost).writes : 0;
}

static bool try_step(struct follower *f, const struct plan_step *step)
{
	struct buf *log = &f->result.log;
	char line[3 * SENTENCE_BYTES];
	struct plan_text text;
	bool is_done = false;

	describe(f, step, &text);
	assert_null(strchr(text.text, '{'));
	assert_true(text.text[0] && text.reason[0]);
	buf_reset(&f->details);
	for (size_t i = 0; i < step->server_count; i++) {
		struct plan_step one = plan_step_at(step, i);
		uint64_t announced = announced_by(f, &one);
		bool has_acted = carry_out(f, &one);

		if (text.loss[0] && (has_acted || one.kind == PLAN_WAIT))
			f->announced |= announced;
		is_done |= has_acted;
	}
	text_format(line, sizeof(line), "%s%s\n",
		    is_done || step->kind == PLAN_WAIT ? "" : "skipped: ", text.text);
	if (!is_done && strstr(buf_str(log), line))
		return false;
	buf_addf(log, "%2d s %s", (int)((f->o->w.now - f->began_ms) / 1000), line);
	if (text.loss[0])
		buf_addf(log, "       loses: %s\n", text.loss);
	buf_addstr(log, buf_str(&f->details));
	return is_done;
}

/* "If it is a master": the configuration files tell. The hold ends when its replicas are back. */
static bool forbids_start(const struct follower *f, const struct plan_step *hold)
{
	const struct outage_server *all = f->o->servers;
	int index = index_of(f, hold->servers->node_id);

	if (hold->form != HOLD_UNKNOWN)
		return true;
	for (int i = 0; i < f->o->count; i++)
		if (all[i].configured_upstream == index &&
		    all[index].configured_upstream == AS_MASTER && all[i].state != IS_RUNNING &&
		    !all[i].setup.is_destroyed)
			return true;
	return false;
}

static void read_holds(struct follower *f, const struct recovery_plan *plan)
{
	for (size_t i = 0; i < plan->hold_count; i++)
		for (size_t k = 0; k < plan->holds[i].server_count; k++) {
			struct plan_step one = plan_step_at(&plan->holds[i], k);
			unsigned server =
			    1U << outage_index(model_node(f->o->w.m, one.servers->node_id));

			if (one.kind == PLAN_START)
				f->no_start |= forbids_start(f, &one) ? server : 0;
			else if (one.kind == PLAN_STOP)
				f->no_stop |= server;
			else if (one.kind == PLAN_RECONNECT)
				f->no_reconnect |= server;
			else if (one.kind == PLAN_PROMOTE)
				f->no_promote |= server;
			else
				fail_msg("unknown hold: do not %s", plan_kind_name(one.kind));
		}
}

/* While writes fail, the status line has a step that protects data or restores them, or a wait. */
static void check_status_line(const struct world *w, const struct deployment *d)
{
	const struct recovery_plan *plan = recovery_plan_of(w->m, d, w->now);
	const struct short_names names = {w->m, d->id};
	const struct format_ctx format = {.m = w->m, .now_ms = w->now, .names = &names};
	struct plan_text text;
	struct headline h;
	struct verdict v;

	health_deployment(w->m, d, w->now, &v);
	headline_of_screen(w->m, d, &v, NULL, w->now, &h);
	if (!strstr(h.effect, "writes fail") || h.waits || (!h.todo[0] && h.note[0]))
		return;
	for (const struct plan_step *s = plan->steps; s < plan->steps + plan->step_count; s++) {
		char order[2 * SENTENCE_BYTES];

		plan_outline(&format, s, &text);
		text_format(order, sizeof(order), "%s%s",
			    h.keeps_files ? "back up files, then " : "", text.brief);
		if (!s->is_ready || s->phase > PLAN_WRITES ||
		    !text_starts_with(h.todo_brief, order))
			continue;
		assert_int_equal(h.ask != NULL, text.question[0] != '\0');
		return;
	}
	fail_msg("%s (%s), but the status line has \"%s\"", h.effect, h.text, h.todo);
}

static bool take_step(struct follower *f)
{
	const struct world *w = &f->o->w;
	const struct deployment *d;

	f->no_start = f->no_stop = f->no_reconnect = f->no_promote = f->to_copy = 0;
	for (size_t cursor = 0; (d = model_next_deployment(w->m, &cursor));)
		read_holds(f, recovery_plan_of(w->m, d, w->now));
	for (size_t cursor = 0; (d = model_next_deployment(w->m, &cursor));) {
		const struct recovery_plan *plan = recovery_plan_of(w->m, d, w->now);

		assert_true(plan->step_count == 0 || plan->steps[0].is_ready);
		check_status_line(w, d);
		for (size_t i = 0; i < plan->step_count; i++)
			if (plan->steps[i].is_ready && try_step(f, &plan->steps[i]))
				return true;
	}
	return false;
}

/* --- the result ------------------------------------------------------------------------------- */

static bool is_healthy(const struct outage *o)
{
	for (int i = 0; i < OUTAGE_SERVERS; i++) {
		const struct outage_server *s = &o->servers[i];

		if (s->state == IS_ABSENT || s->setup.is_destroyed)
			continue;
		if (!outage_is_serving(o, i) ||
		    (i < OUTAGE_MEMBERS && i != o->master && !s->is_linked) ||
		    (outage_is_sentinel(o, i) && s->setup.monitored != o->master &&
		     !(s->setup.has_other_name && s->setup.monitored < 0)))
			return false;
	}
	return outage_is_serving(o, o->master) && outage_accepts_writes(o, o->master);
}

uint64_t outage_recoverable(const struct outage *o)
{
	uint64_t writes = 0;

	for (int i = 0; i < o->count; i++)
		if (!o->servers[i].setup.is_destroyed)
			writes |= outage_contents(o, i).writes | o->servers[i].rdb.writes;
	return writes;
}

static uint64_t take_from(uint64_t *rest, uint64_t writes)
{
	writes &= *rest;
	*rest &= ~writes;
	return writes;
}

static void judge(struct follower *f)
{
	struct follow_result *r = &f->result;
	const struct outage *o = f->o;
	uint64_t rest = outage_all_writes(o);

	r->is_healthy = is_healthy(o);
	if (outage_is_serving(o, o->master))
		r->on_master = take_from(&rest, o->servers[o->master].memory.writes);
	r->missed &= rest;
	for (int i = 0; i < r->backups; i++) {
		r->needless_backups += !(rest & f->backups[i]);
		r->in_backups |= take_from(&rest, f->backups[i]);
	}
	r->in_backups |= take_from(&rest, f->kept_files);
	r->lost_before = take_from(&rest, r->lost_before);
	r->on_others = take_from(&rest, outage_recoverable(o));
	r->lost_announced = take_from(&rest, f->announced);
	r->lost_unannounced = rest;
}

struct follow_result outage_follow(struct outage *o, struct follow_options options)
{
	struct follower f = {.o = o, .began_ms = o->w.now};
	uint64_t surviving = outage_recoverable(o);
	int idle_s = 0, healthy_s = 0;

	f.result.lost_before = outage_all_writes(o) & ~surviving;
	for (int i = 0; i < o->count; i++)
		if (!o->servers[i].setup.is_destroyed && outage_contents(o, i).writes == surviving)
			f.result.missed = surviving;
	while (f.result.steps < options.steps && idle_s < IDLE_MOST_S &&
	       (healthy_s < options.settle_s || !is_healthy(o))) {
		bool has_acted = take_step(&f);

		for (int i = 0; i < OUTAGE_SERVERS; i++)
			if (f.to_copy & 1U << i)
				copy_files(&f, i);
		pass_time(&f, has_acted ? options.pace_s : 1);
		f.result.steps += has_acted;
		idle_s = has_acted ? 0 : idle_s + 1;
		healthy_s = has_acted || !is_healthy(o) ? 0 : healthy_s + 1;
	}
	judge(&f);
	f.result.was_interrupted =
	    f.result.steps == options.steps && options.steps <= FOLLOW_STEPS_MOST;
	buf_free(&f.details);
	return f.result;
}
