package reports

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/checker"
	"muster/model/run"
)

func TestRunsOfAnotherRegistryStandApart(t *testing.T) {
	ours := Result{Run: run.Run{Scenario: "calm"}}
	etcd := Result{Run: run.Run{Scenario: "calm", Options: map[string]string{"registry": "etcd@3.6.16"}}}
	all := groups([]Result{etcd, ours})
	require.Len(t, all, 2)
	require.Equal(t, "calm [registry: etcd@3.6.16]", all[1].title())
}

func TestReportsNameTheRegistryThatRan(t *testing.T) {
	for name, c := range map[string]struct{ option, value, want, never string }{
		"simulated":         {"registry", "etcd@3.6.16", "etcd@3.6.16", "nacos2"},
		"live":              {"node", "etcd@3.6.16", "etcd@3.6.16", "nacos2"},
		"a user's own node": {"node", "example.com/registry@v1", "nacos2", "run · example.com"},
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

// Passing verdicts must not hide what clients went through, in the terminal or on the page's first screen. The
// folder is like those of older builds: its story says nothing about clients.
func TestTerminalAndPageSayWhatClientsSaw(t *testing.T) {
	folder := asExpected(1).write(t, run.Folder(t.TempDir()))
	writes := func(ok, total int) []checker.CallCount {
		return []checker.CallCount{{Kind: checker.PersistentWrite, OK: ok, Total: total}}
	}
	require.NoError(t, checker.WriteFigures(folder, checker.Figures{
		Format:  checker.FiguresFormat,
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
	page := strings.Join(strings.Fields(textOf(byID(t, root, "told"))), " ")
	require.Contains(t, page, "(isolate n1): side persistent writes n1 (cut off) 0 of 7 n2, n3 15 of 17")
	require.Regexp(t, "Clients: .*No call to n3 succeeded from 4", page)
	require.Regexp(t, `(?s)Summary:\n.*live instances were missing`, terminal.String())
	require.Contains(t, terminal.String(), "live instances missing: 3 at n2 for 8 s")
	require.LessOrEqual(t, strings.Count(terminal.String(), "\n"), 14, "a passing run takes a few lines")
}

func TestTablesOfSidesStaySmall(t *testing.T) {
	var r Result
	for length := range 5 {
		cut := checker.CutFigures{From: 10_000 * float64(length), To: 11_000 * float64(length), Text: "cut"}
		for range 20 {
			calls := []checker.CallCount{{Kind: checker.LocalRead, OK: 1, Total: 2}}
			cut.Sides = append(cut.Sides, checker.SideFigures{Nodes: []string{"n1"}, Calls: calls})
		}
		r.Figures.Cuts = append(r.Figures.Cuts, cut)
	}
	shown := r.sides()
	require.Len(t, shown.Cuts, maxCuts)
	require.Equal(t, "Successful calls from 20.0 s to 22.0 s (cut)", shown.Cuts[0].Title)
	require.Len(t, shown.Cuts[0].Rows, maxSides)
	require.Equal(t, "figures.json has 2 shorter cuts and 39 more sides.", shown.Omitted)
}

func TestTableOfAKilledRun(t *testing.T) {
	killed := Result{Run: run.Run{Scenario: "calm", Interrupted: "not over: it still runs, or was killed"}}
	var terminal strings.Builder
	require.NoError(t, Table(&terminal, []Result{killed, killed}, false))
	row := strings.Split(terminal.String(), "\n")[2]
	require.Equal(t, []string{"calm", "0", "–", "none", "interrupted"}, strings.Fields(row))
}
