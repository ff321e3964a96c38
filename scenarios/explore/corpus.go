package explore

import (
	"math/rand/v2"
	"slices"

	"muster/checker"
	"muster/internal/engine/assertions"
)

// Entry is a case and the result of its run.
type Entry struct {
	Case
	Features []Feature `json:"features,omitempty"`
	Moments  []Moment  `json:"moments,omitempty"`
	// Delays is a sample of the moments at which a goroutine was delayed.
	Delays []Moment `json:"delays,omitempty"`
	// Held are the properties that hold, and Undecided those for which the run had nothing to check.
	Held      []checker.Property `json:"held,omitempty"`
	Undecided []checker.Property `json:"undecided,omitempty"`
	// Excused counts the cases that each tolerance excused.
	Excused map[checker.Tolerance]int `json:"excused,omitempty"`
	// Assertions holds the assertions that the run reached, of those that some run must.
	Assertions assertions.Coverage `json:"assertions,omitempty"`
	// Failure is the run's failure, or nil.
	Failure *Failure `json:"failure,omitempty"`
	// Unplayable says why the plan could not be carried out, such as a fault on a node that had just exited.
	Unplayable string `json:"unplayable,omitempty"`
	// Idle is set if none of the run's faults had an effect, and says why. Such a run does not count as passed.
	Idle string `json:"idle,omitempty"`
	// Taken is true if the entry was imported from another search.
	Taken bool `json:"taken,omitempty"`
}

// Failure is a violated property. A server's unexpected exit violates checker.Running.
type Failure struct {
	// Property is empty if the clients exited, or in the corpus of an older build, any program.
	Property checker.Property `json:"property,omitempty"`
	// Cause is the failure's signature. It is the same for all failures of one kind. It is empty in the corpus of an
	// older build, and if the clients exited.
	Cause string `json:"cause,omitempty"`
	// Wording is the signature by the text. It identifies a failure that has no Cause.
	Wording string `json:"wording,omitempty"`
	Reason  string `json:"reason"`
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
	// Runs counts all runs. Aimed counts those with a fault aimed at a moment, Unplayable those whose plan could not be
	// carried out, and Novel those that reached a new feature.
	Runs, Aimed, Unplayable, Novel int
	// Idle is the number of runs in which no fault had an effect. Held does not count them.
	Idle int
	// Taken is the number of runs imported from other searches.
	Taken int
	// Quiet is the number of runs since the last one that reached a new feature.
	Quiet int
	// Reached and Held count the runs that reached each feature, and in which each property held.
	Reached  map[Feature]int
	Held     map[checker.Property]int
	Findings []Finding
	// Excused counts the cases that each tolerance excused, in all runs.
	Excused map[checker.Tolerance]int
	// Assertions is the union of Entry.Assertions.
	Assertions assertions.Coverage
}

// corpus is the whole state of a search. It is determined by the entries and their order.
type corpus struct {
	Progress
	header
	rounds int
	// kept holds the entries that reached a new feature and can be varied. Their Features list only the new ones.
	kept []Entry
	// unshared holds this search's novel entries until they are sent to other searches.
	unshared []Entry
	// tried counts the runs with each trait.
	tried map[string]int
	// gained and spent sum the new features and the cost of the runs, by kind of traffic.
	gained, spent map[string]float64
}

func newCorpus(h header) *corpus {
	return &corpus{
		Progress: Progress{
			Reached: map[Feature]int{}, Held: map[checker.Property]int{}, Excused: map[checker.Tolerance]int{},
		},
		header: h, tried: map[string]int{}, gained: map[string]float64{}, spent: map[string]float64{},
	}
}

// add adds the entries of a round, or one entry imported from another search.
func (c *corpus) add(entries []Entry) {
	if len(entries) == 1 && entries[0].Taken {
		c.Taken++
	} else {
		c.rounds++
	}
	for _, e := range entries {
		c.count(e)
		news := !e.Taken && c.lacks(e)
		var novel []Feature
		for _, feature := range e.Features {
			if c.Reached[feature]++; c.Reached[feature] == 1 {
				novel = append(novel, feature)
			}
		}
		if !e.preemptsAlone() { // it says nothing about what faults reach with this traffic
			c.gained[e.traffic()] += float64(len(novel))
			c.spent[e.traffic()] += e.cost()
		}
		if e.Features = novel; len(novel) > 0 {
			c.Novel, c.Quiet = c.Novel+1, 0
		}
		if news {
			c.unshared = append(c.unshared, e)
		}
		switch {
		case e.Failure != nil:
			c.fail(e)
		case len(novel) > 0 && len(e.Moments) > 0:
			c.kept = append(c.kept, e)
		}
	}
}

func (c *corpus) count(e Entry) {
	c.Runs, c.Quiet = c.Runs+1, c.Quiet+1
	if e.Aim != "" {
		c.Aimed++
	}
	if e.Unplayable != "" {
		c.Unplayable++
	}
	for _, trait := range traitsOf(e.Case) {
		c.tried[trait]++
	}
	for tolerance, count := range e.Excused {
		c.Excused[tolerance] += count
	}
	c.Assertions.Merge(e.Assertions)
	if e.Idle != "" {
		c.Idle++
		return
	}
	for _, property := range e.Held {
		c.Held[property]++
	}
}

// findingLike returns the index of the finding with the same kind of failure, or -1.
func (c *corpus) findingLike(failure *Failure) int {
	return slices.IndexFunc(c.Findings, func(f Finding) bool { return f.Failure.sameKind(failure) })
}

// sameKind compares two failures by their causes if both have one, and otherwise by their text.
func (f *Failure) sameKind(other *Failure) bool {
	if f.Cause != "" && other.Cause != "" {
		return f.Property == other.Property && f.Cause == other.Cause
	}
	return f.Property == other.Property && f.Wording == other.Wording
}

func (c *corpus) fail(e Entry) {
	if at := c.findingLike(e.Failure); at < 0 {
		c.Findings = append(c.Findings, Finding{Entry: e, Run: c.Runs, Count: 1})
	} else {
		c.Findings[at].Count++
	}
}

// yield returns the new features per unit of cost for a kind of traffic. It is high before the first such run.
func (c *corpus) yield(traffic string) float64 {
	return (c.gained[traffic] + 1) / (c.spent[traffic] + 1)
}

// parent draws an entry with the given traffic to vary, or returns an empty one if there is none. It prefers cheap
// entries with rarely reached features.
func (c *corpus) parent(traffic string, random *rand.Rand) (drawn Entry) {
	total := 0.0
	for _, e := range c.kept {
		if e.traffic() != traffic {
			continue
		}
		weight := 0.0
		for _, feature := range e.Features {
			weight += 1 / float64(c.Reached[feature]) / e.cost()
		}
		if total += weight; random.Float64() < weight/total {
			drawn = e
		}
	}
	return drawn
}

// legacy returns the cases that are worth running on another build, failed ones first.
func (c *corpus) legacy() []Case {
	var cases []Case
	for _, finding := range c.Findings {
		cases = append(cases, finding.Case)
	}
	cases = append(cases, c.Inherited[min(c.rounds, len(c.Inherited)):]...)
	for _, e := range c.kept {
		cases = append(cases, e.Case)
	}
	return cases
}
