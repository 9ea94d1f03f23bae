/* Fault domains: which addresses a zone has, and what is lost with each zone and host. */
#include "config.h"

#include "base/address_pattern.h"
#include "config/zones.h"
#include "tests/unit/helpers/findings.h"
#include "features/maintenance/fault_domains.h"
#include "tests/unit/helpers/places.h"

/* --- patterns ---------------------------------------------------------------------------------- */

static void zone_patterns_match_cidr_and_wildcards(void **state)
{
	static const struct {
		const char *pattern, *host;
		bool matches;
	} rows[] = {
	    {"10.1.0.0/16", "10.1.200.3", true},
	    {"10.1.0.0/16", "10.2.0.3", false},
	    {"10.1.7.9/16", "10.1.0.1", true}, /* host bits are ignored */
	    {"10.1.2.128/25", "10.1.2.127", false},
	    {"10.1.2.128/25", "10.1.2.255", true},
	    {"0.0.0.0/0", "10.1.2.3", true},
	    {"10.1.2.3/32", "10.1.2.3", true},
	    {"fd00:1::/32", "fd00:1:2::3", true},
	    {"fd00:1::/32", "fd00:2::3", false},
	    {"10.1.0.0/16", "fd00:1::", false},
	    {"10.1.0.0/16", "db-1.example.com", false},
	    {"10.1.*", "10.1.2.3", true},
	    {"10.1.*", "10.10.2.3", false},
	    {"10.1.2.3", "10.1.2.3", true},
	    {"10.1.2.3", "10.1.2.30", false},
	    {"db-?.*.example.com", "DB-1.eu.example.com", true},
	    {"*.eu.*.com", "a.eu.us.eu.b.com", true},
	    {"*.eu", "db.eu.org", false},
	};

	(void)state;
	for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
		assert_true(address_pattern_is_valid(rows[i].pattern));
		if (address_pattern_matches(rows[i].pattern, rows[i].host) != rows[i].matches)
			fail_msg("%s and %s", rows[i].pattern, rows[i].host);
	}
}

static void invalid_zone_definitions_are_rejected(void **state)
{
	static const char *const bad[] = {"",
					  "a",
					  "=10.1.*",
					  "a=",
					  "a= ,",
					  "a=10.1.0.0/33",
					  "a=10.1.0/16",
					  "a=fd00::/129",
					  "a=db/8",
					  "a=b=10.1.*",
					  "a=10.1.2.3:6379\033"};

	(void)state;
	for (size_t i = 0; i < sizeof(bad) / sizeof(bad[0]); i++) {
		struct zones z = {.items = NULL};
		struct buf err = BUF_INIT;

		if (zones_add(&z, bad[i], &err) || err.len == 0)
			fail_msg("%s is taken", bad[i]);
		buf_free(&err);
		zones_done(&z);
	}
}

/* --- impact of losing a zone or host ---------------------------------------------------------- */

static void add_zone(struct world *w, const char *value)
{
	struct zones z = {.items = NULL};
	struct buf err = BUF_INIT;

	assert_true(zones_add(&z, value, &err));
	for (size_t i = 0; i < z.count; i++)
		model_add_zone(w->m, &z.items[i]);
	zones_done(&z);
	buf_free(&err);
}

static void assert_loss_impact(const struct world *w, const char *name, enum health loss,
			       const char *text)
{
	struct fault_domain *all;
	size_t count = fault_domains_of(w->m, only_deployment(w), w->now, &all), i = 0;

	while (i < count && strcmp(all[i].name, name) != 0)
		i++;
	if (i == count)
		fail_msg("%s is not there", name);
	assert_has(fault_domain_impact(&all[i]), text);
	assert_int_equal(all[i].loss, loss);
	domains_free(all, count);
}

static void losing_zone_with_sentinel_majority_is_critical(void **state)
{
	static const struct places spread = {{A, B, C}, B, {A, C}};
	struct world w = sentinel_group_at(&spread);

	(void)state;
	assert_loss_impact(&w, A, HEALTH_OK, "service continues without it");
	assert_loss_impact(&w, B, HEALTH_OK, "its masters fail over");
	assert_no_finding(&w, "sentinels-one-zone");
	assert_no_finding(&w, "zone-missing");
	add_zone(&w, "east = 10.0.0.1, 10.0.0.2");
	assert_finding(&w, "zone-missing", "none of the zones");
	add_zone(&w, "west = 10.0.0.3/32");
	assert_no_finding(&w, "zone-missing");
	assert_finding(&w, "sentinels-one-zone",
		       "2 of 3 Sentinels are in zone east, where the master is");
	assert_no_finding(&w, "replicas-one-zone");
	assert_loss_impact(&w, "east", HEALTH_CRITICAL,
			   "no automatic failover of mymaster: 1 of 3 Sentinels left, 2 needed");
	assert_loss_impact(&w, "west", HEALTH_OK, "service continues without it");
	world_end(&w);
}

static void losing_master_host_without_quorum_is_critical(void **state)
{
	static const struct places p = {{A, A, C}, B, {A, C}};
	struct world w = sentinel_group_at(&p);

	(void)state;
	assert_loss_impact(&w, B, HEALTH_OK, "its masters fail over");
	link_state(&w, id_in(&w, A, 26001), LINK_FAILED, "closed");
	link_state(&w, id_in(&w, A, 26002), LINK_FAILED, "closed");
	assert_loss_impact(&w, B, HEALTH_CRITICAL,
			   "no automatic failover of mymaster: 1 of 3 Sentinels left");
	world_end(&w);
}

static void three_balanced_zones_cause_no_finding(void **state)
{
	static const struct places spread = {{A, B, C}, B, {A, C}};
	struct world w = sentinel_group_at(&spread);

	(void)state;
	add_zone(&w, "a = " A);
	add_zone(&w, "b = " B);
	add_zone(&w, "c = " C);
	for (const char *const *id =
		 (const char *const[]){"sentinels-one-zone", "replicas-one-zone",
				       "masters-one-zone", "zone-missing", NULL};
	     *id; id++)
		assert_no_finding(&w, *id);
	/* Two Sentinels are a majority, but not a quorum of three. */
	for (size_t i = 0; i < 3; i++)
		only_deployment(&w)->groups[0]->views[i].facts.quorum = 3;
	assert_finding(&w, "sentinels-one-zone", "1 of 3 Sentinels are in zone b");
	world_end(&w);
}

static void all_replicas_in_master_zone_are_reported(void **state)
{
	static const struct places p = {{A, B, C}, B, {A, A}};
	struct world w = sentinel_group_at(&p);

	(void)state;
	add_zone(&w, "east = 10.0.0.1 10.0.0.2");
	add_zone(&w, "west = 10.0.0.3");
	assert_finding(&w, "replicas-one-zone", "master and replicas are in zone east");
	assert_loss_impact(&w, A, HEALTH_WARNING, B ":21001 is left without a replica");
	world_end(&w);
}

static void master_majority_in_one_zone_is_reported(void **state)
{
	static const char *const hosts[6] = {A, B, C, A, B, C};
	struct world w = cluster_at(NODE(CID1, A, 7001, "myself,", "master", "-", " 0-5460")
					NODE(CID2, B, 7002, "", "master", "-", " 5461-10922")
					    NODE(CID3, C, 7003, "", "master", "-", " 10923-16383")
						NODE(CID4, A, 7004, "", "slave", CID3, "")
						    NODE(CID5, B, 7005, "", "slave", CID1, "")
							NODE(CID6, C, 7006, "", "slave", CID2, ""),
				    hosts);

	(void)state;
	assert_no_finding(&w, "masters-one-zone");
	add_zone(&w, "west = " C);
	assert_no_finding(&w, "masters-one-zone");
	add_zone(&w, "east = 10.0.0.*");
	assert_finding(&w, "masters-one-zone", "2 of 3 masters are in zone east");
	assert_loss_impact(&w, "east", HEALTH_CRITICAL,
			   "all keys would be refused: 1 of 3 masters left");
	world_end(&w);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(zone_patterns_match_cidr_and_wildcards),
	    cmocka_unit_test(invalid_zone_definitions_are_rejected),
	    cmocka_unit_test(losing_zone_with_sentinel_majority_is_critical),
	    cmocka_unit_test(losing_master_host_without_quorum_is_critical),
	    cmocka_unit_test(three_balanced_zones_cause_no_finding),
	    cmocka_unit_test(all_replicas_in_master_zone_are_reported),
	    cmocka_unit_test(master_majority_in_one_zone_is_reported),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
