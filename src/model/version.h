/* The version of a server: as it reports it, or as an operator names the one to go to. */
#ifndef MODEL_VERSION_H
#define MODEL_VERSION_H

#include "model/model.h"

enum product { PRODUCT_EITHER, PRODUCT_REDIS, PRODUCT_VALKEY };

#define VERSION_ANY (-1)
struct version {
	enum product product;
	int major;        /* 0: no version, or one that is not known */
	int minor, patch; /* VERSION_ANY: left out */
};

/* Reads "8.0.6", "9.1", "8", "valkey 9.1", "Redis-8.0" or "v7.2". */
bool version_parse(const char *text, struct version *out);
/* Returns what the server reported last. */
struct version version_of(const struct node *n);
/* True if every part that wanted names is the same in own: 8.0 is met by 8.0.6, not by 8.2.1. */
bool version_meets(const struct version *own, const struct version *wanted);
bool version_is_run_by(const struct version *wanted, const struct node *n);
/* True from that release on. A minor number that was left out counts as 0. */
bool version_from(const struct version *v, int major, int minor);
/* Fills in the product of a bare number: that of a member which runs this number, else the only one that has such a
 * release, else the one that the deployment runs. A plan stores the result, so that its goal never changes. */
struct version version_settle(const struct model *m, uint32_t deployment_id,
			      const struct version *wanted);

/* Writes "Valkey 9.1", which version_parse reads again. */
#define VERSION_TEXT_BYTES 36
const char *version_text(const struct version *v, char out[static VERSION_TEXT_BYTES]);

#endif
