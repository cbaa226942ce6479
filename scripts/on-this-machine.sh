#!/bin/sh
# Usage: on-this-machine.sh COMMAND
#
# Runs a command of ./chaos on real servers. If this machine cannot run them, it says so and uses the simulation.
set -eu

if ! ./chaos doctor >/dev/null 2>&1; then
	echo "This machine cannot run Redis yet, so the servers below are a simulation. ./chaos doctor says what is missing."
	set -- "$@" --on sim
fi
echo "./chaos $*"
exec ./chaos "$@"
