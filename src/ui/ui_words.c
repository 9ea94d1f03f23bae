#include "ui/ui_words.h"

#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "analysis/remedy/cli_name.h"
#include "analysis/remedy/remedy.h"
#include "base/mem.h"
#include "base/text.h"
#include "ui/ui_offer.h"
#include "ui/ui_private.h"

#define TYPED_LEAST 3 /* fewer letters would find most commands */
#define SEPARATORS  " -"

/* True if a word of `text`, which may be NULL, starts with the typed one. */
static bool has_word(const char *text, const char *word, size_t len)
{
	for (; text && *(text += strspn(text, SEPARATORS)) != '\0';
	     text += strcspn(text, SEPARATORS))
		if (strncasecmp(text, word, len) == 0)
			return true;
	return false;
}

static bool matches(const struct remedy *r, const char *typed)
{
	size_t letters = 0;

	if (!r->name || r->needs_name)
		return false;
	for (size_t len; *(typed += strspn(typed, SEPARATORS)) != '\0'; typed += len) {
		len = strcspn(typed, SEPARATORS);
		if (has_word(r->name, typed, len) || has_word(r->words, typed, len))
			letters += len;
		else if (!text_is(typed, len, "cluster")) /* as in "--cluster reshard" */
			return false;
	}
	return letters >= TYPED_LEAST;
}

void ui_words_search(const char *typed, struct line_candidates *out)
{
	static char client[16]; /* the candidates keep the pointer */

	text_format(client, sizeof(client), "(%s)", cli_name());
	for (enum remedy_id id = 1; id < REMEDY_COUNT; id++) {
		const struct remedy *r = remedy_row(id);
		const struct line_detail detail = {.argument = client, .help = r->title};

		if (matches(r, typed))
			line_candidates_search(out, r->name, &detail, "");
	}
}

/* A command's own name finds only that command. */
static size_t find(const char *words, enum remedy_id out[static REMEDY_COUNT])
{
	size_t count = 0;

	out[0] = remedy_named(words);
	if (out[0] != REMEDY_NONE && !remedy_row(out[0])->needs_name)
		return 1;
	for (enum remedy_id id = 1; id < REMEDY_COUNT; id++)
		if (matches(remedy_row(id), words))
			out[count++] = id;
	return count;
}

bool ui_words_open(struct ui *ui, const char *line)
{
	enum remedy_id ids[REMEDY_COUNT];
	char first[PROMPT_BYTES];
	size_t count = find(line, ids);

	/* The other words may be arguments. */
	text_format(first, sizeof(first), "%.*s", (int)strcspn(line, " "), line);
	count = count > 0 ? count : find(first, ids);
	if (count == 0)
		return false;
	struct remedy_choice *choices = mem_alloc(count * sizeof(*choices));

	for (size_t i = 0; i < count; i++)
		choices[i].id = ids[i];
	if (!ui_show_or_offer(ui, "redoubt does not do this itself", choices, count))
		app_notice(ui->app, HEALTH_UNKNOWN, "%s (%s) fits no server of this deployment now",
			   remedy_row(ids[0])->name, remedy_row(ids[0])->title);
	free(choices);
	return true;
}
