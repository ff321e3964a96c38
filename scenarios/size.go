package scenarios

import (
	"fmt"
	"slices"
	"time"

	"muster/model"
	"muster/model/run"
	"muster/scenarios/size"
)

// clientsPerMachine is the maximum number of clients on one machine. It keeps their connections well within the
// machine's ports, descriptors and memory.
const clientsPerMachine = 2000

// Workloads returns the machines that the clients run on, without addresses: one for all, or one beside each node if a
// zone may be cut off. A large load gets several in each of these places: clients, clients-2, clients-3, …. The spares'
// places have no share of the clients.
func (c Cluster) Workloads(load model.Load, faults []run.Kind) (machines []run.Machine) {
	places := []run.Machine{{Name: workloadName, Role: "workload"}}
	if len(c.Zones) > 0 || slices.ContainsFunc(faults, func(kind run.Kind) bool { return kind.Needs(run.NeedsZones) }) {
		places = nil
		for number := 1; number <= c.Nodes+c.Spares; number++ {
			node := NodeName(number)
			places = append(places, run.Machine{Name: workloadName + "-" + node, Role: "workload", Beside: node})
		}
	}
	room := clientsPerMachine * max(min(len(places), c.Nodes), 1)
	parts := (size.Clients(load) + room - 1) / room
	if parts <= 1 {
		return places
	}
	for _, place := range places {
		for number := 1; number <= parts; number++ {
			machine := place
			machine.Part = fmt.Sprintf("%d/%d", number, parts)
			if number > 1 {
				machine.Name = fmt.Sprintf("%s-%d", place.Name, number)
			}
			machines = append(machines, machine)
		}
	}
	return machines
}

// The bounds on a scenario file's size, beside MaxCalls.
const (
	// maxList is the maximum number of instances in a service. Its list must fit into a line of a program's output, and
	// into a datagram once it is compressed.
	maxList = 5000
	gib     = 1 << 30
	// maxNodeMemory leaves a reserve within the 4 GiB that a simulated machine can address.
	maxNodeMemory = 3.5 * gib
	// maxMemory limits a run, and maxHistory is what a run folder may hold.
	maxMemory, maxHistory = 16 * gib, 4 * gib
)

// CheckSize returns an error if a valid scenario exceeds a bound on the size of a run. [ReadFile] checks that too, but
// a system's settings may lengthen the run afterwards.
func (s Scenario) CheckSize() error {
	if wrong := s.sizeProblems(); len(wrong) > 0 {
		return fmt.Errorf("%s: %w", wrong[0].field, wrong[0].err)
	}
	return nil
}

// sizeProblems returns the first bound on size that a valid scenario exceeds. It blames the largest source.
func (s Scenario) sizeProblems() []problem {
	r := size.Run{Load: s.Load, Nodes: s.Cluster.Nodes, Lasts: s.Lasts, Retrying: s.retrying()}
	if calls := r.Calls(); calls.Total() > MaxCalls {
		largest := calls.Largest()
		return []problem{{largest.Field, fmt.Errorf("the load asks for %.0f calls in %v, %.0f of them through this "+
			"field; the limit is %d in one run, so slow the load or shorten lasts",
			calls.Total(), s.Lasts, largest.Amount, MaxCalls)}}
	}
	if list := r.Lists().Largest(); list.Amount > maxList {
		return []problem{{list.Field, fmt.Errorf("a service would have %.0f instances; the limit is %d, so use more "+
			"services or fewer clients", list.Amount, maxList)}}
	}
	const shorter = "use fewer clients or more services, slow the load or shorten lasts"
	for _, bound := range []struct {
		bytes        size.Sources
		limit        float64
		what, remedy string
	}{
		{r.Node(), maxNodeMemory, "of memory on one node", "use fewer clients or subscribers, or more services"},
		{r.Machines(), maxMemory, "of memory for its machines", "use fewer nodes or clients"},
		{r.History(), maxHistory, "for its history", shorter},
		{r.Judging(), maxMemory, "of memory to be judged", shorter},
	} {
		if total, largest := bound.bytes.Total(), bound.bytes.Largest(); total > bound.limit {
			return []problem{{largest.Field, fmt.Errorf("the run would need about %.2f GiB %s, %.0f%% of that because "+
				"of this field; the limit is %g GiB, so %s",
				total/gib, bound.what, 100*largest.Amount/total, bound.limit/gib, bound.remedy)}}
		}
	}
	return nil
}

// retrying estimates for how long the plan makes all heartbeats fail. A fault of some nodes makes a part of them fail
// until the others have noticed it.
func (s Scenario) retrying() (total time.Duration) {
	const ofSomeNodes = 4 * time.Second
	undoneAt := s.undoTimes()
	for i, step := range s.Plan {
		kind := step.Fault.Kind.Fault()
		if !kind.Stops() && !kind.Cuts() {
			continue
		}
		until, _ := undoneAt(i)
		lost, _ := step.Fault.loses(s.Cluster.Nodes, 0)
		if lost < s.Cluster.Nodes && !step.Fault.namesWorkload() {
			until = min(until, step.At+ofSomeNodes)
		}
		if total += max(until-step.At, 0); total >= s.Lasts {
			break
		}
	}
	return total
}

// workloadName is the name of the clients' machine, or its prefix if there are several.
const workloadName = "clients"
