/* Compares ACL rules in the form of io/redis/acl_rules.h, user by user. */
#include "analysis/drift/differences_private.h"

#include <string.h>

#include "base/buf.h"
#include "base/text.h"
#include "model/acl_users.h"
#include "model/node_settings.h"

enum part { PART_LOGIN, PART_KEYS, PART_CHANNELS, PART_COMMANDS, PART_SELECTORS, PARTS };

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

static enum part part_of(char first)
{
	if (first == '(')
		return PART_SELECTORS;
	if (first == '&')
		return PART_CHANNELS;
	if (strchr("~%d", first)) /* 'd' starts a database rule, such as "db=0,1" */
		return PART_KEYS;
	return strchr("+-", first) ? PART_COMMANDS : PART_LOGIN;
}

static void split_rules(const struct user *u, struct buf parts[static PARTS])
{
	enum part part = PART_LOGIN;

	for (const char *at = u->rules; at < u->end; at = skip_word(at)) {
		if (text_starts_with(at, "secret-")) /* "password-N" stands for all of them */
			continue;
		if (part != PART_SELECTORS) /* selectors come last */
			part = part_of(*at);
		if (parts[part].len > 0)
			buf_addch(&parts[part], ' ');
		buf_add(&parts[part], at, strcspn(at, " "));
	}
}

/* Before 7.2 a server recomputes the command rules, with a result that depends on its release. */
static bool is_comparable(const struct comparison *c, enum part part)
{
	int major = part == PART_CHANNELS ? 6 : 7;

	return part <= PART_KEYS || c->same_release ||
	       (node_version_from(c->master, major, 2) && node_version_from(c->replica, major, 2));
}

static void compare_user(const struct comparison *c, const struct user *a, const struct user *b)
{
	static const char *const names[PARTS] = {"login", "keys", "channels", "commands",
						 "selectors"};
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
