#include "model/cluster/functions.h"

#include "base/text.h"
#include "model/short_names.h"

const struct node *functions_source(const struct model *m, uint32_t deployment_id)
{
	const struct node *source = NULL;

	FOR_EACH_NODE(n, m, deployment_id)
		if (node_has_slots(n) && node_answers(n) && node_says_master(n) &&
		    n->info.functions > (source ? source->info.functions : 0))
			source = n;
	return source;
}

bool functions_are_missing(const struct node *n, const struct node *source)
{
	return source && n->info.functions != FACT_UNKNOWN &&
	       n->info.functions < source->info.functions;
}

char *functions_missing_text(const struct model *m, const char *name, const struct node *n,
			     const struct node *source, char out[static SENTENCE_BYTES])
{
	text_format(out, SENTENCE_BYTES,
		    "%s has %lld function%s, and %s has %lld, so FCALL would fail for its slots",
		    name, (long long)n->info.functions, n->info.functions == 1 ? "" : "s",
		    node_short_name(m, source), (long long)source->info.functions);
	return out;
}
