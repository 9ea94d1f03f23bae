# Options and the configuration file.

libconfig_a_SOURCES = \
	src/config/configfile.c src/config/configfile.h \
	src/config/configvalue.c src/config/configvalue.h \
	src/config/connection_string.c src/config/connection_string.h \
	src/config/demo_kind.h \
	src/config/endpoint_setting.c src/config/endpoint_setting.h \
	src/config/history_limits.c src/config/history_limits.h \
	src/config/options.c src/config/options.h \
	src/config/options_file.c \
	src/config/options_help.c \
	src/config/options_private.h \
	src/config/options_redis_cli.c \
	src/config/options_select.c \
	src/config/settings.c src/config/settings.h \
	src/config/target.c src/config/target.h \
	src/config/zones.c src/config/zones.h
