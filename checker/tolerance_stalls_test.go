package checker

import (
	"testing"
	"time"

	. "muster/checker/verdict"
	"muster/model/run"
)

func TestOnlyAStallExcusesOverdueWork(t *testing.T) {
	// overdue has n1 report at 30 s that it has waited since 20 s.
	overdue := func(kind run.Kind, from, until float64) *sketch {
		s := asserting().tolerating(StalledWork).fault(kind, from, until).fails(30, "late")
		s.in.Assertions[0].Details = `{"waited_ms":10000}`
		return s
	}
	const excused = "1 failed assertion allowed: stalled-work"
	checkExamples(t, Asserted, []example{
		{"a slow processor", overdue(run.KindSlowCPU, 10, 21), Holds, excused},
		{"a stall that outlasts its step", overdue(run.KindStallCall, 10, 11).with(delayed(12 * time.Second)),
			Holds, excused},
		{"a full disk", overdue(run.KindFullDisk, 10, 0), Holds, excused},
		{"a disk that is a little slow", overdue(run.KindSlowDisk, 10, 0).with(delayed(time.Millisecond)),
			Violated, "late"},
		{"a stall before the work", overdue(run.KindSlowCPU, 10, 19), Violated, "late"},
		{"one after it", overdue(run.KindSlowCPU, 31, 0), Violated, "late"},
		{"one of another machine", overdue(run.KindSlowCPU, 10, 0).on("n2"), Violated, "late"},
		{"ordinary preemption", overdue(run.KindPreempt, 10, 0), Violated, "late"},
		{"a cut", overdue(run.KindIsolate, 10, 0), Violated, "late"},
		{"another assertion", overdue(run.KindSlowCPU, 10, 0).fails(31, "wrong"), Violated, "wrong"},
		{"without the tolerance", overdue(run.KindSlowCPU, 10, 0).tolerating(), Violated, "late"},
	})
}
