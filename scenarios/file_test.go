package scenarios

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"golang.org/x/text/encoding/unicode"

	"muster/model/run"
)

// requireSameFields compares what some scenarios say, without what their schedules have noted.
func requireSameFields(t *testing.T, want, got []Scenario) {
	t.Helper()
	require.Len(t, got, len(want))
	for i, s := range want {
		s.open = got[i].open
		s.Promised = got[i].Promised
		s.Tail = got[i].Tail
		require.Equal(t, s, got[i])
	}
}

// Whatever is in the catalog can be written out, given another name, and read again as the same scenario.
func TestFilesHoldWhatTheCatalogHolds(t *testing.T) {
	path := filepath.Join(t.TempDir(), "own.json")
	var own []Scenario
	for _, s := range Catalog() {
		s.Name = "own-" + s.Name
		own = append(own, s)
	}
	text, err := json.Marshal(own)
	require.NoError(t, err)
	require.NoError(t, os.WriteFile(path, text, 0o666))
	read, err := ReadFile(path)
	require.NoError(t, err)
	for i := range own {
		own[i].File = path
		own[i].SharesFile = true
	}
	requireSameFields(t, own, read)
}

// What `muster scenarios --json` of an earlier release wrote is read as what it said.
func TestFilesOfEarlierReleases(t *testing.T) {
	path := filepath.Join("testdata", "release-52a3a8d.json")
	written, err := os.ReadFile(path)
	require.NoError(t, err)
	read, err := ReadFile(path)
	require.NoError(t, err)
	require.Len(t, read, 45)
	for i := range read {
		read[i].File = ""
		read[i].Promised = nil
	}
	again, err := json.Marshal(read)
	require.NoError(t, err)
	require.JSONEq(t, string(written), string(again))
}

// A new scenario of the catalog must not make a user's file of that name invalid.
func TestTheCatalogReservesNoFurtherNames(t *testing.T) {
	reserved, err := os.ReadFile("testdata/reserved.txt")
	require.NoError(t, err)
	var names []string
	for _, scenario := range Catalog() {
		names = append(names, scenario.Name)
	}
	require.ElementsMatch(t, append(strings.Fields(string(reserved)), unreserved...), names,
		"add a new name to unreserved")
	for _, name := range unreserved {
		own := small()
		own.Name = name
		text, err := own.JSON()
		require.NoError(t, err)
		path := filepath.Join(t.TempDir(), "own.json")
		require.NoError(t, os.WriteFile(path, text, 0o666))
		_, err = ReadFile(path)
		require.NoError(t, err)
	}
}

func TestWrongScenarioFiles(t *testing.T) {
	whole, err := small(At(5*time.Second, Isolate(Leader))).JSON()
	require.NoError(t, err)
	typed := func(old, new string) string {
		text := strings.Replace(string(whole), old, new, 1)
		require.NotEqual(t, string(whole), text, old)
		return text
	}
	for name, c := range map[string]struct{ text, want string }{
		"empty": {
			"\uFEFF\n", "the file is empty; `muster scenarios --json leader-isolated` prints an example",
		},
		"none":     {"// nothing yet\n[]", "the file has no scenarios"},
		"misspelt": {`{"nam": "x"}`, `line 1, column 2: nam: unknown field "nam": did you mean name?`},
		"two": {
			string(whole) + "\n" + string(whole),
			"line 2, column 1: unexpected text after the end of the JSON; put several values in an array",
		},
		"same name": {
			"[" + string(whole) + ",\n" + string(whole) + "]",
			"line 2, column 9: [1].name: two scenarios are named small",
		},
		"impossible": {
			typed(`"lasts_ns":`, "\n"+`  "lasts_ns":-`),
			"line 2, column 14: lasts: lasts must be above 0, got -10s",
		},
		"a store with the expectations of a registry": {
			typed(`"load":{`, `"load":{`+"\n"+`"store":"keys",`), "line 2, column 9: load.store: its clients cannot",
		},
		"the catalog's": {
			typed(`"small"`, `"calm"`), "line 1, column 9: name: the catalog already has a scenario named calm",
		},
		"letter case": {
			typed(`"kind":"isolate"`, "\n"+`"kind":"Isolate"`),
			`line 2, column 8: plan[0].fault.kind: step 1: unknown kind of fault "Isolate": did you mean isolate?`,
		},
		"a role's": {
			typed(`"leader"`, `"Leader"`), `plan[0].fault: step 1: isolate: role "Leader": did you mean leader?`,
		},
		"a node's name": {typed(`"leader"`, `"node2"`), `role "node2": did you mean node:2?`},
		"a property's": {
			typed(`"converged"`, `"Converged"`),
			`unknown property "Converged" in expect: did you mean converged?`,
		},
		"a condition's": {
			typed(`"load":`, "\n"+`"sometimes":["Leader Changed"],"load":`),
			`line 2, column 14: sometimes[0]: unknown condition "Leader Changed": did you mean leader-changed?`,
		},
		"smart quotes": {
			typed(`"name"`, "\n “name”"),
			"line 2, column 2: “ is not a JSON quote; use \" (word processors and chat programs replace it)",
		},
		"single quotes": {typed(`"name"`, "'name'"), "line 1, column 2: ' is not a JSON quote"},
		"cut short":     {string(whole[:len(whole)/2]), "the text ends too early"},
		"text, a number": {
			typed(`"nodes":3`, `"nodes":"three"`), `cluster.nodes: got "three", but the value must be a whole number`,
		},
		"a legacy code page": {
			typed(`"claim":"`, "\n"+`"claim":"gr`+"\xF6"+`\u00dfer`),
			"line 2: byte 0xF6 is not valid UTF-8; save the file as UTF-8",
		},
	} {
		path := filepath.Join(t.TempDir(), "own.json")
		require.NoError(t, os.WriteFile(path, []byte(c.text), 0o666))
		_, err := ReadFile(path)
		require.ErrorContains(t, err, path, name)
		require.ErrorContains(t, err, c.want, name)
	}
	_, err = ReadFile("nowhere.json")
	require.ErrorIs(t, err, os.ErrNotExist)
}

// Every duration of a scenario can be written as text, wherever it stands.
func TestTimesInFilesMayBeText(t *testing.T) {
	whole := small(Around(5*time.Second, 1500*time.Millisecond, SlowLink(Leader, Others, 250*time.Millisecond)))
	written, err := whole.JSON()
	require.NoError(t, err)
	key := regexp.MustCompile(`"(\w+)_ns":(\d+)`)
	inWords := key.ReplaceAllStringFunc(string(written), func(member string) string {
		found := key.FindStringSubmatch(member)
		number, err := strconv.ParseInt(found[2], 10, 64)
		require.NoError(t, err)
		return fmt.Sprintf("%q:%q", found[1], time.Duration(number))
	})
	require.Contains(t, inWords, `"at":"5s"`)
	require.Contains(t, inWords, `"within":"1.5s"`)
	require.Contains(t, inWords, `"delay":"250ms"`)
	require.NotContains(t, inWords, "_ns")
	first := strings.Replace(string(written), `"at_ns":5000000000`, `"at":"5s"`, 1)
	for name, text := range map[string]string{
		"nanoseconds": string(written), "all text": inWords, "some text": first, "in an array": "[" + inWords + "]",
	} {
		path := filepath.Join(t.TempDir(), "own.json")
		require.NoError(t, os.WriteFile(path, []byte(text), 0o666))
		read, err := ReadFile(path)
		require.NoError(t, err, name)
		want := whole
		want.File = path
		requireSameFields(t, []Scenario{want}, read)
	}
}

func TestWrongTimesInFiles(t *testing.T) {
	whole, err := small(At(5*time.Second, Isolate(Leader))).JSON()
	require.NoError(t, err)
	for name, c := range map[string]struct{ instead, want string }{
		"both":             {`"at":"5s","at_ns":5000000000`, "plan[0].at and plan[0].at_ns set the same field"},
		"both, other case": {`"at":"5s","At_NS":5000000000`, "plan[0].at and plan[0].At_NS set the same field"},
		"no unit":          {`"at":"20"`, `plan[0].at: invalid duration "20"; use a form such as "15s"`},
		"a number": {
			`"at":20`, `plan[0].at: got 20, but a duration must be a string such as "15s", ` +
				`or nanoseconds under the key at_ns`,
		},
		"nothing": {`"at":null`, `plan[0].at: got null, but a duration must be`},
		"text as number": {
			`"at_ns":"5s"`,
			`plan[0].at: got "5s", but the value must be a number of nanoseconds, ` +
				`or a string such as "15s" under the key without _ns`,
		},
		"of another":        {`"at_ns":5000000000,"from":"5s"`, `unknown field "from"`},
		"misspelt":          {`"att":"5s"`, `unknown field "att"`},
		"misspelt, seconds": {`"at_s":20`, `unknown field "at_s"`},
	} {
		text := strings.Replace(string(whole), `"at_ns":5000000000`, c.instead, 1)
		require.NotEqual(t, string(whole), text, name)
		path := filepath.Join(t.TempDir(), "own.json")
		require.NoError(t, os.WriteFile(path, []byte(text), 0o666))
		_, err := ReadFile(path)
		require.ErrorContains(t, err, path, name)
		require.ErrorContains(t, err, c.want, name)
	}
}

// However somebody writes, comments and saves a scenario, it is the same one.
func TestFilesAsPeopleSaveThem(t *testing.T) {
	want := small(At(5*time.Second, Isolate(Leader)))
	written, err := json.MarshalIndent(want, "", "  ")
	require.NoError(t, err)
	plain := string(written)
	commented := "// our zone\n" + strings.NewReplacer("}", ",}", "]", "/* none more */,]", "{,}", "{}").Replace(plain)
	windows := strings.ReplaceAll(plain, "\n", "\r\n")
	wide, err := unicode.UTF16(unicode.LittleEndian, unicode.UseBOM).NewEncoder().String(windows)
	require.NoError(t, err)
	for name, text := range map[string]string{
		"as it is": plain, "Windows": windows, "a byte-order mark": "\uFEFF" + plain, "UTF-16": wide,
		"blank lines":         "\n\n" + plain + "\n\n",
		"comments and commas": commented, "keys in another letter case": strings.Replace(plain, `"name"`, `"Name"`, 1),
		"numbers as other programs write them": strings.NewReplacer("5000000000", "5e9", `"nodes": 3`, `"nodes": 3.0`).
			Replace(plain),
	} {
		t.Run(name, func(t *testing.T) {
			path := filepath.Join(t.TempDir(), "own.json")
			require.NoError(t, os.WriteFile(path, []byte(text), 0o666))
			read, err := ReadFile(path)
			require.NoError(t, err)
			want := want
			want.File = path
			requireSameFields(t, []Scenario{want}, read)
		})
	}
}

// What the manual shows can be run as it stands there.
func TestTheManualsScenario(t *testing.T) {
	manual, err := os.ReadFile("../docs/reference/scenarios.md")
	require.NoError(t, err)
	_, after, found := strings.Cut(string(manual), "```yaml\ncluster:")
	require.True(t, found)
	shown, _, _ := strings.Cut(after, "```")
	read, err := decodeFile("own.yaml", []byte("cluster:"+shown))
	require.NoError(t, err)
	require.Equal(t, []run.Kind{run.KindZone, run.KindHeal}, read[0].Plan.Kinds())
}

// Whatever a file holds, it is refused or yields scenarios that can be run.
func FuzzScenarioFile(f *testing.F) {
	f.Add(small(At(5*time.Second, SlowLink(Leader, Others, time.Second))).Text())
	f.Add(`[{"draw": {"kinds": ["kill"]}, "sometimes": ["x"], "load": {"scripted": [{}]}}, null]`)
	f.Add("{\n“name”: /* open")
	f.Fuzz(func(t *testing.T, text string) {
		if read, err := decodeFile("own.json", []byte(text)); err == nil {
			for _, s := range read {
				require.NoError(t, s.Validate())
			}
		}
	})
}

func TestCatalogSurvivesYAML(t *testing.T) {
	for _, want := range Catalog() {
		want.Name, want.Source = "own-"+want.Name, "null"
		fromJSON, err := decodeFile("own.json", []byte(want.Text()))
		require.NoError(t, err)
		fromYAML, err := decodeFile("own.yaml", []byte(want.YAML()))
		require.NoError(t, err, want.YAML())
		fromYAML[0].File = fromJSON[0].File
		require.Equal(t, fromJSON, fromYAML)
	}
}

func TestLimitsOfFiles(t *testing.T) {
	const valid = `name: own
claim: It works.
profiles: [nacos2]
cluster: {nodes: 3}
load: {ephemeral_clients: 1, ephemeral_services: 1, timeout: 1s, beat_interval: 1s, observe_interval: 1s}
plan: [{at: 1s, fault: {kind: pause, on: [any]}}]
lasts: 1h
expect: {kept: holds}
`
	const fault, load = "kind: pause, on: [any]", "timeout: 1s"
	for _, c := range []struct{ old, new, want string }{
		{"nodes: 3", "nodes: 100", ""},
		{"lasts: 1h", "lasts: 250h", ""},
		{"lasts: 1h", "lasts: 600h", "for its history, 79% of that because of this field; the limit is 4 GiB"},
		{"nodes: 3", "nodes: 100000", "line 4, column 18: cluster.nodes: nodes must be at most 100, got 100000"},
		{"nodes: 3", "nodes: 3, spares: 98", "nodes and spares together must be at most 100, got 101"},
		{"nodes: 3", "nodes: 9223372036854775807, spares: 1", "nodes must be at most 100"},
		{"lasts: 1h", "lasts: 721h", "lasts must be at most 30 days, got 721h0m0s"},
		{"at: 1s", "at: 2000000h, within: 2000000h", "plan[0].at: at must be at most 365 days"},
		{"name: own", "name: " + strings.Repeat("a", 201), "name must be at most 200 bytes, got 201"},
		{"observe_interval: 1s", "observe_interval: 1ns", "observe_interval must be at least 1ms, got 1ns"},
		{"observe_interval: 1s", "observe_interval: 1ms", "load.observe_interval: the load asks for 10803600 calls"},
		{load, load + ",\n  read_modes: [local, Local]", `column 23: load.read_modes[1]: load: read mode "Local"`},
		{load, load + ", silences: [{client: 1, from: 9s}, {client: 7}]", "load.silences[1]: load: silence of"},
		{load, load + ", outages: [{server: 1}]", "load.outages[0]: load: outage of server 1"},
		{load, load + ", scripted: [{name: s, service: s, node: 1, deeds: [{do: observe}, {do: query}]}]",
			"load.scripted[0].actions[1].do: load: scripted client"},
		{load, load + ", variety: {quiet_for: -1s}", "load.variety.quiet_for: load: variety.quiet_for must be"},
		{load, load + ", warm_up: -1s", "load.warm_up: load: warm_up_ns is -1s"},
		{load, "timeout: 1us", "timeout must be at least 1ms"},
		{load, load + ", operations_per_second: 1e9", "must be at most 1000000, got 1000000000"},
		{load, load + ", operations_per_second: 1e-30", "must be at least 0.0001, got 1e-30"},
		{load, load + ", operations_per_second: 1e4", "load.operations_per_second: the load asks for"},
		{load, load + ", scripted: [{name: s, service: s, node: 4}]", "node and owner must be at most 3"},
		{load, load + ", scripted: [{name: s, service: s, node: 1, deeds: [{do: observe, every: 1ns, until: 1s}]}]",
			"load.scripted[0].actions[0].every: every must be at least 1ms"},
		{fault, "kind: bit-rot, on: [any], bits: 1e12", "plan[0].fault.bits: bits must be at most 1000000, got"},
		{fault, "kind: isolate, on: [any], period: 2ns", "period must be at least 1ms"},
		{fault, "kind: clock-jump, on: [any], offset: -2000000h", "offset must be at least -200 years"},
		{fault, "kind: clock-drift, on: [any], drift_ppm: 1e300", "drift_ppm must be at most 1000000,"},
		{fault, "kind: slow-cpu, on: [any], share: 1e-7", "share must be at least 0.000001, got 1e-07"},
		{fault, "kind: kill, on: [" + strings.Repeat("any,", 10_001) + "]", "on must be at most 10000 entries"},
		{"plan: [", "plan: [" + strings.Repeat("{fault: {kind: misspelt}},", 1000), "\nand more errors"},
		{"lasts: 1h", "lasts: 1h\nbounds: {sync: -1s}", "bounds.sync: sync must be above 0, or 0 for the default"},
		{"plan: [{at: 1s, fault: {" + fault + "}}]\nlasts: 1h", "draw: {until: 25h, kinds: [kill]}\nlasts: 26h",
			"until must be at most 24h0m0s after from"},
	} {
		require.Contains(t, valid, c.old)
		_, err := decodeFile("own.yaml", []byte(strings.Replace(valid, c.old, c.new, 1)))
		if c.want == "" {
			assert.NoError(t, err)
		} else {
			assert.ErrorContains(t, err, c.want)
		}
	}
}
