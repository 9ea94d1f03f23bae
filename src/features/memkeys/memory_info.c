#include "features/memkeys/memory_info.h"

#include <limits.h>

#include "base/number.h"

#define VALUE_MAX          (INT64_C(1) << 50) /* sums of such values cannot overflow */
#define BUCKET_BYTES       8
#define EXPIRY_ENTRY_BYTES 24

static int64_t value_of(struct span text)
{
	int64_t value;

	return number_parse(text.at, text.len, 0, VALUE_MAX, &value) ? value : 0;
}

static struct span next_line(struct span *info)
{
	struct span line = span_cut(info, '\n');

	return span_cut(&line, '\r');
}

static int64_t field(struct span info, const char *name)
{
	while (info.len > 0) {
		struct span line = next_line(&info);

		if (span_is(span_cut(&line, ':'), name))
			return value_of(line);
	}
	return 0;
}

struct memory_info memory_info_parse(struct span info)
{
	return (struct memory_info){.used = field(info, "used_memory"),
				    .limit = field(info, "maxmemory"),
				    .startup = field(info, "used_memory_startup"),
				    .clients = field(info, "mem_clients_normal"),
				    .replicas = field(info, "mem_clients_slaves"),
				    .backlog = field(info, "mem_replication_backlog"),
				    .aof = field(info, "mem_aof_buffer"),
				    .scripts = field(info, "used_memory_scripts"),
				    .bus = field(info, "mem_cluster_links"),
				    .fragmentation = field(info, "mem_fragmentation_bytes")};
}

int64_t memory_info_dataset(const struct memory_info *m)
{
	return max_i64(0, m->used - m->startup - m->clients - m->replicas - m->backlog - m->aof -
			      m->scripts - m->bus);
}

/* As in "db0:keys=8000,expires=0,avg_ttl=0". */
static bool parse_database(struct span line, struct database_size *out)
{
	struct span name = span_cut(&line, ':');
	int64_t db;

	if (!span_starts_with(name, "db") ||
	    !number_parse(name.at + 2, name.len - 2, 0, INT_MAX, &db))
		return false;
	*out = (struct database_size){.db = (int)db};
	while (line.len > 0) {
		struct span value = span_cut(&line, ',');

		name = span_cut(&value, '=');
		if (span_is(name, "keys"))
			out->keys = value_of(value);
		else if (span_is(name, "expires"))
			out->expires = value_of(value);
	}
	return out->keys > 0;
}

bool memory_info_next_database(struct span *info, struct database_size *out)
{
	while (info->len > 0)
		if (parse_database(next_line(info), out))
			return true;
	return false;
}

static int64_t table_bytes(int64_t entries)
{
	int64_t buckets = entries > 0;

	while (buckets < entries)
		buckets *= 2;
	return buckets * BUCKET_BYTES;
}

int64_t memory_info_index_bytes(const struct database_size *size)
{
	return table_bytes(size->keys) + table_bytes(size->expires) +
	       size->expires * EXPIRY_ENTRY_BYTES;
}
