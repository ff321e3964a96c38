package faultpage

import (
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/model/run"
)

func TestPageIsCurrentAndHasAllFaults(t *testing.T) {
	var page strings.Builder
	require.NoError(t, Write(&page))
	written, err := os.ReadFile("../../../../docs/faults.md")
	require.NoError(t, err)
	require.Equal(t, page.String(), strings.ReplaceAll(string(written), "\r\n", "\n"),
		"regenerate it: go generate ./internal/command/scenarios/faultpage")
	for _, kind := range run.Kinds() {
		require.Contains(t, page.String(), "\n| `"+string(kind)+"`", "a family is missing from the page")
	}
}
