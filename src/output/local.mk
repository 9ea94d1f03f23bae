# Text, JSON, metrics and reports.

liboutput_a_SOURCES = \
	src/output/output.c src/output/output.h \
	src/output/output_alerts.c src/output/output_alerts.h \
	src/output/cli_line.c src/output/cli_line.h \
	src/output/step_line.c src/output/step_line.h \
	src/output/output_plan.c src/output/output_plan.h \
	src/output/output_causes.c src/output/output_causes.h \
	src/output/output_copies.c src/output/output_copies.h \
	src/output/output_endpoints.c src/output/output_endpoints.h \
	src/output/output_failovers.c src/output/output_failovers.h \
	src/output/output_info.h \
	src/output/output_json.c \
	src/output/output_load.c src/output/output_load.h \
	src/output/output_text.c \
	src/output/output_values.c src/output/output_values.h \
	src/output/output_verdicts.c src/output/output_verdicts.h \
	src/output/snapshot_private.h \
	src/output/snapshot.c \
	src/output/text_page.c src/output/text_page.h

liboutput_a_SOURCES += \
	src/output/file_save.c src/output/file_save.h
