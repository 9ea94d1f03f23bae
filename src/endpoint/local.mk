# Client endpoints: the addresses that applications write to (--endpoint).
libfacts_a_SOURCES += \
	src/endpoint/endpoint_facts.h

libstore_a_SOURCES += \
	src/endpoint/client_endpoint.c src/endpoint/client_endpoint.h

libanalysis_a_SOURCES += \
	src/endpoint/describe.c src/endpoint/describe.h \
	src/endpoint/samples.c \
	src/endpoint/timeline.c \
	src/endpoint/tracking.c src/endpoint/tracking.h

libdiagnosis_a_SOURCES += \
	src/endpoint/checks.c src/endpoint/checks.h \
	src/endpoint/loopback.c

libprocedures_a_SOURCES += \
	src/endpoint/dialog.c src/endpoint/dialog.h

libnet_a_SOURCES += \
	src/endpoint/sampler.c src/endpoint/sampler.h

libconfig_a_SOURCES += \
	src/endpoint/setting.c src/endpoint/setting.h
