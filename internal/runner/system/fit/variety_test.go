package fit

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"muster/internal/runner/system"
	"muster/model"
	"muster/registries"
	"muster/registries/etcd"
	"muster/scenarios"
)

func TestAVarietyKeepsWhatARegistryDeclares(t *testing.T) {
	all := model.Variety{
		Providers: 4, Consumers: 3, Watchers: true, Rivals: 2, Sparse: true, Ballast: true, Roaming: true,
		Lapses: true, Operators: 2, Scopes: true, Patches: true,
	}
	for name, test := range map[string]struct {
		design registries.Promises
		want   model.Variety
	}{
		"all basic calls": {registries.Promises{Persistent: true}, model.Variety{
			Basic: true, Providers: 4, Consumers: 3, Watchers: true, Rivals: 2, Sparse: true, Ballast: true,
			Roaming: true, Lapses: true,
		}},
		"the least": {registries.Promises{NoWatch: true, Bound: true, Preserves: true}, model.Variety{
			Basic: true, EphemeralOnly: true, Providers: 4, Ballast: true,
		}},
	} {
		assert.Equal(t, test.want, fitVariety(all, test.design), name)
	}
}

func TestTheCatalogUsesARegistrysOwnSnapshots(t *testing.T) {
	fitted := 0
	for _, scenario := range scenarios.Catalog() {
		arguments := scenario.Cluster.Arguments
		got, err := ToContract(system.Registry(etcd.Registry{}, ""), scenario)
		if err != nil || len(arguments) == 0 {
			continue
		}
		fitted++
		assert.Equal(t, "--snapshot-every", arguments[0], scenario.Name)
		assert.Empty(t, got.Cluster.Arguments, scenario.Name)
		assert.Equal(t, map[string]string{
			"snapshot-count": "8", "snapshot-catchup-entries": "1", "auto-compaction-retention": "2s",
		}, got.Cluster.Settings, scenario.Name)
	}
	require.NotZero(t, fitted)
}
