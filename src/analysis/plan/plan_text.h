/* Formats the steps and holds of a recovery plan (plan.h). */
#ifndef PLAN_PLAN_TEXT_H
#define PLAN_PLAN_TEXT_H

#include "base/buf.h"
#include "analysis/health/problem_format.h"
#include "analysis/plan/plan.h"
#include "model/plan/answer.h"

#define PLAN_ANSWERS_MAX 3

/* A text that does not apply is "". */
struct plan_text {
	char text[SENTENCE_BYTES];  /* "start 6380 as a replica of 6381", "do not start 6380 yet" */
	char brief[SENTENCE_BYTES]; /* a short form of `text` */
	const char *alternative;    /* follows `brief` if there is room; or NULL */
	char line[SENTENCE_BYTES];  /* with a short reason, for the status line */
	char reason[SENTENCE_BYTES]; /* "only its file has the data" */
	char loss[SENTENCE_BYTES];   /* the data that the step discards */
	char after[64];              /* "after steps 2, 3" */
	const char *question;        /* what only the operator can know */
	size_t answer_count;
	struct {
		enum operator_answer answer;
		char consequence[SENTENCE_BYTES]; /* "if it is gone: continue with 6381, and ..." */
	} answers[PLAN_ANSWERS_MAX];
};

void plan_describe(const struct format_ctx *s, const struct plan_step *step, struct plan_text *out);
/* Omits `after`, and the loss and answers, which compare the copies of all servers. */
void plan_outline(const struct format_ctx *s, const struct plan_step *step, struct plan_text *out);
/* True if the step's text only tells the operator to wait. */
bool plan_step_waits(const struct model *m, const struct plan_step *step);
/* True if the form has instructions for a host, or a question that only the operator can answer. */
bool plan_form_is_on_host(enum plan_form form);
/* Returns the first answer that the form offers, or ANSWER_NONE. */
enum operator_answer plan_form_answer(enum plan_form form);
/* True if the form asks whether two masters belong together: `same` or `separate`. */
bool plan_form_asks_relation(enum plan_form form);
/* True if the operator must keep a server's files before the step starts it (kept_files.h). */
bool plan_step_keeps_files(const struct plan_step *step);
/* True if the step attaches a stale replica (stale_replica.h), so that :replicate opens it. */
bool plan_attaches_stale_replica(const struct model *m, const struct plan_step *step);
/* Returns the target that all servers of the step have, or NULL. */
const struct node *plan_target(const struct model *m, const struct plan_step *step);
/*
 * Returns the name of the action whose dialog carries out the step on step->about: an action kind,
 * ADVICE_MENU or ADVICE_GIVE_BACK. Returns NULL if there is none, or if the dialog would refuse.
 */
const char *plan_action(const struct model *m, const struct plan_step *step, int64_t now_ms);
/* Lists the actions to try for the first server, possible or not. Returns NULL after the last. */
const char *plan_action_at(const struct model *m, const struct plan_step *step, size_t index);

#endif
