/* Assertions on the doctor's findings for a test model. */
#ifndef TESTS_FINDINGS_H
#define TESTS_FINDINGS_H

#include "analysis/doctor/doctor.h"
#include "observe.h"

static inline struct findings *examined(const struct world *w, const char *muted)
{
	static struct findings found;

	doctor_examine(w->m, only_deployment(w), w->now, muted, &found);
	return &found;
}

static inline const struct finding *found(const struct world *w, const char *id)
{
	const struct findings *all = examined(w, NULL);

	for (size_t i = 0; i < all->count; i++)
		if (strcmp(all->items[i].rule->id, id) == 0)
			return &all->items[i];
	return NULL;
}

static inline void says(const struct world *w, const char *id, const char *text)
{
	const struct finding *f = found(w, id);

	if (!f)
		fail_msg("%s is not found", id);
	assert_has(f ? f->text : "", text);
}

static inline void is_quiet(const struct world *w, const char *id)
{
	if (found(w, id))
		fail_msg("%s is found", id);
}

#endif
