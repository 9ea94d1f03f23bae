# Parsers for the replies of Redis, Valkey and Sentinel, and credentials.

libredis_a_SOURCES += \
	src/redis/acl_rules.c src/redis/acl_rules.h \
	src/redis/applications.c src/redis/applications.h \
	src/redis/bus_secret.c src/redis/bus_secret.h \
	src/redis/certificate.c src/redis/certificate.h \
	src/redis/client_list_parse.c src/redis/client_list_parse.h \
	src/redis/clients.c \
	src/redis/cluster.c src/redis/cluster.h \
	src/redis/command.c \
	src/redis/command_stats.c src/redis/command_stats.h \
	src/redis/credentials.c src/redis/credentials.h \
	src/redis/culprits.c src/redis/culprits.h \
	src/redis/error.c \
	src/redis/field.c src/redis/field.h \
	src/redis/hot_keys.c src/redis/hot_keys.h \
	src/redis/info.c src/redis/info.h \
	src/redis/migrations.c src/redis/migrations.h \
	src/redis/parse.c src/redis/parse.h \
	src/redis/reply.c src/redis/reply.h \
	src/redis/sentinel.c src/redis/sentinel.h \
	src/redis/settings.c src/redis/settings.h \
	src/redis/slot_stats.c src/redis/slot_stats.h \
	src/redis/slow_log.c src/redis/slow_log.h
