package main

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/internal/command/replay"
	scenarioscmd "muster/internal/command/scenarios"
	"muster/internal/engine/exit"
	"muster/internal/engine/runner"
	"muster/internal/engine/runner/runnertest"
	"muster/model"
	"muster/model/run"
	"muster/reports"
	"muster/scenarios"
)

// invoke runs a command line and returns its exit code and output.
func invoke(t *testing.T, arguments ...string) (code int, stdout, stderr string) {
	var out, err bytes.Buffer
	code = execute(t.Context(), arguments, &out, &err)
	return code, out.String(), err.String()
}

// scenarioFile writes scenarios to a file and returns its path.
func scenarioFile(t *testing.T, all ...scenarios.Scenario) string {
	text, err := json.Marshal(all)
	require.NoError(t, err)
	path := filepath.Join(t.TempDir(), "own.json")
	require.NoError(t, os.WriteFile(path, text, 0o666))
	return path
}

// ownScenario writes a file with scenarios that are like calm but for their names.
func ownScenario(t *testing.T, names ...string) string {
	var own []scenarios.Scenario
	for _, name := range names {
		s := scenarios.Catalog()[0]
		s.Name = name
		own = append(own, s)
	}
	return scenarioFile(t, own...)
}

func TestScenariosOfFilesAreChosen(t *testing.T) {
	chosen, err := scenarioscmd.Choose([]string{"split", ownScenario(t, "mine", "yours"), "split"})
	require.NoError(t, err)
	var names []string
	for _, s := range chosen {
		names = append(names, s.Name)
	}
	require.Equal(t, []string{"split", "mine", "yours"}, names)
}

func TestWrongCommandLines(t *testing.T) {
	empty := t.TempDir()
	mine, other, both := ownScenario(t, "mine"), ownScenario(t, "mine"), ownScenario(t, "mine", "yours")
	cases := []struct {
		arguments []string
		want      string
	}{
		{[]string{"simulat"}, `unknown command "simulat"`},
		{[]string{"help", "nosuch"}, `unknown command "nosuch"`},
		{[]string{"simulate", "mine.jsn"}, "or a file that ends in .json"},
		{[]string{"live", "etcd"}, "etcd is a registry, not a scenario; try leader-killed --registry etcd"},
		{[]string{"simulate", "leader-isolatd"}, "did you mean leader-isolated?"},
		{[]string{"simulate", "--seeds", "0"}, `invalid argument "0" for "--seeds" flag: must be at least 1`},
		{[]string{"simulate", "--tags", "a"}, "--tags applies to your own packages, so it needs --node"},
		{[]string{"build", ".", "--tags", "a,!b"}, `only letters, digits, underscores and dots; got "!b"`},
		{[]string{"simulate", "--jobs", "0"}, `"-j, --jobs" flag: must be at least 1`},
		{[]string{"simulate", "--seeds", "abc"},
			`invalid argument "abc" for "--seeds" flag: must be a whole number such as 4`},
		{[]string{"fork", "--seeds", "1.5"},
			`invalid argument "1.5" for "--seeds" flag: must be a whole number such as 4`},
		{[]string{"simulate", "-j", "two"},
			`invalid argument "two" for "-j, --jobs" flag: must be a whole number such as 4`},
		{[]string{"simulate", "--seed", "x"},
			`invalid argument "x" for "--seed" flag: must be a whole number such as 7`},
		{[]string{"simulate", "calm", "--defect", "liveness/nope"},
			"--defect liveness/nope: unknown defect: choose one of connected/neverRedo"},
		{[]string{"simulate", "calm", "--defect", "liveness/neverExpir"},
			"--defect liveness/neverExpir: unknown defect: did you mean liveness/neverExpire?\n"},
		{[]string{"simulate", "calm", "--defect", "neverexpire"}, "did you mean liveness/neverExpire?\n"},
		{[]string{"simulate", "--regsitry", "etcd"}, "unknown flag: --regsitry: did you mean --registry?"},
		{[]string{"simulate", "-seed=3"}, "did you mean --seed?"},
		{[]string{"scenarios", "nothing-like-it"}, "`muster scenarios` lists them all"},
		{[]string{"live"},
			"muster live needs a SCENARIO (muster scenarios lists them) or a scenario file, for example:\n" +
				"  muster live leader-killed\n"},
		{[]string{"simulate", "nowhere.json"}, "scenario: open nowhere.json"},
		{[]string{"simulate", mine, other}, "both define a scenario mine; rename one"},
		{[]string{"live", both}, both + " holds 2 scenarios, but muster live runs exactly one"},
		{[]string{"live", "clam"}, "did you mean calm?"},
		{[]string{"live", "calm", "--target", "localhost"},
			`--target: invalid address "localhost"; list all nodes, as in 10.0.0.1:8848,10.0.0.2:8848`},
		{[]string{"live", "calm", "--target", "localhost:1", "--defect", "liveness/neverExpire"},
			"--target uses nodes that already run, so it cannot be combined with --node, --node-next or --defect"},
		{[]string{"live", "leader-killed", "--target", "localhost:1"},
			"leader-killed injects faults, which --target does not allow; choose one of calm, "},
		{[]string{"live", "anything-goes", "--target", "localhost:1"}, "anything-goes injects faults"},
		{[]string{"conformance", "--target", "localhost"}, `--target: invalid address "localhost"; list all nodes`},
		{[]string{"completion", "tcsh"}, `there is no completion for "tcsh"; choose bash, fish, powershell or zsh`},
		{[]string{"compare"},
			"muster compare needs two sets of runs (folders of runs, or baseline files), for example:\n  muster compare"},
		{[]string{"compare", "--write", "x", "a", "b"}, "muster compare --write needs one set of runs"},
		{[]string{"live", "calm", "--username", "shop"}, "--username and --password need --target"},
		{[]string{"live", "calm", "--target", "http://127.0.0.1:1", "--password", "x"},
			"--password needs --username"},
		{[]string{"conformance", "--target", "127.0.0.1:1", "--username", "shop"},
			"needs --password, or MUSTER_PASSWORD in the environment"},
		{[]string{"conformance", "--profile", "nacos3"}, `--profile must be nacos1, nacos2 or auth; got "nacos3"`},
		{[]string{"conformance", "--jobs", "0"}, `"-j, --jobs" flag: must be at least 1`},
		{[]string{"conformance", "--strict", "101"}, "--strict must be a percentage from 0 to 100; got 101"},
		{[]string{"conformance", "--compatible", "-1"}, "--compatible must be a percentage from 0 to 100"},
		{[]string{"conformance", "calm"}, `muster conformance takes only flags, not "calm"`},
		{[]string{"replay", empty}, "cannot replay " + empty},
		{[]string{"check", empty}, "no run folder here"},
		{[]string{"check", filepath.Join(empty, "none")}, "no run folder at " + filepath.Join(empty, "none")},
		{[]string{"trace", filepath.Join(empty, "none")},
			"no run folder or trace file at " + filepath.Join(empty, "none")},
		{[]string{"diff", filepath.Join(empty, "none"), empty},
			"no run folder or trace file at " + filepath.Join(empty, "none")},
		{[]string{"run", "./nope"}, "muster: no package at ./nope; give the folder or import path of a main package"},
		{[]string{"run", "nope"},
			"muster: nope is neither a folder nor the import path of a main package: " +
				"package nope is not in std"},
		{[]string{"run", "example.org/nope"},
			"example.org/nope is neither a folder nor the import path of a main package: " +
				"no required module provides package"},
		{[]string{"run", "../../model"},
			"no program at ../../model: package model is a library, not a main package"},
		{[]string{"build", empty}, "no program at " + empty + ": "},
		{[]string{"build"}, "muster build needs a PACKAGE"},
		{[]string{"live", "calm", "split"},
			"needs a SCENARIO (muster scenarios lists them) or a scenario file, not 2 arguments, for example"},
		{[]string{"simulate", "calm", "--node", "./nope"}, "--node: no package at ./nope"},
		{[]string{"simulate", "calm", "--node-next", "../registry"},
			"--node-next needs a scenario that upgrades nodes"},
		{[]string{"simulate", "calm", "rolling-upgrade", "--node-next", "nope"},
			"--node-next: nope is neither a folder nor"},
		{[]string{"check"},
			"muster check needs run folders, or folders of runs, for example:\n" +
				"  muster check runs/leader-isolated-seed7"},
		{[]string{"report", empty}, "no run folder here"},
		{[]string{"compare", empty}, "compare needs two sets of runs"},
		{[]string{"compare", empty, filepath.Join(empty, "none")}, "no run folder here"},
		{[]string{"compare", "--write", "x.json", empty, empty}, "needs one set of runs, not 2"},
	}
	for _, c := range cases {
		t.Run(fmt.Sprint(c.arguments), func(t *testing.T) {
			code, _, stderr := invoke(t, c.arguments...)
			require.Equal(t, exit.Failed, code)
			require.Contains(t, stderr, c.want)
		})
	}
}

func TestScenariosAreListed(t *testing.T) {
	code, listed, _ := invoke(t, "scenarios")
	require.Equal(t, exit.OK, code)
	for _, s := range scenarios.Catalog() {
		require.Contains(t, listed, s.Name)
		require.Contains(t, listed, s.Claim)
	}

	code, text, _ := invoke(t, "scenarios", "--json", "calm", "calm", "split")
	require.Equal(t, exit.OK, code)
	var parsed []scenarios.Scenario
	require.NoError(t, json.Unmarshal([]byte(text), &parsed))
	require.Len(t, parsed, 2, "each once")
	require.Equal(t, scenarios.Nodes(5), parsed[1].Cluster)
}

func TestShellsCompleteScenarios(t *testing.T) {
	_, offers, _ := invoke(t, "__complete", "simulate", "leader-isolated", "lead")
	require.Contains(t, offers, "leader-killed\t")
	require.NotContains(t, offers, "leader-isolated\t", "it stands there already")
	_, offers, _ = invoke(t, "__complete", "live", "calm", "")
	require.NotContains(t, offers, "leader-killed", "a live run is of one scenario")
	for flag, want := range map[string]string{"--trace": "faults\n", "--protocol": "grpc\n", "--profile": "nacos1\n"} {
		_, offers, _ = invoke(t, "__complete", "simulate", flag, "")
		require.Contains(t, offers, want)
	}
	_, offers, _ = invoke(t, "__complete", "trace", "--kind", "")
	require.Contains(t, offers, "console\n")
}

func TestHelpTeachesByExample(t *testing.T) {
	for _, command := range newRoot().Commands() {
		require.NotEmptyf(t, command.Example, "%s has no example", command.Name())
	}
}

func TestOnlyWholeSimulatedRunsAreReplayed(t *testing.T) {
	details, err := scenarios.Catalog()[0].JSON()
	require.NoError(t, err)
	simulated := run.Run{Format: run.Format, Stage: scenarios.StageSimulated, Seed: 7, Details: details}
	live, broken, bare := simulated, simulated, simulated
	live.Stage, live.Replay = scenarios.StageLive, "muster live calm --seed 7"
	broken.Interrupted = "canceled at 3s"
	bare.Details = nil

	require.NoError(t, replay.CheckRepeatable(simulated))
	for want, r := range map[string]run.Run{
		"this needs a simulated run, and the run was live (to run it again: muster live calm --seed 7)": live,
		"the run is incomplete: canceled at 3s":                                                         broken,
		"the run has no scenario":                                                                       bare,
	} {
		folder := run.Folder(t.TempDir())
		require.NoError(t, folder.WriteJSON(run.RunFile, r))
		code, _, stderr := invoke(t, "replay", string(folder))
		require.Equal(t, exit.Failed, code)
		require.Contains(t, stderr, want)
	}
}

func TestBaselinesThatAreWrittenAreNamed(t *testing.T) {
	at := t.TempDir()
	j := runnertest.Jobs(filepath.Join(at, "runs"), 1)[0]
	require.NoError(t, runner.Runner{System: runnertest.Quiet()}.One(t.Context(), j).Err)
	path := filepath.Join(at, "baseline.json")
	code, stdout, stderr := invoke(t, "compare", "--write", path, filepath.Join(at, "runs"))
	require.Equal(t, exit.OK, code, stderr)
	require.Equal(t, path+": baseline of 1 run\n", stdout)
	require.FileExists(t, path)
}

func TestDamagedFolderDoesNotHideTheOthers(t *testing.T) {
	at := t.TempDir()
	for _, name := range []string{"damaged", "whole-one", "whole-two"} {
		folder := run.Folder(filepath.Join(at, name))
		require.NoError(t, os.MkdirAll(string(folder), 0o777))
		require.NoError(t, folder.WriteJSON(run.RunFile, run.Run{
			Format: run.Format, Scenario: name, Stage: scenarios.StageSimulated,
		}))
		header := model.Header{Format: model.HistoryFormat, Scenario: name}
		line, err := json.Marshal(header)
		require.NoError(t, err)
		require.NoError(t, folder.WriteFile(run.HistoryFile, append(line, '\n')))
		require.NoError(t, folder.WriteJSON(run.PlanFile, run.Plan{Format: run.Format}))
	}
	require.NoError(t, os.WriteFile(filepath.Join(at, "damaged", run.RunFile), []byte("{"), 0o666))
	for _, command := range []string{"check", "report"} {
		code, stdout, stderr := invoke(t, command, at)
		require.Equal(t, exit.Failed, code, command)
		require.Contains(t, stderr, filepath.Join(at, "damaged"), command)
		require.Contains(t, stdout, "whole-one", command)
		require.Contains(t, stdout, "whole-two", command)
		code, stdout, stderr = invoke(t, command, filepath.Join(at, "none"), filepath.Join(at, "whole-two"))
		require.Equal(t, exit.Failed, code, command)
		require.Contains(t, stderr, "no run folder at "+filepath.Join(at, "none"), command)
		require.Contains(t, stdout, "whole-two", command)
	}
	require.FileExists(t, filepath.Join(at, reports.IndexFile))

	// A folder with one run below it gets an index page too. A run folder gets none.
	require.NoError(t, os.RemoveAll(filepath.Join(at, "damaged")))
	require.NoError(t, os.RemoveAll(filepath.Join(at, "whole-two")))
	for _, command := range []string{"check", "report"} {
		require.NoError(t, os.RemoveAll(filepath.Join(at, reports.IndexFile)))
		_, _, stderr := invoke(t, command, at)
		require.FileExists(t, filepath.Join(at, reports.IndexFile), stderr)
		invoke(t, command, filepath.Join(at, "whole-one")+"/")
		require.NoFileExists(t, filepath.Join(at, "whole-one", reports.IndexFile))
	}
}
