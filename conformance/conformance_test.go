package conformance_test

import (
	"bytes"
	"context"
	"encoding/json"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"muster/conformance"
	"muster/model/testing/slow"
	"muster/nodes/golden"
	"muster/nodes/golden/goldentest"
	"muster/scenarios"
)

var (
	nativeFlag = flag.Bool("native", false,
		"play the recordings against nodes that are processes, too, and compare case by case")
	onlyFlag = flag.String("only", "", "replay only the cases whose name (file/case) contains this `text`")
	seedFlag = flag.Uint64("seed", 1, "the seed of simulated worlds")
)

var buildGuests = sync.OnceValues(func() (*conformance.Programs, error) {
	root, err := scenarios.ModuleRoot(".")
	if err != nil {
		return nil, err
	}
	return conformance.Build(context.Background(), root)
})

// guests returns the programs for simulated machines, which are built once for all tests.
func guests(t *testing.T) *conformance.Programs {
	programs, err := buildGuests()
	require.NoError(t, err)
	return programs
}

var profiles = []string{"nacos2", "nacos1", "auth"}

// simulated holds the results of all replays on simulated machines.
var simulated = struct {
	sync.Mutex
	by map[string]golden.Result
}{by: map[string]golden.Result{}}

// TestSimulated replays every recording against three nodes on simulated machines.
func TestSimulated(t *testing.T) {
	programs := guests(t)
	for _, profile := range profiles {
		cluster, err := programs.Boot(profile, *seedFlag)
		require.NoError(t, err)
		t.Cleanup(cluster.Close)
		for _, file := range golden.Files(profile) {
			t.Run(file, func(t *testing.T) {
				t.Parallel()
				begun := time.Now()
				played, err := cluster.Play(t.Context(), file, *onlyFlag, *seedFlag)
				require.NoError(t, err)
				goldentest.Demand(t, played.Results, golden.Intended())
				t.Logf("%v of simulated time in %v", played.Lasted.Round(time.Second),
					time.Since(begun).Round(time.Millisecond))
				simulated.Lock()
				defer simulated.Unlock()
				for _, r := range played.Results {
					simulated.by[r.Name()] = r
				}
			})
		}
	}
}

// TestSameSeedSameReplay replays one file twice. The same seed gives a bit-identical replay, and another seed gives the
// same results.
func TestSameSeedSameReplay(t *testing.T) {
	programs := guests(t)
	cluster, err := programs.Boot("nacos2", *seedFlag)
	require.NoError(t, err)
	defer cluster.Close()
	first, err := cluster.Play(t.Context(), "v2-core", "", 7)
	require.NoError(t, err)
	again, err := cluster.Play(t.Context(), "v2-core", "", 7)
	require.NoError(t, err)
	require.Equal(t, first, again)
	other, err := cluster.Play(t.Context(), "v2-core", "", 8)
	require.NoError(t, err)
	require.NotEqual(t, first.Hash, other.Hash)
	require.Equal(t, golden.MatrixOf(first.Results), golden.MatrixOf(other.Results))
	_, err = cluster.Play(t.Context(), "v9", "", 7)
	require.ErrorContains(t, err, `unknown recording "v9"`)
}

// Cases run side by side, and -only selects any of them. So none may read what another has written. Only the cases with
// accounts name a fixed service, because their permissions do.
func TestCasesWithAccountsPassAlone(t *testing.T) {
	slow.Test(t, "it forks a cluster for each case")
	cluster, err := guests(t).Boot("auth", *seedFlag)
	require.NoError(t, err)
	defer cluster.Close()
	cases, err := golden.Read("auth-http")
	require.NoError(t, err)
	onOrders := func(step json.RawMessage) bool {
		return bytes.Contains(step, []byte("orders")) && bytes.Contains(step, []byte(`"status": 200`))
	}
	cases = slices.DeleteFunc(cases, func(c golden.Case) bool { return !slices.ContainsFunc(c.Steps, onOrders) })
	require.NotEmpty(t, cases)
	for _, c := range cases {
		played, err := cluster.Play(t.Context(), "auth-http", c.ID, *seedFlag)
		require.NoError(t, err)
		require.NotEmpty(t, played.Results)
		for _, r := range played.Results {
			if _, intended := golden.Intended()[r.Name()]; !intended {
				assert.Equal(t, golden.Strict, r.Outcome, "%s: %v", r.Name(), r.Differences)
			}
		}
	}
}

// TestSwitches replays cases that differ deliberately because Nacos has a defect there. They match once that defect is
// switched on.
func TestSwitches(t *testing.T) {
	programs := guests(t)
	for defect, cases := range map[string][]string{
		"openapi/versionTwoStaysLocal": {"v2-instance/defect-no-beat-check-elsewhere"},
		"openapi/refusesHealth": {
			"v1-service/health-set", "v1-service/health-instance-path", "v2-service/health-put",
		},
	} {
		cluster, err := programs.Boot("nacos2", *seedFlag, defect)
		require.NoError(t, err)
		defer cluster.Close()
		for _, name := range cases {
			require.Contains(t, golden.Intended(), name)
			file, _, _ := strings.Cut(name, "/")
			played, err := cluster.Play(t.Context(), file, name, *seedFlag)
			require.NoError(t, err)
			require.NotEmpty(t, played.Results, name)
			for _, r := range played.Results { // one name may begin another
				require.Equal(t, golden.Strict, r.Outcome, "%s with %s: %v", r.Name(), defect, r.Differences)
			}
		}
	}
}

// TestDefectsOfMetadata switches on defects of earlier Nacos releases. A recording of 2.5.0 detects each.
func TestDefectsOfMetadata(t *testing.T) {
	programs := guests(t)
	for defect, lost := range map[string]string{
		"registry/metadataExpireAtPeers": "weight", "registry/dropsServiceMetadata": "protectThreshold",
	} {
		cluster, err := programs.Boot("nacos2", *seedFlag, defect)
		require.NoError(t, err)
		defer cluster.Close()
		played, err := cluster.Play(t.Context(), "http-random", "metadata-expiry", *seedFlag)
		require.NoError(t, err)
		require.Contains(t, fmt.Sprint(played.Results[0].Differences), lost, defect)
	}
}

// TestNative replays every recording against three node processes. Each case must have the same outcome as on simulated
// machines, unless it depends on timing.
func TestNative(t *testing.T) {
	if !*nativeFlag {
		slow.Test(t, "it runs in real time for about three minutes")
	}
	accounts := filepath.Join(t.TempDir(), "accounts")
	require.NoError(t, os.WriteFile(accounts, golden.Accounts(), 0o600))
	for profile, arguments := range map[string][]string{
		"nacos2": nil, "nacos1": {"--profile", "nacos1"}, "auth": {"--accounts", accounts},
	} {
		t.Run(profile, func(t *testing.T) {
			results := goldentest.Test(t, goldentest.StartCluster(t, arguments...), golden.Files(profile)...)
			compared, meant := 0, golden.Intended()
			for _, r := range results {
				if other, played := simulated.by[r.Name()]; played && !golden.Sometimes(meant[r.Name()]) {
					compared++
					require.Equal(t, r.Outcome, other.Outcome, "%s natively and simulated: %v, %v", r.Name(),
						r.Differences, other.Differences)
				}
			}
			t.Logf("%d of %d cases came out natively as they did on simulated machines", compared, len(results))
		})
	}
}
