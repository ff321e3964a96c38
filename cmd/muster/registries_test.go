package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestRegistriesWritesTableAndPage(t *testing.T) {
	out := t.TempDir()
	code, stdout, stderr := invoke(t, "registries", "muster", "--scenario", "leader-killed", "--out", out)
	require.Equal(t, exit.OK, code, stderr)
	require.Regexp(t, `\| muster's node, simulated \|.*\| nothing \|.*muster simulate leader-killed --seed 1`, stdout)
	page, err := os.ReadFile(filepath.Join(out, registriesPage))
	require.NoError(t, err)
	require.Contains(t, string(page), `href="leader-killed-seed1/report.html"`)
	require.FileExists(t, filepath.Join(out, "leader-killed-seed1", "report.html"))

	_, left, _ := invoke(t, "registries", "--left", "--out", out)
	require.Equal(t, stdout, left)
}

func TestRegistriesAreRefusedBeforeAnythingIsBuilt(t *testing.T) {
	for want, arguments := range map[string][]string{
		"want etcd, nats, or muster live --registry zookeeper": {"simulate", "calm", "--registry", "zookeeper"},
		`unknown etcd version "2"`:                             {"simulate", "calm", "--registry", "etcd@2"},
		"its clients use Nacos's gRPC":                         {"simulate", "connections-move", "--registry", "etcd"},
		"want it without --node":                               {"simulate", "--registry", "etcd", "--node", "."},
		`unknown registry "etdc"`:                              {"registries", "etcd", "etdc"},
		`--stage "real": want live or simulated`:               {"registries", "--stage", "real"},
		`--scenario "calm": want one of leader-killed,`:        {"registries", "--scenario", "calm"},
	} {
		code, _, stderr := invoke(t, append(arguments, "--out", t.TempDir())...)
		require.Equal(t, exit.Failed, code, want)
		require.Contains(t, stderr, want)
	}
}

// Real etcd loses its leader under virtual time. The run is judged, and made again bit for bit.
func TestSimulatedEtcd(t *testing.T) {
	if os.Getenv("MUSTER_SERVERS") == "" {
		t.Skip("builds etcd's server, which takes minutes the first time: make examples runs it, or MUSTER_SERVERS=1")
	}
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
