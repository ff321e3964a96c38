package source

import (
	"errors"
	"slices"
	"strings"

	"muster/scenarios"
)

// Option is a flag that selects a system, or a use that a command makes of the system.
type Option int

// The uses, for [Spec.Check].
const (
	Scenarios  Option = iota // running scenarios
	Search                   // muster explore
	Recordings               // muster conformance
	Sharing                  // sharing runs with other computers
	Against                  // --against
	Vary                     // --vary

	// The flags, for Spec.given.
	registryFlag
	registryNacos
	systemFlag
	findingFlag // --registry names a store or a known bug
	nodeFlag
	nextFlag
	targetFlag
	onProcesses
	asNacosFlag
	tagsFlag
	settingsFlag
	defectFlag
	protocolFlag
	profileFlag
	preemptFlag
	knownFlag
	applicationFlags    // --provider, --consumer, --service, --request and the like
	applicationPackages // of those flags, or of a scenario
)

// options is a list of options, of which any may be meant.
type options []Option

// refusal refuses an option together with any of with, or on its own if with is empty. It does not apply if any of
// unless is given.
type refusal struct {
	option       Option
	with, unless options
	message      string
}

const (
	notAsNacos = "--as-nacos makes muster's own node behave as Nacos, so it cannot be combined with "
	needsNode  = "--tags applies to your own packages, so it needs a flag that names one, such as --node"
)

// refusals says what cannot be combined. Everything else can. The first row that applies gives the error.
var refusals = []refusal{
	{option: Scenarios, with: options{preemptFlag}, unless: options{findingFlag},
		message: "--preempt needs a store, such as --registry raft; in a scenario, add a step of the kind preempt"},
	{option: Search, with: options{nextFlag},
		message: "--node-next has no effect on a search, which never upgrades nodes; use muster sweep rolling-upgrade"},
	{option: Recordings, with: options{registryFlag, systemFlag},
		message: "the recordings start their nodes as muster's own node starts, so they cannot be combined with " +
			"--registry or --system; start your cluster and use --target"},
	{option: Recordings,
		with: options{nextFlag, asNacosFlag, settingsFlag, protocolFlag, applicationFlags, knownFlag},
		message: "the recordings bring their own settings, clients and answers, so they cannot be combined with " +
			"--node-next, --as-nacos, --settings, --protocol, --provider, --consumer, --service or --known"},
	{option: Sharing, with: options{applicationPackages},
		message: "other computers cannot run your providers and consumers; leave out --listen and --queue, " +
			"and unset MUSTER_QUEUE"},
	{option: Against, with: options{findingFlag},
		message: "cannot be combined with a store or a known bug; run the command once with each NAME@VERSION"},
	{option: Vary, with: options{findingFlag},
		message: "a store or a known bug brings its own scenario, so it cannot be combined with --vary"},

	{option: asNacosFlag, with: options{targetFlag},
		message: notAsNacos + "--target; leave it out, since a target is judged as Nacos unless --registry is given"},
	{option: asNacosFlag, with: options{systemFlag}, message: notAsNacos + "--system; leave out one of them"},
	{option: asNacosFlag, with: options{registryNacos}, message: notAsNacos +
		"--registry; use --as-nacos alone to predict Nacos, or muster live --registry nacos to run the real one"},
	{option: asNacosFlag, with: options{registryFlag}, message: notAsNacos + "--registry; leave out one of them"},

	{option: settingsFlag, with: options{systemFlag},
		message: "--settings cannot read the files of a --system; write its settings in cluster.settings"},

	{option: systemFlag, with: options{tagsFlag},
		message: "--tags cannot be combined with --system; list them under tags in the system file"},
	{option: systemFlag, with: options{registryFlag, profileFlag, defectFlag},
		message: "--system describes the whole registry, so it cannot be combined with " +
			"--registry, --defect or --profile"},

	{option: tagsFlag, unless: options{nodeFlag, nextFlag}, message: needsNode},
	{option: tagsFlag, with: options{registryFlag}, message: needsNode},

	{option: findingFlag, with: options{onProcesses},
		message: "a store or a known bug cannot run live: its clients are written for simulated machines"},
	{option: findingFlag, with: options{nextFlag, protocolFlag, settingsFlag, applicationFlags},
		message: "a store or a known bug brings its own settings and clients, so it cannot be combined with " +
			"--node-next, --protocol, --settings, --provider, --consumer or --service"},
	{option: targetFlag, with: options{nodeFlag, nextFlag, defectFlag},
		message: "--target uses nodes that already run, so it cannot be combined with --node, --node-next or --defect"},
	{option: registryFlag, with: options{nodeFlag, defectFlag, profileFlag},
		message: "--registry replaces muster's node, so it cannot be combined with --node, --defect or --profile"},
}

// given returns the flags that a spec has.
func (s Spec) given() map[Option]bool {
	name, _, _ := strings.Cut(s.Registry, "@")
	namesRegistry := s.Registry != "" && s.file == nil
	return map[Option]bool{
		registryFlag: namesRegistry || s.Finding != "", registryNacos: name == "nacos", systemFlag: s.System != "",
		findingFlag: s.Finding != "", nodeFlag: s.Node != "", targetFlag: len(s.Target) > 0, onProcesses: s.Live,
		asNacosFlag: s.AsNacos, nextFlag: s.Next != "", tagsFlag: len(s.Tags) > 0, settingsFlag: s.Settings != "",
		defectFlag: len(s.Defects) > 0, protocolFlag: s.Protocol != "", profileFlag: s.Profile != "",
		preemptFlag: s.Preempting != scenarios.PreemptSome, knownFlag: s.Known.File != "",
		applicationFlags: s.Applications.Any(), applicationPackages: s.HasApplications(),
	}
}

// Check returns an error, with the reason, if the spec's flags exclude each other or one of some uses.
func (s Spec) Check(uses ...Option) error {
	given := s.given()
	for _, use := range uses {
		given[use] = true
	}
	has := func(o Option) bool { return given[o] }
	for _, r := range refusals {
		combined := len(r.with) == 0 || slices.ContainsFunc(r.with, has)
		if has(r.option) && combined && !slices.ContainsFunc(r.unless, has) {
			return errors.New(r.message)
		}
	}
	return nil
}
