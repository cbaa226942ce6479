# "make help" lists the targets. "make chaos" and "make test" must do without GNU tools, and work with make 3.81,
# which macOS has.

GO ?= go
export GO
# -trimpath keeps the path of this clone out of the packages, so all clones on a machine share the
# build cache. The compiler is faster without data for debuggers.
# Without inlining, a package compiles a third faster. So these packages do without it: the large clients, and all code
# that the simulation, the checker and the proxies spend no time in. We do not trim the clients' code, because users run it.
NOT_INLINED := crypto/tls crypto/x509 database/... debug/... encoding/gob encoding/xml html/... net/http/... text/template/... vendor/... \
	deps.dev/... go.etcd.io/... go.opentelemetry.io/... go.uber.org/zap/... go.yaml.in/... golang.org/x/mod/... golang.org/x/net/... golang.org/x/text/... \
	google.golang.org/... k8s.io/... sigs.k8s.io/... github.com/google/gnostic-models/... \
	$(foreach p,chromedp compose-spec fxamacker go-redis golang jackc nats-io pandatix pelletier prometheus redis rs santhosh-tekuri spf13 zeromicro,github.com/$(p)/...) \
	$(foreach p,cli report cluster/local cluster/remote engine/catalogue engine/deployment engine/libraries engine/lockspec \
		$(addprefix commands/,advise app inventory versus hammer/answer hammer/confirm hammer/plan hammer/search hammer/tally),lockchaos/internal/$(p)/...) \
	lockchaos/internal/commands/explore lockchaos/internal/commands/hammer
export GOFLAGS := $(GOFLAGS) -trimpath -gcflags=all=-dwarf=false $(foreach p,$(NOT_INLINED),'-gcflags=$(p)=-dwarf=false -l') \
	-gcflags=lockchaos/internal/cluster/local/links=-dwarf=false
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
COMMIT := $(shell git rev-parse --short HEAD 2>/dev/null)
LDFLAGS := -w -X lockchaos/internal/engine/results.Commit=$(COMMIT)

.PHONY: has-go help build chaos quick test test-ci test-all test-slow bugs bugs-short lint names release deps deps-test

define HELP
make chaos       builds ./chaos, and hammers three locks on real servers
make build       only builds ./chaos
make deps        installs Redis, PostgreSQL, libfaketime and Python, if they are missing

make quick       go test ./...: the tests that need no server
make test        these, and the main paths on real servers; run it before each commit
make lint        the linters, and the build for macOS
make test-all    all tests of CI; .ci/run adds make lint
make test-slow   all other tests that need no Docker engine; this takes many hours
make PART-test   one part, as in make long-test; scripts/test-tier.sh lists the parts

make names       updates the generated pages and golden files
make release     builds archives, packages and an image in dist/

One test of any tier:  LOCKCHAOS_TEST_TIER=any go test ./internal/engine/runner -run TestClaims
More about tests:      docs/internals/architecture.md
endef

help: export HELP_TEXT = $(HELP)
help:
	@echo "$$HELP_TEXT"

has-go:
	@command -v $(GO) >/dev/null || { echo "Go is missing: install version 1.27 or later from https://go.dev/dl, and add it to PATH" >&2; exit 1; }

build: has-go
	@scripts/heartbeat.sh "building; the first time takes minutes" $(STATIC) build -ldflags '$(LDFLAGS)' -o chaos ./cmd/chaos

# chaos installs missing packages, and hammers one Redis, Sentinel and Redlock.
chaos: has-go deps build
	@scripts/on-this-machine.sh hammer

CORES := $(shell getconf _NPROCESSORS_ONLN)

quick: has-go
	LOCKCHAOS_TEST_TIER= $(STATIC) test -vet=off ./...

# Tests on real servers wait about half of the time, so two share a core. The test cache would not notice a new server,
# so -count=1 disables it. make lint runs vet.
test: has-go deps
	@LOCKCHAOS_TEST_TIER=main scripts/heartbeat.sh "testing; the first time also compiles for minutes" \
		$(STATIC) test -count=1 -vet=off -timeout 20m -p $(CORES) -parallel $$((2 * $(CORES))) ./...
	@scripts/deps.sh report
	@echo "not run: the further tests of CI (make test-all), and the slow tests (make test-slow)"

test-ci: has-go
	@scripts/heartbeat.sh "running the further tests of CI" scripts/test-tier.sh alone race ci

test-all: test
	@$(MAKE) --no-print-directory test-ci

PARTS := slow
test-slow: has-go
	@scripts/test-tier.sh $(PARTS)

%-test: has-go
	@scripts/test-tier.sh $*

bugs bugs-short: has-go
	@scripts/test-tier.sh $@

lint:
	@scripts/deps.sh lint
	scripts/lint.sh

names:
	LOCKCHAOS_TEST_TIER=any $(STATIC) test ./faults ./internal/engine/scenario ./internal/report ./checker ./internal/commands/advise ./internal/engine/deployment ./internal/engine/libraries/bugs ./internal/cli -update \
		-run '^Test(Docs|BugsPage|CommandsPage|SettingsPage|BadScenarios|BadSuites|FindingsPage|FaultsPage|KindsThatExcludeEachOther|Proofs|Schema.*)$$'

# The program does not need the tools of a release, so go.mod does not list them.
RELEASE_TOOLS := github.com/goreleaser/goreleaser/v2@v2.17.0 github.com/CycloneDX/cyclonedx-gomod/cmd/cyclonedx-gomod@v1.10.0

# release builds archives, packages and an image in dist/. It publishes nothing. The first time, it
# also builds its tools, which takes many minutes.
release:
	for tool in $(RELEASE_TOOLS); do GOBIN=$(CURDIR)/scripts/bin $(STATIC) install "$$tool" || exit; done
	PATH=$(CURDIR)/scripts/bin:$$PATH goreleaser release --snapshot --clean --parallelism 2

deps:
	@scripts/deps.sh

deps-test: scripts/bin/nfpm
	@scripts/deps.sh test

# The test of the deb uses nFPM, at the version that GoReleaser in RELEASE_TOOLS contains.
scripts/bin/nfpm: Makefile
	GOBIN=$(CURDIR)/scripts/bin $(STATIC) install github.com/goreleaser/nfpm/v2/cmd/nfpm@v2.47.0
	@touch $@
