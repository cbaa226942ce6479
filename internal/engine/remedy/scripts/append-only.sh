#!/bin/sh
# Makes a running server sync each write to its append-only file. Needs Redis 6.2 or later, or Valkey.
# It also needs the program timeout.
# Back up its dump.rdb first. Run the script for each server, also for replicas.
#
#   sh append-only.sh HOST:PORT
#
#   REDISCLI_AUTH  the password
#   REDIS_CLI      the client with its options, such as "redis-cli --tls --cacert ca.pem --user admin"
#   REWRITE=1      also save the settings with CONFIG REWRITE. Without it, the script prints the lines for you to add.
#
# CONFIG REWRITE copies the settings of includes and of the start command into the config file. With a copied user or
# module, the server no longer starts. A copied password outlives its change. The script cannot see either source.
# Do not add "appendonly yes" to the config before the script has succeeded: the next restart would lose the data.
# If the script is killed, run it again.
set -u
[ $# -eq 1 ] || { sed -n '2,/^set/s/^# \{0,1\}//p' "$0" >&2; exit 64; }
server=$1
cli=${REDIS_CLI:-$(command -v redis-cli || echo valkey-cli)}
remains="This run has changed no setting."
[ -z "${NO_REWRITE:-}" ] || REWRITE=0

fail() {
	printf 'FAILED: %s\n%s\n' "$1" "$remains" >&2
	exit 1
}
trap 'fail interrupted' INT TERM HUP
command -v timeout >/dev/null || fail "the program timeout is missing, so a hung server would block this script. On macOS: brew install coreutils"

ask() {
	# shellcheck disable=SC2086 # a list of words
	timeout 60 $cli -e --raw -h "${server%:*}" -p "${server##*:}" "$@" </dev/null
}

# must COMMAND... puts the reply into $reply.
must() { reply=$(ask "$@") || fail "cannot send this command to $server: $*"; }

field() { printf '%s\n' "$reply" | tr -d '\r' | sed -n "s/^$1://p"; }

# read_info fails after a restart. The server has then lost the new settings, and its append-only file is stale.
read_info() {
	must INFO
	[ "${run_id:=$(field run_id)}" = "$(field run_id)" ] || fail "$server has restarted"
}

check() {
	case $(field redis_version) in [0-5].* | 6.0.*) fail "$server is older than Redis 6.2" ;; esac
	[ "$(field loading)" = 0 ] || fail "$server is loading its data, or is a Sentinel"
	[ "$(field master_link_status)" != down ] || fail "$server is a replica without a connection to its master"
	[ "$(field rdb_last_bgsave_status):$(field aof_last_write_status)" = ok:ok ] || fail "$server cannot write to its disk: see its log"
}

# await_file waits until the append-only file has all data. It fails if the server cannot write it.
await_file() {
	while read_info; do
		[ "$(field aof_enabled)" = 1 ] || fail "$server has turned the append-only file off"
		case $(field aof_rewrite_in_progress):$(field aof_rewrite_scheduled):$(field aof_last_bgrewrite_status) in
		0:0:ok) return 0 ;;
		0:*:err) return 1 ;;
		esac
		sleep 0.2
	done
}

save_config() {
	[ "${REWRITE:-}" != 1 ] || ask CONFIG REWRITE >/dev/null || fail "$server cannot write its config file. Leave out REWRITE=1"
}

run_id=
read_info
check
was_on=$(field aof_enabled)
# CONFIG REWRITE must not save "appendonly yes" while the file of an earlier run is incomplete.
[ "$was_on" = 1 ] || save_config
remains="Run this script again. Do not add \"appendonly yes\" to the config before it succeeds."
must CONFIG SET appendonly yes
echo "Waiting until $server has written all its data to the append-only file."
if ! await_file; then
	[ "$was_on" = 1 ] || must CONFIG SET appendonly no
	fail "$server cannot write the append-only file: see its log, and its free disk space"
fi
save_config
# These come last, because with "always" a full disk ends the server.
must CONFIG SET no-appendfsync-on-rewrite no
must CONFIG SET appendfsync always
save_config
read_info

echo "$server syncs each write."
if [ "${REWRITE:-}" = 1 ]; then
	echo "Its config file has these lines. If a template, an include or the start command sets them too, change that now:"
else
	echo "NOT SAVED: a restart undoes this, unless its config or start command has the lines below."
	echo "Without the first line, it then loses each write since its last snapshot. Add the lines now:"
fi
printf '  %s\n' "appendonly yes" "appendfsync always" "no-appendfsync-on-rewrite no"
echo "After such a change, run this script once more before you restart the server. That replaces a stale file."
