#!/bin/sh
# Usage: test-noted.sh LIST COVERED COMMAND...
#
# Runs the tests that "make test" has noted in LIST, with a COMMAND such as go test. COVERED has the folders that
# another target tests whole, one in each line.
set -eu
list=$1
export COVERED="$2"
shift 2

[ -s "$list" ] || { echo "$list lists no tests: run make test first" >&2 && exit 1; }
noted() { awk -F '\t' -v field="$1" '!index("\n" ENVIRON["COVERED"] "\n", "\n" $1 "\n") { print $field }' "$list" | sort -u; }
set -- "$@" -run "^($(noted 2 | paste -s -d '|' -))\$"
noted 1 | tr '\n' '\0' | xargs -0 "$@"
