#!/usr/bin/env bash
# Runs a suite or scenarios in the containers of compose.yaml, and then removes the
# containers, also after an error or Ctrl-C. The image and the results stay. The
# arguments and the exit code are those of chaos run.
#   compose/run.sh quick
#   compose/run.sh 'redlock/*' --guard none
#   compose/run.sh versus --ttl 10s    (the arguments of chaos versus)
set -euo pipefail

here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
job='' stopping=''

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
if [ "${1:-}" = versus ]; then
	export CHAOS_COMMAND=versus
	set -- --on remote "${@:2}" # without any argument, CHAOS_RUN would be the default suite
fi
[ $# -eq 0 ] || export CHAOS_RUN="${*@Q}" # Compose splits it as a shell does
COMMIT=${COMMIT:-$(git -C "$here" rev-parse --short HEAD 2>/dev/null || true)}
export COMMIT

down() {
	local code=$?
	trap '' INT TERM HUP # the commands below inherit this
	if [ -n "$job" ]; then # stops the runner, which saves its results so far
		kill -TERM "$job" 2>/dev/null || true
		wait "$job" || true
	fi
	"${compose[@]}" down --volumes --remove-orphans --timeout 10 || code=70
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

# attend runs Compose in its own process group, so that Ctrl-C reaches only this script.
attend() {
	local code=0
	set -m
	"${compose[@]}" "$@" </dev/null &
	job=$!
	set +m
	wait "$job" || code=$?
	job=''
	return "$code"
}

# A failed build ends with 70, because 1 means an unexpected result.
attend build setup || exit 70
attend up --exit-code-from chaos
