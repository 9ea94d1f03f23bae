libfeatures_a_SOURCES += \
	src/features/reports/fact_index.c src/features/reports/fact_index.h \
	src/features/reports/incident_facts.c src/features/reports/incident_facts.h \
	src/features/reports/incident_sources.c \
	src/features/reports/incidents.c src/features/reports/incidents.h \
	src/features/reports/report.c \
	src/features/reports/report_command.c \
	src/features/reports/report_failovers.c \
	src/features/reports/report_load.c \
	src/features/reports/report_page.c src/features/reports/report_page.h \
	src/features/reports/report_private.h \
	src/features/reports/report_state.c \
	src/features/reports/report_summary.c \
	src/features/reports/reports.h \
	src/features/reports/server_faults.c src/features/reports/server_faults.h
