#!/bin/sh
# Plays docker and docker-compose for the tests of run.sh, and lists its calls in $TMPDIR/calls.
#   COMPOSE  v1 or v2
#   CODE     the exit code of the runner
#   ENDLESS  if set, the runner runs until it is stopped
#   FAILS    the call that fails, such as "compose up"
case "$COMPOSE ${0##*/} $1" in
'v1 docker compose' | 'v2 docker-compose '*) exit 1 ;;
'v2 docker compose') shift ;;
'v1 docker-compose '*) ;;
*) call=$1 ;;
esac
if [ -z "$call" ]; then
	[ "$1" != version ] || exit 0
	shift 2 # the file
	call="compose $1"
fi
shift
echo "$call $*" >>"$TMPDIR/calls"
if [ "$call" = "$FAILS" ]; then
	echo "$call failed" >&2
	exit 1
fi

case "$call $*" in
'compose build setup' | 'compose up --detach '* | 'compose down '*)
	echo progress
	echo progress >&2
	;;
'compose ps --all --quiet chaos') echo 4711 ;;
'compose logs '*) echo 'lock1 | reserved' ;;
'logs --follow 4711')
	[ -z "$ENDLESS" ] || mkfifo "$TMPDIR/stop"
	echo "servers: ${CHAOS_SERVERS-default}" >>"$TMPDIR/calls"
	eval "echo runner: $CHAOS_COMMAND $CHAOS_RUN"
	[ -z "$ENDLESS" ] || cat "$TMPDIR/stop"
	;;
'stop 4711') echo 'runner: saved' >"$TMPDIR/stop" ;;
'wait 4711') echo "${CODE:-0}" ;;
*)
	echo "unknown call: $call $*" >&2
	exit 1
	;;
esac
