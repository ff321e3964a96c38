package nacos

import (
	"archive/zip"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/registries"
)

// The table in the manual is generated from the node's own.
func TestSharedSettingsAreThoseOfTheNode(t *testing.T) {
	page, err := os.ReadFile("../../docs/reference/node.md")
	require.NoError(t, err)
	var listed []string
	for _, row := range regexp.MustCompile("(?m)^\\| (`[a-z]+\\.[^|]*) \\|").FindAllStringSubmatch(string(page), -1) {
		listed = append(listed, strings.Split(strings.ReplaceAll(row[1], "`", ""), ", ")...)
	}
	require.ElementsMatch(t, listed, slices.Concat(shared, strings.Fields(reserved)))
}

// Real and imitated Nacos agree. muster's own node follows each setting's documented meaning.
func TestSettingsThatNacosTreatsDifferently(t *testing.T) {
	const s = time.Second
	type outcome struct {
		ignored            string
		recovery, maxLease time.Duration
	}
	for _, c := range []struct {
		name, value string
		nacos, own  outcome
	}{
		{electionTimeout, "4999", outcome{"Nacos raises it to 5000", 0, 180 * s}, outcome{}},
		{electionTimeout, "7000", outcome{"", 10 * s, 180 * s}, outcome{recovery: 8 * s}},
		{clientExpiry, "20000", outcome{maxLease: 20 * s}, outcome{}},
		{warmup, "true", outcome{maxLease: 180 * s}, outcome{}},
		{
			cleanServices, "false",
			outcome{"Nacos ignores it since 2.2.0, and always removes empty services", 0, 180 * s}, outcome{},
		},
	} {
		of := func(assess func(registries.Tuning) (registries.Effect, error), asNacos bool) outcome {
			effect, err := assess(registries.Tuning{Settings: map[string]string{c.name: c.value}, AsNacos: asNacos})
			require.NoError(t, err)
			return outcome{effect.Ignored[c.name], effect.Recovery, effect.MaxLease}
		}
		require.Equal(t, c.nacos, of(Registry{}.Assess, false), c.name)
		require.Equal(t, c.nacos, of(AssessNode, true), c.name)
		require.Equal(t, c.own, of(AssessNode, false), c.name)
		require.Equal(t, c.own, of(AssessCompatible, false), c.name)
	}
}

func TestTheImitationOfNacos1HasItsSettings(t *testing.T) {
	for _, assess := range []func(registries.Tuning) (registries.Effect, error){AssessNode, AssessCompatible} {
		effect, err := assess(registries.Tuning{AsNacos: true, Arguments: []string{"--profile", "nacos1"},
			Settings: map[string]string{clientExpiry: "20000", cleanServices: "false"}})
		require.NoError(t, err)
		require.Equal(t, map[string]string{clientExpiry: "Nacos has it only since 2.0.3"}, effect.Ignored)
		require.Zero(t, effect.MaxLease)
		require.True(t, effect.KeepsServices)
	}
}

func TestWarmupDependsOnTheVersion(t *testing.T) {
	release := func(library string) string {
		folder := t.TempDir()
		require.NoError(t, os.Mkdir(filepath.Join(folder, "target"), 0o700))
		file, err := os.Create(filepath.Join(folder, serverArchive))
		require.NoError(t, err)
		defer file.Close()
		archive := zip.NewWriter(file)
		_, err = archive.Create("BOOT-INF/lib/" + library)
		require.NoError(t, err)
		require.NoError(t, archive.Close())
		return folder
	}
	type outcome struct{ applied, uncertain bool }
	for version, want := range map[string]outcome{
		"2.1.2": {applied: true}, "2.2.0": {}, "2.3.2": {}, "2.4.1": {},
		"2.4.2": {applied: true}, "2.10.0": {applied: true}, "3.1.0": {applied: true},
		release("nacos-naming-2.2.0.1.jar"): {},
		release("nacos-naming-2.5.1.jar"):   {applied: true},
		release("other-2.3.2.jar"):          {applied: true, uncertain: true},
	} {
		tuning := registries.Tuning{Version: version, Settings: map[string]string{warmup: "true"}}
		effect, err := Registry{}.Assess(tuning)
		require.NoError(t, err)
		require.Equal(t, want, outcome{effect.Warmup > 0, effect.Uncertain[warmup] != ""}, version)
		require.Equal(t, want.applied, effect.Ignored[warmup] == "", version)
	}
}
