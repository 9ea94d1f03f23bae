#include "model/short_names.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "base/hash.h"
#include "base/loopback.h"
#include "base/mem.h"
#include "base/number.h"
#include "base/short_hosts.h"
#include "base/string_map.h"
#include "base/text.h"
#include "model/host_names.h"
#include "model/inventory/node_labels.h"
#include "model/store.h"

#define INITIAL_MS 5000 /* members that appear this soon after the first list are initial */
#define REDIS_PORT 6379

struct server {
	const struct endpoint
	    *addr;             /* this and the next three are valid only while the table is built */
	const char *host_name; /* of a numeric address, or NULL */
	const char *resolved;  /* the addresses of an announced or given name */
	const char *label;     /* the configured name, or NULL */
	int64_t joined_ms;     /* 0 for an initial member */
	bool is_sentinel, has_left;
	size_t host; /* index into name_table.hosts */
	const char *name;
};

struct named_address {
	const char *address, *name;
	size_t host; /* index into name_table.hosts */
};

struct name_table {
	uint64_t change, digest; /* of the model and the members when the table was last checked */
	struct server *servers;
	size_t count;
	const char **hosts;
	size_t host_count;
	struct named_address *named; /* the numeric hosts that are shown by a host name */
	size_t named_count;
	struct string_map *by_address; /* index into servers, plus 1 */
	struct string_map *by_host;    /* index into hosts, plus 1 */
	const char **synonyms;         /* the forms of one server or host, separated by blanks */
	size_t synonym_count, synonym_cap;
	struct string_map *by_form; /* index into synonyms, plus 1 */
	struct name_widths widths;
	struct arena texts;
};

/* --- building the table ----------------------------------------------------------------------- */

static void add_server(struct name_table *t, const struct deployment *d, struct server s)
{
	if (d->complete_ms == 0 || s.joined_ms - d->complete_ms <= INITIAL_MS)
		s.joined_ms = 0;
	t->servers[t->count++] = s;
}

static int by_arrival(const void *left, const void *right)
{
	const struct server *a = left, *b = right;

	if (a->joined_ms != b->joined_ms)
		return a->joined_ms < b->joined_ms ? -1 : 1;
	return endpoint_compare(a->addr, b->addr);
}

/* Lists each address once, by its first arrival. */
static void list_servers(struct name_table *t, const struct model *m, const struct deployment *d)
{
	char addr[ENDPOINT_TEXT_BYTES];
	size_t kept = 0;

	t->servers = mem_alloc((d->member_count + d->former_count + 1) * sizeof(*t->servers));
	FOR_EACH_NODE(n, m, d->id)
		add_server(t, d,
			   (struct server){.addr = &n->addr,
					   .host_name = node_host_name(n),
					   .resolved = n->host_addrs,
					   .label = node_label(n, NODE_NAME),
					   .joined_ms = n->joined_ms,
					   .is_sentinel = n->is_sentinel});
	for (size_t i = 0; i < d->former_count; i++) {
		const struct former_member *f = &d->former[i];

		add_server(t, d,
			   (struct server){.addr = &f->addr,
					   .host_name = f->host_name[0] ? f->host_name : NULL,
					   .joined_ms = f->joined_ms,
					   .is_sentinel = f->is_sentinel,
					   .has_left = true});
	}
	qsort(t->servers, t->count, sizeof(*t->servers), by_arrival);
	for (size_t i = 0; i < t->count; i++) {
		size_t *place =
		    string_map_put(&t->by_address, endpoint_format(t->servers[i].addr, addr));

		if (*place == 0) {
			t->servers[kept] = t->servers[i];
			*place = ++kept;
		} else if (!t->servers[i].has_left) {
			t->servers[i].joined_ms = t->servers[*place - 1].joined_ms;
			t->servers[i].is_sentinel = t->servers[*place - 1].is_sentinel;
			t->servers[*place - 1] = t->servers[i];
		}
	}
	t->count = kept;
}

/* Returns the number of hosts of the initial members. */
static size_t name_hosts(struct name_table *t)
{
	const char **hosts = mem_alloc((t->count + 1) * sizeof(*hosts));
	size_t count = 0, initial = 0;

	for (struct server *s = t->servers; s < t->servers + t->count; s++) {
		if (!endpoint_is_set(s->addr))
			continue;
		size_t *place = string_map_put(&t->by_host, s->addr->host);

		if (*place == 0) {
			hosts[count] = s->addr->host;
			*place = ++count;
			initial += s->joined_ms == 0;
		}
		s->host = *place - 1;
	}
	t->host_count = count;
	t->hosts = mem_alloc((count + 1) * sizeof(*t->hosts));
	short_hosts(hosts, count, initial, &t->texts, t->hosts);
	free(hosts);
	return initial;
}

/* --- host names in place of numeric addresses --- */

#define SEVERAL_HOSTS SIZE_MAX

struct name_choice {
	const struct server **sources; /* for each host, the server whose name it has, or NULL */
	bool *is_settled;              /* for each host: a present member runs there */
	struct string_map *owners;     /* by name: its host plus 1, or SEVERAL_HOSTS */
};

static void claim(struct string_map **owners, const char *name, size_t len, size_t host)
{
	char key[ENDPOINT_HOST_BYTES];

	text_format(key, sizeof(key), "%.*s", (int)len, name);
	size_t *owner = string_map_put(owners, key);

	*owner = *owner == 0 || *owner == host + 1 ? host + 1 : SEVERAL_HOSTS;
}

/* Members that left name only an address and use only a name that no present member has. */
static void choose_sources(const struct name_table *t, struct name_choice *c)
{
	for (const struct server *s = t->servers; s < t->servers + t->count; s++) {
		if (s->has_left || !endpoint_is_set(s->addr))
			continue;
		c->is_settled[s->host] = true;
		if (!s->host_name)
			continue;
		claim(&c->owners, s->host_name, strlen(s->host_name), s->host);
		if (!c->sources[s->host])
			c->sources[s->host] = s;
		else if (strcmp(c->sources[s->host]->host_name, s->host_name) != 0)
			*string_map_put(&c->owners, c->sources[s->host]->host_name) = SEVERAL_HOSTS;
	}
	for (const struct server *s = t->servers; s < t->servers + t->count; s++) {
		if (!s->host_name || c->is_settled[s->host] || c->sources[s->host] ||
		    string_map_get(c->owners, s->host_name) != 0)
			continue;
		claim(&c->owners, s->host_name, strlen(s->host_name), s->host);
		c->sources[s->host] = s;
	}
}

/* Lists the hosts that have one name, and share it with no other. Returns how many are initial. */
static size_t list_named_addresses(struct name_table *t)
{
	struct name_choice c = {.sources = mem_alloc((t->host_count + 1) * sizeof(struct server *)),
				.is_settled = mem_alloc((t->host_count + 1) * sizeof(bool))};
	size_t initial = 0;

	choose_sources(t, &c);
	t->named = mem_alloc((t->host_count + 1) * sizeof(*t->named));
	for (size_t host = 0; host < t->host_count; host++) {
		const struct server *s = c.sources[host];

		if (!s || string_map_get(c.owners, s->host_name) != host + 1)
			continue;
		t->named[t->named_count++] =
		    (struct named_address){arena_copy(&t->texts, s->addr->host),
					   arena_copy(&t->texts, s->host_name), host};
		initial += s->joined_ms == 0;
	}
	string_map_free(c.owners);
	free(c.sources);
	free(c.is_settled);
	return initial;
}

/* Returns the host of each announced or configured name; the numeric one, if it leads to one. */
static struct string_map *given_names(const struct name_table *t)
{
	struct string_map *owners = NULL;

	for (const struct server *s = t->servers; s < t->servers + t->count; s++) {
		if (!endpoint_is_set(s->addr))
			continue;
		size_t place = s->resolved ? string_map_get(t->by_host, s->resolved) : 0;
		size_t host = place > 0 ? place - 1 : s->host;

		claim(&owners, s->addr->host, strlen(s->addr->host), host);
		claim(&owners, t->hosts[s->host], strlen(t->hosts[s->host]), host);
		if (s->label)
			claim(&owners, s->label, node_name_stem(s->label), host);
	}
	return owners;
}

static bool is_free_for(const struct string_map *owners, const char *name, size_t host)
{
	size_t owner = string_map_get(owners, name);

	return owner == 0 || owner == host + 1;
}

/* They are shortened among themselves, so that they never change a name that was given. */
static void use_host_names(struct name_table *t)
{
	size_t initial = list_named_addresses(t), kept = 0;
	const char **full = mem_alloc((t->named_count + 1) * sizeof(*full));
	const char **names = mem_alloc((t->named_count + 1) * sizeof(*names));
	struct string_map *given = t->named_count > 0 ? given_names(t) : NULL;

	for (size_t i = 0; i < t->named_count; i++)
		full[i] = t->named[i].name;
	short_hosts(full, t->named_count, initial, &t->texts, names);
	for (size_t i = 0; i < t->named_count; i++) {
		size_t host = t->named[i].host;

		if (!is_free_for(given, full[i], host) || !is_free_for(given, names[i], host))
			continue;
		t->hosts[host] = names[i];
		t->named[kept++] = t->named[i];
	}
	t->named_count = kept;
	string_map_free(given);
	free(full);
	free(names);
}

/* --- the servers' names --- */

/* Returns the port that goes without saying for a data node, or 0. */
static uint16_t usual_port(const struct name_table *t)
{
	uint16_t port = 0;
	size_t count = 0;

	for (size_t i = 0; i < t->count && t->servers[i].joined_ms == 0; i++) {
		if (t->servers[i].is_sentinel)
			continue;
		if (count++ > 0 && t->servers[i].addr->port != port)
			return 0;
		port = t->servers[i].addr->port;
	}
	return count > 1 ? port : REDIS_PORT;
}

static void name_servers(struct name_table *t)
{
	bool one_host = name_hosts(t) == 1;
	uint16_t usual = usual_port(t);
	char addr[ENDPOINT_TEXT_BYTES];

	use_host_names(t);
	for (struct server *s = t->servers; s < t->servers + t->count; s++) {
		const char *host = t->hosts[s->host];
		unsigned port = s->addr->port;

		if (!endpoint_is_set(s->addr))
			s->name = arena_copy(&t->texts, endpoint_format(s->addr, addr));
		else if (one_host && s->host == 0 && port != 0 && endpoint_is_loopback(s->addr))
			s->name = arena_format(&t->texts, "%u", port);
		else if (port == 0 || (port == usual && !s->is_sentinel))
			s->name = host;
		else
			s->name = arena_format(&t->texts, strchr(host, ':') ? "[%s]:%u" : "%s:%u",
					       host, port);
	}
}

static struct server *server_at(const struct name_table *t, const char *address)
{
	size_t place = string_map_get(t->by_address, address);

	return place > 0 ? &t->servers[place - 1] : NULL;
}

/* A name must not be the configured name or the address of another server. */
static void resolve_conflicts(struct name_table *t, const struct model *m, uint32_t deployment_id)
{
	struct string_map *uses = NULL;

	FOR_EACH_NODE(n, m, deployment_id)
		if (node_label(n, NODE_NAME))
			*string_map_put(&uses, node_label(n, NODE_NAME)) = 1;
	for (struct server *s = t->servers; s < t->servers + t->count; s++) {
		const struct server *other = server_at(t, s->name);
		size_t count = ++*string_map_put(&uses, s->name) + (other && other != s);

		if (count > 1)
			s->name = arena_format(&t->texts, "%s(%zu)", s->name, count);
	}
	string_map_free(uses);
}

/* Entries of `forms` may be NULL. A form that is already known keeps its meaning. */
static void add_synonyms(struct name_table *t, const char *const *forms, size_t count)
{
	const char *line = "";

	for (size_t i = 0; i < count; i++) {
		if (!forms[i])
			continue;
		size_t *place = string_map_put(&t->by_form, forms[i]);

		*place = *place != 0 ? *place : t->synonym_count + 1;
		line = arena_format(&t->texts, "%s %s", line, forms[i]);
	}
	*MEM_APPEND(t->synonyms, t->synonym_count, t->synonym_cap) = line;
}

/* The servers come first, because a server on the usual port has the name of its host. */
static void list_synonyms(struct name_table *t)
{
	char addr[ENDPOINT_TEXT_BYTES];

	for (const struct server *s = t->servers; s < t->servers + t->count; s++)
		add_synonyms(t,
			     (const char *[]){
				 s->label ? s->label : s->name, endpoint_format(s->addr, addr),
				 s->host_name
				     ? arena_format(&t->texts, "%s:%u", s->host_name, s->addr->port)
				     : NULL},
			     3);
	for (const struct server *s = t->servers; s < t->servers + t->count; s++)
		if (endpoint_is_set(s->addr))
			add_synonyms(
			    t, (const char *[]){t->hosts[s->host], s->addr->host, s->host_name}, 3);
}

/* --- the cache -------------------------------------------------------------------------------- */

static uint64_t members_digest(const struct model *m, const struct deployment *d)
{
	uint64_t digest = hash_add(HASH_INIT, d->former_count);

	FOR_EACH_NODE(n, m, d->id) {
		const char *name = node_label(n, NODE_NAME);

		digest = hash_add(hash_add(hash_add(digest, n->id), n->addr.port), n->is_sentinel);
		digest = hash_field(hash_field(digest, n->addr.host), name ? name : "");
		digest = hash_field(digest, n->host_addrs);
		if (node_host_name(n))
			digest = hash_field(digest, node_host_name(n));
	}
	return digest;
}

static void table_free(struct name_table *t)
{
	if (!t)
		return;
	string_map_free(t->by_address);
	string_map_free(t->by_host);
	string_map_free(t->by_form);
	arena_clear(&t->texts);
	free(t->synonyms);
	free(t->hosts);
	free(t->named);
	free(t->servers);
	free(t);
}

static void measure_names(struct name_table *t)
{
	for (const struct server *s = t->servers; s < t->servers + t->count; s++) {
		int *widest = s->is_sentinel ? &t->widths.sentinel : &t->widths.data_node;

		if (!s->has_left)
			*widest = max_int(*widest, text_width(s->label ? s->label : s->name));
	}
}

static struct name_table *table_of(const struct model *m, struct deployment *d)
{
	if (d->names && d->names->change == m->change)
		return d->names;
	uint64_t digest = members_digest(m, d);

	if (!d->names || d->names->digest != digest) {
		table_free(d->names);
		d->names = mem_alloc(sizeof(*d->names));
		d->names->digest = digest;
		list_servers(d->names, m, d);
		name_servers(d->names);
		resolve_conflicts(d->names, m, d->id);
		list_synonyms(d->names);
		measure_names(d->names);
	}
	d->names->change = m->change;
	return d->names;
}

void short_names_retain(struct deployment *d, const struct node *n)
{
	for (size_t i = 0; i < d->former_count; i++)
		if (endpoint_equal(&d->former[i].addr, &n->addr))
			return;
	if (d->former_count == FORMER_MEMBERS_MAX)
		memmove(d->former, d->former + 1, --d->former_count * sizeof(*d->former));
	d->former = mem_realloc(d->former, (d->former_count + 1) * sizeof(*d->former));
	struct former_member *f = &d->former[d->former_count++];

	*f = (struct former_member){n->addr, n->is_sentinel, n->joined_ms, ""};
	if (node_host_name(n))
		text_format(f->host_name, sizeof(f->host_name), "%s", node_host_name(n));
}

void short_names_release(struct deployment *d)
{
	table_free(d->names);
	free(d->former);
	d->names = NULL;
	d->former = NULL;
	d->former_count = 0;
}

/* --- reading ---------------------------------------------------------------------------------- */

static const struct server *find_server(const struct model *m, uint32_t deployment_id,
					const char *address)
{
	struct deployment *d = deployment_get(m, deployment_id);

	return d ? server_at(table_of(m, d), address) : NULL;
}

struct name_widths short_name_widths(const struct model *m, uint32_t deployment_id)
{
	struct deployment *d = deployment_get(m, deployment_id);

	return d ? table_of(m, d)->widths : (struct name_widths){0};
}

const char *node_short_name(const struct model *m, const struct node *n)
{
	char addr[ENDPOINT_TEXT_BYTES];
	const struct server *s = find_server(m, n->deployment_id, endpoint_format(&n->addr, addr));

	if (node_label(n, NODE_NAME))
		return node_label(n, NODE_NAME);
	return s ? s->name : n->addr.host;
}

static const char *find_host(const struct model *m, uint32_t deployment_id, const char *host)
{
	struct deployment *d = deployment_get(m, deployment_id);
	size_t place = d ? string_map_get(table_of(m, d)->by_host, host) : 0;

	return place > 0 ? d->names->hosts[place - 1] : NULL;
}

const char *node_short_host(const struct model *m, const struct node *n)
{
	const char *name = find_host(m, n->deployment_id, n->addr.host);

	return name && !node_label(n, NODE_HOST) ? name : node_host(n);
}

static const char *find_renamed(const struct model *m, uint32_t deployment_id, const char *address)
{
	struct endpoint addr;
	const struct node *n =
	    endpoint_parse(&addr, address, 0) ? model_find_node(m, deployment_id, &addr) : NULL;

	return n && node_was_renamed_from(n, &addr) ? node_short_name(m, n) : NULL;
}

const char *short_name_at(const struct short_names *names, const char *address)
{
	const struct model *m = names->model;
	uint32_t deployment_id = names->deployment_id;
	const char *configured = node_name_at(m, deployment_id, address);
	const struct server *s = configured ? NULL : find_server(m, deployment_id, address);

	if (configured)
		return configured;
	const char *name = s ? s->name : find_host(m, deployment_id, address);

	return name ? name : find_renamed(m, deployment_id, address);
}

const char *host_name_to_address(const struct model *m, uint32_t deployment_id, const char *typed,
				 char out[static ENDPOINT_TEXT_BYTES])
{
	struct deployment *d = deployment_get(m, deployment_id);
	const struct name_table *t = d ? table_of(m, d) : NULL;
	size_t len = strcspn(typed, ":");
	const char *port = typed + len;
	char name[ENDPOINT_TEXT_BYTES];

	text_format(name, sizeof(name), "%.*s", (int)len, typed);
	for (size_t i = 0; t && i < t->named_count; i++) {
		const struct named_address *a = &t->named[i];

		if (strcasecmp(name, a->name) != 0 && strcasecmp(name, t->hosts[a->host]) != 0)
			continue;
		text_format(out, ENDPOINT_TEXT_BYTES,
			    port[0] && strchr(a->address, ':') ? "[%s]%s" : "%s%s", a->address,
			    port);
		return out;
	}
	return typed;
}

const struct node *node_by_host_name(const struct model *m, const char *typed)
{
	const struct node *found = NULL;
	char text[ENDPOINT_TEXT_BYTES];

	FOR_EACH_DEPLOYMENT(d, m) {
		if (host_name_to_address(m, d->id, typed, text) == typed)
			continue;
		FOR_EACH_NODE(n, m, d->id) {
			if (strcmp(n->addr.host, text) != 0)
				continue;
			if (found && strcmp(found->addr.host, text) != 0)
				return NULL;
			found = n;
		}
	}
	return found;
}

void short_names_of(const struct model *m, const struct deployment *d, struct short_names *out)
{
	*out = (struct short_names){m, d->id};
}

static const char *look_up(void *names, const char *address)
{
	return short_name_at(names, address);
}

void short_names_apply(const struct short_names *s, char *text, size_t size)
{
	struct short_names names = *s;

	if (s->model)
		addresses_replace(look_up, &names, text, size);
}

static const char *look_up_assigned(void *owner, const char *address)
{
	const struct short_names *s = owner;
	struct endpoint addr;
	const struct node *n = endpoint_parse(&addr, address, 0)
				   ? model_find_node(s->model, s->deployment_id, &addr)
				   : NULL;

	return n && node_host_name(n) && endpoint_equal(&n->addr, &addr)
		   ? node_short_name(s->model, n)
		   : node_name_at(s->model, s->deployment_id, address);
}

void assigned_names_apply(const struct short_names *s, char *text, size_t size)
{
	struct short_names names = *s;

	if (s->model)
		addresses_replace(look_up_assigned, &names, text, size);
}

static bool is_in_name(char c)
{
	return isalnum((unsigned char)c) || (c != '\0' && strchr(".:-_[]%*/", c));
}

/* Tries the word without the punctuation after it, and then as the value in "field:value". */
static size_t find_form(const struct name_table *t, const char *at, size_t len)
{
	char word[ENDPOINT_TEXT_BYTES];

	while (len > 0 && strchr(".:", at[len - 1]))
		len--;
	text_format(word, sizeof(word), "%.*s", (int)len, at);
	size_t place = string_map_get(t->by_form, word);
	const char *colon = strchr(word, ':');

	return place == 0 && colon ? string_map_get(t->by_form, colon + 1) : place;
}

void short_names_add_synonyms(const struct short_names *s, const char *text, struct buf *out)
{
	struct deployment *d = deployment_get(s->model, s->deployment_id);
	const struct name_table *t = d ? table_of(s->model, d) : NULL;

	while (t && *text) {
		size_t len = 0;

		while (is_in_name(text[len]))
			len++;
		size_t place = len > 0 ? find_form(t, text, len) : 0;

		if (place > 0)
			buf_addf(out, "\n%s", t->synonyms[place - 1]);
		text += len > 0 ? len : 1;
	}
}

const struct node *node_by_short_name(const struct model *m, const char *typed, bool of_host)
{
	const struct node *n, *found = NULL;

	for (size_t cursor = 0; (n = model_next_node(m, &cursor));) {
		if (strcasecmp(of_host ? node_short_host(m, n) : node_short_name(m, n), typed) != 0)
			continue;
		if (found && (!of_host || strcmp(node_host(found), node_host(n)) != 0))
			return NULL;
		found = n;
	}
	return found;
}

/* A short name is a label or a part of the host name, which spares most nodes the costly lookup. */
bool node_has_short_name(const struct model *m, const struct node *n, const char *word)
{
	return (strstr(n->addr.host, word) || n->host_name || node_label(n, NODE_NAME) ||
		node_label(n, NODE_HOST)) &&
	       (strcmp(node_short_name(m, n), word) == 0 ||
		strcmp(node_short_host(m, n), word) == 0);
}
