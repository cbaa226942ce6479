# shellcheck shell=sh
# Installs what a job needs on Debian or Ubuntu. The jobs read this file with ". locks/setup.sh" in the root of
# your repository, and stop at its first error. Change it as your project requires.

# chaos is one file. CHAOS_URL is the address of your copy, for Linux.
if ! command -v chaos >/dev/null; then
	: "${CHAOS_URL:?set it to the address of the program chaos. On GitHub, Dependabot needs its own secret, and a fork gets none. On GitLab, do not protect the variable}"
	tools=$(mktemp -d)
	curl --fail --silent --show-error --location --output "$tools/chaos" "$CHAOS_URL"
	chmod +x "$tools/chaos"
	export PATH="$tools:$PATH"
fi

# The servers. For a lock in PostgreSQL, begin with packages=postgresql.
packages=
command -v redis-server >/dev/null || command -v valkey-server >/dev/null || packages="$packages redis-server"
ls /usr/lib/*/faketime/libfaketimeMT.so.1 >/dev/null 2>&1 || packages="$packages libfaketime"
! grep -qs '^apps:' locks/suite.yaml || ls /usr/lib/postgresql/*/bin/initdb >/dev/null 2>&1 || packages="$packages postgresql"
python3 -c 'import ensurepip' 2>/dev/null || packages="$packages python3-venv"
if [ -n "$packages" ]; then
	sudo=
	[ "$(id -u)" = 0 ] || sudo=sudo
	$sudo apt-get -qq update
	# shellcheck disable=SC2086 # a list of words
	$sudo apt-get -qq install $packages
fi

# The packages that your lock imports.
for folder in . locks; do
	if [ -f $folder/package-lock.json ]; then
		(cd $folder && npm ci)
	elif [ -f $folder/package.json ]; then
		(cd $folder && npm install)
	fi
	if [ -f $folder/requirements.txt ]; then
		set -- --requirement $folder/requirements.txt
	elif grep -qs '^\[\(project\|tool\.poetry\)\]' $folder/pyproject.toml; then
		set -- --editable $folder/
	else
		continue
	fi
	[ -d .venv ] || python3 -m venv .venv
	.venv/bin/pip install --quiet "$@"
done
export PATH="$PWD/.venv/bin:$PATH"

# The adapters of "chaos init go". If yours is in another folder, add that.
for folder in lockhost locks/lockhost electionhost locks/electionhost; do
	[ -f $folder/hostkit.go ] || continue
	command -v go >/dev/null || { echo "$folder needs Go: install it on the runner, or choose an image that has it" >&2 && exit 1; }
	(cd $folder && go build -o host ./*.go)
done
