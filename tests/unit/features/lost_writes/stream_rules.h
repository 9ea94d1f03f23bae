/* Loads the rules of one version's commands once for all tests of a program. */
#ifndef TESTS_STREAM_RULES_H
#define TESTS_STREAM_RULES_H

#include "tests/unit/helpers/kept_streams.h"

static struct key_rules *rules;

static int load_rules(void **state)
{
	(void)state;
	rules = stream_rules("valkey-9.1.2");
	return 0;
}

static int free_rules(void **state)
{
	(void)state;
	key_rules_free(rules);
	return 0;
}

#endif
