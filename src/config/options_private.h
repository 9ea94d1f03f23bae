/* Functions shared by the source files of the options. */
#ifndef CONFIG_OPTIONS_PRIVATE_H
#define CONFIG_OPTIONS_PRIVATE_H

#include "config/options.h"

/* Frees the options' strings that came from the section [ui] of the configuration file. */
void options_free_ui(struct options *o);

#endif
