#!/usr/bin/env bash
# Usage, as root: fresh-test.sh SUITE...
#
# Runs the two commands of the README on the last commit, in a minimal Debian of each SUITE, such as trixie. It has only
# Go, git and make. A user without sudo goes first, and then one with sudo. No service may be enabled afterwards.
#
# Both users get the modules of this machine, and share one cache of builds. CACHE=DIR keeps that cache between calls.
set -euo pipefail
cd "$(dirname "$0")/.."

[ "$(id -u)" -eq 0 ] || { echo "fresh-test.sh: debootstrap needs root: sudo make fresh-test" >&2 && exit 1; }
# The mounts and processes of these namespaces end with the script.
[ $$ -eq 1 ] || exec unshare --mount --pid --fork --kill-child --mount-proc "scripts/${0##*/}" "$@"

work=$(mktemp -d)
trap 'rm -rf --one-file-system "$work"' EXIT
cache=${CACHE:-$work/cache}
go mod download

# share makes a folder of this machine visible in the new one.
share() { mkdir -p "$root$2" && mount --bind -o "$3" "$1" "$root$2"; }

bootstrap() {
	mkdir -p "$root" "$cache"
	mount -t tmpfs -o mode=755 tmpfs "$root"
	/usr/sbin/debootstrap --variant=minbase --include=git,make,sudo,ca-certificates "$suite" "$root" >"$work/log" || { tail "$work/log" && false; }
	mount -t proc proc "$root/proc"
	mount --rbind /dev "$root/dev"
	mount -t tmpfs tmpfs "$root/dev/shm" # files there are named by process ids, which repeat in this namespace
	cp /etc/hosts "$root/etc/hosts"
	chroot "$root" useradd --create-home --uid 1000 user
	chown 1000 "$cache"
	share "$(go env GOROOT)" /usr/local/go ro
	share "$(go env GOMODCACHE)/cache/download" /modules ro
	share "$cache" /cache rw
	git clone --quiet . "$root/home/user/lockchaos"
	chown -R 1000:1000 "$root/home/user"
}

# services lists the units and init scripts that a boot would start, and the clusters of PostgreSQL.
services() { (cd "$root" && find etc -path 'etc/systemd/*' -type l -o -path 'etc/rc?.d/S*' -o -name postgresql.conf | sort); }

# try runs a target as the user. Its output must have a text.
try() {
	local target=$1 text=$2 began=$SECONDS
	echo "== $suite, $who: make $target"
	chroot --userspec=user:user "$root" env -i -C /home/user/lockchaos HOME=/home/user PATH=/usr/local/go/bin:/usr/bin:/bin \
		GOPROXY=file:///modules GOCACHE=/cache make "$target" </dev/null 2>&1 | tee "$work/log"
	grep -q "$text" "$work/log" || fail "make $target does not say: $text"
	echo "== passed in $((SECONDS - began)) s"
}

fail() { echo "fresh-test.sh: $suite, $who: $1" >&2 && exit 1; }

for suite; do
	root=$work/$suite
	bootstrap
	before=$(services)

	who="without sudo"
	try chaos "simulation"
	try test "not run: .* redis-server"

	who="with sudo"
	echo "user ALL=(ALL) NOPASSWD: ALL" >"$root/etc/sudoers.d/user"
	try chaos "Real servers"
	try test "not run: .*make test-all"
	! grep "not run: .*make deps" "$work/log" || fail "a test of the main job was skipped"
	diff <(echo "$before") <(services) || fail "the set-up has enabled a service"
	sleep 2 # the last heartbeat ends within a second
	! grep "^$root" <(readlink /proc/[0-9]*/root) || fail "a process is still running"
	umount --recursive --lazy "$root"
done
echo "passed on $*"
