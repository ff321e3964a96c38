// Package system describes what is under test. muster's node, a released registry, a system file and a running cluster
// all have a [Description].
//
//	flags, files, findings ─► source ─► Description ─► fit ─► open ─► a stage
//
// capabilities.go lists what a system can do, timers.go how long it takes, contract.go what it promises, and traits.go
// what the checkers need to know of it. Where the origin of the server is what matters, code asks for its [Kind].
package system

import (
	"muster/checker/verdict"
	"muster/model"
	"muster/model/nacosrelease"
	"muster/model/run"
	"muster/registries"
	"muster/registries/store"
	"muster/scenarios"
)

// Description says what is under test. It begins as [OwnNode], [Node] or [Registry], on simulated machines. Its other
// placements are [Description.OnProcesses] and [Description.OnTarget].
type Description struct {
	Server    Server
	Clients   Clients
	Placement Placement
	Contract
}

// Server says what the nodes run, and with which settings.
type Server struct {
	Kind Kind
	// Name is the subject of messages, such as "etcd" or "muster's node".
	Name string
	// ID is NAME@VERSION of a registry, or the package that replaces muster's node. Otherwise it is empty.
	ID string
	// Source says which sources the server is built from, for reports. It is empty for muster's node.
	Source string
	// Driver fetches, starts and queries the nodes of Version. It is nil unless the server is a registry.
	Driver  registries.Registry
	Version string
	// Program is the user's main package that the nodes run, if muster builds one.
	Program Program
	// Next is the server that nodes are upgraded to, if the user has named one.
	Next *Server
	// Ports are the ports of a registry's node.
	Ports []int

	// Profile is the generation of Nacos. If it is empty, the scenario decides.
	Profile scenarios.Profile
	// Defects are the deliberate bugs to switch on.
	Defects []string
	// ImitatesNacos makes the node behave as Nacos does, and be judged like Nacos.
	ImitatesNacos bool
	// NacosRelease is the release to imitate. If it is empty, the scenario or its settings file may name one.
	NacosRelease nacosrelease.Release
	Settings     Settings
}

// OtherServerAdvice follows the error of a --node that does not accept the flags of muster's node.
const OtherServerAdvice = "a server with other flags or its own API needs --system FILE; see docs/your-server.md"

// Program is a main package of the user's.
type Program struct {
	// Package is empty if there is no such program.
	Package string
	Tags    []string
	// Origin says in errors where the user has named it, such as "--node".
	Origin string
	// Files are further sources that decide how it runs.
	Files []string
}

// Settings says how a server is configured.
type Settings struct {
	// Ranges are the settings that a search varies.
	Ranges []registries.Range
	// Smallest holds the smallest sizes that the server declares, for the harsh settings of built-in scenarios.
	Smallest map[string]string
	// Production is set if built-in scenarios get no harsh settings, so that runs measure a usual deployment.
	Production bool
	// Assess returns what some settings do to one node, and to the system's timers.
	Assess Assessor
	// AssessDrawn is Assess for values from Ranges. A user's node that accepts them is taken to follow them.
	AssessDrawn Assessor
	// File is the path of the server's own file of settings. It replaces that of the scenario.
	File string
	// Read reads such a file. Package source sets it.
	Read func(path string) (SettingsFile, error)
}

// Assessor returns what a tuning does to one node.
type Assessor func(registries.Tuning) (registries.Effect, error)

// SettingsFile is the content of a server's file of settings.
type SettingsFile struct {
	// Safe holds the settings that muster may give to its nodes.
	Safe map[string]string
	// OfImage names those of Safe that are defaults of a container image.
	OfImage []string
	// Undecided names the settings whose values the file does not decide, sorted. A scenario must set them.
	Undecided []string
	// Refusal returns the error for those of Undecided that a scenario does not set.
	Refusal func(names []string) error
	// Release is the whole or partial version that the file runs, and Image its image. Either may be empty.
	Release, Image string
	// ReleaseDoubt, if not empty, says why Release is empty, or else on what assumption it rests.
	ReleaseDoubt string
	// Remedy follows the version that muster runs in a sentence, and says how to run Release instead.
	Remedy string
	// Summary says what became of the file's settings, if some nodes got those in applied.
	Summary func(applied map[string]string, nodes int) []run.Omission
}

// Clients says who uses the system.
type Clients struct {
	// Protocol is that of muster's clients. If it is empty, the scenario decides.
	Protocol model.Protocol
	// Applications are a team's own providers and consumers. Their fields replace those of the scenario.
	Applications model.Applications
	// Adapter is the folder of the user's package through which muster's clients reach the server, if any.
	Adapter string
	// Library compares muster's clients with the registry's usual library. It is nil if muster knows of none.
	Library *registries.Library
	// Store, if not nil, says that they can use the server as a store.
	Store *store.Features
	// Scenario, if not nil, is the clients' own, in place of the catalog. Each seed completes it.
	Scenario *scenarios.Scenario
	// Case returns that scenario for a seed, for a search. It leaves out the faults that are to be drawn.
	Case func(seed uint64) scenarios.Scenario
	// ShowsBug, if not nil, recognizes the known bug that this scenario provokes.
	ShowsBug func(verdict.Verdict) bool
	// PersistentDenied, if not empty, says why the clients may not write persistent instances.
	PersistentDenied string
}

// Placement says where the nodes run.
type Placement struct {
	// Stage is scenarios.StageSimulated or scenarios.StageLive.
	Stage string
	// URLs are the base URLs of the nodes, if muster does not start them.
	URLs []string
}

// IsSimulated reports whether runs are simulated: they can be forked and measured, and their machines can lose power.
func (p Placement) IsSimulated() bool { return p.Stage == scenarios.StageSimulated }

// DriverName returns the name of the driver or the adapter that the clients use. It is empty for Nacos's protocols.
func (d Description) DriverName() string {
	if d.Can.SpeakNacos {
		return ""
	}
	return d.Server.Name
}

// OnProcesses returns the system with its nodes as real processes on this host.
func (d Description) OnProcesses() Description {
	d.Placement.Stage = scenarios.StageLive
	d.Can.RunExecutables = true
	d.Can.AwaitNodes = d.Server.Is(AnyRegistry)
	return d
}

// OnTarget returns the system as a cluster that already runs, and that muster must not harm.
func (d Description) OnTarget(urls []string) Description {
	d = d.OnProcesses()
	d.Placement.URLs = urls
	d.Can.StartNodes = false
	d.Can.InjectFaults = false
	if !d.Server.Is(AnyRegistry) {
		d.Server.Kind = KindNacosTarget
		d.Clients.Library = nacosLibrary()
	}
	return d
}
