/* Writes the sentences about problems, from the templates in problem_kinds.h. */
#ifndef HEALTH_PROBLEM_WORDS_H
#define HEALTH_PROBLEM_WORDS_H

#include "model/short_names.h"
#include "verdict/problem.h"

#define PROBLEM_TEXT_BYTES 260

/* How to say it. All zeros but for the first two: in a few words, with whole addresses. */
struct speech {
	const struct model *m; /* NULL: nothing but the problem is known */
	int64_t now_ms;
	const struct short_names *names; /* NULL: whole addresses */
	const char *said, *who;          /* what {said} and {who} stand for; NULL: nothing */
	bool with_means, with_todo;      /* where the template has a place for them */
	bool without_ages, briefly;
};

/* A template may have
 *   {word}     what the problem, or the model, knows; problem_words.c and problem_details.c list them
 *   [a|b]      the first of these of which every {word} is known; else nothing
 *   {one|many} a or b, by the number that the problem counts
 * False: a {word} that is not in brackets is not known. A template that is NULL writes nothing. */
bool problem_write(const struct speech *s, const struct problem *p, const char *template, char *out,
		   size_t size);

/* Whom a sentence names: nobody, since it stands on the server's own row; the server; the server and its role; or these and
 * its set. */
enum problem_scope { SCOPE_ROW, SCOPE_NAME, SCOPE_SET, SCOPE_ALL };
/* Writes "replica 127.0.0.1:6381 down 8 s: Connection refused"; template: NULL is that of the row. */
void problem_tell(const struct speech *s, const struct problem *p, enum problem_scope scope,
		  const char *template, char *out, size_t size);

/* The same in a few words. */
void problem_tell_briefly(const struct speech *s, const struct problem *p, enum problem_scope scope,
			  char *out, size_t size);

/* Writes a server's name as line 2 has it: "6380" where all are on one host, "10.0.0.1" where each has its own. */
#define PROBLEM_NAME_BYTES 80
char *problem_name_node(const struct speech *s, const struct node *n,
			char out[static PROBLEM_NAME_BYTES]);

/* Copies a text that was written elsewhere, with its addresses as line 2 has them. Returns out. */
char *problem_quote(const struct speech *s, const char *text, char *out, size_t size);

/* Writes a detail from the model, for problem_words.c. out is empty, and has room for a sentence. */
enum word {
	WORD_UNKNOWN, /* there is no such word */
	WORD_MISSING, /* there is nothing to say now */
	WORD_WRITTEN,
};
enum word problem_detail(const struct speech *s, const struct problem *p, const char *word,
			 char *out, size_t size);

#endif
