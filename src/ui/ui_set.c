#include "ui/ui_set.h"

#include <string.h>

#include "actions/setting/set_setting.h"
#include "analysis/remedy/remedy.h"
#include "analysis/remedy/setting_names.h"
#include "base/text.h"
#include "ui/ui_offer.h"
#include "ui/ui_private.h"

#define NAMES_MAX   16
#define TYPED_LEAST 4 /* fewer letters would find settings for the prefixes of commands */

/* Lists the settings that have a dialog, and returns their number. */
static size_t list_names(const char *out[static NAMES_MAX])
{
	size_t count = 0;

	for (size_t i = 0; i < action_kind_count && count < NAMES_MAX; i++)
		if (text_starts_with(action_kinds[i]->name, SENTINEL_SET_PREFIX))
			out[count++] = action_kinds[i]->name + strlen(SENTINEL_SET_PREFIX);
	for (size_t i = 0; data_setting_at(i) && count < NAMES_MAX; i++)
		out[count++] = data_setting_at(i)->name;
	return count;
}

void ui_set_complete(struct ui *ui, const char *typed, struct line_candidates *out)
{
	const char *names[NAMES_MAX];
	size_t count = list_names(names);

	(void)ui;
	for (size_t i = 0; i < count; i++)
		line_candidates_add(out, names[i], typed, strlen(typed));
}

void ui_set_search(const char *typed, struct line_candidates *out)
{
	const char *names[NAMES_MAX];
	size_t count = strlen(typed) >= TYPED_LEAST ? list_names(names) : 0;
	const struct line_detail detail = {.help = "change this setting"};
	char line[LINE_WORD_BYTES];

	for (size_t i = 0; i < count; i++) {
		text_format(line, sizeof(line), "set %s", names[i]);
		if (text_contains(names[i], typed))
			line_candidates_search(out, line, &detail, "");
	}
}

/* --- any other setting ------------------------------------------------------------------------ */

static enum remedy_id command_for(const char *name, const char *value)
{
	if (strcmp(name, "auth-pass") == 0)
		return REMEDY_AUTH_PASS;
	if (setting_is_secret(name))
		return REMEDY_CONFIG_SET_SECRET;
	if (setting_is_sentinel_option(name))
		return REMEDY_SENTINEL_SET;
	return value[0] != '\0' ? REMEDY_CONFIG_SET : REMEDY_CONFIG_GET;
}

/* The operator may quote the value as for redis-cli; the shown command has its own quotes. */
static void copy_unquoted(char out[static REMEDY_WORD_BYTES], const char *value)
{
	size_t len = strlen(value);
	bool is_quoted = len >= 2 && strchr("\"'", value[0]) && value[len - 1] == value[0];

	text_format(out, REMEDY_WORD_BYTES, "%.*s", (int)(len - 2 * (size_t)is_quoted),
		    value + is_quoted);
}

static bool show_command(struct ui *ui, const char *name, const char *value, struct buf *err)
{
	struct remedy_choice choice = {.id = command_for(name, value)};
	const char *names[NAMES_MAX];
	const char *meant = line_suggest(name, names, list_names(names));
	char why[SENTENCE_BYTES];

	if (strlen(name) >= sizeof(choice.name) || strlen(value) >= sizeof(choice.value)) {
		buf_addf(err, "a name or a value may have at most %d bytes", REMEDY_WORD_BYTES - 1);
		return false;
	}
	if (choice.id == REMEDY_SENTINEL_SET && value[0] == '\0') {
		buf_addf(err, "%s needs a value", name);
		return false;
	}
	text_format(choice.name, sizeof(choice.name), "%s", name);
	if (!remedy_row(choice.id)->prompt)
		copy_unquoted(choice.value, value);
	text_format(why, sizeof(why), "redoubt does not change %s itself%s", name,
		    data_setting_named(name) ? " for these clients" : "");
	if (meant && strcmp(meant, name) != 0)
		text_append(why, sizeof(why), "; did you mean :set %s?", meant);
	else if (choice.id == REMEDY_CONFIG_GET)
		text_append(why, sizeof(why), "; add a value to get the command that does");
	if (ui_show_or_offer(ui, why, &choice, 1))
		return true;
	buf_addf(err, "no server that responds has %s", name);
	return false;
}

/* --- the command ------------------------------------------------------------------------------ */

static const struct action_kind *sentinel_setting(const char *name)
{
	char action[PROMPT_BYTES + sizeof(SENTINEL_SET_PREFIX)];

	text_format(action, sizeof(action), SENTINEL_SET_PREFIX "%s",
		    strcmp(name, "down-after-milliseconds") == 0 ? "down-after" : name);
	return action_kind_named(action);
}

/* Longer names are not abbreviated: they begin with words of redis-cli, such as "client". */
const char *ui_set_name_in_full(const char *word)
{
	const char *names[NAMES_MAX];
	size_t count = strlen(word) >= TYPED_LEAST ? list_names(names) : 0;
	char name[PROMPT_BYTES];

	setting_name_resolve(word, name, sizeof(name));
	if (sentinel_setting(name) || data_setting_named(name))
		return word;
	for (size_t i = 0; i < count; i++)
		if (!strchr(names[i], '-') && text_starts_with(names[i], word))
			return names[i];
	return NULL;
}

bool ui_set(struct ui *ui, const char *argument, struct buf *err)
{
	size_t len = strcspn(argument, " =");
	const char *value = argument + len + strspn(argument + len, " =");
	char typed[PROMPT_BYTES], name[PROMPT_BYTES];

	text_format(typed, sizeof(typed), "%.*s", (int)len, argument);
	setting_name_resolve(typed, name, sizeof(name));
	const struct action_kind *kind = sentinel_setting(name);
	const struct data_setting *s = data_setting_named(name);

	if (!kind && (!s || setting_names_other_clients(s, value)))
		return show_command(ui, name, value, err);
	struct action_context on = ui_action_context(ui);

	on.setting.name = s ? s->name : NULL;
	if (s && s->is_per_server && !ui_is_selected_by_hand(ui))
		on.node_id = 0;
	ui->passed_over_id = 0;
	ui_open_or_offer(ui, kind ? kind : &action_set_setting, &on, value);
	return true;
}
