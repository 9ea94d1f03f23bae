/* Tests that --ok-to-stop, :drain, :roll hosts and the doctor's fault domains agree on whether a
 * host may stop, in every combination of several layouts and faults. */
#include "config.h"

#include <stdlib.h>

#include "app/app.h"
#include "features/maintenance/drain.h"
#include "features/maintenance/maintenance_private.h"
#include "tests/unit/helpers/places.h"
#include "features/maintenance/fault_domains.h"
#include "features/maintenance/roll.h"

#define COUNT(a) (sizeof(a) / sizeof((a)[0]))

static const char *const hosts[] = {A, B, C};
static const struct places layouts[] = {
    {{A, B, C}, A, {B, C}}, {{A, B, C}, A, {A, C}}, {{A, B, C}, A, {B, B}},
    {{A, A, B}, B, {C, C}}, {{A, A, A}, B, {C, B}}, {{C, B, C}, A, {A, A}},
};

enum replica_state { LINKED, DOWN, UNLINKED, PROMOTED, CLOSED, RECONNECTED, REPLICA_STATES };

struct state {
	const struct places *p;
	enum replica_state replicas[2];
	bool sentinel_down, needs_replica, suspended;
};

static void set_replica(struct world *w, const struct state *s, int i)
{
	uint32_t id = id_in(w, s->p->replicas[i], 21002 + i);

	if (s->replicas[i] == DOWN || s->replicas[i] == RECONNECTED)
		link_state(w, id, LINK_FAILED, "closed");
	if (s->replicas[i] == RECONNECTED) {
		w->now++;
		link_state(w, id, LINK_UP, NULL);
	}
	if (s->replicas[i] == CLOSED)
		link_state(w, id, LINK_LOST, "closed");
	if (s->replicas[i] == UNLINKED)
		info_replica_as(w, id, "standalone", 21002 + i, s->p->master, 21001, 10,
				"master_link_status:down\r\nmaster_link_down_since_seconds:3\r\n");
	if (s->replicas[i] == PROMOTED)
		info_master_as(w, id, "standalone", 21002 + i, 20, "");
}

static struct world world_in(const struct state *s)
{
	struct world w = sentinel_group_at(s->p);

	model_set_interval(w.m, 1000);
	data_nodes(&w, s->p, 12, s->needs_replica ? "min_slaves_good_slaves:2\r\n" : "");
	for (int i = 0; i < 3; i++)
		report_sentinel_view(&w, s->p, i);
	for (int i = 0; i < 2; i++)
		set_replica(&w, s, i);
	if (s->sentinel_down)
		link_state(&w, id_in(&w, s->p->sentinels[2], 26003), LINK_FAILED, "closed");
	/* After a suspension the clock is ahead of the model. */
	w.now += s->suspended ? 60000 : 0;
	return w;
}

static bool allows(enum stop_answer answer)
{
	return answer <= STOP_LESS_SAFE;
}

static bool drain_allows(const struct host_verdict *v)
{
	static struct app app;
	static struct drain d;
	static struct maintenance maintenance = {.drain = &d};
	static struct sheet sheet;

	d = (struct drain){.state = DRAIN_DONE, .verdict = *v};
	app.maintenance = &maintenance;
	drain_fill_dialog(&app, &sheet);
	return strstr(sheet.outcome, "You can reboot") != NULL;
}

static bool has_replica(const struct state *s, const char *host, enum replica_state state)
{
	return (s->replicas[0] == state && strcmp(s->p->replicas[0], host) == 0) ||
	       (s->replicas[1] == state && strcmp(s->p->replicas[1], host) == 0);
}

static void check_domain(const struct world *w, const struct state *s, const char *host,
			 enum stop_answer answer)
{
	struct fault_domain *all;
	size_t count = fault_domains_of(w->m, only_deployment(w), w->now, &all);

	for (size_t i = 0; i < count; i++) {
		if (strcmp(all[i].name, host) != 0)
			continue;
		if (all[i].loss != HEALTH_OK)
			assert_int_not_equal(answer, STOP_YES);
		if (all[i].loss == HEALTH_CRITICAL && all[i].counts.masters == 0)
			assert_int_equal(answer, STOP_NO);
		if (has_replica(s, host, PROMOTED))
			assert_int_not_equal(all[i].loss, HEALTH_OK);
	}
	domains_free(all, count);
}

static enum stop_answer check_host(const struct world *w, const struct state *s, const char *name)
{
	static struct stop_verdict gate;
	static struct host_verdict verdict;
	struct host h;

	assert_true(host_by_name(w->m, name, &h));
	stop_check_host(w->m, h.ids, h.count, NULL, w->now, &gate);
	host_check_reboot(w->m, &h, w->now, &verdict);
	host_free(&h);
	assert_has(verdict.answer, stop_answer_text(gate.answer));
	assert_int_equal(drain_allows(&verdict), allows(gate.answer));
	if (s->suspended || has_replica(s, name, PROMOTED) || has_replica(s, name, CLOSED) ||
	    has_replica(s, name, RECONNECTED))
		assert_false(allows(gate.answer));
	check_domain(w, s, name, gate.answer);
	return gate.answer;
}

/* Returns whether the plan has a restart as its next step. */
static bool check_roll(const struct world *w, const struct state *s)
{
	const struct roll_goal goal = {.since_wall_ms = WALL + 1000, .by_hosts = true};
	struct roll_plan *p = roll_plan_new(w->m, only_deployment(w), &goal, w->now);
	bool restarts = p->next.step && p->next.action == ROLL_RESTART;

	if (restarts)
		assert_int_equal(p->next.verdict.answer, check_host(w, s, p->next.node->addr.host));
	if (s->suspended)
		assert_int_not_equal(p->status, ROLL_GO);
	roll_plan_free(p);
	return restarts;
}

static size_t next_digit(size_t *number, size_t base)
{
	size_t digit = *number % base;

	*number /= base;
	return digit;
}

static struct state state_of(size_t number)
{
	struct state s = {.p = &layouts[next_digit(&number, COUNT(layouts))]};

	for (int i = 0; i < 2; i++)
		s.replicas[i] = (enum replica_state)next_digit(&number, REPLICA_STATES);
	s.sentinel_down = next_digit(&number, 2);
	s.needs_replica = next_digit(&number, 2);
	s.suspended = next_digit(&number, 2);
	return s;
}

static void all_commands_give_same_stop_verdict(void **state)
{
	size_t answers[STOP_NO + 1] = {0}, restarts = 0;

	(void)state;
	for (size_t i = 0; i < COUNT(layouts) * REPLICA_STATES * REPLICA_STATES * 8; i++) {
		const struct state s = state_of(i);
		struct world w = world_in(&s);

		for (size_t k = 0; k < COUNT(hosts); k++)
			answers[check_host(&w, &s, hosts[k])]++;
		restarts += check_roll(&w, &s);
		world_end(&w);
	}
	/* Each possible verdict must have occurred at least once. */
	for (size_t i = 0; i < COUNT(answers); i++)
		assert_int_not_equal(answers[i], 0);
	assert_int_not_equal(restarts, 0);
}

/* The reply was sent before redoubt was suspended, and read after it. */
static void reply_delayed_by_suspension_counts_as_stale(void **state)
{
	const struct state healthy = {.p = &layouts[0]};
	struct world w = world_in(&healthy);
	const struct rejoin_goal any = {0};
	uint32_t id = id_in(&w, B, 21002);
	struct rejoin r;

	(void)state;
	rejoin_of(w.m, model_node(w.m, id), &any, &r);
	assert_int_equal(r.state, REJOIN_READY);
	w.now += 60000;
	data_nodes(&w, healthy.p, 12, "");
	for (int i = 0; i < 3; i++)
		info_sentinel(&w, id_in(&w, healthy.p->sentinels[i], 26001 + i), 26001 + i);
	assert_true(allows(check_host(&w, &healthy, B)));

	struct info_facts facts = model_node(w.m, id)->info;
	struct observation o = observe(&w, ASK_INFO, id);

	o.u.info = &facts;
	o.sent_ms -= 60000;
	o.rtt_us = 60000000;
	apply(&w, &o);
	assert_int_equal(check_host(&w, &healthy, B), STOP_UNKNOWN);
	rejoin_of(w.m, model_node(w.m, id), &any, &r);
	assert_int_equal(r.state, REJOIN_UNPROVED);
	world_end(&w);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(all_commands_give_same_stop_verdict),
	    cmocka_unit_test(reply_delayed_by_suspension_counts_as_stale),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
