package systemfile

import (
	"testing"

	"github.com/stretchr/testify/require"

	"muster/registries"
)

func TestAFileNamesTriggers(t *testing.T) {
	plain, err := read(t, valid, false)
	require.NoError(t, err)
	require.Empty(t, plain.Facts().Triggers)

	f, err := read(t, valid+"avoid: {overlapping-restarts: split}", false)
	require.NoError(t, err)
	want := registries.Trigger{Bug: "split", Condition: registries.OverlappingRestarts}
	require.Equal(t, []registries.Trigger{want}, f.Facts().Triggers)
	require.NotEqual(t, plain.SearchHash(), f.SearchHash(), "a stored corpus has cases with the trigger")
}
