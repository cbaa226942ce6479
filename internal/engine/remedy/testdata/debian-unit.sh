#!/bin/sh
# Usage, as root: debian-unit.sh SECONDS LINE...
# Adds the lines to Debian's redis-server.service. A restart and a crash must then each take at least SECONDS, and end
# with a server that answers. A private systemd runs the unit, in namespaces that share no service, port or data.
set -eu
if [ $$ -ne 1 ]; then
	cgroup=$(findmnt --noheadings --first-only --types cgroup2 --output TARGET)/lockchaos-unit-$$
	mkdir "$cgroup"
	trap 'find "$cgroup" -depth -type d -delete' EXIT
	sh -c 'echo $$ >"$0/cgroup.procs" && exec unshare --cgroup --mount --net --pid --fork --mount-proc sh "$@"' "$cgroup" "$0" "$@"
	exit
fi
seconds=$1
shift

for dir in /run /var/tmp; do mount -t tmpfs -o mode=755 tmpfs "$dir"; done
for dir in /var/lib/redis /var/log/redis; do mount -t tmpfs -o "uid=$(id -u redis)" tmpfs "$dir"; done
mount -t cgroup2 cgroup2 /sys/fs/cgroup
ip link set lo up
export HOME=/run XDG_RUNTIME_DIR=/run SYSTEMD_UNIT_PATH=/run/units
mkdir -p /run/systemd/system /run/units/redis-server.service.d
cp /lib/systemd/system/redis-server.service /run/units
for target in default basic shutdown; do printf '[Unit]\nDefaultDependencies=no\n' >"/run/units/$target.target"; done
/lib/systemd/systemd --user &

# await COMMAND... gives up after a minute.
await() {
	for _ in $(seq 600); do
		if "$@" >/dev/null 2>&1; then return; fi
		sleep 0.1
	done
	systemctl --user status redis-server
	exit 1
}
is_replaced() { redis-cli INFO server | grep process_id | grep -vw "$before"; }
crash() { kill -KILL "$before"; }

is_delayed() {
	before=$(systemctl --user show --value --property MainPID redis-server) began=$(date +%s)
	"$@"
	await is_replaced
	[ $(($(date +%s) - began)) -ge "$seconds" ] || { echo "$*: the server was back too early" && exit 1; }
}

await systemctl --user daemon-reload
chmod a+w /run/systemd/notify # the server is not the user of this systemd
systemctl --user start redis-server
printf '%s\n' "$@" >/run/units/redis-server.service.d/override.conf
systemctl --user daemon-reload
is_delayed systemctl --user restart redis-server
is_delayed crash
