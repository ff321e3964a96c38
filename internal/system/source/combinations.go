package source

import (
	"errors"
	"slices"
	"strings"

	"muster/scenarios"
)

// Option is a flag that selects a system, or a use that a command makes of the system.
type Option string

// The uses, for [Spec.Check].
const (
	Scenarios  Option = "running scenarios"
	Search     Option = "muster explore"
	Timings    Option = "muster timings"
	Recordings Option = "muster conformance"
	Sharing    Option = "sharing runs with other computers"
	Against    Option = "--against"
	Vary       Option = "--vary"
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
	needsNode  = "--tags applies to your own packages, so it needs --node or --node-next"
)

// refusals says what cannot be combined. Everything else can. The first row that applies gives the error.
var refusals = []refusal{
	{option: Scenarios, with: options{"--preempt"}, unless: options{"--hunt"},
		message: "--preempt needs --hunt; to preempt in a scenario, add a step of the kind preempt"},
	{option: Search, with: options{"--node-next"},
		message: "--node-next has no effect on a search, which never upgrades nodes; use muster sweep rolling-upgrade"},
	{option: Timings,
		with: options{"--registry", "--system", "--hunt", "--node-next", "--protocol", "--profile", "--provider"},
		message: "the experiments repeat fixed requests that were measured on Nacos, so they cannot be combined " +
			"with --registry, --system, --hunt, --node-next, --protocol, --profile or --provider"},
	{option: Recordings, with: options{"--registry", "--system", "--hunt"},
		message: "the recordings start their nodes as muster's own node starts, so they cannot be combined with " +
			"--registry, --system or --hunt; start your cluster and use --target"},
	{option: Recordings,
		with: options{"--node-next", "--as-nacos", "--settings", "--protocol", "--provider", "--known"},
		message: "the recordings bring their own settings, clients and answers, so they cannot be combined with " +
			"--node-next, --as-nacos, --settings, --protocol, --provider or --known"},
	{option: Sharing, with: options{"packages of applications"},
		message: "other computers cannot run your providers and consumers; leave out --listen and --queue"},
	{option: Against, with: options{"--hunt"},
		message: "cannot be combined with --hunt; muster find --release tries another version"},
	{option: Vary, with: options{"--hunt"},
		message: "--vary needs a SCENARIO: a file, or a name that muster scenarios lists"},

	{option: "--provider", with: options{"--hunt"},
		message: "--hunt brings its own clients, so it cannot be combined with --provider, --consumer or --service"},

	{option: "--as-nacos", with: options{"--target"},
		message: notAsNacos + "--target; leave it out, since a target is judged as Nacos unless --registry is given"},
	{option: "--as-nacos", with: options{"--system"}, message: notAsNacos + "--system; leave out one of them"},
	{option: "--as-nacos", with: options{"--hunt"}, message: notAsNacos + "--hunt; leave out one of them"},
	{option: "--as-nacos", with: options{"--registry nacos"}, message: notAsNacos +
		"--registry; use --as-nacos alone to predict Nacos, or muster live --registry nacos to run the real one"},
	{option: "--as-nacos", with: options{"--registry"}, message: notAsNacos + "--registry; leave out one of them"},

	{option: "--settings", with: options{"--target"},
		message: "--target uses the nodes as they are, so it cannot be combined with --settings"},
	{option: "--settings", with: options{"--hunt"},
		message: "--hunt brings its own settings, so it cannot be combined with --settings; use --registry"},
	{option: "--settings", with: options{"--system"},
		message: "--settings cannot read the files of a --system; write its settings in cluster.settings"},

	{option: "--system", with: options{"--target"},
		message: "--system starts its own nodes, so it cannot be combined with --target"},
	{option: "--system", with: options{"--tags"},
		message: "--tags cannot be combined with --system; list them under tags in the system file"},
	{option: "--system", with: options{"--registry", "--hunt", "--profile", "--defect"},
		message: "--system describes the whole registry, so it cannot be combined with " +
			"--registry, --hunt, --defect or --profile"},

	{option: "--tags", unless: options{"--node", "--node-next"}, message: needsNode},
	{option: "--tags", with: options{"--registry"}, message: needsNode},

	{option: "--hunt", with: options{"live"},
		message: "--hunt cannot run live: its clients are written for simulated machines"},
	{option: "--hunt", with: options{"--registry", "--node", "--node-next", "--defect", "--protocol", "--profile"},
		message: "--hunt brings its own server and clients, so it cannot be combined with " +
			"--registry, --node, --node-next, --defect, --protocol or --profile"},
	{option: "--target", with: options{"--node", "--node-next", "--defect"},
		message: "--target uses nodes that already run, so it cannot be combined with --node, --node-next or --defect"},
	{option: "--registry", with: options{"--node", "--defect", "--profile"},
		message: "--registry replaces muster's node, so it cannot be combined with --node, --defect or --profile"},
}

// given returns the flags that a spec has. --provider stands for all flags of applications.
func (s Spec) given() map[Option]bool {
	name, _, _ := strings.Cut(s.Registry, "@")
	return map[Option]bool{
		"--registry": s.Registry != "" && s.file == nil, "--system": s.System != "", "--hunt": s.Finding != "",
		"--node": s.Node != "", "--target": len(s.Target) > 0, "live": s.Live, "--as-nacos": s.AsNacos,
		"--node-next": s.Next != "", "--tags": len(s.Tags) > 0, "--settings": s.Settings != "",
		"--defect": len(s.Defects) > 0, "--protocol": s.Protocol != "", "--profile": s.Profile != "",
		"--provider": s.Applications.Any(), "--preempt": s.Preempting != scenarios.PreemptSome,
		"--known": s.Known.File != "", "packages of applications": s.HasApplications(),
		Option("--registry " + name): true,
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
