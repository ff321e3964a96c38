package signature

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/checker/verdict"
	"muster/model/run"
)

// exited returns the verdict on a server that exited for a reason.
func exited(machine, reason string) verdict.Verdict {
	return verdict.Verdict{
		Property: verdict.Running, Outcome: verdict.Violated, Expected: verdict.Holds,
		Wording:  "the server on … exited unexpectedly: …",
		Evidence: []verdict.Evidence{{Text: run.ProgramEnded(machine) + "3.5s: " + reason}},
	}
}

func TestOf(t *testing.T) {
	lost := func(property verdict.Property, wording, text string) verdict.Verdict {
		return verdict.Verdict{
			Property: property, Outcome: verdict.Violated, Wording: wording, Evidence: []verdict.Evidence{{Text: text}},
		}
	}
	undecided := lost(verdict.Durable, "… writes were lost", "")
	undecided.Outcome = verdict.Undecided
	caused := func(cause verdict.Cause, subject, wording string) verdict.Verdict {
		v := lost(verdict.Durable, wording, wording)
		v.Cause, v.Subject = cause, subject
		return v
	}
	// The verdicts in a row have one signature, and each row has its own.
	seen := map[Signature]bool{}
	for _, same := range [][]verdict.Verdict{
		{lost(verdict.Durable, "… writes were lost", "n1 lacks 7"),
			lost(verdict.Durable, "… writes were lost", "gone")},
		{lost(verdict.NoLoss, "… writes were lost", "n1 lacks 7")},
		{undecided},
		{caused(verdict.CauseMissing, "", "… writes were lost"), caused(verdict.CauseMissing, "", "reworded")},
		{caused(verdict.CauseDiverged, "", "… writes were lost")},
		{caused(verdict.CauseLeak, "v3.get", "a leak"), caused(verdict.CauseLeak, "v3.get", "reworded")},
		{caused(verdict.CauseLeak, "v3.put", "a leak")},
		{caused(verdict.CauseExited, "panic: index 7", "it ended"), caused(verdict.CauseExited, "panic: index 9", "")},
		{caused(verdict.CauseExited, "panic: nil map", "it ended")},
		{lost(verdict.Durable, "… writes came back", "n1 lacks 7")},
		{lost(verdict.Durable, "", "n1 lacks 10.0.0.1:80 of a/b"),
			lost(verdict.Durable, "…: …", "n2 lacks 7, 8 of c/d")},
		{lost(verdict.Durable, "", "n1 lists 10.0.0.1:80 of a/b")},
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
	durable := func(outcome verdict.Outcome) verdict.Verdict {
		return verdict.Verdict{Property: verdict.Durable, Outcome: outcome, Expected: verdict.Holds, Reason: "why"}
	}
	ended := func(kind run.EndKind) run.Run {
		return run.Run{Lasted: time.Second, End: run.End{Kind: kind}, Interrupted: "it stopped at 1s"}
	}
	const earlyEnd verdict.Property = ""
	for name, c := range map[string]struct {
		run      run.Run
		verdicts []verdict.Verdict // nil if it was not judged
		want     []verdict.Property
	}{
		"passed":      {run.Run{}, []verdict.Verdict{durable(verdict.Holds)}, nil},
		"violated":    {run.Run{}, []verdict.Verdict{durable(verdict.Violated)}, []verdict.Property{verdict.Durable}},
		"undecided":   {run.Run{}, []verdict.Verdict{durable(verdict.Undecided)}, []verdict.Property{verdict.Durable}},
		"not checked": {run.Run{}, nil, []verdict.Property{earlyEnd}},
		"aborted": {
			ended(run.Aborted), []verdict.Verdict{durable(verdict.Undecided)}, []verdict.Property{earlyEnd},
		},
		"the clients exited after a violation": {
			ended(run.Exited), []verdict.Verdict{durable(verdict.Violated)}, []verdict.Property{earlyEnd,
				verdict.Durable},
		},
		"a server exited": {
			ended(run.Exited), []verdict.Verdict{durable(verdict.Undecided), exited("n1", "panic: no")},
			[]verdict.Property{verdict.Running},
		},
	} {
		var got []verdict.Property
		for _, failure := range Failures(c.run, c.verdicts != nil, c.verdicts) {
			got = append(got, failure.Property)
		}
		require.Equal(t, c.want, got, name)
	}
}
