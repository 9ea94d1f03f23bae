#include "model/replication/rdb_version.h"

#include <limits.h>
#include <string.h>

#include "base/text.h"
#include "model/server_kind.h"

/* rdb.h:RDB_VERSION of each release, the newest first. */
static const struct {
	int major, minor;
	int rdb;
	bool valkey;
} releases[] = {
    {9, 2, 81, true},   {9, 0, 80, true},  {7, 2, 11, true},  {8, 12, 17, false},
    {8, 10, 15, false}, {8, 8, 14, false}, {8, 6, 13, false}, {7, 4, 12, false},
    {7, 2, 11, false},  {7, 0, 10, false}, {5, 0, 9, false},  {4, 0, 8, false},
};

/*
 * Valkey rejects these RDB versions, used by Redis 7.4+ (rdb.h:RDB_FOREIGN_VERSION_MIN and _MAX).
 */
#define FOREIGN_FIRST 12
#define FOREIGN_LAST  79
/*
 * From 9.1 on Valkey sends this version to replicas that are not Valkey 9:
 * replication.c:replicaRdbVersion. Valkey 9.0 always sends its own.
 */
#define FALLBACK_VERSION 11

/* Returns 0 for an unknown release. */
static int rdb_version_of(const struct version *v)
{
	for (size_t i = 0; i < sizeof(releases) / sizeof(releases[0]); i++)
		if (releases[i].valkey == (v->product == PRODUCT_VALKEY) &&
		    version_at_least(v, releases[i].major, releases[i].minor))
			return releases[i].rdb;
	return 0;
}

/* A bare major number stands for the newest release that has it. */
static struct version release_of(const struct version *v)
{
	struct version release = *v;

	if (release.minor == VERSION_ANY)
		release.minor = INT_MAX;
	return release;
}

static bool can_read(const struct version *reader, const struct version *writer, bool is_resync)
{
	const struct version reads = release_of(reader), writes = release_of(writer);
	int own = rdb_version_of(&reads), written = rdb_version_of(&writes);

	if (own == 0 || written == 0)
		return true;
	if (is_resync && written > FOREIGN_LAST && version_at_least(&writes, 9, 1))
		written = own > FOREIGN_LAST ? own : FALLBACK_VERSION;
	if (reader->product == PRODUCT_VALKEY && written >= FOREIGN_FIRST &&
	    written <= FOREIGN_LAST)
		return false;
	return written <= own;
}

bool rdb_version_can_load(const struct version *replica, const struct version *master)
{
	return can_read(replica, master, true);
}

bool rdb_can_read_files(const struct version *reader, const struct version *writer)
{
	return can_read(reader, writer, false);
}

/* True for a release after the table's newest. A bare major number of the table is not. */
static bool is_beyond_table(const struct version *v)
{
	size_t i = 0;

	while (releases[i].valkey != (v->product == PRODUCT_VALKEY))
		i++;
	return version_at_least(v, releases[i].major, releases[i].minor + 1);
}

bool rdb_format_may_be_newer(const struct version *reader, const struct version *writer)
{
	const struct version reads = release_of(reader);

	if (reader->major == 0 || !is_beyond_table(writer))
		return false;
	return reader->product != writer->product ||
	       !version_at_least(&reads, writer->major, writer->minor);
}

bool rdb_can_load(const struct node *replica, const struct node *master)
{
	struct version own, other;

	if (replica->info.valkey == master->info.valkey &&
	    strcmp(replica->info.version, master->info.version) == 0)
		return true;
	own = version_of(replica);
	other = version_of(master);
	return rdb_version_can_load(&own, &other);
}

const char *server_version_text(const struct node *n, char out[SERVER_TEXT_BYTES])
{
	text_format(out, SERVER_TEXT_BYTES, "%s %s", server_name(n),
		    server_release(n)[0] ? server_release(n) : "?");
	return out;
}
