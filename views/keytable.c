#include "config.h"

#include "tui/keys.h"
#include "views/keymap.h"

#define CTRL(letter) (KEYC_CTRL | (uint32_t)(letter))
#define BOTH         KEYS_ALWAYS

const struct key_binding key_bindings[] = {
    {{'f'}, CMD_FAILOVER, "failover", "failover", "failover or switchover", "Actions", BOTH},
    {{'c'}, CMD_CKQUORUM, "ckquorum", "ckquorum", "check the failover quorum", "Actions", BOTH},
    {{'a'}, CMD_ACTIONS, "actions", "actions", "action menu for the selection", "Actions", BOTH},
    {{'A'}, CMD_ACK, "ack", NULL, "acknowledge alerts for 1 hour", "Actions", KEYS_LIVE},
    {{0}, CMD_ROLL, "roll", NULL, "rolling restart or upgrade", "Actions", BOTH},

    {{':'}, CMD_LINE, "line", "commands", "search and run commands", "General", BOTH},
    {{'?', KEYC_F1}, CMD_HELP, "help", "help", "keys, legend and commands", "General", BOTH},
    {{'y'}, CMD_COPY, "copy", "copy", "copy to the clipboard", "General", BOTH},
    {{'w'}, CMD_WRITE, "write", NULL, "write an incident report", "General", BOTH},
    {{'p'}, CMD_PICTURE, "picture", NULL, "save a screenshot (SVG)", "General", BOTH},
    {{'t'}, CMD_THEME, "theme", NULL, "choose a theme", "General", BOTH},
    {{CTRL('l')}, CMD_REDRAW, "redraw", NULL, "redraw the screen", "General", BOTH},
    {{CTRL('z')}, CMD_SUSPEND, "suspend", NULL, "suspend to the shell", "General", BOTH},
    {{'q', CTRL('c')}, CMD_QUIT, "quit", "quit", "quit", "General", BOTH},

    {{KEYC_SPACE}, CMD_PLAY, "play", "play", "play or pause", "Time travel", KEYS_REPLAY},
    {{'<'}, CMD_REWIND, "rewind", "rewind", "go back 10 s", "Time travel", BOTH},
    {{'>'}, CMD_FORWARD, "forward", "10 s", "go forward 10 s", "Time travel", KEYS_REPLAY},
    {{'N'}, CMD_PREV_EVENT, "previous", NULL, "previous event", "Time travel", KEYS_REPLAY},
    {{'n'}, CMD_NEXT_EVENT, "next", "event", "next event", "Time travel", KEYS_REPLAY},
    {{'{'}, CMD_PREV_CRITICAL, "previous-critical", NULL, "previous critical event", "Time travel", BOTH},
    {{'}'}, CMD_NEXT_CRITICAL, "next-critical", "critical",
     "next critical event", "Time travel", KEYS_REPLAY},
    {{'+', '='}, CMD_PLAY_FASTER, "play-faster", "speed",
     "play faster, up to 64x", "Time travel", KEYS_REPLAY},
    {{'-'}, CMD_PLAY_SLOWER, "play-slower", NULL, "play slower, down to 1/4", "Time travel", KEYS_REPLAY},
    {{'^'}, CMD_BEGIN, "begin", NULL, "start of the recording", "Time travel", KEYS_REPLAY},
    {{'$'}, CMD_END, "end", NULL, "end of the recording, or now", "Time travel", KEYS_REPLAY},

    {{'/'}, CMD_FILTER, "filter", "filter", "filter rows; !TEXT inverts", "View", BOTH},
    {{'s'}, CMD_SORT_NEXT, "sort", "sort", "sort by the next column", "View", BOTH},
    {{'S'}, CMD_SORT_REVERSE, "sort-reverse", NULL, "reverse the sort order", "View", BOTH},
    {{'b'}, CMD_BY, "by", "by", "grouping; slot mode; map/tree", "View", BOTH},
    {{'e'}, CMD_ALL_EVENTS, "all-events", NULL, "show or hide minor events", "View", BOTH},
    {{KEYC_SPACE}, CMD_FREEZE, "freeze", "freeze", "freeze or unfreeze the screen", "View", KEYS_LIVE},
    {{'+'}, CMD_FASTER, "faster", NULL, "poll more often", "View", KEYS_LIVE},
    {{'-'}, CMD_SLOWER, "slower", NULL, "poll less often", "View", KEYS_LIVE},
    {{'r'}, CMD_REFRESH, "refresh", NULL, "poll every node now", "View", BOTH},

    {{'1'}, CMD_SCREEN_1, "dashboard", NULL, "dashboard: overview", "Screens", BOTH},
    {{'2'}, CMD_SCREEN_2, "topology", NULL, "topology: hosts and network", "Screens", BOTH},
    {{'3'}, CMD_SCREEN_3, "replication", NULL, "replication: lag and backlog", "Screens", BOTH},
    {{'4'}, CMD_SCREEN_4, "slots", NULL, "slots: the cluster's slot map", "Screens", BOTH},
    {{'5'}, CMD_SCREEN_5, "events", NULL, "events: the live log", "Screens", BOTH},
    {{'6'}, CMD_SCREEN_6, "agreement", NULL, "quorum and failover readiness", "Screens", BOTH},
    {{'7'}, CMD_SCREEN_7, "nodes", NULL, "nodes: table of all servers", "Screens", BOTH},
    {{'8'}, CMD_SCREEN_8, "doctor", NULL, "doctor: risks and advice", "Screens", BOTH},
    {{'9'}, CMD_SCREEN_9, "failovers", NULL, "failover history and timelines", "Screens", BOTH},
    {{'0'}, CMD_SCREEN_0, "fleet", NULL, "fleet: all deployments", "Screens", BOTH},
    {{'L'}, CMD_SCREEN_LOAD, "load", NULL, "load: slow log and clients", "Screens", BOTH},
    {{'!'}, CMD_PROBLEMS, "problems", "problems", "incident and recovery plan", "Screens", BOTH},
    {{'['}, CMD_PREV_DEPLOYMENT, "previous-deployment", NULL, "previous deployment", "Screens", BOTH},
    {{']'}, CMD_NEXT_DEPLOYMENT, "next-deployment", "deployment", "next deployment", "Screens", BOTH},

    {{KEYC_ENTER}, CMD_ENTER, "open", "details", "open the selected row", "Navigation", BOTH},
    {{KEYC_ESC}, CMD_BACK, "back", "back", "back; clear filter", "Navigation", BOTH},
    {{KEYC_TAB}, CMD_NEXT_PANE, "next-pane", "pane", "next pane", "Navigation", BOTH},
    {{KEYC_SHIFT_TAB}, CMD_PREV_PANE, "previous-pane", NULL, "previous pane", "Navigation", BOTH},
    {{'z'}, CMD_ZOOM, "zoom", "zoom", "zoom the pane", "Navigation", BOTH},
    {{KEYC_UP, 'k'}, CMD_UP, "up", NULL, "move up", "Navigation", BOTH},
    {{KEYC_DOWN, 'j'}, CMD_DOWN, "down", NULL, "move down", "Navigation", BOTH},
    {{KEYC_LEFT, 'h'}, CMD_LEFT, "left", NULL, "move left", "Navigation", BOTH},
    {{KEYC_RIGHT, 'l'}, CMD_RIGHT, "right", NULL, "move right", "Navigation", BOTH},
    {{KEYC_PAGE_UP, CTRL('b')}, CMD_PAGE_UP, "page-up", NULL, "one page up", "Navigation", BOTH},
    {{KEYC_PAGE_DOWN, CTRL('f')}, CMD_PAGE_DOWN, "page-down", NULL, "one page down", "Navigation", BOTH},
    {{CTRL('u')}, CMD_HALF_UP, "half-up", NULL, "half a page up", "Navigation", BOTH},
    {{CTRL('d')}, CMD_HALF_DOWN, "half-down", NULL, "half a page down", "Navigation", BOTH},
    {{'g', KEYC_HOME}, CMD_TOP, "top", NULL, "first row", "Navigation", BOTH},
    {{'G', KEYC_END}, CMD_BOTTOM, "bottom", NULL, "last row; follow log", "Navigation", BOTH},
};
const size_t key_binding_count = sizeof(key_bindings) / sizeof(key_bindings[0]);
