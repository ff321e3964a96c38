package scenarios

import (
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/internal/runner/live"
	"muster/model/run"
)

func TestPageIsCurrentAndHasAllFaults(t *testing.T) {
	var page strings.Builder
	require.NoError(t, WriteFaultPage(&page))
	written, err := os.ReadFile("../../../docs/reference/faults.md")
	require.NoError(t, err)
	require.Equal(t, page.String(), strings.ReplaceAll(string(written), "\r\n", "\n"),
		"regenerate it: go generate ./cmd/muster/scenarios")
	tables, rest, _ := strings.Cut(page.String(), liveHeading)
	skipped, _, _ := strings.Cut(rest, defectsHeading)
	for _, kind := range run.Kinds() {
		name := "`" + string(kind) + "`"
		require.Contains(t, tables, "\n| "+name, "a family is missing from the page")
		require.Equal(t, live.Cannot(kind) != "", strings.Contains(skipped, name), "whether live runs skip %s", kind)
	}
}
