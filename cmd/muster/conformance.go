package main

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"math"
	"path/filepath"
	"sync"

	"github.com/spf13/cobra"

	"muster/conformance"
	"muster/internal/exit"
	"muster/internal/progress"
	"muster/internal/target"
	"muster/model/run"
	"muster/nodes/golden"
	"muster/reports"
	"muster/scenarios"
	"muster/scenarios/live"
)

// The files that `muster conformance --out` writes.
const (
	conformanceTable   = "conformance.md"
	conformanceJUnit   = "junit.xml"
	conformanceResults = "results.json"
)

// differencesShown is the maximum number of differing cases printed in full.
const differencesShown = 10

type conformanceFlags struct {
	target, profile, only, out string
	login                      loginFlags
	seed                       uint64
	strict, compatible         float64
	jobs                       int
}

func newConformanceCommand() *cobra.Command {
	var flags conformanceFlags
	command := &cobra.Command{
		Use:   "conformance",
		Short: "Compare a cluster's answers with recordings of real Nacos clusters",
		Long: `Replays recorded exchanges and compares the answers. They cover HTTP v1 and v2, gRPC with its pushes, and
UDP pushes. They were recorded from three-node clusters of Nacos 2.5.1, 1.4.8, and 2.5.0 with authentication.

A case is strictly alike if everything matches the recording. It is compatible if everything that a client acts on
matches: whether requests succeed, the codes and fields that SDKs read, and which pushes arrive. nodes/golden/doc.go
has the rules. Strictly alike cases also count as compatible.

By default the cluster is three of muster's nodes on simulated machines, where waiting takes no real time.

--target tests a running cluster instead. Give the addresses by which its nodes know each other; gRPC is expected on
each port plus 1000. Use a disposable cluster: the cases write to its public namespace and change its switches. If it
requires a login, give an administrator's --username. With one or two nodes, the cases that need three are skipped.

Exit codes: 0 passed; 1 fewer cases match than --strict or --compatible require, or muster's node differs in a case
that is not listed as intended; 2 the cases could not be played.`,
		Example: `  muster conformance                                # our node, in all profiles
  muster conformance --only grpc-subscribe          # one file of recordings
  muster conformance --target 10.0.0.1:8848,10.0.0.2:8848,10.0.0.3:8848 --out build/conformance
  muster conformance --target 127.0.0.1:8848 --profile nacos1 --compatible 90    # for CI: at least 90 %`,
		Args: noArguments,
		RunE: func(command *cobra.Command, _ []string) error {
			defer endAtSecondSignal(command.ErrOrStderr())()
			return flags.run(command)
		},
	}
	command.Flags().StringVar(&flags.target, "target", "",
		"addresses `ip:port,ip:port,ip:port` of a running cluster")
	flags.login.register(command)
	command.Flags().StringVar(&flags.profile, "profile", "",
		"the recordings to play: nacos1 (1.4.8), nacos2 (2.5.1; the default with --target) or auth "+
			"(2.5.0 with the users of nodes/golden/recordings/accounts)")
	command.Flags().StringVar(&flags.only, "only", "", "play only cases whose name (file/case) contains this `text`")
	command.Flags().StringVarP(&flags.out, "out", "o", "",
		"`folder` for "+conformanceTable+", "+conformanceJUnit+" and "+conformanceResults)
	seedFlag(command, &flags.seed, 1, "the seed of simulated worlds")
	command.Flags().Float64Var(&flags.strict, "strict", 0, "fail below this `percentage` of strictly alike cases")
	command.Flags().Float64Var(&flags.compatible, "compatible", 0, "fail below this `percentage` of compatible cases")
	countFlag(command, &flags.jobs, "jobs", "j", 2, "how many worlds to simulate in parallel")
	completeFlag(command, "profile", string(scenarios.Nacos1), string(scenarios.Nacos2), "auth")
	return command
}

func (f conformanceFlags) run(command *cobra.Command) error {
	profiles := []string{"nacos2", "nacos1", "auth"}
	switch f.profile {
	case "":
		if f.target != "" {
			profiles = profiles[:1]
		}
	case "nacos1", "nacos2", "auth":
		profiles = []string{f.profile}
	default:
		return fmt.Errorf("--profile %q: want nacos1, nacos2 or auth", f.profile)
	}
	who, err := f.login.read(f.target != "")
	if err != nil {
		return err
	}
	for flag, share := range map[string]float64{"strict": f.strict, "compatible": f.compatible} {
		if share < 0 || share > 100 || math.IsNaN(share) {
			return fmt.Errorf("--%s %g: want per cent, from 0 to 100", flag, share)
		}
	}
	var results []golden.Result
	meant := map[string]string{}
	if f.target != "" {
		results, err = f.playTarget(command, profiles[0], who)
	} else {
		meant = golden.Meant()
		results, err = f.simulate(command, profiles)
	}
	if err != nil {
		return err
	}
	if len(results) == 0 {
		return fmt.Errorf("--only %q: no case has this in its name, such as v1-instance/register-defaults", f.only)
	}
	if f.out != "" {
		if err := writeConformance(run.Folder(f.out), results, meant); err != nil {
			return err
		}
	}
	return f.conclude(command.OutOrStdout(), results, golden.Meant())
}

// playTarget plays a profile's cases against a running cluster.
func (f conformanceFlags) playTarget(
	command *cobra.Command, profile string, who scenarios.Login,
) ([]golden.Result, error) {
	ctx := command.Context()
	urls, err := live.ParseTargets(f.target)
	if err != nil {
		return nil, fmt.Errorf("--target: %w", err)
	}
	cluster, err := target.Reach(ctx, urls)
	if err == nil && (who.Name != "" || profile != "auth") { // cases about authentication log in themselves
		err = target.CheckLogin(ctx, urls, who)
	}
	if err != nil {
		return nil, fmt.Errorf("--target: %w", err)
	}
	cluster.Login = who
	watch := &counter{out: command.ErrOrStderr()}
	results, err := cluster.Play(ctx, golden.Files(profile), f.only, func(golden.Result) { watch.count(1) })
	if err != nil {
		return nil, fmt.Errorf("--target: %w", err)
	}
	return results, nil
}

// simulate plays the profiles' cases against muster's node on simulated machines.
func (f conformanceFlags) simulate(command *cobra.Command, profiles []string) ([]golden.Result, error) {
	root, err := scenarios.ModuleRoot(".")
	if err != nil {
		return nil, err
	}
	built := progress.IfSlow(command.ErrOrStderr(), "building the programs for simulated machines …")
	programs, err := conformance.Build(command.Context(), root)
	built()
	if err != nil {
		return nil, err
	}
	var results []golden.Result
	watch := &counter{out: command.ErrOrStderr()}
	for _, profile := range profiles {
		of, err := f.simulateOne(command.Context(), programs, profile, watch)
		if err != nil {
			return nil, err
		}
		results = append(results, of...)
	}
	return results, nil
}

// simulateOne plays the files of one profile, up to f.jobs at a time.
func (f conformanceFlags) simulateOne(
	ctx context.Context, programs *conformance.Programs, profile string, watch *counter,
) ([]golden.Result, error) {
	cluster, err := programs.Boot(profile, f.seed)
	if err != nil {
		return nil, err
	}
	defer cluster.Close()
	files := golden.Files(profile)
	played, failures := make([]conformance.Played, len(files)), make([]error, len(files))
	slots := make(chan struct{}, f.jobs)
	var all sync.WaitGroup
	for i, file := range files {
		slots <- struct{}{}
		all.Go(func() {
			defer func() { <-slots }()
			played[i], failures[i] = cluster.Play(ctx, file, f.only, f.seed)
			watch.count(len(played[i].Results))
		})
	}
	all.Wait()
	var results []golden.Result
	for i := range files {
		if failures[i] != nil {
			return nil, failures[i]
		}
		results = append(results, played[i].Results...)
	}
	return results, nil
}

// counter prints a progress line for every 100 cases played.
type counter struct {
	mutex sync.Mutex
	out   io.Writer
	done  int
}

func (c *counter) count(more int) {
	const often = 100
	c.mutex.Lock()
	defer c.mutex.Unlock()
	before := c.done
	c.done += more
	if before/often != c.done/often {
		fmt.Fprintf(c.out, "%d cases played\n", c.done)
	}
}

// differenceLists matches the files that list the intended differences of muster's node.
const differenceLists = "nodes/golden/recordings/differences-*.md"

// conclude prints the results and returns the command's error. For muster's node it only counts the intended
// differences. For a target, which may run that node too, it prints them last with their listed reasons.
func (f conformanceFlags) conclude(out io.Writer, results []golden.Result, meant map[string]string) error {
	differ, unmeant, meantTo := 0, 0, 0
	var unlistedFirst, listedLast []golden.Result
	for _, r := range results {
		if _, listed := meant[r.Name()]; listed {
			listedLast = append(listedLast, r)
		} else {
			unlistedFirst = append(unlistedFirst, r)
		}
	}
	for _, r := range append(unlistedFirst, listedLast...) {
		if r.Outcome != golden.Different && r.Outcome != golden.Compatible {
			continue
		}
		reason, listed := meant[r.Name()]
		if listed {
			meantTo++
		}
		if listed && f.target == "" {
			continue
		}
		unmeant++
		if r.Outcome == golden.Compatible {
			continue
		}
		if differ++; differ > differencesShown {
			continue
		}
		fmt.Fprintf(out, "%s: %s\n", r.Name(), r.About)
		if listed {
			fmt.Fprintf(out, "    a known difference of muster's node: %s (%s)\n", reason, differenceLists)
		}
		for _, d := range r.Differences {
			if !d.Minor {
				fmt.Fprintf(out, "    %s\n", d.Text)
			}
		}
	}
	if differ > differencesShown {
		where := "--out FOLDER saves them all"
		if f.out != "" {
			where = "all of them are in " + filepath.Join(f.out, conformanceTable)
		}
		fmt.Fprintf(out, "and %d more that differ: %s\n", differ-differencesShown, where)
	}
	matrix := golden.MatrixOf(results)
	fmt.Fprint(out, matrix)
	if meantTo > 0 {
		fmt.Fprintf(out, "%d of those that are not strictly alike are listed with their reasons in %s\n",
			meantTo, differenceLists)
	}
	if f.out != "" {
		fmt.Fprintln(out, filepath.Join(f.out, conformanceTable))
	}
	strict, compatible := matrix.All.Shares()
	switch {
	case strict < f.strict:
		return exit.Unexpectedf("%.1f %% are strictly alike: want %g %%", strict, f.strict)
	case compatible < f.compatible:
		return exit.Unexpectedf("%.1f %% are compatible: want %g %%", compatible, f.compatible)
	case f.target == "" && unmeant > 0:
		return exit.Unexpectedf("%d cases of our own node differ that are not meant to (nodes/golden/recordings)",
			unmeant)
	}
	return nil
}

// writeConformance writes the results as Markdown, JSON and JUnit XML.
func writeConformance(folder run.Folder, results []golden.Result, meant map[string]string) error {
	if err := folder.WriteFile(conformanceTable, []byte(golden.Markdown(results, meant))); err != nil {
		return err
	}
	text, err := json.MarshalIndent(results, "", " ")
	if err != nil {
		return fmt.Errorf("results as JSON: %w", err)
	}
	if err := folder.WriteFile(conformanceResults, append(text, '\n')); err != nil {
		return err
	}
	var junit bytes.Buffer
	if err := reports.WriteSuites(&junit, suites(results, meant)); err != nil {
		return err
	}
	return folder.WriteFile(conformanceJUnit, junit.Bytes())
}

// suites converts results to one JUnit suite per topic. A case fails if a client would notice the difference and it is
// not intended.
func suites(results []golden.Result, meant map[string]string) []reports.Suite {
	var all []reports.Suite
	for _, topic := range golden.Topics {
		suite := reports.Suite{Name: topic}
		for _, r := range results {
			if r.Topic != topic {
				continue
			}
			one := reports.SuiteCase{Name: r.Name() + ": " + r.About}
			reason, listed := meant[r.Name()]
			switch {
			case r.Outcome == golden.Skipped:
				one.Skipped = "holds for three members, or asks more nodes than there are"
			case r.Outcome == golden.Different && listed:
				one.Skipped = "meant to differ: " + reason
			case r.Outcome == golden.Different:
				one.Failure = r.Worst()
				for _, d := range r.Differences {
					one.Text += d.Text + "\n"
				}
			}
			suite.Cases = append(suite.Cases, one)
		}
		if len(suite.Cases) > 0 {
			all = append(all, suite)
		}
	}
	return all
}
