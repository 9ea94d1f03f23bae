#include "model/lost_writes/keep_policy.h"

#include "model/store.h"

void model_set_keep_policy(struct model *m, enum keep_policy policy)
{
	m->keep_policy = policy;
}

enum keep_policy model_keep_policy(const struct model *m)
{
	return m->keep_policy;
}
