/* Notices a master with data that is told to follow a server from outside its set: a slip, or an intruder. */
#include <string.h>

#include "base/text.h"
#include "model/store.h"

/* By then a former replica under another name has shown that it has the same history. */
#define SHOWS_WITHIN_MS 2000

static bool begins(const struct model *m, const struct node *n, const struct info_facts *f)
{
	const struct deployment *d = deployment_get(m, n->deployment_id);
	const struct node *up;

	if (n->info.role != ROLE_MASTER || n->info.keys <= 0 || !d || d->kind != KIND_REPLICATION)
		return false;
	up = node_by_addr(m, &f->master);
	return n->watchers == 0 && strcmp(f->run_id, n->info.run_id) == 0 &&
	       endpoint_is_set(&f->master) && !(up && up->deployment_id == d->id);
}

/* A promotion keeps the id of the history before it as the second one, and so does a partial resync. */
static bool history_goes_on(const struct model *m, const struct node *n, const struct info_facts *f)
{
	const char *own = n->capture.replid;
	const struct node *up = own[0] ? node_by_addr(m, &f->master) : NULL;

	return own[0] &&
	       (strcmp(f->replid2, own) == 0 || (up && strcmp(up->info.replid2, own) == 0));
}

void capture_note(struct model *m, struct node *n, const struct info_facts *f)
{
	struct capture *c = &n->capture;
	struct node *stranger;
	char addr[ENDPOINT_TEXT_BYTES], detail[SENTENCE_BYTES];

	if (f->role != ROLE_REPLICA || !endpoint_equal(&f->master, &n->info.master) ||
	    history_goes_on(m, n, f))
		*c = (struct capture){0};
	if (f->role == ROLE_REPLICA && begins(m, n, f)) {
		*c = (struct capture){.since_ms = m->now_ms, .keys = n->info.keys};
		memcpy(c->replid, n->info.replid, sizeof(c->replid));
	}
	if (c->since_ms == 0 || c->said || m->now_ms - c->since_ms < SHOWS_WITHIN_MS)
		return;
	c->said = true;
	stranger = node_by_addr(m, &f->master);
	if (stranger)
		stranger->is_stranger = true;
	m->changed |= TOPIC_HEALTH;
	text_format(detail, sizeof(detail),
		    "was master with %lld keys, and now replicates from the foreign master %s",
		    (long long)c->keys, endpoint_format(&f->master, addr));
	model_node_event(m, EVENT_CAPTURED, n, detail);
}
