#include "app/action/app_query.h"

#include <string.h>

#include "app/app.h"
#include "base/clock.h"
#include "io/redis/client_list_parse.h"
#include "io/redis/hot_keys.h"
#include "io/redis/parse.h"
#include "io/redis/resp.h"
#include "io/redis/settings.h"
#include "io/redis/slow_log.h"

static void write_command(struct buf *wire, const struct action_query *q)
{
	size_t count = 0;

	while (count < QUERY_ARGS_MAX && q->argv[count])
		count++;
	resp_add_header(wire, '*', (int64_t)count + (q->key != NULL));
	for (size_t i = 0; i < count; i++)
		resp_add_bulk(wire, q->argv[i], strlen(q->argv[i]));
	if (q->key)
		resp_add_bulk(wire, q->key, q->key_len);
}

static void parse_value(struct query_reply *out, const struct reply *value)
{
	if (value && value->type == REPLY_INTEGER)
		out->number = value->integer;
	if (value && (value->type == REPLY_STRING || value->type == REPLY_STATUS)) {
		out->bytes = value->str;
		out->len = value->len;
	}
}

static bool is_one_setting(const struct reply *r)
{
	return r->type == REPLY_ARRAY && r->element_count == 2 &&
	       r->elements[0]->type == REPLY_STRING && r->elements[1]->type == REPLY_STRING;
}

static void parse_setting(struct settings_facts *out, const struct reply *r)
{
	settings_clear(out);
	if (is_one_setting(r))
		settings_parse_value(out, r->elements[0], r->elements[1]);
}

static void handle_reply(struct app *app, struct app_action *slot, const struct reply *reply)
{
	const struct action_query *q = &slot->inquiry;
	struct query_reply answer = {.answer = ANSWER_OK, .why = "", .number = FACT_UNKNOWN};
	struct client_list_reply clients = {0};
	struct hot_keys_facts hot_keys;
	struct settings_facts settings;

	answer.clients = &clients;
	answer.hot_keys = &hot_keys;
	answer.settings = &settings;
	if (q->parser == READS_HOT_KEYS) {
		hot_keys_parse(&hot_keys, reply);
	} else if (q->parser == READS_SETTING) {
		parse_setting(&settings, reply);
	} else if (q->parser != READS_CLIENTS) {
		parse_value(&answer, q->parser == READS_VALUE
					 ? reply
					 : slow_log_whole_key(reply, q->slow_id));
	} else if (!watch_read_clients(app->watch, q->node_id, reply, &clients)) {
		answer.answer = ANSWER_MALFORMED;
		answer.why = "its reply is not a client list";
	}
	app_action_informed(app, slot, &answer);
	client_list_done(&clients);
}

static void handle_failure(struct app *app, struct app_action *slot, const struct reply *error,
			   const char *why)
{
	struct query_reply answer = {.answer = ANSWER_LOST, .why = why, .number = FACT_UNKNOWN};
	char text[200];

	if (error) {
		text_clean(text, sizeof(text), error->str, error->len);
		answer.answer = ANSWER_REFUSED;
		answer.error = error_classify(error->str, error->len);
		answer.why = text;
	}
	app_action_informed(app, slot, &answer);
}

static void on_reply(uint32_t action_id, const struct reply *reply, const char *why, void *owner)
{
	struct app *app = owner;
	struct app_action *slot = app_action_slot(app, action_id);

	if (!slot)
		return;
	slot->inquirer_id = 0;
	if (reply && reply->type != REPLY_ERROR)
		handle_reply(app, slot, reply);
	else
		handle_failure(app, slot, reply, why);
	app_actions_follow(app);
}

void app_send_query(struct app *app, struct app_action *slot)
{
	struct action *a = slot->action;
	struct buf wire = BUF_INIT;

	if (slot->inquirer_id == a->id || !a->kind->inquire || app->options->mode == RUN_DUMP ||
	    !a->kind->inquire(a, app->model, clock_mono_ms(), &slot->inquiry))
		return;
	write_command(&wire, &slot->inquiry);
	if (watch_ask_reply(app->watch, slot->inquiry.node_id, &wire, a->id, on_reply, app))
		slot->inquirer_id = a->id;
	else
		handle_failure(app, slot, NULL, "it does not answer");
	buf_free(&wire);
}
