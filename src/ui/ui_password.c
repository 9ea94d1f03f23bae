#include "ui/ui_password.h"

#include <string.h>

#include "base/clock.h"
#include "base/mem.h"
#include "base/text.h"
#include "base/wrap.h"
#include "ui/ui_private.h"
#include "ui/ui_theme.h"

#define IDLE_MS        1000 /* since the last key, so that the dialog takes no key meant for a view */
#define ROWS           5
#define PASSWORD_LEAST 3 /* bytes; a shorter one cannot be masked in the history */

/* A target that refuses the login cannot tell where it belongs, so it is a deployment of its own. */
static bool find_lone_target(const struct ui *ui, bool only_missing, struct password_request *out)
{
	const struct model *m = ui->app->model;
	const struct deployment *shown = model_deployment(m, ui->deployment_id);

	FOR_EACH_DEPLOYMENT(d, m)
		if (shown && d->profile == shown->profile && d->member_count == 1 &&
		    password_request_find(ui->app, d->id, only_missing, out))
			return true;
	return false;
}

static bool find_request(const struct ui *ui, bool only_missing, struct password_request *out)
{
	bool skips_shown = only_missing && ui->judged.verdict.health == HEALTH_OK;

	if (!skips_shown && password_request_find(ui->app, ui->deployment_id, only_missing, out))
		return true;
	return find_lone_target(ui, only_missing, out);
}

static bool has_remembered(const struct ui *ui)
{
	struct buf list = BUF_INIT;
	bool has_any = password_request_list_remembered(ui->app, &list);

	buf_free(&list);
	return has_any;
}

static bool open_dialog(struct ui *ui, bool only_missing)
{
	struct password_request request;

	if (ui->replay)
		return false;
	if (has_remembered(ui))
		ui->password = (struct password_dialog){.is_open = true, .is_agreement = true};
	else if (find_request(ui, only_missing, &request))
		ui->password = (struct password_dialog){.is_open = true, .request = request};
	else
		return false;
	ui->dirty = true;
	return true;
}

static bool is_in_use(const struct ui *ui)
{
	return ui_has_dialog(ui) || ui->prompting || ui->lining || ui->help.is_open ||
	       ui_theme_picking(ui) || clock_mono_ms() - ui->key_frame_ms < IDLE_MS;
}

void ui_password_tick(struct ui *ui)
{
	if (ui->password.is_agreement) {
		ui->password.is_open = ui->password.is_agreement = has_remembered(ui);
		ui->dirty = true;
	}
	if (ui->headless || ui->password.is_open || ui->password.was_dismissed || is_in_use(ui))
		return;
	open_dialog(ui, true);
}

bool ui_password_command(struct ui *ui, const char *argument, struct buf *err)
{
	if (argument[0])
		buf_addstr(err, "type the password in the dialog, not after the command");
	else if (!open_dialog(ui, false))
		buf_addstr(err, "no known data node or Sentinel refuses the login");
	return err->len == 0;
}

static void submit(struct password_dialog *d)
{
	/* A full prompt has dropped the rest. */
	int most = (int)sizeof(d->typed.text) - 5;

	if ((d->typed.len < PASSWORD_LEAST && !(d->typed.len == 0 && d->request.can_borrow)) ||
	    d->typed.len > most) {
		text_format(d->request.reason, sizeof(d->request.reason),
			    "Type %d to %d bytes; other passwords need a file", PASSWORD_LEAST,
			    most);
		return;
	}
	password_request_answer(&d->request, d->typed.text);
	mem_wipe(d, sizeof(*d));
}

bool ui_password_key(struct ui *ui, uint32_t key)
{
	struct password_dialog *d = &ui->password;

	if (!d->is_open)
		return false;
	/* The Enter that ends a typed command, or "no", must not count as an agreement. */
	if (d->is_agreement && key != KEYC_ENTER) {
		*d = (struct password_dialog){.was_dismissed = true};
		return key == KEYC_ESC;
	}
	if (d->is_agreement) {
		password_request_agree(ui->app);
		mem_wipe(d, sizeof(*d));
	} else if (key == KEYC_ENTER) {
		submit(d);
	} else if (key == KEYC_ESC) {
		mem_wipe(d, sizeof(*d));
		d->was_dismissed = true;
	} else {
		prompt_key(&d->typed, key);
	}
	return true;
}

/* Returns the number of rows. p may be NULL, to count them. */
static int draw_wrapped(const struct pane *p, int row, int columns, const char *text)
{
	int rows = 0;

	for (; *text != '\0'; rows++) {
		struct span line = wrap_next(&text, columns, WRAP_SPLIT);
		struct buf copy = BUF_INIT;

		buf_add(&copy, line.at, line.len);
		if (p)
			pane_text(p, row + rows, 1, -1, STYLE_TEXT, buf_str(&copy));
		buf_free(&copy);
	}
	return rows;
}

static void draw_agreement(const struct ui *ui, const struct pane *whole)
{
	struct buf text = BUF_INIT, list = BUF_INIT;
	int columns = whole->width > 5 ? whole->width - 4 : 1;

	password_request_list_remembered(ui->app, &list);
	buf_addf(&text,
		 "A password is needed for%s(seen in an earlier session). Another server may have "
		 "such an address by now, and would receive it.",
		 buf_str(&list));
	int rows = draw_wrapped(NULL, 0, columns, buf_str(&text)) + 3;

	rows = rows < whole->height ? rows : whole->height;
	struct pane p = pane_sub(whole, whole->height - rows, 0, rows, whole->width);

	pane_fill(&p, STYLE_TEXT);
	p = pane_box(&p, "Send the password to remembered members?", true);
	pane_text(&p, 0, 1, -1, STYLE_DIM,
		  "Enter sends it to all. Any other key closes; :password reopens this.");
	draw_wrapped(&p, 1, columns, buf_str(&text));
	buf_free(&text);
	buf_free(&list);
}

void ui_password_draw(const struct ui *ui, const struct pane *whole)
{
	const struct password_dialog *d = &ui->password;
	struct prompt masked = {.len = d->typed.len, .cursor = d->typed.cursor};
	int rows = whole->height >= ROWS ? ROWS : 1;
	struct pane p = pane_sub(whole, whole->height - rows, 0, rows, whole->width);

	if (!d->is_open)
		return;
	if (d->is_agreement) {
		draw_agreement(ui, whole);
		return;
	}
	pane_fill(&p, STYLE_TEXT);
	if (rows == ROWS) {
		p = pane_box(&p, d->request.title, true);
		pane_text(&p, 0, 1, -1, STYLE_TEXT, d->request.reason);
		pane_text(&p, 2, 1, -1, STYLE_DIM,
			  d->request.can_borrow && d->typed.len == 0
			      ? "Enter alone tries the password that you have given. Esc closes."
			      : "Enter logs in. Esc closes; :password opens this dialog again.");
	}
	memset(masked.text, '*', (size_t)masked.len);
	prompt_draw(&masked, &p, rows == ROWS, 1, "Password: ");
}
