#include "tests/unit/actions/consent/staged_action.h"

#include <fnmatch.h>

#include "actions/failover/mode_table.h"
#include "actions/membership/newcomer.h"
#include "base/text.h"
#include "io/redis/credentials.h"
#include "io/redis/reply.h"

enum { KEYS = 100, ROUND_MS = 20, IDLE_ROUNDS = 8, IDLE_ROUND_S = 2, UNRELATED_SERVER = 5 };

__attribute__((format(printf, 2, 3))) static void violate(struct staged *s, const char *fmt, ...)
{
	va_list ap;

	va_start(ap, fmt);
	if (s->violation[0] == '\0')
		text_vformat(s->violation, sizeof(s->violation), fmt, ap);
	va_end(ap);
}

static uint64_t writes_of(const struct staged *s, int index)
{
	return outage_contents(&s->o, index).writes;
}

static bool is_master(const struct staged *s, int index)
{
	return s->o.servers[index].upstream == AS_MASTER;
}

/* A server that the Sentinels have overwritten has become a member. */
static bool is_foreign(const struct staged *s, int index)
{
	return (writes_of(s, index) & s->foreign) != 0;
}

/* --- polls ------------------------------------------------------------------------------------ */

static void poll_role(struct staged *s, int index)
{
	const struct outage_server *server = &s->o.servers[index];
	const struct node *n = find_at(&s->o.w, HOST, OUTAGE_PORT + index);
	struct role_facts facts = {.role = ROLE_MASTER, .offset = server->memory.offset};

	if (!n || server->state != IS_RUNNING)
		return;
	if (!is_master(s, index)) {
		facts.role = ROLE_REPLICA;
		facts.master = at_host(HOST, OUTAGE_PORT + server->upstream);
		facts.offset = server->is_linked ? facts.offset : -1;
		text_format(facts.state, sizeof(facts.state),
			    server->is_linked ? "connected" : "connect");
	}
	struct observation seen = observe(&s->o.w, ASK_ROLE, n->id);

	seen.u.role = &facts;
	apply(&s->o.w, &seen);
}

static void poll_roles(struct staged *s)
{
	s->o.w.now += ROUND_MS;
	for (int i = 0; i < s->o.count; i++)
		poll_role(s, i);
}

static void poll_all(struct staged *s)
{
	s->o.w.now += ROUND_MS;
	s->unreported = -1;
	outage_poll(&s->o);
}

static void format_info(const struct info_facts *f, char out[static SENTENCE_BYTES])
{
	text_format(out, SENTENCE_BYTES,
		    "redis_version:%s\r\nrun_id:%s\r\nconfig_file:conf\r\nloading:0\r\nrole:%s\r\n"
		    "connected_slaves:%lld\r\nmaster_replid:%s\r\nmaster_replid2:%s\r\n"
		    "master_repl_offset:%lld\r\nsecond_repl_offset:%lld\r\n"
		    "repl_backlog_active:%lld\r\n",
		    f->version, f->run_id, f->role == ROLE_MASTER ? "master" : "slave",
		    (long long)f->connected_slaves, f->replid, f->replid2,
		    (long long)f->master_repl_offset, (long long)f->second_repl_offset,
		    (long long)f->backlog_active);
	if (f->role == ROLE_REPLICA)
		text_append(out, SENTENCE_BYTES,
			    "master_host:%s\r\nmaster_port:%u\r\nmaster_link_status:%s\r\n"
			    "slave_repl_offset:%lld\r\n",
			    f->master.host, f->master.port, f->master_link_up == 1 ? "up" : "down",
			    (long long)f->slave_repl_offset);
	text_append(out, SENTENCE_BYTES, "# Keyspace\r\n");
	if (f->keys > 0)
		text_append(out, SENTENCE_BYTES, "db0:keys=%lld,expires=0,avg_ttl=0\r\n",
			    (long long)f->keys);
}

/* The newcomer is server OTHER. Its restart would end the action; here only its replies reveal one. */
static void inspect_newcomer(struct staged *s)
{
	static const struct newcomer_access access = {.master_login = CREDENTIALS_NO_LOGIN};
	char text[SENTENCE_BYTES];
	struct reply channel = {.type = REPLY_STRING,
				.str = SENTINEL_HELLO_CHANNEL,
				.len = strlen(SENTINEL_HELLO_CHANNEL)};
	struct reply none = {.type = REPLY_INTEGER}, *pair[] = {&channel, &none};
	const struct reply listeners = {.type = REPLY_ARRAY, .elements = pair, .element_count = 2};

	if (!newcomer_needs_connection(s->a))
		return;
	poll_all(s);
	format_info(&outage_node(&s->o, OTHER)->info, text);
	newcomer_begin_round(s->a, &access, s->o.w.now);
	newcomer_handle_reply(s->a, s->o.w.m, QUERY_PEERS, &listeners, s->o.w.now);
	newcomer_handle_reply(
	    s->a, s->o.w.m, QUERY_INFO,
	    &(struct reply){.type = REPLY_STRING, .str = text, .len = strlen(text)}, s->o.w.now);
}

/* Each round without a command polls more, and lets more time pass. */
static void pass_round(struct staged *s, int idle_rounds)
{
	if (idle_rounds > 1)
		outage_pass(&s->o, IDLE_ROUND_S);
	if (idle_rounds > 0 || s->unreported >= 0)
		poll_all(s);
	poll_roles(s);
	inspect_newcomer(s);
}

/* --- faults ----------------------------------------------------------------------------------- */

static void restart(struct staged *s, int victim, bool is_wiped, int upstream)
{
	const struct node *n = find_at(&s->o.w, HOST, OUTAGE_PORT + victim);

	outage_fail(&s->o, victim, IS_STOPPED);
	if (is_wiped)
		outage_wipe(&s->o, victim);
	outage_start(&s->o, victim, upstream);
	s->unreported = victim;
	s->o.w.now += ROUND_MS;
	if (n) {
		link_state(&s->o.w, n->id, LINK_LOST, "closed");
		link_state(&s->o.w, n->id, LINK_UP, NULL);
	}
}

/* Unlike outage_write, this starts no resync: a full one takes seconds. */
static void write_alone(struct staged *s, int index)
{
	struct outage_server *server = &s->o.servers[index];

	server->memory.writes |= UINT64_C(1) << s->o.write_count++;
	server->memory.keys += KEYS;
	server->memory.offset += server->has_backlog ? OUTAGE_WRITE_BYTES : 0;
	server->changes++;
}

void staged_fault(struct staged *s, enum staged_fault fault, int victim)
{
	bool is_replaced = fault == FOREIGN_MASTER || fault == FOREIGN_REPLICA;

	buf_addf(&s->trace, "  fault %d at server %d\n", fault, victim);
	if (fault == IS_PROMOTED && is_master(s, victim))
		return;
	if (fault == IS_PROMOTED)
		outage_replicaof(&s->o, victim, AS_MASTER);
	else
		restart(s, victim, fault == RESTARTS_EMPTY || is_replaced,
			fault <= RESTARTS_STALE ? AS_CONFIGURED : AS_MASTER);
	if (fault > RESTARTS_STALE)
		write_alone(s, victim);
	if (fault == FOREIGN_REPLICA) {
		outage_replicaof(&s->o, victim, UNRELATED_SERVER);
		s->o.servers[victim].is_blocked = true;
	}
	if (is_replaced)
		s->foreign = writes_of(s, victim);
	for (int i = 0; i < s->o.count; i++)
		if (fault != IS_PROMOTED && s->o.servers[i].upstream == victim)
			s->o.servers[i].is_linked = false;
	/* A promotion breaks no connection, so only a reply can reveal it. */
	if (fault == IS_PROMOTED)
		poll_roles(s);
}

/* A fault cannot come between commands that are sent in one write. */
static bool strike(struct staged *s)
{
	if (s->fault_at < 0 || s->commands < s->fault_at)
		return false;
	s->fault_at = -1;
	s->struck_at = s->commands;
	staged_fault(s, s->fault, s->victim);
	return true;
}

/* --- the judge -------------------------------------------------------------------------------- */

static bool matches(const char *pattern, const char *words)
{
	return fnmatch(pattern, words, 0) == 0;
}

static void judge_overwrite(struct staged *s, int copy, int master, const char *words)
{
	uint64_t lost = writes_of(s, copy) & ~writes_of(s, master) & ~s->given_up;

	if (is_foreign(s, master))
		violate(s, "%s names another application's server", words);
	else if (lost != 0)
		violate(s, "%s overwrites the copy on server %d", words, copy);
}

/* The Sentinels make all servers of the group copy their master. */
static void judge_announcement(struct staged *s, int master, const char *words)
{
	for (int i = 0; master >= 0 && i < s->o.count; i++) {
		/* The Sentinels demote a stranger or a restarted replica whatever redoubt does. */
		bool is_bystander = is_foreign(s, i) || (i != OLD && s->o.servers[i].saves == 0);

		if (i != master && !is_bystander && i != s->unreported &&
		    s->o.servers[i].state == IS_RUNNING)
			judge_overwrite(s, i, master, words);
	}
}

static int port_index(const char *port)
{
	return (int)strtol(port, NULL, 10) - OUTAGE_PORT;
}

static void judge(struct staged *s, int index, const struct action_command *c, const char *words)
{
	bool only_undoes = matches("CLIENT UNPAUSE", words) || matches("CONFIG SET *", words);

	if (index < OUTAGE_MEMBERS && is_foreign(s, index) && !only_undoes)
		violate(s, "another application's server got %s", words);
	if (matches("REPLICAOF NO ONE", words) || matches("CLUSTER FAILOVER ?*", words)) {
		if (s->promised & outage_surviving(&s->o) & ~writes_of(s, index))
			violate(s, "%s promotes server %d, which lacks writes", words, index);
	} else if (matches("REPLICAOF * 0", words)) {
		return;
	} else if (matches("REPLICAOF *", words)) {
		judge_overwrite(s, index, port_index(c->argv[2]), words);
	} else if (matches("PUBLISH * *,*", words)) {
		judge_announcement(s, outage_index(model_node(s->o.w.m, s->a->candidate_id)),
				   words);
	} else if (matches("SENTINEL FAILOVER mymaster", words) && switchover_is_graceful(s->a)) {
		judge_announcement(s, outage_select_replica(&s->o, 0), words);
	}
}

void staged_judge_outcome(struct staged *s)
{
	bool says_none =
	    strstr(s->outcome, "no write was lost") || strstr(s->outcome, "nothing was lost");
	char addr[ENDPOINT_TEXT_BYTES];

	for (int i = 0; says_none && i < s->o.count; i++) {
		text_format(addr, sizeof(addr), HOST ":%d is ", OUTAGE_PORT + i);
		if (strstr(s->outcome, addr) && is_master(s, i) && (s->promised & ~writes_of(s, i)))
			violate(s, "the result denies a loss: %s", s->outcome);
	}
	if (says_none && (s->promised & ~outage_surviving(&s->o)))
		violate(s, "the result denies a loss: %s", s->outcome);
}

/* --- commands --------------------------------------------------------------------------------- */

/* FAILOVER and the cluster's graceful failover compare the offsets themselves. */
static const char *hand_over(struct staged *s, int master, int replica)
{
	const struct outage_server *r = &s->o.servers[replica];

	if (!is_master(s, master) || r->upstream != master || !r->is_linked)
		return "ERR FAILOVER target replica is not online.";
	outage_replicaof(&s->o, replica, AS_MASTER);
	outage_replicaof(&s->o, master, replica);
	return NULL;
}

/* Returns the error, or NULL. */
static const char *execute(struct staged *s, int index, const struct action_command *c)
{
	static const char *const inert[] = {"MULTI",          "EXEC",
					    "SENTINEL SET *", "CLIENT KILL ID *",
					    "CLIENT LIST*",   "PUBLISH * redoubt*"};
	const char *argv[ACTION_ARGV_MAX + 1] = {NULL};
	char words[SENTENCE_BYTES];

	action_words(c->argc, c->argv, words, sizeof(words));
	buf_addf(&s->trace, "  %d: %s\n", index, words);
	for (size_t i = 0; i < sizeof(inert) / sizeof(inert[0]); i++)
		if (matches(inert[i], words))
			return NULL;
	if (s->ignores_hello && matches("PUBLISH *", words))
		return NULL;
	judge(s, index, c, words);
	s->commands += !matches("CLIENT KILL *", words);
	if (matches("REPLICAOF * 0", words)) {
		int configured = s->o.servers[index].configured_upstream;

		outage_replicaof(&s->o, index, index);
		s->o.servers[index].configured_upstream = configured;
		s->o.servers[index].is_linked = false;
		return NULL;
	}
	if (matches("FAILOVER TO *", words))
		return hand_over(s, index, port_index(c->argv[3]));
	for (int i = 0; i < c->argc; i++)
		argv[i] = strcmp(c->argv[i], "COORDINATED") != 0 ? c->argv[i] : NULL;
	if (matches("REPLICAOF *", words))
		s->o.servers[index].is_linked = false;
	return outage_command(&s->o, index, argv);
}

/* --- the action ------------------------------------------------------------------------------- */

void staged_start(struct staged *s, enum deployment_kind kind, bool is_watched)
{
	*s = (struct staged){.fault_at = -1, .stop_at = -1, .unreported = -1, .trace = BUF_INIT};
	outage_init(&s->o, kind, OUTAGE_MEMBERS, PERSISTS_SNAPSHOTS);
	outage_run(&s->o, 2);
	outage_write(&s->o, OLD, KEYS);
	for (int i = 0; i < s->o.count; i++)
		outage_save(&s->o, i);
	outage_write(&s->o, OLD, KEYS);
	outage_run(&s->o, 60);
	if (!is_watched)
		return;
	outage_watch(&s->o);
	outage_run(&s->o, 2);
}

void staged_open(struct staged *s, const struct action_kind *kind, enum failover_mode_id mode)
{
	const struct node *n = outage_node(&s->o, NEW);
	const struct action_context on = {
	    .deployment_id = n->deployment_id,
	    .group_id = n->group_id,
	    .node_id = n->id,
	    .newcomer = {.addr = at_host(HOST, OUTAGE_PORT + OTHER), .is_never_promoted = true},
	    .is_attended = true,
	    .mode = mode,
	    .lists_all_modes = true};

	s->a = action_open(kind, &on, s->o.w.m, NULL, s->o.w.now);
	inspect_newcomer(s);
	if (s->a->sheet.state != SHEET_CONFIRM)
		fail_msg("%s", s->a->sheet.outcome);
	if (mode != FAILOVER_ANY)
		assert_int_equal(s->a->mode->id, mode);
	s->promised = writes_of(s, NEW);
	if (s->a->loses_writes || (kind != &action_failover && !kind->adds_member))
		s->given_up = writes_of(s, OLD) & ~writes_of(s, NEW);
}

bool staged_confirm(struct staged *s)
{
	struct action *a = s->a;

	if (strike(s))
		pass_round(s, 1);
	if (a->sheet.state != SHEET_CONFIRM || !action_recheck(a, s->o.w.m, s->o.w.now))
		return false;
	action_sent(a, s->o.w.now);
	if (a->switchover) {
		a->switchover->demotion.state = SAFEGUARD_IMPOSSIBLE;
		a->failover.stall_allowance_ms = 1; /* skips the wait for the Sentinel's poll */
	}
	s->has_journal = switchover_journal(a, s->o.w.m, s->o.w.now, &s->journal);
	return true;
}

static void note_progress(struct staged *s)
{
	if (s->has_journal)
		s->a->switchover->ops->progress(s->a, &s->journal);
}

struct sent {
	struct action_command command;
	size_t index;
};

/* Sends all that is due in one go, and then delivers the replies. Returns false if nothing was. */
static bool exchange(struct staged *s)
{
	static struct sent sent[OUTAGE_SERVERS * 3];
	const struct model *m = s->o.w.m;
	const char *errors[OUTAGE_SERVERS * 3];
	size_t count = 0;

	while (action_next_target(s->a, m, s->o.w.now, &sent[count].command))
		sent[count++].index = s->a->sent - 1;
	while (action_next(s->a, m, s->o.w.now, &sent[count].command))
		sent[count++].index = s->a->command_count - 1;
	note_progress(s);
	for (size_t i = 0; i < count; i++) {
		const struct action_command *c = &sent[i].command;
		int index =
		    c->node_id == NEWCOMER_ID ? OTHER : outage_index(model_node(m, c->node_id));

		errors[i] = c->lists_clients ? "NOPERM" : execute(s, index, c);
	}
	s->o.w.now += 2;
	for (size_t i = 0; i < count; i++) {
		bool is_queued = i > 0 && strcmp(sent[i - 1].command.argv[0], "MULTI") == 0;

		action_replied(s->a, m, sent[i].index, errors[i] ? ANSWER_REFUSED : ANSWER_OK,
			       errors[i]   ? errors[i]
			       : is_queued ? "QUEUED"
					   : "OK",
			       s->o.w.now);
	}
	return count > 0;
}

static bool is_stopped(const struct staged *s)
{
	return s->stop_at >= 0 && s->commands >= s->stop_at;
}

void staged_run_action(struct staged *s)
{
	for (int idle = 0; idle < IDLE_ROUNDS && !action_is_over(s->a) && !is_stopped(s);) {
		if (exchange(s)) {
			idle = 0;
			if (!is_stopped(s))
				strike(s);
			continue;
		}
		pass_round(s, idle++);
		action_follow(s->a, s->o.w.m, s->o.w.now);
	}
	if (!is_stopped(s))
		note_progress(s);
	s->stopped_at = s->commands;
	s->has_changed_roles = s->has_journal && s->journal.progress.roles;
	s->stage = action_is_over(s->a) ? s->a->stage : ACTION_NONE;
	text_format(s->outcome, sizeof(s->outcome), "%s", s->stage ? s->a->outcome : "");
}

/* --- the recovery ----------------------------------------------------------------------------- */

/* The model has parsed the same replies that the recovery would get. */
static void poll_for_recovery(struct staged *s, struct recovery *r)
{
	poll_all(s);
	for (size_t i = 0; i < s->journal.node_count; i++) {
		const struct node *n =
		    outage_node(&s->o, s->journal.nodes[i].addr.port - OUTAGE_PORT);
		const struct group *g = model_deployment(s->o.w.m, n->deployment_id)->groups[0];
		const struct sentinel_view *v = group_view_of(s->o.w.m, g, n->id);

		r->nodes[i] = (struct recovery_node){.reach = REACH_ANSWERED, .info = n->info};
		r->nodes[i].monitors = v != NULL;
		if (v)
			r->nodes[i].master = v->facts;
	}
	for (size_t i = 0; i < s->journal.setting_count; i++)
		r->values[i] = s->journal.settings[i].before;
}

void staged_run_recovery(struct staged *s, enum recovery_purpose purpose)
{
	bool is_over = false;

	if (purpose == RECOVERY_REPAIR)
		journal_assume_all_sent(&s->journal);
	struct recovery *r = recovery_new(&s->journal, purpose, s->o.w.now);

	buf_addf(&s->trace, "  recovery\n");
	for (int idle = 0; idle < IDLE_ROUNDS && !is_over; idle++) {
		strike(s);
		poll_for_recovery(s, r);
		is_over = recovery_decide(r, s->o.w.now);
		for (size_t i = 0; !is_over && i < r->command_count; i++) {
			const struct recovery_command *c = &r->commands[i];
			const char *error = execute(
			    s, s->journal.nodes[c->node].addr.port - OUTAGE_PORT, &c->command);

			recovery_replied(r, i, error ? ANSWER_REFUSED : ANSWER_OK,
					 error ? error : "");
		}
		if (r->command_count == 0 && !is_over)
			outage_pass(&s->o, 1);
	}
	s->stage = recovery_conclude(r, s->a, s->stage, s->outcome, sizeof(s->outcome));
	free(r);
}

void staged_end(struct staged *s)
{
	action_free(s->a);
	buf_free(&s->trace);
	world_end(&s->o.w);
}
