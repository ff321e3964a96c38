package main

import (
	"encoding/json"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/internal/engine/exit"
	"muster/model/run"
)

func TestTraceShowsMessages(t *testing.T) {
	folder := brief(t, false)
	show := func(flags ...string) (int, string, string) {
		return invoke(t, append([]string{"trace", string(folder), "--messages"}, flags...)...)
	}
	code, out, stderr := show("--machine", "n2", "--from", "2s", "--to", "3999ms")
	require.Equal(t, exit.OK, code, stderr)
	for line := range strings.Lines(out) {
		require.Regexp(t, `^ +[23]\.\d{9}s  (n2 +> \w+|\w+ +> n2) +(Raft|Distro|gRPC|HTTP) +\S`, line)
	}
	require.Contains(t, out, "(never arrived)\n", "n2 has crashed")
	require.NotContains(t, out, `"resultCode"`)

	_, out, _ = show("--bodies")
	require.Regexp(t, `\n +\{"resultCode":200`, out)
	_, out, _ = show("--json")
	var first run.Message
	require.NoError(t, json.NewDecoder(strings.NewReader(out)).Decode(&first))
	require.NotEmpty(t, first.Summary)

	for want, flags := range map[string][]string{
		`unknown machine "n9"`: {"--machine", "n9"},
		"messages matches":     {"--to", "1ns"},
		"when the run ends":    {"--from", "7s"},
		"[kind messages]":      {"--kind", "net"},
	} {
		_, out, stderr = show(flags...)
		require.Empty(t, out)
		require.Contains(t, stderr, want)
	}
}

func TestTracesOfRunsAreReadAndCompared(t *testing.T) {
	folder := t.TempDir()
	one, two, killed := filepath.Join(folder, "one.gz"), filepath.Join(folder, "two.gz"),
		filepath.Join(folder, "killed.gz")
	healed := filepath.Join(folder, "healed.gz")
	for file, flags := range map[string][]string{one: nil, two: nil, killed: {
		"--at", "1500ms=kill:2", "--at", "2500ms=heal",
	},
		healed: {"--at", "1s=silent-resolver:1", "--at", "2s=heal"}} {
		code, _, stderr := invoke(t, ring(append(flags, "--for", "3s", "--trace", file)...)...)
		require.Equal(t, exit.OK, code, stderr)
	}
	code, out, _ := invoke(t, "diff", one, two)
	require.Equal(t, exit.OK, code)
	require.Equal(t, "the same, bit for bit\n", out)
	padded := filepath.Join(folder, "padded.gz") // "01" and "1" are the same number
	code, _, stderr := invoke(t, "run", "./testdata/ring", "--machines", "3", "--for", "3s", "--trace", padded,
		"--", "-number", "0{n}", "-listen", "{ip}:7", "-next", "{ip:2}:7")
	require.Equal(t, exit.OK, code, stderr)
	code, out, _ = invoke(t, "diff", one, padded)
	require.Equal(t, exit.OK, code, out)
	require.Contains(t, out,
		"All written records are identical, except for the arguments that programs were started with.\n")
	code, out, _ = invoke(t, "diff", one, killed)
	require.Equal(t, exit.Unexpected, code)
	require.Contains(t, out, "n2        has its program killed")
	require.Contains(t, out, "Then, 1.5s after the world began, they diverge at record ")

	code, out, _ = invoke(t, "trace", killed, "--machine", "n2", "--from", "1s", "--to", "2s",
		"--kind", "machine,console")
	require.Equal(t, exit.OK, code)
	lines := strings.Split(strings.TrimSpace(out), "\n")
	require.Len(t, lines, 4, out)
	require.Contains(t, lines[3], "has its program killed")
	code, out, _ = invoke(t, "trace", killed, "--machine", "n2", "--from", "1s", "--kind", "kill", "--json")
	require.Equal(t, exit.OK, code)
	require.Regexp(t, `^\{"t":1500000000,"index":\d+,"kind":"kill","machine":"n2"\}\n$`, out)
	code, _, stderr = invoke(t, "trace", one, "--machine", "n9", "--to", "1s")
	require.Equal(t, exit.Failed, code)
	require.Contains(t, stderr, `--machine: unknown machine "n9"; choose one of n1, n2, n3`+"\n")
	code, out, _ = invoke(t, "trace", healed, "--kind", "resolver")
	require.Equal(t, exit.OK, code)
	require.Equal(t,
		"   1.000000000s  n1        has its resolver changed: it is silent\n"+
			"   2.000000000s  n1        has its resolver changed: it answers\n", out)
	code, out, stderr = invoke(t, "trace", killed, "--kind", "resolver")
	require.Equal(t, exit.OK, code)
	require.Empty(t, out, "a heal does not touch resolvers without a fault")
	require.Regexp(t, `^none of the \d+ records up to 3s matches\n$`, stderr)
}
