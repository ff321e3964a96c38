package signature

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/checker"
	"muster/model/run"
)

// exited returns the verdict on a server that exited for a reason.
func exited(machine, reason string) checker.Verdict {
	return checker.Verdict{
		Property: checker.Running, Outcome: checker.Violated, Expected: checker.Holds,
		Wording:  "the server on … exited unexpectedly: …",
		Evidence: []checker.Evidence{{Text: run.ProgramEnded(machine) + "3.5s: " + reason}},
	}
}

func TestOf(t *testing.T) {
	lost := func(property checker.Property, wording, text string) checker.Verdict {
		return checker.Verdict{
			Property: property, Outcome: checker.Violated, Wording: wording, Evidence: []checker.Evidence{{Text: text}},
		}
	}
	undecided := lost(checker.Durable, "… writes were lost", "")
	undecided.Outcome = checker.Undecided
	caused := func(cause checker.Cause, subject, wording string) checker.Verdict {
		v := lost(checker.Durable, wording, wording)
		v.Cause, v.Subject = cause, subject
		return v
	}
	// The verdicts in a row have one signature, and each row has its own.
	seen := map[Signature]bool{}
	for _, same := range [][]checker.Verdict{
		{lost(checker.Durable, "… writes were lost", "n1 lacks 7"),
			lost(checker.Durable, "… writes were lost", "gone")},
		{lost(checker.NoLoss, "… writes were lost", "n1 lacks 7")},
		{undecided},
		{caused(checker.CauseMissing, "", "… writes were lost"), caused(checker.CauseMissing, "", "reworded")},
		{caused(checker.CauseDiverged, "", "… writes were lost")},
		{caused(checker.CauseLeak, "v3.get", "a leak"), caused(checker.CauseLeak, "v3.get", "reworded")},
		{caused(checker.CauseLeak, "v3.put", "a leak")},
		{caused(checker.CauseExited, "panic: index 7", "it ended"), caused(checker.CauseExited, "panic: index 9", "")},
		{caused(checker.CauseExited, "panic: nil map", "it ended")},
		{lost(checker.Durable, "… writes came back", "n1 lacks 7")},
		{lost(checker.Durable, "", "n1 lacks 10.0.0.1:80 of a/b"),
			lost(checker.Durable, "…: …", "n2 lacks 7, 8 of c/d")},
		{lost(checker.Durable, "", "n1 lists 10.0.0.1:80 of a/b")},
		{exited("n1", "panic: index 7 of 0xc0fe is lost"), exited("n3", "panic: index 12 of 0xab is lost")},
		{exited("n1", "panic: log not found")},
		{exited("n1", "panic: nil map, in v3.get.func1()"), exited("n2", "panic: nil map, in v3.get.func1()")},
		{exited("n1", "panic: nil map, in v3.put.func1()")},
		{exited("n1", `{"time":"10:00:01","msg":"disk.full"}`), exited("n2", `{"time":"10:00:09","msg":"disk.full"}`)},
		{exited("n1", `{"time":"10:00:01","msg":"log.torn"}`)},
	} {
		for _, v := range same {
			require.Equal(t, Of(same[0]), Of(v))
		}
		require.False(t, seen[Of(same[0])], "%v", Of(same[0]))
		seen[Of(same[0])] = true
	}
}

func TestFailures(t *testing.T) {
	durable := func(outcome checker.Outcome) checker.Verdict {
		return checker.Verdict{Property: checker.Durable, Outcome: outcome, Expected: checker.Holds, Reason: "why"}
	}
	ended := func(kind run.EndKind) run.Run {
		return run.Run{Lasted: time.Second, End: run.End{Kind: kind}, Interrupted: "it stopped at 1s"}
	}
	const earlyEnd checker.Property = ""
	for name, c := range map[string]struct {
		run      run.Run
		verdicts []checker.Verdict // nil if it was not judged
		want     []checker.Property
	}{
		"passed":     {run.Run{}, []checker.Verdict{durable(checker.Holds)}, nil},
		"violated":   {run.Run{}, []checker.Verdict{durable(checker.Violated)}, []checker.Property{checker.Durable}},
		"undecided":  {run.Run{}, []checker.Verdict{durable(checker.Undecided)}, []checker.Property{checker.Durable}},
		"not judged": {run.Run{}, nil, []checker.Property{earlyEnd}},
		"aborted":    {ended(run.Aborted), []checker.Verdict{durable(checker.Undecided)}, []checker.Property{earlyEnd}},
		"the clients exited after a violation": {
			ended(run.Exited), []checker.Verdict{durable(checker.Violated)}, []checker.Property{earlyEnd,
				checker.Durable},
		},
		"a server exited": {
			ended(run.Exited), []checker.Verdict{durable(checker.Undecided), exited("n1", "panic: no")},
			[]checker.Property{checker.Running},
		},
	} {
		var got []checker.Property
		for _, failure := range Failures(c.run, c.verdicts != nil, c.verdicts) {
			got = append(got, failure.Property)
		}
		require.Equal(t, c.want, got, name)
	}
}
