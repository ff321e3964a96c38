// Package discovery lists known bugs of the clients of registries, for muster explore. Its test provokes them through
// package simtest, as a user's test would.
package discovery

import (
	"context"
	"embed"
	"io"
	"strings"
	"time"

	"muster/checker/verdict"
	"muster/internal/runner/programs"
	"muster/internal/runner/runs"
	"muster/model/run"
	"muster/sim/guest"
	"muster/sim/guest/release"
)

// Bug is a known bug of a released client library.
type Bug struct {
	// Name consists of the library and the number of the bug's report or fix: "kitex#11". A word replaces a missing
	// number.
	Name string
	// Lost names what users lose, as the object of "loses".
	Lost string
	// Source is the URL of the report, the fix or else the code.
	Source string
	// Library is the client, and Affected a version that has the bug.
	Library  Library
	Affected string
	// Exactly one of these fields defines the control: the version Fixed, the affected version with the environment
	// variable Workaround, or the affected version without the kind of fault Trigger.
	Fixed, Workaround string
	Trigger           run.Kind
	// Cause distinguishes this bug's failure of simtest.Registry.Recovers from others.
	Cause verdict.Cause
	// Env holds the settings of the library, as NAME=value.
	Env []string
	// Exactly one of these fields defines the faults: a phase of length Chaos with long outages that the seed draws, or
	// a restart of the registry with its clock set back by SetBack.
	Chaos, SetBack time.Duration
}

// Library is a client library, with a program in _services that provides or consumes a service through it.
type Library struct {
	Name, Module string
	// Registry is "etcd" or "nacos".
	Registry string
}

var (
	etcdNaming = Library{"etcd", "go.etcd.io/etcd/client/v3", "etcd"}
	goMicro    = Library{"go-micro", "go-micro.dev/v5", "etcd"}
	goZero     = Library{"go-zero", "github.com/zeromicro/go-zero", "etcd"}
	kitex      = Library{"kitex", "github.com/kitex-contrib/registry-etcd", "etcd"}
	nacosSDK   = Library{"nacos-sdk-go", "github.com/nacos-group/nacos-sdk-go/v2", "nacos"}
)

//go:embed _services/*/main.go
var services embed.FS

// pinned are the versions that etcd's server is built with. Go's build cache then has most of each program already.
var pinned = []string{
	"go.etcd.io/etcd/client/v3@v3.6.16", "google.golang.org/grpc@v1.83.2", "google.golang.org/protobuf@v1.36.11",
	"golang.org/x/net@v0.61.0",
}

// Build builds the library's program with a version of the library.
func (l Library) Build(ctx context.Context, version string, notes io.Writer) (guest.Program, error) {
	main, err := services.ReadFile("_services/" + l.Name + "/main.go")
	if err != nil {
		return guest.Program{}, err
	}
	cache, err := programs.Cache()
	if err != nil {
		return guest.Program{}, err
	}
	imports := strings.Join(pinned, " ")
	if l == etcdNaming {
		imports = "" // each version has its own requirements, and pinned lists what v3.6.16 requires
	}
	r := release.Release{Name: l.Name, Module: l.Module, Version: version, Main: string(main), Imports: imports}
	return release.Build(ctx, r, cache, notes)
}

// Find returns the bug and the release that NAME or NAME@RELEASE stands for. A hyphen may replace the # of a name.
func Find(text string) (_ Bug, release string, ok bool) {
	name, release, _ := strings.Cut(text, "@")
	for _, b := range All() {
		if name == b.Name || name == runs.Word(b.Name) {
			return b, release, true
		}
	}
	return Bug{}, "", false
}

// Shows reports whether a verdict is a violation with the bug's symptom.
func (b Bug) Shows(v verdict.Verdict) bool {
	return v.Outcome == verdict.Violated && v.Cause == b.Cause
}

// Control describes the bug's control: "v1.6.1", "v3.6.16 without the fault compact".
func (b Bug) Control() string {
	switch {
	case b.Fixed != "":
		return b.Fixed
	case b.Workaround != "":
		return b.Affected + " with " + b.Workaround
	}
	return b.Affected + " without the fault " + string(b.Trigger)
}

// All returns the known bugs.
func All() []Bug {
	return []Bug{
		{
			// The client leaves a compacted watch to its caller (etcd#8668), and naming/resolver only logs the error.
			Name: "etcd-resolver", Source: "https://pkg.go.dev/go.etcd.io/etcd/client/v3/naming/resolver",
			Lost:    "all later changes of the list: the gRPC resolver ends when its watch meets a compaction",
			Library: etcdNaming, Affected: "v3.6.16", Trigger: "compact", Cause: verdict.CauseStale,
			Chaos: 2 * time.Minute,
		},
		{
			Name: "go-micro#2895", Source: "https://github.com/micro/go-micro/pull/2895",
			Lost:    "a live provider: after its lease has expired, it takes itself for registered",
			Library: goMicro, Affected: "v5.19.1", Fixed: "v5.30.0", Cause: verdict.CauseMissing,
			Chaos: 10 * time.Minute,
		},
		{
			Name: "go-zero#3774", Source: "https://github.com/zeromicro/go-zero/pull/3774",
			Lost:    "all later changes of the list: a consumer asks for a compacted revision for ever",
			Library: goZero, Affected: "v1.6.0", Fixed: "v1.6.1", Cause: verdict.CauseStale,
			Chaos: 2 * time.Minute,
		},
		{
			Name: "kitex#11", Source: "https://github.com/kitex-contrib/registry-etcd/issues/11",
			Lost:    "a live provider: it does not register again after its lease has expired",
			Library: kitex, Affected: "v0.1.1", Fixed: "v0.2.0", Cause: verdict.CauseMissing,
			// By default the fix gives up after five attempts, which take about a minute.
			Env: []string{"KITEX_ETCD_REGISTRY_LEASE_TTL=10"}, Chaos: 50 * time.Second,
		},
		{
			// The SDK drops a list whose timestamp is not later than the last one's, and by default never asks again.
			Name: "nacos-sdk-go-clock", Source: "https://github.com/alibaba/nacos/issues/9937",
			Lost:    "a change of the list: a consumer drops it if the server's clock was set back",
			Library: nacosSDK, Affected: "v2.3.2", Workaround: "ASYNC_UPDATE_SERVICE=1", Cause: verdict.CauseStale,
			// The test changes the list after three minutes. The clock catches up a minute later, and polls then work.
			SetBack: 4 * time.Minute,
		},
	}
}
