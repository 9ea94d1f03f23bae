/* No output cuts an address. The golden recordings are played with a host name of 253 characters in
 * the place of 127.0.0.1, and a switchover is made between such hosts. */
#include "config.h"

#include <glob.h>

#include "tests/unit/helpers/whole_addresses.h"

#define HOST LONG_HOST

#include "features/alert_command/alert_state.h"
#include "base/mem.h"
#include "analysis/events/event_format.h"
#include "output/output.h"
#include "features/reports/reports.h"
#include "features/serve/serve.h"
#include "io/recording/player.h"
#include "tests/unit/helpers/takeovers.h"
#include "tui/prompt.h"
#include "actions/switchover/switchover.h"

#define RECORDED_HOST "127.0.0.1"
#define CHECKPOINTS   8  /* per recording */
#define NODES_TRIED   3  /* nodes per checkpoint on which every action is opened */
#define DRAWN_ONE_IN  7  /* only some dialogs are drawn, because drawing is slow */
#define FOLLOW_ROUNDS 12 /* 20 s each; enough for every action to time out */

struct playback {
	struct model *m;
	struct parser *parser;
	struct screen *screen;
	struct alert_state *alert_state;
	struct event_stream text_log, json_log;
	int64_t now_ms, wall_ms;
	size_t turn;
};

/* --- a recording with another host ----------------------------------------------------------- */

static void add_renamed(struct buf *out, const char *text, size_t len)
{
	const size_t host_len = strlen(RECORDED_HOST);

	buf_add(out, "", 0);
	for (size_t i = 0; i < len;)
		if (len - i >= host_len && memcmp(text + i, RECORDED_HOST, host_len) == 0) {
			buf_addstr(out, LONG_HOST);
			i += host_len;
		} else {
			buf_addch(out, text[i++]);
		}
}

static struct reply *renamed_reply(const struct reply *r)
{
	struct reply *copy = mem_alloc(sizeof(*copy));
	struct buf text = BUF_INIT;

	*copy = *r;
	if (r->str)
		add_renamed(&text, r->str, r->len);
	copy->str = text.data;
	copy->len = text.len;
	copy->elements = mem_alloc((r->element_count + 1) * sizeof(struct reply *));
	for (size_t i = 0; i < r->element_count; i++)
		copy->elements[i] = renamed_reply(r->elements[i]);
	return copy;
}

static void free_reply(struct reply *r)
{
	for (size_t i = 0; i < r->element_count; i++)
		free_reply(r->elements[i]);
	free(r->elements);
	free((char *)r->str);
	free(r);
}

/* True for replies with server addresses. Other replies have only numeric client addresses. */
static bool names_servers(enum question q)
{
	return q == ASK_INFO || q == ASK_ROLE || q == ASK_SENTINEL_MASTERS ||
	       q == ASK_SENTINEL_REPLICAS || q == ASK_SENTINEL_SENTINELS ||
	       q == ASK_SENTINEL_HELLO || q == ASK_CLUSTER_NODES || q == ASK_MESSAGE;
}

static unsigned on_observe(const struct observation *recorded, void *owner)
{
	struct playback *p = owner;
	struct observation obs = *recorded;
	struct target_facts renamed;
	struct reply *reply = NULL;
	unsigned changed;

	if (obs.question == ASK_TARGET && strcmp(obs.u.target->addr.host, RECORDED_HOST) == 0) {
		renamed = *obs.u.target;
		renamed.addr = at_host(LONG_HOST, renamed.addr.port);
		obs.u.target = &renamed;
	} else if (obs.raw && names_servers(obs.question)) {
		obs.raw = reply = renamed_reply(obs.raw);
		parse_reply(p->parser, reply, &obs);
	}
	changed = model_apply(p->m, &obs);
	if (reply)
		free_reply(reply);
	return changed;
}

static void on_tick(int64_t now_ms, int64_t wall_ms, void *owner)
{
	struct playback *p = owner;

	model_tick(p->m, now_ms, wall_ms);
}

static void on_interval(int64_t interval_ms, void *owner)
{
	struct playback *p = owner;

	model_set_interval(p->m, interval_ms);
}

/* --- checking all outputs at one checkpoint --------------------------------------------------- */

static void check_output(const struct playback *p, const char *what, struct buf *out)
{
	check_text(p->m, what, buf_str(out));
	buf_free(out);
}

/* A report also has the screen's names, which end after the first label. */
static void hide_short_names(struct buf *out)
{
	for (char *at = out->data; (at = strstr(at, FIRST_LABEL)); at++)
		if (at[strlen(FIRST_LABEL)] != '.')
			*at = '-';
}

static void check_outputs(struct playback *p)
{
	struct buf out = BUF_INIT;
	const struct deployment *d;

	output_snapshot_json(p->m, p->now_ms, p->wall_ms, NULL, &out);
	check_output(p, "JSON", &out);
	output_snapshot_text(p->m, p->now_ms, p->wall_ms, NULL, 0, &out);
	check_output(p, "--once", &out);
	output_metrics(p->m, p->now_ms, NULL, &out);
	check_output(p, "metrics", &out);
	event_stream_pump(&p->text_log, p->m, FORMAT_TEXT, p->now_ms, true, &out);
	event_stream_pump(&p->json_log, p->m, FORMAT_JSON, p->now_ms, true, &out);
	check_output(p, "log", &out);
	for (size_t cursor = 0; (d = model_next_deployment(p->m, &cursor));) {
		const struct report_options options = {.deployment_id = d->id,
						       .now_ms = p->now_ms,
						       .wall_ms = p->wall_ms,
						       .operator_name = "",
						       .version = ""};

		report_write(p->m, &options, &out);
		hide_short_names(&out);
		check_output(p, "report", &out);
	}
}

static void check_alerts(struct playback *p)
{
	struct alert_message message;

	alert_state_update(p->alert_state, p->m, p->now_ms);
	while (alert_state_next_message(p->alert_state, p->m, p->now_ms, &message)) {
		const char *const texts[] = {message.deployment, message.subject, message.addr,
					     message.text,       message.todo,    message.held};

		for (size_t i = 0; i < sizeof(texts) / sizeof(texts[0]); i++)
			check_text(p->m, "on-alert", texts[i]);
		alert_state_message_done(p->alert_state, message.number, true, p->now_ms);
	}
}

/* Runs the action against servers that all give this reply and never change state. */
static void check_sent(const struct playback *p, struct action *a, enum answer answer)
{
	const char *text = answer == ANSWER_OK ? "OK" : "ERR no";
	struct action_command c;
	int64_t now_ms = p->now_ms;

	action_sent(a, now_ms);
	for (int round = 0; round < FOLLOW_ROUNDS && !action_is_over(a); round++, now_ms += 20000) {
		while (!a->by_commands && a->sent < a->due && !action_is_over(a))
			action_replied(a, p->m, a->sent++, answer, text, now_ms);
		while (a->by_commands && action_next(a, p->m, now_ms, &c)) {
			for (int i = 0; i < c.argc; i++)
				check_text(p->m, "a command", c.argv[i]);
			action_replied(a, p->m, a->command_count - 1, answer, text, now_ms);
		}
		action_follow(a, p->m, now_ms);
		check_action(p->m, a);
	}
	if (p->turn % DRAWN_ONE_IN == 0)
		check_dialog(p->screen, p->m, a);
}

static void check_kind(struct playback *p, const struct action_kind *kind,
		       const struct action_context *on)
{
	struct action *a = action_open(kind, on, p->m, NULL, p->now_ms);

	if (a->failover.offered_count > 1)
		failover_select_mode(a, p->m, p->turn % a->failover.offered_count, p->now_ms);
	if (a->switchover)
		a->switchover->demotion.state = SAFEGUARD_IMPOSSIBLE;
	check_action(p->m, a);
	if (p->turn % DRAWN_ONE_IN == 0)
		check_dialog(p->screen, p->m, a);
	assert_true(strlen(a->sheet.confirm) < PROMPT_BYTES);
	if (a->sheet.state == SHEET_CONFIRM && action_recheck(a, p->m, p->now_ms))
		check_sent(p, a, p->turn % 5 == 0 ? ANSWER_REFUSED : ANSWER_OK);
	action_free(a);
}

/* Rotates through nodes, command variants and replies, instead of testing every combination. */
static void check_actions(struct playback *p)
{
	for (int i = 0; i < NODES_TRIED && model_node_count(p->m) > 0; i++, p->turn++) {
		const struct node *n = NULL;
		size_t cursor = 0;

		for (size_t k = 0; k <= p->turn % model_node_count(p->m); k++)
			n = model_next_node(p->m, &cursor);
		assert_non_null(n);
		const struct deployment *d = model_deployment(p->m, n->deployment_id);
		struct action_context on = {
		    .deployment_id = n->deployment_id, .group_id = n->group_id, .node_id = n->id};

		if (on.group_id == 0 && d && d->group_count > 0)
			on.group_id = d->groups[0]->id;
		for (size_t k = 0; k < action_kind_count; k++)
			if (action_applies(action_kinds[k], &on, p->m, p->now_ms))
				check_kind(p, action_kinds[k], &on);
	}
}

static void check_events(const struct playback *p)
{
	const struct event_log *log = model_events(p->m);
	char text[EVENT_DESCRIPTION_BYTES];

	for (size_t i = 0; i < event_log_count(log); i++) {
		event_describe(p->m, event_log_at(log, i), text);
		check_text(p->m, "an event", text);
	}
}

static void play(const char *path, struct screen *screen)
{
	struct alerts rules = ALERTS_DEFAULT;
	struct buf err = BUF_INIT;
	struct player *player = player_open(path, &err);
	struct playback p = {.parser = parser_new(), .screen = screen};
	const struct player_sink sink = {on_observe, on_tick, on_interval, &p};

	if (!player)
		fail_msg("%s: %s", path, buf_str(&err));
	const int64_t begin_ms = player_begin_ms(player), end_ms = player_end_ms(player);

	rules.critical_for_s = rules.warning_for_s = 1;
	p.alert_state = alert_state_new(&rules);
	p.m = player_seek(player, begin_ms, &err);
	assert_non_null(p.m);
	for (int i = 1; i <= CHECKPOINTS; i++) {
		p.now_ms = begin_ms + (end_ms - begin_ms) * i / CHECKPOINTS;
		p.wall_ms = player_wall_ms(player, p.now_ms);
		player_advance(player, p.now_ms, 0, &sink);
		check_outputs(&p);
		check_alerts(&p);
		check_actions(&p);
	}
	check_events(&p);
	alert_state_free(p.alert_state);
	model_free(p.m);
	parser_free(p.parser);
	player_free(player);
	buf_free(&err);
}

/* --- the tests ------------------------------------------------------------------------------- */

static void no_output_truncates_long_addresses(void **state)
{
	const char *directory = getenv("REDOUBT_SRCDIR");
	struct screen *screen = open_headless(80, 40, true);
	char pattern[1024];
	glob_t golden;

	(void)state;
	addresses_cut = 0;
	snprintf(pattern, sizeof(pattern), "%s/tests/golden/*.rec", directory ? directory : ".");
	assert_int_equal(glob(pattern, 0, NULL, &golden), 0);
	for (size_t i = 0; i < golden.gl_pathc; i++) {
		addresses_seen = 0;
		play(golden.gl_pathv[i], screen);
		if (addresses_seen == 0)
			fail_msg("%s: no server got the long name", golden.gl_pathv[i]);
	}
	globfree(&golden);
	screen_close(screen);
	assert_int_equal(addresses_cut, 0);
}

static void a_switchover_sends_and_names_whole_addresses(void **state)
{
	struct screen *screen = open_headless(80, 24, true);
	struct run r = begin_with_failover(standalone_world(), OLD);

	(void)state;
	addresses_cut = 0;
	check_action(r.w.m, r.a);
	command_is(&r, OLD, "FAILOVER TO " HOST " 21002 TIMEOUT 10000", ANSWER_OK, "OK");
	report_promotion(&r);
	command_is(&r, OTHER, "REPLICAOF " HOST " 21002", ANSWER_OK, "OK");
	all_replicate(&r, true);
	assert_has(r.a->outcome, HOST ":21002 is master, 2 of 2 others replicate from it");
	check_action(r.w.m, r.a);
	check_dialog(screen, r.w.m, r.a);
	assert_int_equal(addresses_cut, 0);
	finish(&r);
	screen_close(screen);
}

static void suggested_manual_command_has_full_address(void **state)
{
	struct run r = begin_with_failover(standalone_world(), OLD);

	(void)state;
	command_is(&r, OLD, "FAILOVER TO " HOST " 21002 TIMEOUT 10000", ANSWER_OK, "OK");
	report_promotion(&r);
	command_is(&r, OTHER, "REPLICAOF " HOST " 21002", ANSWER_REFUSED, "ERR no");
	for (int i = 0; i < FOLLOW_ROUNDS && !action_is_over(r.a); i++) {
		struct action_command c;

		r.w.now += 20000;
		role_at(&r, OLD, ROLE_REPLICA, NEW, 5100);
		report_full_syncs(&r, 0);
		action_next(r.a, r.w.m, r.w.now, &c);
		action_follow(r.a, r.w.m, r.w.now);
	}
	assert_has(r.a->outcome, "at " HOST ":21003 type REPLICAOF " HOST " 21002");
	finish(&r);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(no_output_truncates_long_addresses),
	    cmocka_unit_test(a_switchover_sends_and_names_whole_addresses),
	    cmocka_unit_test(suggested_manual_command_has_full_address),
	};

	if (!headless_ready())
		return 77;
	return cmocka_run_group_tests(tests, NULL, NULL);
}
