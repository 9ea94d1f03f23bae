#include "features/reports/incident_facts.h"

#include <stdlib.h>

#include "base/endpoint.h"
#include "base/mem.h"
#include "base/pool.h"
#include "base/text.h"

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
