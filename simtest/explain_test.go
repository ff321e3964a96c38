package simtest

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/model/explanation"
	"muster/model/run"
	"muster/model/testing/slow"
)

// The flags apply to a whole process, so this test starts itself.
func TestExplain(t *testing.T) {
	slow.Test(t, "it builds a guest with probes, and repeats its run many times")
	if program := os.Getenv("SIMTEST_PROGRAM"); program != "" {
		Run(t, func(w *World) {
			w.Cluster(1, program)
			history := NewHistory(w, Logs)
			w.Clients(2, func(c *Client) {
				if c.Rand().IntN(2) == 0 {
					history.Add(c, "log", func(value string) error { _, err := askJournal(c, "n1", value); return err })
				} else {
					history.List(c, "log", func() ([]string, error) { return askJournal(c, "n1", "") })
				}
			})
			w.Chaos(5*time.Second, Only(run.KindKill))
		})
		return
	}
	self, err := os.Executable()
	require.NoError(t, err)
	c := exec.Command(self, "-test.run=^TestExplain$", "-muster.seeds=4", "-muster.explain=10m", "-test.parallel=1",
		"-muster.guess", "-test.artifacts", "-test.outputdir="+t.TempDir())
	c.Dir = t.TempDir()
	c.Env = append(os.Environ(), "SIMTEST_PROGRAM="+filepath.Join(testFolder, "testdata", "forgetful"))
	output, err := c.CombinedOutput()
	require.Error(t, err)
	t.Logf("%s", output)
	left := regexp.MustCompile(`(?s)What experiments show.*?muster report (\S+)`).FindSubmatch(output)
	require.NotNil(t, left)
	folder := run.Folder(left[1])
	r, err := folder.ReadRun()
	require.NoError(t, err)
	e, err := explanation.Read(folder, r)
	require.NoError(t, err)

	require.Regexp(t, `Faults +The original run does not fail without kill n1`, string(output))
	require.Len(t, e.Faults, 1)
	require.True(t, e.Faults[0].Needed())
	require.InDelta(t, e.Faults[0].At, e.Moment.Certain, float64(50*time.Millisecond))
	require.Contains(t, []string{e.Lines[0].Function, e.Lines[1].Function}, "restore")
	require.Equal(t, "restored lines", e.Logs[0].Text)
	require.Len(t, e.Messages, 4, "the lost write and the list, with their answers")
	require.Regexp(t, `^go test muster/simtest -run '\^TestExplain\$' \S+ -muster.seeds=\d+$`, e.Check.Command)
}
