#include "features/maintenance/roll_session.h"

#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "app/app.h"
#include "base/clock.h"
#include "base/mem.h"
#include "base/text.h"
#include "features/maintenance/maintenance_private.h"
#include "features/maintenance/run_gate.h"
#include "features/maintenance/planned_stops.h"
#include "features/maintenance/roll_file.h"
#include "features/maintenance/roll_peers.h"
#include "features/maintenance/roll_record.h"
#include "io/redis/client_list_parse.h"
#include "io/redis/parse.h"
#include "io/redis/reply.h"
#include "io/redis/resp.h"

#define TICK_INTERVAL_MS 500
#define PEER_POLL_MS     5000
#define NOPERM_RETRY_MS  600000 /* each refused CLIENT LIST adds to the server's ACL LOG */
#define FINISHED_MS      60000  /* settings are still read for this long after the end */

/* A deployment's rolling-restart state. Kept until exit, so that the next plan is read only after
 * the previous plan is written. */
struct roll_session {
	struct roll_session *next;
	struct app *app;
	uint32_t deployment_id;
	struct roll_file *file;
	roll_command_fn *command; /* deferred until the saved plans have been read */
	char *argument;
	bool is_listed; /* the saved plans are available; only while `command` runs */
	bool is_open;   /* a plan is being tracked */
	bool is_saved;  /* the plan is saved in `file` */
	int reported_error;
	int64_t watched_ms, ticked_ms, next_peer_poll_ms;
	uint32_t named_id; /* the node on which redoubt's connection is named `name` */
	char name[CLIENT_NAME_BYTES], others[ROLL_PEERS_BYTES];
};

static const char save_failed_text[] = "the plan is not kept";

static struct roll_session *find_session(const struct app *app, uint32_t deployment_id)
{
	struct roll_session *session = app->maintenance->rolls;

	while (session && session->deployment_id != deployment_id)
		session = session->next;
	return session;
}

static struct roll_session *find_open_session(const struct app *app, uint32_t deployment_id)
{
	struct roll_session *session = find_session(app, deployment_id);

	return session && session->is_open ? session : NULL;
}

static struct roll_session *find_or_add_session(struct app *app, uint32_t deployment_id)
{
	struct roll_session *session = find_session(app, deployment_id);

	if (session)
		return session;
	session = mem_alloc(sizeof(*session));
	*session = (struct roll_session){.next = app->maintenance->rolls,
					 .app = app,
					 .deployment_id = deployment_id,
					 .file = roll_file_new(app->loop)};
	app->maintenance->rolls = session;
	return session;
}

/* Returns NULL if the deployment is gone, or has no plan. */
static const struct roll_goal *goal_of(const struct app *app, const struct roll_session *session)
{
	const struct deployment *d = model_deployment(app->model, session->deployment_id);

	return d ? d->roll : NULL;
}

/* --- lines ---------------------------------------------------------------------------------------- */

static void apply_to_model(struct app *app, const struct roll_session *session, const char *lines,
			   bool log_events)
{
	char line[ROLL_LINE_BYTES];

	while (roll_next_line(&lines, line)) {
		size_t cursor = 0;
		const struct node *member =
		    model_next_member(app->model, session->deployment_id, &cursor);

		if (member)
			app_observe_local(app, ASK_ROLL_LINE, member->id,
					  (union local_facts){.roll = {line, !log_events}});
	}
}

static void sync_file(struct app *app, struct roll_session *session)
{
	struct buf lines = BUF_INIT;

	if (!session->is_saved)
		return;
	roll_file_follow(session->file, &lines);
	apply_to_model(app, session, buf_str(&lines), true);
	buf_free(&lines);
	if (roll_file_error(session->file) != 0 &&
	    roll_file_error(session->file) != session->reported_error)
		app_say_trouble(app, save_failed_text, strerror(roll_file_error(session->file)));
	session->reported_error = roll_file_error(session->file);
}

static void apply_and_save(struct app *app, const struct roll_session *session, const char *lines)
{
	apply_to_model(app, session, lines, true);
	if (session->is_saved)
		roll_file_add(session->file, lines);
}

/* Requests CLUSTER NODES early, because the regular rotation can take minutes. One round serves all
 * waiting members. */
static void request_node_lists(struct app *app, const struct roll_plan *p)
{
	for (size_t i = 0; i < p->member_count; i++)
		if (p->members[i].rejoin.wait == WAIT_CLUSTER_NODES) {
			gate_request_node_lists(app, p->members[i].node);
			return;
		}
}

static void record_progress(struct app *app, struct roll_session *session, bool is_start)
{
	const struct deployment *d = model_deployment(app->model, session->deployment_id);
	struct roll_plan *plan = roll_plan_new(app->model, d, d->roll, clock_mono_ms());
	struct buf lines = BUF_INIT;

	roll_record_facts(plan, session->watched_ms, is_start, &lines);
	request_node_lists(app, plan);
	planned_stops_follow_roll(app->maintenance->stops, d, plan);
	roll_plan_free(plan);
	apply_and_save(app, session, buf_str(&lines));
	buf_free(&lines);
}

/* --- other redoubts ------------------------------------------------------------------------------- */

static void on_client_list(uint32_t deployment_id, const struct reply *reply, const char *why,
			   void *owner)
{
	struct app *app = owner;
	struct roll_session *session = find_open_session(app, deployment_id);
	struct client_list_reply client_list = {0};

	(void)why;
	if (session && reply && reply->type == REPLY_ERROR &&
	    error_classify(reply->str, reply->len) == ERROR_NOPERM)
		session->next_peer_poll_ms = clock_mono_ms() + NOPERM_RETRY_MS;
	else if (session && reply && reply->type == REPLY_STRING &&
		 watch_read_clients(app->watch, session->named_id, reply, &client_list))
		roll_peers_text(&client_list, session->name, session->others);
	client_list_done(&client_list);
}

static void clear_client_name(struct app *app, struct roll_session *session)
{
	watch_call_link(app->watch, session->named_id, "");
	session->named_id = 0;
}

static void poll_peers(struct app *app, struct roll_session *session)
{
	const struct deployment *d = model_deployment(app->model, session->deployment_id);
	const struct node *server = roll_peers_server(app->model, d);
	struct buf command = BUF_INIT;
	char host[256] = "";

	session->next_peer_poll_ms = clock_mono_ms() + PEER_POLL_MS;
	if (!server || server->id != session->named_id)
		clear_client_name(app, session);
	if (!server || gethostname(host, sizeof(host) - 1) != 0)
		return;
	session->named_id = server->id;
	watch_call_link(app->watch, server->id,
			roll_client_name(d->roll, app->operator_name, host, session->name));
	RESP_ADD_COMMAND(&command, "CLIENT", "LIST");
	watch_ask_reply(app->watch, server->id, &command, d->id, on_client_list, app);
	buf_free(&command);
}

static void update_peers(struct app *app, struct roll_session *session)
{
	const struct roll_goal *g = goal_of(app, session);
	struct buf line = BUF_INIT;

	if (!g || g->over_wall_ms != 0) {
		clear_client_name(app, session);
		session->others[0] = '\0';
	} else if (clock_mono_ms() >= session->next_peer_poll_ms &&
		   app->options->mode == RUN_SCREEN) {
		poll_peers(app, session);
	}
	if (!g || strcmp(g->others, session->others) == 0)
		return;
	roll_line_others(session->others, &line);
	apply_to_model(app, session, buf_str(&line), true);
	buf_free(&line);
}

/* --- beginning and end ---------------------------------------------------------------------------- */

bool roll_request_goal(const struct model *m, const struct deployment *d,
		       const struct roll_request *request, int64_t wall_ms, struct roll_goal *out,
		       struct buf *err)
{
	if (!d || d->complete_ms == 0 || d->member_count == 0)
		buf_addstr(err, "the deployment's nodes are not known yet");
	else if (!roll_goal_make(m, d, request->to, request->since_wall_ms, wall_ms, out))
		buf_addstr(err, "needs a version such as 8.0.6, 8.0 or valkey 9.1");
	out->by_hosts = request->by_hosts;
	return err->len == 0;
}

bool roll_request_fits(const struct roll_request *request, const struct roll_goal *requested,
		       const struct roll_goal *g)
{
	if (!g || request->is_new)
		return false;
	if (!request->to && request->since_wall_ms == 0)
		return !request->by_hosts || g->by_hosts;
	return roll_goal_is_same(requested, g);
}

static void run_command(void *owner)
{
	struct roll_session *session = owner;

	session->is_listed = true;
	session->command(session->app, session->deployment_id, session->argument);
	session->is_listed = false;
}

/* Without a history (app->ack_store is NULL), plans are not saved either. */
bool app_roll_defer(struct app *app, uint32_t deployment_id, roll_command_fn *command,
		    const char *argument)
{
	const struct deployment *d = model_deployment(app->model, deployment_id);
	struct roll_session *session = d && app->ack_store ? find_or_add_session(app, d->id) : NULL;

	if (!session || session->is_open || session->is_listed)
		return false;
	session->command = command;
	mem_replace(&session->argument, argument);
	roll_file_list(session->file, d, run_command, session);
	return true;
}

/* Loads the saved plan, if any. --dump reads the plan but never writes it. */
static struct roll_session *open_session(struct app *app, const struct deployment *d)
{
	struct roll_session *session = find_or_add_session(app, d->id);
	struct buf text = BUF_INIT, err = BUF_INIT;

	session->is_open = true;
	if (session->is_listed)
		session->is_saved =
		    roll_file_select(session->file, app->model, d, clock_wall_ms(), &text, &err);
	else if (app->options->mode == RUN_DUMP)
		roll_file_read(app->model, d, clock_wall_ms(), &text);
	if (err.len > 0)
		app_say_trouble(app, save_failed_text, buf_str(&err));
	session->watched_ms = clock_mono_ms();
	apply_to_model(app, session, buf_str(&text), false);
	buf_free(&text);
	buf_free(&err);
	return session;
}

static void close_session(struct app *app, struct roll_session *session)
{
	clear_client_name(app, session);
	roll_file_deselect(session->file);
	session->is_open = session->is_saved = false;
	session->reported_error = 0;
	session->ticked_ms = session->next_peer_poll_ms = 0;
	session->name[0] = session->others[0] = '\0';
}

static void start_plan(struct app *app, struct roll_session *session, struct roll_goal *goal)
{
	struct buf line = BUF_INIT;

	text_format(goal->by, sizeof(goal->by), "%s", app->operator_name);
	roll_line_goal(goal, &line);
	if (session->is_saved)
		roll_file_begin(session->file);
	apply_and_save(app, session, buf_str(&line));
	buf_free(&line);
	session->next_peer_poll_ms = 0;
	if (goal_of(app, session))
		record_progress(app, session, goal->since_wall_ms == goal->began_wall_ms);
}

static bool is_under_way(const struct roll_goal *g)
{
	for (size_t i = 0; g && g->over_wall_ms == 0 && i < g->mark_count; i++)
		if (g->marks[i]->run_done[0] || g->marks[i]->skipped)
			return true;
	return false;
}

bool app_roll_begin(struct app *app, uint32_t deployment_id, const struct roll_request *request,
		    struct buf *err)
{
	const struct deployment *d = model_deployment(app->model, deployment_id);
	struct roll_session *session = find_open_session(app, deployment_id);
	struct roll_goal requested = {0};
	bool fits;

	if (!roll_request_goal(app->model, d, request, clock_wall_ms(), &requested, err))
		return false;
	session = session ? session : open_session(app, d);
	fits = roll_request_fits(request, &requested, d->roll);
	if (!fits && !request->is_new && is_under_way(d->roll)) {
		buf_addstr(err, "another plan is under way: :roll shows it; add new to replace it");
		return false;
	}
	if (!fits || roll_goal_is_expired(d->roll, clock_wall_ms()))
		start_plan(app, session, &requested);
	watch_want_settings(app->watch, deployment_id);
	sync_file(app, session);
	return true;
}

void app_roll_change(struct app *app, uint32_t deployment_id, const char *lines)
{
	struct roll_session *session = find_open_session(app, deployment_id);

	if (!session)
		return;
	apply_and_save(app, session, lines);
	sync_file(app, session);
}

bool app_roll_end(struct app *app, uint32_t deployment_id)
{
	const struct deployment *d = model_deployment(app->model, deployment_id);
	struct roll_session *session = find_open_session(app, deployment_id);
	bool had_plan;

	if (!d)
		return false;
	session = session ? session : open_session(app, d);
	had_plan = d->roll;
	planned_stops_follow_roll(app->maintenance->stops, d, NULL);
	apply_to_model(app, session, ROLL_LINE_END, true);
	if (session->is_saved)
		roll_file_remove(session->file);
	close_session(app, session);
	return had_plan;
}

bool app_roll_is_stored(const struct app *app, uint32_t deployment_id)
{
	const struct roll_session *session = find_open_session(app, deployment_id);

	return session && session->is_saved && roll_file_error(session->file) == 0;
}

/* --- the tick ------------------------------------------------------------------------------------- */

static void tick_session(struct app *app, struct roll_session *session)
{
	const struct roll_goal *g = goal_of(app, session);

	session->ticked_ms = clock_mono_ms();
	if (g && (g->over_wall_ms == 0 || clock_wall_ms() - g->over_wall_ms < FINISHED_MS))
		watch_want_settings(app->watch, session->deployment_id);
	if (g)
		record_progress(app, session, false);
	sync_file(app, session);
	update_peers(app, session);
	g = goal_of(app, session);
	if (!g || roll_goal_is_expired(g, clock_wall_ms()))
		close_session(app, session);
}

void app_rolls_tick(struct app *app)
{
	for (struct roll_session *session = app->maintenance->rolls; session;
	     session = session->next)
		if (session->is_open && clock_mono_ms() - session->ticked_ms >= TICK_INTERVAL_MS)
			tick_session(app, session);
}

void app_rolls_free(struct app *app)
{
	while (app->maintenance->rolls) {
		struct roll_session *session = app->maintenance->rolls;

		app->maintenance->rolls = session->next;
		clear_client_name(app, session);
		roll_file_free(session->file);
		free(session->argument);
		free(session);
	}
}
