# The terminal toolkit: panes, themes, keys, lists and tables. The only code that uses curses.

libtui_a_SOURCES += \
	tui/graph.c tui/graph.h \
	tui/keynames.c \
	tui/keys.c tui/keys.h \
	tui/list.c tui/list.h \
	tui/pane.c tui/pane.h \
	tui/prompt.c tui/prompt.h \
	tui/screen.c tui/screen.h \
	tui/screen_cells.c \
	tui/screen_colors.c \
	tui/screen_curses.c \
	tui/screen_messages.c \
	tui/screen_private.h \
	tui/screen_state.h \
	tui/screen_terminal.c \
	tui/svg.c \
	tui/table.c tui/table.h \
	tui/theme.c tui/theme.h \
	tui/theme_files.c \
	tui/theme_private.h
nodist_libtui_a_SOURCES = tui/theme_builtin.c
libtui_a_CFLAGS = $(AM_CFLAGS) -DNCURSES_WIDECHAR=1

# All themes are compiled in, so that the program needs no file to look right.
tui/theme_builtin.c: $(dist_themes_DATA) scripts/embed
	$(AM_V_GEN)$(MKDIR_P) tui && (cd $(srcdir) && $(SHELL) scripts/embed theme_builtin $(dist_themes_DATA)) > $@.tmp && mv $@.tmp $@
CLEANFILES += tui/theme_builtin.c
# This object contains the theme directory, which changes with configure's --prefix.
tui/libtui_a-theme_files.$(OBJEXT): Makefile
