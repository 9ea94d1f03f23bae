/* From a question and its reply to an observation's facts. One parser owns the storage that the
 * facts point into: valid until its next call. Pure otherwise; the fuzz targets call this. */
#ifndef REDIS_PARSE_H
#define REDIS_PARSE_H

#include "model/observation.h"
#include "io/redis/reply.h"

struct parser; /* scratch storage, reused so that a poll allocates nothing */

struct parser *parser_new(void);
void parser_free(struct parser *p);

/* Fills obs->answer, ->error, ->text and ->u from the reply to obs->question (which must be set;
 * all other members are left alone). An error reply gives ANSWER_REFUSED with text cleaned, but
 * ASK_SENTINEL_CKQUORUM's NOQUORUM is ANSWER_OK with ok = false. Anything of the wrong shape
 * gives ANSWER_MALFORMED with a text that says what. Never fails otherwise. */
void parse_reply(struct parser *p, const struct reply *reply, struct observation *obs);

/* The bytes that ask the question (arg: master name where the question needs one), appended to
 * out in RESP. Made with hiredis's formatter; argument-less ones are made once. */
struct buf;
void command_append(struct buf *out, enum question q, const char *arg);

/* Class of an error reply by its first word(s). */
/* False when it is no CLIENT LIST. */
bool clients_parse(struct clients_facts *out, const char *text, size_t len);
/* Returns the highest age in CLIENT LIST, or FACT_UNKNOWN. */
int64_t clients_oldest_age_s(const char *text, size_t len);
/* Appends the lines that say who may have started a failover, STARTERS_MAX at most: a list has thousands
 * of others. False when it is no CLIENT LIST. */
bool starters_pick(struct buf *out, const char *text, size_t len);
void starters_parse(struct starters_facts *out, const char *text, size_t len);
/* The name that redoubt gives its connection when it fails over: "redoubt-anna-failover". operator_name:
 * what follows the first word is left out. */
#define STARTER_NAME_BYTES 64
void starter_name(char out[STARTER_NAME_BYTES], const char *operator_name);
enum server_error error_classify(const char *text, size_t len);
/* The words of ours that it was known by; NULL: none. */
const char *error_prefix(const char *text, size_t len);

#endif
