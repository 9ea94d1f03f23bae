/* Keeps the servers' reports in a consent. */
#include <string.h>

#include "actions/consent/consent.h"
#include "model/copies/copy_record.h"

struct server_report consent_report_of(const struct info_facts *info)
{
	struct server_report report = {
	    .role = info->role,
	    .data = copy_record_reported_set(info),
	    .is_empty = info->keys == 0 && info->loading != 1,
	    .is_loading = info->loading == 1,
	    .upstream = listed_digest(&info->master),
	    .names_member = info_is_parked(info),
	};

	memcpy(report.run_id, info->run_id, sizeof(report.run_id));
	report.data.is_original = info->role == ROLE_MASTER;
	return report;
}

/* A master takes a new id, and forgets the old one, when it creates or frees its backlog. */
static bool has_stayed_master(const struct consent_server *s)
{
	return s->confirmed.data.is_original && s->latest.data.is_original &&
	       s->latest.data.depth == 1;
}

void consent_update(struct consent *c, size_t server, const struct server_report *report)
{
	struct consent_server *s = &c->servers[server];
	const struct data_set earlier = s->latest.data;

	s->latest = *report;
	s->is_current = true;
	/* A reply has only the last two replication ids. */
	data_set_inherit(&s->latest.data, &earlier);
	if (!consent_is_same_process(c, server))
		return;
	if (consent_is_unchanged(c, server) || has_stayed_master(s)) {
		s->confirmed.data = s->latest.data;
		s->confirmed.is_empty = s->latest.is_empty;
	}
}
