package system

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestBase(t *testing.T) {
	top := t.TempDir()
	for _, file := range []string{"new/go.mod", "new/cmd/n/main.go", "old/go.mod", "old/cmd/n/main.go", "old.wasm"} {
		require.NoError(t, os.MkdirAll(filepath.Dir(filepath.Join(top, file)), 0o777))
		require.NoError(t, os.WriteFile(filepath.Join(top, file), nil, 0o666))
	}
	node := Spec{Node: top + "/new/cmd/n", Variant: Variant{Defects: []string{"distro/skipSync"}}}
	etcd := Spec{Registry: "etcd@3.6.16"}
	for _, c := range []struct {
		spec                 Spec
		against, want, fails string
	}{
		{spec: node, against: top + "/old", want: top + "/old/cmd/n"},
		{spec: node, against: top + "/old/cmd/n", want: top + "/old/cmd/n"},
		{spec: node, against: top + "/old.wasm", want: top + "/old.wasm"},
		{spec: node, against: "example.com/n@v1.0.0", want: "example.com/n@v1.0.0"},
		{spec: Spec{Node: "example.com/n@v1.1.0"}, against: "v1.0.0", want: "example.com/n@v1.0.0"},
		{spec: etcd, against: "3.5.30", want: "etcd@3.5.30"},
		{spec: etcd, against: "etcd@v3.5.30", want: "etcd@3.5.30"},
		{spec: etcd, against: "consul", fails: "must be a version of etcd"},
		{spec: node, against: "./nowhere", fails: "no such file"},
		{spec: node, against: "main", fails: "cannot read the git repository"},
		{spec: node, against: "", fails: "must name a git revision"},
		{spec: Spec{Finding: "raft"}, against: "main", fails: "--hunt"},
	} {
		base, err := c.spec.Base(t.Context(), c.against)
		if c.fails != "" {
			require.ErrorContains(t, err, c.fails)
			continue
		}
		require.NoError(t, err)
		require.Equal(t, c.want, base.Spec.Node+base.Spec.Registry)
		require.Empty(t, base.Spec.Defects)
	}
}
