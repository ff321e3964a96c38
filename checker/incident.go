package checker

import (
	"muster/checker/internal/incident"
	"muster/internal/base/verdict"
)

// Incident is a series of mismatches that belong together. It has one Kind, and says which Properties its Viewers
// violated From when To when. A late one has a Duration and a Bound.
//
// Fields, which go doc muster/internal/base/verdict.Incident explains:
//
//	Kind        IncidentKind
//	Properties  []Property
//	Viewers     []string
//	From        time.Duration
//	To          time.Duration
//	What        string
//	Symptoms    []Symptom
//	Duration    time.Duration
//	After       string
//	Longest     time.Duration
//	Bound       *Bound
//	Evidence    Evidence
//	Subject     string
//	AtFault     Party
//	Because     string
//	Doubt       string
//	Output      []string
//	Blocked     string
//	Before      Before
//	Since       run.EarlierFault
//	Known       string
//	Unlike      string
//	func Blame() string
//	func Harm() string
//	func Lasted() time.Duration
//	func String() string
type Incident = verdict.Incident

// IncidentKind says whether a delay explains an incident, and whether it ended.
type IncidentKind = verdict.IncidentKind

// The kinds of incident, from the worst.
const (
	// Wrong: no delay explains it, as with a value that nobody wrote, a write that was undone or an early expiry.
	Wrong = verdict.Wrong
	// Stuck: a viewer was still out of date when it was last seen.
	Stuck = verdict.Stuck
	// Late: a viewer was out of date beyond a bound, and then right.
	Late = verdict.Late
)

// Symptom is the harm that an incident shows, such as "lost-write". docs/reference/known-failures.md lists them.
type Symptom = verdict.Symptom

// Party is who is at fault for an incident of a team's own applications; see Incident.AtFault.
type Party = verdict.Party

// The parties.
const (
	ProviderLibrary = verdict.ProviderLibrary
	Registry        = verdict.Registry
	ConsumerLibrary = verdict.ConsumerLibrary
)

// Before holds the Faults and Events that preceded an incident or a missed objective.
//
// Fields, which go doc muster/internal/base/verdict.Before explains:
//
//	Faults  []run.Kind
//	Events  []Event
//	Others  int
//	Calm    bool
type Before = verdict.Before

// Bound is the limit that a late incident exceeds: its Name in a scenario file, its Limit and its Origin.
//
// Fields, which go doc muster/internal/base/verdict.Bound explains:
//
//	Name    string
//	Limit   time.Duration
//	Origin  Origin
//	func String() string
type Bound = verdict.Bound

// Origin says who has set a bound.
type Origin = verdict.Origin

// The origins: the scenario's file, a promise of the system under test, or muster's default.
const (
	OriginFile    = verdict.OriginFile
	OriginSystem  = verdict.OriginSystem
	OriginDefault = verdict.OriginDefault
)

// Incidents returns the incidents of some verdicts, the worst kind first. One that violates several properties appears
// once.
func Incidents(verdicts []Verdict) (all []Incident) {
	for _, v := range verdicts {
		all = append(all, v.Incidents...)
	}
	return incident.Group(all)
}
