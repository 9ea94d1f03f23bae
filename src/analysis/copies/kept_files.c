#include "analysis/copies/kept_files.h"

#include <string.h>

#include "analysis/copies/copies.h"
#include "base/shell.h"
#include "base/units.h"
#include "model/inventory/node_labels.h"
#include "model/node_settings.h"

/* A host's own processes have the lower ids, so a server below this one runs in a container. */
#define CONTAINER_PIDS 100

unsigned kept_files_of(const struct model *m, const struct node *n)
{
	const struct copy copy = copy_of(m, n);
	bool lacks_rdb = n->copy.snapshot.kind == DATA_EMPTY && !copy.may_have_saved;
	bool lacks_aof = copy.loads == LOADS_NOTHING || copy.loads == LOADS_SNAPSHOT;

	if (n->is_sentinel)
		return 0;
	return (lacks_rdb ? 0 : KEEPS_RDB) | (lacks_aof ? 0 : KEEPS_AOF);
}

/* A value that fills its buffer may have been cut. */
static const char *path_setting(const struct node *n, const char *name,
				char out[static SETTING_VALUE_BYTES])
{
	bool is_whole = settings_value(n, name, out) && strlen(out) < SETTING_VALUE_BYTES - 8;

	return is_whole && out[0] ? out : NULL;
}

/* The prefix keeps a name that starts with a dash from being an option. */
static void add_file(struct buf *out, const char *command, const char *name)
{
	buf_addstr(out, command);
	shell_add_word(out, name[0] == '-' ? " ./" : " ", name);
}

static void add_if_present(struct buf *out, const char *command, const char *name)
{
	add_file(out, " && { [ ! -e", name);
	buf_addstr(out, " ] || ");
	add_file(out, command, name);
	buf_addstr(out, " $k; }");
}

/* From Redis 7.0 on, the AOF is a directory with a manifest. */
static void add_aof(const struct node *n, struct buf *out)
{
	char value[SETTING_VALUE_BYTES];
	const char *name =
	    path_setting(n, node_version_from(n, 7, 0) ? "appenddirname" : "appendfilename", value);

	if (name && n->info.aof_enabled == 1) {
		add_file(out, " && cp -a", name);
		buf_addstr(out, " $k");
		return;
	}
	add_if_present(out, "cp -a", "appendonlydir");
	add_if_present(out, "cp -a", "appendonly.aof");
}

void kept_files_line(const struct node *n, unsigned files, struct buf *out)
{
	char dir_value[SETTING_VALUE_BYTES], rdb_value[SETTING_VALUE_BYTES];
	const char *dir = path_setting(n, "dir", dir_value);
	const char *rdb = path_setting(n, "dbfilename", rdb_value);

	buf_addch(out, '(');
	if (dir) {
		shell_add_word(out, "cd ", dir);
		buf_addstr(out, " && ");
	}
	buf_addf(out, "k=kept-%u-$(date +%%Y%%m%%d-%%H%%M%%S) && mkdir $k", n->addr.port);
	if (files & KEEPS_RDB)
		add_if_present(out, "ln", rdb ? rdb : "dump.rdb");
	if (files & KEEPS_AOF)
		add_aof(n, out);
	/* With guessed paths, the line fails unless it finds a file. An outage omits the AOF's copy. */
	if (dir && rdb)
		buf_addstr(out, " && du -sh $k)");
	else if (files & KEEPS_AOF)
		buf_addstr(out, " && du -sh $k/*)");
	else
		buf_addstr(out, " && { du -sh $k/* 2>/dev/null || ls -d appendonly*; })");
}

static void write_place(const struct node *n, char *out)
{
	char value[SETTING_VALUE_BYTES];
	const char *dir = path_setting(n, "dir", value);
	bool is_in_container =
	    n->info_at_ms != 0 && n->info.process_id > 0 && n->info.process_id < CONTAINER_PIDS;

	if (dir && is_in_container)
		text_format(out, SENTENCE_BYTES,
			    "in a container that mounts the server's volume at %s", dir);
	else if (dir)
		text_format(out, SENTENCE_BYTES, "on %s", node_host(n));
	else
		text_format(out, SENTENCE_BYTES,
			    "in the server's dir or volume, with its file names if they differ");
}

char *kept_files_text(const struct node *n, unsigned files, char out[static SENTENCE_BYTES])
{
	char size[UNITS_BYTES];

	write_place(n, out);
	if ((files & KEEPS_AOF) && n->copy.aof_bytes > 0)
		text_append(out, SENTENCE_BYTES, "; it copies the AOF (%s)",
			    units_bytes(n->copy.aof_bytes, size));
	else if (files & KEEPS_AOF)
		text_append(out, SENTENCE_BYTES, "; it copies any AOF (size unknown)");
	else if (n->info_at_ms != 0 && n->info.used_memory_bytes > 0)
		text_append(out, SENTENCE_BYTES, "; it links the RDB file (up to %s)",
			    units_bytes(n->info.used_memory_bytes, size));
	else
		text_append(out, SENTENCE_BYTES, "; it links any RDB file (size unknown)");
	return out;
}
