#include "actions/switchover/step_down.h"

#include <stdio.h>
#include <string.h>

#include "base/text.h"

#define REPLICAOF 1 /* index of REPLICAOF among the demotion's commands */

struct endpoint step_down_parking_address(const struct endpoint *own)
{
	struct endpoint nowhere = *own;

	nowhere.port = 0;
	return nowhere;
}

void step_down_command(uint32_t node_id, const struct endpoint *to, size_t index,
		       struct action_command *out)
{
	char port[8] = "PORT"; /* for a master that is not known yet */
	const char *const args[STEP_DOWN_COMMANDS][6] = {
	    {"MULTI"},
	    {"REPLICAOF", to->host, port},
	    {"CLIENT", "KILL", "TYPE", "normal", "SKIPME", "yes"},
	    {"CLIENT", "KILL", "TYPE", "pubsub"},
	    {"EXEC"},
	};

	if (to->port != 0 || strcmp(to->host, STEP_DOWN_UNKNOWN_HOST) != 0)
		snprintf(port, sizeof(port), "%u", to->port);
	*out = (struct action_command){.node_id = node_id};
	for (; out->argc < 6 && args[index][out->argc]; out->argc++)
		snprintf(out->argv[out->argc], NAME_BYTES, "%s", args[index][out->argc]);
}

/*
 * True if the server has become a replica. Within a transaction REPLICAOF is only queued, and EXEC
 * answers with the replies of all commands. Without one REPLICAOF itself answers OK, and EXEC is an
 * error.
 */
static bool is_done(size_t index, const struct action_reply *reply)
{
	return reply->answer == ANSWER_OK && (index == STEP_DOWN_EXEC || index == REPLICAOF) &&
	       strncmp(reply->text, "OK", 2) == 0;
}

/*
 * The range of commands that each method sends. If `discards` is set, DISCARD first closes the open
 * transaction.
 */
static const struct {
	size_t first, last;
	bool discards;
} methods[] = {
    [STEP_DOWN_TRANSACTION] = {0, STEP_DOWN_EXEC, false},
    [STEP_DOWN_SEPARATE] = {REPLICAOF, STEP_DOWN_EXEC - 1, true},
    [STEP_DOWN_BARE] = {REPLICAOF, REPLICAOF, false},
};

static void begin(struct step_down *d, const struct endpoint *to)
{
	d->to = *to;
	d->next = methods[d->how].first;
	d->in_progress = true;
	d->queued = false;
	d->discards = methods[d->how].discards;
}

size_t step_down_next(struct step_down *d, uint32_t node_id, const struct endpoint *to,
		      struct action_command *out)
{
	if (!d->in_progress)
		begin(d, to);
	if (d->discards) {
		*out = (struct action_command){.node_id = node_id, .argc = 1, .argv = {"DISCARD"}};
		d->discards = false;
		return STEP_DOWN_COMMANDS;
	}
	step_down_command(node_id, &d->to, d->next, out);
	d->in_progress = d->next < methods[d->how].last;
	return d->next++;
}

enum step_down_result step_down_replied(struct step_down *d, size_t index,
					const struct action_reply *reply)
{
	bool is_last = index == methods[d->how].last;

	if (is_done(index, reply))
		return STEP_DOWN_DONE;
	if (index == REPLICAOF) {
		d->queued = reply->answer == ANSWER_OK;
		d->is_full = reply->detail == DETAIL_OUT_OF_MEMORY;
	}
	if (reply->answer != ANSWER_OK && reply->answer != ANSWER_REFUSED)
		return is_last ? STEP_DOWN_UNCONFIRMED : STEP_DOWN_PENDING;
	/*
	 * Our user may send MULTI, but not EXEC: every later command on that connection would be
	 * queued for ever.
	 */
	if (is_last && d->how == STEP_DOWN_TRANSACTION &&
	    (d->is_full || (d->queued && reply->error == ERROR_NOPERM))) {
		d->how = STEP_DOWN_SEPARATE;
		return STEP_DOWN_RETRY;
	}
	return is_last ? STEP_DOWN_REFUSED : STEP_DOWN_PENDING;
}

void step_down_text(const struct step_down *d, const struct endpoint *to, char *out, size_t size)
{
	struct action_command c;
	char args[SENTENCE_BYTES];

	out[0] = '\0';
	for (size_t i = methods[d->how].first; i <= methods[d->how].last; i++) {
		step_down_command(0, to, i, &c);
		text_append(out, size, "%s%s", out[0] ? "; " : "",
			    action_words(c.argc, c.argv, args, sizeof(args)));
	}
}
