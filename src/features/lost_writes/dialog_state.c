#include "features/lost_writes/dialog_state.h"

#include <jansson.h>
#include <string.h>

#include "base/text.h"
#include "output/output_values.h"

static json_t *lines_value(const struct sheet *facts)
{
	json_t *lines = json_array();

	for (size_t i = 0; i < facts->line_count; i++) {
		const struct sheet_line *line = &facts->lines[i];

		json_array_append_new(lines, json_pack("[ioo]", (int)line->health,
						       value_string(line->label),
						       value_string(line->text)));
	}
	return lines;
}

void dialog_state_format(const struct give_back *g, const struct sheet *facts, size_t requests,
			 struct buf *out)
{
	char to[ENDPOINT_TEXT_BYTES];
	json_t *o = json_object();

	json_object_set_new(o, "requests", json_integer((json_int_t)requests));
	json_object_set_new(o, "stage", json_integer(g->stage));
	json_object_set_new(o, "planned", json_integer((json_int_t)g->planned));
	json_object_set_new(o, "given", json_integer((json_int_t)g->given));
	json_object_set_new(o, "stopping", json_boolean(g->stopping));
	json_object_set_new(o, "to", value_string(endpoint_format(&g->to, to)));
	json_object_set_new(o, "outcome", value_string(buf_str(&g->outcome)));
	json_object_set_new(o, "lines", lines_value(facts));
	value_add_line(o, out);
}

static bool parse_line(json_t *value, struct sheet_line *out)
{
	const char *label, *text;
	json_int_t health;

	if (json_unpack(value, "[Iss]", &health, &label, &text) != 0)
		return false;
	if (health < HEALTH_OK || health > HEALTH_CRITICAL)
		return false;
	*out = (struct sheet_line){.health = (enum health)health};
	text_clean(out->label, sizeof(out->label), label, strlen(label));
	text_clean(out->text, sizeof(out->text), text, strlen(text));
	return true;
}

static bool parse_lines(const json_t *lines, struct sheet *out)
{
	if (!json_is_array(lines) || json_array_size(lines) > SHEET_LINES_MAX)
		return false;
	for (out->line_count = 0; out->line_count < json_array_size(lines); out->line_count++)
		if (!parse_line(json_array_get(lines, out->line_count),
				&out->lines[out->line_count]))
			return false;
	return true;
}

static bool parse_object(json_t *o, struct dialog_state *out)
{
	json_int_t requests, stage, planned, given;
	const char *to, *outcome;
	json_t *lines;
	int stopping;

	if (json_unpack(o, "{sI sI sI sI sb ss ss so}", "requests", &requests, "stage", &stage,
			"planned", &planned, "given", &given, "stopping", &stopping, "to", &to,
			"outcome", &outcome, "lines", &lines) != 0)
		return false;
	if (requests < 0 || planned < 0 || given < 0 || stage < GIVE_CHECKING || stage > GIVE_DONE)
		return false;
	out->requests = (size_t)requests;
	out->stage = (enum give_stage)stage;
	out->planned = (size_t)planned;
	out->given = (size_t)given;
	out->stopping = stopping;
	text_clean(out->outcome, sizeof(out->outcome), outcome, strlen(outcome));
	return endpoint_parse(&out->to, to, 0) && parse_lines(lines, &out->facts);
}

bool dialog_state_parse(const char *text, size_t len, struct dialog_state *out)
{
	json_t *o = json_loadb(text, len, 0, NULL);
	bool is_valid = o && parse_object(o, out);

	json_decref(o);
	return is_valid;
}
