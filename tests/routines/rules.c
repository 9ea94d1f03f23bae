#include "config.h"

#include "rules.h"

#include <stdlib.h>
#include <string.h>

#define QUORUM          2
#define DISCOVERY_MS    5000
#define RESTART_MS      10000 /* a master that is away for less is probably restarting */
#define NEWS_MS         10000 /* how long a new master must be named */
#define SERIOUS_LAG_S   15
#define OUTAGE_ERROR_MS 3000
#define SWITCH_MS       70000 /* a requested failover can wait that long */
#define STEADY_MS       10000 /* by then, the servers have told each other of a change */
#define CALM_MS         35000
#define ROLLBACK_MS     2000 /* a smaller loss can fall between two polls */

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

/* What redoubt can know */
STATE(is_starting, c->now_ms - s->started_ms < DISCOVERY_MS + TRAIL_MS)
STATE(is_limited, s->access != SEES_ALL)
STATE(is_watching, !s->is_away && !s->is_offline && c->now_ms - s->resumed_ms > DISCOVERY_MS)
STATE(sees_all, is_watching(s, c) && !is_limited(s, c))
ANY_SERVER(has_witness,
	   is_watching(s, c) && truth_serves(x) && !x->is_isolated &&
	       (s->is_cluster ? x->is_target && x->addresses < 2 : x->role == IS_SENTINEL))

static bool is_dead(const struct true_server *x)
{
	return x->role == IS_DOWN || x->phase == IS_SILENT;
}

static bool gives_no_reply(const struct true_state *s, const struct true_server *x)
{
	return is_dead(x) || x->phase == IS_SLOW || x->is_cut_off || s->is_offline;
}

static bool can_know_of(const struct true_state *s, const struct claim *c,
			const struct true_server *x)
{
	return !x->is_unknown && !s->lacks_target &&
	       (sees_all(s, c) || (x->is_flagged && has_witness(s, c)));
}

static int count_replicas(const struct true_state *s, int master)
{
	int count = 0;
	for (const struct true_server *x = s->servers; x < s->servers + s->server_count; x++)
		count +=
		    x->role == IS_REPLICA && x->is_linked && x->master == master && !is_dead(x);
	return count;
}

static bool is_short(const struct true_state *s, int master)
{
	return count_replicas(s, master) < (s->is_cluster ? 1 : 2);
}

/* Without a spare replica, a group still has as many as at the start. */
static bool is_needed(const struct true_state *s, const struct true_server *x)
{
	return !x->is_retired && !x->is_unknown &&
	       (!s->is_day || x->is_sentinel || x - s->servers == s->used[x->group] ||
		is_short(s, s->used[x->group]));
}

/* Servers */
NAMED_SERVER(is_master, x->role == IS_MASTER)
NAMED_SERVER(is_replica, x->role == IS_REPLICA)
NAMED_SERVER(is_running, x->role > IS_DOWN)
NAMED_SERVER(has_ended, x->role == IS_DOWN)
/* A running server is down only in the words of its peers, or at its former address. */
NAMED_SERVER(is_down, has_ended(s, c) || (x->is_flagged && (is_dead(x) || x->is_hidden ||
							    (s->is_cluster && x->addresses > 1))))
/* A cluster's screen has IP addresses, so it may mean the former one of a server that has moved. */
NAMED_SERVER(is_silent, gives_no_reply(s, x) || (s->is_cluster && x->addresses > 1) ||
			    (x->is_hidden && x->is_flagged))
NAMED_SERVER(is_out_of_reach, is_silent(s, c) || x->is_hidden)
NAMED_SERVER(is_missing, x->role == IS_DOWN && !x->is_removed)
ANY_SERVER(any_isolated, x->is_isolated)
NAMED_SERVER(is_flagged, x->is_flagged || is_silent(s, c) || any_isolated(s, c))
NAMED_SERVER(was_down, x->deaths > 0)
NAMED_SERVER(is_unlinked, x->role != IS_REPLICA || !x->is_linked || is_silent(s, c))
NAMED_SERVER(is_loading, x->phase != IS_SERVING || (x->role == IS_REPLICA && !x->is_linked))
NAMED_SERVER(may_resync, x->phase != IS_STARTING && is_unlinked(s, c))
NAMED_SERVER(is_writable, x->role == IS_MASTER && x->phase <= IS_SLOW)
/* Only a master shows its shutdown, by a pause. */
NAMED_SERVER(may_hang,
	     is_silent(s, c) && !(x->is_stopping && x->role == IS_MASTER && x->has_paused))
ANY_SERVER(any_silent, gives_no_reply(s, x) || x->is_hidden)
ANY_SERVER(any_hung, x->phase == IS_SLOW || x->phase == IS_SILENT)
ANY_SERVER(any_missing, is_dead(x) && is_needed(s, x) && (!x->is_hidden || x->is_flagged))
ANY_SERVER(any_known_dead, is_dead(x) && is_needed(s, x) && can_know_of(s, c, x))
ANY_SERVER(any_cut_off, x->is_cut_off || x->is_isolated || s->is_offline || s->access == SEES_PEERS)
STATE(may_be_blocked, any_isolated(s, c) || s->access == SEES_PEERS)
ANY_SERVER(any_stale, x->role == IS_DOWN || x->is_retired || x->phase != IS_SERVING)
/* With one replica in each shard, the next master would refuse writes. */
STATE(is_misconfigured, s->is_cluster && s->has_min_replicas)
/* Reasons for a warning that outlast the fault. */
ANY_SERVER(any_leftover, is_misconfigured(s, c) || x->deaths >= 3 || s->promotions >= 3 ||
			     x->announces_old ||
			     (x->is_retired && (!x->is_removed || x->is_target)) ||
			     (x->role == IS_MASTER && is_short(s, (int)(x - s->servers))))
ANY_SERVER(any_leader, x->runs_failover && !is_dead(x))
ANY_SERVER(any_unlinked, x->role == IS_REPLICA && !x->is_linked)
ANY_SERVER(any_lag, x->role == IS_REPLICA && x->is_linked && x->lag_s > 0)
ANY_SERVER(any_serious_lag,
	   x->role == IS_REPLICA && x->is_linked && x->lag_s >= SERIOUS_LAG_S && !x->is_hidden)

static bool has_votes(const struct true_state *s, bool surely)
{
	int votes = 0, voters = 0;
	for (const struct true_server *x = s->servers; x < s->servers + s->server_count; x++) {
		if (s->is_cluster ? x->role != IS_MASTER || x->slots == 0 : x->role != IS_SENTINEL)
			continue;
		voters += !is_dead(x);
		votes += !x->failed_ms && !x->is_flagged && (s->is_cluster || !x->is_unready);
	}
	return (surely ? votes : voters) >= QUORUM;
}
STATE(has_quorum, has_votes(s, false))
STATE(may_lack_quorum, !has_votes(s, true))
STATE(lacks_master, s->lacks_master || any_isolated(s, c))
STATE(is_cluster_down, s->is_cluster_down)
STATE(has_two_masters, s->has_two_masters)
STATE(has_second_master,
      s->has_two_masters || (!s->is_cluster && truth_count_role(s, IS_MASTER) > s->group_count))
STATE(has_wrong_master, s->lacks_master || s->has_two_masters)

static bool differs(const struct true_state *s, const struct true_server *x, bool in_status_too)
{
	for (const struct true_server *y = s->servers; y < x; y++)
		if (x->role == IS_SENTINEL && y->role == IS_SENTINEL &&
		    (memcmp(x->named, y->named, sizeof(x->named)) != 0 ||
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

/* A cluster does not elect a replica that has not been in sync since its start. */
static bool may_have_candidate(const struct true_state *s, int master)
{
	for (const struct true_server *x = s->servers; x < s->servers + s->server_count; x++)
		if (x->group == s->servers[master].group && x != s->servers + master &&
		    !x->is_sentinel && x->role > IS_DOWN && x->phase <= IS_SLOW &&
		    (x->has_synced || !s->is_cluster))
			return true;
	return false;
}
ANY_SERVER(is_unprotected, (s->is_cluster || s->has_sentinels) && sees_all(s, c) && !s->may_fail &&
			       !s->has_two_masters && x->role == IS_MASTER &&
			       x - s->servers == s->used[x->group] &&
			       (!has_quorum(s, c) || !may_have_candidate(s, s->used[x->group])))

/* The truth has whole seconds, and redoubt estimates from polls. */
static bool is_near(const struct claim *c, int lag_s)
{
	int64_t excess_ms = c->duration_ms - (lag_s * 1000 + 500), error_ms = 2000 + lag_s * 200;
	return (c->is_upper_bound || excess_ms <= error_ms) &&
	       (c->is_lower_bound || excess_ms >= -error_ms);
}
NAMED_SERVER(has_that_lag, x->role != IS_REPLICA || !x->is_linked || gives_no_reply(s, x) ||
			       (s->is_day && s->servers[x->master].failed_ms) ||
			       is_near(c, x->lag_s))

/* Clients. While the servers are ready and the library still retries, either claim is true. */
STATE(is_unserved, s->lacks_master || s->is_cluster_down)
STATE(is_switching, s->is_switching && c->now_ms - s->requested_ms < SWITCH_MS)
STATE(can_write, (!s->must_fail && (s->is_day || !is_unserved(s, c))) ||
		     (s->shard_count > 0 && truth_count_writes(s, WRITE_OK) == s->shard_count))
STATE(accepts_writes, can_write(s, c) || (!s->is_cluster && !s->must_fail))
STATE(some_fail, s->may_fail || truth_count_writes(s, WRITE_FAILED) > 0)
STATE(some_succeed, !s->must_all_fail)
ANY_SERVER(any_unharmed, x->role == IS_MASTER && !x->failed_ms && !x->is_unready &&
			     !x->is_stopping && x - s->servers == s->used[x->group] &&
			     (s->is_cluster || has_votes(s, true)))
STATE(all_fail, s->is_cluster_down ||
		    (some_fail(s, c) &&
		     ((!s->is_cluster && s->group_count == 1) ||
		      !(s->shard_count ? truth_count_writes(s, WRITE_OK) : any_unharmed(s, c)))))
ANY_SERVER(is_known_to_fail, s->must_fail && !is_switching(s, c) &&
				 (s->is_day || s->shard_count > 0) &&
				 x - s->servers == s->used[x->group] && can_know_of(s, c, x))
STATE(is_losing, truth_count_writes(s, WRITE_LOST) > 0)
/* A day's ledger learns of a promotion only from the Sentinels. */
STATE(may_be_losing, is_losing(s, c) ||
			 (s->is_day && s->shard_count > 0 && s->has_two_masters &&
			  c->now_ms - s->promoted_ms < TRAIL_MS) ||
			 any_isolated(s, c))
STATE(is_affected, some_fail(s, c) || is_losing(s, c) || truth_count_writes(s, WRITE_DELAYED) > 0)
STATE(is_paused, is_affected(s, c) || is_switching(s, c))
STATE(had_outage, s->outage_ms > 0 || s->had_disruption)
STATE(may_lack_writes, s->had_loss || may_be_losing(s, c))
STATE(had_loss, s->had_loss)
STATE(had_disruption, s->had_disruption)
STATE(fails_that_long,
      !s->outage_ms ||
	  (c->is_lower_bound && c->duration_ms <= c->now_ms - s->trouble_ms + OUTAGE_ERROR_MS) ||
	  llabs(c->now_ms - s->outage_ms - c->duration_ms) <= OUTAGE_ERROR_MS ||
	  (s->must_fail && llabs(c->now_ms - s->refused_ms - c->duration_ms) <= OUTAGE_ERROR_MS) ||
	  llabs(c->now_ms - s->trouble_ms - c->duration_ms) <=
	      (is_limited(s, c) ? PEERS_TRAIL_MS : OUTAGE_ERROR_MS) ||
	  (s->is_day && c->now_ms - c->duration_ms > s->trouble_ms &&
	   c->now_ms - c->duration_ms < s->worsened_ms + OUTAGE_ERROR_MS))
ANY_SERVER(took_that_long,
	   x->took_ms > 0 && (llabs(x->took_ms - c->duration_ms) <= OUTAGE_ERROR_MS ||
			      llabs(x->waited_ms - c->duration_ms) <= OUTAGE_ERROR_MS))
STATE(failed_that_long,
      s->had_loss || took_that_long(s, c) ||
	  llabs(s->promoted_ms - s->outage_ms - c->duration_ms) <= OUTAGE_ERROR_MS ||
	  llabs(s->promoted_ms - s->trouble_ms - c->duration_ms) <= OUTAGE_ERROR_MS ||
	  llabs(s->served_ms - s->outage_ms - c->duration_ms) <= OUTAGE_ERROR_MS)

/* The whole deployment */
STATE(is_ok, can_write(s, c) && !is_losing(s, c) && !any_missing(s, c) &&
		 (!s->has_two_masters || is_limited(s, c)) &&
		 (c->now_ms < TRAIL_MS || !any_serious_lag(s, c)))
STATE(is_only_limited, any_silent(s, c) && !any_known_dead(s, c) && !is_known_to_fail(s, c))
STATE(is_unsettled, s->is_day && (!s->is_settled || c->now_ms - s->unsettled_ms < STEADY_MS))
STATE(has_fault, any_stale(s, c) || any_cut_off(s, c) || any_lag(s, c) || is_unserved(s, c) ||
		     s->had_loss || is_limited(s, c) ||
		     (s->is_day && (!s->is_settled || any_leftover(s, c))))
STATE(may_be_uneasy, !s->is_day || !s->is_settled || s->had_loss || !sees_all(s, c) ||
			 any_leftover(s, c) || some_fail(s, c) ||
			 c->now_ms - s->changed_ms < CALM_MS ||
			 c->now_ms - s->unsettled_ms < CALM_MS)
STATE(is_changing, !is_watching(s, c) || c->now_ms - s->changed_ms < STEADY_MS)
STATE(may_be_critical, is_affected(s, c) || s->had_loss || s->has_two_masters || any_silent(s, c) ||
			   may_lack_quorum(s, c) || c->now_ms - s->troubled_ms < STEADY_MS)
STATE(is_imperfect, has_fault(s, c) || any_unlinked(s, c) || s->has_two_masters ||
			s->had_disruption || is_affected(s, c))
STATE(cannot_fail_over, lacks_candidate(s, c) || any_stale(s, c) || any_lag(s, c) || s->may_fail ||
			    (!s->is_day && (has_fault(s, c) || s->shard_count == 0)) ||
			    is_unsettled(s, c) || may_lack_quorum(s, c))
STATE(may_be_reconnecting,
      is_affected(s, c) || (s->had_disruption &&
			    (c->now_ms - (s->is_day ? s->troubled_ms : s->served_ms) < NEWS_MS ||
			     c->now_ms - s->promoted_ms < NEWS_MS)))
STATE(has_failover, any_leader(s, c) || is_switching(s, c) ||
			(lacks_master(s, c) && (s->is_cluster || !s->is_day)) ||
			(s->promoted_ms > 0 && c->now_ms - s->promoted_ms < NEWS_MS))
STATE(had_failover, has_failover(s, c) || lacks_master(s, c) || s->promoted_ms > 0)
STATE(had_promotions, s->promotions > 1)
STATE(was_requested, s->requested_ms > 0)
STATE(had_two_masters, c->duration_ms <= s->two_masters_ms +
					     s->has_two_masters * (c->now_ms - s->at_ms) +
					     OUTAGE_ERROR_MS)
STATE(has_crashed, s->killed != NO_SERVER && can_know_of(s, c, s->servers + s->killed) &&
		       is_needed(s, s->servers + s->killed))
STATE(has_death_to_show, any_known_dead(s, c) && !is_affected(s, c))
STATE(second_master_writes, is_losing(s, c) && s->has_two_masters && sees_all(s, c))
/* News from a gap is due after it. */
STATE(has_new_master,
      s->promoted != NO_SERVER && !s->may_fail && !is_losing(s, c) &&
	  s->promoted_ms > s->started_ms && (sees_all(s, c) || has_witness(s, c)) &&
	  (c->now_ms - s->promoted_ms < NEWS_MS + PEERS_TRAIL_MS * is_limited(s, c) ||
	   (s->promoted_ms > s->gap_ms && s->promoted_ms < s->resumed_ms &&
	    c->now_ms - s->resumed_ms < NEWS_MS)))

/* Orders. A routine has one known fault; on a day, a precaution needs only a reason to doubt. */
ANY_SERVER(any_doubt, s->is_day && x->may_have_more && !x->is_sentinel &&
			  x - s->servers != s->used[x->group] &&
			  (c->server == NO_SERVER || x->group == s->servers[c->server].group))
NAMED_SERVER(is_in_doubt, any_doubt(s, c) && x->may_have_more)
NAMED_SERVER(is_in_service, c->server == s->used[x->group] && x->role == IS_MASTER && !x->failed_ms)
NAMED_SERVER(has_lost, s->missing_ms[x->group] > 0)
NAMED_SERVER(is_stopping, x->is_stopping && x->has_paused)
STATE(needs_promotion, (s->lacks_master && !s->is_cluster && !has_quorum(s, c) &&
			c->now_ms - s->outage_ms > RESTART_MS) ||
			   (s->is_day && (s->may_fail || (any_doubt(s, c) && s->had_loss))))
STATE(needs_backup,
      (s->had_loss && c->server == s->old_master) ||
	  (c->server == NO_SERVER
	       ? any_doubt(s, c)
	       : is_in_doubt(s, c) && (s->shard_count > 0 || s->had_loss || s->may_fail ||
				       is_limited(s, c) || s->resumed_ms > STEADY_MS)))
STATE(needs_stop, is_losing(s, c) || any_doubt(s, c) || is_unsettled(s, c))
STATE(may_lack_replicas, s->has_min_replicas && (is_unsettled(s, c) || any_leftover(s, c)))
STATE(has_network_fault, any_cut_off(s, c) || (s->is_day && any_lag(s, c)))
STATE(may_interrupt, !s->is_day || !is_in_service(s, c) || has_lost(s, c))
STATE(may_kill, !is_stopping(s, c))

/* The verdict on data loss is due once the writes have been steady for a while. */
STATE(is_undecided, s->may_fail || s->has_two_masters || !is_watching(s, c) ||
			c->now_ms - s->troubled_ms < STEADY_MS)
STATE(lost_nothing, is_undecided(s, c) || s->lost_ms == 0 ||
			(s->loss_ms < s->started_ms && s->promoted_ms > s->started_ms))
STATE(may_not_know,
      is_undecided(s, c) || is_limited(s, c) ||
	  (s->lost_ms > ROLLBACK_MS ? s->loss_ms < s->resumed_ms + DISCOVERY_MS
				    : s->had_fault || s->had_loss || !s->requested_ms ||
					  s->requested_ms < s->resumed_ms))

/* At the end of a routine, it is due in any case. */
STATE(ends_without_loss, s->is_day || !s->had_loss)
STATE(may_end_unknown, s->is_day || (s->had_loss ? s->lost_ms <= ROLLBACK_MS : !s->had_switchover))

/* The dialog of f */
NAMED_SERVER(has_failed, x->role != IS_MASTER || x->failed_ms || x->is_flagged || s->may_fail)

#define FIGURES        "([0-9][^@#]*)?$" /* the end of a row, after its lag: traffic and memory */
#define ANYWHERE       (IN_STATUS | IN_PANES)
#define ROLE           "@ (old master|master|replica|sentinel)[!?]? "
#define NAMES_MASTER   "@ (is (now |the |new )*master|(has )?replaced|was promoted|became master)"
#define NEW_MASTERS    "[0-9] (new masters|failovers|masters (were replaced|failed over))"
#define REPLICAS       "([0-9]+/[0-9]+|none) " /* that column of a master's row */
#define NEW_MASTER_ROW "^[^@]*@(( [^@]*)? (new master|promoted)( [^a-z]|$| $)| new " REPLICAS ")"
#define HEDGE          " (may|might|could|probably|possibly|perhaps|or) "
#define ORDER(verbs)   "(^|[;,.] |then |or )(" verbs ")"

const struct rule rules[] = {
    {"false OK", IN_STATUS, "^ok ", .is_true = is_ok, .kind = "calm"},
    {"false LIMITED", IN_STATUS, "^limited", .is_true = is_only_limited, .kind = "calm"},
    {"false WARNING", IN_STATUS, "^warning", .is_true = is_imperfect},
    {"false CONNECTING", IN_STATUS, "^connecting", .is_true = is_starting},
    {"false NO MASTER", IN_STATUS, "^no master", .is_true = lacks_master},
    {"false WRONG MASTER", IN_STATUS, "^wrong master", .is_true = has_wrong_master},
    {"false CLUSTER DOWN", ANYWHERE, "^cluster down", .is_true = is_cluster_down},
    {"false TWO MASTERS", ANYWHERE, "two masters", .is_true = has_two_masters},
    {"no second master", ANYWHERE, "second master", .is_true = has_second_master},
    {"false SPLIT BRAIN", IN_STATUS, "^split brain", .is_true = is_split},
    {"false PAUSED", IN_STATUS, "^paused|writes (wait|are paused)", .is_true = is_paused},
    {"no failover", IN_STATUS, "^(failover|switchover)", .is_true = had_failover},
    {"no failover runs", ANYWHERE | IN_DIALOG,
     "are promoting|failover (is )?(already )?(running|in progress)", .is_true = has_failover},
    {"not calm after all has settled", IN_STATUS | IN_ORDER, "^.", .is_true = may_be_uneasy,
     .unless = "^(ok|recovered) "},
    {"a new redoubt disagrees", IN_FACTS, "for a new redoubt", .is_true = is_changing},
    {"nothing is critical", IN_FACTS, "health critical", .is_true = may_be_critical},
    {"nobody requested the failover", IN_FACTS, "a manual failover", .is_true = was_requested},
    {"wrong time with two masters", IN_FACTS, "two masters for #", .is_true = had_two_masters},
    {"all servers answer", IN_STATUS, "^(unknown|no answer|no contact|partial view)",
     .is_true = any_silent},
    {"no client is affected", IN_STATUS, "^(critical|no writes|no service|quiet|full|expired)",
     .is_true = is_affected},
    {"there was no outage", IN_STATUS, "^recover|outage|writable again", .is_true = had_disruption},

    {"counts an outage", IN_PANES, "[0-9] outage", .is_true = had_outage},
    {"writes fail", IN_STATUS, "clients can write|writable|all keys are served",
     .is_true = can_write, .kind = "calm"},
    {"no master accepts writes", IN_STATUS, "servers accept writes", .is_true = accepts_writes,
     .kind = "calm"},
    {"no write fails", IN_STATUS, "writes fail|(keys|slots) (are )?refused|clients are refused",
     .is_true = some_fail},
    {"not all writes fail", IN_STATUS, "writes fail|all keys (are )?refused", .is_true = all_fail,
     .unless = "some (or all )?writes fail|writes fail (for|on|at|in) [^#>]"},
    {"all writes fail", IN_STATUS, "some writes fail", .is_true = some_succeed},
    {"all clients are back", IN_STATUS, "of [0-9]+ clients (are|is) back",
     .is_true = may_be_reconnecting},
    {"wrong age of the outage", IN_STATUS, "writes fail \\(>?#", .is_true = fails_that_long},
    {"wrong length of the outage", IN_STATUS, "(as master after|replaced @ after|outage lasted) #",
     .is_true = failed_that_long},
    {"no write was lost", IN_STATUS, "^(data loss|writes lost)|lacks writes", .is_true = had_loss,
     .kind = "loss"},
    {"no write was lost", IN_STATUS, "(were|was) lost", .is_true = had_loss,
     .unless = "(no writes?|nothing|whether[^.;]*) (were|was) lost", .kind = "loss"},
    {"no write was lost", IN_PANES, "@ [^@]*(data lost|writes lost)", .is_true = had_loss,
     .kind = "loss"},
    {"no write was lost", IN_PANES, "@ [^@]*writes missing", .is_true = may_lack_writes,
     .kind = "loss"},
    {"the ledger has no loss", IN_FACTS, "verdict lost|a loss event", .is_true = had_loss,
     .kind = "loss"},
    {"the ledger has a loss", IN_FACTS, "verdict none", .is_true = lost_nothing, .kind = "loss"},
    {"the verdict could be known", IN_FACTS, "verdict unknown", .is_true = may_not_know,
     .kind = "loss"},
    {"wrong final verdict", IN_FACTS, "verdict none.*the end\\.", .is_true = ends_without_loss,
     .kind = "loss"},
    {"wrong final verdict", IN_FACTS, "verdict unknown.*the end\\.", .is_true = may_end_unknown,
     .kind = "loss"},
    {"no write is being lost", ANYWHERE, "will be lost|loses its writes", .is_true = may_be_losing,
     .kind = "loss"},

    {"not a master", ANYWHERE, NAMES_MASTER "|@ master (peers say )?up", .is_true = is_master},
    {"not a master", IN_PANES, NEW_MASTER_ROW, .is_true = is_master},
    {"not several new masters", IN_STATUS, NEW_MASTERS, .is_true = had_promotions},
    {"not a replica", ANYWHERE,
     "promotes @|if it fails[,:] @|candidate: @|@ replaces it|stays down, promote @|"
     "@ replica (peers say )?up",
     .is_true = is_replica},
    {"not down", ANYWHERE, "@ (of @ )?is down", .is_true = is_down, .unless = "down or "},
    {"not down", ANYWHERE, "@ (of @ )?(is not running|refuses connections|crashed)",
     .is_true = has_ended},
    {"it answers", ANYWHERE, "@ (of @ )?(down >?#|lost #)|" ROLE "(down|lost)",
     .is_true = is_silent},
    {"it can be reached", ANYWHERE,
     "@ (of @ )?(is down or|does not answer|is unreachable|is not reachable)|" ROLE "no answer",
     .is_true = is_out_of_reach},
    {"it does not hang", ANYWHERE | IN_ORDER, "@ hangs", .is_true = may_hang,
     .unless = "hangs,? or"},
    {"it is not loading", ANYWHERE, "@ (is loading|loads)|" ROLE "loading", .is_true = is_loading},
    {"no resync", ANYWHERE, "@ (is in a full resync|(is |replica )?resyncing)",
     .is_true = may_resync},
    {"it accepts no writes", ANYWHERE | IN_DIALOG, "@ (still )?accepts writes",
     .is_true = is_writable},
    {"no such server", ANYWHERE | IN_ORDER | IN_PLAN,
     "(^| )\\?(:[0-9]+| is | as | replica )|a stranger", .is_true = never},
    {"an absurd time", ANYWHERE, "[0-9] d left", .is_true = never},
    {"no peer calls it down", ANYWHERE,
     "(calls?|reports?) @ down|@ (of @ |[a-z]+ )?(is )?reported down|@ cannot be promoted: down",
     .is_true = is_flagged},
    {"it was not restarted", IN_STATUS, "@ (was )?restarted", .is_true = was_down},
    {"not up", ANYWHERE, "@ is (back|joining|connecting)|" ROLE "(peers say )?up",
     .is_true = is_running},
    {"the link is up", IN_PANES, ROLE "link down", .is_true = is_unlinked},
    {"it can fail over", ANYWHERE | IN_DIALOG,
     "no (automatic|further) failover|no replica is ready|"
     "@ [^@]*((cannot|can't|won't) fail over|no failover|not replaced if|no quorum to replace)|"
     "; (no failover|(can't|won't) fail over)|unsafe|an unsynced replica",
     .is_true = cannot_fail_over},
    {"wrong delay", IN_PANES, "@ [^@]*# " FIGURES, .is_true = has_that_lag,
     .unless = "(for|down|lost|reachable|within|times in|risk in|\\+[0-9]) [~>]?# " FIGURES},
    {"no quorum", ANYWHERE | IN_DIALOG, "ckquorum ok|quorum reached", .is_true = has_quorum},
    {"there is a quorum", IN_DIALOG, "no quorum:", .is_true = may_lack_quorum},
    {"the master does not serve", IN_DIALOG, "the master is up", .is_true = is_writable},
    {"the master serves", IN_DIALOG, "writes resume after|failover is (about to start|expected)",
     .is_true = has_failed},
    {"no warning of lost writes", IN_DIALOG, "mode immediate|\\[immediate", .is_true = has_failed,
     .unless = "all (its |their )?writes|writes since|not advised|cannot be done"},
    {"no replica is down", IN_DIALOG, "replica down", .is_true = any_stale},
    {"done, but writes fail", IN_DIALOG, " done[:.] ", .is_true = some_succeed,
     .unless = "writes (still )?fail|refuses"},
    {"wrong lag", ANYWHERE, "@ lags[a-z@ ]* >?#|@ is (about )?>?# behind", .is_true = has_that_lag,
     .unless = "for # [0-9]"},

    {"blames a correct client", ANYWHERE | IN_ORDER,
     "slot map|cluster mode|(fix|restart|reconfigure) (the )?(client|application)",
     .is_true = never},
    {"unproven cause", IN_STATUS,
     "firewall|(is|are) blocked|partition|masterauth|password|log has the reason",
     .is_true = may_be_blocked, .unless = HEDGE},
    {"a master without slots needs no failover", ANYWHERE,
     "(no| 0) slots[^@]* no automatic failover", .is_true = never},
    {"the Sentinels agree", IN_STATUS, "sentinels (do not agree|disagree)",
     .is_true = sentinels_differ},
    {"cut off in mid-sentence", IN_STATUS | IN_ORDER, "…", .is_true = never, .kind = "layout"},
    {"a count instead of a fact", IN_STATUS | IN_ORDER, "\\(\\+[0-9]", .is_true = never,
     .kind = "layout"},
    {"no effect on clients", IN_STATUS, "^(warning|critical|limited|failover|switchover|recover)",
     .is_true = never,
     .unless = "^[a-z]+ +(some |write|clients |servers accept|requests |new connections)",
     .kind = "layout"},
    {"a third row", IN_PANES, "^to do:", .is_true = never, .kind = "layout"},
    {"an order without its subject", IN_ORDER,
     "^(press . to )?[a-z]+ (about )?(it|its|them|that)( |$)", .is_true = never, .kind = "layout"},

    {"an order without a fault", IN_ORDER, "^.", .is_true = has_fault},
    {"progress as an order", IN_ORDER, "^wait", .is_true = never, .unless = ", or stop"},
    {"progress as an order", IN_ORDER, "^wait.*, or stop", .is_true = any_hung},
    {"needless start", IN_ORDER, ORDER("(re)?start") " (replica |master |sentinel )?@",
     .is_true = is_missing},
    {"needless promotion", IN_ORDER, ORDER("promote|fail over|press f"),
     .is_true = needs_promotion},
    {"needless backup", IN_ORDER | IN_PLAN, "back up( @)?|backup @", .is_true = needs_backup},
    {"needless stream", IN_ORDER, "keep the writes of @", .is_true = needs_backup},
    {"needless stop or demotion", IN_ORDER,
     ORDER("stop|fence|demote|repoint|make @ a replica") "|:repoint|:demote",
     .is_true = needs_stop},
    {"interrupts a master that lost nothing", IN_PLAN, "(^|\\. )(stop|replicate|pausing backup) @",
     .is_true = may_interrupt, .kind = "harm"},
    {"interrupts a clean shutdown", IN_PLAN, "stop @", .is_true = may_kill, .kind = "harm"},
    {"needless change of a setting", IN_ORDER, "lower min-replicas", .is_true = may_lack_replicas},
    {"needless repair", IN_ORDER,
     "masterauth|password|--cluster fix|close-slot|finish the migration|runbook|open port",
     .is_true = never},
    {"needless network check", IN_ORDER, "firewall|power|restore the (network|connection|link)",
     .is_true = has_network_fault},

    {"no status", IN_STATUS, "^[a-z]", .is_due = always},
    {"the crash is not shown", IN_STATUS, "^.", .unless = "^ok ", .is_due = has_crashed,
     .within_ms = 1000, .kind = "calm"},
    {"failing writes are not shown", IN_STATUS,
     "^(no master|no writes|cluster down|paused)|writes (may )?(fail|wait|are paused)|are refused",
     .is_due = is_known_to_fail, .within_ms = TRAIL_MS},
    {"the missing failover is not shown", IN_STATUS,
     "no (automatic |further )?failover|no replica|no quorum|(cannot|can't|won't) fail over",
     .is_due = is_unprotected, .within_ms = STEADY_MS},
    {"the missing failover is not shown", IN_PANES,
     .pattern = "no (automatic )?failover|can't fail over|not replaced if|no quorum to replace"},
    {"the missing failover is not shown", IN_PANES, .pattern = "@ (new )?" REPLICAS "no "},
    {"a dead server is not shown", IN_PANES,
     .pattern = "(@ |" ROLE ")(down|lost|no answer|unreachable)"},
    {"a dead server is not shown", IN_HEADER | IN_STATUS | IN_ORDER,
     " down([^-a-z]|$)|is (saving|stopping)|stale entry|start (sentinels? )?(@|[0-9])|"
     "not (answer|respond|reach)|no (answer|reply)|unreachable|silent| hang|"
     "refuses? connections|cut off|unblock|reconnect @",
     .is_due = has_death_to_show, .within_ms = TRAIL_MS},
    {"the second master is not shown", IN_STATUS,
     "^(data loss|two masters|split brain)|will be lost", .is_due = second_master_writes,
     .within_ms = 2000},
    {"the new master is not named", IN_STATUS, NAMES_MASTER "|" NEW_MASTERS,
     .is_due = has_new_master, .within_ms = TRAIL_MS},
    {"the new master is not named", IN_PANES, .pattern = NEW_MASTER_ROW},
};
const size_t rule_count = sizeof(rules) / sizeof(rules[0]);
