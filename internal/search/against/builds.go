package against

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"reflect"
	"slices"

	"muster/checker"
	"muster/checker/knownfile"
	"muster/checker/regression"
	"muster/checker/verdict"
	"muster/internal/runner/simulated"
	"muster/internal/runner/system/open"
	"muster/internal/search/control"
	"muster/internal/search/exact"
	"muster/model/run"
	"muster/scenarios"
	"muster/sim"
)

// builds runs cases on the two builds, in memory. It is safe for concurrent use.
type builds struct {
	base, changed *open.System
	exact.Builds
	// restrict applies the flags of a search to a scenario of the catalog, and reports whether anything is left of it.
	restrict func(scenarios.Scenario) (scenarios.Scenario, bool)
	cache    cache
	// baseKey identifies the base's node, the clients, and this executable with its simulator and checkers.
	baseKey string
}

// outcome is what a comparison keeps of a run.
type outcome struct {
	Sample regression.Sample `json:"sample"`
	// Unable, if not empty, says why the build cannot run the case at all.
	Unable string `json:"unable,omitempty"`
	// Unplayable is set if a fault could not be injected with this seed.
	Unplayable bool      `json:"unplayable,omitempty"`
	Run        exact.Run `json:"run"`
	// Missed is set if a fault never met the call at which it aimed.
	Missed bool `json:"missed,omitempty"`

	// scenario is what has run, without the defects of the new build.
	scenario       scenarios.Scenario
	hits           []sim.Hit
	known          map[string]int
	decided        []verdict.Property
	exited, cached bool
}

// broken reports whether the run violated a property or ended early.
func (o *outcome) broken() bool {
	return slices.ContainsFunc(o.Sample.Failures, regression.Failure.Broken)
}

func (c *comparison) openBuilds(ctx context.Context, changed *open.System) (b builds, err error) {
	b = builds{changed: changed, cache: openCache(c.Again)}
	b.restrict = func(s scenarios.Scenario) (scenarios.Scenario, bool) { return s, true }
	if b.base, err = changed.OpenBase(ctx, c.named, c.Log); err == nil {
		b.Builds = exact.Builds{Base: b.base.Programs, Changed: changed.Programs, Defects: changed.Spec.Defects}
		b.baseKey, err = b.base.Programs.Build()
	}
	return b, err
}

// identical reports whether both builds have the same code.
func (b *builds) identical(ctx context.Context) bool {
	return len(b.Defects) == 0 && control.SameProgram(ctx, b.base, b.changed)
}

// runChanged runs a case on the new build.
func (b *builds) runChanged(ctx context.Context, of *candidate, seed uint64) (*outcome, error) {
	equivalents, err := b.equivalents(ctx, b.Changed, of, seed)
	if err != nil {
		return nil, err
	}
	s := equivalents[0]
	s.Known = b.changed.Spec.KnownFor(s)
	o, err := outcomeOf(ctx, b.Changed, b.WithDefects(s), seed)
	if err == nil {
		o.scenario = equivalents[0]
	}
	return o, err
}

// runBase runs a case on the base. If several of its sites may be that of a trial, it returns the first run that fails,
// so that an old bug is no regression.
func (b *builds) runBase(ctx context.Context, of *candidate, seed uint64) (first *outcome, _ error) {
	equivalents, err := b.equivalents(ctx, b.Base, of, seed)
	if err != nil {
		return nil, err
	}
	for _, s := range equivalents {
		o, err := b.runOnBase(ctx, s, seed)
		if wider := s.WithoutStacks(); err == nil && o.Missed && !reflect.DeepEqual(wider.Plan, s.Plan) {
			s = wider // the stack is from the new build, whose lines have moved
			o, err = b.runOnBase(ctx, s, seed)
		}
		if err != nil {
			return nil, err
		}
		if o.scenario = s; o.broken() {
			return o, nil
		}
		first = cmp.Or(first, o)
	}
	return first, nil
}

// runOnBase runs a scenario on the base, unless its outcome is cached.
func (b *builds) runOnBase(ctx context.Context, s scenarios.Scenario, seed uint64) (o *outcome, err error) {
	if defect, err := b.unknownDefect(s); defect != "" || err != nil {
		return &outcome{Unable: "the base lacks the defect " + defect}, err
	}
	s.Known = b.changed.Spec.KnownFor(s)
	key := []any{b.baseKey, b.base.Spec.Flags(), s, s.Known.Hash(), seed}
	cacheable := !run.AnyHas(s.Plan.Kinds(), run.ChangesBuild) // the key lacks the program that nodes upgrade to
	if o := (outcome{cached: true}); cacheable && b.cache.read(key, &o) {
		return &o, nil
	}
	if o, err = outcomeOf(ctx, b.base.Programs, s, seed); err != nil {
		return nil, err
	}
	if o.exited {
		flag, _, err := b.base.Programs.Refusal(ctx, s)
		if err != nil {
			return nil, err
		}
		if flag != "" {
			o.Unable = fmt.Sprintf("the base %v %s", open.ErrUnknownFlag, flag)
		}
	}
	if cacheable {
		b.cache.write(key, o)
	}
	return o, nil
}

// unknownDefect returns a defect that a scenario itself switches on and that only the new build has, or "". The base
// would ignore it, and look better.
func (b *builds) unknownDefect(s scenarios.Scenario) (string, error) {
	names := s.Cluster.Defects()
	for _, step := range s.Plan {
		if step.Fault.Kind.Has(run.EnablesDefect) {
			names = append(names, step.Fault.Failpoint)
		}
	}
	for _, name := range names {
		base, err := b.base.Programs.Node().Guest().Read()
		if err != nil {
			return "", err
		}
		changed, err := b.changed.Programs.Node().Guest().Read()
		if err != nil || bytes.Contains(changed, []byte(name)) && !bytes.Contains(base, []byte(name)) {
			return name, err
		}
	}
	return "", nil
}

// outcomeOf makes a run. An error means a problem on the host, not a failed run.
func outcomeOf(ctx context.Context, programs *simulated.Programs, s scenarios.Scenario, seed uint64) (*outcome, error) {
	made, err := exact.Make(ctx, programs, s, seed)
	if err != nil {
		return nil, err
	}
	var decided []verdict.Property
	for _, v := range made.Verdicts {
		if v.Outcome != verdict.Undecided {
			decided = append(decided, v.Property)
		}
	}
	ending := made.Run.Ending().Kind
	return &outcome{
		Sample: regression.NewSample(made.Run, made.Verdicts, checker.Measure(made.Input)), Run: made.Exact,
		Unplayable: ending == run.InjectionFailed, exited: ending == run.Exited, hits: made.Hits,
		known: knownfile.Count(made.Verdicts), decided: decided, Missed: s.MissedCall(made.Input.Plan),
	}, nil
}
