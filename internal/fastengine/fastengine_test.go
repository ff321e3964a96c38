package fastengine

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestVariableKeepsTheEngine(t *testing.T) {
	t.Setenv(variable, "own")
	var log strings.Builder
	require.Empty(t, Build(t.Context(), &log))
	require.Empty(t, log.String())
}
