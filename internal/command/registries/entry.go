package registries

import (
	"context"
	"errors"
	"fmt"
	"runtime"
	"slices"
	"strings"
	"sync"

	"muster/internal/harness/runner"
	"muster/internal/system/open"
	"muster/internal/system/source"
	"muster/registries/known"
	"muster/scenarios"
	"muster/scenarios/live"
	"muster/scenarios/simulated"
	"muster/sim/trace"
)

// OwnNode is the name of muster's own node among the registries.
const OwnNode = "muster"

// PublishedSeeds is the least number of runs in a published row.
const PublishedSeeds = 3

// TableBegin is the line in a page that precedes the table.
const TableBegin = "<!-- table: muster registries --left --page docs/registries.md -->\n"

// entry is a system that has one row in each table.
type entry struct {
	name string
	spec source.Spec
	// runner fetches and builds the system, once. It is nil if nothing may be built.
	runner func() (runner.Runner, error)
}

// entries returns each system on each of the chosen stages on which it is compared.
func (c Comparison) entries(ctx context.Context) (all []entry, _ error) {
	names := c.Registries
	if len(c.Tags) > 0 && c.Node == "" {
		return nil, errors.New("--tags applies to your own package, so it needs --node")
	}
	if !c.named() {
		names = []string{OwnNode}
		for _, registry := range known.All() {
			for _, version := range registry.Facts().Versions {
				names = append(names, registry.Facts().Name+"@"+version)
			}
		}
	}
	var candidates []entry
	var offStage []string
	for _, name := range names {
		if name == OwnNode {
			if !slices.Contains(c.Stages, scenarios.StageSimulated) {
				offStage = append(offStage, name)
			}
			candidates = append(candidates, entry{name: "muster's node, simulated"})
			continue
		}
		registry, version, err := known.Find(name)
		if err != nil {
			return nil, err
		}
		label := registry.Facts().Name + " " + version
		candidates = append(candidates, entry{name: label, spec: source.Spec{Registry: name, Live: true}})
		if registry.Facts().Guest != nil {
			candidates = append(candidates, entry{name: label + ", simulated", spec: source.Spec{Registry: name}})
		} else if !slices.Contains(c.Stages, scenarios.StageLive) {
			offStage = append(offStage, name)
		}
	}
	if c.Node != "" {
		candidates = append(candidates,
			entry{name: c.Node, spec: source.Spec{Node: c.Node, Tags: c.Tags, Live: true}},
			entry{name: c.Node + ", simulated", spec: source.Spec{Node: c.Node, Tags: c.Tags}})
	}
	for _, path := range c.Systems {
		described, err := fileEntries(path)
		if err != nil {
			return nil, err
		}
		candidates = append(candidates, described...)
		if len(described) == 1 &&
			!slices.Contains(c.Stages, scenarios.StageLive) {
			offStage = append(offStage, path)
		}
	}
	for _, e := range candidates {
		var err error
		if e.spec, err = e.spec.Resolve(); err != nil {
			return nil, err
		}
		d := e.spec.Describe()
		if !slices.Contains(c.Stages, d.Placement.Stage) {
			continue
		}
		jobs := c.Jobs
		if d.Can.Fork {
			jobs = runtime.NumCPU()
		}
		if !c.NoRun {
			e.runner = sync.OnceValues(func() (runner.Runner, error) {
				on, err := open.New(ctx, e.spec, c.Stderr)
				options := simulated.Options{Trace: trace.Normal}
				return runner.Runner{System: on, Options: options, Jobs: jobs, Share: d.Can.Fork}, err
			})
		}
		all = append(all, e)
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

// fileEntries returns the registry of a system file on real processes, and on simulated machines if it can run there.
func fileEntries(path string) ([]entry, error) {
	spec, err := source.Spec{System: path, Live: true}.Resolve()
	if err != nil {
		return nil, err
	}
	name := strings.Replace(spec.Registry, "@", " ", 1)
	if factor := spec.Describe().Timers.Stretch(); factor > 1 { // the headings give the catalog's times
		name += fmt.Sprintf(" (faults last %d times as long)", factor)
	}
	all := []entry{{name: name, spec: spec}}
	if spec.Describe().Can.Simulate {
		all = append(all, entry{name: name + ", simulated", spec: source.Spec{System: path}})
	}
	return all, nil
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
		current = live.OfThisBuild(made) && j.Folder.Intact(made) == nil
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
