# Rules that find risky settings and topologies before they do harm.

libdoctor_a_SOURCES += \
	src/doctor/doctor.c src/doctor/doctor.h \
	src/doctor/doctor_private.h \
	src/doctor/locations.c \
	src/doctor/rules_access.c \
	src/doctor/rules_cluster.c \
	src/doctor/rules_counters.c \
	src/doctor/rules_drift.c \
	src/doctor/rules_host.c \
	src/doctor/rules_load.c \
	src/doctor/rules_memory.c \
	src/doctor/rules_node.c \
	src/doctor/rules_replication.c \
	src/doctor/rules_sentinel.c \
	src/doctor/rules_successor.c \
	src/doctor/rules_tls.c \
	src/doctor/rules_zone.c
