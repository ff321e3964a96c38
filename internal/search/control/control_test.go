package control

import (
	"testing"

	"github.com/stretchr/testify/require"

	"muster/internal/runner/simulated"
	"muster/internal/runner/system"
	"muster/internal/runner/system/open"
	"muster/internal/runner/system/source"
	"muster/model/testing/slow"
	"muster/sim/guest"
)

// muster's own node has another hash when it is named by --node, and other files with --tags.
// It is still the same code.
func TestMustersNodeIsNoControlForItself(t *testing.T) {
	slow.Test(t, "it builds the node as a user's program")
	spec, err := source.Spec{Node: "../../../cmd/registry", Tags: []string{"no_antithesis_sdk"}}.Resolve()
	require.NoError(t, err)
	named, err := open.Build(t.Context(), spec, t.Output())
	require.NoError(t, err)
	c, err := Open(t.Context(), named, t.Output())
	require.NoError(t, err)
	require.True(t, c == nil || c.IsLastCommit && named.Edited(t.Context()), "only edits give it a control")
}

// The clients contain a system file's adapter.
func TestOtherClientsMakeAnotherProgram(t *testing.T) {
	build := func(pack string) guest.Program {
		built, err := guest.Build(t.Context(), guest.Options{Package: pack, Cache: "../../../build/guests"})
		require.NoError(t, err)
		return built
	}
	one, another := build("../../../cmd/muster/testdata/panics"), build("../../../cmd/muster/testdata/idle")
	with := func(clients guest.Program) *open.System {
		programs, err := simulated.ServerPrograms(t.Context(), simulated.Server{Program: one}, clients)
		require.NoError(t, err)
		return open.Simulated(source.Resolved{Description: system.OwnNode()}, programs)
	}
	s, same, other := with(one), with(one), with(another)
	require.True(t, SameProgram(t.Context(), s, same))
	require.False(t, SameProgram(t.Context(), s, other))
}
