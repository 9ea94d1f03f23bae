#include "io/net/replconf.h"

/* 65536 is an invalid port, so Sentinels and redoubt do not list the connection as a replica. */
#define NO_PORT "65536"

/* With "capa eof" most servers delay a full resync, so closing the connection cancels an unwanted
 * resync. */
bool replconf_send_name(struct link *l, const char *name, uint32_t tag)
{
	const char *const argv[] = {"REPLCONF", "listening-port", NO_PORT, "ip-address",
				    name,       "capa",           "eof",   "capa",
				    "psync2"};

	return link_ask_argv(l, (int)(sizeof(argv) / sizeof(*argv)), argv, tag);
}
