#!/bin/sh
# Usage: not-run.sh [LIST]
#
# Prints one line for each group of tests that did not run, with the command that runs it. LIST has the notes of
# "make test". Without it, the groups are those outside CI: the targets of the Makefile that follow a comment with ##.
set -eu

if [ $# -eq 1 ]; then
	sort -u "$1" | cut -f 3 | sort | uniq -c | sort -rn | sed 's/^ *\([0-9]*\) \(.*\): \(.*\)/not run: tests that \2 (\1): \3/'
	echo "not run: the race detector, fuzzing, and the manifests of Kubernetes: make test-all"
	exit
fi
awk -F: '
	/^## / { group = substr($0, 4) }
	/^[a-z-]+:/ && group { print "not run: " group ": make " $1; group = "" }
' "$(dirname "$0")/../Makefile"
