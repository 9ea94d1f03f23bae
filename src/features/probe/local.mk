libfeatures_a_SOURCES += \
	src/features/probe/probe.c src/features/probe/probe.h \
	src/features/probe/prober.c src/features/probe/prober.h \
	src/features/probe/prober_key.c \
	src/features/probe/prober_private.h \
	src/features/probe/prober_write.c
