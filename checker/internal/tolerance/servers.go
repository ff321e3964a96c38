package tolerance

import (
	"fmt"
	"slices"

	"muster/checker/facts"
	"muster/checker/history"
	"muster/model"
	"muster/model/run"
	"muster/model/words"
)

// exitOnDiskFault lets a node exit that has met an error of its faulty disk, or whose data have bit rot. If its data
// are intact, a runtime error shows a bug in its handling of the disk's error.
func exitOnDiskFault(in history.Input) []rule[history.Exit] {
	if len(in.DataLoss.All()) == 0 {
		return nil
	}
	when := "the server's disk had bit rot, or had failed a call of that process and the exit was no runtime error"
	return []rule[history.Exit]{{when, func(exit history.Exit) bool {
		handlesError := diskFails(in.Plan, exit.Machine, exit.At) && followsFailedCall(in, exit) && !exit.RuntimeError()
		return handlesError || hadFault(in.Plan, exit.Machine, exit.At, run.FlipsBits)
	}}}
}

// followsFailedCall reports whether a fault had failed a call of the process that exited, and had not been repaired for
// longer than Bounds.Sync. It assumes so if muster did not see the calls.
//
//	disk errors    |==========================|
//	process 1    ------x--| a write fails, and it exits: excused
//	process 2                 ---| no call fails, but it refuses its files: violated
func followsFailedCall(in history.Input, exit history.Exit) bool {
	if !exit.WatchedCalls {
		return true
	}
	return exit.FailedCallAt > 0 && !slices.ContainsFunc(in.Plan.Injections, func(s run.Injection) bool {
		repairs := s.Skipped == "" && s.Kind.Has(run.RepairsDisk) && slices.Contains(s.Machines, exit.Machine)
		return repairs && exit.FailedCallAt < s.At && s.At+in.Bounds.Sync < exit.At
	})
}

// exitAfterDataLoss lets a node exit whose disk was wiped or restored, or that the recorder saw lose data.
func exitAfterDataLoss(in history.Input) []rule[history.Exit] {
	return []rule[history.Exit]{{"the server had lost data that it had synced, and did not crash",
		func(exit history.Exit) bool {
			lost := hadFault(in.Plan, exit.Machine, exit.At, run.ReplacesData)
			return (lost || slices.Contains(in.DataLoss.Exits, exit)) && refusesData(exit)
		}}}
}

// exitAfterRepair lets a node exit just after the repair of its disk:
//
//	disk errors  |=========|<- Sync ->|
//	n1                  error     exit
func exitAfterRepair(in history.Input) []rule[history.Exit] {
	if len(in.DataLoss.AfterRepair) == 0 {
		return nil
	}
	when := fmt.Sprintf("it came within %s after the repair of a disk that had failed its call, and was no crash",
		words.Bound(in.Bounds.Sync))
	return []rule[history.Exit]{{when, func(exit history.Exit) bool {
		return slices.Contains(in.DataLoss.AfterRepair, exit) && followsFailedCall(in, exit) && !exit.Crashed()
	}}}
}

// goroutineLeak lets goroutines wait for ever, unless they wait for a lock.
func goroutineLeak(history.Input) []rule[run.Blocked] {
	return []rule[run.Blocked]{{"it does not wait for a lock", func(b run.Blocked) bool { return !b.Deadlocked() }}}
}

// endedGoroutines lets a heap exceed its allowance by what Go keeps for ended goroutines: 640 bytes each, for the
// descriptor of 480 bytes and for tables that do not shrink. Like Released, it adds up all nodes.
func endedGoroutines(in history.Input) []rule[facts.Resource] {
	return []rule[facts.Resource]{{"Go keeps that memory for ended goroutines", func(r facts.Resource) bool {
		return r.Excess(in.Run.Drain) <= r.Retained
	}}}
}

// missedRestart returns the rule of ExitAfterRepair for requests, or none if no node missed its restart: a step that
// came between the repair of its disk and its exit, and so found it running.
//
//	disk errors  |======|
//	restart               ^ finds n1 running
//	n1 exits                ^ and stays down
func missedRestart(in history.Input) []rule[*model.Operation] {
	var missed []run.Exit
	for _, exit := range in.DataLoss.AfterRepair {
		repaired := facts.Never
		for _, s := range in.Plan.Injections {
			if s.Skipped == "" && s.Kind.Has(run.RepairsDisk) && s.At <= exit.At &&
				slices.Contains(s.Machines, exit.Machine) {
				repaired = s.At
			}
		}
		early := func(s run.Injection) bool { return s.Kind.HasOnly(run.Boots) && repaired <= s.At && s.At <= exit.At }
		if slices.Contains(in.Plan.Exits, exit.Exit) && slices.ContainsFunc(in.Plan.Injections, early) {
			missed = append(missed, exit.Exit)
		}
	}
	if len(missed) == 0 {
		return nil
	}
	when := "its node exited for an error of its disk just after the step that would have restarted it"
	return []rule[*model.Operation]{{when, func(o *model.Operation) bool {
		return slices.ContainsFunc(missed, func(exit run.Exit) bool {
			return exit.Machine == history.NodeOf(o) && exit.At <= o.Completed.T
		})
	}}}
}
