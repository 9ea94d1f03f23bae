/*
 * Runs :repoint on generated deployments, with generated faults at each command. The invariants are
 * checked against the simulated servers, never against redoubt's model or plan.
 */
#include "actions/action/dry_run.h"
#include "config.h"

#include "actions/plan/step_commands.h"
#include "tests/unit/helpers/plan_steps.h"
#include "tests/unit/helpers/sentinel_sim.h"
#include "tests/unit/helpers/told.h"

#define TRIALS 500

struct trial {
	struct sim s;
	unsigned seed, rng_state;
	bool has_faults, has_crashed;
	int changes;   /* commands that changed a server */
	int announced; /* index of the master that this run's commands name, or NOBODY */
};

#define INVARIANT(t, condition)                                                                    \
	do {                                                                                       \
		if (!(condition))                                                                  \
			fail_msg("seed %u: %s", (t)->seed, #condition);                            \
	} while (0)

static int random_below(struct trial *t, int sides)
{
	t->rng_state = t->rng_state * 1664525u + 1013904223u;
	return (int)((t->rng_state >> 12) % (unsigned)sides);
}

static bool is_master(const struct sim_node *n)
{
	return !n->is_down && n->upstream == NOBODY;
}

static void generate(struct trial *t)
{
	struct sim *s = &t->s;

	*s = sim_new(SIM_NODES);
	s->nodes[0].is_down = random_below(t, 8) != 0;
	if (random_below(t, 3) != 0)
		sim_reset(s);
	for (int i = 1; i < SIM_NODES; i++) {
		s->nodes[i].offset -= random_below(t, 3) * 100;
		s->nodes[i].priority = random_below(t, 6) * 20;
		s->nodes[i].is_down = random_below(t, 8) == 0;
		if (random_below(t, 12) == 0)
			s->nodes[i].keys = s->nodes[i].offset = 0;
		if (!s->nodes[i].is_down && random_below(t, 5) == 0)
			sim_promote(s, i);
	}
	for (int i = 0; i < SIM_SENTINELS; i++)
		s->sentinels[i].is_down = random_below(t, 6) == 0;
	sim_run(s, 4);
}

/*
 * Checks that all commands name the same master, that no other master exists, and that no node with
 * data is pointed at an empty master.
 */
static void check_master(struct trial *t, int index)
{
	INVARIANT(t, index >= 0 && index < SIM_NODES);
	INVARIANT(t, t->announced == NOBODY || t->announced == index);
	INVARIANT(t, t->s.nodes[index].upstream == NOBODY);
	for (int i = 0; i < SIM_NODES; i++) {
		INVARIANT(t, i == index || !is_master(&t->s.nodes[i]));
		INVARIANT(t, t->s.nodes[index].keys > 0 || t->s.nodes[i].keys == 0);
	}
	t->announced = index;
	t->changes++;
}

static void execute_at_sentinel(struct trial *t, int port, const struct action_command *c)
{
	char copy[NAME_BYTES], *rest;
	long long field[8];
	int count = 0;

	/* Only a published hello message repoints a Sentinel without resetting its passwords. */
	INVARIANT(t, strcmp(c->argv[0], "PUBLISH") == 0);
	memcpy(copy, c->argv[2], sizeof(copy));
	for (char *word = strtok_r(copy, ",", &rest); word && count < 8;
	     word = strtok_r(NULL, ",", &rest))
		field[count++] = strtoll(word, NULL, 10);
	if (count != 8)
		return;
	/* The sender is another real Sentinel, and later failovers get a higher epoch. */
	INVARIANT(t, field[1] != port && field[1] == field[2] && field[3] >= field[7]);
	check_master(t, (int)field[6] - SIM_PORT);
	sim_hello(&t->s.sentinels[port - SIM_SENTINEL_PORT], t->announced, field[7]);
}

static void execute_at_node(struct trial *t, int index, const struct action_command *c)
{
	struct sim_node *nodes = t->s.nodes;

	if (strcmp(c->argv[0], "REPLICAOF") != 0) {
		INVARIANT(t, strcmp(c->argv[1], "REWRITE") == 0);
	} else if (strcmp(c->argv[1], "NO") == 0) {
		INVARIANT(t, nodes[index].priority > 0);
		for (int i = 0; i < SIM_NODES; i++)
			INVARIANT(t, nodes[i].is_down || nodes[i].priority == 0 ||
					 nodes[i].offset <= nodes[index].offset);
		sim_promote(&t->s, index);
		check_master(t, index);
	} else {
		check_master(t, (int)strtol(c->argv[2], NULL, 10) - SIM_PORT);
		INVARIANT(t, index != t->announced);
		nodes[index].upstream = t->announced;
	}
}

enum fault {
	REFUSED,
	REQUEST_LOST,
	REPLY_LOST,
	SERVER_DIES,
	REDOUBT_DIES,
	MASTER_RETURNS,
	NO_FAULT
};

/* Returns false if redoubt dies. */
static bool deliver(struct trial *t, struct action *a, const struct action_command *c)
{
	int port = model_node(t->s.w.m, c->node_id)->addr.port;
	bool *is_down = port >= SIM_SENTINEL_PORT
			    ? &t->s.sentinels[port - SIM_SENTINEL_PORT].is_down
			    : &t->s.nodes[port - SIM_PORT].is_down;
	int fault = t->has_faults ? random_below(t, 50) : NO_FAULT;
	enum answer answer = fault == REFUSED ? ANSWER_REFUSED : ANSWER_LOST;

	*is_down |= fault == SERVER_DIES;
	t->has_crashed |= *is_down;
	if (!*is_down && fault >= REPLY_LOST) {
		answer = fault == REPLY_LOST ? ANSWER_LOST : ANSWER_OK;
		if (port >= SIM_SENTINEL_PORT)
			execute_at_sentinel(t, port, c);
		else
			execute_at_node(t, port - SIM_PORT, c);
	}
	/*
	 * The old master returns only before the first hello; later, the Sentinels would demote it.
	 */
	if (fault == MASTER_RETURNS && !strchr(c->argv[2], ',') &&
	    (t->changes == 0 || strcmp(c->argv[1], "NO") == 0)) {
		sim_start(&t->s, 0);
		t->has_crashed = true;
	}
	action_replied(a, t->s.w.m, a->command_count - 1, answer, "text", t->s.w.now);
	return fault != REDOUBT_DIES;
}

static void check_result(const struct trial *t, int master)
{
	const struct sim *s = &t->s;

	INVARIANT(t, master != NOBODY && is_master(&s->nodes[master]));
	for (int i = 0; i < SIM_SENTINELS; i++) {
		INVARIANT(t, s->sentinels[i].is_down || s->sentinels[i].master == master);
		for (int k = 0; k < SIM_SENTINELS; k++)
			INVARIANT(t, s->sentinels[i].is_down || s->sentinels[k].master == master ||
					 s->sentinels[k].epoch < s->sentinels[i].epoch);
	}
	/* Sentinels correct the replicas that they list. */
	for (int i = 0; i < SIM_NODES; i++)
		INVARIANT(t, i == master || s->nodes[i].is_down || s->nodes[i].upstream == master ||
				 (!t->has_faults && (s->sentinels[0].replicas & 1u << i)));
}

/* A dead Sentinel leaves once the others have been reset. */
static int first_sentinel_port(const struct trial *t)
{
	return SIM_SENTINEL_PORT + (find_at(&t->s.w, HOST, SIM_SENTINEL_PORT) ? 0 : 1);
}

static enum action_stage run(struct trial *t)
{
	struct action *a = open_on(&t->s.w, &action_repoint, first_sentinel_port(t));
	bool is_running = a->sheet.state == SHEET_CONFIRM;
	struct action_command c;
	enum action_stage stage;

	INVARIANT(t, is_running || !strstr(line_of(&t->s.w).todo, ":repoint"));
	t->changes = 0;
	if (is_running)
		sent(a, &t->s.w);
	for (int seconds = 0; is_running && !action_is_over(a); seconds++) {
		INVARIANT(t, seconds < 60);
		sim_run(&t->s, 1);
		while (is_running && action_next(a, t->s.w.m, t->s.w.now, &c))
			is_running = deliver(t, a, &c);
	}
	INVARIANT(t, t->changes == 0 || !strstr(a->outcome, "nothing was changed"));
	stage = a->stage;
	action_free(a);
	return stage;
}

static void invariants_hold_under_faults(void **state)
{
	int verified = 0, resumed = 0, refused = 0;

	(void)state;
	for (unsigned seed = 0; seed < TRIALS; seed++) {
		struct trial t = {.seed = seed,
				  .rng_state = seed * 2654435761u,
				  .has_faults = true,
				  .announced = NOBODY};
		enum action_stage stage;

		generate(&t);
		stage = run(&t);
		refused += stage == ACTION_NONE;
		if (stage == ACTION_VERIFIED) {
			check_result(&t, t.announced);
			verified++;
		} else if (stage != ACTION_NONE && !t.has_crashed) {
			t.has_faults = false;
			sim_run(&t.s, random_below(&t, 4) == 0 ? 40 : 4);
			run(&t);
			check_result(&t, t.announced);
			resumed++;
		}
		world_end(&t.s.w);
	}
	print_message("%d verified, %d resumed, %d refused\n", verified, resumed, refused);
	assert_true(verified > TRIALS / 10 && resumed > TRIALS / 10 && refused > TRIALS / 10);
}

/* Node 0 has restarted empty while its replicas could not reach it. The plan's step promotes node
 * 1, and demotes node 0. */
static struct action *open_rescue(struct sim *s)
{
	struct action_context on;

	*s = sim_new(3);
	s->nodes[0].is_down = true;
	sim_run(s, 2);
	s->nodes[0].keys = s->nodes[0].offset = 0;
	s->nodes[0].history = 0;
	s->nodes[1].is_blocked = s->nodes[2].is_blocked = true;
	sim_start(s, 0);
	sim_run(s, 4);
	if (plan_in(&s->w)->steps[0].kind != PLAN_PROMOTE)
		fail_msg("%s", printed_plan(&s->w));
	on = step_context(&plan_in(&s->w)->steps[0]);
	return action_open(&action_repoint, &on, s->w.m, NULL, s->w.now);
}

/* Returns true if the Sentinels are told of the new master. */
static bool rescue_is_announced(bool has_third_master)
{
	struct sim s;
	struct action *a = open_rescue(&s);
	struct action_command c;
	bool is_announced = false;

	sent(a, &s.w);
	for (int seconds = 0; seconds < 30 && !is_announced && !action_is_over(a); seconds++) {
		sim_run(&s, 1);
		while (!is_announced && action_next(a, s.w.m, s.w.now, &c)) {
			if (strcmp(c.argv[1], "NO") == 0) {
				sim_promote(&s, 1);
				if (has_third_master)
					sim_promote(&s, 2);
			}
			is_announced = strstr(c.argv[2], "mymaster") != NULL;
			action_replied(a, s.w.m, a->command_count - 1, ANSWER_OK, "OK", s.w.now);
		}
	}
	if (!is_announced)
		assert_has(a->outcome,
			   "not finished: the servers have changed since the confirmation");
	action_free(a);
	world_end(&s.w);
	return is_announced;
}

static void only_the_master_to_demote_may_coexist_with_the_new_one(void **state)
{
	(void)state;
	assert_true(rescue_is_announced(false));
	assert_false(rescue_is_announced(true));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(invariants_hold_under_faults),
	    cmocka_unit_test(only_the_master_to_demote_may_coexist_with_the_new_one),
	};

	advice_set_checker(dry_run_advice, NULL);
	return cmocka_run_group_tests(tests, NULL, NULL);
}
