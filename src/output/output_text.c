/* The same for people: --once and --events as text. */
#include <string.h>

#include "base/clock.h"
#include "output/output.h"
#include "output/output_alerts.h"
#include "features/doctor/doctor.h"
#include "output/output_plan.h"
#include "output/snapshot_private.h"

/* Lists the addresses that the table of servers had no room for. */
static void add_addresses(struct snapshot *s)
{
	char addr[ENDPOINT_TEXT_BYTES];
	buf_addstr(s->page.out, "\n addresses\n");
	FOR_EACH_NODE(n, s->m, s->d->id) {
		const char *name = snapshot_other_name(s, n);
		buf_addf(s->page.out, " %s%s%s\n", name ? name : "", name ? " is " : "", endpoint_format(&n->addr, addr));
	}
}

/* True if a host takes more than a quarter of a standard terminal. */
static bool has_long_hosts(const struct model *m, const struct deployment *d)
{
	FOR_EACH_NODE(n, m, d->id)
		if (strlen(n->addr.host) > 20)
			return true;
	return false;
}

static void add_deployment(const struct model *m, const struct deployment *d, int64_t now_ms,
			   const char *muted, int columns, struct buf *out)
{
	const struct short_names names = { m, d->id };
	struct snapshot s = { .m = m, .d = d, .now_ms = now_ms };
	s.page = (struct text_page){ .format = { .m = m, .now_ms = now_ms }, .d = d, .columns = columns, .out = out };
	s.lists_addresses = columns > 0 && has_long_hosts(m, d);
	if (columns > 0)
		s.page.format.names = &names;
	health_deployment(m, d, now_ms, &s.verdict);
	char name[sizeof(d->name)];
	memcpy(name, d->name, sizeof(name));
	if (s.lists_addresses)
		short_names_apply(&names, name, sizeof(name));
	buf_addf(out, "%s  ", name);
	if (d->kind != KIND_UNKNOWN)
		buf_addf(out, "%s  ", deployment_kind_name(d->kind));
	buf_addf(out, "%s\n", health_name(s.verdict.health));
	snapshot_summary(&s);
	output_plan_text(&s.page);
	output_acks_text(m, d, now_ms, out);
	snapshot_servers(&s);
	snapshot_readiness(&s);
	output_findings_text(&s.page, muted);
	if (s.lists_addresses)
		add_addresses(&s);
	problems_free(&s.stated);
}

void output_snapshot_text(const struct model *m, int64_t now_ms, int64_t wall_ms, const char *muted,
			  int columns, struct buf *out)
{
	char iso[CLOCK_ISO_BYTES];
	buf_addf(out, "redoubt %s  %s  %s\n", PACKAGE_VERSION, clock_format_iso(wall_ms, iso),
		 health_name(fleet_health(m, now_ms)));
	FOR_EACH_DEPLOYMENT(d, m) {
		buf_addch(out, '\n');
		add_deployment(m, d, now_ms, muted, columns, out);
	}
}

static void add_sources(const struct event *e, struct buf *out)
{
	bool by_nodes = event_is_by_nodes(e);
	unsigned settled = 0;
	for (unsigned i = 0; i < e->source_count; i++)
		settled += e->sources[i].mono_ms - e->mono_ms <= EVENT_SETTLE_MS;
	buf_addstr(out, by_nodes ? "  redoubt, " : "  ");
	if (settled > 1)
		buf_addf(out, "%u %s", settled, by_nodes ? "nodes" : "Sentinels");
	else
		buf_addstr(out, e->sources[0].addr);
}

void output_event_text(const struct event *e, struct buf *out)
{
	char iso[CLOCK_ISO_BYTES];
	buf_addf(out, "%s  %-8s  %-20s  %-16s", clock_format_iso(e->wall_ms, iso),
		 severity_name(e->severity), e->name, e->subject[0] != '\0' ? e->subject : "-");
	buf_addf(out, "  %-21s", e->addr[0] != '\0' ? e->addr : "-");
	if (e->source_count > 0)
		add_sources(e, out);
	if (e->detail[0] != '\0')
		buf_addf(out, "  %s", e->detail);
	if (e->servers > 1)
		buf_addf(out, "  and %u more: %s", e->servers - 1, e->others);
	if (e->evidence != NULL)
		buf_addf(out, "  at %s", e->evidence);
	buf_addch(out, '\n');
}
