# Writes that an old master accepted after a failover: capture, storage, and --give-back.

libfacts_a_SOURCES += \
	src/lost_writes/lost_writes_facts.h

libtracking_a_SOURCES += \
	src/lost_writes/apply_lost_writes.c \
	src/lost_writes/lost_writes.c src/lost_writes/lost_writes.h

libdiagnosis_a_SOURCES += \
	src/lost_writes/advice.c src/lost_writes/advice.h

libwrites_a_SOURCES += \
	src/lost_writes/command_words.h \
	src/lost_writes/db_proof.c src/lost_writes/db_proof.h \
	src/lost_writes/dump_payload.c src/lost_writes/dump_payload.h \
	src/lost_writes/effects.c src/lost_writes/effects.h \
	src/lost_writes/export.c src/lost_writes/export.h \
	src/lost_writes/field_expiry.c src/lost_writes/field_expiry.h \
	src/lost_writes/footprint.c src/lost_writes/footprint.h \
	src/lost_writes/key_changes.c src/lost_writes/key_changes.h \
	src/lost_writes/key_rules.c src/lost_writes/key_rules.h \
	src/lost_writes/key_table.c src/lost_writes/key_table.h \
	src/lost_writes/plan.c src/lost_writes/plan.h \
	src/lost_writes/rewrite.c src/lost_writes/rewrite.h \
	src/lost_writes/secure_pages.c src/lost_writes/secure_pages.h \
	src/lost_writes/ttl.c src/lost_writes/ttl.h \
	src/lost_writes/write_buffer.c src/lost_writes/write_buffer.h

libruntime_a_SOURCES += \
	src/lost_writes/conflict_tracker.c src/lost_writes/conflict_tracker.h \
	src/lost_writes/control_socket.c src/lost_writes/control_socket.h \
	src/lost_writes/divergence.c src/lost_writes/divergence.h \
	src/lost_writes/give_back.c src/lost_writes/give_back.h \
	src/lost_writes/give_back_batch.c \
	src/lost_writes/give_back_dialog.c \
	src/lost_writes/give_back_list.c \
	src/lost_writes/give_back_plan.c \
	src/lost_writes/give_back_private.h \
	src/lost_writes/give_back_probe.c \
	src/lost_writes/give_back_save.c \
	src/lost_writes/old_stream.c src/lost_writes/old_stream.h \
	src/lost_writes/peer_poller.c src/lost_writes/peer_poller.h \
	src/lost_writes/peer_writes.c src/lost_writes/peer_writes.h \
	src/lost_writes/prefetch.c src/lost_writes/prefetch.h \
	src/lost_writes/replica_progress.c src/lost_writes/replica_progress.h \
	src/lost_writes/write_list.c src/lost_writes/write_list.h \
	src/lost_writes/write_set.c src/lost_writes/write_set.h \
	src/lost_writes/write_store.c src/lost_writes/write_store.h
