libfeatures_a_SOURCES += \
	src/features/demo/demo.c src/features/demo/demo.h \
	src/features/demo/demo_process.h

if DEMO
libfeatures_a_SOURCES += \
	src/features/demo/demo_folder.c src/features/demo/demo_folder.h \
	src/features/demo/demo_form.c src/features/demo/demo_form.h \
	src/features/demo/demo_guard.c src/features/demo/demo_guard.h \
	src/features/demo/demo_load.c src/features/demo/demo_load.h \
	src/features/demo/demo_process.c \
	src/features/demo/demo_servers.c src/features/demo/demo_servers.h
else
libfeatures_a_SOURCES += src/features/demo/demo_disabled.c
endif
