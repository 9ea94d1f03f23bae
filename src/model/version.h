/*
 * Parses and compares server versions, as reported by a server or given by an operator as an
 * upgrade target.
 */
#ifndef MODEL_VERSION_H
#define MODEL_VERSION_H

#include "model/model.h"

enum product { PRODUCT_EITHER, PRODUCT_REDIS, PRODUCT_VALKEY };

#define VERSION_ANY (-1)
struct version {
	enum product product;
	int major;        /* the major version; 0 if the version is missing or unknown */
	int minor, patch; /* VERSION_ANY if the number was omitted, as in "8" or "9.1" */
};

/* Parses a version such as "8.0.6", "9.1", "8", "valkey 9.1", "Redis-8.0" or "v7.2". */
bool version_parse(const char *text, struct version *out);
/* Parses the numbers of a version in INFO, which may have a suffix such as "-rc1". */
bool version_parse_release(const char *text, struct version *out);
/* Returns the version that the server last reported; unknown if it only emulates Redis. */
struct version version_of(const struct node *n);
/* True if the two servers differ at most in the patch number. */
bool version_is_same_release(const struct node *a, const struct node *b);
/*
 * True if `own` equals `wanted` in every part that `wanted` specifies. For example, 8.0.6 matches a
 * wanted 8.0, but 8.2.1 does not.
 */
bool version_matches(const struct version *own, const struct version *wanted);
bool version_is_run_by(const struct version *wanted, const struct node *n);
/* True if v is major.minor or later. An omitted minor number counts as 0. */
bool version_at_least(const struct version *v, int major, int minor);
/*
 * Decides whether a version number without a product means Redis or Valkey. It uses the first of:
 * - the product of a server that already runs this version;
 * - the only product that has such a release;
 * - the product that the deployment runs.
 *
 * An upgrade plan stores the result, so that its target version never changes.
 */
struct version version_resolve_product(const struct model *m, uint32_t deployment_id,
				       const struct version *wanted);

/* The buffer size for version_text. */
#define VERSION_TEXT_BYTES 36
/* Formats a version in a form that version_parse accepts: "Valkey 9.1". */
const char *version_text(const struct version *v, char out[static VERSION_TEXT_BYTES]);

#endif
