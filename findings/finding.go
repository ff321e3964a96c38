package findings

import (
	"context"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"

	"muster/checker"
	"muster/model/run"
	"muster/scenarios"
	"muster/scenarios/simulated"
	"muster/sim/guest"
	"muster/sim/guest/release"
)

// Finding is a bug of a released server, or a hunt for any bug of it (see Hunts).
type Finding struct {
	// Name is its number in the server's tracker: "nats#7564".
	Name string
	// Lost is what users lose, in half a sentence: "acknowledged messages, and mostly the stream".
	Lost string
	// Source is where it was reported.
	Source string
	// Has and Mended are builds of the server with and without it.
	Has, Mended Build
	// Scenario is what befalls the cluster. Its name is the finding's with a hyphen in place of the #.
	Scenario scenarios.Scenario
	// Property is what turns red.
	Property checker.Property
	// Symptom are words in its reason or evidence that tell this bug from others of the same release.
	Symptom string
}

// IsHunt reports whether it looks for any bug, and knows of none.
func (f Finding) IsHunt() bool { return f.Property == "" }

// Shows reports whether a verdict is what the finding looks for.
func (f Finding) Shows(v checker.Verdict) bool {
	says := func(e checker.Evidence) bool { return strings.Contains(e.Text, f.Symptom) }
	return v.Outcome == checker.Violated && (f.IsHunt() || v.Property == f.Property) &&
		(strings.Contains(v.Reason, f.Symptom) || slices.ContainsFunc(v.Evidence, says))
}

// in returns the finding with a scenario, to which it adds what follows from the finding: name, source and verdict.
func (f Finding) in(s scenarios.Scenario) Finding {
	s.Name, s.Source, s.Command = strings.ReplaceAll(f.Name, "#", "-"), f.Source, "find"
	server, _, _ := strings.Cut(f.Has.String(), " ")
	s.Profiles = []scenarios.Profile{scenarios.Profile(server)}
	if !f.IsHunt() {
		s.Expect = holding(f.Property)
	}
	f.Scenario = s
	return f
}

// holding expects properties to hold, in a run that tested enough.
func holding(properties ...checker.Property) scenarios.Expect {
	expect := scenarios.Expect{checker.Exercised: checker.Holds}
	for _, property := range properties {
		expect[property] = checker.Holds
	}
	return expect
}

// Build is a release of a server, set up in one way.
type Build struct {
	Kind    Kind
	Version string
	// Settings are lines of its configuration besides those that a cluster needs; empty: it is as it comes.
	Settings string
}

// Kind is a server that muster knows to start.
type Kind interface {
	// Release of that version.
	Release(version string) release.Release
	// Clients is the main package, in muster's source tree, that plays its clients.
	Clients() string
	// Server says how the nodes of a cluster start.
	Server(settings string) simulated.Server
}

// String returns "nats-server v2.12.3 with sync_interval: always".
func (b Build) String() string {
	text := b.Kind.Release(b.Version).String()
	if b.Settings != "" {
		text += " with " + b.Settings
	}
	return text
}

// All returns the known bugs, server by server.
func All() []Finding { return slices.Concat(ofNATS(), ofEtcd(), ofRaft()) }

// Find returns the finding of a name, as trackers write it or with a hyphen: "nats#7564", "nats-7564".
func Find(name string) (Finding, error) {
	var names []string
	for _, f := range slices.Concat(All(), Hunts()) {
		if f.Name == name || f.Scenario.Name == name {
			return f, nil
		}
		names = append(names, f.Name)
	}
	return Finding{}, fmt.Errorf("there is no finding %q: want one of %s", name, strings.Join(names, ", "))
}

// On returns the scenario as it is to end on a build: only the one that has the bug is known to lose something.
func (f Finding) On(build Build) scenarios.Scenario {
	s := f.Scenario
	s.Expect = maps.Clone(s.Expect)
	if build == f.Has && !f.IsHunt() {
		s.Expect[f.Property] = checker.Violated
	}
	return s
}

// Release returns the build that has the bug, in another version.
func (f Finding) Release(version string) Build {
	build := f.Has
	build.Version = version
	return build
}

// flags returns those of muster find that choose a build.
func (f Finding) flags(build Build) []string {
	switch build {
	case f.Has:
		return nil
	case f.Mended:
		return []string{"--mended"}
	}
	return []string{"--release", build.Version}
}

// Options in run.json that say what the nodes ran.
const (
	optionServer  = "server"
	optionVersion = "server-version"
)

// Programs builds the server and its clients for simulated machines, from muster's source tree at root. What is built
// stays in a cache (guest.Options.Cache).
func (f Finding) Programs(
	ctx context.Context, build Build, root, cache string, notes io.Writer,
) (*simulated.Programs, error) {
	program, err := release.Build(ctx, build.Kind.Release(build.Version), cache, notes)
	if err != nil {
		return nil, err
	}
	pack := "./" + build.Kind.Clients()
	clients, err := guest.Build(ctx, guest.Options{Package: pack, Dir: root, Cache: cache, Notes: notes})
	if err != nil {
		return nil, err
	}
	server := build.Kind.Server(build.Settings)
	server.Program, server.Flags = program, f.flags(build)
	server.Options = map[string]string{optionServer: build.String(), optionVersion: build.Version}
	return simulated.ServerPrograms(ctx, server, clients)
}

// Of returns the finding that a run is of, and the build that its nodes ran; ok is false for other runs.
func Of(r run.Run) (f Finding, build Build, ok bool) {
	f, err := Find(r.Scenario)
	version := r.Options[optionVersion]
	switch {
	case err != nil || version == "":
		return Finding{}, Build{}, false
	case !f.IsHunt() && r.Options[optionServer] == f.Mended.String():
		return f, f.Mended, true
	}
	return f, f.Release(version), true
}
