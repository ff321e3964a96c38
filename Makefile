# `make help` lists the main targets. Those for maintainers are in tools.mk.

GO     ?= go
OUT    ?= runs
SEED   ?= 1
SEEDS  ?= 1
PREFIX ?= /usr/local

jobs           := $(if $(JOBS),--jobs $(JOBS))
SIMULATE_FLAGS := --seed $(SEED) --seeds $(SEEDS) --out $(OUT) $(jobs)

# Every go command gets the same flags. With the last one, a program finds this checkout, and builds others as make does.
users_flags := $(shell $(GO) env GOFLAGS)
users_cgo   := $(CGO_ENABLED)
space       := $(subst ,, )
checkout    := $(subst $(space),%20,$(subst ',%27,$(subst ",%22,$(subst %,%25,$(CURDIR)))))
link_flags  := '-ldflags=-w -X muster/model/gocommand.escapedCheckout=$(checkout)'
own_flags   := $(shell grep "^['-]" model/gocommand/flags.txt) $(users_flags) $(link_flags)
own_flags   := $(if $(findstring $(link_flags),$(users_flags)),$(users_flags),$(own_flags))
export GOFLAGS     := $(own_flags)
export CGO_ENABLED := $(or $(users_cgo),0)

# The compiler and the linker are faster if they collect garbage only above a limit that few packages reach. On two
# cores, the threads of a compiler or of a test would only compete.
quick      := GOGC=off GOMEMLIMIT=512MiB
processors := $(shell getconf _NPROCESSORS_ONLN)
ifeq ($(processors),2)
quick      += GOMAXPROCS=1
parallel   := -p=2
one_thread := -cpu 1 -parallel 2
endif

# On linux/amd64, muster runs guests with its own compiler. Elsewhere, and with ENGINE=wazero, it uses a patched wazero
# (sim/machine/unchecked), which build/fast.mod selects. CHECKED=1 keeps its bounds checks. All give the same results.
export MUSTER_ENGINE := $(or $(if $(CHECKED),checked,$(ENGINE)),$(MUSTER_ENGINE))
patched_flags := -tags=unchecked,minimal '-modfile=$(CURDIR)/build/fast.mod'
ifneq ($(filter wazero,$(MUSTER_ENGINE))$(shell $(GO) env GOOS GOARCH),linux amd64)
fast       := build/fast.mod
fast_flags := $(patched_flags)
endif
build/muster test test-conformance test-slow: export GOFLAGS += $(fast_flags)
test test-conformance test-slow: export GOGC ?= 400
go_test = $(GO) test -vet=off -timeout 30m -toolexec 'env $(quick)'
# $(call compile,WHAT,COMMAND) runs a go command that compiles, and shows its progress.
compile = $(quick) tools/compile '$(1)' $(GO) $(2) -v $(parallel)

.DEFAULT_GOAL := help
.PHONY: simulate test-conformance live regress scenarios verify test build install clean help
.PHONY: build/muster build/registry build/workload

# Until build/muster is whole, this builds only the part that simulates. Any other command then builds the rest.
comma   := ,
is_whole = $(shell $(GO) version -m build/muster 2>/dev/null | grep -e -tags= | grep -v lean)
simulate: tags = $(if $(fast)$(is_whole),,-tags=minimal$(comma)lean)
simulate: build/muster ## simulate scenarios or groups (SCENARIO=failover SEED=7 SEEDS=20 JOBS=2 OUT=runs)
	build/muster simulate $(SCENARIO) $(SIMULATE_FLAGS)

# SYSTEM is a system file, a node's package or a registry's name. Some CI systems export a SYSTEM of their own.
system      = $(if $(filter command,$(origin SYSTEM)),$(SYSTEM))
system_flag = $(if $(filter %.yaml %.yml %.json %.jsonc,$(system)),system,$(if $(filter .% /%,$(system)),node,registry))

# go test runs in the package's folder, so OUT must be absolute.
suite_flags  = -muster.seed $(SEED) -muster.seeds $(SEEDS) $(if $(JOBS),-parallel $(JOBS))
suite_flags += -muster.out '$(if $(filter /%,$(firstword $(OUT))),,$(CURDIR)/)$(OUT)'
suite_flags += $(if $(system),-system '$(system)')
suite_flags += $(if $(TARGET),-muster.target '$(TARGET)') $(if $(COMMANDS),-muster.commands '$(COMMANDS)')
suite_flags += $(if $(ALLOW_FAULTS),-muster.allow-faults=$(ALLOW_FAULTS))
test-conformance: $(fast) ## run the conformance suite in go test (SCENARIO='split my.yaml' SEEDS=4 TARGET=ip:port,…)
	@$(call compile,the suite,list -export -test) ./conformance
	$(go_test) -timeout 0 -v ./conformance -run TestGuarantees $(suite_flags) \
	  -scenarios '$(or $(SCENARIO),essentials)'

# The user's own server is built with the user's own settings.
live: GOFLAGS := $(users_flags)
live: CGO_ENABLED := $(users_cgo)
live: ## test a live cluster: a new one (SCENARIO=leader-killed), or one that runs (TARGET=ip:port,… SYSTEM=FILE)
	@$(MAKE) -s build
	build/muster live $(or $(SCENARIO),calm) $(SIMULATE_FLAGS) \
	  $(if $(system),--$(system_flag) '$(system)') $(if $(TARGET),--target '$(TARGET)') \
	  $(if $(COMMANDS),--commands '$(COMMANDS)') $(if $(ALLOW_FAULTS),--allow-faults=$(ALLOW_FAULTS))

regress: build/muster ## report regressions since the last release (AGAINST=main FOR=3m SEED=1 CASES=40)
	build/muster explore --against '$(or $(AGAINST),$(RELEASE))' --for $(or $(FOR),3m) --seed $(SEED) \
	  --out build/regress $(jobs) $(if $(CASES),--runs $(CASES) --again)

scenarios: build/muster ## list the scenarios
	@build/muster scenarios

verify: build/muster ## simulate each scenario twice, and compare the traces
	build/muster simulate $(SCENARIO) $(SIMULATE_FLAGS) --verify

# The tests have two tiers: with and without -short. MUSTER_SLOW=1 leaves that flag out, and lets the drivers' tests
# fetch their servers.
short := $(if $(filter 1 true,$(MUSTER_SLOW)),,-short)
tested = $(shell $(GO) list -e -find -f '{{if or .TestGoFiles .XTestGoFiles}}{{.ImportPath}}{{end}}' $(1))
# These start first, because they take longest or mostly wait. An extra slot uses the time that they leave.
first := ./internal/runner/live ./sim ./cmd/muster ./scenarios ./simtest ./tools/repo
# These decide no verdict and read no user's file, and take long to compile.
left_out := ./tools/... ./packaging/... ./cmd/queue
quick_packages = $(filter-out $(filter-out %/tools/repo,$(call tested,$(left_out))),$(call tested,$(first) ./...))
tier_flags = -p $$(($(processors) + 1)) $(one_thread)
test: $(fast) ## run the quick tests, as go test -short does (PACKAGES=./sim/...)
ifeq ($(PACKAGES),)
	@$(call compile,the tests,list -export -test) $(quick_packages)
	@$(go_test) $(short) $(tier_flags) $(TESTFLAGS) $(quick_packages)
	@[ -z "$(short)" ] || echo "make test-slow adds the slow tests and the tools, and make test-modules tests the other modules."
else
	@$(go_test) $(short) $(TESTFLAGS) $(PACKAGES)
endif

build: build/muster build/registry build/workload ## build muster, the node and the clients into build/

build/muster: $(fast)
build/workload: stamp := -buildvcs=false
build/muster build/registry build/workload:
	@$(call compile,$@,build) $(tags) $(stamp) -o $@ ./cmd/$(@F)

build/fast.mod: GOFLAGS := $(own_flags)
build/fast.mod: go.mod go.sum $(shell find sim/machine/unchecked sim/graft -type f)
	@echo "preparing the WebAssembly runtime …" >&2
	@$(GO) run ./sim/machine/unchecked/prepare build >/dev/null

install dist: export GOFLAGS += $(patched_flags) $(parallel)
install: build/fast.mod build/licenses.txt ## install muster and the programs that it runs (PREFIX=$HOME/.local)
	$(quick) packaging/pack $(DESTDIR)$(PREFIX)

clean: ## remove build/ and runs/
	rm -rf build runs

list_targets = awk -F':.*\043\043 ' '/^[a-z-]+:/ && NF == 2 {printf "  make %-17s %s\n", $$1, $$2}'
help: ## list these targets; make help-all adds those for maintainers
	@$(list_targets) Makefile

include tools.mk
