/* Merges the configuration file into the command-line options, validates and prints the result. */
#include <errno.h>
#include <stddef.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/mem.h"
#include "base/number.h"
#include "base/process.h"
#include "base/text.h"
#include "config/options_private.h"
#include "tui/theme.h"

static const struct ui_setting {
	const char *name;
	enum ui_key_type type;
	size_t offset, config_offset;
	const char *default_value;
} ui_settings[] = {
#define X(type, name, member, default_value, help)                                                 \
	{name, type, offsetof(struct options, member), offsetof(struct config, member),            \
	 default_value},
    UI_KEYS(X)
#undef X
};
#define UI_SETTING_COUNT (sizeof(ui_settings) / sizeof(ui_settings[0]))

void options_free_ui(struct options *o)
{
	for (size_t i = 0; i < UI_SETTING_COUNT; i++) {
		char **text = (void *)((char *)o + ui_settings[i].offset);

		if (!ui_key_is_text(ui_settings[i].type))
			continue;
		free(*text);
		*text = NULL;
	}
}

static int64_t default_ms(const struct ui_setting *u)
{
	double seconds = 0;
	number_parse_double(u->default_value, strlen(u->default_value), 0, 1e6, &seconds);
	return (int64_t)(seconds * 1000.0 + 0.5);
}

/* Fills an unset option from the file or its default. Returns true if a string came from the
 * file. */
static bool merge_ui(struct options *o, const struct ui_setting *u)
{
	void *field = (char *)o + u->offset;
	const void *file_value = (const char *)&o->config + u->config_offset;
	switch (u->type) {
	case UI_SECONDS:
		if (*(int64_t *)field == 0)
			*(int64_t *)field = *(const int64_t *)file_value > 0
						? *(const int64_t *)file_value
						: default_ms(u);
		break;
	case UI_FLAG:
		*(bool *)field |= *(const int *)file_value < 0
				      ? strcmp(u->default_value, "yes") == 0
				      : *(const int *)file_value == 1;
		break;
	case UI_TRUECOLOR:
	case UI_NOTIFY:
	case UI_GRAPH:
	case UI_KEEP:
	case UI_CLI:
		*(int *)field = *(const int *)file_value < 0 ? 0 : *(const int *)file_value;
		break;
	case UI_TEXT:
	case UI_COLUMNS:
	case UI_FINDINGS:
		if (*(char **)field)
			return false;
		*(char **)field = mem_strdup(*(char *const *)file_value);
		return *(char **)field;
	}
	return false;
}

void options_place(const struct options *o, enum ui_index key, struct buf *out)
{
	if (o->from_file[key])
		buf_addf(out, "%s:%d: %s", o->config.file, o->config.ui_lines[key],
			 ui_settings[key].name);
	else
		buf_addf(out, "--%s", ui_settings[key].name);
}

static bool theme_loads(const char *name, struct buf *why)
{
	struct theme theme;
	return !name || theme_load(&theme, name, why);
}

static bool check_themes(const struct options *o, struct buf *err)
{
	const struct config *c = &o->config;
	const struct settings *s;
	struct buf why = BUF_INIT;
	/* Modes that draw no screen must not fail because a theme is missing. */
	if (o->mode != RUN_SCREEN && o->mode != RUN_DUMP && !o->print_config)
		return true;
	if (!theme_loads(o->theme, &why)) {
		options_place(o, UI_INDEX_theme, err);
		buf_addf(err, ": %s", buf_str(&why));
	}
	for (size_t cursor = 0; err->len == 0 && (s = options_next_deployment(o, &cursor));)
		if (!theme_loads(s->theme, &why))
			buf_addf(err, "%s:%d: theme: %s", config_file_of(c, s),
				 settings_line(s, "theme", 5), buf_str(&why));
	buf_free(&why);
	return err->len == 0;
}

static bool check_history(struct options *o, struct buf *err)
{
	struct buf why = BUF_INIT;
	bool ok = history_limits_parse(o->history, o->mode == RUN_SERVE, &o->history_limits, &why);
	if (!ok) {
		options_place(o, UI_INDEX_history, err);
		buf_addf(err, ": %s", buf_str(&why));
	}
	buf_free(&why);
	return ok;
}

#define LOW_BANDWIDTH_INTERVAL_MS 5000

static void apply_low_bandwidth_interval(struct options *o)
{
	bool wanted = o->low_bandwidth || o->config.low_bandwidth == 1;
	if (wanted && o->interval_ms == 0 && o->config.interval_ms <= 0)
		o->interval_ms = LOW_BANDWIDTH_INTERVAL_MS;
}

/* No option evades the system's `cli = no`, and neither does a mistake elsewhere in that file. */
static void apply_system_cli_policy(struct options *o)
{
	struct buf why = BUF_INIT;
	struct config shared;

	if (!config_load(&shared, CONFIG_SYSTEM_FILE, true, &why))
		o->has_invalid_system_file = access(CONFIG_SYSTEM_FILE, R_OK) == 0;
	else if (shared.cli_policy > o->cli_policy)
		o->cli_policy = shared.cli_policy;
	config_done(&shared);
	buf_free(&why);
}

/* Precedence: the command line, then the configuration file, then the defaults. */
bool options_load_config(struct options *o, struct buf *err)
{
	struct config *c = &o->config;
	char *path = o->config_file ? mem_strdup(o->config_file) : config_default_path();
	bool ok = path ? config_load(c, path, o->config_file == NULL, err)
		       : config_parse(c, "", 0, "", err);
	free(path);
	if (!ok && o->config_file && !strchr(o->config_file, '/') &&
	    access(o->config_file, F_OK) != 0)
		buf_addstr(err, " (" CLUSTER_FLAG_HINT ")");
	if (!ok || !options_select(o, err))
		return false;
	apply_low_bandwidth_interval(o);
	for (size_t i = 0; i < UI_SETTING_COUNT; i++)
		o->from_file[i] = merge_ui(o, &ui_settings[i]);
	if (o->mode == RUN_SCREEN)
		apply_system_cli_policy(o);
	if (o->always_keep_writes || o->no_keep_writes)
		o->keep_writes = o->no_keep_writes ? KEEP_NEVER : KEEP_ALWAYS;
	return check_themes(o, err) && check_history(o, err);
}

static void print_ui(const struct options *o, const struct ui_setting *u, struct buf *out)
{
	const void *field = (const char *)o + u->offset;
	const char *text = u->default_value;
	switch (u->type) {
	case UI_SECONDS:
		buf_addf(out, "%s = %g\n", u->name, (double)*(const int64_t *)field / 1000.0);
		break;
	case UI_FLAG:
		buf_addf(out, "%s = %s\n", u->name, *(const bool *)field ? "yes" : "no");
		break;
	case UI_TRUECOLOR:
	case UI_NOTIFY:
	case UI_GRAPH:
	case UI_KEEP:
	case UI_CLI:
		buf_addf(out, "%s = %s\n", u->name, config_words(u->type)[*(const int *)field]);
		break;
	case UI_TEXT:
	case UI_COLUMNS:
	case UI_FINDINGS:
		if (*(char *const *)field)
			text = *(char *const *)field;
		if (text[0] != '\0')
			settings_print_text(u->name, text, out);
		break;
	}
}

/* Prints the settings commented out, because a section without targets is invalid. */
static void print_targetless(const struct settings *s, struct buf *out)
{
	struct buf lines = BUF_INIT;
	buf_addstr(out,
		   "\n# [deployment command-line]\n"
		   "# targets: 127.0.0.1:26379, or 127.0.0.1:6379 where nothing listens there\n");
	settings_print(s, &lines);
	for (const char *at = buf_str(&lines); *at != '\0'; at += strcspn(at, "\n") + 1)
		buf_addf(out, "# %.*s\n", (int)strcspn(at, "\n"), at);
	buf_free(&lines);
}

/* True if the file is writable or can be created. */
static bool can_write(const char *path)
{
	if (access(path, F_OK) == 0)
		return access(path, W_OK) == 0;
	if (errno != ENOENT)
		return false;
	char *directory = mem_strdup(path), *slash = strrchr(directory, '/');
	if (slash)
		slash[slash == directory] = '\0';
	bool ok = access(slash ? directory : ".", W_OK | X_OK) == 0;
	int error = errno;
	free(directory);
	errno = error;
	return ok;
}

static void check_file(const char *path, const char *place, struct buf *err)
{
	char name[1024];
	struct stat st;
	if (!path || err->len > 0)
		return;
	text_clean(name, sizeof(name), path, strlen(path));
	if (!can_write(path))
		buf_addf(err, "%s %s: %s", place, name, strerror(errno));
	else if (stat(path, &st) == 0 && S_ISDIR(st.st_mode))
		buf_addf(err, "%s %s: %s", place, name, strerror(EISDIR));
}

/* Finds the executable of the on-alert command. */
bool options_find_command(const struct options *o, char *path, size_t size, struct buf *err)
{
	const struct config *c = &o->config;
	if (process_find((const char *const *)c->command.argv, 1, path, size))
		return true;
	char name[1024];
	int error = errno;
	text_clean(name, sizeof(name), c->command.argv[0], strlen(c->command.argv[0]));
	buf_addf(err, "%s:%d: " ON_ALERT ": %s: %s", c->file, c->on_alert_line, name,
		 error == ENOENT && !strchr(name, '/') ? "there is no such command"
						       : strerror(error));
	return false;
}

bool options_check_files(const struct options *o, struct buf *err)
{
	struct buf place = BUF_INIT;
	options_place(o, UI_INDEX_log_file, &place);
	check_file(o->log_file, buf_str(&place), err);
	check_file(o->record_file, "--record", err);
	buf_free(&place);
	return err->len == 0;
}

void options_print_config(const struct options *o, struct buf *out)
{
	const struct alerts *a = &o->config.alerts;
	buf_addstr(out, "[ui]\n");
	for (size_t i = 0; i < UI_SETTING_COUNT; i++)
		print_ui(o, &ui_settings[i], out);
	buf_addstr(out, "\n[alerts]\n");
#define X(key, member, default_value, min, max, help)                                              \
	buf_addf(out, "%s = %lld\n", key, (long long)a->member);
	ALERTS(X)
#undef X
	if (a->muted[0])
		settings_print_text("mute", a->muted, out);
	if (o->config.on_alert)
		settings_print_command(ON_ALERT, o->config.on_alert, out);
	buf_addstr(out, "\n[keys]\n");
	keymap_print(&o->config.keys, out);
	/* Targets on the command line replace the file's deployments. */
	if (o->cli.target_count > 0) {
		buf_addstr(out, "\n[deployment command-line]\n");
		settings_print(&o->cli, out);
		return;
	}
	size_t cursor = 0;
	const struct settings *s = options_next_deployment(o, &cursor);
	if (!s)
		print_targetless(&o->cli, out);
	for (; s; s = options_next_deployment(o, &cursor)) {
		buf_addf(out, "\n[deployment %s]\n", s->name);
		settings_print(s, out);
	}
}
