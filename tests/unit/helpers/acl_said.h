/* Applies a server's ACL LIST and its login for replication, stripped as the poller strips them. */
#ifndef TESTS_ACL_SAID_H
#define TESTS_ACL_SAID_H

#include "io/redis/acl_rules.h"
#include "model/node_settings.h"
#include "tests/unit/helpers/config_said.h"

/* As ACL LIST shows the passwords "old" and "new". */
#define HASH_OF_OLD "cba06b5736faf67e54b07b561eae94395e774c517a7d910a54369e1263ccfbd4"
#define HASH_OF_NEW "11507a0e2f5e69d5dfa40a62a1bd7b6ee57e6bcd85c67c9b8431b36fff21c437"

#define ACL_LINES_MAX 4

static inline struct password_numbers *test_password_numbers(void)
{
	static struct password_numbers numbers;

	return &numbers;
}

static inline void apply_stripped(struct world *w, int port, const char *arg, const char *text)
{
	struct observation o = observe(w, ASK_ACL_RULES, id_at(w, port));

	assert_null(strstr(text, HASH_OF_OLD));
	assert_null(strstr(text, HASH_OF_NEW));
	o.arg = arg;
	o.u.acl_rules = text;
	apply(w, &o);
}

/* Users are separated by semicolons. */
static inline void apply_acl_list(struct world *w, int port, const char *users)
{
	struct reply lines[ACL_LINES_MAX], *elements[ACL_LINES_MAX];
	struct reply list = {.type = REPLY_ARRAY, .elements = elements};
	struct buf text = BUF_INIT;

	for (size_t i = 0; *users && i < ACL_LINES_MAX; i++) {
		lines[i] =
		    (struct reply){.type = REPLY_STRING, .str = users, .len = strcspn(users, ";")};
		elements[list.element_count++] = &lines[i];
		users += lines[i].len + (users[lines[i].len] == ';');
	}
	acl_rules_strip(&text, &list, test_password_numbers());
	apply_stripped(w, port, NULL, buf_str(&text));
	buf_free(&text);
}

/* The known users are "default" and "repl". */
static inline void apply_replication_login(struct world *w, int port, const char *user,
					   const char *password)
{
	const char *const words[] = {"masteruser", user, "masterauth", password};
	struct reply parts[4], *elements[4];
	struct buf text = BUF_INIT;

	for (size_t i = 0; i < 4; i++) {
		parts[i] =
		    (struct reply){.type = REPLY_STRING, .str = words[i], .len = strlen(words[i])};
		elements[i] = &parts[i];
	}
	acl_login_strip(
	    &text, &(struct reply){.type = REPLY_ARRAY, .elements = elements, .element_count = 4},
	    "default repl", test_password_numbers());
	apply_stripped(w, port, ARG_REPLICATION_LOGIN, buf_str(&text));
	buf_free(&text);
}

static inline void apply_required_password(struct world *w, int port, const char *password)
{
	struct reply name = {
	    .type = REPLY_STRING, .str = "requirepass", .len = strlen("requirepass")};
	struct reply value = {.type = REPLY_STRING, .str = password, .len = strlen(password)};
	struct reply *elements[] = {&name, &value};
	struct buf text = BUF_INIT;

	acl_required_password_strip(
	    &text, &(struct reply){.type = REPLY_ARRAY, .elements = elements, .element_count = 2},
	    test_password_numbers());
	apply_stripped(w, port, ARG_REQUIRED_PASSWORD, buf_str(&text));
	buf_free(&text);
}

#endif
