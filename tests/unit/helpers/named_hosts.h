/* Generates host names as production has them, and a Sentinel deployment on them. */
#ifndef TESTS_NAMED_HOSTS_H
#define TESTS_NAMED_HOSTS_H

#include "base/text.h"
#include "worlds.h"

#define HOSTS_MAX 8

struct host_set {
	char names[HOSTS_MAX][ENDPOINT_HOST_BYTES];
};

static inline unsigned random_below(uint32_t *seed, unsigned limit)
{
	*seed = *seed * 1664525U + 1013904223U;
	return (*seed >> 8) % limit;
}

/* In a pattern, # is the host's number, @ a random word, and ? a random number. */
static inline void expand_host(const char *pattern, unsigned number, uint32_t *seed, char *out)
{
	static const char *const words[] = {"eu", "us", "redis", "sessions", "prod-cache", "a"};

	for (out[0] = '\0'; *pattern; pattern++)
		if (*pattern == '@')
			text_append(out, ENDPOINT_HOST_BYTES, "%s", words[random_below(seed, 6)]);
		else if (*pattern == '#' || *pattern == '?')
			text_append(out, ENDPOINT_HOST_BYTES, "%u",
				    *pattern == '#' ? number : 100 + random_below(seed, 3));
		else
			text_append(out, ENDPOINT_HOST_BYTES, "%c", *pattern);
}

/* One set in three mixes the patterns. */
static inline void generate_hosts(uint32_t *seed, struct host_set *out)
{
	static const char *const patterns[] = {
	    "sessions-redis-node-#.sessions-redis-headless.payments.svc.cluster.local",
	    "@-redis-node-0.redis-headless.team#.svc.cluster.local",
	    "ip-10-?-?-#.eu-west-1.compute.internal",
	    "@-@-db?.dc#.corp.example.com",
	    "site#-@-customer-sessions-redis-primary.example.com",
	    "checkout-platform-production-@-#-customer-sessions-redis-primary",
	    "averylonglabelwithoutanyboundary#inthemiddleofitsmanyletters.example.com",
	    "shop_redis-@_#",
	    "node-#",
	    "192.168.?.20#",
	    "2001:db8:77:?:5054:ff:fe3a:#",
	    "2001:db8:#:1111:5054:12ff:fe3a:9c01",
	    "fd00:#::?",
	};
	const unsigned count = sizeof(patterns) / sizeof(patterns[0]);
	unsigned common = random_below(seed, count * 3 / 2);

	for (unsigned i = 0; i < HOSTS_MAX; i++)
		expand_host(patterns[common < count ? common : random_below(seed, count)], i, seed,
			    out->names[i]);
}

/* The first Sentinel lists the hosts from `first` to before `end` as replicas or as its peers. */
static inline void list_hosts(struct world *w, const struct host_set *h, int port, int first,
			      int end)
{
	struct sentinel_instance items[HOSTS_MAX];

	for (int i = first; i < end; i++) {
		items[i] = shown_instance(h->names[i], h->names[i], port,
					  port == 6379 ? SFLAG_SLAVE : SFLAG_SENTINEL);
		snprintf(items[i].run_id, sizeof(items[i].run_id), "%040d", port + i);
	}
	listed(w, port == 6379 ? ASK_SENTINEL_REPLICAS : ASK_SENTINEL_SENTINELS,
	       id_of(w, h->names[0], 26379), "mymaster", items + first, (size_t)(end - first));
}

static inline void sentinel_answers_at(struct world *w, const struct host_set *h, int i)
{
	struct sentinel_instance master =
	    shown_instance("mymaster", h->names[0], 6379, SFLAG_MASTER);
	uint32_t id = id_of(w, h->names[i], 26379);

	link_state(w, id, LINK_UP, NULL);
	info_sentinel(w, id, 26379 + i);
	listed(w, ASK_SENTINEL_MASTERS, id, "mymaster", &master, 1);
}

/* A data node and a Sentinel on each of the first three hosts. The first has the master. */
static inline struct world world_on_hosts(const struct host_set *h)
{
	struct world w = world_new();
	char lines[SENTENCE_BYTES] = "";

	target_host(&w, h->names[0], 26379);
	sentinel_answers_at(&w, h, 0);
	list_hosts(&w, h, 6379, 1, 3);
	list_hosts(&w, h, 26379, 1, 3);
	for (int i = 1; i < 3; i++) {
		uint32_t id = id_of(&w, h->names[i], 6379);

		sentinel_answers_at(&w, h, i);
		link_state(&w, id, LINK_UP, NULL);
		shown_replica(&w, id, "standalone", 6379 + i, h->names[0], 6379, 5000000, LINK_OK);
		text_append(lines, sizeof(lines),
			    "slave%d:ip=%s,port=6379,state=online,offset=5000000,lag=0\r\n", i - 1,
			    h->names[i]);
	}
	link_state(&w, id_of(&w, h->names[0], 6379), LINK_UP, NULL);
	shown_master(&w, id_of(&w, h->names[0], 6379), "standalone", 1, 5000000, lines);
	return w;
}

#endif
