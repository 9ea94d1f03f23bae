/* Requests CLIENT LIST or another long reply for a caller. The reply does not enter the model. */
#include "io/poll/watch_private.h"

#include <stdlib.h>

#include "base/mem.h"
#include "base/text.h"
#include "io/redis/client_list_parse.h"

struct pending_client_list {
	struct pending_client_list *next;
	uint32_t token, tag, node_id;
	watch_census_done *done;
	watch_reply_done *on_reply; /* if set, replaces `done` and gets the unparsed reply */
	void *owner;
};

/* Unlinks the request before calling its callback, which may add a new request. */
static void complete_request(struct pending_client_list **slot,
			     const struct client_list_reply *clients, const char *why)
{
	struct pending_client_list *p = *slot;

	*slot = p->next;
	if (p->on_reply)
		p->on_reply(p->tag, NULL, why, p->owner);
	else
		p->done(p->tag, clients, why, p->owner);
	free(p);
}

static void complete_with_reply(struct pending_client_list **slot, const struct reply *reply)
{
	struct pending_client_list *p = *slot;

	*slot = p->next;
	p->on_reply(p->tag, reply, NULL, p->owner);
	free(p);
}

static void handle_client_list(struct watch *w, struct pending_client_list **slot,
			       const struct reply *reply)
{
	const struct node *n = model_node(w->config.model, (*slot)->node_id);
	struct client_list_reply clients = {0};
	char why[160] = "its reply is not a client list";

	watch_ask_about_commands(watch_find_up(w, (*slot)->node_id), reply);
	if (reply->type == REPLY_STRING && client_list_parse(&clients, n, reply->str, reply->len)) {
		complete_request(slot, &clients, NULL);
	} else {
		if (reply->type == REPLY_ERROR)
			text_clean(why, sizeof(why), reply->str, reply->len);
		complete_request(slot, NULL, why);
	}
	client_list_done(&clients);
}

bool watch_take_clients(struct watch *w, uint32_t token, const struct reply *reply,
			enum answer failure)
{
	struct pending_client_list **slot = &w->censuses;

	while (*slot && (*slot)->token != token)
		slot = &(*slot)->next;
	if (!*slot)
		return false;
	if (reply && (*slot)->on_reply)
		complete_with_reply(slot, reply);
	else if (reply)
		handle_client_list(w, slot, reply);
	else
		complete_request(
		    slot, NULL, failure == ANSWER_TIMEOUT ? "no reply in time" : "connection lost");
	return true;
}

/* Fails a node's pending requests, because closing a link invokes no callbacks. Restarts the scan
 * after each callback, which may have changed the list. */
void watch_abandon_censuses(struct watch *w, uint32_t node_id)
{
	struct pending_client_list **slot = &w->censuses;

	while (*slot) {
		if ((*slot)->node_id == node_id) {
			complete_request(slot, NULL, "connection closed");
			slot = &w->censuses;
		} else {
			slot = &(*slot)->next;
		}
	}
}

void watch_forget_censuses(struct watch *w)
{
	while (w->censuses) {
		struct pending_client_list *p = w->censuses;

		w->censuses = p->next;
		free(p);
	}
}

static struct pending_client_list *add_pending(struct entry *e, uint32_t tag, void *owner)
{
	struct watch *w = e->watch;
	struct pending_client_list *p = mem_alloc(sizeof(*p));

	*p = (struct pending_client_list){.next = w->censuses,
					  .token = w->last_token,
					  .tag = tag,
					  .node_id = e->id,
					  .owner = owner};
	w->censuses = p;
	return p;
}

bool watch_request_client_list(struct watch *w, uint32_t node_id, uint32_t tag,
			       watch_census_done *done, void *owner)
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
	add_pending(e, tag, owner)->on_reply = done;
	return true;
}

bool watch_read_clients(const struct watch *w, uint32_t node_id, const struct reply *reply,
			struct client_list_reply *out)
{
	const struct entry *e = watch_find_entry(w, node_id);
	const struct node *n = model_node(w->config.model, node_id);

	*out = (struct client_list_reply){0};
	if (!reply->str ||
	    (!client_list_parse_all(out, n, reply->str, reply->len) && reply->len > 0))
		return false;
	if (e && e->link)
		link_mark_own(e->link, out);
	return true;
}
