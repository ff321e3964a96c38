package explore

import (
	"muster/checker/verdict"
	"muster/internal/runner/assertions"
	"muster/internal/search"
)

// Entry is a case and the result of its run.
type Entry struct {
	Case
	Features []Feature `json:"features,omitempty"`
	// Moments holds the first moment at which a node logged each kind of line.
	Moments []Moment `json:"moments,omitempty"`
	// Delays is a sample of the moments at which a goroutine was delayed.
	Delays []Moment `json:"delays,omitempty"`
	// Coverage holds the probes that the run reached. A search drops those that it knew before.
	Coverage Coverage `json:"coverage,omitzero"`
	// Held are the properties that hold, and Undecided are the properties with nothing to check.
	Held      []verdict.Property `json:"held,omitempty"`
	Undecided []verdict.Property `json:"undecided,omitempty"`
	// Excused counts the cases that each tolerance excused.
	Excused map[verdict.Tolerance]int `json:"excused,omitempty"`
	// ExcusedRequests counts the failed requests to consumers that each excuse covered.
	ExcusedRequests map[string]int `json:"excused_requests,omitempty"`
	// Known counts the incidents of each known failure, by its name.
	Known map[string]int `json:"known,omitempty"`
	// Assertions holds the Sometimes and Reachable assertions that the run reached.
	Assertions assertions.Coverage `json:"assertions,omitempty"`
	// Failure is the run's failure, or nil.
	Failure *Failure `json:"failure,omitempty"`
	// Unplayable says why the plan could not be carried out, such as a fault on a node that had just exited.
	Unplayable string `json:"unplayable,omitempty"`
	// Idle is set if none of the run's faults had an effect, and says why. Such a run does not count as passed.
	Idle string `json:"idle,omitempty"`
	// Taken is true if the entry was imported from another search.
	Taken bool `json:"taken,omitempty"`
	// missed is set if the call for which a fault waited never came.
	missed bool
}

// Failure is a violated property. A server's unexpected exit violates verdict.Running.
type Failure struct {
	// Property is empty if the clients exited.
	Property verdict.Property `json:"property,omitempty"`
	// Cause is the failure's signature. It is the same for all failures of one kind. It is empty if the
	// clients exited.
	Cause string `json:"cause,omitempty"`
	// Incident is the worst kind of incident.
	Incident verdict.IncidentKind `json:"incident,omitempty"`
	// Wording is the signature by the text. It identifies a failure that has no Cause.
	Wording string `json:"wording,omitempty"`
	Reason  string `json:"reason"`
	// ShowsBug is set if the failure has the symptom of the known bug that the search is for.
	ShowsBug bool `json:"shows_bug,omitempty"`
	// TraceHash identifies the run.
	TraceHash string `json:"trace_hash"`
}

// Finding is the first run with a kind of failure.
type Finding struct {
	Entry
	// Run is its number in the search, from 1. Count is the number of runs that failed in the same way.
	Run, Count int
}

// Progress holds the statistics of a search, including its earlier sessions.
type Progress struct {
	// Runs counts all runs. Aimed counts the runs with a fault aimed at a moment, Unplayable the runs whose plan could
	// not be carried out, and Novel the runs that reached a new feature.
	Runs, Aimed, Unplayable, Novel int
	// Idle is the number of runs in which no fault had an effect. Held does not count them.
	Idle int
	// Taken is the number of runs imported from other searches.
	Taken int
	// Quiet is the number of runs since the last one that reached a new feature.
	Quiet int
	// Reached and Held count the runs that reached each feature, and in which each property held.
	Reached  map[Feature]int
	Held     map[verdict.Property]int
	Findings []Finding
	// Unpromised counts the runs that did not judge each property, because their faults void its promise.
	Unpromised map[verdict.Property]int
	// Excused counts the cases that each tolerance excused, in all runs.
	Excused map[verdict.Tolerance]int
	// ExcusedRequests counts the failed requests to consumers that each excuse covered, in all runs.
	ExcusedRequests map[string]int
	// Known holds the Entry.Known of each run that has any.
	Known []map[string]int
	// Assertions is the union of Entry.Assertions.
	Assertions assertions.Coverage
	// Coverage is the union of Entry.Coverage, and Reaches has the first run for each of its probes.
	Coverage Coverage
	Reaches  []Reach
	// Calm is the number of runs without faults.
	Calm int
}

// corpus is the corpus of package search, with the statistics that only this search keeps.
type corpus struct {
	*search.Search[Case, Entry]
	// counted holds the fields of Progress that package search does not count.
	counted Progress
	// unshared holds this search's novel entries until they are sent to other searches.
	unshared []Entry
	targets  targets
	// calmRuns counts the runs without faults, by usage.
	calmRuns map[string]int
}

func newCorpus() *corpus {
	c := &corpus{
		Search: search.New(domain{}), calmRuns: map[string]int{},
		targets: targets{offered: map[string]int{}, tried: map[string]int{}},
		counted: Progress{
			Held: map[verdict.Property]int{}, Unpromised: map[verdict.Property]int{},
			Excused: map[verdict.Tolerance]int{}, ExcusedRequests: map[string]int{},
		},
	}
	c.Adding = c.count
	return c
}

// count adds an entry to the statistics.
func (c *corpus) count(e Entry, novel []Feature) {
	c.cover(e)
	c.targets.add(e)
	p := &c.counted
	if e.Aim != "" {
		p.Aimed++
	}
	if e.Unplayable != "" {
		p.Unplayable++
	}
	for _, property := range e.Unpromised {
		p.Unpromised[property]++
	}
	for tolerance, count := range e.Excused {
		p.Excused[tolerance] += count
	}
	for name, count := range e.ExcusedRequests {
		p.ExcusedRequests[name] += count
	}
	if len(e.Known) > 0 {
		p.Known = append(p.Known, e.Known)
	}
	p.Assertions.Merge(e.Assertions)
	if e.Idle != "" {
		p.Idle++
	} else {
		for _, property := range e.Held {
			p.Held[property]++
		}
	}
	if !e.Taken && c.Lacks(e) {
		e.Features = novel
		c.unshared = append(c.unshared, e)
	}
}

// known returns the probes that a round need not report. It is a copy, since the corpus grows during a round.
func (c *corpus) known() Coverage { return c.counted.Coverage.without(Coverage{}) }

func (c *corpus) progress() Progress {
	p := c.counted
	p.Runs, p.Novel, p.Taken, p.Quiet, p.Reached = c.Runs, c.Novel, c.Imported, c.Quiet, c.Reached
	for _, f := range c.Findings {
		f.Entry.Features = f.Novel
		p.Findings = append(p.Findings, Finding{f.Entry, f.Run, f.Count})
	}
	return p
}
