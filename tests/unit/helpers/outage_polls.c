/* The replies of the simulated servers; see outage.h. */
#include "outage.h"

#define READER_PORT 65536 /* what a redoubt announces as a replica */

static const struct node *find_node(const struct outage *o, const char *host, int index)
{
	return host[0] && o->servers[index].state != IS_ABSENT
		   ? find_at(&o->w, host, OUTAGE_PORT + index)
		   : NULL;
}

const struct node *outage_node(const struct outage *o, int index)
{
	const struct node *n = find_node(o, o->servers[index].setup.ip, index);

	n = n ? n : find_node(o, o->servers[index].setup.alias, index);
	assert_non_null(n);
	return n;
}

/* A reply may merge the node with another one. */
static uint32_t polled_id(const struct outage *o)
{
	return model_node_resolve(o->w.m, o->polled_id);
}

static const char *listed_ip(const struct outage_server *s)
{
	return s->setup.old_ip[0] ? s->setup.old_ip : s->setup.ip;
}

void outage_answer(struct outage *o, int index, enum operator_answer answer)
{
	apply_local_facts(&o->w, ASK_ANSWER, outage_node(o, index)->id,
			  (union local_facts){.answer = {answer, "operator"}});
}

static struct reply bulk(const char *text)
{
	return (struct reply){.type = REPLY_STRING, .str = text, .len = strlen(text)};
}

static void apply_reply(struct outage *o, enum question q, const char *arg, struct reply reply)
{
	struct observation seen = observe(&o->w, q, polled_id(o));
	struct parser *parser = parser_new();

	seen.arg = arg;
	parse_reply(parser, &reply, &seen);
	assert_int_equal(seen.answer, ANSWER_OK);
	apply(&o->w, &seen);
	parser_free(parser);
}

static void poll_setting(struct outage *o, enum server_config setting, const char *value)
{
	const struct node *n = model_node(o->w.m, polled_id(o));
	struct reply name = bulk(server_config_name(setting)), text = bulk(value);
	struct reply *pair[] = {&name, &text};

	if ((n->config[setting] == FACT_UNKNOWN || setting == CONFIG_PRIORITY) &&
	    server_config_matters(o->w.m, n, setting))
		apply_reply(
		    o, ASK_CONFIG, name.str,
		    (struct reply){.type = REPLY_ARRAY, .elements = pair, .element_count = 2});
}

bool outage_lists(const struct outage *o, int index, int other)
{
	return o->servers[other].state != IS_ABSENT &&
	       !(o->servers[index].setup.forgotten & 1U << other);
}

int outage_index(const struct node *n)
{
	return n->addr.port - OUTAGE_PORT;
}

static int64_t unix_time(int64_t at_ms)
{
	return (WALL + at_ms - T0) / 1000;
}

static int seconds_since(const struct outage *o, int64_t at_ms)
{
	return (int)((o->w.now - at_ms) / 1000);
}

/* A server takes the replication id and offset from its file only when it has loaded all of it. */
static struct outage_server visible_state(const struct outage *o, int index)
{
	struct outage_server s = o->servers[index];

	if (outage_is_loading(o, index)) {
		s.memory.keys = s.memory.keys * seconds_since(o, s.started_ms) / s.setup.load_s;
		s.memory.replid = s.upstream == AS_MASTER ? s.memory.replid : s.run;
		s.memory.offset = s.replid2 = 0;
		s.keys_loaded = s.keys_loaded > 0 ? s.memory.keys : 0;
		s.has_backlog = s.can_continue = false;
	}
	return s;
}

/* Returns their number. */
static int add_replicas(const struct outage *o, int index, struct buf *text)
{
	const struct outage_server *s = &o->servers[index];
	int count = 0;

	for (int i = 0; i < o->count; i++)
		if ((o->servers[i].is_linked || o->servers[i].awaits_rdb ||
		     o->servers[i].sync_ends_ms != 0) &&
		    o->servers[i].upstream == index)
			buf_addf(text, "slave%d:ip=%s,port=%d,state=%s,offset=%d,lag=0\r\n",
				 count++, o->servers[i].setup.ip, OUTAGE_PORT + i,
				 o->servers[i].is_linked ? "online" : "wait_bgsave",
				 o->servers[i].memory.offset);
	if (s->has_reader)
		buf_addf(text,
			 "slave%d:ip=redoubt_tail_d0002_anna_bastion,port=%d,state=online,offset=0,"
			 "lag=0\r\n",
			 count++, READER_PORT);
	for (int i = 0; i < s->reader_count; i++)
		buf_addf(text, "slave%d:ip=%s,port=%d,state=online,offset=0,lag=0\r\n", count++,
			 s->readers[i], READER_PORT);
	if (s->min_replicas > 0)
		buf_addf(text, "min_slaves_good_slaves:%d\r\n", outage_good_replicas(o, index));
	return count;
}

static void add_replication(const struct outage *o, int index, struct buf *text)
{
	const struct outage_server visible = visible_state(o, index), *s = &visible;
	bool is_up = s->is_linked || s->has_dead_link;
	int idle_s = s->has_dead_link ? seconds_since(o, s->linked_ms) : 0, count;

	buf_addf(text, "# Replication\r\nrole:%s\r\n",
		 s->upstream == AS_MASTER ? "master" : "slave");
	if (s->upstream != AS_MASTER)
		buf_addf(text,
			 "master_host:%s\r\nmaster_port:%d\r\nmaster_link_status:%s\r\n"
			 "master_last_io_seconds_ago:%d\r\nmaster_sync_in_progress:0\r\n"
			 "slave_repl_offset:%d\r\nslave_priority:%d\r\nslave_read_only:1\r\n",
			 listed_ip(&o->servers[s->upstream]),
			 s->is_parked ? 0 : OUTAGE_PORT + s->upstream, is_up ? "up" : "down",
			 is_up ? idle_s : -1, s->can_continue ? s->memory.offset : 1,
			 s->setup.priority);
	if (s->upstream != AS_MASTER && !is_up)
		buf_addf(text, "master_link_down_since_seconds:%d\r\n",
			 s->linked_ms != 0 ? (int)(unix_time(o->w.now) - unix_time(s->linked_ms))
					   : -1);
	count = add_replicas(o, index, text);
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

static const char *valkey_version(const struct outage *o)
{
	return o->is_valkey_9 ? "server_name:valkey\r\nvalkey_version:9.1.0\r\n" : "";
}

void outage_info(const struct outage *o, int index, struct buf *text)
{
	const struct outage_server visible = visible_state(o, index), *s = &visible;

	buf_addf(
	    text,
	    "# Server\r\nredis_version:%s\r\nredis_mode:%s\r\nrun_id:%040d\r\n"
	    "uptime_in_seconds:%d\r\nconfig_file:/etc/redis.conf\r\nloading:%d\r\n"
	    "rdb_changes_since_last_save:%d\r\nrdb_bgsave_in_progress:%d\r\n"
	    "rdb_last_bgsave_status:%s\r\n"
	    "rdb_last_save_time:%lld\r\naof_enabled:%d\r\nexpired_keys:0\r\nevicted_keys:0\r\n",
	    o->is_redis_6   ? "6.2.14"
	    : o->is_redis_8 ? "8.8.0"
			    : "7.0.15",
	    o->kind == KIND_CLUSTER ? "cluster" : "standalone", s->run,
	    seconds_since(o, s->started_ms), outage_is_loading(o, index), s->changes,
	    s->save_ends_ms != 0, s->has_failed_save ? "err" : "ok",
	    (WALL + s->saved_ms - T0) / 1000, s->persistence == PERSISTS_AOF);
	buf_addstr(text, valkey_version(o));
	if (s->setup.is_cache)
		buf_addstr(text, "maxmemory:100000000\r\nmaxmemory_policy:allkeys-lru\r\n");
	buf_addf(text, "server_time_usec:%lld000\r\n", (long long)(WALL + o->w.now - T0));
	if (s->persistence == PERSISTS_AOF)
		buf_addf(text, "aof_base_size:%d\r\naof_current_size:%d\r\n", s->aof_base_bytes,
			 OUTAGE_WRITE_BYTES * __builtin_popcountll(s->memory.writes));
	if (outage_is_loading(o, index))
		buf_addf(text, "loading_loaded_perc:%d.00\r\nloading_eta_seconds:%d\r\n",
			 100 * seconds_since(o, s->started_ms) / s->setup.load_s,
			 -seconds_since(o, s->loaded_ms));
	if (!o->is_redis_6)
		buf_addf(text,
			 "rdb_saves:%d\r\nrdb_last_load_keys_loaded:%d\r\n"
			 "total_net_repl_input_bytes:%d\r\n",
			 s->saves, s->keys_loaded, s->replicated_bytes);
	buf_addf(text, "sync_full:%d\r\nsync_partial_ok:%d\r\n", s->full_syncs, s->partial_syncs);
	if (s->refused_syncs > 0)
		buf_addf(text, "sync_partial_err:%d\r\n", s->refused_syncs);
	add_replication(o, index, text);
	buf_addstr(text, "# Keyspace\r\n");
	if (s->memory.keys > 0)
		buf_addf(text, "db0:keys=%d,expires=0,avg_ttl=0\r\n", s->memory.keys);
}

static void poll_info(struct outage *o, int index)
{
	struct buf text = BUF_INIT;

	outage_info(o, index, &text);
	info_text(&o->w, polled_id(o), buf_str(&text));
	buf_free(&text);
	poll_setting(o, CONFIG_SAVES,
		     o->servers[index].persistence == PERSISTS_SNAPSHOTS ? "3600 1" : "");
	poll_setting(o, CONFIG_PRIORITY, o->servers[index].setup.priority != 0 ? "100" : "0");
}

static const char *master_name(const struct outage_setup *sentinel)
{
	return sentinel->has_other_name ? "other" : "mymaster";
}

struct sentinel_instance outage_listing(const struct outage *o, const struct outage_setup *sentinel,
					int index, uint32_t flags)
{
	const struct outage_server *s = &o->servers[index];
	struct sentinel_instance item = instance(master_name(sentinel), OUTAGE_PORT + index, flags);
	int64_t silent_ms = o->w.now - s->reached_ms;

	snprintf(item.run_id, ID_BYTES, "%040d",
		 index < OUTAGE_MEMBERS ? s->run : OUTAGE_PORT + index);
	item.last_ping_sent_ms = item.last_ok_ping_reply_ms = item.last_ping_reply_ms = silent_ms;
	item.last_hello_message_ms = silent_ms;
	item.info_refresh_ms += silent_ms;
	item.role_reported = s->upstream == AS_MASTER ? ROLE_MASTER : ROLE_REPLICA;
	item.addr = at_host(s->setup.ip, OUTAGE_PORT + index);
	item.priority = s->setup.priority - s->is_preferred;
	item.down_after_ms = sentinel->down_after_ms;
	item.config_epoch = sentinel->config_epoch;
	if (o->quorum != 0)
		item.quorum = o->quorum;
	item.num_slaves = __builtin_popcount(~(sentinel->forgotten | 1U << sentinel->monitored) &
					     ((1U << o->count) - 1)) +
			  __builtin_popcount(sentinel->duplicates);
	item.num_other_sentinels -= __builtin_popcount(sentinel->forgotten >> OUTAGE_MEMBERS);
	item.repl_offset = s->upstream == AS_MASTER ? 0 : s->reported_offset;
	item.master_link_ok = s->linked_ms == s->reached_ms;
	item.master_link_down_time_ms = s->linked_ms != 0 ? s->reached_ms - s->linked_ms : -1000;
	item.flags |= s->state == IS_STOPPED ? SFLAG_DISCONNECTED : 0;
	if (outage_is_flagged(o, index)) {
		item.flags |= SFLAG_S_DOWN |
			      (index == o->master && outage_has_majority(o) ? SFLAG_O_DOWN : 0);
		item.s_down_time_ms =
		    silent_ms > o->down_after_ms ? silent_ms - o->down_after_ms : 0;
	}
	if (sentinel->has_other_name) {
		item.quorum = 1;
		item.flags |= s->upstream != AS_MASTER ? SFLAG_S_DOWN | SFLAG_O_DOWN : 0;
	}
	return item;
}

static void poll_sentinel(struct outage *o, int index)
{
	const struct outage_setup *own = &o->servers[index].setup;
	struct sentinel_instance items[2 * OUTAGE_MEMBERS];
	uint32_t id = polled_id(o);
	size_t count = 0;

	infof(&o->w, id,
	      INFO_HEAD
	      "uptime_in_seconds:%d\r\n%s# Sentinel\r\nsentinel_masters:%d\r\nsentinel_tilt:0\r\n",
	      "sentinel", o->servers[index].run, seconds_since(o, o->servers[index].started_ms),
	      valkey_version(o), own->monitored >= 0);
	if (own->monitored < 0) {
		listed(&o->w, ASK_SENTINEL_MASTERS, id, NULL, NULL, 0);
		return;
	}
	items[0] = outage_listing(o, own, own->monitored, SFLAG_MASTER);
	listed(&o->w, ASK_SENTINEL_MASTERS, id, NULL, items, 1);
	for (int i = 0; i < o->count; i++)
		if (i != own->monitored && outage_lists(o, index, i))
			items[count++] = outage_listing(o, own, i, SFLAG_SLAVE);
	for (int i = 0; i < o->count; i++)
		if (own->duplicates & 1U << i) {
			items[count] = outage_listing(o, own, i, SFLAG_SLAVE);
			items[count++].addr = at_host(o->servers[i].setup.alias, OUTAGE_PORT + i);
		}
	listed(&o->w, ASK_SENTINEL_REPLICAS, id, master_name(own), items, count);
	count = 0;
	for (int i = OUTAGE_MEMBERS; i < OUTAGE_SERVERS; i++)
		if (i != index && outage_lists(o, index, i))
			items[count++] = outage_listing(o, own, i, SFLAG_SENTINEL);
	listed(&o->w, ASK_SENTINEL_SENTINELS, id, master_name(own), items, count);
}

static void add_cluster_line(const struct outage *o, int index, bool is_myself, struct buf *text)
{
	const struct outage_server *s = &o->servers[index];
	const char *failure = outage_has_majority(o) ? ",fail" : ",fail?";
	long long pong_ms = WALL + s->reached_ms - T0;
	bool is_astray = s->setup.old_ip[0] && !is_myself;
	char master[ID_BYTES] = "-";

	if (s->upstream != AS_MASTER)
		snprintf(master, sizeof(master), "%040d", OUTAGE_PORT + s->upstream);
	buf_addf(text, "%040d %s:%d@1%d %s%s%s %s %lld %lld %d %s", OUTAGE_PORT + index,
		 listed_ip(s), OUTAGE_PORT + index, OUTAGE_PORT + index, is_myself ? "myself," : "",
		 s->upstream == AS_MASTER ? "master" : "slave",
		 !is_myself && outage_is_flagged(o, index) ? failure : "", master,
		 s->state == IS_RUNNING && !is_astray ? 0 : pong_ms + 1, pong_ms,
		 index == o->master || s->upstream == o->master ? o->epoch : index,
		 s->state == IS_STOPPED ? "disconnected" : "connected");
	buf_addf(text, "%s%s%s\n", index == o->master ? " 0-5460" : "",
		 index == o->owners[0] ? " 5461-10922" : "",
		 index == o->owners[1] ? " 10923-16383" : "");
}

void outage_cluster_nodes(const struct outage *o, int index, struct buf *text)
{
	for (int i = 0; i < OUTAGE_SERVERS; i++)
		if (outage_lists(o, index, i))
			add_cluster_line(o, i, i == index, text);
}

struct cluster_info_facts outage_cluster_info(const struct outage *o)
{
	struct cluster_info_facts facts = {
	    .state_ok = true, .current_epoch = o->epoch, .my_epoch = FACT_UNKNOWN};

	for (int i = 0; i < OUTAGE_SERVERS; i++) {
		bool has_slots = i == o->master || i == o->owners[0] || i == o->owners[1];

		facts.size += has_slots;
		facts.state_ok &= !has_slots || !outage_is_flagged(o, i);
	}
	return facts;
}

static void poll_cluster(struct outage *o, int index)
{
	struct cluster_info_facts facts = outage_cluster_info(o);
	struct observation info = observe(&o->w, ASK_CLUSTER_INFO, polled_id(o));
	struct buf text = BUF_INIT;

	outage_cluster_nodes(o, index, &text);
	apply_reply(o, ASK_CLUSTER_NODES, NULL, bulk(buf_str(&text)));
	info.u.cluster_info = &facts;
	apply(&o->w, &info);
	buf_free(&text);
}

static void refuse_connection(struct outage *o, const struct node *n)
{
	struct link_facts facts = {.state = LINK_FAILED, .cause = LINK_CAUSE_REFUSED};
	struct observation refusal = observe(&o->w, ASK_LINK, n->id);

	refusal.u.link = &facts;
	refusal.text = "Connection refused";
	apply(&o->w, &refusal);
}

static void poll_server(struct outage *o, const struct node *n, int index)
{
	enum process_state state = o->servers[index].state;

	o->polled_id = n->id;
	if (o->servers[index].setup.is_unresolved) {
		struct link_facts facts = {.state = LINK_FAILED, .cause = LINK_CAUSE_LOOKUP};
		struct observation lookup = observe(&o->w, ASK_LINK, n->id);

		lookup.u.link = &facts;
		lookup.text = "name lookup failed";
		apply(&o->w, &lookup);
	} else if (state == IS_STOPPED) {
		refuse_connection(o, n);
	} else if (state != IS_RUNNING) {
		link_state(&o->w, n->id,
			   state == IS_HUNG || node_is_connected(n) ? LINK_SILENT : LINK_FAILED,
			   "timed out");
	} else {
		if (!node_is_connected(n))
			link_state(&o->w, n->id, LINK_UP, NULL);
		if (outage_is_sentinel(o, index))
			poll_sentinel(o, index);
		else
			poll_info(o, index);
		if (o->kind == KIND_CLUSTER && !outage_is_loading(o, index))
			poll_cluster(o, index);
	}
}

/* The voters come first, as if the members had been discovered through them. */
void outage_poll(struct outage *o)
{
	for (int i = 0; i < OUTAGE_SERVERS; i++) {
		int index = (i + OUTAGE_MEMBERS) % OUTAGE_SERVERS;
		const struct outage_setup *setup = &o->servers[index].setup;
		const struct node *n = find_node(o, setup->ip, index);

		if (n)
			poll_server(o, n, index);
		n = find_node(o, setup->alias, index);
		if (n && n != find_node(o, setup->ip, index))
			poll_server(o, n, index);
		n = find_node(o, setup->old_ip, index);
		if (n && n != find_node(o, setup->ip, index))
			link_state(&o->w, n->id, LINK_FAILED, "timed out");
	}
	tick(&o->w, 0);
}

static void watch(struct outage *o, unsigned targets, const char *section)
{
	o->w.m = model_new(200);
	for (int i = 0; i < OUTAGE_SERVERS; i++) {
		const struct outage_setup *setup = &o->servers[i].setup;
		struct target_facts facts = {
		    .addr = at_host(strcmp(setup->alias, HOST) == 0 ? HOST : setup->ip,
				    OUTAGE_PORT + i),
		    .name = section};
		struct observation named = observe(&o->w, ASK_TARGET, 0);

		named.u.target = &facts;
		if (o->servers[i].state != IS_ABSENT && (targets & 1U << i))
			apply(&o->w, &named);
	}
}

void outage_watch(struct outage *o)
{
	watch(o, ~0U, "shop");
}

void outage_watch_targets(struct outage *o, unsigned targets)
{
	watch(o, targets, NULL);
}
