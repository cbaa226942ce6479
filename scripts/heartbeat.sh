#!/bin/sh
# Usage: heartbeat.sh LABEL COMMAND...
#
# Runs a command that can be silent for minutes, and prints the label every 20 s.
set -eu
label=$1
shift
began=$(date +%s)
{
	next=20
	while sleep 1 && kill -0 $$ 2>/dev/null; do
		passed=$(($(date +%s) - began))
		if [ "$passed" -ge "$next" ]; then
			echo "... $label ($passed s)" >&2
			next=$((next + 20))
		fi
	done
} >/dev/null &
exec "$@"
