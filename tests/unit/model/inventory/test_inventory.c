/* The nodes file, and what its labels change. */
#include "config.h"

#include "analysis/host/host.h"
#include "model/inventory/apply_labels.h"
#include "analysis/inventory/label_changes.h"
#include "analysis/host/zone.h"
#include "tests/unit/helpers/findings.h"

static void set_label(void *w, uint32_t node_id, enum node_label label, const char *value)
{
	apply_local_facts(w, ASK_LABEL, node_id,
			  (union local_facts){.label = {node_label_key(label), value}});
}

static void load(struct world *w, const char *text)
{
	struct inventory file = {.entries = NULL}, config = {.entries = NULL};
	struct buf err = BUF_INIT;

	assert_true(inventory_parse(&file, text, strlen(text), &err));
	label_changes_find(w->m, &(struct label_sources){0, &file, &config}, set_label, w);
	inventory_done(&file);
}

static void assert_displayed(const struct world *w, const char *text, size_t size,
			     const char *wanted)
{
	char out[200];

	snprintf(out, sizeof(out), "%s", text);
	node_names_apply(w->m, only_deployment(w)->id, out, size);
	assert_string_equal(out, wanted);
}

static void nodes_file_accepts_bom_crlf_quotes_and_comments(void **state)
{
	static const char text[] = "\xef\xbb\xbf# pods\r\n\r\n\t[fd00::1]:1, Pod.svc.*:1  Name = "
				   "\"a\", zone='eu 1' # b\r\ndb host=w\r\nWarning='a b'";
	struct inventory inv = {.entries = NULL};
	struct buf err = BUF_INIT;

	(void)state;
	assert_true(inventory_parse(&inv, text, strlen(text), &err));
	assert_string_equal(inventory_find(&inv, "fd00::1", 1)->labels[NODE_NAME], "a");
	assert_string_equal(inventory_find(&inv, "pod.svc.ns.local", 1)->labels[NODE_ZONE], "eu 1");
	assert_string_equal(inventory_find(&inv, "DB", 0)->labels[NODE_HOST], "w");
	assert_string_equal(inv.warning, "a b");
	assert_null(inventory_find(&inv, "pod.svc2.ns", 1));
	assert_null(inventory_find(&inv, "db.example", 0));
	inventory_done(&inv);
}

#define NO_BREAK "\xc2\xa0"

static void no_break_spaces_separate_words(void **state)
{
	static const char text[] = NO_BREAK "h:1" NO_BREAK "name=n" NO_BREAK "zone=z" NO_BREAK "\n";
	struct inventory inv = {.entries = NULL};
	struct buf err = BUF_INIT;

	(void)state;
	assert_true(inventory_parse(&inv, text, strlen(text), &err));
	assert_string_equal(inventory_find(&inv, "h", 1)->labels[NODE_NAME], "n");
	assert_string_equal(inventory_find(&inv, "h", 1)->labels[NODE_ZONE], "z");
	inventory_done(&inv);
}

static void invalid_lines_are_rejected_with_reason(void **state)
{
	static const char *const cases[][2] = {
	    {"a:1 cache-1", "line 1: must be ADDRESS"},
	    {"a name=x\nA name=y", "line 2: an address is listed twice"},
	    {"a secret=x", "unknown key"},
	    {"a host= zone=b", "no value"},
	    {"a name=\"x", "quote"},
	    {"warning=\"secret", "quote"},
	    {"a name=x:1", "a name has"},
	    {"a name=\033[2J", "control character"},
	    {"redis://:secret@a:1 name=x", "HOST:PORT"},
	    {"a target=yes", "HOST:PORT"},
	};

	(void)state;
	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		struct inventory inv = {.entries = NULL};
		struct buf err = BUF_INIT;

		assert_false(inventory_parse(&inv, cases[i][0], strlen(cases[i][0]), &err));
		assert_has(buf_str(&err), cases[i][1]);
		assert_null(strstr(buf_str(&err), "secret"));
		inventory_done(&inv);
		buf_free(&err);
	}
}

static void names_replace_whole_addresses(void **state)
{
	struct world w = sentinel_world();

	(void)state;
	load(&w, "127.0.0.1:21001 name=a\n127.0.0.1:21002 name=longer-than-its-address");
	assert_displayed(&w, "127.0.0.1:21001: down (127.0.0.1:21002).", 200,
			 "a: down (longer-than-its-address).");
	assert_displayed(&w, "127.0.0.1:21002", 20, "127.0.0.1:21002");
	assert_displayed(&w, "127.0.0.1:2100 x127.0.0.1:21001", 200,
			 "127.0.0.1:2100 x127.0.0.1:21001");
	assert_displayed(&w, "redis-cli --cluster fix 127.0.0.1:21001; 127.0.0.1:21001", 200,
			 "redis-cli --cluster fix 127.0.0.1:21001; a");
	load(&w, "127.0.0.1 name=db");
	assert_displayed(&w, "127.0.0.1:21001", 200, "db:21001");
	assert_null(node_by_name_or_address(w.m, only_deployment(&w)->id, "db", 6379));
	load(&w, "");
	assert_null(node_label(node_at(&w, 21001), NODE_NAME));
	world_end(&w);
}

static void a_replaced_node_is_marked(void **state)
{
	struct world w = sentinel_world();

	(void)state;
	load(&w, "127.0.0.1:21002 name=a");
	link_lost(&w, 21002);
	load(&w, "");
	assert_displayed(&w, "127.0.0.1:21002", 200, "a");
	for (int i = 0; i < 2; i++)
		load(&w, "127.0.0.1:21003 name=a");
	assert_displayed(&w, "127.0.0.1:21002 127.0.0.1:21003", 200, "a(old) a");
	world_end(&w);
}

static void view_of_replaced_sentinel_is_ignored(void **state)
{
	struct world w = sentinel_world();

	(void)state;
	masters(&w, 26003, 21001, 5, 0);
	link_lost(&w, 26003);
	for (int i = 0; i < 60; i++) {
		masters(&w, 26001, 21002, 0, 0);
		masters(&w, 26002, 21002, 0, 0);
		peers(&w, 26001, 26002, 26004);
		tick(&w, 1000);
	}
	assert_int_equal(master_port(&w, only_deployment(&w)->groups[0]), 21002);
	world_end(&w);
}

static void host_labels_override_addresses(void **state)
{
	struct world w = sentinel_world();
	struct host h;

	(void)state;
	load(&w, "127.0.0.1 host=w2\n127.0.0.1:21001 127.0.0.1:21002 127.0.0.1:21003 host=w1");
	assert_no_finding(&w, "one-host");
	assert_finding(&w, "replicas-with-master", "one host");
	assert_true(host_by_name(w.m, "W1", &h));
	assert_int_equal(h.count, 3);
	host_free(&h);
	load(&w, "127.0.0.1:21002 host=w1");
	assert_true(host_of(w.m, node_at(&w, 21001), &h));
	assert_int_equal(h.count, node_count(&w));
	host_free(&h);
	world_end(&w);
}

static void zone_label_overrides_valkey_availability_zone(void **state)
{
	struct world w = sentinel_world();

	(void)state;
	infof(&w, id_at(&w, 21001), INFO_HEAD "role:master\r\navailability_zone:eu-1a\r\n",
	      "standalone", 21001);
	assert_string_equal(zone_of(w.m, node_at(&w, 21001)), "eu-1a");
	load(&w, "127.0.0.1 zone=rack-1");
	assert_finding(&w, "one-host", "one host");
	assert_string_equal(zone_of(w.m, node_at(&w, 21001)), "rack-1");
	world_end(&w);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(nodes_file_accepts_bom_crlf_quotes_and_comments),
	    cmocka_unit_test(no_break_spaces_separate_words),
	    cmocka_unit_test(invalid_lines_are_rejected_with_reason),
	    cmocka_unit_test(names_replace_whole_addresses),
	    cmocka_unit_test(a_replaced_node_is_marked),
	    cmocka_unit_test(view_of_replaced_sentinel_is_ignored),
	    cmocka_unit_test(host_labels_override_addresses),
	    cmocka_unit_test(zone_label_overrides_valkey_availability_zone),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
