/* What the operator asks of `:set` for data nodes. It is part of an action's context. */
#ifndef SETTING_SETTING_REQUEST_H
#define SETTING_SETTING_REQUEST_H

#include <stdbool.h>
#include <stdint.h>

#define SETTING_PARTS_MAX 3

/* One number, or the hard limit, soft limit and seconds of an output buffer. yes is 1, no is 0. */
struct setting_value {
	int64_t parts[SETTING_PARTS_MAX];
};

enum setting_scope {
	SETTING_SCOPE_DEFAULT, /* the setting's own */
	SETTING_SCOPE_SERVER,
	SETTING_SCOPE_GROUP,
	SETTING_SCOPE_CLUSTER,
};

struct setting_request {
	const char *name; /* static; see data_setting.h */
	enum setting_scope scope;
	bool has_value; /* otherwise the dialog asks for it */
	struct setting_value value;
};

#endif
