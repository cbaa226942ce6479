#!/bin/sh
# Usage: test-tier.sh TIER...
#
# Runs the tests of each tier, and ends with the tiers that have failed. "slow" stands for all parts of make test-slow.
# Without a tier, it lists them. The Makefile calls it, and passes its variables in the environment.
# CASE chooses subtests, as the text after the first slash of go test -run does.
set -euf
cd "$(dirname "$0")/.."

# The columns are the tier, who runs it, its argument for deps.sh, and what it tests.
tiers='alone ci test the hammer of the README on real servers, with no other test beside it
race ci test the race detector on the packages with many goroutines
ci ci test the upgrades, the manifests of Kubernetes, and the other tests of each change
long slow test the long searches, simulations and calls, and more seeds
languages slow test locks in other languages, with libraries from their registries
fuzz slow - each fuzz target, with 10,000 inputs (FUZZTIME)
bench slow - the benchmarks
race-all slow test the race detector on all packages
lint-all slow - gofmt, vet and staticcheck, also on older files
hammer slow test hammer with random flags, under load and for long (DRAWS, SEEDS, LONGEST, EARLIER)
versus slow - versus on real servers, also under bursts of load (QUIET, BURSTS)
adversary slow - free faults against each "no" of versus (RUNS)
network slow network our outages against plain workers, in network namespaces and behind a TCP relay; needs root (AT_ONCE)
explore slow - explore on real servers, for each example lock (TIMES)
generated slow test explore on generated locks and elections (LOCKS, SEED, LOCK, WITHOUT)
clients slow - the line of a wrong command, with the newest clients
snippets slow test each snippet of docs/clients.md under each fault, beside the stock client (RESULTS, AT_ONCE)
libraries slow test explore for each form of each library (FORM)
record slow test each known bug, on a version with it and one without (BUG)
bugs slow test a default search on both versions of each fixed bug (BUG, TIMES, SEARCHES)
bugs-short slow test the saved failures of known bugs (BUG, ONLY)
clock slow test repeated searches on the virtual clock (EARLIER)
runtimes slow - the virtual clock with other runtimes; needs micromamba (RUNTIME, RUNTIMES)
servers slow test other versions of the servers; needs micromamba (SUITE, SERVERS)
arm64 slow arm64 the virtual clock on an emulated arm64 (KERNEL, RUN, SYSTEM)
app slow test app on many applications (TIMES, RECORD)
spring slow spring app on Spring Boot with Redisson and ShedLock (EARLIER)
lease slow - Leases on an API server of Kubernetes, which it builds
soak slow test many rounds of interrupts and of false claims (TIMES)
install slow test the installation from a git URL
fresh slow fresh the commands of the README on a fresh Debian; needs root (SUITES, CACHE)
container docker containers the containers of compose/
release docker release the archives, packages and image of a release'

go=${GO:-go}
cores=$(getconf _NPROCESSORS_ONLN)
export CGO_ENABLED=0 GOGC=400 LOCKCHAOS_TEST_PROGRAM="$PWD/chaos"

# tests runs the tests and benchmarks that name a tier. Further arguments go to go test.
tests() {
	found=$("$go" run ./internal/testkit/testtier/find "$1")
	shift
	status=0
	while read -r pattern packages; do
		pattern=$pattern${CASE:+/$CASE}
		case $pattern in *Benchmark*) bench=$pattern ;; *) bench= ;; esac # with -bench, packages run one at a time
		# shellcheck disable=SC2086 # a list of words
		"$go" test -count=1 -vet=off -run "$pattern" -bench="$bench" -benchtime 1x "$@" $packages </dev/null || status=1
	done <<-END
		$found
	END
	return "$status"
}

# together is for tests of seconds or minutes, which share the processors.
together() { tests "$@" -p "$cores" -parallel $((2 * cores)); }

# forHours is for tests whose length a variable sets.
forHours() { tests "$tier" -p 1 -v -timeout 0 "$@"; }

# fuzz does not use go test -fuzz, which would compile all dependencies again for coverage. FUZZTIME is a number of
# inputs, because go test sometimes fails at the end of a duration.
fuzz() {
	found=$("$go" run ./internal/testkit/testtier/find fuzz)
	for package in ${found#* }; do
		"$go" test -c -vet=off -ldflags='-s -w' -o "$work/test" "$package"
		for target in $(cd "$package" && "$work/test" -test.list '^Fuzz'); do
			echo "$package $target"
			(cd "$package" && "$work/test" -test.run '^$' -test.fuzz "^$target\$" -test.fuzztime "${FUZZTIME:-10000x}" -test.fuzzcachedir "$work")
		done
	done
}

lintAll() {
	! git ls-files '*.go' | xargs gofmt -l | grep . || return
	staticcheck=$("$go" tool -n staticcheck)
	"$go" -C examples/hosts/go mod tidy || return # it may lag behind the main module
	for module in . examples/kubernetes examples/hosts/go; do
		(cd "$module" && "$go" vet ./... && "$staticcheck" ./...) || return
	done
}

absolute() { case $1 in /* | '') echo "$1" ;; *) echo "$PWD/$1" ;; esac; }

run() {
	export LOCKCHAOS_TEST_TIER="$tier"
	EARLIER=$(absolute "${EARLIER:-}") SEARCHES=$(absolute "${SEARCHES:-}") RUNTIMES=$(absolute "${RUNTIMES:-$work}")
	export EARLIER SEARCHES RUNTIMES
	case $tier in lease | record) PATH=$("$go" env GOPATH)/bin:$PATH ;; esac
	case $tier in
	alone) tests alone -p 1 -parallel 1 ;;
	race) CGO_ENABLED=1 together race -race ;;
	ci)
		together ci -timeout 40m # internal/cli shares the processors with all other packages, and then takes up to 19 minutes
		"$go" test -C examples/kubernetes -count=1 -vet=off ./...
		;;
	long | languages) together "$tier" -timeout 45m ;;
	fuzz) fuzz ;;
	race-all)
		export CGO_ENABLED=1
		LOCKCHAOS_TEST_TIER=main "$go" test -race -count=1 -vet=off -p 1 -timeout 45m ./...
		LOCKCHAOS_TEST_TIER=ci,long tests race -race -p 1 -timeout 2h
		;;
	lint-all) lintAll ;;
	generated) CASE=${LOCK:+^$LOCK\$} forHours -skip "^TestGenerated${WITHOUT:-}\$" ;;
	libraries) CASE=${FORM:-${CASE:-}} forHours ;;
	snippets) RESULTS=$(absolute "${RESULTS:-}") forHours -parallel 256 ;; # AT_ONCE limits the runs
	record | bugs | bugs-short) CASE=${BUG:-${CASE:-}} forHours ;;
	runtimes) CASE=${RUNTIME:-${CASE:-}} forHours ;;
	servers)
		# shellcheck disable=SC2086 # a list of words
		scripts/servers-test.sh "${SUITE:-quick}" postgresql=18 ${SERVERS:-redis-server=6.2 redis-server=8.8 valkey-server=9.1}
		;;
	arm64) scripts/arm64-test.sh ;;
	app) forHours -count="${TIMES:-10}" ;;
	spring)
		mvn -B -q -f examples/apps/billing/pom.xml package
		forHours
		;;
	lease)
		command -v kube-apiserver || scripts/kube-apiserver.sh
		"$go" install -C examples/hosts/go -mod=mod ./leaderelection-host
		forHours
		./chaos run single/baseline --guard none --lock leaderelection
		./chaos run single/baseline --guard none --lock leaderelection-release
		;;
	fresh)
		forHours
		# shellcheck disable=SC2086 # a list of words
		scripts/fresh-test.sh ${SUITES:-bookworm trixie}
		;;
	container) tests container -v -timeout 30m ;;
	release)
		base=$(compose/base-image.sh)
		export "${base?}" GO_IMAGE="${base#*=}"
		make release
		tests release -v -timeout 30m
		;;
	*) forHours ;;
	esac
}

prepare() {
	case $1 in
	-) make --no-print-directory deps build ;;
	test) make --no-print-directory deps-test build ;;
	*) scripts/deps.sh "$1" && make --no-print-directory build ;;
	esac
}

field() { echo "$tiers" | awk -v tier="$1" -v n="$2" '$1 == tier { print $n }'; }

if [ $# -eq 0 ]; then
	echo "$tiers" | while read -r tier who _ about; do printf '%-11s %-7s %s\n' "$tier" "$who" "$about"; done
	exit
fi
# shellcheck disable=SC2046 # a list of words
[ "$*" != slow ] || set -- $(echo "$tiers" | awk '$2 == "slow" { print $1 }')
for tier; do
	[ -n "$(field "$tier" 1)" ] || { echo "there is no tier \"$tier\": scripts/test-tier.sh lists them" >&2 && exit 64; }
done

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
trap 'exit 130' INT TERM
chmod 755 "$work" # for root, PostgreSQL runs as another user
failed=
for tier; do
	echo "== $tier"
	began=$(date +%s)
	set +e # inside a condition, a failed step would not end the subshell
	(
		set -e
		prepare "$(field "$tier" 3)"
		run
	)
	ended=$?
	set -e
	[ "$ended" -eq 0 ] || failed="$failed $tier"
	echo "== $tier took $(($(date +%s) - began)) s"
done
[ -z "$failed" ] || { echo "FAILED:$failed" >&2 && exit 1; }
