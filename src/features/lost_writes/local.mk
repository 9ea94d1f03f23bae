libfeatures_a_SOURCES += \
	src/features/lost_writes/command_words.h \
	src/features/lost_writes/conflict_tracker.c src/features/lost_writes/conflict_tracker.h \
	src/features/lost_writes/control_socket.c src/features/lost_writes/control_socket.h \
	src/features/lost_writes/db_proof.c src/features/lost_writes/db_proof.h \
	src/features/lost_writes/dialog_state.c src/features/lost_writes/dialog_state.h \
	src/features/lost_writes/dump_payload.c src/features/lost_writes/dump_payload.h \
	src/features/lost_writes/effects.c src/features/lost_writes/effects.h \
	src/features/lost_writes/export.c src/features/lost_writes/export.h \
	src/features/lost_writes/field_expiry.c src/features/lost_writes/field_expiry.h \
	src/features/lost_writes/give_back.c src/features/lost_writes/give_back.h \
	src/features/lost_writes/give_back_batch.c \
	src/features/lost_writes/give_back_dialog.c \
	src/features/lost_writes/give_back_private.h \
	src/features/lost_writes/give_back_remote.c \
	src/features/lost_writes/give_back_save.c \
	src/features/lost_writes/keep_permits.c src/features/lost_writes/keep_permits.h \
	src/features/lost_writes/keeper.h \
	src/features/lost_writes/key_changes.c src/features/lost_writes/key_changes.h \
	src/features/lost_writes/key_rules.c src/features/lost_writes/key_rules.h \
	src/features/lost_writes/key_table.c src/features/lost_writes/key_table.h \
	src/features/lost_writes/lost_writes.c src/features/lost_writes/lost_writes.h \
	src/features/lost_writes/old_stream.c src/features/lost_writes/old_stream.h \
	src/features/lost_writes/peer_writes.c src/features/lost_writes/peer_writes.h \
	src/features/lost_writes/plan.c src/features/lost_writes/plan.h \
	src/features/lost_writes/prefetch.c src/features/lost_writes/prefetch.h \
	src/features/lost_writes/psync.c src/features/lost_writes/psync.h \
	src/features/lost_writes/replica_progress.c src/features/lost_writes/replica_progress.h \
	src/features/lost_writes/rewrite.c src/features/lost_writes/rewrite.h \
	src/features/lost_writes/run_lost_writes.c \
	src/features/lost_writes/secure_pages.c src/features/lost_writes/secure_pages.h \
	src/features/lost_writes/service_command.c src/features/lost_writes/service_command.h \
	src/features/lost_writes/socket_watchdog.c src/features/lost_writes/socket_watchdog.h \
	src/features/lost_writes/stream_slot.c src/features/lost_writes/stream_slot.h \
	src/features/lost_writes/tail.c src/features/lost_writes/tail.h \
	src/features/lost_writes/ttl.c src/features/lost_writes/ttl.h \
	src/features/lost_writes/ui_give_back.c \
	src/features/lost_writes/ui_keep_writes.c \
	src/features/lost_writes/write_buffer.c src/features/lost_writes/write_buffer.h \
	src/features/lost_writes/write_list.c src/features/lost_writes/write_list.h \
	src/features/lost_writes/write_set.c src/features/lost_writes/write_set.h \
	src/features/lost_writes/write_store.c src/features/lost_writes/write_store.h
