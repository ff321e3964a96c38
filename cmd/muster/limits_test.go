package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/spf13/pflag"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"muster/internal/runner/system/source"
	"muster/scenarios"
)

func TestEveryNumberAndDurationHasALimit(t *testing.T) {
	tried := 0
	for _, command := range newRoot().Commands() {
		command.Flags().VisitAll(func(f *pflag.Flag) {
			huge := "99999999999999999999"
			switch kind := f.Value.Type(); {
			case kind == "duration":
				huge = "2000000h"
			case kind != "number" && !strings.Contains(kind, "int"):
				return
			}
			tried++
			assert.ErrorContains(t, f.Value.Set(huge), "must be at most", "%s --%s", command.Name(), f.Name)
		})
	}
	require.Greater(t, tried, 40)
}

func TestFoldersAndSyntaxesOfScenarios(t *testing.T) {
	folder := t.TempDir()
	write := func(name, text string) {
		require.NoError(t, os.WriteFile(filepath.Join(folder, name), []byte(text), 0o666))
	}
	_, yaml, _ := invoke(t, "scenarios", "--yaml", "calm", "split")
	write("a.YML", strings.ReplaceAll("\n"+yaml, "\nname: ", "\nname: own-"))
	s := scenarios.Catalog()[0]
	s.Name = "commented"
	write("b.jsonc", "// ours\n"+s.Text())
	_, schema, _ := invoke(t, "scenarios", "--schema")
	write("scenario.schema.json", schema)
	write("notes.txt", "not a scenario")

	for path, want := range map[string][]string{
		folder: {"own-calm", "own-split", "commented"}, filepath.Join(folder, "b.jsonc"): {"commented"},
	} {
		chosen, err := source.Spec{}.FindScenarios([]string{path})
		require.NoError(t, err)
		var names []string
		for _, s := range chosen {
			names = append(names, s.Name)
		}
		require.Equal(t, want, names)
	}
	write("c.json", s.Text())
	_, err := source.Spec{}.FindScenarios([]string{folder})
	require.ErrorContains(t, err, "c.json both define a scenario commented")
}
