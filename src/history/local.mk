# The automatic history: its files, their rotation, and the import of the previous session.

libimport_a_SOURCES += \
	src/history/adopted.c src/history/adopted.h \
	src/history/adopted_changes.c \
	src/history/adopted_deployments.c \
	src/history/adopted_graphs.c \
	src/history/adopted_joined.c \
	src/history/adopted_kept.c \
	src/history/adopted_nodes.c \
	src/history/adopted_private.h \
	src/history/adopted_slots.c \
	src/history/adopted_strangers.c

libruntime_a_SOURCES += \
	src/history/app_recordings.c src/history/app_recordings.h \
	src/history/archive.c src/history/archive.h \
	src/history/archive_files.c src/history/archive_files.h \
	src/history/archive_shared.c src/history/archive_shared.h \
	src/history/archive_spare.c src/history/archive_spare.h \
	src/history/look_back.c src/history/look_back.h
