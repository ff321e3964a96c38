# `make help` lists the main targets. Those for maintainers are in tools.mk.

GO       ?= go
OUT      ?= runs
SEED     ?= 1
SEEDS    ?= 1
PREFIX   ?= /usr/local

jobs           := $(if $(JOBS),--jobs $(JOBS))
SIMULATE_FLAGS := --seed $(SEED) --seeds $(SEEDS) --out $(OUT) $(jobs)

# muster has no C code, and its archives must run without a C library.
export CGO_ENABLED ?= 0

# On linux/amd64, muster runs guests with its own compiler. Elsewhere, and with ENGINE=wazero, it uses a patched wazero
# (sim/machine/unchecked), which build/fast.mod selects. CHECKED=1 uses the stock one. All give the same results.
# The tag minimal limits gonum's plots to SVG.
ifneq ($(CHECKED),)
export MUSTER_ENGINE := checked
else
patched       := build/fast.mod
patched_flags  = $(lean) -tags=unchecked,minimal '-modfile=$(CURDIR)/build/fast.mod'
ifeq ($(ENGINE),wazero)
export MUSTER_ENGINE := wazero
endif
ifeq ($(filter wazero,$(ENGINE))$(shell $(GO) env GOOS GOARCH),linux amd64)
fast_flags = $(stock_flags)
# Until the complete muster has been needed, make simulate builds only its own command (cmd/muster/starter.go).
simulate: only_simulate = $(if $(shell $(GO) version -m build/muster 2>&1 | grep '=minimal$$'),,$(starter))
starter := -tags=minimal,starter
else
fast       := $(patched)
fast_flags  = $(patched_flags)
endif
endif
build/muster test test-conformance test-slow test-race: export GOFLAGS += $(fast_flags)
# muster builds these again before it runs them, with its own compiler flags and no tags (internal/runner/live/programs.go).
build/registry build/workload: export GOFLAGS += $(lean)
build/workload: stamp := -buildvcs=false
install dist: export GOFLAGS += $(patched_flags) $(parallel)

# Compiling without debug information is faster (docs/reference/performance.md). For a debugger, build with the go command.
lean := -gcflags=all=-dwarf=false -ldflags=-w
# The go command compiles every package again for other flags, so the tools and the other modules use these too.
stock_flags = $(lean) -tags=minimal

# A build takes less time if the compiler and the linker collect garbage only above a limit that few packages reach.
# On two cores, compilers with several threads would only compete. Never switch off optimization for only some packages:
# each compiles its own copy of a generic function, the linker keeps one, and callers rely on their copy's escape
# analysis.
quick := GOGC=off GOMEMLIMIT=512MiB
processors := $(shell getconf _NPROCESSORS_ONLN)
ifeq ($(processors),2)
quick += GOMAXPROCS=1
parallel := -p=2
# The same holds for tests, whose threads would spend their time waking each other. CI also runs them with several.
one_thread := -cpu 1 -parallel 2
endif

.DEFAULT_GOAL := help
.PHONY: simulate test-conformance live regress
.PHONY: scenarios verify test test-slow test-race test-standard lint build install clean help
.PHONY: build/muster build/registry build/workload

simulate: build/muster ## simulate scenarios (SCENARIO=leader-isolated SEED=7 SEEDS=20 JOBS=2 OUT=runs)
	build/muster simulate $(SCENARIO) $(SIMULATE_FLAGS)

# go test runs in the package's folder, so OUT must be absolute. Some CI systems export a SYSTEM of their own.
suite_flags  = -muster.seed $(SEED) -muster.seeds $(SEEDS) $(if $(JOBS),-parallel $(JOBS))
suite_flags += -muster.out '$(if $(filter /%,$(firstword $(OUT))),,$(CURDIR)/)$(OUT)'
suite_flags += $(if $(filter command,$(origin SYSTEM)),-system '$(SYSTEM)')
suite_flags += $(if $(TARGET),-muster.target '$(TARGET)') $(if $(COMMANDS),-muster.commands '$(COMMANDS)')
suite_flags += $(if $(ALLOW_FAULTS),-muster.allow-faults=$(ALLOW_FAULTS))
test-conformance: $(fast) ## run the conformance suite in go test (SCENARIO='split my.yaml' SEEDS=4 TARGET=ip:port,…)
	$(go_test) -timeout 0 -v ./conformance -run TestGuarantees $(suite_flags) \
	  -scenarios '$(or $(SCENARIO),leader-isolated leader-killed clock-skew clock-storm)'

live: build ## test a live cluster: a new one (SCENARIO=leader-killed), or one that runs (TARGET=ip:port,…)
	build/muster live $(or $(SCENARIO),calm) $(SIMULATE_FLAGS) $(if $(TARGET),--target '$(TARGET)') \
	  $(if $(COMMANDS),--commands '$(COMMANDS)') $(if $(ALLOW_FAULTS),--allow-faults=$(ALLOW_FAULTS))

regress: build/muster ## report regressions since the last release (AGAINST=main FOR=3m SEED=1 CASES=40)
	build/muster explore --against '$(or $(AGAINST),$(RELEASE))' --for $(or $(FOR),3m) --seed $(SEED) \
	  --out build/regress $(jobs) $(if $(CASES),--runs $(CASES) --again)

scenarios: build/muster ## list the scenarios
	@build/muster scenarios

verify: build/muster ## simulate each scenario twice, and compare the traces
	build/muster simulate $(SCENARIO) $(SIMULATE_FLAGS) --verify

tested = $(shell $(GO) list -e -find -f '{{if or .TestGoFiles .XTestGoFiles}}{{.ImportPath}}{{end}}' $(1))

# make lint runs go vet. Fewer garbage collections save CPU time in the tests too.
go_test = $(GO) test -vet=off -timeout 30m -toolexec 'env $(quick)'
test test-conformance test-slow test-race test-modules lint: export GOGC ?= 400

# The tests have two tiers: with and without -short. MUSTER_SLOW=1 leaves that flag out, and lets the drivers'
# tests fetch their servers.
short := $(if $(filter 1 true,$(MUSTER_SLOW)),,-short)
# These start first, because they take longest or mostly wait. An extra slot uses the time that they leave.
first_packages := ./internal/runner/live ./sim ./cmd/muster ./scenarios ./simtest
# These decide no verdict and read no user's file, and take long to compile.
tools         := ./tools/... ./packaging/... ./tools/bench/speed ./cmd/queue
quick_packages = $(filter-out $(call tested,$(tools)),$(call tested,$(first_packages) ./...))
test: $(fast) ## run the quick tests, as go test -short does (PACKAGES=./sim/...)
ifeq ($(PACKAGES),)
	@echo "compiling the tests …" && $(quick) $(GO) list $(parallel) -export -test $(quick_packages) >/dev/null
	@$(go_test) $(short) -p $$(($(processors) + 1)) $(one_thread) $(TESTFLAGS) $(quick_packages)
	@echo "Left out:$(if $(short), the slow tests and) $(tools)."
	@echo "make test-slow runs those too, and make test-modules tests the other modules."
else
	@$(go_test) $(short) $(TESTFLAGS) $(PACKAGES)
endif

# Busy processors would disturb the tests that run in real time, so those come first. The drivers' tests build servers,
# and take turns. The others mostly wait, and overlap.
drivers   := ./registries/...
real_time := ./conformance ./internal/runner/live ./cmd/muster/live ./cmd/queue
all_tests  = MUSTER_SLOW=1 $(go_test) -timeout $(if $(filter 1,$(MUSTER_CAMPAIGNS)),3h,2h) $(TESTFLAGS)
test-slow: $(fast) ## run all tests of this module, including every scenario; takes half an hour (PACKAGES=./checker)
ifeq ($(PACKAGES),)
	@status=0; $(all_tests) -p 4 -parallel 4 $(real_time) || status=1; $(all_tests) -p 1 $(drivers) || status=1; \
	  $(all_tests) $(filter-out $(call tested,$(real_time) $(drivers)),$(call tested,./cmd/muster ./packaging ./...)) && \
	  exit $$status
else
	@$(all_tests) -p 1 $(PACKAGES)
endif

# The node, and the harness's pools of jobs.
RACE_PACKAGES := ./nodes/... ./cmd/registry ./model/pool ./internal/runner ./internal/search/reduce
RACE_PACKAGES += ./internal/search/diagnose ./simtest/simtestcore ./internal/runner/system/open/target
RACE_PACKAGES += ./cmd/muster/test
# The race detector needs cgo. The programs that the tests build do not. With several processors, the detector can crash
# on the timers of testing/synctest (go.dev/issue/78156). It finds races with one too. It makes the tests of huge
# messages many times slower, so only test-slow runs those.
test-race: PACKAGES = $(RACE_PACKAGES)
test-race: $(fast) ## run the tests of the node and the harness with the race detector; needs a C compiler
	@CGO_ENABLED=1 $(all_tests) -race -parallel 2 -exec 'env CGO_ENABLED=0 GOMAXPROCS=1' \
	  -skip '^Test(ClientsBeyondAMessageComeInParts|ListsBeyondAMessage)' $(PACKAGES)

# muster test exits with 1 for the expected failures too, so the list decides.
standard := .ci/standard
test-standard: build/muster ## run Go's own tests of os, net and others on simulated machines
	GOFLAGS='$(lean)' build/muster test -json -short --seeds 1 $(jobs) \
	  $$(awk '/^[a-z]/ {print $$1}' $(standard)) >build/standard.json || [ $$? = 1 ]
	GOFLAGS='$(stock_flags)' $(GO) run ./tools/expect standard $(standard) <build/standard.json

go_vet = $(quick) $(GO) vet $(parallel)
lint: export GOFLAGS += $(stock_flags)
lint: ## check formatting, and run go vet, staticcheck and actionlint
	@unformatted=$$(gofmt -l $$(git ls-files '*.go')); \
	  [ -z "$$unformatted" ] || { echo "gofmt would change: $$unformatted"; exit 1; }
	@$(quick) $(GO) list $(parallel) -export -test ./... >/dev/null # staticcheck would compile these more slowly
	$(go_vet) ./...
	GOOS=linux GOARCH=amd64 $(go_vet) -tags=minimal,starter ./cmd/muster
	GOOS=wasip1 GOARCH=wasm $(go_vet) ./model/... ./nodes/... ./cmd/registry ./cmd/workload/... \
	  ./cmd/hunt/nats
	$(GO) tool staticcheck ./...
	$(ACTIONLINT) .github/workflows/*.yml examples/sweep/github.yaml

build: build/muster build/registry build/workload ## build muster, the node and the clients into build/

install: $(patched) build/licenses.txt ## install muster and the programs that it runs (PREFIX=$HOME/.local)
	$(quick) packaging/pack $(DESTDIR)$(PREFIX)

clean: ## remove build/ and runs/
	rm -rf build runs

list_targets = awk -F':.*\043\043 ' '/^[a-z-]+:/ && NF == 2 {printf "  make %-17s %s\n", $$1, $$2}'
help: ## list these targets; make help-all adds those for maintainers
	@$(list_targets) Makefile

build/muster: $(fast)
build/muster build/registry build/workload:
	@mkdir -p build
	@if [ -f $@ ]; then $(go_build) -o $@ ./cmd/$(@F); else $(first_build); fi

go_build = $(quick) $(GO) build $(parallel) $(only_simulate) $(stamp)
# With -v, the go command names each package that is not cached. Its other lines have spaces. The pipe hides its exit
# code, but the program did not exist before.
first_build = echo "building $@; the first time takes a minute or two …" >&2; \
  begun=0 total=$$($(GO) list -e $(only_simulate) -deps -f '{{if .Stale}}stale{{end}}' ./cmd/$(@F) | wc -l); \
  $(go_build) -v -o $@ ./cmd/$(@F) 2>&1 | while IFS= read -r line; do case $$line in \
    *[[:space:]]*) printf '%s\n' "$$line" ;; \
    *) begun=$$((begun + 1)); [ $$((begun % 100)) != 0 ] || echo "… $@, compiling package $$begun of" $$total ;; \
  esac; done >&2; [ -f $@ ]

build/fast.mod: go.mod go.sum $(shell find sim/machine/unchecked sim/graft -type f)
	@echo "preparing the WebAssembly runtime …" >&2
	@GOFLAGS='$(lean)' $(GO) run ./sim/machine/unchecked/prepare build >/dev/null

include tools.mk
