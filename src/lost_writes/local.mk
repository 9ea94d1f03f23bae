# Writes that an old master accepted after a failover: capture, storage, and --give-back.

libfacts_a_SOURCES += \
	src/lost_writes/kept_facts.h

libtracking_a_SOURCES += \
	src/lost_writes/apply_kept.c \
	src/lost_writes/kept_writes.c src/lost_writes/kept_writes.h

libdiagnosis_a_SOURCES += \
	src/lost_writes/kept_advice.c src/lost_writes/kept_advice.h

libwrites_a_SOURCES += \
	src/lost_writes/changes.c src/lost_writes/changes.h \
	src/lost_writes/command_words.h \
	src/lost_writes/db_proof.c src/lost_writes/db_proof.h \
	src/lost_writes/dump_payload.c src/lost_writes/dump_payload.h \
	src/lost_writes/effects.c src/lost_writes/effects.h \
	src/lost_writes/export.c src/lost_writes/export.h \
	src/lost_writes/field_expiry.c src/lost_writes/field_expiry.h \
	src/lost_writes/footprint.c src/lost_writes/footprint.h \
	src/lost_writes/kept.c src/lost_writes/kept.h \
	src/lost_writes/key_rules.c src/lost_writes/key_rules.h \
	src/lost_writes/key_table.c src/lost_writes/key_table.h \
	src/lost_writes/lifetimes.c src/lost_writes/lifetimes.h \
	src/lost_writes/pages.c src/lost_writes/pages.h \
	src/lost_writes/plan.c src/lost_writes/plan.h \
	src/lost_writes/plan_check.c \
	src/lost_writes/rewrite.c src/lost_writes/rewrite.h

libruntime_a_SOURCES += \
	src/lost_writes/follower.c src/lost_writes/follower.h \
	src/lost_writes/give_back.c src/lost_writes/give_back.h \
	src/lost_writes/give_back_batch.c \
	src/lost_writes/give_back_list.c \
	src/lost_writes/give_back_plan.c \
	src/lost_writes/give_back_private.h \
	src/lost_writes/give_back_probe.c \
	src/lost_writes/give_back_save.c \
	src/lost_writes/give_back_sheet.c \
	src/lost_writes/keeper.c src/lost_writes/keeper.h \
	src/lost_writes/kept_door.c src/lost_writes/kept_door.h \
	src/lost_writes/kept_elsewhere.c src/lost_writes/kept_elsewhere.h \
	src/lost_writes/kept_list.c src/lost_writes/kept_list.h \
	src/lost_writes/kept_set.c src/lost_writes/kept_set.h \
	src/lost_writes/neighbours.c src/lost_writes/neighbours.h \
	src/lost_writes/old_stream.c src/lost_writes/old_stream.h \
	src/lost_writes/parting.c src/lost_writes/parting.h \
	src/lost_writes/prefetch.c src/lost_writes/prefetch.h \
	src/lost_writes/prefetch_offsets.c \
	src/lost_writes/prefetch_private.h \
	src/lost_writes/progress.c src/lost_writes/progress.h
