#!/usr/bin/env bash
# Checks each file that is not in unlinted.txt, the build for macOS, and go.mod.
set -euo pipefail
cd "$(dirname "$0")/.."

unlinted=scripts/unlinted.txt # the files of release 0.2.0, at their paths of today
export CGO_ENABLED=0 GOGC=400
# Each JVM lives for seconds, so its optimizing compiler only costs time.
export MAVEN_OPTS=-XX:TieredStopAtLevel=1
quickJava=(-J-XX:TieredStopAtLevel=1 -J-XX:+UseSerialGC)

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

# added lists the new files with an ending. The inventory's test data are fragments, not programs.
added() {
	git ls-files --cached --others --exclude-standard -- "*.$1" ':!internal/commands/inventory/testdata' |
		grep -vxFf "$unlinted" -f <(git ls-files --deleted) || true
}

# silent runs a check that must succeed and print nothing.
silent() {
	local name=$1 began=$SECONDS out
	shift
	if out=$("$@" 2>&1) && [ -z "$out" ]; then
		echo "lint: $name ok ($((SECONDS - began)) s)"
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
			grep -vFf <(sed -n "s|^$module/||; s/\.go$/.go:/p" "$unlinted") |
			grep -vE '^(#|go: downloading)' || true
	done
}

# javaWarnings compiles one file, and prints its warnings. It finds other classes in the same folder and
# in the kit. Those are compiled first, so that an older file causes no warning.
javaWarnings() {
	local classes
	classes=$(mktemp -d -p "$work")
	javac "${quickJava[@]}" -nowarn -proc:none -d "$classes" -sourcepath "${1%/*}:examples/hosts" "$1" &&
		javac "${quickJava[@]}" -Xlint:all -Werror -proc:none -d "$classes" -cp "$classes" -sourcepath "$work" "$1"
}

# mavenWarnings compiles a Maven project with its libraries, and prints the warnings about its own code.
mavenWarnings() {
	local classes
	classes=$(mktemp -d -p "$work")
	mvn -B -q -f "$1/pom.xml" dependency:build-classpath -Dmdep.outputFile="$classes/path" >"$classes/log" 2>&1 || cat "$classes/log"
	find "$1/src" -name '*.java' -exec javac "${quickJava[@]}" -Xlint:all,-path -Werror -proc:none -d "$classes" -cp "$(cat "$classes/path")" {} +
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

# followMain updates the module of the Go hosts, which repeats versions of the main module. Dependabot raises those
# only in the main module, so a difference is no finding.
followMain() {
	local module=examples/hosts/go
	[ -n "$(cd "$module" && tidy)" ] || return 0
	go -C "$module" mod tidy
	echo "lint: updated go.mod and go.sum in $module: commit them"
}

lintGo() {
	followMain
	staticcheck=$(go tool -n staticcheck)
	for module in $(git ls-files '*go.mod' | xargs -n1 dirname); do
		(cd "$module" && go list ./... >/dev/null) # messages about downloads must not count as findings
		(cd "$module" && silent "tidy $module/go.mod" tidy)
	done

	added go | silent gofmt xargs -r gofmt -l
	silent vet onNew go vet
	silent staticcheck onNew "$staticcheck"
	go build -ldflags='-s -w' -o "$work/vet" internal/testkit/sourcevet/main.go
	local vet=("$work/vet" -scannererr=false -sqlrowserr=false) # go vet does not have these two yet
	silent "vet for macOS" env GOOS=darwin GOARCH=arm64 GOGC=100 "${vet[@]}" ./... # it keeps 3 GB in memory
	silent "vet for arm64" env GOARCH=arm64 "${vet[@]}" ./internal/sys/vclock ./internal/sys/tracee
}

lintOthers() {
	silent "$unlinted has only files that exist" comm -23 <(sort "$unlinted") <(git ls-files | sort)
	added sh | silent shellcheck xargs -r shellcheck
	added py | silent pyflakes xargs -r pyflakes3
	added py | sed '\|/testdata/|d' | silent mypy xargs -r -n1 mypy --config-file scripts/mypy.ini --cache-dir "$work/mypy"
	{ added js && added cjs; } | silent node xargs -r -n1 node --check
	added php | silent php bash -o pipefail -c 'xargs -r -n1 php -l | sed "/^No syntax errors/d"'
	{ added java && added xml; } | silent javac lintJava
	silent hosts scripts/lint-hosts.sh libraries/*/library.yaml </dev/null
}

# Most of these tools use one processor, so both halves run at the same time. Unlike &, a pipeline ends at Ctrl-C.
{ lintGo >&3 | lintOthers; } 3>&1
[ ! -e "$work/failed" ]
