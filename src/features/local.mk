# Each feature is a directory with one public header (docs/dev/architecture.md, "Features").

libfeatures_a_SOURCES =

include src/features/memkeys/local.mk
include src/features/reports/local.mk
include src/features/server_logs/local.mk
include src/features/doctor/local.mk
include src/features/maintenance/local.mk
include src/features/serve/local.mk
include src/features/replies/local.mk
include src/features/alert_command/local.mk
include src/features/probe/local.mk
include src/features/endpoints/local.mk
include src/features/demo/local.mk
include src/features/lost_writes/local.mk
