# The event log, and the text of events.

libfacts_a_SOURCES += \
	src/events/aggregate.c \
	src/events/event.c src/events/event.h \
	src/events/event_ring.h \
	src/events/notable.c

libstore_a_SOURCES += \
	src/events/model_event.c

libstatus_a_SOURCES += \
	src/events/event_format.c src/events/event_format.h
