/* Enter on a step of the recovery plan opens its dialog or its question, or says how to do it. */
#ifndef UI_UI_STEP_H
#define UI_UI_STEP_H

#include <stdbool.h>
#include <stdint.h>

struct buf;
struct plan_step;
struct sheet;
struct ui;

void ui_open_step(struct ui *ui, const struct plan_step *step);
/* Opens the urgent promotion that the Sentinels would get wrong. False if the group has none. */
bool ui_open_rescue(struct ui *ui, uint32_t group_id);
/* Writes the step's commands, or else its text, for a shell. */
void ui_copy_step(struct ui *ui, const struct plan_step *step, struct buf *out);
/* Adds to a dialog how to carry out the step on the host of its first server. */
void ui_describe_host_step(const struct ui *ui, const struct plan_step *step, struct sheet *s);

#endif
