/* SENTINEL FAILOVER COORDINATED, which only the master can carry out: its Sentinels hear nothing of why it doesn't. So
 * the master's own INFO is read while it runs. */
#include "config.h"

#include <string.h>

#include "base/mem.h"
#include "base/units.h"
#include "actions/failover/failover.h"
#include "analysis/health/availability.h"

/* It pauses writes as soon as it is told to: an INFO of so much later has that. */
#define BEGUN_MS 2000

/* The action's plan. */
struct coordinated {
	bool begun;        /* the master said so */
	int64_t paused_ms; /* for so long writes waited */
};

enum hitch { GOES_ON, WRITES_WAIT, NEVER_BEGUN, HANGS };

static bool says_failover(const struct node *n)
{
	return n->info.failover_state[0] != '\0' &&
	       strcmp(n->info.failover_state, "no-failover") != 0;
}

/* Who is dead carries out nothing any more; who hangs has the command in its socket. */
static bool hangs(const struct node *n)
{
	return n->link.state == LINK_SILENT;
}

static enum hitch look(struct action *a, const struct failover_record *f, const struct node *old,
		       int64_t now_ms)
{
	struct coordinated *c = a->plan;

	if (!c)
		a->plan = c = mem_alloc(sizeof(*c));
	if (!old)
		return GOES_ON;
	if (!failover_node_is_up(old))
		return hangs(old) ? HANGS : GOES_ON;
	if (old->info_at_ms <= a->sent_ms || old->info.role != ROLE_MASTER)
		return GOES_ON;
	c->begun |= says_failover(old);
	if (says_failover(old) && old->denials.paused_ms != 0) {
		c->paused_ms = now_ms - old->denials.paused_ms;
		return WRITES_WAIT;
	}
	return !c->begun && f && f->step_ms[STEP_PROMOTING] >= a->sent_ms &&
		       old->info_at_ms > f->step_ms[STEP_PROMOTING] + BEGUN_MS
		   ? NEVER_BEGUN
		   : GOES_ON;
}

void failover_say_coordinated(struct action *a, const struct model *m, const struct group *g,
			      const struct failover_record *f, const struct node *old,
			      int64_t now_ms)
{
	char addr[ENDPOINT_TEXT_BYTES], age[UNITS_BYTES];
	enum hitch hitch = look(a, f, old, now_ms);
	const struct coordinated *c = a->plan;
	struct availability s;

	if (hitch == GOES_ON)
		return;
	endpoint_format(&old->addr, addr);
	if (hitch == WRITES_WAIT) {
		availability_of_writes(m, g, now_ms, &s);
		sheet_line_add(&a->sheet, HEALTH_CRITICAL, "writes", "paused for %s at %s: %s",
			       units_duration(c->paused_ms, age), addr, s.cure);
	} else if (hitch == NEVER_BEGUN) {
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
	enum hitch hitch = look(a, f, old, now_ms);

	if (hitch == HANGS)
		action_end(a, ACTION_UNKNOWN,
			   "the Sentinels gave up, but %s hangs, and may still carry it out "
			   "when it continues",
			   endpoint_format(&old->addr, addr));
	else if (hitch == NEVER_BEGUN)
		action_end(a, ACTION_FAILED,
			   "%s is still master and never started it: the Sentinels' own user "
			   "there needs " COORDINATED_PERMISSIONS,
			   endpoint_format(&old->addr, addr));
	return hitch == HANGS || hitch == NEVER_BEGUN;
}

int64_t failover_coordinated_paused_ms(const struct action *a)
{
	const struct coordinated *c = a->form == FORM_COORDINATED ? a->plan : NULL;

	return c ? c->paused_ms : 0;
}
