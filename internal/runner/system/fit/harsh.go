package fit

import (
	"maps"
	"slices"
	"strings"
	"time"

	"muster/checker/history"
	"muster/internal/runner/system"
	"muster/model"
	"muster/model/run"
	"muster/model/words"
	"muster/registries"
	"muster/scenarios"
)

// With production values, a short run never fills a segment of the log, splits a message or has two writers of one
// instance. Harsh settings make such rare paths common. They shorten no timer, and what a scenario sets itself stays.

const (
	// farLink is the delay of the slowest link between two nodes.
	farLink = 50 * time.Millisecond
	// rivalShare is the part of a load's operations that rivals take over. The other clients then make at most
	// maxOtherRate in a second, because small sizes make each write cost more, and reach more.
	rivalShare   = 0.25
	maxOtherRate = 20
	// callsPerTurn is how many calls a rival makes in a turn, on average: it writes, and half the time it reads first.
	callsPerTurn = 1.5
	// grpcShare is just above a third, so that every third client uses gRPC.
	grpcShare = 0.334
)

// needsHarshSettings reports whether a scenario is to get them. It keeps production values if it is the user's, if the
// user studies or predicts a deployment with it, or if it judges the user's applications instead of the system.
func needsHarshSettings(d system.Description, s scenarios.Scenario) bool {
	settings := d.Server.Settings
	isStudy := settings.Production || settings.File != "" || len(s.Varied.Values) > 0 || imitates(d, s)
	judgesRegistry := s.Load.Store == "" && !s.Applications.Any() && !d.Clients.Applications.Any()
	return d.Placement.IsSimulated() && s.IsBuiltIn() && !s.Harsh && judgesRegistry && !isStudy
}

// harshen gives harsh settings to a scenario that has been fitted to the system's contract.
func harshen(d system.Description, s scenarios.Scenario) (scenarios.Scenario, error) {
	s.Harsh = true
	c := &s.Cluster
	if c.Disk == "" && !d.Avoids(registries.StrictDisk) {
		c.Disk = harshDisk(d, s)
	}
	if c.UnevenLinks == 0 && len(c.Zones) == 0 && c.Nodes+c.Spares > 1 {
		c.UnevenLinks = farLink
	}
	if s.Load.PersistentClients > 0 && s.Load.OperationsPerSecond > 0 && s.Load.Variety.Rivals == 0 {
		s.Load = withRivals(s.Load, s.Cluster.Nodes+1) // two of them share a node
		s.Load.Variety.Basic = s.Load.Variety.Basic || d.Server.Is(system.AnyRegistry)
	}
	if s.Load.EphemeralClients+s.Load.PersistentClients+s.Load.Variety.Providers > 0 {
		s = withDifferentClients(d, s)
	}
	if run.AnyHas(s.Plan.Kinds(), run.FillsDisk) { // a small file never needs another block in the middle of a write
		return s, nil
	}
	hasTightBound := 0 < s.Bounds.Sync && s.Bounds.Sync < history.DefaultBounds().Sync
	if hasTightBound && c.Nodes > 3 { // a message for each of their many clients would outlast the bound
		return s, nil
	}
	return withSmallestSizes(d, s)
}

// harshDisk returns the disk that guarantees the least, among those that a system is meant for.
func harshDisk(d system.Description, s scenarios.Scenario) scenarios.Disk {
	switch {
	case !d.Server.Is(system.AnyRegistry):
		return scenarios.StrictDisk
	case run.AnyHas(s.Plan.Kinds(), run.IgnoresSyncs):
		// The other disks would garble what was synced, and a store without checksums, such as bbolt, then crashes.
		return scenarios.Ext4Disk
	}
	// Libraries such as hashicorp/raft do not sync the folder of a new file, since no usual file system needs that.
	return scenarios.CommonDisk
}

// withRivals returns a load in which some rivals make their share of the operations.
func withRivals(load model.Load, count int) model.Load {
	rate := rivalShare * load.OperationsPerSecond
	load.OperationsPerSecond = min(load.OperationsPerSecond-rate, maxOtherRate)
	load.Variety.Rivals = count
	pace := time.Duration(float64(count) * callsPerTurn / rate * float64(time.Second))
	load.Variety.RivalPace = max(pace.Round(10*time.Millisecond), 10*time.Millisecond)
	return load
}

// withDifferentClients returns a scenario whose clients draw their timeouts, retries, nodes and protocol, as far
// as the system and the scenario leave them a choice.
func withDifferentClients(d system.Description, s scenarios.Scenario) scenarios.Scenario {
	load := &s.Load
	v := &load.Variety
	v.Timeouts = load.Timeout == catalogTimeout
	v.Retries = load.Retry == model.Retry{}
	staysAtItsNode := d.Design.Bound || d.Design.Sessions
	v.Roaming = !staysAtItsNode
	_, traits := d.Recorded(false)
	isOwnNode := d.Server.Is(system.AnyNode) && traits.AnyNodeServes // no other is known to have gRPC
	offersGRPC := isOwnNode && !slices.Contains(s.Cluster.Arguments, string(scenarios.Nacos1))
	// Only an instance that lives by heartbeats has a responsible node.
	aimsAtOwner := slices.ContainsFunc(s.Plan, func(step scenarios.Step) bool {
		return slices.ContainsFunc(step.Fault.Roles(), scenarios.Role.IsResponsible)
	})
	if offersGRPC && !aimsAtOwner && load.Protocol == "" && v.GRPCShare == 0 {
		v.GRPCShare = grpcShare
		s.Profiles = []scenarios.Profile{scenarios.Nacos2}
	}
	return s
}

// withSmallestSizes gives a scenario those of the system's smallest sizes that it does not set itself, and that this
// version of the server has.
func withSmallestSizes(d system.Description, s scenarios.Scenario) (scenarios.Scenario, error) {
	settings := map[string]string{}
	for name, value := range d.Server.Settings.Smallest {
		sets := func(argument string) bool { return strings.HasPrefix(argument+"=", "--"+name+"=") }
		if !slices.ContainsFunc(s.Cluster.Arguments, sets) {
			settings[name] = value
		}
	}
	if len(settings) == 0 {
		return s, nil
	}
	alone := s
	alone.Cluster.Settings = settings
	effect, err := Assess(d, alone)
	maps.DeleteFunc(settings, func(name, _ string) bool { return effect.Ignored[name] != "" })
	maps.Copy(settings, s.Cluster.Settings)
	s.Cluster.Settings = settings
	return s, err
}

// withUsualSizes returns a scenario without the smallest sizes of its harsh settings, if it has them.
func withUsualSizes(d system.Description, s scenarios.Scenario) scenarios.Scenario {
	if s.Harsh {
		s.Cluster.Settings = maps.Clone(s.Cluster.Settings)
		maps.DeleteFunc(s.Cluster.Settings, func(name, value string) bool {
			return d.Server.Settings.Smallest[name] == value
		})
	}
	return s
}

// describeHarshSettings says in a few words which harsh settings a fitted scenario has, if any.
func describeHarshSettings(s scenarios.Scenario) []run.Omission {
	var parts []string
	add := func(has bool, part string) {
		if has && s.Harsh {
			parts = append(parts, part)
		}
	}
	add(s.Cluster.Disk.Reorders(), "the "+string(s.Cluster.Disk)+" disk")
	add(len(s.Cluster.Settings) > 0 && s.Draw == nil, "the smallest sizes")
	add(len(s.Cluster.Settings) > 0 && s.Draw != nil, "the smallest sizes unless a link is slow")
	add(s.Load.Variety.Rivals > 0, "rival writers")
	add(s.Load.Variety.Timeouts || s.Load.Variety.Retries, "clients that differ")
	add(s.Cluster.UnevenLinks > 0, "uneven links")
	if len(parts) == 0 {
		return nil
	}
	const what = "settings that provoke bugs"
	return []run.Omission{{Kind: run.Applied, What: what, Why: words.ListOf(parts), OfDefault: true}}
}
