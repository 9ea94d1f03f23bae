# Each feature is a directory with one public header (docs/dev/architecture.md, "Features").

libfeatures_a_SOURCES =

include src/features/memkeys/local.mk
include src/features/reports/local.mk
include src/features/server_logs/local.mk
include src/features/doctor/local.mk
include src/features/maintenance/local.mk
