# bash completion of redoubt. Made by `make docs` from the table of options.
_redoubt_deployments() {
	local config=() name i
	for ((i = 1; i < COMP_CWORD - 1; i++)); do
		[[ ${COMP_WORDS[i]} == -c || ${COMP_WORDS[i]} == --config ]] || continue
		[[ ${COMP_WORDS[i + 1]} != = ]] || ((i++))
		config=(-c "${COMP_WORDS[i + 1]}")
	done
	while IFS= read -r name; do
		printf -v name %q "$name"
		[[ $name != "$1"* ]] || COMPREPLY+=("$name")
	done < <("${COMP_WORDS[0]}" "${config[@]}" --list-deployments 2>/dev/null)
}
_redoubt() {
	local cur=${COMP_WORDS[COMP_CWORD]} prev=${COMP_WORDS[COMP_CWORD - 1]} equals='' i
	COMPREPLY=()
	# bash takes --option=value apart at the equals sign.
	if [[ $cur == = ]]; then
		cur='' equals='='
	elif [[ $prev == = ]]; then
		prev=${COMP_WORDS[COMP_CWORD - 2]} equals='='
	fi
	for ((i = 1; i < COMP_CWORD; i++)); do
		[[ ${COMP_WORDS[i]} != -- ]] || return 0
	done
	case $prev$equals in
	-c | --config | --config=)
		compopt -o filenames 2>/dev/null
		mapfile -t COMPREPLY < <(compgen -f -- "$cur")
		return 0
		;;
	--deployment | --deployment=)
		_redoubt_deployments "$cur"
		return 0
		;;
	-i | --interval | --interval=)
		return 0
		;;
	--timeout | --timeout=)
		return 0
		;;
	--host | --host=)
		return 0
		;;
	-p | --port | --port=)
		return 0
		;;
	-s | --socket | --socket=)
		compopt -o filenames 2>/dev/null
		mapfile -t COMPREPLY < <(compgen -f -- "$cur")
		return 0
		;;
	-u | --uri | --uri=)
		return 0
		;;
	-n | --db | --db=)
		return 0
		;;
	-a | --pass | --pass=)
		return 0
		;;
	--user | --user=)
		return 0
		;;
	--pass-file | --pass-file=)
		compopt -o filenames 2>/dev/null
		mapfile -t COMPREPLY < <(compgen -f -- "$cur")
		return 0
		;;
	--sentinel-user | --sentinel-user=)
		return 0
		;;
	--sentinel-pass-file | --sentinel-pass-file=)
		compopt -o filenames 2>/dev/null
		mapfile -t COMPREPLY < <(compgen -f -- "$cur")
		return 0
		;;
	--cacert | --cacert=)
		compopt -o filenames 2>/dev/null
		mapfile -t COMPREPLY < <(compgen -f -- "$cur")
		return 0
		;;
	--cacertdir | --cacertdir=)
		compopt -o filenames 2>/dev/null
		mapfile -t COMPREPLY < <(compgen -d -- "$cur")
		return 0
		;;
	--cert | --cert=)
		compopt -o filenames 2>/dev/null
		mapfile -t COMPREPLY < <(compgen -f -- "$cur")
		return 0
		;;
	--key | --key=)
		compopt -o filenames 2>/dev/null
		mapfile -t COMPREPLY < <(compgen -f -- "$cur")
		return 0
		;;
	--sni | --sni=)
		return 0
		;;
	--map | --map=)
		return 0
		;;
	--nodes-file | --nodes-file=)
		compopt -o filenames 2>/dev/null
		mapfile -t COMPREPLY < <(compgen -f -- "$cur")
		return 0
		;;
	--endpoint | --endpoint=)
		return 0
		;;
	--proxy | --proxy=)
		return 0
		;;
	--rewrite-config | --rewrite-config=)
		mapfile -t COMPREPLY < <(compgen -W 'try require never' -- "$cur")
		return 0
		;;
	--failover-manager | --failover-manager=)
		return 0
		;;
	--switchover | --switchover=)
		return 0
		;;
	--to | --to=)
		return 0
		;;
	--repair | --repair=)
		return 0
		;;
	--drain | --drain=)
		return 0
		;;
	--roll=)
		mapfile -t COMPREPLY < <(compgen -W 'nodes hosts' -- "$cur")
		return 0
		;;
	--ok-to-stop | --ok-to-stop=)
		return 0
		;;
	--wait-ready | --wait-ready=)
		return 0
		;;
	--since | --since=)
		return 0
		;;
	--within | --within=)
		return 0
		;;
	--accept-replicas | --accept-replicas=)
		return 0
		;;
	--give-back | --give-back=)
		return 0
		;;
	--serve=)
		return 0
		;;
	--format | --format=)
		mapfile -t COMPREPLY < <(compgen -W 'text json svg prometheus' -- "$cur")
		return 0
		;;
	--log | --log=)
		compopt -o filenames 2>/dev/null
		mapfile -t COMPREPLY < <(compgen -f -- "$cur")
		return 0
		;;
	--record | --record=)
		compopt -o filenames 2>/dev/null
		mapfile -t COMPREPLY < <(compgen -f -- "$cur")
		return 0
		;;
	--record-max | --record-max=)
		return 0
		;;
	--until | --until=)
		return 0
		;;
	--server-logs | --server-logs=)
		compopt -o filenames 2>/dev/null
		mapfile -t COMPREPLY < <(compgen -f -- "$cur")
		return 0
		;;
	--log-command | --log-command=)
		return 0
		;;
	--replay | --replay=)
		compopt -o filenames 2>/dev/null
		mapfile -t COMPREPLY < <(compgen -f -- "$cur")
		return 0
		;;
	--at | --at=)
		return 0
		;;
	--speed | --speed=)
		return 0
		;;
	--dump | --dump=)
		return 0
		;;
	--keys | --keys=)
		return 0
		;;
	--theme | --theme=)
		compopt -o filenames 2>/dev/null
		mapfile -t COMPREPLY < <(compgen -f -W 'colourblind default gruvbox light mono nord solarized-dark' -- "$cur")
		return 0
		;;
	--demo=)
		mapfile -t COMPREPLY < <(compgen -W 'sentinel cluster all' -- "$cur")
		return 0
		;;
	--completion | --completion=)
		mapfile -t COMPREPLY < <(compgen -W 'bash zsh fish' -- "$cur")
		return 0
		;;
	esac
	if [[ $cur != -* ]]; then
		_redoubt_deployments "$cur"
		return 0
	fi
	mapfile -t COMPREPLY < <(compgen -W '-c --config --deployment --list-deployments --print-config -i --interval --low-bandwidth --timeout --host -p --port -s --socket -u --uri -n --db -a --pass --user --pass-file --askpass --no-auth-warning --sentinel-user --sentinel-pass-file --tls --cacert --cacertdir --cert --key --sni --insecure --map --nodes-file --endpoint --proxy --read-only --rewrite-config --failover-manager --probe --once --events --switchover --to --repair --drain --roll --ok-to-stop --wait-ready --since --within --accept-replicas --lost-writes --give-back --dry-run --save --yes --may-lose-writes --anyway --serve --format --log --record --record-max --no-history --keep-writes --no-keep-writes --explain --until --server-logs --log-command --replay --at --speed --dump --keys --color --theme --ascii --no-color --mouse --demo -h --help -V --version --man --completion' -- "$cur")
}
complete -F _redoubt redoubt
