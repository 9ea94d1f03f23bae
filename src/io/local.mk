# Parses replies, connects, polls and records.

libio_a_SOURCES =

libio_a_SOURCES += \
	src/io/net/address_map.c src/io/net/address_map.h \
	src/io/net/link.c src/io/net/link.h \
	src/io/net/link_connect.c \
	src/io/net/link_io.c \
	src/io/net/link_own.c \
	src/io/net/link_private.h \
	src/io/net/link_proxy.c \
	src/io/net/link_route.c src/io/net/link_route.h \
	src/io/net/listens.c src/io/net/listens.h \
	src/io/net/local_socket.c src/io/net/local_socket.h \
	src/io/net/replconf.c src/io/net/replconf.h \
	src/io/net/resolver.c src/io/net/resolver.h \
	src/io/net/reverse_lookup.c src/io/net/reverse_lookup.h \
	src/io/net/socks.c src/io/net/socks.h \
	src/io/net/stream.c src/io/net/stream.h \
	src/io/net/tls.c src/io/net/tls.h \
	src/io/net/tls_names.c src/io/net/tls_names.h \
	src/io/net/tls_trust.c src/io/net/tls_trust.h

libio_a_SOURCES += \
	src/io/poll/schedule.c src/io/poll/schedule.h \
	src/io/poll/watch.c src/io/poll/watch.h \
	src/io/poll/watch_address.c \
	src/io/poll/watch_large.c \
	src/io/poll/watch_budget.c \
	src/io/poll/watch_change.c \
	src/io/poll/watch_clients.c \
	src/io/poll/watch_connect_probe.c \
	src/io/poll/watch_culprits.c \
	src/io/poll/watch_groups.c \
	src/io/poll/watch_link_age.c \
	src/io/poll/watch_load.c \
	src/io/poll/watch_observe.c \
	src/io/poll/watch_credentials.c \
	src/io/poll/watch_poll.c \
	src/io/poll/watch_private.h \
	src/io/poll/watch_rdb_file.c \
	src/io/poll/watch_replies.c \
	src/io/poll/watch_retired.c \
	src/io/poll/watch_settings.c \
	src/io/poll/watch_slots.c

libio_a_SOURCES += \
	src/io/recording/keyframe.c src/io/recording/keyframe.h \
	src/io/recording/keyframe_events.c \
	src/io/recording/keyframe_fields.c src/io/recording/keyframe_fields.h \
	src/io/recording/keyframe_fields_endpoint.c \
	src/io/recording/keyframe_fields_load.c \
	src/io/recording/keyframe_fields_node.c \
	src/io/recording/keyframe_fields_roll.c \
	src/io/recording/keyframe_hooks.c \
	src/io/recording/keyframe_private.h \
	src/io/recording/keyframe_read.c \
	src/io/recording/keyframe_search.c src/io/recording/keyframe_search.h \
	src/io/recording/keyframe_wire.c \
	src/io/recording/legacy_fields.c src/io/recording/legacy_fields.h \
	src/io/recording/local_entry.c src/io/recording/local_entry.h \
	src/io/recording/player.c src/io/recording/player.h \
	src/io/recording/recorder.c src/io/recording/recorder.h \
	src/io/recording/recording.c src/io/recording/recording.h \
	src/io/recording/recording_delta.c src/io/recording/recording_delta.h \
	src/io/recording/recording_entry.c src/io/recording/recording_entry.h \
	src/io/recording/earlier_recordings.c src/io/recording/earlier_recordings.h \
	src/io/recording/recording_writer.c src/io/recording/recording_writer.h \
	src/io/recording/reply_cache.c src/io/recording/reply_cache.h

libio_a_SOURCES += \
	src/io/redis/acl_rules.c src/io/redis/acl_rules.h \
	src/io/redis/applications.c src/io/redis/applications.h \
	src/io/redis/bus_secret.c src/io/redis/bus_secret.h \
	src/io/redis/certificate.c src/io/redis/certificate.h \
	src/io/redis/client_list_parse.c src/io/redis/client_list_parse.h \
	src/io/redis/cluster.c src/io/redis/cluster.h \
	src/io/redis/command.c \
	src/io/redis/command_stats.c src/io/redis/command_stats.h \
	src/io/redis/credentials.c src/io/redis/credentials.h \
	src/io/redis/culprits.c src/io/redis/culprits.h \
	src/io/redis/error.c \
	src/io/redis/error_words.c src/io/redis/error_words.h \
	src/io/redis/field.c src/io/redis/field.h \
	src/io/redis/hot_keys.c src/io/redis/hot_keys.h \
	src/io/redis/info.c src/io/redis/info.h \
	src/io/redis/migrations.c src/io/redis/migrations.h \
	src/io/redis/parse.c src/io/redis/parse.h \
	src/io/redis/public_names.c src/io/redis/public_names.h \
	src/io/redis/reply.c src/io/redis/reply.h \
	src/io/redis/resp.c src/io/redis/resp.h \
	src/io/redis/sentinel.c src/io/redis/sentinel.h \
	src/io/redis/settings.c src/io/redis/settings.h \
	src/io/redis/sha256.c src/io/redis/sha256.h \
	src/io/redis/slot_stats.c src/io/redis/slot_stats.h \
	src/io/redis/slow_log.c src/io/redis/slow_log.h
