libfeatures_a_SOURCES += \
	src/features/memkeys/census.c src/features/memkeys/census.h \
	src/features/memkeys/key_batch.c src/features/memkeys/key_batch.h \
	src/features/memkeys/key_pattern.c src/features/memkeys/key_pattern.h \
	src/features/memkeys/memkeys.c src/features/memkeys/memkeys.h \
	src/features/memkeys/memkeys_private.h \
	src/features/memkeys/memkeys_view.c \
	src/features/memkeys/memory_info.c src/features/memkeys/memory_info.h \
	src/features/memkeys/pace.c src/features/memkeys/pace.h \
	src/features/memkeys/prefix_rows.c src/features/memkeys/prefix_rows.h \
	src/features/memkeys/prefix_tree.c src/features/memkeys/prefix_tree.h \
	src/features/memkeys/scan.c src/features/memkeys/scan.h \
	src/features/memkeys/scan_source.c src/features/memkeys/scan_source.h \
	src/features/memkeys/summary.c
