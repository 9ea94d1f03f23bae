/* Short names: what they are, and that they are unique and stable. */
#include "config.h"

#include "base/host_name.h"
#include "base/short_hosts.h"
#include "io/recording/keyframe.h"
#include "model/action/sheet.h"
#include "model/inventory/node_labels.h"
#include "tests/unit/helpers/named_hosts.h"

static const char *name_at(const struct world *w, const char *host, int port)
{
	return node_short_name(w->m, model_node(w->m, id_of(w, host, port)));
}

static void hosts_are_cut_at_natural_boundaries(void **state)
{
	static const char *const cases[][4] = {
	    {"sessions-redis-node-0.headless.svc", "sessions-redis-node-1.headless.svc", "node-0",
	     "node-1"},
	    {"shop-redis-master-0.svc", "shop-redis-replicas-0.svc", "master-0", "replicas-0"},
	    {"shop-redis-node-0.svc.blue", "shop-redis-node-0.svc.green", "node-0.blue",
	     "node-0.green"},
	    {"ip-10-0-3-17.ec2.internal", "ip-10-0-113-201.ec2.internal", "ip-10-0-3-17",
	     "ip-10-0-113-201"},
	    {"redis-eu-prod-01.corp", "redis-us-prod-02.corp", "eu-prod-01", "us-prod-02"},
	    {"redis.eu.example.com", "redis.us.example.com", "redis.eu", "redis.us"},
	    {"shop-redis-master", "shop-redis-replica", "redis-master", "redis-replica"},
	    {"10.0.3.17", "db1.example.com", "10.0.3.17", "db1"},
	    {"2001:db8:77:11::104", "fd00::2", "*:11::104", "fd00::2"},
	    {"/var/run/redis/a.sock", "/tmp/b.sock", "*/redis/a.sock", "/tmp/b.sock"},
	};
	struct arena texts = {0};
	const char *names[2];

	(void)state;
	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		short_hosts(cases[i], 2, 2, &texts, names);
		assert_string_equal(names[0], cases[i][2]);
		assert_string_equal(names[1], cases[i][3]);
	}
	arena_clear(&texts);
}

static void arbitrary_hosts_get_unique_names(void **state)
{
	static const char alphabet[] = "aaab01--..:/#*_";
	char hosts[HOSTS_MAX][ENDPOINT_HOST_BYTES];
	const char *list[HOSTS_MAX], *names[HOSTS_MAX];
	struct arena texts = {0};
	uint32_t seed = 1;

	(void)state;
	for (unsigned round = 0; round < 2000; round++) {
		for (unsigned i = 0, len = 0; i < HOSTS_MAX; i++) {
			len += 1 + random_below(&seed, 1 + round % 31);
			for (unsigned k = 0; k < len; k++)
				hosts[i][k] = alphabet[random_below(&seed, 1 + round % 15)];
			hosts[i][len] = '\0';
			list[i] = hosts[i];
		}
		short_hosts(list, HOSTS_MAX, round % (HOSTS_MAX + 1), &texts, names);
		for (size_t i = 0; i < HOSTS_MAX; i++) {
			assert_in_range(strlen(names[i]), 1, SHORT_HOST_MAX + 2);
			for (size_t k = 0; k < i; k++)
				assert_string_not_equal(names[i], names[k]);
		}
		arena_clear(&texts);
	}
}

static void only_loopback_is_named_by_its_port(void **state)
{
	struct world w = world_new();

	(void)state;
	target_host(&w, "db1.example.com", 26379);
	target_host(&w, "127.0.0.1", 26379);
	assert_string_equal(name_at(&w, "db1.example.com", 26379), "db1:26379");
	assert_string_equal(name_at(&w, "127.0.0.1", 26379), "26379");
	world_end(&w);
}

static void commands_and_other_addresses_stay_whole(void **state)
{
	struct world w = world_on_hosts(&(struct host_set){{"a.corp", "b.corp", "c.corp"}});
	char text[] =
	    "a.corp:6379: b.corp:26379, xa.corp:6379 a.corp:63791 --cluster fix a.corp:6379";

	(void)state;
	short_names_apply(&(struct short_names){w.m, only_deployment(&w)->id}, text, sizeof(text));
	assert_string_equal(text,
			    "a: b:26379, xa.corp:6379 a.corp:63791 --cluster fix a.corp:6379");
	snprintf(text, sizeof(text), "host a.corp is down: REPLICAOF b.corp 6379");
	short_names_apply(&(struct short_names){w.m, only_deployment(&w)->id}, text, sizeof(text));
	assert_string_equal(text, "host a is down: REPLICAOF b.corp 6379");
	world_end(&w);
}

static void reload(struct world *w)
{
	struct buf bytes = BUF_INIT, err = BUF_INIT;

	model_save(w->m, &bytes);
	model_free(w->m);
	w->m = model_load(bytes.data, bytes.len, &err);
	assert_non_null(w->m);
	buf_free(&bytes);
}

/* Compares the names of the first `count` data nodes with those seen before, or stores them. */
static void check_names(const struct world *w, const struct host_set *h, int count,
			struct host_set *seen)
{
	char name[ENDPOINT_TEXT_BYTES];

	for (int i = 0; i < count; i++) {
		struct endpoint addr = at_host(h->names[i], 6379);

		short_names_apply(&(struct short_names){w->m, only_deployment(w)->id},
				  endpoint_format(&addr, name), sizeof(name));
		if (!seen->names[i][0])
			text_format(seen->names[i], sizeof(seen->names[i]), "%s", name);
		assert_string_equal(name, seen->names[i]);
		for (int k = 0; k < i; k++)
			assert_string_not_equal(name, seen->names[k]);
	}
}

static void names_stay_while_members_come_and_go(void **state)
{
	uint32_t seed = 2;

	(void)state;
	for (int round = 0; round < 60; round++) {
		struct host_set h, seen = {0};

		generate_hosts(&seed, &h);
		struct world w = world_on_hosts(&h);

		link_state(&w, id_of(&w, h.names[1], 6379), LINK_FAILED, "Connection refused");
		for (int end = 3; end <= HOSTS_MAX; end++) {
			sentinel_answers_at(&w, &h, 0);
			list_hosts(&w, &h, 6379, end - 2, end);
			tick(&w, 40000);
			check_names(&w, &h, end, &seen);
		}
		assert_null(find_at(&w, h.names[1], 6379));
		reload(&w);
		list_hosts(&w, &h, 6379, 1, 3);
		check_names(&w, &h, HOSTS_MAX, &seen);
		world_end(&w);
	}
}

static void names_that_spell_the_address_are_useless(void **state)
{
	static const struct {
		const char *name, *address;
		bool is_useful;
	} cases[] = {
	    {"redis-1", "10.0.3.1", true},
	    {"db17.dc3.example.com", "10.0.3.17", true},
	    {"ip-10-0-3-170.internal", "10.0.3.17", true},
	    {"redis-1.example.com", "2001:db8::1", true},
	    {"ip-10-0-3-17.ec2.internal", "10.0.3.17", false},
	    {"10-0-3-17.redis.shop.svc.cluster.local", "10.0.3.17", false},
	    {"17.3.0.10.bc.example.com", "10.0.3.17", false},
	    {"static010-000-003-017.example.net", "10.0.3.17", false},
	    {"host010000003017", "10.0.3.17", false},
	    {"ip-0A000311", "10.0.3.17", false},
	    {"2001-db8--17.redis.svc", "2001:db8::17", false},
	    {"2001-0db8-0000-0000-0000-0000-0000-0017.example.net", "2001:db8::17", false},
	    {"localhost.localdomain", "10.0.3.17", false},
	    {"10.0.3.18", "10.0.3.17", false},
	    {"db1\x1b[2J", "10.0.3.17", false},
	    {"--yes", "10.0.3.17", false},
	    {"", "10.0.3.17", false},
	};

	(void)state;
	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++)
		if (host_name_is_useful(cases[i].name, cases[i].address) != cases[i].is_useful)
			fail_msg("%s at %s", cases[i].name, cases[i].address);
}

static void name_host(struct world *w, const char *host, const char *name)
{
	apply_local_facts(w, ASK_HOST_NAME, id_of(w, host, 6379),
			  (union local_facts){.host_name = name});
}

static void host_names_replace_addresses(void **state)
{
	const struct host_set h = {{"10.0.0.1", "2001:db8::2", "10.0.0.3"}};
	struct world w = world_on_hosts(&h);
	const struct node *n = find_at(&w, h.names[1], 6379);
	static struct sheet s = {.confirm = "10.0.0.1:6379"};
	char text[SENTENCE_BYTES] = "10.0.0.1:6379 on host 10.0.0.1; REPLICAOF 10.0.0.1 6379";

	(void)state;
	name_host(&w, h.names[0], "db1.example.com");
	name_host(&w, h.names[1], "db2.example.com");
	short_names_apply(&(struct short_names){w.m, n->deployment_id}, text, sizeof(text));
	assert_string_equal(text, "db1 on host db1; REPLICAOF 10.0.0.1 6379");
	assert_ptr_equal(node_by_name_or_address(w.m, n->deployment_id, "db2:6379", 0), n);
	assert_ptr_equal(node_by_name_or_address(w.m, n->deployment_id, "db2.example.com", 6379),
			 n);
	assert_string_equal(node_host(n), h.names[1]);
	sheet_shorten_confirmation(&s, w.m, n->deployment_id);
	assert_true(sheet_accepts(&s, "db1") && sheet_accepts(&s, "10.0.0.1:6379"));
	reload(&w);
	assert_string_equal(name_at(&w, h.names[0], 26379), "db1:26379");
	assert_string_equal(name_at(&w, h.names[2], 6379), "10.0.0.3");
	name_host(&w, h.names[2], "db1.example.com");
	assert_string_equal(name_at(&w, h.names[0], 6379), "10.0.0.1");
	assert_string_equal(name_at(&w, h.names[2], 6379), "10.0.0.3");
	world_end(&w);
}

static void dialog_keeps_an_address_whose_name_is_ambiguous(void **state)
{
	const struct host_set h = {{"10.0.0.1", "10.0.0.2", "10.0.0.3"}};
	struct world w = world_on_hosts(&h);
	uint32_t deployment_id = only_deployment(&w)->id;
	static const struct sheet dialog = {.summary.from = "10.0.0.1:6379 (master)"};
	static struct sheet s;

	(void)state;
	name_host(&w, h.names[0], "db1.prod.example.com");
	name_host(&w, h.names[1], "db2.prod.example.com");
	target_host(&w, "10.9.0.1", 6379);
	s = dialog;
	sheet_use_short_names(&s, w.m, deployment_id);
	assert_string_equal(s.summary.from, "db1 (master)");
	assert_int_equal(s.lines[0].kind, SHEET_ADDRESS);

	name_host(&w, "10.9.0.1", "db1.test.example.com");
	assert_string_equal(name_at(&w, "10.9.0.1", 6379), "db1");
	s = dialog;
	sheet_use_short_names(&s, w.m, deployment_id);
	assert_int_equal(s.lines[0].kind, SHEET_IDENTITY);
	assert_string_equal(s.lines[0].text, "db1 is 10.0.0.1:6379");
	world_end(&w);
}

/* The same chart in two namespaces. A drain has the host in its title, and :set only lists servers. */
static void dialog_tells_twin_deployments_apart(void **state)
{
	const struct host_set h = {
	    {"db1.prod.example.com", "db2.prod.example.com", "db3.prod.example.com"}};
	struct world w = world_on_hosts(&h);
	uint32_t deployment_id = only_deployment(&w)->id;
	static struct sheet s;

	(void)state;
	target_host(&w, "10.9.0.1", 6379);
	name_host(&w, "10.9.0.1", "db1.test.example.com");
	s = (struct sheet){.title = "Move all masters off db1.prod.example.com"};
	sheet_use_short_names(&s, w.m, deployment_id);
	assert_int_equal(s.lines[0].kind, SHEET_IDENTITY);
	assert_string_equal(s.lines[0].text, "db1 is db1.prod.example.com");

	s = (struct sheet){0};
	sheet_line_add(&s, HEALTH_WARNING, "master", "db1.prod.example.com:6379 gets 1gb");
	sheet_use_short_names(&s, w.m, deployment_id);
	assert_int_equal(s.lines[1].kind, SHEET_IDENTITY);
	assert_string_equal(s.lines[1].text, "db1 is db1.prod.example.com:6379");
	world_end(&w);
}

/* Pacemaker gives the replicas the name of a promoted server, which older texts have by address. */
static void address_keeps_its_name_when_replicas_use_the_name(void **state)
{
	(void)state;
	for (int is_own = 0; is_own <= 1; is_own++) {
		struct world w = world_new();
		uint32_t master = target_host(&w, "10.0.0.1", 6379),
			 replica = target_host(&w, "10.0.0.2", 6379);
		char text[SENTENCE_BYTES] = "10.0.0.1:6379 became master";

		link_state(&w, master, LINK_UP, NULL);
		info_master_as(&w, master, "standalone", 1, 10, "");
		name_host(&w, "10.0.0.1", is_own ? "db1.example.com" : "vip.example.com");
		link_state(&w, replica, LINK_UP, NULL);
		info_replica_as(&w, replica, "standalone", 2, "db1", 6379, 10, INFO_LINKED);
		link_state(&w, id_of(&w, "db1", 6379), LINK_UP, NULL);
		info_master_as(&w, id_of(&w, "db1", 6379), "standalone", 1, 10, "");
		assert_string_equal(model_node(w.m, master)->addr.host, "db1");
		short_names_apply(&(struct short_names){w.m, only_deployment(&w)->id}, text,
				  sizeof(text));
		assert_string_equal(text,
				    is_own ? "db1 became master" : "10.0.0.1:6379 became master");
		world_end(&w);
	}
}

static void given_names_win_over_host_names(void **state)
{
	const struct host_set h = {{"db1.eu.example.com", "10.0.0.2", "10.0.0.3"}};
	struct world w = world_on_hosts(&h);

	(void)state;
	name_host(&w, h.names[1], "db1.us.example.com");
	assert_string_equal(name_at(&w, h.names[0], 6379), "db1");
	assert_string_equal(name_at(&w, h.names[1], 6379), "10.0.0.2");
	name_host(&w, h.names[1], "db2");
	name_host(&w, h.names[2], "db3");
	apply_local_facts(&w, ASK_LABEL, id_of(&w, h.names[1], 6379),
			  (union local_facts){.label = {"name", "db3"}});
	assert_string_equal(name_at(&w, h.names[1], 6379), "db3");
	assert_string_equal(name_at(&w, h.names[2], 6379), "10.0.0.3");
	world_end(&w);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(hosts_are_cut_at_natural_boundaries),
	    cmocka_unit_test(arbitrary_hosts_get_unique_names),
	    cmocka_unit_test(only_loopback_is_named_by_its_port),
	    cmocka_unit_test(commands_and_other_addresses_stay_whole),
	    cmocka_unit_test(names_stay_while_members_come_and_go),
	    cmocka_unit_test(names_that_spell_the_address_are_useless),
	    cmocka_unit_test(host_names_replace_addresses),
	    cmocka_unit_test(dialog_keeps_an_address_whose_name_is_ambiguous),
	    cmocka_unit_test(dialog_tells_twin_deployments_apart),
	    cmocka_unit_test(address_keeps_its_name_when_replicas_use_the_name),
	    cmocka_unit_test(given_names_win_over_host_names),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
