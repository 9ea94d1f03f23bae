/* Says in words what a restarted node still waits for. */
#include "analysis/maintenance/rejoin.h"

#include "base/text.h"
#include "base/units.h"
#include "model/replication/full_resync.h"
#include "model/replication/rdb_version.h"

#define SAY(...) text_format(w->out, REJOIN_TEXT_BYTES, __VA_ARGS__)

struct wording {
	const struct model *m;
	const struct node *n, *other;
	const char *addr; /* of the other one */
	const char *set;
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

static void say_loading(const struct wording *w)
{
	if (w->n->info.loading_percent > 0)
		SAY("loads its data, %.0f %%", w->n->info.loading_percent);
	else
		SAY("loads its data");
}

static void say_link(const struct wording *w)
{
	char trouble[REPLICATION_FAULT_BYTES];
	int64_t since_ms;
	if (full_resync_failures(w->n) > 0 &&
	    replication_fault_text(w->m, w->n, model_now_ms(w->m), trouble, &since_ms))
		SAY("is not in sync: %s", trouble);
	else if (full_resync_is_running(w->m, w->n))
		SAY("copies its master's data");
	else
		SAY("has no link to its master yet");
}

/* After a partial resync the master lists the offset 0 until the first acknowledgement: the replica's own one counts. */
static void say_offset(const struct wording *w)
{
	char size[UNITS_BYTES];
	int64_t own = w->n->info.slave_repl_offset,
		theirs = w->other ? w->other->info.master_repl_offset : 0;
	int64_t bytes = own >= 0 && theirs > own ? theirs - own : 0;
	if (w->unproved || bytes <= 0)
		SAY("has not shown yet that it has all writes");
	else
		SAY("catching up, lag %s", units_bytes(bytes, size));
}

static void say_upgrade(const struct wording *w)
{
	char own[SERVER_TEXT_BYTES], theirs[SERVER_TEXT_BYTES];
	SAY("runs %s, which cannot load the data of %s: upgrade it", server_version_text(w->n, own),
	    w->other ? server_version_text(w->other, theirs) : "its master");
}

static void say_of_server(const struct wording *w, enum rejoin_wait wait)
{
	const char *cure = w->stuck ? ": make it a replica of the master" : "";
	if (wait == WAIT_LOADING)
		say_loading(w);
	else if (wait == WAIT_FAILOVER)
		SAY("waits for the end of a failover");
	else if (wait == WAIT_DEMOTION && w->unproved)
		SAY("runs as a master of its own; it may have been a replica of %s", w->addr);
	else if (wait == WAIT_DEMOTION)
		SAY("runs as a second master beside %s%s", w->addr, cure);
	else if (wait == WAIT_FOLLOWING)
		SAY("does not replicate from the master %s%s", w->addr, cure);
	else if (wait == WAIT_UPGRADE)
		say_upgrade(w);
	else if (wait == WAIT_SYNC || wait == WAIT_LINK)
		say_link(w);
	else if (wait == WAIT_ONLINE)
		SAY("is not online yet in its master's list");
	else if (wait == WAIT_OFFSET)
		say_offset(w);
	else if (wait == WAIT_DATA && w->other && w->stuck)
		SAY("is an empty master beside %s: make it a replica, or leave that one out of the "
		    "targets",
		    w->addr);
	else if (wait == WAIT_DATA)
		SAY(w->other ? "is empty, and its master is not"
			     : "came back without its data: promote a replica or restore it");
	else if (wait == WAIT_COMMANDS)
		SAY("%s commands of its master; its log names them",
		    w->unproved ? "has skipped" : "skips");
	else if (wait == WAIT_CLUSTER_STATE)
		SAY(w->unproved ? "has not reported the cluster's state yet"
				: "still reports the cluster down");
	else if (w->unproved)
		SAY("is not confirmed by %s yet", w->addr);
	else if (wait == WAIT_CLUSTER_NODES)
		SAY("is not reached by %s yet", w->addr);
	else if (w->other)
		SAY("is not listed as running by Sentinel %s yet", w->addr);
	else
		SAY("has no Sentinel that answers");
}

static void say_of_sentinel(const struct wording *w, enum rejoin_wait wait)
{
	if (wait == WAIT_TILT)
		SAY("is in TILT, and does not act for up to 30 s");
	else if (wait == WAIT_SETS && w->unproved)
		SAY("has not listed its masters yet");
	else if (wait == WAIT_SETS)
		SAY("does not watch %s: check its configuration file", w->set);
	else if (wait == WAIT_AGREEMENT)
		SAY("does not agree with %s on the master of %s yet", w->addr, w->set);
	else if (wait == WAIT_MEMBERS && w->stuck)
		SAY("does not know %s, which is down and listed by other Sentinels: start that "
		    "one, or reset them",
		    w->addr);
	else if (wait == WAIT_MEMBERS)
		SAY("does not know %s yet", w->addr);
	else if (w->unproved)
		SAY("is not confirmed by %s yet", w->addr);
	else
		SAY("and %s do not hear each other yet", w->addr);
}

char *rejoin_text(const struct model *m, const struct node *n, const struct rejoin_goal *goal,
		  const struct rejoin *r, char out[static REJOIN_TEXT_BYTES])
{
	char addr[ENDPOINT_TEXT_BYTES], server[SERVER_TEXT_BYTES], wanted[VERSION_TEXT_BYTES];
	const struct node *other = model_node(m, r->other_id);
	const struct group *g = model_group(m, r->group_id);
	const struct wording *w =
	    &(struct wording){.m = m,
			      .n = n,
			      .other = other,
			      .addr = other ? endpoint_format(&other->addr, addr) : "another node",
			      .set = g ? g->name : "any master",
			      .unproved = r->state == REJOIN_UNPROVED,
			      .stuck = r->state == REJOIN_STUCK,
			      .out = out};
	if (r->wait == WAIT_NOTHING)
		SAY("is ready");
	else if (r->wait == WAIT_ANSWER && other)
		SAY("is not proved ready: %s has not answered a recent poll", w->addr);
	else if (r->wait == WAIT_ANSWER)
		SAY("does not answer");
	else if (r->wait == WAIT_ACCESS || r->wait == WAIT_LOGIN)
		SAY("cannot be queried from here: %s",
		    n->link.reason[0] ? n->link.reason : n->refused_text);
	else if (r->wait == WAIT_RESTART)
		SAY("has not been restarted yet");
	else if (r->wait == WAIT_VERSION)
		SAY("%s %s, not %s", w->stuck ? "was started with" : "runs",
		    server_version_text(n, server),
		    goal ? version_text(&goal->version, wanted) : "the new version");
	else if (r->wait == WAIT_MASTER)
		SAY(w->unproved ? "has a master that cannot be queried from here"
				: "does not reach a master");
	else if (n->is_sentinel)
		say_of_sentinel(w, r->wait);
	else
		say_of_server(w, r->wait);
	return out;
}
