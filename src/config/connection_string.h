/*
 * The parser for all targets: host[:port], or a connection string as applications spell it.
 *
 *   a:6379,b:6379                                        a list, also with semicolons
 *   redis://user:password@a,b/2?protocol=3               a URL with a database and options
 *   redis+sentinel://:password@a,b/mymaster/0            Harbor, Python libraries
 *   redis-sentinel://password@a,b/0#mymaster             Lettuce, Spring
 *   sentinel://:password@a;sentinel://:password@b        Celery
 *   redis://:sentinels@a?addr=b&password=secret          go-redis
 *   unix://:password@/run/redis.sock                     redis-py
 *   a,b,serviceName=mymaster,password=secret,ssl=true    StackExchange.Redis
 *
 * Only addresses, credentials and TLS are used. No error message contains a part of the string.
 */
#ifndef CONFIG_CONNECTION_STRING_H
#define CONFIG_CONNECTION_STRING_H

#include "config/target.h"

#define CONNECTION_STRING_MAX_BYTES 65536

struct connection_string {
	struct target *targets;
	size_t count, cap;
	char *sentinel_user, *sentinel_password;
	bool ignores_option; /* an unknown option may name a host or password */
};

/* True if the text can have several hosts, or options. Otherwise spaces separate nothing. */
bool connection_string_is_compound(const char *text);
/* Recognises a target with a password where something else was expected. */
bool connection_string_has_password(const char *text);
/* Returns false with the reason in err. Call connection_string_done in both cases. */
bool connection_string_parse(struct connection_string *c, const char *text, struct buf *err);
/* Reads socks5://[user:password@]host[:port]; socks5h:// is the same. */
bool connection_string_parse_proxy(struct target *t, const char *text, struct buf *err);
void connection_string_done(struct connection_string *c);

#endif
