/* An action's sheet as data: filled by src/actions/action, drawn by views/dialogs/sheet.c. */
#ifndef ACTION_SHEET_H
#define ACTION_SHEET_H

#include "model/action/sheet_summary.h"
#include "model/model.h"
#include "model/rewrite_policy.h"

#define SHEET_LINES_MAX 64

enum sheet_state {
	SHEET_VALUE,    /* waits for a number; the name comes after it */
	SHEET_CONFIRM,  /* waits for the typed name */
	SHEET_BLOCKED,  /* cannot be done now: reason on the sheet, nothing to type */
	SHEET_SENT,     /* sent, outcome followed */
	SHEET_DONE,     /* verified */
	SHEET_FAILED,   /* refused, timed out, aborted */
	SHEET_UNKNOWN,  /* it may have been done, or may be yet */
	SHEET_ASKS,     /* waits for a server, before the name can be typed */
};

enum sheet_line_kind {
	SHEET_FACT,          /* a warning of this kind is always shown with the summary */
	SHEET_DETAIL,        /* evidence for something that the summary says */
	SHEET_COMMAND,       /* an entry in the complete list of commands */
	SHEET_EXTRA_COMMAND, /* is sent before or after the dialog's command */
	SHEET_ADDRESS,       /* the full address of a server that the summary names */
	SHEET_IDENTITY,      /* the same, always shown: another deployment has that short name too */
};

enum sheet_line_look {
	LOOK_FACT,     /* with the symbol of its health */
	LOOK_PLAIN,    /* without a symbol */
	LOOK_SELECTED, /* the chosen entry of a list */
	LOOK_COMMAND,  /* for a shell, so its addresses are never replaced by names */
};

/* The lines that code has to find again. Each subject has a fixed label. */
enum sheet_subject {
	ABOUT_OTHER,
	ABOUT_CANDIDATE, /* which server is promoted */
	ABOUT_WRITES,    /* whether they wait or fail */
	ABOUT_RISK,      /* the writes that can be lost; a detail */
	ABOUT_MANAGER,   /* another failover manager */
	ABOUT_PRESENT,   /* the state that the action changes */
};

struct sheet_line {
	enum sheet_subject subject;
	enum sheet_line_look look;
	enum sheet_line_kind kind;
	enum health health; /* how it is drawn */
	bool before;        /* as it was then, and is not looked at any more */
	bool is_pinned;     /* shown with the summary although it is no warning */
	bool is_caveat;     /* such a line that scripts print too */
	char label[20];
	char text[SENTENCE_BYTES];
};

struct sheet {
	enum sheet_state state;
	char title[64 + NAME_BYTES];
	char command[SENTENCE_BYTES];
	char target[WITH_ADDRESSES(2, 96)]; /* node it goes to, with its role */
	char value[64];           /* what the number is: "quorum, 1 to 2147483647 Sentinels" */
	char confirm[NAME_BYTES]; /* what must be typed; "" when no confirmation is needed */
	char confirm_short[NAME_BYTES]; /* the same with a short name, which is accepted too; or "" */
	const char *confirm_what; /* what that is; static; NULL: plain enough */
	struct sheet_line lines[SHEET_LINES_MAX];
	size_t line_count;
	int scroll, scroll_max;   /* of the lines; how far it goes is known when it is drawn */
	char outcome[SENTENCE_BYTES]; /* the verdict in one sentence; "" until there is one */
	const char *keys;         /* static; what else can be pressed once nothing is asked; NULL: nothing */
	const char *files_key;    /* static; what Ctrl-F does to the rewrite of files; NULL: nothing */
	enum rewrite_choice files_choice; /* what that key chooses */
	bool needs_files_choice;  /* nothing can be confirmed before */
	bool is_check;            /* the first line is a verdict, which replaces the outcome */
	bool is_cancelled;        /* by the operator, before any role changed */
	bool own_words;           /* the outcome needs none before it */
	bool lists_commands;      /* `command` is one of a sequence, and is never shown alone */
	bool shows_details;       /* commands and details replace the summary */
	int64_t opened_ms;
	struct sheet_summary summary;
};

void sheet_line_add(struct sheet *s, enum health health, const char *label, const char *fmt, ...)
    __attribute__((format(printf, 4, 5)));
void sheet_subject_add(struct sheet *s, enum health health, enum sheet_subject subject, const char *fmt, ...)
    __attribute__((format(printf, 4, 5)));
/* Adds nothing if the dialog already has that text. */
void sheet_line_add_once(struct sheet *s, enum health health, const char *label, const char *text);
void sheet_detail_add(struct sheet *s, enum health health, const char *label, const char *fmt, ...)
    __attribute__((format(printf, 4, 5)));
/* Adds what the checks have left out. It is always shown, but is no warning. */
void sheet_caveat_add(struct sheet *s, const char *label, const char *text);
/* Turns the lines from index `first` on into commands of that kind. Warnings among them remain facts. */
void sheet_mark_commands(struct sheet *s, size_t first, enum sheet_line_kind kind);

/* What the lines say is of before from now on: nothing follows it any more. A heading says before what. */
void sheet_lines_before(struct sheet *s, const char *heading);

/* sheet_names.c */
void sheet_shorten_confirmation(struct sheet *s, const struct model *m, uint32_t deployment_id);
/* Returns the text that the prompt requests. */
const char *sheet_confirmation(const struct sheet *s);
/* True if `typed` is the whole confirmation, in either form. An empty text never is. */
bool sheet_accepts(const struct sheet *s, const char *typed);
/* Prepares a copy for display: short names replace addresses, and each address is listed once.
 * The arguments of commands stay as they are sent. */
void sheet_use_short_names(struct sheet *s, const struct model *m, uint32_t deployment_id);

#endif
