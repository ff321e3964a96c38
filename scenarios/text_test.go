package scenarios_test

import (
	"encoding/json"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/scenarios"
)

// What is written of a scenario is plain JSON, and is read as the same scenario.
func TestTextIsReadAgain(t *testing.T) {
	file := filepath.Join(t.TempDir(), "scenario.json")
	for _, scenario := range scenarios.Catalog() {
		scenario.Name += "-again"
		require.NoError(t, os.WriteFile(file, []byte(scenario.Text()), 0o666))
		require.True(t, json.Valid([]byte(scenario.Text())), scenario.Text())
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

// Older builds wrote a comma after each step and each field.
func TestAFileWithTrailingCommasIsRead(t *testing.T) {
	file := filepath.Join(t.TempDir(), "case-45c38a83-seed1.json")
	require.NoError(t, os.WriteFile(file, []byte(`{
  "name": "case-45c38a83",
  "plan": [
    {"at": "15s", "fault": {"kind": "kill", "on": ["n1"]}},
  ],
}
`), 0o666))
	read, err := scenarios.ReadFile(file)
	require.NoError(t, err)
	require.Equal(t, "case-45c38a83", read[0].Name)
}
