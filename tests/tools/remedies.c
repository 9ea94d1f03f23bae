/*
 * redoubt, except that --dump prints the commands of remedy_table.h instead of a screen: a name, a
 * tab, and the line that y would copy, which is empty if the command does not apply.
 * $SERVER is the port of the server that the commands are about. $SETTING and $VALUE replace the
 * arguments of config-set, and widen it to the whole cluster if $WIDEST is set.
 */
#include "config.h"

#include <stdlib.h>
#include <string.h>

#include "app/remedy/remedy_line.h"
#include "base/number.h"
#include "base/text.h"
#include "ui/ui_private.h"

/* The linker's --wrap redirects the program's call. */
__typeof__(app_run) real_app_run __asm__("__real_app_run"), listing_app_run
    __asm__("__wrap_app_run");

static const struct remedy_choice with_arguments[] = {
    {REMEDY_CONFIG_GET, .name = "hz"},
    {REMEDY_CONFIG_SET, .name = "notify-keyspace-events", .value = "E$"},
    {REMEDY_SENTINEL_SET, .name = "master-reboot-down-after-period", .value = "7000"},
    {REMEDY_CONFIG_SET_SECRET, .name = "masterauth"},
    {REMEDY_LOWER_MIN_REPLICAS, .name = "min-replicas-to-write", .value = "0"},
    {REMEDY_ACL_DENY, .name = "it's;$app", .value = "-keys"},
    {REMEDY_ACL_ALLOW, .name = "it's;$app", .value = "&__sentinel__:hello"},
};

static struct remedy_choice config_set(const char *name, const char *value)
{
	struct remedy_choice choice = {.id = REMEDY_CONFIG_SET};

	choice.scope = getenv("WIDEST") ? REMEDY_SCOPE_CLUSTER : REMEDY_SCOPE_PLACE;
	text_format(choice.name, sizeof(choice.name), "%s", name);
	text_format(choice.value, sizeof(choice.value), "%s", value);
	return choice;
}

static struct remedy_choice choice_for(enum remedy_id id)
{
	const char *name = getenv("SETTING"), *value = getenv("VALUE");

	if (id == REMEDY_CONFIG_SET && name && value)
		return config_set(name, value);
	for (size_t i = 0; i < sizeof(with_arguments) / sizeof(with_arguments[0]); i++)
		if (with_arguments[i].id == id)
			return with_arguments[i];
	return (struct remedy_choice){.id = id};
}

static void list_for(const struct app *app, const struct node *n, struct buf *out)
{
	for (enum remedy_id id = REMEDY_NONE; id < REMEDY_COUNT; id++) {
		struct remedy_choice choice = choice_for(id);
		struct buf line = BUF_INIT;

		if (remedy_row(id)->kind != REMEDY_IS_COMMAND)
			continue;
		choice.about =
		    (struct problem){.deployment_id = n->deployment_id, .node_id = n->id};
		if (!remedy_row(id)->command)
			remedy_command(app, &choice, &line);
		else if (!remedy_line(app, &choice, &line))
			buf_reset(&line);
		buf_addf(out, "%s\t%s\n", remedy_row(id)->name, buf_str(&line));
		buf_free(&line);
	}
}

static bool list_commands(struct ui *ui, struct buf *out, struct buf *err)
{
	const char *text = getenv("SERVER");
	int64_t port = 0;

	if (text)
		number_parse(text, strlen(text), 1, UINT16_MAX, &port);
	FOR_EACH_MODEL_NODE(n, ui->app->model)
		if (n->addr.port == port)
			list_for(ui->app, n, out);
	buf_addstr(err, "no server has the port $SERVER");
	return out->len > 0;
}

int listing_app_run(const struct options *o, const struct network *network, struct demo *demo,
		    const struct screen_ops *screen)
{
	struct screen_ops listing = *screen;

	listing.dump = list_commands;
	return real_app_run(o, network, demo, &listing);
}
