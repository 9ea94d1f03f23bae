/*
 * Decides whether a set of servers and Sentinels may stop now, together. This is the only
 * implementation of that check: --ok-to-stop, --drain, :drain, :roll, the node screen and the
 * doctor all show its result.
 */
#ifndef MAINTENANCE_STOP_CHECK_H
#define MAINTENANCE_STOP_CHECK_H

#include "base/endpoint.h"
#include "features/maintenance/rejoin.h"

enum stop_answer { STOP_YES, STOP_LESS_SAFE, STOP_UNKNOWN, STOP_NO }; /* by increasing severity */

/* The reasons against stopping a node. Each entry is X(id, name in JSON). */
#define STOP_REASONS(X)                                                                            \
	X(STOP_SWITCH_OVER_FIRST, "master")       /* switch over to other_id first */              \
	X(STOP_CANNOT_SWITCH_OVER, "cannot-move") /* a master; no switchover possible */           \
	X(STOP_MASTER_STAYS, "no-successor")      /* no replica can replace the master */          \
	X(STOP_WITH_REPLICA, "both-copies")       /* master and replica would both stop */         \
	/* Another member, other_id, is not ready; stop_reason.member has the cause. */            \
	X(STOP_MEMBER_NOT_READY, "not-ready")                                                      \
	X(STOP_LAST_REPLICA, "no-other-copy")  /* only the master would be left */                 \
	X(STOP_NO_TAKEOVER, "no-takeover")     /* no other replica can be promoted */              \
	X(STOP_NO_MAJORITY, "no-majority")     /* too few voters would be left */                  \
	X(STOP_BARE_MAJORITY, "bare-majority") /* no voter would be left to spare */               \
	X(STOP_MIN_REPLICAS, "min-replicas")   /* too few replicas to accept writes */             \
	X(STOP_SECOND_MASTER, "second-master") /* split brain with master other_id */              \
	X(STOP_FAILOVER, "failover")                                                               \
	X(STOP_ENDPOINT, "endpoint") /* does not lead to the master */                             \
	X(STOP_UNSUPPORTED, "unsupported")                                                         \
	X(STOP_SLOTS_MOVE, "slots-move")                                                           \
	X(STOP_SLOT_HALF_OPEN, "slot-half-open")                                                   \
	X(STOP_NOT_POLLED, "unasked")      /* the node has no recent poll */                       \
	X(STOP_CANNOT_COPY, "cannot-copy") /* could not sync after its restart */                  \
	X(STOP_MIXED_CLUSTER, "redis-and-valkey")                                                  \
	X(STOP_VERSION_JUMP, "version-jump")                                                       \
	X(STOP_PROTECTED_BUS, "protected-bus")                                                     \
	X(STOP_CERTIFICATE_NAMES, "certificate-names")                                             \
	X(STOP_UNKNOWN_FORMAT, "unknown-format")                                                   \
	X(STOP_STRANDS, "strands-replica")                                                         \
	X(STOP_OWN_FILES, "own-files")                                                             \
	X(STOP_ENDS_ROLLBACK, "no-way-back")                                                       \
	X(STOP_NOTHING_SAVED, "nothing-saved")                                                     \
	X(STOP_FULL_RESYNC, "full-resync")                                                         \
	X(STOP_OWN_SETTINGS, "settings")                                                           \
	X(STOP_OLD_ROLE, "old-role")                                                               \
	X(STOP_MODULE, "module")                                                                   \
	X(STOP_REWRITTEN, "rewritten")

#define X(id, name) id,
enum stop_kind { STOP_REASONS(X) };
#undef X

#define STOP_TEXT_BYTES WITH_ADDRESSES(3, 300)
struct stop_reason {
	enum stop_kind kind;
	enum stop_answer answer; /* STOP_YES: only something to check before the restart */
	uint32_t node_id;        /* id of the node to be stopped that this reason is about */
	/* Id of a second node involved, such as the replica to promote; 0: none. */
	uint32_t other_id;
	uint32_t group_id; /* the affected replication group; 0: no single group */
	size_t more;       /* number of further groups with the same reason */
	/* Voters that would be left, all voters, and voters needed for a failover. For
	 * STOP_MIN_REPLICAS, `count` is the number of replicas that would be left. */
	int64_t count, total, needed;
	struct rejoin member;
	char text[STOP_TEXT_BYTES]; /* the reason as a sentence, with full addresses */
};

#define STOP_REASONS_MAX 16
struct stop_verdict {
	enum stop_answer answer;
	/* reasons against the stop, the worst first. */
	struct stop_reason reasons[STOP_REASONS_MAX];
	/* `count` is the number of entries in `reasons`. `more` counts milder reasons that did not
	 * fit. */
	size_t count, more;
};

/* Checks whether the nodes in `ids` can safely be stopped together. The ids may be in any order.
 * `version` is the version that the nodes will be restarted with; NULL: their current one. */
void stop_check(const struct model *m, const uint32_t *ids, size_t count,
		const struct version *version, int64_t now_ms, struct stop_verdict *out);
/* Checks whether all nodes of a host can safely be stopped together. If some deployment does not
 * respond at all, the answer is at best STOP_UNKNOWN, because that deployment may have more nodes
 * on the host. */
void stop_check_host(const struct model *m, const uint32_t *ids, size_t count,
		     const struct version *version, int64_t now_ms, struct stop_verdict *out);
/* Checks the effect of a crash of the nodes in `ids`, in which a master fails over instead of being
 * switched over. The answer STOP_NO means that clients would not be served. STOP_LESS_SAFE means
 * that clients would be served, but data or the next failover would be at risk. */
void stop_check_crash(const struct model *m, const uint32_t *ids, size_t count, int64_t now_ms,
		      struct stop_verdict *out);
/* True if the reason against stopping a node may go away by itself, as a running failover does. */
bool stop_reason_is_temporary(const struct stop_reason *r);
/* Returns the worst reason of this kind, or NULL. */
const struct stop_reason *stop_reason_of(const struct stop_verdict *v, enum stop_kind kind);

const char *stop_kind_name(enum stop_kind kind);
enum health stop_answer_health(enum stop_answer answer);
const char *stop_answer_name(enum stop_answer answer); /* yes less-safe unknown no */
const char *stop_answer_text(enum stop_answer answer); /* "yes, with less safety" */
/* Returns a node of a deployment in which no node answers; NULL if there is none. Such a deployment
 * may have nodes on any host. */
const struct node *find_unreachable_deployment(const struct model *m);

#endif
