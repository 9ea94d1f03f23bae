# The status line: the state of a deployment, what it means for clients, and what to do.

libstatus_a_SOURCES += \
	src/status_line/discovery.c src/status_line/discovery.h \
	src/status_line/headline.c src/status_line/headline.h \
	src/status_line/headline_many_down.c \
	src/status_line/headline_news.c \
	src/status_line/headline_outage.c \
	src/status_line/headline_private.h \
	src/status_line/headline_sentences.h \
	src/status_line/headline_server.c
