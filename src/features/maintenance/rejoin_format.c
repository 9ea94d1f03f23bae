/* Describes what a restarted node is still waiting for. */
#include "features/maintenance/rejoin.h"

#include "base/text.h"
#include "base/units.h"
#include "model/replication/full_resync.h"
#include "model/replication/rdb_version.h"
#include "analysis/state/server_state.h"

#define FORMAT_OUT(...) text_format(w->out, REJOIN_TEXT_BYTES, __VA_ARGS__)

struct format_ctx {
	const struct model *m;
	const struct node *n, *other;
	const char *addr; /* address of `other` */
	const char *group_name;
	bool unproved, stuck;
	char *out;
};

const char *rejoin_wait_name(enum rejoin_wait wait)
{
#define X(id, name) name,
	static const char *const names[] = {REJOIN_WAITS_FOR(X)};
#undef X
	return names[wait];
}

static void format_phase(const struct format_ctx *w, const char *does)
{
	char progress[PHASE_TEXT_BYTES];
	node_phase_text(w->m, w->n, progress);
	FORMAT_OUT("%s%s%s", does, progress[0] ? ", " : "", progress);
}

static void format_link(const struct format_ctx *w)
{
	char fault[REPLICATION_FAULT_BYTES];
	int64_t since_ms;
	if (full_resync_failures(w->n) > 0 &&
	    replication_fault_text(w->m, w->n, model_now_ms(w->m), fault, &since_ms))
		FORMAT_OUT("is not in sync: %s", fault);
	else if (full_resync_is_running(w->m, w->n))
		format_phase(w, server_is_loading(w->n) ? "loads its master's data"
							: "copies its master's data");
	else
		FORMAT_OUT("has no link to its master yet");
}

/* Uses the replica's own offset, because after a partial resync the master lists offset 0 until the
 * first acknowledgement. */
static void format_offset(const struct format_ctx *w)
{
	char size[UNITS_BYTES];
	int64_t own = w->n->info.slave_repl_offset,
		theirs = w->other ? w->other->info.master_repl_offset : 0;
	int64_t bytes = own >= 0 && theirs > own ? theirs - own : 0;
	if (w->unproved || bytes <= 0)
		FORMAT_OUT("has not shown yet that it has all writes");
	else
		FORMAT_OUT("catching up, lag %s", units_bytes(bytes, size));
}

static void format_upgrade(const struct format_ctx *w)
{
	char own[SERVER_TEXT_BYTES], theirs[SERVER_TEXT_BYTES];
	FORMAT_OUT("runs %s, which cannot load the data of %s: upgrade it",
		   server_version_text(w->n, own),
		   w->other ? server_version_text(w->other, theirs) : "its master");
}

static void format_server_wait(const struct format_ctx *w, enum rejoin_wait wait)
{
	const char *remedy = w->stuck ? ": make it a replica of the master" : "";
	if (wait == WAIT_LOADING)
		format_phase(w, "loads its data");
	else if (wait == WAIT_FAILOVER)
		FORMAT_OUT("waits for the end of a failover");
	else if (wait == WAIT_DEMOTION && w->unproved)
		FORMAT_OUT("runs as a master of its own; it may have been a replica of %s",
			   w->addr);
	else if (wait == WAIT_DEMOTION)
		FORMAT_OUT("runs as a second master beside %s%s", w->addr, remedy);
	else if (wait == WAIT_FOLLOWING)
		FORMAT_OUT("does not replicate from the master %s%s", w->addr, remedy);
	else if (wait == WAIT_UPGRADE)
		format_upgrade(w);
	else if (wait == WAIT_SYNC || wait == WAIT_LINK)
		format_link(w);
	else if (wait == WAIT_ONLINE)
		FORMAT_OUT("is not online yet in its master's list");
	else if (wait == WAIT_OFFSET)
		format_offset(w);
	else if (wait == WAIT_DATA && w->other && w->stuck)
		FORMAT_OUT(
		    "is an empty master beside %s: make it a replica, or leave that one out of the "
		    "targets",
		    w->addr);
	else if (wait == WAIT_DATA)
		FORMAT_OUT(w->other
			       ? "is empty, and its master is not"
			       : "came back without its data: promote a replica or restore it");
	else if (wait == WAIT_COMMANDS)
		FORMAT_OUT("%s commands of its master; its log names them",
			   w->unproved ? "has skipped" : "skips");
	else if (wait == WAIT_CLUSTER_STATE)
		FORMAT_OUT(w->unproved ? "has not reported the cluster's state yet"
				       : "still reports the cluster down");
	else if (w->unproved)
		FORMAT_OUT("is not confirmed by %s yet", w->addr);
	else if (wait == WAIT_CLUSTER_NODES)
		FORMAT_OUT("is not reached by %s yet", w->addr);
	else if (w->other)
		FORMAT_OUT("is up, but Sentinel %s does not see it yet", w->addr);
	else
		FORMAT_OUT("has no Sentinel that answers");
}

static void format_sentinel_wait(const struct format_ctx *w, enum rejoin_wait wait)
{
	if (wait == WAIT_TILT)
		FORMAT_OUT("is in TILT, and does not act for up to 30 s");
	else if (wait == WAIT_SETS && w->unproved)
		FORMAT_OUT("has not listed its masters yet");
	else if (wait == WAIT_SETS)
		FORMAT_OUT("does not watch %s: check its configuration file", w->group_name);
	else if (wait == WAIT_AGREEMENT)
		FORMAT_OUT("does not agree with %s on the master of %s yet", w->addr,
			   w->group_name);
	else if (wait == WAIT_MEMBERS && w->stuck)
		FORMAT_OUT(
		    "does not know %s, which is down and listed by other Sentinels: start that "
		    "one, or reset them",
		    w->addr);
	else if (wait == WAIT_MEMBERS)
		FORMAT_OUT("does not know %s yet", w->addr);
	else if (w->unproved)
		FORMAT_OUT("is not confirmed by %s yet", w->addr);
	else
		FORMAT_OUT("and %s do not hear each other yet", w->addr);
}

char *rejoin_text(const struct model *m, const struct node *n, const struct rejoin_goal *goal,
		  const struct rejoin *r, char out[static REJOIN_TEXT_BYTES])
{
	char addr[ENDPOINT_TEXT_BYTES], server[SERVER_TEXT_BYTES], wanted[VERSION_TEXT_BYTES];
	const struct node *other = model_node(m, r->other_id);
	const struct group *g = model_group(m, r->group_id);
	const struct format_ctx *w = &(struct format_ctx){
	    .m = m,
	    .n = n,
	    .other = other,
	    .addr = other ? endpoint_format(&other->addr, addr) : "another node",
	    .group_name = g ? g->name : "any master",
	    .unproved = r->state == REJOIN_UNPROVED,
	    .stuck = r->state == REJOIN_STUCK,
	    .out = out};
	if (r->wait == WAIT_NOTHING)
		FORMAT_OUT("is ready");
	else if (r->wait == WAIT_ANSWER && other)
		FORMAT_OUT("is not proved ready: %s has not answered a recent poll", w->addr);
	else if (r->wait == WAIT_ANSWER)
		FORMAT_OUT(node_phase(m, n) == SERVER_FLUSHING ? "flushes its old data"
			   : node_phase(m, n) == SERVER_LOADING
			       ? "is loading, and has not replied yet"
			   : node_phase(m, n) == SERVER_SHUTTING_DOWN ? "is shutting down"
								      : "does not answer");
	else if (r->wait == WAIT_ACCESS || r->wait == WAIT_LOGIN)
		FORMAT_OUT("cannot be queried from here: %s", n->link.reason[0] || !n->refused_text
								  ? n->link.reason
								  : n->refused_text);
	else if (r->wait == WAIT_RESTART)
		FORMAT_OUT("has not been restarted yet");
	else if (r->wait == WAIT_VERSION)
		FORMAT_OUT("%s %s, not %s", w->stuck ? "was started with" : "runs",
			   server_version_text(n, server),
			   goal ? version_text(&goal->version, wanted) : "the new version");
	else if (r->wait == WAIT_MASTER)
		FORMAT_OUT(w->unproved ? "has a master that cannot be queried from here"
				       : "does not reach a master");
	else if (n->is_sentinel)
		format_sentinel_wait(w, r->wait);
	else
		format_server_wait(w, r->wait);
	return out;
}
