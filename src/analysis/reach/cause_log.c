/* Logs +cause and -cause. On a single host, and without any contact, other events say it all. */
#include "analysis/reach/cause_private.h"

#include <ctype.h>
#include <string.h>

#include "analysis/reach/cause_text.h"
#include "base/mem.h"
#include "base/text.h"
#include "base/units.h"
#include "model/hooks.h"
#include "model/contact.h"
#include "model/store.h"

/* Connections recover one by one, and a failover resets the Sentinels' evidence. */
#define END_AFTER_MS    10000
#define SAME_FAULT_MS   3000
#define UPDATE_EVERY_MS 1000

bool cause_is_logged(const struct cause_search *s, const struct root_cause *c)
{
	for (size_t i = 0; i < s->d->logged_cause_count; i++) {
		const struct logged_cause *e = &s->d->logged_causes[i];

		if (e->kind == c->kind && e->size == c->subject.count && c->since_ms < e->first_ms)
			return true;
	}
	return false;
}

bool cause_is_aftermath(const struct cause_search *s, enum root_kind kind, int64_t since_ms)
{
	for (size_t i = 0; i < s->d->logged_cause_count; i++) {
		const struct logged_cause *e = &s->d->logged_causes[i];

		if (e->kind < kind && s->out->items[e->kind].kind == ROOT_NONE &&
		    since_ms < e->first_ms + SAME_FAULT_MS)
			return true;
	}
	return false;
}

static void log_event(struct model *m, const struct deployment *d, struct event_args args)
{
	args.deployment_id = d->id;
	args.subject = d->name;
	model_event(m, &args);
}

static struct logged_cause *obtain_entry(const struct model *m, struct deployment *d,
					 enum root_kind kind)
{
	struct logged_cause *e;

	for (size_t i = 0; i < d->logged_cause_count; i++)
		if (d->logged_causes[i].kind == kind)
			return &d->logged_causes[i];
	d->logged_causes = mem_realloc(d->logged_causes, (d->logged_cause_count + 1) * sizeof(*e));
	e = &d->logged_causes[d->logged_cause_count++];
	*e = (struct logged_cause){.kind = (uint8_t)kind, .first_ms = m->now_ms};
	return e;
}

/* A cause is logged again only if it has spread. */
static void record(struct model *m, struct deployment *d, const struct root_cause *c)
{
	const struct format_ctx s = {
	    .m = m, .now_ms = m->now_ms, .without_ages = true, .names_all = true};
	struct logged_cause *e = obtain_entry(m, d, c->kind);
	bool is_new = c->subject.count > e->size || c->since_ms > e->last_ms;
	struct cause_text text;

	e->last_ms = m->now_ms;
	/* Its peers may reach a restarted server before redoubt has reconnected. */
	if (!is_new || (c->kind == ROOT_REDOUBT_CUT_OFF && m->now_ms - e->first_ms < SAME_FAULT_MS))
		return;
	cause_describe(&s, c, &text);
	e->size = (uint32_t)c->subject.count;
	text_format(e->text, sizeof(e->text), "%s", text.brief);
	log_event(
	    m, d,
	    (struct event_args){.kind = EVENT_CAUSE,
				.detail = text.full,
				.n = {(int64_t)text.proven_bytes, c->kind, (int64_t)c->servers}});
}

/* The duration is a lower bound, because finding a cause takes the servers' timeouts. */
static void log_end(struct model *m, const struct deployment *d, const struct logged_cause *e)
{
	/* After a gap, the replies from before it show the cause until the next poll. */
	int64_t gap_ms = contact_gap_start(d, e->last_ms);
	int64_t seen_ms = (gap_ms != 0 ? gap_ms : e->last_ms) - e->first_ms;
	char detail[SENTENCE_BYTES], lasted[UNITS_BYTES];

	if (seen_ms < 1000)
		text_format(detail, sizeof(detail), "%s (ended)", e->text);
	else
		text_format(detail, sizeof(detail), "%s (ended after at least %s)", e->text,
			    units_age(seen_ms, lasted));
	log_event(m, d, (struct event_args){.kind = EVENT_CAUSE_OVER, .detail = detail});
}

void cause_log_update(struct model *m, struct deployment *d)
{
	const struct root_causes *all = root_causes_of(m, d);
	size_t kept = 0;

	for (size_t i = 0; all->host_count > 1 && i < all->count; i++)
		record(m, d, &all->items[i]);
	for (size_t i = 0; i < d->logged_cause_count; i++) {
		const struct logged_cause *e = &d->logged_causes[i];

		if (m->now_ms - e->last_ms < END_AFTER_MS) {
			memmove(&d->logged_causes[kept++], e, sizeof(*e));
			continue;
		}
		if (e->size == 0)
			continue;
		log_end(m, d, e);
		d->cause_ended_ms = e->last_ms;
	}
	d->logged_cause_count = kept;
}

int64_t cause_last_seen_ms(const struct model *m, const struct event *e)
{
	const struct deployment *d = model_deployment(m, e->deployment_id);
	size_t len = (size_t)e->n[CAUSE_BRIEF_BYTES];
	const struct event *later = e;

	if (!d || len == 0)
		return 0;
	while ((later = event_log_from(model_events(m), later->seq + 1)))
		if (later->deployment_id == d->id && strncmp(later->detail, e->detail, len) == 0 &&
		    (later->kind == EVENT_CAUSE || later->kind == EVENT_CAUSE_OVER))
			return later->kind == EVENT_CAUSE ? 0 : later->mono_ms - END_AFTER_MS;
	for (size_t i = 0; i < d->logged_cause_count; i++)
		if (strncmp(d->logged_causes[i].text, e->detail, len) == 0)
			return d->logged_causes[i].last_ms;
	return 0;
}

static bool is_in_name(char c)
{
	return isalnum((unsigned char)c) || c == '.' || c == '-';
}

static bool mentions(const char *text, const char *name)
{
	for (const char *at = text; name[0] && (at = strstr(at, name)); at++)
		if ((at == text || !is_in_name(at[-1])) && !is_in_name(at[strlen(name)]))
			return true;
	return false;
}

bool cause_event_names_server(const struct event *e, const char *addr)
{
	return mentions(e->detail, addr);
}

bool cause_event_names_host(const struct event *e, const char *host)
{
	bool is_about_hosts = e->n[CAUSE_KIND] == ROOT_HOST_DOWN ||
			      text_starts_with(e->detail, "all servers on host");

	return is_about_hosts && mentions(e->detail, host);
}

int64_t lost_hosts_forgotten_ms(const struct deployment *d)
{
	int64_t last_ms = 0;

	for (size_t i = 0; i < d->logged_cause_count; i++)
		if (d->logged_causes[i].kind <= ROOT_HOST_DOWN)
			last_ms = max_i64(last_ms, d->logged_causes[i].last_ms);
	return last_ms != 0 ? last_ms + END_AFTER_MS + UPDATE_EVERY_MS : 0;
}
