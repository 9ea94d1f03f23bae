# Temporary servers for --demo.

if DEMO
libdemo_a_SOURCES += \
	src/demo/demo.c src/demo/demo.h \
	src/demo/demo_folder.c src/demo/demo_folder.h \
	src/demo/demo_form.c src/demo/demo_form.h \
	src/demo/demo_guard.c src/demo/demo_guard.h \
	src/demo/demo_load.c src/demo/demo_load.h \
	src/demo/demo_servers.c src/demo/demo_servers.h
else
libdemo_a_SOURCES += src/demo/demo.h src/demo/demo_disabled.c
endif
