package target

import (
	"encoding/json"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/model"
)

func TestTheCleanUpRevertsOnlyWhatTheRunOwns(t *testing.T) {
	var w Writes
	for _, namespace := range []string{"muster-1-qa", "staging"} {
		line, err := json.Marshal(model.Record{
			Client: namespace, Op: 1, Node: "n1", Phase: model.Invoke, Call: model.CreateNamespace,
			Service: model.Service{Namespace: namespace, Group: model.DefaultGroup}.Scope(),
		})
		require.NoError(t, err)
		w.Add(string(line))
	}
	text, err := w.toRevert(ScopeOf("1"))
	require.ErrorIs(t, err, ErrNotOwned)
	require.ErrorContains(t, err, "staging")
	require.Contains(t, string(text), "muster-1-qa", "its creation may have taken effect")
	require.NotContains(t, string(text), "staging")
}
