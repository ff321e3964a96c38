package generate

import (
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"go.yaml.in/yaml/v3"

	"muster/model"
	"muster/model/run"
	"muster/model/testing/slow"
	"muster/scenarios"
)

// files is how many files the tests generate.
const files = 900

// neverWritten gives the reason for each documented field that no generated file has. It includes the fields within.
var neverWritten = map[string]string{
	"zone_objectives":             "a missed objective is no alarm",
	"plan.fault.gap":              "it only abbreviates steps",
	"plan.fault.turn":             "muster writes it",
	"load.steady_calls.from":      "a later start only hides failures",
	"load.zones":                  "it only moves clients between the zones",
	"ignore":                      "the undamaged node must pass every check",
	"load.variety.basic":          "muster sets it for other registries",
	"load.variety.changes_at":     "its clients never fail over, so drawn faults would leave the changes unmade",
	"load.variety.changes_named":  "it needs changes_at",
	"load.variety.ephemeral_only": "muster sets it for other registries",
	"file":                        "muster writes it",
	"command":                     "muster writes it",
	"copy_of":                     "muster writes it",
	"granted":                     "muster writes it",
	"harsh":                       "muster writes it",
	"cluster.uneven_links":        "the catalog has them, and zones have longer delays",
	"bounds":                      "the defaults must suit every scenario",
	"objectives":                  "a correct node may miss them",
	"shift":                       "the generator draws the times itself",
	"shift_within":                "the generator draws the times itself",
	"load.heartbeat_phase":        "muster writes it",
	"tolerances":                  "the node is correct only with its own",
	"cluster.nacos_release":       "it switches on the defects of Nacos",
	"cluster.as_nacos":            "it switches on the weaknesses of Nacos",
	"cluster.settings_file":       "a file only adds to cluster.settings",
	"cluster.defaults":            "muster changes none of its own node's settings",
	"load.etcd":                   "the node's clients have no such options",
	"load.watch_wait":             "only Consul has long polls",
	"plan.episode":                "muster writes it",
	"plan.postpones":              "reading sets it for a fault with for",
	"plan.fault.for":              "the generator writes the step that reading would add",
	"plan.fault.id":               "only undoes needs it",
	"plan.fault.undoes":           "the generator's steps undo all faults of their kind",
	"load.marker_ttl":             "only NATS has markers",
	"load.ephemeral_read_modes":   "the node reads ephemeral services only locally",
	"cluster.failpoints":          "the node must be undamaged",
	"applications":                "they are a user's programs, and a search draws their cases",
	"load.compact_interval":       "the node has no history to compact",
}

func TestFilesAreValid(t *testing.T) {
	slow.Test(t, "it reads hundreds of files")
	path := filepath.Join(t.TempDir(), "generated.yaml")
	for number := range files {
		text := File(uint64(number%3), number)
		require.NoError(t, os.WriteFile(path, []byte(text), 0o600))
		_, err := scenarios.ReadFile(path)
		require.NoError(t, err, text)
	}
}

func TestFilesHoldEveryShapeOfPartialPartition(t *testing.T) {
	const held = 43 * time.Second // the bound, and each kind of steady call
	seen := map[string]bool{}
	for number := range 30_000 {
		d := draw(1, number)
		if len(d.Plan) != 2 || d.Plan[1].At-d.Plan[0].At < held {
			continue
		}
		cut := d.Plan[0].Fault
		ends := slices.Concat(cut.Sides...)
		if len(ends) > 2 || slices.Contains(ends, scenarios.Others) || slices.Contains(ends, scenarios.Clients) {
			continue
		}
		seen[fmt.Sprintln(cut.Kind, "flaps", cut.Period > 0, "rejects", cut.Rejects)] = true
		seen[fmt.Sprintln(cut.Kind, "nodes", d.Cluster.Nodes)] = true
		seen[fmt.Sprintln(cut.Kind, "gRPC", d.Load.Protocol == model.GRPC)] = true
	}
	for kind, fewestNodes := range map[run.Kind]int{
		run.KindPartition: 3, run.KindCut: 3, run.KindBridge: 3, run.KindMajorityRing: 4,
	} {
		for nodes := fewestNodes; nodes <= 7; nodes++ {
			require.Contains(t, seen, fmt.Sprintln(kind, "nodes", nodes))
		}
		for _, is := range []bool{false, true} {
			require.Contains(t, seen, fmt.Sprintln(kind, "gRPC", is))
			require.Contains(t, seen, fmt.Sprintln(kind, "flaps", is, "rejects", false))
			require.Contains(t, seen, fmt.Sprintln(kind, "flaps", is, "rejects", true))
		}
	}
}

// A restart ends the crash of one node early, and all nodes then crash before that node's move.
func TestAMoveNeverTakesTheVictimsOfAnotherFault(t *testing.T) {
	d := draft{dice: dice{rand.New(rand.NewPCG(1, 1))}}
	d.Plan = scenarios.Plan{
		scenarios.At(10*time.Second, scenarios.Crash(scenarios.Node(1))),
		scenarios.At(11*time.Second, scenarios.Kill(scenarios.Node(2))),
		scenarios.At(12*time.Second, scenarios.Restart(scenarios.Victims)),
		scenarios.At(13*time.Second, scenarios.Crash(scenarios.All)),
		scenarios.At(14*time.Second, scenarios.Move(scenarios.Victims)),
	}
	d.order(map[time.Duration]time.Duration{14 * time.Second: 10 * time.Second})
	require.Equal(t, run.KindRestart, d.Plan[4].Fault.Kind)
}

func TestFileDependsOnSeedAndNumber(t *testing.T) {
	load := func(seed uint64, number int) string {
		_, rest, _ := strings.Cut(File(seed, number), "\nseed:")
		return rest
	}
	for number := range 50 {
		assert.Equal(t, File(7, number), File(7, number))
		assert.NotEqual(t, load(7, number), load(8, number))
		assert.NotEqual(t, load(7, number), load(7, number+1))
	}
}

func TestFilesCoverTheManualAndItsDefaults(t *testing.T) {
	slow.Test(t, "it reads hundreds of files")
	optional := []string{"name", "claim", "profiles", "cluster", "load", "lasts", "expect"}
	written, byOmitted := map[string]bool{}, make([]int, len(optional)+1)
	for number := range files {
		var file map[string]any
		require.NoError(t, yaml.Unmarshal([]byte(File(1, number)), &file))
		collect(written, "", file)
		omitted := slices.DeleteFunc(slices.Clone(optional), func(field string) bool { return file[field] != nil })
		byOmitted[len(omitted)]++
	}
	for _, field := range documentedFields(t) {
		top, _, _ := strings.Cut(field, ".")
		parent := field[:max(strings.LastIndex(field, "."), 0)]
		excluded := neverWritten[field]+neverWritten[top]+neverWritten[parent] != ""
		assert.Equal(t, !excluded, written[field], "whether a file has the field %s", field)
	}
	for _, kind := range run.Kinds() {
		assert.True(t, written["plan.fault.kind="+string(kind)], "no plan has the kind %s", kind)
	}
	assert.NotContains(t, byOmitted, 0)
	assert.InDelta(t, 2.0/3, float64(byOmitted[0])/files, 0.07)
}

// collect adds the path of every field within a value, and PATH=VALUE for every scalar.
func collect(written map[string]bool, path string, value any) {
	switch value := value.(type) {
	case map[string]any:
		for key, member := range value {
			field := strings.TrimPrefix(path+"."+key, ".")
			written[field] = true
			collect(written, field, member)
		}
	case []any:
		for _, element := range value {
			collect(written, path, element)
		}
	default:
		written[fmt.Sprintf("%s=%v", path, value)] = true
	}
}

// documentedFields returns the paths of the fields in docs/reference/fields.md, which is generated from the schema.
func documentedFields(t *testing.T) (fields []string) {
	page, err := os.ReadFile("../../../docs/reference/fields.md")
	require.NoError(t, err)
	heading, row := regexp.MustCompile("^## `(.+)`"), regexp.MustCompile("^\\| \\**`([a-z_]+)`")
	within := ""
	for line := range strings.Lines(string(page)) {
		if match := heading.FindStringSubmatch(line); match != nil {
			within = match[1] + "."
		} else if match := row.FindStringSubmatch(line); match != nil {
			fields = append(fields, within+match[1])
		}
	}
	require.Greater(t, len(fields), 100)
	return fields
}
