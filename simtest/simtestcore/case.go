package simtestcore

import (
	"slices"
	"time"

	"muster/internal/search/cases"
)

// Case is a seed, together with faults and calls that replace what it would draw. Further phases and loads
// are drawn. The roles of its faults are the names of machines.
type Case = cases.Case[Loads]

// Loads has an entry for each call of World.Clients.
type Loads []Load

// Load holds the calls of a group of clients, in order of time.
type Load struct {
	// Began is its true time in the run that it was taken from.
	Began time.Duration
	Calls []Call
}

// Call is one call of a client's function.
type Call struct {
	Client string
	// Round counts the client's calls from 1. It decides the call's random numbers and values.
	Round int
	// At counts from the beginning of the load.
	At time.Duration
}

// Moved implements cases.Load.
func (loads Loads) Moved(to func(time.Duration) time.Duration) Loads {
	loads = loads.clone()
	for i, l := range loads {
		for j, call := range l.Calls {
			l.Calls[j].At = to(l.Began+call.At) - to(l.Began)
		}
		loads[i].Began = to(l.Began)
	}
	return loads
}

// Until implements cases.Load. The calls stay, because a test continues after its phases.
func (loads Loads) Until(time.Duration) Loads { return loads }

func (loads Loads) clone() Loads {
	loads = slices.Clone(loads)
	for i := range loads {
		loads[i].Calls = slices.Clone(loads[i].Calls)
	}
	return loads
}

// calls returns the number of calls.
func (loads Loads) calls() (count int) {
	for _, l := range loads {
		count += len(l.Calls)
	}
	return count
}
