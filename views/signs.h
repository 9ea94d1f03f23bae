/* The signs, marks and colours of the screens, and what each means: the first part of the help. */
#ifndef VIEWS_SIGNS_H
#define VIEWS_SIGNS_H

#include <stddef.h>

#include "tui/theme.h"

struct sign {
	const char *heading;      /* of this one and those that follow; or NULL */
	const char *utf8, *ascii; /* as the screens draw it; ascii NULL: the same */
	enum style_role role;
	const char *meaning;
};
extern const struct sign signs[];
extern const size_t sign_count;

#endif
