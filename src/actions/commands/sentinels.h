/* What the actions on Sentinels share: whom a command goes to, who of a master's set lives, and which
 * Sentinel knows them all. */
#ifndef ACTION_SENTINELS_H
#define ACTION_SENTINELS_H

#include "actions/action/action.h"

#define ROLL_MAX 64

/* Who there is, by the lists of all Sentinels that answer. Ids in order. */
struct roll {
	struct endpoint master;
	uint32_t replicas[ROLL_MAX], sentinels[ROLL_MAX]; /* alive */
	size_t replica_count, sentinel_count;
	uint32_t lost[ROLL_MAX];  /* listed, but down for everybody who lists them and for us */
	size_t lost_count;
	bool overflow;            /* more than fit */
};

void roll_call(struct roll *r, const struct model *m, const struct group *g);
uint64_t roll_fingerprint(const struct roll *r);
/* By its own lists, all of them read after since_ms: the master, every living replica and every other
 * living Sentinel, none of them down or disconnected. False with what is missing in why. */
bool roll_is_known_to(const struct roll *r, const struct model *m, const struct sentinel_view *v,
		      int64_t since_ms, char why[SENTENCE_BYTES]);

/* Escapes a master's name for SENTINEL RESET. Returns false if it does not fit. */
bool sentinel_name_pattern(const char *name, char out[MASTER_NAME_BYTES]);
/* kind->applies: a group that Sentinels watch. */
bool sentinels_watch(const struct model *m, const struct action_context *on, int64_t now_ms);
#define NODE_NAMES_BYTES WITH_ADDRESSES(1, 20) /* at least one address, and the count of the rest */
/* As many whole addresses as fit, the rest counted; "none". Returns out. */
char *node_names(const struct model *m, const uint32_t *ids, size_t count, char *out, size_t size);
/* What begins every command to all Sentinels: the group, its name as subject and confirmation, and as
 * targets all that answer. NULL and blocked when there is nobody to send to. */
const struct group *sentinels_prepare(struct action *a, const struct model *m);
/* A line for each Sentinel that is known and does not answer: what it misses. */
void sentinels_brief_missed(struct action *a, const struct model *m, const struct group *g,
			    const char *what);
/* Replies of several that were asked at once. True when all are there; the ones that refused are in
 * the dialog. Ends the action when all have refused the command. */
bool sentinels_replied(struct action *a, const struct model *m, size_t index, const struct action_reply *reply);
/* Ends an action whose only proof is the reply, if some Sentinel has not answered OK. The result is unknown unless
 * one has refused. `done` precedes the count, as in "written by". */
void sentinels_end_incomplete(struct action *a, const char *done);

#endif
