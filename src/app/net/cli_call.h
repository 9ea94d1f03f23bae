/* Describes a redis-cli call with the options of redoubt's own connection, and without its secrets. */
#ifndef NET_CLI_CALL_H
#define NET_CLI_CALL_H

#include "base/buf.h"
#include "model/model.h"

struct app;

enum cli_password {
	CLI_NO_PASSWORD,
	CLI_PASSWORD_INHERITED, /* the shell has REDISCLI_AUTH */
	CLI_PASSWORD_ASSIGNED,  /* `assignment` reads it where redoubt did */
	CLI_PASSWORD_PROMPTED,
};

struct cli_call {
	enum cli_password password;
	struct buf assignment;
	const char *client; /* "redis-cli" or "valkey-cli" */
	const char *user;   /* NULL: the default user */
	struct buf tls;     /* options, each after a blank */
	struct endpoint at;
	bool is_mapped; /* the addresses that servers announce may not be valid on this host */
};

enum cli_call_part {
	CLI_WITH_PASSWORD = 1, /* the assignment, or --askpass */
	CLI_WITH_ADDRESS = 2,
};

/* Returns false if no address is sure to lead redis-cli to n. Free `out` in either case. */
bool cli_call_of(const struct app *app, const struct model *m, const struct node *n,
		 struct cli_call *out);
/* `parts` has bits of enum cli_call_part. */
void cli_call_write(const struct cli_call *call, unsigned parts, struct buf *out);
void cli_call_free(struct cli_call *call);

#endif
