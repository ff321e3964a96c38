package facts

import (
	"slices"

	"muster/model"
)

// A Flaw is what is wrong with an instance in a list, from a client's point of view. Unlike a violation, it is not
// excused by a fault or a tolerance.
type Flaw int

// The flaws.
const (
	FlawNone Flaw = iota
	// A live ephemeral instance is absent, or is listed as unhealthy.
	FlawMissing
	FlawUnhealthy
	// An ephemeral instance is listed although it was deregistered, or its client has long been silent.
	FlawLingering
	// A persistent instance is absent, is listed although it was deregistered, or has an older version.
	FlawLost
	FlawUndeleted
	FlawOutdated
)

// Class returns FlawLost for all flaws of persistent instances, and any other flaw unchanged.
func (f Flaw) Class() Flaw { return min(f, FlawLost) }

// Lapse is a period in which the lists of a node or subscriber had one class of flaw for one instance. It begins with
// the first such list. It ends with the next correct one, or else with the last flawed one.
//
//	lists   ok   ok   flawed   flawed   flawed   ok   ok
//	lapse             [==========================]
type Lapse struct {
	// Flaw is the flaw of the last list.
	Flaw Flaw
	ID   InstanceID
	// Holder is the node or subscriber.
	Holder string
	Span   Span
	// ToTheEnd is set if the holder's last list, at the end of the run, was still flawed.
	ToTheEnd bool
	Lists    []*View
}

// Lists holds what clients saw of each instance.
type Lists struct {
	// Lapses are sorted by their beginning.
	Lapses []Lapse
	// Live holds the periods in which each ephemeral instance must be listed, sorted and disjoint.
	Live map[InstanceID][]Span
	// Owners maps each ephemeral instance to the client that first registered it.
	Owners map[InstanceID]string
	// Held are the lists of ephemeral instances of each service, by holder and in the order of their answers.
	Held map[model.Service]map[string][]*View
}

// LiveDuring counts the ephemeral instances of listed services that were live at some time in a period.
func (all *Lists) LiveDuring(period Span) (n int) {
	for id, live := range all.Live {
		if len(all.Held[id.Service]) > 0 && slices.ContainsFunc(live, period.Overlaps) {
			n++
		}
	}
	return n
}

// FirstLapses returns the first lapse of each instance.
func FirstLapses(lapses []Lapse) []Lapse {
	seen := map[InstanceID]bool{}
	return slices.DeleteFunc(slices.Clone(lapses), func(l Lapse) bool {
		again := seen[l.ID]
		seen[l.ID] = true
		return again
	})
}
