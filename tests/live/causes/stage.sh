#!/bin/bash
# stage.sh [CAUSE...]: stages causes of slowness under real applications, and measures how soon line 2 names each one, with its
# client. causes.sh lists them; all together take six minutes and both CPUs of a quiet machine.
#
#   SERVER=PROGRAM   another server than redis-server, from version 7.0 on
#   FRAMES=FOLDER    gets the screen of that moment (NN-first.txt), the screen Load (NN-load.txt) and truth.txt. The numbers
#                    are shuffled, so that a reader can be asked what each frame tells
#
# shellcheck disable=SC2317
# shellcheck source-path=SCRIPTDIR source=sets.sh
. "$(dirname "$0")/sets.sh"
# shellcheck source-path=SCRIPTDIR source=causes.sh
. "$CAUSES/causes.sh"

LIMIT_MS=15000
GIVE_UP_MS=25000
FRAMES=${FRAMES:-$(mktemp -d "${TMPDIR:-/tmp}/redoubt-frames-XXXXXX")}
DEPLOYED=

# step before|during|after CAUSE
step() {
	! declare -F "$1_$2" >/dev/null || "$1_$2"
}

# Sets FRAME and LINE.
look() {
	FRAME=$(screen_text)
	LINE=${FRAME#*$'\n'}
	LINE=${LINE%%$'\n'*}
}

is_well() {
	look
	[[ $LINE == " ● OK "* ]]
}

prepare() {
	if [ "$DEPLOYED" != "${DEPLOYMENT[$1]}" ]; then
		stop_deployment
		DEPLOYED=${DEPLOYMENT[$1]}
		"deploy_$DEPLOYED"
	fi
	step before "$1"
	printf '%s\n' "slowlog reset" "commandlog reset large-reply" "config resetstat" | at_master
	screen_redoubt 80x24 "$TARGET"
	wait_for 15 "line 2 says OK before $1" is_well || echo "# $LINE"
	# A master is judged by two spans at least, so redoubt gets a calm one first.
	pause 2
}

# watch_line CAUSE SINCE_MS: succeeds once line 2 names the cause; without one to name, if it has stayed OK. Sets TOOK_MS.
watch_line() {
	while look; TOOK_MS=$(($(now_ms) - $2)); do
		echo "$LINE" >>"$WORK/lines"
		if [ "${SAYS[$1]}" ]; then
			[[ $LINE =~ ${SAYS[$1]} ]] && return $((TOOK_MS > LIMIT_MS))
			[ "$TOOK_MS" -lt "$GIVE_UP_MS" ] || return 1
		else
			[[ $LINE == " ● OK "* ]] || return 1
			[ "$TOOK_MS" -lt "$LIMIT_MS" ] || return 0
		fi
		pause 0.25
	done
}

load_is_filled() {
	screen_has '^┌ Load' && screen_lacks 'being queried'
}

# save_frames CAUSE NUMBER
save_frames() {
	echo "$FRAME" >"$FRAMES/$2-first.txt"
	screen_keys L
	wait_for 2 "the screen Load" load_is_filled >/dev/null || :
	screen_text >"$FRAMES/$2-load.txt"
	echo "$2 $1: ${TRUTH[$1]}" >>"$FRAMES/truth.txt"
}

# stage CAUSE NUMBER
stage() {
	local begun_ms verdict=pass
	prepare "$1"
	: >"$WORK/lines"
	begun_ms=$(now_ms)
	step during "$1"
	watch_line "$1" "$begun_ms" || verdict=fail
	"$verdict" "$(printf '%-15s |%3d.%d s |%-80s| %s' "$1" $((TOOK_MS / 1000)) $((TOOK_MS % 1000 / 100)) "$LINE" \
		"$(felt "$begun_ms" $((begun_ms + TOOK_MS)))")"
	[ "$verdict" = pass ] || sed 's/[0-9.]\+/N/g' "$WORK/lines" | uniq | sed 's/^/#    line 2 was:/'
	[ -z "${STAND_IN[$1]}" ] || echo "#    not the real thing: ${STAND_IN[$1]}"
	save_frames "$1" "$2"
	screen_stop
	stop_helpers
	step after "$1"
	# A Celery worker ends at the first BUSY.
	all_live >"$WORK/ended" || sed -n 's/ ended: .*/ ended, and was started again/p' "$WORK/ended" | sed 's/^/#    /'
}

[ $# -gt 0 ] || set -- "${ALL[@]}"
for name; do
	[ "${DEPLOYMENT[$name]:-}" ] || bail "$name is a cause" "these are: ${ALL[*]}"
done
mkdir -p "$FRAMES" && : >"$FRAMES/truth.txt" || exit
echo "# $("$REDIS_SERVER" --version | cut -d' ' -f1-3): cause | named after | line 2 | what the writing applications felt"
for number in $(seq -w 1 $# | shuf); do
	stage "$1" "$number"
	shift
done
sort -o "$FRAMES/truth.txt" "$FRAMES/truth.txt"
echo "# $SECONDS s; the frames are in $FRAMES"
finish
