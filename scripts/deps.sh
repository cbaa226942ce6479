#!/bin/sh
# Installs missing programs, and enables no service. It needs root or sudo only if something is missing.
#   deps.sh           for make chaos and make test: redis-server, libfaketime (clock
#                     faults), postgresql (resource: postgres), python3 (examples).
#                     If it cannot install them, it names the command and succeeds
#   deps.sh report    installs nothing, and says which tests "make test" had to skip
#   deps.sh test      also for make test-all: chromium (web pages), curl (examples/ci/),
#                     etcd, NATS, ZooKeeper, HAProxy, Node, PHP, Java and lock libraries (examples/hosts),
#                     Maven, npm and pip (libraries/)
#   deps.sh lint      also for make lint: the checkers of shell, Python, JavaScript, PHP and Java
#   deps.sh spring    also for make spring-test: Java, Maven and curl
#   deps.sh containers
#                     also for make container-test: Docker, Compose and debootstrap
#   deps.sh release   also for make release-test: Docker, debootstrap and rpm
#   deps.sh fresh     also for make fresh-test: debootstrap, systemd and ip
#   deps.sh network   also for make network-test: ip, npm and pip
#   deps.sh arm64     also for make arm64-test: QEMU and cpio
#   deps.sh servers   only the servers, for compose/Dockerfile
set -eu

has() { command -v "$1" >/dev/null 2>&1; }

# unfinished succeeds if the installation of a package was interrupted. Its files may then exist.
unfinished() {
	# shellcheck disable=SC2016 # a field of dpkg-query
	case $(dpkg-query -W -f '${db:Status-Status}' "$1" 2>/dev/null) in
	half-* | unpacked) return 0 ;;
	esac
	return 1
}

# need adds a package to the list if its program is missing.
need() { { has "$1" && ! unfinished "$2"; } || missing="$missing $2"; }

# exists succeeds if one of the files exists.
exists() {
	for file; do
		[ ! -e "$file" ] || return 0
	done
	return 1
}

for=${1:-}
missing=
[ -n "${LOCKCHAOS_REDIS_SERVER:-}" ] || has valkey-server || need redis-server redis-server
if [ "$for" = servers ]; then
	need redis-sentinel redis-sentinel
else
	need python3 python3
fi
if [ "$(uname -s)" = Linux ]; then # chaos uses these two only on Linux
	exists /usr/lib/*/faketime/libfaketimeMT.so.1 /usr/lib64/faketime/libfaketimeMT.so.1 || missing="$missing libfaketime"
	# On Debian, the programs of PostgreSQL are not in PATH.
	[ -n "${LOCKCHAOS_POSTGRES_BIN:-}" ] || exists /usr/lib/postgresql/*/bin/initdb || need initdb postgresql
	for package in libfaketime postgresql; do
		case "$missing " in *" $package "*) ;; *) need true "$package" ;; esac
	done
fi
if [ "$for" = containers ] || [ "$for" = release ]; then
	need docker docker.io
fi
if [ "$for" = containers ] || [ "$for" = release ] || [ "$for" = fresh ]; then
	[ -x /usr/sbin/debootstrap ] || missing="$missing debootstrap"
fi
if [ "$for" = fresh ]; then
	need systemctl systemd
	need ip iproute2
fi
if [ "$for" = arm64 ]; then
	need qemu-system-aarch64 qemu-system-arm
	need cpio cpio
fi
if [ "$for" = lint ]; then
	need shellcheck shellcheck
	need pyflakes3 pyflakes3
	need mypy mypy
	need node nodejs
	need php php-cli
fi
if [ "$for" = lint ] || [ "$for" = network ] || [ "$for" = test ]; then
	need npm npm
	python3 -m pip --version >/dev/null 2>&1 || missing="$missing python3-pip"
fi
if [ "$for" = lint ] || [ "$for" = spring ] || [ "$for" = test ]; then
	need javac default-jdk-headless
	need mvn maven
fi
[ "$for" != spring ] || need curl curl
[ "$for" != network ] || need ip iproute2
[ "$for" != containers ] || docker compose version >/dev/null 2>&1 || need docker-compose docker-compose
[ "$for" != release ] || need rpm rpm
if [ "$for" = test ]; then
	command -v chromium >/dev/null 2>&1 || command -v chromium-browser >/dev/null 2>&1 ||
		command -v google-chrome >/dev/null 2>&1 || missing="$missing chromium"
	need curl curl
	need cc gcc # for the race detector
	[ -e /usr/include/stdlib.h ] || missing="$missing libc6-dev"
	need mariadb mariadb-client-core
	[ -x /usr/sbin/mariadbd ] || missing="$missing mariadb-server-core"
	[ -d /usr/lib/python3/dist-packages/sqlalchemy ] || missing="$missing python3-sqlalchemy"
	need node nodejs
	need etcd etcd-server
	need nats-server nats-server
	[ -x /usr/sbin/haproxy ] || missing="$missing haproxy"
	need php php-cli
	[ -e /usr/share/java/zookeeper.jar ] || missing="$missing libzookeeper-java"
	ls /usr/lib/php/*/redis.so >/dev/null 2>&1 || missing="$missing php-redis"
	[ -d /usr/share/php/Symfony/Component/Lock ] || missing="$missing php-symfony-lock"
	[ -d /usr/share/nodejs/redis ] || missing="$missing node-redis"
	[ -d /usr/lib/python3/dist-packages/redis ] || missing="$missing python3-redis"
	[ -d /usr/lib/python3/dist-packages/kazoo ] || missing="$missing python3-kazoo"
	[ -e /usr/share/java/curator-recipes.jar ] || missing="$missing libcurator-recipes-java"
	[ -d /usr/lib/python3/dist-packages/psycopg2 ] || missing="$missing python3-psycopg2"
fi
[ -z "$missing" ] && exit 0
[ "$for" != report ] || { echo "not run: the tests that need$missing (make deps)" && exit 0; }

# without ends the script after it has said what is missing, and what to do.
without() {
	echo "not installed:$missing ($1)" >&2
	echo "  $2" >&2
	[ -z "$for" ] || exit 1
	echo "  Going on with what this machine has." >&2
	case $missing in *redis-server*) echo "  Without Redis, only the simulation can run." >&2 ;; esac
	exit 0
}

# canSudo lets sudo ask for its password only in a terminal.
canSudo() { has sudo && { sudo -n true 2>/dev/null || { [ -t 0 ] && sudo -v; }; }; }

if ! has apt-get; then
	case $(uname -s) in
	Darwin) how="brew install$(echo "$missing" | sed 's/redis-server/redis/')" ;;
	*) how="use this system's package manager; the names above are those of Debian" ;;
	esac
	without "there is no apt-get" "To install them: $how"
fi
install=$(cd "$(dirname "$0")" && pwd)/apt-install.sh
byHand="To install them with apt-get and enable no service, run as root: '$install'$missing"
sudo=
if [ "$(id -u)" -ne 0 ]; then
	canSudo || without "that needs root or sudo" "$byHand"
	sudo=sudo
fi
echo "installing:$missing"
status=0
# shellcheck disable=SC2086 # a list of words
$sudo "$install" $missing || status=$?
[ "$status" -le 128 ] || exit "$status" # a signal, such as Ctrl-C
[ "$status" -eq 0 ] || without "apt-get has failed" "$byHand"
