#include "config/configfile.h"

#include <errno.h>
#include <ini.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "base/file.h"
#include "base/mem.h"
#include "base/number.h"
#include "base/text.h"
#include "base/textfile.h"
#include "config/configvalue.h"
#include "features/doctor/doctor.h"
#include "views/nodes/nodes_columns.h"
#include "analysis/alert/fault.h"

/* inih's own limit: it would cut a longer line and read the rest as another (INI_MAX_LINE). */
#define LINE_BYTES_MAX 198
/* inih would cut a longer name of a section, so that two could become one (MAX_SECTION). */
#define SECTION_BYTES_MAX 49
/* isspace, which inih uses, without the newline */
#define BLANKS " \t\v\f\r"

struct parsing {
	struct config *config;
	struct buf why;   /* of the first error, without the place */
	int error_line;
	/* what is left of the text, read line by line */
	const char *text;
	size_t left;
	int line;         /* of the line that was handed out last */
	const char *value; /* there, behind the = */
	size_t value_len;
	int lag_line;     /* where the later one of its two limits was set */
	bool seen_ui, seen_alerts, seen_keys;
};

static bool parse_seconds(const char *value, int64_t *out, struct buf *err)
{
	double seconds;
	if (!number_parse_double(value, strlen(value), 0.1, 60, &seconds)) {
		buf_addstr(err, "must be a number from 0.1 to 60");
		return false;
	}
	*out = (int64_t)(seconds * 1000.0 + 0.5);
	return true;
}

static bool parse_flag(const char *value, int *out, struct buf *err)
{
	bool flag;
	if (!settings_parse_flag(value, &flag)) {
		buf_addstr(err, "must be yes or no");
		return false;
	}
	*out = flag;
	return true;
}

static bool take_text(const char *value, char **out, struct buf *err)
{
	free(*out);
	*out = file_expand_home(value);
	if (value[0] == '\0')
		buf_addstr(err, "must not be empty");
	return value[0] != '\0';
}

bool ui_key_is_text(enum ui_key_type type)
{
	return type == UI_TEXT || type == UI_COLUMNS || type == UI_FINDINGS;
}

/* A name that the table has; the reason in err otherwise. */
static bool check_column(const char *name, size_t len, struct buf *err)
{
	static const char *const names[] = {
#define X(id, name, title, shape, help) name,
		NODE_COLUMNS(X)
#undef X
	};
	char clean[40];
	for (size_t i = 0; i < sizeof(names) / sizeof(names[0]); i++)
		if (strlen(names[i]) == len && strncasecmp(names[i], name, len) == 0)
			return true;
	text_clean(clean, sizeof(clean), name, len);
	buf_addf(err, "no such column: %s", clean);
	return false;
}

static bool check_finding(const char *name, size_t len, struct buf *err)
{
	char clean[40];
	if (doctor_has_rule(name, len))
		return true;
	text_clean(clean, sizeof(clean), name, len);
	buf_addf(err, "no such finding: %s", clean);
	return false;
}

static bool check_problem(const char *name, size_t len, struct buf *err)
{
	char clean[40];
	if (fault_name_exists(name, len))
		return true;
	text_clean(clean, sizeof(clean), name, len);
	buf_addf(err, "no such problem: %s", clean);
	return false;
}

static bool take_names(const char *value, bool (*check)(const char *, size_t, struct buf *), char **out,
		       struct buf *err)
{
	for (const char *at = value; *at != '\0';) {
		size_t len = strcspn(at, ", \t");
		if (len > 0 && !check(at, len, err))
			return false;
		at += len;
		at += strspn(at, ", \t");
	}
	return take_text(value, out, err);
}

const char *const *config_words(enum ui_key_type type)
{
	static const char *const truecolor[] = { "terminfo", "auto", "yes", "no", NULL };
	static const char *const notify[] = { "no", "osc9", "osc777", NULL };
	static const char *const graph[] = { "auto", "braille", "block", "ascii", NULL };
	static const char *const keep[] = { [KEEP_ASK] = "ask", [KEEP_ALWAYS] = "yes", [KEEP_NEVER] = "no", NULL };
	static const char *const cli[] = { [CLI_AUTO] = "auto", [CLI_ALWAYS] = "yes", [CLI_NEVER] = "no", NULL };
	switch (type) {
	case UI_CLI: return cli;
	case UI_TRUECOLOR: return truecolor;
	case UI_NOTIFY: return notify;
	case UI_GRAPH: return graph;
	case UI_KEEP: return keep;
	default: return NULL;
	}
}

static bool parse_word(enum ui_key_type type, const char *value, int *out, struct buf *err)
{
	const char *const *words = config_words(type);
	for (*out = 0; words[*out] != NULL; ++*out)
		if (strcasecmp(words[*out], value) == 0)
			return true;
	*out = -1;
	buf_addstr(err, "must be ");
	for (int i = 0; words[i] != NULL; i++)
		buf_addf(err, "%s%s", i == 0 ? "" : words[i + 1] == NULL ? " or " : ", ", words[i]);
	return false;
}

/* Takes every spelling of a flag, too. */
static bool parse_policy(enum ui_key_type type, const char *value, int *out, struct buf *err)
{
	bool flag;
	if (settings_parse_flag(value, &flag))
		value = flag ? "yes" : "no";
	return parse_word(type, value, out, err);
}

static const struct ui_key {
	const char *name;
	enum ui_key_type type;
	size_t offset; /* into struct config */
	const char *standard, *help;
} ui_keys[] = {
#define X(type, name, member, standard, help) { name, type, offsetof(struct config, member), standard, help },
	UI_KEYS(X)
#undef X
};

static const struct alert_key {
	const char *name;
	size_t offset; /* into struct alerts */
	int64_t least, most;
	const char *standard, *help;
} alert_keys[] = {
#define X(name, member, standard, least, most, help) { name, offsetof(struct alerts, member), least, most, #standard, help },
	ALERTS(X)
#undef X
};
#define ALERT_KEY_COUNT (sizeof(alert_keys) / sizeof(alert_keys[0]))
static const struct config_key on_alert_key = { "alerts", ON_ALERT, "",
						"run this command when an alert fires and when it is over; without a shell" };

bool config_key_at(size_t index, struct config_key *out)
{
	if (index < UI_KEY_COUNT) {
		const struct ui_key *k = &ui_keys[index];
		*out = (struct config_key){ "ui", k->name, k->standard, k->help };
		return true;
	}
	index -= UI_KEY_COUNT;
	if (index < ALERT_KEY_COUNT) {
		const struct alert_key *k = &alert_keys[index];
		*out = (struct config_key){ "alerts", k->name, k->standard, k->help };
		return true;
	}
	if (index-- == ALERT_KEY_COUNT) {
		*out = on_alert_key;
		return true;
	}
	if (index-- == ALERT_KEY_COUNT) {
		*out = (struct config_key){ "alerts", "mute", "", "problems that raise no alert, separated by commas" };
		return true;
	}
	*out = (struct config_key){ .section = "deployment NAME", .standard = "" };
	return settings_key_at(index - ALERT_KEY_COUNT, &out->name, &out->help);
}

static bool set_ui(struct config *c, const char *key, const char *value, int line, struct buf *err)
{
	for (size_t i = 0; i < UI_KEY_COUNT; i++) {
		void *field = (char *)c + ui_keys[i].offset;
		if (strcmp(ui_keys[i].name, key) != 0)
			continue;
		c->ui_lines[i] = line;
		switch (ui_keys[i].type) {
		case UI_SECONDS: return parse_seconds(value, field, err);
		case UI_FLAG: return parse_flag(value, field, err);
		case UI_TEXT: return take_text(value, field, err);
		case UI_COLUMNS: return take_names(value, check_column, field, err);
		case UI_FINDINGS: return take_names(value, check_finding, field, err);
		case UI_KEEP:
		case UI_CLI: return parse_policy(ui_keys[i].type, value, field, err);
		case UI_TRUECOLOR:
		case UI_NOTIFY:
		case UI_GRAPH: return parse_word(ui_keys[i].type, value, field, err);
		}
	}
	buf_addstr(err, "unknown key");
	return false;
}

/* Nothing is said yet: neither yes nor no. */
static void init_ui(struct config *c)
{
	for (size_t i = 0; i < UI_KEY_COUNT; i++) {
		void *field = (char *)c + ui_keys[i].offset;
		if (ui_keys[i].type == UI_SECONDS)
			*(int64_t *)field = -1;
		else if (!ui_key_is_text(ui_keys[i].type))
			*(int *)field = -1;
	}
}

static bool set_on_alert(struct config *c, const char *value, int line, struct buf *err)
{
	argv_free(&c->command);
	mem_replace(&c->on_alert, value);
	c->on_alert_line = line;
	return argv_split(value, &c->command, err);
}

static bool set_muted(struct alerts *a, const char *value, struct buf *err)
{
	char *names = NULL;
	if (take_names(value, check_problem, &names, err))
		text_format(a->muted, sizeof(a->muted), "%s", value);
	free(names);
	return err->len == 0;
}

static bool set_alert(struct config *c, const char *key, const char *value, int line, struct buf *err)
{
	if (strcmp(key, ON_ALERT) == 0)
		return set_on_alert(c, value, line, err);
	if (strcmp(key, "mute") == 0)
		return set_muted(&c->alerts, value, err);
	for (size_t i = 0; i < ALERT_KEY_COUNT; i++) {
		const struct alert_key *k = &alert_keys[i];
		if (strcmp(k->name, key) != 0)
			continue;
		int64_t *field = (int64_t *)((char *)&c->alerts + k->offset);
		if (!number_parse(value, strlen(value), k->least, k->most, field))
			buf_addf(err, "must be a whole number from %lld to %lld", (long long)k->least,
				 (long long)k->most);
		return err->len == 0;
	}
	buf_addstr(err, "unknown key");
	return false;
}

/* The section's deployment, made at its header. NULL with the reason in err. */
static struct settings *deployment_of(struct config *c, const char *name, struct buf *err)
{
	char clean[NAME_BYTES];
	name += strspn(name, " \t");
	size_t name_len = strlen(name);
	while (name_len > 0 && strchr(" \t", name[name_len - 1]) != NULL)
		name_len--;
	size_t len = text_clean(clean, sizeof(clean), name, name_len);
	if (len == 0 || len != name_len || memcmp(clean, name, len) != 0) {
		buf_addstr(err, "a deployment needs a printable name: [deployment NAME]");
		return NULL;
	}
	for (size_t i = 0; i < c->deployment_count; i++)
		if (strcmp(c->deployments[i].name, clean) == 0)
			return &c->deployments[i];
	if (c->deployment_count == CONFIG_DEPLOYMENTS_MAX) {
		buf_addf(err, "more than %d deployments", CONFIG_DEPLOYMENTS_MAX);
		return NULL;
	}
	struct settings *s = MEM_APPEND(c->deployments, c->deployment_count, c->deployment_cap);
	memset(s, 0, sizeof(*s));
	memcpy(s->name, clean, len + 1);
	return s;
}

static bool open_section(struct parsing *p, const char *section, struct buf *err)
{
	bool *seen = strcmp(section, "ui") == 0	      ? &p->seen_ui
		     : strcmp(section, "alerts") == 0 ? &p->seen_alerts
		     : strcmp(section, "keys") == 0   ? &p->seen_keys
						      : NULL;
	if (seen != NULL) {
		if (*seen)
			buf_addf(err, "[%s] is defined twice", section);
		*seen = true;
		return err->len == 0;
	}
	if (strncmp(section, "deployment ", 11) != 0) {
		buf_addstr(err, "unknown section: [ui], [alerts], [keys] or [deployment NAME]");
		return false;
	}
	size_t before = p->config->deployment_count;
	struct settings *s = deployment_of(p->config, section + 11, err);
	if (s != NULL && p->config->deployment_count > before)
		s->line = p->line;
	if (s == NULL || p->config->deployment_count > before)
		return s != NULL;
	buf_addf(err, "[deployment %s] is defined twice", s->name);
	return false;
}

static bool set_key(struct parsing *p, const char *section, const char *key, const char *value,
		    struct buf *err)
{
	struct config *c = p->config;
	if (strcmp(section, "ui") == 0)
		return set_ui(c, key, value, p->line, err);
	if (strcmp(section, "alerts") == 0) {
		if (strcmp(key, "lag-critical-bytes") == 0 || strcmp(key, "lag-warning-bytes") == 0)
			p->lag_line = p->line;
		return set_alert(c, key, value, p->line, err);
	}
	if (strcmp(section, "keys") == 0)
		return keymap_set(&c->keys, key, value, p->line, err);
	if (strncmp(section, "deployment ", 11) == 0) {
		struct settings *s = deployment_of(c, section + 11, err);
		return s != NULL && settings_set(s, key, value, p->line, err);
	}
	buf_addstr(err, "a key before any section");
	return false;
}

static enum value_kind kind_of(const char *section, const char *key)
{
	if (strcmp(section, "keys") == 0)
		return VALUE_KEYS;
	if (strncmp(section, "deployment ", 11) == 0)
		return settings_value_kind(key);
	if (strcmp(key, ON_ALERT) == 0)
		return VALUE_RAW;
	return strcmp(key, "log") == 0 ? VALUE_TEXT : VALUE_PLAIN;
}

/* inih calls this for each key; 0 is an error, but it goes on. Its value is cut at a ';': ours is taken. */
static int on_key(void *user, const char *section, const char *key, const char *cut)
{
	struct parsing *p = user;
	struct buf err = BUF_INIT, value = BUF_INIT;
	(void)cut;
	if (p->error_line != 0)
		return 0;
	char clean[80];
	text_clean(clean, sizeof(clean), key, strlen(key));
	bool ok = config_value(kind_of(section, key), p->value, p->value_len, &value, &err);
	if (ok && err.len > 0) {
		buf_addf(&p->config->notes, "%s%s:%d: %s: %s", p->config->notes.len > 0 ? "\n" : "",
			 p->config->file, p->line, clean, buf_str(&err));
		buf_reset(&err);
	}
	ok = ok && set_key(p, section, key, buf_str(&value), &err);
	mem_wipe_free(value.data, value.cap);
	if (!ok) {
		p->error_line = p->line;
		buf_addf(&p->why, "%s: %s", clean, buf_str(&err));
	}
	buf_free(&err);
	return ok;
}

/* inih is silent on a section without keys (a forgotten `targets`, a misspelt name), and on what
 * stands after the bracket. */
static void check_section(struct parsing *p, char *line)
{
	char *end = strchr(line, ']');
	if (end == NULL)
		return;
	const char *rest = end + 1 + strspn(end + 1, BLANKS "\n");
	*end = '\0';
	if (end - line - 1 > SECTION_BYTES_MAX)
		buf_addf(&p->why, "the section's name is too long: at most %d bytes", SECTION_BYTES_MAX);
	else if (strchr(";#", *rest) == NULL)
		buf_addstr(&p->why, "nothing may follow a section's name on its line");
	else
		open_section(p, line + 1, &p->why);
	*end = ']';
}

static bool check_line(struct parsing *p, char *line)
{
	if (line[0] == '[')
		check_section(p, line);
	if (p->why.len > 0)
		p->error_line = p->line;
	return p->why.len == 0;
}

/* inih takes an indented line for more of the value before it: a section or `read-only = yes` would
 * become part of a label. */
static void skip_indent(struct parsing *p)
{
	size_t blank;
	while ((blank = textfile_space_len(p->text, p->left)) > 0) {
		p->text += blank;
		p->left -= blank;
	}
}

/* Names of sections and keys in lower case, but that of a deployment, and blanks that are blanks. What
 * stands behind is left as it is. */
static void tidy_names(char *line)
{
	bool section = line[0] == '[', name = false;
	size_t end = strcspn(line, section ? "]" : "=:"), len = strlen(line), used = 0, at = 0;
	while (at < end) {
		size_t blank = textfile_space_len(line + at, end - at);
		name = name || (section && blank > 0);
		char c = line[at];
		line[used++] = blank > 0 ? ' ' : (char)(!name && c >= 'A' && c <= 'Z' ? c | 0x20 : c);
		at += blank > 0 ? blank : 1;
	}
	memmove(line + used, line + end, len - end + 1);
}

/* A deployment's name is typed and names its history, so it cannot have replacement characters. */
static void convert_section(char *line, size_t size)
{
	struct buf text = BUF_INIT;
	if (line[0] == '[' && !textfile_add_utf8(line, &text)) {
		buf_reset(&text);
		if (textfile_convert("WINDOWS-1252", line, strlen(line), &text) && text.len < size)
			memcpy(line, text.data, text.len + 1);
	}
	buf_free(&text);
}

static void find_value(struct parsing *p, size_t len)
{
	size_t at = 0;
	len -= len > 0 && p->text[len - 1] == '\n';
	while (at < len && p->text[at] != '=' && p->text[at] != ':')
		at++;
	p->value = p->text + (at < len ? at + 1 : at);
	p->value_len = (size_t)(p->text + len - p->value);
}

/* Of what begins here: only the keys that hold a list may stand again. */
static bool begins_list(const struct parsing *p)
{
	static const char *const lists[] = { "targets", "endpoint", "map", "zone", "node" };
	size_t len = 0;
	while (len < p->left && strchr(BLANKS "=:\n", p->text[len]) == NULL)
		len++;
	for (size_t i = 0; i < sizeof(lists) / sizeof(lists[0]); i++)
		if (strlen(lists[i]) == len && strncasecmp(lists[i], p->text, len) == 0)
			return true;
	return false;
}

static void say_bad_line(struct parsing *p, bool too_long)
{
	if (!too_long)
		buf_addstr(&p->why, "the file " TEXTFILE_HAS_NUL);
	else if (begins_list(p))
		buf_addstr(&p->why, "the line is too long: repeat the key on another line");
	else
		buf_addf(&p->why, "the line is too long: at most %d bytes", LINE_BYTES_MAX - 1);
}

/* The length for inih, which needs no comment: values are read from the text itself. */
static size_t without_long_comment(const char *s, size_t len)
{
	for (size_t at = 0; len > LINE_BYTES_MAX && at < LINE_BYTES_MAX; at++)
		if ((s[at] == '#' || s[at] == ';') && (at == 0 || strchr(BLANKS, s[at - 1]) != NULL))
			return at + 1;
	return len;
}

static bool take_line(struct parsing *p, char *line, int size)
{
	if (p->left == 0 || p->error_line != 0)
		return false;
	p->line++;
	skip_indent(p);
	const char *newline = memchr(p->text, '\n', p->left);
	size_t len = newline != NULL ? (size_t)(newline - p->text) + 1 : p->left;
	size_t kept = without_long_comment(p->text, len);
	if (kept > LINE_BYTES_MAX || (int)kept >= size || memchr(p->text, '\0', len) != NULL) {
		p->error_line = p->line;
		say_bad_line(p, kept > LINE_BYTES_MAX || (int)kept >= size);
		return false;
	}
	memcpy(line, p->text, kept);
	line[kept] = '\0';
	convert_section(line, (size_t)size);
	tidy_names(line);
	find_value(p, len);
	p->text += len;
	p->left -= len;
	return check_line(p, line);
}

/* inih's fgets: one line at a time, so that the line's number is known while its key is handled. */
static char *next_line(char *line, int size, void *user)
{
	if (take_line(user, line, size))
		return line;
	/* inih's own buffer, and it looks at it no more: the last line may have been a password. */
	mem_wipe(line, (size_t)size);
	return NULL;
}

/* A critical limit below the warning's would skip the warning: a slip of the fingers. */
static bool check_alerts(const struct config *c, struct buf *err)
{
	const struct alerts *a = &c->alerts;
	if (a->lag_critical_bytes == 0 || a->lag_critical_bytes >= a->lag_warning_bytes)
		return true;
	buf_addstr(err, "[alerts]: lag-critical-bytes: must not be below lag-warning-bytes");
	return false;
}

static int check_deployments(const struct config *c, struct buf *err)
{
	for (size_t i = 0; i < c->deployment_count; i++) {
		if (c->deployments[i].target_count > 0)
			continue;
		buf_addf(err, "[deployment %s]: has no targets", c->deployments[i].name);
		return c->deployments[i].line;
	}
	return 0;
}

/* What only the whole shows: the line of what is wrong, with the reason in err; 0: all is well. */
static int check_whole(const struct config *c, const struct parsing *p, struct buf *err)
{
	bool has_own_keys = memcmp(c->keys.keys, keymap_builtin()->keys, sizeof(c->keys.keys)) != 0;
	int line = has_own_keys ? keymap_check(&c->keys, err) : 0;
	if (line == 0)
		line = check_deployments(c, err);
	if (line == 0 && !check_alerts(c, err))
		line = p->lag_line;
	return line;
}

bool config_parse(struct config *c, const char *text, size_t len, const char *name, struct buf *err)
{
	*c = (struct config){ .alerts = ALERTS_DEFAULT, .keys = *keymap_builtin() };
	snprintf(c->file, sizeof(c->file), "%s", name);
	init_ui(c);
	struct buf decoded = BUF_INIT;
	struct parsing p = { .config = c };
	if (!textfile_decode(text, len, &decoded, &p.why)) {
		buf_addf(err, "%s: %s", name, buf_str(&p.why));
		buf_free(&p.why);
		mem_wipe_free(decoded.data, decoded.cap);
		return false;
	}
	p.text = decoded.data;
	p.left = decoded.len;
	int bad_line = ini_parse_stream(next_line, &p, on_key, &p);
	bool ok = true;
	keymap_yield(&c->keys);
	if (bad_line == 0 && p.error_line == 0)
		p.error_line = check_whole(c, &p, &p.why);
	/* inih counts a refused key as bad as well; a bad line before it is the cause. */
	if (bad_line != 0 && (p.error_line == 0 || bad_line < p.error_line)) {
		buf_addf(err, "%s:%d: neither [section] nor key = value", name, bad_line);
		ok = false;
	} else if (p.error_line != 0) {
		buf_addf(err, "%s:%d: %s", name, p.error_line, buf_str(&p.why));
		ok = false;
	}
	buf_free(&p.why);
	mem_wipe_free(decoded.data, decoded.cap);
	return ok;
}

void config_done(struct config *c)
{
	for (size_t i = 0; i < c->deployment_count; i++)
		settings_done(&c->deployments[i]);
	free(c->deployments);
	argv_free(&c->command);
	free(c->on_alert);
	buf_free(&c->notes);
	for (size_t i = 0; i < UI_KEY_COUNT; i++)
		if (ui_key_is_text(ui_keys[i].type))
			free(*(char **)((char *)c + ui_keys[i].offset));
	memset(c, 0, sizeof(*c));
}

const char *config_file_of(const struct config *c, const struct settings *s)
{
	return s->is_system_wide ? CONFIG_SYSTEM_FILE : c->file;
}

char *config_default_path(void)
{
	const char *base = getenv("XDG_CONFIG_HOME"), *home = getenv("HOME");
	struct buf path = BUF_INIT;
	if (base != NULL && base[0] == '/')
		buf_addf(&path, "%s/redoubt/redoubt.conf", base);
	else if (home != NULL && home[0] == '/')
		buf_addf(&path, "%s/.config/redoubt/redoubt.conf", home);
	return path.data;
}

static bool check_mode(const struct config *c, const struct stat *st, const char *path, struct buf *err)
{
	for (size_t i = 0; i < c->deployment_count; i++) {
		const struct settings *s = &c->deployments[i];
		if ((s->pass_command != NULL || s->sentinel_pass_command != NULL || s->log_command != NULL) && !file_is_trusted(st)) {
			buf_addf(err, "%s: names a command, and another user can write it: chmod go-w, and chown it to yourself or root", path);
			return false;
		}
		if (!settings_have_password(s) || file_is_private(path, st))
			continue;
		buf_addf(err, "%s: contains a password and is readable by others: chmod 600, or use pass-file", path);
		return false;
	}
	return true;
}

/* The one device that is a file without a word: who names it wants none. */
static bool is_null_device(const char *path)
{
	struct stat st, null;
	return stat(path, &st) == 0 && stat("/dev/null", &null) == 0 && S_ISCHR(st.st_mode) &&
	       S_ISCHR(null.st_mode) && st.st_rdev == null.st_rdev;
}

bool config_load(struct config *c, const char *path, bool missing_is_fine, struct buf *err)
{
	struct buf text = BUF_INIT;
	struct stat st;
	char name[CONFIG_NAME_BYTES]; /* for messages: they go to a terminal */
	text_clean(name, sizeof(name), path, strlen(path));
	if (is_null_device(path))
		return config_parse(c, "", 0, name, err);
	if (!file_read(path, CONFIG_FILE_BYTES_MAX, &text, &st)) {
		int error = errno;
		mem_wipe_free(text.data, text.cap);
		bool fine = config_parse(c, "", 0, name, err);
		if (error == ENOENT && missing_is_fine)
			return fine;
		buf_addf(err, "%s: ", name);
		file_add_reason(err, error, CONFIG_FILE_BYTES_MAX);
		return false;
	}
	bool ok = config_parse(c, buf_str(&text), text.len, name, err);
	mem_wipe_free(text.data, text.cap);
	return ok && check_mode(c, &st, name, err);
}
