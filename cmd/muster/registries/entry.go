package registries

import (
	"cmp"
	"context"
	"fmt"
	"runtime"
	"slices"
	"strings"
	"sync"

	"muster/internal/runner"
	"muster/internal/runner/simulated"
	"muster/internal/runner/stage"
	"muster/internal/runner/system/open"
	"muster/internal/runner/system/source"
	"muster/registries/known"
	"muster/scenarios"
	"muster/sim/trace"
)

// OwnNode is the name of muster's own node among the registries.
const OwnNode = "muster"

// PublishedSeeds is the least number of runs in a published row.
const PublishedSeeds = 3

// TableBegin is the line in a page that precedes the table.
const TableBegin = "<!-- table: muster registries --no-run --page docs/registries.md -->\n"

// entry is a system that has one row in each table.
type entry struct {
	name string
	spec source.Resolved
	// runner fetches and builds the system, once. It is nil if nothing may be built.
	runner func() (runner.Runner, error)
}

// entries returns each system on each of the chosen stages on which it is compared.
func (c Comparison) entries(ctx context.Context) (all []entry, _ error) {
	names := c.Registries
	node := source.Spec{Node: c.Node, Tags: c.Tags, Live: true}
	if err := node.Check(); err != nil {
		return nil, err
	}
	if !c.named() {
		names = []string{OwnNode}
		for _, registry := range known.All() {
			for _, version := range registry.Facts().Versions {
				names = append(names, registry.Facts().Name+"@"+version)
			}
		}
	}
	var specs []source.Spec
	for _, name := range names {
		if name == OwnNode {
			specs = append(specs, source.Spec{})
			continue
		}
		if _, _, err := known.Find(name); err != nil { // the error of Resolve would name --registry
			return nil, err
		}
		specs = append(specs, source.Spec{Registry: name, Live: true})
	}
	if c.Node != "" {
		specs = append(specs, node)
	}
	for _, path := range c.Systems {
		specs = append(specs, source.Spec{System: path, Live: true})
	}
	var offStage []string
	for _, spec := range specs {
		rows, err := entriesOf(spec)
		if err != nil {
			return nil, err
		}
		rows = slices.DeleteFunc(rows, func(e entry) bool { return !slices.Contains(c.Stages, e.spec.Placement.Stage) })
		if len(rows) == 0 {
			offStage = append(offStage, cmp.Or(spec.Registry, spec.System, OwnNode))
		}
		all = append(all, rows...)
	}
	for i := 0; i < len(all) && !c.NoRun; i++ {
		all[i].runner = sync.OnceValues(func() (runner.Runner, error) { return c.newRunner(ctx, all[i].spec) })
	}
	if len(all) == 0 {
		return nil, fmt.Errorf("--stage leaves nothing to run: %s is only simulated, some run on both stages (%s), "+
			"and the others only live", OwnNode, strings.Join(source.SimulatedRegistries(), ", "))
	}
	if len(offStage) > 0 && c.named() {
		fmt.Fprintf(c.Stderr, "not measured, because --stage excludes their only stage: %s\n",
			strings.Join(offStage, ", "))
	}
	return all, nil
}

// entriesOf returns a system as a spec places it. If that is on real processes, it adds the system on simulated
// machines if it can run there.
func entriesOf(spec source.Spec) ([]entry, error) {
	resolved, err := spec.Resolve()
	if err != nil {
		return nil, err
	}
	name := cmp.Or(strings.Replace(resolved.Registry, "@", " ", 1), spec.Node, resolved.Server.Name)
	// The headings give the catalog's times.
	if factor := resolved.Timers.Stretch(); factor > 1 && spec.System != "" {
		name += fmt.Sprintf(" (faults last %d times as long)", factor)
	}
	if !spec.Live {
		return []entry{{name: name + ", simulated", spec: resolved}}, nil
	}
	var others []entry
	if resolved.Can.Simulate {
		spec.Live = false
		others, err = entriesOf(spec)
	}
	return append([]entry{{name: name, spec: resolved}}, others...), err
}

// newRunner fetches and builds a system.
func (c Comparison) newRunner(ctx context.Context, spec source.Resolved) (runner.Runner, error) {
	chosen := slices.DeleteFunc(scenarios.Catalog(), func(s scenarios.Scenario) bool {
		return !c.Catalog && !slices.Contains(c.Scenarios, s.Name)
	})
	on, err := open.Build(ctx, spec, c.Stderr, chosen...)
	r := runner.Runner{System: on, Options: simulated.Options{Trace: trace.Normal}, Jobs: c.Jobs}
	if spec.Placement.IsSimulated() {
		r.Jobs = runtime.NumCPU()
		r.Share = true
	}
	return r, err
}

// current reports whether a job's folder holds its finished run by this build. With publishable, the run must also
// qualify for the manual.
func (e entry) current(ctx context.Context, j scenarios.Job, publishable bool) bool {
	if !measurable(j.Folder) {
		return false
	}
	if publishable {
		return e.unpublishable(ctx, j) == nil
	}
	r, err := e.runner()
	return err == nil && r.Finished(ctx, j)
}

// unpublishable returns why a job's finished run must not go into a page, or nil if it may.
func (e entry) unpublishable(ctx context.Context, j scenarios.Job) error {
	made, err := j.Folder.ReadRun()
	switch {
	case err != nil:
		return err
	case made.Stage == scenarios.StageLive && made.Host == nil:
		return fmt.Errorf("seed %d has no record of the host's load", j.Seed)
	case made.Host != nil && made.Host.Overloaded != "":
		return fmt.Errorf("seed %d ran on an overloaded host", j.Seed)
	}
	var current bool
	if e.runner == nil { // only muster's own build can be compared
		current = stage.OfThisBuild(made) && j.Folder.Intact(made) == nil
	} else {
		r, err := e.runner()
		if err != nil {
			return err
		}
		current = r.Finished(ctx, j)
	}
	if !current {
		return fmt.Errorf("the run of seed %d is damaged or from another build", j.Seed)
	}
	return nil
}

// withheld returns why the row of the given finished runs must not go into a page, or nil if it may.
func (e entry) withheld(ctx context.Context, jobs []scenarios.Job) error {
	if len(jobs) < PublishedSeeds {
		return fmt.Errorf("a row needs %d seeds, got %d", PublishedSeeds, len(jobs))
	}
	for _, j := range jobs {
		if err := e.unpublishable(ctx, j); err != nil {
			return err
		}
	}
	return nil
}
