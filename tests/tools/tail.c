/* tail PORT REPLID OFFSET: copies a local server's replication stream to standard output, and
 * prints why it ended to standard error. Reads an optional password from $REDISCLI_AUTH. */
#include "config.h"

#include <ev.h>
#include <stdio.h>
#include <stdlib.h>

#include "features/lost_writes/tail.h"
#include "io/redis/credentials.h"

static bool on_data(const char *data, size_t len, void *owner)
{
	(void)owner;
	return fwrite(data, 1, len, stdout) == len && fflush(stdout) == 0;
}

static void on_end(const char *why, void *owner)
{
	fprintf(stderr, "%s\n", why);
	ev_break(owner, EVBREAK_ALL);
}

static uint32_t add_node(struct model *m, int64_t port)
{
	struct target_facts target = {0};
	struct observation o = {.question = ASK_TARGET, .answer = ANSWER_OK, .u.target = &target};

	if (!endpoint_set(&target.addr, "127.0.0.1", 9, port))
		return 0;
	model_apply(m, &o);
	return model_find_node(m, 0, &target.addr)->id;
}

int main(int argc, char **argv)
{
	struct ev_loop *loop = ev_default_loop(0);
	struct credentials *credentials = credentials_new();
	const struct net_profile profile = {.credentials = credentials};
	struct tail_config config = {.loop = loop,
				     .model = model_new(1),
				     .profiles = &profile,
				     .profile_count = 1,
				     .data = on_data,
				     .ended = on_end,
				     .owner = loop};
	struct tail *tail;

	if (argc != 4) {
		fprintf(stderr, "usage: tail PORT REPLID OFFSET\n");
		return 2;
	}
	if (getenv("REDISCLI_AUTH"))
		credentials_set(credentials, CREDENTIAL_DATA, NULL, getenv("REDISCLI_AUTH"));
	config.node_id = add_node((struct model *)config.model, strtoll(argv[1], NULL, 10));
	snprintf(config.replid, sizeof(config.replid), "%s", argv[2]);
	config.offset = strtoll(argv[3], NULL, 10);
	tail = tail_new(&config);
	ev_run(loop, 0);
	tail_free(tail);
	model_free((struct model *)config.model);
	credentials_free(credentials);
	return 0;
}
