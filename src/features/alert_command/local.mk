libfeatures_a_SOURCES += \
	src/features/alert_command/alert_command.c src/features/alert_command/alert_command.h \
	src/features/alert_command/alert_runner.c src/features/alert_command/alert_runner.h \
	src/features/alert_command/alert_state.c src/features/alert_command/alert_state.h
