package reports

import (
	"os"
	"regexp"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/model/explanation"
	"muster/model/filelock"
	"muster/model/run"
)

// serverControls matches what a served page gains, and the hint that it replaces.
var serverControls = regexp.MustCompile(`(?s); connect-src 'self'|( ·)? <a href="\?all">All runs</a>|` +
	`<form id="timeline-reruns">.*?</form>|<p class="aside" id="timeline-decode">.*?</p>`)

func TestServedPagesAreTheStoredOnes(t *testing.T) {
	fixed := func(f fixture, change func(*run.Run)) run.Folder {
		f.change = change
		return f.write(t, run.Folder(t.TempDir()))
	}
	places := []run.Place{{Name: "a", Trials: 1, Made: 1}}
	for kind, folder := range map[string]run.Folder{
		"failed":        fixed(newFixture(1), nil),
		"live":          fixed(newFixture(1), func(r *run.Run) { r.Stage = "live" }),
		"unfinished":    fixed(newFixture(1), unfinish),
		"as expected":   asExpected(1).write(t, run.Folder(t.TempDir())),
		"Go test":       staleRead(t),
		"applications":  writeStuckConsumer(t, nil),
		"passed family": writeFamily(t, run.Tally{Places: places}),
		"failed family": writeFamily(t, run.Tally{Places: places, Failures: []run.FailedTrial{{Folder: "."}}}),
	} {
		served, err := ServedRun(t.Context(), folder)
		require.NoError(t, err, kind)
		require.NoError(t, WriteRun(t.Context(), folder), kind)
		stored, err := os.ReadFile(folder.Path(run.ReportFile))
		require.NoError(t, err, kind)
		require.Contains(t, string(served), "All runs", kind)
		isEqual := string(serverControls.ReplaceAll(stored, nil)) == string(serverControls.ReplaceAll(served, nil))
		require.True(t, isEqual, kind) // the difference would fill megabytes
	}
}

func TestTheServedIndexIsTheStoredOne(t *testing.T) {
	out := t.TempDir()
	folders := writeFolders(t, out, newFixture(1), asExpected(1))
	newFixture(1).write(t, folders[0]+explanation.ReducedSuffix)
	require.NoError(t, WriteIndex(out, folders))
	stored, _ := parsePage(t, run.Folder(out).Path(IndexFile))
	served, err := ServedIndex(out)
	require.NoError(t, err)
	require.True(t, stored == string(served))
}

func unfinish(r *run.Run) {
	r.Interrupted = "unfinished: the run is in progress or was killed"
	r.End = run.End{Kind: run.Unfinished}
}

func TestTheIndexDoesNotCallARunningCommandInterrupted(t *testing.T) {
	out := run.Folder(t.TempDir())
	running := asExpected(2)
	running.change = unfinish
	folders := writeFolders(t, string(out), asExpected(1), running)
	require.NoError(t, os.Remove(folders[1].Path(run.VerdictsFile)))
	index := func() string {
		text, err := ServedIndex(string(out))
		require.NoError(t, err)
		return string(text)
	}

	watch := index() // it takes no lock
	require.Contains(t, watch, `<h1 class="result unsure">not finished; so far: 1 run`)
	require.Regexp(t, `Still running, or muster was killed: <a href="[^"]*2/report.html">`, watch)
	require.NotContains(t, watch, "interrupted")

	require.NoError(t, out.WriteOmissions(run.NotRunFile, []run.Omission{{Kind: run.Interrupted, What: "calm"}}))
	unlock, err := filelock.TryLock(string(out))
	require.NoError(t, err)
	during := index()
	require.Contains(t, during, `<h1 class="result unsure">still running; so far: 1 run`)
	require.NotContains(t, during, "interrupted")
	unlock()
	require.Contains(t, index(), "interrupted: calm", "the command has been killed")
}
