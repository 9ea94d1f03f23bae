/* Applies configuration replies to the nodes of a test model. */
#ifndef TESTS_CONFIG_SAID_H
#define TESTS_CONFIG_SAID_H

#include "observe.h"
#include "io/redis/parse.h"

/* Applies a CONFIG GET reply. A NULL value means that the node has no such setting. */
static inline void apply_config_reply(struct world *w, int port, const char *name,
				      const char *value)
{
	struct parser *parser = parser_new();
	struct reply parts[2] = {
	    {.type = REPLY_STRING, .str = name, .len = strlen(name)},
	    {.type = REPLY_STRING, .str = value, .len = value != NULL ? strlen(value) : 0},
	};
	struct reply *list[2] = {&parts[0], &parts[1]};
	struct reply reply = {
	    .type = REPLY_ARRAY, .elements = list, .element_count = value != NULL ? 2 : 0};
	struct observation o = observe(w, ASK_CONFIG, id_at(w, port));
	o.arg = name;
	parse_reply(parser, &reply, &o);
	assert_int_equal(o.answer, ANSWER_OK);
	apply(w, &o);
	parser_free(parser);
}

/* Applies an array reply with these comma-separated elements, or a NOPERM error for NULL. */
static inline void apply_array_reply(struct world *w, int port, enum question q,
				     const char *elements)
{
	struct reply parts[16], *list[16];
	struct reply reply = {.type = REPLY_ARRAY, .elements = list};
	struct observation o = observe(w, q, id_at(w, port));
	struct parser *parser = parser_new();

	for (const char *at = elements; at; at = strchr(at, ',') ? strchr(at, ',') + 1 : NULL) {
		list[reply.element_count] = &parts[reply.element_count];
		parts[reply.element_count++] =
		    (struct reply){.type = REPLY_STRING, .str = at, .len = strcspn(at, ",")};
	}
	if (!elements)
		reply = (struct reply){.type = REPLY_ERROR, .str = "NOPERM no", .len = 9};
	parse_reply(parser, &reply, &o);
	apply(w, &o);
	parser_free(parser);
}

#endif
