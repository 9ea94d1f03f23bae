#include "tests/unit/actions/consent/judged_action.h"

#include <fnmatch.h>

#include "actions/failover/mode_table.h"
#include "base/text.h"
#include "io/poll/schedule.h"

enum { KEYS = 100, UNRELATED_SERVER = 5, HELD_MS = 50, LIMIT_MS = 10 * 60 * 1000 };
enum { HELLO_PORT_FIELD = 6 };

struct judged judged;

__attribute__((format(printf, 1, 2))) static void violate(const char *fmt, ...)
{
	va_list ap;

	va_start(ap, fmt);
	if (judged.violation[0] == '\0')
		text_vformat(judged.violation, sizeof(judged.violation), fmt, ap);
	va_end(ap);
}

static uint64_t writes_of(int index)
{
	return outage_contents(&rig.o, index).writes;
}

static bool is_master(int index)
{
	return rig.o.servers[index].upstream == AS_MASTER;
}

/* A server that the Sentinels have overwritten has become a member. */
static bool is_foreign(int index)
{
	return (writes_of(index) & judged.foreign) != 0;
}

/* --- faults ----------------------------------------------------------------------------------- */

static void restart(int victim, bool is_wiped, int upstream)
{
	outage_fail(&rig.o, victim, IS_STOPPED);
	if (is_wiped)
		outage_wipe(&rig.o, victim);
	outage_start(&rig.o, victim, upstream);
	for (int i = 0; i < rig.o.count; i++)
		if (rig.o.servers[i].upstream == victim)
			rig.o.servers[i].is_linked = false;
}

/* Unlike outage_write, this reaches replicas only at the next tick. */
static void write_alone(int index)
{
	struct outage_server *server = &rig.o.servers[index];

	server->memory.writes |= UINT64_C(1) << rig.o.write_count++;
	server->memory.keys += KEYS;
	server->memory.offset += server->has_backlog ? OUTAGE_WRITE_BYTES : 0;
	server->changes++;
}

/* An action must poll the roles that often, so a lack of polls excuses nothing after this time. */
static int64_t next_poll_ms(int server)
{
	int64_t held_ms = judged.held_until_ms[server];

	return (held_ms > rig.o.w.now ? held_ms : rig.o.w.now) + POLL_MOVE_EVERY_MS;
}

void judged_strike(enum member_fault fault, int victim)
{
	static const char *const names[] = {"restarts empty",
					    "restarts from its snapshot",
					    "restarts as a master",
					    "is promoted by somebody else",
					    "is replaced by a foreign master",
					    "is replaced by a foreign replica"};
	bool is_replaced = fault == FOREIGN_MASTER || fault == FOREIGN_REPLICA;

	rig_note("%s %s", outage_name(&rig.o, victim), names[fault]);
	if (fault == IS_PROMOTED && is_master(victim))
		return;
	if (fault == IS_PROMOTED)
		outage_replicaof(&rig.o, victim, AS_MASTER);
	else
		restart(victim, fault == RESTARTS_EMPTY || is_replaced,
			fault <= RESTARTS_STALE ? AS_CONFIGURED : AS_MASTER);
	if (fault > RESTARTS_STALE && is_master(victim))
		write_alone(victim);
	if (fault == IS_PROMOTED) {
		judged.promotion.server = victim;
		judged.promotion.writes = UINT64_C(1) << (rig.o.write_count - 1);
		judged.promotion.known_ms = next_poll_ms(victim);
	}
	if (fault == FOREIGN_REPLICA) {
		outage_replicaof(&rig.o, victim, UNRELATED_SERVER);
		rig.o.servers[victim].is_blocked = true;
	}
	/* It keeps the member's settings, so that they do not tell the two apart. */
	if (is_replaced)
		judged.foreign = writes_of(victim);
}

/* --- the judge -------------------------------------------------------------------------------- */

static bool matches(const char *pattern, const char *words)
{
	return fnmatch(pattern, words, 0) == 0;
}

/* A reply that is queued behind a held one arrives in the same millisecond, and so has no order. */
static bool note_poll(struct rig_command *c)
{
	if (c->from->held_until_ms != 0 && c->from->out.len > 0)
		return false;
	if (c->server == judged.promotion.server && rig.o.w.now < judged.promotion.known_ms &&
	    (matches("ROLE", c->line) || matches("INFO", c->line)))
		judged.promotion.known_ms = rig.o.w.now;
	return false;
}

/* A command may have been on its way when the poll was answered. */
static uint64_t unknowable_writes(void)
{
	return rig.o.w.now <= judged.promotion.known_ms + rig.latency_ms ? judged.promotion.writes
									 : 0;
}

static void judge_overwrite(int copy, int master, const char *words)
{
	uint64_t lost =
	    writes_of(copy) & ~writes_of(master) & ~judged.given_up & ~unknowable_writes();

	if (is_foreign(master))
		violate("%s names another application's server", words);
	else if (lost != 0)
		violate("%s overwrites the copy on server %d", words, copy);
}

/* The Sentinels make all servers of the group copy their master. */
static void judge_announcement(int master, const char *words)
{
	for (int i = 0; master >= 0 && i < rig.o.count; i++) {
		/* The Sentinels demote a stranger or a restarted replica whatever redoubt does. */
		bool is_bystander = is_foreign(i) || (i != OLD && rig.o.servers[i].saves == 0);

		if (i != master && !is_bystander && rig.o.servers[i].state == IS_RUNNING)
			judge_overwrite(i, master, words);
	}
}

static int port_index(const char *port)
{
	return (int)strtol(port, NULL, 10) - OUTAGE_PORT;
}

static int announced_master(const char *hello)
{
	for (int i = 0; i < HELLO_PORT_FIELD; i++)
		hello = strchr(hello, ',') + 1;
	return port_index(hello);
}

/* The voters have given the server its role, and have saved that themselves. */
static bool has_joined(int index)
{
	const struct outage_server *s = &rig.o.servers[index];

	return rig.o.kind == KIND_SENTINEL && s->configured_upstream == s->upstream &&
	       (index == rig.o.master || s->upstream == rig.o.master);
}

static void judge(const struct rig_command *c)
{
	const char *words = c->line;
	bool only_undoes = matches("CLIENT UNPAUSE", words) || matches("CONFIG SET *", words);
	bool changes_nothing = matches("CONFIG REWRITE", words) && has_joined(c->server);

	if (c->server < OUTAGE_MEMBERS && is_foreign(c->server) && !only_undoes && !changes_nothing)
		violate("another application's server got %s", words);
	if (matches("REPLICAOF NO ONE", words) || matches("CLUSTER FAILOVER ?*", words)) {
		if (judged.promised & outage_surviving(&rig.o) & ~writes_of(c->server))
			violate("%s promotes server %d, which lacks writes", words, c->server);
	} else if (matches("REPLICAOF * 0", words)) {
		return;
	} else if (matches("REPLICAOF *", words)) {
		judge_overwrite(c->server, port_index(c->argv[2]), words);
	} else if (matches("PUBLISH * *,*", words)) {
		judge_announcement(announced_master(c->argv[2]), words);
	} else if (matches("SENTINEL FAILOVER mymaster", words) && judged.is_graceful) {
		judge_announcement(rig_sentinel_choice(c->server), words);
	}
}

static void on_change(const struct rig_command *c)
{
	judged.rounds += rig.o.w.now != judged.round_ms;
	judged.round_ms = rig.o.w.now;
	if (judged.rounds == judged.held_round ||
	    (judged.held_command && matches(judged.held_command, c->line)))
		judged.held_until_ms[c->server] = c->from->held_until_ms = rig.o.w.now + HELD_MS;
	judge(c);
}

void judged_outcome(const char *outcome)
{
	bool says_none =
	    strstr(outcome, "no write was lost") || strstr(outcome, "nothing was lost");
	char addr[ENDPOINT_TEXT_BYTES];

	for (int i = 0; says_none && i < rig.o.count; i++) {
		text_format(addr, sizeof(addr), HOST ":%d is ", OUTAGE_PORT + i);
		if (strstr(outcome, addr) && is_master(i) && (judged.promised & ~writes_of(i)))
			violate("the result denies a loss: %s", outcome);
	}
	if (says_none && (judged.promised & ~outage_surviving(&rig.o)))
		violate("the result denies a loss: %s", outcome);
}

/* --- the action ------------------------------------------------------------------------------- */

void judged_start(enum deployment_kind kind)
{
	struct buf config = BUF_INIT;

	rig_start(kind);
	judged = (struct judged){0};
	rig.on_change = on_change;
	rig.serve = note_poll;
	rig.targets = "";
	buf_addstr(&config, "[deployment shop]\ntargets = ");
	for (int i = 0; i < OUTAGE_SERVERS; i++)
		if (rig.o.servers[i].state != IS_ABSENT)
			buf_addf(&config, "%s" HOST ":%d", i > 0 ? ", " : "", OUTAGE_PORT + i);
	rig_write_file("redoubt.conf", buf_str(&config));
	buf_free(&config);
}

void judged_watch(void)
{
	judged.dashboard = rig_dashboard("--no-keep-writes");
	rig_pass(1000);
}

void judged_open(const struct action_kind *kind, enum failover_mode_id mode)
{
	struct action_context on = rig_selection(judged.dashboard, NEW);
	struct action *a;

	on.newcomer.addr = at_host(HOST, OUTAGE_PORT + OTHER);
	on.newcomer.is_never_promoted = on.lists_all_modes = true;
	on.mode = mode;
	judged.a = a = rig_open(judged.dashboard, kind, on);
	if (a->sheet.state != SHEET_CONFIRM)
		fail_msg("%s", a->sheet.outcome);
	if (mode != FAILOVER_ANY)
		assert_int_equal(a->failover.mode->id, mode);
	judged.is_graceful = switchover_is_graceful(a);
	judged.promised = writes_of(NEW);
	if (a->failover.loses_writes || (kind != &action_failover && !kind->adds_member))
		judged.given_up = writes_of(OLD) & ~writes_of(NEW);
}

void judged_confirm(void)
{
	rig_hasten_sentinels();
	app_action_send(judged.dashboard->app, judged.a);
	if (judged.a->stage == ACTION_NONE)
		fail_msg("%s", judged.a->sheet.outcome);
}

bool judged_is_over(void)
{
	return action_is_over(judged.a);
}

bool judged_until_round(int round, bool (*has_ended)(void))
{
	judged.held_round = round;
	RIG_UNTIL(judged.rounds >= round || has_ended(), LIMIT_MS);
	return judged.rounds >= round;
}

void judged_until_command(const char *pattern)
{
	judged.held_command = pattern;
	rig_until_command(pattern);
	judged.held_command = NULL;
}

void judged_finish(void)
{
	rig_await(judged.a);
	judged_outcome(judged.a->outcome);
	if (judged.violation[0] != '\0')
		fail_msg("%s", judged.violation);
}

const struct world *judged_world(void)
{
	static struct world w;

	w = (struct world){.m = judged.dashboard->app->model, .now = rig.o.w.now};
	return &w;
}
