package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/internal/command/registries"
	"muster/internal/engine/exit"
	"muster/internal/engine/runs"
	"muster/internal/host/page"
	"muster/internal/testing/slow"
	"muster/model/run"
)

func TestRegistriesWritesTableAndPage(t *testing.T) {
	out := t.TempDir()
	code, stdout, stderr := invoke(t, "registries", "muster", "--scenario", "leader-killed", "--out", out)
	require.Equal(t, exit.OK, code, stderr)
	require.Regexp(t, `\| muster's node, simulated \|.*\| nothing \|.*muster simulate leader-killed --seed 1`, stdout)
	page, err := os.ReadFile(filepath.Join(out, registries.PageFile))
	require.NoError(t, err)
	require.Contains(t, string(page), `href="leader-killed-seed1/report.html"`)
	require.FileExists(t, filepath.Join(out, "leader-killed-seed1", "report.html"))

	_, left, _ := invoke(t, "registries", "--left", "--out", out)
	require.Equal(t, stdout, left)

	// The run of another build is repeated, even if nothing is published.
	folder := runs.Folder(out, 1, "leader-killed")
	old, err := folder.ReadRun()
	require.NoError(t, err)
	build := old.Versions["build"]
	old.Versions["build"] = "another"
	require.NoError(t, folder.WriteJSON(run.RunFile, old))
	code, _, stderr = invoke(t, "registries", "muster", "--scenario", "leader-killed", "--out", out)
	require.Equal(t, exit.OK, code, stderr)
	repeated, err := folder.ReadRun()
	require.NoError(t, err)
	require.Equal(t, build, repeated.Versions["build"])
}

func TestRegistriesAreRefusedBeforeAnythingIsBuilt(t *testing.T) {
	for want, arguments := range map[string][]string{
		"live --registry zookeeper, or choose one of etcd, consul, nats": {"simulate", "calm", "--registry",
			"zookeeper"},
		`unknown etcd version "2"`: {"simulate", "calm", "--registry", "etcd@2"},
		"its clients use Nacos's gRPC": {"simulate", "connections-move", "--registry",
			"etcd"},
		"cannot be combined with --node":                             {"simulate", "--registry", "etcd", "--node", "."},
		`unknown registry "etdc"`:                                    {"registries", "etcd", "etdc"},
		`--stage must be live or simulated, got "real"`:              {"registries", "--stage", "real"},
		`--scenario "calm" has no table; choose from leader-killed,`: {"registries", "--scenario", "calm"},
	} {
		code, _, stderr := invoke(t, append(arguments, "--out", t.TempDir())...)
		require.Equal(t, exit.Failed, code, want)
		require.Contains(t, stderr, want)
	}
}

// Real etcd loses its leader under virtual time. The run is judged, and replays bit for bit.
func TestSimulatedEtcd(t *testing.T) {
	slow.Test(t, "it builds etcd")
	out := t.TempDir()
	folder := filepath.Join(out, "leader-isolated-etcd-3.6.16-seed1")
	for _, step := range []struct {
		arguments []string
		says      string
	}{
		{[]string{"simulate", "leader-isolated", "--registry", "etcd", "--out", out}, "was elected"},
		{[]string{"replay", folder}, "the same run, bit for bit"},
		{[]string{"explore", "--registry", "etcd", "--runs", "2", "--jobs", "1", "--out", out}, "failed none"},
	} {
		code, stdout, stderr := invoke(t, step.arguments...)
		require.Equal(t, exit.OK, code, stdout+stderr)
		require.Contains(t, strings.Join(strings.Fields(stdout), " "), step.says)
	}
}

// A page gets a row once it has three seeds of this build. Runs of another build are repeated, and the others kept.
func TestRegistriesPublishes(t *testing.T) {
	out := t.TempDir()
	file := filepath.Join(out, "page.md")
	require.NoError(t, os.WriteFile(file, []byte(registries.TableBegin+page.TableEnd), 0o600))
	publish := func(more ...string) (code int, stderr, text string) {
		code, _, stderr = invoke(t, append(
			[]string{"registries", "muster", "--scenario", "leader-killed", "--out", out, "--page", file}, more...)...)
		written, err := os.ReadFile(file)
		require.NoError(t, err)
		return code, stderr, string(written)
	}
	code, stderr, _ := invoke(t, "registries", "muster", "--scenario", "leader-killed", "--out", out, "--seeds", "2")
	require.Equal(t, exit.OK, code, stderr)
	code, stderr, text := publish("--left")
	require.Equal(t, exit.Failed, code)
	require.Contains(t, stderr, "a row needs 3 seeds, got 2")
	require.NotContains(t, text, "muster's node")

	first, second := runs.Folder(out, 1, "leader-killed"), runs.Folder(out, 2, "leader-killed")
	kept, err := first.ReadRun()
	require.NoError(t, err)
	old, err := second.ReadRun()
	require.NoError(t, err)
	old.Versions["build"] = "another"
	require.NoError(t, second.WriteJSON(run.RunFile, old))

	code, stderr, text = publish()
	require.Equal(t, exit.OK, code, stderr)
	require.Regexp(t, `\| muster's node, simulated \|.*\| 3 \|`, text)
	again, err := first.ReadRun()
	require.NoError(t, err)
	require.Equal(t, kept.Cost, again.Cost, "seed 1 was not repeated")
	code, stderr, _ = publish("--left")
	require.Equal(t, exit.OK, code, stderr)
}

// Consul loses its leader and its power, replays, and is explored. A run that cannot pass is shrunk to its cause.
func TestSimulatedConsul(t *testing.T) {
	slow.Test(t, "it builds Consul")
	out := t.TempDir()
	for _, step := range []struct {
		arguments []string
		code      int
		says      string
	}{
		{[]string{"simulate", "leader-isolated", "--registry", "consul", "--out", out}, exit.OK, "was elected"},
		{[]string{"replay", filepath.Join(out, "leader-isolated-consul-1.12.9-seed1")}, exit.OK, "bit for bit"},
		{[]string{"simulate", "power-cut", "--registry", "consul", "--out", out}, exit.OK, "as expected"},
		{[]string{"explore", "--registry", "consul", "--runs", "2", "-j", "1", "--out", out}, exit.OK, "failed none"},
		{[]string{"simulate", "testdata/wiped.yaml", "--registry", "consul", "--out", out}, exit.Unexpected, "durable"},
		{[]string{"shrink", filepath.Join(out, "wiped-consul-1.12.9-seed1")}, exit.OK, `"kind": "wipe-disk"`},
	} {
		code, stdout, stderr := invoke(t, step.arguments...)
		require.Equal(t, step.code, code, stdout+stderr)
		require.Contains(t, strings.Join(strings.Fields(stdout), " "), step.says)
		if step.arguments[0] == "shrink" {
			require.NotContains(t, stdout, `"kind": "pause"`)
		}
	}
}
