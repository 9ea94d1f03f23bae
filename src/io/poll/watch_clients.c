/* Asks a node for its CLIENT LIST, or any other long answer. That goes to whoever asked, not into the model. */
#include "config.h"
#include "io/poll/watch_private.h"

#include <stdlib.h>

#include "base/mem.h"
#include "base/text.h"
#include "io/redis/client_list_parse.h"

struct pending_census {
	struct pending_census *next;
	uint32_t token, tag, node_id;
	watch_census_done *done;
	watch_reply_done *take_reply; /* in its place: the reply as it is */
	void *owner;
};

/* Hands over the result. The question leaves the list first, since the callback may ask again. */
static void hand_over(struct pending_census **place, const struct client_list_reply *census,
		      const char *why)
{
	struct pending_census *p = *place;

	*place = p->next;
	if (p->take_reply)
		p->take_reply(p->tag, NULL, why, p->owner);
	else
		p->done(p->tag, census, why, p->owner);
	free(p);
}

static void hand_reply(struct pending_census **place, const struct reply *reply)
{
	struct pending_census *p = *place;

	*place = p->next;
	p->take_reply(p->tag, reply, NULL, p->owner);
	free(p);
}

static void take_list(struct pending_census **place, const struct reply *reply)
{
	struct client_list_reply census = {0};
	char why[160] = "its reply is not a client list";

	if (reply->type == REPLY_STRING && client_list_parse(&census, reply->str, reply->len)) {
		hand_over(place, &census, NULL);
	} else {
		if (reply->type == REPLY_ERROR)
			text_clean(why, sizeof(why), reply->str, reply->len);
		hand_over(place, NULL, why);
	}
	client_list_done(&census);
}

bool watch_take_clients(struct watch *w, uint32_t token, const struct reply *reply,
			enum answer failure)
{
	struct pending_census **place = &w->censuses;

	while (*place && (*place)->token != token)
		place = &(*place)->next;
	if (!*place)
		return false;
	if (reply && (*place)->take_reply)
		hand_reply(place, reply);
	else if (reply)
		take_list(place, reply);
	else
		hand_over(place, NULL,
			  failure == ANSWER_TIMEOUT ? "no reply in time" : "connection lost");
	return true;
}

/* Ends the questions to a node whose link is closed, since closing a link calls nothing back. Begins again after each
 * callback, which may have changed the list. */
void watch_abandon_censuses(struct watch *w, uint32_t node_id)
{
	struct pending_census **place = &w->censuses;

	while (*place) {
		if ((*place)->node_id == node_id) {
			hand_over(place, NULL, "connection closed");
			place = &w->censuses;
		} else {
			place = &(*place)->next;
		}
	}
}

void watch_forget_censuses(struct watch *w)
{
	while (w->censuses) {
		struct pending_census *p = w->censuses;

		w->censuses = p->next;
		free(p);
	}
}

static struct pending_census *add_pending(struct entry *e, uint32_t tag, void *owner)
{
	struct watch *w = e->watch;
	struct pending_census *p = mem_alloc(sizeof(*p));

	*p = (struct pending_census){.next = w->censuses,
				     .token = w->last_token,
				     .tag = tag,
				     .node_id = e->id,
				     .owner = owner};
	w->censuses = p;
	return p;
}

bool watch_ask_census(struct watch *w, uint32_t node_id, uint32_t tag, watch_census_done *done,
		      void *owner)
{
	static const char *const list[] = {"CLIENT", "LIST"};
	struct entry *e = watch_find_up(w, node_id);

	if (!e || !link_ask_argv(e->link, 2, list, ++w->last_token))
		return false;
	add_pending(e, tag, owner)->done = done;
	return true;
}

bool watch_ask_reply(struct watch *w, uint32_t node_id, const struct buf *command, uint32_t tag,
		     watch_reply_done *done, void *owner)
{
	struct entry *e = watch_find_up(w, node_id);

	if (!e || !link_ask_wire(e->link, command->data, command->len, ++w->last_token))
		return false;
	add_pending(e, tag, owner)->take_reply = done;
	return true;
}

bool watch_read_clients(const struct watch *w, uint32_t node_id, const struct reply *reply,
			struct client_list_reply *out)
{
	const struct entry *e = watch_find_entry(w, node_id);

	*out = (struct client_list_reply){0};
	if (!reply->str || (!client_list_parse_all(out, reply->str, reply->len) && reply->len > 0))
		return false;
	if (e && e->link)
		link_mark_own(e->link, out);
	return true;
}
