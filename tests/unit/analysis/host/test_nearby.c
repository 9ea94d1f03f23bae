/* A switchover prefers a nearby replica, and only with evidence. */
#include "config.h"

#include "actions/action/action.h"
#include "base/text.h"
#include "analysis/failover/successor.h"
#include "model/node_settings.h"
#include "tests/unit/helpers/places.h"

static const struct places apart = {{A, B, C}, A, {B, C}};

static void round_trip(struct world *w, const char *host, int port, int32_t ms)
{
	w->now += ms + 1;
	struct observation o = observe(w, ASK_CONFIG, id_in(w, host, port));
	struct settings_facts facts = {.count = 0};

	for (unsigned c = 0; c < CONFIG_COUNT; c++)
		facts.numbers[c] = c == CONFIG_READ_ONLY ? 1 : FACT_UNKNOWN;
	o.u.settings = &facts;
	o.sent_ms -= ms;
	o.rtt_us = ms * 1000;
	apply(w, &o);
}

static void poll_all(struct world *w, int polls, int32_t master_ms, int32_t b_ms, int32_t c_ms)
{
	for (int i = 0; i < polls; i++) {
		round_trip(w, A, 21001, master_ms);
		round_trip(w, B, 21002, b_ms);
		round_trip(w, C, 21003, c_ms);
	}
}

/* Forgets the round trips of the set-up, as a new connection does. */
static struct world unmeasured(void)
{
	struct world w = sentinel_group_at(&apart);

	for (int i = 0; i < 3; i++)
		((struct node *)find_at(&w, apart.sentinels[i], 21001 + i))->link.round_trips = 0;
	return w;
}

static const char *dialog(const struct world *w, uint32_t selected_id)
{
	static char text[8000];
	const struct deployment *d = only_deployment(w);
	const struct action_context on = {
	    .deployment_id = d->id, .group_id = d->groups[0]->id, .node_id = selected_id};
	struct action *a = action_open(&action_failover, &on, w->m, NULL, w->now);

	text[0] = '\0';
	for (size_t i = 0; i < a->sheet.line_count; i++)
		text_append(text, sizeof(text), "%s: %s\n", a->sheet.lines[i].label,
			    a->sheet.lines[i].text);
	action_free(a);
	return text;
}

static void dialog_explains_choice_of_nearest_replica(void **state)
{
	struct world w = unmeasured();

	(void)state;
	poll_all(&w, 4, 80, 160, 81);
	assert_has(dialog(&w, 0), "promoted: " C ":21003: nearest to the master");
	assert_has(dialog(&w, 0), B ":21002 has a round trip of 160 ms, the master 80 ms");
	assert_has(dialog(&w, id_in(&w, B, 21002)), "promoted: " B ":21002: selected by you");
	world_end(&w);
}

static void distance_is_relative_to_master_not_redoubt(void **state)
{
	struct world w = unmeasured();

	(void)state;
	poll_all(&w, 4, 80, 1, 80);
	assert_has(dialog(&w, 0), "promoted: " C ":21003: nearest to the master");
	world_end(&w);
}

static void latency_spikes_do_not_affect_choice(void **state)
{
	struct world w = unmeasured();
	const struct group *g = only_deployment(&w)->groups[0];

	(void)state;
	poll_all(&w, 3, 1, 90, 1);
	assert_lacks(dialog(&w, 0), "nearest");
	assert_true(successor_awaits_replies(w.m, g));
	poll_all(&w, 1, 1, 8, 1);
	poll_all(&w, 10, 1, 90, 1);
	assert_lacks(dialog(&w, 0), "nearest");
	assert_false(successor_awaits_replies(w.m, g));
	world_end(&w);
}

static void nearer_replica_with_aof_error_is_not_chosen(void **state)
{
	struct world w = unmeasured();

	(void)state;
	info_replica_as(&w, id_in(&w, C, 21003), "standalone", 21003, A, 21001, 10,
			INFO_LINKED "aof_enabled:1\r\naof_last_write_status:err\r\n");
	poll_all(&w, 4, 1, 80, 1);
	assert_has(dialog(&w, 0), "promoted: " B ":21002");
	world_end(&w);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(dialog_explains_choice_of_nearest_replica),
	    cmocka_unit_test(distance_is_relative_to_master_not_redoubt),
	    cmocka_unit_test(latency_spikes_do_not_affect_choice),
	    cmocka_unit_test(nearer_replica_with_aof_error_is_not_chosen),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
