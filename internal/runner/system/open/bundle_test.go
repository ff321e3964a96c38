package open

import (
	"context"
	"encoding/json"
	"io"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/internal/runner/findings"
	"muster/internal/runner/simulated"
	"muster/internal/runner/system"
	"muster/internal/runner/system/source"
	"muster/registries/known"
	"muster/scenarios"
)

// Another computer gets the same programs from a bundle's JSON and its files. One small guest stands for each module.
func TestBundleRoundTrip(t *testing.T) {
	own, err := New(t.Context(), source.Spec{}, io.Discard)
	require.NoError(t, err)
	own.Spec = source.Spec{} // as unresolved as the others
	const pack = "../../../../cmd/muster/testdata/idle"
	small, err := buildGuest(t.Context(), system.Program{Package: pack}, io.Discard)
	require.NoError(t, err)
	node, err := withNodes(t.Context(), received(t, source.Spec{Node: pack, Next: pack}), own.Programs.Clone(),
		modules{node: small, next: small})
	require.NoError(t, err)
	withServer := func(spec source.Spec, server simulated.Server) *System {
		server.Program = small
		built, err := simulated.ServerPrograms(t.Context(), server, small)
		require.NoError(t, err)
		return Simulated(received(t, spec), built)
	}
	etcd, version, err := known.Find("etcd")
	require.NoError(t, err)
	raft, err := findings.Find("raft")
	require.NoError(t, err)

	for _, sent := range []*System{
		own, node,
		withServer(source.Spec{Registry: "etcd@" + version}, simulated.RegistryServer(etcd, version)),
		withServer(source.Spec{Finding: "raft", Release: "v1.6.0"}, raft.Server(raft.Release("v1.6.0"))),
		withServer(source.Spec{Finding: "raft", Preempting: scenarios.PreemptAll},
			raft.Preempting(scenarios.PreemptAll).Server(raft.Has)),
	} {
		bundle, files, err := sent.Bundle()
		require.NoError(t, err)
		require.Equal(t, sent == own, bundle == Bundle{})
		text, err := json.Marshal(bundle)
		require.NoError(t, err)
		var arrived Bundle
		require.NoError(t, json.Unmarshal(text, &arrived))
		from := func(_ context.Context, hash string) ([]byte, error) { return files[hash], nil }
		opened, err := arrived.Open(t.Context(), own, from, t.TempDir())
		require.NoError(t, err, "%s", text)
		require.Equal(t, sent.Spec, opened.Spec)
		want, err := sent.NewStage(simulated.Options{}).Finish(t.Context())
		require.NoError(t, err)
		got, err := opened.NewStage(simulated.Options{}).Finish(t.Context())
		require.NoError(t, err)
		require.Equal(t, want, got, "the guests, options and flags of a run")

		if sent != own {
			damaged := func(context.Context, string) ([]byte, error) { return []byte("damaged"), nil }
			_, err = arrived.Open(t.Context(), own, damaged, t.TempDir())
			require.Error(t, err)
		}
	}
	_, err = Bundle{Registry: "zookeeper"}.Open(t.Context(), own, nil, t.TempDir())
	require.EqualError(t, err, "this build of muster cannot simulate zookeeper")
	_, err = Bundle{Finding: "nats#1"}.Open(t.Context(), own, nil, t.TempDir())
	require.EqualError(t, err, "this build of muster cannot simulate the system: unknown bug or store nats#1")
}
