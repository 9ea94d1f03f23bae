/*
 * Checks advice before it is given: would the action that it names be accepted now? Actions belong
 * to a later tier, so the program registers their dry run (actions/action/dry_run.h) at its start.
 *
 * Templates write [{can repair}type :repair|other advice]. The dry run calls the action's own
 * `prepare`, and adds predicted errors and known NOPERM replies; app_advice.c adds read-only
 * mode and running actions. A refused action is not advised. An action that only this session
 * cannot run is advised without its key.
 */
#ifndef HEALTH_ADVICE_CHECK_H
#define HEALTH_ADVICE_CHECK_H

#include "analysis/health/problem.h"

/* Besides the names of actions: the menu's entry for the problem, and two composite dialogs. */
#define ADVICE_MENU      "actions"
#define ADVICE_DRAIN     "drain"
#define ADVICE_GIVE_BACK "give-back"

enum advice_result {
	ADVICE_ACCEPTED,
	ADVICE_NOT_HERE, /* the step is right, but this session is read-only or lacks a permission */
	ADVICE_REFUSED, /* the dialog would be blocked or predicts an error, or the view is partial */
};

struct plan_step;

struct advice_query {
	const struct model *m;
	const char *action;           /* as typed after `:` */
	const struct problem *about;  /* selects the deployment, the group and the node */
	const struct plan_step *step; /* chooses the servers instead; or NULL */
	int64_t now_ms;
	char *reason; /* only for advice_check_preflight */
};

typedef enum advice_result advice_checker(const struct advice_query *q, void *owner);

/* Sets the checker for all models of the process. NULL accepts all advice. */
void advice_set_checker(advice_checker *checker, void *owner);
enum advice_result advice_check(const struct model *m, const char *action,
				const struct problem *about, int64_t now_ms);
/* Runs only the checks of the action. */
enum advice_result advice_check_query(const struct advice_query *q);
/* True if advice may name the action's key or command. */
bool advice_is_accepted(const struct model *m, const char *action, const struct problem *about,
			int64_t now_ms);
/* Applies the preflight to a switchover to `replica`. Writes why it would be refused or would
 * wait, or "". */
enum advice_result advice_check_preflight(const struct model *m, const struct node *replica,
					  int64_t now_ms, char reason[static SENTENCE_BYTES]);

#endif
