#include "ui/attention.h"

#include <stdlib.h>

#include "base/mem.h"
#include "base/text.h"
#include "analysis/alert/ack.h"
#include "analysis/health/problem_format.h"
#include "model/warm.h"

/* A deployment is pieced together from the answers of many: until then anything may look wrong. */
#define GRACE_MS   5000
#define GAP_MS     10000 /* between two pieces of news */
#define REPEAT_MS  60000 /* between two of one subject, which may be flapping */

struct attention_subject {
	uint32_t id;
	bool whole;      /* a deployment; else a group */
	bool calm;       /* was seen well enough, after the grace, since it was told of */
	int64_t seen_ms, told_ms;
	uint64_t round;  /* of the look that found it last */
};

void attention_done(struct attention *a)
{
	free(a->subjects);
	*a = (struct attention){ .subjects = NULL };
}

static struct attention_subject *subject_of(struct attention *a, uint32_t id, bool whole, int64_t now_ms)
{
	size_t i = a->next < a->count ? a->next : 0; /* they come in the same order each time */

	for (size_t tried = 0; tried < a->count; tried++, i = i + 1 < a->count ? i + 1 : 0) {
		if (a->subjects[i].id != id || a->subjects[i].whole != whole)
			continue;
		a->next = i + 1;
		return &a->subjects[i];
	}
	*MEM_APPEND(a->subjects, a->count, a->cap) =
	    (struct attention_subject){ .id = id, .whole = whole, .seen_ms = now_ms };
	return &a->subjects[a->count - 1];
}

/* Without what changes from second to second: "mymaster: master 127.0.0.1:6379 down". */
static void name_words(char *out, const char *name, const struct model *m, int64_t now_ms,
		       const struct verdict *verdict)
{
	const struct format_ctx speech = { .m = m, .now_ms = now_ms, .without_ages = true };
	char words[ATTENTION_BYTES] = "";

	if (verdict->health != HEALTH_OK)
		problem_format_brief(&speech, &verdict->lead, SCOPE_ROLE, words, sizeof(words));
	text_format(out, ATTENTION_BYTES, "%s%s%s", name, name[0] && words[0] ? ": " : "", words);
}

/* An operator knows of it. */
static bool is_acknowledged(const struct model *m, const struct deployment *d, const struct verdict *verdict,
			    int64_t now_ms)
{
	struct active_alert t;
	size_t any = 0;

	if (ack_next(m, d->id, &any) == NULL && model_alerts(m)->muted[0] == '\0')
		return false;
	active_alert_of(m, d, verdict, now_ms, &t);
	return t.is_silent || ack_covers(ack_of(m, &t), &t);
}

/* g: NULL is the deployment as a whole. news: "" until there is some. */
static void look_at(struct attention *a, const struct model *m, const struct deployment *d, const struct group *g,
		    const struct verdict *verdict, int64_t now_ms, char *news)
{
	struct attention_subject *s = subject_of(a, g != NULL ? g->id : d->id, g == NULL, now_ms);

	s->round = a->round;
	/* What is so when nobody knows of it any more is news. */
	if (verdict->health != HEALTH_CRITICAL || is_acknowledged(m, d, verdict, now_ms)) {
		/* Unknown is no all-clear: what was critical may be so all the while. */
		s->calm |= now_ms - s->seen_ms >= GRACE_MS && verdict->health != HEALTH_UNKNOWN;
		return;
	}
	if (!s->calm || (s->told_ms != 0 && now_ms - s->told_ms < REPEAT_MS))
		return;
	if (news[0] == '\0' && (a->told_ms == 0 || now_ms - a->told_ms >= GAP_MS)) {
		name_words(news, g != NULL ? g->name : d->name, m, now_ms, verdict);
		a->told_ms = now_ms;
	} else if (g != NULL || news[0] == '\0') { /* else it is critical because of the master that was told of */
		return;
	}
	s->calm = false;
	s->told_ms = now_ms;
}

void attention_look(struct attention *a, const struct model *m, int64_t now_ms,
		    struct attention_news *out)
{
	static const char *const words[] = { "ok", "unknown", "WARNING", "CRITICAL" };
	struct verdict worst = { .health = HEALTH_OK }, verdict;
	const char *name = "";
	char text[ATTENTION_BYTES];
	size_t count = 0, kept = 0;

	*out = (struct attention_news){ .title = ATTENTION_NAME };
	a->round++;
	FOR_EACH_DEPLOYMENT(d, m) {
		for (size_t i = 0; i < d->group_count; i++) {
			groups_warm_ahead(m, d, i);
			health_group(m, d->groups[i], now_ms, &verdict);
			look_at(a, m, d, d->groups[i], &verdict, now_ms, out->text);
		}
		health_deployment(m, d, now_ms, &verdict);
		look_at(a, m, d, NULL, &verdict, now_ms, out->text);
		if (count++ == 0 || verdict.health > worst.health) {
			worst = verdict;
			name = d->name;
		}
	}
	/* Forgets the subjects that are gone. */
	for (size_t i = 0; i < a->count; i++)
		if (a->subjects[i].round == a->round)
			a->subjects[kept++] = a->subjects[i];
	a->count = kept;
	/* All well with several: no one of them is meant. */
	name_words(text, worst.health == HEALTH_OK && count > 1 ? "" : name, m, now_ms, &worst);
	if (count > 0)
		text_append(out->title, sizeof(out->title), ": %s%s%s", words[worst.health], text[0] ? " " : "", text);
}
