#include "analysis/alert/saved_acks.h"

#include <string.h>

#include "base/clock.h"
#include "base/text.h"
#include "model/store.h"

#define FIELDS     7
#define LINE_BYTES (2 * CLOCK_ISO_BYTES + 3 * NAME_BYTES + sizeof(((struct saved_ack *)0)->by))

/* --- text ---------------------------------------------------------------------------------------- */

void saved_ack_format(const struct saved_ack *a, struct buf *out)
{
	char noted[CLOCK_ISO_BYTES], until[CLOCK_ISO_BYTES];

	buf_addf(out, "%s\t%s\t%s\t%s\t%s\t%s\t%s\n", clock_format_iso(a->noted_wall_ms, noted),
		 clock_format_iso(a->until_wall_ms, until), health_name(a->health),
		 alert_kind_name(a->kind), a->deployment, a->subject, a->by);
}

void saved_acks_format(const struct model *m, struct buf *out)
{
	for (size_t i = 0; i < m->ack_count; i++) {
		const struct ack *a = &m->acks[i];
		const struct alert_subject of = {a->deployment_id, a->group_id, a->node_id};
		const struct deployment *d = model_deployment(m, a->deployment_id);
		struct saved_ack saved = {.noted_wall_ms = a->noted_wall_ms,
					  .until_wall_ms = a->until_wall_ms,
					  .health = a->health,
					  .kind = alert_kind_by_name(a->kind)};

		if (!d || saved.kind == ALERT_COUNT)
			continue;
		text_format(saved.deployment, sizeof(saved.deployment), "%s", d->name);
		alert_subject_text(m, &of, saved.subject, sizeof(saved.subject));
		text_format(saved.by, sizeof(saved.by), "%s", a->by);
		saved_ack_format(&saved, out);
	}
}

union local_facts saved_ack_to_facts(const struct saved_ack *a)
{
	return (union local_facts){.saved_ack = {a->noted_wall_ms, a->until_wall_ms, a->health,
						 alert_kind_name(a->kind), a->deployment,
						 a->subject, a->by}};
}

bool saved_ack_from_facts(const union local_facts *f, struct saved_ack *out)
{
	out->noted_wall_ms = f->saved_ack.noted_wall_ms;
	out->until_wall_ms = f->saved_ack.until_wall_ms;
	out->health = (enum health)f->saved_ack.health;
	out->kind = alert_kind_by_name(f->saved_ack.kind);
	text_format(out->deployment, sizeof(out->deployment), "%s", f->saved_ack.deployment);
	text_format(out->subject, sizeof(out->subject), "%s", f->saved_ack.subject);
	text_format(out->by, sizeof(out->by), "%s", f->saved_ack.by);
	return out->kind != ALERT_COUNT;
}

static bool parse_health(const char *name, enum health *out)
{
	for (*out = HEALTH_UNKNOWN; *out <= HEALTH_CRITICAL; (*out)++)
		if (strcmp(health_name(*out), name) == 0)
			return true;
	return false;
}

static bool split(char *line, char *fields[static FIELDS])
{
	size_t count = 0;

	for (char *next = line; next; count++) {
		if (count == FIELDS)
			return false;
		fields[count] = next;
		next = strchr(next, '\t');
		if (next)
			*next++ = '\0';
	}
	return count == FIELDS;
}

/* True if formatting `a` reproduces the line. This rejects control characters and overlong
 * names. */
static bool is_canonical(const char *line, const struct saved_ack *a)
{
	struct buf again = BUF_INIT;
	bool same;

	saved_ack_format(a, &again);
	same = strlen(line) + 1 == again.len && memcmp(line, again.data, again.len - 1) == 0;
	buf_free(&again);
	return same;
}

bool saved_ack_parse(const char *line, struct saved_ack *out)
{
	char copy[LINE_BYTES], *fields[FIELDS];

	*out = (struct saved_ack){.kind = ALERT_COUNT};
	if (strlen(line) >= sizeof(copy))
		return false;
	memcpy(copy, line, strlen(line) + 1);
	if (!split(copy, fields) || !clock_parse_iso(fields[0], &out->noted_wall_ms) ||
	    !clock_parse_iso(fields[1], &out->until_wall_ms) ||
	    !parse_health(fields[2], &out->health))
		return false;
	out->kind = alert_kind_by_name(fields[3]);
	text_clean(out->deployment, sizeof(out->deployment), fields[4], strlen(fields[4]));
	text_clean(out->subject, sizeof(out->subject), fields[5], strlen(fields[5]));
	text_clean(out->by, sizeof(out->by), fields[6], strlen(fields[6]));
	return out->kind != ALERT_COUNT && out->until_wall_ms > out->noted_wall_ms &&
	       out->until_wall_ms - out->noted_wall_ms <= ACK_SECONDS_MAX * INT64_C(1000) &&
	       is_canonical(line, out);
}

bool saved_acks_parse(const char *text, struct saved_ack *out, size_t *count)
{
	char line[LINE_BYTES];
	size_t len;

	*count = 0;
	if (strncmp(text, SAVED_ACKS_HEADER, strlen(SAVED_ACKS_HEADER)) != 0)
		return false;
	for (text += strlen(SAVED_ACKS_HEADER); *text; text += len + 1) {
		len = strcspn(text, "\n");
		if (*count == SAVED_ACKS_MAX || len >= sizeof(line) || text[len] != '\n')
			return false;
		memcpy(line, text, len);
		line[len] = '\0';
		if (!saved_ack_parse(line, &out[*count]))
			return false;
		(*count)++;
	}
	return true;
}

/* --- matching saved acknowledgements to alerts ------------------------------------------------ */

static bool has_name(const struct deployment *d, const char *name)
{
	return strcmp(d->name, name) == 0;
}

bool saved_ack_may_concern(const struct saved_ack *a, const struct deployment *d)
{
	return has_name(d, a->deployment) || (!d->named && d->kind != KIND_SENTINEL);
}

bool saved_ack_matches(const struct model *m, const struct saved_ack *a,
		       const struct active_alert *t)
{
	const struct deployment *d = model_deployment(m, t->subject.deployment_id);
	bool whole = t->subject.group_id == 0 && t->subject.node_id == 0;
	char subject[NAME_BYTES];

	alert_subject_text(m, &t->subject, subject, sizeof(subject));
	return d && t->kind == a->kind && strcmp(subject, a->subject) == 0 &&
	       (whole ? has_name(d, a->deployment) : saved_ack_may_concern(a, d));
}

struct alert_search {
	const struct model *m;
	const struct saved_ack *a;
	int64_t started_wall_ms;
	bool found;
};

/* An alert's start time is inexact if it comes from a server's report. */
#define START_TOLERANCE_MS 2000
/* An alert dated this soon after redoubt's start may really have begun earlier. */
#define STARTUP_WINDOW_MS 60000

static bool is_new_incident(const struct alert_search *search, const struct active_alert *t)
{
	int64_t since_ms = t->headline.since_ms,
		since_wall_ms = search->m->wall_ms - (search->m->now_ms - since_ms);
	bool seen_at_startup = since_wall_ms >= search->started_wall_ms - START_TOLERANCE_MS &&
			       since_wall_ms <= search->started_wall_ms + STARTUP_WINDOW_MS;

	return since_ms != 0 && since_wall_ms > search->a->noted_wall_ms + START_TOLERANCE_MS &&
	       !seen_at_startup;
}

static void match_alert(void *owner, const struct active_alert *t)
{
	struct alert_search *search = owner;

	search->found |= active_alert_is_real(t) && t->health <= search->a->health &&
			 saved_ack_matches(search->m, search->a, t) && !is_new_incident(search, t);
}

bool saved_ack_still_applies(const struct model *m, const struct deployment *d,
			     const struct saved_ack *a, int64_t started_wall_ms)
{
	struct alert_search search = {.m = m, .a = a, .started_wall_ms = started_wall_ms};

	if (saved_ack_may_concern(a, d))
		active_alerts_each(m, d, m->now_ms, match_alert, &search);
	return search.found;
}
