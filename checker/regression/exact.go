package regression

import (
	"time"

	"muster/model/difference"
)

// Exact is the result of comparing what clients saw, answer by answer.
type Exact struct {
	// Identical counts the pairs of runs in which no client saw a difference, and Rescheduled those that cannot be
	// compared exactly. Unequal counts the others, even if they differ only in their times or by chance.
	Identical, Rescheduled, Unequal int
	// Requests counts the generated requests that both builds answered.
	Requests int
	// Differences has one element for each kind that is not chance, the clearest first.
	Differences []Difference
	// Forbidden is set if a difference fails the comparison.
	Forbidden bool
	// Reached counts the changed lines that ran, of all Lines whose execution can be measured.
	Reached, Lines int
	// Unmeasured counts the other changed lines.
	Unmeasured int
	// Unlocated is set if the changed lines are unknown, as for a build without sources.
	Unlocated bool
}

// Difference is the smallest example of a kind of difference.
type Difference struct {
	difference.Difference
	// Runs counts the pairs of runs that first differ in this way. It is 0 for generated requests.
	Runs int
	// Repeat is a command that shows it again, or "".
	Repeat string
	// At is its time, if two single runs are compared. Records are the lines that show a difference of their traces.
	At      time.Duration
	Records []string
}

// Untested reports whether none of the changed lines is known to have run, and nothing has shown their effect.
// An edit of comments or settings changes no line.
func (e Exact) Untested() bool {
	unnoticed := e.Identical+e.Rescheduled > 0 && e.Unequal == 0
	return e.Reached == 0 && len(e.Differences) == 0 && (e.Lines > 0 || e.MayHaveRun() && unnoticed)
}

// MissesChange reports whether it is certain that no changed line has run.
func (e Exact) MissesChange() bool { return e.Untested() && !e.MayHaveRun() }

// MayHaveRun reports whether a changed line may have run although Reached does not count it.
func (e Exact) MayHaveRun() bool { return e.Unmeasured > 0 || e.Unlocated }

// Same reports whether the change was tested, most pairs were compared exactly, and no client saw a difference in them.
func (e Exact) Same() bool {
	return !e.Untested() && e.Identical > e.Rescheduled && e.Unequal+len(e.Differences) == 0
}

// Fails reports whether there is a difference although that is forbidden.
func (e Exact) Fails() bool { return e.Forbidden && len(e.Differences) > 0 }
