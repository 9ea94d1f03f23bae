/* Writes the advice of a rolling restart: what to do now, what it costs, and what to look at. */
#include "features/maintenance/roll.h"

#include <string.h>

#include "analysis/health/restart_advice.h"
#include "analysis/restart/node_settings_compare.h"
#include "analysis/restart/restart_config.h"
#include "base/text.h"
#include "base/units.h"
#include "model/inventory/node_labels.h"
#include "model/replication/rdb_version.h"

#define NAMED_MAX 3 /* warnings or nodes listed per kind; the rest are only counted */

struct advice {
	const struct roll_plan *plan;
	const struct roll_advice_options *options;
	struct sheet *out;
};

static void __attribute__((format(printf, 4, 5)))
add_line(const struct advice *a, enum health health, const char *label, const char *format, ...)
{
	char text[2 * ROLL_TEXT_BYTES];
	va_list args;

	va_start(args, format);
	text_vformat(text, sizeof(text), format, args);
	va_end(args);
	short_names_apply(&a->options->names, text, sizeof(text));
	sheet_line_add(a->out, health, label, "%s", text);
}

/* --- the next step -------------------------------------------------------------------------------- */

static bool has_sentinel(const struct roll_step *s)
{
	for (size_t i = 0; i < s->count; i++)
		if (s->members[i].node && s->members[i].node->is_sentinel)
			return true;
	return false;
}

static void advise_command(const struct advice *a, const char *label)
{
	const struct roll_plan *p = a->plan;
	char command[ROLL_TEXT_BYTES], where[ENDPOINT_TEXT_BYTES + 8] = "";
	char first[ROLL_TO_BYTES + 24] = "";
	enum roll_command_kind kind =
	    roll_command(p, p->next.step, a->options->restart_command, command);
	bool is_pod = kind == ROLL_DELETES_POD;

	if (kind == ROLL_ON_HOST)
		text_format(where, sizeof(where),
			    "on %s: ", node_host(p->next.step->members->node));
	if (p->goal->to[0] && kind != ROLL_OWN_COMMAND)
		text_format(first, sizeof(first), "%s %s, then ",
			    is_pod ? "set the image to" : "install", p->goal->to);
	sheet_line_add(a->out, HEALTH_OK, label, "%s%s%s", where, first, command);
	text_format(a->out->command, sizeof(a->out->command), "%s", command);
	if (has_sentinel(p->next.step))
		add_line(a, HEALTH_OK, "keep",
			 "the Sentinel's configuration file, or its peers count it twice");
	if (is_pod)
		add_line(a, HEALTH_WARNING, "not",
			 "kubectl rollout restart: it does not wait for replicas to sync");
}

static void advise_switchover(const struct advice *a)
{
	const struct roll_next *next = &a->plan->next;
	bool by_key = a->options->has_keys && !a->options->cannot_act;
	char from[ENDPOINT_TEXT_BYTES], to[ENDPOINT_TEXT_BYTES];

	add_line(a, HEALTH_OK, "now", "%s master %s to %s: writes wait briefly, none is lost",
		 by_key ? "Enter switches" : "switch", endpoint_format(&next->node->addr, from),
		 endpoint_format(&next->to->addr, to));
	if (a->options->cannot_act)
		add_line(a, HEALTH_UNKNOWN, "blocked", "%s", a->options->cannot_act);
	if (!rdb_can_load(next->node, next->to))
		add_line(a, HEALTH_WARNING, "hurry",
			 "upgrade %s right after it: a full resync would empty it", from);
	if (next->switches_again)
		add_line(a, HEALTH_OK, "later",
			 "it is switched over again when the host of %s has its turn", to);
}

static void advise_config_rewrite(const struct advice *a)
{
	char addr[ENDPOINT_TEXT_BYTES];

	add_line(a, HEALTH_OK, "now", "%s of %s (CONFIG REWRITE), or it comes back in its old role",
		 a->options->has_keys && !a->options->cannot_act ? "Enter writes the file"
								 : "write the file",
		 endpoint_format(&a->plan->next.node->addr, addr));
}

static const char *restart_reason(const struct roll_member *member)
{
	if (member->is_unsynced)
		return "it is not in sync anyway";
	if (member->phase == ROLL_SENTINELS)
		return "all data nodes have had their turn";
	if (member->phase == ROLL_MASTERS)
		return "no replica can replace it";
	return member->mark && member->mark->was_master ? "it is no longer master"
							: "replicas go first";
}

static void advise_restart(const struct advice *a)
{
	const struct roll_plan *p = a->plan;
	const struct roll_step *s = p->next.step;
	char name[ENDPOINT_TEXT_BYTES];

	roll_step_name(p, s, name);
	if (p->goal->by_hosts)
		add_line(a, HEALTH_OK, "now", "reboot %s%s", name,
			 s->masters > 0 || stop_reason_of(&p->next.verdict, STOP_MASTER_STAYS)
			     ? ""
			     : ": no master runs there");
	else
		add_line(a, HEALTH_OK, "now", "restart %s: %s", name, restart_reason(s->members));
}

/* The part of the advice that shows a stop reason. Resync cost and rollback have their own lines,
 * and get SECTION_NONE. */
enum reason_section { SECTION_BLOCKERS, SECTION_PREPARATION, SECTION_RISKS, SECTION_NONE };

static enum reason_section section_of(const struct stop_reason *r)
{
	if (r->answer > STOP_LESS_SAFE)
		return SECTION_BLOCKERS;
	if (r->kind == STOP_FULL_RESYNC || r->kind == STOP_ENDS_ROLLBACK)
		return SECTION_NONE;
	bool is_about_files = r->kind == STOP_OLD_ROLE || r->kind == STOP_OWN_SETTINGS ||
			      r->kind == STOP_NOTHING_SAVED;
	bool is_about_versions = r->kind == STOP_VERSION_JUMP || r->kind == STOP_CANNOT_COPY ||
				 r->kind == STOP_PROTECTED_BUS || r->kind == STOP_CERTIFICATE_NAMES;

	return r->answer == STOP_YES || is_about_files || is_about_versions ? SECTION_PREPARATION
									    : SECTION_RISKS;
}

/* Returns the number of lines added. */
static size_t advise_reasons(const struct advice *a, enum reason_section section, const char *label)
{
	static const enum health healths[] = {HEALTH_WARNING, HEALTH_WARNING, HEALTH_UNKNOWN,
					      HEALTH_CRITICAL};
	const struct stop_verdict *v = &a->plan->next.verdict;
	bool has_rewrite_key =
	    a->options->has_keys && !a->options->cannot_act && !a->plan->goal->by_hosts &&
	    model_rewrite_policy(a->plan->model, a->plan->deployment->id) != REWRITE_NEVER;
	size_t count = 0;

	for (const struct stop_reason *r = v->reasons; r < v->reasons + v->count; r++) {
		if (section_of(r) != section)
			continue;
		add_line(a, healths[r->answer], label, "%s%s", r->text,
			 r->kind == STOP_OWN_SETTINGS && has_rewrite_key ? "; w writes its file"
									 : "");
		count++;
	}
	return count;
}

static void advise_safety(const struct advice *a)
{
	const struct roll_plan *p = a->plan;
	const struct roll_step *s = p->next.step;
	const struct roll_member *first = s->members;

	if (advise_reasons(a, SECTION_RISKS, "risk") > 0 || p->next.action == ROLL_SWITCHOVER)
		return;
	add_line(a, HEALTH_OK, "meanwhile", "%s%s",
		 s->phase == ROLL_SENTINELS                       ? "enough Sentinels are left"
		 : first->group && first->group->member_count > 1 ? "another replica has all data"
								  : "no data is at stake",
		 p->deployment->kind == KIND_REPLICATION ? "" : "; a failover works");
}

static void advise_costs(const struct advice *a)
{
	char text[RESTART_TEXT_BYTES], addr[ENDPOINT_TEXT_BYTES] = "";
	struct restart_cost cost;
	const struct node *n = roll_cost(a->plan, &cost);

	if (!n || restart_cost_text(&cost, text)[0] == '\0')
		return;
	if (a->plan->goal->by_hosts)
		endpoint_format(&n->addr, addr);
	add_line(a, HEALTH_OK, "costs", "%s%s%s", addr, addr[0] ? ": " : "", text);
}

/* Settings are read only for a running plan, about a second after it is opened. */
static void advise_unread_settings(const struct advice *a)
{
	const struct roll_plan *p = a->plan;
	const struct node *n = p->next.step->members->node;
	char addr[ENDPOINT_TEXT_BYTES], text[SETTING_TEXT_BYTES];

	if (n->is_sentinel || p->next.action == ROLL_SWITCHOVER)
		return;
	endpoint_format(&n->addr, addr);
	if (!settings_are_read(n) && p->goal == p->deployment->roll)
		add_line(a, HEALTH_UNKNOWN, "but first", "let redoubt read the settings of %s",
			 addr);
	else if (settings_limit_text(n, text)[0] != '\0')
		add_line(a, HEALTH_OK, "note", "%s %s", addr, text);
}

static void advise_next(const struct advice *a)
{
	enum roll_action action = a->plan->next.action;

	if (action == ROLL_SWITCHOVER)
		advise_switchover(a);
	else if (action == ROLL_REWRITE_CONFIG)
		advise_config_rewrite(a);
	else
		advise_restart(a);
	advise_reasons(a, SECTION_PREPARATION, "first");
	advise_command(a, action == ROLL_RESTART ? "type" : "then");
	advise_safety(a);
	advise_costs(a);
	advise_unread_settings(a);
}

/* --- no next step --------------------------------------------------------------------------------- */

/* Says for how long a returning node has been waited for. */
static char *since_restart(const struct roll_member *member, char out[static ROLL_SHORT_TEXT_BYTES])
{
	const struct node *n = member->node;
	const char *before = member->mark ? member->mark->run_before : "";
	char time[UNITS_BYTES];

	out[0] = '\0';
	if (n && node_answers(n) && n->info.uptime_s >= 0 && before[0] &&
	    strcmp(before, n->run_id) != 0)
		text_format(out, ROLL_SHORT_TEXT_BYTES, " (restarted %s ago)",
			    units_age(n->info.uptime_s * 1000, time));
	return out;
}

static void advise_waits(const struct advice *a)
{
	const struct roll_plan *p = a->plan;
	char addr[ENDPOINT_TEXT_BYTES], text[REJOIN_TEXT_BYTES], since[ROLL_SHORT_TEXT_BYTES];
	size_t count = 0;

	for (size_t i = 0; i < p->step_count; i++)
		for (size_t k = 0; k < p->steps[i].count; k++) {
			const struct roll_member *member = &p->steps[i].members[k];
			bool is_stuck = member->rejoin.state == REJOIN_STUCK;

			if ((member->state == ROLL_DOWN || member->state == ROLL_RETURNING) &&
			    count++ < NAMED_MAX)
				add_line(a, is_stuck ? HEALTH_CRITICAL : HEALTH_OK,
					 is_stuck ? "stuck" : "pending", "%s %s%s",
					 roll_member_name(member, addr),
					 roll_wait_text(p, member, text),
					 since_restart(member, since));
		}
	if (count > NAMED_MAX)
		add_line(a, HEALTH_OK, "pending", "%zu more", count - NAMED_MAX);
}

static void advise_nodes_down(const struct advice *a)
{
	const struct roll_plan *p = a->plan;
	size_t away = 0;

	for (size_t i = 0; i < p->step_count; i++)
		away += p->steps[i].state == ROLL_DOWN;
	if (p->status == ROLL_SEVERAL_DOWN)
		add_line(a, HEALTH_CRITICAL, "now",
			 "STOP: %zu %s are down together; restart nothing else", away,
			 p->goal->by_hosts ? "hosts" : "nodes");
	else if (p->status == ROLL_UNSURE && away > 0)
		add_line(a, HEALTH_UNKNOWN, "now",
			 "no next step is known: not every node can be queried");
	else
		add_line(a, HEALTH_OK, "now", "wait: restart nothing else");
	advise_waits(a);
}

static void advise_status(const struct advice *a)
{
	const struct roll_plan *p = a->plan;

	if (p->status == ROLL_GO)
		advise_next(a);
	else if (p->next.step)
		advise_reasons(a, SECTION_BLOCKERS,
			       p->status == ROLL_REFUSED ? "not now" : "not yet");
	else if (p->status == ROLL_HELD)
		add_line(a, HEALTH_OK, "now", "the masters are held%s",
			 a->options->has_keys ? ": m lets them go" : "");
	else if (p->status != ROLL_ALL_DONE)
		advise_nodes_down(a);
	else if (p->skipped > 0)
		add_line(a, HEALTH_WARNING, "now", "done, except for %zu skipped", p->skipped);
	else
		add_line(a, HEALTH_OK, "now", "all done: every node %s%s and is ready",
			 p->goal->to[0] ? "runs " : "was restarted", p->goal->to);
}

/* --- versions ------------------------------------------------------------------------------------- */

static void advise_versions(const struct advice *a)
{
	const struct roll_plan *p = a->plan;
	const struct rollback *w = &p->rollback;
	bool is_last = p->next.step && p->next.action != ROLL_SWITCHOVER &&
		       stop_reason_of(&p->next.verdict, STOP_ENDS_ROLLBACK);
	char text[UPGRADE_TEXT_BYTES];

	if (p->status != ROLL_GO && p->status != ROLL_HELD && p->status != ROLL_ALL_DONE)
		return;
	if (rollback_text(p->model, w, text)[0] != '\0')
		add_line(a, is_last ? HEALTH_WARNING : HEALTH_OK, "rollback", "%s", text);
	for (size_t i = 0; p->done == 0 && i < p->path.count; i++)
		add_line(a, upgrade_finding_health(p->path.items[i].kind), "versions", "%s",
			 upgrade_finding_text(&p->path.items[i], text));
}

/* --- settings that changed -------------------------------------------------------------------- */

/* Maximum number of changed settings that roll_changes_of lists. */
#define ROLL_CHANGES_MAX 48
struct roll_changes {
	struct roll_changed {
		struct setting_change change;
		const struct node *first;
		size_t nodes;
	} items[ROLL_CHANGES_MAX];
	size_t count;
	bool has_more;
};

static bool is_same(const struct setting_change *a, const struct setting_change *b)
{
	return a->kind == b->kind && strcmp(a->name, b->name) == 0 &&
	       strcmp(a->before, b->before) == 0 && strcmp(a->now, b->now) == 0;
}

static void count_change(struct roll_changes *out, const struct node *n,
			 const struct setting_change *c)
{
	struct roll_changed *item = out->items;

	while (item < out->items + out->count && !is_same(&item->change, c))
		item++;
	if (item == out->items + ROLL_CHANGES_MAX) {
		out->has_more = true;
		return;
	}
	if (item == out->items + out->count)
		out->items[out->count++] = (struct roll_changed){.change = *c, .first = n};
	if (endpoint_compare(&n->addr, &item->first->addr) < 0)
		item->first = n;
	item->nodes++;
}

static void put_rarest_first(struct roll_changes *c)
{
	for (size_t i = 1; i < c->count; i++)
		for (size_t at = i; at > 0 && c->items[at].nodes < c->items[at - 1].nodes; at--) {
			struct roll_changed other = c->items[at];

			c->items[at] = c->items[at - 1];
			c->items[at - 1] = other;
		}
}

static void add_member(const struct roll_member *member, struct roll_changes *out)
{
	const struct node *n = member->node;
	struct setting_changes changes;

	if (!n || !node_answers(n) || !member->mark || member->mark->settings[0] == '\0' ||
	    strcmp(member->mark->run_before, n->run_id) == 0)
		return;
	settings_compare(member->mark->settings, n, &changes);
	out->has_more |= changes.more > 0;
	for (size_t i = 0; i < changes.count; i++)
		count_change(out, n, &changes.items[i]);
}

/* Lists the settings that changed during a rolling restart, rarest first. A new version changes the
 * same defaults on every node, which must not hide a setting lost on a single node. */
static void roll_changes_of(const struct roll_plan *p, struct roll_changes *out)
{
	out->count = 0;
	out->has_more = false;
	for (size_t i = 0; i < p->step_count; i++)
		for (size_t k = 0; k < p->steps[i].count; k++)
			add_member(&p->steps[i].members[k], out);
	put_rarest_first(out);
}

static void list_change_names(const struct advice *a, const struct roll_changes *c, size_t from)
{
	struct buf names = BUF_INIT;

	for (size_t i = from; i < c->count; i++)
		buf_addf(&names, "%s%s%s", i > from ? ", " : "",
			 c->items[i].change.kind == SETTING_CHANGED ? "" : "user ",
			 c->items[i].change.name);
	add_line(a, HEALTH_WARNING, "", "also changed: %s%s", buf_str(&names),
		 c->has_more ? ", and more" : "");
	buf_free(&names);
}

static void warn_of_settings(const struct advice *a)
{
	char addr[ENDPOINT_TEXT_BYTES], text[SETTING_TEXT_BYTES], more[40];
	struct roll_changes c;

	roll_changes_of(a->plan, &c);
	for (size_t i = 0; i < c.count && i < NAMED_MAX; i++) {
		text_format(more, sizeof(more), " and %zu more", c.items[i].nodes - 1);
		add_line(a, HEALTH_WARNING, "", "%s%s %s",
			 endpoint_format(&c.items[i].first->addr, addr),
			 c.items[i].nodes > 1 ? more : "",
			 setting_change_text(&c.items[i].change, text));
	}
	if (c.count > NAMED_MAX)
		list_change_names(a, &c, NAMED_MAX);
}

/* --- warnings: each function returns its count, and adds at most `room` lines ----------------- */

static size_t warn_of_version(const struct advice *a, const struct roll_member *member, size_t room)
{
	const struct node *n = member->node;
	char addr[ENDPOINT_TEXT_BYTES], own[VERSION_TEXT_BYTES];
	struct version version = version_of(n);

	if (member->state != ROLL_WAITS || member->mark->run_before[0] == '\0' ||
	    strcmp(member->mark->run_before, n->run_id) == 0)
		return 0;
	if (room > 0)
		add_line(a, HEALTH_WARNING, "", "%s was restarted with %s, not %s",
			 roll_member_name(member, addr), version_text(&version, own),
			 a->plan->goal->to);
	return 1;
}

static size_t warn_of_file(const struct advice *a, const struct roll_member *member, size_t room)
{
	const struct roll_next *next = &a->plan->next;
	const struct node *up = model_node(a->plan->model, member->node->upstream_id);
	const char *persist_error = restart_rewrite_obstacle(a->plan->model, member->node);
	char addr[ENDPOINT_TEXT_BYTES], replicaof[RESTART_REPLICAOF_BYTES];

	if (!roll_file_is_stale(a->plan, member) ||
	    (next->step && next->action == ROLL_REWRITE_CONFIG && next->node == member->node))
		return 0;
	roll_member_name(member, addr);
	if (room > 0 && persist_error && up)
		add_line(a, HEALTH_WARNING, "", "%s must be started with %s", addr,
			 restart_replicaof_text(up, replicaof));
	else if (room > 0)
		add_line(a, HEALTH_WARNING, "", "%s would come back in its old role: %s", addr,
			 persist_error          ? persist_error
			 : a->options->has_keys ? "select it, and w writes its file"
						: "run CONFIG REWRITE there");
	return 1;
}

static void warn(const struct advice *a,
		 size_t (*warn_member)(const struct advice *, const struct roll_member *, size_t))
{
	const struct roll_plan *p = a->plan;
	size_t count = 0;

	for (size_t i = 0; i < p->step_count; i++)
		for (size_t k = 0; k < p->steps[i].count; k++) {
			const struct roll_member *member = &p->steps[i].members[k];

			if (member->mark && member->node && node_answers(member->node))
				count += warn_member(a, member,
						     count < NAMED_MAX ? NAMED_MAX - count : 0);
		}
	if (count > NAMED_MAX)
		add_line(a, HEALTH_WARNING, "", "and %zu more like these", count - NAMED_MAX);
}

void roll_advise(const struct roll_plan *p, const struct roll_advice_options *options,
		 struct sheet *out)
{
	const struct advice a = {p, options, out};

	advise_status(&a);
	advise_versions(&a);
	warn(&a, warn_of_version);
	warn_of_settings(&a);
	warn(&a, warn_of_file);
	if (p->goal->others[0])
		add_line(&a, HEALTH_WARNING, "", "%s", p->goal->others);
}
