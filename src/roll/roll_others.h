/* Other redoubts with a rolling restart of the same deployment. Each names one of its connections after its operator and its
 * goal, and finds the others in that server's CLIENT LIST. */
#ifndef ROLL_ROLL_OTHERS_H
#define ROLL_ROLL_OTHERS_H

#include "model/census.h"
#include "model/roll_goal.h"

/* Returns the server that all of them meet at; NULL: none can be asked. */
const struct node *roll_meeting_place(const struct model *m, const struct deployment *d);
/* Writes "redoubt-roll:anna@bastion2:1766670000:0:Redis_8.0.6". */
char *roll_client_name(const struct roll_goal *g, const char *user, const char *host,
		       char out[static CLIENT_NAME_BYTES]);
/* Writes "another redoubt, anna on bastion2, follows this plan too"; "": there is none. The census has our own name once. */
char *roll_others_words(const struct client_census *census, const char *own_name,
			char out[static ROLL_OTHERS_BYTES]);

#endif
