package scenarios

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"time"

	"muster/checker"
	"muster/checker/history"
	"muster/checker/measure"
	"muster/checker/verdict"
	"muster/model"
	"muster/model/applaunch"
	"muster/model/changes"
	"muster/model/nacosrelease"
	"muster/model/run"
	"muster/model/spelling"
)

// Scenario describes a test of a registry and its expected verdicts. It is plain data and means the same on every
// stage. Everything that varies between runs is drawn from the run's seed.
type Scenario struct {
	// Name identifies it in commands, folders and reports: "leader-isolated".
	Name string `json:"name"`
	// Claim says in one sentence what the scenario shows.
	Claim string `json:"claim"`
	// Source is its motivation: a guarantee, a known bug or a paper.
	Source string `json:"source"`
	// File is the file that it was read from, if any.
	File string `json:"file,omitempty"`
	// CopyOf names the built-in scenario that a file was printed from. [ReadFile] keeps it only if the file differs in
	// nothing but its name, claim, source and seed. See [Scenario.IsBuiltIn].
	CopyOf string `json:"copy_of,omitempty"`
	// Command is the muster subcommand that runs it. Empty means simulate or live.
	Command string `json:"command,omitempty"`
	// Seed is the seed that muster simulate begins with unless it is given one. It may be nil.
	Seed *uint64 `json:"seed,omitempty"`
	// Profiles lists the profiles that the scenario applies to. The first is the default. With a Load.Store it holds
	// the server's name.
	Profiles []Profile `json:"profiles"`
	// Cluster is what runs.
	Cluster Cluster `json:"cluster" flat:"nodes"`
	// Load is what the clients do.
	Load model.Load `json:"load" example:"{ephemeral_clients: 20}"`
	// Applications, if there are any, are what the run judges. Load then only shows whether the registry works. The
	// plan waits until they have started, and the run continues after Lasts until they have followed a last change.
	Applications model.Applications `json:"applications,omitzero"`
	// Plan lists the faults and the routine operations in chronological order.
	Plan Plan `json:"plan,omitempty"`
	// Draw generates the plan from the run's seed instead.
	Draw *Draw `json:"draw,omitempty"`
	// Shift delays the plan and all else that follows the warm-up, and so keeps their distances. ShiftWithin lets the
	// seed choose that delay, below this period. Either one also lets the seed spread the clients' heartbeats. See
	// [Scenario.WithPhases].
	Shift       *time.Duration `json:"shift_ns,omitempty"`
	ShiftWithin time.Duration  `json:"shift_within_ns,omitempty"`
	// Lasts is the run's length in true time.
	Lasts time.Duration `json:"lasts_ns" also:"duration"`
	// Expect holds the expected verdicts. These must be decided.
	Expect Expect `json:"expect" example:"{linearizable: holds}"`
	// Promised holds the further properties that the run is judged by, as do the safety checks. The schedule sets it.
	Promised []verdict.Property `json:"promised,omitempty" internal:"true"`
	// Ignore switches off properties that are judged by default.
	Ignore []verdict.Property `json:"ignore,omitempty"`
	// Objectives are limits on what clients experience. A run that exceeds one fails.
	Objectives measure.Objectives `json:"objectives,omitzero" example:"{write_outage: 5s}"`
	// ZoneObjectives are further limits, each on what one zone experiences.
	ZoneObjectives []measure.ZoneObjectives `json:"zone_objectives,omitempty" keyed:"true"`
	// Bounds are the checkers' limits. Zero values mean the defaults.
	Bounds history.Bounds `json:"bounds,omitzero"`
	// Sometimes lists conditions that must occur at least once, or the run has tested too little.
	Sometimes []history.Condition `json:"sometimes,omitempty"`
	// Tolerances are the weaknesses that checkers excuse. Nil means the tolerances of the system under test, and an
	// empty list means none.
	Tolerances []verdict.Tolerance `json:"tolerances,omitzero"`
	// Granted holds the tolerances that fitting has derived from the settings. It has no effect if Tolerances is an
	// empty list.
	Granted verdict.Granted `json:"granted,omitzero"`
	// Harsh is set once fitting has given the scenario harsh settings. Their small sizes then move no bound.
	Harsh bool `json:"harsh,omitempty"`
	// Varied holds the values that --vary has given to the scenario, for the titles and commands of its runs.
	Varied run.Variation `json:"-"`
	// Definition becomes run.Run.Definition; see [Scenario.WithDefinition].
	Definition string `json:"-"`
	// Tail becomes run.Run.Tail. [Scenario.Scheduled] sets it.
	Tail time.Duration `json:"-"`
	// Known holds the failures that its runs may have without failing. It does not affect what happens in a run.
	Known run.Known `json:"-"`
	// IsImplied is set if the user has chosen it with its group, or with the whole catalog. A system that cannot run it
	// then leaves it out.
	IsImplied bool `json:"-"`
	// Groups are the groups by which the user has chosen it.
	Groups []string `json:"-"`
	// SharesFile is set if File has other scenarios too.
	SharesFile bool `json:"-"`
	// Flags are those of the user's flags that have changed it, for the commands of its runs.
	Flags []string `json:"-"`

	open open
	// writtenBounds becomes run.Run.WrittenBounds.
	writtenBounds []string
	// writtenPlan is the plan of a file that has a Fault.For, before that was replaced by a step.
	writtenPlan Plan
}

// Profile is a generation of Nacos. It decides the nodes' data model and replication.
type Profile string

// The profiles.
const (
	// Nacos1: each instance is ephemeral or persistent by itself; Distro compares whole services by checksum.
	Nacos1 Profile = "nacos1"
	// Nacos2: a service is ephemeral or persistent as a whole; clients own what they publish; Distro compares clients
	// by revision. Clients use gRPC, or HTTP with heartbeats as 1.x clients do.
	Nacos2 Profile = "nacos2"
)

// Cluster is what a scenario runs on.
type Cluster struct {
	// Nodes is how many registry nodes there are, named n1, n2, ….
	Nodes int `json:"nodes"`
	// Spares counts further nodes that start only when added to the cluster. They are numbered after the members.
	Spares int `json:"spares,omitempty"`
	// StartWithin lets the seed delay the first start of each simulated node by up to this time. The delays
	// leave at least 5 s of the warm-up.
	StartWithin time.Duration `json:"start_within_ns,omitempty"`
	// AsNacos makes muster's node imitate the behaviours of [NacosSwitches]. They are not among Defects.
	AsNacos bool `json:"as_nacos,omitempty" hint:"to name a release, write nacos_release: 2.2.3"`
	// NacosRelease, such as "2.2.3", makes AsNacos imitate that release: it adds the release's known defects, and
	// leaves out the behaviours that it lacks. Fitting a scenario that has it sets AsNacos.
	NacosRelease string `json:"nacos_release,omitempty"`
	// Failpoints maps the defects enabled in all nodes and clients to their pingcap/failpoint terms, for example
	// "muster/nodes/distro/skipSync": "return(true)".
	Failpoints map[string]string `json:"failpoints,omitempty"`
	// Arguments are given to every node after the stage's own arguments (address, members, data folder).
	Arguments []string `json:"arguments,omitempty"`
	// Settings are the server's own settings, by the names in its manual. Each server gets them in its own form.
	// See [Cluster.SettingsOf] for those of one node.
	Settings map[string]string `json:"settings,omitempty" nested:"true"`
	// SettingsFile is the path of the file that the server reads. Fitting the scenario to a system moves what applies
	// of it into Settings, and clears this field, so a run never needs the file again.
	SettingsFile string `json:"settings_file,omitempty"`
	// Defaults says what the settings start from. Fitting sets it to ServerDefaults if it is empty and the scenario
	// has objectives or a SettingsFile. Otherwise empty means MusterDefaults.
	Defaults Defaults `json:"defaults,omitempty"`
	// Zones, if not empty, place each node and spare at a site. Messages between two zones take ZoneDelay longer in
	// each direction, unless ZoneLinks has that pair. These delays are no fault.
	Zones     []ClusterZone `json:"zones,omitempty" keyed:"true"`
	ZoneDelay time.Duration `json:"zone_delay_ns,omitempty"`
	ZoneLinks []ZoneLink    `json:"zone_links,omitempty"`
	// UnevenLinks lets the seed delay each link between two simulated nodes by a tenth of this time up to all of it, in
	// each direction. These delays are no fault either, and add to those of zones.
	UnevenLinks time.Duration `json:"uneven_links_ns,omitempty"`
	// Disk is the mode of the machines' disks. Real processes ignore it, since they cannot lose power.
	Disk Disk `json:"disk,omitempty"`
	// UnsyncedStart leaves it to the nodes to sync the names that they create on a strict disk while they start.
	// Otherwise these names are made durable once the cluster has started, as they are in any cluster of some age.
	UnsyncedStart bool `json:"unsynced_start,omitempty"`
	// Resegment makes simulated TCP split some writes and join others. Otherwise each write arrives as one piece.
	Resegment bool `json:"resegment,omitempty"`
	// Accounts, if set, enables authentication.
	Accounts *Accounts `json:"accounts,omitempty"`
}

// Login returns the clients' name and password, if they have any.
func (c Cluster) Login() Login {
	if c.Accounts == nil {
		return Login{}
	}
	return c.Accounts.Login
}

// FailpointEnvironment returns the variables that enable the defects and the imitation of Nacos, or nil if there are
// none.
func (c Cluster) FailpointEnvironment() []string {
	var imitation []string
	if c.AsNacos {
		var behaviours []string
		all := NacosSwitches()
		for _, name := range c.Imitated() {
			isBehaviour := slices.Contains(all, name)
			if isBehaviour {
				behaviours = append(behaviours, name)
			}
			if !isBehaviour || slices.Contains(firstSwitches, name) {
				c = c.With(name)
			}
		}
		imitation = []string{"MUSTER_IMITATE=" + strings.Join(behaviours, ",")}
	}
	if len(c.Failpoints) == 0 {
		return imitation
	}
	var terms []string
	for _, name := range slices.Sorted(maps.Keys(c.Failpoints)) {
		terms = append(terms, name+"="+c.Failpoints[name])
	}
	return append([]string{"GO_FAILPOINTS=" + strings.Join(terms, ";")}, imitation...)
}

// failpointPrefix turns a defect's name into the name of its failpoint.
const failpointPrefix = "muster/nodes/"

// With returns the cluster with defects enabled, such as "consensus/ackBeforeCommit".
func (c Cluster) With(defects ...string) Cluster { return c.withTerm("return(true)", defects) }

// Without returns the cluster with defects or behaviours of Nacos switched off, even if AsNacos includes them.
func (c Cluster) Without(defects ...string) Cluster { return c.withTerm(termOff, defects) }

// termOff is the term of a failpoint that has no effect.
const termOff = "off"

func (c Cluster) withTerm(term string, defects []string) Cluster {
	failpoints := maps.Clone(c.Failpoints)
	for _, defect := range defects {
		if failpoints == nil {
			failpoints = map[string]string{}
		}
		failpoints[failpointPrefix+defect] = term
	}
	c.Failpoints = failpoints
	return c
}

// Defects returns the sorted names of the enabled defects.
func (c Cluster) Defects() []string {
	var names []string
	for _, name := range slices.Sorted(maps.Keys(c.Failpoints)) {
		if c.Failpoints[name] != termOff {
			names = append(names, strings.TrimPrefix(name, failpointPrefix))
		}
	}
	return names
}

// Nodes returns a cluster of count nodes with default settings.
func Nodes(count int) Cluster { return Cluster{Nodes: count} }

// WithSpares returns the cluster with count spare nodes.
func (c Cluster) WithSpares(count int) Cluster {
	c.Spares = count
	return c
}

// NodeName returns the name of a cluster's node, counted from 1.
func NodeName(number int) string { return fmt.Sprintf("n%d", number) }

// Expect maps properties to their expected outcomes.
type Expect map[verdict.Property]verdict.Outcome

// With returns a copy in which some properties have another outcome.
func (e Expect) With(changes Expect) Expect {
	merged := Expect{}
	maps.Copy(merged, e)
	maps.Copy(merged, changes)
	return merged
}

// Without returns a copy that expects nothing of a property.
func (e Expect) Without(property verdict.Property) Expect {
	rest := e.With(nil)
	delete(rest, property)
	return rest
}

// Plan is a sequence of faults.
type Plan []Step

// Kinds returns the plan's kinds of faults, in order of first appearance.
func (p Plan) Kinds() []run.Kind {
	var kinds []run.Kind
	for _, step := range p {
		kinds = appendNew(kinds, step.Fault.Kind)
	}
	return kinds
}

// needs returns the needs of the plan's faults, sorted.
func (p Plan) needs() []run.Need {
	var needs []run.Need
	for _, step := range p {
		needs = appendNew(needs, step.Fault.Kind.Fault().Needs...)
	}
	slices.Sort(needs)
	return needs
}

// Step is one fault of a plan.
type Step struct {
	// At is when the fault is injected, measured from the start of the run.
	At time.Duration `json:"at_ns"`
	// Within is the maximum random delay after At. A step with Fault.Undoes is as late as that fault was, up to this.
	Within time.Duration `json:"within_ns,omitempty"`
	// AfterWrite replaces the random delay with a wait for a write; see [AfterWrite].
	AfterWrite bool `json:"after_write,omitempty"`
	// Postpones makes all later steps as late as this one is. Only a restart that has it makes them wait for a slow
	// start. Reading sets it for Fault.For.
	Postpones bool `json:"postpones,omitempty"`
	// Episode is a label that stored scenarios may have. It has no effect.
	Episode string `json:"episode,omitempty"`
	// Fault is the fault to inject.
	Fault Fault `json:"fault" flat:"*"`
}

// At returns a step that injects a fault at an exact time.
func At(at time.Duration, fault Fault) Step { return Step{At: at, Fault: fault} }

// Around returns a step that injects a fault between at and at+within, at a time drawn from the run's seed.
func Around(at, within time.Duration, fault Fault) Step {
	return Step{At: at, Within: within, Fault: fault}
}

// JSON encodes the scenario for the details in run.json. These details suffice to repeat and judge the run without the
// catalog.
func (s Scenario) JSON() (json.RawMessage, error) {
	text, err := json.Marshal(s)
	if err != nil {
		return nil, fmt.Errorf("scenario %s as JSON: %w", s.Name, err)
	}
	return text, nil
}

// Parse decodes and validates what [Scenario.JSON] wrote.
func Parse(details json.RawMessage) (Scenario, error) {
	var s Scenario
	if len(details) == 0 {
		return s, errors.New("the run has no scenario: the details in run.json are empty")
	}
	if err := json.Unmarshal(details, &s); err != nil {
		return s, fmt.Errorf("scenario: %w", err)
	}
	s.Applications = applaunch.Hide(s.Applications) // the stored details may hold secrets
	return s, s.Validate()
}

// inNames are the characters of the words of a name: the digits and letters of any script, except capitals.
const inNames = `\p{Ll}\p{Lo}\p{Lm}\p{Mn}\p{Mc}\p{Nd}`

// nameForm matches a scenario's name, which must be safe in paths and on command lines.
var nameForm = regexp.MustCompile(`^[\p{Ll}\p{Lo}][` + inNames + `]*(-[` + inNames + `]+)*$`)

// Validate returns an error that lists the invalid fields and their valid values.
func (s Scenario) Validate() error {
	var wrong []error
	for _, p := range s.problems() {
		wrong = append(wrong, p.err)
	}
	if err := errors.Join(wrong...); err != nil {
		return fmt.Errorf("scenario %s: %w", s.Name, err)
	}
	return nil
}

// problem is an error in the field at a JSON path, such as "plan[0].fault".
type problem struct {
	field string
	err   error
}

// maxProblems is the number of problems after which the search for more may stop. A hint for each of thousands would
// take seconds.
const maxProblems = 20

// problems returns what is wrong with a scenario.
func (s Scenario) problems() []problem {
	wrong := s.limitProblems()
	if len(wrong) > 0 {
		return wrong // the other checks could overflow, or take long
	}
	complain := func(field, format string, arguments ...any) {
		wrong = append(wrong, problem{field, fmt.Errorf(format, arguments...)})
	}
	if !nameForm.MatchString(s.Name) {
		complain("name", "name %q must be lowercase letters, digits and single hyphens, as in leader-isolated",
			s.Name)
	}
	if s.Claim == "" {
		complain("claim", "claim is missing; say in one sentence what the scenario shows")
	}
	if len(s.Profiles) == 0 {
		complain("profiles", "profiles is empty; list %s or %s", Nacos1, Nacos2)
	}
	for i, profile := range s.Profiles {
		if profile != Nacos1 && profile != Nacos2 && s.Load.Store == "" {
			complain(fmt.Sprintf("profiles[%d]", i), "unknown profile %q; choose %s or %s", profile, Nacos1, Nacos2)
		}
	}
	if s.Cluster.Nodes < 1 {
		complain("cluster.nodes", "nodes must be at least 1, got %d", s.Cluster.Nodes)
	}
	if d := s.Cluster.Disk; d != "" && d != Ext4Disk && !d.Reorders() {
		complain("cluster.disk", "disk must be %s, %s or %s, got %q", Ext4Disk, CommonDisk, StrictDisk, d)
	}
	if _, err := nacosrelease.Parse(s.Cluster.NacosRelease); err != nil && s.Cluster.NacosRelease != "" {
		complain("cluster.nacos_release", "%v", err)
	}
	if s.Cluster.Spares < 0 {
		complain("cluster.spares", "spares must be 0 or more, got %d", s.Cluster.Spares)
	}
	if s.Cluster.StartWithin < 0 {
		complain("cluster.start_within", "start_within must be 0 or more, got %v", s.Cluster.StartWithin)
	}
	if s.Cluster.UnevenLinks < 0 {
		complain("cluster.uneven_links", "uneven_links must be 0 or more, got %v", s.Cluster.UnevenLinks)
	}
	if s.Lasts <= 0 {
		complain("lasts", "lasts must be above 0, got %v", s.Lasts)
	}
	for _, err := range each(s.Load.Validate()) {
		field := "load"
		if invalid := (*model.FieldError)(nil); errors.As(err, &invalid) {
			field += "." + invalid.Field
		}
		complain(field, "load: %w", err)
	}
	if len(s.Profiles) > 0 && s.Profiles[0] == Nacos1 && s.Load.Protocol == model.GRPC {
		complain("load.protocol", "load: protocol %s is not supported by the profile %s; use %s",
			model.GRPC, Nacos1, model.HTTP)
	}
	if s.Load.Stop > s.Lasts && s.Lasts > 0 {
		complain("load.stop", "load: stops at %v, but the run lasts only %v", s.Load.Stop, s.Lasts)
	}
	if field := s.Load.Variety.NeedsNacos2(); field != "" && slices.Contains(s.Profiles, Nacos1) {
		complain("load.variety."+field, "variety.%s needs the profile %s; remove it, or drop the profile %s",
			field, Nacos2, Nacos1)
	}
	if at := s.Load.Variety.ChangesAt; at > 0 && at+model.ChangesWithin >= s.Lasts {
		complain("load.variety.changes_at", "load: the changes end at %v, but the run lasts only %v",
			at+model.ChangesWithin, s.Lasts)
	}
	if v := s.Load.Variety; v.ChangesAt > 0 && len(changes.Of(v)) == 0 {
		complain("load.variety.changes_named", "load: no change has %q in its name; %s", v.ChangesNamed,
			"a name has a protocol, a kind, a request, a field and a change, as in http-ephemeral-register-weight-zero")
	}
	if at := s.Load.Variety.CanaryAt; at > 0 && at >= s.Lasts {
		complain("load.variety.canary_at", "load: the canaries start at %v, but the run lasts only %v", at, s.Lasts)
	}
	if from := s.Load.Variety.QuietFrom; from > 0 && from >= s.Lasts {
		complain("load.variety.quiet_from", "load: the quiet phase starts at %v, but the run lasts only %v",
			from, s.Lasts)
	}
	wrong = slices.Concat(wrong, s.Cluster.settingProblems(), s.zoneProblems())
	if s.Cluster.Nodes > 0 && s.Cluster.Spares >= 0 { // otherwise every step would be wrong too
		wrong = append(wrong, s.planProblems()...)
	}
	wrong = slices.Concat(wrong, s.applicationProblems(), s.shiftProblems())
	if s.Draw != nil {
		if len(s.Plan) > 0 {
			complain("draw", "plan and draw cannot both be set")
		}
		if err := s.Draw.validate(s.Lasts); err != nil {
			complain("draw", "%w", err)
		}
	}
	for _, bound := range membersOf(reflect.ValueOf(s.Bounds)) {
		if bound.value.Int() < 0 {
			key := strings.Trim(bound.key, `"`)
			complain("bounds."+key, "%s must be above 0, or 0 for the default, got %v", key, bound.value)
		}
	}
	checkTolerances := func(path string, all []verdict.Tolerance) {
		for i, tolerance := range all {
			if len(wrong) > maxProblems {
				break
			}
			if err := tolerance.Validate(); err != nil {
				complain(fmt.Sprintf("%s[%d]", path, i), "%w", err)
			}
		}
	}
	checkTolerances("tolerances", s.Tolerances)
	checkTolerances("granted.tolerances", s.Granted.Tolerances)
	for i, property := range s.Granted.Except {
		if !slices.Contains(checker.Properties, property) && len(wrong) <= maxProblems {
			complain(fmt.Sprintf("granted.except[%d]", i), "unknown property %q: %s", property,
				spelling.Hint(property, checker.Properties))
		}
	}
	wrong = append(wrong, s.objectiveProblems()...)
	if len(s.Expect) == 0 && !s.HasObjectives() {
		complain("expect", "expect is empty; name at least one property and its outcome, or set objectives")
	}
	for _, property := range slices.Sorted(maps.Keys(s.Expect)) {
		if len(wrong) > maxProblems {
			break
		}
		field := "expect." + string(property)
		if slices.Contains(measure.ImpactNames(), property) {
			complain(field, "%s is a figure, not a property; give it a limit under objectives", property)
			continue
		}
		if !slices.Contains(checker.Properties, property) {
			complain(field, "unknown property %q in expect: %s", property,
				spelling.Hint(property, checker.Properties))
		}
		outcome := s.Expect[property]
		isVerdict := outcome == verdict.Holds || outcome == verdict.Violated || outcome == verdict.Undecided
		isOnlyShown := outcome == "" && s.ExpectsAsBuiltIn() // fitting sets this, and a file cannot
		if !isVerdict && !isOnlyShown {
			complain(field, "invalid outcome %q for %s; must be %s, %s or %s", outcome, property, verdict.Holds,
				verdict.Violated, verdict.Undecided)
		}
	}
	return wrong
}

// each splits a joined error.
func each(err error) []error {
	if joined, several := err.(interface{ Unwrap() []error }); several {
		return joined.Unwrap()
	}
	if err == nil {
		return nil
	}
	return []error{err}
}

func appendNew[T comparable](to []T, more ...T) []T {
	for _, text := range more {
		if !slices.Contains(to, text) {
			to = append(to, text)
		}
	}
	return to
}
