# shellcheck shell=bash
# The stage runner of .ci/run and .ci/full. Stages start in the order in which they are named, two at a time. The log
# of a stage is printed in one piece when it ends. A stage that fails does not keep the later ones from running.
# The script's argument selects stages by a regular expression.

# shellcheck source=.ci/setup.sh
source .ci/setup.sh

only=${1:-.}
lanes=2
patience=2400 # seconds; if no stage ends for so long, the oldest is killed
names=() running=() summary=() passed=0 failed=0 selected=0
tree_before=$(git status --porcelain)
mkdir "$scratch/logs"
mkfifo "$scratch/ended"
exec {ended}<>"$scratch/ended"

stop_stages() { for group in "${running[@]}"; do kill -- "-$group" 2>/dev/null || true; done; }
trap 'stop_stages; rm -rf "$scratch"' EXIT

# stage NAME COMMAND...: starts a stage if it is selected.
stage() {
	[[ $1 =~ $only ]] || return 0
	selected=$((selected + 1))
	start "$@"
}

# start NAME COMMAND...: waits for a free lane, and starts the command in a shell that stops at the first error.
start() {
	while [ "${#running[@]}" -ge "$lanes" ]; do collect; done
	local id=${#names[@]}
	names+=("$1")
	printf '%4d s: started "%s"\n' "$SECONDS" "$1"
	shift
	set -m # gives the stage a process group; without it, its programs would also ignore SIGINT
	(
		set +e
		LC_NUMERIC=C TIMEFORMAT='%0R %0U %0S'
		time { (
			set -e
			"$@"
		) >"$scratch/logs/$id" 2>&1 {ended}>&-; }
		echo "$id $?" >&"$ended"
	) </dev/null 2>"$scratch/logs/$id.time" &
	running[id]=$!
	set +m
}

# collect: waits until a stage ends, and reports it.
collect() {
	local id status wall user system result=passed oldest=("${!running[@]}")
	if read -r -t "$patience" -u "$ended" id status; then
		read -r wall user system < <(tail -n 1 "$scratch/logs/$id.time")
	else
		id=${oldest[0]} status=124 wall=$patience user=0 system=0
		kill -KILL -- "-${running[id]}" || true
		echo "killed: no stage has ended for $patience s" >>"$scratch/logs/$id"
	fi
	wait "${running[id]}" 2>/dev/null || true
	unset 'running[id]'
	if [ "$status" -eq 0 ]; then
		passed=$((passed + 1))
	else
		failed=$((failed + 1)) result=FAILED
	fi
	printf '\n=== %s\n' "${names[id]}"
	cat "$scratch/logs/$id"
	printf -- '--- %s: %s with exit code %d after %d s, %d s of CPU\n\n' "${names[id]}" "$result" "$status" "$wall" \
		$((user + system))
	summary[id]=$(printf '%-6s %6d %6d  %s' "$result" "$wall" $((user + system)) "${names[id]}")
}

await_stages() { while [ "${#running[@]}" -gt 0 ]; do collect; done; }

# prepare: what every stage may rely on.
prepare() {
	start "build" build
	start "packages" packages
	await_stages
}

untouched() {
	local now
	now=$(git status --porcelain)
	if [ "$now" != "$tree_before" ]; then
		printf 'the stages have changed the tree:\n%s\n' "$now"
		return 1
	fi
}

# finish: prints the times, and the counts as the last line. It fails if a stage did.
finish() {
	await_stages
	if [ "$selected" -eq 0 ]; then
		echo "no stage matches \"$only\"; $0 lists them at its end" >&2
		exit 2
	fi
	start "tree untouched" untouched
	await_stages
	printf '%-6s %6s %6s  %s\n' result 'wall s' 'CPU s' stage
	printf '%s\n' "${summary[@]}"
	awk -v wall="$SECONDS" '{ cpu += $3 } END { printf "%-6s %6d %6d\n", "total", wall, cpu }' \
		< <(printf '%s\n' "${summary[@]}")
	printf '%d passed, %d failed\n' "$passed" "$failed"
	[ "$failed" -eq 0 ]
}
