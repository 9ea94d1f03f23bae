/* Stores the settings and ACL rules that are compared between a master and its replicas. */
#ifndef DRIFT_COMPARED_H
#define DRIFT_COMPARED_H

#include "model/maintenance/node_settings.h"

/* Returns the name of the index-th setting; NULL past the end. */
const char *compared_setting_name(size_t index);
/* Copies the value of the index-th setting. Returns false if it is unknown. */
bool compared_setting(const struct compared *c, size_t index, char out[static SETTING_VALUE_BYTES]);
void compared_clear(struct compared *c);
/* Applies the reply or error to ASK_COMPARED_SETTINGS or ASK_ACL_RULES. */
void apply_compared(struct model *m, const struct observation *obs, struct node *n);

#endif
