/* The limit of the clipboard. ui_private.h declares the functions that copy. */
#ifndef UI_COPY_COMMAND_H
#define UI_COPY_COMMAND_H

#define COPY_BYTES 65536 /* the capacity of a pipe, through which tmux gets the text */

#endif
