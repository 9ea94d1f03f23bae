#include "ui/ui_dialog.h"

#include <string.h>

#include "base/clock.h"
#include "base/text.h"
#include "ui/ui_private.h"

#define PAGE_ROWS    8
#define TYPEAHEAD_MS 500

struct dialog *ui_dialog_open(struct ui *ui, const struct dialog_kind *kind)
{
	ui_dialog_close(ui);
	ui->dialog.kind = kind;
	ui->dialog.shown.opened_ms = clock_mono_ms();
	return &ui->dialog;
}

void ui_dialog_close(struct ui *ui)
{
	if (!ui->dialog.kind)
		return;
	if (ui->dialog.kind->close)
		ui->dialog.kind->close(ui);
	memset(&ui->dialog, 0, sizeof(ui->dialog));
	ui_all_stale(ui);
}

struct sheet *dialog_content(struct dialog *d)
{
	return d->action ? &d->action->sheet : &d->shown;
}

bool dialog_has_prompt(struct dialog *d)
{
	enum sheet_state state = dialog_content(d)->state;

	return state == SHEET_CONFIRM || state == SHEET_VALUE;
}

void dialog_reject(struct dialog *d, const char *fmt, ...)
{
	struct sheet *s = dialog_content(d);
	va_list ap;

	va_start(ap, fmt);
	text_vformat(s->outcome, sizeof(s->outcome), fmt, ap);
	va_end(ap);
	prompt_clear(&d->typed);
}

void ui_dialog_draw(struct ui *ui, const struct view_context *c, const struct pane *whole)
{
	struct dialog *d = &ui->dialog;
	struct view_context own = *c;

	d->kind->fill(ui, &own);
	if (!d->kind)
		return;
	dialog_content(d)->scroll_max = sheet_draw(whole, &own, &d->shown, &d->typed);
	d->typed.unseen = false;
}

/* --- keys ------------------------------------------------------------------------------------- */

/* Keys that were on their way when a question appeared are not meant for it. */
static bool is_typeahead(struct ui *ui)
{
	const struct sheet *s = dialog_content(&ui->dialog);
	bool asks = dialog_has_prompt(&ui->dialog) || s->state == SHEET_BLOCKED;

	return asks && !ui->headless && clock_mono_ms() - s->opened_ms < TYPEAHEAD_MS;
}

/* Handles the keys that scroll or show the details. Letters belong to the confirmation. */
static bool scroll(struct sheet *s, uint32_t key)
{
	switch (key) {
	case KEYC_CTRL | 'o':
		s->shows_details = !s->shows_details;
		s->scroll = 0;
		break;
	case KEYC_UP:
		s->scroll--;
		break;
	case KEYC_DOWN:
		s->scroll++;
		break;
	case KEYC_PAGE_UP:
		s->scroll -= PAGE_ROWS;
		break;
	case KEYC_PAGE_DOWN:
		s->scroll += PAGE_ROWS;
		break;
	default:
		return false;
	}
	if (s->scroll > s->scroll_max)
		s->scroll = s->scroll_max;
	if (s->scroll < 0)
		s->scroll = 0;
	return true;
}

/* Enter confirms only what the operator has seen. If it arrives together with the text, it comes
 * from a paste that the terminal does not mark, or was typed over a stalled connection. */
static void confirm(struct ui *ui)
{
	struct dialog *d = &ui->dialog;
	struct sheet *s = dialog_content(d);

	if (d->typed.unseen && !ui->headless) {
		text_format(s->outcome, sizeof(s->outcome), "%s", d->kind->pasted);
		if (d->kind->clears_pasted)
			prompt_clear(&d->typed);
		return;
	}
	d->kind->confirm(ui, d->typed.text);
}

void ui_dialog_key(struct ui *ui, uint32_t key)
{
	struct dialog *d = &ui->dialog;
	bool is_early = is_typeahead(ui);

	if (key == KEYC_ESC) {
		ui_dialog_close(ui);
		return;
	}
	if (d->kind->page_key && d->kind->page_key(ui, key))
		return;
	if (!is_early && d->kind->key(ui, key))
		return;
	if (scroll(dialog_content(d), key) || is_early || !dialog_has_prompt(d))
		return;
	if (key != KEYC_ENTER)
		prompt_key(&d->typed, key);
	else if (dialog_content(d)->state == SHEET_CONFIRM)
		confirm(ui);
}
