package main

import (
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"muster/checker/exit"
	"muster/model/gocommand"
	"muster/model/testing/slow"
	"muster/sim/machine"
)

// buildsTests is why the tests of muster test are slow, unless the command line is refused.
const buildsTests = "it builds Go tests for simulated machines"

// inShop runs a command line in a module that does not depend on muster. It returns the standard output and exit code.
func inShop(t *testing.T, line string) (string, int) {
	t.Helper()
	return inFolder(t, "testdata/shop", line)
}

// inFolder runs a command line. It returns the standard output and exit code.
func inFolder(t *testing.T, dir, line string) (string, int) {
	t.Helper()
	command := shell(t, dir, line)
	command.Stderr = t.Output()
	output, _ := command.Output()
	return string(output), command.ProcessState.ExitCode()
}

func shell(t *testing.T, dir, line string) *exec.Cmd {
	command := exec.CommandContext(t.Context(), "sh", "-c", line)
	command.Dir = dir
	command.Env = append(os.Environ(), gocommand.NoFlags, machine.EngineVariable+"=no-rebuild")
	return command
}

// testResult is what -json says of a test. attributes holds the first value of each.
type testResult struct {
	action, output string
	attributes     map[string]string
}

func resultsOf(t *testing.T, line string) map[string]*testResult {
	t.Helper()
	output, _ := inShop(t, line)
	results := map[string]*testResult{}
	for line := range strings.Lines(output) {
		var e struct{ Action, Test, Output, Key, Value string }
		require.NoError(t, json.Unmarshal([]byte(line), &e))
		if results[e.Test] == nil {
			results[e.Test] = &testResult{attributes: map[string]string{}}
		}
		r := results[e.Test]
		if r.action, r.output = e.Action, r.output+e.Output; r.attributes[e.Key] == "" {
			r.attributes[e.Key] = e.Value
		}
	}
	return results
}

func TestTestPrintsWhatGoTestPrints(t *testing.T) {
	slow.Test(t, buildsTests)
	t.Parallel()
	varying := regexp.MustCompile(`"Time":"[^"]*",|,"Elapsed":[\d.]+|,"OutputType":"[^"]*"|\d+\.\d+s|` +
		`(?m)^.*(muster[:. ]|=== ATTR|"attr"|exit status).*\n`)
	for _, arguments := range []string{
		"./plain ./notests",
		"-v ./plain -run ^Test",
		"-json -short ./plain -run ^Test -args -word=given",
		"./plain -test.v -run Example -skip=wrong",
		"-v -tags extra -run Tagged ./plain",
		"-run 'Wrong/^passes$/^$' ./plain",
		"-run Nothing ./plain",
		"-list Example ./plain",
		"-cover -run ExampleSign$ ./plain",
		"-tags broken ./plain",
		"./missing",
	} {
		t.Run(arguments, func(t *testing.T) {
			want, wantCode := inShop(t, "go test -vet=off -count=1 "+arguments)
			got, code := inShop(t, "muster test -vet=off -count=1 "+arguments)
			assert.Equal(t, varying.ReplaceAllString(want, ""), varying.ReplaceAllString(got, ""))
			if strings.Contains(want, "[no tests to run]") {
				wantCode = exit.Failed
			}
			assert.Equal(t, wantCode, code)
		})
	}
}

func TestTestWritesACoverProfile(t *testing.T) {
	slow.Test(t, buildsTests)
	t.Parallel()
	file := filepath.Join(t.TempDir(), "cover.out")
	_, code := inShop(t, "muster test ./plain -run ExampleSign$ -coverprofile "+file)
	require.Zero(t, code)
	table, _ := inShop(t, "go tool cover -func "+file)
	assert.Regexp(t, `^example.com/shop/plain/plain.go:7:\s+Sign\s+66.7%\ntotal:`, table)
}

// diagnosis is the expected result of a test. output is a regular expression.
type diagnosis struct{ test, action, cause, output string }

// checkDiagnoses also runs the command that repeats each failure.
func checkDiagnoses(t *testing.T, line string, rows []diagnosis) {
	t.Helper()
	results := resultsOf(t, line)
	for _, row := range rows {
		t.Run(row.test, func(t *testing.T) {
			got := results[row.test]
			require.NotNil(t, got)
			assert.Equal(t, row.action, got.action)
			assert.Equal(t, row.cause, got.attributes["muster.cause"])
			assert.Regexp(t, "(?s)"+row.output, got.output)
			if row.action == "fail" && row.test != "" {
				own, _, _ := strings.Cut(got.output, "    muster: ")
				again := resultsOf(t, got.attributes["muster.repeat"]+" -json")[row.test]
				seeds := "1 of 1 seed"
				if row.test == "TestFailsInTwoWays" { // one seed would not tell it from a test that needs a tool
					seeds = "32 of 32 seeds"
				}
				assert.Contains(t, again.output, own+"    muster: fails with "+seeds)
			}
		})
	}
}

func TestTestGoesOnAfterAFailure(t *testing.T) {
	slow.Test(t, buildsTests)
	t.Parallel()
	checkDiagnoses(t, "muster test -json --seeds 32 -timeout 1h ./deadly", []diagnosis{
		{"TestWaitsForItsTurn", "pass", "", ""},
		{"TestPanics", "fail", "always", "panic: boom.*32 of 32 seeds"},
		{"TestPanicsElsewhere", "fail", "always", "panic: bang"},
		{"TestExits", "fail", "always", "exit status 1"},
		{"TestHangs", "fail", "always", `timed out after 1h.*\[chan receive, 60 minutes\]:\n\S+TestHangs`},
		{"TestStartsATool", "skip", "unsupported", "starting another program"},
		{"TestStartsItself", "skip", "unsupported", "starting another program"},
		{"TestListensOnIPv6", "skip", "unsupported", "IPv6"},
		{"TestCallsOut", "skip", "unsupported", "another computer"},
		{"TestIsRefused", "fail", "always", "refused"},
		{"TestFailsBeforeItsTool", "fail", "always", "wrong"},
		{"TestFailsBesideItsTool", "fail", "always", ""},
		{"TestCleansUpWithATool", "fail", "always", ""},
		{"TestFailsInTwoWays", "fail", "always", ""},
		{"TestRunsBesideAPanic", "pass", "", ""},
		{"TestPanicsInParallel", "fail", "always", "panic: bang"},
		{"TestHangsInParallel", "fail", "always", "timed out after 1h"},
		{"TestTossesACoin", "fail", "seed", "tails"},
	})
}

func TestTestFindsTheLineOfAFlake(t *testing.T) {
	slow.Test(t, buildsTests)
	t.Parallel()
	checkDiagnoses(t, "muster test -json --preempt --max-delay 50ms --runs 200 ./flaky", []diagnosis{
		{"TestRace", "fail", "race", "stock.go:11: delayed \\S+ before `Int32.Add\\(\\)`[^\n]*\n +rate: 10 of 10.*#3="},
		{"TestSleeps", "fail", "timing", `takes ([789][.\d]*|10)ms.*stock_test.go:27: delayed`},
		{"TestLosesAWakeUp", "fail", "race", `stock_test.go:42: delayed.*repeat: .*\[chan receive, 10 minutes\]`},
		{"TestSound", "pass", "", ""},
		{"TestAfterSound", "pass", "", ""},
		{"TestBubble", "pass", "", ""},
		{"TestRaceInABubble", "fail", "race", "stock.go:11: delayed"},
		{"TestSlowPath", "pass", "", ""},
		{"", "fail", "", "TestAfterSound gets no delays"},
	})
}

func TestTestEndsEachTestOnceInJSON(t *testing.T) {
	slow.Test(t, buildsTests)
	t.Parallel()
	output, _ := inShop(t, "muster test -json --preempt --runs 200 ./twice")
	require.GreaterOrEqual(t, strings.Count(output, `"Key":"muster.repeat"`), 2, output)
	actions := map[string]string{}
	for line := range strings.Lines(output) {
		var e struct{ Action, Test string }
		require.NoError(t, json.Unmarshal([]byte(line), &e))
		if e.Action != "output" && e.Action != "attr" {
			actions[e.Test] = strings.TrimSpace(actions[e.Test] + " " + e.Action)
		}
	}
	assert.Equal(t, map[string]string{
		"": "start fail", "TestTwice": "run fail",
		"TestTwice/first": "run fail", "TestTwice/second": "run fail", "TestTwice/sound": "run pass",
	}, actions)
}

func TestTestOutcomes(t *testing.T) {
	t.Parallel()
	for _, row := range []struct {
		arguments string
		code      int
		output    string
	}{
		{"./flaky", 0, "8 tests with 4 seeds\n"},
		{"./flaky --preempt --max-delay 500us -run Sleeps", 0, "51 runs with delays"},
		{"./flaky --preempt -run Sleeps", 0, "51 runs with delays of up to 500µs"},
		{"./crowd", 1, `timed out.*repeat: [^\n]*\n([^\n]*\n){10,20} +muster: with -v.* 5\d other goroutines\nFAIL`},
		{"./crowd -v", 1, `timed out.*repeat: .*(crowd.wait\(.*){80}`},
		{"./crowd -json", 1, `timed out.*repeat: .*(crowd.wait\(.*){80}`},
		{"./flaky --preempt --for 1h -failfast -j1", 1, "1 test with .*1 has a race\n"},
		{"./flaky --delay stock.go:1#1=1ms", 2, "no run reached --delay stock.go:1#1=1ms"},
		{"./flaky -run Sleeps --delay stock_test.go:27#1=1s", 0, "1 test with 4 seeds\n"}, // the go statement
		{"./flaky -run Sleeps --delay stock_test.go:27#2=1s", 1, "; 1 fails with --delay\n"},
		{"./deadly -run StartsATool", 2, "--- SKIP: TestStartsATool.*another program\nok"},
		{"./deadly -failfast -run 'StartsItself|Refused'", 1, "Refused.* 2 tests"},
		{"./deadly -failfast -run 'Refused|Before'", 1, "Refused.* 1 test "},
		{"./deadly --env MAIN=needs", 2, `\[not available on simulated machines: starting another program\]`},
		{"./deadly --env MAIN=fails -run Turn", 1, "exit status 3.*repeat: .* --env MAIN=hidden:"},
		{"./deadly --env MAIN=fails -run StartsATool", 1, "exit status 3"},
		{"./deadly --env MAIN=hangs -run Turn", 1, `still running after 11m0s.*deadly.TestMain`},
		{"./deadly -args -unknown", 1, "flag provided but not defined: -unknown"},
		{"-race ./flaky", 2, "no race detector"},
		{"-shrot", 2, "--short"},
		{"-overlay x.json", 2, "does not support --overlay"},
		{"-C missing", 2, "-C must be a folder"},
		{"-mod=all", 2, "must be mod, readonly or vendor"},
		{"-covermode=all", 2, "must be set, count or atomic"},
		{`-ldflags "-X 'a"`, 2, "-ldflags: the quote"},
		{"./deadly -ginkgo.skip=x", 1, "flag provided but not defined: -ginkgo.skip"},
		{"-run '('", 2, "-run: .*missing closing"},
		{"-shuffle yes", 2, "must be off, on or a number"},
		{"-timeout -1s", 2, "must not be negative"},
		{"--for 1s", 2, "no effect without --preempt"},
		{"--preempt --max-delay 0", 2, "from 1us to 1m"},
		{"--delay stock.go:11", 2, "FILE:LINE#VISIT=LENGTH"},
		{"--env HOME", 2, "NAME=VALUE"},
		{"flaky/stock_test.go", 2, "name its package"},
	} {
		t.Run(row.arguments, func(t *testing.T) {
			if row.code != exit.Failed || strings.HasPrefix(row.arguments, "./") {
				slow.Test(t, buildsTests)
			}
			output, code := inShop(t, "muster test "+row.arguments+" 2>&1")
			assert.Regexp(t, "(?s)"+row.output, output)
			assert.Equal(t, row.code, code)
		})
	}
}

func TestTestChecksGOFLAGS(t *testing.T) {
	t.Parallel()
	for _, row := range []struct {
		flags  string
		code   int
		output string
	}{
		{"-race", 0, `ignoring -race in GOFLAGS: .*ok .* \[left out: -race\]`},
		{"-seed=7", 2, "GOFLAGS: unknown flag -seed"},
		{"-count=x", 2, "in GOFLAGS: .*whole number"},
		{"-run", 2, "-run needs a value"},
	} {
		t.Run(row.flags, func(t *testing.T) {
			if row.code != exit.Failed {
				slow.Test(t, buildsTests)
			}
			output, code := inShop(t, `GOFLAGS="$GOFLAGS `+row.flags+`" muster test ./flaky 2>&1`)
			assert.Regexp(t, "(?s)"+row.output, output)
			assert.Equal(t, row.code, code)
		})
	}
}
