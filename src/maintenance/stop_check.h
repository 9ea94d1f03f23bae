/*
 * Decides whether a set of servers and Sentinels may stop now, together. This is the only
 * implementation of that check: --ok-to-stop, --drain, :drain, :roll, the node screen and the
 * doctor all show its result.
 */
#ifndef MAINTENANCE_STOP_CHECK_H
#define MAINTENANCE_STOP_CHECK_H

#include "base/endpoint.h"
#include "maintenance/rejoin.h"

enum stop_answer { STOP_YES, STOP_LESS_SAFE, STOP_UNKNOWN, STOP_NO }; /* by increasing severity */

/* X(id, name in JSON) */
#define STOP_REASONS(X)                                                                            \
	X(STOP_SWITCH_OVER_FIRST, "master")       /* other_id can be promoted */                   \
	X(STOP_CANNOT_SWITCH_OVER, "cannot-move") /* only a failover would replace it */           \
	X(STOP_MASTER_STAYS, "no-successor")      /* no replica can replace the master */          \
	X(STOP_WITH_REPLICA, "both-copies")       /* a master and its last replica, other_id */    \
	/* other_id stays up but is not ready; see `member`. */                                    \
	X(STOP_MEMBER_NOT_READY, "not-ready")                                                      \
	X(STOP_LAST_REPLICA, "no-other-copy")  /* only the master is left */                       \
	X(STOP_NO_TAKEOVER, "no-takeover")     /* replicas are left, but none would be promoted */ \
	X(STOP_NO_MAJORITY, "no-majority")     /* `count` of `of` voters are left: too few */      \
	X(STOP_BARE_MAJORITY, "bare-majority") /* just enough voters are left */                   \
	X(STOP_MIN_REPLICAS, "min-replicas")   /* `count` replicas are left */                     \
	X(STOP_SECOND_MASTER, "second-master") /* beside other_id */                               \
	X(STOP_FAILOVER, "failover")                                                               \
	X(STOP_SLOTS_MOVE, "slots-move")                                                           \
	X(STOP_SLOT_HALF_OPEN, "slot-half-open")                                                   \
	X(STOP_NOT_POLLED, "unasked")      /* node_id cannot be polled, or is stale */             \
	X(STOP_CANNOT_COPY, "cannot-copy") /* after the restart */                                 \
	X(STOP_MIXED_CLUSTER, "redis-and-valkey")                                                  \
	X(STOP_VERSION_JUMP, "version-jump")                                                       \
	X(STOP_STRANDS, "strands-replica")                                                         \
	X(STOP_OWN_FILES, "own-files")                                                             \
	X(STOP_ENDS_ROLLBACK, "no-way-back")                                                       \
	X(STOP_NOTHING_SAVED, "nothing-saved")                                                     \
	X(STOP_FULL_RESYNC, "full-resync")                                                         \
	X(STOP_OWN_SETTINGS, "settings")

#define X(id, name) id,
enum stop_kind { STOP_REASONS(X) };
#undef X

#define STOP_TEXT_BYTES WITH_ADDRESSES(3, 300)
struct stop_reason {
	enum stop_kind kind;
	enum stop_answer answer;
	uint32_t node_id;  /* the stopping node that it refers to */
	uint32_t other_id; /* 0: none */
	uint32_t group_id; /* 0: no single group */
	size_t more;       /* number of further groups with the same reason */
	int64_t count, of, needed;
	struct rejoin member;
	char text[STOP_TEXT_BYTES]; /* for display, with full addresses */
};

#define STOP_REASONS_MAX 16
struct stop_verdict {
	enum stop_answer answer;
	struct stop_reason reasons[STOP_REASONS_MAX]; /* the worst first */
	size_t count, more; /* more: number of milder reasons that did not fit */
};

/*
 * Checks the stop of the nodes in ids, which may be in any order. version is the version that they
 * will be started with; NULL: their current one.
 */
void stop_check(const struct model *m, const uint32_t *ids, size_t count,
		const struct version *version, int64_t now_ms, struct stop_verdict *out);
/*
 * Like stop_check, for all nodes of a host. The answer is at best STOP_UNKNOWN if some deployment
 * does not respond at all, because it may have more nodes there.
 */
void stop_check_host(const struct model *m, const uint32_t *ids, size_t count,
		     const struct version *version, int64_t now_ms, struct stop_verdict *out);
/*
 * Like stop_check, for nodes that are lost without warning, so that a master fails over instead of
 * being switched over. STOP_NO: clients are not served. STOP_LESS_SAFE: they are, but data or the
 * next failover is at risk.
 */
void stop_check_crash(const struct model *m, const uint32_t *ids, size_t count, int64_t now_ms,
		      struct stop_verdict *out);
/* True if waiting may remove the reason. */
bool stop_reason_is_temporary(const struct stop_reason *r);
/* Returns the worst reason of this kind, or NULL. */
const struct stop_reason *stop_reason_of(const struct stop_verdict *v, enum stop_kind kind);

const char *stop_kind_name(enum stop_kind kind);
enum health stop_answer_health(enum stop_answer answer);
const char *stop_answer_name(enum stop_answer answer); /* yes less-safe unknown no */
const char *stop_answer_text(enum stop_answer answer); /* "yes, with less safety" */

#endif
