/* Functions shared by the source files of the options. */
#ifndef CONFIG_OPTIONS_PRIVATE_H
#define CONFIG_OPTIONS_PRIVATE_H

#include "config/options.h"

/* Frees the options' strings that came from the section [ui] of the configuration file. */
void options_free_ui(struct options *o);

#define CLUSTER_FLAG_HINT "-c names a configuration file; omit it for a cluster, which is detected"

bool options_set_host(struct options *o, const char *value, struct buf *err);
bool options_set_port(struct options *o, const char *value, struct buf *err);
bool options_set_socket(struct options *o, const char *value, struct buf *err);
/* Adds the target of -h and -p, after all arguments have been read. */
bool options_add_host(struct options *o, struct buf *err);

/* Call after the user's configuration file has been loaded. May resolve host names. */
bool options_select(struct options *o, struct buf *err);

#endif
