package checker

import (
	"testing"

	"github.com/stretchr/testify/require"

	"muster/checker/history"
	. "muster/checker/verdict"
	"muster/model"
	"muster/model/run"
)

// exitsAfterWipe returns a sketch in which n2 exits for a reason after its disk was wiped.
func exitsAfterWipe(reason string) *sketch {
	s := persistentSketch().fault(run.KindWipeDisk, 2, 3).on("n2").tolerating(ExitAfterDataLoss)
	s.in.DataLoss.Exits = []history.Exit{{Exit: run.Exit{At: at(4), Machine: "n2"}, Reason: reason}}
	return s
}

// exitsAfterRepair returns a sketch in which n3 exits for a reason at 11 s, a second after the repair of its disk.
func exitsAfterRepair(reason string) *sketch {
	s := ephemeralSketch(100).fault(run.KindDiskErrors, 5, 10).on("n3").step(run.KindDiskRepair, 10, "n3")
	s.in.DataLoss.AfterRepair = []history.Exit{{Exit: run.Exit{At: at(11), Machine: "n3"}, Reason: reason}}
	return s
}

// exitsUnder returns a sketch in which n3 exits for a reason while its disk has a fault.
func exitsUnder(kind run.Kind, reason string) *sketch {
	s := ephemeralSketch(100).fault(kind, 5, 10).on("n3").tolerating(ExitOnDiskFault)
	s.in.DataLoss.DuringFault = []history.Exit{{Exit: run.Exit{At: at(6), Machine: "n3"}, Reason: reason}}
	return s
}

const nilPointer = "exit status 2, panic: runtime error: invalid memory address"

func TestAnExitUnderADiskFault(t *testing.T) {
	const counted = "1 exit allowed: exit-on-disk-fault"
	checkExamples(t, Running, []example{
		{"a deliberate panic", exitsUnder(run.KindFullDisk, "exit status 2, panic: no space left"), Holds, counted},
		{"a runtime error on damaged data", exitsUnder(run.KindBitRot, nilPointer), Holds, counted},
		{"no tolerance", exitsUnder(run.KindDiskErrors, "exit status 1").tolerating(), Violated, "a fault of its disk"},
	})
}

// failedCallAt records when a fault last failed a call of the process that exited; 0 for never.
func (s *sketch) failedCallAt(t float64) *sketch {
	for _, exits := range [][]history.Exit{s.in.DataLoss.DuringFault, s.in.DataLoss.AfterRepair} {
		for i := range exits {
			exits[i].WatchedCalls = true
			exits[i].FailedCallAt = at(t)
		}
	}
	return s
}

func TestAnExitNeedsAFailedCall(t *testing.T) {
	const refuses = "exit status 1: the log has a gap"
	afterRepair := func() *sketch { return exitsAfterRepair(refuses).tolerating(ExitAfterRepair) }
	// secondFault has an earlier fault of that disk, from 0.1 s to its repair.
	secondFault := func(repaired float64) *sketch {
		s := exitsUnder(run.KindFullDisk, refuses).fault(run.KindDiskErrors, 0.1, repaired).on("n3").
			step(run.KindDiskRepair, repaired, "n3")
		s.in.Plan.Injections = append(s.in.Plan.Injections[1:], s.in.Plan.Injections[0])
		return s
	}
	checkExamples(t, Running, []example{
		{"a call failed", exitsUnder(run.KindFailCall, refuses).failedCallAt(5.5), Holds, "1 exit allowed"},
		{"none did", exitsUnder(run.KindFailCall, refuses).failedCallAt(0), Violated, "failed no call of that process"},
		{"the calls were not seen", exitsUnder(run.KindFailCall, refuses), Holds, "1 exit allowed"},
		{"bit rot fails no call", exitsUnder(run.KindBitRot, refuses).failedCallAt(0), Holds, "1 exit allowed"},
		{"a call failed before the repair", afterRepair().failedCallAt(9), Holds, "1 exit allowed"},
		{"only another process had met the fault", afterRepair().failedCallAt(0), Violated, "failed no call"},
		{"an earlier fault has just failed a call", secondFault(4).failedCallAt(3), Holds, "1 exit allowed"},
		{"that was repaired long ago", secondFault(0.5).failedCallAt(0.2), Violated, "the log has a gap"},
	})
}

// missesRestart is like exitsAfterRepair with a restart that finds no node down. Calls then fail at n3.
func missesRestart(restart float64) *sketch {
	s := exitsAfterRepair("exit status 1").observes("n1", 70, 100).observes("n2", 70, 100).
		failsEach("n3", model.Query, 70, 76)
	s.in.Plan.Exits = []run.Exit{s.in.DataLoss.AfterRepair[0].Exit}
	s.in.Plan.Injections = append(s.in.Plan.Injections,
		run.Injection{At: at(restart), Kind: run.KindRestart, Skipped: "no target is down"})
	return s.tolerating(ExitAfterRepair)
}

func TestANodeThatExitsAfterItsRestartStaysDown(t *testing.T) {
	checkExamples(t, Available, []example{
		{"the restart came just too soon", missesRestart(10.5), Undecided, "1 outage allowed: exit-after-repair"},
		{"without the tolerance", missesRestart(10.5).tolerating(), Violated, "at n3"},
		{"the restart came before the repair", missesRestart(9), Violated, "at n3"},
	})
}

func TestAnExitAfterDataLossIsAlwaysJudged(t *testing.T) {
	verdict := Judge(t.Context(), exitsAfterWipe("exit status 2, panic: no log").in, nil)[0]
	require.Equal(t, Running, verdict.Property)
	require.False(t, verdict.AsExpected())
}

// The reason is spelled out as old run folders have it.
func TestRunning(t *testing.T) {
	ended := func(machine string) *sketch {
		s := persistentSketch()
		s.in.Run.Interrupted = "the program on " + machine + " ended at 3s though no fault struck it: panic: no log"
		return s
	}
	unrecorded := exitsAfterWipe("exit status 1: no log")
	delete(unrecorded.in.Run.Options, "tolerances")
	checkExamples(t, Running, []example{
		{"the run comes to its end", persistentSketch(), Holds, "none of 3 servers"},
		{"a server panics", ended("n2"), Violated, "panic: no log"},
		{"the clients do", ended("clients"), Undecided, "interrupted"},
		{"a wiped server refuses", exitsAfterWipe("exit status 1: avoided a panic: no log"), Holds, "1 exit allowed"},
		{"it panics", exitsAfterWipe("exit status 2, panic: nil map, in main.load()"), Violated, "panic: nil map"},
		{"its runtime fails", exitsAfterWipe("exit status 2, fatal error: out of memory"), Violated, "fatal error"},
		{"it loops", exitsAfterWipe("exit status 152, it never waits"), Violated, "exit status 152"},
		{"it traps", exitsAfterWipe("exit status 134, wasm error: unreachable"), Violated, "exit status 134"},
		{"a signal ends it", exitsAfterWipe("signal: segmentation fault"), Violated, "segmentation fault"},
		{"a shell reports that", exitsAfterWipe("exit status 139: Segmentation fault"), Violated, "status 139"},
		{"it exits with -1", exitsAfterWipe("exit status 255: no log"), Holds, "1 exit allowed"},
		{"it quotes a signal", exitsAfterWipe("exit status 13: signal: no log"), Holds, "1 exit allowed"},
		{"muster was killed before it recorded tolerances", unrecorded, Holds, "1 exit allowed"},
		{"etcd refuses", exitsAfterWipe("exit status 2, panic: tocommit(9) is out of range [lastIndex(0)]. " +
			"Was the raft log corrupted, truncated, or lost?"), Holds, "1 exit allowed"},
	})
}
