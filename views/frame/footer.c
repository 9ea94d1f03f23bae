/* Key hints: what works where the focus is, made from the keys in force. */
#include "analysis/plan/plan.h"
#include "base/text.h"
#include "model/server_kind.h"
#include "views/dashboard/trends.h"
#include "views/frame/header_private.h"
#include "views/frame/timeline.h"
#include "views/load/load.h"

/* From left to right. The rank says who is left out last: 0 is never. */
static const struct {
	enum command command;
	int rank;
} hints[] = {
    {CMD_PLAY, 2}, {CMD_NEXT_EVENT, 3}, {CMD_NEXT_CRITICAL, 4}, {CMD_FORWARD, 6},
    {CMD_PLAY_FASTER, 5},
    {CMD_DEMO_CRASH, 0}, {CMD_PROBLEMS, 1}, {CMD_COPY, 4},
    {CMD_FAILOVER, 1}, {CMD_CKQUORUM, 2}, {CMD_ACTIONS, 1}, {CMD_INFO, 2}, {CMD_LINE, 2}, {CMD_ENTER, 4}, {CMD_BACK, 3},
    {CMD_MEMKEYS, 1}, {CMD_FILTER, 4}, {CMD_SORT_NEXT, 5}, {CMD_BY, 7}, {CMD_NEXT_PANE, 4}, {CMD_ZOOM, 7}, {CMD_SPAN, 7}, {CMD_REWIND, 6},
    {CMD_FREEZE, 8}, {CMD_NEXT_DEPLOYMENT, 3}, {CMD_HELP, 0}, {CMD_QUIT, 1},
};
#define HINTS     (sizeof(hints) / sizeof(hints[0]))
#define RANK_LAST 8

struct hint {
	char key[16];
	char label[80]; /* "": not shown */
	int width;
};

/* A hint for a key that would only be refused is worse than none. */
static bool hint_applies(enum command command, const struct view_context *c, const struct view *v)
{
	const struct deployment *d = model_deployment(c->model, c->deployment_id);

	if (!key_binding_applies(key_binding_of(command), c->replay))
		return false;
	switch (command) {
	case CMD_DEMO_CRASH:
		return c->is_demo && !c->read_only && c->judged && c->judged->verdict.health == HEALTH_OK;
	case CMD_ACTIONS:
		return d && !c->replay && !c->past;
	case CMD_FAILOVER:
		return d && !c->read_only && !c->replay && !(v && view_takes(v, CMD_ACTIONS)) &&
		       !deployment_failover_owner(c->model, d) &&
		       !(d->group_count > 0 && server_find_untested(c->model, d->groups[0], NULL));
	case CMD_CKQUORUM:
		return d && !(v && view_takes(v, CMD_ACTIONS)) && !c->replay &&
		       (d->kind == KIND_SENTINEL || d->kind == KIND_CLUSTER);
	case CMD_PROBLEMS:
		return c->judged && c->judged->verdict.health != HEALTH_OK && !(v && v->ops == &problems_view);
	case CMD_MEMKEYS:
		return d && c->is_load && !c->past;
	case CMD_COPY:
		return v && v->ops->copy;
	case CMD_REWIND:
		return !c->replay;
	case CMD_FILTER:
		return v && v->ops->uses_filter;
	case CMD_ENTER:
	case CMD_SORT_NEXT:
		return v && view_takes(v, command);
	case CMD_BY:
		return v && (view_takes(v, command) || v->ops == &topology_view);
	case CMD_BACK:
		return ((c->node_id != 0 || (v && v->ops == &trends_view)) && !c->dashboard) || (v && v->filter[0]);
	case CMD_SPAN:
		return v && (v->ops == &trends_view || (v->ops == &topology_view && c->dashboard) ||
			     (v->ops == &node_view && trends_group_of(c->model, c->node_id)));
	case CMD_NEXT_PANE:
	case CMD_ZOOM:
		return c->dashboard;
	case CMD_NEXT_DEPLOYMENT:
		return c->deployment_count > 1 && !(v && v->ops->of_all);
	default:
		return true;
	}
}

static const char *hint_label(enum command command, const struct view_context *c,
			      const struct view *v)
{
	if (command == CMD_FILTER && v->ops->filter_help)
		return v->ops->filter_help;
	if (command == CMD_FREEZE && c->frozen)
		return "unfreeze";
	if (command == CMD_PLAY && c->timeline && c->timeline->state == TIMELINE_PLAYING)
		return "pause";
	if (command == CMD_ENTER && v->ops->enter_hint)
		return v->ops->enter_hint;
	if (command == CMD_ENTER && topology_view_enter(v))
		return topology_view_enter(v);
	if (command == CMD_ENTER && v->ops == &problems_view)
		return problems_view_enter(v, c);
	if (command == CMD_ENTER && load_view_leads_on(v))
		return "how to";
	if (command == CMD_BY)
		return v->ops == &topology_view && c->dashboard ? "all servers" : v->ops->by_hint;
	if (command == CMD_ZOOM && c->zoomed)
		return "all panes";
	return key_binding_of(command)->label;
}

size_t header_problem_count(const struct view_context *shown)
{
	const struct view_context c = live_context(shown);
	const struct deployment *d = model_deployment(c.model, c.judged->deployment_id);

	if (!d || c.judged->problem_count > 0)
		return c.judged->problem_count;
	/* The status line's plan has collected them already, except one that only the verdict has. */
	c.judged->problem_count = recovery_plan_of(c.model, d, c.now_ms)->problem_count;
	if (c.judged->problem_count == 0 || c.judged->verdict.lead.kind == PROBLEM_NOT_ALL_WATCHED)
		c.judged->problem_count++;
	return c.judged->problem_count;
}

static struct hint hint_make(enum command command, const struct view_context *c,
			     const struct view *v)
{
	const struct keymap *keys = c->keys ? c->keys : keymap_builtin();
	struct hint h = {"", "", 0};

	/* Where the key was taken away, nobody is to be told of it. */
	if (keys->keys[command][0] == KEYC_NONE || !hint_applies(command, c, v))
		return h;
	key_name(keys->keys[command][0], h.key);
	if (command == CMD_PROBLEMS)
		text_format(h.label, sizeof(h.label), "%zu problem%s", header_problem_count(c), header_problem_count(c) == 1 ? "" : "s");
	else
		text_format(h.label, sizeof(h.label), "%s", hint_label(command, c, v));
	h.width = text_width(h.key) + 1 + text_width(h.label) + 2;
	return h;
}

static int hint_rank(size_t index, const struct view_context *c, const struct view *v)
{
	enum command command = hints[index].command;

	for (size_t i = 0; v && i < sizeof(v->ops->first_hints) / sizeof(v->ops->first_hints[0]); i++)
		if (v->ops->first_hints[i] == command)
			return 0;
	if ((c->zoomed && command == CMD_ZOOM) || (c->frozen && command == CMD_FREEZE)) /* it leads back */
		return 2;
	return hints[index].rank;
}

void footer_help_draw(const struct pane *p, const struct view_context *c, enum help_topic topic)
{
	static const char *const next[HELP_TOPICS] = {"legend", "commands", "keys"};
	int x = 1;

	pane_fill(p, STYLE_KEY_LABEL);
	x = view_command_hint(p, x, c, CMD_BACK, "back");
	x = view_command_hint(p, x, c, CMD_FILTER, "search");
	x = view_command_hint(p, x, c, CMD_NEXT_PANE, next[topic]);
	x = view_command_hint(p, x, c, CMD_DOWN, "scroll");
	x = view_command_hint(p, x, c, CMD_PAGE_DOWN, "page");
	x = view_command_hint(p, x, c, CMD_TOP, "first");
	view_command_hint(p, x, c, CMD_BOTTOM, "last");
}

void footer_draw(const struct pane *p, const struct view_context *c, const struct view *focused)
{
	struct hint all[HINTS];
	bool shown[HINTS] = {false};
	int room = p->width - 1 + 2, x = 1; /* the last needs no blanks behind it */

	pane_fill(p, STYLE_KEY_LABEL);
	for (size_t i = 0; i < HINTS; i++)
		all[i] = hint_make(hints[i].command, c, focused);
	for (int rank = 0; rank <= RANK_LAST; rank++)
		for (size_t i = 0; i < HINTS; i++) {
			if (hint_rank(i, c, focused) != rank || !all[i].label[0] || all[i].width > room)
				continue;
			room -= all[i].width;
			shown[i] = true;
		}
	for (size_t i = 0; i < HINTS; i++)
		if (shown[i])
			x = view_command_hint(p, x, c, hints[i].command, all[i].label);
}
