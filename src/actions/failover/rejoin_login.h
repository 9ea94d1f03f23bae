/*
 * Warns in the failover dialog if the master has no masterauth, and so could not log in to its
 * successor. The queries run only while an operator reads that dialog. Their replies tell only
 * whether a setting is empty (READS_IS_SET), so no password gets here. Valkey accepts the same names.
 */
#ifndef FAILOVER_REJOIN_LOGIN_H
#define FAILOVER_REJOIN_LOGIN_H

#include "actions/action/query.h"
#include "model/model.h"

struct action;

/* In the order of their queries. */
enum login_setting { MASTER_PASSWORD, SUCCESSOR_PASSWORD, SUCCESSOR_USER, LOGIN_SETTINGS };

enum login_value { LOGIN_UNREAD, LOGIN_UNREADABLE, LOGIN_IS_EMPTY, LOGIN_IS_SET };

struct rejoin_login {
	enum login_value values[LOGIN_SETTINGS];
	enum login_setting asked; /* by the last query */
	int64_t asked_ms;
	uint32_t successor_id; /* whose values these are */
};

/* These two implement `inquire` and `informed` of struct action_kind. */
bool rejoin_login_inquire(struct action *a, const struct model *m, int64_t now_ms,
			  struct action_query *out);
void rejoin_login_informed(struct action *a, const struct model *m, const struct query_reply *r,
			   int64_t now_ms);
/* Call after the dialog has determined its candidate. */
void rejoin_login_describe(struct action *a, const struct model *m);

#endif
