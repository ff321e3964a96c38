package history

import (
	"slices"

	"muster/model/run"
)

// FirstMembers returns the members with which a run began.
func (in Input) FirstMembers() []string {
	if len(in.History.Header.Nodes) > 0 {
		return in.History.Header.Nodes
	}
	return in.Run.Nodes()
}

// LastMembers returns the cluster's members at the end of the run.
func (in Input) LastMembers() []string {
	names := in.FirstMembers()
	for _, s := range in.Plan.Injections {
		for i, node := range s.Machines {
			switch {
			case s.Skipped != "" || !s.Kind.Has(run.ChangesMembers):
			case s.Lists(i):
				names = append(slices.Clip(names), node)
			default:
				names = without(names, []string{node})
			}
		}
	}
	return names
}

// without returns a copy of names that lacks the removed ones.
func without(names, removed []string) []string {
	return slices.DeleteFunc(slices.Clone(names), func(name string) bool { return slices.Contains(removed, name) })
}

// LeaderEvents returns the events in which a node became leader.
func LeaderEvents(events []run.NodeEvent) []run.NodeEvent {
	return slices.DeleteFunc(Leaderships(events), func(e run.NodeEvent) bool { return !Leads(e) })
}

// Leaderships returns the events in which a node became leader, or in which the latest such node stepped down.
func Leaderships(events []run.NodeEvent) (all []run.NodeEvent) {
	for _, e := range events {
		if e.Name != run.EventRaftState {
			continue
		}
		last := len(all) - 1
		ofLeader := last >= 0 && Leads(all[last]) && all[last].Machine == e.Machine
		if Leads(e) || ofLeader {
			all = append(all, e)
		}
	}
	return all
}

// Leads reports whether a node became leader in an event of its Raft state.
func Leads(e run.NodeEvent) bool { return e.Text("state") == "leader" }
