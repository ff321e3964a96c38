# muster: one command for each thing that a person or CI wants of it. `make help` lists them.

GO      ?= go
OUT     ?= runs
SEED    ?= 1
SEEDS   ?= 1
JOBS    ?=
# The baseline that `make regress` holds the current tree against, of how many seeds it is, and how many are run against it.
BASELINE       := reports/testdata/baseline.json
# A change in a single one of the catalog's scenarios can be told from chance with six against twenty, not with fewer.
BASELINE_SEEDS := 20
REGRESS_SEEDS  := 6

# DWARF is a tenth of compiling, which is most of the first run. For a debugger, build with the go command.
lean := -gcflags=all=-dwarf=false -ldflags=-w

# No simulation spends time in these packages. Without inlining they compile in three quarters of the time.
cold := crypto net/http vendor go html text mime log archive debug encoding/xml encoding/asn1 math/big \
  google.golang.org golang.org/x/net golang.org/x/text golang.org/x/image golang.org/x/mod github.com/nats-io \
  github.com/spf13 github.com/vbauerster github.com/jedib0t github.com/klauspost/compress/s2 \
  ./cmd ./conformance ./findings ./nodes ./registries ./sweep ./scenarios/live ./scenarios/timings ./scenarios/compared
build/muster guests build/fast.mod: uninlined := $(foreach tree,$(cold),'-gcflags=$(tree)/...=-dwarf=false -l')

# Whatever simulates is built with a wazero that leaves out bounds checks, which doubles its speed; build/fast.mod names it
# (sim/machine/unchecked). CHECKED=1 does without, and finds the same. minimal is gonum's: plots are SVG and nothing else.
ifeq ($(CHECKED),)
fast := build/fast.mod
build/muster guests test conformance bench bench-explore bench-sweep defects mutants examples fuzz install dist doors: export GOFLAGS += $(lean) -tags=unchecked,minimal '-modfile=$(CURDIR)/build/fast.mod'
else
export MUSTER_ENGINE := own
endif

# Go's compiler needs a seventh less time if it collects no garbage before it holds this much. Most packages never do.
quick := GOGC=off GOMEMLIMIT=512MiB

# Nothing of ours has C in it. What is packed must run where there is no C library.
export CGO_ENABLED ?= 0

SIMULATE_FLAGS := --seed $(SEED) --seeds $(SEEDS) --out $(OUT) $(if $(JOBS),--jobs $(JOBS))

.DEFAULT_GOAL := help

# sim is a folder, too: without a rule, make would say that there is nothing to be done for it.
.PHONY: simulate sim
sim: simulate
simulate: $(if $(wildcard build/guests),build/muster,first-build) ## run the catalog's scenarios (SCENARIO=leader-isolated SEED=7 SEEDS=20 JOBS=2 OUT=runs)
	build/muster simulate $(SCENARIO) $(SIMULATE_FLAGS)

.PHONY: scenarios
scenarios: build/muster ## list the catalog, one sentence each
	@build/muster scenarios

.PHONY: timings
timings: build/muster ## time what a cluster does, beside what a real Nacos took (EXPERIMENT=kill-leader SEEDS=8); runs/timings/timings.html
	build/muster timings $(EXPERIMENT) --seed $(SEED) --seeds $(if $(filter 1,$(SEEDS)),8,$(SEEDS)) --out $(OUT)/timings $(if $(JOBS),--jobs $(JOBS))

.PHONY: timings-table
timings-table: timings ## make docs/timings.md, the table of all experiments with eight seeds, anew
	cp $(OUT)/timings/timings.md docs/timings.md

PACKAGES ?= ./...
.PHONY: test
test: $(fast) ## run all tests, the catalog of scenarios (go test ./scenarios) included (PACKAGES=./sim/...)
	$(GO) test -timeout 30m $(PACKAGES)

.PHONY: verify
verify: build/muster ## run every scenario twice and compare the traces record by record
	build/muster simulate $(SCENARIO) $(SIMULATE_FLAGS) --verify

.PHONY: live
live: build/muster build/registry build/workload ## run a scenario on real processes (SCENARIO=leader-killed)
	build/muster live $(or $(SCENARIO),calm) --out $(OUT)

.PHONY: conformance
conformance: $(fast) ## hold the node against recordings of real clusters, simulated and natively; any other with TARGET=ip:port,ip:port,ip:port
	$(GO) test -count=1 -timeout 30m -v ./conformance $(if $(TARGET),-run TestTarget -target $(TARGET),-native)

.PHONY: differential
differential: build/registry ## send a real Nacos (java 17, mvn; or TARGET=ip:port) and the node the same random requests, and compare (SEED=7 FOR=1h)
	$(GO) run ./conformance/differential --seed $(SEED) $(if $(FOR),--for $(FOR)) $(if $(TARGET),--target $(TARGET))

.PHONY: regress
regress: build/muster ## run the catalog and hold it against the committed baseline; fails on a regression
	rm -rf build/regress
	build/muster simulate --seed 1 --seeds $(REGRESS_SEEDS) --out build/regress
	build/muster compare $(BASELINE) build/regress

.PHONY: baseline
baseline: build/muster ## make the committed baseline anew (do it when a change of behaviour is meant)
	rm -rf build/baseline
	build/muster simulate --seed 1 --seeds $(BASELINE_SEEDS) --out build/baseline
	build/muster compare --write $(BASELINE) build/baseline

.PHONY: bench
bench: $(fast) ## measure how fast worlds run: a table, and build/bench.json
	@mkdir -p build
	$(GO) test -timeout 30m -run '^$$' -bench . -benchtime 1x ./scenarios/bench -figures $(CURDIR)/build/bench.json

.PHONY: bench-node
bench-node: build/registry ## measure what a native node costs: processor time an operation, memory; a table, and build/bench-node.json (ONLY=push)
	$(GO) run ./cmd/benchnode --registry build/registry --figures build/bench-node.json $(if $(ONLY),--only $(ONLY))

.PHONY: bench-explore
bench-explore: $(fast) ## measure guided against random search, into docs/explore.md (SEARCHES=20 LIMIT=2m SEED=1)
	$(GO) run ./cmd/benchexplore -page docs/explore.md -seed $(SEED) -limit $(or $(LIMIT),2m) -searches $(or $(SEARCHES),20) guidance

.PHONY: defects
defects: $(fast) ## search for each defect, and make their table in docs/explore.md anew (LIMIT=2m SEED=1)
	$(GO) test ./scenarios -run TestRareDefects -rare
	$(GO) run ./cmd/benchexplore -page docs/explore.md -seed $(SEED) -limit $(or $(LIMIT),2m) defects

.PHONY: mutants
mutants: $(fast) ## measure how many of 100 mutants of the node are caught, into docs/mutants.md (LIMIT=10s ONLY=survivors JOBS=2)
	$(GO) run ./internal/mutants -seed $(SEED) $(if $(LIMIT),-limit $(LIMIT)) $(if $(JOBS),-jobs $(JOBS)) run $(ONLY)

.PHONY: bench-sweep
bench-sweep: build/muster ## measure what a sweep's queue costs, and what a second worker brings; on Linux (ONLY=Workers SEEDS=40)
	$(GO) test -timeout 30m -run '^$$' -bench 'Sweep/$(ONLY)' -benchtime 1x ./cmd/queue -seeds $(if $(filter 1,$(SEEDS)),20,$(SEEDS))

.PHONY: sweep-examples
sweep-examples: ## check examples/sweep against the schemas of Kubernetes and GitHub; needs kubernetes-validate, actionlint, shellcheck
	kubernetes-validate --strict examples/sweep/kubernetes.yaml
	actionlint examples/sweep/github.yaml
	shellcheck examples/sweep/over-ssh

.PHONY: picture
picture: build/muster ## draw the README's pictures anew, with a headless chromium
	build/muster simulate leader-isolated --seed 7 --out build/picture
	@mkdir -p docs
	chromium --headless --no-sandbox --disable-gpu --no-first-run --disable-background-networking --disable-component-update --disable-sync \
	  --user-data-dir=$$(mktemp -d) --hide-scrollbars --window-size=1100,1190 --screenshot=$(CURDIR)/docs/leader-isolated.png \
	  file://$(CURDIR)/build/picture/leader-isolated-seed7/report.html
	for plot in latency leaders; do cp build/picture/leader-isolated-seed7/plots/$$plot.svg docs/leader-isolated-$$plot.svg; done

.PHONY: mysql
mysql: ## hold the MySQL health check against a MySQL server in the test's own process, and a real one where one is installed; a module of its own, which fetches that server
	cd nodes/probe/mysqltest && CGO_ENABLED= GOFLAGS= $(GO) test -count=1 -v ./...

.PHONY: findings
findings: build/muster ## find the bugs of released servers again, and make the table in docs/findings.md anew (BUG=raft-612 SEARCHES=20 JOBS=2)
	build/muster find $(BUG) --table docs/findings.md --searches $(or $(SEARCHES),20) --seed $(SEED) --out build/findings $(if $(JOBS),--jobs $(JOBS))

# Runs are kept only for the same executable, so it must not change with every commit or edit of the page.
registries: stamp := -buildvcs=false
.PHONY: registries
registries: build/muster ## put registries side by side, and make their rows in docs/registries.md anew (REGISTRY=etcd SEEDS=3)
	build/muster registries $(REGISTRY) --seed $(SEED) --seeds $(if $(filter 1,$(SEEDS)),3,$(SEEDS)) --out $(OUT)/registries --page docs/registries.md

.PHONY: examples
examples: $(fast) ## run programs that are not ours on simulated machines, each twice (examples/README.md)
	$(GO) test -count=1 -timeout 30m -run TestExamples -v ./cmd/muster -examples
	MUSTER_SERVERS=1 $(GO) test -count=1 -timeout 30m -run 'TestEtcdIsDeterministic|TestSimulatedEtcd' -v ./findings ./cmd/muster
	for example in echo orders; do (cd examples/$$example && GOFLAGS= $(GO) test -count=1 -v .) || exit 1; done

PREFIX ?= /usr/local
.PHONY: install
install: $(fast) build/licenses.txt ## install muster and what it needs, so that it runs anywhere (PREFIX=$HOME/.local)
	packaging/pack $(DESTDIR)$(PREFIX)

# What is packed is named by the last tag.
VERSION   ?= $(or $(shell git describe --tags --always --dirty 2>/dev/null),unknown)
PLATFORMS ?= linux-amd64 linux-arm64 darwin-amd64 darwin-arm64
.PHONY: dist
dist: $(fast) build/licenses.txt ## pack an archive for each system, and a folder to build a container of; all in build/dist (PLATFORMS=linux-amd64)
	rm -rf build/dist && mkdir -p build/dist
	cp packaging/Containerfile build/dist
	$(MAKE) -s notes > build/dist/notes.md
	set -e; for platform in $(PLATFORMS); do \
	  name=muster-$(VERSION)-$$platform; \
	  GOOS=$${platform%-*} GOARCH=$${platform#*-} packaging/pack build/dist/$$name; \
	  tar -C build/dist -czf build/dist/$$name.tar.gz $$name; \
	done

.PHONY: notes
notes: ## print the release notes: what the commits since the last release's tag say that they do
	@last=$$(git describe --tags --abbrev=0 HEAD^ 2>/dev/null || echo $(RELEASE)); \
	printf '# muster %s\n\nSince %s:\n\n' '$(VERSION)' "$$last"; git log --no-merges --reverse --format='- %s' "$$last..HEAD"

.PHONY: module
module: ## give this module another path, to publish it there (MODULE=github.com/you/muster)
	packaging/rename $(or $(MODULE),$(error want MODULE=github.com/you/muster))

.PHONY: doors
doors: $(fast) ## try all ways in: installed, packed, as a tool of another module, under another path, in others' CI
	$(GO) test -count=1 -timeout 30m -v ./packaging -doors

# The release that is installed is what all other tests run with.
RELEASES ?= $(filter-out declaration $(shell $(GO) env GOVERSION),$(shell head -1 sim/guest/releases.txt))
.PHONY: releases
releases: build/muster ## simulate and judge what the other releases of Go build that are supported (docs/go-releases.md)
	$(GO) test -count=1 -run 'TestReleases|TestAnotherGoIsFetched' ./sim/guest
	set -e; for release in $(RELEASES); do \
	  GOTOOLCHAIN=$$release build/muster simulate leader-isolated connections-whole-registry --seed 7 --out build/releases/$$release; \
	done

.PHONY: fuzz
fuzz: $(fast) ## fuzz every decoder for a minute each
	@for package in $$(grep -rl --include='*_test.go' 'func Fuzz' . | xargs -n1 dirname | sort -u); do \
	  for target in $$(grep -rhoE --include='*_test.go' 'func Fuzz[A-Za-z0-9]+' $$package/*_test.go | sed 's/func //' | sort -u); do \
	    echo "== $$package $$target"; $(GO) test -run '^$$' -fuzz "^$$target$$" -fuzztime $(or $(FUZZTIME),60s) $$package || exit 1; \
	  done; done

.PHONY: generate
generate: ## make all generated files anew
	$(GO) generate ./...

.PHONY: lint
lint: api ## gofmt, go vet (native and as a guest), staticcheck, and what users' programs call
	@unformatted=$$(gofmt -l $$(git ls-files '*.go')); [ -z "$$unformatted" ] || { echo "gofmt would change: $$unformatted"; exit 1; }
	$(GO) vet ./...
	GOOS=wasip1 GOARCH=wasm $(GO) vet ./model/... ./nodes/... ./cmd/registry ./cmd/workload ./findings/clients ./findings/clients/nats
	$(GO) tool staticcheck ./...

# The last release, by its tag or commit.
RELEASE  := 52a3a8d
# The commit whose exported names, in every importable package, must keep working.
API_BASE := d2dfc30
APIDIFF  := GOFLAGS= $(GO) run golang.org/x/exp/cmd/apidiff@v0.0.0-20261211212107-2c960c75c82f
.PHONY: api
api: ## compare the exported names with API_BASE; fails if programs that use them would no longer build
	@git cat-file -e '$(API_BASE)^{commit}' 2>/dev/null || \
	  { echo "api: cannot compare: commit $(API_BASE) is missing; run git fetch --unshallow" >&2; exit 1; }; \
	set -e; old=$(CURDIR)/build/api-$(API_BASE); \
	if [ ! -f $$old ]; then \
	  rm -rf build/release; mkdir -p build/release; git archive $(API_BASE) | tar -xC build/release; \
	  (cd build/release; $(APIDIFF) -m -w $$old.new $$($(GO) list -m)); mv $$old.new $$old; rm -rf build/release; \
	fi; \
	$(APIDIFF) -m -w build/api $$($(GO) list -m); \
	$(APIDIFF) -m -incompatible $$old build/api > build/api.txt; \
	! grep '^- ' build/api.txt | grep -Ev '^- (\./|package [^ ]*/)cmd/'

.PHONY: build
build: build/muster build/registry build/workload ## build the three programs into build/

.PHONY: build/muster build/registry build/workload
build/muster: $(fast)
build/muster build/registry build/workload:
	@mkdir -p build
	@[ -f $@ ] || echo "building $@: the first time that takes a minute or two …" >&2
	@$(quick) $(GO) build $(uninlined) $(stamp) -o $@ ./cmd/$(@F)

# The first time, muster and the node are built side by side, on half of the processors each. They take about equally long.
.PHONY: first-build guests
first-build: $(fast)
	@GOMAXPROCS=$$(( ($${GOMAXPROCS:-$$(nproc 2>/dev/null || getconf _NPROCESSORS_ONLN)} + 1) / 2 )) $(MAKE) -s -j2 build/muster guests

# The tags are those of scenarios/simulated.
guests: $(fast)
	@$(quick) $(GO) run $(uninlined) ./sim/guest/prebuild -cache build/guests -tags grpcnotrace ./cmd/registry

# What dist and install pack for the sake of those whose work is linked in.
build/licenses.txt: go.mod packaging/licenses/main.go
	@mkdir -p build
	GOFLAGS= GOOS= GOARCH= $(GO) run ./packaging/licenses ./cmd/muster ./cmd/registry ./cmd/workload ./cmd/queue ./cmd/decode ./conformance/player > $@.new && mv $@.new $@

build/fast.mod: go.mod go.sum $(shell find sim/machine/unchecked sim/graft -type f)
	@echo "preparing the engine …" >&2
	@GOFLAGS='$(lean)' $(quick) $(GO) run $(uninlined) ./sim/machine/unchecked/prepare build >/dev/null

.PHONY: clean
clean: ## remove what was built and run (caches of compiled guests stay in the user's cache folder)
	rm -rf build runs

.PHONY: help
help: ## this list
	@grep -hE '^[a-z-]+:.*##' $(MAKEFILE_LIST) | sed -E 's/:[^#]*##/\t/' | awk -F'\t' '{printf "  make %-10s %s\n", $$1, $$2}'
