#!/bin/sh
# Usage, as root: apt-install.sh PACKAGE...
#
# Runs apt-get install without a question. It enables and starts no service, and restarts none.
# It first finishes an installation that was interrupted.
#
# The scripts of a Debian package enable and start its service through five programs. This file stands in for
# them, first in the PATH of dpkg. So no setting of the machine must be changed and restored.
set -eu

system=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin

# replacing runs the real program of this name, with one word of its arguments replaced.
replacing() {
	old=$1 new=$2
	shift 2
	for word; do
		shift
		[ "$word" != "$old" ] || word=$new
		set -- "$@" "$word"
	done
	PATH=${PATH#*:}
	exec "${0##*/}" "$@"
}

# wasRemoved succeeds if the calling package was removed earlier. The links that enable its service are still there.
wasRemoved() { case " ${LOCKCHAOS_REMOVED_PACKAGES:-} " in *" ${DPKG_MAINTSCRIPT_PACKAGE:-?} "*) ;; *) return 1 ;; esac }

case ${0##*/} in
# These two record the service as disabled. Without a record, the next upgrade would enable it.
deb-systemd-helper)
	case " $* " in *" was-enabled "*) ! wasRemoved || (replacing was-enabled disable "$@") ;; esac
	replacing enable update-state "$@"
	;;
update-rc.d)
	(replacing defaults defaults-disabled "$@")
	[ "${2:-}" != defaults ] || ! wasRemoved || replacing defaults disable "$1" defaults
	exit 0
	;;
deb-systemd-invoke | invoke-rc.d | pg_createcluster) exit 0 ;;
esac

standins=$(mktemp -d)
trap 'rm -r "$standins"' EXIT
trap 'exit 130' HUP INT TERM
for name in deb-systemd-helper update-rc.d deb-systemd-invoke invoke-rc.d pg_createcluster; do
	ln -s "$(cd "$(dirname "$0")" && pwd)/${0##*/}" "$standins/$name"
done

export DEBIAN_FRONTEND=noninteractive APT_LISTCHANGES_FRONTEND=none NEEDRESTART_SUSPEND=1
exec </dev/null
apt-get update -q || echo "apt-get update failed: trying the lists of packages that this machine has" >&2
case " $* " in
# In newer Debian versions, docker-cli has the command docker.
*" docker.io "*) ! apt-cache show docker-cli >/dev/null 2>&1 || set -- "$@" docker-cli ;;
esac

install() {
	apt-get install -q -y --no-install-recommends --no-remove \
		-o DPkg::Path="$standins:$system" -o DPkg::Lock::Timeout=300 -o DPkg::Options::=--force-confold "$@"
}

# packages prints the packages that have a status, as in: packages installed Package.
packages() { dpkg-query -W -f "\${db:Status-Status} \${$2}\n" 2>/dev/null | sed -n "s/^$1 //p"; }

# shellcheck disable=SC2046,SC2005 # echo puts the names on one line
LOCKCHAOS_REMOVED_PACKAGES=$(echo $(packages config-files Package))
export LOCKCHAOS_REMOVED_PACKAGES

# After an interrupt, apt-get refuses to work until dpkg has run. dpkg fails for a package whose files or dependencies
# are missing, and apt-get then fetches them.
if command -v dpkg >/dev/null && ! PATH=$standins:$PATH:$system dpkg --force-confold --configure -a; then
	dpkgFailed=yes
fi
halfInstalled=$(packages half-installed binary:Package)
# shellcheck disable=SC2086 # a list of words
[ -z "${dpkgFailed:-}$halfInstalled" ] || install --fix-broken --reinstall $halfInstalled
install --no-upgrade "$@"
