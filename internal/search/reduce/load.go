package reduce

import (
	"math"
	"slices"
	"time"

	"muster/model"
	"muster/scenarios"
)

// withLoad returns the scenario with a load that has been changed.
func withLoad(s scenarios.Scenario, change func(*model.Load)) scenarios.Scenario {
	s.Load.Silences, s.Load.Outages = slices.Clone(s.Load.Silences), slices.Clone(s.Load.Outages)
	change(&s.Load)
	return s
}

// withoutKindsOfClients leaves out all clients of a kind.
func withoutKindsOfClients(s scenarios.Scenario) []scenarios.Scenario {
	return []scenarios.Scenario{
		withLoad(s, func(l *model.Load) { l.RollCalls = nil }),
		withLoad(s, func(l *model.Load) { l.Lulls = nil }),
		withLoad(s, func(l *model.Load) { ephemeral(l, 0) }),
		withLoad(s, func(l *model.Load) { persistent(l, 0) }),
		withLoad(s, func(l *model.Load) { l.Subscribers = 0 }),
		withLoad(s, func(l *model.Load) { l.Servers, l.Outages, l.ServersAlsoIn = 0, nil, "" }),
		withLoad(s, func(l *model.Load) { l.Leaving = 0 }),
		withLoad(s, func(l *model.Load) { l.CompactInterval = 0 }),
		withLoad(s, func(l *model.Load) { l.Etcd.NewLeases = false }),
		withLoad(s, func(l *model.Load) { l.StoreFeatures.Transactions, l.StoreFeatures.PastReads = false, false }),
		withLoad(s, func(l *model.Load) { l.StoreFeatures.DefragmentInterval = 0 }),
		withLoad(s, func(l *model.Load) { l.StoreFeatures.TransferInterval = 0 }),
		withLoad(s, func(l *model.Load) { l.StoreFeatures.RemoveAt = 0 }),
		withLoad(s, func(l *model.Load) { l.StoreFeatures.LoginsAt = 0 }),
		withLoad(s, func(l *model.Load) { l.Variety = model.Variety{Scopes: l.Variety.Scopes} }),
		withLoad(s, func(l *model.Load) { l.Variety.Scopes = false }),
		withLoad(s, func(l *model.Load) { l.Variety.CanaryAt = 0 }),
		withLoad(s, func(l *model.Load) { l.Variety.Consumers = 0 }),
		withLoad(s, func(l *model.Load) { l.Variety.Operators = 0 }),
		withLoad(s, func(l *model.Load) { l.Variety.QuietFrom, l.Variety.QuietFor = 0, 0 }),
		withLoad(s, func(l *model.Load) {
			l.Variety.Providers, l.Variety.Consumers, l.Variety.Operators, l.Variety.Patches = 0, 0, 0, false
			l.Variety.Extremes, l.Variety.Lapses = false, false
		}),
		withLoad(s, func(l *model.Load) { l.Variety.Rivals, l.Variety.RivalPace = 0, 0 }),
		withLoad(s, func(l *model.Load) { l.Variety.Batchers, l.Variety.Ballast = 0, false }),
		withLoad(s, func(l *model.Load) { l.Variety.Ballast = false }),
		withLoad(s, func(l *model.Load) { l.Variety.Watchers = false }),
		withLoad(s, func(l *model.Load) { l.Variety.Sparse = false }),
		withLoad(s, func(l *model.Load) { l.Variety.Maintenance = 0 }),
		withLoad(s, func(l *model.Load) { l.Variety.Administration = false }),
		withLoad(s, func(l *model.Load) { l.Variety.NewestAPI = 0 }),
		withLoad(s, func(l *model.Load) { l.Variety.GRPCShare = 0 }),
		withLoad(s, func(l *model.Load) { l.Variety.Retries = false }),
		withLoad(s, func(l *model.Load) { l.Variety.Roaming = false }),
		withLoad(s, func(l *model.Load) { l.Variety.Subscribing = false }),
		withLoad(s, func(l *model.Load) { l.Variety.SmallChanges = false }),
		withLoad(s, func(l *model.Load) { l.Variety.FullHeartbeats = false }),
		withLoad(s, func(l *model.Load) { l.Variety.AlwaysFullHeartbeats = false }),
		withLoad(s, func(l *model.Load) { l.Variety.DropOlderPushes = false }),
		withLoad(s, func(l *model.Load) { l.Variety.Leases = false }),
		withLoad(s, func(l *model.Load) { l.Variety.Patches = false }),
		withLoad(s, func(l *model.Load) { l.Variety.Omissions = false }),
		withLoad(s, func(l *model.Load) { l.Variety.Extremes = false }),
		withLoad(s, func(l *model.Load) { l.Variety.Lapses = false }),
		withLoad(s, func(l *model.Load) { l.Variety.Repeats = false }),
		withLoad(s, func(l *model.Load) { l.Variety.Probe = "" }),
	}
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
