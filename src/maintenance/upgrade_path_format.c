/* The words for what upgrade_path.c finds. */
#include "maintenance/upgrade_path.h"

#include "base/text.h"

static const struct {
	const char *name;
	enum health health;
} kinds[UPGRADE_FINDING_KINDS] = {
    [UPGRADE_CLUSTER_CLASH] = {"redis-with-valkey", HEALTH_CRITICAL},
    [UPGRADE_CANNOT_SYNC] = {"cannot-copy", HEALTH_CRITICAL},
    [UPGRADE_STRANDS_REPLICA] = {"strands-replica", HEALTH_WARNING},
    [UPGRADE_SKIPS_7_0] = {"needs-7.0-first", HEALTH_WARNING},
    [UPGRADE_CANNOT_READ_FILES] = {"cannot-read-files", HEALTH_WARNING},
    [UPGRADE_ENDS_ROLLBACK] = {"ends-way-back", HEALTH_WARNING},
    [UPGRADE_SYNCS_ONE_WAY] = {"copies-one-way", HEALTH_OK},
    [UPGRADE_SYNCS_BOTH_WAYS] = {"copies-both-ways", HEALTH_OK},
    [UPGRADE_NO_RESHARDING] = {"no-resharding", HEALTH_OK},
};

enum health upgrade_finding_health(enum upgrade_finding_kind kind)
{
	return kinds[kind].health;
}

const char *upgrade_finding_name(enum upgrade_finding_kind kind)
{
	return kinds[kind].name;
}

#define SAY(...) text_format(out, UPGRADE_TEXT_BYTES, __VA_ARGS__)

const char *upgrade_finding_text(const struct upgrade_finding *f,
				 char out[static UPGRADE_TEXT_BYTES])
{
	char to[VERSION_TEXT_BYTES], other[VERSION_TEXT_BYTES];

	version_text(&f->to, to);
	version_text(&f->other, other);
	switch (f->kind) {
	case UPGRADE_CLUSTER_CLASH:
		SAY("%s and %s must never share a cluster: clients would be redirected to no "
		    "address",
		    to, other);
		break;
	case UPGRADE_CANNOT_SYNC:
		SAY("%s cannot load the data of %s: its full resync would never end", to, other);
		break;
	case UPGRADE_STRANDS_REPLICA:
		SAY("a replica on %s cannot load the data of %s: upgrade the replicas first", other,
		    to);
		break;
	case UPGRADE_SKIPS_7_0:
		SAY("%s can take the nodes on %s for failed: go to Redis 7.0 first", to, other);
		break;
	case UPGRADE_CANNOT_READ_FILES:
		SAY("%s does not start from the data files of %s: move them away first", to, other);
		break;
	case UPGRADE_ENDS_ROLLBACK:
		SAY("it is the last copy on %s: after this step there is no way back", other);
		break;
	case UPGRADE_SYNCS_ONE_WAY:
		SAY("%s can copy %s, but not the other way round: replicas go first", to, other);
		break;
	case UPGRADE_SYNCS_BOTH_WAYS:
		SAY("%s and %s can copy each other", to, other);
		break;
	case UPGRADE_NO_RESHARDING:
	case UPGRADE_FINDING_KINDS:
		SAY("no resharding until all run %s: keys cannot move to an older version", to);
		break;
	}
	return out;
}

const char *rollback_text(const struct model *m, const struct rollback *w,
			  char out[static UPGRADE_TEXT_BYTES])
{
	const struct node *last = model_node(m, w->last_id);
	char to[VERSION_TEXT_BYTES], addr[ENDPOINT_TEXT_BYTES];

	version_text(&w->to, to);
	if (w->state == ROLLBACK_NOT_APPLICABLE)
		out[0] = '\0';
	else if (w->state == ROLLBACK_ALWAYS)
		SAY("to %s also afterwards, unless newer kinds of data are written", to);
	else if (w->state == ROLLBACK_CLOSED)
		SAY("none to %s: a master has no copy on that version left", to);
	else if (last)
		SAY("to %s until %s is upgraded, not after that", to,
		    endpoint_format(&last->addr, addr));
	else
		SAY("to %s while each master or one of its replicas runs it", to);
	return out;
}
