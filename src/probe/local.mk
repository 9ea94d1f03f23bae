# The write probe (--probe).

libtracking_a_SOURCES += \
	src/probe/probe.c src/probe/probe.h

libnet_a_SOURCES += \
	src/probe/prober.c src/probe/prober.h \
	src/probe/prober_key.c \
	src/probe/prober_private.h \
	src/probe/prober_write.c
