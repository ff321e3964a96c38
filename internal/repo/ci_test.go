package repo

import (
	"os/exec"
	"path"
	"runtime"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"muster/internal/testing/slow"
)

// TestCIRunsEveryTest checks that each folder with tests belongs to one part of .ci/run. Within a folder,
// internal/tools/expect fails CI if a test is skipped and not listed.
func TestCIRunsEveryTest(t *testing.T) {
	t.Chdir(root)
	slow.Test(t, "it lists all packages many times")
	if runtime.GOOS != "linux" {
		t.Skip("SKIPPED: run this on Linux, as CI does")
	}
	listed, err := exec.Command("bash", ".ci/run", "--list").Output()
	require.NoError(t, err)
	partsOf := map[string][]string{}
	for line := range strings.Lines(string(listed)) {
		words := strings.Fields(line)
		for _, folder := range words[1:] {
			partsOf[path.Clean(folder)] = append(partsOf[path.Clean(folder)], words[0])
		}
	}

	// The tests under testdata are the input of other tests.
	files, err := exec.Command("git", "ls-files", "*_test.go", ":!*/testdata/*").Output()
	require.NoError(t, err)
	require.NotEmpty(t, files)
	for file := range strings.FieldsSeq(string(files)) {
		assert.Len(t, partsOf[path.Dir(file)], 1, "the parts of .ci/run that run %s", file)
	}
}
