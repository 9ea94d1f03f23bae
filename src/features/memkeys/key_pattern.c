#include "features/memkeys/key_pattern.h"

#include "base/number.h"
#include "base/text.h"

#define UUID_BYTES      36
#define SEPARATORS_MAX  16 /* in a row */
#define READABLE_LEAST  6  /* letters and digits in a row that random bytes rarely have */
#define PREFIX_LEAST    3  /* the same, at the start of a binary name */
#define NUMBERED_DIGITS 3  /* "user123" has an id, "ec2" and "base64" have none */

static bool is_letter(char c)
{
	return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z');
}

static bool is_alphanumeric(char c)
{
	return is_letter(c) || is_digit(c);
}

static bool is_hex(char c)
{
	return is_digit(c) || (c >= 'a' && c <= 'f') || (c >= 'A' && c <= 'F');
}

static bool is_word_byte(char c)
{
	return is_alphanumeric(c) || (unsigned char)c >= 0x80;
}

static size_t run_length(struct span s, bool (*fits)(char c))
{
	size_t len = 0;

	while (len < s.len && fits(s.at[len]))
		len++;
	return len;
}

static struct span after(struct span s, size_t len)
{
	return (struct span){s.at + len, s.len - len};
}

size_t key_pattern_separators(struct span text)
{
	size_t len = 0;

	while (len < text.len && len < SEPARATORS_MAX && !is_word_byte(text.at[len]))
		len++;
	return len;
}

/* --- ids -------------------------------------------------------------------------------------- */

static bool starts_with_uuid(struct span s)
{
	if (s.len < UUID_BYTES || s.at[8] != '-')
		return false;
	for (size_t i = 0; i < UUID_BYTES; i++)
		if (i == 8 || i == 13 || i == 18 || i == 23 ? s.at[i] != '-' : !is_hex(s.at[i]))
			return false;
	return true;
}

/* Words that this misses, such as users' names, are folded by prefix_tree.c when they abound. */
static bool is_id(struct span word)
{
	size_t digits = 0, digit_runs = 0;

	for (size_t i = 0; i < word.len; i++) {
		digits += is_digit(word.at[i]);
		digit_runs += is_digit(word.at[i]) && (i == 0 || !is_digit(word.at[i - 1]));
	}
	if (digits > 0 && digits == word.len)
		return true;
	if (word.len >= 8 && (digit_runs >= 2 || run_length(word, is_hex) == word.len))
		return true;
	return word.len >= 20 && digits > 0;
}

/* Returns the length of the id at the start, or 0. A date or an IP address is one id. */
static size_t id_length(struct span s)
{
	size_t len = 0;

	for (size_t next = 0; next < s.len; next = len + 1) {
		struct span word = after(s, next);

		word.len = starts_with_uuid(word) ? UUID_BYTES : run_length(word, is_word_byte);
		if (word.len != UUID_BYTES && !is_id(word))
			break;
		len = next + word.len;
		if (len == s.len || (s.at[len] != '-' && s.at[len] != '.'))
			break;
	}
	return len;
}

/* Returns the letters of a word such as "user123", or 0. */
static size_t numbered_stem(struct span word)
{
	size_t stem = run_length(word, is_letter);
	size_t digits = run_length(after(word, stem), is_digit);

	if (stem + digits < word.len || digits < NUMBERED_DIGITS)
		return 0;
	return run_length(word, is_hex) == word.len ? 0 : stem;
}

/* --- binary names ----------------------------------------------------------------------------- */

static size_t text_length(struct span name)
{
	size_t len = 0;

	while (len < name.len) {
		unsigned char byte = (unsigned char)name.at[len];
		char character[5] = "";
		const char *next = character;

		if (byte >= ' ' && byte < 0x7f) {
			len++;
			continue;
		}
		memcpy(character, name.at + len, name.len - len < 4 ? name.len - len : 4);
		uint32_t code = text_next(&next);

		if (byte < 0x80 || code == 0xfffd)
			break;
		len += (size_t)(next - character);
	}
	return len;
}

/* Returns where a binary id starts, or the name's length. Java puts its text behind binary bytes. */
static size_t readable_length(struct span name)
{
	size_t len = text_length(name);

	for (size_t i = len, run = 0; i < name.len; i++) {
		run = is_alphanumeric(name.at[i]) ? run + 1 : 0;
		if (run == READABLE_LEAST)
			return name.len;
	}
	if (len == name.len)
		return len;
	if (run_length(name, is_alphanumeric) < PREFIX_LEAST)
		return 0;
	const char *colon = NULL;

	for (size_t i = 1; i < len; i++)
		if (name.at[i] == ':' || (!colon && !is_word_byte(name.at[i])))
			colon = name.at + i;
	return colon ? (size_t)(colon - name.at) : 0;
}

/* --- segments --------------------------------------------------------------------------------- */

static struct segment id_segment(struct span text, size_t fixed)
{
	bool is_cut = text.len > SEGMENT_BYTES;

	return (struct segment){.text = {text.at, is_cut ? SEGMENT_BYTES : text.len},
				.fixed = fixed,
				.is_id = true,
				.is_cut = is_cut};
}

static struct segment take_segment(struct span *rest)
{
	size_t separators = key_pattern_separators(*rest);
	struct span word = after(*rest, separators);
	size_t id = id_length(word);

	word.len = id > 0 ? id : run_length(word, is_word_byte);
	const struct span text = {rest->at, separators + word.len};
	size_t stem = id > 0 ? 0 : numbered_stem(word);

	*rest = after(*rest, text.len);
	if (id > 0 || text.len > SEGMENT_BYTES)
		return id_segment(text, separators);
	if (stem > 0)
		return id_segment(text, separators + stem);
	return (struct segment){.text = text, .fixed = text.len};
}

size_t key_pattern_split(struct span name, struct segment out[static SEGMENTS_MAX])
{
	struct span readable = {name.at, readable_length(name)};
	size_t count = 0;

	while (readable.len > 0 && count < SEGMENTS_MAX - 1)
		out[count++] = take_segment(&readable);
	const struct span rest = after(name, (size_t)(readable.at - name.at));

	if (rest.len > 0)
		out[count++] = id_segment(rest, rest.at > name.at && !is_word_byte(rest.at[0]));
	if (count == 0)
		out[count++] = (struct segment){.text = name};
	return count;
}
