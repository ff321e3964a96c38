package known_test

import (
	"os"
	"path/filepath"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/require"

	"muster/registries/known"
)

func TestFindResolvesVersions(t *testing.T) {
	for text, want := range map[string]string{
		"etcd": "3.6.18", "etcd@3.6": "3.6.18", "etcd@v3.6": "3.6.18", "etcd@3.5.7": "3.5.7", "ETCD@v3.5.7": "3.5.7",
		"etcd@3.6.1": "3.6.1", "nats@2.12.3": "2.12.3", "nats@2.12.0-RC.1": "2.12.0-RC.1",
	} {
		_, version, err := known.Find(text)
		require.NoError(t, err, text)
		require.Equal(t, want, version, text)
	}
	for text, want := range map[string]string{
		"etcd@":           `unknown etcd version ""`,
		"etcd@3.5":        "or any full version (X.Y.Z) of go.etcd.io/etcd/server/v3",
		"etcd@4.0.0":      `unknown etcd version "4.0.0"`,
		"etcd@3.5.7/../x": "name the folder of a checkout",
		"etcd@3.4.30":     "choose 3.5.0 or later",
		"nats@2.10.22":    "too old for muster's clients; choose 2.11.0 or later",
		"consul@1.21.5":   `unknown consul version "1.21.5"; choose one of 1.12.9`,
		"zookeeper@3.8.1": `unknown zookeeper version "3.8.1"; choose one of`,
	} {
		_, _, err := known.Find(text)
		require.ErrorContains(t, err, want, text)
	}
}

func TestFindLocatesTheModuleInACheckout(t *testing.T) {
	root := t.TempDir()
	require.NoError(t, os.CopyFS(root, fstest.MapFS{
		"my etcd/go.mod":        {Data: []byte("module go.etcd.io/etcd/v3\n")},
		"my etcd/server/go.mod": {Data: []byte("module go.etcd.io/etcd/server/v3\r\n")},
		"nats/go.mod":           {Data: []byte("module github.com/nats-io/nats-server/v2\n")},
		"two/a/go.mod":          {Data: []byte("module github.com/hashicorp/consul\n")},
		"two/b/go.mod":          {Data: []byte("module github.com/hashicorp/consul\n")},
	}))
	t.Chdir(root)
	t.Setenv("HOME", root)
	for text, want := range map[string]string{
		"etcd@my etcd": "my etcd/server", "etcd@./my etcd/server/": "my etcd/server", "nats@~/nats": "nats",
		"consul@two/a": "two/a",
	} {
		_, version, err := known.Find(text)
		require.NoError(t, err, text)
		require.Equal(t, filepath.Join(root, want), version)
	}
	for text, want := range map[string]string{
		"etcd@nats":        "nats holds the module github.com/nats-io/nats-server/v2; name the folder of go.etcd.io",
		"./nats":           "as in etcd@./nats",
		"etcd@two":         "two has no go.mod",
		"consul@two":       "two has several copies",
		"nats@missing":     "or the folder of a checkout",
		"nats@nats/go.mod": "not a directory",
	} {
		_, _, err := known.Find(text)
		require.ErrorContains(t, err, want, text)
	}
}
