# Differences between a master and its replicas: modules, settings and ACL rules.

libstore_a_SOURCES += \
	src/drift/compared.c src/drift/compared.h

libanalysis_a_SOURCES += \
	src/drift/acl_differences.c \
	src/drift/differences.c src/drift/differences.h \
	src/drift/differences_private.h \
	src/drift/modules.c src/drift/modules.h \
	src/drift/resync_check.c src/drift/resync_check.h
