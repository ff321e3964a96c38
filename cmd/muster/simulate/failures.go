package simulate

import (
	"fmt"
	"slices"

	"muster/checker/exit"
	"muster/checker/signature"
	"muster/checker/verdict"
	"muster/internal/runner"
	"muster/model/run"
	"muster/model/words"
	"muster/reports/brief"
	"muster/scenarios"
)

// EnoughFailures is the number of distinct failures after which a whole catalog stops.
const EnoughFailures = 3

// failureWatch announces each distinct failure of a batch as it occurs.
type failureWatch struct {
	// limit is the number of failures that stops the batch, or 0.
	limit    int
	announce func(text string)
	seen     []signature.Signature
}

// observe takes note of a run or a trial, and reports whether more may follow.
func (w *failureWatch) observe(r runner.Result) bool {
	if r.ExitCode() != exit.Unexpected {
		return !w.hasEnough()
	}
	failures := slices.DeleteFunc(signature.Failures(r.Run, r.Judged, r.Verdicts), func(f signature.Failure) bool {
		return f.Outcome == verdict.Undecided
	})
	items := brief.Of(r.Run, r.Verdicts).Items
	at := slices.IndexFunc(items, brief.Item.Fails)
	if len(failures) > 0 && at >= 0 && !slices.Contains(w.seen, failures[0].Signature) {
		w.seen = append(w.seen, failures[0].Signature)
		w.announce(fmt.Sprintf("%s seed %d has failed: %s", r.Run.Scenario, r.Run.Seed, items[at].Text))
	}
	return !w.hasEnough()
}

func (w *failureWatch) hasEnough() bool { return w.limit > 0 && len(w.seen) >= w.limit }

// stoppedEarly is the error of a batch that has had enough failures.
type stoppedEarly struct{ failures int }

func (e stoppedEarly) Error() string {
	return "muster stopped after " + words.Counted(e.failures, "distinct failure")
}

// omissions returns one for each scenario that has a job without a finished run.
func (e stoppedEarly) omissions(jobs []scenarios.Job, finished map[string]run.Folder) (all []run.Omission) {
	for _, j := range jobs {
		o := run.Omission{Kind: run.Interrupted, What: j.Scenario.Name, Why: e.Error() + "; --all runs the rest"}
		if _, isFinished := finished[j.String()]; !isFinished && !slices.Contains(all, o) {
			all = append(all, o)
		}
	}
	return all
}

// describeSpared returns the paragraph that names what a stopped batch has not run, or "".
func describeSpared(spared []run.Omission) string {
	if len(spared) == 0 {
		return ""
	}
	var names []string
	for _, o := range spared {
		names = append(names, o.What)
	}
	return words.Paragraph(fmt.Sprintf("%s: %s (%s)", run.NotRun, words.ListOf(names), spared[0].Why))
}
