/* Decides which password to ask the operator for, and applies the answer. */
#ifndef NET_PASSWORD_REQUEST_H
#define NET_PASSWORD_REQUEST_H

#include "app/app.h"

struct password_request {
	struct credentials *credentials;
	enum credential_kind kind;
	char title[SENTENCE_BYTES], reason[SENTENCE_BYTES];
	bool can_borrow; /* an empty answer tries the other kind's password */
};

/* Returns false if no member refuses the login. only_missing ignores a configured password that is
 * wrong, a node that has been polled before, and a login that is being retried. */
bool password_request_find(const struct app *app, uint32_t deployment_id, bool only_missing,
			   struct password_request *out);
void password_request_answer(const struct password_request *r, const char *password);

/* Lists the remembered addresses that need a password, with spaces around each. False: there are none. */
bool password_request_list_remembered(const struct app *app, struct buf *out);
/* Lets all remembered addresses of their deployments have the passwords, for this session. */
void password_request_agree(struct app *app);

#endif
