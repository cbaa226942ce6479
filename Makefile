# On Debian with Go, "make chaos" hammers the locks on real servers, and "make test" runs the main tests.
# Both install the missing packages. "make test-all" adds the other tests of CI.
#
# A comment with ## marks a target whose tests CI leaves out. scripts/not-run.sh prints it.
# "make chaos" and "make test" must do without GNU tools, and work with make 3.81, which macOS has.

GO ?= go
# -trimpath keeps the path of this clone out of the packages, so all clones on a machine share the
# build cache. The compiler is faster without data for debuggers.
export GOFLAGS := $(GOFLAGS) -trimpath -gcflags=all=-dwarf=false
# Put the real Python first in PATH. Tests start it often, and a shim, such as that of pyenv, is
# slower than Python itself. A folder that is in PATH keeps its place, because /usr/bin could hide the user's Go.
ifeq ($(MAKELEVEL),0)
PYTHON := $(shell python3 -c 'import os, sys; print(os.path.dirname(sys.executable))' 2>/dev/null)
export PATH := $(if $(PYTHON),$(if $(findstring :$(PYTHON):,:$(PATH):),,$(PYTHON):))$(PATH)
endif
# Without cgo, the program is one static file that runs on every machine and in every container.
# Most tests use the same setting, so that each package is compiled only once.
# With rare garbage collections, the compiler and the tests need a fifth less time.
STATIC := env CGO_ENABLED=0 GOGC=400 $(GO)
RACE := env CGO_ENABLED=1 GOGC=400 $(GO)
COMMIT := $(shell git rev-parse --short HEAD 2>/dev/null)
LDFLAGS := -w -X lockchaos/results.Commit=$(COMMIT)

.PHONY: has-go build chaos test test-all test-rest test-noted test-long test-race test-manifests quick names race check bench once deps deps-test release release-test lease-test servers-test valkey-test

has-go:
	@command -v $(GO) >/dev/null || { echo "Go is missing: install version 1.26 or later from https://go.dev/dl, and add it to PATH" >&2; exit 1; }

build: has-go
	@scripts/heartbeat.sh "building; the first time takes minutes" $(STATIC) build -ldflags '$(LDFLAGS)' -o chaos ./cmd/chaos

# chaos installs missing packages, and hammers one Redis, Sentinel and Redlock.
chaos: has-go deps build
	@scripts/on-this-machine.sh hammer
	@echo "next: ./chaos versus searches each fault at each moment, also on hardened locks. It takes some minutes."

# Tests mostly wait for real servers, so several run at the same time. On a busy machine, a package can take
# longer than the default limit of 10 minutes. The test cache notices neither a new server nor a change of the
# program, so -count=1 disables it. make lint runs vet.
CORES := $(shell nproc 2>/dev/null || getconf _NPROCESSORS_ONLN)
PACKAGES_AT_ONCE := $(shell expr 2 \* $(CORES))
AT_ONCE := -count=1 -vet=off -p $(PACKAGES_AT_ONCE) -parallel $(shell expr 3 \* $(CORES)) -timeout 60m

# All targets but test and quick run their tests whole. See internal/testtier.
export LOCKCHAOS_TEST_ALL := 1
LEFT_OUT := $(CURDIR)/.left-out

# test installs missing packages, runs the main tests, and names those that it leaves out.
test: has-go deps
	@: >"$(LEFT_OUT)"
	@LOCKCHAOS_TEST_ALL= LOCKCHAOS_TEST_LEFT_OUT="$(LEFT_OUT)" \
		scripts/heartbeat.sh "testing; the first time also compiles for minutes" $(STATIC) test $(AT_ONCE) ./...
	@scripts/not-run.sh "$(LEFT_OUT)"

# test-all runs all tests of CI. It needs no Docker engine.
test-all: test
	@$(MAKE) --no-print-directory test-rest

# test-rest runs what the last "make test" has left out. Two targets run at a time, and share the cores.
test-rest: export LOCKCHAOS_TEST_PROGRAM := $(CURDIR)/chaos
test-rest: deps-test build
	@scripts/heartbeat.sh "running the rest of the tests" $(MAKE) --no-print-directory -j2 PACKAGES_AT_ONCE=$(CORES) test-noted test-long test-race test-manifests once
	@scripts/not-run.sh

# Packages with many goroutines are tested whole with the race detector.
RACY := ./runner ./history ./faults ./host ./workloads ./cluster/local/... ./cluster/record ./cluster/remote ./cluster/witness ./serve/play
# These long tests of the runner run without the race detector. Shorter tests run the same code
# with it.
LONG := ^Test(WorldsAgree|DisturbedTries|Determinism|Odd.*|Shr.*|Overlaps|GrantsAreRecorded)$$

test-noted:
	@scripts/test-noted.sh "$(LEFT_OUT)" "$$($(GO) list -f '{{.Dir}}' $(RACY))" $(STATIC) test $(AT_ONCE)

test-long:
	$(STATIC) test $(AT_ONCE) -run '$(LONG)' $(RACY)

test-race:
	$(RACE) test -race $(AT_ONCE) -skip '$(LONG)' $(RACY)

# The manifests of Kubernetes are a separate module, because their tests need many packages.
test-manifests:
	cd kubernetes && $(STATIC) test $(AT_ONCE) ./...

# quick runs the tests that are fast and need no real servers.
quick:
	LOCKCHAOS_TEST_ALL= $(STATIC) test $$($(GO) list ./... | grep -vE '/(runner|chaos|compose|local|odds|release|remote|serve|app|apps|hosts|locks|locktest|pgwire|postgres|record|resource|witness)$$')

# names updates the generated pages and tables of docs/, and the golden files that list workloads, locks or faults.
names:
	$(STATIC) test ./faults ./scenario ./report ./checker ./advise ./libraries/bugs ./cmd/chaos -update \
		-run '^Test(Docs|BugsPage|CommandsPage|BadScenarios|BadSuites|FindingsPage|FaultsPage.*|KindsThatExcludeEachOther|Proofs|Schema.*)$$'

BENCHES = $$(git grep -l '^func Benchmark' -- '*_test.go' | xargs -n1 dirname | sort -u | sed 's|^|./|')

## the race detector on all packages
race: deps-test
	$(RACE) test -race -timeout 30m ./...

# lint checks the files that were added after the release 4139411, the exported Go names, the build for macOS, and go.mod.
.PHONY: lint
lint:
	@scripts/deps.sh lint
	scripts/lint.sh

# check runs the linters on older files too, and then all tests of CI.
check:
	@bad=$$(gofmt -l $$(git ls-files '*.go')); if [ -n "$$bad" ]; then echo "not gofmt-ed: $$bad"; exit 1; fi
	$(GO) vet ./...
	$(GO) tool staticcheck ./...
	staticcheck=$$($(GO) tool -n staticcheck) && for module in kubernetes examples/hosts/go; do \
		(cd $$module && $(GO) vet ./... && "$$staticcheck" ./...) || exit; done
	$(MAKE) test-all

# bench measures the times in docs/internals/measurements.md.
## the benchmarks at their full size
bench: deps
	$(STATIC) test -run '^$$' -bench . -benchtime 1x $(BENCHES)

# once runs each benchmark once, and each fuzz target briefly. It compiles them all together. It
# does not use go test -fuzz, which would compile all dependencies again for coverage. FUZZTIME is a
# number of inputs, because go test sometimes fails at the end of a duration.
FUZZTIME := 10000x
once:
	@dir=$$(mktemp -d) && trap 'rm -r "$$dir"' EXIT && \
	packages=$$(git grep -lE '^func (Benchmark|Fuzz)' -- '*_test.go' | xargs -n1 dirname | sort -u) && \
	$(STATIC) test -c -ldflags='-s -w' -o "$$dir/" $$(printf './%s ' $$packages) && \
	for package in $$packages; do \
		run() { (cd $$package && "$$dir/$${package##*/}.test" -test.run '^$$' "$$@") || exit; }; \
		run -test.short -test.bench . -test.benchtime 1x >/dev/null; \
		for target in $$(cat $$package/*_test.go | sed -n 's/^func \(Fuzz[A-Za-z0-9_]*\).*/\1/p'); do \
			echo "$$package $$target"; run -test.fuzz "^$$target\$$" -test.fuzztime $(FUZZTIME) -test.fuzzcachedir "$$dir"; \
		done; \
	done

# The program does not need the tools of a release, so go.mod does not list them.
RELEASE_TOOLS := github.com/goreleaser/goreleaser/v2@v2.17.0 github.com/CycloneDX/cyclonedx-gomod/cmd/cyclonedx-gomod@v1.10.0

# release builds archives, packages and an image in dist/. It publishes nothing. The first time, it
# also builds its tools, which takes many minutes.
release:
	for tool in $(RELEASE_TOOLS); do GOBIN=$(CURDIR)/release/bin $(STATIC) install "$$tool" || exit; done
	PATH=$(CURDIR)/release/bin:$$PATH goreleaser release --snapshot --clean --parallelism 2

# container-test builds the image of compose/, and runs scenarios in its containers. The first time,
# this takes minutes.
## the containers of compose/ (needs a Docker engine)
.PHONY: container-test
container-test:
	@scripts/deps.sh containers
	$(STATIC) test ./compose -count=1 -v -timeout 30m -run '^Test(Stack|Config)$$' -args -containers

# release-test builds a release, and installs its Debian package in a container.
## the archives, packages and image of a release (needs a Docker engine)
release-test:
	@scripts/deps.sh release
	base=$$(compose/base-image.sh) && export "$$base" GO_IMAGE="$${base#*=}" && $(MAKE) release && \
		$(STATIC) test ./release -count=1 -v -timeout 30m -run '^TestRelease$$' -args -dist "$(CURDIR)/dist"

# install-test installs the last commit from a git URL, and tries it outside the checkout. It takes minutes.
## the installation from a git URL
.PHONY: install-test
install-test: deps-test
	$(STATIC) test ./release -count=1 -v -timeout 0 -run '^TestInstallFromGit$$' -args -install

# fresh-test runs make chaos and make test in a minimal Debian of each of SUITES, with and without sudo. This takes
# half an hour for each. It first follows the advice for systemd with Debian's unit of Redis.
## the two commands of the README on a fresh Debian (needs root)
SUITES := bookworm trixie
.PHONY: fresh-test
fresh-test:
	@scripts/deps.sh fresh
	$(STATIC) test ./internal/remedy -count=1 -run '^TestRestartDelayUnderSystemd$$' -args -systemd
	scripts/fresh-test.sh $(SUITES)

# lease-test tests Leases on a real API server of Kubernetes. If this server is missing, lease-test
# builds it, which takes 10 minutes or more.
## Leases on an API server of Kubernetes
lease-test: export PATH := $(shell $(GO) env GOPATH 2>/dev/null)/bin:$(PATH)
lease-test: build
	command -v kube-apiserver || scripts/kube-apiserver.sh
	$(STATIC) install -C examples/hosts/go ./leaderelection-host
	$(STATIC) test ./cluster/local -count=1 -run '^TestRecordLease$$' -args -kube-apiserver
	./chaos run single/baseline --guard none --lock leaderelection
	./chaos run single/baseline --guard none --lock leaderelection-release

# versus-test calls "chaos versus" on real servers, QUIET times as the machine is, and BURSTS times with 30 busy
# processes for 4 s in each 11 s. Each call must succeed with the same safety cells, and takes minutes.
## chaos versus on real servers, also under bursts of load
QUIET := 5
BURSTS := 5
.PHONY: versus-test
versus-test: deps
	$(STATIC) test ./cmd/chaos -count=1 -timeout 0 -v -run '^TestVersus(CallsAgree|OfAReview)$$' -args -versus-quiet $(QUIET) -versus-bursts $(BURSTS)

# adversary-test simulates RUNS runs with free faults: none may break a lock whose cell says "no". This takes a quarter of an hour.
## free faults against each "no" of chaos versus
RUNS := 50000
.PHONY: adversary-test
adversary-test:
	$(STATIC) test ./versus/internal/search -count=1 -timeout 0 -v -run '^TestAdversary' -args -adversary-runs $(RUNS)

# hammer-test hammers real servers with SEEDS seeds, each third beside four busy processes. It then compares the memory
# of a call of LONGEST with that of a tenth of it, runs on agents, and measures the figures. This takes two hours.
# EARLIER may name another build, to compare the start of the program.
## chaos hammer on real servers, also under load and for long
SEEDS := 20
LONGEST := 30m
.PHONY: hammer-test
hammer-test: deps-test build
	$(STATIC) test ./hammer -count=1 -timeout 0 -v -run '^TestServers' -bench . -benchtime 1x -args -seeds $(SEEDS) -long $(LONGEST) -chaos "$(CURDIR)/chaos"
	$(STATIC) test ./cluster/remote -count=1 -timeout 0 -v -run '^TestDifferential$$' -args -differential
	$(STATIC) test ./cmd/chaos -count=1 -timeout 0 -v -run '^TestStagingWithTheDocumentedACL$$' -args -every-library
	$(STATIC) test ./compose -count=1 -v -run '^TestHammerOnLoopback$$' -args -hammer

# servers-test installs other versions of the servers with micromamba, and runs tests and a suite on
# each, for example: make servers-test SUITE=default SERVERS=valkey-server=9.1
## Redis 6.2 and 8.8, Valkey 9.1 and PostgreSQL 18 (needs micromamba)
SUITE ?= quick
SERVERS ?= redis-server=6.2 redis-server=8.8 valkey-server=9.1
servers-test: deps-test build
	GO='$(GO)' scripts/servers-test.sh '$(SUITE)' postgresql=18 $(SERVERS)

valkey-test: servers-test

# app-test checks the answers of "chaos app" for many applications, TIMES times each. One pass takes
# some minutes. With RECORD=-record TIMES=1, it saves the rounds that "make test" judges again.
## most applications for chaos app
TIMES := 10
.PHONY: app-test
app-test: deps-test build
	$(STATIC) test ./app -count=$(TIMES) -timeout 0 -run '^Test(Acceptance|Twice)$$' -args -chaos "$(CURDIR)/chaos" $(RECORD)

# spring-test builds examples/apps/billing with Maven, and checks the verdict of "chaos app" for each of
# its variants. This takes long. With EARLIER=PROGRAM, it also compares the time with that of another release.
## chaos app on Spring Boot with Redisson and ShedLock (needs Maven)
.PHONY: spring-test
spring-test: build
	@scripts/deps.sh spring
	mvn -B -q -f examples/apps/billing/pom.xml package
	$(STATIC) test ./examples/apps -count=1 -v -timeout 0 -run '^TestBilling$$' -bench Billing -benchtime 1x -args -chaos "$(CURDIR)/chaos" -earlier "$(EARLIER)"

# explore-test checks that each of TIMES searches on real servers finds the bug of each faulty lock, and
# that no correct lock is accused. This takes long.
## chaos explore on real servers, for each example lock
.PHONY: explore-test
explore-test: deps
	LOCKCHAOS_EXPLORE_CALLS=$(TIMES) $(STATIC) test -p 1 ./explore/internal/servers ./locktest -count=1 -timeout 0 -v -run '^Test(EveryLock|RunRedlock)$$'

# generated-test searches LOCKS locks and as many elections, of which every second has one mistake.
# WITHOUT=Locks LOCK=17 repeats one election.
## chaos explore on generated locks and elections whose truth is known
.PHONY: generated-test
generated-test: deps
	$(STATIC) test ./explore -count=1 -timeout 0 -v -run '^TestGenerated(Locks|Elections)$$/$(LOCK:%=^%$$)' -skip '^TestGenerated$(WITHOUT)$$' -args -locks $(or $(LOCKS),200) -seed $(or $(SEED),1)

## the line of a wrong command, with the newest clients for Python and Node (needs pip and npm)
.PHONY: clients-test
clients-test: deps
	$(STATIC) test ./explore -count=1 -timeout 0 -v -run '^TestSourcesOfNewestClients$$' -args -newest-clients

# record-test repeats each known bug on a version that has it, and on the version that fixes it. It
# installs these versions, and takes long. BUG=redisson or BUG=redisson/next-thread chooses some.
## the known bugs of docs/bugs.md (needs Maven, npm and pip)
.PHONY: record-test
record-test: export PATH := $(shell $(GO) env GOPATH 2>/dev/null)/bin:$(PATH)
record-test: deps-test build
	$(STATIC) test ./libraries/bugs -count=1 -timeout 0 -v -run '^TestRecord$$/$(BUG)' -args -chaos "$(CURDIR)/chaos"

# bugs searches the buggy and the fixed version of each fixed bug with default flags, and prints how many
# it found. This takes hours. BUG chooses some as above. SEARCHES=DIR keeps the searches, and uses those that are there.
# It fails if it misses a bug that docs/bugs.md marks as found.
# With TIMES=10, a bug counts if nine of ten searches find it. Each ends at the first sight of the bug.
## chaos explore on both versions of each fixed bug (needs Maven, npm and pip)
.PHONY: bugs
bugs: TIMES := 1
bugs: deps-test build
	$(STATIC) test ./libraries/bugs -count=1 -timeout 0 -v -run '^TestScore$$/$(BUG)' -args -chaos "$(CURDIR)/chaos" -searches "$(abspath $(SEARCHES))" -times $(TIMES)

# bugs-short replays the failures in explore/testdata/failures, and checks that a default search still plans them.
# BUG chooses some as above. With ONLY=contention,lost-reply, it first saves a new failure of BUG from such a search.
## the saved failures of known bugs (needs Maven, npm and pip)
.PHONY: bugs-short
bugs-short: deps-test build
	$(STATIC) test ./explore -count=1 -timeout 0 -v -run '^TestSavedFailures$$/$(BUG)' -args -chaos "$(CURDIR)/chaos" -record "$(if $(BUG),$(ONLY))"

# clock-test searches a library of each ecosystem ten times, five of them under load, and compares the counts. This takes
# an hour. With EARLIER=PROGRAM, it also compares the times of six searches with another release, which takes hours.
## repeated searches on the virtual clock (needs Maven, npm and pip)
.PHONY: clock-test
clock-test: deps-test build
	$(STATIC) test ./libraries/bugs -count=1 -timeout 0 -v -run '^TestSearchRepeats$$' -bench Search -benchtime 1x -args -chaos "$(CURDIR)/chaos" -earlier "$(EARLIER)"

# runtimes-test runs a short search with each of eleven runtimes and servers from conda-forge, and fails if a schedule
# leaves the virtual clock. RUNTIME=nodejs or RUNTIME=openjdk-25 chooses some. RUNTIMES=DIR keeps them for the next
# call. For root, the user postgres must be able to enter that folder.
## the virtual clock with other versions of Node, Java, Python and the servers (needs micromamba)
.PHONY: runtimes-test
runtimes-test: deps
	dir=$$(mktemp -d) && trap 'rm -rf "$$dir"' EXIT && chmod 755 "$$dir" && \
	$(STATIC) test ./cmd/chaos -count=1 -timeout 0 -v -run '^TestRuntimesKeepTheClock$$/$(RUNTIME)' -args -runtimes "$(or $(abspath $(RUNTIMES)),$$dir)"

# arm64-test boots an emulated Debian, and runs the tests of the clock and a short search there. KERNEL names the package of
# another kernel, and RUN chooses tests. SYSTEM=DIR keeps the system for the next call.
## the virtual clock on arm64 (needs Debian's QEMU)
.PHONY: arm64-test
arm64-test:
	@scripts/deps.sh arm64
	GO='$(GO)' scripts/arm64-test.sh

# libraries-test installs the newest tested version of each library, and checks that the search of each form
# shows the bugs that the record expects. This takes about three hours. FORM=redis-py or FORM=redis-py/with chooses some.
## chaos explore for each form of each library
.PHONY: libraries-test
libraries-test: deps-test build
	$(STATIC) test ./libraries/bugs -count=1 -timeout 0 -v -run '^TestEveryForm$$/$(FORM)' -args -chaos "$(CURDIR)/chaos"

# soak-test interrupts the full suite TIMES times, and tries each false claim of a client as often.
## many rounds of interrupts and of false claims
.PHONY: soak-test
soak-test: deps-test
	LOCKCHAOS_LEAK_ROUNDS=$(TIMES) LOCKCHAOS_TRIALS=$(TIMES) $(STATIC) test -p 1 ./cmd/chaos ./runner -count=1 -timeout 0 -run '^Test(Leaks|Claims)$$'

deps:
	@scripts/deps.sh

deps-test: release/bin/nfpm
	@scripts/deps.sh test

# The test of the deb uses nFPM, at the version that GoReleaser in RELEASE_TOOLS contains.
release/bin/nfpm: Makefile
	GOBIN=$(CURDIR)/release/bin $(STATIC) install github.com/goreleaser/nfpm/v2/cmd/nfpm@v2.47.0
	@touch $@
