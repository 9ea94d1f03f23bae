#include "config.h"

#include "views/legend.h"

/* Themes differ, so each sign is drawn in its colour and no text names one. */
const struct legend_entry legend_entries[] = {
    {"Signs", "● ok", "* ok", STYLE_OK, "nothing is wrong; a step is done"},
    {NULL, "◐ warning", "! warning", STYLE_WARNING, "needs attention; its row has this colour"},
    {NULL, "✖ critical", "X critical", STYLE_CRITICAL, "down, or clients notice; its row too"},
    {NULL, "○ unknown", "? unknown", STYLE_UNKNOWN_STATE, "no answer, a ghost, or a step to come"},
    {NULL, "2.4 kB", NULL, STYLE_STALE, "an old value: its server does not answer"},
    {NULL, "?  -", NULL, STYLE_TEXT, "a value is unknown; there is none"},
    {NULL, "master", NULL, STYLE_MASTER_NODE, "takes the writes"},
    {NULL, "├─ └─ replica", "|- `- replica", STYLE_REPLICA_NODE, "follows the node above it"},
    {NULL, "sentinel", NULL, STYLE_SENTINEL_NODE, "watches masters and replaces them"},
    {NULL, "master!", NULL, STYLE_CRITICAL, "not the role that the others expect"},
    {NULL, "≠", "!", STYLE_WARNING, "before a value: differs from most others"},
    {NULL, "→", ">", STYLE_TEXT, "the next master or step; the row in use"},
    {NULL, "•", "o", STYLE_TEXT, "a hint, less than a warning"},
    {NULL, "5/6", NULL, STYLE_TEXT, "5 of 6 are up, or reported this event"},
    {NULL, "███▌", "####", STYLE_BAR, "bytes behind, or a share of the time"},
    {NULL, "▁▃▅█ ⣀⣤⣶⣿", ".:-=+*#", STYLE_SPARK, "a value over time, now at the right"},
    {NULL, "▲ ▼", "^ v", STYLE_DIM, "more rows; in a title: the sort order"},
    {NULL, "< >", NULL, STYLE_KEY, "more columns: press Left or Right"},
    {NULL, "+ -", NULL, STYLE_TEXT, "a closed, an open group of nodes"},
    {NULL, "…", "~", STYLE_TEXT, "cut short; Enter shows all of the row"},
    {NULL, "selected", NULL, STYLE_SELECTED, "the row that keys act on"},
    {NULL, "match", NULL, STYLE_MATCH, "what the filter found"},
    {NULL, "┌─ ─┐", "+- -+", STYLE_BORDER_FOCUS, "the pane that has the focus"},
    {NULL, "message", NULL, STYLE_NOTICE, "above the last line, for a few seconds"},

    {"Signs in line 1", "READ-ONLY RO", NULL, STYLE_BADGE, "actions are disabled"},
    {NULL, "PROBE P", NULL, STYLE_BADGE, "redoubt writes a test key to each master"},
    {NULL, "REC", NULL, STYLE_BADGE, "--record is writing a file"},
    {NULL, "FROZEN PAST", NULL, STYLE_BADGE, "the panes show an earlier moment"},
    {NULL, "REPLAY", NULL, STYLE_BADGE, "a recording: nothing is live"},
    {NULL, "STALE", NULL, STYLE_ALERT_WARNING, "no server has answered for that long"},
    {NULL, "REC STOPPED", NULL, STYLE_ALERT_CRITICAL, "the recording cannot be written"},
    {NULL, "LOG FAILS", NULL, STYLE_ALERT_CRITICAL, "the file of --log cannot be written"},

    {"Signs in the slot map", "A B C +", NULL, STYLE_OWNER_1,
     "the slots' shard; +: it has no letter"},
    {NULL, "A", NULL, STYLE_CRITICAL, "its master refuses keys or is silent"},
    {NULL, "!", NULL, STYLE_ALERT_CRITICAL, "slots without a master"},
    {NULL, "✖", "X", STYLE_CRITICAL, "their master has failed"},
    {NULL, "?", NULL, STYLE_ALERT_WARNING, "their master is suspected"},
    {NULL, "→", ">", STYLE_NOTICE, "slots are being moved"},
    {NULL, "→", ">", STYLE_WARNING, "a slot is open on one side only"},
    {NULL, "· ▁▃▅█", ". 1 to 8", STYLE_OWNER_1, "by keys or load: none, few to most"},

    {"Signs in time lines", "━━━┃", "===|", STYLE_TEXT,
     "how long a step took; replay: you are here"},
    {NULL, "┃···", "|...", STYLE_TEXT, "until the last server saw it; still running"},
    {NULL, "d o v S", NULL, STYLE_STRONG, "said down, agreed, voted, saw the switch"},
    {NULL, "· • ◐ ✖", ". o ! X", STYLE_TEXT, "events, from minor to critical"},
    {NULL, "F", NULL, STYLE_STRONG, "a failover"},
    {NULL, "─", "-", STYLE_DIM, "not yet played; a skipped step"},
};
const size_t legend_entry_count = sizeof(legend_entries) / sizeof(legend_entries[0]);
