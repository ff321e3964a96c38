package incident

import (
	"slices"
	"time"

	"muster/checker/facts"
	"muster/checker/history"
	"muster/checker/internal/reach"
	"muster/checker/verdict"
)

// Deadline is a bound that counts from an event.
type Deadline struct {
	// Event names what happened at Since: "the heal".
	Event string
	Since time.Duration
	Bound verdict.Bound
}

// After returns the deadline of one of facts.BoundNames.
func After(in history.Input, event string, since time.Duration, bound string) Deadline {
	return Deadline{event, since, in.Bound(bound)}
}

func (d Deadline) end() time.Duration { return d.Since + d.Bound.Limit }

// OrRecovery returns the deadline that has made a mismatch at a moment a violation. That is the last to have passed,
// among d and the times to recover from the last changes of the cluster:
//
//	a write   |<- Sync ->|
//	a cut   |===============|<- Converge ->|
//	                                         ^ this mismatch exceeds Converge
func (d Deadline) OrRecovery(in history.Input, at time.Duration) Deadline {
	g := reach.Of(in)
	var recoveries []Deadline
	longest := max(g.Bounds.Converge, g.Bounds.Detect, g.Bounds.Elect)
	for n := g.At(at); n > 0 && g.Epochs[n].From+longest > d.Since; n-- {
		recoveries = append(recoveries, recoveriesFrom(in, &g.Epochs[n-1], &g.Epochs[n])...)
	}
	for _, r := range slices.Backward(recoveries) {
		heldUp := r.Bound.Name == facts.BoundConverge && d.Since < r.Since // the fault was still in force
		decides := heldUp || d.end() < r.end()
		if decides && r.end() <= at {
			d = r
		}
	}
	return d
}

// recoveriesFrom returns the deadlines that begin with an epoch.
func recoveriesFrom(in history.Input, before, e *reach.Epoch) (all []Deadline) {
	links := func(e *reach.Epoch) []reach.NodeSet { return slices.Concat(e.CertainPeers, e.ReachedNodes) }
	gained := !slices.EqualFunc(links(before), links(e), reach.NodeSet.Contains)
	lost := !slices.EqualFunc(links(e), links(before), reach.NodeSet.Contains)
	switch {
	case !e.StartedNodes.Empty():
		all = append(all, After(in, "the start of a node", e.From, facts.BoundConverge))
	case !before.RunningNodes.Contains(e.RunningNodes):
		all = append(all, After(in, "the end of the pause", e.From, facts.BoundConverge))
	case gained:
		all = append(all, After(in, "the heal", e.From, facts.BoundConverge))
	}
	if lost {
		all = append(all, After(in, "the fault", e.From, facts.BoundElect),
			After(in, "the fault", e.From, facts.BoundDetect))
	}
	return all
}

// Missed returns the incident of a viewer that has missed the deadline. It is late if the viewer has recovered at
// until, and otherwise stuck. what becomes Incident.What.
func (d Deadline) Missed(what string, e verdict.Evidence, until time.Duration, recovered bool) verdict.Incident {
	i := Of(verdict.Stuck, e)
	i.What, i.To, i.After = what, max(until, e.T), d.Event
	i.Duration = i.To - d.Since
	if recovered {
		i.Kind, i.Bound = verdict.Late, &d.Bound
	}
	return i
}
