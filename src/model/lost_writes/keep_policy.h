/* When redoubt may read replication streams, to keep an old master's writes. A reader counts as a
 * replica at the server, so the default is to read only on an operator's confirmation. */
#ifndef LOST_WRITES_KEEP_POLICY_H
#define LOST_WRITES_KEEP_POLICY_H

enum keep_policy {
	KEEP_ASK,    /* inside a confirmed action, or on :keep-writes */
	KEEP_ALWAYS, /* also by itself, at any sign of a failover */
	KEEP_NEVER,
};

struct model;

/* The plan and the dialogs offer streams only under KEEP_ASK. A new model has KEEP_ALWAYS. */
void model_set_keep_policy(struct model *m, enum keep_policy policy);
enum keep_policy model_keep_policy(const struct model *m);

#endif
