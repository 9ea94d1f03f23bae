/* The rule on configuration drift between a master and its replicas. */
#include "features/doctor/rules.h"

#include <string.h>

#include "base/text.h"
#include "analysis/drift/differences.h"

#define ITEMS_NAMED 3

static bool is_repeated(const struct differences *d, size_t row)
{
	for (size_t i = 0; i < row; i++)
		if (strcmp(d->rows[i].item, d->rows[row].item) == 0)
			return true;
	return false;
}

static bool members_differ(const struct doctor_ctx *e, const struct group *g, char *text)
{
	struct differences d;
	size_t items = 1;

	differences_of_group(e->m, g, &d);
	if (d.count == 0)
		return false;
	text_format(text, FINDING_TEXT_BYTES, "members differ in %s", d.rows[0].item);
	for (size_t i = 1; i < d.count; i++)
		if (!is_repeated(&d, i) && items++ < ITEMS_NAMED)
			text_append(text, FINDING_TEXT_BYTES, ", %s", d.rows[i].item);
	if (items > ITEMS_NAMED)
		text_append(text, FINDING_TEXT_BYTES, " and more");
	return true;
}

static const struct doctor_rule rules[] = {
    {.id = "members-differ",
     .severity = FINDING_WARNING,
     .what = "a replica differs from its master in modules, settings or ACL rules",
     .why = "Modules, settings and ACLs are not replicated, so clients get different ones after a "
	    "failover. A replica that lacks a module can crash in a full resync.",
     .advice = "make the replica match its master (loadmodule, CONFIG SET, ACL SETUSER), then "
	       "<rewrite> or ACL "
	       "SAVE; or mute this finding",
     .source = "https://redis.io/docs/latest/operate/oss_and_stack/management/replication/",
     .of_group = members_differ,
     .has_differences = true},
};

const struct rule_file drift_rules = {
    .subject = "Configuration drift", .rules = rules, .count = sizeof(rules) / sizeof(rules[0])};
