package checker

import (
	"context"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"muster/internal/base/words"
	"muster/model"
	"muster/model/run"
)

// DataLoss is the part of plan.json about exits that only a tolerance can excuse. Older builds wrote none.
type DataLoss struct {
	// Exits lists every exit of a node whose disk was wiped or restored, or lost synced data, while it had no other
	// fault. These do not end the run.
	Exits []Exit `json:"exits_after_data_loss,omitempty"`
	// AfterRepair lists the exits, other than crashes, up to Bounds.Sync after the repair of a disk whose fault had
	// taken effect. They do not end the run either.
	AfterRepair []Exit `json:"exits_after_repair,omitempty"`
}

// Exit is the end of a node's program, with a reason like that of run.End.
type Exit struct {
	run.Exit
	Reason string `json:"reason"`
}

// running judges whether the servers kept running. The first unexpected exit ends the run, unless it is one of those in
// DataLoss.
func running(_ context.Context, in Input) Verdict {
	verdict := Verdict{
		Property: Running, Guarantee: "No server exits unexpectedly, and each restarts from what it left on its disk.",
	}
	lost, all := in.DataLoss.Exits, slices.Concat(in.DataLoss.Exits, in.DataLoss.AfterRepair)
	rules := []excuse[Exit]{{ExitAfterDataLoss, "the server had lost data that it had synced, and did not crash",
		func(exit Exit) bool { return slices.Contains(lost, exit) && refusesData(exit) }}}
	if len(in.DataLoss.AfterRepair) > 0 {
		rules = append(rules, excuse[Exit]{ExitAfterRepair,
			fmt.Sprintf("it came within %s after the repair of the server's disk, and was no crash",
				words.Bound(in.Bounds.Sync)),
			func(exit Exit) bool { return !slices.Contains(lost, exit) && !exit.Crashed() }})
	}
	excused := newExcuses(in, "exit", rules...)
	excused.subject = "An exit"
	var wrong []Exit
	for i, exit := range all {
		after := "it had lost its data"
		if i >= len(lost) {
			after = "the repair of its disk"
		}
		evidence := Evidence{T: exit.At, Node: exit.Machine,
			Text: fmt.Sprintf("%s exited after %s: %s", exit.Machine, after, exit.Reason)}
		if tolerance := excused.find(exit); tolerance != "" {
			excused.count(excusedCase{tolerance: tolerance, op: int64(i)}, evidence)
			continue
		}
		wrong, verdict.Evidence = append(wrong, exit), append(verdict.Evidence, evidence)
	}
	if end := in.Run.Ending(); serverExited(in) {
		wrong = append(wrong, Exit{run.Exit{Machine: end.Machine}, end.Reason})
		verdict.Evidence = append(verdict.Evidence, Evidence{T: endOf(in), Node: end.Machine, Text: in.Run.Interrupted})
	}
	if len(wrong) > 0 {
		verdict = verdict.violated(CauseExited, "the server on %s exited unexpectedly: %s",
			wrong[0].Machine, wrong[0].Reason)
		return excused.addTo(verdict.about(wrong[0].Reason))
	}
	return excused.addTo(
		verdict.holds("none of %s exited unexpectedly", words.Counted(len(in.History.Header.Nodes), "server")))
}

// crashed matches the reasons that the stages give for an end that a program did not choose: a panic or a fatal error
// of Go's runtime, a signal, or a status from 129 to 159. Shells report signals in that range, and simulated machines
// report a trap (134) and an endless loop (152).
var crashed = regexp.MustCompile(`^(exit status 2, (panic|fatal error): |signal: |exit status 1(29|[345]\d)\b)`)

// Crashed reports whether the program ended without choosing to, as by a panic or a signal.
func (e Exit) Crashed() bool { return crashed.MatchString(e.Reason) }

// runtimeError matches the crashes that no program means as its answer to an error, unlike a panic with that error.
var runtimeError = regexp.MustCompile(`^exit status 2, (panic: runtime error|fatal error): `)

// RuntimeError reports whether Go's runtime has ended the program, as for a nil pointer.
func (e Exit) RuntimeError() bool { return runtimeError.MatchString(e.Reason) }

// etcdRefusal is part of the panic by which etcd's Raft library rejects a log that lacks committed entries.
const etcdRefusal = "Was the raft log corrupted, truncated, or lost?"

// refusesData is the rule of ExitAfterDataLoss.
func refusesData(exit Exit) bool {
	return !exit.Crashed() || strings.Contains(exit.Reason, etcdRefusal)
}

// missedRestart returns the rule of ExitAfterRepair for requests, or none if no node missed its restart: a step that
// came between the repair of its disk and its exit, and so found it running.
func missedRestart(in Input) []excuse[*model.Operation] {
	var missed []run.Exit
	for _, exit := range in.DataLoss.AfterRepair {
		repaired := never
		for _, s := range in.Plan.Strikes {
			if s.Skipped == "" && s.Kind == run.KindDiskRepair && s.At <= exit.At &&
				slices.Contains(s.Machines, exit.Machine) {
				repaired = s.At
			}
		}
		early := func(s run.Injection) bool { return s.Kind == run.KindRestart && repaired <= s.At && s.At <= exit.At }
		if slices.Contains(in.Plan.Exits, exit.Exit) && slices.ContainsFunc(in.Plan.Strikes, early) {
			missed = append(missed, exit.Exit)
		}
	}
	if len(missed) == 0 {
		return nil
	}
	when := "its node exited for an error of its disk just after the step that would have restarted it"
	return []excuse[*model.Operation]{{ExitAfterRepair, when, func(o *model.Operation) bool {
		return slices.ContainsFunc(missed, func(exit run.Exit) bool {
			return exit.Machine == nodeOf(o) && exit.At <= o.Completed.T
		})
	}}}
}

// serverExited reports whether the run ended because a node exited, as opposed to the clients.
func serverExited(in Input) bool {
	end := in.Run.Ending()
	return end.Kind == run.Exited &&
		slices.Contains(slices.Concat(in.History.Header.Nodes, in.Run.Nodes(), nodes(in)), end.Machine)
}
