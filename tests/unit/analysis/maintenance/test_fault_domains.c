/* Fault domains: which addresses a zone has, and what is lost with each zone and host. */
#include "config.h"

#include "base/address_pattern.h"
#include "config/zones.h"
#include "tests/unit/helpers/findings.h"
#include "analysis/maintenance/fault_domains.h"
#include "tests/unit/helpers/places.h"

/* --- patterns ---------------------------------------------------------------------------------- */

static void addresses_as_people_type_them(void **state)
{
	static const struct {
		const char *pattern, *host;
		bool matches;
	} rows[] = {
	    {"10.1.0.0/16", "10.1.200.3", true},
	    {"10.1.0.0/16", "10.2.0.3", false},
	    {"10.1.7.9/16", "10.1.0.1", true}, /* an address of it will do */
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

static void what_no_zone_can_be(void **state)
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

/* --- what is lost ------------------------------------------------------------------------------ */

static void zone(struct world *w, const char *value)
{
	struct zones z = {.items = NULL};
	struct buf err = BUF_INIT;

	assert_true(zones_add(&z, value, &err));
	for (size_t i = 0; i < z.count; i++)
		model_add_zone(w->m, &z.items[i]);
	zones_done(&z);
	buf_free(&err);
}

static void lost_with(const struct world *w, const char *name, enum health loss, const char *text)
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

static void a_set_on_three_hosts(void **state)
{
	static const struct places spread = {{A, B, C}, B, {A, C}};
	struct world w = set_at(&spread);

	(void)state;
	lost_with(&w, A, HEALTH_OK, "service continues without it");
	lost_with(&w, B, HEALTH_OK, "its masters fail over");
	is_quiet(&w, "sentinels-one-zone");
	is_quiet(&w, "zone-missing");
	zone(&w, "east = 10.0.0.1, 10.0.0.2");
	says(&w, "zone-missing", "none of the zones");
	zone(&w, "west = 10.0.0.3/32");
	is_quiet(&w, "zone-missing");
	says(&w, "sentinels-one-zone", "2 of 3 Sentinels are in zone east, where the master is");
	is_quiet(&w, "replicas-one-zone");
	lost_with(&w, "east", HEALTH_CRITICAL,
		  "no automatic failover of mymaster: 1 of 3 Sentinels left, 2 needed");
	lost_with(&w, "west", HEALTH_OK, "service continues without it");
	world_end(&w);
}

static void a_master_needs_the_sentinels_elsewhere(void **state)
{
	static const struct places p = {{A, A, C}, B, {A, C}};
	struct world w = set_at(&p);

	(void)state;
	lost_with(&w, B, HEALTH_OK, "its masters fail over");
	link_state(&w, id_in(&w, A, 26001), LINK_FAILED, "closed");
	link_state(&w, id_in(&w, A, 26002), LINK_FAILED, "closed");
	lost_with(&w, B, HEALTH_CRITICAL,
		  "no automatic failover of mymaster: 1 of 3 Sentinels left");
	world_end(&w);
}

static void zones_that_bear_each_loss(void **state)
{
	static const struct places spread = {{A, B, C}, B, {A, C}};
	struct world w = set_at(&spread);

	(void)state;
	zone(&w, "a = " A);
	zone(&w, "b = " B);
	zone(&w, "c = " C);
	for (const char *const *id =
		 (const char *const[]){"sentinels-one-zone", "replicas-one-zone",
				       "masters-one-zone", "zone-missing", NULL};
	     *id; id++)
		is_quiet(&w, *id);
	world_end(&w);
}

static void all_replicas_with_their_master(void **state)
{
	static const struct places p = {{A, B, C}, B, {A, A}};
	struct world w = set_at(&p);

	(void)state;
	zone(&w, "east = 10.0.0.1 10.0.0.2");
	zone(&w, "west = 10.0.0.3");
	says(&w, "replicas-one-zone", "master and replicas are in zone east");
	lost_with(&w, A, HEALTH_WARNING, B ":21001 has the only copy meanwhile");
	world_end(&w);
}

static void most_masters_in_one_zone(void **state)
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
	is_quiet(&w, "masters-one-zone");
	zone(&w, "west = " C);
	is_quiet(&w, "masters-one-zone");
	zone(&w, "east = 10.0.0.*");
	says(&w, "masters-one-zone", "2 of 3 masters are in zone east");
	lost_with(&w, "east", HEALTH_CRITICAL, "all keys would be refused: 1 of 3 masters left");
	world_end(&w);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(addresses_as_people_type_them),
	    cmocka_unit_test(what_no_zone_can_be),
	    cmocka_unit_test(a_set_on_three_hosts),
	    cmocka_unit_test(a_master_needs_the_sentinels_elsewhere),
	    cmocka_unit_test(zones_that_bear_each_loss),
	    cmocka_unit_test(all_replicas_with_their_master),
	    cmocka_unit_test(most_masters_in_one_zone),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
