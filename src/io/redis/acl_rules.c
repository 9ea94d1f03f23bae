#include "io/redis/acl_rules.h"

#include <stdlib.h>
#include <string.h>

#include "base/hash.h"
#include "base/mem.h"
#include "io/redis/resp.h"
#include "io/redis/sha256.h"
#include "model/acl_users.h"

/* Returns 0 if the table is full. */
static size_t password_number(struct password_numbers *t, uint64_t user, uint64_t passwords)
{
	size_t number = 1;

	for (size_t i = 0; i < t->count; i++) {
		if (t->seen[i].user == user && t->seen[i].passwords == passwords)
			return number;
		number += t->seen[i].user == user;
	}
	if (t->count == PASSWORD_NUMBERS_MAX)
		return 0;
	t->seen[t->count].user = user;
	t->seen[t->count++].passwords = passwords;
	return number;
}

/* Numbers one password, given as "#" and its hash. Sets of passwords are numbered separately. */
static bool add_secret(struct buf *out, const char *user, const char *hash,
		       struct password_numbers *numbers)
{
	size_t number =
	    password_number(numbers, hash_field(HASH_INIT, user), hash_text(HASH_INIT, hash));

	buf_addf(out, "secret-%zu ", number);
	return number > 0;
}

/* An allowlist, because an unknown word might be a secret. Also drops words that restate a default,
 * such as "alldbs", because they differ between releases. */
static bool is_kept(const char *word)
{
	return strchr("~%&+-(", word[0]) || strncmp(word, "db=", 3) == 0 ||
	       strcmp(word, "on") == 0 || strcmp(word, "off") == 0 || strcmp(word, "nopass") == 0;
}

static bool is_same_kind(const char *a, const char *b)
{
	return a[0] == b[0] || (strchr("~%", a[0]) && strchr("~%", b[0]));
}

static int by_text(const void *a, const void *b)
{
	return strcmp(*(char *const *)a, *(char *const *)b);
}

/* Sorts only adjacent rules of one kind: "+get +set" equals "+set +get", but "+get -@read" differs
 * from "-@read +get". Selectors are not sorted. */
static void sort_rules(char **words, size_t count)
{
	for (size_t first = 0, end; first < count && words[first][0] != '('; first = end) {
		for (end = first + 1; end < count && is_same_kind(words[first], words[end]);)
			end++;
		qsort(words + first, end - first, sizeof(*words), by_text);
	}
}

static bool add_user(struct buf *out, char **words, size_t count, struct password_numbers *numbers)
{
	uint64_t passwords = 0;
	size_t number = 0;

	if (count < 3 || strcmp(words[0], "user") != 0)
		return false;
	for (size_t i = 2; i < count; i++)
		if (strchr("#>", words[i][0]))
			passwords += hash_text(HASH_INIT, words[i]);
	if (passwords != 0 &&
	    !(number = password_number(numbers, hash_text(HASH_INIT, words[1]), passwords)))
		return false;
	sort_rules(words + 2, count - 2);
	buf_addf(out, "user %s ", words[1]);
	for (size_t i = 2; i < count; i++) {
		if (is_kept(words[i]))
			buf_addf(out, "%s ", words[i]);
		if (i == 2 && number > 0)
			buf_addf(out, "password-%zu ", number);
		if (words[i][0] == '#' && !add_secret(out, words[1], words[i], numbers))
			return false;
	}
	return out->len < ACL_RULES_BYTES;
}

static bool add_line(struct buf *out, const struct reply *line, struct password_numbers *numbers)
{
	size_t count = 0, cap = 0, size = 4 * line->len + 8; /* an escape has four bytes */
	char *text, **words = NULL, *rest = NULL;
	bool ok;

	if (line->type != REPLY_STRING || line->len >= ACL_RULES_BYTES)
		return false;
	text = mem_alloc(size);
	text_clean(text, size, line->str, line->len);
	for (char *word = strtok_r(text, " ", &rest); word; word = strtok_r(NULL, " ", &rest))
		*MEM_APPEND(words, count, cap) = word;
	ok = add_user(out, words, count, numbers);
	free(words);
	mem_wipe_free(text, size);
	return ok;
}

void acl_rules_strip(struct buf *out, const struct reply *list, struct password_numbers *numbers)
{
	buf_reset(out);
	for (size_t i = 0; list->type == REPLY_ARRAY && i < list->element_count; i++)
		if (!add_line(out, list->elements[i], numbers)) {
			buf_reset(out);
			return;
		}
}

/* --- the login for replication ---------------------------------------------------------------- */

/* Hashes a password like acl.c:ACLHashPassword. */
static bool add_password(struct buf *out, const char *user, const struct reply *password,
			 struct password_numbers *numbers)
{
	unsigned char digest[SHA256_BYTES];
	char hash[2 * SHA256_BYTES + 2] = "#";

	sha256_of(password->str, password->len, digest);
	for (size_t i = 0; i < SHA256_BYTES; i++)
		text_append(hash, sizeof(hash), "%02x", digest[i]);
	bool ok = add_secret(out, user, hash, numbers);

	mem_wipe(digest, sizeof(digest));
	mem_wipe(hash, sizeof(hash));
	return ok;
}

void acl_login_strip(struct buf *out, const struct reply *settings, const char *known_users,
		     struct password_numbers *numbers)
{
	const struct reply *password = reply_value(settings, "masterauth");
	const struct reply *user = reply_value(settings, "masteruser");
	char name[SETTING_VALUE_BYTES] = "";

	buf_reset(out);
	if (!password || !user || user->len >= sizeof(name))
		return;
	if (password->len == 0) {
		buf_addstr(out, "none");
		return;
	}
	if (user->len > 0)
		text_clean(name, sizeof(name), user->str, user->len);
	if (!add_password(out, name[0] ? name : "default", password, numbers))
		buf_reset(out);
	else if (name[0])
		buf_addstr(out, acl_users_contain(known_users, name) ? name : UNNAMED_USER);
	mem_wipe(name, sizeof(name));
}

/* --- commands that are renamed or disabled ---------------------------------------------------- */

static const char *const command_info[] = {"COMMAND", "INFO",   "REPLICAOF", "SLAVEOF",
					   "MULTI",   "CONFIG", "CLIENT",    "EXEC"};
#define COMMAND_INFO_WORDS (sizeof(command_info) / sizeof(command_info[0]))
#define FIRST_NAME         2

void acl_commands_request(struct buf *out)
{
	resp_add_command(out, COMMAND_INFO_WORDS, command_info);
}

void acl_commands_strip(struct buf *out, const struct reply *descriptions)
{
	buf_reset(out);
	if (descriptions->element_count != COMMAND_INFO_WORDS - FIRST_NAME)
		return;
	for (size_t i = 0; i < descriptions->element_count; i++)
		if (descriptions->elements[i]->type == REPLY_NIL)
			buf_addf(out, "%s ", command_info[FIRST_NAME + i]);
}
