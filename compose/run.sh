#!/usr/bin/env bash
# Runs a suite or scenarios in the containers of compose.yaml, and then removes the
# containers, also after an error or Ctrl-C. The image and the results stay. The
# arguments, the output and the exit code are those of chaos run. After an error,
# the last lines of each container follow.
#   compose/run.sh quick
#   compose/run.sh 'redlock/*' --guard none
#   compose/run.sh hammer --for 1m     (the arguments of chaos hammer)
#   compose/run.sh versus --ttl 10s    (the arguments of chaos versus)
# It also runs run, replay, report, compare, check, shrink and list. They can read and write only
# below results/runs, so -o FILE writes results/runs/FILE. Other commands and locks need ./chaos.
set -euo pipefail

here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
job='' runner='' stopping=''

case ${1:-} in -h | --help)
	sed -n '2,/^set/s/^# \{0,1\}//p' "$0"
	exit
	;;
esac

# refuse ends the script before it starts a container.
refuse() {
	echo "run.sh: the containers cannot run $1. Run it on this machine instead, after make build:" >&2
	echo "  ./chaos $typed" >&2
	exit 64
}

# check_locks allows the built-in locks for which cluster.yaml has servers. The image has no other language.
check_locks() {
	local lock locks
	IFS=, read -ra locks <<<"$1"
	for lock in ${locks[@]+"${locks[@]}"}; do
		case ${lock%%:*} in single | single-* | redsync-single | redislock | redlock | sentinel)
			[[ $lock == *config=* || $lock == *nodes=managed* || $lock == *[\ @]* ]] || continue
			;;
		esac
		refuse "the lock $lock. They have only the built-in locks for one Redis, Redlock and Sentinel, and none of your files"
	done
}

case ${1:-} in
'' | -* | *[/*]* | *.yaml | *.yml) set -- run "$@" ;;
*) [ ! -f "$here/../internal/engine/scenario/suites/$1.yaml" ] || set -- run "$@" ;;
esac
typed='' last=''
for word; do
	case $word in *[!a-zA-Z0-9/._:,@=-]*) word=${word@Q} ;; esac
	typed+=${typed:+ }$word
done
for word; do
	case "$last $word" in
	'--lock '* | '--locks '*) check_locks "$word" ;;
	*' --lock='* | *' --locks='*) check_locks "${word#*=}" ;;
	'--nodes managed' | *' --nodes=managed') refuse "a managed Redis" ;;
	esac
	last=$word
done

command=$1 alone=()
shift
case $command in
run) ;;
hammer | versus) set -- --on remote "$@" ;; # without any argument, CHAOS_RUN would be the default suite
replay) export CHAOS_SERVERS='--cluster /etc/lockchaos/cluster.yaml --token-file /run/lockchaos/token' ;;
report | compare | check | shrink | list)
	alone=(--no-deps) words=() last=''
	export CHAOS_SERVERS=''
	for word; do
		case "$last $word" in
		'-o results/runs/'* | '--output results/runs/'*) ;;
		'-o '* | '--output '*) word=results/runs/${word##*/} ;;
		esac
		words+=("$word")
		last=$word
	done
	set -- ${words[@]+"${words[@]}"}
	[ $# -gt 0 ] || export CHAOS_RUN=' ' # an empty one would be the default suite
	;;
*) refuse "\"$command\", which is none of their commands and suites" ;;
esac

if [[ " $* " == *' --on'[\ =]'sim '* ]]; then # the simulation needs no servers, and refuses their flags
	alone=(--no-deps)
	export CHAOS_SERVERS=''
fi

if docker compose version >/dev/null 2>&1; then
	compose=(docker compose)
elif command -v docker-compose >/dev/null; then
	compose=(docker-compose)
else
	echo "run.sh: Docker Compose is missing: apt-get install docker-compose" >&2
	exit 70
fi
compose+=(-f "$here/compose.yaml")

# The results belong to the caller, or to user 1000 if the caller is root.
if [ "$(id -u)" != 0 ]; then
	export CHAOS_UID="${CHAOS_UID:-$(id -u)}" CHAOS_GID="${CHAOS_GID:-$(id -g)}"
fi
export CHAOS_COMMAND="--via=${0@Q} $command" # chaos then proposes commands of this script
[ $# -eq 0 ] || export CHAOS_RUN="${*@Q}" # Compose splits it as a shell does
COMMIT=${COMMIT:-$(git -C "$here" rev-parse --short HEAD 2>/dev/null || true)}
export COMMIT

scratch=$(mktemp -d "${TMPDIR:-/tmp}/lockchaos.XXXXXX")
errors=$scratch/errors # is shown last, so that a closed terminal cannot prevent the clean-up
: >"$errors"
exec 3>&2 # a signal can end the script while its error output is redirected

down() {
	local code=$?
	trap '' INT TERM HUP # the commands below inherit this
	set +e
	if [ -n "$job" ]; then
		# A stopped runner saves its results so far. The job shows its last lines, and then ends.
		if [ -z "$runner" ] || ! docker stop "$runner" >/dev/null 2>>"$errors"; then
			kill -TERM "$job" 2>/dev/null
		fi
		wait "$job"
	fi
	quietly "${compose[@]}" down --volumes --remove-orphans --timeout 10 || code=70
	cat "$errors" >&3
	rm -rf "$scratch"
	exit "$code"
}

# stop ignores a second signal, because it would interrupt the removal of the containers.
stop() {
	[ -z "$stopping" ] || return 0
	stopping=yes
	exit "$1"
}
trap down EXIT
trap 'stop 130' INT
trap 'stop 143' TERM HUP

# attend runs a command in its own process group, so that Ctrl-C reaches only this script.
attend() {
	local code=0
	set -m
	"$@" </dev/null &
	job=$!
	set +m
	wait "$job" || code=$?
	job=''
	return "$code"
}

# quietly shows the output of a command only if the command fails.
quietly() {
	"$@" >"$scratch/output" 2>&1 && return 0
	cat "$scratch/output" >>"$errors"
	return 1
}

# first_line reads the first line that a command prints into a variable.
first_line() {
	attend "${@:2}" >"$scratch/output" 2>>"$errors" && read -r "$1" <"$scratch/output"
}

fail() {
	echo "run.sh: $2. The last lines of each container:" >>"$errors"
	attend "${compose[@]}" logs --no-color --tail 10 >>"$errors" 2>&1 || true
	exit "$1"
}

# Errors of Docker end with 70, because 1 means an unexpected result.
[ ! -t 2 ] || echo "run.sh: starting the containers. The first build takes minutes" >&2
quietly attend "${compose[@]}" build setup || exit 70

# The containers run detached, because an attached Compose adds its own lines, and some versions
# add those of the agents. A container of an earlier call would still have its old output.
quietly attend "${compose[@]}" up --detach --force-recreate ${alone[@]+"${alone[@]}"} chaos || fail 70 "the containers did not start"
first_line runner "${compose[@]}" ps --all --quiet chaos || fail 70 "the runner has no container"
attend docker logs --follow "$runner" || true # the runner goes on without a reader
status=''
first_line status docker wait "$runner" || fail 70 "the exit code of the runner is unknown"
case $status in
0) ;;
1 | 2 | 3 | 64 | 130) exit "$status" ;;
*) fail "$status" "the runner ended with exit code $status" ;;
esac
