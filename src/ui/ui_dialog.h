/* The open dialog, of which there is at most one. This module draws it, scrolls it, reads the typed
 * confirmation and guards against an accidental one. A kind supplies the content and the effect. */
#ifndef UI_UI_DIALOG_H
#define UI_UI_DIALOG_H

#include "model/action/sheet.h"
#include "tui/prompt.h"

#define DIALOG_PASTED_NAME "Enter arrived together with the name (pasted?); press Enter again"

struct action;
struct ui;
struct view_context;

struct dialog_kind {
	/* Updates `shown` before each frame. May change the context for the dialog, or close it. */
	void (*fill)(struct ui *ui, struct view_context *c);
	/* Optional. Handles the keys that only turn a page, and so work from the first moment. */
	bool (*page_key)(struct ui *ui, uint32_t key);
	/* Handles the kind's own keys. Returns false to leave a key to scrolling and the prompt. */
	bool (*key)(struct ui *ui, uint32_t key);
	/* Called for Enter in SHEET_CONFIRM, once a frame has shown what was typed. */
	void (*confirm)(struct ui *ui, const char *typed);
	/* Optional. Releases the dialog's action or state. */
	void (*close)(struct ui *ui);
	const char *pasted; /* the outcome of an Enter that came before that frame */
	bool clears_pasted; /* that Enter also empties the prompt */
};

struct dialog {
	const struct dialog_kind *kind; /* NULL: none is open */
	struct action *action; /* owned by the app; NULL unless this is an action's dialog */
	void *state;           /* the kind's own */
	struct sheet shown;    /* for an action, a copy of its content with additions */
	struct prompt typed;
};

/* Closes the open dialog, and returns an empty one of that kind. */
struct dialog *ui_dialog_open(struct ui *ui, const struct dialog_kind *kind);
/* What the dialog has started continues. Does nothing if none is open. */
void ui_dialog_close(struct ui *ui);
void ui_dialog_draw(struct ui *ui, const struct view_context *c, const struct pane *whole);
void ui_dialog_key(struct ui *ui, uint32_t key);

/* Returns the content that holds the open dialog's state, outcome and scroll position. */
struct sheet *dialog_content(struct dialog *d);
/* True while the dialog waits for a value or a confirmation. */
bool dialog_has_prompt(struct dialog *d);
/* Shows why Enter had no effect, and empties the prompt. */
void dialog_reject(struct dialog *d, const char *fmt, ...) __attribute__((format(printf, 2, 3)));

#endif
