/* The screen as the operator drives it: which views are shown, keys to commands, sheets, prompts,
 * and the frame step.
 *
 * A freeze keeps a copy of the model, made as a key frame is. The past (ui_past.c) is an app of its own that only plays.
 * Views draw from either as from the live model (ui_shown_app); line 2 stays live. */
#ifndef UI_UI_H
#define UI_UI_H

struct screen_ops;

/* For app_run. */
extern const struct screen_ops ui_screen_ops;

unsigned ui_screens_missing(void); /* bit n: screen n */

#endif
