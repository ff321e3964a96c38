package find

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/findings"
	"muster/internal/command/find/discovery"
)

func TestManualListsEveryBug(t *testing.T) {
	var want, got strings.Builder
	for _, bug := range findings.All() {
		fmt.Fprintln(&want, cellsOf(bug))
	}
	for _, bug := range discovery.All() {
		fmt.Fprintln(&want, cellsOfClient(bug))
	}
	manual, err := os.ReadFile("../../../docs/findings.md")
	require.NoError(t, err)
	for line := range strings.Lines(string(manual)) {
		if strings.HasPrefix(line, "| [") {
			got.WriteString(line)
		}
	}
	require.Equal(t, want.String(), got.String())
}
