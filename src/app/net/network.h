/* How each deployment is reached, from its settings: credentials, TLS and address map. */
#ifndef NET_NETWORK_H
#define NET_NETWORK_H

#include "config/options.h"
#include "io/net/tls.h"
#include "io/poll/watch.h"

/* A password from a file or a command, which redoubt can read again. The strings are borrowed from the options. */
struct password_origin {
	size_t profile;
	enum credential_kind kind;
	const char *master; /* NULL: for all nodes of that kind */
	const char *file, *command;
};

/* A password that the operator typed or exported before the start. */
struct own_password {
	char *password;
	const char *variable; /* NULL: it was typed */
	bool is_default;      /* redis-cli and valkey-cli both take it from there */
};

/* Servers that this process has started itself, for --demo. Everything is borrowed. */
struct temporary_servers {
	const struct endpoint *targets;
	size_t target_count;
	const char *data_password, *sentinel_password;
	const char *labels;    /* their names, as the text of a nodes file */
	const char *directory; /* is deleted with them */
};

struct network {
	size_t count;
	const struct settings **settings; /* by profile number; borrowed from the options */
	struct net_profile *profiles;     /* owned, with all they point to but the maps */
	struct password_origin *origins;
	size_t origin_count, origin_cap;
	struct own_password *own;
	size_t own_count, own_cap;
	const struct temporary_servers *temporary; /* borrowed; NULL: there are none */
	bool lacks_secret; /* a service has started without one: see secret_reload.h */
};

/* Reads password files, environment and certificates; asks on the terminal for --askpass. Profile 0
 * is the command line's when it names targets (or nobody does), else they are the selected deployments
 * in order. temporary: NULL, or whose passwords are used. False with one line in err. */
bool network_build(struct network *n, const struct options *o, const struct temporary_servers *temporary,
		   struct buf *err);
/* Prefers an exported one. NULL: only a file or a command has supplied that password. */
const struct own_password *network_own_password(const struct network *n, const char *password);
struct tls_options network_tls_options(const struct settings *s);
struct tls_context *network_tls(const struct net_profile *p); /* NULL without TLS */
/* Gives the model each deployment's zones, failover manager and rewrite policy. */
void network_configure_model(const struct network *n, struct model *m, bool is_dashboard);
void network_free(struct network *n);

#endif
