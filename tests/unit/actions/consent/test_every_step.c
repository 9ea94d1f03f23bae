/*
 * Lets a fault strike a member after each round of commands of every mode, of :repoint, :demote,
 * :replicate and the recovery. judged_action.c judges the commands and the result.
 *
 * A sample of the cases runs by default. OUTAGE_CASES=all tries every pair of fault and victim at
 * every round, OUTAGE_CASES=2/5 the second of five parts, and OUTAGE_CASES=NAME the case that a
 * report has named.
 */
#include "actions/failover/mode_table.h"
#include "actions/membership/newcomer.h"
#include "base/hash.h"
#include "base/text.h"
#include "tests/unit/actions/consent/judged_action.h"
#include "tests/unit/helpers/outage_seams.h"

enum { REPORTS_MAX = 5, CASE_BYTES = 64, PAIRS = MEMBER_FAULTS * OUTAGE_MEMBERS };
/* One in so many cases is tried. */
enum { ACTION_STRIDE = 11, RECOVERY_STRIDE = 59 };

struct procedure {
	const char *name;
	enum deployment_kind kind;
	const struct action_kind *action;
	enum failover_mode_id mode;
	void (*before)(void); /* leads to the state in which the dialog opens */
};

static int violations;

/* --- the situations --------------------------------------------------------------------------- */

/* Its replicas have lost their links, and lack its last writes. */
static void cut_off_master(void)
{
	rig.o.servers[NEW].is_blocked = rig.o.servers[OTHER].is_blocked = true;
	outage_write(&rig.o, OLD, 10);
	rig_pass(2000);
	rig.o.servers[NEW].is_blocked = rig.o.servers[OTHER].is_blocked = false;
}

static void hung_master(void)
{
	outage_fail(&rig.o, OLD, IS_HUNG);
	rig_pass(12000);
}

static void dead_master(void)
{
	outage_fail(&rig.o, OLD, IS_STOPPED);
	rig_pass(3000);
}

static void dead_majority(void)
{
	outage_fail(&rig.o, OUTAGE_MEMBERS, IS_STOPPED);
	dead_master();
	rig_pass(5000);
}

static void valkey_9(void)
{
	rig.o.is_valkey_9 = true;
	rig_pass(1000);
}

/* The Sentinels still name the dead master. */
static void manual_promotion(void)
{
	dead_master();
	outage_replicaof(&rig.o, NEW, AS_MASTER);
	rig_pass(3000);
}

/* The Sentinels cannot replace the dead master, because they have forgotten its replicas. */
static void reset_sentinels(void)
{
	dead_master();
	for (int i = OUTAGE_MEMBERS; i < OUTAGE_SERVERS; i++)
		rig.o.servers[i].setup.forgotten = 1U << NEW | 1U << OTHER;
	rig_pass(8000);
}

static void no_master(void)
{
	outage_replicaof(&rig.o, OLD, NEW);
	rig_pass(3000);
}

static void second_master(void)
{
	outage_elect(&rig.o, NEW);
	outage_write(&rig.o, OLD, 10);
	rig_pass(2000);
}

/* A real master without replicas sends no pings. */
static void older_copy(void)
{
	rig.o.sends_no_pings = true;
	for (int i = OUTAGE_MEMBERS; i < OUTAGE_SERVERS; i++)
		rig.o.servers[i].setup.forgotten = 1U << OTHER;
	outage_replicaof(&rig.o, OTHER, AS_MASTER);
	outage_write(&rig.o, OLD, 10);
	rig_pass(3000);
}

static void empty_server(void)
{
	older_copy();
	outage_fail(&rig.o, OTHER, IS_STOPPED);
	outage_wipe(&rig.o, OTHER);
	outage_start(&rig.o, OTHER, AS_MASTER);
	rig_pass(3000);
}

/* The dialog falls back to FAILOVER. */
static void deny_pause(void)
{
	rig_refuse(ANY_SERVER, "CLIENT PAUSE *",
		   "NOPERM this user has no permissions to run the 'client|pause' command");
}

static const struct procedure procedures[] = {
    {"Sentinel", KIND_SENTINEL, &action_failover, FAILOVER_GRACEFUL, NULL},
    {"Sentinel", KIND_SENTINEL, &action_failover, FAILOVER_COORDINATED, valkey_9},
    {"Sentinel", KIND_SENTINEL, &action_failover, FAILOVER_IMMEDIATE, NULL},
    {"Sentinel", KIND_SENTINEL, &action_failover, FAILOVER_DIRECT, NULL},
    {"Sentinel", KIND_SENTINEL, &action_failover, FAILOVER_FORCE, cut_off_master},
    {"Sentinel", KIND_SENTINEL, &action_failover, FAILOVER_TAKEOVER, hung_master},
    {"standalone", KIND_REPLICATION, &action_failover, FAILOVER_GRACEFUL, NULL},
    {"standalone, FAILOVER", KIND_REPLICATION, &action_failover, FAILOVER_GRACEFUL, deny_pause},
    {"standalone, dead master", KIND_REPLICATION, &action_failover, FAILOVER_ANY, dead_master},
    {"standalone, no master", KIND_REPLICATION, &action_failover, FAILOVER_ANY, no_master},
    {"standalone", KIND_REPLICATION, &action_failover, FAILOVER_DIRECT, NULL},
    {"standalone", KIND_REPLICATION, &action_failover, FAILOVER_FORCE, cut_off_master},
    {"standalone", KIND_REPLICATION, &action_failover, FAILOVER_TAKEOVER, hung_master},
    {"cluster", KIND_CLUSTER, &action_failover, FAILOVER_GRACEFUL, NULL},
    {"cluster", KIND_CLUSTER, &action_failover, FAILOVER_FORCE, dead_master},
    {"cluster", KIND_CLUSTER, &action_failover, FAILOVER_TAKEOVER, dead_majority},
    {":repoint, promoted", KIND_SENTINEL, &action_repoint, FAILOVER_ANY, manual_promotion},
    {":repoint, forgotten", KIND_SENTINEL, &action_repoint, FAILOVER_ANY, reset_sentinels},
    {":demote", KIND_SENTINEL, &action_demote, FAILOVER_ANY, second_master},
    {":replicate, older", KIND_SENTINEL, &action_add_replica, FAILOVER_ANY, older_copy},
    {":replicate, older", KIND_REPLICATION, &action_add_replica, FAILOVER_ANY, older_copy},
    {":replicate, empty", KIND_REPLICATION, &action_add_replica, FAILOVER_ANY, empty_server},
};

/* --- one run ---------------------------------------------------------------------------------- */

enum successor { NOBODY, GUARD, REPAIR };

struct trial {
	enum successor successor; /* who continues after the dashboard was killed */
	int kill_at, fault_at;    /* rounds; -1: never */
	int pair;
};

static struct rig_process *successor;

static bool has_ended(void)
{
	return successor ? successor->has_exited : judged_is_over();
}

static void kill_dashboard(enum successor who)
{
	rig_signal(judged.dashboard, SIGKILL);
	successor = rig_guard();
	if (who == GUARD || successor->has_exited)
		return;
	rig_signal(successor, SIGKILL);
	successor = rig_spawn("--repair " HOST ":7001 --yes");
}

static void judge_end(const struct trial *t)
{
	if (successor) {
		rig_wait(successor);
		rig_note_file("redoubt/switchovers/guard.log");
		judged_outcome(strstr(buf_str(&rig.transcript), "gets signal"));
		return;
	}
	rig_await(judged.a);
	judged_outcome(judged.a->outcome);
	if (t->fault_at < 0 && judged.a->stage != ACTION_VERIFIED)
		snprintf(judged.violation, sizeof(judged.violation), "it fails without a fault");
}

static const char *name_of(const struct procedure *p, struct trial t, char out[static CASE_BYTES])
{
	text_format(out, CASE_BYTES, "%td.%d.%d.%d.%d", p - procedures, t.successor, t.kill_at,
		    t.fault_at, t.pair);
	return out;
}

static void report(const struct procedure *p, struct trial t)
{
	char name[CASE_BYTES];

	fprintf(stderr, "case %s (%s): %s\n%s", name_of(p, t, name), p->name, judged.violation,
		violations++ < REPORTS_MAX ? buf_str(&rig.transcript) : "");
}

/* Returns the number of rounds. */
static int run(const struct procedure *p, struct trial t)
{
	judged_start(p->kind);
	judged_watch();
	if (p->before)
		p->before();
	judged_open(p->action, p->mode);
	judged_confirm();
	successor = NULL;
	if (t.successor != NOBODY && judged_until_round(t.kill_at, has_ended))
		kill_dashboard(t.successor);
	if (t.fault_at >= 0 && judged_until_round(t.fault_at, has_ended))
		judged_strike((enum member_fault)(t.pair % MEMBER_FAULTS), t.pair / MEMBER_FAULTS);
	judge_end(&t);
	if (judged.violation[0] != '\0')
		report(p, t);
	rig_end(NULL);
	return judged.rounds;
}

/* A case stays in the sample when other cases come or go. */
static bool is_selected(const struct procedure *p, struct trial t, unsigned stride)
{
	const char *wanted = getenv("OUTAGE_CASES");
	char name[CASE_BYTES];

	name_of(p, t, name);
	return wanted ? outage_case_is_wanted(name, wanted)
		      : hash_field(HASH_INIT, name) % stride == 0;
}

static void strike_at_each_round(const struct procedure *p, struct trial t, unsigned stride)
{
	int last = run(p, t);

	for (t.fault_at = t.kill_at; t.fault_at <= last; t.fault_at++)
		for (t.pair = 0; t.pair < PAIRS; t.pair++)
			if (is_selected(p, t, stride))
				run(p, t);
}

static void no_action_overwrites_an_unconfirmed_copy(void **state)
{
	(void)state;
	violations = 0;
	for (size_t i = 0; i < sizeof(procedures) / sizeof(procedures[0]); i++)
		strike_at_each_round(&procedures[i], (struct trial){.fault_at = -1}, ACTION_STRIDE);
	assert_int_equal(violations, 0);
}

static void interrupt_at_each_round(const struct procedure *p)
{
	int last = run(p, (struct trial){.fault_at = -1});

	for (struct trial t = {.kill_at = 1, .fault_at = -1}; t.kill_at <= last; t.kill_at++)
		for (t.successor = GUARD; t.successor <= REPAIR; t.successor++)
			strike_at_each_round(p, t, RECOVERY_STRIDE);
}

static void no_recovery_overwrites_an_unconfirmed_copy(void **state)
{
	(void)state;
	violations = 0;
	for (size_t i = 0; i < sizeof(procedures) / sizeof(procedures[0]); i++)
		if (procedures[i].kind != KIND_CLUSTER && procedures[i].mode == FAILOVER_GRACEFUL)
			interrupt_at_each_round(&procedures[i]);
	assert_int_equal(violations, 0);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    RIG_TEST(no_action_overwrites_an_unconfirmed_copy),
	    RIG_TEST(no_recovery_overwrites_an_unconfirmed_copy),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
