/* Compares each replica with its master (differences.h). */
#include "analysis/drift/differences.h"

#include <string.h>

#include "analysis/drift/modules.h"
#include "analysis/state/server_state.h"
#include "base/buf.h"
#include "base/text.h"
#include "base/units.h"
#include "model/acl_rights.h"
#include "model/node_settings.h"
#include "model/version.h"

struct comparison {
	const struct node *master, *replica;
	/* Defaults and ACL categories change from one minor release to the next. */
	bool same_release;
	struct differences *out;
};

#define SHORT_LIST_BYTES 16
#define SAME_SIZE_RATIO  0.97 /* "1gb" and "1050m" are meant to be the same */

static void add_row(const struct comparison *c, const char *item, const char *prefix,
		    const char *at_master, const char *at_replica)
{
	struct difference *row;

	if (c->out->count == DIFFERENCES_MAX) {
		c->out->more++;
		return;
	}
	row = &c->out->rows[c->out->count++];
	row->master_id = c->master->id;
	row->replica_id = c->replica->id;
	text_format(row->item, DIFFERENCE_BYTES, "%s", item);
	text_format(row->master_value, DIFFERENCE_BYTES, "%s%s", prefix,
		    at_master[0] ? at_master : "none");
	text_format(row->replica_value, DIFFERENCE_BYTES, "%s%s", prefix,
		    at_replica[0] ? at_replica : "none");
}

/* Adds a row if the values differ. */
static void compare_values(const struct comparison *c, const char *item, const char *at_master,
			   const char *at_replica)
{
	if (strcmp(at_master, at_replica) != 0)
		add_row(c, item, "", at_master, at_replica);
}

/* The same for long lists of words: the row omits the words with which both start. */
static void compare_word_lists(const struct comparison *c, const char *item, const char *at_master,
			       const char *at_replica)
{
	size_t common = 0;

	/* A number stays with the word before it: "pubsub 33554432 8388608 60". */
	for (size_t i = 0; at_master[i] && at_master[i] == at_replica[i]; i++)
		if (at_master[i] == ' ' && !strchr("0123456789", at_master[i + 1]))
			common = i + 1;
	if (strlen(at_master) <= SHORT_LIST_BYTES && strlen(at_replica) <= SHORT_LIST_BYTES)
		common = 0;
	if (strcmp(at_master, at_replica) != 0)
		add_row(c, item, common > 0 ? "... " : "", at_master + common, at_replica + common);
}

/* --- ACL rules in the form of io/redis/acl_rules.h, user by user ------------------------------ */

enum part {
	PART_LOGIN,
	PART_KEYS,
	PART_CHANNELS,
	PART_COMMANDS,
	PART_SELECTORS,
	PART_ROLES,
	PART_UNKNOWN,
	PARTS
};

struct user {
	const char *name, *rules, *end;
	size_t name_len;
};

static const char *skip_word(const char *at)
{
	at += strcspn(at, " ");
	return at + (*at == ' ');
}

static bool starts_user(const char *at)
{
	return strcspn(at, " ") == 4 && memcmp(at, "user", 4) == 0;
}

/* Reads the user at u->end. */
static bool next_user(struct user *u)
{
	if (!starts_user(u->end))
		return false;
	u->name = skip_word(u->end);
	u->name_len = strcspn(u->name, " ");
	u->rules = u->end = skip_word(u->name);
	while (*u->end && !starts_user(u->end))
		u->end = skip_word(u->end);
	return true;
}

/* Selectors, roles and the unknown rules come last, in this order. */
static enum part part_of(const char *word, enum part previous)
{
	if (text_starts_with(word, "unknown-"))
		return PART_UNKNOWN;
	if (text_starts_with(word, "role="))
		return PART_ROLES;
	if (previous >= PART_SELECTORS)
		return previous;
	if (word[0] == '(')
		return PART_SELECTORS;
	if (word[0] == '&')
		return PART_CHANNELS;
	if (strchr("~%", word[0]) || acl_is_database_rule(word))
		return PART_KEYS;
	return strchr("+-", word[0]) ? PART_COMMANDS : PART_LOGIN;
}

static void split_rules(const struct user *u, struct buf parts[static PARTS])
{
	enum part part = PART_LOGIN;

	for (const char *at = u->rules; at < u->end; at = skip_word(at)) {
		if (text_starts_with(at, "secret-")) /* "password-N" stands for all of them */
			continue;
		part = part_of(at, part);
		if (parts[part].len > 0)
			buf_addch(&parts[part], ' ');
		buf_add(&parts[part], at, strcspn(at, " "));
	}
}

static bool is_comparable(const struct comparison *c, enum part part)
{
	const struct acl_scope scope = acl_scope_of(c->master, c->replica);

	if (part <= PART_KEYS || part >= PART_ROLES)
		return true;
	return part == PART_CHANNELS ? scope.has_channels : scope.has_commands;
}

static void compare_user(const struct comparison *c, const struct user *a, const struct user *b)
{
	static const char *const names[PARTS] = {"login",     "keys",  "channels",     "commands",
						 "selectors", "roles", "unknown rules"};
	struct buf at_master[PARTS] = {0}, at_replica[PARTS] = {0};
	char item[DIFFERENCE_BYTES];

	split_rules(a, at_master);
	split_rules(b, at_replica);
	for (enum part p = 0; p < PARTS; p++) {
		text_format(item, sizeof(item), "user %.*s %s", (int)a->name_len, a->name,
			    names[p]);
		if (is_comparable(c, p))
			compare_word_lists(c, item, buf_str(&at_master[p]),
					   buf_str(&at_replica[p]));
		buf_free(&at_master[p]);
		buf_free(&at_replica[p]);
	}
}

static void add_missing(const struct comparison *c, const char *name, size_t len, bool at_master)
{
	char item[DIFFERENCE_BYTES];

	text_format(item, sizeof(item), "user %.*s", (int)len, name);
	compare_values(c, item, at_master ? "missing" : "exists", at_master ? "exists" : "missing");
}

static bool find_user(const char *list, const struct user *wanted, struct user *out)
{
	for (out->end = list; next_user(out);)
		if (out->name_len == wanted->name_len &&
		    memcmp(out->name, wanted->name, out->name_len) == 0)
			return true;
	return false;
}

static void compare_acl_rules(const struct comparison *c)
{
	const char *a = node_settings_of(c->master)->acl_rules,
		   *b = node_settings_of(c->replica)->acl_rules;
	struct missing_user missing;
	struct user u, other;

	if (!a || !b) {
		if (acl_users_find_missing(c->master, c->replica, &missing))
			add_missing(c, missing.name, strlen(missing.name), false);
		return;
	}
	if (strcmp(a, b) == 0)
		return;
	for (u.end = a; next_user(&u);) {
		if (find_user(b, &u, &other))
			compare_user(c, &u, &other);
		else
			add_missing(c, u.name, u.name_len, false);
	}
	for (u.end = b; next_user(&u);)
		if (!find_user(a, &u, &other))
			add_missing(c, u.name, u.name_len, true);
}

/* --- modules and settings --------------------------------------------------------------------- */

static char *module_text(int64_t version, char *out)
{
	if (version == MODULE_ABSENT)
		text_format(out, UNITS_BYTES, "missing");
	else
		text_format(out, UNITS_BYTES, "version %lld", (long long)version);
	return out;
}

static char *flag_text(int64_t value, char *out)
{
	text_format(out, UNITS_BYTES, "%s", value ? "yes" : "no");
	return out;
}

static char *limit_text(int64_t bytes, char *out)
{
	text_format(out, UNITS_BYTES, "no limit");
	return bytes == 0 ? out : units_bytes(bytes, out);
}

static void compare_numbers(const struct comparison *c, const char *item, int64_t at_master,
			    int64_t at_replica, char *(*format)(int64_t, char *))
{
	char a[UNITS_BYTES], b[UNITS_BYTES];

	if (at_master != at_replica && at_master != FACT_UNKNOWN && at_replica != FACT_UNKNOWN)
		compare_values(c, item, format(at_master, a), format(at_replica, b));
}

static void compare_sizes(const struct comparison *c, const char *item, int64_t at_master,
			  int64_t at_replica)
{
	if ((double)at_master * SAME_SIZE_RATIO > (double)at_replica ||
	    (double)at_replica * SAME_SIZE_RATIO > (double)at_master)
		compare_numbers(c, item, at_master, at_replica, limit_text);
}

static void compare_modules(const struct comparison *c)
{
	struct module_difference module;
	char item[DIFFERENCE_BYTES];

	for (size_t at = 0; modules_next_difference(c->master, c->replica, &at, &module);) {
		text_format(item, sizeof(item), "module %s", module.name);
		compare_numbers(c, item, module.version, module.other_version, module_text);
	}
	for (size_t at = 0; modules_next_difference(c->replica, c->master, &at, &module);) {
		text_format(item, sizeof(item), "module %s", module.name);
		if (module.other_version == MODULE_ABSENT)
			compare_numbers(c, item, MODULE_ABSENT, module.version, module_text);
	}
}

static void compare_info(const struct comparison *c)
{
	const struct info_facts *a = &c->master->info, *b = &c->replica->info;

	compare_sizes(c, "maxmemory", a->maxmemory_bytes, b->maxmemory_bytes);
	if (a->maxmemory_policy[0] && b->maxmemory_policy[0])
		compare_values(c, "maxmemory-policy", a->maxmemory_policy, b->maxmemory_policy);
	/* A replica turns its AOF off while it loads a full resync. */
	if (server_was_linked(c->replica))
		compare_numbers(c, "appendonly", a->aof_enabled, b->aof_enabled, flag_text);
	compare_numbers(c, "maxclients", a->maxclients, b->maxclients, units_exact);
	if (c->same_release)
		compare_sizes(c, "repl-backlog-size", a->backlog_size_bytes, b->backlog_size_bytes);
}

static void compare_settings(const struct comparison *c)
{
	const char *a = node_settings_of(c->master)->values;
	const char *b = node_settings_of(c->replica)->values;
	char at_master[SETTING_VALUE_BYTES], at_replica[SETTING_VALUE_BYTES];
	const char *name;

	if (!a || !b || strcmp(a, b) == 0)
		return;
	for (size_t i = 0; (name = compared_setting_name(i)); i++)
		if (!setting_is_path(name) && setting_has_effect(c->replica, name) &&
		    settings_value(c->master, name, at_master) &&
		    settings_value(c->replica, name, at_replica))
			compare_word_lists(c, name, at_master, at_replica);
}

static bool may_be_promoted(const struct node *n)
{
	return n->member ? !(n->member->flags & CFLAG_NOFAILOVER) : n->info.priority != 0;
}

static void compare_group(const struct model *m, const struct group *g, struct differences *out)
{
	struct comparison c = {.master = model_node(m, g->master_id), .out = out};

	if (!c.master || !node_answers(c.master))
		return;
	for (size_t i = 0; i < g->member_count; i++) {
		c.replica = model_node(m, g->member_ids[i]);
		if (!c.replica || c.replica == c.master || !node_answers(c.replica))
			continue;
		c.same_release = version_is_same_release(c.master, c.replica);
		compare_modules(&c);
		/* A replica for backups or reports has its own settings on purpose. */
		if (!may_be_promoted(c.replica))
			continue;
		compare_acl_rules(&c);
		compare_info(&c);
		compare_settings(&c);
	}
}

void differences_of_group(const struct model *m, const struct group *g, struct differences *out)
{
	out->count = out->more = 0;
	compare_group(m, g, out);
}

void differences_of(const struct model *m, const struct deployment *d, struct differences *out)
{
	out->count = out->more = 0;
	for (size_t i = 0; i < d->group_count; i++)
		compare_group(m, d->groups[i], out);
}

bool group_replica_save_points(const struct model *m, const struct group *g,
			       char out[static SETTING_VALUE_BYTES])
{
	bool is_found = false;

	FOR_EACH_MEMBER(n, m, g) {
		if (!server_is_replica(n))
			continue;
		if (n->info.aof_enabled == 1)
			return false;
		is_found = is_found || (settings_value(n, "save", out) && out[0]);
	}
	return is_found;
}

const char *differences_cell(const struct model *m, const struct differences *d, size_t line,
			     size_t column, char addr[static ENDPOINT_TEXT_BYTES])
{
	static const char *const titles[DIFFERENCE_COLUMNS] = {"replica", "differs in", "on master",
							       "on replica"};
	const struct difference *row;

	if (line == 0)
		return titles[column];
	row = &d->rows[line - 1];
	if (column == 0)
		return endpoint_format(&model_node(m, row->replica_id)->addr, addr);
	return column == 1 ? row->item : column == 2 ? row->master_value : row->replica_value;
}

void differences_widths(const struct model *m, const struct differences *d,
			int widths[static DIFFERENCE_COLUMNS])
{
	char addr[ENDPOINT_TEXT_BYTES];

	for (size_t column = 0; column < DIFFERENCE_COLUMNS; column++) {
		widths[column] = 0;
		for (size_t line = 0; line <= d->count; line++) {
			int width = text_width(differences_cell(m, d, line, column, addr));

			if (width > widths[column])
				widths[column] = width;
		}
	}
}
