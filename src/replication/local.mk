# Replication: lag, full resyncs, data loss, and second masters (split brain).

libstore_a_SOURCES += \
	src/replication/catch_up.c src/replication/catch_up.h \
	src/replication/lag_meter.c src/replication/lag_meter.h \
	src/replication/rdb_version.c src/replication/rdb_version.h

libtracking_a_SOURCES += \
	src/replication/foreign_master.c \
	src/replication/full_resync.c src/replication/full_resync.h \
	src/replication/full_resync_events.c \
	src/replication/lineage.c \
	src/replication/second_master.c src/replication/second_master.h

libanalysis_a_SOURCES += \
	src/replication/obsolete.c src/replication/obsolete.h \
	src/replication/data_loss.c src/replication/data_loss.h \
	src/replication/lag.c src/replication/lag.h \
	src/replication/second_master_agreement.c \
	src/replication/self_replication.c src/replication/self_replication.h

libdiagnosis_a_SOURCES += \
	src/replication/agreement_set.c src/replication/agreement_set.h \
	src/replication/lag_forecast.c src/replication/lag_forecast.h
