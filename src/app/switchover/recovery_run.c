#include "app/switchover/recovery_run.h"

#include <stdlib.h>
#include <string.h>

#include "base/clock.h"
#include "base/mem.h"
#include "base/number.h"
#include "base/text.h"
#include "io/net/resolver.h"
#include "io/redis/info.h"
#include "io/redis/parse.h"
#include "io/redis/sentinel.h"

#define TIMEOUT_MIN_MS 2000
#define TIMEOUT_MAX_MS 5000
#define NAME_TAG       UINT32_MAX
#define DISCARDED_MAX  5
#define CONNECTING_S   0.02 /* interval for checking whether the connections are up */
#define ROUND_S        0.2  /* delay after a round that sent no command */

struct peer {
	struct recovery_run *run;
	size_t node;
	struct link *link; /* NULL: the node has no address */
	bool is_up, is_refused, refuses_login;
	int64_t awaited_until_ms; /* polling waits for this node's connection until this time */
};

struct recovery_run {
	struct recovery_run_config config;
	struct resolver *resolver;
	struct peer peers[JOURNAL_NODES_MAX];
	size_t peer_count;
	ev_timer timer;
	enum { CONNECTING, POLLING, SENDING } phase;
	size_t pending; /* number of outstanding replies */
	int64_t polled_ms;
	int discarded; /* consecutive rounds discarded because of stale replies */
};

static void wake_in(struct recovery_run *run, double seconds)
{
	ev_timer_stop(run->config.loop, &run->timer);
	ev_timer_set(&run->timer, seconds, 0.);
	ev_timer_start(run->config.loop, &run->timer);
}

/* --- connections ------------------------------------------------------------------------------ */

static bool any_is_up(const struct recovery_run *run)
{
	for (size_t i = 0; i < run->peer_count; i++)
		if (run->peers[i].is_up)
			return true;
	return false;
}

/*
 * Reconnects to all servers after a network outage, allowing time for one failed attempt and a
 * retry.
 */
static void await_all(struct recovery_run *run)
{
	for (size_t i = 0; i < run->peer_count; i++) {
		struct peer *p = &run->peers[i];

		p->awaited_until_ms = clock_mono_ms() + run->config.timeout_ms * 3 / 2;
		if (p->link)
			link_retry_now(p->link);
	}
}

static void on_state(struct link *l, enum link_state state, enum server_error error,
		     const char *reason, void *owner)
{
	struct peer *p = owner;
	bool had_contact = any_is_up(p->run);

	(void)reason;
	/* Another process may answer the next connection, so its reply of this round is void. */
	if (p->is_up && p->run->phase == POLLING &&
	    p->run->config.recovery->nodes[p->node].reach == REACH_ANSWERED)
		p->run->polled_ms = -1;
	p->is_up = state == LINK_UP;
	if (state >= LINK_UP)
		p->refuses_login = state == LINK_AUTH_ERROR || error == ERROR_MAXCLIENTS;
	p->is_refused = link_cause(l) == LINK_CAUSE_REFUSED;
	if (state == LINK_LOST) /* a change of role closes all connections */
		p->awaited_until_ms = clock_mono_ms() + p->run->config.timeout_ms;
	if (!p->is_up)
		return;
	link_reset_on_close(l);
	if (p->run->config.lock_name)
		link_ask_argv(
		    l, 4, (const char *const[]){"HELLO", "2", "SETNAME", p->run->config.lock_name},
		    NAME_TAG);
	if (!had_contact && p->run->config.recovery->contact_ms == 0 && p->run->polled_ms != 0)
		await_all(p->run);
}

static bool is_connecting(const struct recovery_run *run)
{
	for (size_t i = 0; i < run->peer_count; i++) {
		const struct peer *p = &run->peers[i];

		if (p->link && !p->is_up && !p->is_refused && !p->refuses_login &&
		    clock_mono_ms() < p->awaited_until_ms)
			return true;
	}
	return false;
}

/* --- polling ---------------------------------------------------------------------------------- */

static void poll_setting(struct recovery_run *run, size_t setting)
{
	struct recovery *r = run->config.recovery;
	const struct journal_setting *s = &r->journal->settings[setting];
	const char *const argv[] = {"CONFIG", "GET", setting_key_name(s->key)};
	struct link *link = run->peers[s->node].link;

	r->values[setting] = FACT_UNKNOWN;
	if (link && s->key != SETTING_TIMEOUT && recovery_wants_value(r, setting) &&
	    !(r->unreadable >> setting & 1))
		run->pending += link_ask_argv(link, 3, argv, (uint32_t)setting);
}

static void poll_all(struct recovery_run *run)
{
	struct recovery *r = run->config.recovery;

	run->phase = POLLING;
	run->polled_ms = clock_mono_ms();
	for (size_t i = 0; i < run->peer_count; i++) {
		const struct peer *p = &run->peers[i];
		enum question q =
		    r->journal->nodes[i].is_sentinel ? ASK_SENTINEL_MASTERS : ASK_INFO;

		r->nodes[i] =
		    (struct recovery_node){.reach = p->is_refused ? REACH_DEAD : REACH_SILENT,
					   .refuses_login = p->refuses_login};
		run->pending += p->link && link_ask(p->link, q, NULL, 0);
	}
	for (size_t i = 0; i < r->journal->setting_count; i++)
		poll_setting(run, i);
}

static void parse_info(struct recovery_node *n, const struct reply *reply)
{
	n->refuses_info = reply->type == REPLY_ERROR;
	info_reset(&n->info);
	if (reply->type == REPLY_STRING && info_parse(&n->info, reply->str, reply->len))
		n->reach = REACH_ANSWERED;
	info_done(&n->info);
}

static void parse_masters(struct recovery_node *n, const char *name, const struct reply *reply)
{
	if (reply->type == REPLY_ARRAY)
		n->reach = REACH_ANSWERED;
	for (size_t i = 0; !n->monitors && i < reply->element_count; i++)
		n->monitors = sentinel_instance_parse(&n->master, reply->elements[i]) &&
			      strcmp(n->master.name, name) == 0;
}

static void parse_setting(struct recovery *r, size_t setting, const struct reply *reply)
{
	const struct reply *value = reply->element_count == 2 ? reply->elements[1] : NULL;

	if (value && value->type == REPLY_STRING)
		number_parse(value->str, value->len, 0, INT64_MAX, &r->values[setting]);
	else if (reply->type == REPLY_ERROR &&
		 error_classify(reply->str, reply->len) == ERROR_NOPERM)
		r->unreadable |= UINT32_C(1) << setting;
}

/* --- commands --------------------------------------------------------------------------------- */

static void send_all(struct recovery_run *run)
{
	const struct recovery *r = run->config.recovery;

	run->phase = SENDING;
	for (size_t i = 0; i < r->command_count; i++) {
		const struct action_command *c = &r->commands[i].command;
		struct link *link = run->peers[r->commands[i].node].link;
		const char *argv[ACTION_ARGV_MAX];

		for (int word = 0; word < c->argc; word++)
			argv[word] = c->argv[word];
		run->pending += link && link_ask_argv(link, c->argc, argv, (uint32_t)i);
	}
}

static void handle_command_reply(struct recovery *r, size_t index, const struct reply *reply)
{
	char text[200] = "";

	if (reply->type == REPLY_ERROR)
		text_clean(text, sizeof(text), reply->str, reply->len);
	recovery_replied(r, index, reply->type == REPLY_ERROR ? ANSWER_REFUSED : ANSWER_OK, text);
}

static void on_reply(struct link *l, enum question q, const char *arg, uint32_t tag,
		     const struct reply *reply, enum answer failure, int64_t sent_us,
		     int64_t recv_us, void *owner)
{
	struct peer *p = owner;
	struct recovery_run *run = p->run;
	struct recovery *r = run->config.recovery;

	(void)l, (void)arg, (void)sent_us, (void)recv_us;
	if (tag == NAME_TAG)
		return;
	if (!reply && failure == ANSWER_LOST)
		run->polled_ms = -1; /* the round is incomplete */
	else if (reply && q == ASK_INFO)
		parse_info(&r->nodes[p->node], reply);
	else if (reply && q == ASK_SENTINEL_MASTERS)
		parse_masters(&r->nodes[p->node], r->journal->name, reply);
	else if (reply && run->phase == POLLING)
		parse_setting(r, tag, reply);
	else if (reply)
		handle_command_reply(r, tag, reply);
	if (--run->pending == 0)
		wake_in(run, CONNECTING_S / 4);
}

/* --- rounds ----------------------------------------------------------------------------------- */

/* False if the round lost a reply, or took so long that its first replies are too old to act on. */
static bool is_fresh(const struct recovery_run *run)
{
	return run->polled_ms > 0 &&
	       clock_mono_ms() - run->polled_ms < run->config.timeout_ms * 3 / 4;
}

/*
 * Treats all servers as silent after too many stale rounds, so that the recovery's timeout applies.
 */
static void forget_replies(struct recovery_run *run)
{
	for (size_t i = 0; i < run->peer_count; i++)
		run->config.recovery->nodes[i].reach = REACH_SILENT;
}

static void decide(struct recovery_run *run)
{
	bool is_over = recovery_decide(run->config.recovery, clock_mono_ms());

	if (!is_over)
		send_all(run);
	if (!is_over && run->pending == 0)
		wake_in(run, ROUND_S);
	run->config.decided(is_over, run->config.owner);
}

static void on_timer(struct ev_loop *loop, ev_timer *t, int events)
{
	struct recovery_run *run = t->data;

	(void)loop, (void)events;
	if (run->phase == POLLING && (is_fresh(run) || ++run->discarded > DISCARDED_MAX)) {
		if (run->discarded > DISCARDED_MAX)
			forget_replies(run);
		run->discarded = 0;
		decide(run);
		return;
	}
	run->phase = CONNECTING;
	if (!is_connecting(run))
		poll_all(run);
	if (run->pending == 0)
		wake_in(run, CONNECTING_S);
}

static const char *group_name(void *owner)
{
	const struct peer *p = owner;

	return p->run->config.recovery->journal->name;
}

static void connect_to(struct recovery_run *run, size_t node)
{
	struct peer *p = &run->peers[node];
	struct link_config config = run->config.routes[node];

	*p = (struct peer){
	    .run = run, .node = node, .awaited_until_ms = clock_mono_ms() + run->config.timeout_ms};
	config.loop = run->config.loop;
	config.resolver = run->resolver;
	config.timeout_ms = run->config.timeout_ms;
	config.callbacks =
	    (struct link_callbacks){.state = on_state, .reply = on_reply, .master = group_name};
	config.owner = p;
	if (endpoint_is_set(&config.addr))
		p->link = link_new(&config);
}

struct recovery_run *recovery_run_new(const struct recovery_run_config *config)
{
	struct recovery_run *run = mem_alloc(sizeof(*run));

	run->config = *config;
	if (config->timeout_ms < TIMEOUT_MIN_MS || config->timeout_ms > TIMEOUT_MAX_MS)
		run->config.timeout_ms =
		    config->timeout_ms < TIMEOUT_MIN_MS ? TIMEOUT_MIN_MS : TIMEOUT_MAX_MS;
	run->resolver = resolver_new(config->loop);
	run->peer_count = config->recovery->journal->node_count;
	for (size_t i = 0; i < run->peer_count; i++)
		connect_to(run, i);
	ev_timer_init(&run->timer, on_timer, 0., 0.);
	run->timer.data = run;
	wake_in(run, CONNECTING_S / 4);
	return run;
}

void recovery_run_free(struct recovery_run *run)
{
	if (!run)
		return;
	ev_timer_stop(run->config.loop, &run->timer);
	for (size_t i = 0; i < run->peer_count; i++)
		link_free(run->peers[i].link);
	resolver_free(run->resolver);
	free(run);
}
