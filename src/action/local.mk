# Actions that an operator can run from the menu or the command line, and their dialogs as data.

libstore_a_SOURCES += \
	src/action/menu_items.h \
	src/action/sheet.c src/action/sheet.h

libdiagnosis_a_SOURCES += \
	src/action/aim.c src/action/aim.h

libprocedures_a_SOURCES += \
	src/action/action.c src/action/action.h \
	src/action/action_sent.c \
	src/action/aimed.c src/action/aimed.h \
	src/action/attached.c \
	src/action/bgsave.c \
	src/action/ckquorum.c \
	src/action/close_slot.c \
	src/action/demote.c \
	src/action/demote_private.h \
	src/action/demote_say.c \
	src/action/disconnect.c src/action/disconnect.h \
	src/action/disconnect_say.c \
	src/action/disconnect_whom.c \
	src/action/flushconfig.c \
	src/action/forget.c \
	src/action/hot_keys.c \
	src/action/inquiry.h \
	src/action/look_at_key.c \
	src/action/meet.c \
	src/action/members.c src/action/members.h \
	src/action/nodes.c src/action/nodes.h \
	src/action/ping.c \
	src/action/replicate.c \
	src/action/reset.c \
	src/action/rewrite.c \
	src/action/sentinels.c src/action/sentinels.h \
	src/action/set.c \
	src/action/stop_script.c \
	src/action/to_copy.c

libruntime_a_SOURCES += \
	src/action/app_actions.c src/action/app_actions.h \
	src/action/app_inquiry.c src/action/app_inquiry.h
