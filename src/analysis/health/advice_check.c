#include "analysis/health/advice_check.h"

#include <string.h>

#include "analysis/reach/partial_view.h"

static struct {
	advice_checker *check;
	void *owner;
	bool is_running; /* a dry run may format problems, and discards that text */
} registered;

void advice_set_checker(advice_checker *checker, void *owner)
{
	registered.check = checker;
	registered.owner = owner;
}

static bool changes_master(const char *action, const struct problem *about)
{
	return strcmp(action, "failover") == 0 || strcmp(action, "repoint") == 0 ||
	       (strcmp(action, ADVICE_MENU) == 0 &&
		problem_row(about->kind)->alert == ALERT_DATA_LOSS);
}

enum advice_result advice_check_query(const struct advice_query *q)
{
	enum advice_result result;

	if (!q->m || !registered.check || registered.is_running)
		return ADVICE_ACCEPTED;
	registered.is_running = true;
	result = registered.check(q, registered.owner);
	registered.is_running = false;
	return result;
}

enum advice_result advice_check(const struct model *m, const char *action,
				const struct problem *about, int64_t now_ms)
{
	const struct advice_query q = {.m = m, .action = action, .about = about, .now_ms = now_ms};

	if (m && changes_master(action, about) &&
	    view_is_partial(m, model_deployment(m, about->deployment_id),
			    model_group(m, about->group_id)))
		return ADVICE_REFUSED;
	return advice_check_query(&q);
}

enum advice_result advice_check_preflight(const struct model *m, const struct node *replica,
					  int64_t now_ms, char reason[static SENTENCE_BYTES])
{
	const struct problem about = {.deployment_id = replica->deployment_id,
				      .group_id = replica->group_id,
				      .node_id = replica->id};

	reason[0] = '\0';
	return advice_check_query(&(struct advice_query){
	    .m = m, .action = "failover", .about = &about, .now_ms = now_ms, .reason = reason});
}

bool advice_is_accepted(const struct model *m, const char *action, const struct problem *about,
			int64_t now_ms)
{
	return advice_check(m, action, about, now_ms) == ADVICE_ACCEPTED;
}
