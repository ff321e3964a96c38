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
	"muster/model"
	"muster/model/changes"
	"muster/model/run"
)

// completing lists the fields that make a scenario file complete. In a complete file, an omitted field means zero. Any
// other file gets a default for each field that it omits.
var completing = []string{"name", "claim", "profiles", "cluster.nodes", "load.timeout", "lasts", "expect"}

// open records which of the defaults that depend on the system under test a scenario has.
type open struct {
	// any is set for every file that is not complete.
	any                                              bool
	warmUp, stop, lasts, steady, subscribers, expect bool
	// held is set if the last step waits for the bound of the one before it, and for the steady calls.
	held bool
	// moves is set if the seed is to move the faults.
	moves bool
	// writtenSteady holds the fields of the steady calls that are not open.
	writtenSteady model.SteadyCalls
	fixedSteady   fixedSteady
	derived       derivedTimes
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
	if !given("load.steady_calls") && !given("load.roll_calls") && !s.Load.OnlyScripted() {
		*s = s.WithSteadyCalls(model.SteadyCalls{})
	}
}

// fillApplications makes muster's clients stand in for the applications that a plan names, and gives a scenario with
// applications the small load that suits them.
func (s *Scenario) fillApplications(given func(path string) bool) {
	a, l, witness := &s.Applications, &s.Load, WitnessLoad()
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
		roles := slices.DeleteFunc(step.Fault.Roles(), Role.IsClient)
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
		for _, role := range step.Fault.Roles() {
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

// fillLoad fills in the load's fields, apart from those of the schedule. given reports whether the file sets one.
func (s *Scenario) fillLoad(given func(field string) bool) {
	l, zones := &s.Load, max(len(s.LoadWithZones().Zones), 1)
	o := s.loosestObjectives()
	s.open.deaths = cmp.Or(o.DeadListed, o.DeadHealthy) != nil && !given("silences") && !s.Applications.Any()
	if l.EphemeralClients == 0 && l.PersistentClients == 0 && len(l.Scripted) == 0 && !l.Variety.Shares() &&
		l.Variety.Rivals == 0 && l.Variety.ChangesAt == 0 {
		ephemeral, persistent := s.namedClients()
		fill(&l.EphemeralClients, given("ephemeral_clients"), max(8, 4*zones, ephemeral, l.Leaving)+s.neededDeaths())
		fill(&l.PersistentClients, given("persistent_clients"), max(4, 2*zones, persistent))
		s.open.clients = true
		s.open.subscribers = !given("subscribers") && l.Subscribers == 0
		fill(&l.Subscribers, !s.open.subscribers, min(l.EphemeralClients, max(subscribersOver, zones)))
	}
	services := max(servicesFor(l.EphemeralInstances()), min(l.Subscribers, 1), l.InstancesPerClient)
	fill(&l.EphemeralServices, given("ephemeral_services"), (services+zones-1)/zones*zones) // the same in each zone
	if s.open.deaths {
		l.Silences = s.deaths()
	}
	fill(&l.PersistentServices, given("persistent_services"), servicesFor(l.PersistentClients))
	rate := 10.0
	observe := time.Second
	if s.HasObjectives() { // they need exact times
		rate = 20
		observe = time.Second / 2
	}
	switch {
	case s.Applications.Any():
		fill(&l.OperationsPerSecond, given("operations_per_second"), WitnessLoad().OperationsPerSecond)
	case l.EphemeralClients+l.PersistentClients > 0:
		fill(&l.OperationsPerSecond, given("operations_per_second"), rate)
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
	if l.EphemeralServices+l.PersistentServices+len(changes.Of(l.Variety)) > 20 {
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
		for _, role := range step.Fault.Roles() {
			ephemeral = max(ephemeral, role.number(nodeOfPrefix+"e"), role.number("e"))
			persistent = max(persistent, role.number(nodeOfPrefix+"p"), role.number("p"))
		}
	}
	for _, silence := range s.Load.Silences {
		ephemeral = max(ephemeral, silence.Client)
	}
	return min(ephemeral, model.MaxClients), min(persistent, model.MaxClients)
}
