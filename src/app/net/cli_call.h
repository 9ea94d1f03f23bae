/*
 * Describes a redis-cli call with the options of redoubt's own connection, and without its secrets.
 * A call takes its password from a shell variable, which the line's login fills beforehand.
 */
#ifndef NET_CLI_CALL_H
#define NET_CLI_CALL_H

#include "base/argv.h"
#include "base/buf.h"
#include "model/model.h"

struct app;

struct cli_call {
	char variable[32];   /* the shell variable with the password; "": the server needs none */
	const char *reader;  /* a shell command that prints that password; NULL: none can */
	bool hides_password; /* the shell may export a password that is not for this server */
	bool needs_password;
	const char *password;       /* borrowed; NULL: the operator must type it */
	bool is_operators;          /* the operator has typed or exported that password */
	const char *client;         /* "redis-cli" or "valkey-cli" */
	const char *user;           /* NULL: the default user */
	const struct settings *tls; /* NULL: no TLS */
	struct endpoint at;
	bool is_mapped; /* the addresses that servers announce may not be valid on this host */
};

enum cli_address {
	CLI_NO_ADDRESS, /* for --cluster */
	CLI_OWN_ADDRESS,
	CLI_LOOP_ADDRESS, /* $s has it, as cli_call_write_loop_item wrote it */
};

/* Returns false if no address is sure to lead redis-cli to n. */
bool cli_call_of(const struct app *app, const struct model *m, const struct node *n,
		 struct cli_call *out);
/* Appends the options for the user and TLS, and for the address unless --cluster takes that. */
void cli_call_add_options(const struct cli_call *call, bool with_address, struct argv_list *out);
void cli_call_write(const struct cli_call *call, enum cli_address address, struct buf *out);
void cli_call_write_loop_item(const struct cli_call *call, struct buf *out);
/* Appends the commands that fill the call's variable, unless `login` has them already. */
void cli_call_add_login(const struct cli_call *call, struct buf *login);
/* Appends the commands that read a variable from the terminal, without echo. */
void cli_add_prompt(struct buf *out, const char *prompt, const char *variable);

#endif
