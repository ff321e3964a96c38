package systemfile

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/internal/runner/system"
	"muster/internal/runner/system/fit"
	"muster/model/document"
	"muster/registries"
	"muster/scenarios"
)

const (
	named = "name: book\nserver: example.com/book@v1.2.3\nadapter: .\n"
	valid = named + "promises: {lease: 90s}\n"
	// ticking has one setting.
	ticking = valid + `arguments: ['{{.Setting "tick" "1s"}}']` + "\n"
)

func read(t *testing.T, text string, live bool) (*File, error) {
	folder := t.TempDir()
	for name, content := range map[string]string{
		"system.yaml": text, "a.tmpl": "{{.Name}} {{.File `/etc/a`}}\r\n", "bad.tmpl": "\n{{.Adress}}",
	} {
		require.NoError(t, os.WriteFile(filepath.Join(folder, name), []byte(content), 0o666))
	}
	return Read(filepath.Join(folder, "system.yaml"), "", live)
}

var mistakes = []struct{ text, says string }{
	{"", "the file is empty"},
	{"name: ../up\nserver: a.b/c@v1.0.0", "name: must be a letter"},
	{"name: book\nserver: ./none", "does not exist"},
	{"name: book\nserver: .\nadapter: a.tmpl", "is not a folder"},
	{named, "promises.lease: is missing"},
	{named + "promises: {lease: 1h}", "must be 100ms to 10m0s, got 1h0m0s"},
	{named + "promises: {lease: 5s, heartbeat: 5s}", "must be shorter than the lease"},
	{named + "promises: {lease: 5s, leader: true}", "needs log.leader"},
	{named + "promises: {lease: 5s, linearizable: true}", "needs persistent"},
	{named + "promises: {lease: 5s, except: [keept]}", "kept"},
	{named + "promises: {lease: 5s, except: [running]}", "applies to every system"},
	{valid + "avoid: {strict-disc: b}", "strict-disk"},
	{valid + "avoid: {strict-disk: ''}", "needs the name of the bug"},
	{valid + "argumens: []", "arguments"},
	{valid + "ports: [1, 1]", "line 5"},
	{valid + "log: {leader: '('}", "missing closing )"},
	{valid + "log: {leader: 'a*'}", "matches an empty line"},
	{valid + "tolerances: [none]", "tolerances[0]"},
	{valid + "environment: {A=B: c}", "not the name of a variable"},
	{valid + "files: {/../a: a.tmpl}", "must be a plain path"},
	{valid + "files: {/a: none}", "must name a template"},
	{valid + "files: {/a: bad.tmpl}", "bad.tmpl:2"},
	{valid + "arguments: ['{{.Port 1}}']", "from 0 to 0, got [1]"},
	{valid + "arguments: ['{{range 9999999}}long{{end}}']", "longer than 1 MiB"},
	{valid + "ranges: [{setting: tick, min: 1, max: 2}]", `no template reads the setting "tick"`},
	{ticking + "ranges: [{setting: tick, min: 3, max: 2}]", "got 3 and 2"},
	{ticking + "ranges: [{min: 1, max: 2}]", "must name its setting"},
	{ticking + "ranges: [{setting: tikc, min: 1, max: 2}]", "did you mean tick?"},
	{ticking + "ranges: [{setting: tick}]", "must have values, or a min"},
	{ticking + "ranges: [{setting: tick, min: 1, values: [a]}]", "either values"},
	{ticking + "ranges: [{setting: tick, values: [a]}, {setting: tick, values: [b]}]", "has a range already"},
	{valid + "arguments: [" + strings.Repeat("a,", 201) + "]", "at most 200 entries"},
}

func TestMistakes(t *testing.T) {
	for _, c := range mistakes {
		_, err := read(t, c.text, false)
		require.ErrorContains(t, err, c.says, c.text)
		require.ErrorContains(t, err, "system.yaml", c.text)
	}
}

func TestCommand(t *testing.T) {
	const text = valid + `
command: [python3, ./book.py]
ports: [1, 2]
arguments: ["{{.Address}}", "{{.Peers.Addresses 1}}", "{{if eq .Number 1}}first{{end}}", "", --conf=/etc/a, b]
environment: {CONF: /etc/a, DATA: "{{.Data}}"}
files: {/etc/a: a.tmpl, b: a.tmpl}`
	var members []registries.Member
	for _, name := range []string{"x", "y", "z"} {
		members = append(members, registries.Member{Name: name, Host: name, Ports: []int{11, 12}})
	}
	for live, conf := range map[bool]string{false: "/etc/a", true: "/d.files/etc/a"} {
		f, err := read(t, text, live)
		require.NoError(t, err)
		command, err := f.Command("built", members, 1, "/d")
		require.NoError(t, err)
		program := []string{"built"}
		if live {
			program = []string{"python3", filepath.Join(filepath.Dir(f.Path), "book.py")}
		}
		require.Equal(t, append(program, "y:11", "x:12,z:12", "", "--conf="+conf, "/d/b"), command.Arguments)
		require.Equal(t, []string{"CONF=" + conf, "DATA=/d"}, command.Environment)
		require.Equal(t, map[string]string{conf: "y " + conf + "\n", "/d/b": "y " + conf + "\n"}, command.Files)
	}
}

func TestFacts(t *testing.T) {
	f, err := read(t, named+`
promises: {lease: 90s, leader: true}
log: {leader: 'leads in (?P<term>\d+)', follower: follows}`, false)
	require.NoError(t, err)
	facts := f.Facts()
	require.Equal(t, []string{"1.2.3"}, facts.Versions)
	require.Equal(t, []string{
		"needs-majority", "exit-after-data-loss", "exit-after-repair", "early-disk-fault", "pinned-client",
		"retransmitted-heartbeat",
	}, facts.Tolerances)
	require.Equal(t, registries.Promises{
		Leads: true, Terms: true, Agrees: true, NoWatch: true, Lease: 90 * time.Second, Renewal: 30 * time.Second,
		Slack: 48 * time.Second, Converges: 2 * time.Minute, Sync: 5 * time.Second, RefusesEmptyMembers: true,
	}, facts.Promises)
	for line, want := range map[string]registries.State{"it leads in 7": {Leads: true, Term: 7}, "it follows": {}} {
		state, ok := facts.ParseLog(line)
		require.True(t, ok)
		require.Equal(t, want, state)
	}
	_, ok := facts.ParseLog("it sleeps")
	require.False(t, ok)
	require.NotContains(t, facts.Traits.Promised, "converge", "a default is no promise")

	f, err = read(t, named+"promises: {lease: 90s, converge: 1m, watches: true}", false)
	require.NoError(t, err)
	require.False(t, f.Facts().Promises.NoWatch || f.Facts().Promises.Pushes)
	require.Equal(t, time.Minute, f.Facts().Traits.Promised["converge"])
	require.False(t, f.Facts().Traits.ReadsAnyReplica)

	f, err = read(t, named+"promises: {lease: 90s}\ntolerances: [stale-route]", false)
	require.NoError(t, err)
	require.True(t, f.Facts().Traits.ReadsAnyReplica)
}

func TestRanges(t *testing.T) {
	f, err := read(t, ticking+"ranges: [{setting: tick, min: 10, max: 900, unit: ms, common: true}]", false)
	require.NoError(t, err)
	want := registries.Range{Setting: "tick", Min: 10, Max: 900, Unit: "ms", Common: true}
	require.Equal(t, []registries.Range{want}, f.Facts().Ranges)
	require.NotEqual(t, f.PromisesHash(), f.SearchHash())
	_, err = read(t, valid+`arguments: ['{{if eq (.Setting "mode" "a") "b"}}{{.Setting "x" 1}}{{end}}']
ranges: [{setting: x, min: 1, max: 5}, {setting: mode, values: [a, b]}]`, false)
	require.NoError(t, err, "x is read only in mode b")
	f.Ranges = nil
	require.Equal(t, f.PromisesHash(), f.SearchHash())
}

// Whatever file is accepted makes valid scenarios of the catalog.
func FuzzDecode(f *testing.F) {
	f.Add(valid)
	f.Add(named + "promises: {lease: 300ms, converge: 100ms, sync: 100ms, persistent: true, pushes: true}")
	f.Add(named + "startup: 10m\nstart_interval: 1m\npromises: {lease: 10m, converge: 1h, sync: 1h, expiry_slack: 1h}")
	for _, c := range mistakes {
		f.Add(c.text)
	}
	path := filepath.Join(f.TempDir(), "system.yaml")
	f.Fuzz(func(t *testing.T, text string) {
		file := &File{Path: path}
		if d, err := document.Parse(path, []byte(text)); err != nil || file.decode(d, "") != nil {
			return
		}
		for _, s := range scenarios.Catalog() {
			if fit.Inapplicable(system.Registry(file, ""), s) == "" {
				fitted, err := fit.ToContract(system.Registry(file, ""), s)
				require.NoError(t, err)
				resolved, err := scenarios.Resolve(fitted, 1)
				require.NoError(t, err)
				require.NoError(t, resolved.Scenario().Validate())
			}
		}
	})
}
