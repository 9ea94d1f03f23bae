libfeatures_a_SOURCES += \
	src/features/replies/evidence.c src/features/replies/evidence.h \
	src/features/replies/last_replies.c src/features/replies/last_replies.h \
	src/features/replies/replies.c src/features/replies/replies.h \
	src/features/replies/replies_layout.c \
	src/features/replies/replies_private.h \
	src/features/replies/replies_table.c \
	src/features/replies/replies_view.c \
	src/features/replies/reply_feed.c src/features/replies/reply_feed.h \
	src/features/replies/reply_search.c src/features/replies/reply_search.h \
	src/features/replies/reply_set.c src/features/replies/reply_set.h \
	src/features/replies/reply_sources.c src/features/replies/reply_sources.h \
	src/features/replies/reply_text.c src/features/replies/reply_text.h
