# Applies observations and ticks to the model. Pure.

libintake_a_SOURCES = \
	src/intake/apply.c \
	src/intake/apply_cluster.c \
	src/intake/apply_info.c \
	src/intake/apply_local.c \
	src/intake/apply_message.c \
	src/intake/apply_relayed.c \
	src/intake/apply_sentinel.c \
	src/intake/departures.c src/intake/departures.h \
	src/intake/departures_legacy.c \
	src/intake/model_apply.c
