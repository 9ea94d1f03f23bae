/* INFO. */
#include "config.h"

#include <stddef.h>
#include <string.h>
#include <strings.h>

#include "answers.h"
#include "base/clock.h"
#include "figures.h"
#include "info_text.h"

static const struct {
	const char *name;
	size_t at;
} names[] = {
#define X(name) {#name, offsetof(struct figures, name)},
    FIGURES(X)
#undef X
};

static const char *mode_of(const struct server *s)
{
	if (!s->group)
		return "sentinel";
	return s->world->is_cluster ? "cluster" : "standalone";
}

static void add_value(struct buf *out, const struct server *s, const struct figures *f,
		      const char *name, size_t len)
{
	if (len == 4 && memcmp(name, "mode", 4) == 0)
		buf_addstr(out, mode_of(s));
	if (len == 6 && memcmp(name, "run_id", 6) == 0)
		buf_addstr(out, s->run_id);
	for (size_t i = 0; i < sizeof(names) / sizeof(names[0]); i++)
		if (strlen(names[i].name) == len && memcmp(names[i].name, name, len) == 0)
			buf_addf(out, "%lld", *(const long long *)((const char *)f + names[i].at));
}

static void add_section(struct buf *out, const struct server *s, const struct figures *f,
			const char *text)
{
	const char *open;

	if (out->len > 0)
		buf_addstr(out, "\r\n");
	while ((open = strchr(text, '{'))) {
		size_t len = strcspn(open + 1, "}");

		buf_add(out, text, (size_t)(open - text));
		add_value(out, s, f, open + 1, len);
		text = open + len + 2;
	}
	buf_addstr(out, text);
}

/* --- replication --- */

static void add_replicas(struct buf *out, const struct group *group, int64_t offset)
{
	unsigned count = 0, group_size = group->master->world->group_size;
	struct buf lines = BUF_INIT;

	for (struct server *r = group->members; r < group->members + group_size; r++)
		if (r != group->master && r->down_since_ms == 0)
			buf_addf(&lines, "slave%u:ip=%s,port=%d,state=online,offset=%lld,lag=0\r\n",
				 count++, r->host, r->port, (long long)offset);
	buf_addf(out, "connected_slaves:%u\r\n%s", count, buf_str(&lines));
	buf_free(&lines);
}

static void add_link(struct buf *out, const struct group *group, int64_t offset)
{
	const struct server *m = group->master;

	buf_addf(out,
		 "master_host:%s\r\nmaster_port:%d\r\nmaster_link_status:%s\r\n"
		 "master_last_io_seconds_ago:%d\r\nmaster_sync_in_progress:0\r\n"
		 "slave_read_repl_offset:%lld\r\nslave_repl_offset:%lld\r\n",
		 m->host, m->port, m->down_since_ms ? "down" : "up", m->down_since_ms ? -1 : 0,
		 (long long)offset, (long long)offset);
	if (m->down_since_ms != 0)
		buf_addf(out, "master_link_down_since_seconds:%lld\r\n",
			 (long long)(clock_mono_ms() - m->down_since_ms) / 1000);
	buf_addstr(out, "slave_priority:100\r\nslave_read_only:1\r\nreplica_announced:1\r\n"
			"connected_slaves:0\r\n");
}

static void add_replication(struct buf *out, const struct server *s, const struct figures *f)
{
	const struct group *group = s->group;
	long long offset = f->offset;

	buf_addf(out, "\r\n# Replication\r\nrole:%s\r\n", s == group->master ? "master" : "slave");
	if (s == group->master)
		add_replicas(out, group, offset);
	else
		add_link(out, group, offset);
	buf_addf(out,
		 "master_failover_state:no-failover\r\nmaster_replid:%s\r\nmaster_replid2:%s\r\n"
		 "master_repl_offset:%lld\r\nsecond_repl_offset:%lld\r\nrepl_backlog_active:1\r\n"
		 "repl_backlog_size:1048576\r\nrepl_backlog_first_byte_offset:%lld\r\n"
		 "repl_backlog_histlen:1048576\r\n",
		 group->replid, group->replid2, offset, (long long)group->second_offset,
		 offset - 1048575);
}

/* --- Sentinels --- */

static void add_masters(struct buf *out, const struct server *s)
{
	const struct world *w = s->world;

	buf_addf(out,
		 "\r\n# Sentinel\r\nsentinel_masters:%u\r\nsentinel_tilt:0\r\n"
		 "sentinel_tilt_since_seconds:-1\r\nsentinel_running_scripts:0\r\n"
		 "sentinel_scripts_queue_length:0\r\nsentinel_simulate_failure_flags:0\r\n",
		 w->group_count);
	for (unsigned i = 0; i < w->group_count; i++) {
		const struct server *m = sentinel_master_of(s, &w->groups[i]);

		buf_addf(out, "master%u:name=%s,status=%s,address=%s:%d,slaves=%u,sentinels=%u\r\n",
			 i, w->groups[i].name, m->failed ? "odown" : "ok", m->host, m->port,
			 w->group_size - 1, w->sentinel_count);
	}
}

static void add_data(struct buf *text, const struct server *s, const struct figures *f)
{
	add_section(text, s, f, info_memory);
	add_section(text, s, f, info_persistence);
	add_section(text, s, f, info_stats);
	add_replication(text, s, f);
	add_section(text, s, f, info_cpu);
	buf_addf(text,
		 "\r\n# Modules\r\n\r\n# Errorstats\r\n\r\n# Cluster\r\ncluster_enabled:%d\r\n",
		 s->world->is_cluster);
	buf_addf(text, "\r\n# Keyspace\r\ndb0:keys=%lld,expires=0,avg_ttl=0\r\n",
		 (long long)f->keys);
}

static bool is_requested(const char *heading, const struct command *command)
{
	size_t len = strcspn(heading, "\r"),
	       words = sizeof(command->words) / sizeof(*command->words);

	for (size_t i = 1; i < command->count && i < words; i++)
		if (strlen(command->words[i]) == len &&
		    strncasecmp(command->words[i], heading, len) == 0)
			return true;
	return false;
}

static void keep_requested_sections(struct buf *text, const struct command *command)
{
	size_t kept = 0, len;

	for (size_t at = 0; at < text->len; at += len) {
		len = 1 + strcspn(text->data + at + 1, "#");
		if (!is_requested(text->data + at + 2, command))
			continue;
		memmove(text->data + kept, text->data + at, len);
		kept += len;
	}
	text->len = kept;
}

void answer_info(struct buf *out, const struct server *s, const struct command *command)
{
	static struct buf text;
	struct figures f = figures_of(s);

	buf_reset(&text);
	add_section(&text, s, &f, info_server);
	add_section(&text, s, &f, info_clients);
	if (s->group) {
		add_data(&text, s, &f);
	} else {
		add_section(&text, s, &f, info_stats);
		add_section(&text, s, &f, info_cpu);
		add_masters(&text, s);
	}
	if (command->count > 2)
		keep_requested_sections(&text, command);
	answer_text(out, text.data, text.len);
}
