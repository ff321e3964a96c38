package main

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// events returns what go test -json prints for a package with one test. A test without an ending is interrupted.
func events(name, testEnding, packageEnding string) string {
	text := fmt.Sprintf(`{"Action":"output","Package":"m/sim","Test":%q,"Output":"its log\n"}`+"\n", name)
	if testEnding != "" {
		text += fmt.Sprintf(`{"Action":%q,"Package":"m/sim","Test":%q}`+"\n", testEnding, name)
	}
	return text + `{"Action":"output","Package":"m/sim","Output":"its result\n"}` + "\n" +
		fmt.Sprintf(`{"Action":%q,"Package":"m/sim"}`+"\n", packageEnding)
}

func TestCheck(t *testing.T) {
	allowed := []entry{{"sim", "TestListed"}, {"sim", "TestSeeds/*"}, {"nodes", "TestElsewhere"}}
	for name, c := range map[string]struct{ events, printed, problem string }{
		"a pass":                  {events("TestA", "pass", "pass"), "its result\n", ""},
		"a listed skip":           {events("TestListed", "skip", "pass"), "its result\n", ""},
		"a listed subtest":        {events("TestSeeds/1", "skip", "pass"), "its result\n", ""},
		"its parent":              {events("TestSeeds", "skip", "pass"), "its result\n", "m/sim skipped TestSeeds"},
		"another skip":            {events("TestA", "skip", "pass"), "its result\n", "with a reason\nits log"},
		"another package's entry": {events("TestElsewhere", "skip", "pass"), "its result\n", "skipped TestElsewhere"},
		"a failure":               {events("TestA", "fail", "fail"), "its log\nits result\n", "m/sim failed"},
		"a timeout":               {events("TestA", "", "fail"), "its result\nits log\n", "m/sim failed"},
		"a compile error":         {`{"Action":"build-output","Output":"undefined"}`, "undefined", "no package passed"},
		"no events":               {"go test\n", "go test\n", "no package passed"},
	} {
		t.Run(name, func(t *testing.T) {
			var printed strings.Builder
			err := check(strings.NewReader(c.events), &printed, allowed)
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
	file := filepath.Join(t.TempDir(), "list")
	require.NoError(t, os.WriteFile(file, []byte("# a comment\n\nsim TestA\n"), 0o644))
	_, err := readList(file)
	require.ErrorContains(t, err, "list:3: must have a folder, a test and a reason")
}

func TestListedTestsExist(t *testing.T) {
	t.Chdir("../../..")
	entries, err := readList(".ci/skips")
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
