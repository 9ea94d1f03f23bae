/* Monitors SENTINEL FAILOVER COORDINATED through the master's INFO. The master performs this
 * failover, and the Sentinels do not learn why it fails. */
#include <string.h>

#include "base/mem.h"
#include "base/units.h"
#include "actions/failover/failover.h"
#include "analysis/health/availability.h"
#include "analysis/state/server_state.h"

/* The master starts the failover immediately, so its INFO must show that within this time. */
#define START_TIMEOUT_MS 2000

/* State of a coordinated failover, stored in action.plan. */
struct coordinated {
	bool has_started;  /* the master's INFO has shown the failover */
	int64_t paused_ms; /* how long writes have been paused */
};

enum master_status { MASTER_NO_PROBLEM, MASTER_PAUSED, MASTER_NEVER_STARTED, MASTER_HANGS };

static bool reports_failover(const struct node *n)
{
	return n->info.failover_state[0] != '\0' &&
	       strcmp(n->info.failover_state, "no-failover") != 0;
}

/* Unlike a dead master, a hung master may still run the command that waits in its socket. */
static bool hangs(const struct node *n)
{
	return node_hangs(n);
}

static enum master_status check_master(struct action *a, const struct failover_record *f,
				       const struct node *old, int64_t now_ms)
{
	struct coordinated *c = a->plan;

	if (!c)
		a->plan = c = mem_alloc(sizeof(*c));
	if (!old)
		return MASTER_NO_PROBLEM;
	if (!failover_node_is_up(old))
		return hangs(old) ? MASTER_HANGS : MASTER_NO_PROBLEM;
	if (old->info_at_ms <= a->sent_ms || server_last_role(old) != ROLE_MASTER)
		return MASTER_NO_PROBLEM;
	c->has_started |= reports_failover(old);
	if (reports_failover(old) && old->denials.paused_ms != 0) {
		c->paused_ms = now_ms - old->denials.paused_ms;
		return MASTER_PAUSED;
	}
	return !c->has_started && f && f->step_ms[STEP_PROMOTING] >= a->sent_ms &&
		       old->info_at_ms > f->step_ms[STEP_PROMOTING] + START_TIMEOUT_MS
		   ? MASTER_NEVER_STARTED
		   : MASTER_NO_PROBLEM;
}

void failover_describe_coordinated(struct action *a, const struct model *m, const struct group *g,
				   const struct failover_record *f, const struct node *old,
				   int64_t now_ms)
{
	char addr[ENDPOINT_TEXT_BYTES], age[UNITS_BYTES];
	enum master_status master_status = check_master(a, f, old, now_ms);
	const struct coordinated *c = a->plan;
	struct availability s;

	if (master_status == MASTER_NO_PROBLEM)
		return;
	endpoint_format(&old->addr, addr);
	if (master_status == MASTER_PAUSED) {
		availability_of_writes(m, g, &s);
		sheet_subject_add(&a->sheet, HEALTH_CRITICAL, ABOUT_WRITES,
				  "paused for %s at %s: %s", units_duration(c->paused_ms, age),
				  addr, s.advice);
	} else if (master_status == MASTER_NEVER_STARTED) {
		sheet_line_add(&a->sheet, HEALTH_CRITICAL, "master",
			       "%s does not start it: the Sentinels' own user there "
			       "needs " COORDINATED_PERMISSIONS,
			       addr);
	} else {
		sheet_line_add(&a->sheet, HEALTH_CRITICAL, "master",
			       "%s hangs, and may still carry this out when it continues", addr);
	}
}

bool failover_end_coordinated(struct action *a, const struct failover_record *f,
			      const struct node *old, int64_t now_ms)
{
	char addr[ENDPOINT_TEXT_BYTES];
	enum master_status master_status = check_master(a, f, old, now_ms);

	if (master_status == MASTER_HANGS)
		action_end(a, ACTION_UNKNOWN,
			   "the Sentinels gave up, but %s hangs, and may still carry it out "
			   "when it continues",
			   endpoint_format(&old->addr, addr));
	else if (master_status == MASTER_NEVER_STARTED)
		action_end(a, ACTION_FAILED,
			   "%s is still master and never started it: the Sentinels' own user "
			   "there needs " COORDINATED_PERMISSIONS,
			   endpoint_format(&old->addr, addr));
	return master_status == MASTER_HANGS || master_status == MASTER_NEVER_STARTED;
}

int64_t failover_coordinated_paused_ms(const struct action *a)
{
	const struct coordinated *c =
	    a->failover.mode == &mode_sentinel_coordinated ? a->plan : NULL;

	return c ? c->paused_ms : 0;
}
