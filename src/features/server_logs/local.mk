libfeatures_a_SOURCES += \
	src/features/server_logs/apply_logs.c src/features/server_logs/apply_logs.h \
	src/features/server_logs/apply_logs_private.h \
	src/features/server_logs/explain.c src/features/server_logs/explain.h \
	src/features/server_logs/import_logs.c src/features/server_logs/import_logs.h \
	src/features/server_logs/log_bytes.c src/features/server_logs/log_bytes.h \
	src/features/server_logs/log_clocks.c \
	src/features/server_logs/log_data.c \
	src/features/server_logs/log_entries.c src/features/server_logs/log_entries.h \
	src/features/server_logs/log_export.c src/features/server_logs/log_export.h \
	src/features/server_logs/log_failovers.c \
	src/features/server_logs/log_fetch.c src/features/server_logs/log_fetch.h \
	src/features/server_logs/log_line.c src/features/server_logs/log_line.h \
	src/features/server_logs/log_message.c src/features/server_logs/log_message.h \
	src/features/server_logs/log_outages.c \
	src/features/server_logs/log_reader.c src/features/server_logs/log_reader.h \
	src/features/server_logs/log_resolve.h \
	src/features/server_logs/log_servers.c \
	src/features/server_logs/log_warnings.h \
	src/features/server_logs/run_explain.c \
	src/features/server_logs/server_logs.c src/features/server_logs/server_logs.h
