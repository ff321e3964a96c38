package simtest_test

import (
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/model/testing/slow"
	"muster/simtest"
)

// project copies testdata/project, a module that requires this one, to a temporary folder. run runs a command there.
func project(t *testing.T) (run func(command string, environment ...string) string) {
	t.Helper()
	// With the flags of this build, muster is not compiled again. But its -modfile does not suit another module.
	flags := os.Getenv("GOFLAGS")
	if strings.Contains(flags, "-modfile") {
		flags = ""
	}
	folder := t.TempDir()
	require.NoError(t, os.CopyFS(folder, os.DirFS("testdata/project")))
	root, err := filepath.Abs("..")
	require.NoError(t, err)
	run = func(command string, environment ...string) string {
		c := exec.Command("sh", "-c", command)
		c.Dir = folder
		c.Env = append(append(os.Environ(), "GOFLAGS=-mod=mod -vet=off "+flags), environment...)
		output, _ := c.CombinedOutput()
		return string(output)
	}
	ours := path.Dir(reflect.TypeFor[simtest.World]().PkgPath())
	require.Empty(t, run("go mod edit -replace '"+ours+"="+root+"' && cp '"+root+"/go.sum' ."))
	return run
}

// results finds what go test -v says of subtests, in order.
func results(output string) []string {
	return regexp.MustCompile(`--- \w+: \w+/seed=\d+`).FindAllString(output, -1)
}

func TestFailingSeedIsKeptAndComesFirst(t *testing.T) {
	slow.Test(t, "it runs go test in another module")
	t.Parallel()
	run := project(t)

	output := run("go test -v -parallel 1 -run TestSeedTwoFails -muster.seeds 3")
	require.Equal(t, []string{
		"--- PASS: TestSeedTwoFails/seed=1", "--- FAIL: TestSeedTwoFails/seed=2", "--- PASS: TestSeedTwoFails/seed=3",
	},
		results(output), output)
	require.Regexp(t, `(?s)TestSeedTwoFails seed 2: FAILED.*  next    muster explain `, output)
	require.Equal(t, 1, strings.Count(output, " next    "), output)
	const again = "go test example.com/project -run '^TestSeedTwoFails$/^seed=2$' -muster.disk=strict"
	require.Equal(t, again+"\n", run("cat testdata/simtest/TestSeedTwoFails/2"))
	require.Equal(t, []string{"--- FAIL: TestSeedTwoFails/seed=2"}, results(run(again+" -v")))

	output = run("go test -v -short -parallel 1 -run TestSeedTwoFails -muster.seeds 3", "FIXED=yes")
	require.Equal(t,
		[]string{"--- PASS: TestSeedTwoFails/seed=2", "--- PASS: TestSeedTwoFails/seed=1"}, results(output), output)

	output = run("go test -v -count 2 -run 'TestSeedTwoFails/seed=7$'")
	require.Equal(t, slices.Repeat([]string{"--- PASS: TestSeedTwoFails/seed=7"}, 2), results(output), output)

	run("go test -run TestOddName")
	require.Contains(t, run("sh testdata/simtest/TestOddName/*/1"), "found again", "the command quotes the name")
}

func TestWhatFailsIsNamed(t *testing.T) {
	slow.Test(t, "it runs go test in another module")
	t.Parallel()
	run := project(t)
	run("go test -c -o project.test") // linked once
	for _, c := range []struct {
		test string
		want []string
		kept bool
	}{
		{"TestDoesNotCompile", []string{"broken/main.go:4:15: undefined: undefined", "FAIL"}, false},
		{"TestProgramPanics",
			[]string{"1s n1: panic: out of tea", "n1 exited unexpectedly at 1s: panic: out of tea", "--- FAIL"}, true},
		{"TestWaitsForEver",
			[]string{"timed out after waiting for 1h0m0s of simulated time: accept 10.0.0.1:80", "--- FAIL"}, true},
		{"TestWaitsInAnIdleWorld", []string{"the test timed out after waiting for 1h0m0s"}, true},
		{"TestRestartsAfterAPanic", []string{"n1 exited unexpectedly at 1s: panic: out of tea"}, true},
		{"TestPanics", []string{"panic: a mistake in the test", "FAIL"}, true},
		{"TestCatalog", []string{
			"--- FAIL: TestCatalog/calm/seed=1",
			"calm [node: node] seed 1: FAILED", "panic: out of tea", "next    muster explain ",
			"--- SKIP: TestCatalog/members-change", "node does not accept the flag --members-file",
		}, false}, // its seeds are saved by scenario
	} {
		t.Run(c.test, func(t *testing.T) {
			output := run("./project.test -test.v -test.timeout 10m -test.run '^" + c.test + "$' || echo FAIL")
			for _, want := range c.want {
				require.Contains(t, output, want)
			}
			commands := regexp.MustCompile(`muster explain |go test \S+ -run `).FindAllString(output, -1)
			require.LessOrEqual(t, len(commands), 1, output)
			require.Equal(t, c.kept, run("ls testdata/simtest/"+c.test+" | grep -v rerun") == "1\n", output)
		})
	}
}

// The result of a test depends on the programs that it boots, which go test cannot know by itself.
func TestResultsAreKeptUntilAProgramChanges(t *testing.T) {
	slow.Test(t, "it runs go test in another module")
	t.Parallel()
	run := project(t)
	const command = "go test -run TestProgramWaits"
	// go test keeps no result that depends on a file of the last two seconds, and its first run may write go.mod.
	require.Contains(t, run(command+" -count=1 ."), "ok")
	run("find . -type f -exec touch -t 202601010000 {} +")
	require.Contains(t, run(command+" ."), "ok")
	require.Contains(t, run(command+" ."), "(cached)")
	run("sed -i 's/out of tea/out of milk/' panics/main.go")
	output := run(command + " .")
	require.Contains(t, output, "ok")
	require.NotContains(t, output, "(cached)")
}

func TestSavedCaseFollowsAnEdit(t *testing.T) {
	slow.Test(t, "it runs go test in another module")
	t.Parallel()
	run := project(t)
	run("go test -c -o project.test")
	const command = "./project.test -test.v -test.run '^TestDeposits$'"
	require.Contains(t, run(command), "its faults and calls are saved in testdata/simtest/TestDeposits/1.json")

	run(`sed -i 's/^\tbefore := balance$/&\n\tprintln("read", before)\n\tprintln()\n\tprintln()/' bank/main.go`)
	output := run(command)
	require.Regexp(t, `main.go:1\d is now \S*main.go:2\d`, output)
	require.Contains(t, output, "bank: read 0")
	require.Contains(t, output, "compared with the saved failure, the run stayed the same: ")
	require.Contains(t, output, "1.json still fails")

	run(`sed -i 's/balance = before + 1/balance++/' bank/main.go`)
	output = run(command)
	require.Regexp(t, `compared with the saved failure, the run (stayed the same until|differs from its start)`, output)
	require.Contains(t, output, "--- PASS: TestDeposits/seed=1")
}
