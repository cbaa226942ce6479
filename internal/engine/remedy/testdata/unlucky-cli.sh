#!/bin/sh
# Stands for redis-cli, and lets MISHAP strike at the step with the number AT. A step is a command that is no plain
# question. Each step adds a line to the file STEPS. The script under test is the process SCRIPT.
case " $* " in
*" INFO "* | *" CONFIG GET "* | *" SENTINEL MASTER "* | *" GET-MASTER"* | *" REPLICAS "* | *" SENTINELS "*) step=0 ;;
*" ACL "* | *" CLIENT LIST "* | *" SLAVEOF ") step=0 ;;
*) echo "$*" >>"$STEPS" && step=$(wc -l <"$STEPS") ;;
esac
if [ "$MISHAP" = network ] && [ "$(wc -l <"$STEPS")" -ge "$AT" ]; then
	echo "Could not connect" >&2
	exit 1
fi
[ "$step" -eq "$AT" ] || exec "$CLI" "$@"
if [ "$MISHAP" = refusal ]; then
	echo "NOPERM this user has no permissions" >&2
	exit 1
fi
"$CLI" "$@"
case $MISHAP in
lost-reply) exit 1 ;;
INT | KILL) kill -s "$MISHAP" -- "-$SCRIPT" ;;
*) sh -c "$MISHAP" >/dev/null ;;
esac
