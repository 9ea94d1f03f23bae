/*
 * Checks that no golden screen cuts a word in the middle. It knows nothing of how text is fitted: the
 * letters before a mark of truncation must not be a mere beginning of a word of another screen.
 */
#include "config.h"

#include <glob.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/buf.h"
#include "base/mem.h"
#include "base/text.h"

#define LETTERS "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ"

static bool is_letter(char c)
{
	return c != '\0' && strchr(LETTERS, c);
}

static bool is_mark(const char *at)
{
	return at[0] == '~' || text_starts_with(at, "…");
}

struct uses {
	bool is_word, starts_word;
};

/* Notes how a text uses those letters where it is not cut. Single letters are keys or units. */
static void find_uses(const char *text, const char *letters, struct uses *out)
{
	size_t length = strlen(letters);

	for (const char *at = text; !out->is_word && (at = strstr(at, letters)); at++) {
		if (at > text && is_letter(at[-1]))
			continue;
		if (is_letter(at[length]))
			out->starts_word = true;
		else if (!is_mark(at + length))
			out->is_word = length > 1 || letters[0] == 'a';
	}
}

static bool is_fragment(const char *letters, char *const *texts, size_t count)
{
	struct uses uses = {false, false};

	for (size_t i = 0; i < count && !uses.is_word; i++)
		find_uses(texts[i], letters, &uses);
	return uses.starts_word && !uses.is_word;
}

/* True for a word of a sentence, unlike a part of an address or the unit of a number. */
static bool stands_alone(const char *text, const char *word, size_t length)
{
	if (word - text < 2 || word[-1] != ' ')
		return false;
	return length > 1 || word[-2] < '0' || word[-2] > '9';
}

/* Returns the number of cut words in the texts, and appends a line for each to `out`. */
static size_t find_cuts(char *const *names, char *const *texts, size_t count, struct buf *out)
{
	size_t found = 0;
	char letters[64];

	for (size_t i = 0; i < count; i++)
		for (const char *at = texts[i]; *(at += strcspn(at, LETTERS));) {
			const char *word = at;
			size_t length = strspn(word, LETTERS);

			at += length;
			if (!is_mark(at) || !stands_alone(texts[i], word, length))
				continue;
			text_format(letters, sizeof(letters), "%.*s", (int)length, word);
			if (!is_fragment(letters, texts, count))
				continue;
			buf_addf(out, "not ok - %s: a word is cut after \"%s\"\n", names[i],
				 letters);
			found++;
		}
	return found;
}

static char *read_screen(const char *path)
{
	FILE *f = fopen(path, "re");
	char *text = NULL;
	size_t size = 0;

	if (!f || getdelim(&text, &size, '\0', f) < 0) {
		perror(path);
		exit(1);
	}
	fclose(f);
	return text;
}

static bool notices_planted_cut(void)
{
	static char cut[] = "3 keys, mast… and 3 keys… for 2 s…", whole[] = "3 keys, master";
	char *texts[] = {cut, whole};
	struct buf out = BUF_INIT;
	size_t found = find_cuts(texts, texts, 2, &out);

	buf_free(&out);
	return found == 1;
}

int main(void)
{
	const char *source = getenv("REDOUBT_SRCDIR");
	struct buf pattern = BUF_INIT, out = BUF_INIT;
	glob_t files;

	buf_addf(&pattern, "%s/tests/golden/expected/*.txt", source ? source : ".");
	if (!notices_planted_cut() || glob(buf_str(&pattern), 0, NULL, &files) != 0) {
		puts("not ok - the planted cut was not noticed, or there are no screens");
		buf_free(&pattern);
		return 1;
	}
	char **texts = mem_alloc(files.gl_pathc * sizeof(*texts));

	for (size_t i = 0; i < files.gl_pathc; i++)
		texts[i] = read_screen(files.gl_pathv[i]);
	size_t found = find_cuts(files.gl_pathv, texts, files.gl_pathc, &out);

	printf("%s# %zu screens, %zu cut words\n", buf_str(&out), files.gl_pathc, found);
	for (size_t i = 0; i < files.gl_pathc; i++)
		free(texts[i]);
	free(texts);
	globfree(&files);
	buf_free(&pattern);
	buf_free(&out);
	return found > 0;
}
