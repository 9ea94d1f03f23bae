#include "config.h"

#include "app/maintenance/roll_session.h"

#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "app/app.h"
#include "base/clock.h"
#include "base/mem.h"
#include "base/text.h"
#include "app/cli/run_gate.h"
#include "app/maintenance/roll_file.h"
#include "analysis/maintenance/roll_peers.h"
#include "app/maintenance/roll_record.h"
#include "io/redis/client_list_parse.h"
#include "io/redis/reply.h"

#define LOOK_MS     500
#define MEET_MS     5000
#define BARRED_MS   600000 /* each refusal is an entry in the ACL LOG there */
#define FINISHED_MS 60000  /* settings are still read for this long after the end */

/* Lives until the program ends, so that a deployment's next plan is read only after its last one is written. */
struct roll_keeper {
	struct roll_keeper *next;
	struct app *app;
	uint32_t deployment_id;
	struct roll_file *file;
	roll_command_fn *command; /* waits for the saved plans */
	char *argument;
	bool is_listed; /* while `command` runs */
	bool is_open;   /* it follows a plan */
	bool is_kept;   /* and saves it in `file` */
	int said_error;
	int64_t watched_ms, looked_ms, meet_ms;
	uint32_t named_id; /* the node where our connection has the name */
	char name[CLIENT_NAME_BYTES], others[ROLL_PEERS_BYTES];
};

static const char not_kept[] = "the plan is not kept";

static struct roll_keeper *find_keeper(const struct app *app, uint32_t deployment_id)
{
	struct roll_keeper *k = app->rolls;

	while (k && k->deployment_id != deployment_id)
		k = k->next;
	return k;
}

/* Returns NULL unless the keeper is open. */
static struct roll_keeper *keeper_of(const struct app *app, uint32_t deployment_id)
{
	struct roll_keeper *k = find_keeper(app, deployment_id);

	return k && k->is_open ? k : NULL;
}

static struct roll_keeper *find_or_add_keeper(struct app *app, uint32_t deployment_id)
{
	struct roll_keeper *k = find_keeper(app, deployment_id);

	if (k)
		return k;
	k = mem_alloc(sizeof(*k));
	*k = (struct roll_keeper){.next = app->rolls,
				  .app = app,
				  .deployment_id = deployment_id,
				  .file = roll_file_new(app->loop)};
	app->rolls = k;
	return k;
}

/* Returns NULL if the deployment is gone, or has no plan. */
static const struct roll_goal *goal_of(const struct app *app, const struct roll_keeper *k)
{
	const struct deployment *d = model_deployment(app->model, k->deployment_id);

	return d ? d->roll : NULL;
}

/* --- lines ---------------------------------------------------------------------------------------- */

static void tell_model(struct app *app, const struct roll_keeper *k, const char *lines,
		       bool is_news)
{
	char line[ROLL_LINE_BYTES];

	while (roll_next_line(&lines, line)) {
		size_t cursor = 0;
		const struct node *member =
		    model_next_member(app->model, k->deployment_id, &cursor);
		struct action_facts facts = {.stage = is_news ? ACTION_VERIFIED : ACTION_ACCEPTED,
					     .name = ACTION_ROLL,
					     .command = line,
					     .outcome = ""};

		if (member)
			app_tell_action(app, member->id, &facts);
	}
}

static void follow_file(struct app *app, struct roll_keeper *k)
{
	struct buf lines = BUF_INIT;

	if (!k->is_kept)
		return;
	roll_file_follow(k->file, &lines);
	tell_model(app, k, buf_str(&lines), true);
	buf_free(&lines);
	if (roll_file_error(k->file) != 0 && roll_file_error(k->file) != k->said_error)
		app_say_trouble(app, not_kept, strerror(roll_file_error(k->file)));
	k->said_error = roll_file_error(k->file);
}

static void change(struct app *app, const struct roll_keeper *k, const char *lines)
{
	tell_model(app, k, lines, true);
	if (k->is_kept)
		roll_file_add(k->file, lines);
}

/* Cluster nodes are asked for their lists in turn, which can take minutes. One round serves all that wait. */
static void hurry_lists(struct app *app, const struct roll_plan *p)
{
	for (size_t i = 0; i < p->member_count; i++)
		if (p->members[i].rejoin.wait == WAIT_CLUSTER_NODES) {
			gate_request_node_lists(app, p->members[i].node);
			return;
		}
}

static void look(struct app *app, struct roll_keeper *k, bool is_start)
{
	const struct deployment *d = model_deployment(app->model, k->deployment_id);
	struct roll_plan *plan = roll_plan_new(app->model, d, d->roll, clock_mono_ms());
	struct buf lines = BUF_INIT;

	roll_record_facts(plan, k->watched_ms, is_start, &lines);
	hurry_lists(app, plan);
	roll_plan_free(plan);
	change(app, k, buf_str(&lines));
	buf_free(&lines);
}

/* --- other redoubts ------------------------------------------------------------------------------- */

static void take_clients(uint32_t deployment_id, const struct reply *reply, const char *why,
			 void *owner)
{
	struct app *app = owner;
	struct roll_keeper *k = keeper_of(app, deployment_id);
	struct client_list_reply census = {0};

	(void)why;
	if (k && reply && reply->type == REPLY_ERROR && strncmp(reply->str, "NOPERM", 6) == 0)
		k->meet_ms = clock_mono_ms() + BARRED_MS;
	else if (k && reply && reply->type == REPLY_STRING &&
		 watch_read_clients(app->watch, k->named_id, reply, &census))
		roll_peers_text(&census, k->name, k->others);
	client_list_done(&census);
}

static void leave_meeting(struct app *app, struct roll_keeper *k)
{
	watch_call_link(app->watch, k->named_id, "");
	k->named_id = 0;
}

static void meet(struct app *app, struct roll_keeper *k)
{
	const struct deployment *d = model_deployment(app->model, k->deployment_id);
	const struct node *place = roll_peers_server(app->model, d);
	struct buf command = BUF_INIT;
	char host[256] = "";

	k->meet_ms = clock_mono_ms() + MEET_MS;
	if (!place || place->id != k->named_id)
		leave_meeting(app, k);
	if (!place || gethostname(host, sizeof(host) - 1) != 0)
		return;
	k->named_id = place->id;
	watch_call_link(app->watch, place->id,
			roll_client_name(d->roll, app->operator_name, host, k->name));
	buf_addstr(&command, "*2\r\n$6\r\nCLIENT\r\n$4\r\nLIST\r\n");
	watch_ask_reply(app->watch, place->id, &command, d->id, take_clients, app);
	buf_free(&command);
}

static void follow_others(struct app *app, struct roll_keeper *k)
{
	const struct roll_goal *g = goal_of(app, k);
	struct buf line = BUF_INIT;

	if (!g || g->over_wall_ms != 0) {
		leave_meeting(app, k);
		k->others[0] = '\0';
	} else if (clock_mono_ms() >= k->meet_ms && app->options->mode == RUN_SCREEN) {
		meet(app, k);
	}
	if (!g || strcmp(g->others, k->others) == 0)
		return;
	roll_line_others(k->others, &line);
	tell_model(app, k, buf_str(&line), true);
	buf_free(&line);
}

/* --- beginning and end ---------------------------------------------------------------------------- */

bool roll_request_goal(const struct model *m, const struct deployment *d,
		       const struct roll_request *wish, int64_t wall_ms, struct roll_goal *out,
		       struct buf *err)
{
	if (!d || d->complete_ms == 0 || d->member_count == 0)
		buf_addstr(err, "the deployment's nodes are not known yet");
	else if (!roll_goal_make(m, d, wish->to, wish->since_wall_ms, wall_ms, out))
		buf_addstr(err, "needs a version such as 8.0.6, 8.0 or valkey 9.1");
	out->by_hosts = wish->by_hosts;
	return err->len == 0;
}

bool roll_request_fits(const struct roll_request *wish, const struct roll_goal *wished,
		       const struct roll_goal *g)
{
	if (!g || wish->is_new)
		return false;
	if (!wish->to && wish->since_wall_ms == 0)
		return !wish->by_hosts || g->by_hosts;
	return roll_goal_is_same(wished, g);
}

static void run_command(void *owner)
{
	struct roll_keeper *k = owner;

	k->is_listed = true;
	k->command(k->app, k->deployment_id, k->argument);
	k->is_listed = false;
}

/* Sessions that keep no history keep no plan either. */
bool app_roll_defer(struct app *app, uint32_t deployment_id, roll_command_fn *command,
		    const char *argument)
{
	const struct deployment *d = model_deployment(app->model, deployment_id);
	struct roll_keeper *k = d && app->ack_store ? find_or_add_keeper(app, d->id) : NULL;

	if (!k || k->is_open || k->is_listed)
		return false;
	k->command = command;
	free(k->argument);
	k->argument = mem_strdup(argument);
	roll_file_list(k->file, d, run_command, k);
	return true;
}

/* --dump shows a kept plan, and writes nothing. */
static struct roll_keeper *open_keeper(struct app *app, const struct deployment *d)
{
	struct roll_keeper *k = find_or_add_keeper(app, d->id);
	struct buf text = BUF_INIT, err = BUF_INIT;

	k->is_open = true;
	if (k->is_listed)
		k->is_kept = roll_file_select(k->file, app->model, d, clock_wall_ms(), &text, &err);
	else if (app->options->mode == RUN_DUMP)
		roll_file_read(app->model, d, clock_wall_ms(), &text);
	if (err.len > 0)
		app_say_trouble(app, not_kept, buf_str(&err));
	k->watched_ms = clock_mono_ms();
	tell_model(app, k, buf_str(&text), false);
	buf_free(&text);
	buf_free(&err);
	return k;
}

static void close_keeper(struct app *app, struct roll_keeper *k)
{
	leave_meeting(app, k);
	roll_file_deselect(k->file);
	k->is_open = k->is_kept = false;
	k->said_error = 0;
	k->looked_ms = k->meet_ms = 0;
	k->name[0] = k->others[0] = '\0';
}

static void begin(struct app *app, struct roll_keeper *k, struct roll_goal *goal)
{
	struct buf line = BUF_INIT;

	text_format(goal->by, sizeof(goal->by), "%s", app->operator_name);
	roll_line_goal(goal, &line);
	if (k->is_kept)
		roll_file_begin(k->file);
	change(app, k, buf_str(&line));
	buf_free(&line);
	k->meet_ms = 0;
	if (goal_of(app, k))
		look(app, k, goal->since_wall_ms == goal->began_wall_ms);
}

static bool is_under_way(const struct roll_goal *g)
{
	for (size_t i = 0; g && g->over_wall_ms == 0 && i < g->mark_count; i++)
		if (g->marks[i]->run_done[0] || g->marks[i]->skipped)
			return true;
	return false;
}

bool app_roll_begin(struct app *app, uint32_t deployment_id, const struct roll_request *wish,
		    struct buf *err)
{
	const struct deployment *d = model_deployment(app->model, deployment_id);
	struct roll_keeper *k = keeper_of(app, deployment_id);
	struct roll_goal wished = {0};
	bool fits;

	if (!roll_request_goal(app->model, d, wish, clock_wall_ms(), &wished, err))
		return false;
	k = k ? k : open_keeper(app, d);
	fits = roll_request_fits(wish, &wished, d->roll);
	if (!fits && !wish->is_new && is_under_way(d->roll)) {
		buf_addstr(err, "another plan is under way: :roll shows it; add new to replace it");
		return false;
	}
	if (!fits || roll_goal_is_expired(d->roll, clock_wall_ms()))
		begin(app, k, &wished);
	watch_want_settings(app->watch, deployment_id);
	follow_file(app, k);
	return true;
}

void app_roll_change(struct app *app, uint32_t deployment_id, const char *lines)
{
	struct roll_keeper *k = keeper_of(app, deployment_id);

	if (!k)
		return;
	change(app, k, lines);
	follow_file(app, k);
}

bool app_roll_end(struct app *app, uint32_t deployment_id)
{
	const struct deployment *d = model_deployment(app->model, deployment_id);
	struct roll_keeper *k = keeper_of(app, deployment_id);
	bool was_there;

	if (!d)
		return false;
	k = k ? k : open_keeper(app, d);
	was_there = d->roll;
	tell_model(app, k, ROLL_LINE_END, true);
	if (k->is_kept)
		roll_file_remove(k->file);
	close_keeper(app, k);
	return was_there;
}

bool app_roll_is_stored(const struct app *app, uint32_t deployment_id)
{
	const struct roll_keeper *k = keeper_of(app, deployment_id);

	return k && k->is_kept && roll_file_error(k->file) == 0;
}

/* --- the tick ------------------------------------------------------------------------------------- */

static void tick_keeper(struct app *app, struct roll_keeper *k)
{
	const struct roll_goal *g = goal_of(app, k);

	k->looked_ms = clock_mono_ms();
	if (g && (g->over_wall_ms == 0 || clock_wall_ms() - g->over_wall_ms < FINISHED_MS))
		watch_want_settings(app->watch, k->deployment_id);
	if (g)
		look(app, k, false);
	follow_file(app, k);
	follow_others(app, k);
	g = goal_of(app, k);
	if (!g || roll_goal_is_expired(g, clock_wall_ms()))
		close_keeper(app, k);
}

void app_rolls_tick(struct app *app)
{
	for (struct roll_keeper *k = app->rolls; k; k = k->next)
		if (k->is_open && clock_mono_ms() - k->looked_ms >= LOOK_MS)
			tick_keeper(app, k);
}

void app_rolls_free(struct app *app)
{
	while (app->rolls) {
		struct roll_keeper *k = app->rolls;

		app->rolls = k->next;
		leave_meeting(app, k);
		roll_file_free(k->file);
		free(k->argument);
		free(k);
	}
}
