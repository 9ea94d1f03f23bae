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
	int major;        /* 0: no version, or unknown */
	int minor, patch; /* VERSION_ANY: omitted */
};

/* Reads "8.0.6", "9.1", "8", "valkey 9.1", "Redis-8.0" or "v7.2". */
bool version_parse(const char *text, struct version *out);
/* Returns the version that the server last reported. */
struct version version_of(const struct node *n);
/* True if every part that wanted names is the same in own: 8.0 is met by 8.0.6, not by 8.2.1. */
bool version_matches(const struct version *own, const struct version *wanted);
bool version_is_run_by(const struct version *wanted, const struct node *n);
/* True if v is major.minor or later. An omitted minor number counts as 0. */
bool version_at_least(const struct version *v, int major, int minor);
/*
 * Resolves the product of a bare version number. Takes the product of a member that runs this
 * version, else the only product with such a release, else the product that the deployment runs. A
 * plan stores the result, so that its goal never changes.
 */
struct version version_resolve_product(const struct model *m, uint32_t deployment_id,
				       const struct version *wanted);

/* version_text writes "Valkey 9.1", in a form that version_parse accepts. */
#define VERSION_TEXT_BYTES 36
const char *version_text(const struct version *v, char out[static VERSION_TEXT_BYTES]);

#endif
