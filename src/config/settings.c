#include "config/settings.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "base/argv.h"
#include "base/file.h"
#include "base/mem.h"
#include "base/text.h"
#include "base/textfile.h"
#include "config/connection_string.h"
#include "base/number.h"
#include "model/failover/manager.h"

enum setting_type { SETTING_TEXT, SETTING_PATH, SETTING_LABEL, SETTING_COMMAND, SETTING_SECRET, SETTING_FLAG, SETTING_SPECIAL };

struct setting_info {
	const char *name;
	enum setting_type type;
	size_t offset; /* into struct settings: char * or bool */
	bool (*special)(struct settings *s, const char *value, struct buf *err);
	const char *help;
};

/* Each in quotes of its own. */
static char *unquote(char *word)
{
	size_t len = strlen(word);
	if (len < 2 || (word[0] != '"' && word[0] != '\'') || word[len - 1] != word[0])
		return word;
	word[len - 1] = '\0';
	return word + 1;
}

/* "a, b" or "a b": calls add for each word. */
static bool each_word(struct settings *s, const char *value, struct buf *err,
		      bool (*add)(struct settings *s, const char *word, struct buf *err))
{
	char *copy = mem_strdup(value), *save = NULL;
	bool ok = true, any = false;
	for (char *w = strtok_r(copy, ", \t", &save); ok && w != NULL; w = strtok_r(NULL, ", \t", &save)) {
		ok = add(s, unquote(w), err);
		any = true;
	}
	mem_wipe_free(copy, strlen(value));
	if (ok && !any)
		buf_addstr(err, "must not be empty");
	return ok && any;
}

bool settings_add_target(struct settings *s, const char *text, struct buf *err)
{
	struct connection_string c;
	if (target_is_lone_port(text, s->target_count > 0 ? &s->targets[s->target_count - 1] : NULL, err))
		return false;
	bool ok = connection_string_parse(&c, text, err);
	s->ignores_option |= c.ignores_option || (c.sentinel_password != NULL && s->sentinel_password != NULL &&
						  strcmp(c.sentinel_password, s->sentinel_password) != 0);
	if (ok) {
		s->targets = mem_grow(s->targets, &s->target_cap, s->target_count + c.count, sizeof(*s->targets));
		memcpy(s->targets + s->target_count, c.targets, c.count * sizeof(*c.targets));
		s->target_count += c.count;
		c.count = 0;
	}
	if (ok && s->sentinel_user == NULL)
		s->sentinel_user = mem_strdup(c.sentinel_user);
	if (ok && s->sentinel_password == NULL)
		s->sentinel_password = mem_strdup(c.sentinel_password);
	connection_string_done(&c);
	return ok;
}

static bool is_single_target(struct settings *s, const char *word, struct buf *err)
{
	(void)s;
	(void)err;
	return !connection_string_is_compound(word);
}

/* In a plain list, each URI keeps its password to itself. */
static bool set_targets(struct settings *s, const char *value, struct buf *err)
{
	if (each_word(s, value, err, is_single_target))
		return each_word(s, value, err, settings_add_target);
	return err->len == 0 && settings_add_target(s, value, err);
}

/* --- of one master ------------------------------------------------------------------------------- */

static struct master_access *master_access(struct settings *s, const char *master, size_t len)
{
	for (size_t i = 0; i < s->master_count; i++)
		if (strlen(s->masters[i].master) == len && memcmp(s->masters[i].master, master, len) == 0)
			return &s->masters[i];
	struct master_access *m = MEM_APPEND(s->masters, s->master_count, s->master_cap);
	*m = (struct master_access){ .master = mem_alloc(len + 1) };
	memcpy(m->master, master, len);
	return m;
}

/* "MASTER=VALUE"; member: where it goes in struct master_access. */
static bool set_of_master(struct settings *s, const char *value, size_t member, enum value_kind kind,
			  struct buf *err)
{
	const char *equals = strchr(value, '=');
	size_t len = equals != NULL ? (size_t)(equals - value) : 0;
	struct buf text = BUF_INIT;
	while (len > 0 && strchr(" \t", value[len - 1]) != NULL)
		len--;
	if (len == 0)
		buf_addstr(err, "must be MASTER=..., with the master's name at the Sentinels");
	else if (config_value(kind, equals + 1, strlen(equals + 1), &text, err)) {
		buf_reset(err); /* every character is part of it */
		if (text.len == 0)
			buf_addstr(err, "must not be empty");
	}
	if (err->len == 0) {
		char **field = (char **)(void *)((char *)master_access(s, value, len) + member);
		mem_wipe_free_str(*field);
		*field = (kind == VALUE_TEXT ? file_expand_home : mem_strdup)(buf_str(&text));
	}
	mem_wipe_free(text.data, text.cap);
	return err->len == 0;
}

static bool set_master_user(struct settings *s, const char *value, struct buf *err)
{
	return set_of_master(s, value, offsetof(struct master_access, user), VALUE_PLAIN, err);
}

static bool set_master_pass_file(struct settings *s, const char *value, struct buf *err)
{
	return set_of_master(s, value, offsetof(struct master_access, pass_file), VALUE_TEXT, err);
}

static bool set_master_pass_env(struct settings *s, const char *value, struct buf *err)
{
	return set_of_master(s, value, offsetof(struct master_access, pass_env), VALUE_PLAIN, err);
}

static bool set_master_password(struct settings *s, const char *value, struct buf *err)
{
	return set_of_master(s, value, offsetof(struct master_access, password), VALUE_SECRET, err);
}

static void master_access_done(struct master_access *m)
{
	char *strings[] = { m->master, m->user, m->pass_file, m->pass_env, m->password };
	for (size_t i = 0; i < sizeof(strings) / sizeof(strings[0]); i++)
		mem_wipe_free_str(strings[i]);
}

static bool add_endpoint(struct settings *s, const char *word, struct buf *err)
{
	return endpoint_specs_add(&s->endpoints, word, err);
}

static bool set_endpoint(struct settings *s, const char *value, struct buf *err)
{
	return each_word(s, value, err, add_endpoint);
}

static bool add_map(struct settings *s, const char *word, struct buf *err)
{
	return address_map_add(&s->map, word, err);
}

static bool set_map(struct settings *s, const char *value, struct buf *err)
{
	return each_word(s, value, err, add_map);
}

static bool set_zone(struct settings *s, const char *value, struct buf *err)
{
	return zones_add(&s->zones, value, err);
}

static bool set_replicas(struct settings *s, const char *value, struct buf *err)
{
	const char *equals = strrchr(value, '=');
	const char *number = equals != NULL ? equals + 1 + strspn(equals + 1, " \t") : value;
	struct wanted_replicas r = { .count = 0 };
	size_t len = equals != NULL ? strcspn(value, "= \t") : 0;
	if ((equals != NULL && (len == 0 || value + len + strspn(value + len, " \t") != equals)) ||
	    !number_parse(number, strlen(number), 0, 1000, &r.count)) {
		buf_addstr(err, "must be N or MASTER=N, with N from 0 to 1000; use one line for each master");
		return false;
	}
	text_clean(r.master, sizeof(r.master), value, len);
	*MEM_APPEND(s->replicas, s->replicas_count, s->replicas_cap) = r;
	return true;
}

static bool set_node(struct settings *s, const char *value, struct buf *err)
{
	if (inventory_add(&s->nodes, value, err) && s->nodes.entries[s->nodes.count - 1].is_target)
		buf_addstr(err, "target=yes is only for a nodes file: add the address to the targets");
	return err->len == 0;
}

static bool set_proxy(struct settings *s, const char *value, struct buf *err)
{
	target_done(&s->proxy);
	return connection_string_parse_proxy(&s->proxy, value, err);
}

bool settings_parse_flag(const char *value, bool *out)
{
	static const struct {
		const char *word;
		bool value;
	} words[] = { { "yes", true }, { "no", false }, { "true", true }, { "false", false },
		      { "on", true },  { "off", false }, { "1", true },   { "0", false } };
	for (size_t i = 0; i < sizeof(words) / sizeof(words[0]); i++) {
		if (strcasecmp(words[i].word, value) != 0)
			continue;
		*out = words[i].value;
		return true;
	}
	return false;
}

static const struct {
	const char *word;
	enum tls_use use;
} tls_words[] = { { "no", TLS_USE_NONE },
		  { "yes", TLS_USE_ALL },
		  { "data", TLS_USE_DATA },
		  { "sentinel", TLS_USE_SENTINEL } };

static bool set_tls(struct settings *s, const char *value, struct buf *err)
{
	for (size_t i = 0; i < sizeof(tls_words) / sizeof(tls_words[0]); i++) {
		if (strcasecmp(tls_words[i].word, value) == 0) {
			s->tls = tls_words[i].use;
			return true;
		}
	}
	buf_addstr(err, "must be yes, no, data or sentinel");
	return false;
}

static const char *const rewrite_words[] = { [REWRITE_TRY] = "try", [REWRITE_REQUIRE] = "require", [REWRITE_NEVER] = "never" };

static bool set_rewrite_config(struct settings *s, const char *value, struct buf *err)
{
	for (enum rewrite_policy policy = REWRITE_TRY; policy <= REWRITE_NEVER; policy++) {
		if (strcasecmp(rewrite_words[policy], value) == 0) {
			s->rewrite_config = policy;
			s->has_rewrite_config = true;
			return true;
		}
	}
	buf_addstr(err, "must be try, require or never");
	return false;
}

static bool set_compare_acls(struct settings *s, const char *value, struct buf *err)
{
	s->has_compare_acls = settings_parse_flag(value, &s->compare_acls);
	if (!s->has_compare_acls)
		buf_addstr(err, "must be yes or no");
	return s->has_compare_acls;
}

static bool set_failover_manager(struct settings *s, const char *value, struct buf *err)
{
	static const char *const negations[] = { "none", "sentinel" };
	bool is_name = !settings_parse_flag(value, &(bool){ false });
	for (size_t i = 0; i < sizeof(negations) / sizeof(negations[0]); i++)
		is_name &= strcasecmp(value, negations[i]) != 0;
	if (!is_name || value[strspn(value, " \t")] == '\0')
		buf_addstr(err, "must name another tool that manages failovers, such as Pacemaker; omit it if there is none");
	else if (strlen(value) >= MANAGER_NAME_BYTES)
		buf_addf(err, "must be at most %d bytes long", MANAGER_NAME_BYTES - 1);
	else
		mem_replace(&s->failover_manager, value);
	return err->len == 0;
}

#define AT(member) offsetof(struct settings, member)

static const struct setting_info infos[] = {
	{ "targets", SETTING_SPECIAL, 0, set_targets,
	  "any members: host[:port], redis[s]://[[user]:password@]host[:port], unix:///path; required" },
	{ "user", SETTING_TEXT, AT(user), NULL,
	  "ACL user on data nodes; needs a password too" },
	{ "pass-file", SETTING_PATH, AT(pass_file), NULL,
	  "file whose first line is the data nodes' password" },
	{ "pass-command", SETTING_COMMAND, AT(pass_command), NULL,
	  "command that prints the password; without a shell" },
	{ "pass-env", SETTING_TEXT, AT(pass_env), NULL,
	  "environment variable that holds the password" },
	{ "password", SETTING_SECRET, AT(password), NULL, "the password itself" },
	{ "sentinel-user", SETTING_TEXT, AT(sentinel_user), NULL, "ACL user on Sentinels" },
	{ "sentinel-pass-file", SETTING_PATH, AT(sentinel_pass_file), NULL,
	  "file whose first line is the Sentinels' password" },
	{ "sentinel-pass-command", SETTING_COMMAND, AT(sentinel_pass_command), NULL,
	  "command that prints the password; without a shell" },
	{ "sentinel-pass-env", SETTING_TEXT, AT(sentinel_pass_env), NULL,
	  "environment variable that holds the password" },
	{ "sentinel-password", SETTING_SECRET, AT(sentinel_password), NULL, "the password itself" },
	{ "master-user", SETTING_SPECIAL, 0, set_master_user,
	  "MASTER=NAME: ACL user on the data nodes of one master" },
	{ "master-pass-file", SETTING_SPECIAL, 0, set_master_pass_file,
	  "MASTER=FILE: file with their password, if masters have different ones" },
	{ "master-pass-env", SETTING_SPECIAL, 0, set_master_pass_env,
	  "MASTER=VARIABLE: environment variable with it" },
	{ "master-password", SETTING_SPECIAL, 0, set_master_password, "MASTER=PASSWORD: the password itself" },
	{ "tls", SETTING_SPECIAL, 0, set_tls,
	  "no, yes, data (data nodes only) or sentinel (Sentinels only)" },
	{ "cacert", SETTING_PATH, AT(cacert), NULL,
	  "authority that signed the servers' certificates; default: the system's" },
	{ "cacertdir", SETTING_PATH, AT(cacertdir), NULL, "directory of CA certificates" },
	{ "cert", SETTING_PATH, AT(cert), NULL, "client certificate" },
	{ "key", SETTING_PATH, AT(key), NULL, "its private key" },
	{ "sni", SETTING_TEXT, AT(sni), NULL,
	  "TLS server name to send and verify, instead of the host's" },
	{ "insecure", SETTING_FLAG, AT(insecure), NULL, "yes: do not verify certificates" },
	{ "map", SETTING_SPECIAL, 0, set_map,
	  "FROM=TO: connect to TO where servers announce the address FROM" },
	{ "zone", SETTING_SPECIAL, 0, set_zone,
	  "NAME=PATTERN: hosts that fail together, such as a data centre" },
	{ "replicas", SETTING_SPECIAL, 0, set_replicas,
	  "[MASTER=]N: the number of healthy replicas that each master should have; default: learned" },
	{ "node", SETTING_SPECIAL, 0, set_node,
	  "ADDRESS name=NAME host=HOST zone=ZONE: the name and location of a node" },
	{ "nodes-file", SETTING_PATH, AT(nodes_file), NULL,
	  "file with one such line for each node; reloaded when it changes" },
	{ "proxy", SETTING_SPECIAL, 0, set_proxy,
	  "socks5://[USER:PASSWORD@]HOST[:PORT]: connect to all servers through this proxy" },
	{ "endpoint", SETTING_SPECIAL, 0, set_endpoint,
	  "[MASTER=]HOST:PORT: an address that applications write to; redoubt checks where it leads" },
	{ "read-only", SETTING_FLAG, AT(read_only), NULL, "yes: disable actions" },
	{ "rewrite-config", SETTING_SPECIAL, 0, set_rewrite_config,
	  "try, require or never: whether CONFIG REWRITE saves new roles and settings" },
	{ "failover-manager", SETTING_SPECIAL, 0, set_failover_manager,
	  "name of the tool that manages failovers, such as Pacemaker or keepalived" },
	{ "compare-acls", SETTING_SPECIAL, 0, set_compare_acls,
	  "yes: compare ACL rules also as another user than default; no: not even for a switchover" },
	{ "theme", SETTING_TEXT, AT(theme), NULL, "a theme for this deployment" },
	{ "label", SETTING_LABEL, AT(label), NULL, "a badge at the top, such as PRODUCTION" },
	{ "log-command", SETTING_COMMAND, AT(log_command), NULL,
	  "command that prints a server's log, with {host}, {port} and {name}; without a shell" },
	{ "restart-command", SETTING_LABEL, AT(restart_command), NULL,
	  "what :roll shows to restart a node, with {host}, {port}, {name} and {kind}; never run" },
};
#define INFO_COUNT (sizeof(infos) / sizeof(infos[0]))
_Static_assert(INFO_COUNT <= SETTINGS_KEYS_MAX, "lines[] has a place for each key");

static bool is_text(enum setting_type type)
{
	return type == SETTING_TEXT || type == SETTING_PATH || type == SETTING_LABEL || type == SETTING_COMMAND;
}

static bool set_label(char **out, const char *value, struct buf *err)
{
	struct buf text = BUF_INIT;
	textfile_add_utf8(value, &text);
	mem_replace(out, buf_str(&text));
	buf_free(&text);
	if (value[0] == '\0')
		buf_addstr(err, "must not be empty");
	return err->len == 0;
}

static bool set_command(char **out, const char *value, struct buf *err)
{
	struct argv_list words;
	bool ok = argv_split(value, &words, err);
	argv_free(&words);
	mem_replace(out, value);
	return ok;
}

static bool set_one(struct settings *s, const struct setting_info *info, const char *value,
		    struct buf *err)
{
	void *field = (char *)s + info->offset;
	switch (info->type) {
	case SETTING_LABEL:
		return set_label(field, value, err);
	case SETTING_COMMAND:
		return set_command(field, value, err);
	case SETTING_TEXT:
	case SETTING_PATH:
	case SETTING_SECRET:
		mem_wipe_free_str(*(char **)field);
		*(char **)field = (info->type == SETTING_PATH || field == &s->theme ? file_expand_home : mem_strdup)(value);
		if (value[0] == '\0')
			buf_addstr(err, "must not be empty");
		return value[0] != '\0';
	case SETTING_FLAG:
		if (!settings_parse_flag(value, field))
			buf_addstr(err, "must be yes or no");
		return err->len == 0;
	case SETTING_SPECIAL:
		return info->special(s, value, err);
	}
	return false;
}

bool settings_set(struct settings *s, const char *name, const char *value, int line,
		  struct buf *err)
{
	for (size_t i = 0; i < INFO_COUNT; i++) {
		if (strcmp(infos[i].name, name) != 0)
			continue;
		s->lines[i] = line;
		return set_one(s, &infos[i], value, err);
	}
	buf_addstr(err, "unknown key");
	return false;
}

static bool both_start_with(const char *a, const char *b, const char *prefix)
{
	return strncmp(a, prefix, strlen(prefix)) == 0 && strncmp(b, prefix, strlen(prefix)) == 0;
}

void settings_unset(struct settings *s, const char *name)
{
	for (size_t i = 0; strncmp(name, "pass", 4) == 0 && i < s->target_count; i++) {
		struct target t = { .addr = s->targets[i].addr, .tls = s->targets[i].tls };
		target_done(&s->targets[i]);
		s->targets[i] = t;
	}
	while (strncmp(name, "pass", 4) == 0 && s->master_count > 0)
		master_access_done(&s->masters[--s->master_count]);
	if (strcmp(name, "map") == 0)
		s->map.count = 0;
	if (strcmp(name, "endpoint") == 0)
		s->endpoints.count = 0;
	for (size_t i = 0; i < INFO_COUNT; i++) {
		void *field = (char *)s + infos[i].offset;
		if (!both_start_with(name, infos[i].name, "pass") && !both_start_with(name, infos[i].name, "sentinel-pass"))
			continue;
		mem_wipe_free_str(*(char **)field);
		*(char **)field = NULL;
	}
}

enum value_kind settings_value_kind(const char *name)
{
	for (size_t i = 0; i < INFO_COUNT; i++) {
		if (strcmp(infos[i].name, name) != 0)
			continue;
		if (infos[i].type == SETTING_SECRET)
			return VALUE_SECRET;
		if (infos[i].type == SETTING_COMMAND || strncmp(name, "master-", 7) == 0)
			return VALUE_RAW;
		return infos[i].type == SETTING_PATH || infos[i].type == SETTING_LABEL ? VALUE_TEXT
											: VALUE_PLAIN;
	}
	return VALUE_PLAIN;
}

int settings_line(const struct settings *s, const char *name, size_t name_len)
{
	for (size_t i = 0; i < INFO_COUNT; i++)
		if (strlen(infos[i].name) == name_len && memcmp(infos[i].name, name, name_len) == 0 &&
		    s->lines[i] != 0)
			return s->lines[i];
	return s->line;
}

bool settings_key_at(size_t index, const char **name, const char **help)
{
	if (index >= INFO_COUNT)
		return false;
	*name = infos[index].name;
	*help = infos[index].help;
	return true;
}

bool settings_have_password(const struct settings *s)
{
	for (size_t i = 0; i < s->target_count; i++)
		if (s->targets[i].password != NULL)
			return true;
	for (size_t i = 0; i < s->master_count; i++)
		if (s->masters[i].password != NULL)
			return true;
	return s->proxy.password != NULL || s->password != NULL || s->sentinel_password != NULL;
}

void settings_done(struct settings *s)
{
	for (size_t i = 0; i < s->target_count; i++)
		target_done(&s->targets[i]);
	free(s->targets);
	free(s->endpoints.items);
	for (size_t i = 0; i < s->master_count; i++)
		master_access_done(&s->masters[i]);
	free(s->masters);
	for (size_t i = 0; i < INFO_COUNT; i++)
		if (is_text(infos[i].type) || infos[i].type == SETTING_SECRET)
			mem_wipe_free_str(*(char **)((char *)s + infos[i].offset));
	address_map_done(&s->map);
	zones_done(&s->zones);
	free(s->replicas);
	free(s->failover_manager);
	inventory_done(&s->nodes);
	target_done(&s->proxy);
	memset(s, 0, sizeof(*s));
}

/* --- printing ---------------------------------------------------------------------------------- */

static void print_endpoint(const struct endpoint *ep, struct buf *out)
{
	char text[ENDPOINT_TEXT_BYTES];
	if (ep->port == 0 && ep->host[0] != '/')
		buf_addstr(out, ep->host); /* a whole host of a map */
	else
		buf_addstr(out, endpoint_format(ep, text));
}

/* As a URI has it: a name may hold what ends it, or what a terminal acts on. */
static void print_user(const char *user, struct buf *out)
{
	for (; *user != '\0'; user++)
		if (isalnum((unsigned char)*user) || strchr("-._~", *user) != NULL)
			buf_addch(out, *user);
		else
			buf_addf(out, "%%%02X", (unsigned char)*user);
}

static const char *target_scheme(const struct target *t)
{
	if (endpoint_is_unix(&t->addr))
		return "unix://";
	if (t->tls)
		return "rediss://";
	return t->user != NULL || t->password != NULL ? "redis://" : "";
}

static void print_uri(const char *name, const char *scheme, const struct target *t, struct buf *out)
{
	buf_addf(out, "%s = %s", name, scheme);
	if (t->user != NULL)
		print_user(t->user, out);
	if (t->password != NULL)
		buf_addstr(out, ":******");
	if (t->user != NULL || t->password != NULL)
		buf_addch(out, '@');
	print_endpoint(&t->addr, out);
	buf_addch(out, '\n');
}

static void print_pair(const char *name, const char *sign, const char *value, struct buf *out)
{
	size_t len = strlen(value), size = 10 * len + 1; /* an escape is at most that long */
	char *clean = mem_alloc(size);
	text_clean(clean, size, value, len);
	buf_addf(out, "%s%s", name, sign);
	config_value_print(clean, out);
	buf_addch(out, '\n');
	free(clean);
}

void settings_print_text(const char *name, const char *value, struct buf *out)
{
	print_pair(name, " = ", value, out);
}

void settings_print_command(const char *name, const char *value, struct buf *out)
{
	char clean[1024];
	text_clean(clean, sizeof(clean), value, strlen(value));
	buf_addf(out, "%s = %s\n", name, clean);
}

/* The arguments may hold a token. */
static void print_pass_command(const char *name, const char *value, struct buf *out)
{
	struct buf shown = BUF_INIT;
	struct argv_list words;
	if (argv_split(value, &words, &shown))
		buf_addf(&shown, "%s%s", words.argv[0], words.count > 1 ? " ******" : "");
	settings_print_command(name, buf_str(&shown), out);
	argv_free(&words);
	buf_free(&shown);
}

static void print_of_master(const char *name, const char *master, const char *value, struct buf *out)
{
	struct buf key = BUF_INIT;
	char clean[NAME_BYTES];
	if (value == NULL)
		return;
	text_clean(clean, sizeof(clean), master, strlen(master));
	buf_addf(&key, "%s = %s", name, clean);
	print_pair(key.data, "=", value, out);
	buf_free(&key);
}

void settings_print(const struct settings *s, struct buf *out)
{
	for (size_t i = 0; i < s->target_count; i++)
		print_uri("targets", target_scheme(&s->targets[i]), &s->targets[i], out);
	endpoint_specs_print(&s->endpoints, out);
	for (size_t i = 0; i < INFO_COUNT; i++) {
		const struct setting_info *info = &infos[i];
		const void *field = (const char *)s + info->offset;
		if (strstr(info->name, "pass-command") != NULL && *(char *const *)field != NULL)
			print_pass_command(info->name, *(char *const *)field, out);
		else if (info->type == SETTING_COMMAND && *(char *const *)field != NULL)
			settings_print_command(info->name, *(char *const *)field, out);
		else if (is_text(info->type) && *(char *const *)field != NULL)
			settings_print_text(info->name, *(char *const *)field, out);
		else if (info->type == SETTING_SECRET && *(char *const *)field != NULL)
			buf_addf(out, "%s = ******\n", info->name);
		else if (info->type == SETTING_FLAG && *(const bool *)field)
			buf_addf(out, "%s = yes\n", info->name);
	}
	for (size_t i = 0; i < s->master_count; i++) {
		const struct master_access *m = &s->masters[i];
		print_of_master("master-user", m->master, m->user, out);
		print_of_master("master-pass-file", m->master, m->pass_file, out);
		print_of_master("master-pass-env", m->master, m->pass_env, out);
		print_of_master("master-password", m->master, m->password != NULL ? "******" : NULL, out);
	}
	if (s->failover_manager != NULL)
		settings_print_text("failover-manager", s->failover_manager, out);
	if (s->has_compare_acls)
		buf_addf(out, "compare-acls = %s\n", s->compare_acls ? "yes" : "no");
	if (s->has_rewrite_config)
		buf_addf(out, "rewrite-config = %s\n", rewrite_words[s->rewrite_config]);
	if (s->tls != TLS_USE_NONE)
		for (size_t i = 0; i < sizeof(tls_words) / sizeof(tls_words[0]); i++)
			if (tls_words[i].use == s->tls)
				buf_addf(out, "tls = %s\n", tls_words[i].word);
	for (size_t i = 0; i < s->map.count; i++) {
		buf_addstr(out, "map = ");
		print_endpoint(&s->map.pairs[i].from, out);
		buf_addch(out, '=');
		print_endpoint(&s->map.pairs[i].to, out);
		buf_addch(out, '\n');
	}
	for (size_t i = 0; i < s->zones.count; i++)
		buf_addf(out, "zone = %s=%s\n", s->zones.items[i].name, s->zones.items[i].pattern);
	for (size_t i = 0; i < s->replicas_count; i++)
		buf_addf(out, "replicas = %s%s%lld\n", s->replicas[i].master, s->replicas[i].master[0] != '\0' ? "=" : "",
			 (long long)s->replicas[i].count);
	for (size_t i = 0; i < s->nodes.count; i++)
		settings_print_text("node", s->nodes.entries[i].line, out);
	if (endpoint_is_set(&s->proxy.addr))
		print_uri("proxy", "socks5://", &s->proxy, out);
}
