#include "config.h"

#include "config/connection_string.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "base/mem.h"

#define SENTINEL_PORT 26379
#define SEPARATORS    ",; \t"
#define COUNT(array)  (sizeof(array) / sizeof((array)[0]))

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
    {"valkeys+sentinel://", true, true},
};

/* The settings that a URL or a list of options gives to its hosts. */
struct shared_settings {
	char *user, *password;
	bool tls, sentinel;
};

static void replace_secret(char **secret, char *value)
{
	mem_wipe_free(*secret, *secret ? strlen(*secret) : 0);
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
	s->sentinel |= is_key(key, "servicename");
	if (is_any(key, "user", "username"))
		secret = &s->user;
	else if (is_any(key, "password", "auth") || is_any(key, "pass", "pwd"))
		secret = &s->password;
	else if (is_any(key, "sentineluser", "sentinelusername"))
		secret = &c->sentinel_user;
	else if (is_key(key, "sentinelpassword"))
		secret = &c->sentinel_password;
	if (secret && value[0] != '\0')
		replace_secret(secret, mem_strdup(value));
	return true;
}

static bool add_hosts(struct connection_string *c, char *list, const struct shared_settings *s,
		      struct buf *err)
{
	char *rest = NULL;

	if (s->user && !s->password)
		return refuse(err, "a user needs a password: user:password@");
	for (char *word = strtok_r(list, SEPARATORS, &rest); word;
	     word = strtok_r(NULL, SEPARATORS, &rest)) {
		struct target t;

		word = trim(word, true);
		if (word[strspn(word, "0123456789")] == '\0')
			return refuse(err, "each port needs its host");
		if (!target_parse_address(&t, word, s->sentinel ? SENTINEL_PORT : DEFAULT_PORT,
					  err))
			return false;
		t.user = mem_strdup(s->user);
		t.password = mem_strdup(s->password);
		t.tls = s->tls;
		c->targets = mem_grow(c->targets, &c->cap, c->count + 1, sizeof(t));
		c->targets[c->count++] = t;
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

static bool decode_unless_set(char **secret, const char *text, struct buf *err)
{
	if (*secret || text[0] == '\0')
		return true;
	*secret = target_percent_decode(text, strlen(text));
	return *secret || refuse(err, "write a % in the user name or password as %25");
}

/* A word without a colon is the password, as in Lettuce, unless an option has set that. */
static bool parse_credentials(struct shared_settings *s, char *text, struct buf *err)
{
	const char *password = cut(text, ':');

	if (!password)
		return decode_unless_set(s->password ? &s->user : &s->password, text, err);
	return decode_unless_set(&s->user, text, err) &&
	       decode_unless_set(&s->password, password, err);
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

	return query && has_password_option(query) ? query : NULL;
}

static bool parse_url(struct connection_string *c, struct shared_settings *s, char *text,
		      struct buf *err)
{
	const struct scheme *scheme = scheme_of(text);
	char *start = text + strlen(scheme->prefix), *at = strrchr(start, '@');
	char *hosts = at ? at + 1 : start, *query;
	const char *secret_query = find_query_with_password(start);

	s->tls = scheme->tls;
	s->sentinel = scheme->sentinel;
	if (at && secret_query && secret_query < at)
		return refuse(err, "write an @ in an option as %40, and a ? in a password as %3F");
	/* A host, or an option such as ssl=true, would be dropped with the ignored part before
	 * it. */
	if (strpbrk(hosts + strcspn(hosts, "/?#"), ", \t"))
		return refuse(err, "only another URI can follow a URI's path or options; "
				   "write a comma as %2C and a space as %20");
	if (at)
		*at = '\0';
	cut(hosts, '#');
	query = cut(hosts, '?');
	cut(hosts, '/');
	return (!query || parse_query(c, s, query, err)) &&
	       (!at || parse_credentials(s, start, err)) && add_hosts(c, hosts, s, err);
}

static bool parse_socket(struct connection_string *c, struct shared_settings *s, char *text,
			 struct buf *err)
{
	char *query = cut(text, '?');

	if (strchr(text, '='))
		return refuse(err, "options must follow a ?");
	return (!query || parse_query(c, s, query, err)) && add_hosts(c, text, s, err);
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

static bool is_socket(const char *text)
{
	return text[0] == '/' || strncmp(text, "unix://", 7) == 0;
}

static bool parse_part(struct connection_string *c, char *text, struct buf *err)
{
	struct shared_settings s = {0};
	size_t before = c->count;
	bool ok = scheme_of(text)   ? parse_url(c, &s, text, err)
		  : is_socket(text) ? parse_socket(c, &s, text, err)
				    : parse_list(c, &s, text, err);

	replace_secret(&s.user, NULL);
	replace_secret(&s.password, NULL);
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

bool connection_string_applies(const char *text)
{
	const struct scheme *scheme = scheme_of(text);
	const char *at = strrchr(text, '@');

	if (is_socket(text))
		return has_password_option(text) || (strpbrk(text, "?,") && strchr(text, '='));
	if (!scheme)
		return strpbrk(text, ",;=") != NULL;
	return scheme->sentinel || strchr(scheme->prefix, '+') || text[0] != scheme->prefix[0] ||
	       text[part_length(text)] != '\0' || strpbrk(at ? at : text, ",;?#") ||
	       find_query_with_password(text);
}

bool connection_string_has_password(const char *text)
{
	const char *options = text + strcspn(text, ", ");

	if (scheme_of(text))
		return strchr(text, '@') || has_password_option(text);
	return *options == ',' && has_password_option(options);
}

bool connection_string_parse(struct connection_string *c, const char *text, struct buf *err)
{
	size_t size = strlen(text);
	char *copy;
	bool ok = true;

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
		ok = parse_part(c, part, err);
		part = next;
	}
	mem_wipe_free(copy, size);
	return ok;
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
