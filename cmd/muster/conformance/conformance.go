// Package conformance implements muster conformance. It replays the recordings of real Nacos clusters against a
// simulated node or a running cluster, and scores the answers.
package conformance

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"math"
	"slices"
	"sync"

	"muster/conformance"
	"muster/internal/runner/live"
	"muster/internal/runner/system"
	"muster/internal/runner/system/open"
	"muster/internal/runner/system/source"
	"muster/model/pool"
	"muster/model/progress"
	"muster/model/run"
	"muster/nodes/golden"
	"muster/scenarios"
)

// Check is one replay of the recordings.
type Check struct {
	// Spec is the node to simulate. Target lists the addresses of a running cluster instead, separated by commas.
	Spec   source.Spec
	Target string
	Login  scenarios.Login
	// IsDisposable allows the cases that change the whole Target.
	IsDisposable bool
	// Profile selects one set of recordings. If it is empty, muster's node gets all, and any other nacos2.
	Profile string
	// Only selects the cases whose name contains it.
	Only string
	// Seed and Jobs apply to simulated clusters.
	Seed uint64
	Jobs int
	// Strict and Compatible are the required percentages of identical and of compatible cases. Without Compatible,
	// each case must be compatible, or be a deliberate difference of muster's node.
	Strict     float64
	Compatible *float64
	// Out, if not empty, is the folder for TableFile, JUnitFile and ResultsFile.
	Out            string
	Stdout, Stderr io.Writer

	// system is set by Run.
	system source.Resolved
}

// Run replays the cases and prints the score. The error has the code exit.Unexpected if too few cases match, or if
// muster's node has a difference that is not listed as deliberate.
func (c Check) Run(ctx context.Context) (err error) {
	profiles, err := c.profiles()
	if c.Compatible != nil {
		err = cmp.Or(err, checkPercent("--compatible", *c.Compatible))
	}
	if err := cmp.Or(err, checkPercent("--strict", c.Strict)); err != nil {
		return err
	}
	if c.system, err = c.resolve(); err != nil {
		return err
	}
	var excused map[string]string // only muster's node may differ deliberately
	if c.system.Server.Is(system.KindOwnNode) {
		excused = golden.Intended()
	} else {
		profiles = profiles[:1]
	}
	var results []golden.Result
	var left error
	if c.system.Can.StartNodes {
		results, err = c.simulate(ctx, profiles)
	} else if results, left, err = c.replayTarget(ctx, profiles[0]); err != nil {
		err = fmt.Errorf("--target: %w", err)
	}
	if err := cmp.Or(err, ctx.Err()); err != nil { // the first cases alone must not pass
		return errors.Join(err, left)
	}
	if left != nil { // the score is still shown, and a difference keeps its exit code
		defer func() { err = errors.Join(err, left) }()
	}
	if len(results) == 0 {
		return fmt.Errorf("--only %q matches no case; cases have names such as v1-instance/register-defaults", c.Only)
	}
	if c.Out != "" {
		if err := writeFiles(run.Folder(c.Out), results, excused); err != nil {
			return err
		}
	}
	return c.score(results, golden.Intended())
}

// resolve returns the resolved spec, with the target.
func (c Check) resolve() (none source.Resolved, err error) {
	if c.Target != "" {
		if c.Spec.Target, err = live.ParseTargets(c.Target); err != nil {
			return none, fmt.Errorf("--target: %w", err)
		}
	}
	if err := c.Spec.Check(source.Recordings); err != nil {
		return none, err
	}
	return c.Spec.Resolve()
}

// profiles returns the profiles to replay.
func (c Check) profiles() ([]string, error) {
	all := []string{"nacos2", "nacos1", "auth"}
	switch {
	case c.Profile == "":
		return all, nil
	case slices.Contains(all, c.Profile):
		return []string{c.Profile}, nil
	}
	return nil, fmt.Errorf("--profile must be nacos1, nacos2 or auth; got %q", c.Profile)
}

func checkPercent(flag string, value float64) error {
	if value < 0 || value > 100 || math.IsNaN(value) {
		return fmt.Errorf("%s must be a percentage from 0 to 100; got %g", flag, value)
	}
	return nil
}

// simulate replays the profiles' cases against the node on simulated machines.
func (c Check) simulate(ctx context.Context, profiles []string) ([]golden.Result, error) {
	root, err := scenarios.ModuleRoot(".")
	if err != nil {
		return nil, err
	}
	build := conformance.Build
	replacesNode := c.system.Server.Is(system.KindUsersNode)
	if replacesNode {
		build = conformance.BuildPlayer
	}
	stop := progress.IfSlow(c.Stderr, "building the programs for simulated machines …")
	built, err := build(ctx, root)
	stop()
	if err != nil {
		return nil, err
	}
	if replacesNode {
		on, err := open.Build(ctx, c.system, c.Stderr)
		if err != nil {
			return nil, err
		}
		built.UseNode(on.Programs.Node())
	}
	var all []golden.Result
	done := &counter{out: c.Stderr}
	for _, profile := range profiles {
		results, err := c.simulateProfile(ctx, built, profile, done)
		if err != nil {
			return nil, err
		}
		all = append(all, results...)
	}
	return all, nil
}

// simulateProfile replays the files of one profile, up to c.Jobs at a time. It stops at the first error.
func (c Check) simulateProfile(
	ctx context.Context, built *conformance.Programs, profile string, done *counter,
) ([]golden.Result, error) {
	cluster, err := built.BootContext(ctx, profile, c.Seed, c.Spec.Defects...)
	if err != nil {
		return nil, err
	}
	defer cluster.Close()
	type outcome struct {
		results []golden.Result
		err     error
	}
	replay := func(ctx context.Context, file string) outcome {
		played, err := cluster.Play(ctx, file, c.Only, c.Seed)
		done.add(len(played.Results))
		return outcome{played.Results, err}
	}
	var results []golden.Result
	files := golden.Files(profile)
	for o := range pool.Ordered(ctx, min(c.Jobs, len(files)), len(files), slices.Values(files), replay) {
		if o.err != nil {
			return nil, o.err
		}
		results = append(results, o.results...)
	}
	return results, nil
}

// counter prints a progress line for every 100 cases replayed.
type counter struct {
	mutex sync.Mutex
	out   io.Writer
	done  int
}

func (c *counter) add(more int) {
	const every = 100
	c.mutex.Lock()
	defer c.mutex.Unlock()
	before := c.done
	c.done += more
	if before/every != c.done/every {
		fmt.Fprintf(c.out, "%d cases replayed\n", c.done)
	}
}
