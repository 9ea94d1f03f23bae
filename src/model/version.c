#include "model/version.h"

#include <string.h>
#include <strings.h>

#include "base/number.h"
#include "base/text.h"

#define PART_MAX 999

static const char *const product_names[] = {
    [PRODUCT_EITHER] = "", [PRODUCT_REDIS] = "Redis", [PRODUCT_VALKEY] = "Valkey"};

static enum product parse_product(const char **text)
{
	for (enum product p = PRODUCT_REDIS; p <= PRODUCT_VALKEY; p++) {
		size_t len = strlen(product_names[p]);

		if (strncasecmp(*text, product_names[p], len) == 0) {
			*text += len + strspn(*text + len, " -:=");
			return p;
		}
	}
	return PRODUCT_EITHER;
}

/* Parses up to three dot-separated numbers. Returns the rest of the text, or NULL if a number is
 * missing. */
static const char *parse_numbers(const char *text, struct version *out)
{
	int *const parts[] = {&out->major, &out->minor, &out->patch};

	out->minor = out->patch = VERSION_ANY;
	for (size_t i = 0;; i++) {
		size_t len = strspn(text, "0123456789");
		int64_t value;

		if (!number_parse(text, len, i == 0, PART_MAX, &value))
			return NULL;
		*parts[i] = (int)value;
		if (i == 2 || text[len] != '.')
			return text + len;
		text += len + 1;
	}
}

bool version_parse(const char *text, struct version *out)
{
	struct version v = {0};

	*out = v;
	text += strspn(text, " ");
	v.product = parse_product(&text);
	text = parse_numbers(text + (*text == 'v'), &v);
	if (!text || text[strspn(text, " ")] != '\0')
		return false;
	*out = v;
	return true;
}

bool version_parse_release(const char *text, struct version *out)
{
	*out = (struct version){0};
	return parse_numbers(text, out) != NULL;
}

struct version version_of(const struct node *n)
{
	struct version v = {.product = n->info.valkey ? PRODUCT_VALKEY : PRODUCT_REDIS};

	if (n->info_at_ms == 0 || program_counts_records(n->info.program) ||
	    !parse_numbers(n->info.version, &v))
		return (struct version){0};
	return v;
}

bool version_matches(const struct version *own, const struct version *wanted)
{
	if (wanted->product != PRODUCT_EITHER && wanted->product != own->product)
		return false;
	return own->major != 0 && own->major == wanted->major &&
	       (wanted->minor == VERSION_ANY || wanted->minor == own->minor) &&
	       (wanted->patch == VERSION_ANY || wanted->patch == own->patch);
}

bool version_is_run_by(const struct version *wanted, const struct node *n)
{
	const struct version own = version_of(n);

	return version_matches(&own, wanted);
}

bool version_at_least(const struct version *v, int major, int minor)
{
	return v->major > major || (v->major == major && (minor == 0 || v->minor >= minor));
}

/* Valkey began at 7.2 and went on with 8.0, 8.1 and 9.0. Redis has 7.4, 8.0 and 8.2, but no 8.1. */
static enum product only_product_with(const struct version *v)
{
	if (v->major >= 9 || (v->major == 8 && v->minor == 1))
		return PRODUCT_VALKEY;
	if (v->major >= 7 && (v->minor == VERSION_ANY || v->minor == (v->major == 7 ? 2 : 0)))
		return PRODUCT_EITHER;
	return PRODUCT_REDIS;
}

struct version version_resolve_product(const struct model *m, uint32_t deployment_id,
				       const struct version *wanted)
{
	struct version v = *wanted;
	enum product in_use = PRODUCT_REDIS;

	if (v.major == 0 || v.product != PRODUCT_EITHER)
		return v;
	FOR_EACH_NODE(n, m, deployment_id) {
		if (version_is_run_by(&v, n)) {
			v.product = version_of(n).product;
			return v;
		}
		if (n->info.valkey)
			in_use = PRODUCT_VALKEY;
	}
	v.product = only_product_with(&v) != PRODUCT_EITHER ? only_product_with(&v) : in_use;
	return v;
}

const char *version_text(const struct version *v, char out[static VERSION_TEXT_BYTES])
{
	const char *name = product_names[v->product], *blank = name[0] ? " " : "";

	if (v->major == 0)
		text_format(out, VERSION_TEXT_BYTES, "?");
	else if (v->minor == VERSION_ANY)
		text_format(out, VERSION_TEXT_BYTES, "%s%s%d", name, blank, v->major);
	else if (v->patch == VERSION_ANY)
		text_format(out, VERSION_TEXT_BYTES, "%s%s%d.%d", name, blank, v->major, v->minor);
	else
		text_format(out, VERSION_TEXT_BYTES, "%s%s%d.%d.%d", name, blank, v->major,
			    v->minor, v->patch);
	return out;
}

bool version_is_same_release(const struct node *a, const struct node *b)
{
	struct version release = version_of(a);

	release.patch = VERSION_ANY;
	return version_is_run_by(&release, b);
}
