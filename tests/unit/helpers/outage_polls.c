/* The replies of the simulated servers; see outage.h. */
#include "config_said.h"
#include "outage.h"

const struct node *outage_node(const struct outage *o, int index)
{
	return node_at(&o->w, OUTAGE_PORT + index);
}

int outage_index(const struct node *n)
{
	return n->addr.port - OUTAGE_PORT;
}

static int seconds_since(const struct outage *o, int64_t at_ms)
{
	return (int)((o->w.now - at_ms) / 1000);
}

static void add_replication(const struct outage *o, int index, struct buf *text)
{
	const struct outage_server *s = &o->servers[index];
	bool is_up = s->is_linked || s->has_dead_link;
	int idle_s = s->has_dead_link ? seconds_since(o, s->linked_ms) : 0, count = 0;

	buf_addf(text, "# Replication\r\nrole:%s\r\n",
		 s->upstream == AS_MASTER ? "master" : "slave");
	if (s->upstream != AS_MASTER)
		buf_addf(text,
			 "master_host:" HOST "\r\nmaster_port:%d\r\nmaster_link_status:%s\r\n"
			 "master_last_io_seconds_ago:%d\r\nmaster_sync_in_progress:0\r\n"
			 "slave_repl_offset:%d\r\nslave_priority:100\r\nslave_read_only:1\r\n",
			 OUTAGE_PORT + s->upstream, is_up ? "up" : "down", is_up ? idle_s : -1,
			 s->can_continue ? s->memory.offset : 1);
	if (s->upstream != AS_MASTER && !is_up)
		buf_addf(text, "master_link_down_since_seconds:%d\r\n",
			 s->linked_ms != 0 ? seconds_since(o, s->linked_ms) : -1);
	for (int i = 0; i < o->count; i++)
		if ((o->servers[i].is_linked || o->servers[i].awaits_rdb) &&
		    o->servers[i].upstream == index)
			buf_addf(text, "slave%d:ip=" HOST ",port=%d,state=%s,offset=%d,lag=0\r\n",
				 count++, OUTAGE_PORT + i,
				 o->servers[i].is_linked ? "online" : "wait_bgsave",
				 o->servers[i].memory.offset);
	buf_addf(text,
		 "connected_slaves:%d\r\nmaster_failover_state:no-failover\r\n"
		 "master_replid:%040d\r\nmaster_replid2:%040d\r\nmaster_repl_offset:%d\r\n"
		 "second_repl_offset:%d\r\nrepl_backlog_active:%d\r\nrepl_backlog_size:1048576\r\n"
		 "repl_backlog_first_byte_offset:%d\r\nrepl_backlog_histlen:%d\r\n",
		 count, s->memory.replid, s->replid2, s->memory.offset,
		 s->replid2 ? s->fork_offset + 1 : -1, s->has_backlog,
		 s->has_backlog ? s->backlog_start + 1 : 0,
		 s->has_backlog ? s->memory.offset - s->backlog_start : 0);
}

static void poll_info(struct outage *o, int index)
{
	const struct outage_server *s = &o->servers[index];
	struct buf text = BUF_INIT;

	buf_addf(
	    &text,
	    "# Server\r\nredis_version:%s\r\nredis_mode:%s\r\nrun_id:%040d\r\n"
	    "uptime_in_seconds:%d\r\nconfig_file:/etc/redis.conf\r\nloading:0\r\n"
	    "rdb_changes_since_last_save:%d\r\nrdb_bgsave_in_progress:0\r\n"
	    "rdb_last_save_time:%lld\r\naof_enabled:%d\r\nexpired_keys:0\r\nevicted_keys:0\r\n",
	    o->is_redis_6 ? "6.2.14" : "7.0.15", o->kind == KIND_CLUSTER ? "cluster" : "standalone",
	    s->run, seconds_since(o, s->started_ms), s->changes, (WALL + s->saved_ms - T0) / 1000,
	    s->persistence == PERSISTS_AOF);
	if (s->persistence == PERSISTS_AOF)
		buf_addf(&text, "aof_base_size:%d\r\naof_current_size:%d\r\n", s->aof_base_bytes,
			 OUTAGE_WRITE_BYTES * __builtin_popcountll(s->memory.writes));
	if (!o->is_redis_6)
		buf_addf(&text,
			 "rdb_saves:%d\r\nrdb_last_load_keys_loaded:%d\r\n"
			 "total_net_repl_input_bytes:%d\r\n",
			 s->saves, s->keys_loaded, s->replicated_bytes);
	buf_addf(&text, "sync_full:%d\r\nsync_partial_ok:%d\r\n", s->full_syncs, s->partial_syncs);
	add_replication(o, index, &text);
	buf_addstr(&text, "# Keyspace\r\n");
	if (s->memory.keys > 0)
		buf_addf(&text, "db0:keys=%d,expires=0,avg_ttl=0\r\n", s->memory.keys);
	info_text(&o->w, outage_node(o, index)->id, buf_str(&text));
	buf_free(&text);
	if (outage_node(o, index)->config[CONFIG_SAVES] == FACT_UNKNOWN &&
	    server_config_matters(o->w.m, outage_node(o, index), CONFIG_SAVES))
		apply_config_reply(&o->w, OUTAGE_PORT + index, "save",
				   s->persistence == PERSISTS_SNAPSHOTS ? "3600 1" : "");
}

static struct sentinel_instance listing_of(const struct outage *o, int index, uint32_t flags)
{
	const struct outage_server *s = &o->servers[index];
	struct sentinel_instance item = instance("mymaster", OUTAGE_PORT + index, flags);
	int64_t silent_ms = o->w.now - s->reached_ms;

	snprintf(item.run_id, ID_BYTES, "%040d",
		 index < OUTAGE_MEMBERS ? s->run : OUTAGE_PORT + index);
	item.last_ping_sent_ms = item.last_ok_ping_reply_ms = item.last_ping_reply_ms = silent_ms;
	item.info_refresh_ms += silent_ms;
	item.role_reported = s->upstream == AS_MASTER ? ROLE_MASTER : ROLE_REPLICA;
	item.priority -= s->is_preferred;
	item.config_epoch = o->epoch;
	item.num_slaves = o->count - 1;
	item.repl_offset = s->upstream == AS_MASTER ? 0 : s->reported_offset;
	item.master_link_ok = s->linked_ms == s->reached_ms;
	item.master_link_down_time_ms = s->linked_ms != 0 ? s->reached_ms - s->linked_ms : -1000;
	item.flags |= s->state == IS_STOPPED ? SFLAG_DISCONNECTED : 0;
	if (outage_is_flagged(o, index)) {
		item.flags |= SFLAG_S_DOWN |
			      (index == o->master && outage_has_majority(o) ? SFLAG_O_DOWN : 0);
		item.s_down_time_ms = silent_ms - OUTAGE_DOWN_AFTER_MS;
	}
	return item;
}

static void poll_sentinel(struct outage *o, int index)
{
	struct sentinel_instance items[OUTAGE_MEMBERS] = {listing_of(o, o->master, SFLAG_MASTER)};
	uint32_t id = outage_node(o, index)->id;
	size_t count = 0;

	info_sentinel(&o->w, id, o->servers[index].run);
	listed(&o->w, ASK_SENTINEL_MASTERS, id, NULL, items, 1);
	for (int i = 0; i < o->count; i++)
		if (i != o->master)
			items[count++] = listing_of(o, i, SFLAG_SLAVE);
	listed(&o->w, ASK_SENTINEL_REPLICAS, id, "mymaster", items, count);
	count = 0;
	for (int i = OUTAGE_MEMBERS; i < OUTAGE_SERVERS; i++)
		if (i != index)
			items[count++] = listing_of(o, i, SFLAG_SENTINEL);
	listed(&o->w, ASK_SENTINEL_SENTINELS, id, "mymaster", items, count);
}

static void add_cluster_line(const struct outage *o, int index, bool is_myself, struct buf *text)
{
	static const char *const slots[OUTAGE_SERVERS] = {"", "", "", " 5461-10922", " 10923-16383",
							  ""};
	const struct outage_server *s = &o->servers[index];
	const char *failure = outage_has_majority(o) ? ",fail" : ",fail?";
	long long pong_ms = WALL + s->reached_ms - T0;
	char master[ID_BYTES] = "-";

	if (s->upstream != AS_MASTER)
		snprintf(master, sizeof(master), "%040d", OUTAGE_PORT + s->upstream);
	buf_addf(text, "%040d " HOST ":%d@1%d %s%s%s %s %lld %lld %d %s%s\n", OUTAGE_PORT + index,
		 OUTAGE_PORT + index, OUTAGE_PORT + index, is_myself ? "myself," : "",
		 s->upstream == AS_MASTER ? "master" : "slave",
		 outage_is_flagged(o, index) ? failure : "", master,
		 s->state == IS_RUNNING ? 0 : pong_ms + 1, pong_ms,
		 index == o->master || s->upstream == o->master ? o->epoch : index,
		 s->state == IS_STOPPED ? "disconnected" : "connected",
		 index == o->master ? " 0-5460" : slots[index]);
}

static void poll_cluster(struct outage *o, int index)
{
	struct buf text = BUF_INIT;
	bool is_ok = true;

	for (int i = 0; i < OUTAGE_SERVERS; i++) {
		if (o->servers[i].state == IS_ABSENT)
			continue;
		add_cluster_line(o, i, i == index, &text);
		is_ok &= !outage_is_flagged(o, i) || (i < OUTAGE_MEMBERS && i != o->master);
	}
	cluster_nodes(&o->w, OUTAGE_PORT + index, buf_str(&text));
	cluster_info(&o->w, OUTAGE_PORT + index, is_ok, o->epoch);
	buf_free(&text);
}

static void poll_server(struct outage *o, const struct node *n, int index)
{
	enum server_state state = o->servers[index].state;

	if (state == IS_STOPPED) {
		link_refused(&o->w, OUTAGE_PORT + index);
	} else if (state != IS_RUNNING) {
		link_state(&o->w, n->id,
			   state == IS_HUNG || node_is_connected(n) ? LINK_SILENT : LINK_FAILED,
			   "timed out");
	} else {
		if (!node_is_connected(n))
			link_up(&o->w, OUTAGE_PORT + index);
		if (o->kind == KIND_SENTINEL && index >= OUTAGE_MEMBERS)
			poll_sentinel(o, index);
		else
			poll_info(o, index);
		if (o->kind == KIND_CLUSTER)
			poll_cluster(o, index);
	}
}

/* The voters come first, as if the members had been discovered through them. */
void outage_poll(struct outage *o)
{
	for (int i = 0; i < OUTAGE_SERVERS; i++) {
		int index = (i + OUTAGE_MEMBERS) % OUTAGE_SERVERS;

		if (o->servers[index].state != IS_ABSENT)
			poll_server(o, outage_node(o, index), index);
	}
	tick(&o->w, 0);
}

void outage_watch(struct outage *o)
{
	o->w.m = model_new(200);
	for (int i = 0; i < OUTAGE_SERVERS; i++) {
		struct target_facts facts = {.addr = at_host(HOST, OUTAGE_PORT + i),
					     .name = "shop"};
		struct observation named = observe(&o->w, ASK_TARGET, 0);

		named.u.target = &facts;
		if (o->servers[i].state != IS_ABSENT)
			apply(&o->w, &named);
	}
}
