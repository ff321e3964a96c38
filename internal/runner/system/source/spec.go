// Package source turns flags, system files and stored runs into the description of a system.
//
// A [Spec] holds the flags. [Spec.Resolve] checks them against the table in combinations.go, reads their files, and
// describes the system. Each origin of a server has a file, origin_*.go.
package source

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"

	"muster/internal/runner/findings"
	"muster/internal/runner/programs"
	"muster/internal/runner/system"
	"muster/internal/runner/system/fit"
	"muster/internal/runner/system/source/systemfile"
	"muster/model"
	"muster/model/nacosrelease"
	"muster/model/run"
	"muster/registries"
	"muster/registries/access"
	"muster/registries/nacos"
	"muster/scenarios"
)

// Spec says what is under test. The zero value is muster's own node on simulated machines.
type Spec struct {
	Variant
	// Node is a main package that replaces muster's node. Next is the package that nodes are upgraded to,
	// or another version of a registry.
	Node, Next string
	// Tags are the build tags of Node and Next, from programs.ParseTags.
	Tags []string
	// Registry is NAME, NAME@VERSION or NAME@FOLDER of a third-party registry.
	Registry string
	// System is the path of a system file. Node replaces its server. Resolve moves Node into the file, and sets
	// Registry.
	System string
	// Finding names a known bug or a store, which brings its own server, clients and scenario. Resolve also accepts
	// NAME@RELEASE. Release is as for findings.Finding.Release.
	Finding, Release string
	// Preempting says which runs of a search or a finding have preemption.
	Preempting scenarios.Preempting

	// KnownTriggers lets a search draw the triggers of the server's known bugs too.
	KnownTriggers bool

	// Known holds the accepted failures. Resolve reads them from its File, and adds those of a system file.
	Known run.Known

	// Live selects real processes. Loopback keeps them out of network namespaces.
	Live, Loopback bool
	// Target holds the base URLs of a running cluster, and Access its TLS settings and credentials. Login is the login
	// that the flags gave, if any.
	Target []string
	Access access.Access
	Login  scenarios.Login
	// LinearizableReads is set if a Target with Nacos's API has shown that it offers such reads.
	LinearizableReads bool
	// Operated allows scenarios with faults on a Target. Package command/live then injects or observes them.
	Operated bool
	// Tried is set if the system has run before, and so needs no first check.
	Tried bool

	// file is the content of System, and next the resolved Next of a registry.
	file *systemfile.File
	next *Resolved
	// compatible is the Registry that was named for a Target with Nacos's API, if any.
	compatible registries.Registry
	// settings is the content of Variant.Settings.
	settings *system.SettingsFile
	// imitated is the release of Nacos in the names of folders.
	imitated nacosrelease.Release
	// packages are the Go packages of the scenarios' applications. substitutes holds those that a base builds instead.
	packages    []string
	substitutes map[string]string
	// knownRead is set once Known has its failures.
	knownRead bool
}

// Of returns the system of a simulated run. The variant is part of the run's scenario, and is left zero.
func Of(r run.Run) Spec {
	s := programsOf(r)
	s.Known = r.Known
	s.knownRead = true
	var scenario struct{ Applications model.Applications }
	_ = json.Unmarshal(r.Details, &scenario) // a run without a scenario has no applications
	return s.withPackagesOf(scenario.Applications)
}

func programsOf(r run.Run) Spec {
	if finding, build, ok := findings.Of(r); ok {
		return Spec{Finding: finding.Name, Release: finding.ReleaseOf(build)}
	}
	if path := r.Options[run.OptionSystem]; path != "" {
		return Spec{
			System: path, Node: r.Options[run.OptionSystemServer], Next: r.Options[run.OptionNext], Tried: true,
		}
	}
	return Spec{
		Registry: r.Options[run.OptionRegistry], Node: r.Options[run.OptionNode],
		Next: r.Options[run.OptionNext], Tags: SplitTags(r.Options[run.OptionTags]),
	}
}

// origin is where a server comes from.
type origin struct {
	// resolve, if not nil, completes the fields of a spec that name the server.
	resolve func(Spec) (Spec, error)
	// describe returns the server and its contract, on simulated machines.
	describe func(Spec) (system.Description, error)
	// findBase replaces the server of a base with the one that its Argument names. It is nil if there is no base.
	findBase func(*Base, context.Context) error
}

func (s Spec) origin() origin {
	switch {
	case s.Finding != "":
		return origin{resolve: Spec.resolveFinding, describe: Spec.describeFinding}
	case s.System != "":
		return origin{resolve: Spec.resolveFile, describe: Spec.describeFile, findBase: (*Base).findFile}
	case s.Registry != "":
		return origin{resolve: Spec.resolveRegistry, describe: Spec.describeRegistry, findBase: (*Base).findRegistry}
	case s.Node != "":
		return origin{describe: Spec.describeNode, findBase: (*Base).findUsersNode}
	}
	return origin{describe: Spec.describeNode, findBase: (*Base).findOwnNode}
}

// Resolved is a complete spec with the system that it names. After a change to the Spec, resolve that again.
type Resolved struct {
	Spec
	system.Description
}

// Resolve describes the system. The result's spec has full versions and absolute paths, so that a system has one name
// however it was written. Resolve returns an error, with the reason, for a combination that cannot work. It builds
// nothing.
func (s Spec) Resolve() (none Resolved, _ error) {
	s, err := s.resolveApplications()
	if err := cmp.Or(err, s.Variant.check(), s.Check()); err != nil {
		return none, err
	}
	s.Node = programs.Absolute(s.Node)
	s.Next = programs.Absolute(s.Next)
	if resolve := s.origin().resolve; resolve != nil {
		if s, err = resolve(s); err != nil {
			return none, err
		}
	}
	if !s.knownRead {
		if s.Known.Failures, err = s.readKnown(); err != nil {
			return none, err
		}
		s.knownRead = true
	}
	return s.describe()
}

// CheckTriggers refuses KnownTriggers if it changes nothing in the cases that a search draws for a system.
func (s Spec) CheckTriggers(drawnFor system.Description) error {
	if s.KnownTriggers && drawnFor.TriggerNote() == "" {
		return errors.New("--known-triggers has no effect: this search avoids no trigger of a known bug")
	}
	return nil
}

// Received is Resolve for a spec that another computer has resolved. It needs none of that computer's folders.
func (s Spec) Received() (_ Resolved, err error) {
	if s.Registry != "" {
		if s, err = s.resolveNextVersion(); err != nil {
			return Resolved{}, err
		}
	}
	return s.describe()
}

// describe adds the description to a complete spec.
func (s Spec) describe() (Resolved, error) {
	d, err := s.origin().describe(s)
	if err != nil {
		return Resolved{}, err
	}
	d = s.place(d)
	configured := d.Server
	if isOtherNacos := s.compatible != nil || !d.Can.ReadLinearizably; isOtherNacos { // than muster's node
		configured = system.Registry(cmp.Or[registries.Registry](s.compatible, nacos.Registry{}), "").Server
		d.Server.Settings.Assess = configured.Settings.Assess
	}
	if s.Settings != "" && s.settings == nil { // a pipe can be read only once
		file, err := readSettings(configured, s.Settings)
		if err != nil {
			return Resolved{}, fmt.Errorf("--settings: %w", err)
		}
		s.settings = &file
	}
	d.Server.Profile = scenarios.Profile(s.Profile)
	d.Server.Defects = s.Defects
	d.Server.ImitatesNacos = s.AsNacos
	d.Server.NacosRelease = s.NacosRelease
	d.Server.Settings.File = s.Settings
	d.Server.Settings.Production = s.Production
	d.Server.Settings.Read = func(path string) (system.SettingsFile, error) {
		if path == s.Settings {
			return *s.settings, nil
		}
		return readSettings(configured, path)
	}
	d.DrawsTriggers = s.KnownTriggers
	d.Clients.Protocol = model.Protocol(s.Protocol)
	d.Clients.Applications = s.Applications
	released, _ := fit.ForRelease(d, scenarios.Scenario{}) // fitting reports the error, unless a scenario avoids it
	s.imitated = released.Server.NacosRelease
	return Resolved{s, d}, nil
}

// place returns the system where the spec runs it.
func (s Spec) place(d system.Description) system.Description {
	switch {
	case len(s.Target) > 0:
		d = d.OnTarget(s.Target)
		d.Can.InjectFaults = s.Operated
		if d.Can.SpeakNacos { // it may be any implementation
			d.Server.Name = "the target"
			d.Can.ReadLinearizably = s.LinearizableReads
		}
	case s.Live:
		d = d.OnProcesses()
	}
	return d
}
