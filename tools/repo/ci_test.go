package repo

import (
	"fmt"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// make test-slow runs the tests of this module, and make test-modules those in the top folder of each other module.
func TestEveryTestHasATarget(t *testing.T) {
	t.Chdir(root)
	const folder = "{{slice .Dir (len .Module.Dir)}}"
	packages, err := exec.Command("go", "list", "-e", "-find", "-f", folder, "./...").Output()
	require.NoError(t, err)
	modules, err := exec.Command("make", "-s", "list-modules").Output()
	require.NoError(t, err)
	isTested := map[string]bool{}
	for folder := range strings.FieldsSeq(string(packages) + string(modules)) {
		isTested[strings.TrimPrefix(folder, "/")] = true
	}

	// The tests under testdata are the input of other tests.
	files, err := exec.Command("git", "ls-files", "*_test.go", ":!*/testdata/*").Output()
	require.NoError(t, err)
	require.NotEmpty(t, files)
	for file := range strings.FieldsSeq(string(files)) {
		assert.True(t, isTested[path.Dir(file)], "no target runs %s", file)
	}
}

// outside returns the values of a key of .ci/outside.
func outside(t *testing.T, key string) []string {
	values, err := exec.Command(".ci/parts", key).Output()
	require.NoError(t, err)
	require.NotEmpty(t, values)
	return strings.Fields(string(values))
}

// A renamed test would run in the gate, and a moved path would no longer select its part.
func TestTheOutsideLaneNamesWhatExists(t *testing.T) {
	t.Chdir(root)
	declared, err := exec.Command("git", "grep", "-ho", `^func Test\w*(`, "--", "*_test.go", ":!examples").Output()
	require.NoError(t, err)
	for _, test := range outside(t, "tests") {
		assert.Equal(t, 1, strings.Count(string(declared), "func "+test+"("), "the tests with the name %s", test)
	}
	for _, path := range outside(t, "paths") {
		_, err := os.Stat(path)
		assert.NoError(t, err)
	}
}

func TestRecentCommitsAndRotationChooseTheParts(t *testing.T) {
	script := readText(t, filepath.Join(root, ".ci", "parts"))
	t.Chdir(t.TempDir())
	require.NoError(t, os.CopyFS(".ci", fstest.MapFS{
		"parts":   {Data: []byte(script), Mode: 0o755},
		"outside": {Data: []byte("# a paths b\na paths a\nb paths b1 b2\nc paths c\n")},
	}))
	// commit changes a file at an hour of one day, and returns the parts that are then due.
	commit := func(file string, hour int, base string) string {
		date := fmt.Sprintf("2027-01-01T%02d:00:00Z", hour)
		command := exec.Command("bash", "-ec", "git init -q; echo >>"+file+"; git add "+file+
			"; git -c user.name=a -c user.email=a@b commit -qm change; .ci/parts due | xargs")
		command.Env = append(os.Environ(), "GIT_COMMITTER_DATE="+date, "MUSTER_BASE="+base)
		due, err := command.Output()
		require.NoError(t, err)
		return strings.TrimSpace(string(due))
	}
	require.Equal(t, "a b c", commit("other", 0, ""), "there is no base")
	require.Equal(t, "c", commit("other", 5, ""))
	require.Equal(t, "a", commit("other", 5, ""))
	require.Equal(t, "b", commit("other", 5, ""))
	require.Equal(t, "b c", commit("b2", 6, ""))
	require.Equal(t, "b a", commit("other", 9, ""))
	require.Equal(t, "b", commit("other", 11, ""), "it is b's turn")
	require.Equal(t, "c", commit("other", 11, ""), "the change of b is no longer recent")
	require.Equal(t, "b c", commit("other", 11, "HEAD~5"))
}
