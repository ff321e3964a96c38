package against

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/internal/runner/system/source"
	"muster/internal/search/explore"
	"muster/scenarios"
)

func TestDrawnCasesGetTheSettingsFile(t *testing.T) {
	path := filepath.Join(t.TempDir(), "etcd.yml")
	require.NoError(t, os.WriteFile(path, []byte("election-timeout: 4000\n"), 0o666))
	base, err := source.Spec{Registry: "etcd", Variant: source.Variant{Settings: path}}.Resolve()
	require.NoError(t, err)
	space, err := explore.SpaceOf(base.Description, base.Preempting, nil)
	require.NoError(t, err)
	calm, err := scenarios.Find("calm")
	require.NoError(t, err)
	configured, err := space.Configure(calm)
	require.NoError(t, err)
	require.Equal(t, map[string]string{"election-timeout": "4000"}, configured.Cluster.Settings)
	require.Equal(t, scenarios.ServerDefaults, configured.Cluster.Defaults)
}
