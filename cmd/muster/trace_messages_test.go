package main

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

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
		"--machine n9: there is none": {"--machine", "n9"},
		"messages fits":               {"--to", "1ns"},
		"the run's end":               {"--from", "7s"},
		"[kind messages]":             {"--kind", "net"},
	} {
		_, out, stderr = show(flags...)
		require.Empty(t, out)
		require.Contains(t, stderr, want)
	}
}
