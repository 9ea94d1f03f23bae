/* Compares ACL rules in the form of io/redis/acl_rules.h, user by user. */
#include "analysis/drift/differences_private.h"

#include <string.h>

#include "base/buf.h"
#include "base/text.h"
#include "model/acl_rights.h"
#include "model/node_settings.h"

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

void compare_acl_rules(const struct comparison *c)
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
