/* Problems that a server's clients cause: a MONITOR, answers that nobody reads, connections that are never closed, a script
 * that does not end. INFO gives the signs, and only then is the server asked who it is. */
#ifndef HEALTH_CLIENTS_JUDGE_H
#define HEALTH_CLIENTS_JUDGE_H

#include "health/problem_words.h"
#include "model/clients.h"

/* Adds the node's problems of problem_kinds_clients.h. */
void clients_problems(const struct node *n, struct problems *list);
/* True if it was measured whether a MONITOR runs there. */
bool clients_monitors_known(const struct node *n);
/* Returns the problem of a server that answers BUSY. */
enum problem_kind script_problem(const struct node *n);
/* Finds the applications that may have sent the script that runs. Returns how many; 0: none is known, or too many are. */
#define SCRIPT_SENDERS_MAX 2
size_t script_senders(const struct node *n,
		      const struct application *out[static SCRIPT_SENDERS_MAX]);
/* Writes "billing at 10.0.0.7", "billing or web", or "". */
void script_senders_words(const struct node *n, char *out, size_t size);

/* The list of clients that is needed to name the cause of a problem, or of a sign of one. */
enum clients_need {
	NEEDS_NO_LIST,
	NEEDS_LIST_AGAIN, /* to see whether it goes on */
	NEEDS_LIST_NOW,
};
enum clients_need clients_need_for_monitors(const struct node *n);
enum clients_need clients_need_for_growth(const struct node *n);
enum clients_need clients_need_for_scripts(const struct node *n);
enum clients_need clients_need_for_users(const struct model *m, const struct node *n);
/* True while a second INFO would tell whether answers stay unread. */
bool clients_want_second_look(const struct node *n);

/* For problem_words.c. */
enum word clients_word(const struct speech *s, const struct problem *p, const char *word, char *out,
		       size_t size);

/* Between the files clients_*.c. */
void monitors_note(struct model *m, const struct observation *obs, struct node *n);
void leak_note_info(struct model *m, struct node *n);
void leak_note_list(struct model *m, struct node *n);
void script_note(struct model *m, const struct observation *obs, struct node *n);

#endif
