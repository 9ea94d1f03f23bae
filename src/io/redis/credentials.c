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
	bool is_expected; /* the operator has given a source, which may not be readable yet */
	bool is_exported;
};

struct target_pair {
	struct endpoint target;
	struct pair pair;
	bool is_for[2]; /* by kind, as far as that is known */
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

struct limited_address {
	struct endpoint node;
	bool is_remembered;
	bool has_uri[2]; /* by kind: its deployment has such a password in a URI */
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
	struct limited_address *limited;
	size_t limited_count, limited_cap;
	struct endpoint guessed;
	bool guesses_servers; /* only the guessed Sentinel leads to servers */
	bool shares_targets; /* all have the pair of targets[0] */
	bool trusts_remembered;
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
	*pair = (struct pair){ .user = new_user, .password = new_password, .is_expected = pair->is_expected };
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
	free(c->limited);
	free(c);
}

void credentials_set(struct credentials *c, enum credential_kind kind, const char *user,
		     const char *password)
{
	pair_set(&c->kinds[kind], user, password);
	c->kinds[kind].is_expected = true;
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

/* --- a URI's password and an exported one ------------------------------------------------------- */

static struct target_pair *find_target(const struct credentials *c, const struct endpoint *node)
{
	for (size_t i = 0; i < c->target_count; i++)
		if (endpoint_equal(&c->targets[i].target, node))
			return &c->targets[i];
	return NULL;
}

/* The first one stands for all that share it, and for a remembered member that replaces them. */
static struct target_pair *uri_of(const struct credentials *c, const struct endpoint *target)
{
	return c->shares_targets ? &c->targets[0] : find_target(c, target);
}

static struct limited_address *find_limited(const struct credentials *c, const struct endpoint *node)
{
	for (size_t i = 0; i < c->limited_count; i++)
		if (endpoint_equal(&c->limited[i].node, node))
			return &c->limited[i];
	return NULL;
}

static struct limited_address *obtain_limited(struct credentials *c, const struct endpoint *node)
{
	if (!find_limited(c, node))
		*MEM_APPEND(c->limited, c->limited_count, c->limited_cap) = (struct limited_address){ .node = *node };
	return find_limited(c, node);
}

static void set_flag(struct credentials *c, bool *flag, bool value)
{
	c->generation += *flag != value;
	*flag = value;
}

void credentials_mark_for_data(struct credentials *c, const struct endpoint *target)
{
	find_target(c, target)->is_for[CREDENTIAL_DATA] = true;
}

void credentials_share_targets(struct credentials *c)
{
	c->shares_targets = true;
	for (struct pair *pair = c->kinds; pair < c->kinds + 2; pair++)
		if (!pair->is_expected)
			pair_set(pair, c->targets[0].pair.user, c->targets[0].pair.password);
}

void credentials_mark_exported(struct credentials *c, enum credential_kind kind)
{
	c->kinds[kind].is_exported = true;
}

bool credentials_have_rivals(const struct credentials *c)
{
	return c->target_count > 0 && (c->kinds[CREDENTIAL_DATA].is_exported || c->kinds[CREDENTIAL_SENTINEL].is_exported);
}

bool credentials_is_from_uri(const struct credentials *c, const struct endpoint *target, size_t login)
{
	const struct target_pair *uri = uri_of(c, target);

	return uri && (login == CREDENTIALS_NO_LOGIN || pairs_equal(&uri->pair, pair_at(c, login)));
}

void credentials_note_uri(struct credentials *c, const struct endpoint *target, enum credential_kind kind)
{
	set_flag(c, &uri_of(c, target)->is_for[kind], true);
}

void credentials_note_member(struct credentials *c, const struct endpoint *target, const struct endpoint *member)
{
	const struct target_pair *uri = c->shares_targets ? NULL : find_target(c, target);

	for (int kind = 0; uri && kind < 2; kind++)
		if (uri->is_for[kind] && !text_equal(uri->pair.password, c->kinds[kind].password))
			obtain_limited(c, member)->has_uri[kind] = true;
}

/* The kind's pair, unless it is exported and a URI's replaces it at that address. May be NULL. */
static const struct pair *pair_of_kind(const struct credentials *c, const struct endpoint *node,
				       enum credential_kind kind, bool try_both)
{
	const struct pair *pair = &c->kinds[kind];
	const struct target_pair *uri = uri_of(c, node);
	const struct limited_address *limited = find_limited(c, node);

	if (!pair->is_exported)
		return pair;
	if (!uri)
		return limited && limited->has_uri[kind] ? NULL : pair;
	if (uri->is_for[kind] || (kind == CREDENTIAL_DATA && find_target(c, node)))
		return &uri->pair;
	if (uri->is_for[!kind])
		return pair;
	/* Either may be the wrong one. Only a server that stands for the target can settle that. */
	return try_both ? &uri->pair : NULL;
}

/* --- addresses that nobody has named ------------------------------------------------------------ */

static bool has_any_password(const struct credentials *c)
{
	for (size_t i = 0; pair_at(c, i); i++)
		if (pair_at(c, i)->password)
			return true;
	return false;
}

void credentials_mark_guessed(struct credentials *c, const struct endpoint *node)
{
	c->guessed = *node;
}

void credentials_mark_servers_guessed(struct credentials *c)
{
	c->guesses_servers = true;
}

void credentials_mark_remembered(struct credentials *c, const struct endpoint *node, bool is_remembered)
{
	if (is_remembered || find_limited(c, node))
		set_flag(c, &obtain_limited(c, node)->is_remembered, is_remembered);
}

void credentials_trust_remembered(struct credentials *c)
{
	set_flag(c, &c->trusts_remembered, true);
}

bool credentials_doubt_remembered(const struct credentials *c)
{
	return !c->trusts_remembered && has_any_password(c);
}

enum withheld credentials_withheld(const struct credentials *c, const struct endpoint *node)
{
	const struct limited_address *limited = find_limited(c, node);

	if (limited && limited->is_remembered && credentials_doubt_remembered(c))
		return WITHHELD_REMEMBERED;
	if (!endpoint_is_set(&c->guessed) || !c->kinds[CREDENTIAL_DATA].is_expected || c->borrows[CREDENTIAL_SENTINEL])
		return WITHHELD_NO;
	return c->guesses_servers || endpoint_equal(&c->guessed, node) ? WITHHELD_GUESSED : WITHHELD_NO;
}

/* --- the candidates ----------------------------------------------------------------------------- */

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

/* A connection string's password is also tried at its Sentinels, unless those have their own. */
static bool target_takes(const struct credentials *c, const struct target_pair *t, enum credential_kind kind)
{
	const struct pair *own = &c->kinds[CREDENTIAL_SENTINEL];

	return kind == CREDENTIAL_DATA || t->is_for[kind] || !t->is_for[CREDENTIAL_DATA] || !own->is_expected;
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
	enum withheld withheld = credentials_withheld(c, node);
	const bool may_get[2] = { [CREDENTIAL_DATA] = withheld != WITHHELD_GUESSED, [CREDENTIAL_SENTINEL] = true };
	size_t count = 0;

	if (withheld == WITHHELD_REMEMBERED)
		return NULL;
	if (known)
		count = add_candidate(list, count, pair_at(c, known->login));
	for (size_t i = 0; i < c->target_count; i++)
		if (endpoint_equal(&c->targets[i].target, node) && target_takes(c, &c->targets[i], kind))
			count = add_candidate(list, count, &c->targets[i].pair);
	if (may_get[kind]) {
		count = add_candidate(list, count, set ? &set->pair : pair_of_kind(c, node, kind, try_both));
		count = add_candidate(list, count, &c->typed[kind]);
		count = add_candidate(list, count, set ? &set->previous : &c->previous[kind]);
	} else if (c->guesses_servers && !try_both) {
		count = add_candidate(list, count, &c->typed[kind]); /* typed for those servers */
	}
	bool has_own = may_get[kind] && (set || c->kinds[kind].is_expected || find_target(c, node));

	if (may_get[other] && !has_own && (c->borrows[kind] || (try_both && count == 0))) {
		count = add_candidate(list, count, pair_of_kind(c, node, other, try_both));
		count = add_candidate(list, count, &c->previous[other]);
	}
	/* The operator cannot tell the kind of a target, and so types its password for either. */
	if (may_get[other] && (try_both || c->borrows[kind]))
		count = add_candidate(list, count, &c->typed[other]);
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
	if (c->kinds[CREDENTIAL_SENTINEL].is_expected || was_refused(pair_at(c, login), node))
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
	return !c->borrows[kind] && !c->kinds[kind].is_expected && !credentials_have(c, kind) && credentials_have(c, !kind);
}

void credentials_remember(struct credentials *c, const struct endpoint *node, const char *master,
			  enum credential_kind kind, size_t login)
{
	bool is_borrowed = login < KIND_PAIRS && login % 2 != kind;

	/* A Sentinel that took a loan stands for the guessed target, whose login the others would get. */
	if (is_borrowed && kind == CREDENTIAL_SENTINEL && endpoint_is_set(&c->guessed))
		set_flag(c, &c->borrows[kind], true);
	if (is_tried(c, node, master, kind, login))
		return;
	set_known(c, (struct known_login){ *node, login, false });
	c->borrows[kind] |= is_borrowed;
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
	if (!password[0] && kind == CREDENTIAL_DATA && c->guesses_servers) {
		c->guesses_servers = false;
		return;
	}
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

bool credentials_depend_on_kind(const struct credentials *c, const struct endpoint *node, size_t index)
{
	const struct pair *at[2];

	for (enum credential_kind kind = CREDENTIAL_DATA; kind <= CREDENTIAL_SENTINEL; kind++) {
		bool is_unread = c->kinds[kind].is_expected && !c->kinds[kind].password;

		if (!is_unread && !candidate(c, node, NULL, kind, false, 0))
			return false;
		at[kind] = candidate(c, node, NULL, kind, false, index);
	}
	return at[0] && at[1] ? !pairs_equal(at[0], at[1]) : at[0] != at[1];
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

const char *credentials_password(const struct credentials *c, size_t login)
{
	const struct pair *pair = pair_at(c, login);

	return pair ? pair->password : NULL;
}

bool credentials_was_typed(const struct credentials *c, const char *password)
{
	return text_equal(c->typed[CREDENTIAL_DATA].password, password) ||
	       text_equal(c->typed[CREDENTIAL_SENTINEL].password, password);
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
