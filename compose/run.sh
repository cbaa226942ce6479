#!/usr/bin/env bash
# Runs a suite or scenarios in the containers of compose.yaml, and then removes the
# containers, also after an error or Ctrl-C. The image and the results stay. The
# arguments, the output and the exit code are those of chaos run. After an error,
# the last lines of each container follow.
#   compose/run.sh quick
#   compose/run.sh 'redlock/*' --guard none
#   compose/run.sh hammer --for 1m     (the arguments of chaos hammer)
#   compose/run.sh versus --ttl 10s    (the arguments of chaos versus)
# It also runs each command that chaos proposes: run, replay, report, compare, check and shrink.
# They can read and write only below results/runs, so -o FILE writes results/runs/FILE.
set -euo pipefail

here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
job='' runner='' stopping=''

case ${1:-} in -h | --help)
	sed -n '2,/^set/s/^# \{0,1\}//p' "$0"
	exit
	;;
esac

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
command=run alone=()
case ${1:-} in
hammer | versus)
	command=$1
	set -- --on remote "${@:2}" # without any argument, CHAOS_RUN would be the default suite
	;;
run) shift ;;
replay)
	command=$1
	export CHAOS_SERVERS='--cluster /etc/lockchaos/cluster.yaml --token-file /run/lockchaos/token'
	shift
	;;
report | compare | check | shrink)
	command=$1 alone=(--no-deps) words=() last=''
	export CHAOS_SERVERS=''
	for word in "${@:2}"; do
		case "$last $word" in
		'-o results/runs/'* | '--output results/runs/'*) ;;
		'-o '* | '--output '*) word=results/runs/${word##*/} ;;
		esac
		words+=("$word")
		last=$word
	done
	set -- ${words[@]+"${words[@]}"}
	;;
esac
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
