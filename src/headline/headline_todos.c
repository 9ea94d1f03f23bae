#include <string.h>

#include "base/text.h"
#include "headline/trouble.h"

struct collecting {
	const struct model *m;
	const struct deployment *d;
	struct headline_todos *todos;
};

static void add(const struct collecting *c, const struct headline *h, const char *name)
{
	struct headline_todos *todos = c->todos;
	char text[HEADLINE_TODO_BYTES], *out;

	headline_todo(h, NULL, text, sizeof(text));
	if (!text[0] || todos->count == HEADLINE_TODOS_MAX)
		return;
	if (h->todo_names_it || c->d->group_count < 2)
		name = "";
	out = todos->text[todos->count];
	text_format(out, sizeof(todos->text[0]), "%.100s%s%s", name, name[0] ? ": " : "", text);
	for (size_t i = 0; i < todos->count; i++)
		if (strcmp(todos->text[i], out) == 0)
			return;
	todos->count++;
}

static void take(void *owner, const struct trouble *t)
{
	const struct collecting *c = owner;
	const struct group *g = model_group(c->m, t->of.group_id);

	if (t->health >= HEALTH_WARNING)
		add(c, &t->headline, g ? g->name : "");
}

/* What the headline advises, then what each alert does. */
void headline_todos_of(const struct model *m, const struct deployment *d, int64_t now_ms,
		       struct headline_todos *out)
{
	struct collecting c = {m, d, out};
	const struct group *g;
	struct verdict v;
	struct headline h;

	out->count = 0;
	health_deployment(m, d, now_ms, &v);
	v.bad_groups = 0; /* each has an alert of its own */
	headline_of(m, d, &v, now_ms, false, &h);
	g = model_group(m, v.lead.group_id);
	add(&c, &h, g ? g->name : "");
	troubles_each(m, d, now_ms, take, &c);
}
