#!/usr/bin/env bash
# Boots this release of Debian for arm64 in QEMU, without a network. It runs the tests of the virtual clock there, and a
# search that must find the bug of an example lock. The packages are only unpacked, so this needs no root.
set -euo pipefail
cd "$(dirname "$0")/.."

scratch=$(mktemp -d)
trap 'rm -rf "$scratch"' EXIT
system=$(realpath -m "${SYSTEM:-$scratch/system}")
kernel=${KERNEL:-linux-image-cloud-arm64}

# withState runs a program of apt on the lists for arm64, as if nothing were installed.
withState() {
	"$1" -qq -o APT::Architecture=arm64 -o APT::Architectures=arm64 -o Dir::State="$system/apt" -o Dir::State::status=/dev/null \
		-o Dir::Cache="$system/apt" -o Debug::NoLocking=1 -o APT::Sandbox::User="$(id -un)" "${@:2}"
}

archive() { (cd "$1" && find . | cpio --quiet -o -H newc -R 0:0); }

unpackSystem() {
	local root=$scratch/root
	mkdir -p "$system"/apt/{lists,archives}/partial "$root"/{usr/{bin,sbin,lib},proc,dev,tmp}
	ln -s usr/{bin,sbin,lib} "$root"
	withState apt-get update
	withState apt-get install --yes --download-only --no-install-recommends busybox coreutils dash python3 redis-server nodejs default-jdk-headless
	for package in "$system"/apt/archives/*.deb; do
		dpkg-deb --fsys-tarfile "$package" | tar -x -C "$root" --keep-directory-symlink --exclude={./usr/share/{doc,man,locale},'*.jmod'}
	done
	archive "$root" >"$scratch/root.cpio"
	mv "$scratch/root.cpio" "$system"
}

unpackKernel() {
	local package
	package=$(withState apt-cache depends "$kernel" | sed -n 's/.*Depends: \(linux-image-.*\)/\1/p')
	(cd "$scratch" && withState apt-get download "${package:-$kernel}")
	dpkg-deb --fsys-tarfile "$scratch"/linux-image-*.deb | tar -xO --wildcards './boot/vmlinuz-*' >"$scratch/kernel"
	mv "$scratch/kernel" "$system/$kernel"
}

[ -e "$system/root.cpio" ] || unpackSystem
[ -e "$system/$kernel" ] || unpackKernel

ours=$scratch/ours
mkdir -p "$ours/test"
export GOARCH=arm64 CGO_ENABLED=0 GOGC=400
"${GO:-go}" test -c -vet=off -o "$ours/test/" ./internal/sys/vclock
"${GO:-go}" build -ldflags=-s -o "$ours/test/" ./cmd/chaos
cp -r internal/sys/vclock/testdata "$ours/test"
echo "${RUN:-.}" >"$ours/test/selection"
install /dev/stdin "$ours/init" <<'END'
#!/bin/sh
export PATH=/usr/bin:/usr/lib/jvm/default-java/bin HOME=/tmp LOCKCHAOS_TEST_TIER=any
busybox mount -t proc proc /proc
busybox mount -t devtmpfs dev /dev
busybox ip link set lo up
cd /test
uname -rm
./vclock.test -test.v -test.run "$(cat selection)" -slowness 50 && echo "== the clock has passed"
./chaos explore --lock single-bare-del --on local --clock virtual --only contention,overrun
busybox poweroff -f
END
{ cat "$system/root.cpio" && archive "$ours"; } >"$scratch/initrd"

timeout --foreground 2h qemu-system-aarch64 -machine virt -cpu max,pauth-impdef=on,sve=off -m 4G -nic none -nographic -no-reboot \
	-kernel "$system/$kernel" -initrd "$scratch/initrd" -append "quiet panic=-1" </dev/null | tee "$scratch/log"

said=$(tr -s '[:space:]' ' ' <"$scratch/log")
for text in "== the clock has passed" "1. release-ignores-owner" "moved the clock forward"; do
	[[ $said == *"$text"* ]] || { echo "arm64-test.sh: the output lacks: $text" >&2 && exit 1; }
done
echo "passed on arm64"
