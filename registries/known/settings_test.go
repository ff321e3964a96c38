package known_test

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"muster/registries"
	"muster/registries/known"
)

type settings = map[string]string

// started returns all that the second of three nodes starts with, as one text.
func started(t *testing.T, registry registries.Registry, tuning registries.Tuning) string {
	fetched, data := t.TempDir(), t.TempDir()
	require.NoError(t, os.WriteFile(filepath.Join(fetched, "classpath"), []byte(fetched), 0o666))
	var members []registries.Member
	for _, name := range []string{"n1", "n2", "n3"} {
		members = append(members, registries.Member{Name: name, Host: name, Ports: registry.Facts().Ports})
	}
	command, err := registries.TunedCommand(registry, tuning, fetched, members, 1, data)
	require.NoError(t, err)
	text := strings.Join(append(command.Arguments, command.Environment...), " ")
	for _, content := range command.Files {
		text += " " + content
	}
	written, _ := os.ReadFile(filepath.Join(data, "zoo.cfg"))
	return text + " " + string(written)
}

func TestSettingsReachEachServerInItsOwnForm(t *testing.T) {
	for _, c := range []struct {
		registry  string
		settings  settings
		arguments []string
		// pattern must match what the node starts with.
		pattern string
	}{
		{"etcd", settings{"ETCD_ELECTION_TIMEOUT": "5000"}, []string{"--pre-vote=false"},
			`new --pre-vote=false --election-timeout=5000 $`},
		{"consul", settings{"raft_multiplier": "5", "gossip_lan.probe_interval": "2s"}, nil,
			`-retry-interval=1s .* -hcl=gossip_lan { probe_interval = "2s" } -hcl=performance { raft_multiplier = 5 }`},
		{"nats", settings{"sync_interval": "2m", "cluster.ping_max": "3", "cluster.pool_size": "1",
			"max_payload": "2MB"}, nil,
			`always\nsync_interval: "2m" }\ncluster {\nping_max: 3\npool_size: 1 }\nmax_payload: 2MB\n`},
		{"nacos", settings{"nacos.naming.expireInstance": "false"}, []string{"-Xmx1g", "--debug"},
			`-Xmx384m .* -Xmx1g -Dnacos.naming.expireInstance=false -cp .* --debug $`},
		{"r-nacos", settings{"RUST_LOG": "info"}, []string{"-e", "x"}, ` 5 -e x .* RUST_LOG=info`},
		{"zookeeper", settings{"tickTime": "500", "jute.maxbuffer": "9"}, nil,
			`(?s)-Djute.maxbuffer=9 -cp .*initLimit=10\n.*tickTime=500\n$`},
		{"eureka", settings{"eureka.server.enableSelfPreservation": "true"}, nil,
			`/eureka/ --eureka.server.eviction-.* --eureka.server.enable-self-preservation=true $`},
	} {
		registry, _, err := known.Find(c.registry)
		require.NoError(t, err)
		effect, err := registries.Assess(registry, registries.Tuning{Settings: c.settings, Arguments: c.arguments})
		require.NoError(t, err, c.registry)
		assert.Empty(t, effect.Ignored, c.registry)
		assert.Regexp(t, c.pattern, started(t, registry, effect.Applied), c.registry)
	}
}

// placing matches the names of the options that only place a node: its name, addresses, peers and folders.
var placing = regexp.MustCompile(`(?i)name|data.?dir|store_dir|config|home|\.file|addr|host|bind|port|urls?\b|` +
	`cluster|routes|member|join|expect$|\.ip$|instance-id|node(_id)?$|^(client|server|server\.\d|n\d|jetstream)$`)

// assigned matches an option that gets a value, in the form of any server.
var assigned = regexp.MustCompile(`(?:-D|\b)([A-Za-z][\w.-]*)(?:=| = |: )`)

var flagAndValue = regexp.MustCompile(`(--[\w-]+) `)

func TestNoSettingIsHidden(t *testing.T) {
	leaf := func(name string) string {
		return strings.ReplaceAll(name[strings.LastIndex(name, ".")+1:], "-", "_")
	}
	for _, registry := range known.All() {
		facts := registry.Facts()
		for _, tuning := range []registries.Tuning{
			{Simulated: facts.Guest != nil}, {Simulated: facts.Guest != nil, ServerDefaults: true},
		} {
			effect, err := registries.Assess(registry, tuning)
			require.NoError(t, err)
			recorded := map[string]bool{"hcl": true, "TieredStopAtLevel": true}
			for _, change := range effect.Changes {
				recorded[leaf(change.Name)] = true
				assert.NotEmpty(t, change.Why, change.Name)
				assert.False(t, change.Optional && tuning.ServerDefaults, "%s: %s", facts.Name, change.Name)
			}
			reduced := tuning.Simulated && len(facts.Guest.StandIns) > 0
			assert.Equal(t, reduced, recorded["build"], "%s must record its stand-ins", facts.Name)
			text := flagAndValue.ReplaceAllString(started(t, registry, tuning), "$1=")
			for _, found := range assigned.FindAllStringSubmatch(text, -1) {
				assert.True(t, recorded[leaf(found[1])] || placing.MatchString(found[1]),
					"%s starts with %s, which its Effect.Changes lack", facts.Name, found[1])
			}
		}
	}
}

func TestOldEtcdStaysStaggeredUnderAnOperatorsTimeout(t *testing.T) {
	registry, _, err := known.Find("etcd")
	require.NoError(t, err)
	tuning := registries.Tuning{Settings: settings{"election-timeout": "5000", "heartbeat-interval": "500"}}
	tuning.Simulated, tuning.Version = true, "3.5.7"
	assert.Regexp(t, "--election-timeout=5500 $", started(t, registry, tuning))
	tuning.Version = "3.6.16"
	assert.NotContains(t, started(t, registry, tuning), "5500")
}

func TestEffectsOfSettings(t *testing.T) {
	const s = time.Second
	type tuning = registries.Tuning
	type effect = registries.Effect
	for _, c := range []struct {
		registry string
		tuning   tuning
		effect   effect
	}{
		{"etcd", tuning{Arguments: []string{"--election-timeout", "5000"}},
			effect{Recovery: 16 * s, Startup: 16 * s, Slack: 4 * s}},
		{"etcd", tuning{Settings: settings{"election-timeout": "500"}}, effect{}},
		{"etcd", tuning{Settings: settings{"election-timeout": "15000", "heartbeat-interval": "3000"}},
			effect{Recovery: 56 * s, Startup: 56 * s, Slack: 14 * s, Lease: 21 * s}},
		{"etcd", tuning{Lease: s}, effect{Lease: 2 * s}},
		{"consul", tuning{Arguments: []string{"-hcl", "performance { raft_multiplier = 5 }"}},
			effect{Recovery: 28 * s, Startup: 28 * s}},
		{"nacos", tuning{Settings: settings{"nacos.naming.client.expired.time": "600000", "nacos.new": "1"}},
			effect{Orphaned: 600 * s, MaxLease: 600 * s, Unchecked: []string{"nacos.new"}, Settling: 30 * s}},
		{"nacos", tuning{Settings: settings{"nacos.naming.clean.empty-service.expired-time": "20000"}},
			effect{Retained: 20 * s, MaxLease: 180 * s, Settling: 30 * s}},
		{"nacos", tuning{Settings: settings{"nacos.naming.client.expired.time": "20000"}},
			effect{RetainedCopies: 20 * s, Orphaned: 20 * s, MaxLease: 20 * s, Settling: 30 * s}},
		{"nacos", tuning{Settings: settings{"nacos.core.member.fail-access-cnt": "5"}},
			effect{Recovery: 16 * s, MaxLease: 180 * s, Settling: 30 * s}},
		{"r-nacos", tuning{Settings: settings{"RNACOS_NAMING_HEALTH_TIMEOUT_SECOND": "40"}},
			effect{UnhealthyAfter: 40 * s, Lease: 55 * s}},
		{"zookeeper", tuning{Settings: settings{"tickTime": "500"}}, effect{Lease: 10 * s}},
		{"zookeeper", tuning{Settings: settings{"minSessionTimeout": "-1", "maxSessionTimeout": "-1"}}, effect{}},
		{"consul", tuning{ServerDefaults: true}, effect{Recovery: 57 * s, Startup: 28 * s}},
		{"zookeeper", tuning{ServerDefaults: true}, effect{Recovery: 15 * s, Slack: 2 * s}},
		{"eureka", tuning{ServerDefaults: true}, effect{Sync: 29 * s, Slack: 88 * s, Recovery: 88 * s, Keeps: true}},
		{"eureka", tuning{Lease: 90 * s}, effect{Slack: 80 * s, Recovery: 160 * s}},
		{"eureka", tuning{Settings: settings{"enable-self-preservation": "true"}}, effect{Keeps: true}},
	} {
		registry, _, err := known.Find(c.registry)
		require.NoError(t, err)
		got, err := registries.Assess(registry, c.tuning)
		require.NoError(t, err)
		c.effect.Applied, c.effect.Ignored = c.tuning, settings{}
		got.Given, got.Changes = nil, nil                 // TestNoSettingIsHidden has them
		got.Period, got.Timer, got.TimerEffect = 0, 0, "" // TestTimersFollowTheSettings has them
		got.TimerSetting = ""
		got.Timers = nil
		got.Election = 0 // TestDeadlinesFollowTheSettings has it
		assert.Equal(t, c.effect, got, "%s %v", c.registry, c.tuning)
	}
}

func TestDeadlinesFollowTheSettings(t *testing.T) {
	const s = time.Second
	type tuning = registries.Tuning
	type effect = registries.Effect
	for _, c := range []struct {
		registry string
		tuning   tuning
		effect   effect
	}{
		{"etcd", tuning{}, effect{Election: s}},
		{"etcd", tuning{Settings: settings{"election-timeout": "5000", "auto-compaction-retention": "10s"}},
			effect{Election: 5 * s, Retention: 10 * s}},
		{"etcd", tuning{Settings: settings{"auto-compaction-retention": "1"}},
			effect{Election: s, Retention: time.Hour}},
		{"etcd", tuning{Settings: settings{"auto-compaction-retention": "1", "auto-compaction-mode": "revision"}},
			effect{Election: s}},
		{"consul", tuning{ServerDefaults: true}, effect{Election: 5 * s}},
		{"nats", tuning{}, effect{}},
		{"nats", tuning{ServerDefaults: true}, effect{Volatile: true}},
		{"nats", tuning{Settings: settings{"jetstream.sync_interval": "10s"}}, effect{Volatile: true}},
		{"nats", tuning{ServerDefaults: true, Settings: settings{"jetstream.sync_interval": "always"}}, effect{}},
	} {
		registry, _, err := known.Find(c.registry)
		require.NoError(t, err)
		got, err := registries.Assess(registry, c.tuning)
		require.NoError(t, err)
		assert.Equal(t, c.effect, effect{Election: got.Election, Retention: got.Retention, Volatile: got.Volatile},
			"%s %v", c.registry, c.tuning)
	}
}

func TestWrongSettingsAreRefusedOrNamed(t *testing.T) {
	for _, c := range []struct{ registry, name, value, refused, ignored string }{
		{"etcd", "election-timout", "1", "did you mean election-timeout?", ""},
		{"etcd", "election-timeout", "5s", "must be a whole number of milliseconds", ""},
		{"etcd", "config-file", "etcd.conf.yml", "name that file with --settings", ""},
		{"zookeeper", "dynamicConfigFile", "zoo.dynamic", "copy its settings to cluster.settings", ""},
		{"etcd", "peer-election-timeout", "1", "", "ignores it"},
		{"etcd", "quota-backend-bytes", "8589934592", "", "128 MiB"},
		{"etcd", "log-level", "warn", "", "usual log"},
		{"consul", "performance.raft_multipler", "5", "did you mean performance.raft_multiplier?", ""},
		{"consul", "ports.dns", "53", "", "muster sets"},
		{"nats", "ttl", "5s", "load.lease", ""},
		{"nacos", "nacos.naming.expireinstance", "false", "did you mean nacos.naming.expireInstance?", ""},
		{"nacos", "nacos.naming.expireInstance", "nope", "true or false", ""},
		{"r-nacos", "nacos.naming.expireInstance", "false", "", "does not read"},
		{"zookeeper", "ticktime", "1", "did you mean tickTime?", ""},
		{"eureka", "eureka.instance.leaseExpirationDurationInSeconds", "90", "load.lease", ""},
	} {
		registry, _, err := known.Find(c.registry)
		require.NoError(t, err)
		tuning := registries.Tuning{Settings: settings{c.name: c.value}, Simulated: true}
		effect, err := registries.Assess(registry, tuning)
		if c.refused != "" {
			assert.ErrorContains(t, err, c.refused)
			continue
		}
		require.NoError(t, err)
		assert.Contains(t, effect.Ignored[c.name], c.ignored, c.name)
		assert.Empty(t, effect.Applied.Settings, c.name)
	}
}

func TestLoadsThatASimulatedServerCannotRunAreRefused(t *testing.T) {
	for name, limit := range map[string]int{"consul": 5000, "etcd": 131_072} {
		registry, _, err := known.Find(name)
		require.NoError(t, err)
		_, err = registries.Assess(registry, registries.Tuning{Simulated: true, Instances: limit})
		require.NoError(t, err)
		_, err = registries.Assess(registry, registries.Tuning{Instances: limit + 1})
		require.NoError(t, err)
		_, err = registries.Assess(registry, registries.Tuning{Simulated: true, Instances: limit + 1})
		require.ErrorContains(t, err, "use fewer, or muster live")
	}
}
