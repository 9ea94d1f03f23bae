/* Rules on memory: eviction policies that do not suit the workload, and wasted memory. */
#include "features/doctor/rules.h"

#include <string.h>

#include "base/number.h"
#include "base/text.h"
#include "base/units.h"
#include "analysis/state/server_state.h"

#define CACHE_LEAST_KEYS 1000
#define CACHE_PERCENT    90
#define FRAGMENTED       1.5
#define FRAGMENTED_BYTES (100 * 1000 * 1000)

/*
 * True if clients block on lists or streams. Before 7.2, INFO has only blocked_clients, which also
 * counts paused clients.
 */
static bool is_queue(const struct node *n)
{
	if (n->info.blocking_keys != FACT_UNKNOWN)
		return n->info.blocking_keys > 0;
	return n->info.blocked_clients > 0 && n->denials.paused_ms == 0 && !node_says_replica(n);
}

static bool evicts_queue(const struct doctor_ctx *e, const struct node *n, char *text)
{
	(void)e;
	if (!doctor_is_data_node(n) || n->info.maxmemory_bytes <= 0 ||
	    strncmp(n->info.maxmemory_policy, "allkeys-", 8) != 0 || !is_queue(n))
		return false;
	text_format(text, FINDING_TEXT_BYTES,
		    "clients wait for entries of a queue here, and %s deletes any key when memory "
		    "is full",
		    n->info.maxmemory_policy);
	return true;
}

static bool cache_never_evicts(const struct doctor_ctx *e, const struct node *n, char *text)
{
	double keys = (double)n->info.keys, expire = (double)n->info.volatile_keys;
	bool refuses_when_full =
	    n->info.maxmemory_bytes > 0 && strcmp(n->info.maxmemory_policy, "noeviction") == 0;
	bool looks_like_cache = keys >= CACHE_LEAST_KEYS && expire * 100 >= keys * CACHE_PERCENT;

	(void)e;
	if (!doctor_is_data_node(n) || server_last_role(n) != ROLE_MASTER || !refuses_when_full ||
	    !looks_like_cache || is_queue(n))
		return false;
	text_format(text, FINDING_TEXT_BYTES,
		    "%.0f %% of its keys expire, as in a cache, but it refuses writes when full",
		    units_percent(expire, keys));
	return true;
}

static bool fragmented(const struct doctor_ctx *e, const struct node *n, char *text)
{
	char wasted[UNITS_BYTES];

	(void)e;
	if (!doctor_is_data_node(n) || n->info.fragmentation < FRAGMENTED ||
	    n->info.fragmentation_bytes < FRAGMENTED_BYTES)
		return false;
	text_format(text, FINDING_TEXT_BYTES, "it takes %.1f times the memory of its data: %s more",
		    n->info.fragmentation, units_bytes(n->info.fragmentation_bytes, wasted));
	return true;
}

/* From Linux 5.8 on a write after a fork splits a huge page, and copies 4 kB of it:
 * mm/huge_memory.c:do_huge_pmd_wp_page. */
static bool copies_huge_pages(const struct node *n)
{
	static const char name[] = "Linux ";
	const char *release = n->info.os + strlen(name), *dot = strchr(n->info.os, '.');
	int64_t major, minor;

	if (strncmp(n->info.os, name, strlen(name)) != 0)
		return n->info.os[0] == '\0';
	if (!dot || !number_parse(release, (size_t)(dot - release), 0, 1000, &major) ||
	    !number_parse(dot + 1, strspn(dot + 1, "0123456789"), 0, 1000, &minor))
		return true;
	return major < 5 || (major == 5 && minor < 8);
}

static bool uses_huge_pages(const struct doctor_ctx *e, const struct node *n, char *text)
{
	bool is_known;

	(void)e;
	if (!doctor_is_data_node(n) || server_config_of(n, CONFIG_NO_HUGE_PAGES, &is_known) != 0 ||
	    !is_known || !copies_huge_pages(n))
		return false;
	text_format(text, FINDING_TEXT_BYTES, "disable-thp is no: it uses transparent huge pages");
	return true;
}

static const struct doctor_rule rules[] = {
    {.id = "queue-evicted",
     .severity = FINDING_WARNING,
     .what = "a server holds a job queue, but may evict any key when its memory is full",
     .why = "Eviction can delete whole queues, with all their waiting jobs.",
     .advice = "if the memory is full, first CONFIG SET maxmemory <more>, because noeviction would "
	       "block writes. Then CONFIG SET maxmemory-policy noeviction",
     .source = "https://redis.io/docs/latest/develop/reference/eviction/",
     .of_node = evicts_queue},
    {.id = "cache-refuses",
     .severity = FINDING_INFO,
     .what = "a server looks like a cache, but refuses writes when its memory is full",
     .why = "A cache can keep accepting writes by evicting the keys that expire soonest.",
     .advice = "CONFIG SET maxmemory-policy volatile-ttl, if all these keys can be rebuilt",
     .source = "https://redis.io/docs/latest/develop/reference/eviction/",
     .of_node = cache_never_evicts},
    {.id = "fragmentation",
     .severity = FINDING_INFO,
     .what = "a server uses over 1.5 times the memory that its data needs, and at least 95 MB more",
     .why = "The host runs out of memory long before maxmemory is reached.",
     .advice = "MEMORY PURGE; if that does not help, fail over and restart it",
     .source = "https://redis.io/docs/latest/commands/memory-stats/",
     .of_node = fragmented},
    {.id = "huge-pages",
     .severity = FINDING_INFO,
     .what = "a server uses transparent huge pages, on a Linux before 5.8",
     .why = "During a save, each small write can copy 2 MB. That slows the server, and takes more "
	    "memory.",
     .advice =
	 "disable-thp yes in its configuration file, then restart it; fail over first if it is "
	 "a master",
     .source =
	 "https://redis.io/docs/latest/operate/oss_and_stack/management/optimization/latency/",
     .of_node = uses_huge_pages},
};

const struct rule_file memory_rules = {
    .subject = "Memory", .rules = rules, .count = sizeof(rules) / sizeof(rules[0])};
