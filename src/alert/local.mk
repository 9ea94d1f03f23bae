# Alerts, acknowledgements, and the on-alert command.

libfacts_a_SOURCES += \
	src/alert/alerts.h \
	src/alert/trouble_kinds.h

libstatus_a_SOURCES += \
	src/alert/ack.c src/alert/ack.h \
	src/alert/alert_book.c src/alert/alert_book.h \
	src/alert/kept_acks.c src/alert/kept_acks.h \
	src/alert/trouble.c src/alert/trouble.h

libruntime_a_SOURCES += \
	src/alert/ack_keeper.c src/alert/ack_keeper.h \
	src/alert/alert_env.c src/alert/alert_env.h \
	src/alert/alert_runner.c src/alert/alert_runner.h \
	src/alert/app_alerts.c src/alert/app_alerts.h
