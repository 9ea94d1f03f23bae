/* Prints the version, manual page and shell completions that are embedded in the binary. */
#ifndef ABOUT_H
#define ABOUT_H

#include "config/options.h"

/* Prints redoubt's version, then one line for each library and one for the build type. */
void about_print_version(void);
/* Prints the manual page as roff source. */
void about_print_man(void);
void about_print_completion(enum completion_shell shell);

#endif
