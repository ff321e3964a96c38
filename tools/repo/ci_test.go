package repo

import (
	"os/exec"
	"path"
	"strings"
	"testing"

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
