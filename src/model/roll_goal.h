/* The little that a rolling restart remembers: its goal, and for each node what only was known before its restart. The order and
 * the ticks are not stored: roll.h works them out from the servers.
 *
 * All of it comes as lines of text. They reach the model as ACTION_ROLL observations, so a recording has them, and they are the
 * lines of the file that outlives redoubt. A later line overrides an earlier one:
 *
 *   goal BEGAN SINCE HOSTS TO FROM BY  starts anew
 *   hold 0|1                           masters are not moved
 *   skip KEY 0|1
 *   was KEY RUN FOLLOWS                the process before its restart
 *   settings KEY TEXT                  of that process
 *   file KEY FOLLOWS                   its configuration file was written
 *   done KEY RUN MS RESYNC             this process was ready after so long
 *   over WHEN                          all was done
 *   others WORDS                       other redoubts with a plan; not in the file
 *   end                                there is no plan any more; not in the file
 *
 * Times are ms since 1970, and "-" is an empty word. */
#ifndef MODEL_ROLL_GOAL_H
#define MODEL_ROLL_GOAL_H

#include "base/buf.h"
#include "model/model.h"

#define ROLL_TO_BYTES       36
#define ROLL_KEY_BYTES      128
#define ROLL_SETTINGS_BYTES 850
#define ROLL_LINE_BYTES     1024
#define ROLL_OTHERS_BYTES   280

enum roll_resync { ROLL_RESYNC_UNKNOWN, ROLL_RESYNC_PARTIAL, ROLL_RESYNC_FULL };

struct roll_mark {
	char key[ROLL_KEY_BYTES];
	bool skipped;
	bool was_master;           /* before its restart */
	char run_before[ID_BYTES]; /* "": not seen before its restart */
	char
	    follows[ROLL_KEY_BYTES]; /* what its file is taken to say: an address, "master" or "" */
	bool rewritten;              /* CONFIG REWRITE has worked there, and no line says so yet */
	char settings[ROLL_SETTINGS_BYTES]; /* before its restart; "": not known */
	char run_done[ID_BYTES];            /* the process that the next two are of */
	int64_t ready_after_ms;             /* FACT_UNKNOWN */
	enum roll_resync resync;
};

struct roll_goal {
	int64_t began_wall_ms;
	int64_t since_wall_ms;    /* every process shall have started after that; 0: whenever */
	char to[ROLL_TO_BYTES];   /* the version that each shall run: "Valkey 9.1"; "": any */
	char from[ROLL_TO_BYTES]; /* the version that the masters ran at the start */
	bool by_hosts, holds_masters;
	char by[160];         /* who began it */
	int64_t over_wall_ms; /* 0: it goes on */
	char others[ROLL_OTHERS_BYTES];
	struct roll_mark **marks; /* by key; owned */
	size_t mark_count, mark_cap;
};

void roll_goal_free(struct roll_goal *g); /* NULL is legal */
/* True if both ask for the same. */
bool roll_goal_is_same(const struct roll_goal *a, const struct roll_goal *b);
/* True an hour after all was done: :roll then means a new plan. */
bool roll_goal_is_past(const struct roll_goal *g, int64_t wall_ms);

/* Writes what names the node over a restart: its id in a cluster, else its address. */
char *roll_key(const struct node *n, char out[static ROLL_KEY_BYTES]);
/* Writes whom the node follows now, as struct roll_mark has it. */
char *roll_follows(const struct model *m, const struct node *n, char out[static ROLL_KEY_BYTES]);
/* Returns NULL if nothing is noted of the node. */
const struct roll_mark *roll_mark_of(const struct roll_goal *g, const struct node *n);
const char *roll_resync_name(enum roll_resync r); /* "", "partial", "full" */
#define ROLL_WORDS_BYTES 120
/* Writes "to Redis 8.0.6", "host by host" or both; "": a plain restart. */
char *roll_goal_words(const struct roll_goal *g, char out[static ROLL_WORDS_BYTES]);
/* Writes "back after 41 s, full resync" of the node's present process, as far as that was seen; else "". */
char *roll_back_words(const struct roll_mark *mark, const struct node *n,
		      char out[static ROLL_WORDS_BYTES]);

/* --- lines: each function appends whole ones --- */
void roll_line_goal(const struct roll_goal *g, struct buf *out);
void roll_line_hold(bool holds, struct buf *out);
void roll_line_skip(const char *key, bool skipped, struct buf *out);
void roll_line_was(const struct node *n, const char *follows, struct buf *out);
void roll_line_settings(const struct node *n, const char *settings, struct buf *out);
void roll_line_file(const struct node *n, const char *follows, struct buf *out);
void roll_line_done(const struct node *n, int64_t ready_after_ms, enum roll_resync resync,
		    struct buf *out);
void roll_line_over(int64_t wall_ms, struct buf *out);
void roll_line_others(const char *words, struct buf *out);
#define ROLL_LINE_END "end\n"

enum roll_change {
	ROLL_LINE_REFUSED, /* damaged, of a later version, or there is no goal */
	ROLL_LINE_QUIET,   /* nothing that an event would tell */
	ROLL_LINE_BEGAN,
	ROLL_LINE_HELD,
	ROLL_LINE_SKIPPED,
	ROLL_LINE_DONE,
	ROLL_LINE_OVER,
	ROLL_LINE_ENDED,
};
/* Changes *goal, which may be NULL before and after. *mark: the one that the line is about, else NULL. */
enum roll_change roll_line_take(struct roll_goal **goal, const char *line,
				const struct roll_mark **mark);

/* --- the file: this head, then lines --- */
#define ROLL_FILE_HEAD "redoubt roll 1\n"
/* Copies the next whole line and moves *text behind it. False: there is none. One that is too long comes out empty. */
bool roll_next_line(const char **text, char out[static ROLL_LINE_BYTES]);
/* Returns the goal of a file's text, owned by the caller; NULL: it has none. Lines that are refused are left out. */
struct roll_goal *roll_goal_parse(const char *text);

#endif
