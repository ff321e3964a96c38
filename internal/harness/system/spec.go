// Package system describes what is under test, and starts it. Every command that runs scenarios goes through it, so any
// system works with any command that can support it.
//
// A [Spec] is plain data. [Spec.Resolve] checks it, [Spec.Adapt] fits a scenario to it, and [Open] builds it into a
// [System], which provides a stage for each run. [Prepare] does all three.
package system

import (
	"cmp"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"path/filepath"
	"strings"

	"muster/findings"
	"muster/internal/base/checkout"
	"muster/internal/harness/programs"
	"muster/internal/harness/runs"
	"muster/internal/harness/settingsfile"
	"muster/internal/harness/systemfile"
	"muster/model"
	"muster/model/run"
	"muster/registries"
	"muster/registries/access"
	"muster/registries/known"
	"muster/scenarios"
	"muster/scenarios/simulated"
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
	// Finding names a known bug or a hunt, which brings its own server, clients and scenario. Resolve also accepts
	// NAME@VERSION. Release is another version of that server, and Fixed selects the build that fixes the bug.
	Finding, Release string
	Fixed            bool
	// Preempting says which runs of a search or a hunt have preemption.
	Preempting scenarios.Preempting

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

	// persistentDenied, if not empty, says why the clients may not write persistent instances to the Target.
	persistentDenied string
	// file is the content of System, and next the resolved Next of a registry.
	file *systemfile.File
	next *Spec
	// settings is the content of Variant.Settings.
	settings *settingsfile.File
	// packages are the Go packages of the scenarios' applications. substitutes holds those that a base builds instead.
	packages    []string
	substitutes map[string]string
	// tried is set if the system has run before, and so needs no first check.
	tried bool
	// knownRead is set once Known has its failures.
	knownRead bool
}

// Of returns the system of a simulated run. The variant is part of the run's scenario, and is left zero.
func Of(r run.Run) Spec {
	s := programsOf(r)
	s.Known, s.knownRead = r.Known, true
	var scenario struct{ Applications model.Applications }
	_ = json.Unmarshal(r.Details, &scenario) // a run without a scenario has no applications
	return s.withPackagesOf(scenario.Applications)
}

func programsOf(r run.Run) Spec {
	if finding, build, ok := findings.Of(r); ok {
		return OfFinding(finding, build)
	}
	if path := r.Options[run.OptionSystem]; path != "" {
		return Spec{System: path, Node: r.Options[run.OptionSystemServer], Next: simulated.NextOf(r), tried: true}
	}
	return Spec{
		Registry: simulated.RegistryOf(r), Node: simulated.NodeOf(r), Next: simulated.NextOf(r),
		Tags: splitTags(r.Options[run.OptionTags]),
	}
}

// tagList returns Tags as run folders and flags have them.
func (s Spec) tagList() string { return strings.Join(s.Tags, ",") }

// splitTags is the inverse of tagList.
func splitTags(list string) []string {
	if list == "" {
		return nil
	}
	return strings.Split(list, ",")
}

// OfFinding returns the system that is one build of a finding's server.
func OfFinding(finding findings.Finding, build findings.Build) Spec {
	s := Spec{Finding: finding.Name}
	switch build {
	case finding.Has:
	case finding.Mended:
		s.Fixed = true
	default:
		s.Release = build.Version
	}
	return s
}

// Resolve returns the spec with full versions and absolute paths, so that a system has one name however it was written.
// It returns an error, with the reason, for a combination that cannot work. It builds nothing.
func (s Spec) Resolve() (Spec, error) {
	s, err := s.resolveApplications()
	if err != nil {
		return s, err
	}
	resolved, err := s.resolvePrograms()
	resolved.Known, resolved.knownRead = s.Known, true
	if err == nil && !s.knownRead {
		resolved.Known.Failures, err = resolved.readKnown()
	}
	if err != nil {
		return resolved, err
	}
	return resolved.resolveSettings()
}

func (s Spec) resolvePrograms() (Spec, error) {
	if err := cmp.Or(s.Variant.check(), s.imitationConflict(), s.settingsConflict(), s.conflict()); err != nil {
		return s, err
	}
	s.Node, s.Next = programs.Absolute(s.Node), programs.Absolute(s.Next)
	var err error
	switch {
	case s.Finding != "":
		return s.resolveFinding()
	case s.System != "":
		s, err = s.resolveFile()
	case s.Registry != "":
		s, err = s.resolveRegistry()
	default:
		return s, nil
	}
	if err != nil {
		return s, err
	}
	return s.resolveNext()
}

// conflict returns an error for options that exclude each other.
func (s Spec) conflict() error {
	switch replaced := s.Node != "" || s.Next != ""; {
	case s.System != "":
		return s.fileConflict()
	case len(s.Tags) > 0 && (!replaced || s.Registry != ""):
		return errors.New("--tags applies to your own packages, so it needs --node or --node-next")
	case s.Finding != "" && s.Live:
		return errors.New("--hunt cannot run live: its clients are written for simulated machines")
	case s.Finding != "" && (replaced || s.Registry != "" || len(s.Defects) > 0 || s.Protocol+s.Profile != ""):
		return errors.New("--hunt brings its own server and clients, so it cannot be combined with " +
			"--registry, --node, --node-next, --defect, --protocol or --profile")
	case len(s.Target) > 0 && (replaced || len(s.Defects) > 0):
		return errors.New("--target uses nodes that already run, so it cannot be combined with " +
			"--node, --node-next or --defect")
	case s.Registry != "" && (s.Node != "" || len(s.Defects) > 0 || s.Profile != ""):
		return errors.New("--registry replaces muster's node, so it cannot be combined with " +
			"--node, --defect or --profile")
	}
	return nil
}

func (s Spec) resolveFinding() (Spec, error) {
	name, version, _ := strings.Cut(s.Finding, "@")
	if version != "" && (s.Release != "" || s.Fixed) {
		return s, fmt.Errorf("%s already names a version; leave out --release and --fixed", s.Finding)
	}
	finding, err := findings.Find(name)
	if err != nil {
		return s, err
	}
	build := finding.Has
	switch version = cmp.Or(version, s.Release); {
	case s.Fixed && version != "":
		return s, errors.New("--fixed and --release both select a build; use only one")
	case s.Fixed && !finding.HasFix():
		return s, fmt.Errorf("--fixed: no fix is known for %s; use --release to try a version", finding.Name)
	case s.Fixed:
		build = finding.Mended
	case checkout.Meant(version) && !isVersion(version):
		if build, err = inCheckout(finding, version); err != nil {
			return s, err
		}
	case strings.Contains(version, ".") && !strings.HasPrefix(version, "v"):
		build = finding.Release("v" + version)
	case version != "":
		build = finding.Release(version)
	}
	if s.Preempting != scenarios.PreemptSome && !finding.IsHunt() {
		return s, fmt.Errorf("--preempt applies to hunts, but %s has a fixed scenario", finding.Name)
	}
	resolved := OfFinding(finding, build)
	resolved.Preempting = s.Preempting
	return resolved, nil
}

func (s Spec) resolveRegistry() (Spec, error) {
	registry, version, err := known.Find(s.Registry)
	if err != nil {
		return s, fmt.Errorf("--registry: %w", err)
	}
	facts := registry.Facts()
	switch {
	case !s.Live && facts.Guest == nil:
		return s,
			fmt.Errorf("%s cannot run on simulated machines; use muster live --registry %[1]s, or choose one of %s",
				s.Registry, strings.Join(SimulatedRegistries(), ", "))
	case facts.Own && s.Protocol != "" && !s.Live:
		return s, fmt.Errorf("--protocol selects one of Nacos's protocols, but %s has its own", facts.Name)
	case len(s.Target) > 0 && !facts.Own:
		s.Registry = "" // it speaks Nacos's API, like any other target
	case len(s.Target) > 0:
		s.Registry = facts.Name // its version is unknown
	default:
		s.Registry = facts.Name + "@" + version
	}
	return s, nil
}

// Registries returns the names of all third-party registries.
func Registries() (names []string) {
	for _, registry := range known.All() {
		names = append(names, registry.Facts().Name)
	}
	return names
}

// SimulatedRegistries returns the names of the registries that run on simulated machines.
func SimulatedRegistries() (names []string) {
	for _, registry := range known.All() {
		if facts := registry.Facts(); facts.Guest != nil {
			names = append(names, facts.Name)
		}
	}
	return names
}

// Driver returns the third-party registry of a resolved spec and its version, or nil.
func (s Spec) Driver() (registries.Registry, string) {
	if s.file != nil {
		return s.file, s.file.Version()
	}
	if name, folder, _ := strings.Cut(s.Registry, "@"); checkout.Is(folder) { // a sweep's worker lacks the folder
		registry, _, _ := known.Find(name)
		return registry, folder
	}
	registry, version, _ := known.Find(s.Registry)
	return registry, version
}

// Bug returns the finding of a resolved spec and the build of its server. ok is false for other systems.
func (s Spec) Bug() (finding findings.Finding, build findings.Build, ok bool) {
	if s.Finding == "" {
		return finding, build, false
	}
	finding, err := findings.Find(s.Finding)
	switch {
	case s.Fixed:
		build = finding.Mended
	case s.Release != "":
		build = finding.Release(s.Release)
	default:
		build = finding.Has
	}
	return finding.Preempting(s.Preempting), build, err == nil
}

// ThirdParty reports whether the nodes run anything but muster's own node.
func (s Spec) ThirdParty() bool {
	return s.Node+s.Registry+s.System+s.Finding != "" || len(s.Target) > 0
}

// Flags returns the flags that select the system in the command that repeats a simulated run.
func (s Spec) Flags() (flags []string) {
	if s.file != nil {
		flags, s.Registry = s.file.Facts().Flags, ""
	}
	for _, given := range [][2]string{
		{"--registry", s.Registry}, {"--node", s.Node}, {"--node-next", s.Next}, {"--tags", s.tagList()},
		{"--release", s.Release},
	} {
		if given[1] != "" {
			flags = append(flags, given[:]...)
		}
	}
	if s.Fixed {
		flags = append(flags, "--fixed")
	}
	return append(flags, s.Preempting.Flags()...)
}

// Slug returns the part of a run folder's name that identifies the system. It is empty for the zero Spec.
func (s Spec) Slug() string {
	word := func(set bool, word string) string {
		if set {
			return word
		}
		return ""
	}
	if s.file != nil && s.System != "" { // two files may have the same name
		s.Registry = fmt.Sprintf("%s-%.3x", s.file.Name, sha256.Sum256([]byte(s.System+"\n"+s.file.Server)))
	}
	if folder := s.Checkout(); folder != "" {
		s.Registry = strings.Replace(s.Registry, folder, checkout.Word(folder), 1)
		s.Release = strings.Replace(s.Release, folder, checkout.Word(folder), 1)
	}
	words := []string{
		word(s.Live, "live"), runs.Word(s.Registry), s.Protocol, s.Profile, word(s.AsNacos, "as-nacos"),
		s.defectsWord(), packageWord("node", s.Node), packageWord("next", s.Next), word(s.Fixed, "mended"),
		runs.Word(s.Release),
		word(len(s.Tags) > 0, "tags"), runs.Word(s.tagList()), word(s.Loopback, "loopback"), string(s.Preempting),
		s.applicationsWord(), packageWord("settings", programs.Absolute(s.Settings)),
	}
	if len(s.Target) > 0 {
		words = append(words, "target", runs.Word(s.Target[0][strings.LastIndex(s.Target[0], "/")+1:]))
	}
	return runs.Name(words...)
}

// packageWord identifies a package in a folder's name. It includes a hash of the path, because base names such as
// "server" are common.
func packageWord(role, pack string) string {
	if pack == "" {
		return ""
	}
	sum := sha256.Sum256([]byte(pack))
	return fmt.Sprintf("%s-%s-%x", role, runs.Word(filepath.Base(pack)), sum[:3])
}

// Job returns the run of a fitted scenario with a seed, in its folder below out. A hunt draws its scenario here.
func (s Spec) Job(out string, scenario scenarios.Scenario, seed uint64) scenarios.Job {
	name := scenario.Name
	if finding, build, ok := s.Bug(); ok {
		if scenario.File != "" { // it is from a run folder, which must not be overwritten
			finding, name = finding.With(scenario), filepath.Base(scenario.File)
		}
		scenario = finding.On(build, seed)
	}
	scenario.Known = s.KnownFor(scenario)
	folder := runs.Folder(out, seed, name, s.Slug(), runs.VariationWord(scenario.Varied))
	return scenarios.Job{Scenario: scenario, Seed: seed, Folder: folder}
}
