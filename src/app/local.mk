# The state of the running program, and the wiring of all features to the event loop.

libruntime_a_SOURCES += \
	src/app/app.c src/app/app.h \
	src/app/app_run.c
