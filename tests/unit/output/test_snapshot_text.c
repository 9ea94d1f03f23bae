/* The text of --once for recorded outages: its order, each fact once, and its width. */
#include "config.h"

#include <stdlib.h>
#include <string.h>

#include "base/text.h"
#include "output/output.h"
#include "tests/unit/helpers/recorded.h"

/* Returns the snapshot at the end of a golden recording; valid until the next call. */
static const char *snapshot_of(const char *name, int columns)
{
	static char text[16384];
	const char *directory = getenv("REDOUBT_SRCDIR");
	struct buf out = BUF_INIT;

	text_format(text, sizeof(text), "%s/tests/golden/%s.rec", directory ? directory : ".",
		    name);
	struct replay r = replay_open(text);

	replay_seek(&r, player_end_ms(r.p));
	assert_true(advance(&r, player_end_ms(r.p), 0));
	output_snapshot_text(r.m, player_end_ms(r.p), WALL, NULL, columns, &out);
	text_format(text, sizeof(text), "%s", buf_str(&out));
	buf_free(&out);
	replay_close(&r);
	return text;
}

/* Each phrase occurs exactly once, and in this order. */
static void assert_reads(const char *text, const char *const *phrases)
{
	for (const char *previous = text; *phrases; phrases++) {
		const char *at = strstr(text, *phrases);

		if (!at || at < previous || strstr(at + 1, *phrases))
			fail_msg("\"%s\" is missing, misplaced or repeated:\n%s", *phrases, text);
		previous = at;
	}
}

#define READS(text, ...) assert_reads(text, (const char *const[]){__VA_ARGS__, NULL})

static void outage_reads_impact_cause_plan_servers(void **state)
{
	(void)state;
	READS(snapshot_of("drills", 0), "Z  critical\n\nmymaster  sentinel  critical\n",
	      " impact     NO MASTER", "writes fail (10 s)", "\n cause ", "are down (",
	      "\n to do      1. promote", "\n caution ", "\n\n server ", "had 1 key", "7.0.15",
	      "CKQUORUM");
	READS(snapshot_of("shard", 0), " impact     CLUSTER DOWN", "\n cause ", "\n to do ",
	      "\n\n server ");
}

static void warning_starts_with_the_effect_on_clients(void **state)
{
	(void)state;
	READS(snapshot_of("operator", 0),
	      " impact     clients can write\n cause      replica cache-1", "7 s",
	      "Connection refused");
	READS(snapshot_of("open-slot", 0), "half-open", ":close-slot");
	READS(snapshot_of("endpoint", 0), "leads to replica");
	READS(snapshot_of("slow", 0), "KEYS from", "short of CPU");
}

static void healthy_deployment_has_a_status(void **state)
{
	(void)state;
	READS(snapshot_of("heat", 0),
	      "  cluster  ok\n status     clients can write; all keys are served by 3 masters\n\n");
	READS(snapshot_of("cluster-crash", 0), "RECOVERED  clients can write",
	      "as master after 8.7 s");
}

static void dead_master_has_one_age_and_is_no_replica(void **state)
{
	(void)state;
	READS(snapshot_of("hosts/kubernetes", 0), "15 s", "1 old master, 1 Sentinel)",
	      "old master  down");
	READS(snapshot_of("hosts/ipv4", 0), "14 s", "1 old master, 1 replica)");
}

static void only_commands_exceed_the_terminal(void **state)
{
	const char *text = snapshot_of("hosts/kubernetes", 80);

	(void)state;
	READS(text, "start node-0 as a replica of node-1, and start Sentinel",
	      " || ls -d appendonly*; trap - EXIT' backup\n",
	      "add: --replicaof "
	      "sessions-redis-node-1.sessions-redis-headless.payments.svc.cluster.local 6379\n");
	for (; *text; text += strcspn(text, "\n") + 1)
		if (strncmp(text + strspn(text, " "), "add: ", 5) != 0 &&
		    strncmp(text + strspn(text, " "), "sh -ec ", 7) != 0)
			assert_in_range(strcspn(text, "\n"), 0, 80);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(outage_reads_impact_cause_plan_servers),
	    cmocka_unit_test(warning_starts_with_the_effect_on_clients),
	    cmocka_unit_test(healthy_deployment_has_a_status),
	    cmocka_unit_test(dead_master_has_one_age_and_is_no_replica),
	    cmocka_unit_test(only_commands_exceed_the_terminal),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
