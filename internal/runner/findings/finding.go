package findings

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"

	"muster/checker/verdict"
	"muster/internal/runner/programs"
	"muster/internal/runner/simulated"
	"muster/model/run"
	"muster/model/seeded"
	"muster/model/words"
	"muster/registries"
	"muster/scenarios"
	"muster/sim/guest"
	"muster/sim/guest/release"
)

// Finding is a known bug of a released server, or a store in which to search for unknown ones (see Stores).
type Finding struct {
	// Name is the bug's number in the server's issue tracker: "nats#7564". A bug without a report has a word instead.
	Name string
	// Lost names what users lose, as the object of "loses": "acknowledged messages, when all servers lose power".
	Lost string
	// Source is the URL of the bug report, or else of the broken guarantee.
	Source string
	// Has is the affected build of the server, and Fixed the fixed one. Fixed is zero if no fix is known.
	Has, Fixed Build
	// Scenario provokes the bug. Its name is the finding's, with a hyphen for a # and without -store.
	Scenario scenarios.Scenario
	// Property is the property that the bug violates.
	Property verdict.Property
	// Symptom is text in the verdict's reason or evidence that distinguishes this bug from others in the same release.
	// Shows looks for it if it is the server's own words, or if the verdict has no cause.
	Symptom string

	// matches recognizes the bug by a verdict's cause and subject. It is nil if only the Symptom does.
	matches func(verdict.Verdict) bool
	// fixedIn lists the first release with the fix on each branch, in ascending order, if the changelog tells.
	fixedIn []string
	// needs reports whether a scenario has what the bug cannot occur without. It is nil if any may show the bug.
	needs func(scenarios.Scenario) bool
	// draw returns a store's cluster and load, with a Draw.
	draw func(*rand.Rand) scenarios.Scenario
	// ownsStorage is set if the server's own code writes to disk. A store's seed then chooses the disk model.
	ownsStorage bool
	// leaderless is set if the server has no leader to aim faults at.
	leaderless bool
	// preempting says which runs have preemption.
	preempting scenarios.Preempting
}

// IsBug reports whether f is a known bug rather than a store.
func (f Finding) IsBug() bool { return f.Property != "" }

// HasFix reports whether a release or a setting is known to fix the bug. That build is Fixed.
func (f Finding) HasFix() bool { return f.Fixed != Build{} }

// in returns f with the scenario s, whose name, source and expected verdict it fills in.
func (f Finding) in(s scenarios.Scenario) Finding {
	s.Name = strings.ReplaceAll(strings.TrimSuffix(f.Name, storeSuffix), "#", "-")
	s.Source = f.Source
	server, _, _ := strings.Cut(f.Has.String(), " ")
	s.Profiles = []scenarios.Profile{scenarios.Profile(server)}
	if f.IsBug() {
		s.Expect = holding(f.Property)
	}
	f.Scenario = s
	return f
}

// holding expects the properties to hold, and verdict.Exercised as well.
func holding(properties ...verdict.Property) scenarios.Expect {
	expect := scenarios.Expect{verdict.Exercised: verdict.Holds}
	for _, property := range properties {
		expect[property] = verdict.Holds
	}
	return expect
}

// Build is a release of a server with a particular configuration.
type Build struct {
	Kind    *Kind
	Version string
	// Settings is configuration beyond what a cluster needs; empty for the defaults.
	Settings string
}

// Kind is a server that muster can start.
type Kind struct {
	// Release returns where a version comes from.
	Release func(version string) release.Release
	// Clients is the main package, in muster's source tree, that runs the server's clients.
	Clients string
	// Server returns how the nodes of a cluster start.
	Server func(settings string) simulated.Server
}

// releasesOf returns the Kind.Release of a registry's server.
func releasesOf(registry registries.Registry) func(string) release.Release {
	return func(version string) release.Release { return programs.ReleasedServer(registry.Facts(), version) }
}

// String returns "nats-server v2.12.3 with sync_interval: always".
func (b Build) String() string {
	if b.Kind == nil {
		return "none"
	}
	text := b.Kind.Release(b.Version).String()
	if b.Settings != "" {
		text += " with " + b.Settings
	}
	return text
}

// All returns the known bugs, server by server.
func All() []Finding { return slices.Concat(ofNATS(), ofEtcd(), ofRaft(), ofSerf()) }

// Find returns the finding with the given name, or with that of its scenario: "nats#7564", "nats-7564".
func Find(name string) (Finding, error) {
	for _, f := range slices.Concat(All(), Stores()) {
		if f.Name == name || f.Scenario.Name == name {
			return f, nil
		}
	}
	return Finding{}, fmt.Errorf("unknown bug %q; muster scenarios --bugs lists the known ones", name)
}

// Preempting returns the finding with another choice of the runs that have preemption. Its other faults stay the same.
func (f Finding) Preempting(runs scenarios.Preempting) Finding {
	f.preempting = runs
	if runs == scenarios.PreemptNone {
		_, f.Scenario.Plan = f.Scenario.Plan.SplitPreemption()
	}
	return f
}

// Drawn returns the scenario of a seed. It expects every property to hold.
func (f Finding) Drawn(seed uint64) scenarios.Scenario {
	random := rand.New(rand.NewPCG(seeded.Salted(seed), 0))
	s := f.undrawn(seed, random)
	if f.draw != nil {
		s.Plan = f.plan(s, random)
		s.Draw = nil
	}
	return s
}

// Undrawn is like Drawn, but the scenario of a store has no plan. Its Draw says when faults may occur, and of which
// kinds.
func (f Finding) Undrawn(seed uint64) scenarios.Scenario {
	return f.undrawn(seed, rand.New(rand.NewPCG(seeded.Salted(seed), 0)))
}

func (f Finding) undrawn(seed uint64, random *rand.Rand) scenarios.Scenario {
	s := f.Scenario
	if f.draw != nil {
		s = f.in(f.draw(random)).Scenario
		if f.ownsStorage {
			s.Cluster.Disk = scenarios.DiskOf(seed)
		}
	}
	s.Expect = holding(slices.Collect(maps.Keys(s.Expect))...)
	return s
}

// FixedRelease stands for the build that fixes a bug, in place of a version.
const FixedRelease = "fixed"

// Release returns the build Has with another version. For "" it is Has itself, and for FixedRelease it is Fixed.
func (f Finding) Release(version string) Build {
	if version == FixedRelease {
		return f.Fixed
	}
	build := f.Has
	build.Version = cmp.Or(version, build.Version)
	return build
}

// ReleaseOf is the inverse of Release.
func (f Finding) ReleaseOf(build Build) string {
	switch build {
	case f.Has:
		return ""
	case f.Fixed:
		return FixedRelease
	}
	return build.Version
}

// Flags returns the flags of muster that select a build.
func (f Finding) Flags(build Build) []string {
	return []string{"--registry", strings.TrimSuffix(f.Name+"@"+f.ReleaseOf(build), "@")}
}

// The keys in run.json for the finding's name, and for the description of its build.
const (
	optionFinding = "finding"
	optionServer  = "server"
)

// Programs builds the server and its clients for simulated machines, from muster's source tree at root. The results are
// cached (guest.Options.Cache).
func (f Finding) Programs(
	ctx context.Context, build Build, root, cache string, notes io.Writer,
) (*simulated.Programs, error) {
	program, err := release.Build(ctx, build.Kind.Release(build.Version), cache, notes)
	if err != nil {
		return nil, err
	}
	pack := "./" + build.Kind.Clients
	clients, err := guest.Build(ctx, guest.Options{Package: pack, Dir: root, Cache: cache, Notes: notes})
	if err != nil {
		return nil, err
	}
	server := f.Server(build)
	server.Program = program
	return simulated.ServerPrograms(ctx, server, clients)
}

// Server returns how the nodes of a build start, without their Program.
func (f Finding) Server(build Build) simulated.Server {
	server := build.Kind.Server(build.Settings)
	// A known bug is shown as users met it. etcd's own checks would turn some into panics.
	if build.Kind == etcd && !f.IsBug() {
		server.Env = append(server.Env, etcdVerifies)
	}
	server.Flags = append(f.Flags(build), f.preempting.Flags()...)
	server.Options = map[string]string{
		optionFinding: f.Name, optionServer: build.String(), run.OptionServerVersion: build.Version,
	}
	// One harmless leak would fail every run of a store. The weaknesses of a server as a registry do not apply, since
	// they would excuse the bugs that are to be found.
	weaknesses := *cmp.Or(server.Weaknesses, &run.Weaknesses{})
	weaknesses.Always = append(slices.Clip(weaknesses.Always), string(verdict.GoroutineLeak))
	server.Weaknesses = &weaknesses
	return server
}

// Of returns the finding that a run belongs to, and the build that its nodes ran; ok is false for other runs.
func Of(r run.Run) (f Finding, build Build, ok bool) {
	// Runs of earlier releases name their finding only by their scenario.
	f, err := Find(cmp.Or(r.Options[optionFinding], strings.TrimSuffix(r.Scenario, words.ShrunkSuffix)))
	version := r.Options[run.OptionServerVersion]
	switch {
	case err != nil || version == "":
		return Finding{}, Build{}, false
	case f.HasFix() && r.Options[optionServer] == f.Fixed.String():
		return f, f.Fixed, true
	}
	return f, f.Release(version), true
}
