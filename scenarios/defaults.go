package scenarios

import (
	"cmp"
	"fmt"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"muster/checker/facts"
	"muster/checker/history"
	"muster/checker/verdict"
	"muster/model"
	"muster/model/run"
)

// completing lists the fields that make a scenario file complete. In a complete file, an omitted field means zero. Any
// other file gets a default for each field that it omits.
var completing = []string{"name", "claim", "profiles", "cluster.nodes", "load.timeout", "lasts", "expect"}

// open records which of the defaults that depend on the system under test a scenario has.
type open struct {
	// any is set for every file that is not complete.
	any                                                                  bool
	warmUp, stop, lasts, rollCalls, lulls, silences, subscribers, expect bool
	// deaths is set if clients die during the faults, for the objectives.
	deaths bool
	// expectsAs names the built-in scenario of which the file is an edited copy, if the expectations are the same.
	expectsAs string
	// clients is set if the file names none, so that applications replace the default ones.
	clients bool
	// applications is set while the applications' commands are those of the file. flags has the values with which
	// the command line has replaced others.
	applications bool
	flags        model.Applications
	// unset says which of systemDefaults the file leaves out.
	unset [len(systemDefaults)]bool
}

// systemDefaults are the fields whose defaults another system may not allow.
var systemDefaults = [...]string{
	"load.persistent_clients", "load.read_modes", "load.heartbeat_interval", "load.subscribers", "load.variety",
	"cluster.start_within", "load.timeout", "load.connect_timeout", "load.random_nodes", "load.variety.roaming",
}

// IsDefault reports whether muster, and not the user, chose a field such as "expect" or "load.read_modes". That is true
// of all fields of a built-in scenario. For a file it knows only the fields that depend on the system.
func (s Scenario) IsDefault(field string) bool {
	switch at := slices.Index(systemDefaults[:], field); {
	case s.IsBuiltIn():
		return true
	case at >= 0:
		return s.open.unset[at]
	}
	return field == "expect" && (s.open.expect || s.ExpectsAsBuiltIn())
}

// WithDefaultsFor returns the scenario with its default times, silence, subscribers and expectations computed again,
// for its present bounds and load, and for a system that promises the given properties. A nil promised stands for
// muster's node. Only [ReadFile] returns scenarios with such defaults; what their file sets stays as it is.
func (s Scenario) WithDefaultsFor(promised func(verdict.Property) bool) Scenario {
	if promised == nil {
		promised = func(p verdict.Property) bool { return p != verdict.MonotonicReads }
	}
	if s.open.subscribers && !promised(verdict.Pushed) {
		s.Load.Subscribers = 0 // their lists would still be compared with the nodes'
	}
	s.fillTimes(promised)
	if s.open.expect && s.open.rollCalls && !slices.Contains(s.decidable(), verdict.Probed) {
		s = s.WithoutRollCallProbes()
	}
	if s.open.expect {
		s.Expect = Expect{}
		for _, property := range s.decidable() {
			if promised(property) && !slices.Contains(s.Ignore, property) {
				s.Expect[property] = verdict.Holds
			}
		}
	}
	return s
}

// WithBounds returns the scenario with other bounds. The times that its file leaves open move with them, and so does
// the end of a scenario from the catalog. A default expectation that can no longer be decided is dropped.
func (s Scenario) WithBounds(bounds history.Bounds) Scenario {
	before, after := s, s
	after.Bounds = bounds
	if s.followsSchedule() {
		return after.Rescheduled(s)
	}
	if s.IsBuiltIn() {
		before.open = open{stop: s.Load.Stop > 0, lasts: true}
		before.Load.Lease, after.open = 0, before.open
	}
	if before.Bounds == bounds && before.Load.Lease == s.Load.Lease {
		return s
	}
	if after.open.warmUp {
		after.Load.WarmUp = max(s.Load.WarmUp, after.defaultWarmUp())
	}
	push, expiry := s.hasRollCall()
	witnessed := map[verdict.Property]bool{
		verdict.Pushed: push, verdict.Expiry: expiry || len(s.Load.Silences) > 0,
		verdict.Probed: s.Load.ProbesInRollCall(),
	}
	promised := func(p verdict.Property) bool { return witnessed[p] }
	before.fillTimes(promised)
	after.fillTimes(promised)
	// Fitting may have added to the default times, so they move by the difference.
	after.Lasts, after.open = s.Lasts+max(0, after.Lasts-before.Lasts), s.open
	after.Load.Stop = min(after.Lasts, max(0, s.Load.Stop+after.Load.Stop-before.Load.Stop))
	if s.open.rollCalls && s.open.lasts && len(s.Load.RollCalls) > 0 && len(after.Load.RollCalls) > 0 {
		after.finalRollCall().From += max(0, s.finalRollCall().From-before.finalRollCall().From)
	}
	for property := range s.Expect {
		if s.open.expect && !slices.Contains(after.decidable(), property) {
			after.Expect = after.Expect.Without(property)
		}
	}
	return after
}

// WithTimeout returns the scenario with another timeout of its clients. The end of a scenario from the catalog moves
// with it. The times that a file leaves open move at the next [Scenario.WithDefaultsFor].
func (s Scenario) WithTimeout(timeout time.Duration) Scenario {
	after := s
	after.Load.Timeout = timeout
	if s.IsBuiltIn() && !s.followsSchedule() {
		after.Lasts += max(0, timeout-s.Load.Timeout)
	}
	return after.Rescheduled(s)
}

// fillDefaults gives a scenario the defaults of the fields that its file does not set, except the name. given reports
// whether the file sets the field at a path.
func (s *Scenario) fillDefaults(given func(path string) bool) {
	if !given("claim") {
		s.Claim = s.defaultClaim()
	}
	if !given("profiles") {
		s.Profiles = []Profile{Nacos2}
		if s.Load.Protocol != model.GRPC && s.Load.Variety.NeedsNacos2() == "" {
			s.Profiles = append(s.Profiles, Nacos1)
		}
	}
	if !given("cluster.nodes") {
		s.Cluster.Nodes = s.defaultNodes()
	}
	_, last := s.Plan.spares()
	if !given("cluster.spares") {
		s.Cluster.Spares = max(0, last-s.Cluster.Nodes)
	}
	s.open = open{
		any:    true,
		warmUp: !given("load.warm_up"), stop: !given("load.stop"), lasts: !given("lasts"), expect: !given("expect"),
	}
	for i, field := range systemDefaults {
		s.open.unset[i] = !given(field)
	}
	s.fillApplications(given)
	s.fillLoad(func(field string) bool { return given("load." + field) })
	fill(&s.Load.RandomPhases, given("load.random_phases"), true)
	fill(&s.Cluster.StartWithin, given("cluster.start_within"), s.defaultStartWithin())
	// Scripts on their own may change what any other client relies on.
	s.open.rollCalls = !given("load.roll_calls") && !s.Load.OnlyScripted()
	// Objectives count calls, and need exact times.
	ownPace := given("load.operations_per_second") || given("load.observe_interval")
	s.open.lulls = !given("load.lulls") && !ownPace && !s.HasObjectives()
	*s = s.WithDefaultsFor(nil)
}

// fillApplications makes muster's clients stand in for the applications that a plan names, and gives a scenario with
// applications the small load that suits them.
func (s *Scenario) fillApplications(given func(path string) bool) {
	a, l, witness := &s.Applications, &s.Load, witnessLoad()
	if s.Plan.names(Role.isApplication) && a.Provider+a.Consumer == "" {
		a.Service = cmp.Or(a.Service, standInService)
	}
	if !a.Any() || l.EphemeralClients+l.PersistentClients+len(l.Scripted) > 0 {
		return
	}
	fill(&l.EphemeralClients, given("load.ephemeral_clients"), witness.EphemeralClients)
	fill(&l.Subscribers, given("load.subscribers"), witness.Subscribers)
	s.open.subscribers = !given("load.subscribers")
}

// notInNames matches what a file's name may have, but a scenario's may not.
var notInNames = regexp.MustCompile(`[^` + inNames + `]+`)

// defaultName returns a valid name for a scenario in the file at path. number counts the scenarios of a list from 1,
// and is 0 for a single one.
func defaultName(path string, number int) string {
	const longest = 100
	name := strings.TrimSuffix(filepath.Base(path), filepath.Ext(path))
	name = notInNames.ReplaceAllString(strings.ToLower(name), "-")
	name = strings.Trim(strings.ToValidUTF8(name[:min(len(name), longest)], ""), "-")
	if number > 0 {
		name = strings.TrimPrefix(fmt.Sprintf("%s-%d", name, number), "-")
	}
	if inCatalog := func(s Scenario) bool { return s.Name == name }; slices.ContainsFunc(bareCatalog(), inCatalog) ||
		!nameForm.MatchString(name) {
		return strings.TrimSuffix("own-"+name, "-")
	}
	return name
}

func (s Scenario) defaultClaim() string {
	const claim = "The registry keeps its guarantees "
	var faults []string
	for _, kind := range s.Plan.Kinds() {
		if !kind.Ends() && !kind.IsOperation() {
			faults = append(faults, string(kind))
		}
	}
	switch {
	case s.Draw != nil:
		return claim + "under random faults."
	case len(faults) == 0 && slices.ContainsFunc(s.Plan.Kinds(), run.Kind.IsOperation):
		return claim + "during routine operations."
	case len(faults) == 0:
		return claim + "without faults."
	}
	return claim + "under these faults: " + strings.Join(faults, ", ") + "."
}

// defaultNodes returns the number of nodes before the plan's first spare, or else in the zones. Otherwise it returns
// the smallest odd number, from 3, that has a node for each role.
func (s Scenario) defaultNodes() int {
	if first, _ := s.Plan.spares(); first > 1 {
		return first - 1
	}
	if last := s.Cluster.lastInZones() - s.Cluster.Spares; last > 0 {
		return min(last, MaxNodes)
	}
	nodes := 3
	for _, step := range s.Plan {
		if turn := step.Fault.Turn; turn != nil {
			step.Fault.On = turn.Of
		}
		roles := slices.DeleteFunc(step.Fault.roles(), Role.isClient)
		nodes = max(nodes, step.Fault.Kind.Fault().Nodes, len(roles))
		for _, role := range roles {
			nodes = max(nodes, role.number(nodePrefix))
		}
	}
	for _, client := range s.Load.Scripted {
		nodes = max(nodes, client.Node, client.Owner)
	}
	return min(nodes|1, MaxNodes) // beyond the limit, the error then names the role
}

// spares returns the lowest and the highest number of the nodes that a plan adds before it otherwise names them, or
// zeros.
func (p Plan) spares() (first, last int) {
	named := map[Role]bool{}
	for _, step := range p {
		var added []Role
		switch fault := step.Fault; {
		case fault.Kind.Effects() == run.ListsNodes|run.StartsSpares:
			added = fault.On
		case fault.Kind.Effects() == run.ChangesMembers && len(fault.Sides) == 2:
			added = fault.Sides[1]
		}
		for _, role := range added {
			if number := role.number(nodePrefix); number > 0 && number <= MaxNodes && !named[role] {
				if first == 0 || number < first {
					first = number
				}
				last = max(last, number)
			}
		}
		for _, role := range step.Fault.roles() {
			named[role] = true
		}
	}
	return first, last
}

// number returns the number that follows a prefix in the role, or 0.
func (r Role) number(prefix string) int {
	text, found := strings.CutPrefix(string(r), prefix)
	number, err := strconv.Atoi(text)
	if !found || err != nil {
		return 0
	}
	return number
}

// fillLoad fills in the load's fields, apart from those of fillTimes. given reports whether the file sets one.
func (s *Scenario) fillLoad(given func(field string) bool) {
	l, zones := &s.Load, max(len(s.loadWithZones().Zones), 1)
	o := s.loosestObjectives()
	s.open.deaths = cmp.Or(o.DeadListed, o.DeadHealthy) != nil && !given("silences") && !s.Applications.Any()
	if l.EphemeralClients == 0 && l.PersistentClients == 0 && len(l.Scripted) == 0 && !l.Variety.Shares() &&
		l.Variety.Rivals == 0 {
		ephemeral, persistent := s.namedClients()
		fill(&l.EphemeralClients, given("ephemeral_clients"), max(8, 4*zones, ephemeral, l.Leaving)+s.neededDeaths())
		fill(&l.PersistentClients, given("persistent_clients"), max(4, 2*zones, persistent))
		s.open.clients = true
		s.open.subscribers = !given("subscribers") && l.Subscribers == 0
		fill(&l.Subscribers, !s.open.subscribers, min(l.EphemeralClients, max(subscribersOver, zones)))
		s.open.silences = !given("silences") && l.EphemeralClients > 0 && !s.open.deaths
	}
	services := max(servicesFor(l.EphemeralInstances()), min(l.Subscribers, 1), l.InstancesPerClient)
	fill(&l.EphemeralServices, given("ephemeral_services"), (services+zones-1)/zones*zones) // the same in each zone
	if s.open.deaths {
		l.Silences = s.deaths()
	}
	fill(&l.PersistentServices, given("persistent_services"), servicesFor(l.PersistentClients))
	switch {
	case s.Applications.Any():
		fill(&l.OperationsPerSecond, given("operations_per_second"), witnessLoad().OperationsPerSecond)
	case l.EphemeralClients+l.PersistentClients > 0:
		fill(&l.OperationsPerSecond, given("operations_per_second"), 20)
		fill(&l.ReadShare, given("read_share"), 0.5)
	}
	silent := map[int]bool{}
	for _, silence := range l.Silences {
		silent[silence.Client] = true
	}
	fill(&l.Leaving, given("leaving"), max(0, min(l.EphemeralClients/2, 2, l.EphemeralClients-len(silent)-1)))
	trip := 2 * (s.Plan.longestLinkDelay() + s.Cluster.longestDelay())
	trips := time.Duration(facts.WriteTrips + 1)
	if s.Cluster.Accounts != nil {
		trips += 4 // two connections between nodes may each need a handshake
	}
	fill(&l.Timeout, given("timeout"), max(3*time.Second, trips*trip))
	fill(&l.BeatInterval, given("heartbeat_interval"),
		min(5*time.Second, cmp.Or(l.UnhealthyAfter, l.Lease, time.Minute)/3).Truncate(time.Millisecond))
	// Observers list every service at every node, so with many services they would make most of the calls.
	observe := 500 * time.Millisecond
	if l.EphemeralServices+l.PersistentServices > 20 {
		observe = 2 * time.Second
	}
	fill(&l.ObserveInterval, given("observe_interval"), max(observe, (facts.ReadTrips+1)*trip))
	fill(&l.WarmUp, given("warm_up"), s.defaultWarmUp())
}

// longestLinkDelay returns the longest delay of a slow link that still works with the default bounds.
func (p Plan) longestLinkDelay() (longest time.Duration) {
	for _, step := range p {
		if f := step.Fault; f.Kind.Has(run.DelaysPackets) && f.Delay <= facts.MaxDelay(history.DefaultBounds().Sync) {
			longest = max(longest, f.Delay)
		}
	}
	return longest
}

// fill sets a field, unless the file has set it.
func fill[T any](field *T, given bool, value T) {
	if !given {
		*field = value
	}
}

// servicesFor returns the default number of services for some clients.
func servicesFor(clients int) int { return max(0, min((clients+1)/2, max(3, clients/20), 100)) }

// namedClients returns the highest numbers of the clients that roles and silences name.
func (s Scenario) namedClients() (ephemeral, persistent int) {
	for _, step := range s.Plan {
		for _, role := range step.Fault.roles() {
			ephemeral = max(ephemeral, role.number(nodeOfPrefix+"e"), role.number("e"))
			persistent = max(persistent, role.number(nodeOfPrefix+"p"), role.number("p"))
		}
	}
	for _, silence := range s.Load.Silences {
		ephemeral = max(ephemeral, silence.Client)
	}
	return min(ephemeral, model.MaxClients), min(persistent, model.MaxClients)
}
