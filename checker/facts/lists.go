package facts

import (
	"slices"
	"time"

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
	// An ephemeral instance is listed although it was deregistered, or although its client is dead.
	FlawLingering
	FlawDead
	// An ephemeral instance has several entries in one list.
	FlawTwice
	// A persistent instance is absent, is listed although it was deregistered, or has an older version.
	FlawLost
	FlawUndeleted
	FlawOutdated
)

// Class returns FlawLost for all flaws of persistent instances, and any other flaw unchanged.
func (f Flaw) Class() Flaw {
	if f.OfPersistent() {
		return FlawLost
	}
	return f
}

// OfPersistent reports whether the flaw is one of a persistent instance.
func (f Flaw) OfPersistent() bool { return f == FlawLost || f == FlawUndeleted || f == FlawOutdated }

// HidesLive reports whether the flaw keeps clients from using a live ephemeral instance.
func (f Flaw) HidesLive() bool { return f == FlawMissing || f == FlawUnhealthy }

// Lapse is a period in which the lists of a node or subscriber had one class of flaw for one instance. It ends with the
// next correct list, or else with the last flawed one. It begins with the first flawed list, or with the write or the
// death that the lists failed to follow.
//
//	lists   ok   ok   flawed   flawed   flawed   ok   ok
//	lapse             [==========================]
//	write          ^==============================]
type Lapse struct {
	// Flaw is the flaw of the last list.
	Flaw Flaw
	ID   InstanceID
	// Holder is the node or subscriber.
	Holder string
	Span   Span
	// Since is when the first list's state became wrong: the acknowledgement of a write, or a dead client's last sign
	// of life. It is before Span.From if the holder had a correct list in between, or none at all.
	Since time.Duration
	// Pending is set if the holder had no list between Since and the lapse, so that it had never shown the change.
	Pending bool
	// Late is set if the flaw outlasted the time that the registry may take to follow a write or a death.
	Late bool
	// ToTheEnd is set if the holder's last list, at the end of the run, was still flawed.
	ToTheEnd bool
	Lists    []*View
}

// EndsInAbsence reports whether a subscriber still had the flaw when it left or was paused.
func (l Lapse) EndsInAbsence() bool {
	last := l.Lists[len(l.Lists)-1]
	return last.PrecedesAbsence && l.Span.To >= last.Answered
}

// Lists holds what clients saw of each instance.
type Lists struct {
	// Lapses are sorted by their beginning. Overdue are their parts after the time that the registry may take. There a
	// dead instance has FlawLingering, and Since is the beginning of the whole lapse.
	Lapses, Overdue []Lapse
	// DeadHealthy are the periods in which an instance with a dead client or server was listed as healthy.
	DeadHealthy []Lapse
	// SkippedLive are the periods in which clients left out a live instance because it was unhealthy. Lapses has them
	// too, with FlawMissing.
	SkippedLive []Lapse
	// Outdated are the periods in which lists failed to show one write of a persistent instance, or of an ephemeral
	// instance's values.
	Outdated []Lapse
	// Deaths and Deregistrations are those of the ephemeral instances that lists could show. ServersDown counts the
	// outages of the servers of persistent ones.
	Deaths                       []Death
	Deregistrations, ServersDown int
	// Live holds the periods in which each ephemeral instance must be listed, sorted and disjoint.
	Live map[InstanceID][]Span
	// Owners maps each ephemeral instance to the client that first registered it.
	Owners map[InstanceID]string
	// Held are the lists of ephemeral instances of each service, by holder and in the order of their answers.
	Held map[model.Service]map[string][]*View
}

// Death is the death of a client that had an instance.
type Death struct {
	Client string
	At     time.Duration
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
