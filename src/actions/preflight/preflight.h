/* Decides whether the servers are ready for an action that changes roles or slots.
 *
 * Dialogs and dry runs apply these rules to the model. After the confirmation, preflight_run.h
 * applies them to replies over new connections, repeatedly until the action starts. */
#ifndef PREFLIGHT_PREFLIGHT_H
#define PREFLIGHT_PREFLIGHT_H

#include "actions/action/action.h"

#define PREFLIGHT_SERVERS_MAX 64
#define PREFLIGHT_WAIT_MS     60000

struct preflight_server {
	uint32_t id;
	const struct info_facts *info; /* NULL: the server does not answer */
	const char *login_error;       /* why a new connection fails, or NULL */
	bool refuses_login; /* the cause of login_error is the credentials, or maxclients */
	bool is_paused;
	bool is_resharding;
};

/* In order of precedence. */
enum preflight_verdict {
	PREFLIGHT_CLEAR,
	PREFLIGHT_DELAY, /* wait, but proceed at the time limit */
	PREFLIGHT_WAIT,  /* wait, and refuse at the time limit */
	PREFLIGHT_REFUSE,
};

struct preflight_result {
	enum preflight_verdict verdict;
	char reason[SENTENCE_BYTES];
	enum busy_cost cost;
	double work_done;  /* changes while the awaited save, transfer or load advances */
	char progress[48]; /* ", 58 %, 40 s left", or "" */
};

/* Returns the urgency of a prepared action; that of a failover depends on its mode. */
enum action_urgency preflight_urgency(const struct action *a, const struct model *m);
/* Lists the action's servers with what the model knows of them. Returns their number. */
size_t preflight_servers(const struct action *a, const struct model *m,
			 struct preflight_server out[static PREFLIGHT_SERVERS_MAX]);
/* Only a planned action is delayed or refused. */
void preflight_check(const struct action *a, const struct model *m,
		     const struct preflight_server *servers, size_t count,
		     struct preflight_result *out);
void preflight_check_model(const struct action *a, const struct model *m,
			   struct preflight_result *out);

#endif
