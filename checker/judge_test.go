package checker

import (
	"bytes"
	"context"
	"encoding/json"
	"io/fs"
	"os"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/checker/history"
	"muster/checker/internal/conclude"
	. "muster/checker/verdict"
	"muster/model"
	"muster/model/run"
)

func TestAllPropertiesHaveACheckerInOrder(t *testing.T) {
	var judged []Property
	for _, c := range All() {
		judged = append(judged, c.Property())
	}
	require.Equal(t, Properties, judged)
}

func TestJudgeRunsWhatIsExpected(t *testing.T) {
	s := persistentSketch().registers("c1", instance(1, "1"), 1, 2).lists("c2", 3, 4, instance(1, "1"))
	verdicts := Judge(context.Background(), s.input(), map[Property]Outcome{
		Exercised: Holds, Linearizable: Holds, "tidy": Holds,
	})
	require.Len(t, verdicts, 3)
	require.Equal(t, []Property{Linearizable, Exercised, "tidy"}, []Property{
		verdicts[0].Property, verdicts[1].Property, verdicts[2].Property,
	})
	require.True(t, verdicts[0].AsExpected())
	require.False(t, verdicts[1].AsExpected(), "two operations are too few")
	require.Equal(t, Undecided, verdicts[2].Outcome)
	require.Contains(t, verdicts[2].Reason, "unknown property")
	require.Empty(t, Judge(context.Background(), s.input(), nil), "nothing expected, nothing judged")
}

func TestRunWhoseFaultsHadNoEffectNeverPasses(t *testing.T) {
	hit := run.Injection{Kind: run.KindCrash, Text: "crash n1", HadEffect: true}
	idle := run.Injection{Kind: run.KindIsolate, Text: "isolate n1", Evidence: "0 packets dropped"}
	skipped := run.Injection{Kind: run.KindIsolate, Text: "isolate the leader", Skipped: "no node leads"}
	heal := run.Injection{Kind: run.KindHeal, Text: "heal", HadEffect: true}
	for _, c := range []struct {
		name       string
		injections []run.Injection
		// named is what the scenario expects of Exercised, if anything.
		named  Outcome
		passes bool
		says   string
	}{
		{"no faults", nil, "", true, ""},
		{"only an undo", []run.Injection{heal}, "", true, ""},
		{"an effective fault", []run.Injection{hit}, "", true, "1 of 1 fault had an effect"},
		{"one idle fault of two", []run.Injection{idle, hit, heal}, "", true, "1 of 2 faults had an effect"},
		{"an idle fault", []run.Injection{idle, heal}, "", false, "isolate n1 at 0.000 s had no effect"},
		{"a skipped fault", []run.Injection{skipped, idle}, "", false, "no fault had an effect (2 planned)"},
		{"one idle fault of two, named", []run.Injection{idle, hit}, Holds, false, "had no effect"},
		{"an idle fault that is expected", []run.Injection{idle}, Undecided, false, "had no effect"},
	} {
		t.Run(c.name, func(t *testing.T) {
			s, expected := busy(10), map[Property]Outcome{Linearizable: Holds} // too little traffic, if it counted
			s.in.Plan.Injections = c.injections
			if c.named != "" {
				s.in.Bounds.MinOperations, expected[Exercised] = 1, c.named
			}
			verdicts := Judge(t.Context(), s.input(), expected)
			require.Equal(t, Holds, verdicts[0].Outcome)
			if c.says == "" {
				require.Len(t, verdicts, 1)
				return
			}
			require.Len(t, verdicts, 2)
			require.Equal(t, Exercised, verdicts[1].Property)
			require.Equal(t, c.passes, verdicts[1].AsExpected(), verdicts[1])
			require.Contains(t, verdicts[1].Reason, c.says)
		})
	}
}

func TestVerdictsNameTheFaultsThatWereSkipped(t *testing.T) {
	hit := run.Injection{Kind: run.KindIsolate, Text: "isolate n1", HadEffect: true}
	skipped := run.Injection{Kind: run.KindCrash, Text: "crash the leader", Skipped: "no node leads"}
	restart := run.Injection{Kind: run.KindRestart, Text: "restart the victims", Skipped: "there are none"}
	for _, c := range []struct {
		injections []run.Injection
		want       Outcome
		says       string
	}{
		{[]run.Injection{hit, restart}, Holds, `^[^;]*$`},
		{[]run.Injection{skipped, restart}, Undecided,
			`^crash the leader at 0.000 s was not injected: no node leads`},
		{[]run.Injection{hit, skipped}, Holds, `; not injected, and so not checked: crash the leader at 0.000 s$`},
		{[]run.Injection{hit, skipped, skipped, skipped, skipped, skipped}, Holds, ` and 2 other faults$`},
	} {
		s := under(`{}`, busy(10))
		s.in.Plan.Injections = c.injections
		v := s.judged(t, Linearizable)
		require.Equal(t, c.want, v.Outcome, v)
		require.Regexp(t, c.says, v.Reason)
	}
}

func TestJudgeSurvivesAPanickingChecker(t *testing.T) {
	panics := func(context.Context, history.Input) Verdict { panic("index out of range") }
	verdict := checkSafely(t.Context(), guarantee{Durable, panics}, history.Input{})
	require.Equal(t, Durable, verdict.Property)
	require.Equal(t, Undecided, verdict.Outcome)
	require.Contains(t, verdict.Reason, "index out of range")
}

func TestVerdictsAreTruncated(t *testing.T) {
	s := persistentSketch()
	for number := range 30 {
		s.registers("c1", instance(number+1, "1"), 1, 2)
	}
	verdict := s.allObserve(50, 60).judged(t, Durable)
	require.Equal(t, Violated, verdict.Outcome)
	require.Contains(t, verdict.Reason, "90 cases")
	require.Len(t, verdict.Evidence, conclude.MaxEvidence)
}

func TestBoundsDefaults(t *testing.T) {
	require.Equal(t, history.DefaultBounds(), history.Bounds{}.OrDefaults())
	bounds := history.Bounds{Converge: time.Second, MinOperations: 3}.OrDefaults()
	require.Equal(t, time.Second, bounds.Converge)
	require.Equal(t, 3, bounds.MinOperations)
	require.Equal(t, history.DefaultBounds().RemovedAfter, bounds.RemovedAfter)
}

// written puts a sketch into a run folder as a stage leaves it.
func written(t *testing.T, s *sketch, details any) run.Folder {
	t.Helper()
	folder := run.Folder(t.TempDir())
	in := s.input()
	in.Run.Machines = []run.Machine{{Name: "n1", Role: "node"}, {Name: "clients", Role: "workload"}}
	if details != nil {
		text, err := json.Marshal(details)
		require.NoError(t, err)
		in.Run.Details = text
	}
	require.NoError(t, folder.WriteJSON(run.RunFile, in.Run))
	require.NoError(t, folder.WriteJSON(run.PlanFile, in.Plan))
	var history bytes.Buffer
	require.NoError(t, model.WriteHistory(&history, in.History))
	require.NoError(t, folder.WriteFile(run.HistoryFile, history.Bytes()))
	require.NoError(t, folder.WriteFile(run.LogsFolder+"/n1.jsonl",
		[]byte(`{"t":1000000000,"boot":1,"stream":2,"text":"{\"msg\":\"distro.loaded\",\"from\":\"n2\"}"}`+"\n")))
	return folder
}

// TestJudgeFolder judges a folder from its contents alone, twice, with identical results.
func TestJudgeFolder(t *testing.T) {
	s := persistentSketch().registers("c1", instance(1, "1"), 1, 2).lists("c2", 3, 4, instance(1, "1")).
		reads("c2", "n3", model.ReadLocal, 5, 6)
	s.in.Run.Expect = map[string]string{
		string(Linearizable): string(Holds), string(LocalReads): string(Violated), string(Exercised): string(Undecided),
	}
	folder := written(t, s, map[string]any{
		"name": "a scenario", "bounds": history.Bounds{MinOperations: 2}, "sometimes": []history.Condition{
			history.SnapshotLoaded, history.LeaderChanged,
		},
	})

	verdicts, figures, err := JudgeFolder(context.Background(), folder)
	require.NoError(t, err)
	require.Len(t, verdicts, 4)
	require.Equal(t, Running, verdicts[3].Property)
	for _, verdict := range verdicts {
		require.True(t, verdict.AsExpected(), verdict)
	}
	require.Equal(t, "leader-changed did not occur: 0 nodes logged becoming leader", verdicts[2].Reason,
		"bounds, conditions and events come from the folder")

	read, err := ReadVerdicts(folder)
	require.NoError(t, err)
	require.Equal(t, verdicts, read)
	readFigures, err := ReadFigures(folder)
	require.NoError(t, err)
	require.Equal(t, figures, readFigures)

	before, err := os.ReadFile(folder.Path(run.VerdictsFile))
	require.NoError(t, err)
	_, _, err = JudgeFolder(context.Background(), folder)
	require.NoError(t, err)
	after, err := os.ReadFile(folder.Path(run.VerdictsFile))
	require.NoError(t, err)
	require.Equal(t, string(before), string(after))
}

func TestFoldersThatCannotBeRead(t *testing.T) {
	_, _, err := JudgeFolder(context.Background(), run.Folder(t.TempDir()))
	require.ErrorIs(t, err, fs.ErrNotExist)

	_, err = ReadVerdicts(run.Folder(t.TempDir()))
	require.ErrorIs(t, err, fs.ErrNotExist)
	_, err = ReadFigures(run.Folder(t.TempDir()))
	require.ErrorIs(t, err, fs.ErrNotExist)

	future := run.Folder(t.TempDir())
	require.NoError(t, future.WriteFile(run.VerdictsFile, []byte(`{"format":99}`)))
	require.NoError(t, future.WriteFile(run.FiguresFile, []byte(`{"format":99}`)))
	_, err = ReadVerdicts(future)
	require.ErrorContains(t, err, "format 99; this build reads formats 1 to 1")
	_, err = ReadFigures(future)
	require.ErrorContains(t, err, "format 99; this build reads formats 1 to 5")

	cut := persistentSketch().registers("c1", instance(1, "1"), 1, 2)
	cut.in.Run.HistoryRecords = 3
	_, _, err = JudgeFolder(context.Background(), written(t, cut, nil))
	require.ErrorContains(t, err, "is damaged: it contains 2 of the run's 3 records")

	_, _, err = JudgeFolder(context.Background(), written(t, persistentSketch(), map[string]any{"bounds": "tight"}))
	require.ErrorContains(t, err, `details must be a scenario with valid "bounds" and "sometimes" fields`)
}

func TestAnInterruptedRunHoldsNothing(t *testing.T) {
	s := persistentSketch().registers("a", instance(1, "1"), 10, 11).lists("c", 14, 15, instance(1, "1"))
	require.Equal(t, Holds, s.judged(t, Linearizable).Outcome)
	s.in.Run.Interrupted = "not over: it still runs, or was killed"
	verdict := s.judged(t, Linearizable)
	require.Equal(t, Undecided, verdict.Outcome)
	require.Contains(t, verdict.Reason, "the run was interrupted; until then, ")
}
