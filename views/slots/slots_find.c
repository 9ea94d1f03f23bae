/* Search on the Slots screen: a slot by number, a shard by address, port or letter, or the slot of
 * a key. */
#include <string.h>
#include <strings.h>

#include "base/number.h"
#include "base/text.h"
#include "views/slots/slots_private.h"

#define HINT_MAX_BYTES 30 /* longest search text that a hint repeats */

/* --- searching ------------------------------------------------------------------------------- */

/* Rejects leading zeros: "007" is a key, not a number. */
static bool parse_number(const char *text, int64_t max, int64_t *out)
{
	size_t len = strlen(text);

	return (text[0] != '0' || len == 1) && number_parse(text, len, 0, max, out);
}

/* Parses a port, a host, or both. Returns false for any other text. */
static bool parse_address(const char *text, struct endpoint *out)
{
	const char *port = text + (text[0] == ':');
	struct endpoint other;
	int64_t number;

	*out = (struct endpoint){0};
	if (parse_number(port, UINT16_MAX, &number)) {
		out->port = (uint16_t)number;
		return number > 0;
	}
	if (!endpoint_parse(out, text, 1) || !endpoint_parse(&other, text, 2))
		return false;
	out->port = out->port == other.port ? out->port : 0;
	return true;
}

static bool has_address(const struct node *n, const struct endpoint *address)
{
	if (address->port != 0 && address->port != n->addr.port)
		return false;
	return !address->host[0] || strcasecmp(address->host, n->addr.host) == 0 ||
	       (n->member && strcasecmp(address->host, n->member->hostname) == 0);
}

static struct owner *owner_with(struct slots *s, const struct node *n)
{
	for (size_t r = 0; r < s->owner_count; r++)
		if (s->owners[r].node_id == n->id ||
		    (n->group_id != 0 && s->owners[r].group_id == n->group_id))
			return &s->owners[r];
	return NULL;
}

static void found_add(struct slots *s, struct owner *o)
{
	if (o->found)
		return;
	o->found = true;
	if (s->found_count++ == 0)
		s->found_rank = (uint16_t)(o - s->owners);
}

static void find_address(struct slots *s, const struct view_context *c, const char *text)
{
	struct endpoint address;
	char numeric[ENDPOINT_TEXT_BYTES];
	bool is_address = parse_address(
	    host_name_to_address(c->model, c->deployment_id, text, numeric), &address);

	FOR_EACH_NODE(n, c->model, c->deployment_id) {
		bool matches = (is_address && has_address(n, &address)) ||
			       strcmp(text, node_short_name(c->model, n)) == 0;
		struct owner *o = matches ? owner_with(s, n) : NULL;

		if (!o)
			continue;
		if (s->found_count == 0 && o->node_id != n->id)
			text_format(s->found_replica, sizeof(s->found_replica), "%s",
				    node_short_name(c->model, n));
		found_add(s, o);
	}
}

static void find_letter(struct slots *s, const char *text)
{
	for (size_t r = 0; text[0] && !text[1] && r < s->owner_count; r++)
		if (owner_has_letter(s->owners[r].letter) &&
		    owner_letter(s->owners[r].letter) == text[0])
			found_add(s, &s->owners[r]);
}

static bool has_port(const struct slots *s, int64_t port)
{
	for (size_t r = 0; r < s->owner_count; r++)
		if (s->owners[r].port == port)
			return true;
	return false;
}

/* ":7002" and "10.0.0.7:7002" are hardly meant as keys. */
static bool looks_like_address(const char *text)
{
	const char *port = strrchr(text, ':');

	return port && port[1] && strspn(text, "0123456789.") == (size_t)(port - text) &&
	       strspn(port + 1, "0123456789") == strlen(port + 1);
}

static void found_slot(struct slots *s, enum slots_found what, unsigned slot)
{
	s->found = what;
	s->found_slot = slot;
	s->found_rank = s->rank_of[slot];
}

static void find(struct slots *s, const struct view_context *c, const char *text)
{
	int64_t slot;

	if (parse_number(text, SLOT_COUNT - 1, &slot)) {
		found_slot(s, FOUND_SLOT, (unsigned)slot);
		text_format(s->found_hint, sizeof(s->found_hint),
			    has_port(s, slot) ? "for port %s type :%s" : "for key %s type {%s}",
			    text, text);
		return;
	}
	find_letter(s, text);
	if (s->found_count == 0)
		find_address(s, c, text);
	if (s->found_count == 0) {
		found_slot(s, FOUND_KEY, slot_of_key(text, strlen(text)));
		if (looks_like_address(text))
			text_format(s->found_hint, sizeof(s->found_hint),
				    "no node has that address");
		return;
	}
	s->found = s->found_count == 1 ? FOUND_SHARD : FOUND_SHARDS;
	if (strlen(text) <= HINT_MAX_BYTES && !looks_like_address(text))
		text_format(s->found_hint, sizeof(s->found_hint), "for key %s type {%s}", text,
			    text);
}

void slots_find(struct slots *s, const struct view_context *c)
{
	struct view *v = &s->view;

	s->found = FOUND_NOTHING;
	s->found_count = 0;
	s->found_rank = RANK_NONE;
	s->found_hint[0] = s->found_replica[0] = '\0';
	if (v->filter[0])
		find(s, c, v->filter);
	if (strcmp(s->last_filter, v->filter) == 0) /* only a new search moves the cursor */
		return;
	memcpy(s->last_filter, v->filter, sizeof(s->last_filter));
	if (s->found == FOUND_SLOT || s->found == FOUND_KEY)
		slots_cursor_set(s, s->found_slot);
	else if (s->found_rank != RANK_NONE)
		list_select_id(&v->list, s->owners[s->found_rank].node_id);
}

/* --- drawing the result ---------------------------------------------------------------------- */

static int draw_state(const struct slots *s, const struct owner *o, const struct pane *p, int x)
{
	if (o->state == SLOT_FAIL)
		return pane_text(p, 0, x + 2, -1, STYLE_CRITICAL, "FAILED");
	if (o->state == SLOT_REFUSED)
		return pane_text(p, 0, x + 2, -1, STYLE_CRITICAL,
				 s->down ? "UNAVAILABLE: cluster down"
					 : "UNAVAILABLE: its owner refuses clients");
	if (o->state == SLOT_PFAIL)
		return pane_text(p, 0, x + 2, -1, STYLE_WARNING, "suspected (fail?)");
	return x;
}

static int draw_slot(const struct slots *s, const struct pane *p)
{
	const struct owner *o = s->found_rank != RANK_NONE ? &s->owners[s->found_rank] : NULL;
	int x = pane_textf(p, 0, 0, -1, STYLE_MATCH, "%sslot %u",
			   s->found == FOUND_KEY ? "key in " : "", s->found_slot);

	if (!o)
		return pane_text(p, 0, x + 2, -1, STYLE_CRITICAL, "UNAVAILABLE: it has no master");
	x = pane_textf(p, 0, x + 2, -1, STYLE_STRONG, "owner %s", o->addr);
	if (owner_has_letter(o->letter))
		x = pane_textf(p, 0, x + 2, -1, STYLE_STRONG, "(%c)", owner_letter(o->letter));
	x = draw_state(s, o, p, x);
	if ((s->open[s->found_slot / 8] >> (s->found_slot % 8)) & 1)
		x = pane_text(p, 0, x + 2, -1, STYLE_NOTICE, "being moved");
	return x;
}

static int draw_shard(struct slots *s, const struct view_context *c, const struct pane *p)
{
	struct owner *o = &s->owners[s->found_rank];
	char name[ENDPOINT_TEXT_BYTES], text[SENTENCE_BYTES];
	int x;

	slots_owner_fill(o, c);
	x = pane_textf(p, 0, 0, -1, STYLE_MATCH, "shard %s", slots_owner_name(o, name));
	if (owner_has_letter(o->letter))
		x = pane_text(p, 0, x + 2, -1, STYLE_STRONG, o->addr);
	x = draw_state(s, o, p, x);
	if (s->found_replica[0])
		x = pane_textf(p, 0, x + 2, -1, STYLE_TEXT, "master of %s", s->found_replica);
	text_format(text, sizeof(text), "slot%s %s", o->slots == 1 ? "" : "s", o->ranges);
	return sentence_draw(p, 0, x + 2, -1, STYLE_TEXT, text);
}

void slots_found_draw(struct slots *s, const struct view_context *c, const struct pane *p)
{
	int x;

	if (s->found == FOUND_SHARDS)
		x = pane_textf(p, 0, 0, -1, STYLE_MATCH, "%zu shards", s->found_count);
	else if (s->found == FOUND_SHARD)
		x = draw_shard(s, c, p);
	else
		x = draw_slot(s, p);
	if (x + 3 + text_width(s->found_hint) <= p->width)
		pane_text(p, 0, x + 3, -1, STYLE_DIM, s->found_hint);
}
