#include "io/redis/acl_rules.h"

#include <stdlib.h>
#include <string.h>

#include "base/hash.h"
#include "base/mem.h"
#include "base/text.h"
#include "io/redis/resp.h"
#include "io/redis/sha256.h"
#include "model/acl_users.h"

#define ACL_LINES_LIMIT 2000 /* more users than that exceed ACL_RULES_BYTES anyway */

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

/* --- the order of rules ----------------------------------------------------------------------- */

static bool is_same_kind(const char *a, const char *b)
{
	return a[0] == b[0] || (strchr("~%", a[0]) && strchr("~%", b[0]));
}

static bool is_command(const char *word)
{
	return (word[0] == '+' || word[0] == '-') && word[1] != '@';
}

static bool are_commands(const char *a, const char *b)
{
	return is_command(a) && is_command(b);
}

static bool are_subcommands(const char *a, const char *b)
{
	return are_commands(a, b) && strchr(a, '|') && strchr(b, '|');
}

static int by_text(const void *a, const void *b)
{
	return strcmp(*(char *const *)a, *(char *const *)b);
}

/* Compares two rules' names up to `end`. Rules with equal names keep their order in the line. */
static int compare_names(const char *a, const char *b, const char *end)
{
	size_t a_len = strcspn(a + 1, end), b_len = strcspn(b + 1, end);
	int order = memcmp(a + 1, b + 1, a_len < b_len ? a_len : b_len);

	if (order != 0)
		return order;
	if (a_len != b_len)
		return a_len < b_len ? -1 : 1;
	return (a > b) - (a < b);
}

static int by_command(const void *a, const void *b)
{
	return compare_names(*(char *const *)a, *(char *const *)b, "|");
}

static int by_subcommand(const void *a, const void *b)
{
	return compare_names(*(char *const *)a, *(char *const *)b, "");
}

static void sort_runs(char **words, size_t count, bool (*is_one_run)(const char *, const char *),
		      int (*compare)(const void *, const void *))
{
	for (size_t first = 0, end; first < count; first = end) {
		for (end = first + 1; end < count && is_one_run(words[first], words[end]);)
			end++;
		qsort(words + first, end - first, sizeof(*words), compare);
	}
}

/*
 * Moves only rules whose order has no effect: "+get -set" equals "-set +get", but "+get -@read"
 * differs from "-@read +get". Before 7.2, each process lists the commands in an order of its own.
 */
static void sort_rules(char **words, size_t count)
{
	sort_runs(words, count, is_same_kind, by_text);
	sort_runs(words, count, are_commands, by_command);
	sort_runs(words, count, are_subcommands, by_subcommand);
}

/* --- the lines of ACL LIST -------------------------------------------------------------------- */

#define ROLES_RULE "role="

/* A line of ACL LIST, which owns its lists. */
struct line {
	char *text; /* split into the words */
	size_t size;
	char **words;
	size_t count, cap;
	struct buf selectors; /* the known rules, sorted; the first selector has no parentheses */
	size_t root_len;      /* of that first one */
	char *roles;          /* the names, separated by commas; or NULL */
	uint64_t unknown;     /* a checksum of the rules that redoubt does not know; 0: none */
};

static bool is_flag(const char *word)
{
	return acl_users_contain("on off nopass", word);
}

static bool is_password(const char *word)
{
	return word[0] == '#' || word[0] == '>';
}

/* An allowlist, because an unknown word might be a secret. */
static bool is_permission(const char *word)
{
	return strchr("~%&+-", word[0]) || text_starts_with(word, "db=") ||
	       strcmp(word, "resetdbs") == 0;
}

/* These words restate a default, and differ between releases. */
static bool has_no_effect(const char *word)
{
	return acl_users_contain("alldbs resetchannels sanitize-payload skip-sanitize-payload",
				 word);
}

static void add_selector(struct line *l, char **words, size_t count)
{
	size_t kept = 0;

	for (size_t i = 0; i < count; i++) {
		if (words[i][0] == '\0' || has_no_effect(words[i]))
			continue;
		if (is_permission(words[i]))
			words[kept++] = words[i];
		else if (text_starts_with(words[i], ROLES_RULE))
			l->roles = words[i] + strlen(ROLES_RULE);
		else if (!is_flag(words[i]) && !is_password(words[i]))
			l->unknown += hash_text(HASH_INIT, words[i]);
	}
	sort_rules(words, kept);
	for (size_t i = 0; i < kept; i++)
		buf_addf(&l->selectors, "%s%s", i > 0 ? " " : "", words[i]);
}

/* A key pattern may end in a parenthesis, but a selector ends with a rule for commands. */
static void remove_parentheses(char **words, size_t count)
{
	words[0]++;
	for (size_t i = 0; i < count; i++)
		if ((words[i][0] == '+' || words[i][0] == '-') && strchr(words[i], ')'))
			*strchr(words[i], ')') = '\0';
}

static size_t selector_end(char *const *words, size_t first, size_t count)
{
	while (first < count && words[first][0] != '(')
		first++;
	return first;
}

/* Works on a copy of the list of words, because the flags and passwords are read afterwards. */
static void read_selectors(struct line *l)
{
	char **words = mem_alloc(l->count * sizeof(*words));
	size_t end = selector_end(l->words, 2, l->count);

	memcpy(words, l->words, l->count * sizeof(*words));
	add_selector(l, words + 2, end - 2);
	l->root_len = l->selectors.len;
	for (size_t first = end; first < l->count; first = end) {
		end = selector_end(words, first + 1, l->count);
		remove_parentheses(words + first, end - first);
		buf_addstr(&l->selectors, l->selectors.len > 0 ? " (" : "(");
		add_selector(l, words + first, end - first);
		buf_addch(&l->selectors, ')');
	}
	free(words);
}

static bool is_line_of(const struct line *l, const char *kind)
{
	return l->count >= 3 && strcmp(l->words[0], kind) == 0;
}

static void read_line(struct line *l, const struct reply *reply)
{
	char *rest = NULL;

	l->size = 4 * reply->len + 8; /* an escape has four bytes */
	l->text = mem_alloc(l->size);
	text_clean(l->text, l->size, reply->str, reply->len);
	for (char *word = strtok_r(l->text, " ", &rest); word; word = strtok_r(NULL, " ", &rest))
		*MEM_APPEND(l->words, l->count, l->cap) = word;
	if (is_line_of(l, "user") || is_line_of(l, "role"))
		read_selectors(l);
	else
		l->unknown = hash_bytes(HASH_INIT, reply->str, reply->len);
}

static void free_line(struct line *l)
{
	free(l->words);
	buf_free(&l->selectors);
	mem_wipe_free(l->text, l->size);
}

/* --- users ------------------------------------------------------------------------------------ */

struct acl_list {
	struct line *lines;
	size_t count, cap;
	uint64_t unknown; /* a checksum of the lines that are neither a user nor a role */
	struct password_numbers *numbers;
};

static bool add_login(struct buf *out, const struct line *l, struct password_numbers *numbers)
{
	const char *user = l->words[1];
	uint64_t passwords = 0;
	size_t number = 0;

	for (size_t i = 2; i < l->count; i++)
		if (is_flag(l->words[i]))
			buf_addf(out, "%s ", l->words[i]);
		else if (is_password(l->words[i]))
			passwords += hash_text(HASH_INIT, l->words[i]);
	if (passwords == 0)
		return true;
	number = password_number(numbers, hash_text(HASH_INIT, user), passwords);
	buf_addf(out, "password-%zu ", number);
	for (size_t i = 2; i < l->count; i++)
		if (l->words[i][0] == '#' && !add_secret(out, user, l->words[i], numbers))
			return false;
	return number > 0;
}

/* A user may run whatever one of its own selectors or of its roles' selectors allows. */
static void add_role(struct buf *out, const struct line *role)
{
	const char *rules = buf_str(&role->selectors);

	buf_addf(out, ROLES_RULE "%s (%.*s)%s ", role->words[1], (int)role->root_len, rules,
		 rules + role->root_len);
}

/* Keeps the server's order of roles, which is by name. Returns a checksum of their unknown rules. */
static uint64_t add_roles(struct buf *out, const struct acl_list *list, char *names)
{
	uint64_t unknown = 0;

	for (char *comma = names; (comma = strchr(comma, ','));)
		*comma = ' ';
	for (const struct line *l = list->lines; l < list->lines + list->count; l++)
		if (is_line_of(l, "role") && out->len < ACL_RULES_BYTES &&
		    acl_users_contain(names, l->words[1])) {
			add_role(out, l);
			unknown += l->unknown;
		}
	return unknown;
}

static bool add_unknown(struct buf *out, const char *user, uint64_t checksum,
			struct password_numbers *numbers)
{
	size_t number =
	    password_number(numbers, hash_field(hash_field(HASH_INIT, user), "unknown"), checksum);

	buf_addf(out, "unknown-%zu ", number);
	return number > 0;
}

/* An unknown line may concern any user. */
static bool add_user(struct buf *out, const struct acl_list *list, const struct line *l)
{
	uint64_t unknown = list->unknown + l->unknown;

	buf_addf(out, "user %s ", l->words[1]);
	if (!add_login(out, l, list->numbers))
		return false;
	if (l->selectors.len > 0)
		buf_addf(out, "%s ", buf_str(&l->selectors));
	if (l->roles)
		unknown += add_roles(out, list, l->roles);
	if (unknown != 0 && !add_unknown(out, l->words[1], unknown, list->numbers))
		return false;
	return out->len < ACL_RULES_BYTES;
}

/* Returns false if the reply exceeds a limit. */
static bool read_list(struct acl_list *list, const struct reply *reply)
{
	for (size_t i = 0; i < reply->element_count; i++) {
		const struct reply *text = reply->elements[i];

		if (text->type != REPLY_STRING)
			continue;
		if (text->len >= ACL_RULES_BYTES || list->count == ACL_LINES_LIMIT)
			return false;
		struct line *l = MEM_APPEND(list->lines, list->count, list->cap);

		*l = (struct line){0};
		read_line(l, text);
		if (!is_line_of(l, "user") && !is_line_of(l, "role"))
			list->unknown += l->unknown;
	}
	return true;
}

void acl_rules_strip(struct buf *out, const struct reply *reply, struct password_numbers *numbers)
{
	struct acl_list list = {.numbers = numbers};
	bool ok = reply->type == REPLY_ARRAY && read_list(&list, reply);

	buf_reset(out);
	for (size_t i = 0; ok && i < list.count; i++)
		if (is_line_of(&list.lines[i], "user"))
			ok = add_user(out, &list, &list.lines[i]);
	if (!ok)
		buf_reset(out);
	for (size_t i = 0; i < list.count; i++)
		free_line(&list.lines[i]);
	free(list.lines);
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

void acl_required_password_strip(struct buf *out, const struct reply *settings,
				 struct password_numbers *numbers)
{
	const struct reply *password = reply_value(settings, "requirepass");

	buf_reset(out);
	if (password && password->len == 0)
		buf_addstr(out, "none");
	else if (password && !add_password(out, "default", password, numbers))
		buf_reset(out);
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
