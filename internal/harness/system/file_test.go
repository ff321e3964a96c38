package system

import (
	"os"
	"os/exec"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestOtherVersionsOfASystemFile(t *testing.T) {
	t.Chdir(t.TempDir())
	t.Setenv("XDG_CACHE_HOME", t.TempDir())
	write := func(name, server string) {
		require.NoError(t, os.WriteFile(name, []byte("name: book\nserver: "+server), 0o666))
	}
	write("released.yaml", "example.com/book@v1.0.0")
	said, err := exec.CommandContext(t.Context(), "sh", "-c", "mkdir server && touch server/main.go && git init -q && "+
		"git add . && git -c user.name=test -c user.email=test@example.com commit -qm first").CombinedOutput()
	require.NoError(t, err, "%s", said)
	write("released.yaml", "example.com/book@v1.2.0")
	write("new.yaml", "./server")
	for _, c := range []struct{ file, against, server string }{
		{"released.yaml", "HEAD", "^example.com/book@v1.0.0$"},
		{"released.yaml", "1.1.0", "^example.com/book@v1.1.0$"},
		{"released.yaml", "example.com/fork@v1.1.0", "^example.com/fork@v1.1.0$"},
		{"released.yaml", "./server", "/server$"},
		{"new.yaml", "released.yaml", "^example.com/book@v1.2.0$"},
		{"new.yaml", "HEAD", "/revisions/.*/server$"},
	} {
		spec, err := Spec{System: c.file}.Resolve()
		require.NoError(t, err)
		base, err := spec.Base(t.Context(), c.against)
		require.NoError(t, err, c)
		require.Regexp(t, c.server, base.Spec.File().Server, c)
	}
}

func TestNextVersionOfARegistry(t *testing.T) {
	spec, err := Spec{Registry: "etcd@3.5.7", Next: "v3.6.1"}.Resolve()
	require.NoError(t, err)
	require.Equal(t, []string{"--registry", "etcd@3.5.7", "--node-next", "etcd@3.6.1"}, spec.Flags())
	_, err = Spec{Registry: "etcd", Next: "nats"}.Resolve()
	require.ErrorContains(t, err, "--node-next: must be a version of etcd")
}
