# Replication: lag, full resyncs, data loss, and second masters (split brain).

libstore_a_SOURCES += \
	src/replication/in_step.c src/replication/in_step.h \
	src/replication/rdb_version.c src/replication/rdb_version.h

libtracking_a_SOURCES += \
	src/replication/capture.c \
	src/replication/second_master.c src/replication/second_master.h \
	src/replication/succession.c \
	src/replication/sync.c src/replication/sync.h

libanalysis_a_SOURCES += \
	src/replication/lag.c src/replication/lag.h \
	src/replication/loss.c src/replication/loss.h \
	src/replication/second_named.c \
	src/replication/self_replication.c src/replication/self_replication.h

libdiagnosis_a_SOURCES += \
	src/replication/agreement_set.c src/replication/agreement_set.h \
	src/replication/outlook.c src/replication/outlook.h
