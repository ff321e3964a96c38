package replay

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"muster/checker"
	"muster/checker/exit"
	"muster/checker/verdict"
	"muster/internal/runner"
	"muster/internal/runner/rerun"
	"muster/model"
	"muster/model/difference"
	"muster/model/run"
	"muster/model/words"
	"muster/simtest/simtestcore"
)

// compare returns a report on a run and its repetition. If they differ, the report is an error with the code
// exit.Unexpected. Edited programs may print other things; otherwise the runs must be identical bit for bit.
func (c Comparison) compare(ctx context.Context, again run.Folder, before run.Run, notes []string) (string, error) {
	original := c.Original
	exact := runner.SameRun(original, again)
	if exact == nil {
		return fmt.Sprintf("the same run, bit for bit: %d trace records, %s",
			before.TraceRecords, before.TraceHash), nil
	}
	was, err := rerun.Read(original.Path(run.RerunFile))
	if err != nil {
		return "", err
	}
	now, err := rerun.Read(again.Path(run.RerunFile))
	if err != nil {
		return "", err
	}
	if was == nil || now == nil || slices.Equal(was.Programs, now.Programs) {
		return "", exact
	}
	sentence, same := was.Compare(now.Fingerprint())
	answer, err := firstOtherAnswer(original, again)
	if err != nil {
		return "", err
	}
	if same && answer != "" { // the clients' own program was edited
		sentence, same = "the machines did the same, but the clients recorded another history", false
	}
	if answer != "" {
		notes = append(notes, answer)
	} else if !same && before.HistoryRecords > 0 {
		notes = append(notes, "no client saw a difference")
	}
	verdicts, err := compareVerdicts(ctx, original, again, before)
	if err != nil {
		return "", err
	}
	notes = append(notes, verdicts...)
	change := "with the changed program, "
	if len(c.Prints.Lines) > 0 { // they move the addresses in a stack trace, so logs say nothing
		change = "with the prints in the current sources, "
	} else if same {
		notes = append(notes, compareLogs(original, again, before, c.Keep != "")...)
	}
	report := strings.Join(append([]string{change + sentence}, notes...), "\n  ")
	if !same {
		return "", exit.Unexpectedf("%s", report)
	}
	return report, nil
}

// firstOtherAnswer describes the first records in which two histories differ. It returns "" if there are none.
func firstOtherAnswer(original, again run.Folder) (string, error) {
	var both [2][]model.Record
	for i, folder := range []run.Folder{original, again} {
		history, err := folder.ReadHistory()
		if err != nil {
			return "", err
		}
		both[i] = history.Records
	}
	at := difference.FirstRecord(both[0], both[1])
	if at < 0 {
		return "", nil
	}
	was, now := difference.Sides(both[0][at:], both[1][at:])
	// The first line of the file is its header.
	return fmt.Sprintf("the clients' histories first differ in line %d of %s:\n    was: %s\n    now: %s",
		at+2, run.HistoryFile, was, now), nil
}

// compareVerdicts returns a sentence for each property that has failed in one of two runs.
func compareVerdicts(ctx context.Context, original, again run.Folder, before run.Run) (sentences []string, _ error) {
	var both [2][]verdict.Verdict
	for i, folder := range []run.Folder{original, again} {
		var err error
		if both[i], err = verdictsOf(ctx, folder, before); err != nil {
			return nil, err
		}
	}
	outcome := func(verdicts []verdict.Verdict, p verdict.Property) verdict.Outcome {
		if i := slices.IndexFunc(verdicts, func(v verdict.Verdict) bool { return v.Property == p }); i >= 0 {
			return verdicts[i].Outcome
		}
		return verdict.Holds // a Go test has a verdict on its own checks only if one has failed
	}
	for _, v := range slices.Concat(both[:]...) {
		was, now := outcome(both[0], v.Property), outcome(both[1], v.Property)
		sentence := fmt.Sprintf("%s: %s, was %s", v.Property, now, was)
		if was == now {
			sentence = fmt.Sprintf("%s: %s, as before", v.Property, now)
		}
		if (was != now || now == verdict.Violated) && !slices.Contains(sentences, sentence) {
			sentences = append(sentences, sentence)
		}
	}
	return sentences, nil
}

// verdictsOf judges a run with the present checkers. Only a Go test can judge its own.
func verdictsOf(ctx context.Context, folder run.Folder, before run.Run) ([]verdict.Verdict, error) {
	if simtestcore.Made(before) {
		return checker.ReadVerdicts(folder)
	}
	in, expected, err := checker.ReadInput(folder)
	if err != nil {
		return nil, err
	}
	return checker.Judge(ctx, in, expected), ctx.Err()
}

// compareLogs names the machines that have printed other things.
func compareLogs(original, again run.Folder, before run.Run, kept bool) []string {
	var changed []string
	for _, m := range before.Machines {
		was, _ := original.ReadLogs(m.Name) // a log that cannot be read differs
		now, _ := again.ReadLogs(m.Name)
		if !slices.Equal(was, now) {
			changed = append(changed, m.Name)
		}
	}
	if len(changed) == 0 {
		return nil
	}
	where := "keep it with --out"
	if kept {
		where = "see " + again.Path(run.LogsFolder)
	}
	return []string{fmt.Sprintf("the output of %s differs; %s", words.ListOf(changed), where)}
}
