package source

import (
	"testing"

	"github.com/stretchr/testify/require"

	"muster/model/run"
	"muster/scenarios"
)

// Stored runs and resumed commands depend on these names.
func TestFolderNames(t *testing.T) {
	six := []string{
		"consensus/keepBrokenConnections", "consensus/forwardToFormerLeader", "consensus/patientElections",
		"distro/changeFromAnyone", "distro/deleteFromAnyone", "liveness/takeOverLastBeats",
	}
	target := []string{"http://10.0.0.1:8848", "http://10.0.0.2:8848"}
	everything := Variant{Protocol: "grpc", Profile: "nacos2", Defects: []string{"liveness/neverExpire"}}
	for _, c := range []struct {
		spec Spec
		want string
	}{
		{Spec{}, "calm"},
		{Spec{Variant: Variant{Protocol: "grpc", Profile: "nacos1"}}, "calm-grpc-nacos1"},
		{Spec{Variant: Variant{Defects: []string{"liveness/neverExpire"}}}, "calm-neverExpire"},
		{Spec{Variant: Variant{Defects: []string{"probe/neverProbe", "distro/skipSync", "probe/neverProbe"}}},
			"calm-skipSync-neverProbe"},
		{Spec{Variant: Variant{Defects: six}}, "calm-forwardToFormerLeader-and-5-more-c376a2"},
		{Spec{Variant: Variant{Profile: "nacos1"}, Node: "../other/reg istry"}, "calm-nacos1-node-reg-istry-b154ac"},
		{Spec{Variant: everything, Node: "example.com/a/older", Next: "example.com/a/newer"},
			"calm-grpc-nacos2-neverExpire-node-older-ae0658-next-newer-ef5016"},
		{Spec{Registry: "etcd@3.6"}, "calm-etcd-3.6.18"},

		{Spec{Live: true}, "calm-live"},
		{Spec{Live: true, Variant: everything, Loopback: true}, "calm-live-grpc-nacos2-neverExpire-loopback"},
		{Spec{Live: true, Registry: "etcd@3.6", Loopback: true}, "calm-live-etcd-3.6.18-loopback"},
		{Spec{Live: true, Target: target}, "calm-live-target-10.0.0.1-8848"},
		{Spec{Live: true, Target: target, Registry: "nacos"}, "calm-live-target-10.0.0.1-8848"},
		{Spec{Live: true, Target: target, Registry: "etcd"}, "calm-live-etcd-target-10.0.0.1-8848"},

		{Spec{Finding: "nats#7564"}, "nats-7564"},
		{Spec{Finding: "nats#7564", Release: "fixed"}, "nats-7564-fixed"},
		{Spec{Finding: "nats#7564", Release: "v2.9.1"}, "nats-7564-v2.9.1"},
		{Spec{Finding: "etcd@3.5.7"}, "etcd-v3.5.7"},
	} {
		spec, err := c.spec.Resolve()
		require.NoError(t, err, c.want)
		scenario := scenarios.Scenario{Name: "calm"}
		if finding, _, ok := spec.Bug(); ok {
			scenario = finding.Scenario
		}
		require.Equal(t, run.Folder("runs/"+c.want+"-seed7"), spec.Job("runs", scenario, 7).Folder)
	}
}

func TestDifferentSystemsHaveDifferentSlugs(t *testing.T) {
	slug := func(spec Spec) string {
		resolved, err := spec.Resolve()
		require.NoError(t, err)
		return resolved.Slug()
	}
	require.Regexp(t, "^node-source-[0-9a-f]{6}$", slug(Spec{Node: "../source"}))
	require.Equal(t, slug(Spec{Node: "."}), slug(Spec{Node: "../source"}))
	require.NotEqual(t, slug(Spec{Node: "../a/registry"}), slug(Spec{Node: "../b/registry"}))
	with := func(last string) Spec {
		return Spec{Variant: Variant{Defects: []string{"distro/skipSync", "liveness/neverExpire", last}}}
	}
	require.NotEqual(t, slug(with("probe/neverProbe")), slug(with("storage/neverSync")))
}

func TestAsNacosNeedsMustersNode(t *testing.T) {
	for advice, spec := range map[string]Spec{
		"muster live --registry nacos": {Registry: "nacos@2.5.0"},
		"--registry; leave out":        {Registry: "etcd"},
		"--system; leave out":          {System: "system.yaml"},
		"--registry; leave out one":    {Finding: "etcd"},
		"a target is judged as Nacos":  {Live: true, Target: []string{"http://127.0.0.1:8848"}},
	} {
		spec.AsNacos = true
		_, err := spec.Resolve()
		require.ErrorContains(t, err, advice)
	}
}

func TestARefusedUseNamesItsCause(t *testing.T) {
	var service Spec
	service.Applications.Service = "shop"
	var provider Spec
	provider.Applications.Provider = "example.com/shop {servers} {ip}"
	require.ErrorContains(t, Spec{Finding: "raft"}.Check(Vary), "brings its own scenario")
	require.ErrorContains(t, service.Check(Recordings), "--service")
	require.ErrorContains(t, provider.Check(Sharing), "MUSTER_QUEUE")
}
