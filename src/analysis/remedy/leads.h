/*
 * Decides what Enter on a step of the plan or a fact leads to.
 * A problem's row has its remedies; lead_tables.h has those of each form of step and each fact.
 */
#ifndef REMEDY_LEADS_H
#define REMEDY_LEADS_H

#include "analysis/action/action_target.h"
#include "analysis/facts/server_facts.h"
#include "analysis/plan/plan.h"
#include "analysis/remedy/remedy.h"

enum step_lead {
	LEAD_TO_ACTION,   /* the dialog of the step's action, which may name an obstacle */
	LEAD_TO_HOST,     /* instructions for the servers' hosts, with the step's question */
	LEAD_TO_EARLIER,  /* another step must come first */
	LEAD_TO_REMEDIES, /* see leads_of_step */
};

/* Sets *action to the action's name for LEAD_TO_ACTION, and else to NULL. */
enum step_lead step_lead_of(const struct model *m, const struct plan_step *step, int64_t now_ms,
			    const char **action);

#define LEADS_MAX 9

/* Remedies that apply now, the most useful first. */
struct leads {
	struct remedy_choice items[LEADS_MAX];
	size_t count;
};

/* These append to `out`, without repeating a remedy. */
void leads_add(const struct model *m, const struct remedy_choice *choice, struct leads *out);
/* `row` ends with REMEDY_NONE. If `out` remains empty, it gets the place of the log. */
void leads_of_row(const struct model *m, const enum remedy_id *row, const struct problem *about,
		  struct leads *out);
void leads_of_problem(const struct model *m, const struct problem *p, int64_t now_ms,
		      struct leads *out);
void leads_of_step(const struct model *m, const struct plan_step *step, int64_t now_ms,
		   struct leads *out);
void leads_of_fact(const struct model *m, const struct server_fact *f, struct leads *out);
/* Adds the denial of the command that `aim` blames, if its user is known. */
void leads_of_aim(const struct model *m, const struct problem *about,
		  const struct action_target *aim, struct leads *out);

#define ACL_RULE_BYTES (COMMAND_NAME_BYTES + 1)
/* Writes a rule such as "-keys" or "+client|list". False: the name is invalid in an ACL. */
bool acl_rule_of(char sign, const char *command, char out[static ACL_RULE_BYTES]);
/* False for a name that may have been escaped or cut, because ACL SETUSER creates unknown users. */
bool acl_user_is_exact(const char *user);

/* A row of lead_tables.h: values of enum remedy_id, which end with REMEDY_NONE. */
const enum remedy_id *form_remedies(enum plan_form form);

#endif
