package source

import (
	"os"
	"os/exec"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/model/run"
	"muster/scenarios"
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

func TestASystemFileNamesKnownFailures(t *testing.T) {
	t.Chdir(t.TempDir())
	require.NoError(t, os.Mkdir("test", 0o777))
	for name, text := range map[string]string{
		"test/system.yaml": "name: book\nserver: example.com/book@v1.0.0\nknown: known.yaml",
		"test/known.yaml": `- {name: slow, reason: of the file, kind: late, properties: [durable]}
- {name: lost, reason: of the file, kind: wrong, properties: [durable]}`,
		"known.yaml": "- {name: lost, reason: of the flag, kind: wrong, properties: [durable]}",
	} {
		require.NoError(t, os.WriteFile(name, []byte(text), 0o666))
	}
	for flag, want := range map[string][]string{
		"":           {"slow of the file", "lost of the file"},
		"known.yaml": {"lost of the flag", "slow of the file"},
	} {
		spec, err := Spec{System: "test/system.yaml", Known: run.Known{File: flag}}.Resolve()
		require.NoError(t, err)
		var got []string
		for _, f := range spec.Job("runs", scenarios.Catalog()[0], 1).Scenario.Known.Failures {
			got = append(got, f.Name+" "+f.Reason)
		}
		require.Equal(t, want, got)
	}
}
