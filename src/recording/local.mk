# --record and --replay: the file format, key frames, the recorder and the player.

librecording_a_SOURCES += \
	src/recording/keyframe.c src/recording/keyframe.h \
	src/recording/keyframe_check.c \
	src/recording/keyframe_events.c \
	src/recording/keyframe_fields.c src/recording/keyframe_fields.h \
	src/recording/keyframe_fields_clients.c \
	src/recording/keyframe_fields_endpoint.c \
	src/recording/keyframe_fields_failover.c \
	src/recording/keyframe_fields_group.c \
	src/recording/keyframe_fields_load.c \
	src/recording/keyframe_fields_node.c \
	src/recording/keyframe_fields_roll.c \
	src/recording/keyframe_fields_stalls.c \
	src/recording/keyframe_hooks.c \
	src/recording/keyframe_private.h \
	src/recording/keyframe_read.c \
	src/recording/keyframe_reader.h \
	src/recording/keyframe_schema.c \
	src/recording/keyframe_wire.c \
	src/recording/legacy_fields.c src/recording/legacy_fields.h \
	src/recording/player.c src/recording/player.h \
	src/recording/recorder.c src/recording/recorder.h \
	src/recording/recording.c src/recording/recording.h \
	src/recording/recording_delta.c src/recording/recording_delta.h \
	src/recording/recording_entry.c src/recording/recording_entry.h \
	src/recording/recording_writer.c src/recording/recording_writer.h \
	src/recording/reply_cache.c src/recording/reply_cache.h

libruntime_a_SOURCES += \
	src/recording/replay.c src/recording/replay.h
