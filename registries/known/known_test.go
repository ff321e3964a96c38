package known_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"muster/registries/known"
)

func TestFindResolvesVersions(t *testing.T) {
	for text, want := range map[string]string{
		"etcd": "3.6.16", "etcd@3.6": "3.6.16", "etcd@v3.6": "3.6.16", "etcd@3.5.7": "3.5.7", "ETCD@v3.5.7": "3.5.7",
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
		"etcd@3.5.7/../x": "unknown etcd version",
		"etcd@3.4.30":     "choose 3.5.0 or later",
		"nats@2.10.22":    "too old for muster's clients; choose 2.11.0 or later",
		"consul@1.21.5":   `unknown consul version "1.21.5"; choose one of 1.12.9`,
		"zookeeper@3.8.1": `unknown zookeeper version "3.8.1"; choose one of`,
	} {
		_, _, err := known.Find(text)
		require.ErrorContains(t, err, want, text)
	}
}
