/* The model's caches and indexes give the same results as a search without them. */
#include "tests/unit/helpers/told.h"

#include "model/store.h"

#define ADDRESSES 12
#define STEPS     4000
#define SEEDS     8

static uint32_t next_number(uint32_t *seed, uint32_t limit)
{
	*seed = *seed * 1664525U + 1013904223U;
	return (*seed >> 16) % limit;
}

static struct endpoint address_number(uint32_t i)
{
	struct endpoint addr = {.port = (uint16_t)(6379 + i % 3)};

	snprintf(addr.host, sizeof(addr.host), "redis-%u.example.com", i / 3);
	return addr;
}

static struct node *any_member(struct model *m, const struct deployment *d, uint32_t *seed)
{
	return member_at(m, d, next_number(seed, (uint32_t)d->member_count));
}

static void change_keys(struct model *m, const struct deployment *d, uint32_t *seed)
{
	struct endpoint addr = address_number(next_number(seed, ADDRESSES));
	char text[ENDPOINT_TEXT_BYTES];

	m->scope = d->profile;
	endpoint_format(&addr, text);
	switch (d->member_count < 3 ? 0 : next_number(seed, 6)) {
	case 0:
		node_new(m, d->id, &addr);
		break;
	case 1:
		node_add_key(m, any_member(m, d, seed), "", text);
		break;
	case 2:
		node_drop_key(m, any_member(m, d, seed), "", text);
		break;
	case 3:
		any_member(m, d, seed)->addr = addr;
		break;
	case 4:
		node_merge(m, member_at(m, d, 0), any_member(m, d, seed));
		break;
	default:
		node_remove(m, any_member(m, d, seed));
	}
}

/* Returns how many addresses lead to a node. node_by_key has no cache. */
static int compare_lookups(struct model *m, const struct deployment *d)
{
	int found = 0;

	m->scope = d->profile;
	for (uint32_t i = 0; i < ADDRESSES; i++) {
		struct endpoint addr = address_number(i);
		char text[ENDPOINT_TEXT_BYTES];
		const struct node *expected = node_by_key(m, "", endpoint_format(&addr, text));

		assert_ptr_equal(node_by_addr(m, &addr), expected);
		assert_ptr_equal(model_find_node(m, d->id, &addr), expected);
		assert_true(!expected || (!expected->gone && expected->deployment_id == d->id));
		found += expected != NULL;
	}
	return found;
}

static void cached_address_follows_its_key_in_each_network(void **state)
{
	(void)state;
	for (uint32_t run = 1; run <= SEEDS; run++) {
		struct model *m = model_new(100);
		struct deployment *networks[] = {deployment_new(m), deployment_new(m)};
		uint32_t seed = run;
		int found = 0;

		networks[1]->profile = 1;
		for (int step = 0; step < STEPS; step++) {
			change_keys(m, networks[next_number(&seed, 2)], &seed);
			found += compare_lookups(m, networks[0]) + compare_lookups(m, networks[1]);
			nodes_free_dead(m);
		}
		assert_true(found > STEPS);
		model_free(m);
	}
}

static void groups_that_share_a_bucket_are_found(void **state)
{
	struct model *m = model_new(100);
	struct deployment *d = deployment_new(m);
	struct group *first = group_obtain(m, d, "a"), *second, *third;
	uint32_t second_id;

	(void)state;
	m->next_group_id += GROUP_BUCKETS - 1;
	second = group_obtain(m, d, "c");
	m->next_group_id += GROUP_BUCKETS - 1;
	third = group_obtain(m, d, "b");
	second_id = second->id;
	assert_ptr_equal(model_group(m, second_id), second);
	group_free(m, d->groups[--d->group_count]);
	assert_null(model_group(m, second_id));
	assert_ptr_equal(model_group(m, first->id), first);
	assert_ptr_equal(model_group(m, third->id), third);
	model_free(m);
}

static uint64_t revision_at(const struct world *w, int port)
{
	return group_revision(w->m, model_group(w->m, node_at(w, port)->group_id));
}

static void revision_follows_own_members_and_any_change_of_state(void **state)
{
	struct world w = cluster_world();
	uint64_t own = revision_at(&w, 7001), other = revision_at(&w, 7002);

	(void)state;
	info_replica_as(&w, id_at(&w, 7004), "cluster", 7004, HOST, 7001, 200, INFO_LINKED);
	assert_true(revision_at(&w, 7001) > own);
	assert_int_equal(revision_at(&w, 7002), other);
	info_master_as(&w, id_at(&w, 7001), "cluster", 7001, 200, "loading:1\r\n");
	assert_true(revision_at(&w, 7002) > other);
	world_end(&w);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(cached_address_follows_its_key_in_each_network),
	    cmocka_unit_test(groups_that_share_a_bucket_are_found),
	    cmocka_unit_test(revision_follows_own_members_and_any_change_of_state),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
