/* What problem_details.c shares with the details_*.c files, which write the placeholders. */
#ifndef HEALTH_DETAILS_PRIVATE_H
#define HEALTH_DETAILS_PRIVATE_H

#include "analysis/health/problem_format.h"
#include "base/text.h"

/* The context for one placeholder. n, other and g may be NULL unless it needs them. */
struct detail {
	const struct format_ctx *s;
	const struct problem *p;
	const struct model *m;
	const struct node *n, *other;
	const struct group *g;
	const struct deployment *d;
	int64_t now_ms;
	char *out;
	size_t size;
};

/* Appends to the placeholder's value. An empty value counts as missing. */
#define WRITE(d, ...) text_append((d)->out, (d)->size, __VA_ARGS__)
#define NAME(d, n)    problem_node_name((d)->s, n, (char[PROBLEM_NAME_BYTES]){0})

/* The objects that a placeholder needs besides the deployment. If one is gone, it has no value. */
enum { NODE = 1, OTHER = 2, GROUP = 4 };

struct placeholder {
	const char *word;
	void (*write)(const struct detail *);
	unsigned needs;
};

/* Each table ends with a row without a word. */
extern const struct placeholder link_placeholders[];
extern const struct placeholder server_placeholders[];
extern const struct placeholder group_placeholders[];

#endif
