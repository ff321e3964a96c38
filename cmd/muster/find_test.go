package main

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/checker"
	"muster/findings"
	"muster/scenarios"
)

func TestFindingsAreListed(t *testing.T) {
	code, stdout, _ := invoke(t, "find")
	require.Equal(t, exit.OK, code)
	for _, f := range findings.All() {
		require.Contains(t, stdout, f.Name)
		require.Contains(t, stdout, f.Source)
	}
	for want, arguments := range map[string][]string{
		"choose one of nats#7564":  {"find", "nats#1"},
		"want at least 1":          {"find", "nats#7564", "--seeds", "0"},
		"want one of them":         {"find", "nats#7564", "--mended", "--release", "v2.12.1"},
		"nothing is known to mend": {"find", "etcd", "--mended"},
		"want a time above zero":   {"find", "etcd", "--for", "-1s"},
		"measures whole searches":  {"find", "--table", emptyPage(t), "--keep-going"},
		"has no row":               {"find", "etcd", "--table", "../../docs/findings.md"},
		"no place for the table":   {"find", "--table", emptyPage(t)},
		"no such file or director": {"find", "--table", filepath.Join(t.TempDir(), "none.md")},
	} {
		code, _, stderr := invoke(t, arguments...)
		require.Equal(t, exit.Failed, code)
		require.Contains(t, stderr, want)
	}
}

func TestPanicsAreGroupedByCause(t *testing.T) {
	hunt, err := findings.Find("raft")
	require.NoError(t, err)
	var attempts []attempt
	for seed, words := range []string{"index 7 of 0xc0fe is lost", "log not found", "index 12 of 0xab is lost"} {
		attempts = append(attempts, attempt{
			seed: uint64(seed), interrupted: scenarios.ErrDied.Error() + ": panic: " + words,
			verdicts: []checker.Verdict{
				{Property: checker.Stored, Outcome: checker.Undecided},
				{Property: checker.Running, Outcome: checker.Violated},
			},
		})
	}
	groups := finder{finding: hunt}.groupViolations(attempts)
	require.Len(t, groups, 2)
	require.Equal(t, []uint64{0, 2}, groups[0].seeds)
}

// A run of the fixed build counts only if it was exercised, in the summary, the table and the exit code.
func TestControlCountsOnlyExercisedRuns(t *testing.T) {
	bug, err := findings.Find("raft#612")
	require.NoError(t, err)
	outcomes := map[rune][2]checker.Outcome{ // of the property, and of Exercised
		'p': {checker.Holds, checker.Holds}, 'n': {checker.Holds, checker.Undecided},
		'f': {checker.Violated, checker.Undecided}, 'u': {checker.Undecided, checker.Undecided},
	}
	for _, test := range []struct {
		runs       string // the last one showed the bug
		code       int
		says, cell string
	}{
		{"pp", exit.OK, "the same seeds lose nothing", "0 of 2"},
		{"np", exit.OK, "1 of the same 2 seeds passed and lost nothing; 1 not", "0 of 1; 1 more not exercised"},
		{"pn", exit.Failed, "was not exercised: why", "0 of 1; 1 more not exercised"},
		{"up", exit.Failed, "is undecided", "0 of 1; 1 more undecided"},
		{"ufp", exit.Unexpected, "loses something, too", "1 of 2; 1 more undecided"},
	} {
		m := findingMeasurement{seeds: []int{len(test.runs)}, costs: []time.Duration{time.Second}}
		for seed, kind := range test.runs {
			m.control = append(m.control, attempt{seed: uint64(seed), verdicts: []checker.Verdict{
				{Property: bug.Property, Outcome: outcomes[kind][0]},
				{Property: checker.Exercised, Outcome: outcomes[kind][1], Reason: "why"},
			}}.judged(bug))
		}
		code, says := exit.OK, describeControl(m.control)
		if err := checkControl(bug.Mended, m.control, uint64(len(test.runs)-1)); err != nil {
			code, says = exit.Failed, err.Error()
			if status, ok := errors.AsType[*statusError](err); ok {
				code = status.code
			}
		}
		require.Equal(t, test.code, code, test.runs)
		require.Contains(t, says, test.says, test.runs)
		require.Contains(t, m.row(bug), "| "+test.cell+" |", test.runs)
		require.Contains(t, effortOf(m.control), fmt.Sprintf("%d passed, %d not exercised",
			strings.Count(test.runs, "p"), strings.Count(test.runs, "n")))
	}
}

func emptyPage(t *testing.T) string {
	path := filepath.Join(t.TempDir(), "page.md")
	require.NoError(t, os.WriteFile(path, nil, 0o666))
	return path
}

// TestExamplesOfFindings finds two bugs again, with the server as it was released, and replays a run.
func TestExamplesOfFindings(t *testing.T) {
	if !*allExamples {
		t.Skip("want -examples, as make examples has it: a server is fetched and built")
	}
	out := t.TempDir()
	code, stdout, stderr := invoke(t, "find", "nats#7564", "--out", out)
	require.Equal(t, exit.OK, code, "%s%s", stdout, stderr)
	require.Contains(t, stdout, "acknowledged writes are gone")
	require.Contains(t, stdout, "nothing.")
	code, stdout, stderr = invoke(t, "replay", filepath.Join(out, "nats-7564-mended-seed1"))
	require.Equal(t, exit.OK, code, "%s%s", stdout, stderr)
	require.Contains(t, stdout, "the same run, bit for bit")

	// The red run is reduced, and its folder stands for its scenario.
	red := filepath.Join(out, "nats-7564-seed1")
	for _, step := range []struct {
		arguments []string
		code      int
		want      string
	}{
		{[]string{"shrink", red}, exit.OK, `"name": "nats-7564-shrunk"`},
		{[]string{"replay", red + "-shrunk"}, exit.OK, "bit for bit"},
		{[]string{"find", red + "-shrunk", "--out", out}, exit.Unexpected, "seeds 1 to 1, 1 failed"},
		{[]string{"find", red, "--out", out, "--mended"}, exit.OK, "loses nothing"},
		{[]string{"find", red, "--out", out, "--keep-going", "--seeds", "2"}, exit.Unexpected, "seeds 1 to 2"},
		{[]string{"find", red, "--out", out, "--keep-going", "--for", "1ns", "-j1"}, exit.Unexpected, "seeds 1 to 1"},
	} {
		code, stdout, stderr = invoke(t, step.arguments...)
		require.Equal(t, step.code, code, "%v: %s%s", step.arguments, stdout, stderr)
		require.Contains(t, stdout, step.want)
	}

	// The second find is of the same release. It gets a row in a table, in which another bug keeps its own.
	const kept = "| [raft#612](somewhere) | as it was |\n"
	page := emptyPage(t)
	require.NoError(t, os.WriteFile(page, []byte(findingsBegin+kept+"<!-- end of table -->\n"), 0o666))
	code, stdout, stderr = invoke(t, "find", "nats#7567", "--out", out, "--table", page, "--searches", "1")
	require.Equal(t, exit.OK, code, "%s%s", stdout, stderr)
	table, err := os.ReadFile(page)
	require.NoError(t, err)
	require.Regexp(t, `nats#7567.* 0 of \d+`, string(table))
	require.Contains(t, string(table), kept)
}

// TestExamplesOfEtcdAndRaft finds a bug of each within fixed seeds. The same seeds must pass on the fixed build.
func TestExamplesOfEtcdAndRaft(t *testing.T) {
	if !*allExamples {
		t.Skip("needs -examples, as in make examples: servers are fetched and built")
	}
	for _, name := range []string{"etcd#20221", "raft#612"} { // those that need the fewest builds
		t.Run(name, func(t *testing.T) {
			bug, err := findings.Find(name)
			require.NoError(t, err)
			code, stdout, stderr := invoke(t, "find", name, "--seed", "1", "--seeds", "20", "--out", t.TempDir())
			require.Equal(t, exit.OK, code, "%s%s", stdout, stderr)
			search, control, _ := strings.Cut(stdout, "\n"+bug.Mended.String()+"\n")
			require.Contains(t, search, bug.Symptom)
			require.Equal(t, strings.Count(search, "\n  seed "), strings.Count(control, ": nothing lost"), stdout)
			t.Log(stdout)
		})
	}
}
