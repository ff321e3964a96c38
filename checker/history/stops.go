package history

import (
	"cmp"
	"slices"

	"muster/checker/facts"
	"muster/model"
	"muster/model/run"
)

// StalledClient returns a function that reports whether a fault stopped an operation's client while it waited.
func StalledClient(in Input) func(*model.Operation) bool {
	stops := WorkloadStops(in)
	return func(o *model.Operation) bool {
		for i := range stops {
			s := &stops[i]
			if o.Invoked.T < cmp.Or(s.Until, facts.Never) && s.At <= o.Completed.T &&
				HitsClient(in.Run, *s, o.Invoked.Client) {
				return true
			}
		}
		return false
	}
}

// WorkloadStops returns the faults that stopped a machine of the clients.
func WorkloadStops(in Input) []run.Injection {
	return slices.DeleteFunc(slices.Clone(in.Plan.Injections), func(s run.Injection) bool {
		return s.Skipped != "" || !s.Kind.Stops() || !HitsWorkload(in.Run, s)
	})
}

// HitsClient reports whether a fault of a workload machine affects a client.
func HitsClient(r run.Run, s run.Injection, client string) bool {
	return len(r.Clients) == 0 || slices.ContainsFunc(s.Machines, func(machine string) bool {
		return slices.Contains(r.Clients[machine], client)
	})
}

// HitsWorkload reports whether a fault targets a workload machine.
func HitsWorkload(r run.Run, s run.Injection) bool {
	return slices.ContainsFunc(r.Machines, func(m run.Machine) bool {
		return m.Role == "workload" && slices.Contains(s.Machines, m.Name)
	})
}
