# The clients of a server: applications, their errors, harmful clients, recovery after an outage.

libstore_a_SOURCES += \
	src/clients/census.c src/clients/census.h \
	src/clients/client_culprits.c \
	src/clients/client_errors.c src/clients/client_errors.h \
	src/clients/clients.c src/clients/clients.h

libanalysis_a_SOURCES += \
	src/clients/comeback.c src/clients/comeback.h

libdiagnosis_a_SOURCES += \
	src/clients/clients_judge.c src/clients/clients_judge.h \
	src/clients/clients_leak.c \
	src/clients/clients_monitors.c \
	src/clients/clients_script.c \
	src/clients/clients_words.c
