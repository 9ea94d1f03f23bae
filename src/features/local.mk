# Each feature is a directory with one public header (docs/dev/architecture.md, "Features").

libfeatures_a_SOURCES =

include src/features/memkeys/local.mk
