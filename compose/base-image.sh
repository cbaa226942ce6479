#!/usr/bin/env bash
# Makes the base image for compose/Dockerfile on a machine that cannot pull images. The base is a
# Debian with all servers, so building the image needs no network. With --program, it also builds
# the program with the Go of this machine. It keeps a base image that is up to date.
set -euo pipefail

readonly packages=redis-server,redis-sentinel,libfaketime,postgresql
readonly label=lockchaos.recipe
# The size of the work directory in MB. It is in memory, because dpkg syncs every file to disk,
# which is slow.
readonly room=1200

here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
readonly built=compose/bin/chaos # from the root of the project
work='' job='' stopping=''
base_image=''

usage() {
	cat <<-'END'
		usage: base-image.sh [--program] [--force]
		  --program  also build the program, so that no image with Go is needed
		  --force    make the base image again, even if it exists
		Prints the variables for compose.yaml. Set them with:
		  export $(compose/base-image.sh --program)
		Needs Docker. Making the base image also needs root and debootstrap.
	END
}

say() { echo "base-image.sh: $*" >&2; }

# die exits with 64 for wrong usage, or 70 if the machine lacks something.
die() {
	local code=$1
	shift
	say "$@"
	exit "$code"
}

clean() {
	if [ -n "$job" ]; then # after a signal: kill the process group of the command
		kill -KILL -- "-$job" 2>/dev/null || true
		wait "$job" 2>/dev/null || true
		job=
	fi
	[ -n "$work" ] || return 0
	# An interrupted debootstrap leaves mounts. rm must not delete files in them.
	local at
	while read -r _ at _; do
		case $at in "$work"/*) umount -l "$at" || return 1 ;; esac
	done < <(tac /proc/self/mounts)
	umount -l "$work" 2>/dev/null || true # the tmpfs, if there is one
	rm -rf --one-file-system "$work"
	work=
}

# stop ignores a second signal, because it would interrupt the cleanup. The command timeout sends
# two.
stop() {
	[ -z "$stopping" ] || return 0
	stopping=yes
	exit "$1"
}

# attend runs a command in the background and waits for it, because bash handles signals only
# between commands or during wait.
attend() {
	set -m
	"$@" &
	job=$!
	set +m
	local code=0
	wait "$job" || code=$?
	job=
	return "$code"
}

# workdir creates the work directory. clean removes it, even after an error or a signal.
workdir() {
	work=$(mktemp -d "${TMPDIR:-/tmp}/lockchaos-image.XXXXXX")
}

# in_memory puts the work directory into memory, if enough is free.
in_memory() {
	local free
	free=$(awk '/^MemAvailable:/ {print int($2 / 1024)}' /proc/meminfo)
	[ "$free" -ge $((3 * room)) ] || return 0
	mount -t tmpfs -o "size=${room}m,mode=0755" lockchaos-image "$work" 2>/dev/null || true # otherwise it is on disk
}

# have succeeds if the image exists, was built from the recipe $2, and --force is not set.
have() {
	[ -z "$force" ] && [ "$(docker image inspect -f "{{index .Config.Labels \"$label\"}}" "$1" 2>/dev/null)" = "$2" ] &&
		say "$1 exists already, $(size "$1")"
}

# made cleans up, and reports the new image.
made() {
	clean
	say "made $1, $(size "$1"), after $SECONDS s"
}

hash() { echo "$1" | sha256sum | cut -c1-16; }

size() { docker image inspect -f '{{.Size}}' "$1" | awk '{printf "%d MB", $1 / 1e6}'; }

codename() { (. /etc/os-release && echo "${VERSION_CODENAME:-}"); }

# mirror prints the Debian mirror and suite that apt uses on this machine.
mirror() {
	# shellcheck disable=SC2016 # apt replaces these variables
	local codename uri release component origin
	codename=$(codename)
	while IFS='|' read -r uri release component origin; do
		if [ "$release" = "$codename" ] && [ "$component" = main ] && { [ "$origin" = Debian ] || [ -z "$origin" ]; }; then
			echo "$uri $release"
			return
		fi
	done < <(apt-get indextargets --format '$(REPO_URI)|$(RELEASE)|$(COMPONENT)|$(ORIGIN)' 'Created-By: Packages')
	return 1
}

# proxies passes apt's proxies to debootstrap, which uses wget.
proxies() {
	local http='' https=''
	eval "$(apt-config shell http Acquire::http::Proxy https Acquire::https::Proxy)"
	[ -z "$http" ] || export http_proxy=$http
	[ -z "$https" ] || export https_proxy=$https
}

base() {
	local tool uri suite recipe image
	for tool in apt-get debootstrap; do
		command -v "$tool" >/dev/null || die 70 "$tool is missing: use a Debian machine, and run: apt-get install debootstrap"
	done
	read -r uri suite < <(mirror) ||
		die 70 "apt has no mirror for Debian $(codename) main: see apt-get indextargets"
	image=lockchaos-base:$suite
	recipe=$(hash "$suite $(dpkg --print-architecture) $packages $(declare -f bootstrap)")
	base_image=$image
	if have "$image" "$recipe"; then
		return
	fi
	[ "$(id -u)" = 0 ] || die 70 "debootstrap needs root: run sudo $0"
	say "making $image from Debian $suite with $packages; this takes minutes"
	proxies
	workdir
	in_memory
	bootstrap "$work/root" "$suite" "$uri"
	attend import "$work/root" "$image" "$recipe" || die 70 "docker import failed"
	made "$image"
}

import() {
	tar -C "$1" --numeric-owner -c . | docker import --change "LABEL $label=$3" --change 'CMD ["bash"]' - "$2" >/dev/null
}

# bootstrap installs a Debian without documentation into a directory.
bootstrap() {
	local root=$1 suite=$2 uri=$3
	mkdir -p "$root/etc/dpkg/dpkg.cfg.d" "$root/etc/postgresql-common" "$root/usr/sbin"
	printf 'path-exclude=/usr/share/%s/*\n' doc man info locale lintian i18n/locales >"$root/etc/dpkg/dpkg.cfg.d/slim"
	# The packages must not create a database cluster or start services.
	echo 'create_main_cluster = false' >"$root/etc/postgresql-common/createcluster.conf"
	printf '#!/bin/sh\nexit 101\n' >"$root/usr/sbin/policy-rc.d"
	chmod +x "$root/usr/sbin/policy-rc.d"
	if ! attend debootstrap --variant=minbase --include="$packages" "$suite" "$root" "$uri" >"$work/log" 2>&1; then
		tail -20 "$work/log" "$root/debootstrap/debootstrap.log" >&2 || true
		die 70 "debootstrap failed, it said the above"
	fi
	# The query compiler of PostgreSQL would take a quarter of the image.
	rm -rf "$root"/usr/lib/postgresql/*/lib/bitcode "$root"/usr/lib/postgresql/*/lib/llvmjit* \
		"$root"/usr/lib/*/libLLVM-* "$root"/usr/lib/*/libz3.so.*
	rm -rf "$root"/usr/share/{doc,man,info,locale,lintian}/* "$root"/var/cache/apt/* "$root"/var/lib/apt/lists/* \
		"$root"/var/log/*.log "$root/etc/resolv.conf" "$root/etc/hostname"
}

# program builds the program with the Go of this machine.
program() {
	local commit
	command -v go >/dev/null || die 70 "--program needs go, which is not in PATH"
	commit=$(git -C "$here" rev-parse --short HEAD 2>/dev/null || true)
	(
		cd "$here/.." && CGO_ENABLED=0 GOOS=linux go build -buildvcs=false \
			-ldflags "-s -w -X lockchaos/internal/engine/results.Commit=$commit" -o "$built" ./cmd/chaos
	) || die 70 "go build failed"
	say "built $built, $(($(stat -c %s "$here/../$built") / 1000000)) MB"
}

program='' force=''
for arg; do
	case $arg in
	--program) program=yes ;;
	--force) force=yes ;;
	-h | --help) usage && exit ;;
	*) usage >&2 && die 64 "unknown option $arg" ;;
	esac
done
command -v docker >/dev/null || die 70 "docker is missing: apt-get install docker.io"
docker version >/dev/null 2>&1 || die 70 "the Docker engine does not answer: $(docker version 2>&1 | tail -1)"
trap clean EXIT
trap 'stop 130' INT
trap 'stop 143' TERM HUP
base
echo "BASE_IMAGE=$base_image"
if [ -n "$program" ]; then
	program
	echo "GO_IMAGE=$base_image" # nothing is built in it
	echo "CHAOS_PROGRAM=$built"
fi
