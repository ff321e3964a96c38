package reduce

import (
	"math"
	"reflect"
	"slices"
	"time"

	"muster/internal/search/cases"
	"muster/model"
	"muster/model/minimize"
	"muster/scenarios"
)

// withLoad returns the scenario with a load that has been changed.
func withLoad(s scenarios.Scenario, change func(*model.Load)) scenarios.Scenario {
	s.Load.Silences, s.Load.Outages = slices.Clone(s.Load.Silences), slices.Clone(s.Load.Outages)
	change(&s.Load)
	return s
}

// loadPart is a kind of client or a feature of a load, as the function that removes it.
type loadPart func(*model.Load)

// notParts are the fields that cannot be cleared alone. The first four limit a load, so that would enlarge it.
var notParts = []string{
	"Basic", "EphemeralOnly", "NoProgress", "ChangesNamed", "ChangesAt", "QuietFrom", "QuietFor", "Turn",
}

// partsOf returns the parts that a scenario's load has. A part follows those that it needs.
func partsOf(s scenarios.Scenario) []loadPart {
	parts := []loadPart{
		func(l *model.Load) { persistent(l, 0) },
		func(l *model.Load) { ephemeral(l, 0) },
		func(l *model.Load) { l.Subscribers = 0 },
		func(l *model.Load) { l.Servers, l.Outages, l.ServersAlsoIn = 0, nil, "" },
		func(l *model.Load) { l.Leaving = 0 },
		func(l *model.Load) { l.CompactInterval = 0 },
		func(l *model.Load) { l.Etcd.NewLeases = false },
		func(l *model.Load) { l.Variety.QuietFrom, l.Variety.QuietFor = 0, 0 },
		func(l *model.Load) { l.Variety.ChangesAt, l.Variety.ChangesNamed = 0, "" },
		func(l *model.Load) {
			if !l.Variety.Timeouts { // otherwise the seed would choose another
				l.Variety.Turn = 0
			}
		},
	}
	for _, group := range []string{"StoreFeatures", "Variety"} {
		for field := range reflect.ValueOf(s.Load).FieldByName(group).Fields() {
			if !slices.Contains(notParts, field.Name) {
				parts = append(parts, func(l *model.Load) {
					reflect.ValueOf(l).Elem().FieldByName(group).FieldByName(field.Name).SetZero()
				})
			}
		}
	}
	parts = append(parts,
		func(l *model.Load) { l.SteadyCalls = model.SteadyCalls{} },
		func(l *model.Load) { l.SteadyCalls.RoamingInterval = 0 },
		func(l *model.Load) { l.SteadyCalls.Subscribers = false },
		func(l *model.Load) { l.SteadyCalls.Deaths = false },
		func(l *model.Load) { l.SteadyCalls.Servers = false })
	return slices.DeleteFunc(parts, func(p loadPart) bool { return reflect.DeepEqual(withLoad(s, p).Load, s.Load) })
}

// removeParts removes the parts of the load that the failure does not need.
func removeParts[R any](s *Shrinker[cases.Setup, R]) {
	base := cases.Scenario(s.Best.Case)
	parts := partsOf(base)
	indexes := make([]int, len(parts))
	for i := range indexes {
		indexes[i] = i
	}
	Remove(s, indexes, minimize.Without, func(kept []int) cases.Case[cases.Setup] {
		fewer := base
		for i, part := range slices.Backward(parts) {
			if !slices.Contains(kept, i) {
				fewer = withLoad(fewer, part)
			}
		}
		return cases.Of(fewer, s.Best.Seed)
	})
}

// withFewerClients removes some clients of each kind, and their services.
func withFewerClients(s scenarios.Scenario) []scenarios.Scenario {
	var simpler []scenarios.Scenario
	add := func(change func(*model.Load)) { simpler = append(simpler, withLoad(s, change)) }
	for _, clients := range below(s.Load.EphemeralClients, 1, 1) {
		add(func(l *model.Load) { ephemeral(l, clients) })
	}
	for _, clients := range below(s.Load.PersistentClients, 1, 1) {
		add(func(l *model.Load) { persistent(l, clients) })
	}
	for _, services := range below(s.Load.EphemeralServices, 1, 1) {
		add(func(l *model.Load) { l.EphemeralServices = services })
	}
	for _, services := range below(s.Load.PersistentServices, 1, 1) {
		add(func(l *model.Load) { l.PersistentServices = services })
	}
	for _, subscribers := range below(s.Load.Subscribers, 1, 1) {
		add(func(l *model.Load) { l.Subscribers = subscribers })
	}
	for _, providers := range below(s.Load.Variety.Providers, 1, 1) {
		add(func(l *model.Load) { l.Variety.Providers = providers })
	}
	for _, consumers := range below(s.Load.Variety.Consumers, 1, 1) {
		add(func(l *model.Load) { l.Variety.Consumers = consumers })
	}
	for _, servers := range below(s.Load.Servers, 1, 1) {
		add(func(l *model.Load) {
			l.Servers = servers
			for i := range l.Outages {
				l.Outages[i].Server = min(l.Outages[i].Server, servers)
			}
		})
	}
	return simpler
}

// withOneClientForLonger keeps one ephemeral client, and ends the run a little later. Clients start at random moments
// within a second, so a run that EndSooner has cut to fit the earliest client is too short for another.
func withOneClientForLonger(s scenarios.Scenario) []scenarios.Scenario {
	if s.Load.EphemeralClients <= 1 {
		return nil
	}
	s.Lasts += time.Second + s.Load.ObserveInterval
	return []scenarios.Scenario{withLoad(s, func(l *model.Load) { ephemeral(l, 1) })}
}

// ephemeral sets the number of ephemeral clients. It keeps the clients that fall silent, and numbers them first.
func ephemeral(l *model.Load, clients int) {
	var silent []int
	for _, s := range l.Silences {
		if !slices.Contains(silent, s.Client) {
			silent = append(silent, s.Client)
		}
	}
	l.Silences = slices.DeleteFunc(l.Silences, func(s model.Silence) bool {
		return slices.Index(silent, s.Client) >= clients
	})
	for i, s := range l.Silences {
		l.Silences[i].Client = slices.Index(silent, s.Client) + 1
	}
	l.EphemeralClients, l.Leaving = clients, min(l.Leaving, clients)
	if l.Subscribers == 0 {
		l.EphemeralServices = min(l.EphemeralServices, l.EphemeralInstances())
	}
}

// persistent sets the number of persistent clients.
func persistent(l *model.Load, clients int) {
	l.PersistentClients, l.PersistentServices = clients, min(l.PersistentServices, clients)
}

// withFewerOperations lowers the rate of operations.
func withFewerOperations(s scenarios.Scenario) []scenarios.Scenario {
	var simpler []scenarios.Scenario
	for _, rate := range below(int(math.Ceil(s.Load.OperationsPerSecond)), 0, 1) {
		simpler = append(simpler, withLoad(s, func(l *model.Load) { l.OperationsPerSecond = float64(rate) }))
	}
	return simpler
}
