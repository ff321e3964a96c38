// Package exact compares the runs that two builds make of one case and seed.
//
// A seed depends only on a program's logic. So the two runs are identical until a changed line first has an effect:
//
//	identical ──► a changed line runs ──► a message or disk write differs ──► a client sees it
//	                 Builds.Suspects          Pair.Machines                     Pair.Answers
//
// One more packet shifts all later ones on its link, and races then end differently, as with another seed. Such chance
// says nothing about the change, so [Builds.Confirm] separates it from the change's own effects.
package exact

import (
	"slices"
	"time"

	"muster/model"
	"muster/model/difference"
	"muster/model/run"
	"muster/model/words"
)

// Class says how two runs relate.
type Class int

const (
	// Identical runs have the same history, to the nanosecond.
	Identical Class = iota
	// Rescheduled runs cannot be compared exactly. A slow processor turns any edit into time, and an edit of locking
	// code moves the delays of preemption.
	Rescheduled
	// Shifted runs differ only in times, by less than difference.Noticeable.
	Shifted
	// Doubtful runs have differing answers, but only after a shift. Builds.Confirm tells whether that is chance.
	Doubtful
	// Different runs are identical until their first differing answer, or that answer is confirmed.
	Different
)

// Interval is a span of true time. The zero value is empty.
type Interval struct{ From, To time.Duration }

// Pair is the result of comparing two runs.
type Pair struct {
	Class Class
	// Machines is when the machines first sent or stored something else. It is empty if they never did.
	Machines Interval
	// Answers are the first that differ.
	Answers []difference.Answer
}

// Diverged reports whether the change had an effect on the machines, which clients need not have seen.
func (p Pair) Diverged() bool { return p.Machines != Interval{} && p.Class != Rescheduled }

// Difference describes the first differing answer, without its lines. If there is none, it describes the machines'
// difference. where, which may be empty, precedes the time: "in split with seed 3, ".
func (p Pair) Difference(where string) difference.Difference {
	if len(p.Answers) == 0 {
		where += "at " + words.Seconds(p.Machines.To)
		return difference.Difference{Kind: "a node sends or stores something else", Where: where}
	}
	return p.Answers[0].Difference(where)
}

// maxAnswers limits Pair.Answers. Later ones are consequences.
const maxAnswers = 100

// Compare compares the runs of a base and a changed build.
func Compare(base, changed Run) (p Pair) {
	p.Machines.From, p.Machines.To, _ = base.Fingerprint.Differs(changed.Fingerprint)
	first := difference.FirstRecord(base.History.Records, changed.History.Records)
	if first < 0 && base.History.Header.End == changed.History.Header.End {
		if rescheduled(base, changed, p.Machines.To) {
			p.Machines = Interval{}
		}
		return p
	}
	noticed := min(timeOf(base.History, first), timeOf(changed.History, first))
	if p.Machines == (Interval{}) { // only the clients' program differs
		p.Machines = Interval{noticed, noticed + 1}
	}
	p.Answers = difference.Answers(base.History, changed.History)
	p.Answers = slices.Clone(p.Answers[:min(len(p.Answers), maxAnswers)])
	switch {
	case rescheduled(base, changed, p.Machines.To):
		p.Class = Rescheduled
	case len(p.Answers) == 0:
		p.Class = Shifted
	case p.Answers[0].At > noticed:
		p.Class = Doubtful
	default:
		p.Class = Different
	}
	return p
}

// timeOf returns the time of a record, or the history's end if it has no such index.
func timeOf(h model.History, index int) time.Duration {
	if index >= 0 && index < len(h.Records) {
		return h.Records[index].T
	}
	return h.Header.End
}

// rescheduled reports whether faults may have delayed the builds' work differently before a time.
func rescheduled(base, changed Run, before time.Duration) bool {
	early := func(delays []run.Delay) []run.Delay {
		if late := slices.IndexFunc(delays, func(d run.Delay) bool { return d.T >= before }); late >= 0 {
			return delays[:late]
		}
		return delays
	}
	same := func(a, b run.Delay) bool { return a.T == b.T && a.For == b.For && a.Machine == b.Machine }
	return base.Slowed != nil && *base.Slowed < before ||
		!slices.EqualFunc(early(base.Delays), early(changed.Delays), same)
}
