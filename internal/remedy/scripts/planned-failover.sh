#!/bin/sh
# Replaces the master of a Sentinel group without losing a write or a lock. Needs Redis 6.2 or later, or Valkey.
#
#   sh planned-failover.sh MASTER_NAME MASTER_HOST:PORT SENTINEL_HOST:PORT
#
#   REDISCLI_AUTH  the password of the servers
#   SENTINEL_AUTH  the password of the Sentinels
#   REDIS_CLI      the client with its options, such as "redis-cli --tls --cacert ca.pem --user admin"
#   SENTINEL_CLI   the same for the Sentinels, if it differs
#   NO_REWRITE=1   do not save roles in config files. Set it only if each server asks the Sentinels for its role at start.
#
# The old master stops taking writes before a replica starts, so writes fail for a few seconds. No setting is changed.
# If the script is killed, run it again with the same arguments. After a success, a second run replaces no master.
set -u
[ $# -eq 3 ] || { sed -n '2,/^set/s/^# \{0,1\}//p' "$0" >&2; exit 64; }
name=$1 old=$2 sentinel=$3
cli=${REDIS_CLI:-$(command -v redis-cli || echo valkey-cli)}
limit=$(command -v timeout >/dev/null && echo "timeout 10")
remains="This run has not changed the master."

fail() {
	printf 'FAILED: %s\n%s\n' "$1" "$remains" >&2
	exit 1
}
trap 'fail interrupted' INT TERM HUP

# ask ADDRESS COMMAND... prints the reply of a server, and fails on an error.
ask() (
	host=${1%:*} port=${1##*:}
	shift
	# shellcheck disable=SC2086 # both are lists of words
	reply=$($limit $cli -e --raw -h "$host" -p "$port" "$@" </dev/null) || exit
	printf '%s\n' "$reply" | tr -d '\r'
)

ask_sentinel() (
	cli=${SENTINEL_CLI:-$cli} address=$1
	shift
	unset REDISCLI_AUTH VALKEYCLI_AUTH
	[ -z "${SENTINEL_AUTH:-}" ] || export REDISCLI_AUTH="$SENTINEL_AUTH"
	ask "$address" SENTINEL "$@"
)

must() { ask "$@" >/dev/null || fail "cannot send this command to $*"; }
info() { ask "$1" INFO | sed -n "s/^$2://p"; }
setting() { ask "$1" CONFIG GET "$2" | sed -n 2p; }
save_role() { [ -n "${NO_REWRITE:-}" ] || ask "$1" CONFIG REWRITE >/dev/null; }
field() { ask_sentinel "${2:-$sentinel}" MASTER "$name" | awk -v key="$1" 'NR % 2 { found = $0 == key; next } found'; }
master_of() { ask_sentinel "$1" GET-MASTER-ADDR-BY-NAME "$name" | paste -s -d : -; }

# running REPLICAS, or SENTINELS, prints the addresses of those that are not down.
running() {
	ask_sentinel "$sentinel" "$1" "$name" | awk 'NR % 2 { key = $0; next } { value[key] = $0 }
		key == "flags" && !/s_down/ { print value["ip"] ":" value["port"] }'
}

# preferred_but_down prints a replica that is down, and whose priority beats all others. If it returned with old data,
# the Sentinels would still promote it.
preferred_but_down() {
	ask_sentinel "$sentinel" REPLICAS "$name" | awk 'NR % 2 { key = $0; next } { value[key] = $0 }
		key == "slave-priority" && $0 > 0 { print $0, (value["flags"] ~ /s_down/), value["name"] }' |
		sort -k 1,1n -k 2,2n | awk 'NR == 1 && $2 { print $3 }'
}

# within SECONDS CONDITION... waits for a condition.
within() {
	end=$(($(date +%s) + $1))
	shift
	until "$@"; do
		[ "$(date +%s)" -lt "$end" ] || return 1
		sleep 0.1
	done
}

replicas_have() {
	[ -n "$1" ] && [ -n "$replicas" ] || return 1
	for replica in $replicas; do
		[ "$(info "$replica" master_repl_offset)" -ge "$1" ] 2>/dev/null || return 1
	done
}

is_idle() { ! field flags | grep -q failover_in_progress; }
is_synced() { [ "$(info "$1" master_link_status)" = up ]; }

is_replaced() {
	new=$(master_of "$sentinel")
	[ -n "$new" ] && [ "$new" != "$old" ] && [ "$(info "$new" role)" = master ]
}

# has_last_write succeeds unless the new master was promoted before the last offset of the old one.
has_last_write() {
	promoted_at=$(info "$new" second_repl_offset)
	[ "${promoted_at:-0}" -le 0 ] || [ "$promoted_at" -gt "${last_write:-0}" ]
}

sentinels_agree() {
	for other in $(running SENTINELS); do
		[ "$(master_of "$other" 2>/dev/null)" != "$old" ] || return 1
	done
}

# knows_failover asks for a master that cannot exist. This tests the command and the right to send it.
knows_failover() { ask_sentinel "$sentinel" FAILOVER "no such name" "$@" 2>&1 | grep -q 'No such'; }

# can_coordinate succeeds on Valkey 9 and later. Without these rights, its failover would block the Sentinels for minutes.
can_coordinate() (
	knows_failover COORDINATED || exit
	user=$(ask "$old" CLIENT LIST | sed -n 's/.* name=sentinel-.* user=\([^ ]*\).*/\1/p' | head -n 1)
	for server in $old $replicas; do
		[ "$(ask "$server" ACL DRYRUN "$user" FAILOVER)$(ask "$server" ACL DRYRUN "$user" CLIENT PAUSE 0)" = OKOK ] || exit
		[ "$(ask "$server" ACL DRYRUN "$user" CLIENT UNPAUSE)" = OK ] || exit
	done
) 2>/dev/null

check() {
	[ "$(field flags)" = master ] || fail "$sentinel takes $old for down, or a failover is running"
	ask_sentinel "$sentinel" CKQUORUM "$name" >/dev/null || fail "SENTINEL CKQUORUM has failed on $sentinel"
	knows_failover || fail "you may not send SENTINEL FAILOVER to $sentinel"
	[ -n "$replicas" ] || fail "$sentinel knows no running replica"
	down=$(preferred_but_down)
	[ -z "$down" ] || fail "$down is down, but has the best replica-priority. Start it, or keep it off and send SENTINEL RESET $name to one Sentinel after another, 30 s apart"
	case $(info "$old" redis_version) in [0-5].* | 6.0.*) fail "$old is older than Redis 6.2" ;; esac
	[ "$(setting "$old" replica-read-only)" = yes ] || fail "CONFIG GET on $old does not show replica-read-only yes"
	for replica in $replicas; do
		is_synced "$replica" || fail "the replica $replica is not connected to its master"
		[ -z "$(setting "$replica" masterauth)" ] || [ -n "$(setting "$old" masterauth)" ] ||
			fail "$old has no masterauth, so it could not follow the new master"
	done
	must "$old" CLIENT KILL ADDR 0.0.0.0:0 # only tests the right
	for server in $old $replicas; do
		save_role "$server" || fail "$server cannot write its config file, so a restart would give it its old role. See NO_REWRITE in $0"
	done
}

no_master="$old may take no writes now. The Sentinels should replace it within down-after and 30 s.
Run this script again to finish sooner. Any running Sentinel will do.
Only if no replica has role:master and no Sentinel shows failover_in_progress, you can go back instead:
send REPLICAOF NO ONE and CONFIG REWRITE to $old."

# go_back undoes stop_writes. That is unsafe after its restart, or when the Sentinels act after 20 s.
go_back() {
	if [ "$(info "$old" run_id)" = "$run_id" ] && [ $(($(date +%s) - stopped)) -lt 10 ] && ask "$old" REPLICAOF NO ONE >/dev/null; then
		remains="$old is still the master. Send CONFIG REWRITE to it, or it may restart as a replica."
		! save_role "$old" || remains="$old is still the master."
	fi
	fail "$1"
}

# stop_writes makes the master a replica of nobody: port 0. Unlike a pause, this never ends in two masters.
stop_writes() {
	pause=5000 # at most half of each down-after, or the master would look dead
	for other in $sentinel $(running SENTINELS); do
		down_after=$(field down-after-milliseconds "$other" 2>/dev/null)
		[ "${down_after:-10000}" -ge $((2 * pause)) ] || pause=$((down_after / 2))
	done
	must "$old" CLIENT PAUSE "$pause" WRITE
	within 5 replicas_have "$(info "$old" master_repl_offset)" || fail "a replica lags behind $old"
	echo "Stopping the writes on $old. Ctrl-C has no effect until it is replaced. After a kill, run this script again."
	trap '' INT TERM HUP PIPE
	stopped=$(date +%s) run_id=$(info "$old" run_id)
	if ! ask "$old" REPLICAOF 127.0.0.1 0 >/dev/null; then
		[ "$(info "$old" role)" = master ] || remains=$no_master
		fail "cannot send REPLICAOF to $old"
	fi
}

promote() {
	remains=$no_master
	ask "$old" CLIENT UNPAUSE >/dev/null # the pause also ends by itself
	save_role "$old" || go_back "$old cannot write its config file"
	replicas=$(printf '%s\n' "$replicas" "$(running REPLICAS)" | sort -u) # one may have returned
	last_write=$(info "$old" master_repl_offset)
	within 5 replicas_have "$last_write" || go_back "a replica lacks the last writes of $old"
	[ "$(info "$old" role)" = slave ] || fail "$old does not answer, or has restarted as a master"
	case $(field flags) in *o_down* | *failover_in_progress*) return ;; esac
	[ "$(master_of "$sentinel")" = "$old" ] || return
	reply=$(ask_sentinel "$sentinel" FAILOVER "$name" 2>&1) || case $reply in
	*NOGOOD* | *NOPERM*) go_back "$sentinel refused the failover: $reply" ;;
	*) fail "$sentinel did not confirm the failover: $reply" ;;
	esac
}

finish() {
	within 60 is_replaced || fail "$sentinel names no new master"
	trap 'fail interrupted' INT TERM HUP
	remains="Only $old has them, until the Sentinels make it copy $new. Send SAVE to $old now, and copy its RDB file.
Then send REPLICAOF ${new%:*} ${new##*:} to it, run this script again, and check your locks and data."
	has_last_write || fail "WRITES ARE LOST: the Sentinels have promoted $new, which had old data"
	remains="$new is the master. Run this script again before you stop $old."
	must "$old" REPLICAOF "${new%:*}" "${new##*:}"
	save_role "$old" || fail "$old cannot write its config file"
	within 60 sentinels_agree || fail "a Sentinel still names $old"
	must "$old" CLIENT KILL TYPE normal # its clients then ask the Sentinels again
	must "$old" CLIENT KILL TYPE pubsub
	within 60 is_synced "$old" || fail "$old has not caught up with $new yet"
	echo "$new is the master, and $old is its replica. You may now stop $old."
}

ask_sentinel "$sentinel" MASTER "$name" >/dev/null || fail "cannot ask $sentinel for $name. See SENTINEL_AUTH and SENTINEL_CLI in $0"
within 30 is_idle # an earlier run may have begun a failover
master=$(master_of "$sentinel") replicas=$(running REPLICAS) stopped=0 run_id="" last_write=""
printf '%s\n' "$(field ip):$(field port)" "$replicas" | grep -qxF "$old" || fail "$sentinel knows no running server $old. Its master is $master"
must "$old" INFO

if [ "$master" != "$old" ]; then
	# An earlier run has stopped its writes, or has replaced it.
	[ "$(info "$old" master_port)" != 0 ] || last_write=$(info "$old" master_repl_offset)
elif [ "$(info "$old" role)" = master ]; then
	check
	if can_coordinate; then
		remains="The Sentinels may still replace $old. Run this script again before you stop it."
		ask_sentinel "$sentinel" FAILOVER "$name" COORDINATED >/dev/null || fail "$sentinel did not confirm the failover"
	else
		stop_writes
		promote
	fi
elif [ "$(info "$old" master_port)" = 0 ]; then
	promote # an earlier run has stopped the writes
fi
finish
