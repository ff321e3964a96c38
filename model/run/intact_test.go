package run

import (
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// emptySum is the SHA-256 of {}.
const emptySum = "44136fa355b3678a1146ad16f7e8649e94fb4fc21fe77e8310c060f61caaff8a"

func TestDamagedFoldersAreReported(t *testing.T) {
	remove := func(name string) func(*testing.T, Folder) {
		return func(t *testing.T, f Folder) { require.NoError(t, os.Remove(f.Path(name))) }
	}
	replace := func(name, text string) func(*testing.T, Folder) {
		return func(t *testing.T, f Folder) { require.NoError(t, f.WriteFile(name, []byte(text))) }
	}
	nothing := func(*testing.T, Folder) {}
	summed, older, interrupted := Run{Replay: "muster simulate calm --seed 1"}, Run{}, Run{Interrupted: "n2 ended"}
	for name, c := range map[string]struct {
		run  Run
		sums bool
		harm func(*testing.T, Folder)
		want string // "": it is intact
	}{
		"as the run left it": {summed, true, nothing, ""},
		"judged":             {summed, true, replace(VerdictsFile, "{}"), ""},
		"a history that is edited": {
			summed, true, replace(HistoryFile, "{}\n{\"t\":2}\n"), "history.jsonl has changed since the run",
		},
		"a history that is gone": {summed, true, remove(HistoryFile), "no history.jsonl, although the run wrote one"},
		"a trace that is cut":    {summed, true, replace(TraceFile, "{}"), "trace.jsonl has changed since the run"},
		"a trace that is gone":   {summed, true, remove(TraceFile), "no trace.jsonl, although the run wrote one"},
		"a plan that is edited": {
			summed, true, replace(PlanFile, `{"format":1,"strikes":[]}`), "plan.json has changed since the run",
		},
		"a plan that is gone":   {summed, true, remove(PlanFile), "no plan.json, although the run wrote one"},
		"a log that is cut":     {summed, true, replace("logs/n1.jsonl", ""), "logs/n1.jsonl has changed"},
		"a log that is gone":    {summed, true, remove("logs/n1.jsonl"), "no logs/n1.jsonl"},
		"another log":           {summed, true, replace("logs/n2.jsonl", ""), "did not write logs/n2.jsonl"},
		"edited clocks":         {summed, true, replace(ClocksFile, ""), "clocks.jsonl has changed"},
		"added delays":          {summed, true, replace(DelaysFile, "{}"), "did not write delays.jsonl"},
		"an edited run.json":    {summed, true, replace(RunFile, `{"format":1}`), "run.json has changed"},
		"decoded messages":      {summed, true, replace(MessagesFile, ""), ""},
		"a checkpoint":          {summed, true, replace("checkpoints/4s.zst", ""), ""},
		"a stray file":          {summed, true, replace("mine.jsonl", "{}"), ""},
		"notes":                 {summed, true, replace("notes.txt", ""), ""},
		"a file manager's file": {summed, true, replace("logs/._n1.jsonl", ""), ""},
		"an older run's logs": {
			Run{Checksums: map[string]string{PlanFile: emptySum}}, false, replace("logs/n2.jsonl", ""), "",
		},
		"an older run":                {older, false, replace(HistoryFile, "edited"), ""},
		"an older run's plan is gone": {older, false, remove(PlanFile), "no plan.json, although every run writes one"},
		"interrupted before a plan":   {interrupted, false, remove(PlanFile), ""},
	} {
		t.Run(name, func(t *testing.T) {
			folder := Folder(t.TempDir())
			for file, text := range map[string]string{PlanFile: "{}",
				HistoryFile: "{}\n{\"t\":1}\n", TraceFile: "{}\n", ClocksFile: "{}\n", "logs/n1.jsonl": "{}\n"} {
				require.NoError(t, folder.WriteFile(file, []byte(text)))
			}
			if c.sums {
				require.NoError(t, folder.Seal(&c.run))
				require.Equal(t, emptySum, c.run.Checksums[PlanFile])
			}
			c.harm(t, folder)
			err := folder.Intact(c.run)
			if c.want == "" {
				require.NoError(t, err)
				return
			}
			require.ErrorContains(t, err, c.want)
			require.ErrorContains(t, err, string(folder)+" is damaged or edited")
			if c.sums && !strings.Contains(c.want, "did not write") {
				require.ErrorContains(t, err, "(muster simulate calm --seed 1)")
			}
		})
	}
}
