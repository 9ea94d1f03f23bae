#include "config/connection_string.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "base/mem.h"
#include "io/net/socks.h"

#define SEPARATORS   ",; \t"
#define COUNT(array) (sizeof(array) / sizeof((array)[0]))

static const struct scheme {
	const char *prefix;
	bool tls, sentinel;
} schemes[] = {
    {"redis://", false, false},          {"rediss://", true, false},
    {"valkey://", false, false},         {"valkeys://", true, false},
    {"redis+cluster://", false, false},  {"rediss+cluster://", true, false},
    {"sentinel://", false, true},        {"redis+sentinel://", false, true},
    {"rediss+sentinel://", true, true},  {"redis-sentinel://", false, true},
    {"rediss-sentinel://", true, true},  {"valkey+sentinel://", false, true},
    {"valkeys+sentinel://", true, true}, {"redis+ssl://", true, false},
    {"redis+tls://", true, false},
};

static const char *const socket_schemes[] = {"unix://", "redis+socket://", "redis-socket://",
					     "redis+unix://"};

/* The settings that a URL or a list of options gives to its hosts. */
struct shared_settings {
	char *user, *password;
	struct buf more_hosts; /* from options */
	uint16_t port;         /* the default */
	bool tls;
	bool is_compound;  /* see connection_string_is_compound */
	bool names_master; /* as go-redis does */
};

static void replace_secret(char **secret, char *value)
{
	mem_wipe_free_str(*secret);
	*secret = value;
}

static bool refuse(struct buf *err, const char *reason)
{
	buf_addstr(err, reason);
	return false;
}

static const struct scheme *scheme_of(const char *text)
{
	for (size_t i = 0; i < COUNT(schemes); i++)
		if (strncasecmp(text, schemes[i].prefix, strlen(schemes[i].prefix)) == 0)
			return &schemes[i];
	return NULL;
}

/* Removes spaces around the text, and then a pair of quotes if `quotes` is set. */
static char *trim(char *text, bool quotes)
{
	size_t len;

	text += strspn(text, " \t");
	len = strlen(text);
	while (len > 0 && strchr(" \t\r\n", text[len - 1]))
		text[--len] = '\0';
	if (!quotes || len < 2 || !strchr("\"'", text[0]) || text[len - 1] != text[0])
		return text;
	text[len - 1] = '\0';
	return text + 1;
}

/* Ends the text at the first mark, and returns the rest, or NULL without a mark. */
static char *cut(char *text, char mark)
{
	char *at = strchr(text, mark);

	if (at)
		*at++ = '\0';
	return at;
}

/* Matches sentinelPassword, sentinel_password and sentinel-password alike. */
static bool is_key(const char *key, const char *name)
{
	for (; *key != '\0'; key++)
		if (*key != '_' && *key != '-' && strncasecmp(key, name++, 1) != 0)
			return false;
	return *name == '\0';
}

static bool is_any(const char *key, const char *a, const char *b)
{
	return is_key(key, a) || is_key(key, b);
}

static bool may_name_host_or_password(const char *key)
{
	return strcasestr(key, "pass") || strcasestr(key, "auth") || strcasestr(key, "addr") ||
	       strncasecmp(key, "host", 4) == 0 || is_any(key, "sentinel", "sentinels") ||
	       is_any(key, "nodes", "port");
}

/* Ignores an unknown option: timeouts, pools and databases concern only the application. */
static bool apply_option(struct connection_string *c, struct shared_settings *s, const char *key,
			 const char *value, struct buf *err)
{
	char **secret = NULL;

	if (is_any(key, "ssl", "tls")) {
		s->tls |= is_any(value, "true", "1") || is_any(value, "yes", "on");
		return s->tls || is_any(value, "false", "0") || is_any(value, "no", "off") ||
		       refuse(err, "the option ssl must be true or false");
	}
	if (is_key(key, "servicename"))
		s->port = SENTINEL_PORT;
	else if (is_key(key, "mastername"))
		s->names_master = true;
	else if (is_any(key, "addr", "node"))
		buf_addf(&s->more_hosts, "%s,", value);
	else if (is_any(key, "user", "username"))
		secret = &s->user;
	else if (is_any(key, "password", "auth") || is_any(key, "pass", "pwd"))
		secret = &s->password;
	else if (is_any(key, "sentineluser", "sentinelusername"))
		secret = &c->sentinel_user;
	else if (is_key(key, "sentinelpassword"))
		secret = &c->sentinel_password;
	else
		c->ignores_option |= may_name_host_or_password(key);
	if (secret && value[0] != '\0')
		replace_secret(secret, mem_strdup(value));
	return true;
}

static bool add_target(struct connection_string *c, struct target t,
		       const struct shared_settings *s, struct buf *err)
{
	if (s->user && !s->password)
		return refuse(err, "a user needs a password: user:password@");
	t.user = mem_strdup(s->user);
	t.password = mem_strdup(s->password);
	t.tls = s->tls;
	t.is_for_data = s->port == SENTINEL_PORT || s->names_master;
	*MEM_APPEND(c->targets, c->count, c->cap) = t;
	return true;
}

static bool add_hosts(struct connection_string *c, char *list, const struct shared_settings *s,
		      struct buf *err)
{
	const char *separators = s->is_compound ? SEPARATORS : ",";
	char *rest = NULL;

	for (char *word = strtok_r(list, separators, &rest); word;
	     word = strtok_r(NULL, separators, &rest)) {
		struct target t;

		word = trim(word, true);
		if (s->is_compound && word[strspn(word, "0123456789")] == '\0')
			return refuse(err, "each port needs its host");
		if (!target_parse_address(&t, word, s->port, err) || !add_target(c, t, s, err))
			return false;
	}
	return true;
}

static bool parse_query(struct connection_string *c, struct shared_settings *s, char *query,
			struct buf *err)
{
	char *rest = NULL;
	bool ok = true;

	for (char *key = strtok_r(query, "&;", &rest); ok && key;
	     key = strtok_r(NULL, "&;", &rest)) {
		const char *encoded = cut(key, '=');
		char *value = encoded ? target_percent_decode(encoded, strlen(encoded)) : NULL;

		ok = value ? apply_option(c, s, key, value, err)
			   : refuse(err, "options must be NAME=VALUE; write % as %25 and & as %26");
		replace_secret(&value, NULL);
	}
	return ok;
}

static bool decode_unless_set(char **secret, const char *text, const char *what, struct buf *err)
{
	if (!*secret)
		*secret = target_percent_decode(text, strlen(text));
	if (!*secret)
		buf_addf(err, "write a %% in the %s as %%25", what);
	return *secret != NULL;
}

/* A word without a colon is the password, as in redis-cli, unless an option has set that. Beside
 * such an option, a second password is the Sentinels', in go-redis's form. */
static bool parse_credentials(struct connection_string *c, struct shared_settings *s, char *text,
			      struct buf *err)
{
	const char *password = cut(text, ':');
	bool is_second = password && password[0] && s->password && s->names_master;
	char **user = is_second ? &c->sentinel_user : &s->user;

	if (!password)
		return !text[0] || decode_unless_set(s->password ? user : &s->password, text,
						     "user name or password", err);
	c->ignores_option |= is_second
				 ? c->sentinel_password != NULL
				 : password[0] && s->password && strcmp(password, s->password) != 0;
	if (text[0] && !decode_unless_set(user, text, "user name", err))
		return false;
	return (!text[0] && !password[0]) ||
	       decode_unless_set(is_second ? &c->sentinel_password : &s->password, password,
				 "password", err);
}

static bool has_password_option(const char *text)
{
	for (; *text != '\0'; text++)
		if (strncasecmp(text, "password=", 9) == 0 || strncasecmp(text, "auth=", 5) == 0 ||
		    strncasecmp(text, "pass=", 5) == 0 || strncasecmp(text, "pwd=", 4) == 0)
			return true;
	return false;
}

/* Returns the '?' of a query with a password. Any other '?' before an '@' is in a password. */
static const char *find_query_with_password(const char *text)
{
	const char *query = strchr(text, '?');

	return query && (has_password_option(query) || strstr(query, "password@")) ? query : NULL;
}

/* start: after the scheme. The last @ counts, because a password may contain any character. */
static bool parse_url(struct connection_string *c, struct shared_settings *s, char *start,
		      struct buf *err)
{
	char *at = strrchr(start, '@');
	char *hosts = at ? at + 1 : start, *query;
	const char *secret_query = find_query_with_password(start);
	const char *path = hosts + strcspn(hosts, "/?#");

	if (hosts[0] == ':' && hosts[1] != ':')
		return refuse(
		    err, "no host after the password; write a comma in it as %2C, a blank as %20");
	if (!s->is_compound && path[strspn(path, "/0123456789")] != '\0')
		return refuse(err, "only host and port may follow");
	if (at && secret_query && secret_query < at)
		return refuse(err, "write an @ in an option as %40, and a ? in a password as %3F");
	/* A host, or an option such as ssl=true, would be dropped with the ignored part before
	 * it. */
	if (strpbrk(path, ", \t"))
		return refuse(err, "only another URI can follow a URI's path or options; "
				   "write a comma as %2C and a space as %20");
	if (at)
		*at = '\0';
	cut(hosts, '#');
	query = cut(hosts, '?');
	cut(hosts, '/');
	return (!query || parse_query(c, s, query, err)) &&
	       (!at || parse_credentials(c, s, start, err)) && add_hosts(c, hosts, s, err);
}

/* start: after the scheme. */
static bool parse_socket(struct connection_string *c, struct shared_settings *s, char *start,
			 struct buf *err)
{
	char *at = start[0] != '/' ? strstr(start, "@/") : NULL, *path = at ? at + 1 : start;
	char *query = s->is_compound ? cut(path, '?') : NULL;
	struct target t = {.tls = false};

	if (at)
		*at = '\0';
	if (s->is_compound && strchr(path, '='))
		return refuse(err, "options must follow a ?");
	if ((query && !parse_query(c, s, query, err)) ||
	    (at && !parse_credentials(c, s, start, err)))
		return false;
	if (s->is_compound && path[0] == '/')
		return add_hosts(c, path, s, err);
	return target_parse_socket(&t, path, err) && add_target(c, t, s, err);
}

/* Hosts and NAME=VALUE options, separated by commas, in any order. */
static bool parse_list(struct connection_string *c, struct shared_settings *s, char *text,
		       struct buf *err)
{
	size_t size = strlen(text) + 2, len = 0;
	char *hosts = mem_alloc(size), *rest = NULL;
	bool ok = true;

	for (char *item = strtok_r(text, ",", &rest); ok && item;
	     item = strtok_r(NULL, ",", &rest)) {
		char *value = cut(item, '=');

		item = trim(item, false);
		if (value && strpbrk(item, ":;/ ")) {
			ok = refuse(err, "separate hosts and options with commas");
		} else if (value) {
			ok = apply_option(c, s, item, trim(value, false), err);
		} else if ((s->password || c->sentinel_password) && item[0] && !strchr(item, ':')) {
			/* The rest of a password must not be resolved and shown as a host. */
			ok = refuse(err, "a password with a comma needs --pass-file or --askpass");
		} else {
			len += (size_t)snprintf(hosts + len, size - len, "%s,", item);
		}
	}
	ok = ok && add_hosts(c, hosts, s, err);
	mem_wipe_free(hosts, size);
	return ok;
}

static size_t socket_scheme_length(const char *text)
{
	for (size_t i = 0; i < COUNT(socket_schemes); i++)
		if (strncasecmp(text, socket_schemes[i], strlen(socket_schemes[i])) == 0)
			return strlen(socket_schemes[i]);
	return 0;
}

static bool is_socket(const char *text)
{
	return text[0] == '/' || socket_scheme_length(text) > 0;
}

static void shared_settings_done(struct shared_settings *s)
{
	replace_secret(&s->user, NULL);
	replace_secret(&s->password, NULL);
	buf_free(&s->more_hosts);
}

static bool parse_part(struct connection_string *c, char *text, bool is_compound, struct buf *err)
{
	const struct scheme *scheme = scheme_of(text);
	struct shared_settings s = {.port =
					scheme && scheme->sentinel ? SENTINEL_PORT : DEFAULT_PORT,
				    .tls = scheme && scheme->tls,
				    .is_compound = is_compound};
	size_t before = c->count;
	bool ok = scheme            ? parse_url(c, &s, text + strlen(scheme->prefix), err)
		  : is_socket(text) ? parse_socket(c, &s, text + socket_scheme_length(text), err)
				    : parse_list(c, &s, text, err);

	ok = ok && (s.more_hosts.len == 0 || add_hosts(c, s.more_hosts.data, &s, err));
	shared_settings_done(&s);
	return ok && (c->count > before || refuse(err, "no host"));
}

/* Returns the length of the text up to the separator before the next URL. */
static size_t part_length(const char *text)
{
	size_t len = 0;

	while (text[len] != '\0' && !(strchr(SEPARATORS, text[len]) && scheme_of(text + len + 1)))
		len++;
	return len;
}

bool connection_string_is_compound(const char *text)
{
	const struct scheme *scheme = scheme_of(text);
	const char *at = strrchr(text, '@');

	if (text[part_length(text)] != '\0' || strspn(text, "\"' \t") > 0)
		return true;
	if (is_socket(text))
		return has_password_option(text) || (strpbrk(text, "?,") && strchr(text, '='));
	if (!scheme)
		return strpbrk(text, ",;=") != NULL;
	return scheme->sentinel || strchr(scheme->prefix, '+') || text[0] != scheme->prefix[0] ||
	       strpbrk(at ? at : text, ",;?#") || find_query_with_password(text);
}

bool connection_string_has_password(const char *text)
{
	const char *options = text + strcspn(text, ", ");

	if (scheme_of(text) || socket_scheme_length(text) > 0)
		return strchr(text, '@') || has_password_option(text);
	return *options == ',' && has_password_option(options);
}

bool connection_string_parse(struct connection_string *c, const char *text, struct buf *err)
{
	size_t size = strlen(text);
	char *copy;
	bool ok = true, is_compound = connection_string_is_compound(text);

	*c = (struct connection_string){0};
	if (size > CONNECTION_STRING_MAX_BYTES) {
		buf_addf(err, "a connection string has at most %d bytes",
			 CONNECTION_STRING_MAX_BYTES);
		return false;
	}
	copy = mem_strdup(text);
	for (char *part = trim(copy, true); ok && part;) {
		size_t len = part_length(part);
		char *next = part[len] != '\0' ? part + len + 1 : NULL;

		while (next && len > 0 && strchr(SEPARATORS, part[len - 1]))
			len--;
		part[len] = '\0';
		ok = parse_part(c, part, is_compound, err);
		part = next;
	}
	mem_wipe_free(copy, size);
	return ok;
}

static bool fits_socks(const char *text)
{
	return !text || strlen(text) <= SOCKS_TEXT_MAX;
}

bool connection_string_parse_proxy(struct target *t, const char *text, struct buf *err)
{
	struct connection_string c = {0};
	struct shared_settings s = {.port = SOCKS_PORT};
	char *copy = mem_strdup(text);
	bool is_socks = strncmp(text, "socks5://", 9) == 0 || strncmp(text, "socks5h://", 10) == 0;
	char *start = is_socks ? strchr(copy, ':') + 3 : copy, *at = strrchr(start, '@');

	if (is_socks && at && at > start && !memchr(start, ':', (size_t)(at - start)))
		refuse(err, "a user needs a password: user:password@");
	else if (!is_socks || (parse_url(&c, &s, start, err) && c.count != 1))
		refuse(err, "must be socks5://[USER:PASSWORD@]HOST[:PORT]");
	else if (err->len == 0 && (!fits_socks(s.user) || !fits_socks(s.password)))
		buf_addf(err, "user and password have at most %d bytes", SOCKS_TEXT_MAX);
	else if (c.count == 1)
		*t = c.targets[--c.count];
	shared_settings_done(&s);
	connection_string_done(&c);
	mem_wipe_free(copy, strlen(text));
	return err->len == 0;
}

void connection_string_done(struct connection_string *c)
{
	for (size_t i = 0; i < c->count; i++)
		target_done(&c->targets[i]);
	free(c->targets);
	replace_secret(&c->sentinel_user, NULL);
	replace_secret(&c->sentinel_password, NULL);
	*c = (struct connection_string){0};
}
