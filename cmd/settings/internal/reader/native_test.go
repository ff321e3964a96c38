package reader

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"golang.org/x/text/encoding/unicode"

	"muster/internal/runner/system/source/settingsfile"
	"muster/registries"
	"muster/registries/known"
)

type settings = map[string]string

// secret is part of each value in testdata that must not be passed on or shown.
const secret = "HUSH"

func registryNamed(t testing.TB, name string) registries.Registry {
	registry, _, err := known.Find(name)
	require.NoError(t, err)
	return registry
}

// readText reads a file with a name and a content.
func readText(t testing.TB, registry, name string, content []byte) (settingsfile.File, error) {
	return Read(name, content, registryNamed(t, registry))
}

// summaryOf returns a file's summary for three nodes, with a line for each entry.
func summaryOf(f settingsfile.File) (text string) {
	for _, o := range f.Summary(f.Safe, 3) {
		text += fmt.Sprintf("%s: %s (%s)\n", o.Kind, o.What, o.Why)
	}
	return text
}

var consulSettings = settings{
	"performance.raft_multiplier": "2", "autopilot.cleanup_dead_servers": "false", "gossip_lan.probe_interval": "2s",
}

var productionFiles = []struct {
	registry, file string
	safe           settings
	// says holds parts of the summary.
	says []string
}{
	{"nacos", "nacos.properties", settings{
		"nacos.naming.client.expired.time": "90000", "nacos.core.protocol.distro.data.sync.delayMs": "500",
		"nacos.core.protocol.raft.data.snapshot_interval_secs": "30",
	}, []string{
		"replaced: storage [db.*, spring.sql.*]", "replaced: logins and TLS [nacos.core.auth.*]",
		"read_index_type of line 26 (it refers", "did you mean nacos.naming.expireInstance?",
		"taskDispatch* (only Nacos 1", "not applied: lines 16, 21, 29, 30 (muster does not know",
		"the file's 5 members (the scenario has 3 nodes; if your cluster",
	}},
	{"etcd", "etcd.yml", settings{
		"heartbeat-interval": "300", "election-timeout": "3000", "grpc-keepalive-timeout": "20000000000ns",
		"auto-compaction-retention": "1",
	}, []string{"storage [data-dir]", "snapshot-count of line 19 (it is a placeholder", "did you mean pre-vote?"}},
	{"etcd", "etcd.conf", settings{
		"heartbeat-interval": "300", "election-timeout": "3000", "grpc-keepalive-timeout": "20s",
	}, []string{"addresses and members [initial-cluster*, name]"}},
	{"consul", "consul.hcl", consulSettings, []string{
		"logins and TLS [acl*, encrypt*]", "check.*, enable_script_checks, watches* (muster runs no command",
		"limits.http_max_conns_per_client (many of muster's clients",
	}},
	{"consul", "consul.json", consulSettings, []string{"watches* (muster runs no command"}},
	{"nats", "nats.conf", settings{
		"ping_max": "3", "max_payload": "2097152", "jetstream.max_memory_store": "67108864",
		"jetstream.sync_interval": "10s", "cluster.ping_interval": "5s",
	}, []string{"include (muster reads no other", "write_deadline of line 12 (it comes from", "leaf*"}},
	{"zookeeper", "zoo.cfg", settings{"tickTime": "1000", "syncLimit": "2", "maxSessionTimeout": "-1"},
		[]string{"addresses and members [clientPort*, server.*]"}},
	{"eureka", "eureka.yml", settings{
		"eureka.server.enable-self-preservation": "false", "eureka.server.eviction-interval-timer-in-ms": "5000",
		"eureka.server.registry-sync-retries": "2",
	}, []string{
		"max-threads=9 of line 19, eureka.server.renewal-percent-threshold=0.5 of line 18 (it is in a profile",
		"write load.lease", "spring.profiles.* (muster reads no other file",
	}},
}

func TestProductionFilesYieldOnlyTheirSafeSettings(t *testing.T) {
	t.Setenv("DISTRO_DELAY", "1") // muster's environment is not the server's
	t.Setenv("DEADLINE", "1s")
	for _, c := range productionFiles {
		t.Run(c.file, func(t *testing.T) {
			content, err := os.ReadFile(filepath.Join("testdata", c.file))
			require.NoError(t, err)
			f, err := readText(t, c.registry, c.file, content)
			require.NoError(t, err)
			summary := summaryOf(f)
			assert.Equal(t, c.safe, f.Safe)
			for _, part := range c.says {
				assert.Contains(t, summary, part)
			}
			assert.NotContains(t, strings.ToUpper(summary), secret)
			assert.Equal(t, c.registry == "nacos", strings.Contains(summary, "cluster.nodes"), summary)
			effect, err := registries.Assess(registryNamed(t, c.registry), registries.Tuning{Settings: f.Safe})
			require.NoError(t, err)
			assert.Empty(t, effect.Ignored)

			wide, err := unicode.UTF16(unicode.LittleEndian, unicode.UseBOM).NewEncoder().Bytes(content)
			require.NoError(t, err)
			for form, saved := range map[string][]byte{
				"UTF-16": wide, "a byte-order mark": append([]byte("\uFEFF"), content...),
				"CRLF":             bytes.ReplaceAll(content, []byte("\n"), []byte("\r\n")),
				"no last line end": bytes.TrimSpace(content),
			} {
				again, err := readText(t, c.registry, c.file, saved)
				require.NoError(t, err, form)
				assert.Equal(t, summary, summaryOf(again), form)
			}
			unnamed, err := readText(t, c.registry, "config", content)
			require.NoError(t, err)
			assert.Equal(t, c.safe, unnamed.Safe, "without an extension")
		})
	}
}

func TestAFileInLatin1IsRefusedWithItsLine(t *testing.T) {
	_, err := readText(t, "nacos", "application.properties", []byte("server.port=8848\n# pr\xf6duction\n"))
	require.ErrorContains(t, err, "line 2: byte 0xF6 is not valid UTF-8; save the file as UTF-8")
}

func TestAnIncludeIsNotOpened(t *testing.T) {
	other := filepath.Join(t.TempDir(), "other.conf")
	require.NoError(t, os.WriteFile(other, []byte("ping_max: 9\n"), 0o666))
	relative := strings.Repeat("../", 30) + other
	for _, form := range []string{"include %s", "INCLUDE '%s'", "a: 1;include \"%s\"", "include\t%s"} {
		f, err := readText(t, "nats", "nats.conf", fmt.Appendf(nil, "port: 1\n"+form+"\n", relative))
		require.NoError(t, err, form)
		assert.Empty(t, f.Safe, form)
		assert.Contains(t, summaryOf(f), "not applied: include", form)
	}
}

func TestBadFilesAreRefusedWithoutTheirText(t *testing.T) {
	for _, c := range []struct{ registry, file, content, says string }{
		{"consul", "a.hcl", "server = true\nencrypt HUSH \"HUSH\"\nx = 1", "line 3: this is not valid HCL"},
		{"consul", "a.json", "{\n\"encrypt\": HUSH}", "line 2, column 12: invalid value"},
		{"consul", "a.json", `{"encrypt": "a"HUSH"}`, "column 16: invalid character after object value"},
		{"nats", "a.conf", "port: 1\ntoken: 99999999999999999999", "not valid NATS syntax"},
		{"nats", "a.conf", "port: 1\ntoken: \"HUSH\" HUSH", "line 2: this is not valid NATS"},
		{"etcd", "a.yml", "name: a\nauth-token: *HUSH", "line 2: the alias has no anchor"},
		{"etcd", "a.yml", "HUSH", "must be an object of settings in YAML"},
		{"nacos", "a.properties", "a=1\ndb.password=HUSH\\u00", "line 2: this is not valid properties"},
		{"zookeeper", "zoo.cfg", "tickTime=2000 # HUSH", "the value of tickTime must be a number"},
		{"consul", "a.hcl", `reconnect_timeout = "1h\" } watches = [HUSH"`, "the value of reconnect_timeout"},
		{"nacos", "a.hcl", "performance {\n raft_multiplier = 1\n}", "add --registry consul"},
		{"nacos", "zoo.cfg", "tickTime=2000\nserver.1=HUSH", "use muster live --registry zookeeper"},
		{"etcd", "a.yml", "eureka: {server: {enable-self-preservation: false}}", "live --registry eureka"},
		{"etcd", "a.yml", "plan: [HUSH]", "has no setting of etcd; name the file that the server reads, such as etcd."},
	} {
		_, err := readText(t, c.registry, c.file, []byte(c.content))
		require.ErrorContains(t, err, c.says)
		assert.ErrorContains(t, err, c.file)
		assert.NotContains(t, err.Error(), secret)
	}
}

func TestAFileOfCommentsMeansTheDefaults(t *testing.T) {
	for _, registry := range known.All() {
		facts := registry.Facts()
		f, err := readText(t, facts.Name, facts.SettingsFile.Usual, []byte("# nothing = 1\n"))
		require.NoError(t, err, facts.Name)
		assert.Equal(t, "applied: no setting (none of "+facts.SettingsFile.Usual+" takes effect)\n", summaryOf(f))
	}
}
