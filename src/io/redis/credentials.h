/* The only place where passwords live. Two pairs: one for data nodes, one for Sentinels; one
 * per target that came with a URI; and one per master whose set has its own. Passwords leave it as the bytes of a
 * command (AUTH, or a new replica's masterauth) in a link's output buffer, or for the guard or redis-cli. They are wiped when freed.
 *
 * This file alone decides which login an address may get; every connection, and the guard, takes its candidates from here.
 * - A server with a password of its own kind is never offered the other kind's.
 * - A password in a URI replaces the exported one of the same kind. Only the target can show which kind that is.
 * - An address that is only remembered gets no password, and a guessed one not the data nodes', until the operator agrees. */
#ifndef REDIS_CREDENTIALS_H
#define REDIS_CREDENTIALS_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "base/buf.h"
#include "base/endpoint.h"

enum credential_kind { CREDENTIAL_DATA, CREDENTIAL_SENTINEL };

#define CREDENTIALS_CANDIDATES 8 /* the most pairs that are tried at one node */
#define CREDENTIALS_NO_LOGIN   SIZE_MAX

struct credentials;

struct credentials *credentials_new(void);
void credentials_free(struct credentials *c);
/* user may be NULL (AUTH password). Copies; replaces what was there. */
void credentials_set(struct credentials *c, enum credential_kind kind, const char *user, const char *password);
/* Adds a pair for one address. All such pairs must be added before the first login. */
void credentials_set_for(struct credentials *c, const struct endpoint *target, const char *user, const char *password);
/* The password of that address comes from a connection string in which it is the data nodes'. */
void credentials_mark_for_data(struct credentials *c, const struct endpoint *target);
/* Every target has the same pair, so the members get it too. Call after all other pairs are set. */
void credentials_share_targets(struct credentials *c);
/* The kind's pair comes from a variable that the operator has not named for this deployment. */
void credentials_mark_exported(struct credentials *c, enum credential_kind kind);
/* For the data nodes of the set that Sentinels know by this name, in the place of the kind's own pair. */
void credentials_set_master(struct credentials *c, const char *master, const char *user, const char *password);
bool credentials_have(const struct credentials *c, enum credential_kind kind);
/* True if candidate number `index` at this node differs between a data node and a Sentinel, and both have a password. */
bool credentials_depend_on_kind(const struct credentials *c, const struct endpoint *node, size_t index);
/* The same name for as long as the credentials are there; NULL where the set has no pair of its own. */
const char *credentials_own_master(const struct credentials *c, const char *master);

/* True if both a URI and the environment have a password. The next three functions then decide between them. */
bool credentials_have_rivals(const struct credentials *c);
/* True if that target's password comes from a URI; unless `login` is CREDENTIALS_NO_LOGIN, it must be that login's too. */
bool credentials_is_from_uri(const struct credentials *c, const struct endpoint *target, size_t login);
/* The URI's password of that target is for servers of this kind. */
void credentials_note_uri(struct credentials *c, const struct endpoint *target, enum credential_kind kind);
/* Call after that for each discovered member of the target's deployment. */
void credentials_note_member(struct credentials *c, const struct endpoint *target, const struct endpoint *member);

/* Why an address is denied a password that others get. */
enum withheld { WITHHELD_NO, WITHHELD_REMEMBERED, WITHHELD_GUESSED };
enum withheld credentials_withheld(const struct credentials *c, const struct endpoint *node);
/* redoubt has guessed that a Sentinel listens there. credentials_type with "" is the operator's agreement. */
void credentials_mark_guessed(struct credentials *c, const struct endpoint *node);
/* All servers that this Sentinel leads to count as guessed too. */
void credentials_mark_servers_guessed(struct credentials *c);
/* Sets whether only an earlier session knows that address: nobody has named it, and no running server announces it. */
void credentials_mark_remembered(struct credentials *c, const struct endpoint *node, bool is_remembered);
/* Call if certificates identify all servers, or the operator has agreed. */
void credentials_trust_remembered(struct credentials *c);
/* True if there is a password, and remembered addresses do not get it. */
bool credentials_doubt_remembered(const struct credentials *c);

/* Candidates to try on a node, in order: one that it has accepted, the target's own, its master's or else the kind's own pair;
 * without any (kind not yet known: try_both) the other pair. Appends the AUTH command of candidate number `index` to out;
 * false when there is no such candidate. master: the name of its set, or NULL. The caller wipes out after writing. */
bool credentials_append_auth(const struct credentials *c, const struct endpoint *node, const char *master,
			     enum credential_kind kind, bool try_both, size_t index, struct buf *out);

/* Identifies that candidate for credentials_remember; CREDENTIALS_NO_LOGIN after the last one. */
size_t credentials_login(const struct credentials *c, const struct endpoint *node, const char *master,
			 enum credential_kind kind, bool try_both, size_t index);
/* The first connection to a target logs in before the node's kind, master and announced address are known. This call makes
 * the accepted login a candidate for every later connection. If it is the other kind's pair, all nodes of this kind get it. */
void credentials_remember(struct credentials *c, const struct endpoint *node, const char *master,
			  enum credential_kind kind, size_t login);
/* Call when a server of unknown kind has refused a login, so that it is not lent to that server later. */
void credentials_note_wrong_guess(struct credentials *c, const struct endpoint *node, size_t login);
/* Makes a login the first candidate at a Sentinel that has none. False if it was refused there before. */
bool credentials_lend(struct credentials *c, const struct endpoint *node, size_t login);
/* Call after a refusal. True if the refused login was borrowed from a data node. */
bool credentials_end_loan(struct credentials *c, const struct endpoint *node, size_t login);
/* True if only the other kind has a password, and it is not tried yet. credentials_type with "" then tries it. */
bool credentials_can_borrow(const struct credentials *c, enum credential_kind kind);
/* True if the node may be used without a login after it has refused all candidates. */
bool credentials_are_optional(const struct credentials *c, const struct endpoint *node, enum credential_kind kind);
/* Replaces the password of a master, or with NULL of a kind. The previous one stays a candidate. False if it is the same. */
bool credentials_rotate(struct credentials *c, enum credential_kind kind, const char *master, const char *password);
/* Sets the password that the operator typed, which is tried after a configured one. */
void credentials_type(struct credentials *c, enum credential_kind kind, const char *password);
bool credentials_are_configured(const struct credentials *c, enum credential_kind kind); /* not only typed */
/* Links count refused logins and TLS handshakes here, for app/net/secret_reload.h. */
void credentials_note_refusal(struct credentials *c);
unsigned credentials_refusals(const struct credentials *c);
/* Changes whenever a refused login is worth another attempt. */
unsigned credentials_generation(const struct credentials *c);

/* The user (may be NULL) and the password of that candidate, for the guard; borrowed. False: there is none. */
bool credentials_candidate(const struct credentials *c, const struct endpoint *node, const char *master,
			   enum credential_kind kind, size_t index, const char **user, const char **password);

/* The user of a login; "default" where none is named or nothing is sent. */
const char *credentials_user(const struct credentials *c, size_t login);

/* For the environment of redis-cli; borrowed, and NULL if nothing is sent. */
const char *credentials_password(const struct credentials *c, size_t login);
bool credentials_was_typed(const struct credentials *c, const char *password); /* in the dashboard */

/* True if the bytes are the password of that login. */
bool credentials_is_password(const struct credentials *c, size_t login, const char *bytes, size_t len);
/* Appends CONFIG SET masterauth with the password of that login, if it has one. The caller wipes out after writing. */
void credentials_append_masterauth(const struct credentials *c, size_t login, struct buf *out);

/* True when the text holds one of the passwords, as it is or as text_clean shows it; those of fewer than 3
 * bytes as a whole word. */
bool credentials_mentions(const struct credentials *c, const char *text, size_t len);

/* Where a reply comes in, before anything reads it or cuts it: an error that holds a password becomes what it
 * is without the server's words (kept in text, which must live as long as the reply); elsewhere stars are
 * written over each. Left alone there are a word of the protocol, a number of up to five digits, what is
 * shorter than 3 bytes, a part of a longer name, and an element of a list that is nothing else: names and
 * ports are what servers are asked by. */
#define CREDENTIALS_HIDDEN_BYTES 128
struct reply;
void credentials_hide(const struct credentials *c, struct reply *r, char text[CREDENTIALS_HIDDEN_BYTES]);

/* Writes stars over each password in a text that is kept, as it is or as text_clean shows it. Left alone are
 * words of the protocol. From 6 bytes on it may be a part of a word; a number is never a part of a longer
 * one. Allocates nothing where all are plain. */
void credentials_blot(const struct credentials *c, char *data, size_t len);
/* A password that is a public name (public_names.h), or a part of one, counts as a word of the protocol from now on. The
 * second function takes the names of a reply and of the users; credentials_hide calls it. */
void credentials_note_name(const struct credentials *c, const char *name);
void credentials_note_names(const struct credentials *c, const struct reply *r);
/* False if credentials_blot would change no part of the data. */
bool credentials_may_blot(const struct credentials *c, const char *data, size_t len);
/* One of them is too short for that: stars would be everywhere. */
bool credentials_too_short(const struct credentials *c);

#endif
