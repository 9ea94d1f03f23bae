/* Precompiled for model, io and config; see local.mk. */
#include "scripts/quick/base.h"

#include "model/model.h"
