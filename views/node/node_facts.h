/* Adds lines to the Node screen. */
#ifndef NODE_NODE_FACTS_H
#define NODE_NODE_FACTS_H

#include "views/view.h"

struct node_facts;

void facts_section(struct node_facts *f, const char *title);
void facts_add(struct node_facts *f, const char *label, enum style_role role, const char *fmt, ...)
    __attribute__((format(printf, 4, 5)));

#endif
