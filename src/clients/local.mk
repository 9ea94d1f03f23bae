# The clients of a server: applications, their errors, harmful clients, recovery after an outage.

libstore_a_SOURCES += \
	src/clients/client_errors.c src/clients/client_errors.h \
	src/clients/client_list.c src/clients/client_list.h \
	src/clients/clients.c src/clients/clients.h \
	src/clients/error_sources.c

libanalysis_a_SOURCES += \
	src/clients/client_recovery.c src/clients/client_recovery.h

libdiagnosis_a_SOURCES += \
	src/clients/busy_script.c \
	src/clients/client_checks.c src/clients/client_checks.h \
	src/clients/client_format.c \
	src/clients/connection_leak.c \
	src/clients/monitors.c
