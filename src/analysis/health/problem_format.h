/* Formats the sentences about problems from the templates in problem_kinds.h. */
#ifndef HEALTH_PROBLEM_FORMAT_H
#define HEALTH_PROBLEM_FORMAT_H

#include "analysis/health/problem.h"
#include "model/short_names.h"

#define PROBLEM_TEXT_BYTES SENTENCE_BYTES
#define COMMAND_MARK       "\001" /* text from servers has no control characters */

/*
 * The context and options for formatting. With only m and now_ms set, the text is short and has
 * full addresses.
 */
struct format_ctx {
	const struct model *m; /* NULL: placeholders that need the model have no value */
	int64_t now_ms;
	const struct short_names *names; /* how to shorten addresses; NULL: write them in full */
	/* Texts that replace the placeholders {said} and {who}; NULL: no value. */
	const char *said, *who;
	/*
	 * Include the effect on clients ({means}) and the advice ({todo}) where the template has
	 * them.
	 */
	bool with_means, with_todo;
	bool without_ages, briefly;
	bool names_all;      /* a cause lists its servers instead of counting them */
	bool is_stored;      /* the text reaches recordings, so it has no part of a key */
	bool marks_commands; /* puts COMMAND_MARK before and after each `command` */
};

/*
 * Expands a template, which may contain:
 * - {word}: a placeholder for a value from the problem or the model. problem_format.c and
 *   details_*.c list them.
 * - [a|b]: the first alternative whose placeholders all have values; else nothing.
 * - {can ACTION}: empty; has a value only if the action would be accepted (advice_check.h).
 * - `command`: a complete command, which the operator can copy. The quotes are not shown.
 * - {one|many}: the singular or the plural, by the problem's count.
 *
 * Returns false if a placeholder outside brackets has no value. A NULL template writes "".
 */
bool problem_expand_template(const struct format_ctx *s, const struct problem *p,
			     const char *template, char *out, size_t size);

/*
 * How a sentence names its subject: not at all (on the server's own row), by name, by role and
 * name, or by role, name and group.
 */
enum problem_scope { SCOPE_ROW, SCOPE_NAME, SCOPE_ROLE, SCOPE_ALL };
/*
 * Writes the problem as a sentence: "replica 127.0.0.1:6381 down 8 s: Connection refused". If
 * template is NULL, the kind's default template (`words`) is used.
 */
void problem_format(const struct format_ctx *s, const struct problem *p, enum problem_scope scope,
		    const char *template, char *out, size_t size);

/* Writes the short form of the problem's sentence, from the kind's `brief` template. */
void problem_format_brief(const struct format_ctx *s, const struct problem *p,
			  enum problem_scope scope, char *out, size_t size);

/* Writes the measurements that stand in for a step: the kind's `facts`, or its `detail`; or "". */
void problem_format_facts(const struct format_ctx *s, const struct problem *p, char *out,
			  size_t size);

/* The buffer size for problem_node_name. */
#define PROBLEM_NAME_BYTES NAME_BYTES
/*
 * Writes a server's name as the status line shows it: "6380" if all servers share a host,
 * "10.0.0.1" if they share a port.
 */
char *problem_node_name(const struct format_ctx *s, const struct node *n,
			char out[static PROBLEM_NAME_BYTES]);

/* Copies a text, and shortens its addresses as the status line does. Returns out. */
char *problem_shorten_addresses(const struct format_ctx *s, const char *text, char *out,
				size_t size);

/* The result of expanding one {placeholder} of a template. */
enum placeholder_result {
	PLACEHOLDER_UNKNOWN, /* the placeholder's name is not recognized */
	PLACEHOLDER_MISSING, /* the placeholder has no value now */
	PLACEHOLDER_WRITTEN,
};
/*
 * Expands the placeholder `word` if its value comes from the model. Called by problem_format.c. out
 * must be empty on entry and have room for a sentence.
 */
enum placeholder_result problem_detail_placeholder(const struct format_ctx *s,
						   const struct problem *p, const char *word,
						   char *out, size_t size);

#endif
