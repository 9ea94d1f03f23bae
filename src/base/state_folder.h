/* Where what outlives a session is kept: redoubt's folder in the user's state folder. */
#ifndef BASE_STATE_FOLDER_H
#define BASE_STATE_FOLDER_H

#include <stdbool.h>
#include <stddef.h>

#include "base/buf.h"

/* Made where it is missing, for its owner only. False with the reason in err. */
bool state_folder(char *out, size_t size, struct buf *err);
/* Its path, for who only reads. False: there is none. */
bool state_folder_path(char *out, size_t size);

#endif
