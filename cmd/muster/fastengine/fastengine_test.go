package fastengine

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/sim/machine"
)

func TestVariableKeepsTheEngine(t *testing.T) {
	for _, value := range []string{"no-rebuild", "checked"} {
		t.Setenv(machine.EngineVariable, value)
		var log strings.Builder
		require.Empty(t, Build(t.Context(), &log))
		require.Empty(t, log.String())
	}
}
