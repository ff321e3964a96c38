# Targets for maintainers, included by the Makefile. `make help-all` lists them.

# The last release. Its examples must keep compiling, and make regress compares with it.
RELEASE := f27b8bc0

# These targets run simulations through the go command.
test-race conformance generated soak doors simulate-releases upgrade fuzz: export GOFLAGS += $(fast_flags)
bench-explain bench-sweep defects programs: export GOFLAGS += $(fast_flags)
test-race test-modules lint: export GOGC ?= 400

# These targets run their tests in full.
campaigns conformance generated examples doors releases defects: export MUSTER_CAMPAIGNS := 1

slow_test := MUSTER_SLOW=1 $(GO) test -vet=off -count=1 -timeout 30m -v
# $(call seeds,N) is SEEDS, or N if SEEDS is 1, its default.
seeds = $(if $(filter 1,$(SEEDS)),$(1),$(SEEDS))

.PHONY: help-all
help-all: help
	@echo; echo "For maintainers:"; $(list_targets) tools.mk

# Checks

.PHONY: test-slow test-race test-standard lint
.PHONY: released-examples baseline conformance examples doors mysql releases simulate-releases fuzz
.PHONY: campaigns generated soak sweep-examples test-modules list-modules build/expect
.PHONY: ci-tests ci-families ci-regress ci-claims ci-standard ci-wazero

ACTIONLINT := $(GO) run github.com/rhysd/actionlint/cmd/actionlint@v1.7.12

# Busy processors would disturb the tests that run in real time, so those come first. The drivers' tests build servers,
# and take turns. The others mostly wait, and overlap.
drivers   := ./registries/...
real_time := ./conformance ./internal/runner/live ./cmd/muster/live ./cmd/muster/registries ./cmd/queue
longest   := ./cmd/muster ./scenarios ./packaging
timeout   := -timeout $(if $(filter 1,$(MUSTER_CAMPAIGNS)),3h,2h)
all_tests  = MUSTER_SLOW=1 $(go_test) $(timeout) $(TESTFLAGS)
test-slow: $(fast) ## run all tests of this module, including every scenario; takes up to an hour (PACKAGES=./checker)
ifeq ($(PACKAGES),)
	@status=0; $(all_tests) -p 5 -parallel 4 $(real_time) || status=1; $(all_tests) -p 1 $(drivers) || status=1; \
	  $(MAKE) -s test MUSTER_SLOW=1 first='$(longest)' left_out='$(real_time) $(drivers) $(except)' tier_flags='$(timeout)' && \
	  exit $$status
else
	@$(all_tests) -p 1 $(PACKAGES)
endif

# The node, and the harness's pools of jobs.
RACE_PACKAGES := ./nodes/... ./cmd/registry ./model/pool ./internal/runner ./internal/search/reduce
RACE_PACKAGES += ./internal/search/diagnose ./simtest/simtestcore ./internal/runner/target
RACE_PACKAGES += ./cmd/muster/test
# The race detector needs cgo. The programs that the tests build do not. With several processors, the detector can crash
# on the timers of testing/synctest (go.dev/issue/78156). It finds races with one too. It makes the tests of huge
# messages many times slower, so only test-slow runs those.
huge_messages := ^Test(ClientsBeyondAMessageComeInParts|ListsBeyondAMessage)
test-race: PACKAGES = $(RACE_PACKAGES)
test-race: $(fast) ## run the tests of the node and the harness with the race detector; needs a C compiler
	@CGO_ENABLED=1 $(all_tests) -race -parallel 2 -exec 'env CGO_ENABLED=0 GOMAXPROCS=1' \
	  -skip "$(huge_messages)$(if $(SKIP),|$(SKIP))" $(PACKAGES)

# muster test exits with 1 for the expected failures too, so the list decides.
standard := .ci/standard
test-standard: build/muster ## run Go's own tests of os, net and others on simulated machines
	build/muster test -json -short --seeds 1 $(jobs) \
	  $$(awk '/^[a-z]/ {print $$1}' $(standard)) >build/standard.json || [ $$? = 1 ]
	$(GO) run ./tools/expect standard $(standard) <build/standard.json

go_vet = $(quick) $(GO) vet $(parallel)
lint: ## check formatting, and run go vet, staticcheck and actionlint
	@unformatted=$$(gofmt -l $$(git ls-files '*.go')); \
	  [ -z "$$unformatted" ] || { echo "gofmt would change: $$unformatted"; exit 1; }
	@$(call compile,the tests,list -export -test) ./... # staticcheck would compile these more slowly
	$(go_vet) ./...
	$(go_vet) -tags=minimal,lean $$($(GO) list -tags=lean -f '{{range .GoFiles}}cmd/muster/{{.}} {{end}}' ./cmd/muster)
	GOOS=wasip1 GOARCH=wasm $(go_vet) ./nodes/... ./cmd/registry ./cmd/workload/... ./cmd/storeclients/nats
	$(GO) tool staticcheck ./...
	$(ACTIONLINT) .github/workflows/*.yml examples/sweep/github.yaml

# The examples stand for users' programs.
released-examples: ## compile the examples of the last release against this checkout
	rm -rf build/released && mkdir -p build/released
	git archive -o build/released/examples.tar $(RELEASE) examples && tar -C build/released -xf build/released/examples.tar
	set -e; for file in $$(grep -rl --include=go.mod '^replace muster ' build/released); do \
	  $(GO) mod edit -replace 'muster=$(CURDIR)' $$file; \
	  $(call compile,an example,-C $${file%/*} list -mod=mod -export -test) ./...; \
	done

# The base's runs are reused only by the same executable, so a commit must not change it.
regress bench-alarms: stamp := -buildvcs=false

BASELINE       := build/baseline.json
BASELINE_SEEDS := 20
baseline: build/muster ## write a baseline for muster compare (SCENARIO=split BASELINE=build/baseline.json)
	rm -rf build/baseline
	build/muster simulate $(SCENARIO) --all --failover-probe --seed 1 --seeds $(BASELINE_SEEDS) --out build/baseline $(jobs)
	build/muster compare --write $(BASELINE) build/baseline

conformance: $(if $(TARGET),build/muster,$(fast)) ## replay the Nacos recordings against the node, simulated and live (or TARGET=ip:port,ip:port,ip:port)
	$(if $(TARGET),build/muster conformance --target '$(TARGET)',$(slow_test) ./conformance)

generated: $(fast) ## compare simulated machines with this Linux, on generated programs (SEED=1 PROGRAMS=10000)
	$(slow_test) -timeout 0 -run TestGeneratedPrograms ./sim -first-program $(SEED) -programs $(or $(PROGRAMS),10000)

campaigns: ## run the slow tests with all their seeds, programs and servers (PACKAGES=./scenarios)
	$(MAKE) test-slow

soak: $(fast) ## look for false alarms on the undamaged node (SEED=1 SCENARIOS=2000 RUNS=3000 JOBS=2 KEEP=1)
	rm -rf build/soak
	$(GO) run ./tools/soak -seed $(SEED) -scenarios $(or $(SCENARIOS),2000) -runs $(or $(RUNS),3000) \
	  -out build/soak $(jobs) $(if $(KEEP),-keep)

examples: ## test the examples, and released servers on simulated machines
	$(slow_test) -run TestExamples ./cmd/muster
	$(slow_test) -run 'TestEtcdIsDeterministic|TestSimulated(Etcd|Consul)' ./internal/runner/findings ./cmd/muster
	$(slow_test) -run 'TestRegistry(Etcd|NATS|Consul)' ./simtest
	$(MAKE) test-modules MODULES='$(filter examples/%,$(MODULES))' PACKAGES='-count=1 -v .'

doors: $(fast) ## test every way to install muster
	$(slow_test) ./packaging

mysql: ## test the MySQL health check against an embedded server, and against a real one if installed
	$(MAKE) test-modules MODULES=nodes/probe/mysqltest PACKAGES='-count=1 -v .'

# The other modules that have tests, in their top folder. The modules under testdata are the input of other tests.
MODULES = $(foreach file,$(shell git ls-files '*/go.mod' ':!*/testdata/*'),\
  $(if $(wildcard $(dir $(file))*_test.go),$(file:/go.mod=)))
list-modules:
	@echo $(MODULES)

test-modules: PACKAGES = .
test-modules: ## run the tests of the other modules in this repository (MODULES=examples/echo)
	status=0; for module in $(MODULES); do \
	  $(GO) -C $$module test -timeout 1h -toolexec 'env $(quick)' $(TESTFLAGS) $(PACKAGES) || \
	    status=1; \
	done; exit $$status

# The steps of .ci/run. Without campaigns, each check takes a sample. regress has a fixed number of cases and
# jobs, so that its result does not depend on the speed of the computer. Without a stamp, build/muster is not linked
# again while a test runs it.
size = $(if $(filter 1,$(MUSTER_CAMPAIGNS)),$(2),$(1))
# What test-race leaves of test-slow.
ci-tests: except = $(RACE_PACKAGES)
ci-tests: test-slow
	@$(all_tests) -run '$(huge_messages)' ./nodes/distro
ci-families:
	$(MAKE) simulate SCENARIO=families SEEDS=$(call size,1,4) OUT=build/families stamp=
# So few cases may reach no changed line.
ci-regress:
	rm -f build/regress/*/comparison.xml
	$(MAKE) regress CASES=$(call size,4,20) JOBS=2 FOR=2h stamp= || grep -q '"not tested"' build/regress/*/comparison.xml
ci-claims:
	$(MAKE) claims ONLY=$(call size,everyday,.)
ci-standard:
	awk '/^[a-z]/ {keep = $$1 ~ /$(call size,^(os|sync|syscall),.)/} keep' .ci/standard >build/standard.txt
	$(MAKE) test-standard standard=build/standard.txt
ci-wazero:
	$(MAKE) -s test-slow ENGINE=wazero TESTFLAGS='-json -count=1' \
	  PACKAGES="./sim/machine ./sim -run 'Unchecked|Checks|Stray|TestSpeedChangesNothing|TestSpin'" | \
	  build/expect skips .ci/skips

build/expect:
	$(GO) build -o $@ ./tools/expect

# All other tests already use the installed release.
RELEASES ?= $(filter-out declaration $(shell $(GO) env GOVERSION),$(shell head -1 sim/guest/releases.txt))
releases: simulate-releases ## test the other supported Go releases (CONTRIBUTING.md)
	$(slow_test) -run 'TestReleases|TestAnotherGoIsFetched' ./sim/guest

simulate-releases: build/muster
	set -e; for release in $(RELEASES); do \
	  GOTOOLCHAIN=$$release build/muster simulate leader-isolated connections-whole-registry preempted --seed 7 \
	    --out build/releases/$$release; \
	  $(slow_test) -exec "env GOTOOLCHAIN=$$release" -run 'Preempt|TestBlocked|TestSpinning' ./sim; \
	  $(slow_test) -exec "env GOTOOLCHAIN=$$release" -run TestPortedFilesKeepTheirNames ./sim/guest; \
	done

.PHONY: upgrade
upgrade: $(fast) ## upgrade a cluster of the last release's node, one process at a time, and downgrade it again
	$(slow_test) -run TestRollingUpgrade ./cmd/registry

fuzz: $(fast) ## run every fuzz test (FUZZTIME=60s)
	@for package in $$(grep -rl --include='*_test.go' 'func Fuzz' . | xargs -n1 dirname | sort -u); do \
	  for target in $$(grep -hoE 'func Fuzz[A-Za-z0-9]+' $$package/*_test.go | sed 's/func //' | sort -u); do \
	    echo "== $$package $$target"; \
	    $(GO) test -run '^$$' -fuzz "^$$target$$" -fuzztime $(or $(FUZZTIME),60s) $$package || exit 1; \
	  done; \
	done

sweep-examples: ## validate examples/sweep; needs kubernetes-validate and shellcheck
	kubernetes-validate --strict examples/sweep/kubernetes.yaml
	$(ACTIONLINT) examples/sweep/github.yaml
	shellcheck examples/sweep/over-ssh

# Measurements

.PHONY: bench bench-alarms bench-sweep bench-waiting

# The patched wazero is linked in on every platform, so that the engines can be compared.
bench: build/fast.mod ## measure the speed of simulations; writes build/bench.json (ONLY=Speed)
	@mkdir -p build
	$(GO) test $(patched_flags) -timeout 30m -run '^$$' -bench '$(or $(ONLY),.)' -benchtime 1x ./tools/bench/speed \
	  -figures $(CURDIR)/build/bench.json

bench-alarms: build/muster ## count the false alarms of comparisons, on real runs (SEED=1 ONLY=sequential JOBS=2)
	$(GO) run ./tools/bench alarms -seed $(SEED) -only '$(ONLY)' -- $(jobs)

bench-waiting: ## measure edits, runs, the catalog and a first build, of HEAD (ONLY=edit ROUNDS=5 AGAINST=main)
	$(GO) run ./tools/bench waiting -rounds $(or $(ROUNDS),5) -only '$(ONLY)' $(AGAINST)

bench-sweep: build/muster ## measure the overhead and scaling of sweeps, on Linux (ONLY=Workers SEEDS=20)
	$(GO) test -timeout 30m -run '^$$' -bench 'Sweep/$(ONLY)' -benchtime 1x ./cmd/queue -seeds $(call seeds,20)

predicted := tools/bench/prediction
REAL      ?= $(OUT)/prediction/real
.PHONY: prediction
prediction: build/muster ## compare --as-nacos with real Nacos; reuses real runs (REAL=folder)
	$(slow_test) -run TestMeasured ./tools/bench
	for file in $(predicted)/*.yaml; do for seed in 1 2; do \
	  ls -d $(REAL)/$$(basename $$file .yaml)-live-nacos-*-seed$$seed 2>/dev/null || \
	  build/muster live $$file --registry nacos --seed $$seed --out $(REAL) || true; done; done
	-build/muster check $(REAL)
	-build/muster simulate $(predicted) --as-nacos --seeds 5 --out $(OUT)/prediction/simulated $(jobs)
	$(GO) run ./tools/bench prediction $(REAL) $(OUT)/prediction/simulated

.PHONY: bench-explain
bench-explain: build/muster ## count the bugs that muster explain locates (LIMIT=2m ONLY=etcd)
	rm -rf build/bench-explain
	$(GO) run ./tools/bench explain -limit $(or $(LIMIT),2m) -only '$(ONLY)'

# Detection of changes. tools/detect describes the methods, the sets of changes, and the words of ONLY.

.PHONY: claims subtle-bugs bugs server-bugs defects

# $(call detect,METHOD,LIMIT) is the command with a default for LIMIT. A target adds its flags and its set.
detect = $(GO) run ./tools/detect $(1) -limit $(or $(LIMIT),$(2)) -seed $(SEED) \
  -only '$(ONLY)'

claims: build/muster ## check that blunt bugs make each scenario fail (ONLY=^split/ SEED=1 JOBS=2 PATCHES=dir)
	$(call detect,claims,2h) $(jobs) -out build/claims $(or $(PATCHES),tools/patches/blunt)

subtle-bugs: build/muster ## count the subtle bugs of the node that fail the catalog (LIMIT=2h SEED=1 ONLY=weight JOBS=2 PATCHES=dir|mutants)
	$(call detect,catalog,2h) $(jobs) -out build/subtle-bugs $(or $(PATCHES),tools/patches/subtle)

bugs: build/muster ## search for each planted bug of the node (LIMIT=2m SEED=1 ONLY=probe JOBS=2)
	$(call detect,search,2m) $(jobs) -out build/bugs tools/patches/bugs

server-bugs: build/muster ## search for bugs planted in etcd, NATS and Consul (SEED=1 ONLY=nats JOBS=2 PATCHES=servers-tuned)
	$(call detect,search,3m) $(jobs) -out build/bench-servers $(or $(PATCHES),servers)

defects: build/muster ## search for each built-in defect; without ONLY, also test the rare ones (LIMIT=2m SEED=1 ONLY=distro)
	$(if $(ONLY),,$(slow_test) -run TestRareDefects ./scenarios)
	$(call detect,search,2m) -out build/defects defects

# Generated files and tables

.PHONY: generate findings registries programs picture

generate: ## regenerate the generated files; the node's protobuf code only if protoc is installed
	$(GO) generate $(if $(shell command -v protoc),,-skip protoc) ./...

findings: build/muster ## count the seeds that each known bug needs, and run its controls (ONLY=raft#612 SEARCHES=20)
	$(GO) run ./tools/bench findings -only '$(ONLY)' -rounds $(or $(SEARCHES),20) -seed $(SEED) -limit 10m

# Runs are reused only by the same executable, so a commit must not change it.
registries: stamp := -buildvcs=false
registries: build/muster ## compare registries; writes runs/registries (REGISTRY=etcd SEEDS=3)
	build/muster registries $(REGISTRY) --seed $(SEED) --seeds $(call seeds,3) --out $(OUT)/registries

programs: $(fast) ## compare widely used programs with their native runs; updates docs/reference/programs.md (PROGRAM=pebble)
	$(GO) run ./tools/compatibility -page docs/reference/programs.md $(PROGRAM)

screenshot = chromium --headless --no-sandbox --disable-gpu --disable-quic --no-first-run --disable-sync \
  --disable-background-networking --disable-component-update --user-data-dir=build/picture/browser \
  --hide-scrollbars --virtual-time-budget=10000
# stale-local-reads has a violation with any seed. A style hides all of its report but the timeline.
picture: build/muster ## redraw the pictures of the README and the docs; needs chromium
	rm -rf build/picture
	build/muster simulate leader-isolated stale-local-reads --seed 7 --out build/picture $(jobs)
	$(screenshot) --window-size=1200,1160 --screenshot=docs/leader-isolated.png \
	  'file://$(CURDIR)/build/picture/leader-isolated-seed7/report.html'
	echo '<style>body > :not(main), main > :not([id=timeline]) { display: none }</style>' | \
	  cat build/picture/stale-local-reads-seed7/report.html - > build/picture/timeline.html
	$(screenshot) --window-size=1200,1100 --screenshot=docs/timeline.png 'file://$(CURDIR)/build/picture/timeline.html'
	build/muster registries muster etcd consul nats --stage simulated --seeds 3 --out build/picture/registries \
	  --scenario leader-killed,zone-cut-off,silent-clients --page docs/reference/registries.md || [ $$? = 1 ]
	echo '<style>header, section > :not(figure), .file { display: none }</style>' | \
	  cat build/picture/registries/registries.html - > build/picture/registries.html
	$(screenshot) --window-size=1200,560 --screenshot=docs/registries.png 'file://$(CURDIR)/build/picture/registries.html'

# Releasing

.PHONY: dist module

VERSION   ?= $(or $(shell git describe --tags --always --dirty 2>/dev/null),unknown)
PLATFORMS ?= linux-amd64 linux-arm64 darwin-amd64 darwin-arm64
dist: build/fast.mod build/licenses.txt ## build an archive for each platform into build/dist (PLATFORMS=linux-amd64)
	rm -rf build/dist && mkdir -p build/dist
	cp packaging/Containerfile build/dist
	awk '/^## / {n++; next} n == 1' CHANGELOG.md > build/dist/notes.md
	set -e; for platform in $(PLATFORMS); do \
	  name=muster-$(VERSION)-$$platform; \
	  GOOS=$${platform%-*} GOARCH=$${platform#*-} $(quick) packaging/pack build/dist/$$name; \
	  tar -C build/dist -czf build/dist/$$name.tar.gz $$name; \
	done

module: ## change the module path, to publish muster there (MODULE=github.com/you/muster)
	packaging/rename $(or $(MODULE),$(error MODULE is required, such as MODULE=github.com/you/muster))

# The licences of everything that is linked into the installed programs.
build/licenses.txt: go.mod packaging/licenses/main.go
	@mkdir -p build
	GOOS= GOARCH= $(GO) run ./packaging/licenses ./cmd/muster ./cmd/registry ./cmd/workload \
	  ./cmd/queue ./cmd/decode ./cmd/settings ./conformance/player > $@.new && mv $@.new $@
