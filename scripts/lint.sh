#!/usr/bin/env bash
# Checks the files that were added after a baseline, the exported Go names of the releases, and go.mod.
set -euo pipefail
cd "$(dirname "$0")/.."

baseline=41394114
releases=("$baseline" 37bea4d4 d22906e1)
apidiff=golang.org/x/exp/cmd/apidiff@v0.0.0-20261121134650-e1094eeca1b5
export CGO_ENABLED=0

for release in "${releases[@]}"; do
	git cat-file -e "$release^{commit}" 2>/dev/null || {
		echo "lint: the clone lacks the commit $release: run git fetch --unshallow" >&2
		exit 1
	}
done
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

# added lists the new files with an ending. The inventory's test data are fragments, not programs.
added() {
	local paths=("*.$1" ':!inventory/testdata')
	git diff --name-only --no-renames --diff-filter=A "$baseline" -- "${paths[@]}"
	git ls-files --others --exclude-standard -- "${paths[@]}"
}

# silent runs a check that must succeed and print nothing.
silent() {
	local name=$1 out
	shift
	if out=$("$@" 2>&1) && [ -z "$out" ]; then
		echo "lint: $name ok"
	else
		printf 'lint: %s FAILED\n%s\n' "$name" "$out"
		touch "$work/failed"
	fi
}

# onNew runs a tool on the packages with new files, in each module. It drops the findings in older
# files, and prints everything else, so that a broken tool cannot pass.
onNew() {
	local module dirs
	for module in $(git ls-files '*go.mod' | xargs -n1 dirname); do
		dirs=$(cd "$module" && go list -f '{{.Dir}}' ./...) || return
		dirs=$(grep -Fxf <(added go | xargs -r -n1 dirname | sed "s|^|$PWD/|") <<<"$dirs") || continue
		(cd "$module" && xargs -d '\n' "$@" <<<"$dirs" 2>&1) |
			grep -vFf <(cd "$module" && git ls-tree -r --name-only "$baseline" | sed -n 's/\.go$/.go:/p') |
			grep -vE '^(#|go: downloading)' || true
	done
}

# incompatible prints the exported Go names of a release that have changed.
incompatible() {
	local release=$1 cache
	cache=${XDG_CACHE_HOME:-$HOME/.cache}/lockchaos/api-$release-$(go env GOVERSION)
	if [ ! -s "$cache" ]; then
		mkdir -p "$work/$release" "${cache%/*}"
		git archive "$release" | tar -x -C "$work/$release"
		(cd "$work/$release" && "$work/apidiff" -m -w "$work/api" lockchaos) && mv "$work/api" "$cache" || return
	fi
	"$work/apidiff" -m -incompatible "$cache" lockchaos 2>&1 | sed '/^Ignoring internal package/d'
}

# javaWarnings compiles one file, and prints its warnings. It finds other classes in the same folder and
# in the kit. Those are compiled first, so that an older file causes no warning.
javaWarnings() {
	local classes
	classes=$(mktemp -d -p "$work")
	javac -nowarn -proc:none -d "$classes" -sourcepath "${1%/*}:examples/hosts" "$1" &&
		javac -Xlint:all -Werror -proc:none -d "$classes" -cp "$classes" -sourcepath "$work" "$1"
}

# mavenWarnings compiles a Maven project with its libraries, and prints the warnings about its own code.
mavenWarnings() {
	local classes
	classes=$(mktemp -d -p "$work")
	mvn -B -q -f "$1/pom.xml" dependency:build-classpath -Dmdep.outputFile="$classes/path" >"$classes/log" 2>&1 || cat "$classes/log"
	find "$1/src" -name '*.java' -exec javac -Xlint:all,-path -Werror -proc:none -d "$classes" -cp "$(cat "$classes/path")" {} +
}

lintJava() {
	local file
	while read -r file; do
		case $file in
		*/src/main/java/*) ;; # its pom.xml stands for it
		libraries/*) ;;       # lint-hosts.sh has its library
		*/pom.xml) mavenWarnings "${file%/*}" ;;
		*.java) javaWarnings "$file" ;;
		esac || echo "in $file"
	done
}

# tidy prints the changes that go mod tidy would make.
tidy() { go mod tidy -diff 2>&1 | sed '/^go: downloading/d'; }

GOBIN=$work go install "$apidiff"
staticcheck=$(go tool -n staticcheck)
for module in $(git ls-files '*go.mod' | xargs -n1 dirname); do
	(cd "$module" && go list ./... >/dev/null) # messages about downloads must not count as findings
	(cd "$module" && silent "tidy $module/go.mod" tidy)
done

added go | silent gofmt xargs -r gofmt -l
silent vet onNew go vet
silent staticcheck onNew "$staticcheck"
for release in "${releases[@]}"; do
	silent "apidiff $release" incompatible "$release"
done
added sh | silent shellcheck xargs -r shellcheck
added py | silent pyflakes xargs -r pyflakes3
added py | sed '\|/testdata/|d' | silent mypy xargs -r -n1 mypy --config-file scripts/mypy.ini --cache-dir "$work/mypy"
{ added js && added cjs; } | silent node xargs -r -n1 node --check
added php | silent php bash -o pipefail -c 'xargs -r -n1 php -l | sed "/^No syntax errors/d"'
{ added java && added xml; } | silent javac lintJava
silent hosts scripts/lint-hosts.sh libraries/*/library.yaml
[ ! -e "$work/failed" ]
