/* Names the options that fix redoubt's own connection to a node. */
#ifndef HEALTH_CONNECT_ADVICE_H
#define HEALTH_CONNECT_ADVICE_H

#include "model/model.h"

/* Call at startup: whether this process was given passwords is no part of a model or recording. */
void connect_advice_set_has_passwords(bool value);
/* Call if a password starts or ends with a space or a quote, which may not be meant as its part. */
void connect_advice_note_padding(bool is_for_sentinels);
/* Call if the only target is guessed, and so is denied the data nodes' password. */
void connect_advice_note_guess(void);
/* Call if its data nodes are denied that password too. */
void connect_advice_note_guessed_servers(void);
/* Returns "" if no option is known to help. */
const char *connect_advice(const struct model *m, const struct node *n);
/* After a target's TLS error: the options that the next attempt may need too. Otherwise "". */
const char *connect_advice_next(const struct node *n);

#endif
