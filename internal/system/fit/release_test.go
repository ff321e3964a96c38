package fit_test

import (
	"fmt"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"muster/internal/system"
	"muster/internal/system/fit"
	"muster/model/run"
	"muster/scenarios"
)

// running returns a system whose settings file runs a release.
func running(t *testing.T, spec Spec, release string) system.Description {
	d := describe(t, spec)
	d.Server.Settings.File = "pod.yaml"
	d.Server.Settings.Read = func(string) (system.SettingsFile, error) {
		summary := func(map[string]string, int) []run.Omission { return nil }
		return system.SettingsFile{Release: release, Image: "server:" + release, Summary: summary}, nil
	}
	return d
}

func TestWhatSelectsTheImitatedRelease(t *testing.T) {
	as := func(v Variant) Spec {
		v.AsNacos = true
		return Spec{Variant: v}
	}
	for name, c := range map[string]struct {
		spec         Spec
		tag, written string
		want, says   string
	}{
		"the tag":     {as(Variant{}), "2.2.3", "", "2.2.3 nacos2", "imitated: Nacos 2.2.3 (the file runs server:"},
		"a series":    {as(Variant{}), "2.1", "", "2.1.2 nacos2", "imitated: Nacos 2.1.2"},
		"Nacos 1":     {as(Variant{}), "1.4.1", "", "1.4.1 nacos1", "imitated: Nacos 1.4.1"},
		"no tag":      {as(Variant{}), "", "", " nacos2", "its tag names none; muster imitates Nacos 2.5"},
		"a later one": {as(Variant{}), "3.2.1", "", "3.0.3 nacos2", "3.2.1 of the file (muster knows nothing about"},
		"the flag": {as(Variant{NacosRelease: "2.3.0"}), "2.2.3", "", "2.3.0 nacos2",
			"not applied: Nacos 2.2.3 of the file (muster imitates Nacos 2.3.0, as you asked)"},
		"the scenario": {Spec{}, "2.2.3", "2.4", "2.4.3 nacos2", "(muster imitates Nacos 2.4.3, as you asked)"},
		"the flag and the scenario": {as(Variant{NacosRelease: "2.3.0"}), "2.3.0", "2.4", "2.3.0 nacos2",
			"not applied: cluster.nacos_release"},
		"another profile": {as(Variant{Profile: "nacos1"}), "2.2.3", "", " nacos1", "Nacos 1.4, because --profile"},
		"no imitation":    {Spec{}, "2.2.3", "", " nacos2", "replaced: Nacos 2.2.3 (this is muster's node"},
		"another etcd": {Spec{Registry: "etcd"}, "3.5.15", "", " nacos2",
			"not applied: etcd 3.5.15 of the file (muster runs etcd@3.6.18"},
		"etcd lacks the field": {Spec{Registry: "etcd"}, "3.6", "2.4", " nacos2", "not applied: cluster.nacos_release"},
	} {
		t.Run(name, func(t *testing.T) {
			calm, err := scenarios.Find("calm")
			require.NoError(t, err)
			calm.Cluster.NacosRelease = c.written
			fitted, omitted, err := fit.Adapt(running(t, c.spec, c.tag), calm)
			require.NoError(t, err)
			assert.Equal(t, c.want, fitted.Cluster.NacosRelease+" "+string(fitted.Profiles[0]))
			assert.Equal(t, fitted.Profiles[0] == scenarios.Nacos1, slices.Contains(fitted.Cluster.Arguments, "nacos1"))
			var said string
			for _, o := range omitted {
				said += fmt.Sprintf("%s: %s (%s)\n", o.Kind, o.What, o.Why)
			}
			assert.Contains(t, said, c.says)
			assert.NotContains(t, said, "etcd 3.6 of the file")
		})
	}
}

func TestTheCatalogOfNacos1SkipsWhatNeedsNacos2(t *testing.T) {
	byRelease, err := fit.All(describe(t, Spec{Variant: Variant{AsNacos: true, NacosRelease: "1.4.8"}}), nil)
	require.NoError(t, err)
	byProfile, err := fit.All(describe(t, Spec{Variant: Variant{AsNacos: true, Profile: "nacos1"}}), nil)
	require.NoError(t, err)
	require.NotEmpty(t, byRelease.NotRun)
	require.Equal(t, byProfile.NotRun, byRelease.NotRun)
}
