#include "model/presence.h"

#include "model/model.h"

enum presence node_presence(const struct node *n)
{
	switch (n ? n->link.state : LINK_NONE) {
	case LINK_UP:
		return PRESENCE_ANSWERS;
	case LINK_AUTH_ERROR:
	case LINK_PROTOCOL:
		return PRESENCE_REJECTS_US;
	case LINK_SILENT:
		return PRESENCE_HANGS;
	case LINK_LOST:
		return n->link.error > ERROR_OTHER ? PRESENCE_REJECTS_US : PRESENCE_CLOSED;
	case LINK_FAILED:
		if (n->link.error > ERROR_OTHER)
			return PRESENCE_REJECTS_US;
		return n->link.cause == LINK_CAUSE_REFUSED ? PRESENCE_REFUSED
							   : PRESENCE_UNREACHABLE;
	default:
		return PRESENCE_UNASKED;
	}
}

bool node_answers(const struct node *n)
{
	if (n->link.state != LINK_UP || n->info_at_ms == 0 || n->info_at_ms < n->link.since_ms)
		return false;
	for (size_t i = 0; i < n->refusal_count; i++)
		if (n->refusals[i].question == ASK_INFO && n->refusals[i].at_ms > n->info_at_ms)
			return false;
	return true;
}

bool node_is_connected(const struct node *n)
{
	return node_presence(n) == PRESENCE_ANSWERS;
}

bool node_rejects_us(const struct node *n)
{
	return node_presence(n) == PRESENCE_REJECTS_US;
}

bool node_rejects_login(const struct node *n)
{
	return n && n->link.state == LINK_AUTH_ERROR;
}

bool node_denies_info(const struct node *n)
{
	return n && node_refusal(n, ASK_INFO) && node_refusal(n, ASK_INFO)->error == ERROR_NOPERM;
}

bool node_is_hidden(const struct node *n)
{
	return n && n->is_hidden;
}

bool node_replies(const struct node *n)
{
	return node_is_connected(n) || node_rejects_us(n);
}

bool node_hangs(const struct node *n)
{
	return node_presence(n) == PRESENCE_HANGS;
}

bool node_is_out_of_sight(const struct node *n)
{
	if (node_rejects_us(n))
		return true;
	if (!n || n->link.cause == LINK_CAUSE_HUNG || n->link.was_off)
		return false;
	return n->link.fell_silent || (n->link.was_reset && node_connect_fails(n));
}

bool node_connect_fails(const struct node *n)
{
	return node_presence(n) == PRESENCE_REFUSED || node_presence(n) == PRESENCE_UNREACHABLE;
}

bool node_has_vanished(const struct node *n)
{
	return node_presence(n) == PRESENCE_UNREACHABLE && !n->link.fell_silent &&
	       n->link.last_reply_ms != 0;
}

bool node_is_unresponsive(const struct node *n)
{
	return node_presence(n) != PRESENCE_UNASKED && !node_replies(n);
}
