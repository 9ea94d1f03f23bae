#include "features/reports/incident_facts.h"

#include <stdlib.h>
#include <string.h>

#include "base/endpoint.h"
#include "base/mem.h"
#include "base/pool.h"
#include "base/text.h"

const struct logged_failover *logged_failover_of(const struct logged_past *logs,
						 const struct failover_record *f)
{
	return logs ? &logs->failovers[f->id % FAILOVERS_MAX] : NULL;
}

const char *logged_short_name(struct pool *strings, const char *directory, size_t directory_len,
			      const char *name)
{
	char id[sizeof("node 01234567")];

	text_format(id, sizeof(id), "node %.8s", name);
	if (strspn(name, "0123456789abcdef") == ID_BYTES - 1)
		return pool_take(strings, id);
	if (strncmp(name, directory, directory_len) == 0)
		name += directory_len;
	return pool_take(strings, name);
}

const struct fact_kind_info *fact_kind_info(enum fact_kind kind)
{
	static const struct fact_kind_info kinds[] = {
#define X(id, name, aspect, weight) {name, ASPECT_##aspect, WEIGHT_##weight},
	    INCIDENT_FACTS(X)
#undef X
	};

	return &kinds[kind];
}

struct incident_fact *incident_fact_add(struct incident_facts *all, struct incident_fact fact,
					const char *format, ...)
{
	char text[SENTENCE_BYTES];
	va_list args;

	va_start(args, format);
	text_vformat(text, sizeof(text), format, args);
	va_end(args);
	if (!all->strings)
		all->strings = pool_new();
	fact.text = pool_take(all->strings, text);
	fact.evidence = pool_take(all->strings, fact.evidence ? fact.evidence : "");
	fact.to_ms = fact.to_ms > fact.from_ms ? fact.to_ms : fact.from_ms;
	*MEM_APPEND(all->items, all->count, all->cap) = fact;
	return &all->items[all->count - 1];
}

void incident_facts_free(struct incident_facts *all)
{
	free(all->items);
	pool_free(all->strings);
	*all = (struct incident_facts){0};
}
