package execution

import (
	"maps"
	"math/rand/v2"
	"slices"
	"time"

	"muster/checker/history"
	"muster/model"
	"muster/model/run"
	"muster/scenarios"
)

// Values of run.Machine.Role.
const (
	roleNode     = "node"
	roleWorkload = "workload"
)

// roster tracks which machine has which role, from the nodes' logs and the faults injected so far.
type roster struct {
	seeding   seeding
	nodes     []string
	workloads []string
	// applications holds the providers and the consumers by run.Machine.Role. Clones share it.
	applications map[string][]string
	// named holds the machines whose names are roles, for an Injector.
	named []string
	// beside maps each workload machine to the node in its zone, if there are zones.
	beside map[string]string
	// zones holds the nodes of each of the cluster's zones, by its role. Clones share it.
	zones map[scenarios.Role][]string
	// all holds the machines of the run.
	all []run.Machine
	rosterState
}

// rosterState is the part of a roster that changes during a run. Checkpoints store it.
type rosterState struct {
	// Names maps current addresses to node names.
	Names map[string]string
	// Serving maps each client to the node that last acknowledged it (see NodeOf).
	Serving map[string]string
	// Leader is the leader of the highest term seen, or "". FormerLeader is the last one that has stepped down.
	Leader, FormerLeader string
	Term                 float64
	// WrittenAt is when a persistent write was last acknowledged.
	WrittenAt time.Duration
	// LeaderAt holds the node that had the role Leader in each step, by its number.
	LeaderAt map[int]string
	// InForce holds the faults not yet undone, oldest first. Those that a heal undoes are in OnNetwork instead, because
	// no role depends on them.
	InForce   []Injection
	OnNetwork []networkFault
	// Deferred holds a boot for each node that waits for the end of another fault. Clones share it.
	Deferred []Injection
	// Turns holds the targets of each rolling fault that has begun, by Turn.Fault.
	Turns map[int][]scenarios.Role
	// Removals holds the node of each request for a removal that was not refused. Clones share it.
	Removals []string
	// Repaired holds, for each node whose disk was repaired since its start, until when the fault can still end it.
	Repaired map[string]time.Duration
	// Results has an element for each routine operation so far. Clones share it.
	Results []operationResult
	// Tolerable are the exits that the checkers have to judge. Clones share its slices.
	Tolerable history.DataLoss
}

// networkFault is what a heal must know of a fault.
type networkFault struct {
	Number int
	ID     string
}

func newRoster(nodes []string, seeding seeding) *roster {
	return &roster{
		seeding: seeding, nodes: slices.Clone(nodes), beside: map[string]string{},
		rosterState: rosterState{
			Names: map[string]string{}, Serving: map[string]string{},
			Repaired: map[string]time.Duration{}, LeaderAt: map[int]string{}, Turns: map[int][]scenarios.Role{},
		},
	}
}

// clone returns a copy that draws from another seeding.
func (c *roster) clone(seeding seeding) *roster {
	other := *c
	other.seeding, other.Serving = seeding, maps.Clone(c.Serving)
	other.nodes, other.workloads = slices.Clone(c.nodes), slices.Clone(c.workloads)
	other.Names, other.InForce, other.beside = maps.Clone(c.Names), slices.Clone(c.InForce), maps.Clone(c.beside)
	other.Repaired, other.LeaderAt = maps.Clone(c.Repaired), maps.Clone(c.LeaderAt)
	other.OnNetwork = slices.Clone(c.OnNetwork)
	other.Turns = maps.Clone(c.Turns)
	return &other
}

// machines records the machines of the run.
func (c *roster) machines(machines []run.Machine) {
	c.all = machines
	c.zones, c.applications = map[scenarios.Role][]string{}, map[string][]string{}
	for _, machine := range machines {
		switch machine.Role {
		case roleNode:
			c.Names[machine.Address] = machine.Name
			zone := scenarios.InZone(machine.Zone)
			if machine.Zone != "" {
				c.zones[zone] = append(c.zones[zone], machine.Name)
			}
		case run.RoleProvider, run.RoleConsumer:
			c.applications[machine.Role] = append(c.applications[machine.Role], machine.Name)
		case roleWorkload:
			c.workloads = append(c.workloads, machine.Name)
			if machine.Beside != "" {
				c.beside[machine.Name] = machine.Beside
			}
		}
	}
}

// members returns the cluster's current members.
func (c *roster) members() []string {
	members := c.nodes
	for i := range c.InForce {
		if fault := &c.InForce[i]; fault.Kind.Has(run.ChangesMembers) {
			comes, goes := fault.Change()
			members = appendNew(without(members, goes), comes...)
		}
	}
	return members
}

// unlisted reports whether a node has left the member list without being asked to stop.
func (c *roster) unlisted(node string) bool {
	for _, s := range slices.Backward(c.InForce) {
		if comes, goes := s.Change(); slices.Contains(comes, node) || slices.Contains(goes, node) {
			return s.Kind.HasOnly(run.UnlistsNodes)
		}
	}
	return false
}

// logged updates the roster from a node's event. Events of older terms are ignored, because an isolated leader claims
// to lead long after it was replaced.
func (c *roster) logged(event run.NodeEvent) {
	if event.Name == run.EventNodeStart {
		c.moved(event.Machine, event.Text("node"))
	}
	if event.Name == run.EventOperation {
		c.operated(event)
	}
	term := event.Number("term")
	if term < c.Term {
		return
	}
	switch event.Name {
	case run.EventRaftState:
		switch {
		case event.Text("state") == "leader":
			c.Leader, c.Term = event.Machine, term
		case c.Leader == event.Machine:
			c.FormerLeader = c.Leader
			c.Leader = ""
			c.Term = term
		}
	case run.EventRaftLeader:
		if leader, known := c.Names[event.Text("leader")]; known {
			c.Leader, c.Term = leader, term
		}
	}
}

// recorded updates the roster from a record of the history.
func (c *roster) recorded(r model.Record) {
	if r.Phase == model.Invoke && r.Call == model.RemoveMember {
		c.Removals = append(slices.Clip(c.Removals), r.Node)
	}
	if r.Phase == model.Fail && r.Call == model.RemoveMember && len(c.Removals) > 0 {
		c.Removals = c.Removals[:len(c.Removals)-1] // there is one such request at a time
	}
	if r.Phase == model.OK && (r.Call == model.Register || r.Call == model.Heartbeat) && r.Node != "" {
		c.Serving[r.Client] = r.Node
	}
	if acknowledgesWrite(r) {
		c.WrittenAt = r.T
	}
}

// moved records the address that a node reports for itself.
func (c *roster) moved(node, address string) {
	if address == "" || c.Names[address] == node {
		return
	}
	maps.DeleteFunc(c.Names, func(_, name string) bool { return name == node })
	c.Names[address] = node
}

// down reports whether a fault has stopped a node.
func (c *roster) down(node string) bool {
	return slices.ContainsFunc(c.InForce, func(s Injection) bool {
		return s.Kind.Stops() && slices.Contains(s.Machines, node)
	})
}

// serves reports whether a node is a member that no fault has stopped.
func (c *roster) serves(node string) bool { return slices.Contains(c.members(), node) && !c.down(node) }

// clients returns the machines of the workload and of the applications.
func (c *roster) clients() []string {
	return slices.Concat(c.workloads, c.applications[run.RoleProvider], c.applications[run.RoleConsumer])
}

// exitsOnDisk reports whether a node has exited under a disk fault, or soon after one, so that the run continues.
// If so, it lists the exit for the checkers, which decide whether a tolerance excuses it.
func (c *roster) exitsOnDisk(exit history.Exit) bool {
	node := exit.Machine
	faults := slices.DeleteFunc(slices.Clone(c.InForce), func(s Injection) bool {
		return !s.Kind.MayCauseExit() || !slices.Contains(s.Machines, node)
	})
	// A wipe or a restore stays in force as bit rot without a number; see injected.
	damages := func(s Injection) bool { return s.Number != 0 && s.Kind.Family() == run.DiskFamily }
	switch {
	case len(faults) == 0 && exit.At >= c.Repaired[node]:
		return false
	case slices.Contains(c.workloads, node): // no checker judges muster's clients, so their bugs must end the run
		return !exit.RuntimeError()
	case slices.ContainsFunc(faults, damages):
		c.Tolerable.DuringFault = append(slices.Clip(c.Tolerable.DuringFault), exit)
	case len(faults) == 0:
		c.Tolerable.AfterRepair = append(slices.Clip(c.Tolerable.AfterRepair), exit)
	default:
		c.Tolerable.Exits = append(slices.Clip(c.Tolerable.Exits), exit)
	}
	return true
}

// repairs lets the disk faults that an injection undoes explain an exit until a later time: a node that is delayed may
// have met an error just before the repair. effective holds the numbers of the faults that have taken effect.
func (c *roster) repairs(injection Injection, effective []int, until time.Duration) {
	for _, s := range c.InForce {
		if fault := s.Kind.Fault(); !fault.MayCauseExit() || fault.Stops() || !injection.reverts(&s) ||
			!slices.Contains(effective, s.Number) {
			continue
		}
		for _, node := range s.Machines {
			if slices.Contains(injection.Machines, node) && !c.down(node) && !slices.Contains(c.workloads, node) {
				c.Repaired[node] = until
			}
		}
	}
}

// outlasts reports whether the run continues after an exit: muster has asked for it, or a disk fault may explain it.
// A member then counts as killed, so that a later restart starts it.
func (c *roster) outlasts(exit history.Exit) bool {
	node := exit.Machine
	if c.mayEnd(node) && exit.Complies() {
		return true
	}
	obeysRemoval := slices.Contains(c.Removals, node) && exit.Complies()
	if !obeysRemoval && !c.exitsOnDisk(exit) {
		return false
	}
	delete(c.Repaired, node)
	c.InForce = append(c.InForce, Injection{Kind: run.KindKill, Machines: []string{node}, Exited: exit.At})
	return true
}

// exits returns the exits that have not ended the run, of the members that have not been restarted since.
func (c *roster) exits() (exits []run.Exit) {
	for _, s := range c.InForce {
		if s.Number == 0 && s.Kind.HasOnly(run.Kills) && slices.Contains(c.members(), s.Machines[0]) {
			exits = append(exits, run.Exit{At: s.Exited, Machine: s.Machines[0]})
		}
	}
	return exits
}

// refusingData returns a member that has exited after it lost its data, and has not been restarted since, or "".
func (c *roster) refusingData() string {
	for _, exit := range c.Tolerable.Exits {
		if slices.ContainsFunc(c.exits(), func(e run.Exit) bool { return e.Machine == exit.Machine }) {
			return exit.Machine
		}
	}
	return ""
}

// mayEnd reports whether a machine's program was terminated, or its node removed from the cluster.
func (c *roster) mayEnd(node string) bool {
	wasRemoved := !slices.Contains(c.clients(), node) && !slices.Contains(c.members(), node) && !c.unlisted(node)
	return wasRemoved || slices.ContainsFunc(c.InForce, func(s Injection) bool {
		return s.Kind.Has(run.Terminates) && slices.Contains(s.Machines, node)
	})
}

// injected records a fault that was injected.
func (c *roster) injected(injection Injection) {
	if injection.Kind.Remedy().Has(run.HealsNetwork) {
		c.OnNetwork = append(c.OnNetwork, networkFault{injection.Number, injection.ID})
		return
	}
	if injection.Kind.Has(run.HealsNetwork) {
		isUndone := func(f networkFault) bool { return injection.Undoes == "" || f.ID == injection.Undoes }
		c.OnNetwork = slices.DeleteFunc(c.OnNetwork, isUndone)
		return
	}
	// Bit rot and membership changes are instantaneous, but their effect stays.
	if injection.Kind.Lasts() || injection.Kind.Stays() {
		c.InForce = append(c.InForce, injection)
	}
	// The restart ends the outage, but the files stay changed.
	if injection.Kind.Lasts() && injection.Kind.Stays() {
		c.InForce = append(c.InForce, Injection{Kind: run.KindBitRot, Machines: injection.Machines})
	}
	// So do those of a disk that has lied about what it had synced.
	if injection.Kind.Has(run.CutsPower) {
		for _, s := range Having(c.InForce, run.IgnoresSyncs) {
			if lost := without(s.Machines, without(s.Machines, injection.Machines)); len(lost) > 0 {
				c.InForce = append(c.InForce, Injection{Kind: run.KindBitRot, Machines: lost})
			}
		}
	}
	if injection.Kind.Stops() {
		for _, node := range injection.Machines {
			delete(c.Repaired, node)
		}
	}
	c.InForce = injection.Remaining(c.InForce)
	c.deferBoots(injection)
}

// seeding is the source of a run's random choices.
type seeding struct {
	seed     uint64
	scenario string
}

func (s seeding) stream(purpose string) *rand.Rand {
	return scenarios.Stream(s.seed, s.scenario, purpose)
}
