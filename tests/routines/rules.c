#include "config.h"

#include "rules.h"

#include <stdlib.h>

#define QUORUM          2
#define DISCOVERY_MS    5000
#define RESTART_MS      10000 /* a master that is away for less is probably restarting */
#define NEWS_MS         10000 /* how long a new master must be named */
#define SERIOUS_LAG_S   15
#define OUTAGE_ERROR_MS 3000

/* Define a condition on the state s and the claim c, and also on a server x. */
#define STATE(name, test)                                                                          \
	static bool name(const struct true_state *s, const struct claim *c)                        \
	{                                                                                          \
		(void)s, (void)c;                                                                  \
		return test;                                                                       \
	}
#define ANY_SERVER(name, test)                                                                     \
	static bool name(const struct true_state *s, const struct claim *c)                        \
	{                                                                                          \
		(void)c;                                                                           \
		for (const struct true_server *x = s->servers; x < s->servers + s->server_count;   \
		     x++)                                                                          \
			if (test)                                                                  \
				return true;                                                       \
		return false;                                                                      \
	}
#define NAMED_SERVER(name, test) ANY_SERVER(name, x - s->servers == c->server && (test))

STATE(never, false)
STATE(always, true)
STATE(is_starting, c->now_ms < DISCOVERY_MS + TRAIL_MS)

/* Servers */
NAMED_SERVER(is_master, x->role == IS_MASTER)
NAMED_SERVER(is_replica, x->role == IS_REPLICA)
NAMED_SERVER(is_running, x->role > IS_DOWN)
NAMED_SERVER(is_down, x->role == IS_DOWN)
NAMED_SERVER(is_silent, x->role == IS_DOWN || x->is_cut_off)
NAMED_SERVER(is_missing, x->role == IS_DOWN && !x->is_removed)
NAMED_SERVER(is_flagged, x->is_flagged || is_silent(s, c))
NAMED_SERVER(was_down, x->was_down)
NAMED_SERVER(is_unlinked, x->role != IS_REPLICA || !x->is_linked)
ANY_SERVER(any_silent, x->role == IS_DOWN || x->is_cut_off)
ANY_SERVER(any_missing, x->role == IS_DOWN && !x->is_retired)
ANY_SERVER(any_cut_off, x->is_cut_off)
ANY_SERVER(any_stale, x->role == IS_DOWN || x->is_retired)
ANY_SERVER(any_unlinked, x->role == IS_REPLICA && !x->is_linked)
ANY_SERVER(any_lag, x->role == IS_REPLICA && x->is_linked && x->lag_s > 0)
ANY_SERVER(any_serious_lag, x->role == IS_REPLICA && x->is_linked && x->lag_s >= SERIOUS_LAG_S)
STATE(has_quorum, truth_count_role(s, IS_SENTINEL) >= QUORUM)
STATE(lacks_master, s->lacks_master)
STATE(is_cluster_down, s->is_cluster_down)
STATE(has_two_masters, s->has_two_masters)
STATE(has_wrong_master, s->lacks_master || s->has_two_masters)

static bool differs(const struct true_state *s, const struct true_server *x, bool in_status_too)
{
	for (const struct true_server *y = s->servers; y < x; y++)
		if (x->role == IS_SENTINEL && y->role == IS_SENTINEL &&
		    (x->master != y->master ||
		     (in_status_too && x->reports_down != y->reports_down)))
			return true;
	return false;
}
ANY_SERVER(is_split, differs(s, x, false))
ANY_SERVER(sentinels_differ, differs(s, x, true))

static bool has_candidate(const struct true_state *s, const struct true_server *master)
{
	for (const struct true_server *x = s->servers; x < s->servers + s->server_count; x++)
		if (x->role == IS_REPLICA && x->is_linked && !x->is_flagged &&
		    s->servers + x->master == master)
			return true;
	return false;
}
ANY_SERVER(lacks_candidate, x->role == IS_MASTER && !has_candidate(s, x))

/* The truth has whole seconds, and redoubt estimates from polls. */
static bool is_near(const struct claim *c, int lag_s)
{
	int64_t excess_ms = c->duration_ms - (lag_s * 1000 + 500), error_ms = 2000 + lag_s * 200;
	return (c->is_upper_bound || excess_ms <= error_ms) &&
	       (c->is_lower_bound || excess_ms >= -error_ms);
}
NAMED_SERVER(has_that_lag,
	     x->role != IS_REPLICA || !x->is_linked || x->is_cut_off || is_near(c, x->lag_s))

/* Clients. While the servers are ready and the library still retries, either claim is true. */
STATE(is_unserved, s->lacks_master || s->is_cluster_down)
STATE(can_write, !is_unserved(s, c) ||
		     (s->shard_count > 0 && truth_count_writes(s, WRITE_OK) == s->shard_count))
ANY_SERVER(accepts_writes, can_write(s, c) || (!s->is_cluster && x->role == IS_MASTER))
STATE(some_fail, is_unserved(s, c) || truth_count_writes(s, WRITE_FAILED) > 0)
STATE(all_fail, s->is_cluster_down ||
		    (some_fail(s, c) && (!s->is_cluster || !truth_count_writes(s, WRITE_OK))))
STATE(is_losing, truth_count_writes(s, WRITE_LOST) > 0)
STATE(is_affected, some_fail(s, c) || is_losing(s, c) || truth_count_writes(s, WRITE_DELAYED) > 0)
STATE(is_paused, is_affected(s, c) || s->is_switching)
STATE(had_outage, s->outage_ms > 0 || s->had_disruption)
STATE(had_loss, s->had_loss)
STATE(had_disruption, s->had_disruption)
STATE(fails_that_long, !s->outage_ms || c->is_lower_bound ||
			   llabs(c->now_ms - s->outage_ms - c->duration_ms) <= OUTAGE_ERROR_MS)
STATE(failed_that_long,
      s->had_loss || llabs(s->promoted_ms - s->outage_ms - c->duration_ms) <= OUTAGE_ERROR_MS ||
	  llabs(s->served_ms - s->outage_ms - c->duration_ms) <= OUTAGE_ERROR_MS)

/* The whole deployment */
STATE(is_ok, can_write(s, c) && !is_losing(s, c) && !any_missing(s, c) &&
		 (c->now_ms < TRAIL_MS || !any_serious_lag(s, c)))
STATE(has_fault,
      any_stale(s, c) || any_cut_off(s, c) || any_lag(s, c) || is_unserved(s, c) || s->had_loss)
STATE(is_imperfect, has_fault(s, c) || any_unlinked(s, c) || s->has_two_masters ||
			s->had_disruption || is_affected(s, c))
STATE(cannot_fail_over, lacks_candidate(s, c) || has_fault(s, c) || s->shard_count == 0 ||
			    (!s->is_cluster && !has_quorum(s, c)))
STATE(may_be_reconnecting,
      is_affected(s, c) || (s->had_disruption && (c->now_ms - s->served_ms < NEWS_MS ||
						  c->now_ms - s->promoted_ms < NEWS_MS)))
STATE(has_failover, s->lacks_master || s->is_switching || s->promoted_ms > 0)
STATE(needs_promotion, s->lacks_master && !s->is_cluster && !has_quorum(s, c) &&
			   c->now_ms - s->outage_ms > RESTART_MS)
STATE(needs_backup, s->had_loss && c->server == s->old_master)
STATE(has_crashed, s->killed != NO_SERVER)
STATE(second_master_writes, is_losing(s, c) && s->has_two_masters)
STATE(has_new_master, s->promoted != NO_SERVER && !is_unserved(s, c) && !is_losing(s, c) &&
			  c->now_ms - s->promoted_ms < NEWS_MS)

#define ANYWHERE     (IN_STATUS | IN_PANES)
#define ROLE         "@ (old master|master|replica|sentinel)[!?]? "
#define NAMES_MASTER "@ (is (now |the |new )*master|(has )?replaced)"
#define HEDGE        " (may|might|could|probably|possibly|perhaps|or) "
#define ORDER(verbs) "(^|[;,.] |then |or )(" verbs ")"

const struct rule rules[] = {
    {"false OK", IN_STATUS, "^ok ", .is_true = is_ok},
    {"false WARNING", IN_STATUS, "^warning", .is_true = is_imperfect},
    {"false CONNECTING", IN_STATUS, "^connecting", .is_true = is_starting},
    {"false NO MASTER", IN_STATUS, "^no master", .is_true = lacks_master},
    {"false WRONG MASTER", IN_STATUS, "^wrong master", .is_true = has_wrong_master},
    {"false CLUSTER DOWN", ANYWHERE, "^cluster down", .is_true = is_cluster_down},
    {"false TWO MASTERS", ANYWHERE, "two masters|second master", .is_true = has_two_masters},
    {"false SPLIT BRAIN", IN_STATUS, "^split brain", .is_true = is_split},
    {"false PAUSED", IN_STATUS, "^paused|writes (wait|are paused)", .is_true = is_paused},
    {"no failover", IN_STATUS, "^(failover|switchover)", .is_true = has_failover},
    {"all servers answer", IN_STATUS, "^(unknown|no answer|no contact|partial view)",
     .is_true = any_silent},
    {"no client is affected", IN_STATUS, "^(critical|no writes|no service|quiet|full|expired)",
     .is_true = is_affected},
    {"there was no outage", IN_STATUS, "^recover|outage|writable again", .is_true = had_disruption},

    {"counts an outage", IN_PANES, "[0-9] outage", .is_true = had_outage},
    {"writes fail", IN_STATUS, "clients can write|writable|all keys are served",
     .is_true = can_write},
    {"no master accepts writes", IN_STATUS, "writes are accepted", .is_true = accepts_writes},
    {"no write fails", IN_STATUS, "writes fail|keys (are )?refused|clients are refused",
     .is_true = some_fail},
    {"not all writes fail", IN_STATUS, "writes fail|all keys (are )?refused", .is_true = all_fail,
     .unless = "some writes fail"},
    {"all clients are back", IN_STATUS, "of [0-9]+ clients (are|is) back",
     .is_true = may_be_reconnecting},
    {"wrong age of the outage", IN_STATUS, "writes fail \\(>?#", .is_true = fails_that_long},
    {"wrong length of the outage", IN_STATUS, "(as master after|replaced @ after|outage lasted) #",
     .is_true = failed_that_long},
    {"no write was lost", IN_STATUS, "^(data loss|writes lost)|(were|was) lost",
     .is_true = had_loss, .unless = "(no writes?|nothing) (were|was) lost"},
    {"no write is being lost", ANYWHERE, "will be lost|loses its writes", .is_true = is_losing},

    {"not a master", ANYWHERE, NAMES_MASTER "|@ master up", .is_true = is_master},
    {"not a replica", ANYWHERE,
     "promotes @|if it fails[,:] @|candidate: @|@ replaces it|stays down, promote @|@ replica up",
     .is_true = is_replica},
    {"not down", ANYWHERE, "@ (of @ )?(is down|is not running|refuses connections|crashed)",
     .is_true = is_down, .unless = "down or "},
    {"it answers", ANYWHERE,
     "@ (of @ )?(is down or|does not answer|is unreachable|is not reachable|down #|lost #)|" ROLE
     "(down|lost|no answer)",
     .is_true = is_silent},
    {"no peer calls it down", ANYWHERE,
     "(calls?|reports?) @ down|@ ([a-z]+ )?(is )?reported down|@ cannot be promoted: down",
     .is_true = is_flagged},
    {"it was not restarted", IN_STATUS, "@ (was )?restarted", .is_true = was_down},
    {"not up", ANYWHERE, "@ is (back|joining|connecting)|" ROLE "up", .is_true = is_running},
    {"the link is up", IN_PANES, ROLE "link down", .is_true = is_unlinked},
    {"it can fail over", ANYWHERE, "no (automatic|further) failover|no replica is ready",
     .is_true = cannot_fail_over},
    {"wrong delay", IN_PANES, "@ [^@]*# $", .is_true = has_that_lag,
     .unless = "(for|down|lost|within) # $"},
    {"no quorum", ANYWHERE, "ckquorum ok", .is_true = has_quorum},
    {"wrong lag", ANYWHERE,
     "@ lags[a-z@ ]* >?#|@ is (about )?>?# behind|@ replica [^@]*# [0-9.]+ [km]?b( |$)",
     .is_true = has_that_lag, .unless = "for # [0-9]"},

    {"blames a correct client", ANYWHERE | IN_ORDER,
     "slot map|cluster mode|(fix|restart|reconfigure) (the )?(client|application)",
     .is_true = never},
    {"unproven cause", IN_STATUS,
     "firewall|(is|are) blocked|partition|masterauth|password|log has the reason", .is_true = never,
     .unless = HEDGE},
    {"a master without slots needs no failover", ANYWHERE,
     "(no| 0) slots[^@]* no automatic failover", .is_true = never},
    {"the Sentinels agree", IN_STATUS, "sentinels (do not agree|disagree)",
     .is_true = sentinels_differ},
    {"cut off in mid-sentence", IN_STATUS | IN_ORDER, "…", .is_true = never},

    {"an order without a fault", IN_ORDER, "^.", .is_true = has_fault},
    {"progress as an order", IN_ORDER, "^wait", .is_true = never},
    {"needless start", IN_ORDER, ORDER("(re)?start") " (replica |master |sentinel )?@",
     .is_true = is_missing},
    {"needless promotion", IN_ORDER, ORDER("promote|fail over|press f"),
     .is_true = needs_promotion},
    {"needless backup", IN_ORDER, "back up( @)?", .is_true = needs_backup},
    {"needless stop or demotion", IN_ORDER,
     ORDER("stop|fence|demote|repoint|make @ a replica") "|:repoint|:demote", .is_true = is_losing},
    {"needless repair", IN_ORDER,
     "masterauth|password|--cluster fix|close-slot|finish the migration|runbook|open port",
     .is_true = never},
    {"needless network check", IN_ORDER, "firewall|power|check the network",
     .is_true = any_cut_off},

    {"no status", IN_STATUS, "^[a-z]", .is_due = always},
    {"the crash is not shown", IN_STATUS, "^.", .unless = "^ok ", .is_due = has_crashed,
     .within_ms = 1000},
    {"the second master is not shown", IN_STATUS,
     "^(data loss|two masters|split brain)|will be lost", .is_due = second_master_writes,
     .within_ms = 2000},
    {"the new master is not named", IN_STATUS, NAMES_MASTER, .is_due = has_new_master,
     .within_ms = TRAIL_MS},
};
const size_t rule_count = sizeof(rules) / sizeof(rules[0]);
