package fit_test

import (
	"fmt"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"muster/internal/runner/system"
	"muster/internal/runner/system/fit"
	"muster/model"
	"muster/model/run"
	"muster/scenarios"
)

// running returns a system whose settings file runs a release.
func running(t *testing.T, spec Spec, release string) system.Description {
	file := system.SettingsFile{Release: release, Image: "server:" + release}
	if release == "" {
		file.ReleaseDoubt = "its tag names none"
	}
	return withFile(t, spec, file)
}

// withFile returns a system with a settings file.
func withFile(t *testing.T, spec Spec, file system.SettingsFile) system.Description {
	d := describe(t, spec)
	file.Summary = func(map[string]string, int) []run.Omission { return nil }
	d.Server.Settings.File = "pod.yaml"
	d.Server.Settings.Read = func(string) (system.SettingsFile, error) { return file, nil }
	return d
}

// linesOf returns a line for each omission.
func linesOf(omitted []run.Omission) (said string) {
	for _, o := range omitted {
		said += fmt.Sprintf("%s: %s (%s)\n", o.Kind, o.What, o.Why)
	}
	return said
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
		"a later one": {as(Variant{}), "3.4.1", "", "3.3.2 nacos2", "3.4.1 of the file (muster knows nothing about"},
		"the flag": {as(Variant{NacosRelease: "2.3.0"}), "2.2.3", "", "2.3.0 nacos2",
			"not applied: Nacos 2.2.3 of the file (muster imitates Nacos 2.3.0, as you asked)"},
		"the scenario": {Spec{}, "2.2.3", "2.4", "2.4.3 nacos2", "(muster imitates Nacos 2.4.3, as you asked)"},
		"the flag and the scenario": {as(Variant{NacosRelease: "2.3.0"}), "2.3.0", "2.4", "2.3.0 nacos2",
			"not applied: cluster.nacos_release"},
		"another profile": {as(Variant{Profile: "nacos1"}), "2.2.3", "", " nacos1", "nacos2; leave out --profile"},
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
			said := linesOf(omitted)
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

func TestTheSummarySaysWhatIsNotInTheFile(t *testing.T) {
	const warmup = "nacos.naming.data.warmup"
	asNacos, etcd := Spec{Variant: Variant{AsNacos: true}}, Spec{Registry: "etcd"}
	unknown := system.SettingsFile{ReleaseDoubt: "why"}
	assumed := system.SettingsFile{Release: "2.2.3", ReleaseDoubt: "why"}
	for _, c := range []struct {
		spec Spec
		file system.SettingsFile
		says string
	}{
		{asNacos, unknown, "not checked: the release of the file's servers (why; muster imitates Nacos 2.5"},
		{etcd, unknown, "not checked: the release of the file's servers (why; muster runs etcd@3.6.18"},
		{asNacos, assumed, "(the file is assumed to run 2.2.3)\nnot checked: the release 2.2.3 (why)"},
		{etcd, system.SettingsFile{Release: "3.6", ReleaseDoubt: "why"}, "not checked: the release 3.6 (why)"},
		{asNacos, system.SettingsFile{
			Release: "2.2.3", Safe: map[string]string{warmup: "true"}, OfImage: []string{warmup},
		}, "not applied: the image's default " + warmup},
	} {
		calm, err := scenarios.Find("calm")
		require.NoError(t, err)
		_, omitted, err := fit.Adapt(withFile(t, c.spec, c.file), calm)
		require.NoError(t, err)
		assert.Contains(t, linesOf(omitted), c.says)
	}
}

func TestATagRulesOutNoScenario(t *testing.T) {
	asNacos := Spec{Variant: Variant{AsNacos: true}}
	for why, change := range map[string]func(*scenarios.Scenario){
		"has no gRPC":              func(s *scenarios.Scenario) { s.Load.Protocol = model.GRPC },
		"needs the profile nacos1": func(s *scenarios.Scenario) { s.Profiles = []scenarios.Profile{scenarios.Nacos2} },
	} {
		calm, err := scenarios.Find("calm")
		require.NoError(t, err)
		change(&calm)
		fitted, omitted, err := fit.Adapt(running(t, asNacos, "1.4.1"), calm)
		require.NoError(t, err)
		assert.Empty(t, fitted.Cluster.NacosRelease)
		assert.Contains(t, linesOf(omitted),
			"not applied: Nacos 1.4.1 of the file (muster imitates Nacos 2.5, because the file's release "+why)
	}
	tagged, err := fit.All(running(t, asNacos, "1.4.1"), nil)
	require.NoError(t, err)
	untagged, err := fit.All(running(t, asNacos, ""), nil)
	require.NoError(t, err)
	assert.Equal(t, untagged.NotRun, tagged.NotRun)
}
