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
	if (n->copy.preloads)
		return KEEPS_RDB | KEEPS_AOF;
	return (lacks_rdb ? 0 : KEEPS_RDB) | (lacks_aof ? 0 : KEEPS_AOF);
}

/* --- names ------------------------------------------------------------------------------------ */

/* A value that fills its buffer may have been cut. */
static bool may_be_cut(const char *value)
{
	return strlen(value) >= SETTING_VALUE_BYTES - 12;
}

/* Returns NULL unless the model has the exact path. A backslash may be an escape of text_clean. */
static const char *directory_of(const struct node *n, char out[static SETTING_VALUE_BYTES])
{
	bool is_known = settings_value(n, "dir", out) && out[0];

	return is_known && !may_be_cut(out) && !strchr(out, '\\') ? out : NULL;
}

/* Returns the length of what stands for another character. No file name has a backslash of its own. */
static size_t substitute_length(const char *at)
{
	if (*at != '\\')
		return 1;
	return strnlen(at, at[1] == 'x' ? 4 : at[1] == 'u' ? 6 : 10);
}

/*
 * Appends a shell pattern for the file that a setting names. The model has substitutes for
 * semicolons, line breaks, control characters and bytes that are not UTF-8; those become wildcards.
 */
static void add_pattern(struct buf *out, const char *name)
{
	char exact[SETTING_VALUE_BYTES];

	buf_addstr(out, name[0] == '-' ? "./" : "");
	for (const char *at = name; *at;) {
		size_t length = strcspn(at, "\\, ");

		if (length > 0) {
			text_format(exact, sizeof(exact), "%.*s", (int)length, at);
			shell_add_word(out, "", exact);
		} else {
			length = substitute_length(at);
			buf_addch(out, at[0] == '\\' && at[1] == 'x' ? '?' : '*');
		}
		at += length;
	}
	buf_addstr(out, may_be_cut(name) ? "*" : "");
}

/* Returns false if the setting is unknown, and the pattern is the guess. */
static bool add_file(struct buf *out, const struct node *n, const char *setting, const char *guess)
{
	char name[SETTING_VALUE_BYTES];
	bool is_known = settings_value(n, setting, name) && name[0];

	if (is_known)
		add_pattern(out, name);
	else
		buf_addstr(out, guess);
	return is_known;
}

/* --- the line --------------------------------------------------------------------------------- */

struct paths {
	const char *dir;     /* NULL: unknown */
	struct buf rdb, aof; /* patterns; empty if that file is not kept */
	bool is_guessed;
	bool must_have_aof;
};

/* $k is the new directory. Until the script's last command, any end removes it. */
static void add_directory(struct buf *script, const struct node *n, const struct paths *p)
{
	if (p->dir) {
		shell_add_word(script, "cd ", p->dir);
		buf_addstr(script, "; ");
	}
	buf_addf(script,
		 "k=${1:-.}/kept-%u-$(date +%%Y%%m%%d-%%H%%M%%S); mkdir -m 700 \"$k\"; "
		 "trap \"rm -rf \\\"\\$k\\\"; exit 1\" EXIT HUP INT PIPE TERM; ",
		 n->addr.port);
}

/* A link needs no space. It would not follow a symbolic link, and fails on another disk. */
static void add_link(struct buf *script, const struct paths *p)
{
	const char *rdb = buf_str(&p->rdb);

	if (rdb[0])
		buf_addf(script, "[ -L %s ] || ln %s \"$k\" 2>/dev/null || :; ", rdb, rdb);
}

/* Sets the arguments to the files that still need a copy. */
static void add_selection(struct buf *script, const struct paths *p)
{
	const char *required = p->must_have_aof ? buf_str(&p->aof) : "";
	const char *optional = p->must_have_aof ? "" : buf_str(&p->aof);

	buf_addf(script, "set --%s%s; for f in %s%s%s; do ", required[0] ? " " : "", required,
		 buf_str(&p->rdb), p->rdb.len > 0 && optional[0] ? " " : "", optional);
	buf_addstr(script, "[ ! -e \"$f\" ] || [ -e \"$k/$f\" ] || set -- \"$@\" \"$f\"; done; ");
}

/* A full disk would stop the other servers on that host. Small container images have no awk. */
static void add_copy(struct buf *script)
{
	buf_addstr(script, "if [ $# != 0 ]; then n=$(du -cklLs \"$@\" | tail -1 | cut -f1); "
			   "df -Pk \"$k\" | tail -1 | "
			   "{ read d t u a r; [ $((a-n)) -ge $((t/10)) ]; } || "
			   "{ echo No space: needs $((n/1024+1)) MB plus 10% of the disk; exit; }; "
			   "cp -RLp \"$@\" \"$k\"; fi; ");
}

/* With guessed paths, the line fails unless it finds a file. An outage omits the AOF's copy. */
static void add_result(struct buf *script, const struct paths *p)
{
	if (!p->is_guessed)
		buf_addstr(script, "du -sh \"$k\"");
	else if (p->aof.len > 0)
		buf_addstr(script, "du -sh \"$k\"/*");
	else
		buf_addstr(script, "du -sh \"$k\"/* 2>/dev/null || ls -d appendonly*");
	buf_addstr(script, "; trap - EXIT");
}

/* From Redis 7.0 on, the AOF is a directory with a manifest. */
static void find_paths(const struct node *n, unsigned files, struct paths *p)
{
	const char *aof = node_version_from(n, 7, 0) ? "appenddirname" : "appendfilename";

	p->is_guessed = !p->dir;
	if (files & KEEPS_RDB)
		p->is_guessed |= !add_file(&p->rdb, n, "dbfilename", "dump.rdb");
	if (files & KEEPS_AOF)
		p->must_have_aof = add_file(&p->aof, n, aof, "appendonlydir appendonly.aof") &&
				   n->info.aof_enabled == 1;
}

/* A shell of its own makes the line independent of the operator's, and lets sudo precede it. */
void kept_files_line(const struct node *n, unsigned files, struct buf *out)
{
	char dir[SETTING_VALUE_BYTES];
	struct paths p = {.dir = directory_of(n, dir), .rdb = BUF_INIT, .aof = BUF_INIT};
	struct buf script = BUF_INIT;

	find_paths(n, files, &p);
	add_directory(&script, n, &p);
	add_link(&script, &p);
	add_selection(&script, &p);
	add_copy(&script);
	add_result(&script, &p);
	shell_add_word(out, "sh -ec ", buf_str(&script));
	buf_addstr(out, " backup");
	buf_free(&script);
	buf_free(&p.rdb);
	buf_free(&p.aof);
}

/* --- text ------------------------------------------------------------------------------------- */

static void write_place(const struct node *n, char *out)
{
	char value[SETTING_VALUE_BYTES];
	const char *dir = directory_of(n, value);
	bool is_in_container =
	    n->info_at_ms != 0 && n->info.process_id > 0 && n->info.process_id < CONTAINER_PIDS;

	if (dir && is_in_container)
		text_format(out, SENTENCE_BYTES,
			    "in a container that mounts the server's volume at %s", dir);
	else if (dir)
		text_format(out, SENTENCE_BYTES, "on %s", node_host(n));
	else
		text_format(out, SENTENCE_BYTES,
			    "in the server's data directory; adjust the file names if they are not "
			    "the defaults");
}

char *kept_files_text(const struct node *n, unsigned files, char out[static SENTENCE_BYTES])
{
	char size[UNITS_BYTES];

	write_place(n, out);
	if ((files & KEEPS_AOF) && n->copy.aof_bytes > 0)
		text_append(out, SENTENCE_BYTES, ". It copies the AOF (%s)",
			    units_bytes(n->copy.aof_bytes, size));
	else if (files & KEEPS_AOF)
		text_append(out, SENTENCE_BYTES, ". It copies the AOF, if any (size unknown)");
	else if (n->info_at_ms != 0 && n->info.used_memory_bytes > 0)
		text_append(out, SENTENCE_BYTES, ". It backs up the RDB file (up to %s)",
			    units_bytes(n->info.used_memory_bytes, size));
	else
		text_append(out, SENTENCE_BYTES,
			    ". It backs up the RDB file, if any (size unknown)");
	return out;
}
