package main

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// oneTest returns what go test -json prints for a package with one test. A test without an ending is interrupted.
func oneTest(name, testEnding, packageEnding string) string {
	text := fmt.Sprintf(`{"Action":"output","Package":"m/sim","Test":%q,"Output":"its log\n"}`+"\n", name)
	if testEnding != "" {
		text += fmt.Sprintf(`{"Action":%q,"Package":"m/sim","Test":%q}`+"\n", testEnding, name)
	}
	return text + `{"Action":"output","Package":"m/sim","Output":"its result\n"}` + "\n" +
		fmt.Sprintf(`{"Action":%q,"Package":"m/sim"}`+"\n", packageEnding)
}

func TestCheckSkips(t *testing.T) {
	const list = "sim TestListed a reason\nsim TestSeeds/* a reason\nnodes TestElsewhere a reason\n"
	for name, c := range map[string]struct{ events, printed, problem string }{
		"a pass":                  {oneTest("TestA", "pass", "pass"), "its result\n", ""},
		"a listed skip":           {oneTest("TestListed", "skip", "pass"), "its result\n", ""},
		"a listed subtest":        {oneTest("TestSeeds/1", "skip", "pass"), "its result\n", ""},
		"its parent":              {oneTest("TestSeeds", "skip", "pass"), "its result\n", "m/sim skipped TestSeeds"},
		"another skip":            {oneTest("TestA", "skip", "pass"), "its result\n", "with a reason\nits log"},
		"another package's entry": {oneTest("TestElsewhere", "skip", "pass"), "its result\n", "skipped TestElsewhere"},
		"a failure":               {oneTest("TestA", "fail", "fail"), "its log\nits result\n", "m/sim failed"},
		"a timeout":               {oneTest("TestA", "", "fail"), "its result\nits log\n", "m/sim failed"},
		"a compile error":         {`{"Action":"build-output","Output":"undefined"}`, "undefined", "no package passed"},
		"a campaign": {
			`{"Action":"attr","Package":"m/sim","Test":"TestA","Key":"campaign","Value":"skipped"}` + "\n" +
				oneTest("TestA", "skip", "pass"),
			"its result\ntests left to make campaigns: 1\n", "",
		},
		"a long test": {
			`{"Action":"pass","Package":"m/sim","Test":"TestA","Elapsed":25}` + "\n" + oneTest("TestB", "pass", "pass"),
			"its result\n    25 s  m/sim TestA\n", "",
		},
		"no events": {"go test\n", "go test\n", "no package passed"},
	} {
		t.Run(name, func(t *testing.T) {
			var printed strings.Builder
			err := checkSkips(list, strings.NewReader(c.events), &printed)
			require.Equal(t, c.printed, printed.String())
			if c.problem == "" {
				require.NoError(t, err)
			} else {
				require.ErrorContains(t, err, c.problem)
			}
		})
	}
}

func TestAnEntryNeedsAReason(t *testing.T) {
	_, err := parseSkips("# a comment\n\nsim TestA\n")
	require.ErrorContains(t, err, "line 3: must have a folder, a test and a reason")
}

func TestListedTestsExist(t *testing.T) {
	t.Chdir("../..")
	list, err := os.ReadFile(".ci/skips")
	require.NoError(t, err)
	entries, err := parseSkips(string(list))
	require.NoError(t, err)
	require.NotEmpty(t, entries)
	for _, e := range entries {
		files, err := filepath.Glob(filepath.Join(e.folder, "*_test.go"))
		require.NoError(t, err)
		var sources strings.Builder
		for _, file := range files {
			source, err := os.ReadFile(file)
			require.NoError(t, err)
			sources.Write(source)
		}
		name, _, _ := strings.Cut(e.test, "/")
		if !strings.Contains(sources.String(), "\nfunc "+name+"(t *testing.T)") {
			t.Errorf(".ci/skips names %s, which %s does not have", name, e.folder)
		}
	}
}
