package scenarios_test

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/scenarios"
)

// What is written of a scenario is read as the same one.
func TestTextIsReadAgain(t *testing.T) {
	file := filepath.Join(t.TempDir(), "scenario.json")
	for _, scenario := range scenarios.Catalog() {
		scenario.Name += "-again"
		require.NoError(t, os.WriteFile(file, []byte(scenario.Text()), 0o666))
		read, err := scenarios.ReadFile(file)
		require.NoError(t, err, scenario.Text())
		read[0].File = ""
		want, err := scenario.JSON()
		require.NoError(t, err)
		got, err := read[0].JSON()
		require.NoError(t, err)
		require.JSONEq(t, string(want), string(got))
	}
}
