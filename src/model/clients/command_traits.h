/*
 * Knows what the commands in CLIENT LIST do. redoubt lists those of the releases that it was tested
 * with, and asks the server about any other. A command that neither knows proves nothing.
 */
#ifndef CLIENTS_COMMAND_TRAITS_H
#define CLIENTS_COMMAND_TRAITS_H

#include "base/span.h"
#include "model/observation.h"

struct model;
struct node;

struct command_traits {
	bool writes; /* it changes data; scripts and transactions may only read */
	/* A write pause postpones it, and it never waits by itself, as BLPOP does. */
	bool proves_pause;
};

/* A server's reply to COMMAND INFO. */
struct described_command {
	char name[COMMAND_NAME_BYTES];
	struct command_traits traits;
};

/* The name is as in CLIENT LIST, such as "xgroup|create". If n is NULL, only the lists count. */
struct command_traits command_traits_of(const struct node *n, struct span name);
/* True if the command is in none of redoubt's lists, and its name can be stored. */
bool command_is_unlisted(struct span name);
/* Returns how many more commands n may be asked about. */
size_t command_traits_room(const struct node *n);
/* True if the command is unlisted, and n has not described it yet. */
bool command_needs_description(const struct node *n, struct span name);
void apply_command_info(struct model *m, const struct observation *obs, struct node *n);

#endif
