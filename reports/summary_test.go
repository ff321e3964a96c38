package reports

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/checker"
	"muster/model"
	"muster/model/run"
)

func TestSummaryOfAnOutage(t *testing.T) {
	silent := checker.NodeUnavailability{Node: "n1"}
	silent.Windows = []checker.Window{{From: 16060, To: 22500}, {From: 22530, To: 22536}}
	r := Result{Figures: checker.Figures{Living: 6, Silent: []checker.NodeUnavailability{silent}}}
	require.Equal(t, []string{
		"No call to n1 succeeded for 6.44\u00a0s, starting at 16.06\u00a0s.",
		"Every node listed all live instances whenever it answered (6 in total).",
	}, r.clientView())
}

func TestSummaryCountsTheRefusalsThatItNames(t *testing.T) {
	s, _ := refusing(t, func(number int, r *model.Record) {
		r.Error = "cause " + string(rune('a'+number))
		if number >= 7 {
			r.Phase, r.Error = model.OK, ""
		}
	})
	require.Contains(t, s.refused(), "7 calls did not succeed, including these 3: ")
}

func TestRunsOfAnotherRegistryStandApart(t *testing.T) {
	ours := Result{Run: run.Run{Scenario: "calm"}}
	etcd := Result{Run: run.Run{Scenario: "calm", Options: map[string]string{"registry": "etcd@3.6.16"}}}
	all := groups([]Result{etcd, ours})
	require.Len(t, all, 2)
	require.Equal(t, "calm [registry: etcd@3.6.16]", all[1].title())
	require.Equal(t, []string{"The nodes ran etcd@3.6.16."}, etcd.clientView())
}

func TestReportsNameTheRegistryThatRan(t *testing.T) {
	for name, c := range map[string]struct{ option, value, want, never string }{
		"simulated":         {"registry", "etcd@3.6.16", "etcd@3.6.16", "nacos2"},
		"live":              {"node", "etcd@3.6.16", "etcd@3.6.16", "nacos2"},
		"a user's own node": {"node", "example.com/registry@v1", "nacos2", "The nodes ran"},
	} {
		t.Run(name, func(t *testing.T) {
			folder := run.Folder(t.TempDir())
			require.NoError(t, folder.WriteJSON(run.PlanFile, run.Plan{Format: run.Format}))
			require.NoError(t, folder.WriteJSON(run.RunFile, run.Run{
				Format: run.Format, Scenario: "calm", Profile: "nacos2",
				Options: map[string]string{c.option: c.value}, Versions: map[string]string{"etcd": "3.6.16"},
			}))
			page, err := ServedRun(t.Context(), folder)
			require.NoError(t, err)
			require.Contains(t, string(page), "run · "+c.want+" · seed")
			var junit strings.Builder
			require.NoError(t, WriteJUnit(&junit, []run.Folder{folder}))
			require.NotContains(t, string(page)+junit.String(), c.never)
		})
	}
}

// Passing verdicts must not hide what clients went through, in the terminal or on the page's first screen.
func TestTerminalAndPageSayWhatClientsSaw(t *testing.T) {
	folder := asExpected(1).write(t, run.Folder(t.TempDir()))
	silent := checker.NodeUnavailability{Node: "n3"}
	silent.Windows = []checker.Window{{From: 40_000, To: 52_000}}
	writes := func(ok, total int) []checker.CallCount {
		return []checker.CallCount{{Kind: checker.PersistentWrite, OK: ok, Total: total}}
	}
	require.NoError(t, checker.WriteFigures(folder, checker.Figures{
		Format: checker.FiguresFormat, Silent: []checker.NodeUnavailability{silent},
		Missing: []checker.MissingFigures{{Node: "n2", Instances: 3, Longest: 8000, From: 20_000}},
		Cuts: []checker.CutFigures{{Text: "isolate n1", Sides: []checker.SideFigures{
			{Nodes: []string{"n1"}, Off: true, Calls: writes(0, 7)},
			{Nodes: []string{"n2", "n3"}, Calls: writes(15, 17)},
		}}},
	}))
	result, err := ReadResult(folder)
	require.NoError(t, err)
	var terminal strings.Builder
	require.NoError(t, Table(&terminal, []Result{result}, false))
	require.NoError(t, WriteRun(t.Context(), folder))
	_, root := parsePage(t, folder.Path(run.ReportFile))
	for _, text := range []string{terminal.String(), textOf(byID(t, root, "told"))} {
		text = strings.Join(strings.Fields(text), " ")
		require.Contains(t, text, "at n1 (cut off): 0 of 7 persistent writes; at n2, n3: 15 of 17 persistent writes")
		require.Contains(t, text, "No call to n3 succeeded for 12.00 s")
		require.Contains(t, text, "n2 did not list 3 live instances for up to 8.00 s")
	}
	require.Contains(t, terminal.String(), "n2 3, 8 s")
	require.Contains(t, terminal.String(), "calls did not succeed")
}

func TestTableOfAKilledRun(t *testing.T) {
	killed := Result{Run: run.Run{Scenario: "calm", Interrupted: "not over: it still runs, or was killed"}}
	var terminal strings.Builder
	require.NoError(t, Table(&terminal, []Result{killed}, false))
	row := strings.Split(terminal.String(), "\n")[2]
	require.Equal(t, []string{"calm", "0", "–", "interrupted"}, strings.Fields(row))
}
