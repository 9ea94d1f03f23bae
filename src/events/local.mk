# The event log, and the text of events.

libfacts_a_SOURCES += \
	src/events/event.c src/events/event.h \
	src/events/event_crowd.c \
	src/events/event_notable.c \
	src/events/event_ring.h

libstore_a_SOURCES += \
	src/events/model_event.c

libstatus_a_SOURCES += \
	src/events/event_words.c src/events/event_words.h
