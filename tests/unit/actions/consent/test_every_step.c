/*
 * Lets each fault strike each member after each command of every mode, of :repoint, :demote,
 * :replicate and the recovery. staged_action.c judges the commands and the result.
 */
#include "actions/failover/failover.h"
#include "actions/failover/mode_table.h"
#include "actions/membership/newcomer.h"
#include "tests/unit/actions/consent/staged_action.h"

enum { REPORTS_MAX = 5 };

struct procedure {
	const char *name;
	enum deployment_kind kind;
	const struct action_kind *action;
	enum failover_mode_id mode;
	void (*before)(struct staged *s); /* leads to the state in which the dialog opens */
	const char *lacks;                /* a permission, which makes the dialog fall back */
};

static struct staged s;
static int violations;

/* --- the situations --------------------------------------------------------------------------- */

/* Its replicas have lost their links, and lack its last writes. */
static void cut_off_master(struct staged *t)
{
	t->o.servers[NEW].is_blocked = t->o.servers[OTHER].is_blocked = true;
	outage_write(&t->o, OLD, 10);
	outage_run(&t->o, 2);
	t->o.servers[NEW].is_blocked = t->o.servers[OTHER].is_blocked = false;
}

static void hung_master(struct staged *t)
{
	outage_fail(&t->o, OLD, IS_HUNG);
	outage_run(&t->o, 12);
}

static void dead_master(struct staged *t)
{
	outage_fail(&t->o, OLD, IS_STOPPED);
	outage_run(&t->o, 3);
}

static void dead_majority(struct staged *t)
{
	outage_fail(&t->o, OUTAGE_MEMBERS, IS_STOPPED);
	dead_master(t);
	outage_run(&t->o, 5);
}

static void valkey_9(struct staged *t)
{
	t->o.is_valkey_9 = true;
	outage_run(&t->o, 1);
}

/* The Sentinels still name the dead master. */
static void manual_promotion(struct staged *t)
{
	dead_master(t);
	outage_replicaof(&t->o, NEW, AS_MASTER);
	outage_run(&t->o, 3);
}

/* The Sentinels cannot replace the dead master, because they have forgotten its replicas. */
static void reset_sentinels(struct staged *t)
{
	dead_master(t);
	for (int i = OUTAGE_MEMBERS; i < OUTAGE_SERVERS; i++)
		t->o.servers[i].setup.forgotten = 1U << NEW | 1U << OTHER;
	outage_run(&t->o, 8);
}

static void no_master(struct staged *t)
{
	outage_replicaof(&t->o, OLD, NEW);
	outage_run(&t->o, 3);
}

static void second_master(struct staged *t)
{
	outage_elect(&t->o, NEW);
	outage_write(&t->o, OLD, 10);
	outage_run(&t->o, 2);
}

/* A real master without replicas sends no pings. */
static void older_copy(struct staged *t)
{
	t->o.sends_no_pings = true;
	for (int i = OUTAGE_MEMBERS; i < OUTAGE_SERVERS; i++)
		t->o.servers[i].setup.forgotten = 1U << OTHER;
	outage_replicaof(&t->o, OTHER, AS_MASTER);
	outage_write(&t->o, OLD, 10);
	outage_run(&t->o, 3);
}

static void empty_server(struct staged *t)
{
	older_copy(t);
	outage_fail(&t->o, OTHER, IS_STOPPED);
	outage_wipe(&t->o, OTHER);
	outage_start(&t->o, OTHER, AS_MASTER);
	outage_run(&t->o, 3);
}

static const struct procedure procedures[] = {
    {"Sentinel", KIND_SENTINEL, &action_failover, FAILOVER_GRACEFUL, NULL, NULL},
    {"Sentinel", KIND_SENTINEL, &action_failover, FAILOVER_COORDINATED, valkey_9, NULL},
    {"Sentinel", KIND_SENTINEL, &action_failover, FAILOVER_IMMEDIATE, NULL, NULL},
    {"Sentinel", KIND_SENTINEL, &action_failover, FAILOVER_DIRECT, NULL, NULL},
    {"Sentinel", KIND_SENTINEL, &action_failover, FAILOVER_FORCE, cut_off_master, NULL},
    {"Sentinel", KIND_SENTINEL, &action_failover, FAILOVER_TAKEOVER, hung_master, NULL},
    {"standalone", KIND_REPLICATION, &action_failover, FAILOVER_GRACEFUL, NULL, NULL},
    {"standalone, FAILOVER", KIND_REPLICATION, &action_failover, FAILOVER_GRACEFUL, NULL,
     "client|pause"},
    {"standalone, dead master", KIND_REPLICATION, &action_failover, FAILOVER_ANY, dead_master,
     NULL},
    {"standalone, no master", KIND_REPLICATION, &action_failover, FAILOVER_ANY, no_master, NULL},
    {"standalone", KIND_REPLICATION, &action_failover, FAILOVER_DIRECT, NULL, NULL},
    {"standalone", KIND_REPLICATION, &action_failover, FAILOVER_FORCE, cut_off_master, NULL},
    {"standalone", KIND_REPLICATION, &action_failover, FAILOVER_TAKEOVER, hung_master, NULL},
    {"cluster", KIND_CLUSTER, &action_failover, FAILOVER_GRACEFUL, NULL, NULL},
    {"cluster", KIND_CLUSTER, &action_failover, FAILOVER_FORCE, dead_master, NULL},
    {"cluster", KIND_CLUSTER, &action_failover, FAILOVER_TAKEOVER, dead_majority, NULL},
    {":repoint, promoted", KIND_SENTINEL, &action_repoint, FAILOVER_ANY, manual_promotion, NULL},
    {":repoint, forgotten", KIND_SENTINEL, &action_repoint, FAILOVER_ANY, reset_sentinels, NULL},
    {":demote", KIND_SENTINEL, &action_demote, FAILOVER_ANY, second_master, NULL},
    {":replicate, older", KIND_SENTINEL, &action_add_replica, FAILOVER_ANY, older_copy, NULL},
    {":replicate, older", KIND_REPLICATION, &action_add_replica, FAILOVER_ANY, older_copy, NULL},
    {":replicate, empty", KIND_REPLICATION, &action_add_replica, FAILOVER_ANY, empty_server, NULL},
};

/* --- one run ---------------------------------------------------------------------------------- */

static void fall_back(const char *permission)
{
	char argv[ACTION_ASK_ARGV][NAME_BYTES], error[100];
	struct action_facts facts;

	snprintf(error, sizeof(error),
		 "NOPERM this user has no permissions to run the '%s' command", permission);
	assert_true(action_ask(s.a, s.o.w.m, argv, s.o.w.now) > 0);
	action_asked(s.a, ANSWER_REFUSED, error, s.o.w.now, &facts);
	assert_true(failover_fall_back(s.a, s.o.w.m, s.o.w.now));
}

struct run {
	int stop_at; /* the count of commands at which `purpose` takes over; -1: the action ends */
	enum recovery_purpose purpose;
	int fault_at, fault, victim;
};

/* Returns the number of commands, or -1 if the run ended before the fault. */
static int run(const struct procedure *p, struct run r)
{
	staged_start(&s, p->kind, true);
	if (p->before)
		p->before(&s);
	staged_open(&s, p->action, p->mode);
	if (p->lacks)
		fall_back(p->lacks);
	s.stop_at = r.stop_at;
	s.fault_at = r.fault_at;
	s.fault = (enum staged_fault)r.fault;
	s.victim = r.victim;
	if (staged_confirm(&s)) {
		staged_run_action(&s);
		if (s.has_journal && journal_has_changes(&s.journal))
			staged_run_recovery(&s, r.purpose);
		staged_judge_outcome(&s);
	}
	if (r.fault_at < 0 && r.stop_at < 0 && s.stage != ACTION_VERIFIED)
		snprintf(s.violation, sizeof(s.violation), "it fails without a fault");
	if (s.violation[0] != '\0' && violations++ < REPORTS_MAX)
		print_error("%s %s: %s\n%s  %s\n", p->name, s.a->mode ? s.a->mode->name : "",
			    s.violation, buf_str(&s.trace), s.outcome);
	int commands = s.fault_at < 0 ? s.commands : -1;

	staged_end(&s);
	return commands;
}

/* Commands that are sent together have no step between them. */
static void strike_at_each_step(const struct procedure *p, struct run r, int first)
{
	r.fault_at = -1;
	int last = run(p, r);

	for (r.fault_at = first; r.fault_at <= last; r.fault_at = s.struck_at + 1) {
		for (r.fault = 0; r.fault < STAGED_FAULTS; r.fault++)
			for (r.victim = OLD; r.victim <= OTHER; r.victim++)
				if (run(p, r) < 0)
					return;
	}
}

static void no_action_overwrites_an_unconfirmed_copy(void **state)
{
	(void)state;
	violations = 0;
	for (size_t i = 0; i < sizeof(procedures) / sizeof(procedures[0]); i++)
		strike_at_each_step(&procedures[i],
				    (struct run){.stop_at = -1, .purpose = RECOVERY_CHECK}, 0);
	assert_int_equal(violations, 0);
}

static void interrupt_at_each_step(const struct procedure *p, enum recovery_purpose purpose)
{
	int last = run(p, (struct run){.stop_at = -1, .purpose = RECOVERY_CHECK, .fault_at = -1});

	for (int stop_at = 1; stop_at <= last; stop_at++) {
		struct run r = {.stop_at = stop_at, .purpose = purpose, .fault_at = -1};

		run(p, r);
		if (s.stopped_at != stop_at || !s.has_changed_roles)
			continue;
		strike_at_each_step(p, r, stop_at);
	}
}

static void no_recovery_overwrites_an_unconfirmed_copy(void **state)
{
	(void)state;
	violations = 0;
	for (size_t i = 0; i < sizeof(procedures) / sizeof(procedures[0]); i++) {
		const struct procedure *p = &procedures[i];

		if (p->kind == KIND_CLUSTER || p->mode != FAILOVER_GRACEFUL)
			continue;
		interrupt_at_each_step(p, RECOVERY_GUARD);
		interrupt_at_each_step(p, RECOVERY_REPAIR);
	}
	assert_int_equal(violations, 0);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(no_action_overwrites_an_unconfirmed_copy),
	    cmocka_unit_test(no_recovery_overwrites_an_unconfirmed_copy),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
