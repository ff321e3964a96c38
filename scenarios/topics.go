package scenarios

import (
	"slices"

	"muster/checker/history"
	"muster/model/run"
)

// Topic is a group of built-in scenarios. Its members mostly follow from their faults, so a scenario can be in several.
type Topic struct {
	// Name selects its scenarios in commands. About says what they have in common.
	Name, About string
	// has reports whether a scenario of the catalog is a member. It is nil for the families and the applications.
	has func(Scenario) bool
	// entries returns the members, if has is nil.
	entries func() []Scenario
}

// Topics returns the groups, in the order in which they are listed. Each built-in scenario is in at least one.
func Topics() []Topic {
	changesLeader := func(s Scenario) bool { return slices.Contains(s.Sometimes, history.LeaderChanged) }
	injects := func(effects run.Effects) func(Scenario) bool {
		return func(s Scenario) bool { return s.Draw == nil && run.AnyHas(s.Plan.Kinds(), effects) }
	}
	const (
		ofNetwork = run.DegradesLinks | run.HoldsPackets | run.ResetsConnections | run.FailsSends |
			run.IgnoresQueries | run.FailsQueries | run.FreezesRecords
		ofProcesses = run.CutsPower | run.Kills | run.Terminates | run.Pauses | run.SlowsCPU | run.Preempts
		ofDisks     = run.DuringWrite | run.IgnoresSyncs | run.SlowsSyncs | run.FailsWrites | run.FillsDisk |
			run.FlipsBits | run.ReplacesData
		ofMembers = run.ChangesMembers | run.FalsifiesMembers | run.ChangesAddress | run.ChangesBuild
	)
	return []Topic{
		{Name: "basics", About: "no faults", has: func(s Scenario) bool {
			return s.Draw == nil && !s.Plan.HasFaults()
		}},
		{Name: "failover", About: "another node must replace the leader", has: changesLeader},
		{Name: "partitions", About: "links are cut", has: injects(run.BlocksPackets)},
		{Name: "clocks", About: "clocks are wrong", has: injects(run.SetsClock | run.MovesClock | run.DriftsClock)},
		{Name: "disks", About: "disks are slow, fail or lose data", has: injects(ofDisks)},
		{Name: "members", About: "the members, their addresses or their versions change", has: injects(ofMembers)},
		{Name: "network", About: "links are slow, lossy or reset, or DNS fails", has: injects(ofNetwork)},
		{Name: "crashes", About: "nodes lose power, or are killed, paused or starved", has: injects(ofProcesses)},
		{Name: "defects", About: "muster's node has a deliberate bug for a while", has: injects(run.EnablesDefect)},
		{Name: "random", About: "the seed draws the faults", has: func(s Scenario) bool { return s.Draw != nil }},
		{Name: "essentials", About: "the default of make test-conformance", has: func(s Scenario) bool {
			return slices.Contains([]string{"leader-isolated", "leader-killed", "clock-skew", "clock-storm"}, s.Name)
		}},
		{Name: "families", About: "runs that are made by a rule", entries: familyEntries},
		{Name: "applications", About: "the catalog for your own providers and consumers", entries: ApplicationCatalog},
	}
}

// Members returns the scenarios of the group, in the order of the catalog.
func (t Topic) Members() []Scenario {
	if t.has == nil {
		return t.entries()
	}
	return slices.DeleteFunc(Catalog(), func(s Scenario) bool { return !t.has(s) })
}

// FindTopic returns the group with a name.
func FindTopic(name string) (_ Topic, found bool) {
	for _, t := range Topics() {
		if t.Name == name {
			return t, true
		}
	}
	return Topic{}, false
}
