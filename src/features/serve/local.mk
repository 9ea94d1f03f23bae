libfeatures_a_SOURCES += \
	src/features/serve/http_server.c src/features/serve/http_server.h \
	src/features/serve/metric_writer.c \
	src/features/serve/metrics.c \
	src/features/serve/metrics_private.h \
	src/features/serve/metrics_servers.c \
	src/features/serve/mhd.c src/features/serve/mhd.h \
	src/features/serve/serve.c src/features/serve/serve.h
