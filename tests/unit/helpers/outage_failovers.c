/*
 * The rig's Sentinels, and the failovers that redoubt requests; see outage_rig.h. In outage.h a
 * failover takes no time. Here it has the phases that redoubt follows (sentinel.c:
 * sentinelFailoverStateMachine). All Sentinels poll the members at the same moments.
 */
#include <fnmatch.h>

#include "base/text.h"
#include "outage_rig_private.h"

enum { INFO_MS = 10000, URGENT_INFO_MS = 1000, PROMOTION_MS = 200, FAILOVER_TIMEOUT_MS = 10000 };

enum phase { IDLE, SELECTING, PROMOTING, RECONFIGURING };

/* What the Sentinels saw in their last INFO of a member. */
struct seen {
	int64_t at_ms;
	struct outage_server server;
};

static struct {
	struct seen seen[OUTAGE_MEMBERS];
	int64_t polled_ms;
	struct {
		int announced; /* the master that it has published */
		int timeout_ms, quorum, parallel_syncs;
	} sentinels[OUTAGE_SERVERS];

	enum phase phase;
	int64_t since_ms;
	int leader, old, candidate;
	bool is_coordinated;

	/* CLUSTER FAILOVER or FAILOVER TO, which happen at the next tick; `from` -1: none. */
	struct {
		int from, to;
	} handover;
} state;

static bool is(const char *pattern, const struct rig_command *c)
{
	return fnmatch(pattern, c->line, 0) == 0;
}

static const char *ip_of(int server)
{
	return rig.o.servers[server].setup.ip;
}

/* --- events ----------------------------------------------------------------------------------- */

static void publish(int sentinel, const char *channel, const char *payload)
{
	FOR_EACH_CONNECTION(c, sentinel)
	{
		if (!c->is_subscribed)
			continue;
		buf_addstr(&c->public.out, "*4\r\n$8\r\npmessage\r\n$1\r\n*\r\n");
		reply_text(&c->public.out, "%s", channel);
		reply_text(&c->public.out, "%s", payload);
	}
}

/* An event of the leader about the old master or a replica. */
static void publish_step(const char *channel, int server)
{
	char payload[128] = "master ";

	if (server != state.old)
		text_format(payload, sizeof(payload), "slave %s:%d %s %d @ ", ip_of(server),
			    OUTAGE_PORT + server, ip_of(server), OUTAGE_PORT + server);
	text_append(payload, sizeof(payload), "mymaster %s %d", ip_of(state.old),
		    OUTAGE_PORT + state.old);
	publish(state.leader, channel, payload);
}

/* The leader lists the old master until the failover ends. */
static int listed_master(int sentinel)
{
	return state.phase != IDLE && sentinel == state.leader
		   ? state.old
		   : rig.o.servers[sentinel].setup.monitored;
}

static void poll_members(void)
{
	state.polled_ms = rig.o.w.now;
	for (int i = 0; i < rig.o.count; i++)
		if (rig.o.servers[i].state == IS_RUNNING)
			state.seen[i] = (struct seen){rig.o.w.now, rig.o.servers[i]};
}

static void publish_switch(int sentinel)
{
	int from = state.sentinels[sentinel].announced, to = listed_master(sentinel);
	char payload[128];

	if (to < 0 || to == from || rig.o.servers[sentinel].state != IS_RUNNING)
		return;
	text_format(payload, sizeof(payload), "mymaster %s %d %s %d", ip_of(from),
		    OUTAGE_PORT + from, ip_of(to), OUTAGE_PORT + to);
	publish(sentinel, "+switch-master", payload);
	state.sentinels[sentinel].announced = to;
	poll_members();
}

/* --- a Sentinel's failover -------------------------------------------------------------------- */

static void enter(enum phase phase)
{
	state.phase = phase;
	state.since_ms = rig.o.w.now;
}

/* sentinel.c:sentinelSendSlaveOf */
static void reconfigure(int server, int upstream)
{
	struct outage_server *s = &rig.o.servers[server];

	if (!outage_is_serving(&rig.o, server))
		return;
	s->is_linked &= s->upstream == upstream;
	outage_replicaof(&rig.o, server, upstream);
	replies_kill_clients(server);
}

static void promote(void)
{
	publish_step("+failover-state-wait-promotion", state.candidate);
	transcript_add(outage_name(&rig.o, state.leader), "promotes %s",
		       outage_name(&rig.o, state.candidate));
	reconfigure(state.candidate, AS_MASTER);
	if (state.is_coordinated)
		reconfigure(state.old, state.candidate);
	enter(PROMOTING);
}

/* The other Sentinels follow at the leader's next hello. */
static void confirm_promotion(void)
{
	struct outage_setup *leader = &rig.o.servers[state.leader].setup;

	publish_step("+promoted-slave", state.candidate);
	leader->monitored = state.candidate;
	leader->config_epoch = rig.o.epoch + 1;
	enter(RECONFIGURING);
}

static void reconfigure_replicas(bool is_overdue)
{
	bool is_done = true;

	for (int i = 0; i < rig.o.count; i++) {
		const struct outage_server *seen = &state.seen[i].server;

		if (i == state.old || i == state.candidate || !outage_is_serving(&rig.o, i))
			continue;
		if (rig.o.w.now - state.since_ms == OUTAGE_TICK_MS)
			reconfigure(i, state.candidate);
		is_done &= seen->upstream == state.candidate && seen->is_linked;
	}
	if (!is_done && !is_overdue)
		return;
	publish_step("+failover-end", state.old);
	enter(IDLE);
}

static void advance_failover(void)
{
	int64_t elapsed_ms = rig.o.w.now - state.since_ms;
	bool is_overdue = elapsed_ms > state.sentinels[state.leader].timeout_ms;
	const struct seen *candidate = &state.seen[state.candidate];

	if (rig.o.servers[state.leader].state >= IS_STOPPED) {
		enter(IDLE);
	} else if (rig.o.servers[state.leader].state != IS_RUNNING) {
		return;
	} else if (state.phase == SELECTING && elapsed_ms >= PROMOTION_MS) {
		promote();
	} else if (state.phase == PROMOTING && candidate->at_ms >= state.since_ms &&
		   candidate->server.upstream == AS_MASTER) {
		confirm_promotion();
	} else if (state.phase == PROMOTING && is_overdue) {
		publish_step("-failover-abort-slave-timeout", state.old);
		enter(IDLE);
	} else if (state.phase == RECONFIGURING) {
		reconfigure_replicas(is_overdue);
	}
}

/* A Sentinel goes by the roles and priorities of its last poll. */
int rig_sentinel_choice(int sentinel)
{
	struct outage believed = rig.o;

	for (int i = 0; i < believed.count; i++) {
		believed.servers[i].upstream = state.seen[i].server.upstream;
		believed.servers[i].setup.priority = state.seen[i].server.setup.priority;
	}
	return outage_select_replica(&believed, believed.servers[sentinel].setup.forgotten);
}

static const char *start_failover(const struct rig_command *c)
{
	const struct outage_setup *leader = &rig.o.servers[c->server].setup;
	int best = rig_sentinel_choice(c->server);
	char epoch[16];

	if (state.phase != IDLE)
		return "-INPROG Failover already in progress";
	if (best < 0)
		return "-NOGOODSLAVE No suitable replica to promote";
	state.leader = c->server;
	state.old = leader->monitored;
	state.candidate = best;
	state.is_coordinated = is("* COORDINATED", c);
	enter(SELECTING);
	text_format(epoch, sizeof(epoch), "%d", rig.o.epoch + 1);
	publish(c->server, "+new-epoch", epoch);
	publish_step("+try-failover", state.old);
	publish_step("+elected-leader", state.old);
	publish_step("+selected-slave", best);
	return "+OK";
}

/* --- a Sentinel's replies --------------------------------------------------------------------- */

static void add_pair(struct buf *out, int *count, const char *name, const char *value)
{
	buf_addf(out, "$%zu\r\n%s\r\n$%zu\r\n%s\r\n", strlen(name), name, strlen(value), value);
	*count += 2;
}

static void add_number(struct buf *out, int *count, const char *name, long long number)
{
	char text[24];

	snprintf(text, sizeof(text), "%lld", number);
	add_pair(out, count, name, text);
}

static void add_instance(const struct sentinel_instance *s, struct buf *out)
{
	struct buf pairs = BUF_INIT;
	char flags[128];
	int count = 0;

	text_format(
	    flags, sizeof(flags), "%s%s%s%s%s%s",
	    s->flags & SFLAG_MASTER  ? "master"
	    : s->flags & SFLAG_SLAVE ? "slave"
				     : "sentinel",
	    s->flags & SFLAG_S_DOWN ? ",s_down" : "", s->flags & SFLAG_O_DOWN ? ",o_down" : "",
	    s->flags & SFLAG_DISCONNECTED ? ",disconnected" : "",
	    s->flags & SFLAG_FAILOVER_IN_PROGRESS ? ",failover_in_progress,force_failover" : "",
	    s->flags & SFLAG_PROMOTED ? ",promoted" : "");
	add_pair(&pairs, &count, "name", s->name);
	add_pair(&pairs, &count, "ip", s->addr.host);
	add_number(&pairs, &count, "port", s->addr.port);
	add_pair(&pairs, &count, "runid", s->run_id);
	add_pair(&pairs, &count, "flags", flags);
	add_pair(&pairs, &count, "role-reported",
		 s->role_reported == ROLE_MASTER ? "master" : "slave");
	if (s->failover_state[0] != '\0')
		add_pair(&pairs, &count, "failover-state", s->failover_state);
#define X(kind, member, name) add_number(&pairs, &count, name, s->member);
	LISTED_NUMBERS(X)
	if (s->flags & SFLAG_MASTER) {
		MASTER_NUMBERS(X)
	}
#undef X
	if (s->flags & SFLAG_SLAVE)
		add_pair(&pairs, &count, "master-link-status", s->master_link_ok ? "ok" : "err");
	buf_addf(out, "*%d\r\n%s", count, buf_str(&pairs));
	buf_free(&pairs);
}

static void add_failover(int server, struct sentinel_instance *item)
{
	static const char *const names[] = {[SELECTING] = "send_slaveof_noone",
					    [PROMOTING] = "wait_promotion",
					    [RECONFIGURING] = "reconf_slaves"};

	item->flags |= server == state.candidate ? SFLAG_PROMOTED : 0;
	if (server != state.old)
		return;
	item->flags |= SFLAG_FAILOVER_IN_PROGRESS;
	text_format(item->failover_state, sizeof(item->failover_state), "%s", names[state.phase]);
}

static void add_listing(int sentinel, int server, uint32_t kind, struct buf *out)
{
	struct sentinel_instance item =
	    outage_listing(&rig.o, &rig.o.servers[sentinel].setup, server, kind);

	text_format(item.run_id, sizeof(item.run_id), "%040d", rig.o.servers[server].run);
	if (rig.o.servers[server].state == IS_RUNNING)
		item.last_ping_sent_ms = 0;
	item.replica_announced = 1;
	item.quorum = state.sentinels[sentinel].quorum;
	item.failover_timeout_ms = state.sentinels[sentinel].timeout_ms;
	item.parallel_syncs = state.sentinels[sentinel].parallel_syncs;
	if (server < OUTAGE_MEMBERS) {
		const struct seen *seen = &state.seen[server];

		item.info_refresh_ms = rig.o.w.now - seen->at_ms;
		item.role_reported =
		    seen->server.upstream == AS_MASTER ? ROLE_MASTER : ROLE_REPLICA;
		item.role_reported_time_ms = rig.o.w.now - seen->server.role_ms;
		/* A switch of masters gives the old master a new entry. */
		if (item.role_reported == ROLE_MASTER && outage_is_serving(&rig.o, server))
			item.role_reported_time_ms = rig.o.w.now - rig.o.servers[server].role_ms;
		item.priority = seen->server.setup.priority;
	}
	if (state.phase != IDLE && sentinel == state.leader)
		add_failover(server, &item);
	add_instance(&item, out);
}

static void list(int sentinel, uint32_t kind, struct buf *out)
{
	struct buf items = BUF_INIT;
	int master = listed_master(sentinel), count = 0;

	for (int i = 0; master >= 0 && i < OUTAGE_SERVERS; i++) {
		uint32_t own = i == master ? SFLAG_MASTER
			       : i < VOTER ? SFLAG_SLAVE
					   : SFLAG_SENTINEL;

		if (own != kind || i == sentinel ||
		    (i != master && !outage_lists(&rig.o, sentinel, i)))
			continue;
		add_listing(sentinel, i, kind, &items);
		count++;
	}
	buf_addf(out, "*%d\r\n%s", count, buf_str(&items));
	buf_free(&items);
}

static void check_quorum(struct buf *out)
{
	int usable = 0;

	for (int i = VOTER; i < OUTAGE_SERVERS; i++)
		usable += !outage_is_flagged(&rig.o, i);
	buf_addf(out, "%s %d usable Sentinels.\r\n", usable >= 2 ? "+OK" : "-NOQUORUM", usable);
}

static void set_option(const struct rig_command *c)
{
	for (const char *const *pair = c->argv + 3; pair[0] && pair[1]; pair += 2) {
		int value = (int)strtol(pair[1], NULL, 10);

		if (strcmp(pair[0], "failover-timeout") == 0)
			state.sentinels[c->server].timeout_ms = value;
		else if (strcmp(pair[0], "quorum") == 0)
			state.sentinels[c->server].quorum = value;
		else if (strcmp(pair[0], "parallel-syncs") == 0)
			state.sentinels[c->server].parallel_syncs = value;
	}
}

static bool execute_at_sentinel(const struct rig_command *c, struct buf *out)
{
	if (is("SENTINEL SET mymaster *", c)) {
		set_option(c);
		return false;
	}
	if (is("SENTINEL MASTERS", c))
		list(c->server, SFLAG_MASTER, out);
	else if (is("SENTINEL REPLICAS mymaster", c))
		list(c->server, SFLAG_SLAVE, out);
	else if (is("SENTINEL SENTINELS mymaster", c))
		list(c->server, SFLAG_SENTINEL, out);
	else if (is("SENTINEL MYID", c))
		reply_text(out, "%040d", rig.o.servers[c->server].run);
	else if (is("SENTINEL CKQUORUM mymaster", c))
		check_quorum(out);
	else if (is("SENTINEL FAILOVER mymaster*", c))
		buf_addf(out, "%s\r\n", start_failover(c));
	else
		return false;
	return true;
}

/* --- failovers between data nodes ------------------------------------------------------------- */

static const char *start_handover(int from, int to)
{
	if (to < 0 || rig.o.servers[to].upstream != from || !rig.o.servers[to].is_linked)
		return "-ERR FAILOVER target replica is not online.";
	state.handover.from = from;
	state.handover.to = to;
	return "+OK";
}

/* Both servers compare their offsets first, so nothing happens if the link has broken. */
static void finish_handover(void)
{
	int from = state.handover.from, to = state.handover.to;
	struct outage *o = &rig.o;

	state.handover.from = -1;
	if (o->servers[to].upstream != from || !o->servers[to].is_linked ||
	    !outage_is_serving(o, to) || o->servers[from].upstream != AS_MASTER)
		return;
	if (o->kind == KIND_CLUSTER) {
		if (outage_has_majority(o))
			outage_elect(o, to);
		return;
	}
	outage_replicaof(o, to, AS_MASTER);
	outage_replicaof(o, from, to);
	o->master = to;
}

bool failovers_execute(const struct rig_command *c, struct buf *out)
{
	const struct outage_server *s = &rig.o.servers[c->server];

	if (outage_is_sentinel(&rig.o, c->server))
		return execute_at_sentinel(c, out);
	if (is("FAILOVER TO * *", c))
		buf_addf(out, "%s\r\n",
			 start_handover(c->server,
					outage_resolve(&rig.o, c->server, c->argv[2], c->argv[3])));
	else if (is("CLUSTER FAILOVER", c) && s->is_linked)
		buf_addf(out, "%s\r\n", start_handover(s->upstream, c->server));
	else
		return false;
	return true;
}

/* --- time ------------------------------------------------------------------------------------- */

static void tick_sentinels(void)
{
	bool is_urgent = state.phase != IDLE || outage_is_flagged(&rig.o, rig.o.master);

	outage_exchange_hellos(&rig.o);
	if (state.phase != IDLE)
		advance_failover();
	if (rig.o.w.now - state.polled_ms >= (is_urgent ? URGENT_INFO_MS : INFO_MS)) {
		poll_members();
		if (state.phase == PROMOTING)
			advance_failover();
	}
	for (int i = VOTER; i < OUTAGE_SERVERS; i++)
		publish_switch(i);
}

void failovers_tick(void)
{
	int upstreams[OUTAGE_MEMBERS];

	if (rig.o.kind == KIND_SENTINEL)
		tick_sentinels();
	for (int i = 0; i < OUTAGE_MEMBERS; i++)
		upstreams[i] = rig.o.servers[i].upstream;
	outage_tick(&rig.o);
	for (int i = 0; i < OUTAGE_MEMBERS; i++)
		if (rig.o.kind == KIND_SENTINEL && upstreams[i] != rig.o.servers[i].upstream)
			replies_kill_clients(i);
	if (state.handover.from >= 0)
		finish_handover();
}

void rig_hasten_sentinels(void)
{
	state.polled_ms = rig.o.w.now + 3 * OUTAGE_TICK_MS - INFO_MS;
}

void failovers_note_settings(void)
{
	for (int i = VOTER; rig.o.kind == KIND_SENTINEL && i < OUTAGE_SERVERS; i++)
		if (state.sentinels[i].timeout_ms != FAILOVER_TIMEOUT_MS)
			rig_note("%s has failover-timeout %d", outage_name(&rig.o, i),
				 state.sentinels[i].timeout_ms);
}

void failovers_reset(void)
{
	memset(&state, 0, sizeof(state));
	state.handover.from = -1;
	for (int i = VOTER; i < OUTAGE_SERVERS; i++) {
		state.sentinels[i].timeout_ms = FAILOVER_TIMEOUT_MS;
		state.sentinels[i].quorum = 2;
		state.sentinels[i].parallel_syncs = 1;
	}
	poll_members();
	rig_hasten_sentinels();
}
