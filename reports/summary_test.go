package reports

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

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

// Passing verdicts must not hide what clients went through, in the terminal or on the page's first screen.
func TestTerminalAndPageSayWhatClientsSaw(t *testing.T) {
	folder := asExpected(1).write(t, run.Folder(t.TempDir()))
	result, err := ReadResult(folder)
	require.NoError(t, err)
	var terminal strings.Builder
	require.NoError(t, Table(&terminal, []Result{result}, false))
	require.NoError(t, WriteRun(t.Context(), folder))
	_, root := parsePage(t, folder.Path(run.ReportFile))
	var summary strings.Builder
	require.NoError(t, WriteMarkdown(&summary, []Result{result}, string(folder), ""))
	for _, text := range []string{terminal.String(), textOf(byID(t, root, "paths")), summary.String()} {
		require.Regexp(t, `(?s)Raft \(CP\).*writes.*Distro \(AP\).*lists.*missing`, text)
	}
}

func TestTableOfAKilledRun(t *testing.T) {
	killed := Result{Run: run.Run{Scenario: "calm", Interrupted: "not over: it still runs, or was killed"}}
	var terminal strings.Builder
	require.NoError(t, Table(&terminal, []Result{killed, killed}, false))
	require.Regexp(t, `^2 of 2 runs not as expected\n(?s:.*)or was killed(?s:.*)\ncalm +0  none\n`, terminal.String())
}
