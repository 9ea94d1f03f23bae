/* Regenerates the lists in the docs and the JSON schema that mirror the program's tables. */
#include "config.h"

#include "tools/gendocs/docs.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "output/output_info.h"
#include "views/nodes/nodes_columns.h"

#define COLUMN_ROW(id, name, title, shape, help) "| `" name "` | " title " | " help " |\n"
#define REQUIRED(field, member, meaning)         " \"" field "\","
#define PROPERTY(field, member, meaning)                                                           \
	"        \"" field "\": { \"description\": \"" meaning                                     \
	"\", \"type\": [\"integer\", \"null\"], \"minimum\": 0 },\n"

static const struct list {
	const char *first, *after; /* prefixes of the first line and of the line after the list */
	const char *text;
} lists[] = {
    {"| `address` | node |", "\n", NODE_COLUMNS(COLUMN_ROW)},
    {"        \"uptime_seconds\",", "        \"hit_rate\",", "       " INFO_IN_JSON(REQUIRED) "\n"},
    {"        \"uptime_seconds\":", "        \"hit_rate\":", INFO_IN_JSON(PROPERTY)},
};

static bool starts_with(const char *line, const char *start)
{
	return strncmp(line, start, strlen(start)) == 0;
}

static const struct list *list_at(const char *line)
{
	for (size_t i = 0; i < sizeof(lists) / sizeof(lists[0]); i++)
		if (starts_with(line, lists[i].first))
			return &lists[i];
	return NULL;
}

bool docs_lists(struct buf *out)
{
	const struct list *open = NULL;
	char *line = NULL;
	size_t size = 0;

	while (getline(&line, &size, stdin) >= 0) {
		if (open && !starts_with(line, open->after))
			continue;
		open = list_at(line);
		buf_addstr(out, open ? open->text : line);
	}
	free(line);
	if (open)
		fprintf(stderr, "redoubt-docs: the list that begins with %s has no end\n",
			open->first);
	return !open;
}
