package machine

import (
	"cmp"
	"slices"
	"time"
)

// RecordedDelay is a delay of an earlier run, with what is needed to find its place again.
type RecordedDelay struct {
	// At is the true time at which it began. For is its length.
	At  time.Duration `json:"t"`
	For time.Duration `json:"for_ns"`
	// File and Line are its site.
	File string `json:"file"`
	Line int    `json:"line"`
	// Visit counts the preemption points of that line at that time, from 1 on.
	Visit int `json:"visit"`
}

// Follow makes recorded delays replace the drawn ones up to a time, so that an edit which adds sites adds no delays.
// Once the program has missed one of them, its run has changed anyway, and the seed draws the delays again.
func (r *Preempter) Follow(delays []RecordedDelay, until time.Duration) {
	r.following, r.until = true, until
	r.recorded = slices.SortedStableFunc(slices.Values(delays), func(a, b RecordedDelay) int {
		return cmp.Compare(a.At, b.At)
	})
	r.changes++
}

// StopFollowing undoes Follow.
func (r *Preempter) StopFollowing() {
	r.following, r.recorded = false, nil
	r.changes++
}

// recordedAt reports whether a recorded delay is still to come at a time. It stops following if one was missed.
func (r *Preempter) recordedAt(now time.Duration) bool {
	if r.following && (now > r.until || len(r.recorded) > 0 && r.recorded[0].At < now) {
		r.StopFollowing()
	}
	return len(r.recorded) > 0 && r.recorded[0].At == now
}

// takeRecorded returns the recorded delay of a visit, or 0. Delays at one time come in their recorded order.
func (r *Preempter) takeRecorded(now time.Duration, at Frame, visit int) time.Duration {
	if !r.recordedAt(now) {
		return 0
	}
	next := r.recorded[0]
	if next.Visit != visit || next.Line != at.Line || next.File != at.File {
		return 0
	}
	r.recorded = r.recorded[1:]
	return next.For
}
