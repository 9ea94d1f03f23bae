# The automatic history: its files, their rotation, and the import of the previous session.

libimport_a_SOURCES += \
	src/history/history_import.c src/history/history_import.h \
	src/history/history_import_private.h \
	src/history/import_changes.c \
	src/history/import_deployments.c \
	src/history/import_failovers.c \
	src/history/import_graphs.c \
	src/history/import_identity.c \
	src/history/import_lost_writes.c \
	src/history/import_nodes.c \
	src/history/import_slots.c

libruntime_a_SOURCES += \
	src/history/app_recordings.c src/history/app_recordings.h \
	src/history/history_files.c src/history/history_files.h \
	src/history/history_load.c src/history/history_load.h \
	src/history/history_sampling.c src/history/history_sampling.h \
	src/history/history_shared.c src/history/history_shared.h \
	src/history/history_store.c src/history/history_store.h
