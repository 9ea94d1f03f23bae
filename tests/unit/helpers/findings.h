/* Assertions on the doctor's findings for a test model. */
#ifndef TESTS_FINDINGS_H
#define TESTS_FINDINGS_H

#include "features/doctor/findings.h"
#include "observe.h"

static inline struct findings *run_doctor(const struct world *w, const char *muted)
{
	static struct findings found;

	doctor_examine(w->m, only_deployment(w), w->now, muted, &found);
	return &found;
}

static inline const struct finding *find_finding(const struct world *w, const char *id)
{
	const struct findings *all = run_doctor(w, NULL);

	for (size_t i = 0; i < all->count; i++)
		if (strcmp(all->items[i].rule->id, id) == 0)
			return &all->items[i];
	return NULL;
}

static inline void assert_finding(const struct world *w, const char *id, const char *text)
{
	const struct finding *f = find_finding(w, id);

	if (!f)
		fail_msg("%s is not found", id);
	assert_has(f ? f->text : "", text);
}

static inline void assert_no_finding(const struct world *w, const char *id)
{
	if (find_finding(w, id))
		fail_msg("%s is found", id);
}

#endif
