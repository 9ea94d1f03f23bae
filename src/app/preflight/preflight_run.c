#include "app/preflight/preflight_run.h"

#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "actions/preflight/operator_lock.h"
#include "app/app.h"
#include "base/clock.h"
#include "base/hash.h"
#include "base/mem.h"
#include "base/port.h"
#include "base/text.h"
#include "features/maintenance/maintenance.h"
#include "io/net/link_route.h"
#include "io/net/resolver.h"
#include "io/redis/client_list_parse.h"
#include "io/redis/info.h"
#include "io/redis/resp.h"

#define TICK_S     0.01
#define RENEWAL_S  (LOCK_EXPIRY_S / 6.)
#define ROUND_MS   400
#define RETRY_MS   100 /* between rounds while there is no result */
#define PAUSED_MS  300 /* a PUBLISH that takes this much longer than INFO is paused */
#define URGENT_MS  750 /* an emergency waits this long for connections, and again for replies */
#define CONTEND_MS 5000
/* CLIENT LIST blocks a server with more clients for too long. */
#define LISTED_CLIENTS_MAX 5000

#define RIVAL_FORMAT "%s is already changing %s"

enum request { REQUEST_NAME, REQUEST_INFO, REQUEST_CLIENTS, REQUEST_SLOTS, REQUEST_PROBE };

struct peer {
	struct preflight_run *run;
	struct preflight_server *server;
	struct link *link; /* NULL: polling does not reach the server either */
	bool has_logged_in, has_failed, is_named;
	size_t pending;
	struct info_facts info;
	uint64_t slots; /* hash of a cluster master's slots in the previous round; 0: none */
	char error[200];
};

struct preflight_run {
	struct app *app;
	struct action *action;
	enum action_urgency urgency;
	struct resolver *resolver;
	struct preflight_server servers[PREFLIGHT_SERVERS_MAX];
	struct peer peers[PREFLIGHT_SERVERS_MAX];
	size_t count;
	ev_timer timer;
	enum { IDLE, POLLING, STOPPED } phase;
	int64_t started_ms, phase_ms, replied_ms, decided_ms, waited_ms;
	int64_t advanced_ms; /* waited_ms when work_done last changed */
	double work_done;
	size_t rounds;

	struct operator_lock lock;
	enum lock_result lock_result;
	bool has_listed;
	bool
	    may_have_lapsed; /* another operator may have missed the lock, so it must be taken again */
	char rival[LOCK_OPERATOR_BYTES];

	/* Redis does not report a write pause, so a PUBLISH on its own connection tests for one. */
	struct peer *master;
	struct link *probe;
	enum { PROBE_UNAVAILABLE, PROBE_CONNECTING, PROBE_READY, PROBE_PENDING } probe_state;

	struct preflight_result result;
};

/* --- the lock --------------------------------------------------------------------------------- */

static const char *group_name(const struct model *m, const struct action *a)
{
	const struct group *g = model_group(m, a->on.group_id);

	return g ? g->name : a->subject;
}

static void init_lock(struct operator_lock *lock, const struct app *app, const struct action *a)
{
	static uint64_t token;
	char host[256] = "";

	if (token == 0 && !port_random(&token, sizeof(token)))
		token = hash_add((uint64_t)clock_wall_ms(), (uint64_t)getpid());
	gethostname(host, sizeof(host) - 1);
	*lock = (struct operator_lock){.rank = LOCK_OPERATOR, .token = token};
	operator_lock_identify(lock, group_name(app->model, a), app->operator_name, host);
}

static const struct node *least_busy(const struct model *m, const struct preflight_server *servers,
				     size_t count)
{
	const struct node *best = NULL;

	for (size_t i = 0; i < count; i++) {
		const struct node *n = model_node(m, servers[i].id);

		if (n && node_is_connected(n) &&
		    (!best || n->info.connected_clients < best->info.connected_clients))
			best = n;
	}
	return best;
}

static void send_request(struct peer *p, enum request request, const char *const *argv)
{
	int argc = 0;

	while (argv[argc])
		argc++;
	p->pending += p->link && link_ask_argv(p->link, argc, argv, request);
}

#define SEND(p, request, ...) send_request(p, request, (const char *const[]){__VA_ARGS__, NULL})

/* HELLO needs no permission. Servers that lack it have no ACLs. */
static void send_name(struct peer *p)
{
	const struct node *n = model_node(p->run->app->model, p->server->id);
	char name[LOCK_NAME_BYTES];

	operator_lock_name(&p->run->lock, name);
	if (n && node_version_from(n, 6, 0))
		SEND(p, REQUEST_NAME, "HELLO", "2", "SETNAME", name);
	else
		SEND(p, REQUEST_NAME, "CLIENT", "SETNAME", name);
}

/* The probe can outlast the start of the write pause, when unnamed clients count as applications. */
static void name_probe(struct link *probe)
{
	const char *const hello[] = {"HELLO", "2", "SETNAME", POLL_CLIENT_NAME};

	link_ask_argv(probe, 4, hello, REQUEST_NAME);
}

static void renew_lock(struct preflight_run *run)
{
	for (size_t i = 0; i < run->count; i++)
		send_name(&run->peers[i]);
}

/* --- replies ---------------------------------------------------------------------------------- */

static void read_clients(struct peer *p, const struct reply *reply)
{
	struct preflight_run *run = p->run;
	const struct node *n = model_node(run->app->model, p->server->id);
	struct client_list_reply list;

	if (!run->lock.is_held && run->lock_result != LOCK_TAKEN) {
		enum lock_result result = operator_lock_check(&run->lock, n && n->is_sentinel,
							      reply->str, reply->len, run->rival);

		run->lock_result = result > run->lock_result ? result : run->lock_result;
		run->has_listed |= p->is_named;
	}
	if (p != run->master || run->probe_state == PROBE_READY)
		return;
	client_list_parse(&list, n, reply->str, reply->len);
	for (size_t i = 0; i < list.count; i++)
		p->server->is_paused |= list.clients[i].wait == CLIENT_BLOCKED_BY_PAUSE;
	client_list_done(&list);
}

/* Between two slots of a reshard none is open, so the slots of two rounds are compared too. */
static void read_slots(struct peer *p, const struct reply *reply)
{
	const char *own = strstr(reply->str, " myself,master");
	const char *slots = own ? strstr(own, "connected") : NULL;

	if (!slots)
		return;
	size_t len = strcspn(slots, "\n");
	uint64_t hash = hash_bytes(HASH_INIT, slots, len);

	p->server->is_resharding = memchr(slots, '[', len) || (p->slots != 0 && p->slots != hash);
	p->slots = hash;
}

static void read_info(struct peer *p, const struct reply *reply)
{
	info_reset(&p->info);
	if (!info_parse(&p->info, reply->str, reply->len))
		return;
	p->server->info = &p->info;
	p->server->is_paused |= p == p->run->master && p->info.paused_reason[0] != '\0' &&
				strcmp(p->info.paused_reason, "none") != 0;
}

static void on_reply(struct link *l, enum question q, const char *arg, uint32_t tag,
		     const struct reply *reply, enum answer failure, int64_t sent_us,
		     int64_t recv_us, void *owner)
{
	struct peer *p = owner;

	(void)q, (void)arg, (void)failure, (void)sent_us, (void)recv_us;
	if (l == p->run->probe) {
		if (tag == REQUEST_PROBE)
			p->run->probe_state =
			    reply && reply->type != REPLY_ERROR ? PROBE_READY : PROBE_UNAVAILABLE;
		return;
	}
	p->pending--;
	p->run->replied_ms = clock_mono_ms();
	if (!reply || reply->type == REPLY_ERROR)
		return;
	if (tag == REQUEST_NAME)
		p->is_named = true;
	else if (reply->type != REPLY_STRING)
		return;
	else if (tag == REQUEST_INFO)
		read_info(p, reply);
	else if (tag == REQUEST_CLIENTS)
		read_clients(p, reply);
	else
		read_slots(p, reply);
}

static void on_state(struct link *l, enum link_state state, enum server_error error,
		     const char *reason, void *owner)
{
	struct peer *p = owner;

	if (state < LINK_UP)
		return;
	if (l == p->run->probe) {
		p->run->probe_state = state == LINK_UP ? PROBE_READY : PROBE_UNAVAILABLE;
		if (state == LINK_UP)
			name_probe(l);
		return;
	}
	p->has_failed = state != LINK_UP;
	p->server->refuses_login = state == LINK_AUTH_ERROR || error == ERROR_MAXCLIENTS;
	p->server->login_error = NULL;
	if (state == LINK_UP) {
		p->run->may_have_lapsed |= p->has_logged_in;
		send_name(p);
		p->has_logged_in = true;
	} else if (!p->has_logged_in || state == LINK_AUTH_ERROR) {
		text_format(p->error, sizeof(p->error), "%s", reason ? reason : "no connection");
		p->server->login_error = p->error;
	}
}

/* --- rounds ----------------------------------------------------------------------------------- */

static void start_round(struct preflight_run *run)
{
	const char *const publish[] = {"PUBLISH", PAUSE_CHANNEL, ""};
	const struct node *cheapest = least_busy(run->app->model, run->servers, run->count);

	run->phase = POLLING;
	run->lock_result = LOCK_FREE;
	run->lock.is_held &= !run->may_have_lapsed;
	run->may_have_lapsed = false;
	for (struct peer *p = run->peers; p < run->peers + run->count; p++) {
		const struct node *n = model_node(run->app->model, p->server->id);
		bool seeks_pause = p == run->master && run->probe_state == PROBE_UNAVAILABLE &&
				   run->has_listed && p->info.blocked_clients > 0;

		p->server->info = NULL;
		/* If the pause ends during this round, its INFO is too old to start on. */
		p->server->is_paused = p == run->master && run->probe_state == PROBE_PENDING;
		if (!n)
			continue;
		if ((!run->lock.is_held || seeks_pause) &&
		    (n == cheapest || n->info.connected_clients <= LISTED_CLIENTS_MAX))
			SEND(p, REQUEST_CLIENTS, "CLIENT", "LIST");
		if (n->is_sentinel || run->urgency != URGENCY_PLANNED)
			continue;
		SEND(p, REQUEST_INFO, "INFO");
		if (p == run->master && n->member && run->action->kind->replaces_master)
			SEND(p, REQUEST_SLOTS, "CLUSTER", "NODES");
	}
	if (run->probe_state == PROBE_READY && link_ask_argv(run->probe, 3, publish, REQUEST_PROBE))
		run->probe_state = PROBE_PENDING;
}

int64_t preflight_limit_ms(const struct app *app)
{
	return app->options->within_ms != 0 ? app->options->within_ms : PREFLIGHT_WAIT_MS;
}

bool preflight_is_attended(const struct app *app)
{
	if (drain_is_moving(app))
		return false;
	return app->ui != NULL;
}

static void apply_time_limit(struct preflight_run *run, int64_t now_ms)
{
	struct preflight_result *result = &run->result;

	if (result->verdict == PREFLIGHT_CLEAR || result->verdict == PREFLIGHT_REFUSE)
		return;
	run->waited_ms += run->decided_ms != 0 ? now_ms - run->decided_ms : 0;
	if (result->work_done != run->work_done && preflight_is_attended(run->app))
		run->advanced_ms = run->waited_ms;
	run->work_done = result->work_done;
	if (run->waited_ms - (result->verdict == PREFLIGHT_WAIT ? run->advanced_ms : 0) <
	    preflight_limit_ms(run->app))
		return;
	result->verdict = result->verdict == PREFLIGHT_DELAY ? PREFLIGHT_CLEAR : PREFLIGHT_REFUSE;
	text_append(result->reason, sizeof(result->reason),
		    "%s, even after a wait of %d s: try again later%s", result->progress,
		    (int)(run->waited_ms / 1000),
		    !run->app->ui  ? ", or wait longer with --within"
		    : result->cost ? ", or press f and proceed"
				   : "");
}

/* Returns false if another round is needed for the first result. */
static bool decide(struct preflight_run *run, int64_t now_ms)
{
	if (run->lock_result == LOCK_CONTENDED && now_ms - run->started_ms < CONTEND_MS)
		return false;
	if (run->lock_result != LOCK_FREE) {
		run->action->has_rival = true;
		run->result.verdict = PREFLIGHT_REFUSE;
		text_format(run->result.reason, sizeof(run->result.reason), RIVAL_FORMAT,
			    run->rival, group_name(run->app->model, run->action));
		return true;
	}
	if (!run->has_listed)
		action_step(run->action, now_ms,
			    "other operators cannot be detected without CLIENT LIST");
	run->lock.is_held = true;
	renew_lock(run);
	if (run->master && run->master->slots != 0 && run->rounds == 1)
		return false;
	if (run->master && run->probe_state == PROBE_PENDING)
		run->master->server->is_paused = true;
	preflight_check(run->action, run->app->model, run->servers, run->count, &run->result);
	apply_time_limit(run, now_ms);
	return true;
}

/* True if redoubt was suspended for so long that its lock may have expired. */
static bool is_overdue(const struct preflight_run *run)
{
	return run->phase != STOPPED && clock_mono_ms() - run->phase_ms > LOCK_EXPIRY_S * 1000 / 2;
}

static bool awaits_servers(const struct preflight_run *run, int64_t now_ms)
{
	if (run->urgency == URGENCY_EMERGENCY && now_ms - run->phase_ms > URGENT_MS)
		return false;
	if (run->urgency == URGENCY_PLANNED && run->rounds == 0 &&
	    watch_awaits_logins(run->app->watch, run->action->on.group_id))
		return true;
	for (const struct peer *p = run->peers; p < run->peers + run->count; p++)
		if (p->pending > 0 || (p->link && !p->has_logged_in && !p->has_failed))
			return true;
	if (run->phase == POLLING)
		return run->probe_state == PROBE_PENDING && now_ms - run->replied_ms < PAUSED_MS;
	return run->probe_state == PROBE_CONNECTING &&
	       now_ms - run->started_ms < run->app->options->timeout_ms;
}

static void on_timer(struct ev_loop *loop, ev_timer *t, int events)
{
	struct preflight_run *run = t->data;
	int64_t now_ms = clock_mono_ms(), interval_ms = run->decided_ms != 0 ? ROUND_MS : RETRY_MS;

	(void)loop, (void)events;
	if (is_overdue(run)) {
		run->may_have_lapsed = true;
		run->phase_ms = now_ms;
		renew_lock(run);
	}
	if (run->phase == STOPPED) {
		renew_lock(run);
	} else if (awaits_servers(run, now_ms)) {
		return;
	} else if (run->phase == POLLING) {
		run->phase = IDLE;
		if (!decide(run, now_ms))
			return;
		run->decided_ms = now_ms;
		app_actions_follow(run->app); /* may free the run */
	} else if (run->rounds == 0 || now_ms - run->phase_ms >= interval_ms) {
		run->phase_ms = now_ms;
		run->rounds++;
		start_round(run);
	}
}

/* --- lifecycle -------------------------------------------------------------------------------- */

static void connect_to(struct preflight_run *run, struct peer *p)
{
	const struct app *app = run->app;
	const struct node *n = model_node(app->model, p->server->id);
	struct link_config config = {
	    .loop = app->loop,
	    .resolver = run->resolver,
	    .timeout_ms = app->options->timeout_ms,
	    .callbacks = {.state = on_state, .reply = on_reply},
	    .owner = p,
	};

	if (p->server->login_error) { /* the model's text may change */
		text_format(p->error, sizeof(p->error), "%s", p->server->login_error);
		p->server->login_error = p->error;
	}
	bool is_master = n->id == run->action->master_id;
	bool is_awaited = is_master && run->urgency == URGENCY_PLANNED &&
			  run->action->failover.stall_allowance_ms > 0;

	if (!node_is_connected(n) && n->link.state != LINK_LOST && !is_awaited)
		return;
	if (is_awaited)
		config.timeout_ms += run->action->failover.stall_allowance_ms;
	(n->is_sentinel ? link_route_sentinel : link_route_data_node)(
	    app->model, n, app->network->profiles, app->network->count, &config);
	p->link = link_new(&config);
	if (run->master || run->urgency != URGENCY_PLANNED || (!node_says_master(n) && !is_awaited))
		return;
	run->master = p;
	if (n->info.paused_reason[0] != '\0' || !node_version_from(n, 6, 2))
		return;
	config.timeout_ms = PREFLIGHT_WAIT_MS + preflight_limit_ms(app);
	run->probe = link_new(&config);
	run->probe_state = PROBE_CONNECTING;
}

struct preflight_run *preflight_run_new(struct app *app, struct action *a)
{
	struct preflight_run *run = mem_alloc(sizeof(*run));

	run->app = app;
	run->action = a;
	run->urgency = preflight_urgency(a, app->model);
	run->resolver = resolver_new(app->loop);
	run->started_ms = run->phase_ms = clock_mono_ms();
	init_lock(&run->lock, app, a);
	if (run->urgency == URGENCY_EMERGENCY && !switchover_is_direct(a))
		run->lock.rank = LOCK_EMERGENCY;
	/* A guard may be waiting for an operator to choose the master. */
	if (run->urgency != URGENCY_PLANNED && a->kind != &action_repair)
		run->lock.yields_to = run->lock.rank;
	run->count = preflight_servers(a, app->model, run->servers);
	for (size_t i = 0; i < run->count; i++) {
		run->peers[i].run = run;
		run->peers[i].server = &run->servers[i];
		connect_to(run, &run->peers[i]);
	}
	ev_timer_init(&run->timer, on_timer, TICK_S, TICK_S);
	run->timer.data = run;
	ev_timer_start(app->loop, &run->timer);
	return run;
}

const struct preflight_result *preflight_run_result(const struct preflight_run *run)
{
	if (run->result.verdict == PREFLIGHT_CLEAR &&
	    (run->decided_ms == 0 || !run->lock.is_held || run->may_have_lapsed || is_overdue(run)))
		return NULL;
	return &run->result;
}

void preflight_run_stop(struct preflight_run *run)
{
	if (run->phase == STOPPED)
		return;
	run->phase = STOPPED;
	link_free(run->probe);
	run->probe = NULL;
	run->timer.repeat = RENEWAL_S;
	ev_timer_again(run->app->loop, &run->timer);
}

void preflight_run_free(struct preflight_run *run)
{
	if (!run)
		return;
	ev_timer_stop(run->app->loop, &run->timer);
	link_free(run->probe);
	for (size_t i = 0; i < run->count; i++) {
		link_free(run->peers[i].link);
		info_done(&run->peers[i].info);
	}
	resolver_free(run->resolver);
	free(run);
}

/* --- blocked dialogs -------------------------------------------------------------------------- */

static void on_rival_listed(uint32_t action_id, const struct reply *reply, const char *why,
			    void *owner)
{
	struct app *app = owner;
	struct app_action *slot = app_action_slot(app, action_id);
	struct operator_lock lock;
	char rival[LOCK_OPERATOR_BYTES], reason[sizeof(slot->action->sheet.outcome)];

	(void)why;
	if (!slot)
		return;
	struct action *a = slot->action;
	const struct group *g = model_group(app->model, a->on.group_id);

	slot->seeks_rival = false;
	init_lock(&lock, app, a);
	if (!reply || reply->type != REPLY_STRING || a->sheet.state != SHEET_BLOCKED ||
	    operator_lock_check(&lock, g && g->view_count > 0, reply->str, reply->len, rival) ==
		LOCK_FREE)
		return;
	memcpy(reason, a->sheet.outcome, sizeof(reason));
	text_format(a->sheet.outcome, sizeof(a->sheet.outcome), RIVAL_FORMAT "; %s", rival,
		    group_name(app->model, a), reason);
	app_redraw(app);
}

void preflight_find_rival(struct app *app, struct action *a)
{
	const char *const argv[] = {"CLIENT", "LIST"};
	struct app_action *slot = app_action_slot(app, a->id);
	struct preflight_server servers[PREFLIGHT_SERVERS_MAX];
	struct buf command = BUF_INIT;
	const struct node *n;

	if (slot->has_sought_rival || a->kind->urgency == URGENCY_NONE || a->stage != ACTION_NONE ||
	    a->sheet.state != SHEET_BLOCKED || a->refusal || a->may.state == MAY_NO)
		return;
	slot->has_sought_rival = true;
	n = least_busy(app->model, servers, preflight_servers(a, app->model, servers));
	resp_add_command(&command, 2, argv);
	slot->seeks_rival =
	    n && watch_ask_reply(app->watch, n->id, &command, a->id, on_rival_listed, app);
	buf_free(&command);
}
