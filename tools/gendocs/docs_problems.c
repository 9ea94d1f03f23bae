/*
 * docs/problems.md: its template, in which each line "- NAME: MEANING" becomes a table row with the
 * severity and the family that the program gives that name.
 */
#include "config.h"

#include "tools/gendocs/docs.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "analysis/alert/fault.h"
#include "analysis/health/health.h"

struct page {
	struct buf *out;
	struct model *empty;
	bool is_listed[PROBLEM_COUNT];
	bool in_table;
};

static bool has_name(enum problem_kind kind, const char *name)
{
	return strcmp(problem_row(kind)->name, name) == 0;
}

static const char *severity_of(const char *name)
{
	enum health worst = HEALTH_OK;

	for (enum problem_kind k = PROBLEM_NONE + 1; k < PROBLEM_COUNT; k++)
		if (has_name(k, name) && problem_row(k)->health > worst)
			worst = problem_row(k)->health;
	return worst == HEALTH_OK ? "none" : health_name(worst);
}

/* Several kinds can share a name. NULL if none of them is in a family. */
static const char *family_of(const struct page *page, const char *name)
{
	for (enum problem_kind k = PROBLEM_NONE + 1; k < PROBLEM_COUNT; k++) {
		const struct problem warning = {.kind = k, .health = HEALTH_WARNING};
		const char *label = fault_of(page->empty, &warning).name;

		if (!has_name(k, name))
			continue;
		if (problem_row(k)->family != FAMILY_NONE || strcmp(label, name) != 0)
			return label;
	}
	return NULL;
}

/* False if no kind has that name, or the page has it already. */
static bool mark_listed(struct page *page, const char *name)
{
	bool is_new = false;

	for (enum problem_kind k = PROBLEM_NONE + 1; k < PROBLEM_COUNT; k++)
		if (has_name(k, name) && !page->is_listed[k])
			is_new = page->is_listed[k] = true;
	return is_new;
}

static bool add_row(struct page *page, const char *name, const char *meaning)
{
	const char *family = family_of(page, name);

	if (!mark_listed(page, name)) {
		fprintf(stderr, "redoubt-docs: %s is no problem, or is listed twice\n", name);
		return false;
	}
	if (!page->in_table)
		buf_addstr(page->out,
			   "| Name | Severity | Family | Meaning |\n|---|---|---|---|\n");
	page->in_table = true;
	buf_addf(page->out, "| `%s` | %s | ", name, severity_of(name));
	if (family)
		buf_addf(page->out, "`%s` ", family);
	buf_addf(page->out, "| %s |\n", meaning);
	return true;
}

static bool add_line(struct page *page, const char *line)
{
	char name[64], meaning[256];

	if (sscanf(line, "- %63[a-z-]: %255[^\n]", name, meaning) == 2)
		return add_row(page, name, meaning);
	page->in_table = false;
	buf_addstr(page->out, line);
	return true;
}

static bool lists_all(const struct page *page, const char *path)
{
	bool ok = true;

	for (enum problem_kind k = PROBLEM_NONE + 1; k < PROBLEM_COUNT; k++)
		if (!page->is_listed[k]) {
			fprintf(stderr, "redoubt-docs: %s lacks %s\n", path, problem_row(k)->name);
			ok = false;
		}
	return ok;
}

bool docs_problems_page(const char *path, struct buf *out)
{
	struct page page = {.out = out};
	FILE *in = fopen(path, "r");
	char *line = NULL;
	size_t size = 0;
	bool ok = true;

	if (!in) {
		fprintf(stderr, "redoubt-docs: %s: %s\n", path, strerror(errno));
		return false;
	}
	page.empty = model_new(1);
	buf_addstr(out, "<!-- Made by `make docs`: change docs/problems.md.in or the table of "
			"problems, not this file. -->\n");
	while (ok && getline(&line, &size, in) >= 0)
		ok = add_line(&page, line);
	free(line);
	fclose(in);
	model_free(page.empty);
	return ok && lists_all(&page, path);
}
