/* Who stands alone with what, between the cells of that and the verdict on all of them. */
#ifndef EPISODES_AGREEMENT_PRIVATE_H
#define EPISODES_AGREEMENT_PRIVATE_H

#include "episodes/agreement.h"

/* False: it has not said. */
bool agreement_cell_text(const struct model *m, const struct group *g,
			 const struct sentinel_view *v, enum agreement_field which, char *out,
			 size_t size);
/* As a switch explains it, if there is one. */
bool agreement_is_passing(const struct sentinel_view *v, enum agreement_field f, bool switching,
			  int64_t now_ms);
int64_t agreement_dissent_since(const struct model *m, const struct sentinel_view *v,
				enum agreement_field f);
/* In what binds, and it answers. */
bool agreement_stands_alone(const struct model *m, const struct sentinel_view *v,
			    enum agreement_field f);

#endif
