package run

import (
	"testing"

	"github.com/stretchr/testify/require"
)

// The sentences are spelled out as older builds stored them.
func TestEndingOfOlderRuns(t *testing.T) {
	for sentence, want := range map[string]End{
		"":                                       {},
		"whoever ran it stopped it at 3s":        {Kind: Canceled},
		"not over: it still runs, or was killed": {Kind: Unfinished},
		"booting the live stage: no such file":   {Kind: Aborted},
		"the program on n2 ended at 3s though no fault struck it: exit status 2, panic: no log (index 7) " +
			"(what it said is in logs/n2.jsonl)": {Exited, "n2", "exit status 2, panic: no log (index 7)"},
		"the program on clients ended at 1m3s though no fault struck it: killed": {Exited, "clients", "killed"},
	} {
		require.Equal(t, want, Run{Interrupted: sentence}.Ending(), sentence)
	}
	typed := End{Kind: InjectionFailed}
	require.Equal(t, typed, Run{Interrupted: ProgramEnded("n1"), End: typed}.Ending(), "the sentence is not parsed")
}

func TestSkipCauseOfOlderPlans(t *testing.T) {
	folder := Folder(t.TempDir())
	require.NoError(t, folder.WriteJSON(PlanFile, Plan{Format: Format, Injections: []Injection{
		{Skipped: "this stage cannot strike it: all processes of a host share its clock"},
		{Skipped: "no node says that it leads"},
		{Skipped: "this stage cannot strike it", SkipCause: SkipNoTarget},
	}}))
	plan, err := folder.ReadPlan()
	require.NoError(t, err)
	for i, want := range []SkipCause{SkipUnsupported, "", SkipNoTarget} {
		require.Equal(t, want, plan.Injections[i].SkipCause)
	}
}
