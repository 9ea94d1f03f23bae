#include "model/copies/change_counter.h"

#include "base/number.h"
#include "model/version.h"

int64_t change_counter_expiry(const struct info_facts *f)
{
	struct version v;

	if (!f->valkey || !version_parse_release(f->version, &v) || !version_at_least(&v, 9, 2))
		return 0;
	return fact_add(max_i64(f->expired_keys, 0), max_i64(f->expired_fields, 0));
}

/* CONFIG RESETSTAT resets the statistics of expiry, but not the change counter. */
int64_t change_counter_expiry_between(const struct info_facts *before, const struct info_facts *f)
{
	int64_t earlier = change_counter_expiry(before), now = change_counter_expiry(f);

	return now >= earlier ? now - earlier : now;
}

bool change_counter_is_clean(const struct info_facts *f)
{
	return f->rdb_changes_since_last_save == 0 ||
	       (f->rdb_saves == 0 && f->rdb_changes_since_last_save == change_counter_expiry(f));
}

bool change_counter_may_be_expiry(const struct node *n, int64_t since_ms)
{
	return change_counter_expiry(&n->info) > 0 && n->copy.changed_ms <= since_ms;
}
