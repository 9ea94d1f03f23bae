# Alerts, acknowledgements, and the on-alert command.

libfacts_a_SOURCES += \
	src/alert/alert_kinds.h \
	src/alert/alerts.h

libstatus_a_SOURCES += \
	src/alert/ack.c src/alert/ack.h \
	src/alert/active_alert.c src/alert/active_alert.h \
	src/alert/alert_state.c src/alert/alert_state.h \
	src/alert/saved_acks.c src/alert/saved_acks.h

libruntime_a_SOURCES += \
	src/alert/ack_store.c src/alert/ack_store.h \
	src/alert/alert_env.c src/alert/alert_env.h \
	src/alert/alert_runner.c src/alert/alert_runner.h \
	src/alert/app_alerts.c src/alert/app_alerts.h
