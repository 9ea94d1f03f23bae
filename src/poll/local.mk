# The poll schedule: which command goes to which server, and when.

libstore_a_SOURCES += \
	src/poll/poll_lag.c src/poll/poll_lag.h

libnet_a_SOURCES += \
	src/poll/schedule.c src/poll/schedule.h \
	src/poll/watch.c src/poll/watch.h \
	src/poll/watch_address.c \
	src/poll/watch_applications.c \
	src/poll/watch_brief.c \
	src/poll/watch_certificate.c \
	src/poll/watch_clients.c \
	src/poll/watch_cluster_nodes.c \
	src/poll/watch_compared.c \
	src/poll/watch_config.c \
	src/poll/watch_connect_probe.c \
	src/poll/watch_culprits.c \
	src/poll/watch_groups.c \
	src/poll/watch_hurry.c \
	src/poll/watch_initiator.c \
	src/poll/watch_load.c \
	src/poll/watch_observe.c \
	src/poll/watch_password.c \
	src/poll/watch_poll.c \
	src/poll/watch_private.h \
	src/poll/watch_rdb_file.c \
	src/poll/watch_sentinel_masters.c \
	src/poll/watch_settings.c \
	src/poll/watch_slots.c \
	src/poll/watch_users.c
