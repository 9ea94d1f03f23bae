/*
 * Replays a TAKEOVER on real servers. It restores the majority, which elects the second master at
 * once. The cluster then stays down for some more seconds.
 */
#include "config.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "actions/action/action.h"
#include "analysis/status_line/headline.h"
#include "tests/unit/helpers/recorded.h"

#define FRAME_MS 100
/* The peers' reports date a failure only to the second. */
#define JITTER_MS 1000

static struct replay open_takeover(void)
{
	const char *directory = getenv("REDOUBT_SRCDIR");
	char path[1024];

	snprintf(path, sizeof(path), "%s/tests/golden/pages/takeover.rec",
		 directory ? directory : ".");
	return replay_open(path);
}

/* Advances to the next frame in which the cluster is down. Returns NULL at the end. */
static const struct deployment *next_frame(struct replay *r, int64_t *now_ms)
{
	while ((*now_ms += FRAME_MS) < player_end_ms(r->p)) {
		advance(r, *now_ms, 0);
		FOR_EACH_DEPLOYMENT(d, r->m)
			if (d->cluster && d->cluster->down)
				return d;
	}
	return NULL;
}

static void outage_does_not_become_younger(void **state)
{
	struct replay r = open_takeover();
	int64_t now_ms = player_begin_ms(r.p), previous_ms = 0;
	const struct deployment *d;
	struct verdict v;
	struct headline h;

	(void)state;
	while ((d = next_frame(&r, &now_ms))) {
		health_deployment(r.m, d, now_ms, &v);
		headline_of_screen(r.m, d, &v, NULL, now_ms, &h);
		if (previous_ms != 0)
			assert_in_range(h.since_ms, 1, previous_ms + JITTER_MS);
		previous_ms = h.since_ms;
	}
	assert_int_not_equal(previous_ms, 0);
	replay_close(&r);
}

static void result_names_the_step_that_ends_the_outage(void **state)
{
	struct replay r = open_takeover();
	struct action *a = calloc(1, sizeof(*a));
	int64_t now_ms = player_begin_ms(r.p);
	const struct deployment *d;
	char text[SENTENCE_BYTES];
	int waits = 0;

	(void)state;
	a->kind = &action_failover;
	a->stage = ACTION_VERIFIED;
	while ((d = next_frame(&r, &now_ms)))
		FOR_EACH_NODE(n, r.m, d->id) {
			a->on.group_id = n->group_id;
			if (n->addr.port != 6380 || !node_says_master(n) || !node_has_slots(n) ||
			    !action_leaves_outage(a, r.m, now_ms, text))
				continue;
			assert_null(strstr(text, "power, then check"));
			waits += strstr(text, "for the cluster to serve clients") != NULL;
		}
	assert_true(waits >= 2000 / FRAME_MS);
	free(a);
	replay_close(&r);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(outage_does_not_become_younger),
	    cmocka_unit_test(result_names_the_step_that_ends_the_outage),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
