#include "io/redis/credentials.h"

#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "base/number.h"
#include "base/text.h"
#include "io/redis/parse.h"
#include "io/redis/public_names.h"
#include "io/redis/reply.h"
#include "io/redis/resp.h"

/* A shorter one is looked for as a whole word only: it is a part of many. */
#define MENTION_MIN_BYTES 3 /* within a word of an error */
#define WITHIN_MIN_BYTES  6 /* within a word of anything else */
#define CLEAN_MAX_BYTES   4 /* that text_clean makes of one: \x1b */

#define KIND_PAIRS 6 /* the first of pair_at; index % 2 is their kind */

struct pair {
	char *user;     /* NULL: AUTH with the password alone */
	char *password; /* NULL: nothing to try */
	struct endpoint *refused_by; /* targets that got it before their kind was known */
	size_t refused_count, refused_cap;
	bool is_public; /* the password was seen in a name (public_names.h), so it is not masked */
};

struct target_pair {
	struct endpoint target;
	struct pair pair;
};

struct master_pair {
	char *master; /* its name at the Sentinels */
	struct pair pair, previous;
};

/* A login that a node accepted, although it was given for something else. */
struct known_login {
	struct endpoint node;
	size_t login; /* index for pair_at, or CREDENTIALS_NO_LOGIN */
	bool is_lent;
};

struct credentials {
	struct pair kinds[2];
	struct pair previous[2]; /* before a rotation, which servers may not have completed */
	struct pair typed[2];    /* in the dashboard */
	struct target_pair *targets;
	size_t target_count, target_cap;
	struct master_pair *masters;
	size_t master_count, master_cap;
	struct known_login *known;
	size_t known_count, known_cap;
	bool borrows[2]; /* a server of this kind accepted the other kind's pair */
	unsigned generation, refusals;
};

/* All that there are, one after the other; NULL behind the last one. */
static const struct pair *pair_at(const struct credentials *c, size_t index)
{
	if (index < KIND_PAIRS)
		return &(index < 2 ? c->kinds : index < 4 ? c->previous : c->typed)[index % 2];
	index -= KIND_PAIRS;
	if (index < c->target_count)
		return &c->targets[index].pair;
	index -= c->target_count;
	if (index / 2 >= c->master_count)
		return NULL;
	return index % 2 ? &c->masters[index / 2].previous : &c->masters[index / 2].pair;
}

static void wipe_string(char **s)
{
	mem_wipe_free_str(*s);
	*s = NULL;
}

/* The new strings are copied first: the caller may hand back what is stored here. */
static void pair_set(struct pair *pair, const char *user, const char *password)
{
	char *new_user = mem_strdup(user), *new_password = mem_strdup(password);

	wipe_string(&pair->user);
	wipe_string(&pair->password);
	free(pair->refused_by);
	*pair = (struct pair){ .user = new_user, .password = new_password };
}

struct credentials *credentials_new(void)
{
	return mem_alloc(sizeof(struct credentials));
}

void credentials_free(struct credentials *c)
{
	if (!c)
		return;
	for (size_t i = 0; pair_at(c, i); i++)
		pair_set((struct pair *)pair_at(c, i), NULL, NULL);
	for (size_t i = 0; i < c->master_count; i++)
		free(c->masters[i].master);
	free(c->targets);
	free(c->masters);
	free(c->known);
	free(c);
}

void credentials_set(struct credentials *c, enum credential_kind kind, const char *user,
		     const char *password)
{
	pair_set(&c->kinds[kind], user, password);
}

void credentials_set_for(struct credentials *c, const struct endpoint *target, const char *user,
			 const char *password)
{
	c->targets = mem_grow(c->targets, &c->target_cap, c->target_count + 1, sizeof(*c->targets));
	c->targets[c->target_count] = (struct target_pair){ .target = *target };
	pair_set(&c->targets[c->target_count++].pair, user, password);
}

static struct known_login *find_known(const struct credentials *c, const struct endpoint *node)
{
	for (size_t i = 0; i < c->known_count; i++)
		if (endpoint_equal(&c->known[i].node, node))
			return &c->known[i];
	return NULL;
}

static struct master_pair *find_master(const struct credentials *c, const char *master)
{
	for (size_t i = 0; master && i < c->master_count; i++)
		if (strcmp(c->masters[i].master, master) == 0)
			return &c->masters[i];
	return NULL;
}

void credentials_set_master(struct credentials *c, const char *master, const char *user, const char *password)
{
	struct master_pair *m = find_master(c, master);

	if (!m) {
		m = MEM_APPEND(c->masters, c->master_count, c->master_cap);
		*m = (struct master_pair){ .master = mem_strdup(master) };
	}
	pair_set(&m->pair, user, password);
}

const char *credentials_own_master(const struct credentials *c, const char *master)
{
	const struct master_pair *m = find_master(c, master);

	return m ? m->master : NULL;
}

bool credentials_have(const struct credentials *c, enum credential_kind kind)
{
	return c->kinds[kind].password != NULL || c->typed[kind].password != NULL;
}

static bool pairs_equal(const struct pair *a, const struct pair *b)
{
	return text_equal(a->user, b->user) && text_equal(a->password, b->password);
}

/* A pair that was refused once is not sent a second time under another name: servers log and
 * count failed AUTHs. */
static size_t add_candidate(const struct pair **list, size_t count, const struct pair *pair)
{
	if (!pair || !pair->password || count == CREDENTIALS_CANDIDATES)
		return count;
	for (size_t i = 0; i < count; i++)
		if (pairs_equal(list[i], pair))
			return count;
	list[count] = pair;
	return count + 1;
}

static void append_auth(struct buf *out, const struct pair *pair)
{
	if (pair->user)
		RESP_ADD_COMMAND(out, "AUTH", pair->user, pair->password);
	else
		RESP_ADD_COMMAND(out, "AUTH", pair->password);
}

/* Candidate number `index`; NULL behind the last one. */
static const struct pair *candidate(const struct credentials *c, const struct endpoint *node,
				    const char *master, enum credential_kind kind, bool try_both,
				    size_t index)
{
	const struct pair *list[CREDENTIALS_CANDIDATES];
	const struct known_login *known = find_known(c, node);
	enum credential_kind other =
	    kind == CREDENTIAL_DATA ? CREDENTIAL_SENTINEL : CREDENTIAL_DATA;
	const struct master_pair *set = kind == CREDENTIAL_DATA ? find_master(c, master) : NULL;
	size_t count = 0;

	if (known)
		count = add_candidate(list, count, pair_at(c, known->login));
	for (size_t i = 0; i < c->target_count; i++)
		if (endpoint_equal(&c->targets[i].target, node))
			count = add_candidate(list, count, &c->targets[i].pair);
	count = add_candidate(list, count, set ? &set->pair : &c->kinds[kind]);
	count = add_candidate(list, count, &c->typed[kind]);
	count = add_candidate(list, count, set ? &set->previous : &c->previous[kind]);
	if (try_both || c->borrows[kind]) {
		count = add_candidate(list, count, &c->kinds[other]);
		count = add_candidate(list, count, &c->typed[other]);
		count = add_candidate(list, count, &c->previous[other]);
	}
	return index < count ? list[index] : NULL;
}

size_t credentials_login(const struct credentials *c, const struct endpoint *node, const char *master,
			 enum credential_kind kind, bool try_both, size_t index)
{
	const struct pair *pair = candidate(c, node, master, kind, try_both, index);

	for (size_t i = 0; pair; i++)
		if (pair_at(c, i) == pair)
			return i;
	return CREDENTIALS_NO_LOGIN;
}

bool credentials_are_optional(const struct credentials *c, const struct endpoint *node, enum credential_kind kind)
{
	const struct known_login *known = find_known(c, node);

	return (known && known->login == CREDENTIALS_NO_LOGIN) || (c->borrows[kind] && !credentials_have(c, kind));
}

static bool is_tried(const struct credentials *c, const struct endpoint *node, const char *master,
		     enum credential_kind kind, size_t login)
{
	const struct pair *accepted = pair_at(c, login), *pair;
	size_t i = 0;

	for (; (pair = candidate(c, node, master, kind, false, i)) != NULL; i++)
		if (accepted && pairs_equal(pair, accepted))
			return true;
	return !accepted && (i == 0 || credentials_are_optional(c, node, kind));
}

static void set_known(struct credentials *c, struct known_login login)
{
	struct known_login *known = find_known(c, &login.node);

	if (!known) {
		known = MEM_APPEND(c->known, c->known_count, c->known_cap);
	}
	*known = login;
}

static bool was_refused(const struct pair *pair, const struct endpoint *node)
{
	for (size_t i = 0; pair && i < pair->refused_count; i++)
		if (endpoint_equal(&pair->refused_by[i], node))
			return true;
	return false;
}

void credentials_note_wrong_guess(struct credentials *c, const struct endpoint *node, size_t login)
{
	struct pair *pair = (struct pair *)pair_at(c, login);

	if (pair && !was_refused(pair, node))
		*MEM_APPEND(pair->refused_by, pair->refused_count, pair->refused_cap) = *node;
}

bool credentials_lend(struct credentials *c, const struct endpoint *node, size_t login)
{
	if (was_refused(pair_at(c, login), node))
		return false;
	if (!find_known(c, node))
		set_known(c, (struct known_login){ *node, login, true });
	return find_known(c, node)->is_lent && find_known(c, node)->login != CREDENTIALS_NO_LOGIN;
}

bool credentials_end_loan(struct credentials *c, const struct endpoint *node, size_t login)
{
	struct known_login *known = find_known(c, node);

	if (!known || !known->is_lent || (known->login != login && candidate(c, node, NULL, CREDENTIAL_SENTINEL, false, 0)))
		return false;
	known->login = CREDENTIALS_NO_LOGIN;
	return true;
}

bool credentials_can_borrow(const struct credentials *c, enum credential_kind kind)
{
	return !c->borrows[kind] && !credentials_have(c, kind) && credentials_have(c, !kind);
}

void credentials_remember(struct credentials *c, const struct endpoint *node, const char *master,
			  enum credential_kind kind, size_t login)
{
	if (is_tried(c, node, master, kind, login))
		return;
	set_known(c, (struct known_login){ *node, login, false });
	c->borrows[kind] |= login < KIND_PAIRS && login % 2 != kind;
	c->generation++;
}

bool credentials_rotate(struct credentials *c, enum credential_kind kind, const char *master, const char *password)
{
	struct master_pair *m = find_master(c, master);
	struct pair *pair = m ? &m->pair : &c->kinds[kind];

	if (text_equal(pair->password, password))
		return false;
	pair_set(m ? &m->previous : &c->previous[kind], pair->user, pair->password);
	pair_set(pair, pair->user, password);
	c->generation++;
	return true;
}

void credentials_type(struct credentials *c, enum credential_kind kind, const char *password)
{
	enum credential_kind other = kind == CREDENTIAL_DATA ? CREDENTIAL_SENTINEL : CREDENTIAL_DATA;
	const struct pair *before = &c->typed[kind];

	c->generation++;
	c->borrows[kind] |= !password[0];
	if (!password[0])
		return;
	/* The password before was typed for a target that turned out to be of the other kind. */
	for (size_t i = 0; c->borrows[other] && i < c->known_count; i++) {
		if (pair_at(c, c->known[i].login) != before)
			continue;
		pair_set(&c->typed[other], before->user, before->password);
		c->known[i].login ^= 1;
		c->borrows[other] = false;
	}
	pair_set(&c->typed[kind], c->kinds[kind].user, password);
}

bool credentials_are_configured(const struct credentials *c, enum credential_kind kind)
{
	return c->kinds[kind].password != NULL;
}

void credentials_note_refusal(struct credentials *c)
{
	c->refusals++;
}

unsigned credentials_refusals(const struct credentials *c)
{
	return c->refusals;
}

unsigned credentials_generation(const struct credentials *c)
{
	return c->generation;
}

bool credentials_depend_on_kind(const struct credentials *c, const struct endpoint *node)
{
	const struct pair *data = candidate(c, node, NULL, CREDENTIAL_DATA, false, 0);
	const struct pair *sentinel = candidate(c, node, NULL, CREDENTIAL_SENTINEL, false, 0);

	return data && sentinel && !pairs_equal(data, sentinel);
}

bool credentials_candidate(const struct credentials *c, const struct endpoint *node, const char *master,
			   enum credential_kind kind, size_t index, const char **user, const char **password)
{
	const struct pair *pair = candidate(c, node, master, kind, false, index);

	*user = pair ? pair->user : NULL;
	*password = pair ? pair->password : NULL;
	return pair != NULL;
}

bool credentials_append_auth(const struct credentials *c, const struct endpoint *node, const char *master,
			     enum credential_kind kind, bool try_both, size_t index,
			     struct buf *out)
{
	const struct pair *pair = candidate(c, node, master, kind, try_both, index);

	if (pair)
		append_auth(out, pair);
	return pair != NULL;
}

const char *credentials_user(const struct credentials *c, size_t login)
{
	const struct pair *pair = pair_at(c, login);

	return pair && pair->user ? pair->user : "default";
}

bool credentials_is_configured_as(const struct credentials *c, size_t login, enum credential_kind kind, const char *master)
{
	const struct master_pair *m = find_master(c, master);
	const struct pair *pair = pair_at(c, login), *configured = m ? &m->pair : &c->kinds[kind];

	return pair && pair->password && text_equal(pair->password, configured->password);
}

size_t credentials_first_with_password(const struct credentials *c, size_t login)
{
	const struct pair *pair = pair_at(c, login);

	for (size_t i = 0; pair && i < login; i++)
		if (text_equal(pair_at(c, i)->password, pair->password))
			return i;
	return login;
}

bool credentials_is_password(const struct credentials *c, size_t login, const char *bytes, size_t len)
{
	const struct pair *pair = pair_at(c, login);

	return pair && pair->password && text_is(bytes, len, pair->password);
}

void credentials_append_masterauth(const struct credentials *c, size_t login, struct buf *out)
{
	const struct pair *pair = pair_at(c, login);

	if (pair && pair->password)
		RESP_ADD_COMMAND(out, "CONFIG", "SET", "masterauth", pair->password);
}

/* --- in what servers say ------------------------------------------------------------------------ */

/* What INFO, SENTINEL, CLUSTER and their messages are made of, word by word. One of them is no secret,
 * whoever uses it as one, and stars in its place would tell it. */
static const char vocabulary[] =
    " redis valkey sentinel sentinels cluster master masters slave slaves replica replicas primary mymaster "
    "role offset port ip host name default standalone online offline connected disconnected connect version "
    "server client clients memory persistence stats replication keyspace commandstats errorstats modules cpu "
    "localhost 127.0.0.1 6379 26379 16379 info message pmessage none true false yes no on off up down ok fail "
    "handshake noaddr noflags pfail flags quorum epoch failover link status state slots lag myself "
    "keys expires cause vote auth config command error set get ping runid run_id mode uptime loading sync "
    "PONG OK QUEUED linux epoll noeviction jemalloc libc tcp unix user password ";

/* WHERE_ERROR: an error's words. WHERE_FILE: what is written down for later. WHERE_REPLY: what the program
 * goes by as well: names, addresses, ports. */
enum where { WHERE_ERROR, WHERE_FILE, WHERE_REPLY };

static bool is_word_byte(char c)
{
	return is_digit(c) || (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || c == '_';
}

/* Of a host's or a master's name. */
static bool is_name_byte(char c)
{
	return is_word_byte(c) || c == '-' || c == '.';
}

static bool is_number(const char *s, size_t len)
{
	for (size_t i = 0; i < len; i++)
		if (!is_digit(s[i]))
			return false;
	return true;
}

static bool is_vocabulary(const char *s, size_t len)
{
	const char *at = vocabulary, *end = vocabulary + sizeof(vocabulary) - 1;

	while ((at = memmem(at, (size_t)(end - at), s, len)) != NULL) {
		if (at[-(at > vocabulary)] == ' ' && at[len] == ' ')
			return true;
		at++;
	}
	return false;
}

/* Whether what was found is the password and not a part of something longer. */
static bool stands_alone(const char *at, size_t len, const char *data, const char *end, enum where where)
{
	char before = at > data ? at[-1] : ' ', after = at + len < end ? at[len] : ' ';

	if (where == WHERE_ERROR && len >= MENTION_MIN_BYTES)
		return true;
	if (is_number(at, len) && (is_digit(before) || is_digit(after)))
		return false;
	if (where == WHERE_REPLY)
		return !is_name_byte(before) && !is_name_byte(after);
	return len >= WITHIN_MIN_BYTES || (!is_word_byte(before) && !is_word_byte(after));
}

/* The next one from *at on. */
static char *find(const char *what, size_t what_len, char *at, char *data, size_t len, enum where where)
{
	char *end = data + len;

	for (; at < end; at++) {
		at = memmem(at, (size_t)(end - at), what, what_len);
		if (!at || stands_alone(at, what_len, data, end, where))
			return at;
	}
	return NULL;
}

static void blot_word(const char *what, size_t what_len, char *data, size_t len, enum where where)
{
	char *at = data;

	while ((at = find(what, what_len, at, data, len, where)) != NULL) {
		memset(at, '*', what_len);
		at += what_len;
	}
}

static bool is_plain(const char *s)
{
	while (*s >= 0x20 && *s < 0x7f)
		s++;
	return *s == '\0';
}

/* Only masking reads the mark, so setting it changes nothing that a const promises to a login. */
static void mark_public(const struct pair *pair)
{
	((struct pair *)pair)->is_public = true;
}

static bool is_secret(const struct pair *pair)
{
	return pair->password && !pair->is_public;
}

void credentials_note_name(const struct credentials *c, const char *name)
{
	const struct pair *pair;

	for (size_t i = 0; (pair = pair_at(c, i)) != NULL; i++)
		if (is_secret(pair) && public_name_has(name, pair->password))
			mark_public(pair);
}

void credentials_note_names(const struct credentials *c, const struct reply *r)
{
	const struct pair *pair;

	for (size_t i = 0; (pair = pair_at(c, i)) != NULL; i++) {
		if (pair->user)
			credentials_note_name(c, pair->user);
		if (is_secret(pair) && public_names_have(r, pair->password))
			mark_public(pair);
	}
}

/* A number of five digits may be a port; one or two bytes, anything. */
static bool is_left_alone(const struct pair *pair, size_t len, enum where where)
{
	const char *password = pair->password;

	if (where == WHERE_ERROR)
		return false;
	if (pair->is_public || is_vocabulary(password, len))
		return true;
	return where == WHERE_REPLY && (len < MENTION_MIN_BYTES || (len <= 5 && is_number(password, len)));
}

/* A password that is not plain may also appear in its cleaned form. */
static bool may_contain(const char *password, const char *data, size_t len)
{
	return !is_plain(password) || memmem(data, len, password, strlen(password));
}

static void blot_pair(const struct pair *pair, char *data, size_t data_len, enum where where)
{
	size_t len = pair->password ? strlen(pair->password) : 0, size = len * CLEAN_MAX_BYTES + 1;
	char *clean;

	/* Nearly always it is not there. */
	if (len == 0 || !may_contain(pair->password, data, data_len) || is_left_alone(pair, len, where))
		return;
	blot_word(pair->password, len, data, data_len, where);
	if (is_plain(pair->password))
		return;
	clean = mem_alloc(size);
	blot_word(clean, text_clean(clean, size, pair->password, len), data, data_len, where);
	mem_wipe_free(clean, size);
}

static void blot(const struct credentials *c, char *data, size_t len, enum where where)
{
	const struct pair *pair;

	for (size_t i = 0; (pair = pair_at(c, i)) != NULL; i++)
		blot_pair(pair, data, len, where);
}

void credentials_blot(const struct credentials *c, char *data, size_t len)
{
	blot(c, data, len, WHERE_FILE);
}

bool credentials_may_blot(const struct credentials *c, const char *data, size_t len)
{
	const struct pair *pair;

	for (size_t i = 0; (pair = pair_at(c, i)) != NULL; i++)
		if (pair->password && pair->password[0] && may_contain(pair->password, data, len))
			return true;
	return false;
}

static bool pair_mentioned(const struct pair *pair, char *text, size_t text_len)
{
	size_t len = pair->password ? strlen(pair->password) : 0, size = len * CLEAN_MAX_BYTES + 1;
	char *clean;
	bool found;

	if (len == 0)
		return false;
	if (find(pair->password, len, text, text, text_len, WHERE_ERROR))
		return true;
	if (is_plain(pair->password))
		return false;
	clean = mem_alloc(size);
	len = text_clean(clean, size, pair->password, len);
	found = find(clean, len, text, text, text_len, WHERE_ERROR) != NULL;
	mem_wipe_free(clean, size);
	return found;
}

bool credentials_mentions(const struct credentials *c, const char *text, size_t len)
{
	const struct pair *pair;

	for (size_t i = 0; (pair = pair_at(c, i)) != NULL; i++)
		if (pair_mentioned(pair, (char *)text, len))
			return true;
	return false;
}

static bool is_whole_password(const struct pair *pair, const struct reply *r)
{
	return pair->password && strlen(pair->password) == r->len && memcmp(pair->password, r->str, r->len) == 0;
}

/* The whole of a list's element is a name that servers are asked by: without it nothing could be asked. */
static bool is_name(const struct credentials *c, const struct reply *r)
{
	const struct pair *pair;

	for (size_t i = 0; (pair = pair_at(c, i)) != NULL; i++)
		if (is_whole_password(pair, r))
			return true;
	return false;
}

/* Of a list of thousands of short strings most cannot hold any. SIZE_MAX: there is none. */
static size_t least_bytes(const struct credentials *c)
{
	const struct pair *pair;
	size_t least = SIZE_MAX;

	for (size_t i = 0; (pair = pair_at(c, i)) != NULL; i++) {
		/* What is not plain may be shorter when it is cleaned. */
		size_t len = !pair->password ? 0 : is_plain(pair->password) ? strlen(pair->password) : 1;

		if (len > 0 && len < least)
			least = len;
	}
	return least;
}

static void hide_in(const struct credentials *c, const struct reply *r, size_t least, bool listed)
{
	/* Strings lie in the reader's own memory: they are nobody else's, and may be written to. */
	if (r->str && r->len >= least && !(listed && is_name(c, r)))
		blot(c, (char *)r->str, r->len, r->type == REPLY_ERROR ? WHERE_ERROR : WHERE_REPLY);
	for (size_t i = 0; i < r->element_count; i++)
		if (r->elements[i])
			hide_in(c, r->elements[i], least, true);
}

/* What an error is, is kept: the program goes by that. */
static void hide_error(struct reply *r, char text[CREDENTIALS_HIDDEN_BYTES])
{
	size_t word = 0;
	const char *kind = error_prefix(r->str, r->len);

	while (!kind && word < r->len && word < 24 && r->str[word] >= 'A' && r->str[word] <= 'Z')
		word++;
	text_format(text, CREDENTIALS_HIDDEN_BYTES, "%.*s (the reply contains a password)",
		    kind ? (int)strlen(kind) : (int)word, kind ? kind : r->str);
	r->str = text;
	r->len = strlen(text);
}

void credentials_hide(const struct credentials *c, struct reply *r, char text[CREDENTIALS_HIDDEN_BYTES])
{
	size_t least = least_bytes(c);

	if (least == SIZE_MAX)
		return;
	credentials_note_names(c, r);
	if (r->type != REPLY_ERROR)
		hide_in(c, r, least, false);
	else if (credentials_mentions(c, r->str, r->len) && !text_starts_with(r->str, "MOVED ") &&
		 !text_starts_with(r->str, "ASK "))
		hide_error(r, text);
}

static bool is_short(const struct pair *pair)
{
	return pair->password && pair->password[0] && strlen(pair->password) < MENTION_MIN_BYTES;
}

bool credentials_too_short(const struct credentials *c)
{
	const struct pair *pair;

	for (size_t i = 0; (pair = pair_at(c, i)) != NULL; i++)
		if (is_short(pair))
			return true;
	return false;
}
