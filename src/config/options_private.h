/* Functions shared by the source files of the options. */
#ifndef CONFIG_OPTIONS_PRIVATE_H
#define CONFIG_OPTIONS_PRIVATE_H

#include "config/options.h"

/* Frees the strings from the section [ui]. */
void options_free_ui(struct options *o);

#endif
