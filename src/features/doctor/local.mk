libfeatures_a_SOURCES += \
	src/features/doctor/doctor.c src/features/doctor/doctor.h \
	src/features/doctor/doctor_summary.c src/features/doctor/doctor_summary.h \
	src/features/doctor/doctor_view.c \
	src/features/doctor/finding_leads.c \
	src/features/doctor/findings.c src/features/doctor/findings.h \
	src/features/doctor/findings_output.c \
	src/features/doctor/rules.h \
	src/features/doctor/rules_access.c \
	src/features/doctor/rules_cluster.c \
	src/features/doctor/rules_counters.c \
	src/features/doctor/rules_drift.c \
	src/features/doctor/rules_load.c \
	src/features/doctor/rules_location.c \
	src/features/doctor/rules_memory.c \
	src/features/doctor/rules_node.c \
	src/features/doctor/rules_replication.c \
	src/features/doctor/rules_sentinel.c \
	src/features/doctor/rules_successor.c \
	src/features/doctor/rules_tls.c \
	src/features/doctor/rules_watching.c
