#!/bin/sh
# Usage: on-this-machine.sh COMMAND...
#
# Runs each command of ./chaos on real servers. If this machine cannot run them, it says so and uses the simulation.
set -eu

world=
if ! ./chaos doctor >/dev/null 2>&1; then
	echo "This machine cannot run Redis yet, so the servers below are a simulation. ./chaos doctor says what is missing."
	world="--on sim"
fi
status=0
for command; do
	echo "./chaos $command${world:+ $world}"
	# shellcheck disable=SC2086 # a list of words
	./chaos "$command" $world || status=$?
	[ "$status" -lt 64 ] || break # an error or Ctrl-C, and not a result
done
exit "$status"
