/* Words the effect on clients, which every headline begins with. */
#include "analysis/status_line/headline_private.h"

static const char *const impacts[] = {
    [IMPACT_UNOBSERVED] = "",
    [IMPACT_UNKNOWN] = "write status unknown",
    [IMPACT_NONE] = "clients can write",
    [IMPACT_ACCEPTED] = "servers accept writes",
    [IMPACT_SLOW] = "clients wait",
    [IMPACT_ERRORS] = "requests may fail",
    [IMPACT_AT_RISK] = "writes are at risk",
    [IMPACT_MAY_WAIT] = "writes may wait",
    [IMPACT_MAY_FAIL] = "writes may fail",
    [IMPACT_WAIT] = "writes wait",
    [IMPACT_NO_CONNECTIONS] = "new connections fail",
    [IMPACT_FAIL] = "writes fail",
};

static const char *const extents[] = {
    [EXTENT_ALL] = "",
    [EXTENT_SOME] = "some ",
    [EXTENT_SOME_OR_ALL] = "some or all ",
};

void headline_write_effect(const struct headline_ctx *t)
{
	const struct writes_state *writes = &t->writes;
	const struct problem outage = {.since_ms = t->h->since_ms};
	bool has_extent = writes->impact == IMPACT_WAIT || writes->impact == IMPACT_FAIL;

	/* The nodes that redoubt reaches refuse all keys; only the other side is unknown. */
	if (writes->is_partial_view && writes->basis == BASIS_CLUSTER_DOWN)
		PUT(t->h->effect, "writes fail here");
	else
		PUT(t->h->effect, "%s%s", has_extent ? extents[writes->extent] : "",
		    impacts[writes->impact]);
	/* Other statements have their own age. */
	if (!t->line.is_outage)
		return;
	if (!writes->is_older)
		ADD(t->h->effect, "%s", EXPAND(t, &outage, "[ ({duration})]"));
	else if (t->now_ms - outage.since_ms >= 1000)
		ADD(t->h->effect, "%s", EXPAND(t, &outage, "[ (at least {duration})]"));
}
