package fit

import (
	"reflect"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/internal/runner/system"
	"muster/model"
	"muster/model/run"
	"muster/registries/etcd"
	"muster/scenarios"
)

func found(t *testing.T, name string) scenarios.Scenario {
	s, err := scenarios.Find(name)
	require.NoError(t, err)
	return s
}

func TestBuiltInScenariosGetHarshSettingsAndKeepTheirBounds(t *testing.T) {
	s, omitted := adapted(t, system.OwnNode(), "leader-isolated")
	require.Equal(t, scenarios.StrictDisk, s.Cluster.Disk)
	require.Equal(t, "1000", s.Cluster.Settings["segment-bytes"])
	require.Equal(t, "16", s.Cluster.Settings["snapshot-every"])
	require.Positive(t, s.Load.Variety.Rivals)
	require.Equal(t, 50*time.Millisecond, s.Cluster.UnevenLinks)
	require.Contains(t, omitted, run.Omission{
		Kind: run.Applied, What: "settings that provoke bugs", OfDefault: true,
		Why: "the strict disk, the smallest sizes, rival writers, clients that differ and uneven links",
	})
	original := found(t, "leader-isolated")
	require.Equal(t, original.Bounds, s.Bounds)
	require.Less(t, s.Lasts, original.Lasts+10*time.Second)

	saved := s
	saved.File = "saved.json"
	again, _, err := Adapt(system.OwnNode(), saved)
	require.NoError(t, err)
	require.Equal(t, saved.Text(), again.Text(), "a saved run is judged by the same bounds")
}

func TestTheDefinitionOfAScenarioFollowsItsPlanAndNotTheSystem(t *testing.T) {
	own, _ := adapted(t, system.OwnNode(), "leader-killed")
	other, _ := adapted(t, system.Registry(etcd.Registry{}, "").OnProcesses(), "leader-killed")
	require.NotEmpty(t, own.Definition)
	require.Equal(t, own.Definition, other.Definition)

	s := found(t, "leader-killed")
	require.Equal(t, own.Definition, s.WithFailoverProbe().WithDefinition().Definition)
	s.Plan[0].At += time.Second
	require.NotEqual(t, own.Definition, s.WithDefinition().Definition)
}

func TestWhatAScenarioSetsIsNotMadeHarsher(t *testing.T) {
	s, _ := adapted(t, system.OwnNode(), "lying-disks")
	require.Equal(t, scenarios.Ext4Disk, s.Cluster.Disk)
	s, _ = adapted(t, system.OwnNode(), "snapshot-installed")
	require.NotContains(t, s.Cluster.Settings, "snapshot-every")
	s, _ = adapted(t, system.OwnNode(), "lost-changes")
	require.Zero(t, s.Load.Variety.Rivals, "it has no persistent clients")
}

func TestClientsDifferAsFarAsTheSystemLetsThem(t *testing.T) {
	variety := func(d system.Description) model.Variety {
		s, _ := adapted(t, d, "leader-killed")
		require.NoError(t, s.Validate())
		require.True(t, s.Load.Variety.Timeouts && s.Load.Variety.Retries)
		return s.Load.Variety
	}
	own := variety(system.OwnNode())
	require.True(t, own.Roaming)
	require.Positive(t, own.GRPCShare)

	oldProfile, overHTTP := system.OwnNode(), system.OwnNode()
	oldProfile.Server.Profile = scenarios.Nacos1
	overHTTP.Clients.Protocol = model.HTTP
	foreign := system.Node(system.Program{Package: t.TempDir()})
	for _, d := range []system.Description{oldProfile, overHTTP, foreign, system.Registry(etcd.Registry{}, "")} {
		require.Zero(t, variety(d).GRPCShare)
	}
}

func TestTheWholeCatalogFitsEachProtocol(t *testing.T) {
	for _, protocol := range []model.Protocol{model.HTTP, model.GRPC} {
		d := system.OwnNode()
		d.Clients.Protocol = protocol
		for _, s := range scenarios.Catalog() {
			if Skips(d, s) == "" {
				fitted, _ := adapted(t, d, s.Name)
				require.NoError(t, fitted.Validate(), "%s over %s", s.Name, protocol)
			}
		}
	}
}

func TestATightBoundOnManyNodesKeepsTheUsualSizes(t *testing.T) {
	s, _ := adapted(t, system.OwnNode(), "minority-down")
	require.Empty(t, s.Cluster.Settings)
}

func TestAFaultAtAnOwnerKeepsItsClientOnHTTP(t *testing.T) {
	s, _ := adapted(t, system.OwnNode(), "clock-skew")
	require.Zero(t, s.Load.Variety.GRPCShare)
}

func TestTheSeedChoosesWhichClientsDiffer(t *testing.T) {
	s, _ := adapted(t, system.OwnNode(), "calm")
	turn := func(s scenarios.Scenario, seed uint64) (scenarios.Scenario, int) {
		resolved, err := scenarios.Resolve(s, seed)
		require.NoError(t, err)
		return resolved.Scenario(), resolved.Scenario().Load.Variety.Turn
	}
	turns := map[int]bool{}
	for seed := range uint64(20) {
		stored, chosen := turn(s, seed)
		turns[chosen] = true
		_, again := turn(stored, seed+1)
		require.Equal(t, chosen, again, "a stored run keeps its clients")
	}
	require.Greater(t, len(turns), 6)
}

func TestTheCatalogSetsEveryKeyOfTheVariety(t *testing.T) {
	var all []model.Variety
	add := func(s scenarios.Scenario) {
		resolved, err := scenarios.Resolve(s, 1)
		require.NoError(t, err)
		all = append(all, resolved.Scenario().Load.Variety)
	}
	for _, s := range scenarios.Catalog() {
		fitted, _ := adapted(t, system.OwnNode(), s.Name)
		add(fitted)
	}
	for _, family := range scenarios.Families() {
		members, err := Members(system.OwnNode(), family)
		require.NoError(t, err)
		for _, member := range members {
			add(member.Scenario)
		}
	}
	onlyRestricting := []string{"Basic", "EphemeralOnly"}
	for field := range reflect.TypeFor[model.Variety]().Fields() {
		isSet := func(v model.Variety) bool { return !reflect.ValueOf(v).FieldByIndex(field.Index).IsZero() }
		require.True(t, slices.Contains(onlyRestricting, field.Name) || slices.ContainsFunc(all, isSet),
			"no entry of the catalog sets %s", field.Name)
	}
}

func TestHarshSettingsFollowWhatASystemDeclares(t *testing.T) {
	s, omitted := adapted(t, system.Registry(etcd.Registry{}, "3.5.21"), "leader-killed")
	require.Equal(t, map[string]string{"snapshot-count": "8", "max-snapshots": "1", "backend-batch-limit": "1"},
		s.Cluster.Settings, "it gets no timer, and no setting of a later version")
	require.Empty(t, s.Cluster.Disk, "the strict disk triggers a known bug")
	require.False(t, slices.ContainsFunc(omitted, func(o run.Omission) bool { return o.What == "cluster.settings" }))

	s, _ = adapted(t, system.Node(system.Program{Package: t.TempDir()}), "leader-killed")
	require.Empty(t, s.Cluster.Settings, "another implementation may lack the flags")
}

func TestOnlySimulatedBuiltInScenariosGetHarshSettings(t *testing.T) {
	for name, change := range map[string]func(*system.Description, *scenarios.Scenario){
		"a file":     func(_ *system.Description, s *scenarios.Scenario) { s.File = "mine.yaml" },
		"live":       func(d *system.Description, _ *scenarios.Scenario) { *d = d.OnProcesses() },
		"--as-nacos": func(d *system.Description, _ *scenarios.Scenario) { d.Server.ImitatesNacos = true },
		"a table":    func(d *system.Description, _ *scenarios.Scenario) { d.Server.Settings.Production = true },
		"--vary": func(_ *system.Description, s *scenarios.Scenario) {
			s.Varied.Values = slices.Grow(s.Varied.Values, 1)[:1]
		},
		"--settings": func(d *system.Description, _ *scenarios.Scenario) {
			d.Server.Settings.File = "application.properties"
			d.Server.Settings.Read = func(string) (system.SettingsFile, error) {
				return system.SettingsFile{Summary: func(map[string]string, int) []run.Omission { return nil }}, nil
			}
		},
	} {
		d := system.OwnNode()
		s := found(t, "leader-killed")
		change(&d, &s)
		s, _, err := Adapt(d, s)
		require.NoError(t, err, name)
		require.Empty(t, describeHarshSettings(s), name)
		require.Empty(t, s.Cluster.Settings, name)
		require.Zero(t, s.Cluster.UnevenLinks, name)
	}
}
