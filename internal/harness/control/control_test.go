package control

import (
	"testing"

	"github.com/stretchr/testify/require"

	"muster/internal/harness/system"
	"muster/internal/testing/slow"
)

// muster's own node has another hash when it is named by --node, but is no different program.
func TestMustersNodeIsNoControlForItself(t *testing.T) {
	slow.Test(t, "it builds the node as a user's program")
	spec, err := system.Spec{Node: "../../../cmd/registry"}.Resolve()
	require.NoError(t, err)
	named, err := system.Open(t.Context(), spec, t.Output())
	require.NoError(t, err)
	if c := Open(t.Context(), named, t.Output()); c != nil {
		require.True(t, c.IsLastCommit, "only edits of this checkout give it a control")
	}
}
