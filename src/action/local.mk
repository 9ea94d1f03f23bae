# Actions that an operator can run from the menu or the command line, and their dialogs as data.

libstore_a_SOURCES += \
	src/action/menu_items.h \
	src/action/sheet_summary.c src/action/sheet_summary.h \
	src/action/sheet.c src/action/sheet.h

libdiagnosis_a_SOURCES += \
	src/action/action_target.c src/action/action_target.h

libprocedures_a_SOURCES += \
	src/action/action.c src/action/action.h \
	src/action/action_run.c \
	src/action/action_summary.c \
	src/action/bgsave.c \
	src/action/ckquorum.c \
	src/action/close_slot.c \
	src/action/cluster_common.c src/action/cluster_common.h \
	src/action/demote.c \
	src/action/disconnect.c \
	src/action/dry_run.c src/action/dry_run.h \
	src/action/flushconfig.c \
	src/action/forget.c \
	src/action/hot_keys.c \
	src/action/inspect_key.c \
	src/action/meet.c \
	src/action/nodes.c src/action/nodes.h \
	src/action/ping.c \
	src/action/query.h \
	src/action/replica_wait.c \
	src/action/replicate.c \
	src/action/repoint.c src/action/repoint_private.h \
	src/action/repoint_dialog.c \
	src/action/reset.c \
	src/action/rewrite.c \
	src/action/sentinels.c src/action/sentinels.h \
	src/action/set.c \
	src/action/stop_script.c \
	src/action/support.c src/action/support.h \
	src/action/suggest_commands.c \
	src/action/targeted.c src/action/targeted.h

libruntime_a_SOURCES += \
	src/action/app_actions.c src/action/app_actions.h \
	src/action/app_advice.c src/action/app_advice.h \
	src/action/app_query.c src/action/app_query.h
