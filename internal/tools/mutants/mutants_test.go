package main

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/internal/testing/slow"
	"muster/internal/tools/mutants/mutant"
	"muster/scenarios"
)

func moduleRoot(t *testing.T) string {
	root, err := scenarios.ModuleRoot(".")
	require.NoError(t, err)
	return root
}

// One program holds all mutants of the sample, and each changes only what it says.
func TestMutantsBehindSwitches(t *testing.T) {
	slow.Long(t)
	const sample, original = "./internal/tools/mutants/testdata/sample", "true false 11 1s refused 6"
	root, scratch := moduleRoot(t), t.TempDir()
	sites, err := findSites(t.Context(), root, sample)
	require.NoError(t, err)
	mutants := draw(slices.DeleteFunc(sites, func(s site) bool { return s.function == "main" }), 1, count)
	require.NoError(t, writeCopy(root, scratch, mutants))
	program := filepath.Join(scratch, "sample")
	require.NoError(t, scenarios.BuildProgram(t.Context(), scratch, sample, program, "-trimpath"))
	with := func(name string) (stdout, stderr string) {
		var printed strings.Builder
		command := exec.Command(program)
		command.Env, command.Stderr = scenarios.Nodes(1).With(mutant.Prefix+name).FailpointEnvironment(), &printed
		output, err := command.Output()
		require.NoError(t, err)
		return strings.TrimSpace(string(output)), printed.String()
	}
	unchanged, watched := with(mutant.Watch)
	require.Equal(t, original, unchanged)
	got := map[string]string{}
	for _, m := range mutants {
		output, _ := with(m.name)
		got[m.text+": "+m.change] = output
		require.Contains(t, watched, mutant.Reached+m.name, m)
		if output != original {
			require.Contains(t, watched, mutant.Changed+m.name, m)
		}
	}
	require.Equal(t, map[string]string{
		"low <= n && n != high: negated":              "false true 11 1s refused 6",
		"low <= n && n != high: && to ||":             "true true 11 1s refused 6",
		"low <= n: <= to <":                           "false false 11 1s refused 6",
		"n != high: != to ==":                         "false false 11 1s refused 6",
		"total = a + b*2: deleted":                    "true false 0 1s refused 6",
		"a + b*2: + to -":                             "true false -5 1s refused 6",
		"b*2: * to /":                                 "true false 5 1s refused 6",
		"2: plus 1":                                   "true false 15 1s refused 6",
		"time.Second: doubled":                        "true false 11 2s refused 6",
		`fmt.Errorf("refused %d", n-1): nil returned`: "true false 11 1s <nil>",
	}, got)
}

// Any site may be drawn, so all must compile, even together.
func TestEverySiteCompiles(t *testing.T) {
	slow.Long(t)
	root, scratch := moduleRoot(t), t.TempDir()
	sites, err := findSites(t.Context(), root, mutated...)
	require.NoError(t, err)
	require.Greater(t, len(sites), 10*count)
	require.NoError(t, writeCopy(root, scratch, draw(sites, 1, len(sites))))
	l, err := list(t.Context(), root, append(mutated, "./internal/tools/mutants/mutant")...)
	require.NoError(t, err)
	for _, folder := range l.folders {
		_, err := l.check(scratch, scratch+strings.TrimPrefix(folder, root))
		require.NoError(t, err)
	}
}

func TestDrawSurvivesUnrelatedEdits(t *testing.T) {
	var before, after []site
	for i := range 200 {
		s := site{file: "a.go", function: "f", text: fmt.Sprint("x", i), line: i, order: i}
		before = append(before, s)
		s.line += 7
		after = append(after, s)
	}
	after = append(after, site{file: "b.go", function: "g", text: "new"})
	names := func(sites []site, seed uint64) (names []string) {
		for _, s := range draw(sites, seed, 20) {
			names = append(names, s.name)
		}
		return names
	}
	require.Subset(t, names(before, 1), names(after, 1)[:19], "a new site displaces at most one")
	require.NotEqual(t, names(before, 1), names(before, 2))
}

func TestScore(t *testing.T) {
	caught := trial{Build: "b", Caught: "explore: durable", Search: time.Second}
	late := trial{Build: "b", Caught: "explore: durable", Search: fullLimit + 1}
	survived := trial{Build: "b", Search: fullLimit}
	for _, c := range []struct {
		name, reasons, figure, problem string
		rest                           []trial // beside nine that are caught
		unfinished                     int
	}{
		{"nine of ten", "m0 noticeable Rare.", "9 of the 10", "", []trial{survived}, 0},
		{
			"unnoticeable", "m0 noticeable Rare.\nm1 unnoticeable Same.", "9 of the 10", "",
			[]trial{survived, survived}, 0,
		},
		{"too late", "m0 noticeable Rare.\nm1 noticeable Slow.", "81 %", "fewer than 90", []trial{survived, late}, 0},
		{"no reason", "", "9 of the 10", "no reason for m0", []trial{survived}, 0},
		{"first pass", "m0 noticeable Rare.", "90 %", "", []trial{{Build: "b", Search: time.Second}}, 1},
		{"cut short", "m0 unnoticeable Same.", "1 of those were not tried", "", []trial{{}}, 0},
		{"caught after all", "m0 unnoticeable Same.", "10 of the 10", "", []trial{caught}, 0},
		{"other build", "", "10 of the 10", "", []trial{{Build: "a", Caught: "hangs in explore"}}, 1},
	} {
		t.Run(c.name, func(t *testing.T) {
			var mutants []site
			trials := map[string]trial{mutant.Watch: {Build: "b"}}
			for i, each := range append(c.rest, slices.Repeat([]trial{caught}, 9)...) {
				mutants = append(mutants, site{name: fmt.Sprint("m", i)})
				trials[mutants[i].name] = each
			}
			reasons, err := parseReasons(c.reasons)
			require.NoError(t, err)
			s := scoreOf(mutants, trials, reasons)
			require.Contains(t, s.figure(), c.figure)
			require.Equal(t, c.unfinished, s.unfinished)
			if c.problem == "" {
				require.NoError(t, s.check())
			} else {
				require.ErrorContains(t, s.check(), c.problem)
			}
		})
	}
}

func TestUnnoticeableMutantsComeLast(t *testing.T) {
	c := campaign{trials: trials(t.TempDir())}
	mutants := []site{{name: "same"}, {name: "rare"}, {name: "new"}}
	reasons := map[string]reason{"same": {noticeable: false}, "rare": {noticeable: true}}
	for arguments, want := range map[string][]string{
		"": {"rare", "new", "same"}, noticeable: {"rare", "new"}, "same new": {"new", "same"},
	} {
		names, err := c.choose(mutants, reasons, strings.Fields(arguments))
		require.NoError(t, err)
		require.Equal(t, want, names, arguments)
	}
}

func TestScenariosThatCanCatchAMutant(t *testing.T) {
	changed := map[string]bool{mutant.Changed + "m": true}
	a := attempt{name: "m", trial: trial{Simulated: map[string]outcome{"done nacos2": {}}}}
	a.control.Simulated = map[string]outcome{
		"slow nacos2":      {CPU: 2, Printed: changed},
		"quick nacos2":     {CPU: 1, Printed: changed},
		"done nacos2":      {Printed: changed},
		"failing nacos2":   {Printed: changed, Failed: []string{"durable"}},
		"unchanged nacos2": {Printed: map[string]bool{mutant.Reached + "m": true}},
	}
	var all []scenarios.Scenario
	for _, name := range []string{"slow", "quick", "done", "failing", "unchanged"} {
		all = append(all, scenarios.Scenario{Name: name, Profiles: []scenarios.Profile{scenarios.Nacos2}})
	}
	require.Equal(t, []scenarios.Scenario{all[1], all[0]}, a.scenariosLeft(all))
}

func TestReasons(t *testing.T) {
	text, err := os.ReadFile(filepath.Join(moduleRoot(t), reasonsFile))
	require.NoError(t, err)
	_, err = parseReasons(string(text))
	require.NoError(t, err)
	for _, wrong := range []string{"abcdef noticeable", "abcdef maybe Why.", "a noticeable Why.\na unnoticeable Why."} {
		_, err := parseReasons(wrong)
		require.Error(t, err, wrong)
	}
}
