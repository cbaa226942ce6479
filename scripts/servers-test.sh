#!/bin/sh
# Usage: servers-test.sh SUITE POSTGRES SERVER...
#
# Installs each server from conda-forge into the user's cache folder, and tests lockchaos on it. POSTGRES
# and each SERVER are packages with a version, such as valkey-server=9.1. All steps run, even after a
# failure. The last lines name the steps that failed.
set -eu
cd "$(dirname "$0")/.."

suite=$1 postgres=$2
shift 2
cache=$HOME/.cache
# For root, PostgreSQL runs as another user, who cannot enter the home folder.
[ "$(id -u)" -ne 0 ] || cache=/var/cache
cache=${XDG_CACHE_HOME:-$cache}/lockchaos/servers
export CGO_ENABLED=0 LOCKCHAOS_TEST_TIER=servers,ci,long

# programs installs a package unless it is in the cache, and prints the folder of its programs.
programs() {
	prefix=$cache/${1%=*}-${1#*=}
	if [ ! -e "$prefix/installed" ]; then
		command -v micromamba >/dev/null || {
			echo "cannot install $1: micromamba is missing. Install it (https://mamba.readthedocs.io), and try again." >&2
			echo "To test a server that you already have: LOCKCHAOS_REDIS_SERVER=/path/to/server ./chaos run" >&2
			exit 1
		}
		rm -rf "$prefix" # an installation may have been interrupted
		micromamba create --quiet --yes --prefix "$prefix" --override-channels --channel conda-forge "$1" >&2 || exit
		touch "$prefix/installed"
	fi
	echo "$prefix/bin"
}

failed=
# step runs a command, and notes its failure.
step() {
	echo "== $server: $*"
	"$@" || failed="$failed
FAILED on $server: $*"
}

# goTest ignores the test cache, which does not notice another server.
goTest() { "${GO:-go}" test -count=1 -timeout 20m "$@"; }

LOCKCHAOS_POSTGRES_BIN=$(programs "$postgres")
export LOCKCHAOS_POSTGRES_BIN
for server; do
	LOCKCHAOS_REDIS_SERVER=$(programs "$server")/${server%=*}
	export LOCKCHAOS_REDIS_SERVER
	step goTest ./internal/protocol/rediscmd
	step goTest ./internal/engine/remedy -parallel 6
	step goTest ./internal/cluster/sim/node -run '^TestLockCommands$'
	step goTest ./internal/cluster/local -run '^Test(ChosenClockMethodWorks|CutPower(KeepsConfirmedWrites|WithoutEffect)?|CutWithinACommand)$'
	step goTest ./internal/commands/app/tap ./internal/cluster/witness
	step goTest ./internal/commands/app -run '^Test(Recognition|Watch.*|LargeKeysAreNotRead|LocksAreSeen)$'
	step ./chaos run 'single/*clock*' 'redlock/*clock*' single/evict single/postgres-crash
	step ./chaos run "$suite"
done
if [ -n "$failed" ]; then
	echo "$failed" >&2
	exit 1
fi
echo "passed on $*, with $postgres"
