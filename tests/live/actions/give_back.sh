# shellcheck shell=bash
# For tests that use the give-back dialog: the words on which they synchronise, and the result as JSON.
# shellcheck source-path=SCRIPTDIR source=dialog.sh
. "$SRC/tests/live/actions/dialog.sh"

# lost_writes FILTER: prints the result for the latest entry of --lost-writes.
lost_writes() {
	redoubt --lost-writes --format json | jq -rs ".[-1] | $1"
}

# open_give_back COUNT: opens the dialog, once it offers that many writes.
open_give_back() {
	wait_for 60 "the dialog" line_says give-back "can go back +$1 writes? on" && sheet_listens
}

# given_back COUNT [LEFT]: the dialog reports that result.
given_back() {
	wait_screen "\\b$1 writes? given back${2:+.*$2 left}"
}

# save_to_file NAME: chooses the other mode of the open dialog, and confirms.
save_to_file() {
	screen_keys Tab
	wait_screen '\[save to a file\]' && answer "$1"
}

# saved_to NAME: the dialog names the file.
saved_to() {
	wait_screen "Saved to .*redoubt-writes-$1"
}
