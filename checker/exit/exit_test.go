package exit

import (
	"errors"
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/checker/verdict"
	"muster/model/run"
)

func TestForRun(t *testing.T) {
	expecting := func(expected verdict.Outcome, outcomes ...verdict.Outcome) (verdicts []verdict.Verdict) {
		for _, outcome := range outcomes {
			verdicts = append(verdicts, verdict.Verdict{Outcome: outcome, Expected: expected})
		}
		return verdicts
	}
	const holds, violated, undecided = verdict.Holds, verdict.Violated, verdict.Undecided
	early := run.Run{Interrupted: "the program on n2 ended"}
	for name, c := range map[string]struct {
		run      run.Run
		verdicts []verdict.Verdict
		want     int
	}{
		"all as expected":       {verdicts: expecting(holds, holds, holds), want: OK},
		"an expected violation": {verdicts: expecting(violated, violated), want: OK},
		"nothing expected":      {verdicts: expecting("", violated), want: OK},
		"a violation":           {verdicts: expecting(holds, holds, violated), want: Unexpected},
		"undecided":             {verdicts: expecting(holds, undecided, holds), want: Failed},
		"a violation outranks":  {verdicts: expecting(holds, violated, undecided), want: Unexpected},
		"whichever comes first": {verdicts: expecting(holds, undecided, violated), want: Unexpected},
		"nothing decided":       {verdicts: expecting("", undecided), want: Failed},
		"only exercised":        {run.Run{}, []verdict.Verdict{{Property: verdict.Exercised, Outcome: holds}}, Failed},
		"an early end":          {early, expecting(holds, holds), Failed},
		"a violation before it": {early, expecting(holds, violated), Unexpected},
	} {
		t.Run(name, func(t *testing.T) {
			require.Equal(t, c.want, ForRun(c.run, true, c.verdicts))
			several := OK // the same verdicts, each in a run of its own
			for _, v := range c.verdicts {
				several = Worse(several, ForRun(c.run, true, []verdict.Verdict{v}))
			}
			require.Equal(t, c.want, several)
		})
	}
	require.Equal(t, Failed, ForRun(run.Run{}, false, nil), "a run that was not checked")
	for expected, want := range map[verdict.Outcome]int{violated: OK, holds: Unexpected} {
		exited := verdict.Verdict{Property: verdict.Running, Outcome: violated, Expected: expected}
		require.Equal(t, want, ForRun(early, true, append(expecting(holds, undecided), exited)))
	}
}

func TestCode(t *testing.T) {
	plain, unexpected := errors.New("no such file"), Unexpectedf("the traces differ")
	for _, c := range []struct {
		err  error
		want int
	}{
		{nil, OK},
		{With(OK, nil), OK},
		{plain, Failed},
		{fmt.Errorf("reading: %w", plain), Failed},
		{fmt.Errorf("replay: %w", unexpected), Unexpected},
		{Failedf("interrupted: %w", unexpected), Failed},
		{errors.Join(plain, unexpected), Unexpected},
		{errors.Join(Failedf("aborted"), fmt.Errorf("etcd: %w", errors.Join(unexpected))), Unexpected},
	} {
		require.Equal(t, c.want, Code(c.err), "%v", c.err)
	}
}
