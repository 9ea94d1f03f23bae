/*
 * Describes a call of redis-cli, and joins such calls into one line for bash or zsh. A line has no
 * password: it uses the variable from which redoubt took that server's, or else hides what the
 * shell exports, and prompts once for each password that it needs.
 */
#ifndef OUTPUT_CLI_LINE_H
#define OUTPUT_CLI_LINE_H

#include "base/argv.h"
#include "base/buf.h"
#include "base/endpoint.h"

struct cli_call {
	const char *client;         /* "redis-cli" or "valkey-cli" */
	const char *user;           /* NULL: the default user */
	const struct settings *tls; /* NULL: no TLS */
	struct endpoint at;
	const char *tls_name; /* for --sni: the name that redoubt verifies; borrowed, or NULL */
	bool is_mapped; /* the addresses that servers announce may not be valid on this host */
	bool needs_password;
	const char *password; /* borrowed; NULL: the operator must type it */
	bool is_operators;    /* the operator has typed or exported that password */
	const char *variable; /* that exports it; NULL: none */
	bool is_default;      /* every client would take it from the operator's environment */
};

/* Appends the options for the user and TLS, and for the address unless --cluster takes that. */
void cli_call_add_options(const struct cli_call *call, bool with_address, struct argv_list *out);

/* Start with zeroes, and set `text`. */
struct cli_line {
	struct buf *text;
	struct cli_call *logins; /* the first call with each password */
	size_t login_count, login_cap;
	size_t call_count, options_at;
	const char *secret; /* a prompt for a further value, which is then in $p; or NULL */
};

/* Appends the call, to which the caller adds its command. */
void cli_line_add_call(struct cli_line *l, const struct cli_call *call, bool with_address);
/* Adds what gets the passwords, and frees all but the text. */
void cli_line_end(struct cli_line *l);

#endif
