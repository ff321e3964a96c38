package scenarios

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/santhosh-tekuri/jsonschema/v6"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"github.com/tailscale/hujson"
	"go.yaml.in/yaml/v3"

	"muster/scenarios"
)

func TestFilesAreCurrent(t *testing.T) {
	for name, write := range map[string]func(io.Writer) error{
		"scenario.schema.json": WriteSchema, "reference/fields.md": WriteFieldPage,
	} {
		var want strings.Builder
		require.NoError(t, write(&want))
		written, err := os.ReadFile(filepath.Join("../../../docs", name))
		require.NoError(t, err)
		require.True(t, want.String() == strings.ReplaceAll(string(written), "\r\n", "\n"),
			"docs/%s is outdated; run make generate", name)
	}
}

func TestEveryFieldIsDescribedAndLimited(t *testing.T) {
	unused := maps.Clone(notes)
	var visit func(typ reflect.Type, path string)
	visit = func(typ reflect.Type, path string) {
		for _, f := range fieldsOf(typ, path) {
			assert.NotEmpty(t, f.says, "add %s to notes", f.path)
			delete(unused, f.path)
			switch kind := f.element().Kind(); {
			case kind == reflect.Struct:
				visit(f.element(), f.path)
			case kind != reflect.Bool && f.path != "seed":
				assert.Positive(t, f.limit(f.element()).Most, "add %s to the limits of package scenarios", f.path)
			}
		}
	}
	visit(reflect.TypeFor[scenarios.Scenario](), "")
	require.Empty(t, slices.Sorted(maps.Keys(unused)), "notes of fields that do not exist")
}

// judges returns a function that gives a file's text to the schema and to muster.
func judges(t *testing.T) func(extension, text string) (bySchema, byMuster error) {
	var written bytes.Buffer
	require.NoError(t, WriteSchema(&written))
	parsed, err := jsonschema.UnmarshalJSON(&written)
	require.NoError(t, err)
	compiler := jsonschema.NewCompiler()
	require.NoError(t, compiler.AddResource("scenario.schema.json", parsed))
	schema, err := compiler.Compile("scenario.schema.json") // also checks it against the schema of schemas
	require.NoError(t, err)
	folder := t.TempDir()
	return func(extension, text string) (bySchema, byMuster error) {
		var standard []byte
		var err error
		if extension == ".yaml" {
			var value any
			require.NoError(t, yaml.Unmarshal([]byte(text), &value))
			standard, err = json.Marshal(value)
		} else {
			standard, err = hujson.Standardize([]byte(text))
		}
		require.NoError(t, err, text)
		value, err := jsonschema.UnmarshalJSON(bytes.NewReader(standard))
		require.NoError(t, err)
		path := filepath.Join(folder, "own"+extension)
		require.NoError(t, os.WriteFile(path, []byte(text), 0o666))
		_, byMuster = scenarios.ReadFile(path)
		return schema.Validate(value), byMuster
	}
}

func TestSchemaAcceptsTheCatalogAndTheExamples(t *testing.T) {
	judge := judges(t)
	accepts := func(extension, text string) {
		bySchema, byMuster := judge(extension, text)
		require.NoError(t, byMuster, text)
		require.NoError(t, bySchema, text)
	}
	for _, s := range scenarios.Catalog() {
		s.Name = "own-" + s.Name
		s.Promised = nil // only a run stores it
		exported, err := json.Marshal([]scenarios.Scenario{s})
		require.NoError(t, err)
		accepts(".json", string(exported))
		accepts(".json", s.Text())
		accepts(".yaml", s.YAML())
	}
	accepts(".yaml", "plan: [{at: 15s, fault: {kind: kill, on: [leader]}}]")
	accepts(".yaml", "plan: [{at: 15s, for: 9s, fault: {kind: kill, on: [followers]}}]")
	accepts(".yaml", "plan: [{at: 15s, fault: {kind: kill, on: [n1], for: 9s}}, "+
		"{at: 16s, fault: {kind: kill, on: [n2]}}]")
	accepts(".yaml", "load: {ephemeral_clients: 20}")
	accepts(".yaml", `{cluster: {zones: [{name: a, nodes: [n1, 2, n3]}]}, applications: {service: shop},
  load: {silences: [{client: e1}]}, plan: [{at: 15s, fault: {kind: isolate, on: [n1, clients-n2, provider1]}}]}`)
	released, err := os.ReadFile("../../../scenarios/testdata/release-52a3a8d.json")
	require.NoError(t, err)
	accepts(".json", string(released))

	pages, err := filepath.Glob("../../../docs/*.md")
	require.NoError(t, err)
	reference, err := filepath.Glob("../../../docs/reference/*.md")
	require.NoError(t, err)
	pages = append(pages, reference...)
	block, shown := regexp.MustCompile("(?ms)^```(json|yaml)c?\n(.*?)^```"), 0
	for _, page := range append(pages, "../../../README.md") {
		text, err := os.ReadFile(page)
		require.NoError(t, err)
		for _, found := range block.FindAllStringSubmatch(string(text), -1) {
			if strings.Contains(found[2], "claim") && strings.Contains(found[2], "lasts") ||
				filepath.Base(page) == "scenarios.md" || page == "../../../README.md" {
				accepts("."+found[1], found[2])
				shown++
			}
		}
	}
	require.GreaterOrEqual(t, shown, 3)
}

func TestSchemaAndMusterRefuseTheSame(t *testing.T) {
	const valid = `{"$schema": "scenario.schema.json", "name": "own", "claim": "It works.", "profiles": ["nacos2"],
		"cluster": {"nodes": 3}, "lasts": "1m", "expect": {"durable": "holds"},
		"load": {"persistent_clients": 1, "persistent_services": 1, "timeout": "3s", "stop": 0},
		"plan": [{"at": "5s", "fault": {"kind": "kill", "on": ["all"]}}]}`
	judge := judges(t)
	bySchema, byMuster := judge(".json", valid)
	require.NoError(t, bySchema)
	require.NoError(t, byMuster)
	const fault = `"kind": "kill", "on": ["all"]`
	for _, change := range [][2]string{
		{valid, `[]`}, {valid, `3`}, {`"own"`, `"Own"`}, {`"It works."`, `""`}, {`"claim"`, `"clam"`},
		{valid, `{"name": "own"}`}, {`"1m"`, `60`}, {`"1m"`, `"1 minute"`}, {`"1m"`, `"-1m"`}, {`"1m"`, `null`},
		{`"lasts": "1m"`, `"lasts": "1m", "lasts_ns": 60000000000`}, {`"lasts": "1m"`, `"lasts_ns": 1e18`},
		{`["nacos2"]`, `[]`}, {`"nacos2"`, `"nacos3"`}, {`["nacos2"]`, `"nacos2"`},
		{`"nodes": 3`, `"nodes": 0`}, {`"nodes": 3`, `"nodes": null`}, {`"nodes": 3`, `"nodes": 2.5`},
		{`"nodes": 3`, `"nodes": "3"`}, {`"nodes": 3`, `"nodes": 100000`}, {`"nodes": 3`, `"nodes": 3, "disk": "zfs"`},
		{`"durable": "holds"`, ``}, {`"durable"`, `"durble"`}, {`"holds"`, `"yes"`}, {`"holds"`, `""`},
		{`"3s"`, `"-3s"`}, {`"stop": 0`, `"read_share": 2`}, {`"stop": 0`, `"protocol": "udp"`},
		{`"stop": 0`, `"observe_interval_ns": 1`}, {`"stop": 0`, `"operations_per_second": 1e9`},
		{`"stop": 0`, `"store": "keys"`}, {`"stop": 0`, `"read_modes": ["any"]`}, {`"stop": 0`, `"leaving": -1`},
		{`"stop": 0`, `"silences": [{"from": "1s"}]`}, {`"stop": 0`, `"scripted": [{"name": "s"}]`},
		{`"plan"`, `"sometimes": ["never"], "plan"`}, {`"plan"`, `"tolerances": ["all"], "plan"`},
		{`"plan"`, `"bounds": {"sync": "-1s"}, "plan"`}, {`"plan"`, `"seed": -1, "plan"`},
		{`"plan"`, `"draw": {"until": "9s", "kinds": ["kill"]}, "plan"`},
		{`"all"`, `"n0"`}, {`"stop": 0`, `"silences": [{"client": "n1"}]`},
		{`"kill"`, `"murder"`}, {`"all"`, `"everyone"`}, {`"all"`, `"node:0"`}, {`"all"`, `null`}, {`["all"]`, `[]`},
		{fault, `"kind": "heal", "for": "1s"`}, {fault, fault + `, "for": 5`},
		{`"fault": {` + fault, `"for": "1s", "fault": {"kind": "heal"`},
		{`"fault": {`, `"for": "1s", "fault": {"for": "2s", `},
		{fault, `"kind": "kill"`}, {fault, `"kind": "heal", "on": ["any"]`}, {fault, fault + `, "rejects": true`},
		{fault, `"kind": "partition", "sides": [["leader"]]`}, {fault, `"kind": "cut", "sides": [["leader"], []]`},
		{fault, `"kind": "bridge", "on": ["any", "any"]`}, {fault, `"kind": "slow-link"`},
		{fault, `"kind": "lossy-link", "share": 1.5`}, {fault, `"kind": "bit-rot", "on": ["any"], "bits": 1e12`},
	} {
		require.Contains(t, valid, change[0])
		bySchema, byMuster := judge(".json", strings.Replace(valid, change[0], change[1], 1))
		assert.Error(t, byMuster, "muster accepts %s", change[1])
		assert.Error(t, bySchema, "the schema accepts %s", change[1])
	}
}

func TestFormerKeys(t *testing.T) {
	const (
		file = `name: own
claim: It works.
profiles: [nacos2]
cluster: {nodes: 3}
lasts: 1m
expect: {kept: holds}
load: {timeout: 1s, %s, scripted: [{name: s, service: s, node: 1, %s}]}
`
		heartbeats, actions = "heartbeat_interval: 2s", "actions: [{at: 1s, do: observe}]"
		formerKey           = "deeds: [{at: 1s, do: observe}]"
	)
	judge, path := judges(t), filepath.Join(t.TempDir(), "own.yaml")
	for _, c := range []struct{ interval, script, refusal string }{
		{heartbeats, actions, ""},
		{"heartbeat_interval_ns: 2000000000", actions, ""},
		{"beat_interval: 2s", formerKey, ""},
		{"beat_interval_ns: 2000000000", formerKey, ""},
		{heartbeats, actions + ", " + formerKey,
			"load.scripted[0].actions and load.scripted[0].deeds set the same field; remove one"},
		{"beat_interval_ns: 2000000000, " + heartbeats, actions,
			"load.beat_interval_ns and load.heartbeat_interval set the same field; remove one"},
	} {
		text := fmt.Sprintf(file, c.interval, c.script)
		bySchema, byMuster := judge(".yaml", text)
		if c.refusal != "" {
			assert.Error(t, bySchema, text)
			assert.ErrorContains(t, byMuster, c.refusal)
			continue
		}
		require.NoError(t, bySchema, text)
		require.NoError(t, os.WriteFile(path, []byte(text), 0o666))
		read, err := scenarios.ReadFile(path)
		require.NoError(t, err)
		assert.Contains(t, read[0].YAML(), heartbeats, "files get the plain keys")
		assert.Contains(t, read[0].YAML(), actions)
		stored, err := json.Marshal(read[0])
		require.NoError(t, err)
		assert.Contains(t, string(stored), `"beat_interval_ns":2000000000`, "run folders keep the former keys")
		assert.Contains(t, string(stored), `"deeds":[{"at_ns":1000000000,`)
	}
}
