/* Searches the bytes of a key frame, which is much faster than loading it. */
#ifndef RECORDING_KEYFRAME_SEARCH_H
#define RECORDING_KEYFRAME_SEARCH_H

#include "base/buf.h"
#include "model/model.h"

/*
 * False if the frame has neither the address of a node of m, nor the name of a named deployment of
 * m. True proves nothing, because other fields can have the same bytes.
 */
bool keyframe_may_mention(const struct buf *frame, const struct model *m);

#endif
