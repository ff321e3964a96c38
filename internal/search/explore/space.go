package explore

import (
	"slices"

	"muster/checker/history"
	"muster/checker/verdict"
	"muster/internal/runner/system"
	"muster/internal/runner/system/fit"
	"muster/model"
	"muster/model/run"
	"muster/registries"
	"muster/scenarios"
)

// Space says which cases may be drawn. The zero value allows all.
type Space struct {
	// Registry is the third-party registry that the nodes run, or nil for a node with muster's flags.
	Registry registries.Registry
	// OwnCase, if not nil, returns the case of a seed in place of a registry's: a cluster, a load and expectations. Its
	// Draw says when faults may occur, and of which kinds.
	OwnCase func(seed uint64) scenarios.Scenario
	// ShowsBug, if not nil, recognizes a known bug. OwnCase then has the faults that provoke it, and none are drawn.
	ShowsBug func(verdict.Verdict) bool
	// Applications, if not nil, is the scenario of every case, without its plan: [ApplicationScenario] with a team's
	// own providers and consumers. It has its defects and its variant already.
	Applications *scenarios.Scenario
	// Defects are switched on in every run.
	Defects []string
	// AsNacos makes muster's node behave as Nacos, and judges it like Nacos.
	AsNacos bool
	// Configure, if not nil, gives a case the settings of an operator's file, in place of drawn ones.
	Configure func(scenarios.Scenario) (scenarios.Scenario, error)
	// Protocol and Profile are drawn if they are empty.
	Protocol model.Protocol
	Profile  scenarios.Profile
	// Ignored properties are not judged.
	Ignored []verdict.Property
	// Preempting says which cases have preemption. An OwnCase has none unless its Draw lists that kind.
	Preempting scenarios.Preempting
	// Only, if not empty, names the families whose trials are the only new cases.
	Only []string
	// described is the system of SpaceOf, or nil.
	described *system.Description
	// lacks lists the optional flags and the offers that the node does not have. Open detects them.
	lacks []string
	// otherNode is set by Open if the nodes do not run muster's own program.
	otherNode bool
	// shortLog is set while a special case is drawn whose nodes take snapshots as often as their ranges allow.
	shortLog bool
	// unfitted is set while a special case is drawn that is fitted to the Registry later, together with its plan.
	unfitted bool
}

// SpaceOf returns all cases of a system. It is for muster's commands, which have its description.
func SpaceOf(d system.Description, preempting scenarios.Preempting, ignored []string) (Space, error) {
	d, err := fit.ForRelease(d, scenarios.Scenario{})
	if err != nil {
		return Space{}, err
	}
	s := Space{
		Registry: d.Server.Driver, Defects: d.Server.Defects, AsNacos: d.Server.ImitatesNacos,
		OwnCase: d.Clients.Case, ShowsBug: d.Clients.ShowsBug,
		Protocol: d.Clients.Protocol, Profile: d.Server.Profile, Preempting: preempting, described: &d,
	}
	for _, name := range ignored {
		s.Ignored = append(s.Ignored, verdict.Property(name))
	}
	if d.Server.Settings.File != "" {
		s.Configure = func(scenario scenarios.Scenario) (scenarios.Scenario, error) {
			scenario, _, err := fit.Configure(d, scenario, history.Bounds{})
			return scenario, err
		}
	}
	if !d.Clients.Applications.Any() {
		return s, nil
	}
	fitted, _, err := fit.Adapt(d, ApplicationScenario())
	s.Applications = &fitted
	return s, err
}

// system describes what the nodes run. For a space that is not from SpaceOf, it follows from the exported fields.
func (s Space) system() system.Description {
	var d system.Description
	switch {
	case s.described != nil:
		return *s.described
	case s.OwnCase != nil:
		d = system.Finding()
	case s.Registry != nil:
		d = system.Registry(s.Registry, "")
	default:
		d = system.OwnNode()
	}
	d.Server.ImitatesNacos = s.AsNacos
	return d
}

// The optional flags of a node.
const (
	profileFlag  = "--profile"
	snapshotFlag = "--snapshot-every"
	membersFlag  = "--members-file"
	// limitsFlag stands for all settings in nacos.NodeRanges.
	limitsFlag = "--sync-bytes"
)

// What a usage may need besides flags and offers.
const (
	nacosAPI      = "Nacos's API"
	serviceRoutes = "the routes of services"
	someGRPC      = "clients that may use gRPC"
	anyProfile    = "a free choice of the profile"
	anyProtocol   = "a free choice of the protocol"

	basicCalls    = "clients that make only the basic calls"
	persistence   = "persistent instances"
	subscriptions = "subscriptions"
	sharing       = "shared services"
	largeValues   = "large values"
	singleNode    = "clusters of one node"
	diskErrors    = "recovery from failed disk calls"
)

// has reports whether the space offers all that is needed.
func (s Space) has(needs ...string) bool {
	for _, need := range needs {
		if !s.offers(need) {
			return false
		}
	}
	return true
}

func (s Space) offers(need string) bool {
	if d := s.system(); d.Server.Is(system.AnyRegistry) {
		return s.declares(d, need)
	}
	switch need {
	case basicCalls, singleNode:
		return false
	case largeValues:
		return s.offers(extremeValues)
	case someGRPC:
		return s.Protocol != model.HTTP
	case serviceRoutes, sharing:
		return !slices.Contains(s.Ignored, verdict.Services)
	case anyProfile:
		return s.Profile == "" && s.Protocol != model.GRPC
	case anyProtocol:
		return s.Protocol == ""
	}
	return !slices.Contains(s.lacks, need)
}

// declares reports whether a registry's description covers a need.
func (s Space) declares(d system.Description, need string) bool {
	design := d.Design
	switch need {
	case etcdLibrary:
		return design.ReplacesLeases
	case chosenLeases:
		return design.TakesLeases
	case longPolls:
		return design.LongPolls
	case markers:
		return design.KeepsMarkers
	case readModes:
		return design.Linearizable && !d.Can.SpeakNacos && !slices.Contains(s.Ignored, verdict.Linearizable)
	case presets:
		effect, _ := d.Server.Settings.Assess(registries.Tuning{Simulated: true}) // an error shows in every run
		return s.Configure == nil && slices.ContainsFunc(effect.Changes, func(c run.Change) bool { return c.Optional })
	case persistence:
		return design.Persistent
	case diskErrors:
		return !design.HaltsOnDiskErrors
	case subscriptions:
		return !design.NoWatch
	}
	return need == sharing || need == largeValues || need == basicCalls || need == singleNode
}
