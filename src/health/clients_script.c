/* A script that makes the server answer BUSY: the refusal names the command that stops it, and FUNCTION STATS
 * the function. */
#include "health/clients_judge.h"

#include <string.h>

#include "base/text.h"
#include "model/model_private.h"

#define SENDER_LISTED_MS 60000 /* before it began */

enum problem_kind script_problem(const struct node *n)
{
	const struct script *s = node_script(n);

	if (!s || s->kind == SCRIPT_OTHER)
		return PROBLEM_BLOCKED;
	return s->is_unkillable ? PROBLEM_SCRIPT_UNKILLABLE : PROBLEM_SCRIPT_RUNS;
}

/* The server lists no clients now. Only one application that sent scripts just before is a hint. */
const struct application *script_sender(const struct node *n)
{
	const struct clients *c = node_clients(n);
	const struct application *found = NULL;

	if (!c || !node_script(n) || n->info_at_ms - c->listed_ms > SENDER_LISTED_MS)
		return NULL;
	for (size_t i = 0; i < c->application_count; i++) {
		if (c->applications[i].scripts > 0 && found)
			return NULL;
		if (c->applications[i].scripts > 0)
			found = &c->applications[i];
	}
	return found;
}

static void note_busy(struct model *m, struct node *n, const char *words)
{
	struct script *s = &clients_keep(n)->script;
	enum script_kind kind = strstr(words, "FUNCTION KILL") ? SCRIPT_FUNCTION
				: strstr(words, "SCRIPT KILL") ? SCRIPT_EVAL
							       : SCRIPT_OTHER;

	if (s->kind == kind)
		return;
	*s = (struct script){.kind = kind};
	m->changed |= TOPIC_HEALTH;
}

static bool is_unkillable(const struct observation *obs)
{
	return obs->question == ASK_ACTION && obs->u.action->stage == ACTION_REFUSED && obs->text &&
	       strncmp(obs->text, "UNKILLABLE", strlen("UNKILLABLE")) == 0;
}

void script_note(struct model *m, const struct observation *obs, struct node *n)
{
	struct script *s;

	if (obs->question == ASK_INFO && obs->error == ERROR_BUSY)
		note_busy(m, n, obs->text ? obs->text : "");
	if (!node_script(n))
		return;
	s = &n->clients->script;
	if (obs->question == ASK_INFO && obs->error != ERROR_BUSY) {
		*s = (struct script){.kind = SCRIPT_NONE};
	} else if (obs->question == ASK_FUNCTION) {
		s->was_asked = true;
		text_format(s->function, sizeof(s->function), "%s",
			    obs->answer == ANSWER_OK ? obs->u.function : "");
	} else if (is_unkillable(obs)) {
		s->is_unkillable = true;
	} else {
		return;
	}
	m->changed |= TOPIC_HEALTH;
}
