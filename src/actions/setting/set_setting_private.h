/* What the checks, the dialog and the run of `:set` share. */
#ifndef SETTING_SET_SETTING_PRIVATE_H
#define SETTING_SET_SETTING_PRIVATE_H

#include "actions/commands/sentinels.h"
#include "actions/setting/set_setting.h"

#define NAME_OF(m, id)       node_names(m, &(id), 1, (char[NODE_NAMES_BYTES]){0}, NODE_NAMES_BYTES)
#define AMOUNT_OF(p, amount) setting_amount_text((p)->setting, amount, (char[SETTING_TEXT_MAX]){0})
#define NOTE(a, label, ...)  sheet_line_add(&(a)->sheet, HEALTH_OK, label, __VA_ARGS__)
#define WARN(a, label, ...)  sheet_line_add(&(a)->sheet, HEALTH_WARNING, label, __VA_ARGS__)

enum member_progress {
	MEMBER_UNREAD,
	MEMBER_READ,
	MEMBER_SENT, /* it may have the new value */
	MEMBER_VERIFIED,
	MEMBER_REWRITE_SENT, /* its file may have the new value */
	MEMBER_REWRITTEN,
};

/* A server in the scope that responds. */
struct setting_member {
	uint32_t node_id;
	char run_id[ID_BYTES];
	bool is_master, has_file;
	enum member_progress progress;
	struct setting_value old;
};

enum setting_phase {
	SETTING_READS,   /* for the dialog */
	SETTING_REREADS, /* after the confirmation */
	SETTING_SETS,
	SETTING_VERIFIES,
	SETTING_REWRITES,
};

struct setting_plan {
	const struct data_setting *setting;
	enum setting_scope scope; /* never the default */
	enum setting_phase phase;
	size_t at; /* the member, or in the order of the commands, that this phase has reached */
	char absent[SENTENCE_BYTES / 4]; /* servers in the scope that do not respond, or "" */
	char rewrite_error[SENTENCE_BYTES / 2]; /* the first, or "" */
	size_t absent_count, rewrite_errors, count;
	struct setting_member members[];
};

/* --- set_setting.c --- */
bool setting_member_falls(const struct action *a, const struct setting_member *member);
/* Lists the scopes that Tab steps through, and returns their number. */
size_t setting_scopes(const struct action *a, const struct model *m, enum setting_scope out[3]);

/* Counts the members whose CONFIG REWRITE got no reply. */
size_t setting_unknown_rewrites(const struct setting_plan *p);

/* --- setting_effects.c --- */
/* True for the maxmemory of a cache, which evicts the excess. */
bool setting_may_fall_below_use(const struct data_setting *s, const struct node *n);
/* True if the value would make the member lose or refuse all keys. It then writes into `why`. */
bool setting_leaves_no_room(const struct action *a, const struct model *m,
			    const struct setting_member *member, char why[static SENTENCE_BYTES]);
void setting_warn_of_backlog_growth(struct action *a, const struct model *m);
void setting_summarize_memory(const struct action *a, const struct model *m,
			      struct sheet_summary *out);

/* Like setting_member_falls, but false if the server goes on to apply the same limits. */
bool setting_member_falls_in_effect(const struct action *a, const struct model *m,
				    const struct setting_member *member);
void setting_describe_buffers(struct action *a, const struct model *m);
void setting_summarize_buffers(const struct action *a, const struct model *m,
			       struct sheet_summary *out);

/* --- setting_dialog.c --- */
void setting_describe(struct action *a, const struct model *m, int64_t now_ms);
void setting_summarize(const struct action *a, const struct model *m, int64_t now_ms,
		       struct sheet_summary *out);
/* Replaces the dialog's lines with each member's result. */
void setting_describe_result(struct action *a, const struct model *m);
/* Appends the old values of the members that got a command: "32mb at A, B; 8mb at C". */
void setting_append_old_values(const struct action *a, const struct model *m, char *out,
			       size_t size);

#endif
