# Keys, prompts, dialogs and frames.

libui_a_SOURCES = \
	src/ui/ack_command.c \
	src/ui/attention.c src/ui/attention.h \
	src/ui/copy_command.c src/ui/copy_command.h \
	src/ui/crash.c src/ui/crash.h \
	src/ui/key_priority.c src/ui/key_priority.h \
	src/ui/screenshot_command.c \
	src/ui/ui.c src/ui/ui.h \
	src/ui/ui_action.c \
	src/ui/ui_cli.c src/ui/ui_cli.h \
	src/ui/ui_command.c \
	src/ui/ui_answer.c \
	src/ui/ui_members.c src/ui/ui_members.h \
	src/ui/ui_dialog.c src/ui/ui_dialog.h \
	src/ui/ui_help.c src/ui/ui_help.h \
	src/ui/ui_history.c src/ui/ui_history.h \
	src/ui/ui_life.c \
	src/ui/ui_line.c src/ui/ui_line.h \
	src/ui/ui_line_commands.c \
	src/ui/ui_line_draw.c \
	src/ui/ui_load.c src/ui/ui_load.h \
	src/ui/ui_menu.c src/ui/ui_menu.h \
	src/ui/ui_mouse.c src/ui/ui_mouse.h \
	src/ui/ui_open.c \
	src/ui/ui_offer.c src/ui/ui_offer.h \
	src/ui/ui_set.c src/ui/ui_set.h \
	src/ui/ui_words.c src/ui/ui_words.h \
	src/ui/ui_password.c src/ui/ui_password.h \
	src/ui/ui_private.h \
	src/ui/ui_replay.c src/ui/ui_replay.h \
	src/ui/ui_remedies.c src/ui/ui_remedies.h \
	src/ui/ui_screens.c \
	src/ui/ui_selection.c \
	src/ui/ui_step.c src/ui/ui_step.h \
	src/ui/ui_tabs.c src/ui/ui_tabs.h \
	src/ui/ui_target.c \
	src/ui/ui_theme.c src/ui/ui_theme.h
