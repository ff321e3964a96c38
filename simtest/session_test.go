package simtest

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/checker"
	"muster/model/run"
	"muster/simtest/simtestcore"
)

// subjects are the tests that TestSession runs in a process of their own, because they fail.
var subjects = map[string]func(*World){
	// From seed 3 on, it loses a third of the increments.
	"loses": func(w *World) { countTest(w, w.Seed() >= 3) },
	"fixed": func(w *World) { countTest(w, false) },
	// Every seed fails in one way, and seed 2 then in another.
	"twice": func(w *World) {
		if w.Error("the first"); w.Seed() == 2 {
			w.Error("the second")
		}
	},
	"moves": func(w *World) { w.Chdir(w.TempDir()); w.Fail() },
	"unmet": func(w *World) { w.Sometimes("seed 2", func() bool { return w.Seed() == 2 }) },
}

func countTest(w *World, loses bool) {
	history, count := NewHistory(w, Counters), int64(0)
	w.Clients(2, func(c *Client) {
		if c.Rand().IntN(2) == 0 {
			history.Count(c, "n", func() (int64, error) { return count, nil })
			return
		}
		history.Increment(c, "n", func() error {
			if !loses || c.Rand().IntN(3) > 0 {
				count++
			}
			return nil
		})
	})
	w.Log("the function was called")
	w.Run(time.Second)
}

func TestSession(t *testing.T) {
	if subject := subjects[os.Getenv("SIMTEST_SUBJECT")]; subject != nil {
		Run(t, subject)
		return
	}
	self, err := os.Executable()
	require.NoError(t, err)
	folder, cache := t.TempDir(), t.TempDir()
	test := func(subject string, passes bool, flags ...string) string {
		t.Helper()
		c := exec.Command(self, append([]string{"-test.run=TestSession", "-test.v", "-test.parallel=1"}, flags...)...)
		c.Dir, c.Env = folder, append(os.Environ(), "SIMTEST_SUBJECT="+subject, "XDG_CACHE_HOME="+cache, "HOME="+cache)
		output, err := c.CombinedOutput()
		require.Equal(t, passes, err == nil, "%s", output)
		return string(output)
	}
	saved := func() (names []string) {
		entries, _ := os.ReadDir(filepath.Join(folder, seedFolder(t.Name())))
		for _, entry := range entries {
			names = append(names, entry.Name())
		}
		return names
	}

	require.Contains(t, test("unmet", false), `"seed 2" must sometimes be true, but never was`)
	require.Contains(t, test("unmet", true, "-test.short"), "must sometimes be true")
	require.NotContains(t, test("unmet", true, "-muster.seeds=2"), "must sometimes be true")
	require.Contains(t, test("fixed", true, "-muster.for=100ms"), "earlier runs of this build: 0,")
	require.Regexp(t, "earlier runs of this build: [1-9]", test("fixed", true, "-muster.for=100ms"))
	require.Contains(t, test("fixed", true, "-muster.for=100ms", "-muster.corpus=off"),
		"earlier runs of this build: 0,")
	require.Contains(t, test("fixed", false, "-muster.for=100ms", "-muster.corpus="+self), "-muster.corpus: ")
	require.Empty(t, saved())

	output := test("loses", false, "-muster.for=1m", "-muster.corpus="+t.TempDir())
	require.Contains(t, output, "--- FAIL: TestSession/seed=3")
	require.Regexp(t, `shrunk in \d+ runs from 0 faults and \d+ client calls to 0 faults and 2 client calls`, output)
	require.Equal(t, 2, strings.Count(output, "the function was called"), "searching and shrinking are quiet")
	require.Equal(t, []string{"3", "3.json"}, saved())

	left := run.Folder(regexp.MustCompile(`muster explain (\S+)`).FindStringSubmatch(output)[1])
	require.True(t, strings.HasPrefix(string(left), cache), left)
	in, _, err := checker.ReadInput(left)
	require.NoError(t, err)
	require.Len(t, in.History.Operations(), 2)
	require.Equal(t, "go test "+packageOf(subjects["fixed"])+" -run '^TestSession$/^seed=3$'", in.Run.Replay)

	output = test("loses", false, "-muster.seeds=4", "-test.artifacts", "-test.outputdir="+cache)
	require.Contains(t, output, "3.json still fails")
	require.Contains(t, output, "fails in the same way as seed 3: ")
	require.Equal(t, 2, strings.Count(output, "muster explain "+filepath.Join(cache, "_artifacts")))
	require.Equal(t, []string{"3", "3.json"}, saved())
	require.Contains(t, test("fixed", true), "replaying "+filepath.Join(seedFolder(t.Name()), "3.json"))

	// A seed that fails although its case passes gets another case.
	file := filepath.Join(folder, seedFolder(t.Name()), "3.json")
	encoded := simtestcore.Encode(simtestcore.Case{Load: make(simtestcore.Loads, 1)})
	require.NoError(t, os.WriteFile(file, encoded, 0o666))
	require.Contains(t, test("loses", false, "-muster.shrink=0"), "not shrunk: there was no time")
	require.Equal(t, []string{"3", "3.2.json", "3.json"}, saved())

	stranger := simtestcore.Case{Load: []simtestcore.Load{{Calls: []simtestcore.Call{{Client: "c9", Round: 1}}}}}
	require.NoError(t, os.WriteFile(file, simtestcore.Encode(stranger), 0o666))
	require.Contains(t, test("fixed", false), "3.json no longer fits the test: none of its client calls was made")

	require.NoError(t, os.WriteFile(file, []byte("{"), 0o666))
	require.Contains(t, test("fixed", false), "3.json: unexpected EOF; correct or delete that file")

	// One bug is shown and saved once, however many seeds have it.
	require.NoError(t, os.RemoveAll(filepath.Join(folder, "testdata")))
	output = test("loses", false, "-muster.seeds=20", "-test.v=false")
	require.Equal(t, 18, strings.Count(output, "--- FAIL: TestSession/seed="))
	require.Equal(t, 1, strings.Count(output, "the function was called"))
	require.Equal(t, []string{"3", "3.json"}, saved())
	require.NoError(t, os.RemoveAll(filepath.Join(folder, "testdata")))

	require.Contains(t, test("twice", false, "-muster.seeds=3", "-test.v=false"), "the second")
	require.Equal(t, []string{"1", "2"}, saved())
	require.NoError(t, os.RemoveAll(filepath.Join(folder, "testdata")))

	test("moves", false)
	require.Contains(t, saved(), "1", "the seed is saved beside the test, whatever its working directory was")
}
