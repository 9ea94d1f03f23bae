#include "model/server_kind.h"

#include <string.h>
#include <strings.h>

/* The first members are the targets. The limit keeps the cost per group constant. */
#define MEMBERS_CHECKED 8

static const struct {
	const char *name, *id, *failover_owner;
} programs[PROGRAM_COUNT] = {
    [PROGRAM_REDIS] = {"Redis", "redis", NULL},
    [PROGRAM_DRAGONFLY] = {"Dragonfly", "dragonfly", "Dragonfly's tools"},
    [PROGRAM_KVROCKS] = {"Kvrocks", "kvrocks", "Kvrocks' tools"},
    [PROGRAM_KEYDB] = {"KeyDB", "keydb", NULL},
};

static const struct {
	const char *name;
	const char *domains[4]; /* NULL-terminated */
} providers[PROVIDER_COUNT] = {
    [PROVIDER_ELASTICACHE] = {"ElastiCache", {".cache.amazonaws.com"}},
    [PROVIDER_MEMORYDB] = {"MemoryDB", {NULL}},
    [PROVIDER_AZURE] = {"Azure",
			{".redis.cache.windows.net", ".redisenterprise.cache.azure.net",
			 ".redis.azure.net"}},
    [PROVIDER_REDIS_ENTERPRISE] = {"Redis Enterprise",
				   {".redislabs.com", ".redis-cloud.com", ".rlrcp.com"}},
    [PROVIDER_UPSTASH] = {"Upstash", {".upstash.io"}},
    [PROVIDER_AIVEN] = {"Aiven", {".aivencloud.com"}},
    [PROVIDER_DIGITALOCEAN] = {"DigitalOcean", {".db.ondigitalocean.com"}},
};

const char *server_name(const struct node *n)
{
	return n->info.valkey ? "Valkey" : programs[n->info.program].name;
}

const char *server_id(const struct node *n)
{
	return n->info.valkey ? "valkey" : programs[n->info.program].id;
}

const char *server_release(const struct node *n)
{
	return n->info.program_version[0] ? n->info.program_version : n->info.version;
}

static bool is_untested(const struct node *n)
{
	return n && n->info.program != PROGRAM_REDIS;
}

const struct node *server_find_untested(const struct model *m, const struct group *g,
					const struct node *n)
{
	for (size_t i = 0; !is_untested(n) && g && i < g->member_count; i++)
		n = model_node(m, g->member_ids[i]);
	return is_untested(n) ? n : NULL;
}

static const char *provider_of_host(const char *host)
{
	size_t len = strlen(host);

	if (len == 0 || (host[len - 1] >= '0' && host[len - 1] <= '9'))
		return NULL;
	for (size_t p = 0; p < PROVIDER_COUNT; p++)
		for (const char *const *domain = providers[p].domains; *domain; domain++)
			if (len > strlen(*domain) &&
			    strcasecmp(host + len - strlen(*domain), *domain) == 0)
				return providers[p].name;
	return NULL;
}

/* Returns the first member that has replied, or NULL. Always NULL for a Sentinel deployment,
 * because the Sentinels perform its failovers. */
static const struct node *representative(const struct model *m, const struct deployment *d)
{
	if (!d || d->kind == KIND_SENTINEL)
		return NULL;
	for (size_t i = 0; i < d->member_count && i < MEMBERS_CHECKED; i++) {
		const struct node *n = model_node(m, d->member_ids[i]);

		if (n && n->info_at_ms != 0)
			return n;
	}
	return NULL;
}

static const char *provider_of(const struct node *n)
{
	const char *name = provider_of_host(node_dial(n)->host);

	return name ? name : providers[n->info.provider].name;
}

const char *deployment_provider(const struct model *m, const struct deployment *d)
{
	const struct node *n = representative(m, d);

	return n ? provider_of(n) : NULL;
}

const char *deployment_failover_owner(const struct model *m, const struct deployment *d)
{
	const struct node *n = representative(m, d);
	const char *provider = n ? provider_of(n) : NULL;

	if (!n || provider)
		return provider;
	return n->info.is_active_replica ? "KeyDB's clients"
					 : programs[n->info.program].failover_owner;
}
