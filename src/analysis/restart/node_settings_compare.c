#include "analysis/restart/node_settings_compare.h"

#include <string.h>

#include "base/number.h"
#include "base/text.h"
#include "base/units.h"
#include "model/acl_users.h"
#include "model/version.h"

/* A stored line is "app default;0;noeviction;?;": the users, then each setting's value. The parser
 * ensures that no value contains a semicolon. */
bool settings_serialize(const struct node *n, char out[static SETTINGS_LINE_BYTES])
{
	if (!settings_are_read(n))
		return false;
	text_format(out, SETTINGS_LINE_BYTES, "%s;%s", n->settings->users,
		    n->settings->values ? n->settings->values : "");
	return true;
}

static void add_change(struct setting_changes *out, enum setting_change_kind kind, const char *name,
		       const char *before, const char *now)
{
	struct setting_change *c;

	if (out->count == SETTING_CHANGES_MAX) {
		out->more++;
		return;
	}
	c = &out->items[out->count++];
	c->kind = kind;
	text_format(c->name, sizeof(c->name), "%s", name);
	text_format(c->before, sizeof(c->before), "%s", before);
	text_format(c->now, sizeof(c->now), "%s", now);
}

static void add_users_missing(struct setting_changes *out, enum setting_change_kind kind,
			      const char *list, const char *in)
{
	char name[SETTING_VALUE_BYTES];

	while (in[0] && acl_users_next(&list, name))
		if (!acl_users_contain(in, name))
			add_change(out, kind, name, "", "");
}

void settings_compare(const char *stored, const struct node *n, struct setting_changes *out)
{
	char before[SETTING_VALUE_BYTES], now[SETTING_VALUE_BYTES], users[USERS_BYTES];
	const char *name, *values = stored ? strchr(stored, ';') : NULL;

	out->count = out->more = 0;
	if (!values || !settings_are_read(n))
		return;
	text_clean(users, sizeof(users), stored, (size_t)(values - stored));
	values++;
	add_users_missing(out, SETTING_USER_LOST, users, n->settings->users);
	for (size_t i = 0; (name = settings_name(i)); i++)
		if (settings_next_value(&values, before) && settings_value(n, name, now) &&
		    setting_has_effect(n, name) && strcmp(before, now) != 0)
			add_change(out, SETTING_CHANGED, name, before, now);
	add_users_missing(out, SETTING_USER_NEW, n->settings->users, users);
}

/* --- comparison with the other members -------------------------------------------------------- */

/* Returns the next other member of n's group whose settings have been read. */
static const struct node *next_peer(const struct model *m, const struct node *n, size_t *at)
{
	const struct group *g = model_group(m, n->group_id);

	while (g && *at < g->member_count) {
		const struct node *peer = model_node(m, g->member_ids[(*at)++]);

		if (peer && peer != n && settings_are_read(peer))
			return peer;
	}
	return NULL;
}

/* True if a and b run different releases, and the setting's default varies between releases
 * (config.c of Redis 6.2, 7.0 and Valkey 8.0). */
static bool differs_by_release(const struct node *a, const struct node *b, const char *name)
{
	struct version release = version_of(a);

	release.patch = VERSION_ANY;
	return !version_is_run_by(&release, b) &&
	       (strcmp(name, "repl-backlog-size") == 0 || strcmp(name, "repl-diskless-sync") == 0 ||
		strncmp(name, "lazyfree-", strlen("lazyfree-")) == 0);
}

/* Adds a change if another member has reported the setting, and none has n's value. */
static void add_if_only_here(struct setting_changes *out, const struct model *m,
			     const struct node *n, const char *name)
{
	char own[SETTING_VALUE_BYTES], value[SETTING_VALUE_BYTES];
	const struct node *peer, *other = NULL;

	if (!setting_has_effect(n, name) || !settings_value(n, name, own))
		return;
	for (size_t at = 0; (peer = next_peer(m, n, &at));) {
		if (!settings_value(peer, name, value))
			continue;
		if (strcmp(value, own) == 0)
			return;
		if (!differs_by_release(n, peer, name))
			other = peer;
	}
	if (other && settings_value(other, name, value))
		add_change(out, SETTING_ONLY_HERE, name, value, own);
}

static bool user_is_only_here(const struct model *m, const struct node *n, const char *user)
{
	const struct node *peer;
	bool users_known = false;

	for (size_t at = 0; (peer = next_peer(m, n, &at));) {
		if (acl_users_contain(peer->settings->users, user))
			return false;
		users_known |= peer->settings->users[0] != '\0';
	}
	return users_known;
}

static void add_unwritten(struct setting_changes *out, const char *command, int64_t count)
{
	char times[UNITS_BYTES + 8] = "once", number[UNITS_BYTES];

	if (count > 1)
		text_format(times, sizeof(times), "%s times", units_count(count, number));
	if (count > 0)
		add_change(out, SETTING_UNWRITTEN, command, "", times);
}

void settings_unique_to_node(const struct model *m, const struct node *n,
			     struct setting_changes *out)
{
	char user[SETTING_VALUE_BYTES];
	const char *name;
	size_t users;

	out->count = out->more = 0;
	if (!settings_are_read(n))
		return;
	for (const char *list = n->settings->users; acl_users_next(&list, user);)
		if (user_is_only_here(m, n, user))
			add_change(out, SETTING_USER_ONLY_HERE, user, "", "");
	users = out->count;
	for (size_t i = 0; (name = settings_name(i)); i++)
		if (!setting_is_path(name))
			add_if_only_here(out, m, n, name);
	if (out->count == users)
		add_unwritten(out, "CONFIG SET", n->settings->sets);
	if (users == 0)
		add_unwritten(out, "ACL SETUSER or DELUSER", n->settings->user_sets);
}

/* --- text ------------------------------------------------------------------------------------- */

#define FORMAT_OUT(...) text_format(out, SETTING_TEXT_BYTES, __VA_ARGS__)

static bool counts_bytes(const char *name)
{
	static const char *const sizes[] = {"maxmemory", "repl-backlog-size",
					    "client-query-buffer-limit", "proto-max-bulk-len",
					    "auto-aof-rewrite-min-size"};

	for (size_t i = 0; i < sizeof(sizes) / sizeof(sizes[0]); i++)
		if (strcmp(name, sizes[i]) == 0)
			return true;
	return false;
}

static const char *value_text(const char *name, const char *value, char out[static UNITS_BYTES])
{
	int64_t bytes;

	if (!counts_bytes(name) || !number_parse(value, strlen(value), 0, INT64_MAX, &bytes))
		return value[0] ? value : "none";
	return bytes == 0 && strcmp(name, "maxmemory") == 0 ? "no limit" : units_bytes(bytes, out);
}

const char *setting_change_text(const struct setting_change *c, char out[static SETTING_TEXT_BYTES])
{
	char rounded[2][UNITS_BYTES];
	const char *before = value_text(c->name, c->before, rounded[0]);
	const char *now = value_text(c->name, c->now, rounded[1]);

	if (strcmp(before, now) == 0) {
		before = c->before;
		now = c->now;
	}
	if (c->kind == SETTING_CHANGED)
		FORMAT_OUT("changed its %s in the restart, from %s to %s", c->name, before, now);
	else if (c->kind == SETTING_USER_LOST)
		FORMAT_OUT("had the user %s before the restart, but not now", c->name);
	else if (c->kind == SETTING_USER_NEW)
		FORMAT_OUT("had no user %s before the restart", c->name);
	else if (c->kind == SETTING_UNWRITTEN)
		FORMAT_OUT("ran %s %s and never wrote its file: a restart can undo that", c->name,
			   c->now);
	else if (c->kind == SETTING_ONLY_HERE)
		FORMAT_OUT("has its own %s (%s, elsewhere %s), which may be in no file", c->name,
			   now, before);
	else
		FORMAT_OUT("alone has the user %s, which may be in no file", c->name);
	return out;
}

const char *settings_limit_text(const struct node *n, char out[static SETTING_TEXT_BYTES])
{
	out[0] = '\0';
	if (n->is_sentinel || n->info_at_ms == 0)
		return out;
	if (settings_are_read(n) && !n->settings->values)
		FORMAT_OUT("refuses CONFIG GET: its settings cannot be compared");
	else if (n->info.has_config_file == 0)
		FORMAT_OUT("has no configuration file: a restart loses every CONFIG SET");
	else if (n->rewrites_fail)
		FORMAT_OUT("cannot write its configuration file: a restart loses every CONFIG SET");
	else if (settings_are_read(n) && !n->settings->users[0])
		FORMAT_OUT("does not list its users: they cannot be compared");
	return out;
}
