#!/bin/sh
# Unpacks Debian's Valkey into the user's cache folder, and prints the path of its server.
# It needs no root, and changes neither the machine's packages nor its apt sources.
# The libraries that Valkey needs are those of Debian's redis-server (scripts/deps.sh).
set -eu

cache=${XDG_CACHE_HOME:-$HOME/.cache}/lockchaos/valkey
server=$cache/usr/bin/valkey-server
if [ -x "$server" ]; then
	echo "$server"
	exit
fi

# shellcheck disable=SC1091 # a file of the system
release=$(. /etc/os-release && echo "${VERSION_CODENAME:-}")
# shellcheck disable=SC2016 # apt replaces these variables
mirror=$(apt-get indextargets --no-release-info --format '$(REPO_URI)' "Release: $release" 'Component: main' | head -n 1)
if [ -z "$mirror" ]; then
	echo "apt has no source for Debian $release: install Valkey, and set LOCKCHAOS_REDIS_SERVER to its path" >&2
	exit 1
fi
[ "$release" != bookworm ] || release=bookworm-backports

mkdir -p "${cache%/*}"
work=$(mktemp -d "$cache.XXXXXX")
trap 'rm -rf "$work"' EXIT
cd "$work"
mkdir -p lists/partial parts
echo "deb [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] $mirror $release main" >sources.list
private_apt() {
	apt-get -q -o Dir::Etc::SourceList="$work/sources.list" -o Dir::Etc::SourceParts="$work/parts" \
		-o Dir::State::Lists="$work/lists" -o Dir::Cache="$work" "$@" >&2
}
private_apt update
private_apt download valkey-server valkey-tools
for package in ./*.deb; do
	dpkg-deb --extract "$package" unpacked
done
unpacked/usr/bin/valkey-server --version >&2
mv -T unpacked "$cache"
echo "$server"
