/* Opens an action: prepares its command and builds its dialog, also anew after a choice. */
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "actions/action/action_private.h"
#include "actions/action/manager_warning.h"
#include "actions/action/support.h"
#include "actions/consent/action_consent.h"
#include "actions/failover/failover.h"
#include "actions/preflight/preflight.h"
#include "actions/setting/set_setting.h"
#include "actions/switchover/switchover.h"
#include "base/mem.h"
#include "base/number.h"
#include "base/text.h"

bool action_block(struct action *a, const char *fmt, ...)
{
	va_list ap;
	va_start(ap, fmt);
	vsnprintf(a->blocked, sizeof(a->blocked), fmt, ap);
	va_end(ap);
	return false;
}

void action_describe_targets(struct action *a, const struct model *m)
{
	const struct node *n = a->target_count > 0 ? model_node(m, a->target_ids[0]) : NULL;
	char addr[ENDPOINT_TEXT_BYTES];
	if (n == NULL) {
		a->sheet.target[0] = '\0';
		return;
	}
	endpoint_format(&n->addr, addr);
	if (a->whom[0] != '\0') {
		snprintf(a->sheet.target, sizeof(a->sheet.target), "%s", a->whom);
		return;
	}
	/* A test of the connection goes to one node many times. */
	if (a->target_ids[a->target_count - 1] == n->id)
		text_format(a->sheet.target, sizeof(a->sheet.target), "%s  (%s)", addr,
			    role_name(node_role(m, n)));
	else if (a->kind->in_turn)
		text_format(a->sheet.target, sizeof(a->sheet.target),
			    "%zu Sentinels, one after the other, first %s", a->target_count, addr);
	else
		text_format(a->sheet.target, sizeof(a->sheet.target),
			    "%zu Sentinels: %s and %zu more", a->target_count, addr,
			    a->target_count - 1);
}

const struct group *action_group(struct action *a, const struct model *m)
{
	const struct group *g = model_group(m, a->on.group_id);
	const struct node *n = model_node(m, a->on.node_id);
	if (g == NULL) {
		action_block(a, "select a master or one of its replicas first");
		return NULL;
	}
	/* Sentinels are in no group, nor is a node between two switches: where the command names only the
	 * master, they stand for the group that was selected with them. */
	bool member =
	    n == NULL || n->group_id == g->id ||
	    (n->group_id == 0 && n->deployment_id == g->deployment_id && g->view_count > 0);
	if (g->deployment_id == a->on.deployment_id && member)
		return g;
	action_block(a, "the selection belongs to another deployment; select again");
	return NULL;
}

static bool passes_preflight(struct action *a, const struct model *m)
{
	struct preflight_result result;
	preflight_check_model(a, m, &result);
	return result.verdict != PREFLIGHT_REFUSE || action_block(a, "%s", result.reason);
}

/* Runs the checks of the dialog, and picks targets and command. False: a->blocked has the reason. */
static bool action_prepare(struct action *a, const struct model *m, int64_t now_ms)
{
	bool ready = a->kind->prepare(a, m, now_ms) && passes_preflight(a, m);
	a->is_only_refused = ready && a->refusal != NULL && a->kind->changes;
	if (a->is_only_refused)
		ready = action_block(a, "%s", a->refusal);
	if (ready && a->may.state == MAY_NO)
		ready = action_block(a, "the user lacks %s there: grant it with ACL SETUSER",
				     a->may.lacks);
	/* Nothing is confirmed by an empty line. */
	if (ready && a->kind->needs_confirm && a->sheet.confirm[0] == '\0')
		ready = action_block(a, "it has no name that could be typed");
	action_command_text(a, a->sheet.command, sizeof(a->sheet.command));
	action_describe_targets(a, m);
	return ready;
}

bool action_would_work(struct action *a, const struct model *m, int64_t now_ms)
{
	return action_prepare(a, m, now_ms) &&
	       !(a->kind->predicts_error && a->kind->predicts_error(a, m, now_ms));
}

void action_brief(struct action *a, const struct model *m, int64_t now_ms)
{
	struct preflight_result result;
	a->sheet.files_key = NULL;
	a->sheet.needs_files_choice = false;
	a->saves_promotion = config_files_saves_promotion(a, m);
	a->kind->brief(a, m, now_ms);
	shown_describe_departures(a);
	action_loss_of(a, m, &a->loss);
	action_keeping_describe(a, m);
	preflight_check_model(a, m, &result);
	if (result.verdict == PREFLIGHT_DELAY || result.verdict == PREFLIGHT_WAIT)
		sheet_line_add(&a->sheet, HEALTH_WARNING, "waits", "%s%s", result.reason,
			       result.progress);
	if (a->kind->role_files != ROLE_FILES_NONE && a->blocked[0] == '\0')
		config_files_describe(a, m);
	if (a->kind->changes_roles && a->blocked[0] == '\0')
		manager_warning_add(&a->sheet, m, model_group(m, a->on.group_id));
	operator_warning_add(&a->sheet, m, a->on.group_id, a->kind->undoable);
	if (a->kind->changes && a->blocked[0] == '\0')
		support_warning_add(&a->sheet, m, &a->on);
}

/* True if only the size of the server's integers limits the value. */
static bool is_unbounded(const struct action_param *p)
{
	return p->max >= INT32_MAX;
}

static void write_dialog(struct action *a, const struct model *m, int64_t now_ms)
{
	const struct action_param *p = a->kind->param;
	bool ready = action_prepare(a, m, now_ms);
	a->words = (struct action_wording){a->kind->label, a->kind->help, a->kind->impact,
					   a->kind->data_loss};
	sheet_shorten_confirmation(&a->sheet, m, a->on.deployment_id);
	action_bind_nodes(a, m);
	a->failover.opened_in_stall = failover_awaits_master(a, m);
	action_brief(a, m, now_ms);
	action_consent_begin(a, m, now_ms);
	text_format(a->sheet.title, sizeof(a->sheet.title), "%s  %s", a->words.label, a->subject);
	a->sheet.state = !ready                       ? SHEET_BLOCKED
			 : a->kind->awaits != NULL    ? a->kind->awaits(a)
			 : p != NULL && !a->has_value ? SHEET_VALUE
						      : SHEET_CONFIRM;
	if (ready && (a->kind->only_tells || (a->sheet.is_check && a->target_count == 0)))
		a->sheet.state = SHEET_DONE;
	if (p != NULL && is_unbounded(p))
		text_format(a->sheet.value, sizeof(a->sheet.value), "%s, at least %lld %s", p->name, (long long)p->min, p->unit);
	else if (p != NULL)
		text_format(a->sheet.value, sizeof(a->sheet.value), "%s, %lld to %lld %s", p->name,
			    (long long)p->min, (long long)p->max, p->unit);
	if (!ready)
		text_format(a->sheet.outcome, sizeof(a->sheet.outcome), "%s", a->blocked);
	else if (!a->kind->needs_confirm)
		a->sheet.confirm[0] = '\0';
	shown_compare(a, m, now_ms);
}

uint32_t action_new_id(void)
{
	static uint32_t last_id;
	return ++last_id;
}

struct action *action_open(const struct action_kind *kind, const struct action_context *on,
			   const struct model *m, const char *refusal, int64_t now_ms)
{
	struct action *a = mem_alloc(sizeof(*a));
	a->id = action_new_id();
	a->kind = kind;
	a->on = *on;
	a->refusal = refusal;
	a->sheet.opened_ms = now_ms;
	write_dialog(a, m, now_ms);
	return a;
}

void action_free(struct action *a)
{
	if (a != NULL) {
		free(a->plan);
		free(a->consent);
		switchover_free(a->switchover);
		free(a->felt);
	}
	free(a);
}

/* The action gets a new id, so that replies to earlier requests are dropped. */
void action_reopen_in_mode(struct action *a, const struct model *m, const struct failover_mode *mode,
		   int64_t now_ms)
{
	struct action fresh = {
	    .id = action_new_id(),
	    .kind = a->kind,
	    .on = a->on,
	    .refusal = a->refusal,
	    .failover = {.mode = mode,  .anyway = a->failover.anyway},
	    .keeping = {.is_declined = a->keeping.is_declined},
	    .files_choice = a->files_choice,
	    .has_value = a->has_value,
	    .value = a->value,
	    .shown = {.changed_ms = a->shown.changed_ms},
	    .sheet = {.opened_ms = a->sheet.opened_ms, .shows_details = a->sheet.shows_details}};
	free(a->plan);
	free(a->consent);
	switchover_free(a->switchover);
	*a = fresh;
	write_dialog(a, m, now_ms);
}

void action_reopen(struct action *a, const struct model *m, int64_t now_ms)
{
	action_reopen_in_mode(a, m, NULL, now_ms);
}

bool action_set_value(struct action *a, const struct model *m, const char *typed, int64_t now_ms)
{
	const struct action_param *p = a->kind->param;
	int64_t value;
	if (a->sheet.state != SHEET_VALUE)
		return false;
	if (p == NULL)
		return a->kind->take_value(a, m, typed, now_ms);
	if (!number_parse(typed, strlen(typed), p->min, p->max, &value)) {
		text_format(a->sheet.outcome, sizeof(a->sheet.outcome), "%s must be a number from %lld", p->name,
			    (long long)p->min);
		if (is_unbounded(p))
			text_append(a->sheet.outcome, sizeof(a->sheet.outcome), " up, without a unit");
		else
			text_append(a->sheet.outcome, sizeof(a->sheet.outcome), " to %lld", (long long)p->max);
		return false;
	}
	a->has_value = true;
	a->value = value;
	action_reopen(a, m, now_ms);
	return true;
}

bool action_applies(const struct action_kind *kind, const struct action_context *on,
		    const struct model *m, int64_t now_ms)
{
	if (kind->applies != NULL)
		return kind->applies(m, on, now_ms);
	return model_group(m, on->group_id) != NULL;
}

void action_preview(const struct action_kind *kind, const struct action_context *on,
		    const struct model *m, const char *refusal, int64_t now_ms,
		    struct menu_entry *out)
{
	struct action *a = mem_alloc(sizeof(*a));
	a->kind = kind;
	a->on = *on;
	action_prepare(a, m, now_ms);
	*out = (struct menu_entry){.name = kind->name,
				   .label = kind->label,
				   .help = kind->help};
	memcpy(out->command, a->sheet.command, sizeof(out->command));
	memcpy(out->target, a->sheet.target, sizeof(out->target));
	if (kind->preview != NULL)
		kind->preview(a, out);
	/* What holds for all of them goes before what is in the way of one. */
	text_format(out->blocked, sizeof(out->blocked), "%s",
		    refusal != NULL && kind->changes ? refusal : a->blocked);
	action_free(a);
}

bool action_toggle_rewrite(struct action *a, const struct model *m, int64_t now_ms)
{
	if (a->sheet.state != SHEET_CONFIRM || a->sheet.files_key == NULL)
		return false;
	a->files_choice = a->sheet.files_choice;
	a->sheet.outcome[0] = '\0';
	a->sheet.line_count = 0;
	action_brief(a, m, now_ms);
	return true;
}

bool action_accepts_choice(struct action *a, const struct model *m, int64_t now_ms)
{
	if (a->sheet.state == SHEET_VALUE)
		return true;
	return a->sheet.state == SHEET_CONFIRM
		   ? action_still_holds(a, m, "", now_ms)
		   : a->sheet.state == SHEET_BLOCKED && a->blocked[0] != '\0';
}

bool action_choose_candidate(struct action *a, const struct model *m, bool backwards,
			     int64_t now_ms)
{
	uint32_t node_id;
	if (a->stage != ACTION_NONE || a->kind->next_candidate == NULL ||
	    !action_accepts_choice(a, m, now_ms) || !a->kind->next_candidate(a, m, backwards, &node_id))
		return false;
	a->on.node_id = node_id;
	a->on.mode = switchover_is_direct(a) ? a->failover.mode->id : FAILOVER_ANY;
	action_reopen(a, m, now_ms);
	return true;
}

bool action_choose_scope(struct action *a, const struct model *m, int64_t now_ms)
{
	struct action_context on = a->on;
	if (a->stage != ACTION_NONE || a->kind->next_scope == NULL || !a->kind->next_scope(a, m, &on))
		return false;
	a->on = on;
	action_reopen(a, m, now_ms);
	return true;
}

void action_brief_again(struct action *a, const struct model *m, int64_t now_ms)
{
	bool blocked_since = a->sheet.line_count > 0 && a->sheet.lines[0].before;
	if (a->stage != ACTION_NONE || blocked_since)
		return;
	a->sheet.line_count = 0;
	action_brief(a, m, now_ms);
}
