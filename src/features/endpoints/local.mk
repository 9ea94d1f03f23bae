libfeatures_a_SOURCES += \
	src/features/endpoints/endpoints.c src/features/endpoints/endpoints.h
