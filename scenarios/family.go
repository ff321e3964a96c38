package scenarios

import (
	"fmt"
	"path"
	"slices"
	"time"

	"muster/model"
)

// Family is an entry of the catalog that expands into many short runs, its trials. They are made by rules, and from
// what the system is seen to do, so new code is tested without a new scenario.
//
//	member   ──●────●──●─────●───►     ● a site
//	           │    └─ a trial: a fault at that site ─► judge
//	           └────── another                       ─► judge
//
// To add a family, append it to [Families].
type Family struct {
	// Name, Claim and Source are as in [Scenario].
	Name, Claim, Source string
	// Unit says what the places of its trials are, in the plural: "places".
	Unit string
	// Limits are sentences about what it never tries.
	Limits []string
	// IsHeavy is set if one trial takes as long as dozens of drawn cases. A search then takes it only by name.
	IsHeavy bool
	// Members returns the trials that are known in advance. Each is a built-in scenario, which is fitted to the system
	// or left out. It needs a Claim, and a Plan or changes. It gets the family's name and source. A mere survey has
	// no Places.
	Members func() []Trial
	// Branches, if not nil, returns further trials for a fitted member, given the sites that its run has reached. They
	// are forked from that run, so they must have its cluster and load. Those at a place of an earlier member's
	// branches are dropped.
	Branches func(member Scenario, sites []Site) []Trial
}

// Trial is one run of a family.
type Trial struct {
	// Places names what it tries. Several trials may try one place in different ways.
	Places []string
	// Target names in plain words the class of its places, and Faults what it does to them. A family's page has a row
	// for each Target.
	Target string
	Faults []string
	// Site is where its fault aims, if it is a branch.
	Site Site
	// Scenario has a Claim that tells it apart from the other trials.
	Scenario Scenario
	// Timed, if not nil, returns the scenario of a member for the timing of another system. Fitting calls it.
	Timed func(Timing) Scenario
	// UsualSizes leaves the smallest sizes out of a member's harsh settings.
	UsualSizes bool
	// OutlivesDiskError is set for a branch in which a node must recover from a failed disk call without a restart.
	OutlivesDiskError bool
}

// Timing holds the times of a system that size the faults of a member.
type Timing struct {
	// Converge is how long its lists may take to agree after a fault, or 0 if that is as the catalog assumes.
	Converge time.Duration
	// Longest is the longest of its timers and leases.
	Longest time.Duration
}

// Site is a stack from which a node has made system calls.
type Site struct {
	// Node counts from 1. It is 0 for a kind of message that the clients send, which has no stack.
	Node int
	// Call selects the site in [Parameters].
	Call string
	// Times holds the times of some calls, in order.
	Times []time.Duration
	// TearableTimes is like Times, for the writes that a power cut could tear.
	TearableTimes []time.Duration
	// Stack begins with the innermost frame, and leaves out the standard library.
	Stack []Frame
}

// Source returns the function, file and line of each frame: "storage.replaceFile (files.go:23)".
func (s Site) Source() (frames []string) {
	for _, f := range s.Stack {
		frames = append(frames, fmt.Sprintf("%s (%s:%d)", path.Base(f.Function), path.Base(f.File), f.Line))
	}
	return frames
}

// Frame is a place in a program's source.
type Frame struct {
	// Function is qualified by its import path, and File starts with the path of its module.
	Function, File string
	Line           int
}

// Families returns the families of the catalog, in the order in which they are listed and run.
func Families() []Family {
	return []Family{everyPlace(), everyMessage(), everyPair(), everyChange()}
}

// Entry returns the scenario that stands for the family wherever scenarios are chosen. It has no faults.
func (f Family) Entry() Scenario {
	return withDefaults(Scenario{Name: f.Name, Claim: f.Claim, Source: f.Source, Profiles: bothProfiles})
}

// HasEntry reports whether a scenario stands for the family, rather than for one of its trials.
func (f Family) HasEntry(s Scenario) bool {
	return s.Name == f.Name && len(s.Plan) == 0 && s.Load.Variety.ChangesAt == 0
}

// newSurvey returns a member whose trials are forked from its run, at the times of its calls. Its load stops at a time,
// and only rare steady calls follow.
func newSurvey(s Scenario, stop time.Duration) Scenario {
	s.Load.Stop = stop
	s.Load.SteadyCalls = rareCalls
	s = withDefaults(s)
	s.open.moves = false
	return s
}

// rareCalls are the steady calls of a family, which has too many runs for the usual pace.
var rareCalls = model.SteadyCalls{Interval: 4 * time.Second}

// Entries returns all of the catalog: its scenarios, and then the entry of each family.
func Entries() []Scenario { return append(Catalog(), familyEntries()...) }

func familyEntries() (all []Scenario) {
	for _, f := range Families() {
		all = append(all, f.Entry())
	}
	return all
}

// Family returns the family of which the scenario is the entry, if it is one.
func (s Scenario) Family() (Family, bool) {
	all := Families()
	i := slices.IndexFunc(all, func(f Family) bool { return f.HasEntry(s) })
	if i < 0 || s.File != "" {
		return Family{}, false
	}
	return all[i], true
}

// Hurried returns a branch with a quarter of its bounds for a recovery, and the shorter length that those need. A
// healthy cluster usually meets them, which spares most of the wait. A harm that begins only after that end is missed,
// so a branch whose disk keeps failing stays as it is.
func (s Scenario) Hurried() Scenario {
	if s.outlook().failing {
		return s
	}
	bounds := s.Bounds.OrDefaults()
	s.Bounds.Converge = bounds.Converge / 4
	s.Bounds.Detect = min(bounds.Detect, s.Bounds.Converge)
	s.Bounds.Elect = min(bounds.Elect, s.Bounds.Converge)
	s.Lasts = min(s.Lasts, max(s.Load.Stop, s.after(s.lastFault(), s.Bounds.Converge)+s.witnessTime()))
	return s
}

// ForkTime returns the latest time at which the run of a branch can be forked from that of its member.
func (s Scenario) ForkTime(member Scenario) time.Duration {
	shared := 0
	for SamePlan(s.Plan, member.Plan, shared+1) {
		shared++
	}
	at := min(s.Lasts, member.Lasts)
	for _, rest := range []Plan{s.Plan[shared:], member.Plan[shared:]} {
		if len(rest) > 0 {
			at = min(at, rest[0].At)
		}
	}
	return at
}
