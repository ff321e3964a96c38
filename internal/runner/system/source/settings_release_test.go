package source

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"muster/registries/known"
)

func TestTheRemedyNamesOnlyAFlagThatWorks(t *testing.T) {
	for _, c := range []struct{ registry, release, want string }{
		{"etcd", "3.5.15", "; to run 3.5.15, use --registry etcd@3.5.15"},
		{"etcd", "3.5", "; to run 3.5, name its patch, as in --registry etcd@3.5.N"},
		{"etcd", "3.3.10", ", and has no flag for that release"},
		{"nats", "2.12.3", "; to run 2.12.3, use --registry nats@2.12.3"},
		{"consul", "1.20.1", ", and has no flag for that release"},
		{"consul", "", ""},
	} {
		registry, _, err := known.Find(c.registry)
		require.NoError(t, err)
		assert.Equal(t, c.want, remedy(registry.Facts(), c.release), c.registry)
	}
}
